package sim

import (
	"slices"
	"sort"
	"time"

	"simulate/sim/clock"
	"simulate/sim/internal/quiet"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// reachDespitePauses returns until when the random pauses allow skipping, at most limit.
func (w *world) reachDespitePauses(v *survey, limit clock.Time) clock.Time {
	to := quiet.Reach(w.scouts(v.consumers), w.now(), limit, v.landing)
	for _, g := range v.groups {
		throttled := slices.DeleteFunc(slices.Clone(v.consumers), func(a *actor) bool { return a.group != g || !a.class.Throttled })
		overlaps, end := w.skip.overlaps[g.name], to.Add(v.landing)
		if at := overlaps.Next(w.scouts(throttled), w.now(), end); at < end {
			to, w.skip.overlaps[g.name] = quiet.Reach(w.scouts(v.consumers), w.now(), at.Add(-v.landing), v.landing), overlaps
		}
	}
	return to
}

// pauseSources copies the state of a process's pauses.
func (a *actor) pauseSources() quiet.Sources {
	var all quiet.Sources
	for _, p := range a.pauses {
		all = append(all, quiet.Source{Pauses: p.Pauses, Next: p.next, Gaps: *p.every, Lengths: *p.lasts})
	}
	return all
}

// scouts returns a scout for each process that pauses.
func (w *world) scouts(actors []*actor) []quiet.Scout {
	var all []quiet.Scout
	for _, a := range actors {
		if len(a.pauses) == 0 {
			continue
		}
		s := quiet.Scout{Sources: a.pauseSources(), Class: a.class, Tolerance: brokerIdle / 2, Spare: quiet.Forever}
		if pod := a.fleet.Pod; pod != nil && pod.Liveness != nil {
			s.Tolerance = min(s.Tolerance, pod.Liveness.Timeout) // separate pauses can fail consecutive probes
		}
		threads := append(a.running(), a)
		for _, t := range threads {
			s.Tolerance, s.Spare = min(s.Tolerance, t.class.Tolerance), min(s.Spare, t.spare/time.Duration(len(threads)))
			if t.class.SlowPolls {
				s.Tolerance = min(s.Tolerance, quiet.Short)
			}
			if t.class.Load > s.Class.Load {
				s.Class = t.class
			}
		}
		for i := range s.Sources {
			p := &s.Sources[i]
			p.Ordinary = min(quiet.Short, quiet.Ordinary(p.For, w.consumerSeconds(a)/p.Every.Quantile(0.6).Seconds()))
		}
		all = append(all, s)
	}
	return all
}

// skipPauses accounts for the pauses that start before a time. It sums the short ones and returns events for the others.
func (w *world) skipPauses(to clock.Time, v *survey) (listed []trace.Event) {
	for _, a := range v.consumers {
		sources, threads := a.pauseSources(), append(a.running(), a)
		alone := slices.ContainsFunc(threads, func(t *actor) bool { return !t.group.shared }) // each pause stops the group
		var short time.Duration
		var thawed clock.Time
		for kind, from, until := sources.Take(to); kind >= 0; kind, from, until = sources.Take(to) {
			if from, until = max(from, thawed), min(until, to); from >= until {
				continue
			}
			thawed = until
			for _, t := range threads {
				t.phases.Pause(from, until)
			}
			if until.Sub(from) < quiet.Short && !alone {
				short += until.Sub(from)
				continue
			}
			by, verb := a.pauses[kind].source, string(scenario.Pause)
			listed = append(listed,
				trace.Event{At: from, Kind: trace.FaultBegan, Who: a.name, Group: a.plan.Group, Text: verb, Until: until, Cause: by.number, Operation: by.name},
				trace.Event{At: until, Kind: trace.FaultEnded, Who: a.name, Group: a.plan.Group, Text: verb, Since: from, Cause: by.number})
		}
		for _, t := range threads {
			t.group.paused += short * time.Duration(len(t.cadence.Assigned))
		}
		for i, s := range sources {
			p := &a.pauses[i]
			p.next, *p.every, *p.lasts = s.Next.Add(-to.Sub(w.now())), s.Gaps, s.Lengths
		}
	}
	sort.SliceStable(listed, func(i, j int) bool { return listed[i].At < listed[j].At }) // see package stable
	return listed
}
