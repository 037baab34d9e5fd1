package incident

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
	"simulate/sim/wire"
)

// The rules in this file tell a slow rebalance callback from a long batch, by the log of the member.

// revokeCall returns the line with which a client began its revoke callback, or nil. Under the consumer protocol, Java first
// logs that it queues the callback for its next poll. queued is how long that poll took to come.
func revokeCall(said []clue) (call *clue, queued time.Duration) {
	first := slices.IndexFunc(said, ofKind(logs.PartitionsRevoked))
	if first < 0 {
		return nil, 0
	} else if firstClue(said, clue.reconciling) == nil {
		return &said[first], 0
	}
	if call = firstClue(said[first+1:], ofKind(logs.PartitionsRevoked)); call == nil {
		return nil, 0
	}
	return call, elapsed(said[first].at, call.at)
}

// inCallback reports whether a client had been in its revoke callback for a while at a time. librdkafka logs only that it
// queues the callback. franz-go does not log its end, so there the sign is that it could not react to its eviction.
func inCallback(said []clue, at logs.Instant) bool {
	call, batch := revokeCall(said)
	// Java processes one more batch before it logs the next step.
	if call == nil || elapsed(call.at, at) < SlowRevocation+longerBatch(batch) {
		return false
	}
	if call.library == logs.FranzGo {
		told, back := firstClue(said, clue.rejected), firstClue(said, ofKind(logs.MemberIDChanged))
		return told != nil && back != nil && elapsed(told.at, back.at) >= prompt && firstClue(said, clue.unreachable) == nil
	}
	return call.library == logs.Java
}

// longerBatch returns how long the next batch can take if the work is steady.
func longerBatch(batch time.Duration) time.Duration { return batch * 3 / 2 }

// noteBatches explains a slow revocation whose steps came one batch apart.
func (f *Fault) noteBatches(said []clue, end logs.Instant) {
	call, batch := revokeCall(said)
	if call == nil || f.Callback || f.Detail != NoDetail || len(f.Kinds) > 1 {
		return
	}
	next := elapsed(call.at, end)
	steady := max(batch, next) < longerBatch(min(batch, next))
	if steady && elapsed(f.At, end) < kafka.MostPollsToRevoke*longerBatch(batch) {
		f.Detail, f.For = faultdetail.Batches, batch
		f.Evidence += " That takes several polls, and it polled only about every " + roughly(batch) + "."
	}
}

// noteRevokeCallbacks marks the removals of a classic Java member that was still in its revoke callback. After that callback,
// it logs its JoinGroup or its new assignment at once.
func (l *clientLog) noteRevokeCallbacks(all []Fault) {
	filtered := firstClue(l.clues, ofKind(logs.JoinSent)) == nil || firstClue(l.clues, ofKind(logs.PartitionsAssigned)) == nil
	if l.of.Library != logs.Java || filtered {
		return
	}
	for i := range all {
		f := &all[i]
		removed := f.Symptom >= SymptomPollTimeout && f.Symptom <= SymptomRemoved && f.At != logs.NoTime
		if !removed || f.Callback || f.Detail != NoDetail || f.Kinds[0] != FaultSlow || f.UsesConsumerProtocol() || !l.shows(f) {
			continue
		}
		said := l.between(logs.NoTime, f.At.Add(-time.Second))
		last := len(said) - 1
		for last >= 0 && said[last].toldToRejoin() { // its heartbeat thread logs those
			last--
		}
		wasRunning := last < len(said)-1 || len(f.Kinds) == 1
		if last < 0 || !wasRunning || said[last].kind != logs.PartitionsRevoked || elapsed(said[last].at, f.At) < SlowRevocation {
			continue
		}
		f.Callback, f.Also, f.Decisive, f.Lines = true, nil, said[last].place, append(f.Lines, said[last].place)
		f.conclude("It had been in onPartitionsRevoked for "+roughly(elapsed(said[last].at, f.At))+".", FaultSlow)
	}
}

// assignCall is a slow call of Java's onPartitionsAssigned.
type assignCall struct {
	began, last *clue // last shows that the callback was still running, or had just returned
	member      wire.MemberID
}

// explains reports whether a member missed a poll or a rebalance during the call.
func (c assignCall) explains(f Fault) bool {
	until := c.last.at
	if c.last.text == givingUp { // a static member keeps its place for one more session
		until = until.Add(usualGroupSession)
	}
	missed := f.Symptom <= SymptomLateJoin && slices.Contains(f.Kinds, FaultSlow) && !f.Peer
	return missed && f.Member == c.member && f.At > c.began.at && f.At <= until
}

// slowAssignCalls finds the slow calls. Under the consumer protocol, a member changes its state when the callback returns.
// A classic member shows only a callback that outlasts request.timeout.ms.
func (l *clientLog) slowAssignCalls() (all []assignCall) {
	var call assignCall
	for i := range l.clues {
		c := &l.clues[i]
		call.member = cmp.Or(c.member, call.member)
		if c.text == kafka.BackdatedRequest && call.began == nil && c.at != logs.NoTime { // a filter has dropped the first line
			call.began = &clue{at: c.at.Add(-c.took), place: c.place, name: c.name}
		}
		switch {
		case c.library != logs.Java:
		case c.kind == logs.PartitionsAssigned:
			call.began = c
		case call.began == nil, c.kind == logs.PollTimeout, c.kind == logs.HeartbeatRebalances:
		default:
			took := elapsed(call.began.at, c.at)
			changesState := c.kind == logs.JoinStateChanged && (c.text == acknowledging || c.text == givingUp)
			timesOutAtOnce := c.text == kafka.BackdatedRequest && (took-c.took).Abs() < SlowRevocation
			if call.last = c; took >= SlowRevocation && (changesState && l.logsAcknowledgements() || timesOutAtOnce) {
				all = append(all, call)
			}
			call.began = nil
		}
	}
	return all
}

// The states that follow RECONCILING when the callback returns, and when the poll interval expires.
const acknowledging, givingUp = "ACKNOWLEDGING", "PREPARE_LEAVING"

// logsAcknowledgements reports whether a missing acknowledgement is evidence. A filter can drop those lines.
func (l *clientLog) logsAcknowledgements() bool {
	return firstClue(l.clues, func(c clue) bool { return c.text == acknowledging }) != nil
}

// withAssignCallbacks blames the fault during a slow assign callback on it, or adds one.
func (l *clientLog) withAssignCallbacks(all []Fault) []Fault {
	for _, call := range l.slowAssignCalls() {
		began, last := call.began, call.last
		took := roughly(elapsed(began.at, last.at))
		if i := slices.IndexFunc(all, call.explains); i >= 0 {
			f := &all[i]
			f.Detail, f.Callback, f.Decisive, f.Lines = faultdetail.OnAssign, true, began.place, append(f.Lines, began.place)
			f.conclude("It had been in onPartitionsAssigned for "+took+".", FaultSlow)
			continue
		}
		f := Fault{
			Symptom: SymptomLateJoin, Detail: faultdetail.OnAssign, Callback: true, Lines: []logs.Place{began.place, last.place},
			Member: call.member, Client: began.name, Library: logs.Java, Protocol: wire.ClassicProtocol,
			Since: began.at, At: began.at, Until: last.at,
		}
		f.conclude(f.subject()+" spent "+took+" in onPartitionsAssigned, and consumed nothing meanwhile.", FaultSlow)
		if last.consumer {
			f.Protocol = wire.ConsumerProtocol
		} else {
			f.Evidence += " Its next request then timed out at once, which is no sign of a broker or network fault."
		}
		all = append(all, f)
	}
	return all
}
