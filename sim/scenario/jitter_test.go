package scenario_test

import (
	"strings"
	"testing"
	"time"

	"simulate/sim/random"
	"simulate/sim/scenario"
)

func TestJittered(t *testing.T) {
	s, _, err := scenario.Load("jitter.toml", []byte(`
duration = "10m"
jitter = "3s"
topic = [{ name = "t", partitions = 2 }]
fleet = [{ name = "w", topics = "t", count = 2 }]
event = [
  { at = "2m1s", do = "start", who = "w-1" },
  { at = "2m", do = "stop", who = "w-1" },
  { at = "5m", do = "pause", who = "w-2", for = "1s", every = "1m", until = "7m" },
  { at = "9m59s", do = "kill", who = "w-2" },
  { at = "0s", do = "drop", who = "w-2", for = "1s" },
]`))
	if err != nil {
		t.Fatal(err)
	}
	before := s.TOML()
	phases := map[[2]time.Duration]bool{}
	for seed := range random.Seed(200) {
		run := *s
		run.Seed = seed
		e := run.Jittered().Events
		for i := range e {
			if delay := e[i].At - s.Events[i].At; delay < 0 || delay >= 3*time.Second || e[i].At > s.Duration {
				t.Fatalf("seed %d: event %d is at %v", seed, i+1, e[i].At)
			}
		}
		if e[0].At-e[1].At != time.Second || e[2].Until-e[2].At != 2*time.Minute || e[4].At != 0 {
			t.Fatalf("seed %d changed the script: %+v", seed, e)
		}
		phases[[2]time.Duration{e[1].At / time.Second, e[2].At / time.Second}] = true
	}
	if len(phases) != 9 {
		t.Errorf("two distant events cover %d of 9 phase combinations", len(phases))
	}
	if s.TOML() != before || !strings.Contains(before, `jitter = "3s"`) {
		t.Errorf("the scenario changed or lost its jitter:\n%s", s.TOML())
	}
}
