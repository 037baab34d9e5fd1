package main

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// labIncidents has the faults that cost a membership in each recording of internal/lab/testdata/incidents. Every
// recording also has a deployment. In ledger, the failing record evicted no member.
var labIncidents = map[string][]string{
	"orders":  {"pause", "crash"},
	"billing": {slowProcessing, "restart"},
	"mailer":  {"restart", slowProcessing, "pause"},
	"ledger":  {"pause"},
	"stock":   {"deployment|restart", slowProcessing}, // a static member closes without a LeaveGroup
	"clicks":  {"deployment|restart", "pause", slowProcessing},
	"visits":  {slowProcessing, "crash"},
	"tracks":  {"pause", slowProcessing, "crash"},
	"alerts":  {slowProcessing, "restart"},
	"quotes":  {"pause", "crash"},
}

const labIncidentsDir = "../../internal/lab/testdata/incidents"

// labViews select the logs of the broker, of the clients, and of both.
var labViews = []string{"server.log.gz", "*_*.log.gz", "*.log.gz"}

func decoded[T any](t *testing.T, args ...string) (value T) {
	t.Helper()
	text, err := simulate(append(args, "--format", "json")...)
	if err != nil || json.Unmarshal([]byte(text), &value) != nil {
		t.Logf("simulate %s: %v", strings.Join(args, " "), err)
	}
	return value
}

// analyzedKinds returns the faults that analyze lists, and for each cause that it states as fact, the faults meant.
func analyzedKinds(t *testing.T, logs string) (listed []string, stated [][]string) {
	type group struct{ Findings []logFinding }
	for _, g := range decoded[struct{ Groups []group }](t, "analyze", logs).Groups {
		for _, f := range g.Findings {
			for _, candidate := range f.Candidates {
				listed = append(listed, candidateKinds(candidate.Cause)...)
			}
			if kinds := statedKinds(f.Cause); len(f.Candidates) == 0 && kinds != nil {
				listed, stated = append(listed, kinds...), append(stated, kinds)
			}
		}
	}
	return listed, stated
}

func reproducedKinds(t *testing.T, logs string) (listed []string, stated [][]string) {
	testenv.Long(t)
	out := filepath.Join(t.TempDir(), "incident.toml")
	for _, c := range decoded[reproduceAnswer](t, "reproduce", logs, "--budget", "3", "-o", out).Causes {
		if listed = slices.Concat(listed, c.Faults, c.Untested); len(c.Faults) == 1 {
			stated = append(stated, c.Faults)
		}
	}
	return listed, stated
}

func TestLabIncidents(t *testing.T) {
	testenv.Long(t)
	commands := map[string]func(*testing.T, string) ([]string, [][]string){"analyze": analyzedKinds, "reproduce": reproducedKinds}
	for command, kindsOf := range commands {
		t.Run(command, func(t *testing.T) {
			found, all := 0, 0
			for name, faults := range labIncidents {
				happened := append(strings.Split(strings.Join(faults, "|"), "|"), "deployment")
				for _, view := range labViews {
					listed, stated := kindsOf(t, filepath.Join(labIncidentsDir, name, view))
					for _, fault := range faults {
						if all++; overlap(strings.Split(fault, "|"), listed) {
							found++
						} else {
							t.Logf("%s/%s: %s is not in %v", name, view, fault, listed)
						}
					}
					for _, kinds := range stated {
						if !overlap(kinds, happened) {
							t.Errorf("%s/%s: %v is stated as fact", name, view, kinds)
						}
					}
				}
			}
			if t.Logf("%d of %d true faults are listed", found, all); 10*found < 9*all {
				t.Error("want at least 90%")
			}
		})
	}
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}
