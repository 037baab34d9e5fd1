package incident

import (
	"cmp"
	"slices"

	"simulate/incident/logs"
)

// timeouts are those that a Java consumer listed when it was created.
type timeouts struct {
	at    logs.Instant
	log   logs.Place
	group string
	logs.MemberDetails
}

// noteTimeouts gives a fault the timeout that its consumer had listed last, unless several listeners disagree.
func (f *Fault) noteTimeouts(l *clientLog) {
	earlier := slices.DeleteFunc(slices.Clone(l.listed), func(t timeouts) bool { return t.at.Add(-l.shifted) > f.At })
	if len(earlier) == 0 || f.At == logs.NoTime || !l.shows(f) {
		return
	}
	last := earlier[len(earlier)-1]
	differs := func(t timeouts) bool {
		same := t.SessionTimeout == last.SessionTimeout && t.RebalanceTimeout == last.RebalanceTimeout
		return !same && elapsed(t.at, last.at) < slowJoin
	}
	switch {
	case slices.ContainsFunc(earlier, differs):
	case f.Symptom == SymptomPollTimeout:
		f.limit = cmp.Or(f.limit, last.RebalanceTimeout)
		f.Timeout = f.limit
	case f.Symptom == SymptomExpired && slices.Equal(f.Kinds, []FaultKind{FaultSlow}): // a static member's poll timeout
		f.limit, f.Timeout = cmp.Or(f.limit, last.RebalanceTimeout), last.SessionTimeout
	case f.Symptom == SymptomExpired:
		f.Timeout = last.SessionTimeout
	}
}
