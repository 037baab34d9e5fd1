package main

import (
	"slices"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
	"simulate/sim/assignors"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// An estimate from a broker log is close to the downtime of the run, unless the screen states an assumption that is false there.
func TestEstimatesHoldOrNameTheirAssumption(t *testing.T) {
	const factor, slack = 1.6, 0.5 // slack is in consumer-minutes
	t.Chdir(t.TempDir())
	from, count := uint64(1), testenv.Scale[uint64](60, 400)
	if *answersCount > 0 {
		from, count = *answersFrom, uint64(*answersCount)
	}
	compared := uint64(0)
	for seed := from; seed < from+count; seed++ {
		c := &answerCase{Planted: drawn.Plant(seed), t: t, seed: seed}
		s, _, err := scenario.Load("app.toml", []byte(c.Text()))
		if err != nil {
			t.Fatal(err)
		}
		save(t, "app.toml", c.Text())
		saveLogOfApp(t)
		c.decode(c.must("run", "app.toml", "--no-verify", "--format", "json"), &c.run)
		logged, screen := c.estimate("server.log"), screenOf(t, "analyze", "server.log")
		if !strings.Contains(screen, "Impact ") {
			continue
		}
		if healthy := c.run.Groups[0].Healthy; healthy > logged.Healthy+logged.Undecided {
			t.Errorf("seed %d (%s): the run has %v healthy evictions, and analyze counts %+v", seed, c.describe(), healthy, logged)
		}
		estimate := logged.Downtime / 60_000
		if estimate == 0 || c.voidsEstimate(screen, &s.Fleets[0]) {
			continue
		}
		perMember := max(1, float64(s.Topics[0].Partitions)/float64(s.Fleets[0].Count))
		measured := c.run.Groups[0].Downtime / 60_000 / perMember
		if compared++; estimate > factor*measured+slack || measured > factor*estimate+slack {
			t.Errorf("seed %d (%s): the run has %.1f consumer-minutes, and analyze estimates %.1f", seed, c.describe(), measured, estimate)
		}
	}
	if compared < count/10 {
		t.Errorf("only %d of %d scenarios were compared", compared, count)
	}
}

type loggedImpact struct {
	Routine   bool
	Downtime  float64 `json:"estimated_downtime_ms"`
	Healthy   float64 `json:"healthy_evictions"`
	Undecided float64 `json:"undecided_evictions"`
}

// estimate sums the incidents of a log. The downtime is 0 if all are routine, or one that is not routine has no estimate.
func (c *answerCase) estimate(log string) (sum loggedImpact) {
	var analysis struct {
		Groups []struct{ Incidents []loggedImpact }
	}
	c.decode(c.must("analyze", log, "--format", "json"), &analysis)
	all := analysis.Groups[0].Incidents
	for _, in := range all {
		sum.Downtime += in.Downtime
		sum.Healthy += in.Healthy
		sum.Undecided += in.Undecided
	}
	if all[0].Routine || slices.ContainsFunc(all, func(in loggedImpact) bool { return !in.Routine && in.Downtime == 0 }) {
		sum.Downtime = 0
	}
	return sum
}

// voidsEstimate reports whether a screen states an assumption that is false for a fleet, or the run leaves out the same time.
func (c *answerCase) voidsEstimate(screen string, f *scenario.Fleet) bool {
	says := func(text string) bool { return strings.Contains(screen, text) }
	planted := func(prefix string) bool {
		return slices.ContainsFunc(c.Faults, func(f drawn.Fault) bool { return strings.HasPrefix(f.Name, prefix) })
	}
	config := &f.Plan.Config
	keepsConsuming := strings.HasPrefix(c.Client, "streams") || assignors.Cooperative(config.Assignors)
	slowsStartup := planted("slow-assignor") || planted("offsets-writes") // a run does not count its startup
	// A stall beside another incident can leave no line in the log, or none on the screen.
	hidesStall := planted("stall") && (len(c.Faults) > 1 || says("Other incidents"))
	movesPartitions := planted("slow-callback") || planted("rollout") || planted("new-instance")
	otherSession := says("assumes a ") && !says("assumes a "+metrics.Duration(config.SessionTimeout)+" session")
	return slowsStartup || hidesStall || otherSession ||
		says("default timeouts") && strings.Contains(c.Text(), "max.poll.interval.ms") ||
		says("kept consuming") && movesPartitions ||
		says("all members stopped") && (keepsConsuming || planted("coordinator")) ||
		says("no earlier hang") && planted("stall")
}

func TestDowntimeWithoutPartitionCountsIsInConsumerMinutes(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("java", 3, "0s", false), eventAt("5m", "kill", `who = "app-1"`))
	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "Impact 0.8 consumer-minutes of downtime")
	wantNone(t, screen, "partition-min")
}

func TestALostConnectWorkerCostsMoreThanItsSession(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("connect", 3, "0s", false), eventAt("10m", "kill", `who = "app-1"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "Impact Downtime unknown", "unassigned for scheduled.rebalance.max.delay.ms")
}
