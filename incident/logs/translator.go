package logs

import (
	"cmp"
	"slices"
	"time"

	stored "simulate/internal/snapshot"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// translator turns the changes of a snapshot into the events that a broker would have logged.
type translator struct {
	snapshot *stored.Snapshot
	source   int32
	overlap  *overlap
	shift    time.Duration // from UTC to the clock of the logs
	groups   map[string]*translated
	events   []*Event

	sample    func() (*stored.Snapshot, error) // nil unless the cluster is followed
	sampledAt time.Time
}

type translated struct {
	settings   stored.Group
	pending    []placed // joins and removals of a classic group, until their generation or sample
	generation int32
	state      wire.GroupState // of a classic group, as last sampled
	away       map[string]bool // static members that have left temporarily
	lastMs     int64           // the time of the group's latest event
}

type placed struct {
	*stored.Change
	place Place
}

func newTranslator(s *stored.Snapshot, source int32, o *overlap) *translator {
	t := &translator{snapshot: s, source: source, overlap: o, shift: o.align(s), groups: map[string]*translated{}}
	for i := range s.Groups {
		t.group(s.Groups[i].Name).settings = s.Groups[i]
	}
	return t
}

func (t *translator) group(name string) *translated {
	if t.groups[name] == nil {
		t.groups[name] = &translated{away: map[string]bool{}}
	}
	return t.groups[name]
}

func millis(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond }

func (t *translator) instant(ms int64) Instant { return Instant(millis(ms)).Add(t.shift) }

// start adds the state and the members that groups had before their first change. Otherwise a quiet group would have no
// history, and a consumer group would seem empty once the members that joined later have left.
func (t *translator) start() {
	first, earliest := t.snapshot.FirstMembers(), map[string]*stored.Change{}
	for i := range slices.Backward(t.snapshot.Changes) {
		earliest[t.snapshot.Changes[i].Group] = &t.snapshot.Changes[i]
	}
	for i := range t.snapshot.Groups {
		g := &t.snapshot.Groups[i]
		fromMs, c := g.HistoryFromMs, cmp.Or(earliest[g.Name], &stored.Change{Protocol: g.Protocol, AtMs: t.snapshot.TakenMs})
		if t.snapshot.Next != nil {
			fromMs = cmp.Or(fromMs, t.snapshot.TakenMs)
		}
		if t.group(g.Name).lastMs = fromMs; fromMs == 0 || len(first[g.Name]) == 0 || t.overlap.covers(g.Name, t.instant(fromMs)) {
			continue
		}
		header := t.header(g)
		if stable := c.State == wire.Stable.String(); fromMs < c.AtMs || c.Kind == stored.Sampled && stable {
			t.event(noChange, header, fromMs).State = wire.Stable
		}
		for _, m := range first[g.Name] {
			if header.Member = &m; c.Protocol == wire.ConsumerProtocol {
				e := t.event(MemberReconciled, header, fromMs)
				e.Generation, e.Text = 0, wire.MemberStable.String()
			}
		}
	}
}

// noChange is the kind of an event that only shows that the history of a group covers a time.
const noChange = NoKind

func (t *translator) header(g *stored.Group) placed {
	return placed{&stored.Change{Group: g.Name}, Place{Source: t.source, Line: 1}}
}

// finish extends the history of the groups that have members to the time of the snapshot.
func (t *translator) finish() {
	for i := range t.snapshot.Groups {
		g := &t.snapshot.Groups[i]
		if g.HistoryFromMs > 0 && len(g.Members) > 0 && !t.overlap.covers(g.Name, t.instant(t.snapshot.TakenMs)) {
			t.event(noChange, t.header(g), t.snapshot.TakenMs)
		}
	}
}

// translate adds the events for changes, of which the first has an index in the snapshot.
func (t *translator) translate(changes []stored.Change, index int) {
	for i := range changes {
		c := &changes[i]
		switch at := t.instant(c.AtMs); {
		case c.Kind == stored.Sampled && !c.Observed || !t.overlap.covers(c.Group, at):
			t.change(t.group(c.Group), placed{c, Place{Source: t.source, Line: lineOf(c, index+i)}})
		case c.Kind == stored.Removed:
			id := wire.MemberID(c.Member.ID)
			t.overlap.removals[id] = append(t.overlap.removals[id], removal{c, at})
		case c.Kind == stored.Generation:
			t.group(c.Group).generation, t.group(c.Group).lastMs = c.Number, max(c.AtMs, c.StoredMs)
		}
	}
	slices.SortStableFunc(t.events, func(a, b *Event) int { return cmp.Compare(a.At, b.At) })
}

func detailsOf(m *stored.Member) *MemberDetails {
	if m.ClientID == "" {
		return nil
	}
	return &MemberDetails{
		ClientID: m.ClientID, ClientHost: m.Host,
		SessionTimeout: millis(int64(m.SessionTimeoutMs)), RebalanceTimeout: millis(int64(m.RebalanceTimeoutMs)),
	}
}

func (t *translator) event(kind Kind, c placed, atMs int64) *Event {
	e := &Event{}
	e.Clear()
	e.Kind, e.Group, e.Place, e.Library, e.Recorded = kind, c.Group, c.place, Broker, true
	e.At, e.Zoned, e.Precision = t.instant(atMs), t.shift == 0, time.Millisecond
	if m := c.Member; m != nil {
		e.Member, e.Instance, e.Other, e.Details = wire.MemberID(m.ID), wire.InstanceID(m.Instance), wire.MemberID(c.Previous), detailsOf(m)
	}
	t.events = append(t.events, e)
	return e
}

func (t *translator) change(g *translated, c placed) {
	classic := c.Protocol == wire.ClassicProtocol
	switch c.Kind {
	case stored.Joined, stored.Removed:
		if classic {
			g.pending = append(g.pending, c)
			return
		}
		t.membership(g, c, stored.Circumstances{})
	case stored.Replaced: // it can have the time of the generation that follows it
		t.membership(g, c, stored.Circumstances{})
		return
	case stored.Generation:
		t.generation(g, c)
	case stored.Away:
		if !g.away[c.Member.ID] {
			g.away[c.Member.ID] = true
			e := t.event(ConsumerLeft, c, c.AtMs)
			e.Text, e.Inference = Temporarily, &Inference{}
		}
	case stored.Epoch:
		t.event(EpochBumped, c, c.AtMs).Generation = c.Number
	case stored.Target:
		t.event(TargetComputed, c, c.AtMs).Generation = c.Number
	case stored.Reconciled:
		if g.away[c.Member.ID] { // it returns with the same ID
			delete(g.away, c.Member.ID)
			t.event(ConsumerJoined, c, c.AtMs).Text = wire.ConsumerProtocol
		}
		e := t.event(MemberReconciled, c, c.AtMs)
		e.Generation, e.Text, e.Partitions = c.Number, c.State, slices.Clone(c.Partitions)
	case stored.Converted:
		t.event(Migrated, c, c.AtMs).Text = c.Protocol
	case stored.Deleted:
		if g.generation = 0; classic {
			t.event(DeadGroup, c, c.AtMs)
		}
	case stored.Sampled:
		t.sampled(g, c)
	}
	g.lastMs = max(c.AtMs, c.StoredMs)
}

// membership adds the event for a join, a replacement or a removal, and returns it with the kind of the removal.
func (t *translator) membership(g *translated, c placed, in stored.Circumstances) (*Event, stored.Exit) {
	classic := c.Protocol == wire.ClassicProtocol
	e := t.event(ConsumerJoined, c, c.AtMs)
	in.Group, in.Away = &g.settings, g.away[c.Member.ID]
	delete(g.away, cmp.Or(c.Previous, c.Member.ID))
	if c.Kind == stored.Replaced && classic && c.CommitIntervalMs > 0 {
		e.Inference = &Inference{Silent: millis(c.AtMs - c.LastCommitMs), Evidence: c.Silence()}
	}
	switch {
	case c.Kind == stored.Removed:
		exit, evidence := c.Exit(in)
		e.Inference = &Inference{Undecided: exit == stored.Undecided, Evidence: evidence}
		if c.LastCommitMs > 0 && c.CommitIntervalMs > 0 {
			e.Inference.Silent = millis(c.AtMs - c.LastCommitMs)
		}
		setExit(e, exit, classic)
		return e, exit
	case classic && c.Kind == stored.Replaced:
		e.Kind = StaticReplaced
	case classic:
		e.Kind, e.Reason = MemberAdded, trace.PendingJoined // the two-step join of current clients; records do not show it
		if e.Instance != "" {
			e.Reason = trace.NewStatic
		}
	case c.Member.Classic:
		e.Text = wire.ClassicProtocol
	default:
		e.Text = wire.ConsumerProtocol
	}
	return e, stored.Undecided
}

// inferredStall is the reason of a leave that max.poll.interval.ms explains.
const inferredStall = "poll timeout, inferred from commit times"

func setExit(e *Event, exit stored.Exit, classic bool) {
	left, expired := ConsumerLeft, ConsumerFenced
	if classic {
		left, expired = MemberLeft, MemberFailed
	}
	switch e.Kind = left; exit {
	case stored.Expired:
		e.Kind, e.Reason = expired, trace.SessionExpired
	case stored.Blocked:
		if e.Kind, e.Reason = ConsumerFenced, trace.NotRejoinedInTime; classic {
			e.Kind, e.List = NotRejoined, []wire.MemberID{e.Member}
		}
	case stored.Stalled:
		e.ClientReason = inferredStall
	case stored.Left, stored.Undecided:
	}
}

// usualJoinMs is the longest join phase that is assumed without evidence: one default heartbeat interval.
const usualJoinMs = 3000

// generation adds a rebalance of a classic group. Records have only its end, so its start is the earliest change that
// the commit times suggest.
func (t *translator) generation(g *translated, c placed) {
	first, start, end := len(t.events), c.AtMs, c.AtMs
	if c.WaitingSinceMs > 0 {
		start = min(end, max(g.lastMs, c.WaitingSinceMs))
	}
	removed := 0
	for _, p := range g.pending {
		if p.Kind == stored.Removed {
			removed++
		}
	}
	in := stored.Circumstances{WaitedMs: end - start, Alone: removed == 1, Joined: removed < len(g.pending)}
	for _, p := range g.pending {
		e, exit := t.membership(g, p, in)
		at := end
		switch {
		case p.Kind == stored.Joined:
			at = start
		case exit == stored.Expired && p.LastCommitMs > 0 && in.WaitedMs == 0:
			at = max(p.LastCommitMs+int64(p.Member.SessionTimeoutMs), end-usualJoinMs)
		case exit == stored.Left:
			at = max(p.LastCommitMs, min(start, end-usualJoinMs))
		}
		at = min(end, max(at, g.lastMs))
		if e.At = t.instant(at); e.Inference != nil && e.Inference.Silent > 0 {
			e.Inference.Silent -= millis(end - at)
		}
	}
	if g.generation > 0 || c.Number == 1 || len(g.pending) > 0 {
		t.prepare(c, first, start).Generation = c.Number - 1 // superseded generations are not stored
	}
	g.pending, g.generation, g.state = nil, c.Number, wire.Stable
	t.complete(c, c.Number)
}

// prepare inserts the start of a rebalance among the changes of members from the event first on, and returns it.
func (t *translator) prepare(c placed, first int, startMs int64) *Event {
	changes := t.events[first:]
	slices.SortStableFunc(changes, func(a, b *Event) int { return cmp.Compare(a.At, b.At) })
	e := t.event(Preparing, c, startMs)
	if len(changes) > 0 && changes[0].At <= e.At && changes[0].Kind != NotRejoined {
		cause := changes[0]
		e.At, e.Member, e.Instance, e.ClientReason, e.Place = cause.At, cause.Member, cause.Instance, cause.ClientReason, cause.Place
		e.Reason = map[Kind]trace.Reason{MemberAdded: trace.MemberJoined, MemberFailed: trace.SessionExpired, MemberLeft: trace.Left}[cause.Kind]
		first++
	}
	t.events = slices.Insert(t.events[:len(t.events)-1], first, e)
	return e
}

// complete adds the end of a rebalance.
func (t *translator) complete(c placed, generation int32) {
	if c.Members == 0 {
		t.event(EmptyGroup, c, c.AtMs).Generation = generation
		return
	}
	e := t.event(Completing, c, c.AtMs)
	e.Generation, e.Members = generation, int32(c.Members)
	e = t.event(AssignmentReceived, c, max(c.AtMs, c.StoredMs))
	e.Generation, e.Members, e.Other = generation, int32(c.Members), wire.MemberID(c.Leader)
}

// sampled adds a description of a group. Later samples of a classic group show its rebalances, without their numbers.
func (t *translator) sampled(g *translated, c placed) {
	classic := c.Protocol == wire.ClassicProtocol
	state, other, _ := stateNamed(c.State)
	if !c.Observed {
		e := t.event(GroupObserved, c, c.AtMs)
		if e.State, e.Text, e.Members = state, other, int32(c.Members); !classic {
			e.Generation = c.Number
		}
	}
	if !classic {
		return
	}
	rebalancing := func(s wire.GroupState) bool { return s == wire.PreparingRebalance || s == wire.CompletingRebalance }
	first, changed := len(t.events), len(g.pending) > 0
	for _, p := range g.pending {
		t.membership(g, p, stored.Circumstances{})
	}
	begins := !rebalancing(g.state) && (changed || rebalancing(state)) || g.state == wire.CompletingRebalance && state == wire.PreparingRebalance
	if begins && (c.Observed || g.settings.HistoryFromMs > 0 || t.snapshot.Next != nil) {
		t.prepare(c, first, c.AtMs)
	}
	switch {
	case !c.Observed:
	case state == wire.CompletingRebalance && g.state != state:
		t.event(Completing, c, c.AtMs).Members = int32(c.Members)
	case state == wire.Stable && g.state == wire.CompletingRebalance:
		t.event(AssignmentReceived, c, c.AtMs).Members = int32(c.Members)
	case !rebalancing(state) && (begins || rebalancing(g.state)):
		t.complete(c, Unknown)
	}
	g.pending, g.state = nil, state
}
