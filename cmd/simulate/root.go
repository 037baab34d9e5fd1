package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func newRoot(t *terminal) *cobra.Command {
	root := &cobra.Command{
		Use:   "simulate",
		Short: "Simulate Kafka consumer group rebalances",
		Long: `simulate is a Kafka rebalance simulator. Use it to tune the timeouts of a
consumer group, diagnose incidents from logs, and catch regressions in CI.

Exit codes: 0 success, 1 failed check or unmet goal, 2 invalid input,
3 simulator error, 130 interrupted.`,
		Example: `  simulate run slow-poll
  simulate init orders.toml --from application.yml
  simulate tune orders.toml
  simulate analyze server.log app.log
  simulate check ops/scenarios`,
		Version:       version(),
		SilenceErrors: true,
		SilenceUsage:  true,

		PersistentPreRunE: t.guardOutputs,
	}
	root.SetIn(t.stdin)
	root.SetOut(t.stdout)
	root.SetErr(t.stderr)
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		return wrongUse(c, err.Error())
	})
	root.PersistentFlags().BoolVarP(&t.quiet, "quiet", "q", false, "Hide warnings, progress and passing checks")
	root.PersistentFlags().BoolVar(&t.noColor, "no-color", false, "Disable color (same as NO_COLOR)")
	root.PersistentFlags().BoolVar(&t.verbose, "verbose", false, "Show full lists and details in text reports")
	root.PersistentFlags().BoolP("help", "h", false, "Show help")
	root.Flags().Bool("version", false, "Print the version and commit")
	root.SetVersionTemplate("{{.Version}}\n")
	addGroup(root, "Main commands:", newInit(t), newRun(t), newTune(t), newAnalyze(t), newReproduce(t), newCheck(t), newLint(t), newPlayground(t))
	addGroup(root, "Look closer:", newExplain(t), newDescribe(t), newDiff(t), newShow(t), newSweep(t), newMerge(t))
	addGroup(root, "Reference:", newScenarios(t), newClients(t), newPresets(t), newSchema(t))
	root.AddCommand(newMan(t), newVersion(t), newAnomaliesTopic())
	root.SetUsageTemplate(strings.NewReplacer(
		".LocalFlags.FlagUsages", "wrapped .LocalFlags", ".InheritedFlags.FlagUsages", "wrapped .InheritedFlags",
	).Replace(root.UsageTemplate()))
	return root
}

// addGroup lists commands under one heading of the help, in this order.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, c := range commands {
		c.GroupID = title
	}
	root.AddCommand(commands...)
}

// helpWidth is how many columns a help text may take.
const helpWidth = 80

func init() {
	cobra.EnableCommandSorting = false
	cobra.AddTemplateFunc("wrapped", wrapped)
}

// wrapped lists flags as FlagUsages does, in at most helpWidth columns.
func wrapped(flags *pflag.FlagSet) string {
	var unbroken pflag.FlagSet
	flags.VisitAll(func(f *pflag.Flag) {
		plain := *f
		plain.Usage = strings.ReplaceAll(f.Usage, "\n", " ")
		unbroken.AddFlag(&plain)
	})
	return unbroken.FlagUsagesWrapped(helpWidth)
}

// family returns a command that only holds others.
func family(use, short string, members ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short}
	c.AddCommand(members...)
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return c.Help()
		}
		return fmt.Errorf("%s: unknown command %q; use %s", c.CommandPath(), args[0], strings.Join(namesOf(members), " or "))
	}
	return c
}

func namesOf(commands []*cobra.Command) []string {
	var names []string
	for _, c := range commands {
		names = append(names, c.Name())
	}
	return names
}

// wrongUse is the error of a command line that makes no sense.
func wrongUse(c *cobra.Command, problem string) error {
	return fmt.Errorf("%s: %s; see %s --help", c.CommandPath(), problem, c.CommandPath())
}

// exactly refuses any other number of arguments.
func exactly(n int, what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		switch {
		case len(args) < n:
			return wrongUse(c, "missing "+what)
		case len(args) > n && what == "scenario" && c.Flags().Lookup("from") != nil:
			return wrongUse(c, fmt.Sprintf("expected one %s, not %d; give further configuration files with --from", what, len(args)))
		case len(args) > n && n > 0:
			return wrongUse(c, fmt.Sprintf("expected one %s, not %d", what, len(args)))
		case len(args) > n:
			return wrongUse(c, fmt.Sprintf("unexpected argument %q", args[0]))
		}
		return nil
	}
}
