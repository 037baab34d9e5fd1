package diagnosis

import (
	"slices"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
)

// fixes words the fixes of the catalogue that the client allows.
func (c *client) fixes(ids ...answer.FixID) []answer.Fix { return answer.Describe(c.Client, ids...) }

// Work is what confirms slow processing outside a batch, and what removes it.
type Work struct {
	Check string
	Fix   answer.FixID
}

// SlowWork has the details under which slow processing need not be a long batch.
var SlowWork = map[incident.FaultDetail]Work{
	faultdetail.Hung:      {"exit code 137; a batch or a callback in a thread dump", answer.RemoveStall},
	faultdetail.Assigning: {"a thread dump of the leader shows its assignor", answer.FastAssignor},
	faultdetail.Revoking:  {"kafka-python only: duration of the callback", answer.ShortenCallback},
	faultdetail.OnAssign:  {"duration of onPartitionsAssigned", answer.ShortenCallback},
	faultdetail.Handler:   {"batch duration in kafkajs, aiokafka or ruby-kafka", answer.ShortenHandler},
	faultdetail.Unsynced:  {"a sleep or slow work after an empty poll()", answer.PollInJoin},

	faultdetail.LateRejoin: {"duration of a batch or a revoke callback", answer.ShortenBatches},
}

// fixesFor returns at least one fix for a candidate of a fault, the best first. blocking says that a rebalance waited.
func (d *diagnoser) fixesFor(f *incident.Fault, kind incident.FaultKind, blocking bool) []answer.Fix {
	if Fatal(f) {
		return d.fatalFixes(f)
	}
	if f.Detail == faultdetail.SlowShutdown {
		return d.client.fixes(answer.FinishListener)
	}
	if kind == incident.FaultRestart && BusyInLoop(d.Group, f) != "" {
		return d.client.fixes(answer.FindCrash, answer.FitProbe)
	}
	if f.Detail == faultdetail.RareHeartbeats {
		fixes := d.client.fixes(answer.MoreHeartbeats, answer.RepairNetwork)
		fixes[0].Cost = "If it is that low already, heartbeats are being lost"
		return fixes
	}
	c, expired := d.client.of(f), d.fault(incident.SymptomExpired) != nil
	if f.Protocol != "" {
		c.ConsumerProtocol = f.UsesConsumerProtocol()
	}
	var first []answer.FixID // what logs cannot rule out
	x := answer.Case{SessionExpired: true, Blocking: blocking, Static: c.static, ConsumerProtocol: c.ConsumerProtocol}
	switch kind {
	case incident.FaultCrash, incident.FaultRestart:
		x.Fault, x.Returned, x.SessionExpired = answer.Crash, kind == incident.FaultRestart, expired || !c.static
		// A deployment without close() evicts each consumer only once, and one after another.
		if d.replacementEvicted(f) || f.Detail == incident.NoDetail && (len(f.Kinds) == 1 || f.UsesConsumerProtocol()) && d.expiredWithOthers(f) {
			first = append(first, answer.FindCrash)
		}
		leaves := d.leavesNear(f)
		inRollout := leaves > 1 && !d.replacementLeft(f) || f.Detail == incident.DetailStays
		if x.Killed = leaves > 0; x.Returned && x.Killed && inRollout { // only some members closed in time
			if f.Detail != incident.DetailStays && first == nil {
				first = append(first, answer.FindCrash)
			}
			first = append(first, answer.RaiseGrace)
		}
	case incident.FaultPause:
		x.Fault, x.SessionExpired = answer.Pause, !d.anotherMayHaveCrashed(f)
	case incident.FaultNetwork: // some libraries give up their member ID when the connection fails, whatever the timeout
		x.Fault, x.SessionExpired = answer.Network, !d.anotherMayHaveCrashed(f) && len(f.Kinds) < 3 && c.library != logs.KafkaGo
	case incident.FaultSlow:
		silent := f.Detail == faultdetail.Handler
		x.Fault, x.SessionExpired, x.PollExpired = answer.Stall, silent, !silent
		switch {
		case f.Detail == incident.DetailCommit:
			return c.fixes(answer.SubscribeByName)
		case f.Detail == faultdetail.Blocked:
			return onlyIfBusy(c.fixes(answer.RepairService, answer.RemoveStall, answer.FewerRecords))
		case f.Detail == incident.DetailWrites:
			return c.fixes(answer.RepairOffsets)
		case f.Detail == faultdetail.BackOff:
			return c.fixes(answer.ShortBackOff, answer.FixListener, answer.RemoveStall)
		case f.Detail == faultdetail.Batches:
			return c.fixes(answer.FewerRecords, answer.ShortenBatches)
		case f.Detail == faultdetail.AfterAssignment:
			return c.fixes(answer.ShortenCallback, answer.FewerRecords)
		case f.Detail == faultdetail.OnAssign && f.Symptom == incident.SymptomLateJoin:
			return c.fixes(answer.ShortenCallback)
		case f.Callback:
			x.Fault, x.PollExpired = answer.SlowCallback, !blocking
		case c.Records != "" && (c.library != logs.Aiokafka || Awaited(f)):
			first = append(first, answer.FewerRecords)
		default:
			first = append(first, answer.ShortenBatches)
		}
		if d.mayBeHung(f) && !f.Callback {
			first = slices.Insert(first, 0, answer.RemoveStall)
		}
	case incident.FaultDeployment:
		if f.Detail == incident.DetailStays {
			return c.fixes(answer.CloseOnExit)
		}
		x.Fault, x.Returned = answer.Deployment, f.Detail != incident.DetailRetired
		x.Renamed = f.Detail == incident.DetailRenamed || f.Detail == faultdetail.Filtered
		x.Static = c.static || x.Renamed || !x.Returned
		_, longestSeries := d.rebalancingTime()
		x.StopsOthers = c.library == logs.Java && c.Cooperative != "" && longestSeries > cheapChange &&
			!slices.ContainsFunc(d.Rebalances, d.refills)
		if !x.Returned { // the candidates' table shows only the first fix
			first = append(first, answer.RemoveMember)
		}
		if x.SessionExpired = x.Static && expired || x.Renamed; !x.SessionExpired {
			if first = append(first, answer.CheckRestarts); c.static || d.UsedConsumerProtocol() { // a restart stops no other member
				return c.fixes(first...)
			}
		}
	case incident.FaultCoordinator:
		x.Fault, x.Blocking, x.SessionExpired = answer.Coordinator, false, false
		if d.slowestLoad() != nil {
			first = append(first, answer.CompactOffsets)
		}
		// No timeout saves a member that lost its ID, unless its own session timer made it give that up.
		if f.Detail == faultdetail.ShortSession {
			first = append(first, answer.RaiseSession)
		}
		first = append(first, answer.CheckBrokers)
		if d.mayHaveLostALeave() {
			first = append(first, answer.RestartApart)
		}
		if f.Successor == "" || d.ClientView { // a member that returned has reached the new coordinator
			first = append(first, answer.ReachBrokers)
		}
	default:
		x.Fault, x.Static = answer.DuplicateID, true
	}
	if x.Static && c.Instance == "" { // the library is not the one that was guessed
		c.Instance = answer.ClientNamed("").Instance
	}
	// A longer session saves the rebalances of a deployment and costs downtime. Under the consumer protocol they stop no one.
	cheapRebalances := kind == incident.FaultDeployment && c.ConsumerProtocol
	rest := slices.DeleteFunc(x.Fixes(), func(id answer.FixID) bool {
		gentleAlready := id == answer.StaggerRollout && (d.stopsSingly() || d.surges() || d.oneHarmlessBurst())
		return slices.Contains(first, id) || cheapRebalances && id == answer.RaiseSession || gentleAlready ||
			id == answer.Cooperative && x.Fault == answer.Stall && (SeveralRejoinLate(d.Group) || d.mostMembersTimeOut())
	})
	return d.unlessStreams(onlyIfBusy(c.fixes(append(first, rest...)...)))
}

// unlessStreams adds what Kafka Streams needs with dynamic membership, if the library is unknown. The member ID of a static
// member has its instance ID instead of the client ID that reveals Streams.
func (d *diagnoser) unlessStreams(fixes []answer.Fix) []answer.Fix {
	for i := range fixes {
		if fixes[i].ID == answer.Dynamic && len(d.Clients) == 0 && !d.client.StaysOnClose && !d.client.ConsumerProtocol {
			fixes[i].Change += " (Kafka Streams must also leave on close)"
		}
	}
	return fixes
}

// mostMembersTimeOut reports whether poll timeouts removed most of a group, so that few members are left to keep consuming.
func (d *diagnoser) mostMembersTimeOut() bool {
	clients, size := map[string]bool{}, d.Members
	for _, f := range d.faultsThat(timedOut) {
		if clients[f.Client] = true; len(clients) == 1 {
			size = max(size, d.sizeBefore(f.At))
		}
	}
	if size <= 0 { // the log does not show the group's size
		return len(clients) > 1 && d.pollTimeouts.count >= loopCount
	}
	return len(clients) > 1 && 2*len(clients) > size
}

// onlyIfBusy adds its condition to the advice to take fewer records. Logs do not show whether a consumer was busy.
func onlyIfBusy(fixes []answer.Fix) []answer.Fix {
	for i := range fixes {
		if fixes[i].ID == answer.FewerRecords {
			fixes[i].Change += answer.IfBusy
		}
	}
	return fixes
}

// leavesNear counts the other members that sent LeaveGroup when they stopped, at about the time of a fault. If there are any,
// the application does close its consumer.
func (d *diagnoser) leavesNear(f *incident.Fault) int {
	return count(d.stops, func(o *incident.Fault) bool {
		return o.Symptom == incident.SymptomLeft && f.At != logs.NoTime && o.At.Sub(f.At).Abs() < betweenChanges
	})
}

// replacementLeft reports whether the replacement of a member soon left too. A deployment stops each consumer once, so the
// nearby leaves then belong to a later change.
func (d *diagnoser) replacementLeft(f *incident.Fault) bool {
	return f.Successor != "" && slices.ContainsFunc(d.Leaves, func(l incident.Leave) bool {
		return l.Member == f.Successor && l.At.Sub(f.At) < betweenChanges
	})
}

// failedToLeave reports whether a fault is certainly a restart without LeaveGroup, although other members left.
func (d *diagnoser) failedToLeave(f *incident.Fault) bool {
	return slices.Equal(f.Kinds, kinds{incident.FaultRestart}) && d.leavesNear(f) > 0
}

// replacementEvicted reports whether, among the faults like one, a member's replacement was soon evicted too.
func (d *diagnoser) replacementEvicted(f *incident.Fault) bool {
	rank := d.rank(f)
	if rank == 0 || !removal(f) {
		return false
	}
	replaced := map[string]logs.Instant{}
	for _, o := range d.faults[rank-1] {
		if at, ok := replaced[string(o.Member)]; ok && o.Member != "" && o.At.Sub(at) < loopPeriod {
			return true
		}
		replaced[string(o.Successor)] = o.At
	}
	return false
}

// anotherMayHaveCrashed reports whether a longer session timeout would prolong the outage of another consumer.
func (d *diagnoser) anotherMayHaveCrashed(f *incident.Fault) bool {
	return slices.ContainsFunc(d.Faults, func(o incident.Fault) bool {
		return slices.ContainsFunc(o.Kinds, exited) && o.Symptom == incident.SymptomExpired && f.Client != "" && o.Client != f.Client
	})
}

// offer adds a candidate with its fix.
func offer(e *finding.Explanation, cause, check string, fixes []answer.Fix) {
	if fixes[0].If = cause; fixes[0].ID == answer.FewerRecords { // the table has room for one fix, so it covers a blocked call too
		fixes[0].Change = strings.TrimSuffix(fixes[0].Change, answer.IfBusy) + ", and time out slow calls"
	} else if strings.HasSuffix(fixes[0].Cost, answer.NeedsVolume) { // nor has it room for the cost
		fixes[0].Change += " (no help after an OOM kill; with state, only on a persistent volume)"
	} else if fixes[0].ID == answer.CloseOnExit {
		fixes[0].Change += " (no help after an OOM kill)"
	}
	e.Candidates, e.Fixes = append(e.Candidates, finding.Candidate{Cause: cause, Check: check}), append(e.Fixes, fixes[0])
}

const slowCommits, slowCommitsCheck = "slow offset commits", "commit-latency-max of the consumers"

func (d *diagnoser) offerSlowCommits(e *finding.Explanation) {
	offer(e, slowCommits, slowCommitsCheck, d.client.fixes(answer.RepairOffsets))
}

func (d *diagnoser) offerChangingTopics(e *finding.Explanation) {
	offer(e, "changing topics", "topics or partitions are created or deleted", d.client.fixes(answer.StableTopics))
}

func (d *diagnoser) offerChangingSubscription(e *finding.Explanation) {
	offer(e, "changing subscription", "the application keeps calling subscribe()", d.client.fixes(answer.SubscribeOnce))
}

func (d *diagnoser) offerFailingConsumers(e *finding.Explanation) {
	offer(e, "new consumers fail", "their logs: a startup error, INCONSISTENT_GROUP_PROTOCOL", d.client.fixes(answer.StartupError))
}

// Awaited reports whether aiokafka left by itself, which shows that its event loop was running. f may be nil.
func Awaited(f *incident.Fault) bool { return LeftByItself(f) && f.Library == logs.Aiokafka }

// LeftByItself reports whether the member ended its own membership. f may be nil.
func LeftByItself(f *incident.Fault) bool {
	return f != nil && (f.Symptom == incident.SymptomPollTimeout || f.Symptom == incident.SymptomLeft)
}
