package reproduce

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"simulate/internal/stable"
	"simulate/sim/scenario"
)

// longSeries is the number of events from which one summary event is worth a slightly worse fit.
const longSeries = 10

// simplify replaces series of events by single ones, as long as the run keeps its rebalances and evictions.
func (s *search) simplify() {
	fit := s.best.score
	try := func(change func(d *draft)) {
		d := s.best.draft.clone()
		d.sort()
		change(d)
		saved := len(s.best.draft.acts) - len(d.acts)
		if saved == 0 {
			return
		}
		t, slack := s.attempt(d), 0
		if saved >= longSeries {
			slack = saved / 4
		}
		for seed := 2; slack > 0 && t != nil && t.score.miscount > fit.miscount && seed < 8; seed++ { // the event samples its times
			other := d.clone()
			other.choices.seed = seed
			if again := s.attempt(other); again != nil && again.score.less(t.score) {
				t = again
			}
		}
		if t != nil && t.score.miscount <= fit.miscount+slack && t.score.removals <= fit.removals+slack && t.score.waits <= fit.waits {
			s.best, fit = t, t.score
		}
	}
	for n := range s.best.draft.fleets {
		try(func(d *draft) { d.foldRollout(d.fleets[n]) })
	}
	try((*draft).foldRestarts)
	try((*draft).foldRolling)
	try((*draft).foldSimultaneous)
	for _, verb := range []scenario.Verb{
		scenario.Pause, scenario.Stall, scenario.Drop, scenario.Restart, scenario.EnforceRebalance, scenario.MoveCoordinator,
	} {
		try(func(d *draft) { d.foldRecurring(verb) })
	}
	for n := range s.best.draft.fleets {
		try(func(d *draft) { d.foldStarts(d.fleets[n]) })
	}
}

func (d *draft) sort() { stable.Sort(d.acts, func(a, b act) int { return int(a.at - b.at) }) }

// take removes the acts that match and returns them.
func (d *draft) take(matches func(act) bool) []act {
	taken := slices.DeleteFunc(slices.Clone(d.acts), func(a act) bool { return !matches(a) })
	d.acts = slices.DeleteFunc(d.acts, matches)
	return taken
}

// foldSeries splits the acts that match into series, and replaces each series of at least two acts.
func (d *draft) foldSeries(matches func(act) bool, continues func(series []act, a act) bool, fold func(series []act) []act) {
	for rest := d.take(matches); len(rest) > 0; {
		n := 1
		alike := func(a act) bool {
			return a.do == rest[0].do && a.cause == rest[0].cause && slices.Equal(a.keys, rest[0].keys)
		}
		for n < len(rest) && alike(rest[n]) && continues(rest[:n], rest[n]) {
			n++
		}
		series := rest[:n]
		if rest = rest[n:]; n > 1 {
			series = fold(series)
		}
		d.acts = append(d.acts, series...)
	}
}

func members(series []act) (names []string) {
	for _, a := range series {
		names = union(names, a.who)
	}
	return names
}

func lengths(series []act) (all []time.Duration) {
	for _, a := range series {
		all = append(all, a.lasts)
	}
	return all
}

func period(series []act) time.Duration {
	return (series[len(series)-1].at - series[0].at) / time.Duration(len(series)-1)
}

func (a *act) with(keys ...pair) { a.keys = slices.Concat(a.keys, keys) }

// foldRestarts joins each exit with the next start of the same process.
func (d *draft) foldRestarts() {
	for i := 0; i < len(d.acts); i++ {
		a := &d.acts[i]
		n := slices.IndexFunc(d.acts[i+1:], func(b act) bool { return b.who == a.who })
		if a.do != scenario.Stop && a.do != scenario.Kill || n < 0 {
			continue
		}
		if start := d.acts[i+1+n]; start.do == scenario.Start && start.fault == "" {
			a.with(start.keys...)
			if a.do == scenario.Kill {
				a.with(killed)
			}
			a.do, a.lasts = scenario.Restart, start.at-a.at
			d.acts = slices.Delete(d.acts, i+1+n, i+2+n)
		}
	}
}

// foldRolling joins the restarts of different members that follow each other within minutes.
func (d *draft) foldRolling() {
	d.foldSeries(func(a act) bool { return a.do == scenario.Restart }, func(series []act, a act) bool {
		return !slices.Contains(members(series), a.who) && a.at-series[len(series)-1].at < 5*time.Minute
	}, func(series []act) []act {
		a := series[0]
		a.do, a.group, a.lasts = scenario.RollingRestart, members(series), median(lengths(series))
		batch := 1
		for batch < len(series) && series[batch].at < a.at+a.lasts/2 {
			batch++
		}
		if steps := (len(series) - 1) / batch; steps > 0 {
			step := (series[steps*batch].at - a.at) / time.Duration(steps)
			a.lasts = min(a.lasts, step)
			a.with(pair{"gap", span(step - a.lasts)})
		}
		if batch > 1 {
			a.with(pair{"batch", strconv.Itoa(batch)})
		}
		return []act{a}
	})
}

// foldRollout recognises a Deployment, which starts replacements while old members still run.
func (d *draft) foldRollout(f *fleet) {
	other := d.clone()
	ofFleet := func(a act) bool { return slices.Contains(f.members, d.named(a.who)) }
	stops := other.take(func(a act) bool { return a.do == scenario.Stop && ofFleet(a) })
	starts := other.take(func(a act) bool { return a.do == scenario.Start && ofFleet(a) })
	n := len(stops)
	if n < 2 || len(starts) != 2*n || starts[n-1].at > stops[0].at || other.has(ofFleet) {
		return
	}
	// The first wave shows how many members may be missing, and how many replacements start at once.
	unavailable, wave := 0, 0
	for unavailable < n && stops[unavailable].at < starts[n].at {
		unavailable++
	}
	for wave < n && unavailable < n && starts[n+wave].at < stops[unavailable].at {
		wave++
	}
	surge := max(wave-unavailable, len(f.members)%n)
	if surge == 0 || unavailable == n {
		return // a rolling restart
	}
	var ready []time.Duration
	delays := []time.Duration{time.Second}
	for i, stop := range stops[unavailable:] {
		ready = append(ready, stop.at-starts[n+i].at)
	}
	for i, start := range starts[min(n+surge, 2*n):] {
		delays = append(delays, start.at-stops[i].at)
	}
	delays = delays[min(1, len(delays)-1):]
	scheduling := fmt.Sprintf("{ min = %s, max = %s }", span(slices.Min(delays)), span(slices.Max(delays)+time.Millisecond))
	a := stops[0]
	a.do, a.who, a.at = scenario.Rollout, f.name, min(a.at, starts[n].at-slices.Min(delays))
	a.with(pair{"kind", `"deployment"`}, pair{"max-surge", strconv.Itoa(surge)}, pair{"max-unavailable", strconv.Itoa(unavailable)}, pair{"min-ready", span(median(ready) - time.Second)})
	f.members, f.pod = f.members[:n], fmt.Sprintf(`{ scheduling = %s, readiness = "1s" }`, scheduling)
	d.acts = slices.Concat(other.acts, starts[:n], []act{a})
}

// foldSimultaneous joins a fault that hits several members at once.
func (d *draft) foldSimultaneous() {
	d.foldSeries(func(a act) bool { return a.fault != "" && a.group == nil && d.named(a.who) != nil }, func(series []act, a act) bool {
		return a.at-series[0].at < time.Second && (a.lasts-series[0].lasts).Abs() < 2*time.Second
	}, func(series []act) []act {
		series[0].group = members(series)
		return series[:1]
	})
}

// foldRecurring replaces three or more acts of one kind by a repeating one.
func (d *draft) foldRecurring(verb scenario.Verb) {
	ofVerb := func(a act) bool { return a.do == verb && a.group == nil && !a.followUp }
	usual := d.usualVictim(ofVerb)
	recurs := func(a act) bool { return ofVerb(a) && (usual == "" || a.who == usual) }
	d.foldSeries(recurs, func([]act, act) bool { return true }, func(series []act) []act {
		a, all := series[0], lengths(series)
		overlaps := len(members(series)) == 1 && slices.Max(all) >= period(series) // two faults would merge into one
		// A random member and length would misstate a few faults that may have different causes.
		unlike := len(members(series)) > 1 && len(series) < longSeries && slices.Max(all) > 3*slices.Min(all)
		if len(series) < 3 || overlaps || unlike {
			return series
		}
		if len(members(series)) > 1 {
			a.who = d.anyMember()
		}
		if a.lasts = slices.Max(all); a.lasts-slices.Min(all) > a.lasts/10 {
			a.lengths = all
		}
		a.with(pair{"every", span(period(series))}, pair{"times", strconv.Itoa(len(series))})
		return []act{a}
	})
}

// usualVictim returns the member that most of the matching acts are about, or "". Its loop is a fault of its own.
func (d *draft) usualVictim(matches func(act) bool) string {
	acts := slices.DeleteFunc(slices.Clone(d.acts), func(a act) bool { return !matches(a) })
	counts := map[string]int{}
	for _, a := range acts {
		if counts[a.who]++; 4*counts[a.who] > 3*len(acts) {
			return a.who
		}
	}
	return ""
}

// foldStarts joins the starts with which a fleet first forms.
func (d *draft) foldStarts(f *fleet) {
	first := d.first(f)
	if first < 0 {
		return
	}
	begin := d.acts[first].at
	series := d.take(func(a act) bool {
		return a.do == scenario.Start && a.keys == nil && a.at >= begin && a.at < begin+gather/2 && slices.Contains(f.members, d.named(a.who))
	})
	switch {
	case len(series) > 1 && len(members(series)) == len(f.members):
		f.every, series = max(period(series), time.Millisecond), series[:1]
	case len(series) > 2:
		series[1].group = members(series[1:])
		series = series[:2]
	}
	d.acts = append(series, d.acts...)
}

// anyMember selects a random member for each occurrence of an event.
func (d *draft) anyMember() string { return "any(" + d.group() + ")" }
