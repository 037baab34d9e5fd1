package reports_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"simulate/check"
	"simulate/diff"
	"simulate/internal/runner"
	"simulate/reports"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// starter has twelve consumers whose assign callback takes 500ms, with further fleet keys and events.
func starter(protocol, fleet, events string) runner.Source {
	return runner.Source{Name: "a", Text: fmt.Appendf(nil, `duration = "4m"
topic = [{ name = "t", partitions = 96 }]
event = [%s]
[[fleet]]
name = "a"
count = 12
on-assign = "500ms"
config.group.protocol = %q
%s`, events, protocol, fleet)}
}

func starting(t *testing.T, protocol, fleet, events string) *metrics.Group {
	t.Helper()
	r := run(t, starter(protocol, fleet, events))
	g := r.Summary.Group("a")
	var outages time.Duration
	for _, o := range g.Outages {
		outages += o.Downtime
	}
	if outages != g.Downtime {
		t.Errorf("outages add up to %v, but downtime is %v", outages, g.Downtime)
	}
	return g
}

const staggered = "topics = ['t']\nstart.every = '500ms'\n"

func TestStartupIsNoDowntimeUnderEitherProtocol(t *testing.T) {
	for name, fleet := range map[string]string{
		"staggered":  staggered + "on-revoke = '500ms'",
		"together":   "topics = ['t']\nstart.every = '0s'",
		"late":       "topics = ['t']\nstart = { at = '1m', every = '2s' }",
		"pattern":    "pattern = 't.*'\nstart.every = '500ms'",
		"librdkafka": staggered + "client = 'librdkafka'",
		"franz-go":   staggered + "client = 'franz-go'",
	} {
		classic, consumer := starting(t, "classic", fleet, ""), starting(t, "consumer", fleet, "")
		if (classic.Downtime-consumer.Downtime).Abs() > 10*time.Second || consumer.Unassigned > 0 {
			t.Errorf("%s: downtime %v classic, %v consumer; unassigned %v", name, classic.Downtime, consumer.Downtime, consumer.Unassigned)
		}
	}
	const scale = `{ at = "3m", do = "scale", who = "a", to = 13 }`
	fleet := staggered + "on-revoke = '500ms'"
	if classic, consumer := starting(t, "classic", fleet, scale), starting(t, "consumer", fleet, scale); consumer.Downtime >= classic.Downtime {
		t.Errorf("one join: downtime %v classic, %v consumer", classic.Downtime, consumer.Downtime)
	}
}

// Busy classic members take up their first assignment only at their next poll, which is after their group's startup.
func TestDiffSaysWhenStartupDecides(t *testing.T) {
	side := func(protocol string) diff.Side {
		l, err := starter(protocol, staggered+"processing = '2s'", "").Load()
		if err != nil {
			t.Fatal(err)
		}
		e, err := runner.Explain(t.Context(), l)
		if err != nil {
			t.Fatal(err)
		}
		return diff.NewSide(protocol, check.TraceHeader(l.Scenario), e.Events)
	}
	var b strings.Builder
	if err := reports.Diff(&b, diff.Compare(side("classic"), side("consumer")), reports.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	checkScreen(t, strings.Join(strings.Fields(b.String()), " "), "DIFFERENT: B has less downtime in total (about the same after the first rebalance)")
}

func TestStartupHidesNoFault(t *testing.T) {
	for name, c := range map[string]struct {
		fleet, event string
		least        time.Duration // partition-time
	}{
		"crash":        {staggered, `{ at = "2s", do = "kill", who = "a-1" }`, 96 * 40 * time.Second},
		"pause":        {staggered, `{ at = "2s", do = "pause", who = "a-1", for = "10s" }`, 96 * 10 * time.Second},
		"first pause":  {staggered, `{ at = "8ms", do = "pause", who = "a-1", for = "10s" }`, 8 * 10 * time.Second},
		"slow revoke":  {staggered, `{ at = "0s", do = "slow-revoke", who = "a-1", for = "10s" }`, 96 * 10 * time.Second},
		"stuck":        {staggered + "on-revoke = '40s'", "", 96 * 40 * time.Second},
		"never ends":   {staggered + "on-revoke = '290s'", "", 96 * 3 * time.Minute},
		"evicted":      {staggered + "on-revoke = '20s'\nconfig.max.poll.interval.ms = 10000", "", 96 * 10 * time.Second},
		"late members": {"topics = ['t']\nstart.every = '10s'\non-revoke = '2s'", "", 96 * 2 * time.Second},
	} {
		if g := starting(t, "consumer", c.fleet, c.event); g.Downtime < c.least {
			t.Errorf("%s: downtime %v, want at least %v", name, g.Downtime, c.least)
		}
	}
}

func TestFirstSyncGroupIsNoEffectOfTheProtocol(t *testing.T) {
	for ms, want := range map[float64]string{-390: "NO CLEAR EFFECT", -60000: "EFFECT FOUND"} {
		sweep := reports.Sweep{
			Params: []string{"group.protocol"}, Replications: 1,
			Metrics: []tuning.SweepMetric{{Text: "downtime(a)", Type: metrics.PartitionSeconds}},
			Cells: []tuning.SweepCell{
				{Values: []string{"classic"}, Runs: 1, Metrics: []tuning.MeanEstimate{{Runs: 1, Value: -ms}}},
				{Values: []string{"consumer"}, Runs: 1, Metrics: []tuning.MeanEstimate{{Runs: 1, Difference: &tuning.Difference{Pairs: 1, Value: ms}}}},
			},
		}
		var b strings.Builder
		if err := reports.SweepText(&b, sweep, reports.TextOptions{}); err != nil || !strings.HasPrefix(b.String(), want) {
			t.Errorf("want %q (error: %v) in\n%s", want, err, &b)
		}
	}
}
