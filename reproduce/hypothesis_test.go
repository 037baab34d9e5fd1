package reproduce

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"simulate/incident"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// incidentLog returns the broker log of a fleet with one event.
func incidentLog(t *testing.T, count int, event string) *Log {
	return logOf(t, fmt.Sprintf(`
duration = "20m"
topic = [{ name = "t", partitions = 12 }]
fleet = [{ name = "app", topics = ["t"], count = %d, start = { every = "200ms" }, pod = {} }]
event = [{ at = "100s", %s }]
`, count, event))
}

func verbs(r *Result) string {
	var all []scenario.Verb
	for _, e := range loaded(r.Text).Events {
		all = append(all, e.Do)
	}
	return fmt.Sprint(all)
}

func TestFixesUnderEachHypothesis(t *testing.T) {
	log := incidentLog(t, 3, `do = "pause", who = "app-2", for = "55s"`)
	r := must(From(context.Background(), log, Options{})).Report
	effects := map[string]string{}
	for _, f := range r.Fixes {
		for _, o := range f.Outcomes {
			effects[f.Title] += fmt.Sprintf("%s:%s ", o.Fault, o.Effect)
		}
	}
	for title, want := range map[string]string{
		"session.timeout.ms=1m30s":   "pause:trade-off network:trade-off restart:harmful ",
		"session.timeout.ms=20s":     "pause:trade-off network:trade-off restart:helps ",
		"close the consumer on exit": "pause:no-effect network:no-effect restart:helps ",
	} {
		if effects[title] != want {
			t.Errorf("%s: want %q in %v", title, want, effects)
		}
	}
	if best := r.Fixes[r.BestFix(0)].Title; best != "session.timeout.ms=1m30s" {
		t.Errorf("best fix for a pause: %s", best)
	}
	for _, s := range r.Settings {
		if s.Key == sessionTimeout && s.Origin != string(assumed) {
			t.Errorf("one eviction gives only an upper bound: %+v", s)
		}
	}
	for kind, want := range map[incident.FaultKind]string{incident.FaultPause: "[pause]", incident.FaultNetwork: "[drop]", incident.FaultRestart: "[restart]"} {
		if got := verbs(must(From(context.Background(), log, Options{Assume: kind, skipFixes: true}))); got != want {
			t.Errorf("--assume %s: %s, want %s", kind, got, want)
		}
	}
}

func TestSeriesIsOneEvent(t *testing.T) {
	for event, want := range map[string]string{
		`do = "pause", who = "any(app)", for = "1m", every = { min = "2m", max = "3m" }, times = 6`: "[pause]",
		`do = "rolling-restart", who = "app", down = { min = "8s", max = "20s" }, gap = "20s"`:      "[rolling-restart]",
		`do = "rollout", who = "app", kind = "deployment", max-surge = 1, max-unavailable = 0`:      "[rollout]",
		`do = "rollout", who = "app", kind = "deployment"`:                                          "[rollout]",
		`do = "crash-loop", who = "app-2", up = "3m", down = "10s", until = "15m"`:                  "[restart]",
	} {
		r := must(From(context.Background(), incidentLog(t, 12, event), Options{skipFixes: true}))
		if got := verbs(r); got != want {
			t.Errorf("%s: %s, want %s", event, got, want)
		}
	}
}

func TestBestFix(t *testing.T) {
	for name, want := range map[string]string{
		"killed-and-restarted": "java: close the consumer on exit",
		"commit-failed":        "java: limit a batch to 3m",
		"max-poll-exceeded-by": "librdkafka: limit a batch to 3m",
		"brod-fenced":          "java: use unique instance IDs",
	} {
		r := must(From(context.Background(), fixture(t, name+".log"), Options{}))
		if got := r.Report.Settings[0].Value + ": " + r.Report.Fixes[0].Title; got != want || r.Report.Fixes[0].Effect != Helps {
			t.Errorf("%s: %s (%s), want %s", name, got, r.Report.Fixes[0].Effect, want)
		}
		holds(t, name, r.Text)
	}
}

func TestFixesRespectTheClient(t *testing.T) {
	r := must(From(context.Background(), fixture(t, "killed-and-restarted.log"), Options{Client: "kafkajs"})).Report
	if len(r.Fixes) == 0 || slices.ContainsFunc(r.Fixes, func(f Fix) bool { return hasPrefix(f.Title, "static", "cooperative") }) {
		t.Errorf("kafkajs has neither static membership nor a cooperative assignor: %+v", r.Fixes)
	}
}

func TestGuessedLibraryAllowsTheMember(t *testing.T) {
	text := string(must(os.ReadFile("testdata/static-and-old.log")))
	for _, client := range []string{"side-1", "kafkajs", "rdkafka", "sarama", "aiokafka-0.8"} {
		r := must(From(context.Background(), readText(t, strings.ReplaceAll(text, "side-1", client)), Options{}))
		if r.Report.Verdict != Reproduced || !slices.ContainsFunc(loaded(r.Text).Fleets, func(f scenario.Fleet) bool { return f.Static }) {
			t.Errorf("%s: %s", client, r.Text)
		}
	}
}

func TestEveryClientGivesAScenario(t *testing.T) {
	for _, name := range []string{"orders.log", "cut.log", "commit-failed.log"} {
		log := fixture(t, name)
		for _, p := range consumers.Profiles() {
			if _, err := From(context.Background(), log, Options{Client: p.Name, Budget: 1, skipFixes: true}); err != nil {
				t.Errorf("%s, %s: %v", name, p.Name, err)
			}
		}
	}
}

// expiring is a context that is cancelled after a number of checks.
type expiring struct {
	context.Context
	checks int
}

func (c *expiring) Err() error {
	if c.checks--; c.checks < 0 {
		return context.Canceled
	}
	return nil
}

func TestInterruptKeepsTheBestSoFar(t *testing.T) {
	log := fixture(t, "orders.log")
	for checks := 1; checks < 1<<20; checks *= 2 {
		if r, err := From(&expiring{context.Background(), checks}, log, Options{}); err == nil {
			if r.Report.Ended != SearchInterrupted {
				t.Errorf("ended as %s", r.Report.Ended)
			}
			holds(t, "interrupted", r.Text)
			return
		}
	}
	t.Error("no scenario")
}

// TestClientSamples runs the public client-only samples whose index entry names a fault. The accepted faults are
// model-labelled from those entries. An empty list is a fault that reproduce has no kind for.
func TestClientSamples(t *testing.T) {
	const figure = "client-only samples with their fault"
	const slow, moved, evicted = "slow-processing", "coordinator-move", "slow-processing pause network"
	f := figures{}
	for number, accepted := range map[string]string{
		"37": slow, "40": slow, "41": slow, "43": moved, "44": moved, "46": "", "47": slow, "52": moved, "53": "",
		"56": "duplicate-instance", "58": moved, "59": moved, "61": evicted, "62": slow, "64": evicted, "67": evicted, "68": evicted,
	} {
		files := must(filepath.Glob(filepath.Join(cmp.Or(os.Getenv("LOGS_DIR"), "../../shared/logs"), number+"-*.log")))
		if len(files) == 0 {
			t.Skip("the samples are not available")
		}
		r, err := From(context.Background(), readFiles(files...), Options{skipFixes: true})
		hit := err == nil && r.Report.Verdict == Approximated && strings.Contains(accepted, string(r.Report.Hypotheses[0].Fault))
		if f.add(figure, hit) {
			holds(t, number, r.Text)
		} else {
			t.Logf("sample %s: another fault, or none", number)
		}
	}
	f.report(t, map[string]int{figure: 67})
}

func TestARunStopsAtItsLimitOfRebalances(t *testing.T) {
	ctx, o := context.Background(), Options{}
	x := must(incidentLog(t, 3, `do = "kill", who = "app-2"`).choose(ctx, &o))
	c := must(o.choices())
	d := begin(x.story(x.group.Faults, &c), c)
	if _, err := d.try(ctx, 1); !errors.Is(err, errRunaway) {
		t.Errorf("a startup and an eviction with a limit of 1: %v", err)
	}
	if _, err := d.try(ctx, 10); err != nil {
		t.Errorf("with a limit of 10: %v", err)
	}
}
