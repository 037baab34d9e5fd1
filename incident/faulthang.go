package incident

import (
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
)

// noteHangs finds the expiries of members that may have hung until they were killed, typically by a deployment. A hung member
// keeps sending heartbeats, so the broker logs it like a crash.
func (c *classifier) noteHangs(all []Fault) {
	if len(c.clients) > 0 {
		return
	}
	rolloutLasts := 2 * kafka.DefaultSession
	if hidesWaits := !slices.ContainsFunc(c.clues, ofKind(logs.Preparing)); hidesWaits {
		rolloutLasts += kafka.DefaultPollInterval
	}
	for i := range all {
		f := &all[i]
		mayHaveExited := slices.ContainsFunc(f.Kinds, isExit)
		plain := (f.Detail == NoDetail || f.Detail == DetailStays) && !f.UsesConsumerProtocol() && !c.static(f.Member)
		committedUntilSilent := f.Inferred && f.Symptom == SymptomExpired
		survived := f.Symptom == SymptomExpired && f.rejoinedAtOnce()
		if !f.evicted() || !mayHaveExited || !plain || committedUntilSilent || survived {
			continue
		}
		othersLeft := slices.ContainsFunc(all, func(o Fault) bool {
			return o.Symptom == SymptomLeft && o.Kinds[0] == FaultDeployment && o.At <= f.At && elapsed(o.At, f.At) < rolloutLasts
		})
		waited := f.subject() + " expired after a rebalance had waited " + roughly(f.blocked) + " for it."
		switch undecided := len(f.Kinds) > 1 && !slices.Contains(f.Kinds, FaultSlow); {
		case f.Symptom == SymptomNotRejoined: // it was still sending heartbeats, unless its session timeout is the longer one
			if undecided && f.Kinds[0] == FaultRestart { // its successor had joined, which stays the likeliest explanation
				f.Also = append([]FaultKind{FaultSlow}, f.Also...)
			} else if undecided {
				f.Kinds, f.Also = []FaultKind{FaultSlow, f.Kinds[0], f.Kinds[1]}, slices.Concat(f.Kinds[2:], f.Also)
			}
		case c.outlastedSession(f, all):
			f.Detail, f.Also, f.Handler, f.Evidence = faultdetail.Hung, nil, false, waited
			f.conclude("Other sessions expired after a shorter wait, so it was probably hung or busy before it stopped.", FaultSlow, FaultRestart)
		case f.Kinds[0] == FaultRestart && f.blocked > 2*kafka.DefaultSession && c.replacedLate(f):
			f.Detail, f.Also, f.Handler, f.Evidence = faultdetail.Hung, nil, false, waited
			f.conclude("Unless its session timeout is that long, it was hung or busy before it stopped.", FaultSlow, FaultRestart)
		case undecided && (othersLeft || f.blocked > kafka.DefaultSession+slowJoin):
			f.Also = append([]FaultKind{FaultSlow}, f.Also...)
		}
	}
}

// rejoinedAtOnce reports whether a member's client ID returned too soon after its eviction for a restart, so it was not killed.
func (f *Fault) rejoinedAtOnce() bool {
	return f.Successor != "" && ClientOf(f.Successor) == f.Client && f.Until >= f.At && elapsed(f.At, f.Until) < time.Second
}

// outlastedSession reports whether a member blocked a rebalance for clearly longer than another member's session lasted. The end
// of a join phase restarts all sessions, and a member that has rejoined does not expire during the wait.
func (c *classifier) outlastedSession(f *Fault, all []Fault) bool {
	return slices.ContainsFunc(all, func(o Fault) bool {
		silent := elapsed(o.Since, o.At)
		return o.Symptom == SymptomExpired && silent > 0 && silent+max(slowJoin, c.rejoin) < f.blocked
	})
}

// replacedLate reports whether a member's successor joined more than a default session after the wait began.
func (c *classifier) replacedLate(f *Fault) bool {
	joined, replaced := c.added[f.Successor]
	return replaced && elapsed(f.At.Add(-f.blocked), c.clues[joined].at) > kafka.DefaultSession
}
