package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/clientconfig"
	"simulate/internal/snapshot"
	"simulate/lint"
	"simulate/reports"
	"simulate/sim/scenario"
)

// lintFlags are those of lint.
type lintFlags struct {
	format   string
	disabled []string
	profiles []string
	sets     []string
	strict   bool
	list     bool
	explain  string
	cluster  *snapshot.Snapshot
}

func newLint(t *terminal) *cobra.Command {
	var f lintFlags
	c := &cobra.Command{
		Use:   "lint PATH...",
		Short: "Find risky or invalid settings without a run",
		Long: `Find risky or invalid settings without running the scenario. PATH is a
repository's directory, a configuration or source file, a scenario, a directory
of scenarios, a glob, or the name of a built-in scenario. The exit code is 1 if
any finding is an error.

To suppress a finding, put "# lint:ignore RULE reason" on or above its line.
With GITHUB_ACTIONS=true, findings are also written to standard error as
annotations.`,
		Example: `  simulate lint .
  simulate lint ops/scenarios
  simulate lint src/main/resources/application.yml --profile prod
  simulate lint --explain heartbeat-near-session`,
		Args: func(c *cobra.Command, args []string) error {
			switch about := f.list || f.explain != ""; {
			case f.list && f.explain != "":
				return wrongUse(c, "--list and --explain cannot be combined")
			case about && len(args) > 0:
				return wrongUse(c, "--list and --explain take no path")
			case !about && len(args) == 0:
				return wrongUse(c, "specify at least one path")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error { return runLint(t, args, &f) },
	}
	c.Flags().StringVar(&f.format, "format", "text", "Print findings in `FORMAT`: text, json or sarif; with --list, text or markdown")
	c.Flags().StringArrayVar(&f.disabled, "disable", nil, "Skip `RULE` (repeatable)")
	c.Flags().StringSliceVar(&f.profiles, "profile", nil, "Read client configurations with profile `NAME` (repeatable)")
	c.Flags().StringArrayVar(&f.sets, "set", nil, "Override a scenario setting with `KEY=VALUE`, to try a fix (repeatable)")
	c.Flags().BoolVar(&f.strict, "strict", false, "Treat warnings as errors")
	c.Flags().BoolVar(&f.list, "list", false, "List all rules")
	c.Flags().StringVar(&f.explain, "explain", "", "Explain `RULE`")
	f.addCluster(t, c)
	return c
}

func runLint(t *terminal, paths []string, f *lintFlags) error {
	for _, id := range f.disabled {
		if _, err := ruleNamed("--disable", id); err != nil {
			return err
		}
	}
	switch {
	case f.list:
		return listRules(t, f.format)
	case f.explain != "":
		rule, err := ruleNamed("--explain", f.explain)
		if err != nil {
			return err
		}
		return reports.LintRule(t.stdout, rule)
	}
	write, err := lintFormatOf(t, f.format)
	if err != nil {
		return err
	}
	files, sources := t.findLinted(paths, f)
	overrides, err := overridesOf("--set", f.sets)
	if err != nil {
		return err
	}
	isOther := func(s check.Source) bool { return isSnapshot(s.Name) || isConfigurationSource(s) }
	if len(overrides) > 0 && (len(files) > 0 || f.cluster != nil || slices.ContainsFunc(sources, isOther)) {
		return errors.New("--set applies only to scenarios; name only scenario files, or edit the configuration itself")
	}
	repositories := slices.Clone(files)
	if f.cluster != nil {
		files = append(files, t.lintSnapshot(f, f.cluster))
	}
	for _, source := range sources {
		t.names.add(source.Name)
	}
	pair := t.pairConfigurations(sources, f)
	for _, source := range sources {
		switch {
		case isSnapshot(source.Name):
			files = append(files, t.lintSnapshotFile(f, source.Name))
		case !isConfigurationSource(source):
			files = append(files, withoutRepeats(t.lint(source, f.disabled, overrides), repositories))
		case pair == nil:
			files = append(files, t.lintConfiguration(f, clientconfig.File{Name: source.Name, Text: source.Text}))
		case source.Name == pair[0].Name:
			files = append(files, t.lintConfiguration(f, pair...))
		default: // the manifest's findings are listed with the application's
			files = append(files, reports.Linted{File: source.Name, IsPath: true})
		}
	}
	err = write(t.stdout, files)
	if err == nil && os.Getenv("GITHUB_ACTIONS") == "true" {
		err = reports.LintAnnotations(t.stderr, files)
	}
	if err != nil {
		return err
	}
	return ended(lintVerdict(reports.TotalLint(files), f.strict))
}

// lint looks at one source, and says at once what keeps it from being read.
func (t *terminal) lint(source check.Source, disabled []string, overrides []scenario.Override) reports.Linted {
	loaded, err := source.Load(overrides...)
	if err != nil {
		err = cmp.Or(notScenario(source), err)
		fmt.Fprintln(t.stderr, err)
		return reports.Linted{File: source.Name, IsPath: source.File, Err: err}
	}
	warn(t, source.Name, slices.DeleteFunc(slices.Clone(loaded.Warnings), func(w scenario.Warning) bool { // caveats become findings
		return slices.ContainsFunc(loaded.Scenario.Caveats, func(c scenario.Caveat) bool { return c.Warning() == w })
	}))
	findings := lint.Check(loaded.Scenario, source.Text, disabled...)
	dropInvalidSets(source, findings, overrides...)
	return reports.Linted{File: source.Name, IsPath: source.File, Findings: findings}
}

func lintVerdict(total reports.LintTotals, strict bool) check.Verdict {
	switch {
	case total.Wrong > 0:
		return check.Wrong
	case total.Errors > 0, strict && total.Warnings > 0:
		return check.Failed
	}
	return check.Passed
}

func listRules(t *terminal, format string) error {
	switch format {
	case "text":
		return reports.LintRules(t.stdout, lint.Rules())
	case "markdown":
		return reports.LintMarkdown(t.stdout, lint.Rules())
	}
	return fmt.Errorf("--format %s: unknown format for --list; use text or markdown", strings.TrimSpace(format))
}

func lintFormatOf(t *terminal, name string) (func(io.Writer, []reports.Linted) error, error) {
	switch name {
	case "text":
		return func(w io.Writer, files []reports.Linted) error {
			return reports.Lint(w, files, t.textOptions())
		}, nil
	case "json":
		return reports.LintJSON, nil
	case "sarif":
		return reports.LintSARIF, nil
	}
	return nil, fmt.Errorf("--format %s: unknown format; use text, json or sarif", strings.TrimSpace(name))
}

// ruleNamed finds the rule that a flag names.
func ruleNamed(flag, id string) (*lint.Rule, error) {
	if rule, ok := lint.Find(id); ok {
		return rule, nil
	}
	hint := scenario.DidYouMean(id, lint.IDs())
	if hint == "" {
		hint = "; \"simulate lint --list\" shows all"
	}
	return nil, fmt.Errorf("%s %s: unknown rule%s", flag, id, hint)
}
