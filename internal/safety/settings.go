package safety

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/internal/remedy"
	"simulate/sim/assignors"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// What Azure's configuration guide asks of consumers of Event Hubs.
const (
	eventHubsSession   = 30 * time.Second
	eventHubsRequest   = 30 * time.Second
	eventHubsHeartbeat = 3 * time.Second
)

// Objection says why changed timeouts should not be deployed although a run shows no harm, or returns "".
func Objection(before, after *scenario.Scenario) string {
	for i := range min(len(before.Fleets), len(after.Fleets)) {
		f := &after.Fleets[i]
		was, will := &before.Fleets[i].Plan.Config, &f.Plan.Config
		shorter := will.SessionTimeout < was.SessionTimeout
		_, fits := remedy.RequestTimeout(f, will.SessionTimeout, will.HeartbeatInterval)
		eventHubs, least := after.BrokerPreset == scenario.EventHubs, remedy.LeastRequestTimeout(f)
		if eventHubs {
			least = max(least, eventHubsRequest)
		}
		// A cooperative member gets records during a join, so for it each shorter session exposes more batches.
		cooperative := assignors.Cooperative(will.Assignors)
		newlyCooperative := cooperative && !assignors.Cooperative(was.Assignors)
		moreExposed := shorter && (cooperative || !remedy.CanExpireInBatch(before, &before.Fleets[i])) ||
			newlyCooperative && remedy.FullBatch(after, f) > remedy.LongestCallback(f)
		switch {
		case eventHubs && will.SessionTimeout != was.SessionTimeout && will.SessionTimeout < eventHubsSession:
			return "Event Hubs advises a session timeout of at least " + metrics.Brief(eventHubsSession)
		case eventHubs && will.HeartbeatInterval != was.HeartbeatInterval && will.HeartbeatInterval != eventHubsHeartbeat:
			return "Event Hubs advises a heartbeat interval of " + metrics.Brief(eventHubsHeartbeat)
		case remedy.CanExpireInBatch(after, f) && moreExposed, newlyCooperative && remedy.CanExpireInBackOff(after, f):
			return "the time between polls would outlast the session timeout, and a Java consumer sends no heartbeats in a batch that begins during a join"
		case will.MaxPollRecords != was.MaxPollRecords && remedy.Load(after, f) >= 1 && remedy.Load(before, &before.Fleets[i]) < 1:
			return "with batches that small, the fixed time of each poll would overload the consumers"
		case shorter && !fits, will.RequestTimeout < min(was.RequestTimeout, least):
			return fmt.Sprintf("%s has to stay at %s or more, and fit into the session timeout", remedy.RequestKey, metrics.Brief(least))
		}
	}
	return ""
}

// IsTimeout reports whether a setting is a timeout that evicts members.
func IsTimeout(key string) bool {
	return slices.ContainsFunc([]string{"session.timeout.ms", "max.poll.interval.ms", "rebalance.timeout.ms"}, func(name string) bool {
		return strings.HasSuffix(key, name)
	})
}
