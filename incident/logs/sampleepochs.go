package logs

import (
	"slices"
	"strconv"
	"strings"

	"simulate/sim/wire"
)

// awayEpoch is the epoch of a static member that has left temporarily.
const awayEpoch = -2

// memberEpochs reads the columns that --members --verbose fills for a consumer group (KIP-848). Members that the group
// waits for go in e.List. The first is e.Member, with the partitions that it must revoke, or none if it is away.
func (p *sampler) memberEpochs(e *Event, id wire.MemberID, cells []string) {
	cell := func(column string) string { // counted from the right, because the instance ID can be blank
		i := slices.Index(p.columns, column)
		if at := i + len(cells) - len(p.columns); i >= 0 && at >= 0 {
			return cells[at]
		}
		return ""
	}
	current, err := strconv.Atoi(cell("CURRENT-EPOCH"))
	target, targetErr := strconv.Atoi(cell("TARGET-EPOCH"))
	if err != nil || targetErr != nil || e.State != wire.NoGroup {
		return
	}
	if current < target || e.Text == Rebalancing {
		e.Text = wire.Reconciling.String()
	}
	var unrevoked []string
	if current != awayEpoch {
		keeps := assignedIn(cell("TARGET-ASSIGNMENT"))
		slices.Sort(keeps)
		unrevoked = slices.DeleteFunc(assignedIn(cell("CURRENT-ASSIGNMENT")), func(partition string) bool {
			_, kept := slices.BinarySearch(keeps, partition)
			return kept
		})
		if current >= target || len(unrevoked) == 0 {
			return
		}
	}
	if e.List = append(e.List, id); e.Member == "" {
		e.Member, e.Partitions, e.Place = id, unrevoked, p.place
		e.Details = &MemberDetails{ClientID: cell("CLIENT-ID")}
	}
}

// assignedIn lists the partitions of a cell such as "orders:0,1;payments:3".
func assignedIn(cell string) []string {
	var all []string
	for part := range strings.SplitSeq(cell, ";") {
		if topic, numbers, ok := strings.Cut(part, ":"); ok {
			for n := range strings.SplitSeq(numbers, ",") {
				all = append(all, topic+"-"+n)
			}
		}
	}
	return all
}
