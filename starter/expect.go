package starter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/impact"
	"simulate/internal/progress"
	"simulate/internal/runner"
	"simulate/sim"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// expected is something that a scenario may expect: what its runs measure gives the limit.
type expected struct {
	metric, arg string
	final       bool // a state at the end, which has to be equal
	afterStart  bool
	comment     string
}

// happens is when the first event is; what went before is the start.
const happens = 5 * time.Minute

var pinned = []expected{
	{metric: "rebalances", afterStart: true, comment: "after startup"},
	{metric: "healthy_evictions", comment: "live members removed by a timeout"},
	{metric: "poll_overruns", comment: "poll timeouts without an eviction"},
	{metric: "longest", arg: "PreparingRebalance", comment: "longest join wait"},
	{metric: "downtime", afterStart: true, comment: "summed over partitions"},
	{metric: "stuck", comment: "rebalances longer than 30s"},
	{metric: "probe_restarts", comment: "by a liveness or startup probe"},
	{metric: "members", final: true, comment: "at the end"},
	{metric: "lag", comment: "at the end"},
	{metric: "state", final: true, comment: "at the end"},
}

// Bounds on the runs behind the limits. Large fleets get fewer.
const (
	fewestRuns  = 5
	mostRuns    = 40
	eventBudget = 3_000_000
)

// ErrBroken is the error when an invariant of the simulator broke in the run.
var ErrBroken = errors.New("the run broke")

// expectations runs what is written so far and adds limits that other seeds meet too.
func (d *draft) expectations(ctx context.Context) error {
	measured, runs, err := d.measure(ctx)
	if err != nil {
		return err
	}
	d.text.WriteByte('\n')
	if d.unformed > 0 {
		d.warning = fmt.Sprintf("WARNING: group %s never formed in %d of %d runs.\n"+
			"No baseline is recorded. Check the liveness probe, boot time and timeouts.", scenario.Brief(d.named()), d.unformed, runs)
		d.comment("", d.warning)
		d.rows("[[expect]]", row{"that", scenario.Literal(d.query(expected{metric: "state"}).String() + " == Stable"), "fails until the group forms"})
		return nil
	}
	d.comment("", fmt.Sprintf(`These limits are the worst results of %d seeds, plus headroom. "simulate check" fails if a change `+
		"exceeds them. Replace them with your own requirements.", runs))
	if d.unsettled > runs/2 {
		d.warning = fmt.Sprintf("WARNING: group %s keeps rebalancing or evicting in %d of %d runs.\n"+
			"The limits record that problem. \"simulate run\" shows its cause.", scenario.Brief(d.named()), d.unsettled, runs)
		d.comment("", d.warning)
	} else if d.behind > runs/2 {
		d.warning = fmt.Sprintf("WARNING: group %s cannot keep up with its load in %d of %d runs.\n"+
			"The limits record that problem. Check the rate, per-record and the replicas.", scenario.Brief(d.named()), d.behind, runs)
		d.comment("", d.warning)
	}
	if d.fenced { // no other limit counts those fatal errors
		d.text.WriteString("[[expect]]\n")
		d.rows("", row{"that", scenario.Literal(d.query(expected{metric: "fenced"}).String() + " == 0"), "fails until the instance IDs are unique"})
	}
	for i, e := range pinned {
		if len(measured[i]) < runs || e.final && d.unsettled > 0 || !d.expects(e) {
			continue
		}
		if e.metric == "lag" { // the timing of commits alone can change it by this much
			const seconds = 30
			measured[i] = append(measured[i], metrics.Value{Type: metrics.CountType, Count: int64(seconds * max(1, d.arrival))})
		}
		if e.metric == "rebalances" && d.scalable() { // more replicas or a readiness probe add some to each rollout
			most := slices.MaxFunc(measured[i], metrics.Compare)
			most.Count *= 2
			measured[i], e.comment = []metrics.Value{most}, e.comment+"; allows twice the replicas"
		}
		limit := e.limit(measured[i])
		if limit == "" {
			continue
		}
		all := []row{{"that", scenario.Literal(d.query(e).String() + " " + limit), e.comment}}
		if e.afterStart {
			all = append(all, row{"from", scenario.Span(d.firstEvent), ""})
		}
		d.text.WriteString("[[expect]]\n")
		d.rows("", all...)
	}
	return nil
}

// scalable reports whether the linked replicas may change, as long as the consumers keep up.
func (d *draft) scalable() bool { return d.Link != nil && d.has("count") && d.loaded() }

// expects reports whether a metric gets a limit.
func (d *draft) expects(e expected) bool {
	switch e.metric {
	case "members":
		return !d.scalable()
	case "poll_overruns":
		return d.overruns
	case "lag":
		return d.scalable()
	case "probe_restarts": // a later change can add a probe to a linked manifest
		return d.probed || d.Link != nil && d.has("count")
	case "longest": // after a move to the consumer protocol, that state has no value
		return d.Link == nil || !d.profile.HasConsumerProtocol()
	}
	return true
}

func (d *draft) query(e expected) metrics.Query {
	return metrics.Query{Name: e.metric, Subject: d.named(), Arg: e.arg}
}

// limit returns the comparison for the measured values, or "" if a final state depends on the seed or is an
// empty group.
func (e expected) limit(values []metrics.Value) string {
	low, high := slices.MinFunc(values, metrics.Compare), slices.MaxFunc(values, metrics.Compare)
	switch {
	case e.final && (low != high || slices.Contains([]string{"0", "Empty", "Dead"}, high.String())):
		return ""
	case e.final || high.Count == 0 && high.Duration == 0:
		return "== " + high.String()
	case high.Type == metrics.CountType:
		return "<= " + strconv.FormatInt(high.Count+max((high.Count-low.Count+1)/2, (high.Count+2)/4), 10)
	}
	limit := high.Duration + max((high.Duration-low.Duration)/2, high.Duration/4)
	return "<= " + strings.Trim(scenario.Span(limit.Truncate(5*time.Second)+5*time.Second), `"`)
}

// isUnsettled reports whether a group ends in a rebalance, or evicts its healthy members more than twice over.
func isUnsettled(g *metrics.Group, f *scenario.Fleet) bool {
	return g.State == wire.PreparingRebalance || g.State.Converging() ||
		g.HealthyEvictions() > 2*f.Count*f.Plan.Consumers()+2
}

// measure returns the values of each pinned metric over several seeds, and the number of seeds.
func (d *draft) measure(ctx context.Context) (values [][]metrics.Value, runs int, err error) {
	base, _, err := scenario.LoadLinked(nil, d.Config.Linker(), "simulate init", []byte(d.text.String()))
	if err != nil {
		return nil, 0, err
	}
	for _, c := range base.Caveats {
		if c.Warning() != "" {
			d.caveats = append(d.caveats, "WARNING: "+c.Text+".\nFix: "+c.Instead+".")
		}
	}
	d.probed = base.Fleets[0].Pod != nil && base.Fleets[0].Pod.Liveness != nil
	c := &base.Fleets[0].Plan.Config
	d.overruns = c.MaxPollInterval > 0 && (base.Fleets[0].Static || c.ConsumerProtocol && !d.profile.OnJava())
	loaded := runner.Loaded{Scenario: base}
	values = make([][]metrics.Value, len(pinned))
	progress.From(ctx).Begin("measuring expectations", fewestRuns)
	for events := int64(0); runs < fewestRuns || runs < mostRuns && events < eventBudget; runs++ {
		s := loaded.Replication(runs).Scenario
		fold := metrics.NewFold(s.MetricsOptions())
		result, err := sim.Run(ctx, s, fold)
		if err != nil {
			return nil, 0, fmt.Errorf("%w: %w", ErrBroken, err)
		}
		if result.Outcome != sim.Finished {
			return nil, 0, fmt.Errorf("a run with these settings does not finish; it stopped at %s", result.At.SinceStart())
		}
		events += result.Events + result.Heartbeats
		affordable := int(eventBudget * int64(runs+1) / max(1, events))
		progress.From(ctx).Expect(max(fewestRuns, runs+1, min(mostRuns, affordable+1)) - runs - 1)
		whole, late := fold.Summary(result.At), fold.Window(clock.At(d.firstEvent), result.At)
		if v, err := whole.Value(d.query(expected{metric: "longest", arg: "Stable"})); err != nil || v.Duration == 0 {
			d.unformed++
		}
		g := whole.Group(d.named())
		d.fenced = d.fenced || g != nil && s.Fleets[0].SharedInstanceID && len(g.Fenced) > 0
		if d.fenced || g != nil && isUnsettled(g, &s.Fleets[0]) {
			d.unsettled++
		}
		if g != nil && g.Records != nil {
			d.arrival = max(d.arrival, g.Records.Trend.Arrival)
			d.behind += int(impact.Behind.Value(impact.Of(s, &whole, g.Name, false)))
		}
		for i, e := range pinned {
			summary := &whole
			if e.afterStart {
				summary = &late
			}
			if v, err := summary.Value(d.query(e)); err == nil {
				values[i] = append(values[i], v)
			}
		}
	}
	return values, runs, nil
}
