package metrics

import (
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Values lists what an argument of that kind can be, as it is written.
func (a Argument) Values() []string {
	var all []string
	switch a {
	case StateArgument:
		for _, s := range wire.GroupStates() {
			all = append(all, s.String())
		}
	case RebalanceReason:
		for _, r := range append(trace.RebalanceReasons(), trace.ConsumerRebalanceReasons()...) {
			all = append(all, r.String())
		}
	case EvictionCause:
		for _, r := range append(EvictionCauses(), trace.RevocationExpired) {
			all = append(all, r.String())
		}
	case LeaveCause:
		all = []string{"poll-timeout"}
	case KindOfAnomaly:
		for _, d := range AnomalyDefinitions {
			all = append(all, d.Name)
		}
	}
	return all
}
