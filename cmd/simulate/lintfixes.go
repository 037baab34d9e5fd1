package main

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"simulate/check"
	"simulate/lint"
	"simulate/sim/scenario"
)

// suggestion is the --set of a finding.
type suggestion struct {
	set      string
	duration time.Duration // its value, if that is one
}

var tableOfKey = regexp.MustCompile(`^(fleet|event|topic)\.[^.]+\.`)

// dropInvalidSets removes each --set with which the scenario would not load: a rule looks only at its own subject, and
// another line may need the current value. One load per finding would take quadratic time, so the suggestions for one
// setting are tested together.
func dropInvalidSets(source check.Source, findings []lint.Finding, given ...scenario.Override) {
	loads := func(all []suggestion) bool { return loadsWith(source, given, all) }
	bySetting, invalid := map[string][]suggestion{}, map[string]bool{}
	seen := map[string]bool{"": true}
	for _, f := range findings {
		if seen[f.Set] {
			continue
		}
		seen[f.Set] = true
		setting, s := tableOfKey.ReplaceAllString(f.Set, "$1."), suggestion{set: f.Set}
		key, value, _ := strings.Cut(setting, "=")
		if d, err := scenario.ParseDuration(value); err == nil {
			setting, s.duration = key, d
		}
		bySetting[setting] = append(bySetting[setting], s)
	}
	for _, all := range bySetting {
		slices.SortStableFunc(all, func(a, b suggestion) int { return cmp.Compare(a.duration, b.duration) })
		findInvalid(loads, all, invalid)
	}
	for i := range findings {
		if invalid[findings[i].Set] {
			findings[i].Set = ""
		}
	}
}

// findInvalid bisects suggestions that are sorted by duration. The valid values of a setting form a range, so it is
// enough to load the highest and the lowest value of each key.
func findInvalid(loads func([]suggestion) bool, all []suggestion, invalid map[string]bool) {
	lowestLast := slices.Clone(all)
	slices.Reverse(lowestLast)
	switch {
	case loads(all) && (len(all) == 1 || loads(lowestLast)):
	case len(all) == 1:
		invalid[all[0].set] = true
	default:
		findInvalid(loads, all[:len(all)/2], invalid)
		findInvalid(loads, all[len(all)/2:], invalid)
	}
}

// loadsWith reports whether the scenario loads with the last suggestion for each key.
func loadsWith(source check.Source, given []scenario.Override, all []suggestion) bool {
	var sets []string
	seen := map[string]bool{}
	for _, s := range slices.Backward(all) {
		if key, _, _ := strings.Cut(s.set, "="); !seen[key] {
			seen[key], sets = true, append(sets, s.set)
		}
	}
	overrides, err := overridesOf("--set", sets)
	if err == nil {
		_, err = source.Load(slices.Concat(given, overrides)...)
	}
	return err == nil
}
