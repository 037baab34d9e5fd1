package incident

import (
	"fmt"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
)

// slowLoad is the time from which the load of an offsets partition is a fault. A compacted one loads in a second or two.
const slowLoad = 10 * time.Second

// noteSlowLoads adds to each load of the group how long it took, if that was long. A broker logs that time for the whole
// partition, just after the partition's groups. Without that line, only the time since the unload is known.
func (g *group) noteSlowLoads(all []Fault, loads []Move) {
	for i := range all {
		f := &all[i]
		if f.Symptom != SymptomCoordinator || f.At == logs.NoTime || len(f.Lines) == 0 {
			continue
		}
		n := slices.IndexFunc(loads, func(m Move) bool {
			samePartition := g.partition == logs.Unknown || m.Partition == g.partition
			return samePartition && m.Line.Log() == f.Lines[0].Log() && f.At <= m.At && elapsed(f.At, m.At) <= BrokerLag
		})
		if n >= 0 {
			f.Detail, f.For, f.Lines = faultdetail.SlowLoad, loads[n].For, []logs.Place{loads[n].Line, f.Lines[0]}
			f.Evidence = fmt.Sprintf("The group's new coordinator took %s to load __consumer_offsets-%d. No member could join or "+
				"commit in that time.", rounded.Duration(f.For), loads[n].Partition)
		} else if gap := g.gapBefore(f.At); gap >= slowLoad && len(g.writers) > 1 {
			f.Detail, f.For = faultdetail.LongMove, gap
			f.Evidence = faultdetail.Gap(rounded.Duration(gap))
		}
	}
}

// gapBefore returns for how long no broker had the group before a load, or 0 if the logs do not show that.
func (g *group) gapBefore(load logs.Instant) (gap time.Duration) {
	g.course.spans.backwards(func(s *Span) bool {
		if s.State == Elsewhere && !s.Cut && !s.Lost && elapsed(s.Until, load).Abs() <= BrokerLag {
			gap = s.For()
		}
		return gap == 0 && s.Until >= load.Add(-BrokerLag)
	})
	return gap
}
