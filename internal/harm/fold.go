package harm

import (
	"cmp"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Fold follows the faults of a run. It is a trace.Sink.
type Fold struct {
	scenario  *scenario.Scenario
	metrics   *metrics.Fold
	groups    map[string]*group
	processes map[string]*process
	members   map[wire.MemberID]*member
	events    map[int32]*Occurrence // the latest occurrence of each scenario event or source, by its number
	cluster   []*Occurrence         // faults of brokers and topics, which concern every group
}

// NewFold returns an empty Fold. The given fold has to record each event first.
func NewFold(s *scenario.Scenario, fold *metrics.Fold) *Fold {
	return &Fold{
		scenario: s, metrics: fold, groups: map[string]*group{}, processes: map[string]*process{},
		members: map[wire.MemberID]*member{}, events: map[int32]*Occurrence{},
	}
}

// moment identifies what happened to a member or process at one time.
type moment struct {
	name string
	at   clock.Time
}

type group struct {
	spans      []*span
	triggers   []trigger
	deserted   []trigger // the exit of the last process, and a nil occurrence for the next start
	running    map[*process]bool
	rebalances []*Occurrence // the trigger of each
	removals   map[moment]*Occurrence
	errors     map[moment]*Occurrence
	stranded   map[wire.MemberID]bool // see Removal
	killed     map[wire.MemberID]bool // see Removal
	slowSync   map[string]*Occurrence // faults that wait for a process's next assignment; "" stands for any leader

	callbacks map[answer.Fault]time.Duration // see Fault.InCallbacks

	startup   *Occurrence
	formed    clock.Time      // when a member first got partitions; 0 until then
	initial   map[string]bool // the fleets that had started by then
	rollout   *Occurrence     // the latest event that stops processes without naming them
	shared    []*Occurrence   // faults that affect all members
	probed    []*Occurrence   // the exits after a failed liveness probe
	unserved  []*Occurrence   // the times without a coordinator
	syncing   *span           // the time for which a fault delays the current assignment
	removed   *Occurrence     // the cause of the latest removal
	evicted   *Occurrence     // the same, of a running process
	refused   *Occurrence     // the latest refusal at group.max.size, which can leave a join phase to its timers
	failed    *process        // the latest one to fail with an error of its own; nil once it has partitions again
	failure   *Occurrence     // that error
	empty     bool
	vacant    bool          // it has not been Stable since it was Empty
	holder    *member       // of the instance ID that was last refused to another member
	began     clock.Time    // of the latest rebalance
	longBatch clock.Time    // when the latest long batch ends
	blips     *Occurrence   // all pauses that are too short to notice
	blipTime  time.Duration // their partition-time
}

// member is a member ID, or one that was only issued.
type member struct {
	since clock.Time
	of    *process
	ended *Occurrence // how its process ended
	stale *span       // from then until its removal
	gone  bool
}

func (f *Fold) group(name string) *group {
	if f.groups[name] == nil {
		f.groups[name] = &group{
			removals: map[moment]*Occurrence{}, errors: map[moment]*Occurrence{}, initial: map[string]bool{},
			slowSync: map[string]*Occurrence{}, stranded: map[wire.MemberID]bool{}, killed: map[wire.MemberID]bool{},
			startup: &Occurrence{Kind: answer.Startup}, running: map[*process]bool{}, callbacks: map[answer.Fault]time.Duration{},
		}
	}
	return f.groups[name]
}

// IgnoresRoutine reports that routine events do not matter.
func (f *Fold) IgnoresRoutine() bool { return true }

// Record adds an event.
func (f *Fold) Record(e trace.Event) {
	switch {
	case e.Kind.Routine():
	case e.Kind == trace.FaultBegan:
		f.faultBegan(&e)
	case e.Kind == trace.QuietSkipped && e.For > 0:
		f.group(e.Group).blip(&e, e.For)
	case e.Kind.OfCoordinator():
		f.coordinator(&e, f.group(e.Group))
	case e.Kind < trace.FaultBegan && e.Who != "":
		f.consumer(&e, f.process(&e))
	}
}

// verbFaults has the kind of fault of each scripted event. Stalls and slow callbacks count when they begin to act.
var verbFaults = map[scenario.Verb]answer.Fault{
	scenario.Pause: answer.Pause, scenario.FreezeInAssign: answer.Pause,
	scenario.Drop: answer.Network, scenario.Delay: answer.Network, scenario.Reset: answer.Network, scenario.HoldLeaderSync: answer.Network,
	scenario.Kill: answer.Crash, scenario.CrashLoop: answer.CrashLoop, scenario.Scale: answer.Scaling, scenario.Start: answer.Scaling,
	scenario.Stop: answer.Deployment, scenario.Restart: answer.Deployment, scenario.RollingRestart: answer.Deployment,
	scenario.Rollout: answer.Deployment, scenario.SlowAssign: answer.SlowAssignor, scenario.ThrowInCallback: answer.ClientError,
	scenario.AbandonMemberID: answer.UnusedID, scenario.RawJoin: answer.UnusedID,
	scenario.BrokerRestart: answer.Coordinator, scenario.MoveCoordinator: answer.Coordinator,
	scenario.SlowAppend: answer.OffsetsWrites, scenario.FailAppend: answer.OffsetsWrites,
	scenario.Partitions: answer.TopicChange, scenario.CreateTopic: answer.TopicChange, scenario.DeleteTopic: answer.TopicChange,
	scenario.EnforceRebalance: answer.ForcedRebalance, scenario.RemoveMembers: answer.ForcedRebalance,
	scenario.DeleteGroup: answer.ForcedRebalance, scenario.Subscribe: answer.ForcedRebalance, scenario.Unsubscribe: answer.ForcedRebalance,
}

func (f *Fold) faultBegan(e *trace.Event) {
	verb, p := scenario.Verb(e.Text), f.processes[e.Who]
	kind, counts := verbFaults[verb]
	if e.Passes() && p != nil {
		p.group.blip(e, time.Duration(p.held)*e.Until.Sub(e.At))
	}
	if verb == scenario.Stall && p != nil && e.Cause > 0 {
		p.prolongStall(e.At, f.scenario.Events[e.Cause-1].For.Quantile(0.9999)) // its end gives the real length
	}
	if !counts || e.Passes() || verb == scenario.FreezeInAssign && !e.Freezes() {
		return
	}
	var scripted scenario.Event
	if e.Cause > 0 {
		scripted = f.scenario.Events[e.Cause-1]
	}
	if isSlight(f.scenario, &scripted) {
		return
	}
	o := &Occurrence{Kind: kind, At: e.At, Until: e.Until, Verb: e.Text, By: e.Operation}
	restarts := verb == scenario.Restart || verb == scenario.RollingRestart
	switch {
	case restarts && e.Cause < 0:
		if o.Kind = answer.LivenessProbe; p != nil {
			o.During = p.behindProbe(e.At)
		}
	case restarts && e.Cause > 0 && !scripted.Graceful:
		unnamed := func(s scenario.Selector) bool { return s.Kind != scenario.ByMember }
		together := len(scripted.Who) <= scripted.Batch && !slices.ContainsFunc(scripted.Who, unnamed)
		o.Kind, o.rolling = answer.Crash, verb == scenario.RollingRestart && !together
	case verb == scenario.Drop:
		o.OneBroker = (scripted.Broker != 0 || scripted.CoordinatorOf != "") && f.scenario.Brokers > 1
	case kind == answer.OffsetsWrites && e.Cause > 0:
		o.Rejects = verb == scenario.FailAppend || scripted.Append.Quantile(0.5) >= f.scenario.Broker.CommitTimeout
	case kind == answer.SlowAssignor && e.Cause > 0 && scripted.For.IsConstant():
		o.scripted = scripted.For.Quantile(0.5)
	case e.Until == clock.Never && (kind == answer.ForcedRebalance || kind == answer.UnusedID):
		o.Until = e.At
	}
	if p != nil && e.Operation == GracePeriod { // the shutdown that it cuts short remains the cause
		if p.closing(f, e).Overdue = true; p.exit.By != "" {
			p.exit.By += ", then "
		}
		p.exit.By += GracePeriod
		recentCallback := p.work.Kind == answer.SlowCallback && p.exit.At.Sub(p.work.At) < aftermath
		if p.work.Until >= e.At || recentCallback && 4*p.work.Until.Sub(p.work.At) >= e.At.Sub(p.exit.At) {
			p.exit.Busy = p.work.Kind
		}
		return
	}
	f.events[e.Cause] = o
	switch g := f.group(e.Group); {
	case verb == scenario.SlowAssign || verb == scenario.HoldLeaderSync:
		g.slowSync[e.Who] = o
	case e.Group == "":
		f.clusterFault(o, scripted.Topic)
	case p != nil && verb != scenario.Scale:
		o.Who = e.Who
		p.suffers(o)
	case verb == scenario.Scale && g.rollout != nil && scripted.To > len(g.running): // it stops no process
	case verb == scenario.Scale || verb == scenario.RollingRestart || verb == scenario.Rollout:
		g.rollout = o
	case kind == answer.OffsetsWrites:
		g.disturb(o)
	case verb != scenario.Start:
		g.shared = append(g.shared, o)
	}
}

// GracePeriod is what an exit is attributed to if the kubelet killed a process that closed too slowly.
const GracePeriod = "grace period"

// clusterFault notes a fault of a broker or a topic.
func (f *Fold) clusterFault(o *Occurrence, topic string) {
	f.cluster = append(f.cluster, o)
	if o.Kind == answer.Coordinator {
		return
	}
	for name, g := range f.groups { // in any order: each group gets its own copy
		if topic == "" || MayRead(f.scenario, name, topic) {
			g.disturb(new(*o))
		}
	}
}

// disturb notes a fault that affects all members, and that causes downtime at once.
func (g *group) disturb(o *Occurrence) {
	g.shared = append(g.shared, o)
	g.trigger(o.At, o)
	if o.Kind == answer.OffsetsWrites { // no rebalance completes meanwhile
		g.spans = append(g.spans, &span{of: o, since: o.At, until: o.Until})
	}
}

func (g *group) blip(e *trace.Event, partitionTime time.Duration) {
	if g.blips == nil {
		g.blips = &Occurrence{Kind: answer.Pause, At: e.At, Until: e.At, By: cmp.Or(e.Operation, "pauses")}
	}
	g.blipTime += partitionTime
}

func (g *group) trigger(at clock.Time, o *Occurrence) {
	if g.empty && g.evicted != nil && g.evicted.Until > at && o.Kind.Planned() { // that consumer would work, but for its fault
		o = g.evicted
	}
	if g.vacant {
		o = g.behindVacancy(o)
	}
	if n := len(g.triggers); n == 0 || g.triggers[n-1].of != o {
		g.triggers = append(g.triggers, trigger{at, o})
	}
}

// behindVacancy returns what to charge for a group that a stop has left without members. A rollout empties the group only
// because its new processes fail.
func (g *group) behindVacancy(stop *Occurrence) *Occurrence {
	if stop.Kind == answer.Deployment && g.failed != nil && g.rollout != nil && g.failure.At >= g.rollout.At {
		return g.failure
	}
	return stop
}

func (g *group) lastTrigger() *Occurrence { return cmp.Or(g.triggerAt(clock.Never), g.startup) }

// aftermath is how long clients can take to recover from a fault: they time out, back off and reconnect.
const aftermath = 2 * time.Minute

// latest returns the last of some occurrences that lasted until the given time or later, or nil.
func latest(list []*Occurrence, since clock.Time) *Occurrence {
	for _, o := range slices.Backward(list) {
		if o.Until >= since {
			return o
		}
	}
	return nil
}

func (f *Fold) coordinator(e *trace.Event, g *group) {
	switch m := f.members[e.Member]; e.Kind {
	case trace.MemberIDIssued, trace.MemberAdded:
		if m == nil {
			m = &member{since: e.At, of: f.processes[f.metrics.Who(*e)]}
			if f.members[e.Member] = m; m.of != nil {
				m.of.members = append(m.of.members, e.Member)
			}
		}
		if m.gone && m.of != nil && e.Reason == trace.Loaded && m.ended != nil && len(g.unserved) > 0 { // its removal was not stored
			o := g.unserved[len(g.unserved)-1]
			o.Who, o.Restored = m.of.name, true
			m.outlives(g, e.Member, o, e.At, m.of.owned)
		}
		if old := f.members[e.Other]; old != nil && e.Reason == trace.StaticReplaced && old.of != nil && m.of != nil {
			old.of.replacedBy(m.of, old.ended == nil, e.At)
		}
		m.gone = false
	case trace.MemberRemoved, trace.PendingRemoved:
		g.removed = f.removed(e, g, cmp.Or(m, &member{}))
		g.removals[moment{string(e.Member), e.At}] = g.removed
		// Its partitions move because of that fault, even if something else began the rebalance.
		timedOut := e.Reason == trace.SessionExpired || e.Reason == trace.NotRejoinedInTime ||
			e.Reason == trace.Left && m != nil && m.of != nil && m.of.timedOut
		if timedOut && e.Kind == trace.MemberRemoved && g.removed != nil {
			g.trigger(e.At, g.removed)
		}
	case trace.InstanceUnreleased:
		g.holder = f.members[e.Other]
	case trace.GroupCreated, trace.GroupBecame:
		f.became(e, g)
	}
}

// outlives starts the time in which a member stays in its group without a process.
func (m *member) outlives(g *group, id wire.MemberID, o *Occurrence, at clock.Time, partitions int) {
	m.ended, m.stale = o, &span{of: o, member: id, since: at, until: clock.Never, partitions: partitions}
	g.spans = append(g.spans, m.stale)
}

// removed returns the cause of a member's removal, and ends the time in which the member counts.
func (f *Fold) removed(e *trace.Event, g *group, m *member) *Occurrence {
	m.gone = true
	p, unused := m.of, e.Kind == trace.PendingRemoved && e.Reason == trace.SessionExpired
	switch {
	case m.ended != nil:
		if m.stale != nil {
			m.stale.until = e.At
		}
		return m.ended
	case unused || p == nil && e.Reason != trace.Left:
		o := &Occurrence{Kind: answer.UnusedID, Who: f.metrics.Who(*e), At: m.since, Until: e.At}
		if p != nil {
			o = cmp.Or(latest(p.faults, m.since.Add(-aftermath)), latest(g.shared, m.since.Add(-aftermath)), o)
		}
		g.spans = append(g.spans, &span{of: o, member: e.Member, since: m.since, until: e.At})
		return o
	case p == nil:
		return cmp.Or(latest(g.shared, e.At.Add(-aftermath)), g.lastTrigger())
	}
	since := e.Since // when the coordinator last heard from it
	if e.Reason != trace.SessionExpired {
		since = g.began
	}
	switch {
	case p.exit != nil && !p.timedOut:
		p.why = p.exit
	case e.Reason == trace.Left || e.Reason == trace.StaticReplaced || e.Reason == trace.OverCapacity:
		p.why = p.reason(e.At)
	case e.Reason == trace.NewMemberExpired && p.stop == nil && p.blocker(e.At, Noticeable) != nil:
		p.why = p.blocker(e.At, Noticeable)
	case e.Reason == trace.NewMemberExpired && g.refused != nil && g.refused.At >= g.began:
		p.why = g.refused
	case !p.timedOut:
		if o := p.cutOff(f.fleetOf(p), since, e.At); o != nil && e.Reason == trace.SessionExpired {
			p.why = o
			break
		}
		p.why = cmp.Or(p.silencer(since, e.At), p.closingSince(since), p.blocker(e.At, Noticeable), g.deletedTopic(since, e.At),
			&Occurrence{Kind: answer.ShortTimeout, Who: p.name, At: since, Until: e.At})
	}
	if e.Reason != trace.Left && p.why != nil && !p.why.Kind.Exits() {
		g.evicted = p.why
	}
	if e.Reason != trace.StaticReplaced {
		p.resume(e.At, "")
		p.held = 0
	}
	return p.why
}

// deletedTopic returns the deletion that began a long rebalance, or nil. A Java consumer retries the commit of that topic's
// offsets before it rejoins.
func (g *group) deletedTopic(since, until clock.Time) *Occurrence {
	if o := g.triggerAt(since); o != nil && o.Verb == string(scenario.DeleteTopic) && until.Sub(since) >= Noticeable {
		return o
	}
	return nil
}

func (f *Fold) became(e *trace.Event, g *group) {
	if g.syncing != nil {
		if o := g.syncing.of; o.Until == clock.Never {
			o.Until = e.At
		}
		g.syncing.until, g.syncing = e.At, nil
	}
	if n := len(g.unserved); n > 0 && e.To != wire.Dead {
		g.unserved[n-1].Until = min(g.unserved[n-1].Until, e.At)
	}
	g.empty = e.To == wire.Empty
	g.vacant = g.empty || g.vacant && e.To != wire.Stable
	if g.empty {
		g.trigger(e.At, cmp.Or(g.removed, g.lastTrigger()))
	}
	switch {
	case e.To == wire.Dead && e.Reason == trace.Unloaded:
		o := &Occurrence{Kind: answer.Coordinator, At: e.At, Until: clock.Never}
		if event := cmp.Or(f.events[e.Cause], latest(f.cluster, 0)); event != nil {
			o.Verb = event.Verb
		}
		g.shared, g.unserved = append(g.shared, o), append(g.unserved, o)
		g.trigger(e.At, o)
	case e.To == wire.CompletingRebalance:
		if leader := f.processes[f.metrics.Who(*e)]; leader != nil {
			leader.assigns(e.At)
		}
	case trace.BeginsRebalance(*e):
		o := f.triggerOf(e, g)
		g.rebalances, g.began = append(g.rebalances, o), e.At
		g.trigger(e.At, o)
	}
}

// triggerOf returns what made a group rebalance.
func (f *Fold) triggerOf(e *trace.Event, g *group) *Occurrence {
	p := f.processes[f.metrics.Who(*e)]
	switch e.Reason {
	case trace.Left, trace.SessionExpired, trace.SyncExpired, trace.PendingLeft, trace.RevocationExpired, trace.NotRejoinedInTime:
		return cmp.Or(g.removed, g.lastTrigger())
	case trace.AppendFailed, trace.MetadataChanged:
		return cmp.Or(latest(g.shared, 0), g.lastTrigger())
	}
	if p == nil {
		return cmp.Or(latest(g.shared, g.began), g.lastTrigger())
	}
	rejoined := e.Reason == trace.LeaderRejoined || e.Reason == trace.MemberRejoined
	loops := p.discards > 1 // one repeated join is part of what the trigger costs
	if rejoined && loops && cmp.Or(latest(p.faults, g.began), latest(g.shared, g.began)) == nil {
		return &Occurrence{Kind: answer.DiscardedJoin, Who: p.name, At: e.At, Until: e.At}
	}
	return p.reason(e.At)
}
