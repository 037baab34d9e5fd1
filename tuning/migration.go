package tuning

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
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
	Fix                 string       // what to change before migrating
	Migrating, Ordinary MeanEstimate // downtime; without runs if the group does not settle, because it then keeps growing
}

const assumedDown, assumedGap = 10 * time.Second, 30 * time.Second

// settlingBatches is how long a run continues after its restart. One handover can take three batches, and several can follow
// each other.
const settlingBatches = 12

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
	if !with.unsettled {
		m.Migrating = with.Downtime
	}
	if !without.unsettled {
		m.Ordinary = without.Downtime
	}
	m.Problem, m.Fix = migrationProblem(runs, &with, &without, members), migrationFix(base, target, group, runs)
	if m.Fix == "" && (with.HealthyEvictions.Mean > 0 || with.unsettled) {
		m.Fix = `To see the cause, add config = { group.protocol = "consumer" } to a rolling-restart event and use "simulate run".`
	}
	return m
}

// unsettled reports whether a group still rebalances when its run ends. One that evicts members in a loop can be Stable
// between two evictions, so the last quarter of the run has to be free of them.
func unsettled(g *metrics.Group, duration time.Duration) bool {
	return g.State != wire.Stable && g.Members > 0 ||
		slices.ContainsFunc(g.Evictions, func(e metrics.Eviction) bool { return e.Healthy && e.At.SinceStart() > duration-duration/4 })
}

// migrationProblem names the worst thing that happened in the runs of a migration, or returns "".
func migrationProblem(runs []*metrics.Group, with, without *ProtocolResult, members int) string {
	for _, g := range runs {
		if fatal := g.FatalErrors(); len(fatal) > 0 && without.Failures.Mean == 0 {
			return "consumers fail with " + fatal[0].Name()
		}
	}
	switch evicts := with.HealthyEvictions.Mean > 0; {
	case evicts && with.unsettled:
		return "it evicts healthy members, and the group does not settle"
	case evicts:
		return fmt.Sprintf("it evicts healthy members (%.1f per restart; an ordinary restart evicts %.1f)", with.HealthyEvictions.Mean, without.HealthyEvictions.Mean)
	case slices.ContainsFunc(runs, func(g *metrics.Group) bool { return g.Consumer == nil || len(g.Consumer.Members) < members }):
		return "the simulated restart did not migrate every member"
	case with.unsettled:
		return "the group does not settle"
	}
	return ""
}

// migrationFix says which timeouts are too short for the group's batches during and after a migration, or returns "".
func migrationFix(from, to *scenario.Scenario, group string, runs []*metrics.Group) string {
	var fixes []string
	for _, f := range remedy.Fleets(from, group) {
		if slices.ContainsFunc(runs, func(g *metrics.Group) bool { return remedy.ExpiredInBatch(from, f, g) }) {
			need := answer.Covering(remedy.FullBatch(from, f), f.Plan.Config.HeartbeatInterval)
			fixes = appendNew(fixes, fmt.Sprintf("First raise %s to %s, or shorten batches: the sessions of classic members expire during a batch.",
				remedy.SessionKey, metrics.Brief(need)))
		}
	}
	for _, f := range remedy.Fleets(to, group) {
		if r, slow := remedy.SlowRevocation(to, f); slow {
			need := answer.Covering(r.Takes, f.Plan.Config.HeartbeatInterval)
			fixes = appendNew(fixes, fmt.Sprintf("First raise %s from %s to %s, or shorten batches (%s): "+
				"a Java consumer needs up to three polls (%s) to revoke a partition.",
				remedy.PollKey, metrics.Brief(r.Limit), metrics.Brief(need), remedy.RecordsKey, metrics.Brief(r.Takes.Round(time.Second))))
		}
	}
	return strings.Join(fixes, " ")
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
		batch := min(remedy.FullBatch(base, f), f.Plan.RebalanceTimeout())
		step := e.Down.Quantile(remedy.Usual) + e.Gap + e.MinReady + f.Plan.Boot.Quantile(remedy.Usual) + batch + 10*time.Second
		if f.Pod != nil {
			step += f.Pod.Scheduling.Quantile(remedy.Usual) + time.Minute // for probes and the grace period
		}
		length := step * time.Duration(1+f.Count/max(1, e.Batch))
		if m.Assumed == "" {
			length = min(length, base.Duration) // so that it costs no more than a run of the scenario
		}
		length += settlingBatches * batch
		quiet := *f
		quiet.Pauses, quiet.Autoscaler = nil, nil
		s.Fleets, s.Events, s.Duration = append(s.Fleets, quiet), append(s.Events, e), s.Duration+length+2*time.Minute
	}
	return &s
}

// migrationNotes says which settings move from the client to the broker, and what else changes for this group. The
// command gives the group the timeouts that were simulated.
func migrationNotes(from, to *scenario.Scenario, group string) (notes, command []string) {
	c, session := to.ConsumerConfig(group), longestSession(from, group)
	assignor, _, _ := strings.Cut(c.Assignors, ",")
	for _, f := range remedy.Fleets(from, group) {
		notes = appendNew(notes, remedy.OptIn(f))
		// franz-go derives the broker's assignor from its first balancer.
		if f.Plan.Client == "franz-go" && (slices.Index(f.Plan.Config.Assignors, "range") == 0) != (assignor == "range") {
			notes = appendNew(notes, "The "+assignor+" assignor needs "+remedy.RemoteAssignor(f, assignor)+".")
		}
	}
	notes = append(notes, "The cluster's group.version feature must be 1; after an upgrade from Kafka 3, raise it with kafka-features.sh.")
	var changes []scenario.Change
	var defaults []string
	timeout := func(key string, value, standard time.Duration) {
		if value == standard {
			defaults = append(defaults, fmt.Sprintf("%s (%s)", key, metrics.Brief(value)))
			return
		}
		changes = append(changes, scenario.Change{Key: remedy.Path(remedy.Fleets(to, group)[0], key), Value: remedy.Span(value)})
		notes = append(notes, fmt.Sprintf("Before the restart, set the group's %s to %s with the command below. The table assumes that value; the broker's default is %s.",
			key, metrics.Brief(value), metrics.Brief(standard)))
	}
	timeout(remedy.GroupSessionKey, c.SessionTimeout, to.Broker.Consumer.SessionTimeout)
	timeout(remedy.GroupHeartbeatKey, c.HeartbeatInterval, to.Broker.Consumer.HeartbeatInterval)
	command, _ = remedy.GroupCommand(to, group, changes)
	if defaults == nil {
		notes = append(notes, "The broker's "+assignor+" assignor then applies.")
	} else {
		notes = append(notes, "The group's "+strings.Join(defaults, " and ")+" and the broker's "+assignor+" assignor then apply.")
	}
	const limit = "To keep a %s session timeout, %s.session.timeout.ms, restart every broker, and then set the group's consumer.session.timeout.ms."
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
		if f.Plan.Client == "librdkafka" && f.Plan.Pattern != "" {
			notes = appendNew(notes, "The pattern must then match whole topic names. End a prefix with .*, or the consumer gets no partitions and no error.")
		}
		if f.Plan.Client == "librdkafka" {
			notes = appendNew(notes, "Rebalance callbacks must use incremental_assign and incremental_unassign.")
		}
	}
	return notes, command
}
