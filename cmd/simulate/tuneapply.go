package main

import (
	"bytes"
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

// loadTuned loads a scenario with the settings of a recommendation.
func loadTuned(source check.Source, settings tuning.Settings) (runner.Loaded, error) {
	var sets []string
	for _, c := range settings {
		sets = append(sets, c.Key+"="+c.Value)
	}
	overrides, err := overridesOf("--set", sets)
	if err != nil {
		return runner.Loaded{}, err
	}
	return source.Load(overrides...)
}

// applied returns the text of a scenario with other settings. It loads as the scenario would with --set.
func applied(source check.Source, settings tuning.Settings) ([]byte, error) {
	text, err := scenario.WithChanges(source.Name, source.Text, settings)
	if err != nil {
		return nil, err
	}
	want, err := loadTuned(source, settings)
	if err != nil {
		return nil, err
	}
	original := source.Text
	source.Text = slices.Clone(text)
	got, err := source.Load()
	if err == nil {
		if text, err = withoutGuesses(source.Name, withoutRemarks(original, text), got.Scenario, want.Scenario); err != nil {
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

// guessRemark matches a line with the comment that reproduce puts behind a guessed timeout.
var guessRemark = regexp.MustCompile(`(?m)^(.*\S) +# assumed: (?:the client's default|fits the log)(?:; it is at most \w+)?(\r?)$`)

// withoutRemarks drops that comment from the lines that an edit has changed.
func withoutRemarks(original, edited []byte) []byte {
	return guessRemark.ReplaceAllFunc(edited, func(line []byte) []byte {
		if bytes.Contains(original, line) {
			return line
		}
		return guessRemark.ReplaceAll(line, []byte("$1$2"))
	})
}

// withoutGuesses takes the keys that a recommendation sets off the fleets' lists of assumed keys, as --set does.
func withoutGuesses(name string, text []byte, got, want *scenario.Scenario) ([]byte, error) {
	var changes []scenario.Change
	for i, f := range got.Fleets {
		var still []string
		for _, key := range f.Assumed {
			if slices.Contains(want.Fleets[i].Assumed, key) {
				still = append(still, scenario.Literal(key))
			}
		}
		if len(still) < len(f.Assumed) {
			changes = append(changes, scenario.Change{Key: "fleet." + f.Name + ".assumed", Value: "[" + strings.Join(still, ", ") + "]"})
		}
	}
	edited, err := scenario.WithChanges(name, text, changes)
	if err == nil && bytes.Count(edited, []byte("#")) < bytes.Count(text, []byte("#")) {
		return nil, fmt.Errorf("nothing was written: %s has comments in an assumed list; take the tuned keys off that list by hand", name)
	}
	return edited, err
}

// outdatedExpectations returns a remark that lists the expectations which fail with a recommendation, or "".
func outdatedExpectations(source check.Source, settings tuning.Settings) string {
	loaded, err := loadTuned(source, settings)
	if err != nil || len(loaded.Scenario.Expectations) == 0 {
		return ""
	}
	report, err := runner.Run(context.Background(), loaded)
	if err != nil || report.Failed() == 0 {
		return ""
	}
	remark := "\nThese expectations then fail. If they only record the old results, replace them:"
	for _, e := range report.Expectations {
		if !e.Pass {
			remark += fmt.Sprintf("\n  %s: got %s", textfmt.Clean(e.That), cmp.Or(e.Short, e.Got, "no value"))
		}
	}
	return remark
}
