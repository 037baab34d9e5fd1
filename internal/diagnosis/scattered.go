package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
)

// A failed liveness probe shuts a consumer down as gracefully as a deployment does, but a deployment replaces every member.
const (
	partialRestart = "restart of some members"

	scatteredCount  = 3 // partial restarts within scatteredPeriod that are no longer routine
	scatteredPeriod = 24 * time.Hour
)

// stopSeries splits the shutdowns into those of separate changes.
func (d *diagnoser) stopSeries() (all [][]incident.Fault) {
	for i, f := range d.leaves {
		if i == 0 || f.At.Sub(d.leaves[i-1].At) > betweenChanges {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], f)
	}
	return all
}

// stopsSingly reports whether members stopped minutes apart while others kept consuming. No rollout can be gentler.
func (d *diagnoser) stopsSingly() bool {
	for i := 1; i < len(d.leaves); i++ {
		if d.leaves[i].At.Sub(d.leaves[i-1].At) < cheapChange {
			return false
		}
	}
	return len(d.leaves) > 1 && d.smallestSize() > 1
}

// surges reports whether the group had at least its final size from the first stop on. Replacements then join first.
func (d *diagnoser) surges() bool {
	smaller := func(r incident.Rebalance) bool { return r.Until >= d.leaves[0].At && r.Members < d.Members }
	return len(d.leaves) > 0 && d.Members > 0 && d.sizeBefore(d.leaves[0].At) > d.Members && !slices.ContainsFunc(d.Rebalances, smaller)
}

// partialRestarts returns the start of each change that replaced only some members, unless most changes are of another kind.
func (d *diagnoser) partialRestarts() (starts []logs.Instant) {
	if len(d.leaves) == 0 || d.ClientView {
		return nil
	}
	series := d.stopSeries()
	for _, stops := range series {
		from, to := stops[0].At, stops[len(stops)-1].At.Add(betweenChanges)
		replaced := slices.ContainsFunc(d.Fleet, func(m incident.Member) bool { return from <= m.Joined && m.Joined < to })
		if replaced && d.sparesMember(stops) {
			starts = append(starts, from)
		}
	}
	if 2*len(starts) <= len(series) || d.rollsOut(starts) {
		return nil
	}
	return starts
}

// rollsOut reports whether the changes that start at some times are the stages of slow deployments, each of which replaces
// every member once.
func (d *diagnoser) rollsOut(starts []logs.Instant) bool {
	var stops []incident.Fault
	for _, series := range d.stopSeries() {
		if slices.Contains(starts, series[0].At) {
			stops = append(stops, series...)
		}
	}
	if len(stops) == 0 {
		return false
	}
	from := stops[0].At // a deployment may add members before it stops any
	size := cmp.Or(max(0, d.sizeBefore(from.Add(-betweenChanges))), max(0, d.sizeBefore(from)), d.Members)
	if size <= 0 || len(stops)%size != 0 {
		return false
	}
	return !slices.ContainsFunc(slices.Collect(slices.Chunk(stops, size)), d.sparesMember)
}

// sparesMember reports whether a member ran before a series of shutdowns and was not stopped by it.
func (d *diagnoser) sparesMember(stops []incident.Fault) bool {
	from, to := stops[0].At, stops[len(stops)-1].At
	return len(stops) < d.sizeBefore(from.Add(-betweenChanges)) || slices.ContainsFunc(d.Fleet, func(m incident.Member) bool {
		isSurge := m.Joined > from.Add(-betweenChanges) && (!showsStartup(d.Group) || m.Joined > d.From.Add(startTogether))
		stopped := slices.ContainsFunc(stops, func(f incident.Fault) bool { return f.Member == m.ID }) // a static member stays
		return m.Joined < from && !isSurge && !stopped && (m.Left == logs.NoTime || m.Left > to)
	})
}

// noteScatteredRestarts takes partial restarts out of the routine events if they keep occurring. g is the whole log.
func noteScatteredRestarts(in *finding.Incident, g *incident.Group) {
	slices.Sort(in.Restarts)
	recurs := false
	for i := scatteredCount - 1; i < len(in.Restarts); i++ {
		recurs = recurs || in.Restarts[i].Sub(in.Restarts[i+1-scatteredCount]) < scatteredPeriod
	}
	if !recurs || newDiagnoser(g, incident.Options{}).rollsOut(in.Restarts) {
		return
	}
	in.Routine, in.Count, in.Starts = false, max(in.Count, len(in.Restarts)), in.Restarts
	in.Findings = clientOf(in.Group).keepRestarting(in.Starts[0], in.Findings[0].Lines, fmt.Sprintf(
		"On %d separate occasions, some members shut down gracefully and were replaced. "+
			"That fits failed probes or node drains better than a deployment.", in.Count))
}
