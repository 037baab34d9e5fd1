package picture

import (
	"cmp"
	"slices"
	"time"

	"simulate/internal/harm"
	"simulate/internal/stable"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
	"simulate/timeline"
)

// OfTrace returns the pictures of a recorded run. The scenario may be nil.
func OfTrace(options metrics.Options, s *scenario.Scenario, events []trace.Event, end clock.Time) []Picture {
	fold, lanes := metrics.NewFold(options), timeline.NewFold()
	f := NewFold(fold, s)
	for _, e := range events {
		trace.Tee{fold, lanes, f}.Record(e)
	}
	return f.Pictures(lanes.Timeline(end), fold.Detailed(end), fold.Curves(end), nil)
}

// Pictures returns a picture for each group of a finished run's summary, in the same order. Faults may be nil.
func (f *Fold) Pictures(t timeline.Timeline, s metrics.Summary, curves []metrics.Curves, faults harm.Faults) []Picture {
	pictures := make([]Picture, len(s.Groups))
	for i := range s.Groups {
		summary := &s.Groups[i]
		d := drawing{Fold: f, of: f.group(summary.Name), end: t.End, laneOf: map[string]int{}, staleLaneOf: map[*member]int{}}
		d.Picture = Picture{Group: textfmt.Clean(summary.Name), End: Seconds(t.End), Partitions: summary.Partitions}
		d.State = Lane{Name: d.Group, Timers: slices.Clone(d.of.notes.Timers), Marks: slices.Concat(f.cluster.notes.Marks, d.of.notes.Marks)}
		if j := slices.IndexFunc(t.Groups, func(g timeline.Group) bool { return g.Name == summary.Name }); j >= 0 {
			d.addLanes(&t.Groups[j])
		}
		d.addRebalances(summary)
		d.addUnconsumed(summary)
		verdict := clock.Never
		if j := slices.IndexFunc(faults[summary.Name], (*harm.Fault).Troubles); j >= 0 {
			verdict = faults[summary.Name][j].Worst().At
		}
		d.Finish(verdict)
		if verdict == clock.Never && summary.Records != nil && summary.Records.Trend.Growth > 0 {
			d.Focus = [2]float64{0, d.End} // growing lag shows only over the whole run
		}
		if j := slices.IndexFunc(curves, func(c metrics.Curves) bool { return c.Group == summary.Name }); j >= 0 {
			d.addLag(&curves[j])
		}
		pictures[i] = d.Picture
	}
	return pictures
}

// drawing is a picture of a run under construction.
type drawing struct {
	*Fold
	Picture
	of          *group
	end         clock.Time
	laneOf      map[string]int // by process
	staleLaneOf map[*member]int
}

func (d *drawing) addLanes(g *timeline.Group) {
	d.State.Segments = g.States
	stale := map[string][]*member{}
	for _, m := range d.of.all {
		if m.stale < d.end && min(m.until, d.end).Sub(m.stale) > inFlight {
			who := m.who
			if m.process == nil {
				who = ""
			}
			stale[who] = append(stale[who], m)
		}
	}
	for _, lane := range g.Members {
		notes := d.process(lane.Who).notes
		notes.Name, notes.Segments, notes.Timers = textfmt.Clean(lane.Who), simplified(lane.Segments), slices.Clone(notes.Timers)
		d.laneOf[lane.Who], d.Lanes = len(d.Lanes), append(d.Lanes, notes)
		d.addStaleLanes(notes.Name, stale[lane.Who])
	}
	d.addStaleLanes("unknown client", stale[""])
}

// simplified tells members that keep their partitions during a rebalance from those that wait without any. It also drops
// the moments in which a client looks up its coordinator.
func simplified(lane []timeline.Segment) (segments []timeline.Segment) {
	for _, s := range lane {
		switch {
		case s.State == timeline.Parked && s.Count > 0:
			s.State = timeline.Joining
		case s.State == timeline.Unreachable && s.For() < inFlight && s.Count > 0:
			s.State = timeline.Consuming
		case s.State == timeline.Unreachable && s.For() < inFlight:
			s.State = timeline.Idle
		}
		segments = timeline.Extend(segments, s)
	}
	return segments
}

// addStaleLanes adds as many lanes as a process had stale members at once.
func (d *drawing) addStaleLanes(name string, members []*member) {
	stable.Sort(members, func(a, b *member) int { return cmp.Compare(a.stale, b.stale) })
	first := len(d.Lanes)
	for _, m := range members {
		i := first
		for i < len(d.Lanes) && d.Lanes[i].End() > m.stale {
			i++
		}
		if i == len(d.Lanes) {
			d.Lanes = append(d.Lanes, Lane{Name: name, Stale: true})
		}
		lane, until := &d.Lanes[i], min(m.until, d.end)
		lane.Extend(m.stale, timeline.Gone)
		lane.Extend(until, Stale)
		lane.Timers, lane.Marks = append(lane.Timers, m.notes.Timers...), append(lane.Marks, m.notes.Marks...)
		if replaced := len(m.notes.Timers) == 0 && len(m.notes.Marks) > 0; replaced && m.process != nil {
			p := m.process
			d.addThreat(lane, threat{Span: NewSpan(m.stale, until), timer: TimerOf(trace.SessionExpired, p.native), limit: p.session})
		}
		d.staleLaneOf[m] = i
	}
	for i := first; i < len(d.Lanes); i++ {
		d.Lanes[i].Extend(d.end, timeline.Gone)
	}
}

func (d *drawing) addRebalances(g *metrics.Group) {
	for i := range g.Rebalances {
		r := &g.Rebalances[i]
		drawn := NewRebalance(i+1, NewSpan(r.At, r.Until), textfmt.Short(r.Who), r.Reason)
		drawn.Startup = i == 0 && r.From == wire.Empty || len(g.Transitions) > 0 && r.At.Sub(g.Transitions[0].At) < consumerWait
		d.Rebalances = append(d.Rebalances, drawn)
	}
	for i := range g.Stuck {
		d.addStuck(&g.Stuck[i])
	}
	for _, w := range d.of.waits {
		if !slices.ContainsFunc(g.Stuck, func(s metrics.Stuck) bool { return w.Overlap(NewSpan(s.Since, s.Until)) > 0 }) {
			d.addBlock(w.member.id, w.member.who, w.Span)
		}
	}
	for who, i := range d.laneOf { // in any order: each changes its own lane
		for _, t := range d.process(who).threats {
			d.addThreat(&d.Lanes[i], t)
		}
	}
	for i := range g.Stuck {
		d.addLastTimer(&g.Stuck[i])
	}
}

// addStuck adds the blockers that the run recorded.
func (d *drawing) addStuck(s *metrics.Stuck) {
	d.MarkStuck(NewSpan(s.Since, s.Until))
	since := s.Since // the first turn is recorded late
	for i, turn := range s.Blocked {
		until := s.Until
		if i+1 < len(s.Blocked) {
			until = s.Blocked[i+1].At
		}
		for _, link := range turn.Chain {
			d.addBlock(link.Member, link.Who, NewSpan(since, until))
		}
		since = until
	}
}

// addBlock divides a wait for a member between the lane of its process and its stale lane.
func (d *drawing) addBlock(id wire.MemberID, who string, s Span) {
	if m, i := d.staleDuring(id, s); m != nil {
		since := max(s.Since, Seconds(m.stale))
		d.Lanes[i].AddBlock(Span{since, s.Until})
		s.Until = since
	}
	if i, ok := d.laneOf[who]; ok {
		d.Lanes[i].AddBlock(s)
	}
}

// staleDuring returns the member with an ID and its stale lane, if it was stale in a period.
func (d *drawing) staleDuring(id wire.MemberID, s Span) (*member, int) {
	for m := d.of.members[id]; m != nil; m = m.earlier {
		if i, ok := d.staleLaneOf[m]; ok && s.Overlap(NewSpan(m.stale, min(m.until, d.end))) > 0 {
			return m, i
		}
	}
	return nil, 0
}

// millisecond is the rounding error of a Span.
const millisecond = clock.Time(time.Millisecond)

// addThreat adds a timer that did not expire, if it came close or the fault did harm. It also marks a harmful batch.
func (d *drawing) addThreat(lane *Lane, t threat) {
	length, limit := t.Length(), t.limit.Seconds()
	blocks := slices.ContainsFunc(lane.Blocks, func(b Block) bool { return b.Overlap(t.Span) >= consumerWait.Seconds() })
	expired := slices.ContainsFunc(lane.Timers, func(e Timer) bool { return e.Expired && e.Overlap(t.Span) >= min(e.Length(), length)/2 })
	if t.routine && (blocks || expired) {
		lane.Paint(Time(t.Since)-millisecond, Time(t.Until)+millisecond, SlowBatch, func(s timeline.State) bool { return s == timeline.Processing })
	}
	matters := blocks || length >= limit/2 || !t.routine && length >= min(consumerWait.Seconds(), limit/4)
	if matters && min(t.Until, d.End)-t.Since < limit && !lane.hasTimerIn(t.Span) {
		lane.Timers = append(lane.Timers, d.unexpired(t.timer, t.limit, t.Span, t.Since+limit))
	}
}

func (d *drawing) unexpired(name string, limit time.Duration, s Span, deadline float64) Timer {
	outcome := " not reached"
	if s.Until >= d.End {
		s.Until, outcome = d.End, " still running"
	}
	return Timer{Span: s, Name: name, Deadline: Seconds(Time(deadline)), Label: timerName(name, limit) + outcome}
}

func (l *Lane) hasTimerIn(s Span) bool {
	return slices.ContainsFunc(l.Timers, func(t Timer) bool { return t.Overlap(s) > 0 })
}

// addLastTimer adds the timer that limited a stuck rebalance where no removal shows it. The rebalance timeout removes no
// static member, for example.
func (d *drawing) addLastTimer(s *metrics.Stuck) {
	if len(s.Blocked) == 0 {
		return
	}
	span := NewSpan(s.Since, s.Until)
	for _, link := range s.Blocked[len(s.Blocked)-1].Chain {
		lane := &d.State
		if m, i := d.staleDuring(link.Member, span); m != nil {
			lane = &d.Lanes[i]
		} else if i, ok := d.laneOf[link.Who]; ok {
			lane = &d.Lanes[i]
		}
		if link.Timer == trace.TimerNone || link.Fires == clock.Never || d.State.hasTimerIn(span) {
			continue
		}
		var limit time.Duration // the other timers began at an unknown time
		if link.Timer == trace.TimerRebalance && !s.State.Converging() {
			limit = link.Fires.Sub(s.Since)
		}
		removed := slices.ContainsFunc(lane.Timers, func(t Timer) bool { return t.Expired && t.Until >= span.Until-inFlight.Seconds() && t.Touches(span) })
		switch expired := link.Fires == s.Until && !s.Open; {
		case expired && !removed:
			lane.Timers = slices.DeleteFunc(lane.Timers, func(t Timer) bool { return !t.Expired && t.Overlap(span) > 0 })
			lane.Timers = append(lane.Timers, Expired(link.Timer, limit, span))
		case link.Fires > s.Until && !lane.hasTimerIn(span) && (s.Open || limit > 0):
			lane.Timers = append(lane.Timers, d.unexpired(link.Timer, limit, span, Seconds(link.Fires)))
		}
	}
}

// maxChanges is how many changes of the unconsumed partitions a picture keeps. With more, each covers a longer time.
const maxChanges = 10_000

// addUnconsumed adds the mean number of unconsumed partitions between changes, so that the area is the downtime.
func (d *drawing) addUnconsumed(g *metrics.Group) {
	if d.metrics == nil || !g.Assigned {
		return
	}
	d.Downtime = g.Downtime.Seconds()
	var cuts []clock.Time
	for step := tick; cuts == nil || len(cuts) > 2*maxChanges; step *= 4 {
		cuts = []clock.Time{0, d.end}
		for _, at := range slices.Concat(d.of.changes, d.cluster.changes) {
			cuts = append(cuts, min(d.end, at-at%step), min(d.end, at-at%step+step))
		}
		slices.Sort(cuts)
		cuts = slices.Compact(cuts)
	}
	for i, until := range cuts[1:] {
		mean := float64(d.metrics.Downtime(g.Name, cuts[i], until)) / float64(until.Sub(cuts[i]))
		if n := len(d.Unconsumed); n == 0 || d.Unconsumed[n-1][1] != mean {
			d.Unconsumed = append(d.Unconsumed, Point{Seconds(cuts[i]), mean})
		}
	}
}

func (d *drawing) addLag(c *metrics.Curves) {
	levels := c.LagExtremes
	if levels == nil { // curves that were built by hand
		levels = c.Lag
	}
	const pointsPerRun, pointsWanted = 400, 100
	if focus := d.Focus[1] - d.Focus[0]; d.metrics != nil && levels != nil && focus*pointsPerRun < d.End*pointsWanted {
		d.LagDetail = &Span{max(0, d.Focus[0]-focus/2), min(d.End, d.Focus[1]+focus/2)}
		from, to := Time(d.LagDetail.Since), min(Time(d.LagDetail.Until), d.end)
		levels = slices.DeleteFunc(slices.Clone(levels), func(l metrics.Level) bool { return from <= l.At && l.At <= to })
		levels = append(levels, d.metrics.LagExtremes(c.Group, from, to)...)
		stable.Sort(levels, func(a, b metrics.Level) int { return cmp.Compare(a.At, b.At) })
	}
	for _, l := range levels {
		d.Lag = append(d.Lag, Point{Seconds(l.At), float64(l.N)})
	}
	for _, s := range c.Skipped {
		if d.Lag != nil {
			d.LagUnknown = append(d.LagUnknown, NewSpan(s[0], s[1]))
		}
	}
}
