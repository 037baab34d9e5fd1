package incident

import (
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
)

// A cooperative Java consumer returns records while it joins, and reads the coordinator's answer only in its next poll.
// The other members wait for the leader's assignment meanwhile. After request.timeout.ms, they start another rebalance.

// lateAnswer is a JoinGroup response that a client read long after the coordinator had sent it.
type lateAnswer struct {
	clue
	late time.Duration
}

// noteBatchesInJoins blames long batches for the slow rebalances around such answers.
func (c *classifier) noteBatchesInJoins(all []Fault) {
	answers := c.lateAnswers()
	for i := range all {
		f := &all[i]
		unexplained := f.Detail == NoDetail || f.Detail == faultdetail.Assigning
		if f.Symptom != SymptomLateJoin || !unexplained || f.Callback || f.Peer {
			continue
		}
		near := slices.DeleteFunc(slices.Clone(answers), func(a lateAnswer) bool {
			const mostBatches = 3 // that one rejoin takes
			return elapsed(f.At, a.at).Abs() > kafka.DefaultPollInterval || elapsed(f.At, f.Until) > mostBatches*a.late
		})
		mayBePause := len(near) == 1 && len(f.Kinds) > 1
		if len(near) == 0 || mayBePause {
			continue
		}
		first := near[0]
		f.Detail, f.For, f.Also, f.Evidence = faultdetail.Batches, first.late, nil, ""
		f.Decisive, f.Lines = first.place, append(f.Lines, first.place)
		f.conclude("Cooperative members process records between the steps of a rebalance, and polled only about every "+
			roughly(first.late)+".", FaultSlow)
		if first.late > kafka.DefaultRequestTimeout {
			f.Evidence += " A member that waits for the leader for longer than request.timeout.ms starts the rebalance again."
		}
	}
}

func (c *classifier) lateAnswers() (all []lateAnswer) {
	sent := map[int32]logs.Instant{} // the earliest sign of each generation
	note := func(clues []clue, kind logs.Kind) {
		for _, e := range clues {
			if at, known := sent[e.generation]; e.kind == kind && e.at != logs.NoTime && (!known || e.at < at) {
				sent[e.generation] = e.at
			}
		}
	}
	note(c.clues, logs.Completing)
	for _, l := range c.clients {
		note(l.clues, logs.JoinAnswered)
	}
	for _, l := range c.clients {
		if l.of.Library != logs.Java || !strings.Contains(l.of.Assignor, "cooperative") {
			continue
		}
		asked := logs.NoTime
		for _, e := range l.clues {
			switch late, waited := elapsed(sent[e.generation], e.at), elapsed(asked, e.at); {
			case e.kind == logs.JoinSent:
				asked = e.at
			case e.unreachable():
				asked = logs.NoTime
			// Only for the last member to join is the delay a whole batch, and no offset between two clocks.
			case e.kind == logs.JoinAnswered && late >= slowJoin && (waited-late).Abs() < prompt:
				all = append(all, lateAnswer{e, waited})
			}
		}
	}
	return all
}

// noteUnsynced points to the poll loop if, in several generations without an assignment, the members expire at the same instant.
// Only the end of the join phase aligns their sessions, so none has sent a heartbeat since. A slow assignor silences only the leader.
func noteUnsynced(all []Fault, rebalances []round) {
	var silent []*Fault
	var sessions []time.Duration
	for i := range rebalances {
		r := &rebalances[i]
		waited := elapsed(r.Prepared, r.Until)
		if waited < prompt || r.Assigned != logs.NoTime {
			continue
		}
		var expired []*Fault
		for j := range all {
			f := &all[j]
			undecided := f.Symptom == SymptomExpired && f.Detail == NoDetail && len(f.Kinds) > 1
			if undecided && f.At != logs.NoTime && elapsed(r.Until, f.At).Abs() < simultaneous {
				expired = append(expired, f)
			}
		}
		if len(expired) >= min(2, max(1, r.Members)) {
			silent, sessions = append(silent, expired...), append(sessions, waited)
		}
	}
	if len(sessions) < leastLoop || slices.Max(sessions)-slices.Min(sessions) > simultaneous {
		return
	}
	for _, f := range silent {
		f.Detail, f.Also, f.Handler, f.Evidence = faultdetail.Unsynced, nil, false, ""
		f.conclude("Members joined, then sent nothing and expired "+roughly(sessions[0])+" later, again and again. "+
			"Java sends no heartbeats from a join until its next poll().", FaultSlow, FaultNetwork)
	}
}

// processedInJoin concludes slow processing if a Java member tried to commit between its JoinGroup and a late answer. It had
// left poll() with records, and it sends no heartbeats until it reads that answer.
func (f *Fault) processedInJoin(said []clue) bool {
	for i := 2; i < len(said) && f.Symptom == SymptomExpired; i++ {
		sent, commit, answer := said[i-2], said[i-1], said[i]
		inOrder := sent.kind == logs.JoinSent && commit.kind == logs.CommitRefused && answer.kind == logs.JoinAnswered
		if inOrder && sent.library == logs.Java && answer.member == f.Member && sent.at < f.At && f.At < commit.at {
			f.Lines, f.Decisive, f.Also = append(f.Lines, commit.place), commit.place, []FaultKind{FaultPause}
			f.conclude("It took "+roughly(elapsed(sent.at, commit.at))+" for a batch during its join, when Java sends no heartbeats.", FaultSlow)
			return true
		}
	}
	return false
}

// dropsConnection reports whether a Java client loses its coordinator only because it gave up on a request: one that it had
// backdated, or a SyncGroup that waited for the leader.
func (c *client) dropsConnection(e *logs.Event) bool {
	if e.Kind != logs.CoordinatorLost || e.Library != logs.Java || e.At == logs.NoTime {
		return false
	}
	if statesOtherCause := coordinatorError(e.Text) || (clue{kind: e.Kind, text: e.Text}).sessionTimer(); statesOtherCause {
		return false
	}
	overdue := elapsed(c.join.Answered, e.At) - kafka.DefaultRequestTimeout
	return overdue >= 0 && overdue < time.Second || c.backdated != 0 && elapsed(c.backdated, e.At) <= time.Second
}
