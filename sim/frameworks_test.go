package sim_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"simulate/sim"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// runFrameworks returns the groups of a run, and its trace digest.
func runFrameworks(t rapid.TB, text string, o sim.Options) ([]metrics.Group, string) {
	t.Helper()
	s, _, err := scenario.Load("frameworks.toml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	fold, digest := metrics.NewFold(s.MetricsOptions()), trace.NewDigest()
	result, err := sim.RunWith(context.Background(), s, trace.Tee{fold, digest}, o)
	if err != nil {
		t.Fatal(err, text)
	}
	return fold.Summary(result.At).Groups, digest.Sum()
}

// The ack mode count, with its default of 1, commits when batch does but sends every request.
func TestCoalescedCommitsGiveTheSameResults(t *testing.T) {
	for _, event := range []string{
		`do = "kill", who = "w-2"`,
		`do = "restart", who = "w-2", down = "5s"`,
		`do = "pause", who = "w-2", for = "9500ms"`,
		`do = "pause", who = "w-2", for = "20s"`,
		`do = "drop", who = "w-2", for = "20s"`,
		`do = "stall", who = "w-2", for = "20s"`,
		`do = "broker-restart", broker = 1, down = "20s"`,
		`do = "slow-append", append = "2s", for = "20s"`,
		`do = "commit", who = "w-2"`,
	} {
		run := func(mode string) metrics.Group {
			groups, _ := runFrameworks(t, fmt.Sprintf(`duration = "90s"
topic = [{ name = "t", partitions = 4, rate = "100/s" }]
fleet = [{ name = "w", topics = "t", count = 2, client = "spring", per-record = "4ms", config = { session.timeout.ms = 10000, ack-mode = %q } }]
event = [{ at = "29s", %s }]`, mode, event), sim.Options{})
			return groups[0]
		}
		got, want := run("batch"), run("count")
		slack := time.Second
		if strings.Contains(event, "broker") { // random reconnect back-offs shift the heartbeat that announces the rebalance
			slack = 2 * 3 * time.Second
		}
		near := func(a, b int64) bool { return max(a-b, b-a) <= 4+b/50 }
		if len(got.Evictions) != len(want.Evictions) || (got.Downtime-want.Downtime).Abs() > slack ||
			!near(got.Records.MaxLag, want.Records.MaxLag) || !near(got.Records.Lag, want.Records.Lag) ||
			!near(int64(got.Records.Redelivered), int64(want.Records.Redelivered)) {
			t.Errorf("%s: %d evictions, downtime %v, %+v; want %d, %v, %+v", event,
				len(got.Evictions), got.Downtime, *got.Records, len(want.Evictions), want.Downtime, *want.Records)
		}
	}
}

// When the delay ends, the leader gives all lost tasks to the one worker that returned, and revokes most of them at once.
func TestConnectWorkerRejoinsForTasksThatItNeverRan(t *testing.T) {
	groups, _ := runFrameworks(t, `duration = "5m"
topic = [{ name = "t", partitions = 6 }]
fleet = [
  { name = "w", topics = "t", count = 6, client = "connect", config.scheduled.rebalance.max.delay.ms = 30000 },
  { name = "sink", topics = "t", tasks-of = "t" },
]
event = [
  { at = "23s", do = "restart", graceful = false, down = "1s", who = "w-1" },
  { at = "28s", do = "pause", for = "20s", who = "w-1" },
  { at = "63s", do = "broker-restart", broker = 1, down = "20s" },
]`, sim.Options{})
	for _, g := range groups {
		if g.Members != 6 {
			t.Errorf("group %s ends with %d members, want 6", g.Name, g.Members)
		}
	}
}

// After any faults, every consumer is back in a stable group, and fast-forward changes nothing.
func TestFrameworksRecover(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pick := func(from ...string) string { return rapid.SampledFrom(from).Draw(t, "choice") }
		text := `duration = "16m"
topic = [{ name = "t", partitions = 6` + pick("", "", `, rate = "1/s"`, `, backlog = 3000`) + ` }]
fleet = [{ name = "w", topics = "t", pod = {}, per-record = "20ms", on-revoke = "` + pick("0s", "2s") + `", ` + pick(
			`count = 3, client = "spring", config = { concurrency = 2, auto.offset.reset = "earliest", ack-mode = "`+pick("batch", "record", "time")+`" }`,
			`count = 2, client = "spring", static = true, config = { concurrency = 3, idle-between-polls = "4s" }`,
			`count = 3, client = "streams", poll-timeout = "1s", config = { num.stream.threads = 2, probing.rebalance.interval.ms = 60000, `+
				`restore-time = "`+pick("0s", "10s")+`", num.standby.replicas = `+pick("0", "1")+`, leave-group-on-close = `+pick("true", "false")+` }`,
			`count = 6, client = "connect", config = { scheduled.rebalance.max.delay.ms = 30000 } }, { name = "sink", topics = "t", tasks-of = "t"`,
		) + " }]\n"
		var events []string
		for range rapid.IntRange(1, 4).Draw(t, "events") {
			lasts := pick(`"1s"`, `"20s"`, `"70s"`)
			who := `, who = "` + pick("w-1", "w", "leader(w)", "any(w)") + `"`
			events = append(events, fmt.Sprintf(`{ at = "%ds", do = %s }`, rapid.IntRange(0, 90).Draw(t, "at"), pick(
				`"pause", for = `+lasts+who, `"stall", for = `+lasts+who, `"drop", for = `+lasts+who, `"reset"`+who,
				`"freeze-in-assign", for = `+lasts+who, `"restart", down = `+lasts+who, `"restart", graceful = false, down = `+lasts+who,
				`"broker-restart", broker = 1, down = `+lasts,
			)))
		}
		text += "event = [" + strings.Join(events, ", ") + "]"
		groups, digest := runFrameworks(t, text, sim.Options{})
		for _, g := range groups {
			if g.State != wire.Stable || g.Members != 6 {
				t.Fatalf("group %s ends %v with %d members\n%s", g.Name, g.State, g.Members, text)
			}
		}
		if _, stepped := runFrameworks(t, text, sim.Options{NoFastForward: true}); stepped != digest {
			t.Fatalf("fast-forward changes the trace\n%s", text)
		}
	})
}

// An event can fall on the instant at which its target finishes closing.
func TestEventAtTheEndOfAShutdown(t *testing.T) {
	for _, event := range []string{
		`"stall", for = "1s"`, `"freeze-in-assign", for = "1s"`, `"slow-assign", for = "1s"`, `"slow-revoke", for = "1s"`,
		`"throw-in-callback"`, `"commit"`, `"unsubscribe"`, `"enforce-rebalance"`, `"fail-records", for = "1s"`,
		`"pause", for = "40s"`, `"drop", for = "1s"`, `"reset"`, `"restart", down = "1s"`,
		`"crash-loop", up = "5s", down = "1s", until = "40s"`,
	} {
		t.Run(event, func(t *testing.T) {
			groups, _ := runFrameworks(t, `duration = "3m"
topic = [{ name = "t", partitions = 6, rate = "1/s" }]
event = [{ at = "30s", who = "w-1", do = `+event+` }, { at = "28s", do = "restart", down = "20s", who = "w-1" }]
[[fleet]]
name = "w"
topics = "t"
count = 2
client = "spring"
static = true
on-revoke = "2s"
config = { concurrency = 3, idle-between-polls = "4s" }`, sim.Options{})
			if g := groups[0]; g.Members != 6 || len(g.Evictions) > 0 {
				t.Errorf("%d members and %d evictions, want 6 and 0", g.Members, len(g.Evictions))
			}
		})
	}
}
