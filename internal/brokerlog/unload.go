package brokerlog

import (
	"iter"

	"simulate/sim/trace"
)

// withLateUnloads adds the unload of a coordinator that was still running when its successor loaded the group. Kafka logs
// that unload, but a trace has only the end of the group, without a broker, at the time of the load.
func withLateUnloads(events []trace.Event) iter.Seq[trace.Event] {
	return func(yield func(trace.Event) bool) {
		coordinator, unloads := map[string]int32{}, map[string]trace.Event{}
		for _, e := range events {
			if !yield(e) {
				return
			}
			unload, ended := unloads[e.Group]
			switch {
			case e.Kind == trace.GroupBecame && e.Broker != 0:
				coordinator[e.Group] = e.Broker
			case e.Kind == trace.GroupBecame && e.Reason == trace.Unloaded && coordinator[e.Group] != 0:
				unloads[e.Group] = trace.Event{
					At: e.At, Kind: trace.GroupUnloaded, Group: e.Group, Generation: e.Generation, Broker: coordinator[e.Group],
				}
			case e.Kind == trace.GroupLoaded:
				coordinator[e.Group], unload.ConsumerGroup = e.Broker, e.ConsumerGroup
				if ended && unload.At == e.At && !yield(unload) {
					return
				}
			}
		}
	}
}
