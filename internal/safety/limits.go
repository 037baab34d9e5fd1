package safety

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sort"
	"time"

	"simulate/internal/kafka"
	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// Unlimited is the limit of a fault that evicts no member at any length.
const Unlimited = time.Duration(math.MaxInt64)

// standardDown is how long a process is down in a crash or a deployment that the scenario does not describe.
const standardDown = 10 * time.Second

// Limits says what a group survives, and how long it takes to recover.
type Limits struct {
	// The longest fault of each kind that evicts no member. A restart lasts until the first poll, and a dynamic member
	// survives none.
	Pause, Drop, Batch, Restart time.Duration

	Unformed bool // the group never gets an assignment, so the other fields say nothing
	Partial  bool // the fleets have no common assignor, so the other fields describe only whichever joined first
	Awaited  bool // Batch holds only for a handler that yields to the event loop; one that blocks it is a pause

	Batches time.Duration // the longest of several batches in a row, if that is shorter than Batch; otherwise 0

	ProbedPause, ProbedBatch time.Duration // the longest that no liveness probe ends; 0 if no probe is stricter than Kafka

	// The mean time for which at least one partition is not consumed.
	Crash, Deployment, Failover time.Duration

	ShortestSession time.Duration
	MixedSessions   bool // the fleets' session timeouts differ, so Crash describes only the longest

	OwnDeployment bool // the scenario describes one; otherwise Deployment is that of a standard one

	Lost   time.Duration // the outage without a restart, if a static or stateful member ends it sooner by restarting; otherwise 0
	Static bool          // the members that Lost describes have instance IDs

	FailsFloor []string // the faults of the floor that evict healthy members
}

// Consecutive returns the longest batch that can occur several times in a row, and the limit of a liveness probe if that is
// stricter.
func (l *Limits) Consecutive() (batch, probed time.Duration) {
	if batch = cmp.Or(l.Batches, l.Batch); l.ProbedBatch < batch {
		return batch, l.ProbedBatch
	}
	return batch, 0
}

// Kind is a kind of fault with a length.
type Kind uint8

// The kinds that Limits has a limit for.
const (
	Pause Kind = iota
	Drop
	Batch
	Restart
)

// Probe returns a fault of one kind and length.
func Probe(s *scenario.Scenario, group string, kind Kind, length time.Duration) Fault {
	one, all := members(s, group, scenario.ByAny), members(s, group, scenario.ByFleet)
	switch kind {
	case Pause:
		return probe(s, group, "a pause", lasting(scenario.Pause, one, length))
	case Drop:
		return probe(s, group, "a network drop", lasting(scenario.Drop, all, length))
	case Restart:
		f := probe(s, group, "a restart", scenario.Event{Do: scenario.Restart, Who: one, Graceful: true, Down: random.Constant(length)})
		for i := range f.Scenario.Fleets { // the length includes the boot, whose random tail would blur the limit
			f.Scenario.Fleets[i].Plan.Boot = random.Distribution{}
		}
		return f
	}
	fleets := remedy.Fleets(s, group)
	var consumers []scenario.Selector // the stall of a Connect worker would leave its tasks running
	for _, f := range fleets {
		consumers = append(consumers, scenario.Selector{Kind: scenario.ByAny, Name: f.Name})
	}
	events := []scenario.Event{lasting(scenario.Stall, consumers, length)}
	unwatched := func(f *scenario.Fleet) bool { return f.Plan.Config.MaxPollInterval == 0 && f.TasksOf == "" }
	// Beside a poll interval, a longer wait would only measure when the coordinator drops the added members.
	watched := slices.ContainsFunc(fleets, func(f *scenario.Fleet) bool { return !unwatched(f) })
	if slices.ContainsFunc(fleets, unwatched) && (!watched || length < kafka.NewMemberTimeout) {
		// Such a client has only a rebalance timeout, which needs a rebalance to expire.
		// A cooperative member is evicted only if another one gives up a partition too, and starts the second round.
		events = append(events, moreMembers(s, group, 2)...)
	}
	return probe(s, group, "a batch", events...)
}

// moreMembers starts a rebalance just after the other fault of a probe.
func moreMembers(s *scenario.Scenario, group string, added int) (events []scenario.Event) {
	for _, f := range remedy.Fleets(s, group) {
		if who := []scenario.Selector{{Kind: scenario.ByFleet, Name: f.Name}}; f.TasksOf == "" {
			events = append(events, scenario.Event{At: time.Second, Do: scenario.Scale, Who: who, To: min(f.Count, mostProbed) + added})
		}
	}
	return events
}

// Limits finds the limits of a group by search.
func (r *Runner) Limits(ctx context.Context, s *scenario.Scenario, group string) Limits {
	l := Limits{Pause: r.longest(ctx, s, group, Pause), Drop: r.longest(ctx, s, group, Drop), Batch: r.longest(ctx, s, group, Batch)}
	fleets := remedy.Fleets(s, group)
	if !slices.ContainsFunc(fleets, func(f *scenario.Fleet) bool { return !f.Static || f.RandomInstanceID || s.IsDeployment(f) }) {
		l.Restart = r.longest(ctx, s, group, Restart)
	}
	longest := longestSession(fleets).Plan.Config.SessionTimeout
	l.ShortestSession = longest
	for _, f := range fleets {
		l.ShortestSession = min(l.ShortestSession, f.Plan.Config.SessionTimeout)
	}
	l.MixedSessions = l.ShortestSession < longest
	for _, f := range fleets { // runs can miss a fault that begins just before a heartbeat
		silence := max(0, f.Plan.Config.SessionTimeout-f.Plan.Config.HeartbeatInterval).Truncate(time.Second)
		l.Pause, l.Drop, l.Restart = min(l.Pause, silence), min(l.Drop, silence), min(l.Restart, silence)
	}
	if slices.ContainsFunc(fleets, remedy.RevokesInThreePolls) && l.Batch != Unlimited {
		l.Batches = (l.Batch / 3).Truncate(time.Second)
	}
	l.Partial = !shareAssignor(fleets)
	l.Awaited = slices.ContainsFunc(fleets, remedy.UsesEventLoop)
	l.ProbedPause, l.ProbedBatch = probeLimit(fleets, liveness.InPause, l.Pause), probeLimit(fleets, liveness.InBatch, l.Batch)
	for _, f := range Floor(s, group) {
		if r.Harms(ctx, f, ProbeRuns) {
			l.FailsFloor = append(l.FailsFloor, f.Name)
		}
	}
	brokerDown := random.Constant(max(standardDown, s.SafetyFloor().BrokerRestart))
	failover := scenario.Event{Do: scenario.BrokerRestart, CoordinatorOf: group, Down: brokerDown}
	l.Crash = r.crashOutage(ctx, s, group)
	slowest := longestSession(fleets)
	keepsPlace := slowest.Static && l.Crash < slowest.Plan.Config.SessionTimeout-2*slowest.Plan.Config.HeartbeatInterval
	keepsState := l.Crash < remedy.ColdRestore(slowest)
	l.Static = slowest.Static
	if (keepsPlace || keepsState) && hasPeers(fleets) && !slowest.SharedInstanceID { // the peers would only fence each other
		l.Lost = r.Lost(ctx, s, group)
	}
	l.Deployment = r.outage(ctx, ownOr(s, group, isDeployment, standardDeployment(s, group)))
	l.OwnDeployment = HasDeployment(s, group)
	l.Failover = r.outage(ctx, probe(s, group, "a failover", failover))
	return l
}

// crashOutage returns the outage when a member that owns partitions crashes.
func (r *Runner) crashOutage(ctx context.Context, of *scenario.Scenario, group string) time.Duration {
	s := *of
	s.Fleets = slices.Clone(of.Fleets)
	for i := range s.Fleets {
		if f := &s.Fleets[i]; f.Pod != nil { // a probe that kills a booting pod would keep it out of the group
			f.Pod = new(*f.Pod)
			f.Pod.Liveness, f.Pod.Startup = nil, nil
		}
	}
	crash := scenario.Event{Do: scenario.Restart, Who: members(&s, group, scenario.ByAny), Down: random.Constant(standardDown)}
	fault := ownOr(&s, group, remedy.IsCrash, crash)
	if r.Harms(ctx, fault, outageRuns) && r.Harms(ctx, fault.withoutEvents(), outageRuns) {
		fault = fault.withoutWork() // the evictions in ordinary batches would count as the crash's outage
	}
	outage := r.outage(ctx, fault)
	fleets, owners := remedy.Fleets(&s, group), Partitions(standard(&s, group, crash).Scenario, group)
	if len(fleets) == 1 && fleets[0].Count > owners { // that crash may have hit a spare member
		fleets[0].Count = owners
		outage = max(outage, r.outage(ctx, standard(&s, group, crash)))
	}
	return outage
}

// hasPeers reports whether every topic still has a consumer when each fleet loses a process.
func hasPeers(fleets []*scenario.Fleet) bool {
	return !slices.ContainsFunc(fleets, func(f *scenario.Fleet) bool {
		return !slices.ContainsFunc(fleets, func(p *scenario.Fleet) bool { return p.Count > 1 && slices.Equal(p.Plan.Topics, f.Plan.Topics) })
	})
}

// shareAssignor reports whether the classic members of some fleets can be in one group at the same time.
func shareAssignor(fleets []*scenario.Fleet) bool {
	classic := slices.DeleteFunc(slices.Clone(fleets), func(f *scenario.Fleet) bool { return f.Plan.Config.ConsumerProtocol })
	return len(classic) < 2 || slices.ContainsFunc(classic[0].Plan.Config.Assignors, func(name string) bool {
		return !slices.ContainsFunc(classic, func(f *scenario.Fleet) bool { return !slices.Contains(f.Plan.Config.Assignors, name) })
	})
}

func longestSession(fleets []*scenario.Fleet) *scenario.Fleet {
	return slices.MaxFunc(fleets, func(a, b *scenario.Fleet) int {
		return cmp.Compare(a.Plan.Config.SessionTimeout, b.Plan.Config.SessionTimeout)
	})
}

// Lost returns the outage of a crash without a restart.
func (r *Runner) Lost(ctx context.Context, s *scenario.Scenario, group string) time.Duration {
	f := longestSession(remedy.Fleets(s, group))
	if session := f.Plan.Config.SessionTimeout; session > kafka.NewMemberTimeout {
		return session + remedy.ColdRestore(f) // no other member takes over within the run
	}
	// The run may pick a process that has no partitions.
	kill := scenario.Event{Do: scenario.Kill, Who: members(s, group, scenario.ByAny)}
	lost := standard(s, group, kill)
	// The tasks of a thread share the restore rate, so the run has to outlast all that one survivor takes over.
	const longestRestore = 24 * time.Hour
	takenOver := 1 + Partitions(s, group)/max(1, f.Count*(f.Count-1))
	lost.Scenario.Duration += min(remedy.ColdRestore(f)*time.Duration(takenOver), longestRestore)
	for i := range lost.Scenario.Fleets {
		lost.Scenario.Fleets[i].Pod = nil // the kubelet would restart it
	}
	return max(r.outage(ctx, lost), f.Plan.Config.SessionTimeout-f.Plan.Config.HeartbeatInterval)
}

// probeLimit returns the lowest limit of the fleets' liveness probes, or 0 if none is below Kafka's limit.
func probeLimit(fleets []*scenario.Fleet, in func(*scenario.Fleet) liveness.Check, kafka time.Duration) (lowest time.Duration) {
	for _, f := range fleets {
		if check := in(f); check.Restarts(cmp.Or(lowest, kafka)) {
			lowest = check.Limit()
		}
	}
	return lowest
}

// ownOr returns the scenario's first event of a kind, alone, or else a standard one.
func ownOr(s *scenario.Scenario, group string, is func(*scenario.Event) bool, other scenario.Event) Fault {
	for _, e := range s.Events {
		recovers := e.Do != scenario.Kill || hasPeers(remedy.Fleets(s, group))
		if is(&e) && recovers && remedy.Concerns(s, group, &e) && e.Plan == nil {
			roomy := *s
			roomy.Duration = max(s.Duration, e.At+10*time.Minute)
			return alone(&roomy, group, e)
		}
	}
	return standard(s, group, other)
}

// standard returns an event that the scenario does not have, alone.
func standard(s *scenario.Scenario, group string, e scenario.Event) Fault {
	roomy := *s
	roomy.Duration = 10 * time.Minute
	return alone(&roomy, group, e)
}

const outageRuns = 6

func (r *Runner) outage(ctx context.Context, f Fault) (mean time.Duration) {
	for _, x := range r.Sample(ctx, f, outageRuns) {
		mean += x.Outage / outageRuns
	}
	return mean
}

// longest bisects on one seed, then steps down until every seed passes. Runs can miss the worst timing, so each length
// is tested with a margin.
func (r *Runner) longest(ctx context.Context, s *scenario.Scenario, group string, kind Kind) time.Duration {
	const runs = 32
	var timeout time.Duration
	for _, f := range remedy.Fleets(s, group) {
		timeout = max(timeout, f.Plan.Config.SessionTimeout)
		if kind == Batch {
			timeout = max(timeout, min(max(f.Plan.RebalanceTimeout(), f.Plan.Config.MaxPollInterval), 24*time.Hour))
		}
	}
	lengths := roundLengths(2*timeout + time.Minute)
	loads := []*scenario.Scenario{s}
	if kind != Batch && s.HasRecords() { // an offset commit also renews a session, but an idle consumer may send none
		loads = []*scenario.Scenario{idle(s), s}
	}
	evicts := func(i, runs int) bool {
		tested := lengths[i] + max(time.Second, lengths[i]/50)
		return slices.ContainsFunc(loads, func(of *scenario.Scenario) bool {
			return r.some(ctx, Probe(of, group, kind, tested), runs, func(x Result) bool { return x.Harm()+x.Evicted > 0 })
		})
	}
	i := sort.Search(len(lengths), func(i int) bool { return evicts(i, 1) }) - 1
	for i >= 0 && evicts(i, runs) {
		i--
	}
	switch i {
	case -1:
		return 0
	case len(lengths) - 1:
		return Unlimited
	}
	return lengths[i]
}

// roundLengths lists lengths up to a limit, a second or at most 9% apart.
func roundLengths(limit time.Duration) (lengths []time.Duration) {
	step := time.Second
	for d := step; d <= limit; d += step {
		lengths = append(lengths, d)
		for _, coarser := range []time.Duration{5 * time.Second, 10 * time.Second, 30 * time.Second, 5 * time.Minute, time.Hour} {
			if d >= 12*coarser && d%coarser == 0 {
				step = max(step, coarser)
			}
		}
	}
	return lengths
}
