package diagnosis

import (
	"math"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/kafka"
	"simulate/sim/trace"
)

// assumedSession returns the session timeout of consumers that did not list theirs: the default of their library, unless the
// times of the expiries rule that out.
func (d *diagnoser) assumedSession() time.Duration {
	const tolerance = time.Second
	least, most := time.Duration(0), time.Duration(math.MaxInt64)
	for i := range d.Evictions {
		// A silence below the brokers' minimum comes from a gap in the log.
		if e := &d.Evictions[i]; e.Cause == trace.SessionExpired && e.Silent > kafka.MinSession-tolerance {
			most = min(most, e.Silent)
		}
	}
	var waitBegan logs.Instant
	for i := range d.Faults {
		f := &d.Faults[i]
		mayBeBusy := f.Kinds[0] == incident.FaultSlow // it then keeps sending heartbeats while a rebalance waits for it
		if f.Symptom != incident.SymptomExpired || mayBeBusy || f.Inferred || d.ClientView {
			continue
		}
		// A member that expires later in the same wait may have been busy, and was then killed.
		if wait := d.waitForExpiry(f); f.At.Add(-wait) != waitBegan {
			least, waitBegan = max(least, wait), f.At.Add(-wait)
		}
	}
	session := d.client.session
	if least > session+answer.DefaultHeartbeat { // a closing member can send one more heartbeat after the wait began
		session = answer.RoundUp(least - answer.DefaultHeartbeat)
	}
	if most < session-tolerance {
		return max(least, most).Round(time.Second)
	}
	return session
}

// waitForExpiry returns how long a phase of a rebalance had waited when a session expired, or 0.
func (d *diagnoser) waitForExpiry(f *incident.Fault) time.Duration {
	r := rebalanceAt(d.Group, f.At)
	switch {
	case r == nil:
		return 0
	case r.Prepared != logs.NoTime && f.At.Sub(r.Prepared) > incident.BrokerLag:
		return f.At.Sub(r.Prepared)
	}
	return f.At.Sub(r.At)
}

// lacksSession reports whether the length of a fault is one session timeout, and its consumer did not list that.
func lacksSession(f *incident.Fault) bool {
	expired := f.Symptom == incident.SymptomExpired || f.Symptom == incident.SymptomRemoved
	return expired && f.Timeout == 0 && !slices.Equal(f.Kinds, kinds{incident.FaultSlow})
}

// withSession returns copies of some faults, with a session timeout for those that lack one.
func withSession(faults []incident.Fault, session time.Duration) []incident.Fault {
	all := slices.Clone(faults)
	for i := range all {
		if lacksSession(&all[i]) {
			all[i].Timeout = session
		}
	}
	return all
}
