package main

import (
	"flag"
	"strings"
	"testing"

	"simulate/internal/testenv"
	"simulate/scenarios"
	"simulate/sim/scenario"
)

// TestTuneFitsOneScreen takes a sample of the built-in scenarios, because a search takes seconds. -tune-every 1 takes all.
func TestTuneFitsOneScreen(t *testing.T) {
	t.Chdir(t.TempDir())
	names, every := scenarios.Names(), *tuneEvery
	if every == 0 {
		every = testenv.Scale(len(names), 40)
	}
	for i := *tuneFrom; i < len(names); i += every {
		if *tuneEvery == 0 && strings.HasPrefix(names[i], "studies/") { // these take a minute
			continue
		}
		t.Run(names[i], func(t *testing.T) {
			source, _ := scenarios.Read(names[i])
			if s, _, err := scenario.Load(names[i], source); err != nil || len(s.Groups()) > 1 {
				return
			}
			text, _ := simulate("tune", names[i])
			if next := checkScreen(t, text); *tuneEvery == 0 {
				checkRuns(t, next)
			}
		})
	}
}

var (
	tuneEvery = flag.Int("tune-every", 0, "check the summary of tune for every Nth built-in scenario, without its next command")
	tuneFrom  = flag.Int("tune-from", 0, "start with the built-in scenario of this number")
)

func checkRuns(t *testing.T, args []string) {
	t.Helper()
	if output, err := simulate(args...); output == "" || err != nil && !strings.HasPrefix(err.Error(), "exit code 1:") {
		t.Errorf("simulate %v: %v", args, err)
	}
}

func TestTuneEndsWithTheNextStep(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const own = " --param session.timeout.ms=20s,45s --replications 2"
	save(t, "my app.toml", `duration = "3m"
topic = [{ name = "t", partitions = 2 }]
fleet = [{ name = "app", topics = ["t"], count = 2 }]
event = [{ at = "1m", do = "kill", who = "app-1" }]`)
	for _, c := range []struct{ flags, next string }{
		{own + " --budget 8", "--budget 2000"},
		{own + " --subject-to max(detection(app))<1s", "--verbose"},
		{own + " -o copy.toml", "run copy.toml"},
		{own + " --minimise downtime(app) --skip-quiet=false --set count=3", "--set count=3 --skip-quiet=false --apply"},
	} {
		text, _ := simulate(append([]string{"tune", "my app.toml"}, strings.Fields(c.flags)...)...)
		next := checkScreen(t, text)
		if got := strings.Join(next, " "); !strings.HasSuffix(got, c.next) {
			t.Errorf("after%s: got %s, want %s", c.flags, got, c.next)
		}
		checkRuns(t, next)
	}
}
