package incident

import (
	"math"
	"slices"
	"time"

	"simulate/incident/logs"
)

func connectionError(e *logs.Event) bool {
	return e.Kind == logs.ClientError && (e.Text == logs.ConnectFailed || e.Text == logs.BrokersDown)
}

// outage revises the fault in a stretch of a client log if the client could not connect to brokers at the time.
// One unreachable broker is routine, so it counts only beside another symptom, or if the client never joined.
func (f *Fault) outage(said []clue) {
	failures := slices.DeleteFunc(slices.Clone(said), func(c clue) bool {
		return c.kind != logs.ClientError || f.Kinds != nil && elapsed(f.At, c.at).Abs() > time.Minute
	})
	if len(failures) == 0 {
		return
	}
	line, text := failures[0], " could not connect to a broker."
	all := firstClue(failures, func(c clue) bool { return c.text == logs.BrokersDown })
	if all != nil {
		line, text = *all, " reported that all brokers are down."
	}
	rejoined, lasting := said[len(said)-1].joined(), downUntil(failures, said[len(said)-1].at)
	logsNoMore := line.library == logs.KafkaJS // it has no line for a lost coordinator, or for all brokers
	switch {
	case f.Kinds == nil && !rejoined && (all != nil || f.Since == logs.NoTime || logsNoMore):
		f.Symptom, f.At, f.Lines, f.Evidence = SymptomCoordinator, line.at, nil, f.subject()+text
		if all == nil && !outlastsRestart(failures) {
			f.Evidence += " If only that broker was restarting and the lag is normal, this needs no fix."
		}
	case f.Kinds == nil && rejoined && lasting != nil:
		line = *lasting
		f.Symptom, f.At, f.Until, f.Lines = SymptomCoordinator, line.at, said[len(said)-1].at, nil
		f.Evidence = f.subject() + text + " It had partitions again " + roughly(elapsed(f.At, f.Until)) + " later."
	case f.Kinds == nil:
		return
	case f.Symptom == SymptomExpired, f.Symptom == SymptomRemoved && (all != nil || !slices.Contains(f.Kinds, FaultSlow)):
		f.Evidence = f.subject() + text + " It lost its membership."
	case f.Symptom == SymptomCoordinator && (all != nil || !rejoined && !hasCoordinator(said)):
		f.Evidence = f.subject() + text + " It lost its coordinator."
	case f.Symptom == SymptomRemoved:
		f.Evidence = f.subject() + " was removed from the group. At about that time it" + text
		f.Kinds = []FaultKind{FaultNetwork, FaultCoordinator, FaultSlow} // a new coordinator starts every session afresh
		return
	default:
		return
	}
	f.Outage, f.Kinds, f.Lines = true, []FaultKind{FaultCoordinator, FaultNetwork}, slices.Insert(f.Lines, 0, line.place)
}

// outlastsRestart reports whether connections kept failing for longer than a broker usually takes to restart.
func outlastsRestart(failures []clue) bool {
	const restart = 2 * time.Minute
	from := failures[0].at
	for i := 1; i < len(failures); i++ {
		if elapsed(failures[i-1].at, failures[i].at) > restart {
			from = failures[i].at
		} else if elapsed(from, failures[i].at) > restart {
			return true
		}
	}
	return false
}

// downUntil returns the first of the reports that all brokers are down, if they went on until shortly before a time.
// It returns nil for a brief one, which can be due to idle connections.
func downUntil(failures []clue, end logs.Instant) (first *clue) {
	last, next := logs.NoTime, end
	for i, c := range slices.Backward(failures) {
		if c.text == logs.BrokersDown && elapsed(c.at, next) < time.Minute {
			first, next, last = &failures[i], c.at, max(last, c.at)
		}
	}
	if first == nil || elapsed(first.at, last) < time.Second || elapsed(first.at, end) < longWait {
		return nil
	}
	return first
}

// noteWorkingPeers rules the brokers out for a consumer that was cut off while another member completed a rebalance.
func noteWorkingPeers(all []Fault, clients []*clientLog) {
	for i := range all {
		f := &all[i]
		if !f.evicted() && f.Symptom != SymptomRemoved || !slices.Contains(f.Kinds, FaultNetwork) || !slices.Contains(f.Kinds, FaultCoordinator) {
			continue
		}
		isOwn := func(l *clientLog) bool { return l.clues[0].place.Log() == f.Lines[0].Log() }
		own := slices.IndexFunc(clients, isOwn)
		if own < 0 || f.Until == logs.NoTime {
			continue
		}
		lost := firstClue(clients[own].between(f.Since, f.Until), clue.unreachable)
		if lost == nil || lost.at == logs.NoTime {
			continue
		}
		peers := slices.DeleteFunc(slices.Clone(clients), isOwn)
		troubled := func(l *clientLog) bool { // their clocks may differ
			return slices.ContainsFunc(l.between(lost.at.Add(-quarter), f.Until.Add(quarter)), func(c clue) bool {
				return c.unreachable() || c.kind == logs.ClientError || coordinatorError(c.text)
			})
		}
		worked := func(l *clientLog) bool {
			said := l.between(lost.at, f.Until.Add(-prompt))
			wasMember := len(l.between(logs.NoTime, lost.at)) > 0 || len(said) > 0 && said[0].toldToRejoin()
			return wasMember && firstClue(said, clue.joined) != nil
		}
		if slices.ContainsFunc(peers, worked) && !slices.ContainsFunc(peers, troubled) {
			f.Outage = false
			f.conclude("Another consumer completed a rebalance meanwhile, so the coordinator was working.", FaultNetwork)
		}
	}
}

// hasCoordinator reports whether a client's last word on its coordinator is that it found one. Its attempts to reach the
// previous one may fail for long after that, but those to any other broker may not.
func hasCoordinator(said []clue) bool {
	const coordinatorNode = math.MaxInt32 / 2 // Java numbers its connection to the coordinator down from MaxInt32
	failing := map[int32]bool{}
	for _, c := range slices.Backward(said) {
		switch {
		case c.kind == logs.CoordinatorFound:
			return len(failing) < 2 && !failing[c.broker] && !failing[math.MaxInt32-c.broker]
		case c.unreachable(), coordinatorError(c.text), c.kind == logs.ClientError && c.broker > coordinatorNode:
			return false
		case c.kind == logs.ClientError:
			failing[c.broker] = true
		}
	}
	return false
}
