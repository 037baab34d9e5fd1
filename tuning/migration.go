package tuning

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/internal/remedy"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// MigrationCost compares one rolling restart to the consumer protocol with one that changes nothing. Both start from the
// current settings and have no other faults.
type MigrationCost struct {
	Problem             string       // why the rolling migration does not work
	Assumed             string       // the restart that was simulated, if the scenario has none
	Migrating, Ordinary MeanEstimate // downtime
}

const assumedDown, assumedGap = 10 * time.Second, 30 * time.Second

func (s *Search) migrationCost(ctx context.Context) *MigrationCost {
	m, group := &MigrationCost{}, s.group()
	base := s.withBrokerLimits(s.present.cell.Loaded.Scenario)
	if policy := base.Broker.Consumer.MigrationPolicy; policy == "disabled" || policy == "downgrade" {
		m.Problem = "group.consumer.migration.policy is " + policy + ", so all consumers must stop first"
		return m
	}
	target, err := convert(base, group, wire.ConsumerProtocol)
	if err != nil {
		m.Problem = firstOf(err)
		return m
	}
	ordinary := m.restartOnly(base, group)
	migrating, members := *ordinary, 0
	migrating.Events, migrating.GroupConfigs = slices.Clone(ordinary.Events), target.GroupConfigs
	for i, f := range remedy.Fleets(target, group) {
		migrating.Events[i].Plan, members = &f.Plan, members+f.Count*f.Plan.Consumers()
	}
	var with, without ProtocolResult
	runs, err := s.measureProtocol(ctx, &with, &migrating, fewestCompared)
	if err == nil {
		_, err = s.measureProtocol(ctx, &without, ordinary, fewestCompared)
	}
	if err != nil {
		m.Problem = firstOf(err)
		return m
	}
	m.Migrating, m.Ordinary = with.Downtime, without.Downtime
	for _, g := range runs {
		if fatal := g.FatalErrors(); len(fatal) > 0 && without.Failures.Mean == 0 {
			m.Problem = "consumers fail with " + fatal[0].Name()
		} else if g.Consumer == nil || len(g.Consumer.Members) < members {
			m.Problem = "the simulated restart did not migrate every member"
		}
	}
	return m
}

// restartOnly returns the group alone, with one rolling restart of each fleet as its only events.
func (m *MigrationCost) restartOnly(base *scenario.Scenario, group string) *scenario.Scenario {
	s := *base
	s.Fleets, s.Events, s.Expectations, s.Duration = nil, nil, nil, started(base, group)
	for _, f := range remedy.Fleets(base, group) {
		e := scenario.Event{Do: scenario.RollingRestart, Down: random.Constant(assumedDown), Gap: assumedGap, Batch: max(1, f.Count/10), Graceful: true}
		if i := slices.IndexFunc(base.Events, func(e scenario.Event) bool {
			return (e.Do == scenario.RollingRestart || e.Do == scenario.Rollout) && remedy.Affects(&e, f)
		}); i >= 0 {
			e = base.Events[i]
		} else {
			m.Assumed = fmt.Sprintf("%d at a time, down for %v, %v apart", e.Batch, assumedDown, assumedGap)
		}
		e.At, e.Every, e.Times, e.Until, e.Plan, e.Who = s.Duration, nil, 1, 0, nil, []scenario.Selector{{Kind: scenario.ByFleet, Name: f.Name}}
		step := e.Down.Quantile(remedy.Usual) + e.Gap + e.MinReady + f.Plan.Boot.Quantile(remedy.Usual) + f.Plan.Processing.Quantile(remedy.Usual) + 10*time.Second
		if f.Pod != nil {
			step += f.Pod.Scheduling.Quantile(remedy.Usual) + time.Minute // for probes and the grace period
		}
		length := step * time.Duration(1+f.Count/max(1, e.Batch))
		if m.Assumed == "" {
			length = min(length, base.Duration) // so that it costs no more than a run of the scenario
		}
		quiet := *f
		quiet.Pauses, quiet.Autoscaler = nil, nil
		s.Fleets, s.Events, s.Duration = append(s.Fleets, quiet), append(s.Events, e), s.Duration+length+2*time.Minute
	}
	return &s
}

// migrationNotes says which settings move from the client to the broker, and what else changes for this group.
func migrationNotes(from, to *scenario.Scenario, group string) []string {
	c, session := to.ConsumerConfig(group), longestSession(from, group)
	assignor, _, _ := strings.Cut(c.Assignors, ",")
	var notes []string
	for _, f := range remedy.Fleets(from, group) {
		notes = appendNew(notes, remedy.OptIn(f))
		// franz-go derives the broker's assignor from its first balancer.
		if f.Plan.Client == "franz-go" && (slices.Index(f.Plan.Config.Assignors, "range") == 0) != (assignor == "range") {
			notes = appendNew(notes, "The "+assignor+" assignor needs "+remedy.RemoteAssignor(f, assignor)+".")
		}
	}
	notes = append(notes, fmt.Sprintf("The group's %s (%s) and %s (%s) and the broker's %s assignor then apply.",
		remedy.GroupSessionKey, metrics.Brief(c.SessionTimeout),
		remedy.GroupHeartbeatKey, metrics.Brief(c.HeartbeatInterval), assignor))
	const limit = "To keep a %s session timeout, %s.session.timeout.ms on the brokers."
	if session < to.ConsumerBounds.MinSessionTimeout {
		notes = append(notes, fmt.Sprintf(limit, metrics.Brief(session), "lower group.consumer.min"))
	} else if session > to.ConsumerBounds.MaxSessionTimeout {
		notes = append(notes, fmt.Sprintf(limit, metrics.Brief(session), "raise group.consumer.max"))
	}
	for _, f := range remedy.Fleets(to, group) {
		if f.Static && remedy.RefusedAfterCrash(f) {
			notes = appendNew(notes, remedy.StaticCrashWarning)
		}
		if len(f.Plan.Topics) > 1 && assignor != "range" {
			notes = appendNew(notes, "Co-partitioned topics need "+remedy.RemoteAssignor(f, "range")+".")
		}
		if f.Plan.Client == "librdkafka" {
			notes = appendNew(notes, "Rebalance callbacks must use incremental_assign and incremental_unassign.")
		}
	}
	return notes
}
