package reproduce

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/internal/runner"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// Goal is an expectation that the scenario fails, and that it passes with the best fix.
type Goal struct {
	That    string   // as in [[expect]]
	Set     []string // the fix, as arguments of --set
	Written bool     // the scenario expects it, instead of the incident
}

// goalFix returns the best fix under the scenario's hypothesis, or nil.
func (r *Reproduction) goalFix() *Fix {
	if len(r.Fixes) > 0 && r.Fixes[0].Effect == Helps { // under every hypothesis
		return &r.Fixes[0]
	} else if best := r.BestFix(0); best >= 0 {
		return &r.Fixes[best]
	}
	return nil
}

// goal derives the goal from goalFix. It is nil if no fix reaches one.
func (d *draft) goal(ctx context.Context, r *Reproduction) *Goal {
	fix := r.goalFix()
	if fix == nil {
		return nil
	}
	set := fix.Outcomes[0].Set
	before, after := d.measure(ctx, nil), d.measure(ctx, set)
	if before == nil || after == nil {
		return nil
	}
	// Most of the gain is required, so that a similar fix passes too.
	limit := (after.Downtime + (before.Downtime-after.Downtime)/4).Truncate(time.Second) + time.Second
	switch evictions := after.HealthyEvictions(); {
	case evictions == 0 && before.HealthyEvictions() > 0:
		return &Goal{That: d.that("healthy_evictions") + " == 0", Set: set}
	case evictions < before.HealthyEvictions():
		return &Goal{That: fmt.Sprintf("%s <= %d", d.that("healthy_evictions"), evictions), Set: set}
	case limit < before.Downtime:
		return &Goal{That: d.that("downtime") + " <= " + metrics.Duration(limit), Set: set}
	case len(after.Rebalances) < len(before.Rebalances):
		return &Goal{That: fmt.Sprintf("%s <= %d", d.that("rebalances"), len(after.Rebalances)), Set: set}
	}
	return nil
}

// measure runs a draft as "simulate check" would after some changes. It returns nil if the run does not finish.
func (d *draft) measure(ctx context.Context, set []string) *metrics.Group {
	overrides := make([]scenario.Override, len(set))
	for i, change := range set {
		overrides[i], _ = scenario.ParseOverride(change) // the trial has parsed it
	}
	s, _, err := scenario.Load("reproduced.toml", d.text(), overrides...)
	if err != nil {
		return nil
	}
	summary, _, err := runner.Summarize(ctx, runner.Loaded{Scenario: s}, 0)
	if err != nil {
		return nil
	}
	return summary.Group(d.group())
}

// write adds the goal to a scenario: as its expectation, or else as a comment.
func (g *Goal) write(b *strings.Builder, fix *Fix) {
	b.WriteByte('\n')
	comment(b, "The goal. It fails as the scenario stands, and passes with "+plain(strings.Join(g.Set, ", "))+".")
	if slices.ContainsFunc(fix.Outcomes, func(o Outcome) bool { return o.Effect == Harmful }) {
		comment(b, "Confirm the fault first: that change does harm under another fault that the logs allow.")
	} else if fix.Outcomes[0].Effect == TradeOff {
		comment(b, "That change is a trade-off: it adds downtime.")
	}
	prefix := ""
	if !g.Written {
		comment(b, "For a regression test, use it instead of the expectations below, as reproduce --expect goal does.")
		prefix = "# "
	}
	fmt.Fprintf(b, "%[1]s[[expect]]\n%[1]sthat = %[2]s\n", prefix, quoted(g.That))
}
