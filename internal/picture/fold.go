package picture

import (
	"slices"
	"time"

	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
	"simulate/timeline"
)

// Fold collects from a run what its lanes and its summary lack: timers, stale members and short waits. It is a trace.Sink.
type Fold struct {
	metrics   *metrics.Fold
	scenario  *scenario.Scenario
	groups    map[string]*group
	processes map[string]*process
	cluster   group // what concerns every group
}

// NewFold returns an empty Fold. The given fold has to record each event first. Without a scenario, timers that did not
// expire are unknown.
func NewFold(fold *metrics.Fold, s *scenario.Scenario) *Fold {
	return &Fold{metrics: fold, scenario: s, groups: map[string]*group{}, processes: map[string]*process{}}
}

type group struct {
	notes   Lane // its own timers and marks
	members map[wire.MemberID]*member
	all     []*member    // in order of appearance
	changes []clock.Time // the ticks in which consumption may have changed
	waits   []wait

	state   wire.GroupState
	entered clock.Time // the state
	delayed bool       // it was Empty before, so its join phase waits for the initial delay
	armed   clock.Time // the rebalance timeout
	last    *member    // that joined or was removed last
	lastAt  clock.Time
}

// wait is a period in which a group waited for a member.
type wait struct {
	Span
	member *member
}

type process struct {
	notes         Lane
	session, poll time.Duration // its timeouts; 0 if unknown
	native        bool          // it uses the consumer protocol
	running       bool
	joining       bool    // it waits for the response to a JoinGroup, so its session cannot expire
	member        *member // nil outside the group
	timedOut      bool    // its poll timeout has expired since it last joined
	threats       []threat
}

// threat is a period in which a timer ran because of a fault.
type threat struct {
	Span
	timer   string
	limit   time.Duration
	routine bool // a batch, not a fault
}

// member is one member ID, from when it was issued, added or loaded until its removal.
type member struct {
	id           wire.MemberID
	who          string
	process      *process
	earlier      *member    // with the same ID
	since, until clock.Time // until is Never while it counts
	stale        clock.Time // Never while a process is behind it
	notes        Lane       // of the time in which it is stale

	owned, target []wire.TopicPartition // in a consumer group
	owes          clock.Time            // since when it owns partitions outside its target; Never if it does not
	revoking      clock.Time            // when it was told to revoke them
}

// Waits shorter than these are explained by default heartbeat intervals.
const (
	classicWait  = 5 * time.Second
	consumerWait = 10 * time.Second
)

// inFlight is how long a request may take to reach the coordinator.
const inFlight = time.Second

// tick is the finest resolution of unconsumed partitions.
const tick = clock.Time(10 * time.Millisecond)

// IgnoresRoutine reports that routine events do not matter.
func (f *Fold) IgnoresRoutine() bool { return true }

// Record adds an event.
func (f *Fold) Record(e trace.Event) {
	shortPause := e.Passes() || e.Kind == trace.FaultEnded && e.Cause < 0 && e.At.Sub(e.Since) < time.Second
	if e.Kind.Routine() || e.Kind == trace.OffsetsCommitted || shortPause {
		return
	}
	g := f.group(e.Group)
	if at := e.At - e.At%tick; e.Kind != trace.ProcessingBegan && (len(g.changes) == 0 || g.changes[len(g.changes)-1] != at) {
		g.changes = append(g.changes, at)
	}
	switch {
	case e.Kind.OfCoordinator():
		f.coordinator(&e, g)
	case e.Kind == trace.FaultBegan:
		f.fault(&e, g)
	case e.Kind < trace.FaultBegan && e.Who != "":
		f.process(e.Who).record(&e, g)
	}
}

func (f *Fold) group(name string) *group {
	if name == "" {
		return &f.cluster
	}
	if f.groups[name] == nil {
		f.groups[name] = &group{members: map[wire.MemberID]*member{}}
	}
	return f.groups[name]
}

func (f *Fold) process(name string) *process {
	p := f.processes[name]
	if p != nil {
		return p
	}
	p = new(process)
	f.processes[name] = p
	if f.scenario != nil {
		for i := range f.scenario.Fleets {
			if fleet := &f.scenario.Fleets[i]; fleet.Name == timeline.Fleet(name) {
				p.session, p.poll = fleet.Plan.Config.SessionTimeout, fleet.Plan.Config.MaxPollInterval
			}
		}
	}
	return p
}

func (l *Lane) mark(at clock.Time, kind MarkKind, label string) {
	l.Marks = append(l.Marks, Mark{Seconds(at), kind, textfmt.Short(label)})
}

var exits = map[trace.Reason]string{trace.Stopped: "shut down", trace.Killed: "killed", trace.Failed: "exited with an error"}

func (p *process) record(e *trace.Event, g *group) {
	switch e.Kind {
	case trace.ProcessStarted:
		p.running, p.native, p.timedOut = true, e.Protocol == wire.ConsumerProtocol, false
	case trace.ProcessExited:
		p.exited(e)
	case trace.JoinSent:
		p.joining, p.timedOut = !p.native, false
		g.last, g.lastAt = p.member, e.At
	case trace.PartitionsAssigned, trace.RejoinRequested, trace.MembershipReset:
		p.joining = false
	case trace.PollTimeout:
		p.timedOut = true
		if p.member != nil { // otherwise another timer came first
			p.notes.Timers = append(p.notes.Timers, Expired(trace.TimerPoll, e.For, NewSpan(e.Since, e.At)))
		}
	case trace.StallBegan, trace.CallbackBegan, trace.ProcessingBegan:
		if e.Text != trace.Assignor {
			p.threaten(threat{NewSpan(e.At, e.At.Add(e.For)), trace.TimerPoll, p.poll, e.Kind == trace.ProcessingBegan})
		}
	case trace.PollThrew:
		p.notes.mark(e.At, Fault, "poll() threw")
	}
}

func (p *process) threaten(t threat) {
	if p.member != nil && t.Length() >= classicWait.Seconds() {
		p.threats = append(p.threats, t)
	}
}

func (p *process) exited(e *trace.Event) {
	now, kind := Seconds(e.At), Fault
	if e.Reason == trace.Stopped {
		kind = Left
		if n := len(p.notes.Marks); n > 0 && p.notes.Marks[n-1].Kind == Left && now-p.notes.Marks[n-1].At < classicWait.Seconds() {
			p.notes.Marks = p.notes.Marks[:n-1] // one mark stands for leaving and exiting
		}
	}
	p.notes.mark(e.At, kind, exits[e.Reason])
	p.threats = slices.DeleteFunc(p.threats, func(t threat) bool { return t.Until > now })
	if p.member != nil {
		p.member.stale = e.At
	}
	p.running, p.joining, p.member = false, false, nil
}

// shownByLane has the verbs whose effect a lane shows without a mark.
var shownByLane = []scenario.Verb{
	scenario.Pause, scenario.Stall, scenario.Drop, scenario.Kill, scenario.Stop, scenario.Start, scenario.Restart,
	scenario.CrashLoop, scenario.RollingRestart, scenario.Rollout, scenario.Scale,
}

func (f *Fold) fault(e *trace.Event, g *group) {
	verb, p, lane := scenario.Verb(e.Text), f.processes[e.Who], &g.notes
	if p != nil {
		lane = &p.notes
		if (e.Freezes() || verb == scenario.Drop) && e.Until != clock.Never && !p.joining {
			p.threaten(threat{Span: NewSpan(e.At, e.Until), timer: TimerOf(trace.SessionExpired, p.native), limit: p.session})
		}
	}
	switch {
	case !slices.Contains(shownByLane, verb):
		lane.mark(e.At, Fault, e.Text)
	case e.Operation != "" && (verb == scenario.Restart || verb == scenario.Kill || verb == scenario.Scale):
		lane.mark(e.At, Fault, e.Text+" by "+e.Operation)
	}
}

func (f *Fold) coordinator(e *trace.Event, g *group) {
	m := g.members[e.Member]
	if m != nil && m.until != clock.Never {
		m = nil
	}
	switch {
	case e.Kind == trace.GroupCreated || e.Kind == trace.GroupBecame:
		g.became(e)
	case e.Kind == trace.NobodyRejoined:
		g.notes.Timers = append(g.notes.Timers, Expired(trace.TimerRebalance, e.At.Sub(g.armed), NewSpan(g.armed, e.At)))
		g.armed = e.At
	case e.Kind == trace.MemberIDIssued || e.Kind == trace.MemberAdded:
		f.add(e, g, m)
	case e.Kind == trace.Fenced || e.Kind == trace.InstanceUnreleased:
		if p := f.processes[f.metrics.Who(*e)]; p != nil && p.running {
			p.notes.mark(e.At, Fault, "instance ID in use")
		}
	case m == nil || e.Err != wire.None:
	case e.Kind == trace.MemberRemoved || e.Kind == trace.PendingRemoved:
		g.remove(e, m)
	case e.Kind == trace.AssignmentReceived:
		g.waited(m, g.entered, e.At, classicWait)
	case e.Kind == trace.TargetChanged || e.Kind == trace.MemberAdvanced:
		g.reconcile(e, m)
	}
}

func (f *Fold) add(e *trace.Event, g *group, m *member) {
	earlier := g.members[e.Member]
	if m == nil {
		m = &member{id: e.Member, who: f.metrics.Who(*e), since: e.At, until: clock.Never, stale: e.At, owes: clock.Never}
		m.process, m.earlier = f.processes[m.who], earlier
		g.members[e.Member], g.all = m, append(g.all, m)
	}
	p := m.process
	if p == nil || !p.running || e.Kind == trace.MemberIDIssued {
		return
	}
	if e.Reason == trace.Loaded && (earlier == nil || p.member != earlier) {
		return // it belongs to an earlier process
	}
	if p.member != nil && p.member != m && p.member.until == clock.Never {
		p.member.stale = e.At
	}
	p.member, p.timedOut, m.stale = m, p.timedOut && e.Reason == trace.Loaded, clock.Never
}

func (g *group) remove(e *trace.Event, m *member) {
	m.until, g.last, g.lastAt = e.At, m, e.At
	g.waited(m, m.owes, e.At, consumerWait)
	p, lane := m.process, &m.notes
	if m.stale == clock.Never {
		lane, p.member = &p.notes, nil
	}
	since := g.armed
	switch {
	case e.Kind == trace.PendingRemoved || e.Reason == trace.NewMemberExpired:
		since = m.since
	case e.Reason == trace.SessionExpired:
		since = e.Since
	case e.ConsumerGroup && e.For > 0:
		since = e.At.Add(-e.For)
	case e.ConsumerGroup:
		since = max(m.revoking, m.since)
	}
	switch timer := TimerOf(e.Reason, e.ConsumerGroup && (p == nil || p.native)); {
	case timer != "":
		lane.Timers = append(lane.Timers, Expired(timer, e.At.Sub(since), NewSpan(since, e.At)))
		lane.mark(e.At, Evicted, "evicted")
	case e.Reason == trace.Left && p != nil && p.timedOut:
		lane.mark(e.At, Evicted, "left the group")
	case e.Reason == trace.Left:
		lane.mark(e.At, Left, "left")
	case e.Reason == trace.StaticReplaced:
		lane.mark(e.At, Left, "replaced")
	}
}

func (g *group) became(e *trace.Event) {
	// A phase ends in the event in which the last member joins or is removed.
	endedByMember := g.last != nil && g.last.since < g.entered && !g.delayed && e.At.Sub(g.lastAt) <= inFlight
	endedByRemoval := endedByMember && g.last.until == e.At
	if g.state == wire.PreparingRebalance && endedByMember || g.state == wire.CompletingRebalance && endedByRemoval {
		g.waited(g.last, g.entered, e.At, classicWait)
	}
	g.state, g.entered, g.last, g.delayed = e.To, e.At, nil, e.From == wire.Empty
	if e.To != wire.Stable { // the timer for SyncGroup requests runs on in Stable
		g.armed = e.At
	}
	if e.To == wire.Dead { // the next coordinator adds the members again
		for _, m := range g.all {
			m.until = min(m.until, e.At)
		}
	}
}

// reconcile follows for how long a member of a consumer group keeps partitions that belong to another.
func (g *group) reconcile(e *trace.Event, m *member) {
	if e.Kind == trace.TargetChanged {
		m.target = slices.Clone(e.Partitions)
	} else if m.owned = slices.Clone(e.Partitions); e.Members > 0 {
		m.revoking = e.At
	}
	if slices.ContainsFunc(m.owned, func(tp wire.TopicPartition) bool { return !slices.Contains(m.target, tp) }) {
		m.owes = min(m.owes, e.At)
		return
	}
	g.waited(m, m.owes, e.At, consumerWait)
	m.owes = clock.Never
}

func (g *group) waited(m *member, since, until clock.Time, least time.Duration) {
	if since < until && until.Sub(since) >= least {
		g.waits = append(g.waits, wait{NewSpan(since, until), m})
	}
}
