package tuning

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/safety"
	"simulate/sim/assignors"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// ProtocolComparison shows the tuned group under each rebalance protocol, with the same faults and seeds. It has no
// influence on the outcome of the search.
type ProtocolComparison struct {
	Skipped   string           // why there is no comparison
	Rows      []ProtocolResult // eager, cooperative, consumer
	Baseline  int              // the classic row that the consumer row's differences are from
	Migration *MigrationCost   // nil unless the group can migrate and has not
	Notes     []string         // what changes in the configuration
	Command   []string         // the lines of a shell command that sets the group's timeouts; nil if the broker's apply
	From      time.Duration    // Rows leave out the time before this, in which members start

	Migrate bool   // the consumer protocol is safe, and saves enough downtime to be worth the migration
	Answer  string // why, or why not

	Tuned   bool             // Rows use recommended settings that differ from the current ones
	Untuned []ProtocolResult // always nil: each protocol is compared at its own best settings

	FreeCallbacks bool // no fleet spends time in its rebalance callbacks
}

// ProtocolResult holds the means of one protocol. Detection covers only the runs that have a dead member, if any do.
type ProtocolResult struct {
	Protocol    string
	Unavailable string        // why it was not simulated
	Dynamic     bool          // without the recommended static membership, which made consumers fail
	Session     time.Duration // the longest of the group
	Heartbeat   time.Duration // of its first fleet

	Downtime, Detection, HealthyEvictions, Failures MeanEstimate

	downtime  []float64 // by run
	unsettled bool      // in some run
}

const (
	eagerProtocol       = "eager"
	cooperativeProtocol = "cooperative"

	fewestCompared = 5 // runs of each protocol, and of each side of the migration
)

func (s *Search) compareProtocols(ctx context.Context) *ProtocolComparison {
	base, group := s.present.cell.Loaded.Scenario, s.group()
	if s.report.Met {
		base = s.best.cell.Loaded.Scenario
	}
	protocols := []string{eagerProtocol, cooperativeProtocol, wire.ConsumerProtocol}
	runs := min(fewestFresh, max(fewestCompared, s.Replications), (s.Budget-s.ended-2*fewestCompared)/len(protocols))
	c := &ProtocolComparison{Skipped: incomparable(base, group), Tuned: s.report.Outcome == Recommended}
	if c.Skipped == "" && runs < fewestCompared {
		c.Skipped = "the search used up the budget"
	}
	for _, f := range remedy.Fleets(base, group) {
		if !remedy.Profile(f).HasConsumerProtocol() {
			c.Answer = "No: " + f.Plan.Client + " does not support the consumer protocol."
		}
	}
	if c.Skipped != "" {
		return c
	}
	if s.planned {
		runs = fewestCompared // the answer comes from the daily downtime
	}
	base = s.withBrokerLimits(base)
	c.From = measuredFrom(base, group)
	c.FreeCallbacks = !slices.ContainsFunc(remedy.Fleets(base, group), func(f *scenario.Fleet) bool {
		revoke, assign := remedy.Callbacks(&f.Plan)
		return revoke.Quantile(0.5)+assign.Quantile(0.5) > 0
	})
	for _, protocol := range protocols[:2] {
		row := ProtocolResult{Protocol: protocol}
		converted, err := convert(base, group, protocol)
		if err == nil {
			_, err = s.measureProtocol(ctx, &row, converted, runs)
		}
		if err != nil {
			row.Unavailable = firstOf(err)
		}
		c.Rows = append(c.Rows, row)
	}
	c.Baseline = baseline(c.Rows, &remedy.Fleets(base, group)[0].Plan)
	row := ProtocolResult{Protocol: wire.ConsumerProtocol}
	if err := s.compareConsumer(ctx, c, &row, base, runs); errors.Is(err, errBudget) {
		return &ProtocolComparison{Skipped: "the search used up the budget"}
	} else if err != nil {
		row.Unavailable = firstOf(err)
		c.Answer = cmp.Or(c.Answer, "No: "+row.Unavailable+".")
	}
	if c.Rows = append(c.Rows, row); ctx.Err() != nil {
		return nil
	}
	return c
}

// compareConsumer fills in the consumer protocol's row, and answers whether to migrate.
func (s *Search) compareConsumer(ctx context.Context, c *ProtocolComparison, row *ProtocolResult, classic *scenario.Scenario, runs int) error {
	group := s.group()
	consumer, err := convert(classic, group, wire.ConsumerProtocol)
	if err != nil {
		return err
	}
	migrated := remedy.Fleets(classic, group)[0].Plan.Config.ConsumerProtocol
	var changes Settings
	if !migrated {
		if slices.ContainsFunc(remedy.Fleets(consumer, group), remedy.RefusedAfterCrash) {
			row.Dynamic = s.undoStatic(consumer)
		}
		if consumer, changes, err = s.bestUnderConsumer(ctx, consumer); err != nil {
			return err
		}
	}
	if s.ended+runs+2*fewestCompared > s.Budget {
		return errBudget
	}
	if _, err = s.measureProtocol(ctx, row, consumer, runs); err != nil {
		return err
	}
	if other := c.Rows[c.Baseline].downtime; other != nil {
		row.Downtime.Difference = differAs(metrics.PartitionSeconds, scenario.Aggregation{}, row.downtime, other)
	}
	if migrated {
		c.Answer = "The group already uses the consumer protocol."
		if !s.fleets(s.Study.Base.Scenario)[0].Plan.Config.ConsumerProtocol {
			c.Migrate, c.Answer = true, "Yes: it is part of the recommendation."
		}
		return nil
	}
	c.Notes, c.Command = migrationNotes(classic, consumer, group)
	for _, change := range changes {
		if _, key, ok := strings.Cut(change.Key, ".config."); !remedy.IsGroupPath(change.Key) {
			c.Notes = appendNew(c.Notes, "Under the consumer protocol, also set "+map[bool]string{true: key, false: change.Key}[ok]+"="+change.Value+".")
		}
	}
	c.Migration = s.migrationCost(ctx)
	endsErrors := s.report.Margin != nil && s.report.Margin.FatalErrors && row.Failures.Mean == 0
	c.Migrate, c.Answer = s.answerMigration(ctx, classic, consumer, c.Migration.Problem == "", endsErrors)
	return s.faultError()
}

// bestUnderConsumer repeats a production search for the migrated group. Other searches keep their settings.
func (s *Search) bestUnderConsumer(ctx context.Context, of *scenario.Scenario) (*scenario.Scenario, Settings, error) {
	if !s.planned {
		return of, nil, nil
	}
	of.Tune = &scenario.Tune{Floor: new(s.Study.Base.Scenario.SafetyFloor())}
	text := []byte(of.TOML())
	load := func(changes ...scenario.Override) (l runner.Loaded, err error) {
		l.Scenario, _, err = scenario.Load(of.Name, text, changes...)
		return l, err
	}
	base, err := load()
	if err != nil {
		return nil, nil, err
	}
	migrated := &Search{Study: Study{Base: base, Load: load}, Goal: &scenario.Tune{Minimise: s.Goal.Minimise}, Replications: s.Replications}
	if err := migrated.prepare(ctx); err != nil {
		return nil, nil, err
	}
	migrated.faults, migrated.cause, migrated.diagnosed = s.faults, s.cause, s.diagnosed
	_, best := migrated.improved(ctx, &safety.Assessment{})
	return best.cell.Loaded.Scenario, migrated.settings(best), s.faultError()
}

// baseline chooses between the eager and the cooperative row. The group's own protocol gives way only to one that has less
// downtime and does no more harm: evicting members can lower the downtime.
func baseline(rows []ProtocolResult, now *consumers.Plan) int {
	harms := func(a, b int) bool {
		return impact.Material(rows[b].HealthyEvictions.Mean, rows[a].HealthyEvictions.Mean, impact.HealthyEvictions.Noise) > 0 ||
			impact.Material(rows[b].Failures.Mean, rows[a].Failures.Mean, impact.Failures.Noise) > 0
	}
	own, other := 0, 1
	if c := &now.Config; c.ConsumerProtocol && harms(0, 1) || !c.ConsumerProtocol && assignors.Cooperative(c.Assignors) {
		own, other = other, own
	}
	if rows[other].downtime != nil && (rows[own].downtime == nil || rows[other].Downtime.Mean < rows[own].Downtime.Mean && !harms(other, own)) {
		return other
	}
	return own
}

// undoStatic takes back static membership that was recommended for the classic protocol. It reports whether there was any.
func (s *Search) undoStatic(of *scenario.Scenario) (changed bool) {
	for i := range of.Fleets {
		if f := &of.Fleets[i]; f.Static && !s.Study.Base.Scenario.Fleets[i].Static {
			f.Static, changed = false, true
		}
	}
	return changed
}

func mixesProtocols(s *scenario.Scenario, group string) bool {
	plans := remedy.Plans(s, group)
	return slices.ContainsFunc(plans, func(p *consumers.Plan) bool { return p.Config.ConsumerProtocol != plans[0].Config.ConsumerProtocol })
}

// incomparable says why the group cannot be run under other protocols, or "".
func incomparable(s *scenario.Scenario, group string) string {
	fleets := remedy.Fleets(s, group)
	switch {
	case len(fleets) == 0 || len(s.Log) > 0:
		return "the group comes from an offsets log"
	case mixesProtocols(s, group):
		return "the scenario already mixes the classic and consumer protocols"
	}
	for _, f := range fleets {
		if !remedy.CanChooseAssignor(f) || !remedy.CanCooperate(f) && !remedy.Profile(f).HasConsumerProtocol() {
			return "only one protocol is modelled for " + f.Plan.Client
		}
	}
	return ""
}

// withBrokerLimits adds the scenario's group.consumer.* settings, which are not loaded while all its fleets are classic.
func (s *Search) withBrokerLimits(base *scenario.Scenario) *scenario.Scenario {
	f := s.fleets(base)[0]
	changes := []scenario.Override{scenario.OverrideText("tune", remedy.Path(f, "group.protocol"), wire.ConsumerProtocol)}
	for _, key := range []string{remedy.SessionKey, remedy.HeartbeatKey, remedy.AssignorKey} {
		changes = append(changes, scenario.OverrideDefault(remedy.Path(f, key)))
		for i := range base.Events {
			if base.Events[i].Plan != nil {
				changes = append(changes, scenario.OverrideDefault(fmt.Sprintf("event.%d.config.%s", i+1, key)))
			}
		}
	}
	l, err := s.Study.Load(changes...)
	if err != nil || base.UsesConsumerProtocol() {
		return base
	}
	with := *base
	with.Broker.Consumer, with.ConsumerBounds, with.GroupConfigs = l.Scenario.Broker.Consumer, l.Scenario.ConsumerBounds, l.Scenario.GroupConfigs
	return &with
}

// classicFaults act on steps that the consumer protocol does not have.
var classicFaults = []scenario.Verb{scenario.SlowAssign, scenario.FreezeInAssign, scenario.HoldLeaderSync, scenario.AbandonMemberID, scenario.RawJoin}

// consumerObstacle says why the group cannot meet the same faults under the consumer protocol.
func consumerObstacle(s *scenario.Scenario, group string) error {
	if s.Broker.Kafka == "3" {
		return errors.New("it needs Kafka 4")
	}
	if s.BrokerPreset != "" {
		return errors.New("support in " + s.BrokerPreset + " is not confirmed")
	}
	for _, e := range s.Events {
		ours := e.Group == group || slices.ContainsFunc(remedy.Fleets(s, group), func(f *scenario.Fleet) bool { return remedy.Affects(&e, f) })
		leader := slices.ContainsFunc(e.Who, func(who scenario.Selector) bool { return who.Kind == scenario.ByLeader })
		if ours && (leader || slices.Contains(classicFaults, e.Do)) {
			return fmt.Errorf("the %s event needs a group leader or a join phase", e.Do)
		}
	}
	return nil
}

// convert returns a copy of the scenario in which the group uses a protocol throughout.
func convert(base *scenario.Scenario, group, protocol string) (*scenario.Scenario, error) {
	s := *base
	s.Fleets, s.Events, s.Expectations, s.Tune, s.Sweep = slices.Clone(s.Fleets), slices.Clone(s.Events), nil, nil, nil
	for i, e := range s.Events {
		if e.Plan != nil {
			s.Events[i].Plan = new(*e.Plan)
		}
	}
	for _, p := range remedy.Plans(&s, group) {
		if !convertPlan(p, protocol) {
			return nil, fmt.Errorf("not available for %s", p.Client)
		}
	}
	if protocol == wire.ConsumerProtocol {
		if err := consumerObstacle(&s, group); err != nil {
			return nil, err
		}
		// The group keeps its session timeout as far as the broker allows, unless the scenario configures it.
		c := s.ConsumerConfig(group)
		c.SessionTimeout = min(max(longestSession(base, group), s.ConsumerBounds.MinSessionTimeout), s.ConsumerBounds.MaxSessionTimeout)
		s.GroupConfigs = withDefault(s.GroupConfigs, group, c)
		s.SyncConsumerPlans()
	}
	_, _, err := scenario.Load(s.Name, []byte(s.TOML())) // the loader knows what clients refuse
	return &s, err
}

func withDefault[V any](m map[string]V, key string, value V) map[string]V {
	with := map[string]V{key: value}
	maps.Copy(with, m)
	return with
}

// convertPlan reports whether the client has the protocol.
func convertPlan(p *consumers.Plan, protocol string) bool {
	c, profile := &p.Config, remedy.Profile(&scenario.Fleet{Plan: *p})
	if protocol == wire.ConsumerProtocol {
		c.ConsumerProtocol, c.Assignors = true, profile.Config.Assignors
		return profile.HasConsumerProtocol()
	}
	if c.ConsumerProtocol {
		c.ConsumerProtocol, c.RemoteAssignor, c.HeartbeatInterval = false, "", min(c.HeartbeatInterval, profile.Config.HeartbeatInterval)
	}
	if protocol == cooperativeProtocol {
		c.Assignors = []string{remedy.Cooperative}
		return remedy.CanCooperate(&scenario.Fleet{Plan: *p})
	}
	if assignors.Cooperative(c.Assignors) {
		c.Assignors = []string{"range"}
	}
	return true
}

func longestSession(s *scenario.Scenario, group string) (longest time.Duration) {
	for _, f := range remedy.Fleets(s, group) {
		longest = max(longest, f.Plan.Config.SessionTimeout)
	}
	return longest
}

// started returns a time by which the group's fleets have started and settled.
func started(s *scenario.Scenario, group string) (at time.Duration) {
	const heartbeats, polls = 30 * time.Second, 6
	for _, f := range remedy.Fleets(s, group) {
		up := f.StartAt + time.Duration(f.Count)*f.StartEvery + f.Plan.Boot.Quantile(remedy.Usual) + s.JitterOrDefault()
		at = max(at, up+heartbeats+polls*f.Plan.Processing.Quantile(0.5))
	}
	return at
}

// measuredFrom returns when the comparison begins. It leaves out the whole start of the fleets, including members that join
// too late to be part of the group's startup.
func measuredFrom(s *scenario.Scenario, group string) time.Duration {
	from := min(started(s, group), s.Duration/2)
	for _, e := range s.Events {
		if e.Every == nil || e.Every.IsConstant() { // a random series has no particular first fault
			from = min(from, e.At)
		}
	}
	return from
}

// measureProtocol fills in a row.
func (s *Search) measureProtocol(ctx context.Context, row *ProtocolResult, of *scenario.Scenario, n int) ([]*metrics.Group, error) {
	loaded, from := s.Study.Base, measuredFrom(of, s.group())
	loaded.Scenario = of
	runs := make([]*metrics.Group, n)
	var running errgroup.Group
	running.SetLimit(max(1, s.Parallel))
	for i := range runs {
		running.Go(func() error {
			summary, _, err := runner.SummarizeFrom(ctx, loaded, freshOffset+i, from)
			runs[i] = summary.Group(s.group())
			return err
		})
	}
	err := running.Wait()
	if s.ended += n; err != nil {
		return nil, err
	}
	var detection, evictions, failures []float64
	for _, g := range runs {
		row.downtime = append(row.downtime, float64((g.Downtime + g.StartupDowntime).Milliseconds()))
		row.unsettled = row.unsettled || unsettled(g, of.Duration)
		detection = append(detection, float64(g.Detection.Milliseconds()))
		evictions, failures = append(evictions, float64(g.HealthyEvictions())), append(failures, float64(len(g.FatalErrors())))
	}
	if slices.Max(detection) > 0 { // a run without a dead member has no detection time
		detection = slices.DeleteFunc(detection, func(ms float64) bool { return ms == 0 })
	}
	mean := func(kind metrics.Type, x []float64) MeanEstimate { return estimateAs(kind, scenario.Aggregation{}, x) }
	row.Session, row.Downtime, row.Detection = longestSession(of, s.group()), mean(metrics.PartitionSeconds, row.downtime), mean(metrics.DurationType, detection)
	row.Heartbeat = s.fleets(of)[0].Plan.Config.HeartbeatInterval
	row.HealthyEvictions, row.Failures = mean(metrics.CountType, evictions), mean(metrics.CountType, failures)
	return runs, nil
}
