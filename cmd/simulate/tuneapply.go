package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/check"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/sim/scenario"
	"simulate/tuning"
)

// movedTo adjusts the relative offsets-log in the text of a scenario to the directory of its copy.
func movedTo(file string, source check.Source, text []byte) ([]byte, error) {
	loaded, err := source.Load()
	if err != nil {
		return nil, err
	}
	log := loaded.Scenario.OffsetsLog
	if log == "" || filepath.IsAbs(log) {
		return text, nil
	}
	moved, err := relativeTo(file, filepath.Join(filepath.Dir(source.Name), log))
	if err != nil || moved == filepath.Clean(log) {
		return text, err
	}
	return scenario.WithChanges(file, text, []scenario.Change{{Key: "broker.offsets-log", Value: scenario.Literal(moved)}})
}

// applied returns the text of a scenario with other settings. It loads as the scenario would with --set.
func applied(source check.Source, settings tuning.Settings) ([]byte, error) {
	text, err := scenario.WithChanges(source.Name, source.Text, settings)
	if err != nil {
		return nil, err
	}
	var sets []string
	for _, c := range settings {
		sets = append(sets, c.Key+"="+c.Value)
	}
	overrides, err := overridesOf("--set", sets)
	if err != nil {
		return nil, err
	}
	want, err := source.Load(overrides...)
	if err != nil {
		return nil, err
	}
	source.Text = slices.Clone(text)
	got, err := source.Load()
	if err == nil {
		if text, err = withoutGuesses(source.Name, text, got.Scenario, want.Scenario); err != nil {
			return nil, err
		}
		source.Text = slices.Clone(text)
		got, err = source.Load()
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("nothing was written: the recommended settings make the file invalid:\n%w", err)
	case got.Scenario.TOML() != want.Scenario.TOML():
		return nil, fmt.Errorf("nothing was written: %s cannot be edited safely; change it by hand", source.Name)
	}
	return text, nil
}

// settledRemark matches the comment that init and reproduce put behind a value whose key is no longer assumed.
func settledRemark(key string) *regexp.Regexp {
	return regexp.MustCompile(`(?m)^(` + regexp.QuoteMeta(strings.TrimPrefix(key, "config.")) + ` *= *[^\s#]+) +# assumed[^\r\n]*`)
}

// withoutGuesses takes the keys that a recommendation sets off the fleets' lists of assumed keys, as --set does.
func withoutGuesses(name string, text []byte, got, want *scenario.Scenario) ([]byte, error) {
	var changes []scenario.Change
	for i, f := range got.Fleets {
		var still []string
		for _, key := range f.Assumed {
			if slices.Contains(want.Fleets[i].Assumed, key) {
				still = append(still, scenario.Literal(key))
			} else {
				text = settledRemark(key).ReplaceAll(text, []byte("$1"))
			}
		}
		if len(still) < len(f.Assumed) {
			changes = append(changes, scenario.Change{Key: "fleet." + f.Name + ".assumed", Value: "[" + strings.Join(still, ", ") + "]"})
		}
	}
	return scenario.WithChanges(name, text, changes)
}

// outdatedExpectations returns a remark that lists the expectations which fail in the tuned text of a scenario, or "".
func outdatedExpectations(source check.Source, text []byte) string {
	source.Text = slices.Clone(text)
	loaded, err := source.Load()
	if err != nil || len(loaded.Scenario.Expectations) == 0 {
		return ""
	}
	report, err := runner.Run(context.Background(), loaded)
	if err != nil || report.Failed() == 0 {
		return ""
	}
	remark := ".\nThese expectations then fail. If they only record the old results, replace them:"
	for _, e := range report.Expectations {
		if !e.Pass {
			remark += fmt.Sprintf("\n  %s: got %s", textfmt.Clean(e.That), cmp.Or(e.Short, e.Got, "no value"))
		}
	}
	return remark
}
