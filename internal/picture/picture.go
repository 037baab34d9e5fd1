// Package picture works out what the picture of a group shows: unconsumed partitions and lag, the group's state, and a
// lane for each member with its faults, the timers that decided them and the rebalances that it blocked.
//
// HTML pages, the playground and exported images all draw a Picture. Times are seconds from the start of the run or log.
package picture

import (
	"math"
	"slices"
	"strconv"
	"time"

	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/timeline"
)

// Picture is one group on a time axis. Its texts are free of control characters.
type Picture struct {
	Title string     `json:"title,omitempty"` // tells stacked pictures apart
	Group string     `json:"group"`
	End   float64    `json:"end"`
	Clock float64    `json:"clock,omitempty"` // of a log: the local time at 0, in seconds since 1970
	Focus [2]float64 `json:"focus"`           // the eventful part

	Partitions int     `json:"partitions,omitempty"`
	Downtime   float64 `json:"downtime,omitempty"`   // partition-seconds: the area under Unconsumed
	Unconsumed []Point `json:"unconsumed,omitempty"` // each value holds until the next; nil for a log
	Lag        []Point `json:"lag,omitempty"`        // records
	LagDetail  *Span   `json:"lagDetail,omitempty"`  // of a long run: the only period with enough points to zoom into
	LagUnknown []Span  `json:"lagUnknown,omitempty"` // periods that were not simulated

	State      Lane        `json:"state"`
	Rebalances []Rebalance `json:"rebalances,omitempty"`
	Lanes      []Lane      `json:"lanes,omitempty"`
}

// Point is a time and a value.
type Point [2]float64

// Span is a period.
type Span struct {
	Since float64 `json:"since"`
	Until float64 `json:"until"`
}

// NewSpan returns the period between two times.
func NewSpan(since, until clock.Time) Span { return Span{Seconds(since), Seconds(until)} }

// Length returns the seconds that the period lasts.
func (s Span) Length() float64 { return s.Until - s.Since }

// Touches reports whether two periods have a time in common.
func (s Span) Touches(other Span) bool { return s.Since <= other.Until && other.Since <= s.Until }

// Overlap returns the seconds that two periods have in common.
func (s Span) Overlap(other Span) float64 {
	return max(0, min(s.Until, other.Until)-max(s.Since, other.Since))
}

// Seconds converts a time, to the millisecond.
func Seconds(t clock.Time) float64 { return math.Round(t.SinceStart().Seconds()*1000) / 1000 }

// Time is the inverse of Seconds.
func Time(seconds float64) clock.Time {
	return clock.Time(math.Round(seconds*1000)) * clock.Time(time.Millisecond)
}

// Lane is a consumer, the stale members that it left behind, or the group itself.
type Lane struct {
	Name     string             `json:"name"`
	Stale    bool               `json:"stale,omitempty"`
	Segments []timeline.Segment `json:"-"`        // without gaps
	Encoded  string             `json:"segments"` // Encode fills it in
	Timers   []Timer            `json:"timers,omitempty"`
	Blocks   []Block            `json:"blocks,omitempty"`
	Marks    []Mark             `json:"marks,omitempty"`
}

// Timer is a timeout that ran during a fault. It stopped at Until, and would have expired at Deadline.
type Timer struct {
	Span
	Name     string  `json:"name"`
	Deadline float64 `json:"deadline"`
	Expired  bool    `json:"expired,omitempty"`
	Label    string  `json:"label"`
}

// Expired returns a timer that expired at the end of a period. A limit of 0 is unknown.
func Expired(name string, limit time.Duration, s Span) Timer {
	return Timer{Span: s, Name: name, Deadline: s.Until, Expired: true, Label: timerName(name, limit) + " expired"}
}

func timerName(name string, limit time.Duration) string {
	if limit <= 0 {
		return name
	}
	return name + " (" + metrics.Brief(limit) + ")"
}

// TimerOf names the timer for which the coordinator removes a member, or returns "" for another reason.
func TimerOf(reason trace.Reason, consumerProtocol bool) string {
	switch reason {
	case trace.SessionExpired:
		if consumerProtocol {
			return trace.TimerGroupSession
		}
		return trace.TimerSession
	case trace.NotRejoinedInTime, trace.SyncExpired, trace.RevocationExpired:
		return trace.TimerRebalance
	case trace.NewMemberExpired:
		return "new member timeout"
	}
	return ""
}

// Block is a period in which a rebalance waited for a member.
type Block struct {
	Span
	Label string `json:"label"`
	Short string `json:"short"`
}

// Mark is an event in a lane.
type Mark struct {
	At    float64  `json:"at"`
	Kind  MarkKind `json:"kind"`
	Label string   `json:"label"`
}

// MarkKind selects the symbol of a Mark.
type MarkKind string

// The kinds of marks.
const (
	Evicted MarkKind = "evicted" // a timeout removed the member, or made it leave
	Left    MarkKind = "left"
	Fault   MarkKind = "fault"
)

// Rebalance is one rebalance of the group.
type Rebalance struct {
	Span
	Number   int     `json:"number"`
	Stuck    bool    `json:"stuck,omitempty"`
	StuckFor float64 `json:"stuckFor,omitempty"`
	Label    string  `json:"label"`
	Blocker  string  `json:"blocker,omitempty"` // the member that it waited for longest
	Story    string  `json:"story,omitempty"`   // the ID of the page's element that tells more
	Startup  bool    `json:"-"`
}

var triggers = map[trace.Reason]string{
	trace.MemberJoined: "joined", trace.MemberRejoined: "rejoined", trace.LeaderRejoined: "rejoined", trace.Left: "left",
	trace.StaticLeft: "left", trace.StaticReplaced: "restarted", trace.SubscriptionUpdated: "changed its subscription",
}

// NewRebalance returns a rebalance that a member began for a reason. Both may be unknown.
func NewRebalance(number int, s Span, who string, reason trace.Reason) Rebalance {
	r := Rebalance{Span: s, Number: number, Label: "#" + strconv.Itoa(number)}
	what := triggers[reason]
	if TimerOf(reason, false) != "" {
		what = "was evicted"
	}
	switch {
	case reason == trace.MetadataChanged || reason == trace.RegexMatched:
		r.Label += " topics changed"
	case who != "" && what != "":
		r.Label += " " + who + " " + what
	}
	return r
}

// AddBlock notes that the group waited for a lane's member. It extends the last block if the two are adjacent.
func (l *Lane) AddBlock(s Span) {
	if n := len(l.Blocks); n > 0 && l.Blocks[n-1].Since < s.Since && l.Blocks[n-1].Until == s.Since {
		l.Blocks[n-1].Until = s.Until
	} else if s.Length() > 0 {
		l.Blocks = append(l.Blocks, Block{Span: s})
	}
}

// Finish names the blocker of each rebalance and chooses the focus. The rebalances must be in order of time.
// If there is trouble at the time that the verdict is about, the focus is there. That time may be clock.Never.
func (p *Picture) Finish(verdict clock.Time) {
	longest := make([]float64, len(p.Rebalances))
	for i := range p.Lanes {
		lane := &p.Lanes[i]
		lane.Blocks = slices.DeleteFunc(lane.Blocks, func(b Block) bool { return b.Length() < 1 })
		for j := range lane.Blocks {
			b := &lane.Blocks[j]
			b.Label, b.Short = "blocks the rebalance", "blocks"
			during := p.rebalancesIn(b.Span)
			if len(during) == 1 {
				number := "#" + strconv.Itoa(p.Rebalances[during[0]].Number)
				b.Label, b.Short = "blocks rebalance "+number, "blocks "+number
			}
			for _, k := range during {
				if waited := b.Overlap(p.Rebalances[k].Span); waited > longest[k] {
					longest[k], p.Rebalances[k].Blocker = waited, lane.Title()
				}
			}
		}
	}
	p.Focus = p.focus(Seconds(verdict))
}

// rebalancesIn returns the indexes of the rebalances that overlap a period.
func (p *Picture) rebalancesIn(s Span) (indexes []int) {
	first, _ := slices.BinarySearchFunc(p.Rebalances, s.Since, func(r Rebalance, t float64) int {
		if r.Until <= t {
			return -1
		}
		return 1
	})
	for i := first; i < len(p.Rebalances) && p.Rebalances[i].Since < s.Until; i++ {
		indexes = append(indexes, i)
	}
	return indexes
}

// MarkStuck marks the rebalances that overlap a stuck period.
func (p *Picture) MarkStuck(s Span) {
	for _, i := range p.rebalancesIn(s) {
		r := &p.Rebalances[i]
		r.Stuck, r.StuckFor = true, Seconds(Time(r.StuckFor+r.Overlap(s)))
	}
}

// Title is the lane's name for people.
func (l *Lane) Title() string {
	if l.Stale {
		return l.Name + " (stale)"
	}
	return l.Name
}

// End returns the time at which the lane's last segment ends.
func (l *Lane) End() clock.Time {
	if len(l.Segments) == 0 {
		return 0
	}
	return l.Segments[len(l.Segments)-1].Until
}

// Extend continues the lane in a state until a time.
func (l *Lane) Extend(until clock.Time, state timeline.State) {
	l.Segments = timeline.Extend(l.Segments, timeline.Segment{Since: l.End(), Until: until, State: state})
}

// Paint replaces the states of a period for which replaces is true.
func (l *Lane) Paint(since, until clock.Time, state timeline.State, replaces func(timeline.State) bool) {
	var painted []timeline.Segment
	for _, s := range l.Segments {
		if s.Until <= since || until <= s.Since || until <= since || !replaces(s.State) {
			painted = timeline.Extend(painted, s)
			continue
		}
		before, during, after := s, s, s
		before.Until, after.Since = since, until
		during.Since, during.Until, during.State = max(s.Since, since), min(s.Until, until), state
		painted = timeline.Extend(timeline.Extend(timeline.Extend(painted, before), during), after)
	}
	l.Segments = painted
}
