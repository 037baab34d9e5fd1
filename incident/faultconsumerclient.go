package incident

import (
	"slices"
	"strings"

	"simulate/incident/logs"
)

// consumerEpisode is episode for a client of the consumer protocol, which has no session timer and no join phase.
func (f *Fault) consumerEpisode(said []clue) {
	f.episode(said)
	switch {
	case f.Kinds == nil, f.Symptom == SymptomLateJoin:
		f.Kinds, f.Evidence, f.Peer = nil, "", false
		f.slowReconciliation(said)
	case f.Symptom == SymptomCoordinator:
		if found := firstClue(said, ofKind(logs.CoordinatorFound)); found != nil && elapsed(found.at, said[len(said)-1].at) >= SlowRevocation {
			f.slowReconciliation(said) // the outage does not explain all of the wait
		}
	case f.Symptom == SymptomFenced:
		f.Evidence = f.subject() + " was refused because another member had its group.instance.id."
		f.conclude("A killed process keeps the ID until its session expires.", FaultRestart, FaultDuplicate)
	case f.Symptom == SymptomPollTimeout:
		f.Callback = inCallback(said, f.At)
	case f.Symptom == SymptomRemoved && f.Since != logs.NoTime && elapsed(f.Since, f.At) < simultaneous:
		f.Kinds = nil // a late report of the previous fault
	case f.Symptom == SymptomRemoved && inCallback(said, f.At):
		f.Symptom, f.Callback, f.Evidence = SymptomNotRejoined, true, ""
		f.conclude(f.subject()+" was removed from the group while it was revoking partitions.", FaultSlow)
	case f.Symptom == SymptomRemoved:
		f.Evidence, f.Lines = f.subject()+" was removed from the group.", nil
		f.outlived(said)
	}
}

// outlived is survived for a client that logged no poll timeout before its eviction.
func (f *Fault) outlived(said []clue) {
	before := f.Evidence
	f.survived(said)
	if failed := firstClue(said, func(c clue) bool { return c.text == logs.GroupDowngraded }); failed != nil {
		f.Detail, f.Lines = DetailDowngraded, slices.Insert(slices.DeleteFunc(f.Lines, func(p logs.Place) bool { return p == failed.place }), 0, failed.place)
		f.Evidence = before + " The group then returned to the classic protocol, so the consumer failed with GROUP_ID_NOT_FOUND. It does not rejoin by itself."
	}
	f.Kinds = slices.DeleteFunc(f.Kinds, func(k FaultKind) bool { return k == FaultSlow })
}

// slowReconciliation looks for an assignment that the application took long to apply.
func (f *Fault) slowReconciliation(said []clue) {
	told := firstClue(said, func(c clue) bool {
		return c.reconciling() ||
			c.kind == logs.PartitionsRevoked && c.library == logs.Librdkafka && strings.HasPrefix(c.text, "sync group")
	})
	end := said[len(said)-1]
	if told == nil || !end.joined() || elapsed(told.at, end.at) < SlowRevocation {
		return
	}
	f.Symptom, f.At, f.Until, f.Lines, f.Callback = SymptomLateJoin, told.at, end.at, []logs.Place{told.place, end.place}, inCallback(said, end.at)
	f.Evidence = ""
	f.conclude(f.subject()+" took "+roughly(elapsed(f.At, f.Until))+" to apply a new assignment.", FaultSlow)
	f.stuckCommit(said)
	f.noteBatches(said, end.at)
}

// stuckCommit reports whether a connected, polling Java consumer spent a revocation retrying the auto-commit before it.
func (f *Fault) stuckCommit(said []clue) bool {
	began := logs.NoTime
	for _, c := range said {
		switch {
		case c.rejected(), c.pollTimeout(), c.unreachable():
			return false
		case c.reconciling():
			began = c.at
		case c.text == logs.RevokeCommitFailed && elapsed(began, c.at) >= SlowRevocation:
			f.Detail, f.Lines = DetailCommit, slices.Insert(f.Lines, 0, c.place)
			f.Evidence += " It retried its auto-commit for " + roughly(elapsed(began, c.at)) + ", as Java does when a topic is deleted under a regex subscription."
			return true
		}
	}
	return false
}

func (c clue) reconciling() bool { return c.kind == logs.JoinStateChanged && c.text == "RECONCILING" }

func (l *clientLog) anonymous() bool {
	return firstClue(l.clues, func(c clue) bool { return c.member != "" }) == nil
}

// alignJoin moves a client log to the broker's time zone, by the first join that both have logged.
func (l *clientLog) alignJoin(join *change) {
	for i := 0; i < len(l.clues) && !l.aligned; i++ {
		c := &l.clues[i]
		offset := elapsed(join.at, c.at)
		if c.member == join.member && (c.kind == logs.JoinSent || c.kind == logs.MemberIDChanged) && (offset-offset.Round(quarter)).Abs() < prompt {
			l.shift(offset.Round(quarter))
		}
	}
}
