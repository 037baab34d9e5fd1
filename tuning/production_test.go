package tuning

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/safety"
	"simulate/internal/testenv"
	"simulate/starter"
)

// changesOf lists a recommendation without the fleet, such as "session.timeout.ms=20s request.timeout.ms=15s".
func changesOf(r *Tune) string {
	var all []string
	for _, c := range r.Changes {
		key := strings.TrimPrefix(strings.SplitN(c.Key, ".", 3)[2], "config.")
		all = appendNew(all, key+"="+c.Value)
	}
	return strings.Join(all, " ")
}

func sixMembers(pause time.Duration, crashes float64) starter.Options {
	return starter.Options{Group: "g", Members: 6, Partitions: 24, Shape: starter.ProductionShape, Production: starter.Production{
		LongestPause: &pause, CrashesPerDay: &crashes,
	}}
}

func TestRatesAndGuesses(t *testing.T) {
	with := func(o starter.Options, change func(*starter.Options)) starter.Options {
		change(&o)
		return o
	}
	const lowered = "session.timeout.ms=20s request.timeout.ms=15s"
	const cooperative = "partition.assignment.strategy=cooperative-sticky"
	for i, c := range []struct {
		name    string
		options starter.Options
		sets    []string
		changes string // a prefix of them; "" for none
		measure string // "" for any
	}{
		{"frequent crashes", sixMembers(3*time.Second, 2), nil, lowered, ""},
		{"rare crashes", with(sixMembers(5*time.Second, 0.01), func(o *starter.Options) { o.DeploysPerDay = new(0.2) }), nil, "", ""},
		{"rare crashes under load", with(sixMembers(5*time.Second, 0.01), func(o *starter.Options) { o.Rate, o.PerRecord = "200/s", 5*time.Millisecond }), nil, "", ""},
		{"long pauses", sixMembers(12*time.Second, 2), []string{"session.timeout.ms=10s"}, "session.timeout.ms=25s", ""},
		{"guessed pauses", with(sixMembers(0, 2), func(o *starter.Options) { o.LongestPause = nil }),
			[]string{cooperative}, "", "the longest pause"},
		{"a flag is no guess", with(sixMembers(0, 2), func(o *starter.Options) { o.LongestPause = nil }), []string{"event.1.for=3s"}, lowered, ""},
		{"guessed crashes", with(sixMembers(3*time.Second, 0), func(o *starter.Options) {
			o.CrashesPerDay, o.DeploysPerDay, o.Members = nil, new(0.0), 12
		}), []string{cooperative, "event.3.down=2m"}, "", "the crash rate"},
		{"a harder floor", sixMembers(3*time.Second, 2), []string{"tune.floor.drop=25s", cooperative}, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if i > 1 {
				testenv.Long(t)
			}
			_, r := tuneDraft(t, c.options, c.sets...)
			if got := changesOf(&r); !strings.HasPrefix(got, c.changes) || c.changes == "" && got != "" {
				t.Errorf("the changes are %q, want %q", got, c.changes)
			}
			if o := r.Production.Undecided; c.measure != "" && (o == nil || o.Guess.What != c.measure) {
				t.Errorf("the deciding measurement is %+v, want %s", o, c.measure)
			}
			if len(r.Production.Chosen.FailsFloor) > 0 {
				t.Errorf("the result fails %v", r.Production.Chosen.FailsFloor)
			}
			guessedPause := c.options.LongestPause == nil && !slices.Contains(c.sets, "event.1.for=3s")
			if session, poll := r.Production.Ranges[0], r.Production.Ranges[1]; session.Assumed != guessedPause || !poll.Assumed {
				t.Errorf("the ranges are %+v; the batch is a guess, and the pause is one: %t", r.Production.Ranges, guessedPause)
			}
		})
	}
}

func TestPollIntervalIsLoweredOnlyForAMeasuredHang(t *testing.T) {
	testenv.Long(t)
	o := starter.Options{Group: "g", Client: "librdkafka", Members: 4, Partitions: 12, Shape: starter.ProductionShape, Production: starter.Production{
		Rate: "2/s", PerRecord: 300 * time.Millisecond, LongestPause: new(2 * time.Second), CrashesPerDay: new(0.05), DeploysPerDay: new(1.0),
	}}
	if _, r := tuneDraft(t, o); changed(&r, remedy.PollKey) != "" {
		t.Errorf("without a hang, the changes are %v", r.Changes)
	}
	hang := []string{"duration=20m", "event.1.do=stall", "event.1.for=1h", "event.1.per-day=1"}
	if _, r := tuneDraft(t, o, hang...); changed(&r, remedy.PollKey) != "1m30s" { // the assumed 20s batch may take a minute
		t.Errorf("with a daily hang, the changes are %v", r.Changes)
	}
}

func TestReportedCases(t *testing.T) {
	for _, c := range []struct {
		file    string
		flags   []string
		changes string
		says    string // in the lines to paste, the rollout or the notes
	}{
		{"slow-batch", nil, "max.poll.interval.ms=10m", ""},
		{"poll-loop", nil, "max.poll.records=20", ""},
		{"small-gain", nil, "", ""},
		{"network-blip", nil, "", ""},
		{"network-blip", []string{"session.timeout.ms=10s", "heartbeat.interval.ms=1s"}, "session.timeout.ms=45s", ""},
		{"failover-kafkajs", nil, "session.timeout.ms=1m retries=10", "sessionTimeout: 60000,"}, // 45s fails one graceful failover in 16
		{"network-kafkajs", nil, "session.timeout.ms=1m30s rebalance.timeout.ms=1m30s retries=10", "retries: 10"},
		{"stall-in-rebalance", nil, "session.timeout.ms=1m", "[the scenario]"}, // only what the floor needs
		{"unreleased-id", nil, "static=false", ""},
		{"two-fleets", nil, "session.timeout.ms=45s max.poll.interval.ms=45s", "of extra"},
		{"static-restarts", nil, "session.timeout.ms=45s static=false", ""},
		{"own-keys", nil, "session.timeout.ms=20s request.timeout.ms=15s", "kafka-consumer-config.session-timeout-ms: 20000"},
		{"unknown-client", nil, "session.timeout.ms=20s request.timeout.ms=15s", "the client java"},
		{"short-session", nil, "session.timeout.ms=20s request.timeout.ms=15s", "spring.kafka.consumer.properties.request.timeout.ms: 15000"},
		{"cloud-stream", nil, "session.timeout.ms=25s request.timeout.ms=20s", "binder.consumer-properties.request.timeout.ms: 20000"},
		{"long-fetch", nil, "session.timeout.ms=30s request.timeout.ms=25s", ""},
		{"sink", []string{"tune.minimise=downtime(sink)"}, "session.timeout.ms=20s request.timeout.ms=15s", "consumer.override.session.timeout.ms=20000"},
		{"spring-static", []string{"event.1.every=2m"}, "static=true", "give each its own group.instance.id"},
		{"spring-static", []string{"event.1.every=2m", "fleet.orders.client=sarama", "session.timeout.ms=45s"}, "static=true", "sarama.V2_3_0_0"},
		{"event-hubs", nil, "", ""},
		{"long-restart", []string{"tune.minimise=rebalances(orders)"}, "session.timeout.ms=10m max.poll.interval.ms=10m", ""},
		{"long-restart", []string{"tune.minimise=rebalances(orders)", "brokers.preset=redpanda"}, "", ""},
	} {
		t.Run(c.file, func(t *testing.T) {
			if !slices.Contains([]string{"slow-batch", "own-keys", "long-fetch", "event-hubs"}, c.file) {
				testenv.Long(t)
			}
			r := search(t, "testdata/production/"+c.file+".toml", c.flags...)
			if got := changesOf(&r); !r.Met || got != c.changes {
				t.Fatalf("%s %q, want %q", r.Outcome, got, c.changes)
			}
			if said := fmt.Sprint(r.Config, r.Rollout, r.Production.Guesses, r.Production.Incurable); !strings.Contains(said, c.says) {
				t.Errorf("%s does not say %q", said, c.says)
			}
			if c.file == "poll-loop" {
				checkEvictingNeighboursAreMarked(t, &r)
			}
		})
	}
}

// An idle kafkajs consumer heartbeats every 5s, whatever its heartbeat interval.
func TestToleranceComesFromRuns(t *testing.T) {
	r := search(t, "testdata/production/margin-kafkajs.toml", "session.timeout.ms=20s")
	if got := r.Production.Current.Pause; got < 13*time.Second || got > 15*time.Second {
		t.Errorf("a 20s session timeout survives a pause of %v, want 13s to 15s", got)
	}
}

func TestOwnGoalWarnsOfTheFloor(t *testing.T) {
	flags := []string{"event.1.for=2s", "tune.replications=4", `tune.params=["session.timeout.ms=10s"]`}
	r := search(t, cases+"small.toml", append(flags, "tune.minimise=downtime(w)")...)
	if r.Outcome != Recommended || !strings.Contains(fmt.Sprint(r.Warnings), "evict healthy members in a 10s network drop") {
		t.Errorf("with a goal: %s, warnings %q", r.Outcome, r.Warnings)
	}
	if r = search(t, cases+"small.toml", flags...); r.Outcome != KeepCurrent {
		t.Errorf("without a goal: %s %v", r.Outcome, r.Changes)
	}
}

func checkEvictingNeighboursAreMarked(t *testing.T, r *Tune) {
	t.Helper()
	marked := 0
	for _, step := range slices.Concat(r.Back, r.Beside) {
		if c := step.Cell; c != nil && c.HealthyEvictions.Mean >= 1 {
			if marked++; c.Rejected == "" {
				t.Errorf("%s=%s evicts %v members without a remark", r.Params[step.Param].Key, step.Value, c.HealthyEvictions.Mean)
			}
		}
	}
	if marked == 0 {
		t.Error("no neighbour evicts")
	}
}

// BenchmarkProduction gives the cost of a search for init's scenario, in runs of that scenario.
func BenchmarkProduction(b *testing.B) {
	o := sixMembers(5*time.Second, 0.01)
	o.Rate, o.PerRecord = "200/s", 5*time.Millisecond
	const runs = 20
	var searching, running time.Duration
	for b.Loop() {
		var s *Search
		searching += timed(func() { s, _ = tuneDraft(b, o) })
		running += timed(func() {
			for r := range runs {
				if _, _, err := runner.Summarize(b.Context(), s.Study.Base, r); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
	b.ReportMetric(runs*searching.Seconds()/running.Seconds(), "search/run")
}

// A guess alone is no reason to change a setting.
func TestGuessedFaultIsNotCured(t *testing.T) {
	testenv.Long(t)
	o := sixMembers(3*time.Second, 0.01)
	o.Members, o.Partitions, o.DeploysPerDay = 2, 2, new(0.0)
	const short = "max.poll.interval.ms=15s" // the batch is assumed to take 20s
	_, r := tuneDraft(t, o, short)
	if d := r.Production.Doubt; r.Outcome != KeepCurrent || d == nil || d.Guess.Set != "--longest-batch" {
		t.Errorf("with a guess: %s %v, doubt %+v", r.Outcome, r.Changes, d)
	}
	if _, r = tuneDraft(t, o, short, "event.2.for=20s"); r.Outcome != Recommended || r.Production.Doubt != nil {
		t.Errorf("with a measurement: %s, doubt %+v", r.Outcome, r.Production.Doubt)
	}
}

func TestProfileShowsTheReason(t *testing.T) {
	s := searchOf(t, "testdata/production/own-keys.toml")
	s.ProfileTimeouts = true
	r, _, err := s.Run(t.Context())
	if err != nil || len(r.Production.Profiles) != 2 {
		t.Fatalf("%v: %+v", err, r.Production)
	}
	session := r.Production.Profiles[0]
	for i, p := range session.Points {
		if p.Unsafe != (p.Value < session.Chosen) || !p.Unsafe && p.Evictions+p.InFloor > 0 || p.Value <= 10*time.Second && p.InFloor == 0 {
			t.Errorf("with %v chosen: %+v", session.Chosen, p)
		}
		if p.Value > session.Chosen && p.Downtime <= session.Points[i-1].Downtime {
			t.Errorf("the downtime does not rise at %v", p.Value)
		}
	}
}

// A 45s session timeout stops the evictions of the scenario's own broker crash, but not those of every failover.
func TestKafkajsNeedsAMinuteForAFailover(t *testing.T) {
	testenv.Long(t)
	for session, want := range map[string]string{"45s": "a restart of the coordinator's broker", "1m": ""} {
		s := searchOf(t, "testdata/production/failover-kafkajs.toml", "session.timeout.ms="+session).Study.Base.Scenario
		var r safety.Runner
		var failed []string
		for _, f := range safety.Floor(s, "orders") {
			if r.Harms(t.Context(), f, safety.ProbeRuns) {
				failed = append(failed, f.Name)
				t.Log(session, f.Name, r.Harm(t.Context(), f, 96))
			}
		}
		if got := strings.Join(failed, ", "); got != want {
			t.Errorf("%s fails %q, want %q", session, got, want)
		}
	}
}

func TestFullStopIsOptional(t *testing.T) {
	testenv.Long(t)
	o := sixMembers(2*time.Second, 3)
	o.Client, o.Members, o.Partitions, o.DeploysPerDay, o.LongestBatch = "librdkafka", 4, 8, new(5.0), new(5*time.Second)
	_, r := tuneDraft(t, o, "fleet.g.on-revoke=3s")
	a := r.Production
	if o := a.Separable; o == nil || !strings.Contains(o.Change, remedy.Cooperative) || o.Gain >= a.Daily.Current-a.Daily.Chosen {
		t.Errorf("%v: separable %+v of %+v", r.Changes, o, a.Daily)
	}
}

// A change that is made to save downtime can also end a fault that no timeout cures.
func TestCuresDescribeTheChosenSettings(t *testing.T) {
	r := search(t, "testdata/production/duplicate-id.toml")
	if a := r.Production; changesOf(&r) != "static=false" || a.Incurable != nil || a.Fatal != "" || !a.OnlyErrors {
		t.Errorf("%q cures %v, but not %v (%s)", changesOf(&r), a.Cured, a.Incurable, a.Fatal)
	}
}

// tune names the cause that run names, with the fix that is no setting.
func TestCauseOfAScript(t *testing.T) {
	for file, want := range map[string]answer.FixID{"crash-loop": answer.StopCrashLoop, "stall-in-rebalance": answer.RemoveStall} {
		r := search(t, "testdata/production/"+file+".toml")
		if cause := r.Production.Cause; cause == nil || len(cause.Fixes) == 0 || cause.Fixes[0].ID != want {
			t.Errorf("%s: the cause is %+v, want one with the fix %s", file, cause, want)
		}
	}
}
