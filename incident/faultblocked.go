package incident

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
	"simulate/sim/metrics"
)

// The rules in this file explain a lost member by the errors that its application logged and survived.

// errorRoom bounds the application errors of all sources. They have their own, so that a noisy log displaces nothing else.
var errorRoom = room{each: 200, left: 2_000}

// lastPoll returns when a stalled member had last polled.
func (f *Fault) lastPoll() logs.Instant {
	if f.expiredAfterPollTimeout() {
		return f.At.Add(-f.For - f.patience())
	}
	return f.At.Add(-f.patience())
}

// expiredAfterPollTimeout reports whether a member stopped its heartbeats at a poll timeout, instead of leaving.
func (f *Fault) expiredAfterPollTimeout() bool {
	return f.Symptom == SymptomExpired && slices.Equal(f.Kinds, []FaultKind{FaultSlow}) && !f.behaviour().HandlerHeartbeats
}

// patience returns for how long a member may be busy. kafkajs has no limit but its session timeout.
func (f *Fault) patience() time.Duration {
	switch {
	case f.Library == logs.KafkaJS:
		return cmp.Or(f.limit, kafka.DefaultSession)
	case f.behaviour().Library == logs.Connect:
		return cmp.Or(f.limit, time.Minute) // a worker's rebalance.timeout.ms
	}
	return cmp.Or(f.limit, kafka.DefaultPollInterval)
}

// missedPoll reports whether max.poll.interval.ms expired for a dynamic or a static member.
func (f *Fault) missedPoll() bool {
	return f.Symptom == SymptomPollTimeout || f.expiredAfterPollTimeout()
}

// stalled reports whether a member stopped polling, or probably sent no heartbeats because its handler was running.
func (f *Fault) stalled() bool {
	lost := f.Symptom == SymptomExpired || f.Symptom == SymptomRemoved
	return f.missedPoll() || lost && f.Library == logs.KafkaJS && f.Kinds[0] == FaultSlow
}

// stalledUntil returns the end of a fault. A log without joins has one fault for all its poll timeouts.
func (l *clientLog) stalledUntil(f *Fault) logs.Instant {
	until := max(f.At, f.Until)
	for _, c := range l.clues {
		if f.Until == logs.NoTime && c.pollTimeout() {
			until = max(until, c.at)
		}
	}
	return until.Add(prompt)
}

// shows reports whether a client log is that of the member of a fault.
func (l *clientLog) shows(f *Fault) bool {
	own := func(c clue) bool {
		// librdkafka logs no member ID at its default level.
		sameTimeout := l.of.Member == "" && f.Symptom == SymptomPollTimeout && c.kind == logs.PollTimeout && elapsed(c.at, f.At).Abs() < simultaneous
		// A static member sends no LeaveGroup, so only its join has the member ID.
		sameInstance := c.kind == logs.PollTimeout && c.name != "" && c.name == ClientOf(f.Member) && f.expiredAfterPollTimeout() &&
			c.at < f.At && elapsed(c.at, f.At) <= longestUsualSession
		return c.member != "" && c.member == f.Member || slices.Contains(f.Lines, c.place) || (sameTimeout || sameInstance) && c.at != logs.NoTime
	}
	return firstClue(l.clues, own) != nil
}

// noteApplicationErrors marks the poll timeouts whose thread had died, and those of consumers that waited for another service.
func noteApplicationErrors(all []Fault, clients []*clientLog) {
	var stalls []*Fault
	for i := range all {
		if f := &all[i]; f.stalled() && f.At != logs.NoTime && f.Detail == NoDetail && !f.Callback {
			stalls = append(stalls, f)
		}
	}
	waits := map[*Fault][]clue{}
	for _, l := range clients {
		if len(l.errors) == 0 {
			continue
		}
		own := slices.DeleteFunc(slices.Clone(stalls), func(f *Fault) bool { return !l.shows(f) })
		for _, f := range own {
			f.noteDeadThread(l)
		}
		l.noteTimeouts(own, waits)
		l.noteSlowShutdowns(all)
	}
	stalls = slices.DeleteFunc(stalls, func(f *Fault) bool { return f.Detail != NoDetail })
	if 2*countWaiting(stalls, waits, clients) < len(stalls) { // they share one finding, so most of them decide
		return
	}
	for _, f := range stalls {
		f.Detail, f.Decisive = faultdetail.Blocked, logs.Place{} // only a logged timeout is evidence of the wait
		if waits[f] != nil {
			first := waits[f][0].place
			f.Decisive, f.Lines, f.Also = first, append(f.Lines, first), nil
			evidence := "Its log has " + metrics.Plural(len(waits[f]), "timeout") + " of another call in that time."
			if f.Library == logs.KafkaJS {
				f.Evidence = f.subject() + " lost its membership."
				evidence += " Its handler probably waited for a database or a service, and kafkajs sends no heartbeats meanwhile."
			}
			f.conclude(evidence, FaultSlow)
		}
	}
}

// countWaiting counts the stalls that waited for another service. A member without a log counts if it stalled together with
// one that did.
func countWaiting(stalls []*Fault, waits map[*Fault][]clue, clients []*clientLog) int {
	n, waiting := len(waits), slices.Collect(maps.Keys(waits))
	for _, f := range stalls {
		together := slices.ContainsFunc(waiting, f.coincidesWith)
		if together && !slices.ContainsFunc(clients, func(l *clientLog) bool { return l.shows(f) }) {
			n++
		}
	}
	return n
}

// noteSlowShutdowns explains the evictions that follow a shutdown in which Spring gave up waiting for a listener.
func (l *clientLog) noteSlowShutdowns(all []Fault) {
	for i := range all {
		f := &all[i]
		unexplained := f.Detail == NoDetail || f.Detail == DetailStays || f.Detail == faultdetail.Hung
		if !f.evicted() || !slices.ContainsFunc(f.Kinds, isExit) || !unexplained || !l.shows(f) {
			continue
		}
		joined := l.joinOf(f)
		gaveUp := firstClue(l.errors, func(c clue) bool {
			return c.text == kafka.ShutdownTimedOut && c.at > joined && c.at <= f.At && elapsed(c.at, f.At) <= longestUsualSession
		})
		if gaveUp == nil {
			continue
		}
		kind := FaultRestart
		if f.Successor == "" {
			kind = FaultCrash
		}
		f.Detail, f.Decisive, f.Lines = faultdetail.SlowShutdown, gaveUp.place, append(f.Lines, gaveUp.place)
		f.Also, f.Handler, f.Evidence = nil, false, f.evictedBy()
		f.conclude("Its listener was still running when Spring's shutdown timeout expired, so it never sent LeaveGroup.", kind)
	}
}

// noteTimeouts adds to waits the timeouts that a log has during each stall. It adds none if most are at other times, because
// other threads of the application can time out all day.
func (l *clientLog) noteTimeouts(stalls []*Fault, waits map[*Fault][]clue) {
	timeouts := slices.DeleteFunc(slices.Clone(l.errors), func(c clue) bool { return c.text != kafka.CallTimedOut })
	found, explained := map[*Fault][]clue{}, 0
	for _, f := range stalls {
		from, to := f.lastPoll(), l.stalledUntil(f)
		cutOff := func(c clue) bool { return c.unreachable() || c.kind == logs.ClientError }
		if f.Symptom != SymptomPollTimeout && slices.ContainsFunc(l.between(from, to), cutOff) { // a network fault explains both
			continue
		}
		during := slices.DeleteFunc(slices.Clone(timeouts), func(c clue) bool { return c.at <= from || c.at > to })
		explained += len(during)
		if endedStall := len(during) == 1 && during[0].at >= to.Add(-2*prompt); endedStall || len(during) > 1 {
			found[f] = during
		}
	}
	if 2*explained > len(timeouts) {
		maps.Copy(waits, found)
	}
}

// noteDeadThread blames an uncaught exception if the process outlived it and the consumer never polled again. The heartbeat
// thread then leaves the group one poll interval after the last poll.
func (f *Fault) noteDeadThread(l *clientLog) {
	died := firstClue(l.errors, func(c clue) bool {
		latest := c.at.Add(max(0, c.took)) // the exception has no timestamp, so the lines around it bound its time
		return fatalDetails[c.text] != NoDetail && latest >= f.lastPoll().Add(-prompt) && c.at < f.At.Add(-prompt)
	})
	later := l.between(f.At.Add(time.Second), logs.NoTime)
	next := firstClue(later, ofKind(logs.JoinSent, logs.CommitRefused, logs.PartitionsLost, logs.ClientStarted))
	pollsAgain := next != nil && next.kind != logs.ClientStarted
	if died == nil || pollsAgain {
		return
	}
	f.Detail, f.Decisive, f.Lines, f.Also = fatalDetails[died.text], died.place, append(f.Lines, died.place), nil
	f.Evidence = ""
	f.conclude("A thread died of this error, and "+f.subject()+" did not poll again in this log. The process kept running.", FaultSlow)
}

// noteRetriedRecords marks the stalls that ended when Spring's error handler retried a record. It logs that after its back-off.
func noteRetriedRecords(all []Fault, clients []*clientLog) {
	for _, l := range clients {
		retries := slices.DeleteFunc(slices.Clone(l.errors), func(c clue) bool { return c.text != kafka.RecordRetried })
		for i := range all {
			f := &all[i]
			slow := slices.Equal(f.Kinds, []FaultKind{FaultSlow}) && f.Detail == NoDetail && !f.Callback && f.Until != logs.NoTime
			// Retries throughout the stall are those of another consumer in the process.
			retry := firstClue(retries, func(c clue) bool { return c.at > f.At })
			if slow && retry != nil && elapsed(retry.at, f.Until).Abs() < prompt && l.shows(f) {
				f.Detail, f.Decisive, f.Lines = faultdetail.BackOff, retry.place, append(f.Lines, retry.place)
				f.Evidence += " It resumed when Spring retried a record, so the time probably passed in the back-off or in the call that failed."
			}
		}
	}
}
