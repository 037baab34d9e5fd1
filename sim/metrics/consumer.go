package metrics

import (
	"cmp"
	"slices"
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// ConsumerGroup holds the numbers of a group that has used the consumer protocol (KIP-848).
type ConsumerGroup struct {
	Current                bool // it is still a consumer group at the end
	EpochBumps             []EpochBump
	Targets                int // runs of the assignor
	Conversions            []Conversion
	Assigning, Reconciling StateTime

	Members []wire.MemberID // all that have joined with the consumer protocol

	OnlyClassic bool // it ends with members, and all use the classic protocol; only Fold.Detailed sets it
	Migrated    int  // members that use the consumer protocol at the end; only Fold.Detailed sets it
}

// EpochBump is one increase of the group epoch.
type EpochBump struct {
	At     clock.Time
	Epoch  wire.Generation
	Reason trace.Reason
	Member wire.MemberID // "" for a change of topics
	Who    string
}

// Conversion is an upgrade or a downgrade.
type Conversion struct {
	At clock.Time
	To string // wire.ConsumerProtocol or wire.ClassicProtocol
}

// StateTime is the time that a group spent in one state.
type StateTime struct {
	Total, Longest time.Duration
	Visited        bool
	Share          float64
}

// In returns the time in a state of either group type. The arrays of Group cover the classic states only.
func (g *Group) In(state wire.GroupState) StateTime {
	switch {
	case !state.Converging():
		return StateTime{g.TimeIn[state], g.Longest[state], g.Visited[state], g.Share[state]}
	case g.Consumer == nil:
		return StateTime{}
	}
	return *g.Consumer.in(state)
}

func (c *ConsumerGroup) in(state wire.GroupState) *StateTime {
	if state == wire.Assigning {
		return &c.Assigning
	}
	return &c.Reconciling
}

func (t *StateTime) add(d time.Duration, p period) {
	t.Visited, t.Total, t.Longest = true, t.Total+d, max(t.Longest, d)
	if all := p.to.Sub(p.from); all > 0 {
		t.Share = float64(t.Total) / float64(all)
	}
}

// EpochBumps counts the increases of the group epoch. A classic group has none.
func (g *Group) EpochBumps() int {
	if g.Consumer == nil {
		return 0
	}
	return len(g.Consumer.EpochBumps)
}

// consumerHistory is the part of a history that only consumer groups have.
type consumerHistory struct {
	epochs      []epochAt // from the first event about a consumer group on
	bumps       []EpochBump
	targets     []clock.Time
	conversions []Conversion
	blocks      []block
	native      []wire.MemberID
}

// epochAt is the group's epoch or generation, and its type, from a time on.
type epochAt struct {
	at       clock.Time
	epoch    wire.Generation
	consumer bool
}

// block is a time in which some member had held up the group for longer than stuck-after.
type block struct {
	stay  stay // entered when the group began to wait for that member
	until clock.Time
	freed Freed
}

func (h *consumerHistory) openBlock() *block {
	if n := len(h.blocks); n > 0 && h.blocks[n-1].until == clock.Never {
		return &h.blocks[n-1]
	}
	return nil
}

// consumerEvent follows a group from its first event as a consumer group on, also after a downgrade.
func (f *Fold) consumerEvent(h *history, e *trace.Event) {
	switch e.Kind {
	case trace.EpochBumped:
		if e.Err == wire.None {
			h.bumps = append(h.bumps, EpochBump{e.At, e.Generation, e.Reason, e.Member, f.who(*e)})
			h.epochs = append(h.epochs, epochAt{e.At, e.Generation, true})
		}
	case trace.MemberAdded:
		if e.Protocol == wire.ConsumerProtocol {
			h.native = append(h.native, e.Member)
		}
	case trace.TargetComputed:
		h.targets = append(h.targets, e.At)
	case trace.GroupConverted:
		if e.Err == wire.None {
			h.conversions = append(h.conversions, Conversion{e.At, e.Protocol})
			h.epochs = append(h.epochs, epochAt{e.At, e.Generation, e.Protocol == wire.ConsumerProtocol})
		}
	case trace.GroupCreated, trace.GroupBecame:
		h.epochs = append(h.epochs, epochAt{e.At, e.Generation, e.ConsumerGroup})
		if !e.To.Converging() {
			h.closeBlock(e)
		}
	case trace.Unblocked:
		h.closeBlock(e)
	case trace.Blocked:
		if !e.To.Converging() || len(e.Chain) == 0 {
			break
		}
		if h.openBlock() == nil {
			entered := trace.Event{At: e.Since, Generation: h.epochBefore(e.Since + 1).epoch}
			h.blocks = append(h.blocks, block{stay: stay{state: e.To, entered: entered}, until: clock.Never})
		}
		s := &h.openBlock().stay
		s.blocked = append(s.blocked, f.blocked(h, *e))
	}
}

// closeBlock notes what ended the wait: the removal of a blocking member, its catching up, or the loss of the group.
func (h *history) closeBlock(e *trace.Event) {
	b := h.openBlock()
	if b == nil {
		return
	}
	chain := b.stay.blocked[len(b.stay.blocked)-1].Chain
	b.until, b.freed = e.At, Freed{Reason: trace.Reconciled, Member: chain[0].Member, Who: chain[0].Who}
	if e.To != wire.Stable && !e.To.Converging() {
		b.freed = Freed{Reason: e.Reason}
	}
	for _, c := range slices.Backward(h.changes) {
		if !c.during(e.At) {
			return
		}
		if slices.ContainsFunc(chain, func(l trace.Link) bool { return l.Member == c.event.Member }) {
			b.freed = Freed{
				Reason: c.event.Reason, PollTimeout: c.pollTimeout, Limit: max(c.limit, c.event.For), Ghost: c.ghost,
				Member: c.event.Member, Who: c.who, Alike: c.alike,
			}
			return
		}
	}
}

func (h *history) stuckBlocks(p period, after time.Duration) (list []Stuck) {
	for i := range h.blocks {
		if b := &h.blocks[i]; p.crossed(b.stay.entered.At, b.until, after) {
			s := h.stuckIn(&b.stay, p)
			if b.until < p.before {
				s.Open, s.Until, s.Freed = false, b.until, b.freed
			}
			s.Alternated = h.alternated(&s)
			list = append(list, s)
		}
	}
	return list
}

func (h *history) alternated(s *Stuck) bool {
	var other time.Duration
	for i := range h.stays {
		if in := &h.stays[i]; in.state.Converging() && in.state != s.State {
			other += max(0, min(h.until(i), s.Until).Sub(max(in.entered.At, s.Since)))
		}
	}
	return other > s.For()/10
}

func (h *consumerHistory) epochBefore(t clock.Time) epochAt {
	for _, e := range slices.Backward(h.epochs) {
		if e.at < t {
			return e
		}
	}
	return epochAt{}
}

func (h *history) addConsumer(g *Group, p period) {
	if len(h.epochs) == 0 || h.epochs[0].at >= p.before {
		return
	}
	last := h.epochBefore(p.before)
	g.Generation = last.epoch
	g.Consumer = &ConsumerGroup{
		Current: last.consumer, EpochBumps: h.bumpsIn(p), Targets: count(h.targets, p), Members: h.native,
		Conversions: within(h.conversions, p, func(c Conversion) clock.Time { return c.At }),
	}
}

func (h *history) migrated(p period) (n int) {
	for _, s := range h.seats {
		if s.since < p.before && s.until >= p.before && slices.Contains(h.native, s.member) {
			n++
		}
	}
	return n
}

func (h *history) bumpsIn(p period) []EpochBump {
	return within(h.bumps, p, func(b EpochBump) clock.Time { return b.At })
}

func (h *history) momentsOfEpochBumps(q asked) []Moment {
	return numbered(h.bumpsIn(q.period), func(b *EpochBump) Moment {
		return Moment{Kind: EpochBumped, At: b.At, Who: b.Who, Member: b.Member, Generation: b.Epoch}
	})
}

// addEpochs continues the generation curve with the group's epochs.
func (h *history) addEpochs(c *Curves, p period) {
	if len(h.epochs) == 0 {
		return
	}
	c.Generation = slices.DeleteFunc(c.Generation, func(l Level) bool { return l.At >= h.epochs[0].at })
	for _, e := range within(h.epochs, p, func(e epochAt) clock.Time { return e.at }) {
		c.Generation = level(c.Generation, e.at, int64(e.epoch))
		if e.consumer != (len(c.TypeChanges)%2 == 1) {
			c.TypeChanges = append(c.TypeChanges, e.at)
		}
	}
	for _, b := range h.bumpsIn(p) {
		c.EpochBumps = append(c.EpochBumps, b.At)
	}
}

// ByType splits the states and rebalances as a broker counts them. For a consumer group, it counts epoch bumps.
func (c *Curves) ByType() (classic, consumer Curves) {
	converted := func(at clock.Time) bool {
		n, _ := slices.BinarySearch(c.TypeChanges, at+1)
		return n%2 == 1
	}
	states := slices.Clone(c.State)
	for _, at := range c.TypeChanges {
		if i, _ := slices.BinarySearchFunc(states, at+1, func(s StateAt, t clock.Time) int { return cmp.Compare(s.At, t) }); i > 0 {
			states = slices.Insert(states, i, StateAt{at, states[i-1].State})
		}
	}
	for _, s := range states {
		is, other := &classic, &consumer
		if converted(s.At) {
			is, other = other, is
		}
		is.State, other.State = append(is.State, s), append(other.State, StateAt{s.At, wire.NoGroup})
	}
	classic.Completed, consumer.Completed = slices.DeleteFunc(slices.Clone(c.Completed), converted), c.EpochBumps
	return classic, consumer
}
