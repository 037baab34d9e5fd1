package diagnosis

import (
	"cmp"
	"math"

	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
)

// partitionsPerMember returns the mean size of the clients' assignments, or 0 if the logs show none. While a member is away, the
// others have more than their share, so it takes the lower of the means before the first fault and at the end. ofSurvivors says that
// the caller counts only the members that remained.
func (d *diagnoser) partitionsPerMember(ofSurvivors bool) float64 {
	last := d.meanAssignment(math.MaxInt64)
	if len(d.Faults) == 0 || ofSurvivors {
		return last
	}
	return min(last, cmp.Or(d.meanAssignment(d.Faults[0].At), last))
}

// meanAssignment returns the mean size of the clients' last assignments before a time, without the empty ones.
func (d *diagnoser) meanAssignment(before logs.Instant) float64 {
	incremental := d.UsedConsumerProtocol() || isCooperative(d.Group)
	sum, clients := 0, 0
	for i := range d.Clients {
		held, most, last := 0, 0, 0
		for _, m := range d.Clients[i].Moves {
			if m.At >= before || m.Count <= 0 {
				continue
			}
			switch most = max(most, m.Count); {
			case !incremental && d.Clients[i].Assignor != "stream":
				held = m.Count
			case m.Assigned():
				held = min(held+m.Count, most) // a restart leaves no revocation in the log
			default:
				held = max(0, held-m.Count)
			}
			last = cmp.Or(held, last, most)
		}
		if last > 0 {
			sum, clients = sum+last, clients+1
		}
	}
	return float64(sum) / float64(max(1, clients))
}

// sharePartitions gives all incidents of a group one unit of downtime. Client logs often cover only some episodes.
func sharePartitions(all []finding.Incident) {
	known := first(all, func(in *finding.Incident) bool { return in.Partitions > 0 })
	for i := range all {
		if in := &all[i]; known != nil && in.Partitions == 0 {
			in.Partitions = known.Partitions
			in.Downtime = in.PartitionTime(in.Downtime)
		}
	}
}
