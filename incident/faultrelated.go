package incident

import (
	"fmt"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/kafka"
	"simulate/sim/wire"
)

// The rules in this file narrow the candidates of an eviction or a leave by what related faults show.

// shareSurvival gives members that expired together the candidates of one that is known to have survived. A broker logs the
// join reason of only the first member that returns.
func shareSurvival(all []Fault) {
	survived, slow := []FaultKind{FaultNetwork, FaultPause}, []FaultKind{FaultSlow}
	for i := range all {
		f := &all[i]
		if f.Symptom != SymptomExpired || !slices.Equal(f.Kinds, []FaultKind{FaultNetwork, FaultPause, FaultRestart}) {
			continue
		}
		hasPeer := func(kinds []FaultKind) bool {
			return slices.ContainsFunc(all, func(o Fault) bool {
				return o.Symptom == SymptomExpired && slices.Equal(o.Kinds, kinds) && elapsed(o.At, f.At).Abs() < LateJoin
			})
		}
		if hasPeer(survived) {
			f.Kinds, f.Also = survived, append(f.Also, FaultRestart)
		} else if hasPeer(slow) {
			f.Evidence, f.Also = f.evictedBy(), []FaultKind{FaultNetwork, FaultRestart}
			f.conclude("So was another member, which had exceeded max.poll.interval.ms.", FaultSlow)
		} else if slices.ContainsFunc(all, func(o Fault) bool { return restartedWith(&o, f) }) {
			f.Evidence = f.evictedBy()
			f.conclude("It expired and returned together with a member that had restarted.", FaultRestart)
		}
	}
}

// restartedWith reports whether a peer certainly restarted, and was away for the same time as the member of a fault.
func restartedWith(peer, f *Fault) bool {
	restarted := peer.Symptom == SymptomExpired && slices.Equal(peer.Kinds, []FaultKind{FaultRestart}) && peer.Until > peer.At
	return restarted && elapsed(peer.At, f.At).Abs() < LateJoin && elapsed(peer.Until, f.Until).Abs() < slowJoin
}

// noteSharedTimeouts makes a pause less likely for sessions that timed out together in the logs of separate processes.
func noteSharedTimeouts(all []Fault) {
	cutOff := func(f *Fault) bool {
		return f.Symptom == SymptomExpired && f.At != logs.NoTime && f.Kinds[0] == FaultNetwork
	}
	for i := range all {
		f := &all[i]
		together := func(o Fault) bool {
			return cutOff(&o) && o.Lines[0].Log() != f.Lines[0].Log() && elapsed(o.At, f.At).Abs() < LateJoin
		}
		if cutOff(f) && slices.Contains(f.Kinds, FaultPause) && slices.ContainsFunc(all, together) {
			f.Also = append(f.Also, FaultPause)
			f.conclude("A consumer in another log timed out at the same time, so check the coordinator and their shared network.",
				FaultNetwork, FaultCoordinator)
		}
	}
}

// noteSharedExpiry puts the network first for members that expired together and returned.
func noteSharedExpiry(all []Fault) {
	const heartbeatInterval = 5 * time.Second
	for i := range all {
		f := &all[i]
		together := func(o Fault) bool {
			return o.Symptom == SymptomExpired && o.Member != f.Member && elapsed(o.At, f.At).Abs() <= heartbeatInterval
		}
		survived := f.UsesConsumerProtocol() && slices.Equal(f.Kinds, []FaultKind{FaultPause, FaultNetwork, FaultSlow})
		cutOff := func(o Fault) bool {
			return together(o) && o.Library != logs.NoLibrary && slices.Equal(o.Kinds, []FaultKind{FaultNetwork})
		}
		returned := f.Symptom == SymptomExpired && f.Until > f.At && f.Library == logs.NoLibrary &&
			len(f.Kinds) > 1 && f.Kinds[0] == FaultNetwork
		switch {
		case !survived && !returned || f.At == logs.NoTime:
		case slices.ContainsFunc(all, cutOff):
			f.Evidence, f.Also = f.evictedBy(), []FaultKind{FaultPause}
			f.conclude("So was another member at that time, whose log shows that it could not reach the coordinator.", FaultNetwork)
		case survived && slices.ContainsFunc(all, together):
			f.Kinds = []FaultKind{FaultNetwork, FaultPause, FaultSlow}
		}
	}
}

// doubtLongPauses makes a pause the last candidate for a member that stayed away for longer than pauses usually last.
func doubtLongPauses(all []Fault) {
	const longestPause = 5 * time.Minute
	for i := range all {
		if f := &all[i]; f.evicted() && f.Kinds[0] == FaultPause && elapsed(f.At, f.Until) > longestPause {
			f.Kinds = slices.Concat(f.Kinds[1:], f.Kinds[:1])
		}
	}
}

// noteSlowCallbacks points to the revoke callback if several members keep expiring at the end of a long join phase and return
// soon. A pause or a network fault would not follow the rebalances.
func (c *classifier) noteSlowCallbacks(all []Fault) {
	var expired []*Fault
	phases := 0
	for i := range all {
		f := &all[i]
		undecided := f.Symptom == SymptomExpired && len(f.Kinds) > 1 && f.Detail == NoDetail
		returnsSoon := f.Successor != "" && f.Until > f.At && elapsed(f.At, f.Until) < kafka.DefaultSession
		if !undecided || !returnsSoon || f.blocked < slowJoin || !c.mayBeKafkaPython(f) {
			continue
		}
		if phases == 0 || elapsed(expired[len(expired)-1].At, f.At) > slowJoin {
			phases++
		}
		expired = append(expired, f)
	}
	if phases < leastLoop || len(expired) < 2*phases {
		return
	}
	for _, f := range expired {
		f.Evidence = fmt.Sprintf("Members expired in %d rebalances. If the client is kafka-python, time the revoke callback, "+
			"which stops heartbeats. %s", phases, f.Evidence)
	}
}

func (c *classifier) mayBeKafkaPython(f *Fault) bool {
	return c.unknownLibrary(f) || f.behaviour().Library == logs.KafkaPython
}

// shareReturn treats members that expired together alike, if one returned and the log cannot show the return of the others.
// Old brokers and filtered logs name only the member that starts a rebalance.
func (c *classifier) shareReturn() {
	if slices.ContainsFunc(c.clues, ofKind(logs.MemberAdded)) {
		return
	}
	for i := range c.faults {
		f := &c.faults[i]
		if f.Symptom != SymptomExpired || f.Successor != "" || c.logOf[f.Member] != nil {
			continue
		}
		peer := slices.IndexFunc(c.faults, func(o Fault) bool {
			return o.Symptom == SymptomExpired && o.Successor != "" && o.Until > o.At && elapsed(o.At, f.At).Abs() < LateJoin
		})
		if peer >= 0 {
			o := &c.faults[peer]
			f.Evidence = f.subject() + " was evicted together with " + o.Client + ", which returned. " +
				"This log does not name all members that join."
			f.Kinds, f.Detail, f.Until, f.Also = o.Kinds, o.Detail, o.Until, []FaultKind{FaultCrash}
		}
	}
}

// suspectSlow makes slow processing the first candidate for the undecided evictions of a client that also had a poll timeout.
// If that client keeps timing out, its batches also explain why it missed a rebalance.
func suspectSlow(all []Fault) {
	timeouts := map[string]int{}
	for i := range all {
		if all[i].Symptom == SymptomPollTimeout {
			timeouts[all[i].Client]++
		}
	}
	// Members that expire at one moment share a cause, so the history of one of them says nothing about it.
	sharesCause := func(f *Fault) bool {
		return f.Kinds[0] == FaultNetwork && slices.ContainsFunc(all, func(o Fault) bool {
			return o.Symptom == SymptomExpired && elapsed(o.At, f.At).Abs() < LateJoin && timeouts[o.Client] == 0
		})
	}
	for i := range all {
		switch f := &all[i]; {
		case len(f.Kinds) < 2:
		case timeouts[f.Client] > 0 && f.Symptom == SymptomExpired && !slices.Contains(f.Kinds, FaultSlow) && !sharesCause(f):
			f.conclude("The same client ID also had a poll timeout.", FaultSlow, f.Kinds[0], f.Kinds[1])
			f.Handler = false
		case timeouts[f.Client] >= leastLoop && f.Symptom == SymptomNotRejoined && f.Kinds[0] == FaultSlow:
			f.conclude(fmt.Sprintf("That client ID also had %d poll timeouts.", timeouts[f.Client]), FaultSlow)
			f.Also = nil
		}
	}
}

// noteSameDelay makes slow processing the first candidate for consumers that keep leaving together without a reason, equally long
// after each rebalance. A poll timeout has a fixed length. A deployment can be as regular, but it stops each consumer once, and
// a liveness probe usually restarts a single one.
func noteSameDelay(all []Fault) {
	const leastRounds, shortestTimeout = 3, 10 * time.Second
	type round struct {
		since logs.Instant
		delay time.Duration
	}
	returned, leavers := map[wire.MemberID]bool{}, map[round][]*Fault{}
	for i := range all {
		f := &all[i]
		undecided := f.Symptom == SymptomLeft && f.Detail == NoDetail && slices.Contains(f.Kinds, FaultSlow) && !f.UsesConsumerProtocol()
		if r := (round{f.Since, elapsed(f.Since, f.At).Round(time.Second)}); undecided && returned[f.Member] && r.delay >= shortestTimeout {
			leavers[r] = append(leavers[r], f)
		}
		returned[f.Successor] = true
	}
	rounds := map[time.Duration]int{}
	for r, together := range leavers {
		if len(together) > 1 {
			rounds[r.delay]++
		}
	}
	for r, together := range leavers {
		for _, f := range together {
			if rounds[r.delay] >= leastRounds && f.Kinds[0] != FaultSlow {
				f.Evidence = f.subject() + " left the group without giving a reason."
				f.conclude(fmt.Sprintf("Members left together %s after each of %d rebalances, as after a poll timeout of that length.",
					roughly(r.delay), rounds[r.delay]), FaultSlow, FaultDeployment)
			}
		}
	}
}

// outage is a period in which the writes of a group failed.
type outage struct {
	from, to logs.Instant
	first    logs.Instant // the start of the group's first outage
	earlier  *outage
	number   int
}

// until extends the latest outage to a failed write, or begins the next one. It returns the latest.
func (o *outage) until(at logs.Instant) *outage {
	const most = 100
	switch {
	case at == logs.NoTime:
		return o
	case o != nil && at.Sub(o.to) < DefaultStuckAfter:
		o.to = max(at, o.to)
		return o
	case o == nil:
		return &outage{from: at, to: at, first: at}
	case o.number == most: // the older ones are forgotten
		return &outage{from: at, to: at, first: o.first}
	}
	return &outage{at, at, o.first, o, o.number + 1}
}

// isNear reports whether a fault that lasted until some time was within a session timeout of the outage. A slow write fails late.
func (o *outage) isNear(f *Fault, end logs.Instant) bool {
	return elapsed(end, o.from) < kafka.DefaultSession && elapsed(o.to, f.firstSign()) < kafka.DefaultSession
}

// span returns the first and the last failed write of all outages, or logs.NoTime.
func (o *outage) span() (since, until logs.Instant) {
	if o == nil {
		return logs.NoTime, logs.NoTime
	}
	return o.first, o.to
}

// noteFailedWrites explains a late or missed rejoin by writes that failed for most of the wait: a member retries its offset
// commit before it rejoins. It also marks the undecided expiries and leaves of that time, because some libraries take a new
// member ID after a failed write, and the restarts without LeaveGroup.
func noteFailedWrites(all []Fault, latest *outage) {
	for i := range all {
		f := &all[i]
		from, to := f.wait()
		for o := latest; o != nil; o = o.earlier {
			exitedSilently := f.evicted() && slices.Equal(f.Kinds, []FaultKind{FaultRestart}) &&
				(f.Detail == NoDetail || f.Detail == DetailStays)
			waited := f.Symptom == SymptomNotRejoined || f.Symptom == SymptomLateJoin
			mostly := elapsed(from, to) > 0 && 2*elapsed(max(from, o.from), min(to, o.to)) > elapsed(from, to)
			end := f.At
			if f.Symptom == SymptomLateJoin {
				end = max(f.At, f.Until)
			}
			near := o.isNear(f, end)
			timerFailed := elapsed(f.At, o.from) < slowJoin && elapsed(o.to, f.At) < slowJoin // slow commits are not logged
			// A stuck group writes little, so its last failed write can come long before an eviction.
			blockedDuring := f.At > o.from && f.At.Add(-f.blocked) < o.to
			inferredRollout := f.Symptom == SymptomLeft && len(f.Kinds) == 1 && slices.Contains(f.Also, FaultSlow)
			// These libraries give no reason when they leave, and also leave when they restart after an error.
			mayHaveGivenUp := f.Symptom == SymptomLeft && len(f.Kinds) == 1 && f.Successor != "" && f.behaviour().NoPollTimeout
			switch during := f.At > o.from && elapsed(o.to, f.At) < slowJoin && elapsed(o.from, o.to) > slowJoin; {
			case during && inferredRollout:
				f.Evidence, f.Kinds, f.Also = f.subject()+" left the group.", []FaultKind{f.Kinds[0], FaultSlow}, nil
			case during && mayHaveGivenUp && f.Detail == NoDetail:
				f.Kinds = []FaultKind{f.Kinds[0], FaultCoordinator}
			}
			switch {
			case waited && mostly && slices.Contains(f.Kinds, FaultSlow):
				f.conclude("Writes to __consumer_offsets were failing, and a member commits before it rejoins.", FaultSlow)
				f.Detail, f.Since, f.Also, f.Handler = DetailWrites, from, nil, false
			case f.mayHaveGivenUpID() && len(f.Kinds) > 1 && f.Detail == NoDetail && near:
				f.Detail = DetailWrites
				f.Evidence += " Writes to __consumer_offsets were failing, which can make a client give up its member ID."
			case waited && len(f.Kinds) > 1 && f.Detail == NoDetail && near:
				f.Detail = DetailWrites
				f.Evidence += " Writes to __consumer_offsets failed at about that time, and a member commits before it rejoins."
			case f.UsesConsumerProtocol() && f.Symptom == SymptomNotRejoined && f.Library == logs.NoLibrary && f.Detail == NoDetail && timerFailed:
				f.Detail = DetailWrites
				f.Evidence += " Writes to __consumer_offsets failed at that time, and a member commits before it revokes."
			case exitedSilently && (near || blockedDuring):
				f.Detail = DetailWrites
				f.Evidence += " Writes to __consumer_offsets were failing, which can keep a closing consumer from leaving."
			}
		}
	}
}

// wait returns when a rebalance began and ceased to wait for a member that rejoined late, or not at all.
func (f *Fault) wait() (from, to logs.Instant) {
	if f.Symptom == SymptomNotRejoined {
		return f.At.Add(-f.blocked), f.At
	}
	return f.At, f.Until
}

// firstSign returns when a fault first showed. A replacement can join a whole timeout before the old member is evicted.
func (f *Fault) firstSign() logs.Instant {
	if f.evicted() && f.Successor != "" && f.Until != logs.NoTime {
		return min(f.At, f.Until)
	}
	return f.At
}

// mayHaveGivenUpID reports whether a fault has the symptom of a running consumer that takes a new member ID.
func (f *Fault) mayHaveGivenUpID() bool {
	switch f.Symptom {
	case SymptomNotRejoined:
		return f.firstSign() < f.At
	case SymptomReplaced:
		return f.Kinds[0] != FaultDeployment
	}
	return f.Symptom == SymptomExpired || f.Symptom == SymptomLeft
}
