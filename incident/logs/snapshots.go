package logs

import (
	"cmp"
	"io"
	"slices"
	"time"

	"simulate/incident/logs/internal/timestamp"
	stored "simulate/internal/snapshot"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// addCluster makes Options.Cluster a source.
func (r *Reader) addCluster() {
	c := r.options.Cluster
	if c == nil {
		return
	}
	source := &Source{Name: c.Name, First: NoTime, Last: NoTime, Until: NoTime, snapshot: c}
	r.waiting = append(r.waiting, &stream{
		source: source, index: int32(len(r.Sources)), first: NoTime, key: NoTime, from: NoTime, to: NoTime, written: NoTime, calendar: timestamp.NewCalendar(nil, 0),
	})
	r.Sources = append(r.Sources, source)
}

// openSnapshot reads a snapshot or a dump of __consumer_offsets, unless the source has it already.
func (s *stream) openSnapshot(plain io.Reader, r *Reader) (err error) {
	if r.logged == nil {
		r.logged = map[string]int32{}
	}
	if s.source.snapshot == nil {
		if s.source.snapshot, err = stored.Read(s.source.Name, plain); err != nil {
			return err
		}
	}
	c := s.source.snapshot
	t := translator{source: s.index, groups: map[string]*translated{}}
	for i := range c.Groups {
		t.groups[c.Groups[i].Name] = &translated{settings: &c.Groups[i]}
	}
	for i := range c.Changes {
		t.change(&c.Changes[i], t.place(c, i))
	}
	slices.SortStableFunc(t.events, func(a, b *Event) int { return cmp.Compare(a.At, b.At) })
	for _, note := range c.Notes {
		s.source.addWarning(note)
	}
	s.source.Lines, s.source.Records, s.events = int64(len(c.Changes)), int64(len(c.Changes)), &t
	return nil
}

// quoteSnapshot describes the changes at some places, which are sorted.
func quoteSnapshot(c *stored.Snapshot, places []Place, quotes map[Place]string) {
	t := translator{source: places[0].Source}
	for i := range c.Changes {
		place := t.place(c, i)
		if _, ok := slices.BinarySearchFunc(places, place.Line, func(p Place, line int64) int { return cmp.Compare(p.Line, line) }); ok {
			quotes[place] = c.Changes[i].Describe()
		}
	}
}

// mostLogged bounds Reader.logged.
const mostLogged = 100_000

// coveredByLog reports whether an event from records repeats what a broker's log says, which also has the reasons.
func (r *Reader) coveredByLog(e *Event) bool {
	if r.logged == nil || e.Group == "" || e.Kind >= ClientError {
		return false
	}
	if !e.Recorded {
		if len(r.logged) < mostLogged {
			r.logged[e.Group] = e.Place.Source
		}
		return false
	}
	source, ok := r.logged[e.Group]
	return ok && (r.Sources[source].Until == NoTime || e.At <= r.Sources[source].Until.Add(time.Second))
}

// translator turns the changes of a snapshot into the events that a broker would have logged.
type translator struct {
	source int32
	groups map[string]*translated
	events []*Event
}

type translated struct {
	settings   *stored.Group
	pending    []placed // joins and removals of a classic group, until their generation
	generation int32
	last       int64 // the time of the group's latest event
}

type placed struct {
	*stored.Change
	place Place
}

func (t *translator) next(e *Event) error {
	if len(t.events) == 0 {
		return io.EOF
	}
	*e, t.events[0], t.events = *t.events[0], nil, t.events[1:]
	return nil
}

// place returns the line of a change. For a cluster, that is its line in the file that --save writes.
func (t *translator) place(c *stored.Snapshot, i int) Place {
	return Place{Source: t.source, Line: cmp.Or(c.Changes[i].Line, int64(i)+2)}
}

func millis(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond }

func (t *translator) event(kind Kind, c placed, atMs int64) *Event {
	e := &Event{}
	e.Clear()
	e.Kind, e.Group, e.Place, e.Library, e.Recorded = kind, c.Group, c.place, Broker, true
	e.At, e.Zoned, e.Precision = Instant(millis(atMs)), true, time.Millisecond
	if m := c.Member; m != nil {
		if e.Member, e.Instance, e.Other = wire.MemberID(m.ID), wire.InstanceID(m.Instance), wire.MemberID(c.Previous); m.ClientID != "" {
			e.Details = &MemberDetails{
				ClientID: m.ClientID, ClientHost: m.Host,
				SessionTimeout: millis(int64(m.SessionTimeoutMs)), RebalanceTimeout: millis(int64(m.RebalanceTimeoutMs)),
			}
		}
	}
	t.events = append(t.events, e)
	return e
}

func (t *translator) change(change *stored.Change, place Place) {
	c, g := placed{change, place}, t.groups[change.Group]
	if g == nil {
		g = &translated{}
		t.groups[c.Group] = g
	}
	classic := c.Protocol == wire.ClassicProtocol
	switch c.Kind {
	case stored.Joined, stored.Removed:
		if classic && !c.Observed {
			g.pending = append(g.pending, c)
			return
		}
		t.membership(g, c, c.AtMs)
	case stored.Replaced:
		t.membership(g, c, c.AtMs)
	case stored.Generation:
		t.generation(g, c)
	case stored.Away:
		t.event(ConsumerLeft, c, c.AtMs).Text = Temporarily
	case stored.Epoch:
		t.event(EpochBumped, c, c.AtMs).Generation = c.Number
	case stored.Target:
		t.event(TargetComputed, c, c.AtMs).Generation = c.Number
	case stored.Reconciled:
		e := t.event(MemberReconciled, c, c.AtMs)
		e.Generation, e.Text, e.Partitions = c.Number, c.State, slices.Clone(c.Partitions)
	case stored.Converted:
		t.event(Migrated, c, c.AtMs).Text = c.Protocol
	case stored.Deleted:
		if g.generation = 0; classic {
			t.event(DeadGroup, c, c.AtMs)
		}
	case stored.Sampled:
		e := t.event(GroupObserved, c, c.AtMs)
		e.State, e.Text, _ = stateNamed(c.State)
		if e.Members = int32(c.Members); !classic {
			e.Generation = c.Number
		}
	}
	if c.Kind != stored.Replaced { // a replacement can have the time of the generation that follows it
		g.last = max(c.AtMs, c.StoredMs)
	}
}

// membership adds the event for a join, a replacement or a removal.
func (t *translator) membership(g *translated, c placed, atMs int64) *Event {
	classic := c.Protocol == wire.ClassicProtocol
	e := t.event(ConsumerJoined, c, atMs)
	switch {
	case c.Kind == stored.Removed:
		exit, evidence := c.Exit(g.settings)
		e.Inference = &Inference{Undecided: exit == stored.Undecided, Evidence: evidence}
		if c.LastCommitMs > 0 {
			e.Inference.Silent = millis(atMs - c.LastCommitMs)
		}
		setExit(e, exit, classic)
	case classic && c.Kind == stored.Replaced:
		e.Kind = StaticReplaced
	case classic:
		e.Kind, e.Reason = MemberAdded, trace.NewDynamic
		if e.Instance != "" {
			e.Reason = trace.NewStatic
		}
	case c.Member.Classic:
		e.Text = wire.ClassicProtocol
	default:
		e.Text = wire.ConsumerProtocol
	}
	return e
}

func setExit(e *Event, exit stored.Exit, classic bool) {
	left, expired := ConsumerLeft, ConsumerFenced
	if classic {
		left, expired = MemberLeft, MemberFailed
	}
	switch e.Kind = left; exit {
	case stored.Expired:
		e.Kind, e.Reason = expired, trace.SessionExpired
	case stored.RevocationExpired:
		e.Kind, e.Reason = ConsumerFenced, trace.NotRejoinedInTime
	case stored.Stalled:
		e.ClientReason = "poll timeout, inferred from commit times"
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
		start = min(end, max(g.last, c.WaitingSinceMs))
	}
	waitedFrom := start
	for _, p := range g.pending {
		at := waitedFrom
		if p.Kind == stored.Removed {
			at = end
			if exit, _ := p.Exit(g.settings); exit == stored.Expired {
				at = p.LastCommitMs + int64(p.Member.SessionTimeoutMs)
			} else if exit == stored.Left {
				at = p.LastCommitMs
			}
			at = min(end, max(at, end-usualJoinMs, g.last))
		}
		start = min(start, at)
		t.membership(g, p, at)
	}
	if g.generation > 0 || c.Number == 1 {
		changes := t.events[first:]
		slices.SortStableFunc(changes, func(a, b *Event) int { return cmp.Compare(a.At, b.At) })
		e := t.event(Preparing, c, start)
		if e.Generation = g.generation; c.Number != g.generation+1 { // superseded generations are not stored
			e.Generation = c.Number - 1
		}
		if len(changes) > 0 && changes[0].At == e.At {
			setReason(e, changes[0])
			first++
		}
		t.events = slices.Insert(t.events[:len(t.events)-1], first, e)
	}
	g.pending, g.generation = nil, c.Number
	if c.Members == 0 {
		t.event(EmptyGroup, c, end).Generation = c.Number
		return
	}
	e := t.event(Completing, c, end)
	e.Generation, e.Members = c.Number, int32(c.Members)
	e = t.event(AssignmentReceived, c, max(end, c.StoredMs))
	e.Generation, e.Members, e.Other = c.Number, int32(c.Members), wire.MemberID(c.Leader)
}

// setReason gives a rebalance the reason of the change that started it.
func setReason(e, first *Event) {
	e.Member, e.Instance, e.ClientReason, e.Place = first.Member, first.Instance, first.ClientReason, first.Place
	switch first.Kind {
	case MemberAdded:
		e.Reason = trace.MemberJoined
	case MemberFailed:
		e.Reason = trace.SessionExpired
	default:
		e.Reason = trace.Left
	}
}
