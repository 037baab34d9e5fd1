package incident

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/kafka"
	"simulate/sim/wire"
)

// longWait is a wait for a JoinGroup response that the initial rebalance delay does not explain.
const longWait = 10 * time.Second

// longestNoticeGap is the longest time between two notices of one rebalance, in a client that logs one for each heartbeat.
const longestNoticeGap = time.Minute

const coordinatorUnavailable = "COORDINATOR_NOT_AVAILABLE"

// silentKinds returns what can stop the heartbeats of a running process.
func (f *Fault) silentKinds() []FaultKind {
	if f.behaviour().HandlerHeartbeats {
		return []FaultKind{FaultSlow, FaultPause, FaultNetwork}
	}
	return []FaultKind{FaultPause, FaultNetwork}
}

// busy concludes slow processing if a client knew of a rebalance well before a time and had not rejoined.
func (f *Fault) busy(said []clue, until logs.Instant) bool {
	told := firstClue(said, ofKind(logs.HeartbeatRebalances))
	if told == nil || elapsed(told.at, until) < prompt {
		return false
	}
	revoked := firstClue(said, ofKind(logs.PartitionsRevoked))
	f.Callback = f.Library == logs.Java && revoked != nil && elapsed(revoked.at, until) >= prompt
	f.Lines, f.Decisive = append(f.Lines, told.place), told.place
	text := f.subject() + " knew of the rebalance for " + roughly(elapsed(told.at, until)) + " without rejoining."
	if f.Callback {
		text += " It was revoking its partitions."
	}
	f.conclude(text, FaultSlow)
	return true
}

// heartbeating concludes slow processing if heartbeats were answered until the rebalance timeout removed the member.
func (f *Fault) heartbeating(said []clue) bool {
	return slices.ContainsFunc(said, func(c clue) bool {
		return c.kind == logs.HeartbeatRebalances && elapsed(c.at, f.At).Abs() < LateJoin
	}) && f.busy(said, f.At)
}

// stillRevoking concludes slow processing if a client heard of its removal at once, and was still revoking its partitions.
func (f *Fault) stillRevoking(said []clue) bool {
	told := firstClue(said, clue.rejected)
	if told == nil || told.during != kafka.Revoking || told.at == logs.NoTime || elapsed(f.At, told.at).Abs() >= prompt {
		return false
	}
	f.Lines, f.Decisive = append(f.Lines, told.place), told.place
	f.conclude("It kept sending heartbeats, and was still waiting for AllowRebalance or for its revoke callback.", FaultSlow)
	return true
}

// survived explains why a running process lost its membership. A client that is cut off notices on time and recovers
// later. A paused one notices only when it resumes, and then reaches the coordinator at once.
func (f *Fault) survived(said []clue) {
	if f.processedInJoin(said) {
		return
	}
	recovered := f.Until
	if i := slices.IndexFunc(said, clue.rejected); i >= 0 {
		recovered, f.Lines = said[i].at, append(f.Lines, said[i].place)
		said = said[:i]
	}
	noticed := firstClue(said, func(c clue) bool { return c.unreachable() || c.pollTimeout() })
	if noticed == nil {
		kinds := f.silentKinds()
		// A Java consumer sends no heartbeats between a JoinGroup request and the next poll().
		if f.Symptom != SymptomExpired || f.Library == logs.Java && firstClue(said, ofKind(logs.JoinSent)) != nil {
			kinds = []FaultKind{FaultSlow, FaultPause, FaultNetwork}
		}
		if firstClue(said, ofKind(logs.ClientError)) != nil {
			f.conclude("The process survived. It had failed to connect to a broker.", kinds...)
			return
		}
		f.conclude("The process survived, and these lines show no connection error.", kinds...)
		return
	}
	f.Lines, f.Decisive = append(f.Lines, noticed.place), noticed.place
	late, outage := elapsed(f.At, noticed.at), elapsed(noticed.at, recovered)
	timer := noticed.sessionTimer() || noticed.pollTimeout()
	blocked := slices.DeleteFunc(f.silentKinds(), func(k FaultKind) bool { return k == FaultNetwork })
	if noticed.kind == logs.SessionLost && noticed.took > LateJoin {
		f.For = noticed.took
	}
	switch {
	case timer && late >= prompt && outage < prompt:
		if noticed.sessionTimer() {
			f.Overdue = late
		}
		f.conclude("Its own timer fired "+roughly(late)+" late, and the same process then rejoined.", blocked...)
	case timer && late >= prompt && outage < longWait && recovered == f.Until: // two clocks measure that outage
		f.conclude("It noticed only "+roughly(late)+" later, and the same process then rejoined.", f.silentKinds()...)
	case timer && noticed.took > time.Minute && noticed.library == logs.KafkaPython:
		f.conclude("Its log was silent for "+roughly(noticed.took)+" before that.", FaultPause, FaultSlow, FaultNetwork)
	case outage >= prompt:
		f.conclude("It kept running but could not reach the coordinator for at least "+roughly(outage)+".", FaultNetwork)
	case recovered == logs.NoTime && slices.ContainsFunc(said, clue.closing):
		f.conclude("It shut down before it rejoined.", f.silentKinds()...)
	case recovered == logs.NoTime && noticed.at != logs.NoTime && slices.ContainsFunc(said, func(c clue) bool {
		return c.kind == logs.CoordinatorFound && c.at >= noticed.at && elapsed(noticed.at, c.at) < prompt
	}):
		f.conclude("It reached a broker right after it noticed.", f.silentKinds()...)
	case recovered == logs.NoTime || noticed.at == logs.NoTime:
		f.conclude("The log does not show when it recovered.", FaultNetwork, FaultPause)
	default:
		f.conclude("The same process reached the coordinator right after it noticed.", f.silentKinds()...)
	}
}

// faults classifies a client log on its own. Each stretch between two successful joins has at most one fault.
func (l *clientLog) faults() []Fault {
	var all []Fault
	last, from := clue{at: logs.NoTime}, 0
	var own wire.MemberID // the ID that a client of the consumer protocol logged last
	consumer, clues := false, withoutFailuresAfterLeave(l.clues)
	rejoinedAfter := unloggedJoins(clues)
	for i, c := range clues {
		if c.consumer {
			own = cmp.Or(c.member, own)
		}
		consumer = c.consumer || consumer && c.kind != logs.JoinAnswered
		if !c.joined() && c.during != nextPoll && !rejoinedAfter[i] && i < len(clues)-1 {
			continue
		}
		f := Fault{Member: last.member, Library: c.library, Since: last.at, Until: logs.NoTime}
		f.Client = cmp.Or(c.name, ClientOf(last.member), ClientOf(c.member))
		if consumer {
			f.Member, f.Protocol = own, wire.ConsumerProtocol
			f.consumerEpisode(clues[from : i+1])
		} else {
			if ClientOf(f.Member) != string(f.Member) {
				f.Protocol = wire.ClassicProtocol
			}
			f.episode(clues[from : i+1])
			f.idleLeave(clues[from:i+1], l)
		}
		if f.outage(clues[from : i+1]); f.Kinds != nil {
			if f.Kinds[0] == FaultNetwork {
				f.Kinds = append(f.Kinds, FaultCoordinator) // a broker outage looks the same to a client
			}
			all = append(all, f)
		}
		c.member = cmp.Or(c.member, last.member)
		last, from = c, i+1
	}
	return all
}

// withoutFailuresAfterLeave drops the steps of a join that a client still logs after it has left.
func withoutFailuresAfterLeave(all []clue) []clue {
	left, timedOut := logs.NoTime, false
	return slices.DeleteFunc(slices.Clone(all), func(c clue) bool {
		if c.kind == logs.LeaveSent {
			left = c.at
		}
		// A cooperative member that timed out in its revoke callback still finishes that round.
		timedOut = c.pollTimeout() || timedOut && c.kind != logs.JoinSent
		if timedOut && c.kind == logs.PartitionsAssigned && c.library == logs.Java && !c.held {
			return true
		}
		failed := c.kind == logs.JoinFailed || c.kind == logs.SyncFailed
		return failed && c.rejected() && justLeft(left, max(left, c.at))
	})
}

// episode looks for the most telling symptom in a stretch of a client log.
func (f *Fault) episode(said []clue) {
	shows := func(s Symptom, is func(clue) bool) bool {
		i := slices.IndexFunc(said, is)
		if i < 0 {
			return false
		}
		f.Symptom, f.At, f.Lines, f.Until = s, said[i].at, []logs.Place{said[i].place}, logs.NoTime
		if back := firstClue(said[i:], func(c clue) bool { return c.kind == logs.JoinSent || c.joined() }); back != nil {
			f.Until = back.at
		}
		return true
	}
	moved := func(c clue) bool { return coordinatorError(c.text) }
	switch {
	case shows(SymptomFenced, func(c clue) bool { return c.kind == logs.ClientFenced || c.text == "FENCED_INSTANCE_ID" }):
		f.conclude(f.subject()+" was fenced: another process joined with its group.instance.id.", FaultDuplicate)
	case shows(SymptomPollTimeout, clue.pollTimeout):
		f.conclude(f.subject()+" logged that max.poll.interval.ms expired.", FaultSlow)
		if f.Library == logs.Java && f.Until != logs.NoTime && elapsed(f.At, f.Until) < simultaneous {
			f.conclude("It rejoined at once, so the whole process may have been paused.", FaultSlow, FaultPause)
		}
	case shows(SymptomExpired, clue.sessionTimer):
		f.Evidence = f.subject() + " got no heartbeat response for a whole session timeout."
		f.survived(said)
	case shows(SymptomRemoved, func(c clue) bool { return c.slowPoll }):
		f.Evidence = f.subject() + " was no longer a member when it committed. The error blames the time between polls."
		switch d := elapsed(f.Since, f.At); {
		case firstClue(said, clue.unreachable) != nil:
			f.conclude("Clients print that text after any eviction, and it had lost its coordinator.", FaultNetwork, FaultSlow)
		case d > kafka.DefaultPollInterval:
			f.Also = []FaultKind{FaultPause, FaultNetwork}
			f.conclude("It had joined "+roughly(d)+" earlier.", FaultSlow)
		default:
			f.conclude("Clients print that text after any eviction.", FaultSlow, FaultPause, FaultNetwork)
		}
	case shows(SymptomRemoved, func(c clue) bool {
		return c.rejected() && c.during == kafka.Revoking && elapsed(firstClue(said, clue.rejected).at, c.at) < simultaneous
	}):
		f.Callback, f.limit = true, time.Minute // only franz-go logs that, and this is its default rebalance timeout
		f.conclude(f.subject()+" was removed from the group while its revoke callback was still running.", FaultSlow)
	case f.joinTimedOut(said):
	case shows(SymptomRemoved, clue.rejected):
		f.Evidence = f.subject() + " was removed from the group. The log does not say by which timer."
		if firstClue(said, clue.rejected).during == kafka.InTransaction {
			f.Evidence = f.subject() + " was fenced in a transaction. That follows an eviction, or a batch that outlasts transaction.timeout.ms."
		}
		f.survived(said)
	case shows(SymptomCoordinator, moved):
		f.conclude(f.subject()+" was told that the broker is not, or not yet, its coordinator.", FaultCoordinator)
		if !slices.ContainsFunc(said, func(c clue) bool { return moved(c) && logs.ProtocolError(c.text) != coordinatorUnavailable }) {
			f.Evidence = "" // some clients also report this when their own connection fails
			f.conclude(f.subject()+" found no available coordinator.", FaultCoordinator, FaultNetwork)
		}
	case shows(SymptomLateJoin, ofKind(logs.HeartbeatRebalances)) && f.lateJoin(said):
	case shows(SymptomCoordinator, ofKind(logs.CoordinatorLost)):
		f.conclude(f.subject()+" lost its connection to the coordinator.", FaultCoordinator, FaultNetwork)
	default:
		f.waited(said)
	}
}

// joinTimedOut blames another member if the coordinator dropped a new one that had waited for the end of a join phase.
func (f *Fault) joinTimedOut(said []clue) bool {
	dropped := firstClue(said, clue.rejected)
	if dropped == nil || dropped.kind != logs.JoinFailed || f.Since != logs.NoTime {
		return false
	}
	sent := firstClue(said, func(c clue) bool {
		return c.kind == logs.JoinSent && (elapsed(c.at, dropped.at)-kafka.NewMemberTimeout).Abs() < time.Second
	})
	if sent == nil {
		return false
	}
	f.Symptom, f.Peer, f.Lines = SymptomLateJoin, true, []logs.Place{dropped.place}
	f.At, f.Until = sent.at, max(dropped.at, said[len(said)-1].at)
	f.conclude(f.subject()+" waited for another member to rejoin, until the broker's 5m limit for a new member.", FaultSlow, FaultCrash)
	return true
}

// lateJoin concludes slow processing if a client did not follow the notices of a rebalance.
func (f *Fault) lateJoin(said []clue) bool {
	if f.Until != logs.NoTime && firstClue(said, ofKind(logs.JoinSent)) != nil {
		return elapsed(f.At, f.Until) > LateJoin && f.busy(said, f.Until)
	}
	// A log of warnings has no joins. Notices that are further apart than heartbeats belong to separate rebalances.
	notices := slices.DeleteFunc(slices.Clone(said), func(c clue) bool {
		return c.kind != logs.HeartbeatRebalances || f.Until != logs.NoTime && c.at > f.Until
	})
	gap := longestNoticeGap
	if hidesJoins := f.Since == logs.NoTime && f.Until == logs.NoTime; hidesJoins {
		gap = noticeGap(f.behaviour())
	}
	var longest time.Duration
	var first, last, from int
	for i, c := range notices {
		if i > 0 && elapsed(notices[i-1].at, c.at) > gap {
			from = i
		}
		if took := elapsed(notices[from].at, c.at); took > longest {
			longest, first, last = took, from, i
		}
	}
	if longest <= LateJoin {
		return false
	}
	if first > 0 {
		f.At, f.Lines, said = notices[first].at, nil, said[slices.Index(said, notices[first]):]
	}
	if last < len(notices)-1 {
		f.Until = notices[last].at
	}
	return f.busy(said, notices[last].at)
}

// waited explains a slow JoinGroup response, which another member causes.
func (f *Fault) waited(said []clue) {
	end := said[len(said)-1]
	took := end.took
	for _, c := range said {
		if c.kind == logs.JoinSent {
			took = elapsed(c.at, end.at)
		}
	}
	if !end.joined() || took < longWait || end.at == logs.NoTime {
		return
	}
	f.Symptom, f.Peer, f.At, f.Until, f.Lines = SymptomLateJoin, true, end.at.Add(-took), end.at, []logs.Place{end.place}
	text := f.subject() + " waited " + roughly(took) + " for another member to rejoin."
	if firstClue(said, func(c clue) bool { return c.kind == logs.ClientStarted || c.askedForID() }) != nil && took <= time.Minute {
		f.conclude(text+" It had just started, so that may be its predecessor.", FaultRestart, FaultSlow)
		return
	}
	f.conclude(text, FaultSlow, FaultCrash)
}
