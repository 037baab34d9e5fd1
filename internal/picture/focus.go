package picture

import (
	"cmp"
	"math"
	"slices"

	"simulate/internal/stable"
)

// In seconds.
const (
	calmGap     = 120 // this long without trouble separates two incidents
	minFocus    = 20
	timerWeight = 10 // an expired timer counts like this much downtime of the whole group
)

// maxTimerLengths limits the focus on repeating trouble, so that its timers stay long enough to read.
const maxTimerLengths = 6

// trouble is a period that is worth seeing.
type trouble struct {
	Span
	harm  float64 // seconds for which the whole group would have to stop to do as much
	timer bool
}

// focus returns the period around the incident of the verdict or else the most harmful one, or everything if nothing happened.
func (p *Picture) focus(verdict float64) [2]float64 {
	all := p.troubles()
	for i := range all {
		if all[i].Touches(Span{verdict - 1, verdict + 5}) { // its effect can take a heartbeat to show
			all[i].harm = math.Inf(1)
		}
	}
	worst := worstIncident(all)
	if len(worst) == 0 {
		return [2]float64{0, p.End}
	}
	s := Span{worst[0].Since, worst[0].Until}
	var longestTimer Span
	for _, t := range worst {
		s.Until = max(s.Until, t.Until)
		if t.timer && t.Length() > 1.1*longestTimer.Length() { // of about equal ones, the first
			longestTimer = t.Span
		}
	}
	if most := maxTimerLengths * longestTimer.Length(); most > 0 && s.Length() > max(most, calmGap) {
		most = max(most, calmGap)
		s.Since = max(s.Since, longestTimer.Since-most/2)
		s.Until = min(s.Until, s.Since+most)
	}
	margin := max(s.Length()/10, (minFocus-s.Length())/2)
	return [2]float64{Seconds(Time(max(0, s.Since-margin))), Seconds(Time(min(p.End, s.Until+margin)))}
}

// troubles returns the periods that are worth seeing, in order of time.
func (p *Picture) troubles() []trouble {
	var all []trouble
	for _, r := range p.Rebalances {
		if r.Stuck || !r.Startup {
			all = append(all, trouble{Span: r.Span, harm: 0.1})
			if p.Unconsumed == nil || r.Startup { // no downtime is counted for it
				all[len(all)-1].harm += r.Length()
			}
		}
	}
	for i, point := range p.Unconsumed {
		if point[1] >= 0.5 { // less is the mean of short pauses
			s := Span{point[0], p.End}
			if i+1 < len(p.Unconsumed) {
				s.Until = p.Unconsumed[i+1][0]
			}
			if startup := len(p.Rebalances) > 0 && p.Rebalances[0].Startup && s.Until < p.Rebalances[0].Until+1; !startup {
				all = append(all, trouble{Span: s, harm: s.Length() * point[1] / float64(max(1, p.Partitions))})
			}
		}
	}
	for _, lane := range append([]Lane{p.State}, p.Lanes...) {
		for _, t := range lane.Timers {
			if t.Expired {
				all = append(all, trouble{Span: t.Span, harm: timerWeight, timer: true})
			}
		}
		for _, s := range lane.Segments {
			if span := NewSpan(s.Since, s.Until); StyleOf(s.State).Fault && span.Length() >= 1 {
				all = append(all, trouble{Span: span})
			}
		}
	}
	stable.Sort(all, func(a, b trouble) int { return cmp.Compare(a.Since, b.Since) })
	return all
}

// worstIncident splits troubles at calm gaps, and returns the part with the most harm.
func worstIncident(all []trouble) (worst []trouble) {
	most := -1.0
	for len(all) > 0 {
		n, until, harm := 0, all[0].Until, 0.0
		for ; n < len(all) && all[n].Since <= until+calmGap; n++ {
			until, harm = max(until, all[n].Until), harm+all[n].harm
		}
		if harm > most {
			worst, most = all[:n], harm
		}
		all = all[n:]
	}
	return worst
}

// Troubled returns, in their order, the lanes with the most trouble in a window, and how many it leaves out.
func (p *Picture) Troubled(window Span, most int) (shown []*Lane, omitted int) {
	weight := map[*Lane]float64{}
	for i := range p.Lanes {
		lane := &p.Lanes[i]
		for _, s := range lane.Segments {
			if StyleOf(s.State).Fault {
				weight[lane] += NewSpan(s.Since, s.Until).Overlap(window)
			}
		}
		for _, t := range lane.Timers {
			weight[lane] += 2 * t.Overlap(window)
		}
		for _, b := range lane.Blocks {
			weight[lane] += 4 * b.Overlap(window)
		}
		if !lane.Stale || weight[lane] > 0 {
			shown = append(shown, lane)
		}
	}
	ranked := stable.Sorted(shown, func(a, b *Lane) int { return cmp.Compare(weight[b], weight[a]) })
	kept := ranked[:min(most, len(ranked))]
	return slices.DeleteFunc(shown, func(lane *Lane) bool { return !slices.Contains(kept, lane) }), len(ranked) - len(kept)
}
