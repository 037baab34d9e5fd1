package main

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/internal/verdict"
	"simulate/reports"
)

// nextLines lays out the command that ends a summary.
func nextLines(words ...string) string {
	var p textfmt.Page
	p.Command("Next: simulate ", words...)
	return p.String()
}

// repeated returns the scenario and the flags that change it, quoted for a shell.
func (in *input) repeated(name string) []string {
	words := []string{"-"}
	if name != "-" {
		words[0] = textfmt.ShellWord(name)
	}
	for _, flag := range [][2]string{{"--seed", in.seed}, {"--jitter", in.jitter}} {
		if flag[1] != "" {
			words = append(words, flag[0]+" "+textfmt.ShellWord(flag[1]))
		}
	}
	if in.skipQuiet != "" {
		words = append(words, "--skip-quiet="+string(in.skipQuiet))
	}
	return append(words, repeatedFlag("--set", in.sets)...)
}

func repeatedFlag(flag string, values []string) (words []string) {
	for _, value := range values {
		value = textfmt.ShellWord(textfmt.Clean(value))
		if len(flag+value)+len(`    \`) > textfmt.Width {
			words = append(words, flag, value)
		} else {
			words = append(words, flag+" "+value)
		}
	}
	return words
}

// next returns the command that follows a run: a comparison with the most promising option, or else the page with the picture.
func (f *runFlags) next(name string, r *reports.Report) string {
	scenario, a := f.repeated(name), verdict.Of(r)
	if groups := a.Groups; len(groups) > 0 && groups[0].Next >= 0 {
		option := r.Advice.Group(groups[0].Name).Options[groups[0].Next]
		return f.nextDiff(name, option.Changes...)
	}
	if a.Rated {
		return nextLines(append([]string{"tune"}, scenario...)...)
	}
	if f.forms.output != "" || f.forms.out != "" {
		return nextLines(append([]string{"explain"}, scenario...)...)
	}
	return f.nextPage(name)
}

// nextDiff returns the command that compares a scenario with some changes.
func (in *input) nextDiff(name string, changes ...string) string {
	return nextLines(slices.Concat([]string{"diff"}, in.repeated(name), repeatedFlag("--set-b", changes))...)
}

// nextPage returns the command that saves the page of a run.
func (in *input) nextPage(name string) string {
	return nextLines(slices.Concat([]string{"run"}, in.repeated(name), []string{"-o " + pageFor(name)})...)
}

// pageFor names the HTML page of a scenario, in the current directory.
func pageFor(name string) string {
	if name == "-" {
		name = "run"
	}
	return textfmt.ShellWord(strings.TrimSuffix(filepath.Base(name), filepath.Ext(name)) + ".html")
}

// compare adds the run without --set to the report of a built-in or reproduced incident. Its expectations describe the
// incident, so a change that fixes it fails them.
func (f *runFlags) compare(ctx context.Context, r *reports.Report, l runner.Loaded, source runner.Source) {
	builtIn := !source.File && source.Name != "stdin"
	if len(f.sets) == 0 || r.Outcome != runner.Finished || !builtIn && !strings.HasSuffix(l.Scenario.Name, ", reproduced") {
		return
	}
	unchanged := f.input
	unchanged.sets = nil
	overrides, _ := unchanged.overrides() // only --set can be malformed
	before, err := source.Load(overrides...)
	if err != nil || unchanged.reseed(before.Scenario) != nil || before.Scenario.Duration != l.Scenario.Duration {
		return
	}
	before.ShuffleTies = l.ShuffleTies
	if summary, _, err := runner.Summarize(ctx, before, 0); err == nil {
		r.Baseline = &summary
	}
}
