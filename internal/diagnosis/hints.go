package diagnosis

import (
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
)

// These are results of Hint.
const (
	StaticStall     = "A static member also expires if it stops polling."
	StaticExpiry    = "A static member also expires if it stops polling, shuts down, or restarts with a new group.instance.id."
	ExpiredTogether = "Other members expired at the same time, so check what they share: a node, a zone, the network or a dependency."

	RestartedTogether = "Others expired with it, so outside a deployment check what they share: a process, a node, an autoscaler or a probed dependency."
	SizeSwings        = "The group's size also swings: if an autoscaler starts these rebalances, scale less often or raise its minimum."
)

// hint names a configuration that makes a healthy process look like one of a fault's candidates, if the log has signs of it.
func (d *diagnoser) hint(f *incident.Fault) string {
	m := first(d.Fleet, func(m *incident.Member) bool { return m.ID == f.Member })
	if f.Detail == incident.NoDetail && d.failedToLeave(f) {
		return "Other members did leave, so this one crashed, or was hung or cut off when it had to stop."
	}
	if busy := BusyInLoop(d.Group, f); busy != "" {
		return busy
	}
	if f.Symptom == incident.SymptomLateJoin && d.swings != "" {
		return SizeSwings
	}
	replacedAhead := f.UsesConsumerProtocol() && f.Kinds[0] == incident.FaultRestart && f.Successor != "" && f.Until < f.At
	restarted := slices.Equal(f.Kinds, kinds{incident.FaultRestart}) || replacedAhead
	if (f.Detail == incident.NoDetail || f.Detail == faultdetail.Loop) && restarted && d.expiredWithOthers(f) {
		return RestartedTogether
	}
	if f.Detail == incident.DetailRetired && f.Kinds[0] != incident.FaultDeployment {
		return StaticExpiry
	}
	if f.Detail == faultdetail.Absent {
		return ""
	}
	if m == nil || len(f.Kinds) < 2 || f.At == logs.NoTime || f.Symptom > incident.SymptomNotRejoined {
		return ""
	}
	if f.Symptom == incident.SymptomNotRejoined {
		const heartbeatInterval = 3 * time.Second
		// A rebalance that begins with the removal is its result, not the one that timed out.
		if r := rebalanceAt(d.Group, f.At); r != nil && r.At < f.At && r.Prepared >= f.At && f.At.Sub(r.At) < heartbeatInterval {
			return "That timeout expired after only " + rounded.Duration(f.At.Sub(r.At)) + ", too soon for a healthy member. Raise it first."
		}
		return ""
	}
	switch returned := d.returnedUnevicted(f); {
	// Under the classic protocol, the fault's evidence says so.
	case f.UsesConsumerProtocol() && f.Detail != incident.DetailStays && d.expiredWithOthers(f):
		return ExpiredTogether
	case returned > 0:
		return capitalized(metrics.Plural(returned, "other client")) + " took a new member ID soon afterwards, so the log " +
			"may lack further evictions. Check what they share: a node, a zone or the network."
	case m.Instance == "" && d.retriedJoin(m):
		return "Its client ID joined twice in one rebalance: check that the client's request timeout exceeds the rebalance timeout."
	case f.Library != logs.NoLibrary || slices.Contains(f.Kinds, incident.FaultSlow), f.UsesConsumerProtocol(),
		f.Kinds[0] == incident.FaultDeployment && m.Instance != "":
		return ""
	case m.Instance != "" && f.Successor == "":
		return StaticExpiry
	case m.Instance != "":
		return StaticStall
	case f.Handler && f.Successor == "" && d.expiredWithOthers(f) && f.Detail == incident.NoDetail:
		return ExpiredTogether
	case f.Handler:
		return "In kafkajs, aiokafka and ruby-kafka, a slow handler also stops heartbeats."
	}
	return ""
}

// BusyInLoop returns the evidence that the members of a crash loop had stopped polling before they were killed, or "".
// A member that blocks a rebalance for longer than its session lasts is still sending heartbeats.
func BusyInLoop(g *incident.Group, f *incident.Fault) string {
	inLoop := func(o *incident.Fault) bool {
		return o.Detail == faultdetail.Loop && o.Symptom == incident.SymptomExpired && !o.UsesConsumerProtocol()
	}
	if !inLoop(f) {
		return ""
	}
	var wait time.Duration
	for i := range g.Faults {
		o := &g.Faults[i]
		if !inLoop(o) {
			continue
		}
		// A stale member outlives the join of its replacement by at most one session.
		if o.Timeout > answer.DefaultSession || o.Until != logs.NoTime && o.At.Sub(o.Until) > answer.DefaultSession {
			return ""
		}
		if r := rebalanceAt(g, o.At); r != nil && o.Since <= r.At {
			wait = max(wait, o.At.Sub(r.At))
		}
	}
	if wait < answer.DefaultSession*3/2 {
		return ""
	}
	return "A rebalance waited " + rounded.Duration(wait) + " for one: unless its session timeout is that long, " +
		"it was busy or hung before it was killed."
}

// Hint returns the sentence that analyze adds to the evidence of a fault, or "".
func Hint(g *incident.Group, f *incident.Fault) string {
	return newDiagnoser(g, incident.Options{}).hint(f)
}

// offerMove adds a coordinator move to the candidates of a late rejoin that follows a load.
func (d *diagnoser) offerMove(e *finding.Explanation, late *incident.Fault) {
	load := first(d.Faults, func(f *incident.Fault) bool {
		return f.Symptom == incident.SymptomCoordinator && f.At <= late.At && late.At.Sub(f.At) < time.Minute
	})
	if load != nil && late.At != logs.NoTime {
		e.Cause += " A broker had just loaded the group, so check how long it had no coordinator."
		offer(e, incident.FaultCoordinator.Title(), "the brokers' start and stop times", d.client.fixes(answer.CheckBrokers))
	}
}

// expiredWithOthers reports whether another session expired within the longer default heartbeat interval.
func (d *diagnoser) expiredWithOthers(f *incident.Fault) bool {
	const heartbeatInterval = 5 * time.Second
	unplanned := f.Symptom == incident.SymptomExpired && f.Kinds[0] != incident.FaultDeployment
	return unplanned && slices.ContainsFunc(d.Faults, func(o incident.Fault) bool {
		return o.Symptom == f.Symptom && o.Member != f.Member && o.At.Sub(f.At).Abs() <= heartbeatInterval
	})
}

// returnedUnevicted counts the other client IDs that got a new member ID soon after an expiry, although no line removes
// their old one. A log that is filtered for rebalances has only the eviction that started one.
func (d *diagnoser) returnedUnevicted(f *incident.Fault) (n int) {
	if f.Symptom != incident.SymptomExpired {
		return 0
	}
	kept, removed := map[string]bool{}, map[string]bool{}
	for i := range d.Faults {
		removed[string(d.Faults[i].Member)] = true
	}
	for i := range d.Fleet {
		m := &d.Fleet[i]
		switch client := incident.ClientOf(m.ID); {
		case client == f.Client:
		case m.Joined < f.At:
			kept[client] = !removed[string(m.ID)]
		case kept[client] && m.Joined.Sub(f.At) < betweenChanges:
			kept[client], n = false, n+1
		}
	}
	return n
}

// rebalanceAt returns the fully logged rebalance that was in progress at a time, or nil.
func rebalanceAt(g *incident.Group, t logs.Instant) *incident.Rebalance {
	return first(g.Rebalances, func(r *incident.Rebalance) bool {
		return t != logs.NoTime && !r.Headless && !r.Lost && r.At <= t && t <= r.Until
	})
}

// retriedJoin reports whether a member's client ID joined again while its first JoinGroup was waiting, and the member expired
// soon afterwards.
func (d *diagnoser) retriedJoin(m *incident.Member) bool {
	const shortestRequestTimeout, longestUsualSession = 4 * time.Second, 2 * time.Minute
	r := rebalanceAt(d.Group, m.Joined)
	return r != nil && m.Left.Sub(r.Until) < longestUsualSession && slices.ContainsFunc(d.Fleet, func(o incident.Member) bool {
		return incident.ClientOf(o.ID) == incident.ClientOf(m.ID) && o.Joined >= m.Joined.Add(shortestRequestTimeout) && o.Joined <= r.Until
	})
}
