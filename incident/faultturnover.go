package incident

import (
	"fmt"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/sim/wire"
)

// graceAndSession is the longest usual time from SIGTERM to the expiry of a member that does not leave.
const graceAndSession = 2 * usualGroupSession

// noteTurnovers explains the expiries during which the whole group was replaced. It needs no client IDs, so it also works for
// the consumer protocol. Some of the members may have left in time.
func (c *classifier) noteTurnovers(all []Fault, changes []change, members int) {
	joined := map[wire.MemberID]logs.Instant{}
	for member, i := range c.added {
		if !c.clues[i].startsGroup() { // that member replaces nobody
			joined[member] = c.clues[i].at
		}
	}
	static := false
	for _, e := range changes {
		if static = static || e.name != ""; e.kind == logs.ConsumerJoined {
			joined[e.member] = e.at
		}
	}
	// Records do not tell a leave from an eviction.
	if inferred := slices.ContainsFunc(all, func(f Fault) bool { return f.Inferred }); static || inferred {
		return
	}
	if members < 0 { // the log does not show the size, and a few crashes in a large group are no deployment
		members = fewestInTurn
	}
	departed := func(f *Fault) bool { return f.evicted() || f.Symptom == SymptomLeft }
	for _, steps := range inSeries(all, departed) {
		expiries := slices.DeleteFunc(slices.Clone(steps), func(f *Fault) bool { return !c.mayHaveBeenKilled(f) && !c.mayBeThread(f) })
		if len(expiries) == 0 || len(steps) < members {
			continue
		}
		someKilled := len(expiries) >= 2 && slices.ContainsFunc(expiries, c.mayHaveBeenKilled)
		if joins := replacements(steps, joined); someKilled && inTurn(steps, joins) || c.amongShutdowns(steps, joins) {
			concludeTurnover(expiries, len(steps))
			concludeShutdowns(steps, expiries[len(expiries)-1].At)
		}
	}
}

// amongShutdowns reports whether some members expired for good while the others shut down, and all were replaced. Those shutdowns
// show a deployment whatever its pace.
func (c *classifier) amongShutdowns(steps []*Fault, joins []logs.Instant) bool {
	shutDown := func(f *Fault) bool { return f.Symptom == SymptomLeft && f.Kinds[0] == FaultDeployment }
	unexplained := func(f *Fault) bool {
		if f.Symptom == SymptomLeft {
			return !slices.Contains(f.Kinds, FaultDeployment)
		}
		returned := f.Successor != "" && !f.UsesConsumerProtocol() // under that protocol, a successor is a guess
		return returned || !c.mayHaveBeenKilled(f)
	}
	return len(joins) == len(steps) && slices.ContainsFunc(steps, shutDown) && !slices.ContainsFunc(steps, unexplained)
}

func concludeTurnover(expiries []*Fault, replaced int) {
	explained := !slices.ContainsFunc(expiries, func(f *Fault) bool { return f.Detail == NoDetail })
	for _, f := range expiries {
		if f.Detail == faultdetail.Hung {
			f.Evidence += " Perhaps a deployment killed it."
		} else if !explained {
			if f.UsesConsumerProtocol() { // its successor was a guess, and a new pod can start before the old one stops
				f.Successor, f.Until = "", logs.NoTime
			}
			f.Evidence = fmt.Sprintf("%d members were replaced in turn, and %d expired without LeaveGroup.", replaced, len(expiries))
			why := "Probably a deployment ended them before they closed."
			if len(expiries) == 1 {
				why = "Probably a deployment ended it before it closed."
			}
			if f.behaviour().StaysOnClose {
				why = "It was probably a deployment: Streams does not leave on close."
			}
			also := []FaultKind{FaultCrash, FaultNetwork, FaultPause}
			if len(expiries) == 1 && !f.UsesConsumerProtocol() { // only one pod was slow to close, so it may have hung
				also = slices.Insert(also, 0, FaultSlow)
			}
			f.conclude(why+" OOM kills and failed liveness probes look alike.", FaultRestart)
			f.Detail, f.Handler, f.Also = DetailStays, false, also
		}
	}
}

// concludeShutdowns decides the leaves without a reason before the last expiry. The stale members explain why a rebalance was
// waiting then, unless it had waited for longer than a grace period and a session.
func concludeShutdowns(steps []*Fault, lastExpiry logs.Instant) {
	for _, f := range steps {
		undecided := f.Symptom == SymptomLeft && f.Detail == NoDetail && slices.Contains(f.Kinds, FaultSlow)
		if undecided && elapsed(lastExpiry, f.At) < prompt && f.blocked < graceAndSession {
			f.Evidence, f.Also = f.subject()+" left the group.", []FaultKind{FaultSlow}
			f.conclude("The other members were replaced too.", FaultDeployment)
		}
	}
}

func (c *classifier) mayHaveBeenKilled(f *Fault) bool {
	plain := f.Detail == NoDetail || f.Detail == DetailStays
	return f.Detail == faultdetail.Hung || plain && (c.mayHaveStoppedSilently(f) || c.mayHaveRestartedSlowly(f))
}

// mayBeThread reports whether only a simultaneous expiry points to the network. The threads of one process expire together too.
func (c *classifier) mayBeThread(f *Fault) bool {
	together := f.Symptom == SymptomExpired && slices.Equal(f.Kinds, []FaultKind{FaultNetwork, FaultPause, FaultRestart})
	return together && f.Detail == NoDetail && c.logOf[f.Member] == nil && !c.static(f.Member)
}

// replacements returns when new members joined around some departures, in order. It returns nil if a new member departed too.
func replacements(steps []*Fault, joined map[wire.MemberID]logs.Instant) (joins []logs.Instant) {
	// A new pod can join when the old one gets SIGTERM.
	from, to := steps[0].At.Add(-graceAndSession), steps[len(steps)-1].At.Add(restartWithin)
	for _, f := range steps {
		if at, logged := joined[f.Member]; logged && at > from {
			return nil
		}
	}
	for _, at := range joined {
		if at > from && at < to {
			joins = append(joins, at)
		}
	}
	slices.Sort(joins)
	return joins
}

// inTurn reports whether each departure has a replacement, with the timing of a deployment.
func inTurn(steps []*Fault, joins []logs.Instant) bool {
	if len(joins) != len(steps) {
		return false
	}
	evictions := slices.DeleteFunc(slices.Clone(steps), func(f *Fault) bool { return !f.evicted() })
	for i, f := range evictions {
		if joins[i] >= f.At { // that may be the same process, after a pause
			return false
		}
	}
	// A shared fault takes its members within one period of a liveness probe and one heartbeat interval.
	const together = 15 * time.Second
	last := len(steps) - 1
	spread := elapsed(steps[0].At, steps[last].At) > together
	if steps[0].UsesConsumerProtocol() {
		startedAhead := elapsed(joins[0], steps[0].At) > usualGroupSession
		return spread || startedAhead
	}
	return spread && elapsed(joins[0], joins[last]) > together // the end of a join phase renews sessions, which spreads expiries
}
