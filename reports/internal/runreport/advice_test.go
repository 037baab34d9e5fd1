package runreport

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"simulate/internal/answer"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/internal/reporttest"
)

// advisedRun is a run with options of several effects.
func advisedRun(interrupted bool) runner.Report {
	r := reporttest.StuckClosed().Report()
	group := &r.Summary.Groups[0]
	now := runner.Measured{Stay: group.Stuck[0].For(), Stuck: 1, Removed: 1, Rebalances: 3}
	option := func(name string, minutes time.Duration, effect runner.Effect) runner.Option {
		return runner.Option{
			Name: name, Changes: []string{"fleet.orders.config." + name}, Setting: strings.Contains(name, "="),
			Impact: runner.Impact{Downtime: minutes * time.Minute}, Effect: effect,
			Removal: strings.HasPrefix(name, "without"), Faults: []answer.Fault{answer.Stall, answer.SlowBatch},
		}
	}
	r.Advice = &runner.Advice{Runs: 4, Interrupted: interrupted}
	r.Advice.Groups = []runner.GroupAdvice{{Group: group.Name, Untried: 1, Current: runner.Impact{Downtime: time.Hour, Stuck: 1}, Options: []runner.Option{
		option("without the stall", 1, answer.Helps), option("session.timeout.ms=20s", 2, answer.Undecided),
		option("max.poll.interval.ms=1m", 4, answer.Helps), option("static membership", 60, answer.NoGain),
		option("max.poll.interval.ms=15m", 90, answer.Harmful),
	}}}
	r.Advice.Stays = []runner.StayAdvice{{Group: group.Name, Untried: 1, Trials: []runner.Trial{
		{Change: "fleet.orders.config.max.poll.interval.ms=1m", What: "max.poll.interval.ms=1m", Member: "orders-3", Holds: true,
			Now: now, Then: runner.Measured{Stay: 20 * time.Second, Removed: 1, Rebalances: 3}, Effect: answer.Helps},
		{Change: "event.1.for=5s", What: "limit the stall to 5s", Outcome: runner.EventLimit, Now: now, Then: now},
	}}}
	return r
}

// TestAdvisedReport holds how options appear in the text, and that the JSON keeps its schema with them.
func TestAdvisedReport(t *testing.T) {
	var b strings.Builder
	if err := answeredText(&b, advisedRun(true), textfmt.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"INTERRUPTED: the run is complete, but some options were not simulated",
		`current +60.0 `, `Without the stall: 1.0 partition-minutes`, `C\) max.poll.interval.ms=15m +90.0 .* HARMFUL$`, `Try B: --set fleet.orders.config.max.poll.interval.ms=1m$`,
		`No gain: static membership`, `Skipped 1 option`,
	} {
		if !regexp.MustCompile("(?m)^" + want).MatchString(b.String()) {
			t.Errorf("the text has no %q:\n%s", want, b.String())
		}
	}
	schema := reporttest.Compile(t, "run")
	for _, r := range []runner.Report{advisedRun(true), advisedRun(false), reporttest.StuckClosed().Report()} {
		if err := schema.Validate(decoded(t, r)); err != nil {
			t.Error(err)
		}
	}
}
