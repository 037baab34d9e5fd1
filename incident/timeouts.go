package incident

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident/logs"
)

// timeouts are those that a Java consumer listed when it was created.
type timeouts struct {
	at      logs.Instant
	log     logs.Place
	group   string
	records int32 // max.poll.records
	logs.MemberDetails
}

// listedFor returns the lists that one process's log has for a group.
func (s *source) listedFor(log logs.Place, group string) []timeouts {
	return slices.DeleteFunc(slices.Clone(s.listed.list()), func(t timeouts) bool { return t.log != log || t.group != group })
}

// noteListed gives a fault the timeout that its consumer had listed last before it joined. A list without a client ID
// counts unless another one of that time disagrees.
func (f *Fault) noteListed(l *clientLog) {
	if len(l.listed) == 0 || f.At == logs.NoTime || !l.shows(f) {
		return
	}
	joined := l.joinOf(f)
	earlier := slices.DeleteFunc(slices.Clone(l.listed), func(t timeouts) bool {
		return t.at.Add(-l.shifted) > joined || t.ClientID != "" && t.ClientID != l.of.Name
	})
	if len(earlier) == 0 {
		return
	}
	last := earlier[len(earlier)-1]
	differs := func(t timeouts) bool {
		same := t.SessionTimeout == last.SessionTimeout && t.RebalanceTimeout == last.RebalanceTimeout
		return !same && elapsed(t.at, last.at) < slowJoin
	}
	if slices.ContainsFunc(earlier, differs) {
		return
	}
	switch f.OneRecord = last.records == 1; {
	case f.Symptom == SymptomNotRejoined && slices.Equal(f.Kinds, []FaultKind{FaultSlow}):
		f.limit, f.For = cmp.Or(f.limit, last.RebalanceTimeout), max(f.For, last.RebalanceTimeout)
	case f.Symptom == SymptomPollTimeout:
		f.limit = cmp.Or(f.limit, last.RebalanceTimeout)
		f.Timeout = f.limit
	case f.Symptom == SymptomExpired && slices.Equal(f.Kinds, []FaultKind{FaultSlow}): // a static member's poll timeout
		f.limit, f.Timeout = cmp.Or(f.limit, last.RebalanceTimeout), last.SessionTimeout
	case f.Symptom == SymptomExpired:
		f.Timeout = last.SessionTimeout
	}
}

// sharePollInterval gives a logged poll interval to the members that timed out at the same time. Those that did so at another
// time may belong to an application with other settings.
func sharePollInterval(all []Fault) {
	logged := slices.DeleteFunc(slices.Clone(all), func(f Fault) bool { return !f.missedPoll() || f.limit == 0 || f.Callback })
	for i := range all {
		for j := range logged {
			if f, peer := &all[i], &logged[j]; f.limit == 0 && f.missedPoll() && f.coincidesWith(peer) {
				f.limit, f.Timeout = peer.limit, cmp.Or(f.Timeout, peer.Timeout)
			}
		}
	}
}

// coincidesWith reports whether two members had the same symptom within a few heartbeats of each other.
func (f *Fault) coincidesWith(other *Fault) bool {
	const within = 10 * time.Second
	return f.Symptom == other.Symptom && f.At != logs.NoTime && other.At != logs.NoTime && elapsed(f.At, other.At).Abs() <= within
}

// joinOf returns when the log first names the member of a fault, or else the time of the fault.
func (l *clientLog) joinOf(f *Fault) logs.Instant {
	if first := firstClue(l.clues, func(c clue) bool { return c.member != "" && c.member == f.Member }); first != nil {
		return min(first.at, f.At)
	}
	return f.At
}
