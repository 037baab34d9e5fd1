package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"simulate/check"
	"simulate/internal/testenv"
	"simulate/scenarios"
	"simulate/sim/scenario"
)

// checkScreen requires a summary of at most 28 lines and 80 columns, and returns the arguments of its next command.
func checkScreen(t *testing.T, text string) []string {
	t.Helper()
	if n := strings.Count(text, "\n"); n > 28 {
		t.Errorf("%d lines:\n%s", n, text)
	}
	summary, next, found := strings.Cut(text, "\nNext: simulate ")
	if !found {
		t.Fatalf("no next command:\n%s", text)
	}
	for line := range strings.SplitSeq(summary, "\n") { // a word of the command cannot be broken
		if utf8.RuneCountInString(line) > 80 {
			t.Errorf("too wide: %s", line)
		}
	}
	args := regexp.MustCompile(`'[^']*'|\S+`).FindAllString(strings.ReplaceAll(next, "\\\n", ""), -1)
	for i := range args {
		args[i] = strings.Trim(args[i], "'")
	}
	return args
}

func TestRunFitsOneScreen(t *testing.T) {
	t.Chdir(t.TempDir())
	names := scenarios.Names()
	for i := 0; i < len(names); i += testenv.Scale(25, 1) {
		t.Run(names[i], func(t *testing.T) {
			loaded, err := check.Open(names[i], scenarios.Read).Load()
			if err != nil {
				t.Fatal(err)
			}
			fleets := loaded.Scenario.Fleets
			if slices.ContainsFunc(fleets, func(f scenario.Fleet) bool { return f.Plan.Group != fleets[0].Plan.Group }) {
				return // each group has a summary of its own
			}
			text, _ := simulate("run", names[i]) // some built-in scenarios fail on purpose
			next := checkScreen(t, text)
			if output, err := simulate(next...); output == "" || err != nil && !strings.HasPrefix(err.Error(), "exit code 1:") {
				t.Errorf("simulate %v: %v", next, err)
			}
		})
	}
}

func TestChangedIncidentLeadsWithTheChange(t *testing.T) {
	const set = "partition.assignment.strategy=cooperative-sticky"
	text, err := simulate("run", "slow-poll", "--no-verify", "--set", set)
	if !strings.HasPrefix(text, "CHANGED: downtime from 51.9 to 20.2 partition-minutes") || err == nil {
		t.Errorf("error %v, output:\n%s", err, text)
	}

	// The expectations of the user's own file are goals, so their failure leads.
	source, _ := scenarios.Read("slow-poll")
	own := filepath.Join(t.TempDir(), "own.toml")
	save(t, own, string(source))
	if text, _ = simulate("run", own, "--no-verify", "--set", set); !strings.HasPrefix(text, "FAILED: 2 of 10") {
		t.Errorf("output:\n%s", text)
	}
}

func TestRunSavesByExtension(t *testing.T) {
	t.Chdir(t.TempDir())
	for file, beginning := range map[string]string{"a.html": "<!doctype html", "a.json": "{", "a.txt": "stuck rebalance"} {
		if _, err := simulate("run", "slow-poll", "--no-verify", "-o", file); err != nil {
			t.Fatal(err)
		}
		if text, _ := os.ReadFile(file); !strings.HasPrefix(strings.ToLower(string(text)), beginning) {
			t.Errorf("%s begins with %.40q", file, text)
		}
	}
	if _, err := simulate("run", "slow-poll", "-o", "a.pdf"); err == nil || !strings.Contains(err.Error(), "use .html, .json or .txt") {
		t.Errorf("got %v", err)
	}
}

func TestMistakesGetTheRightHint(t *testing.T) {
	t.Chdir(t.TempDir())
	const fleet = `duration = "1m"
topic = [{ name = "t", partitions = 2 }]
fleet = [{ name = "app", topics = ["t"], count = 2 }]
`
	save(t, "ok.toml", fleet+`expect = [{ that = "members == 3" }]`)
	save(t, "crash.toml", fleet+`event = [{ at = "9s", do = "crash", who = "app-1" }]`)
	save(t, "gc.toml", fleet+`event = [{ at = "9s", do = "gc", who = "app-1" }]`)
	save(t, "server.log", "[2026-01-01 10:00:00,000] INFO started\n")
	save(t, "application.yml", "spring:\n  kafka:\n    consumer:\n      group-id: app\n")
	for command, hint := range map[string]string{
		"run crash.toml":                         `did you mean "kill"?`,
		"run gc.toml":                            `did you mean "pause"?`,
		"run ok.toml --set fleet.app.replicas=3": `did you mean "count"?`,
		"run slowpoll":                           `did you mean "slow-poll"?`,
		"run server.log":                         "simulate analyze server.log",
		"explain application.yml":                "--from application.yml",
	} {
		if _, err := simulate(strings.Fields(command)...); err == nil || !strings.Contains(err.Error(), hint) {
			t.Errorf("%s: got %v, want %s", command, err, hint)
		}
	}
	// With one group and one fleet, neither needs its name.
	if text, err := simulate("run", "ok.toml", "--set", "count=3"); err != nil {
		t.Errorf("%v\n%s", err, text)
	}
}
