package incident

import (
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
)

// The rules in this file recognise long batches by their timing, where a broker logs no poll timeout.

// commonSessions are the default session timeouts of the libraries, and other frequent values.
var commonSessions = []time.Duration{10 * time.Second, 20 * time.Second, 30 * time.Second, kafka.DefaultSession, time.Minute}

// noteSlowHandlers points to the first batch if members fall silent as soon as they get their partitions. A pause or a network
// fault would not follow the assignments. One such expiry is no evidence, because a process can die during a rebalance.
func (c *classifier) noteSlowHandlers(all []Fault, rebalances []round) {
	var silent []*Fault
	expiries := 0
	for i := range all {
		if f := &all[i]; c.mayBeInHandler(f) {
			if expiries++; firstSession(f, 0) > 0 {
				silent = append(silent, f)
			}
		}
	}
	if 4*len(silent) < 3*expiries { // a recurring fault can fall into step with the rebalances for a while
		return
	}
	recurs := func(f *Fault) bool {
		return slices.ContainsFunc(silent, func(o *Fault) bool { return o.Member == f.Successor && firstSession(o, 0) == firstSession(f, 0) })
	}
	allMembers := func(f *Fault) bool {
		n := len(slices.DeleteFunc(slices.Clone(silent), func(o *Fault) bool { return o.Since != f.Since }))
		return n > 1 && slices.ContainsFunc(rebalances, func(r round) bool { return r.Prepared == f.Since && r.Members == n })
	}
	first := slices.IndexFunc(silent, func(f *Fault) bool { return recurs(f) || allMembers(f) })
	if first < 0 {
		return
	}
	session, exit := firstSession(silent[first], 0), FaultCrash
	silent = slices.DeleteFunc(silent, func(f *Fault) bool { return firstSession(f, 0) != session })
	if slices.ContainsFunc(silent, func(f *Fault) bool { return f.Successor != "" }) {
		exit = FaultRestart
	}
	kinds := []FaultKind{FaultSlow, exit, FaultNetwork}
	// A handler returns at some point, and 45s is the default of librdkafka, which keeps sending heartbeats during a batch.
	if exit == FaultCrash || session == kafka.DefaultSession {
		kinds = []FaultKind{exit, FaultSlow, FaultNetwork}
	}
	for _, f := range silent {
		f.Detail, f.Also, f.Handler, f.Evidence = faultdetail.Handler, []FaultKind{FaultPause}, false, f.evictedBy()
		f.conclude("Members expired "+roughly(session)+" after their assignment, so they probably stopped in their first batch or a callback.", kinds...)
	}
}

// mayBeInHandler reports whether only a broker logged an expiry, and a slow handler can have stopped the member's heartbeats.
func (c *classifier) mayBeInHandler(f *Fault) bool {
	replacedEarly := f.Successor != "" && f.Until < f.At
	plain := f.Symptom == SymptomExpired && f.Detail == NoDetail && len(f.Kinds) > 1 && f.Member != "" && !f.Inferred
	return plain && !replacedEarly && len(c.clients) == 0 && !f.UsesConsumerProtocol() &&
		(c.unknownLibrary(f) || f.behaviour().HandlerHeartbeats)
}

// firstSession returns the common session timeout after which a member expired if its heartbeats stopped at a given time after
// its assignment, or 0. The last one can precede that time by a heartbeat interval.
func firstSession(f *Fault, stopped time.Duration) time.Duration {
	if f.Since == logs.NoTime || f.At == logs.NoTime {
		return 0
	}
	for _, session := range commonSessions {
		if late := elapsed(f.Since, f.At) - stopped - session; late >= -min(stopped, LateJoin) && late < time.Second {
			return session
		}
	}
	return 0
}

// noteOverruns points to poll timeouts if static members keep taking new member IDs. After its poll timeout, a static member
// does so when its batch ends, and the broker logs that like a restart. A batch that outlasts the session too ends in an eviction.
func (c *classifier) noteOverruns(all []Fault) {
	var replaced []*Fault
	last, gaps, timed := map[string]logs.Instant{}, 0, 0
	for i := range all {
		f := &all[i]
		if f.Symptom != SymptomReplaced || f.Detail != NoDetail || len(f.Kinds) < 2 || f.At == logs.NoTime || len(c.clients) > 0 {
			continue
		}
		if at, again := last[f.Client]; again && elapsed(at, f.At) < 3*kafka.DefaultPollInterval {
			gaps++
			if late := elapsed(at, f.At) - kafka.DefaultPollInterval; late > 0 && late < kafka.DefaultSession+slowJoin {
				timed++
			}
		}
		last[f.Client], replaced = f.At, append(replaced, f)
	}
	if gaps < 2*len(last) { // a deployment and its rollback
		return
	}
	for _, f := range replaced {
		if 2*timed > gaps {
			f.Evidence = f.subject() + " rejoined with the same group.instance.id."
			others := slices.DeleteFunc(slices.Clone(f.Kinds), func(k FaultKind) bool { return k == FaultSlow })
			f.conclude("That recurs after a little more than the default max.poll.interval.ms, as a poll timeout would.",
				append([]FaultKind{FaultSlow}, others[:min(2, len(others))]...)...)
		} else if slices.Equal(f.Kinds, []FaultKind{FaultDeployment, FaultRestart}) {
			f.Evidence = f.subject() + " rejoined with the same group.instance.id."
			f.conclude("Several instances keep doing so, as after restarts or poll timeouts.",
				FaultDeployment, FaultRestart, FaultSlow)
		} else if !slices.Contains(f.Kinds, FaultSlow) {
			f.Also = append(f.Also, FaultSlow)
		}
	}
}

// noteLateExpiries points to poll timeouts if static members keep expiring a poll interval and a session after their assignment.
// One such expiry can be chance.
func (c *classifier) noteLateExpiries(all []Fault) {
	session := func(f *Fault) time.Duration { return firstSession(f, kafka.DefaultPollInterval) }
	var late []*Fault
	for i := range all {
		f := &all[i]
		undecided := f.Symptom == SymptomExpired && len(f.Kinds) > 1 && (f.Detail == NoDetail || f.Detail == DetailRetired)
		mayBeSlow := slices.Contains(f.Also, FaultSlow) || f.Successor == ""
		if undecided && mayBeSlow && len(c.clients) == 0 && session(f) > 0 && c.static(f.Member) {
			late = append(late, f)
		}
	}
	for _, f := range late {
		recurs := func(o *Fault) bool { return o.Client == f.Client && o.Since != f.Since && session(o) == session(f) }
		if slices.ContainsFunc(late, recurs) {
			f.Detail, f.Evidence, f.Also = NoDetail, f.evictedBy(), []FaultKind{FaultPause}
			f.conclude("That recurs five minutes and one session after its assignment, as a poll timeout would.",
				FaultSlow, FaultRestart, FaultNetwork)
		}
	}
}
