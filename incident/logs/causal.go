package logs

import (
	"cmp"
	"slices"
	"time"

	"simulate/sim/trace"
	"simulate/sim/wire"
)

// untie puts simultaneous events in an order in which a coordinator can log them. An export that is sorted by timestamp
// loses that order, and nothing else in the file shows it. The events of a group and broker only trade places.
func untie(tied []*entry) {
	for _, e := range tied {
		e.step = unnumbered
	}
	for _, first := range tied {
		if first.step != unnumbered || !isPhase(first) {
			continue
		}
		places, events := make([]int, 0, 16), make([]*entry, 0, 16)
		for i, e := range tied {
			if e.Group == first.Group && e.Broker == first.Broker && e.Library == Broker {
				places, events = append(places, i), append(events, e)
			}
		}
		last := int64(0)
		for _, e := range events {
			e.step = stepOf(e, events, last)
			last = e.step
		}
		slices.SortStableFunc(events, func(a, b *entry) int { return cmp.Compare(a.step, b.step) })
		for k, i := range places {
			tied[i] = events[k]
		}
	}
}

// The steps of a generation.
const (
	made      = iota // with or without members
	leftAfter        // brokers from 3.0 to 3.9 log a leave after its effects
	assigned
	issued  // a new member gets its ID
	changed // a member joins or is removed
	prepared
	joining // more members do so during the join phase
	stepsOfGeneration

	unnumbered = -1
)

func isPhase(e *entry) bool { return e.Kind >= Preparing && e.Kind <= EmptyGroup && e.Generation >= 0 }

func (e *entry) at(step int64) int64 { return int64(e.Generation)*stepsOfGeneration + step }

// stepOf returns the place of an event among the simultaneous ones of its group. last is that of the line before it.
func stepOf(e *entry, events []*entry, last int64) int64 {
	switch e.Kind {
	case Preparing:
		return e.at(prepared)
	case Completing, EmptyGroup:
		return e.at(made)
	case AssignmentReceived:
		return e.at(assigned)
	case MemberLeft, MemberFailed, NotRejoined, NotSynced, MemberAdded, MemberIDIssued, StaticReplaced, PendingExpired:
		return memberStep(e, events, last)
	case ConsumerLeft, ConsumerFenced:
		return 0 // before the classic rebalance of a downgrade
	}
	return last
}

// memberStep puts a change of membership before the rebalance that it starts, or else into the join phase.
func memberStep(e *entry, events []*entry, step int64) int64 {
	joins := e.Kind == MemberAdded || e.Kind == MemberIDIssued || e.Kind == StaticReplaced
	loggedLate := e.Kind == MemberLeft && e.Details != nil
	beforeJoinPhase := e.State != wire.NoGroup && e.State != wire.PreparingRebalance
	trigger := int64(changed)
	if e.Kind == MemberIDIssued {
		trigger = issued
	} else if loggedLate {
		trigger = stepsOfGeneration + leftAfter
	}
	ended := false
	for _, p := range events {
		named := p.Member == e.Member || slices.Contains(p.List, e.Member)
		removal := p.Reason == trace.Left || p.Reason == trace.SessionExpired || p.Reason == trace.SyncExpired
		switch {
		case p.Kind == Preparing && named && joins != removal:
			return p.at(trigger)
		case e.Precision > time.Millisecond, loggedLate, ended: // a whole second can hold several rebalances
		case p.Kind == Preparing && beforeJoinPhase:
			step = p.at(trigger)
		case p.Kind == Preparing && (p.Member != "" || len(p.List) > 0): // otherwise e may be its trigger
			step = p.at(joining)
		case (p.Kind == Completing || p.Kind == EmptyGroup) && !beforeJoinPhase:
			step, ended = p.at(joining-stepsOfGeneration), true
		}
	}
	return step
}
