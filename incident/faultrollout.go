package incident

import (
	"fmt"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/sim/wire"
)

// A restart that outlasts the session looks like a pause, but pauses seldom take this many members in turn at a steady pace.
const fewestInTurn = 4

// usualStep is the longest usual time between two restarts of a deployment.
const usualStep = 2 * time.Minute

// inSeries returns the faults that match, split wherever more than a step of a deployment passes between two.
func inSeries(all []Fault, matches func(*Fault) bool) (list [][]*Fault) {
	last := logs.NoTime
	for i := range all {
		f := &all[i]
		if f.At == logs.NoTime || !matches(f) {
			continue
		}
		if list == nil || elapsed(last, f.At) > rolloutStep {
			list = append(list, nil)
		}
		list[len(list)-1], last = append(list[len(list)-1], f), f.At
	}
	return list
}

// repeatsClient reports whether one consumer has several of some faults. Consumers that all share a client ID cannot be told apart.
func repeatsClient(faults []*Fault) bool {
	clients := countClients(faults)
	return clients > 1 && clients < len(faults)
}

func countClients(faults []*Fault) int {
	clients := map[string]bool{}
	for _, f := range faults {
		clients[f.Client] = true
	}
	return len(clients)
}

// noteRollouts decides the faults that form a rolling deployment: leaves without a reason, which only Java and franz-go
// give, evictions of members that stop without LeaveGroup, and those of static members whose restart outlasts their session.
func (c *classifier) noteRollouts(members int) {
	// Two members of three may also have had a poll timeout each.
	areMost := func(n int) bool { return n >= max(2, min(3, members)) && 2*n > members }
	isRollout := func(steps []*Fault, restart, delay time.Duration) bool {
		mayBeUnrelated := members <= 0 && len(steps) == 2 && elapsed(steps[0].At, steps[1].At) > usualStep
		return areMost(len(steps)) && !mayBeUnrelated && c.replacedInTurn(steps, restart, delay)
	}
	for _, leaves := range inSeries(c.faults, func(f *Fault) bool { return f.Symptom == SymptomLeft }) {
		timely := slices.DeleteFunc(slices.Clone(leaves), func(f *Fault) bool { return f.blocked >= max(slowJoin, c.rejoin) })
		if mostlyStalled := 2*len(timely) < len(leaves); mostlyStalled || mostLeftAtOnce(leaves) || !isRollout(leaves, restartWithin, 0) {
			continue
		}
		if c.firstLeftAlone(timely) {
			timely = timely[1:]
		}
		for _, f := range timely {
			undecided := slices.Contains(f.Kinds, FaultSlow) || slices.Equal(f.Kinds, []FaultKind{FaultCoordinator, FaultDeployment})
			if undecided {
				f.Evidence = f.subject() + " left the group."
				f.conclude("The members were replaced one after another, once each.", FaultDeployment)
				f.Also = []FaultKind{FaultSlow}
			}
		}
	}
	for _, steps := range c.surges(members) {
		if isRollout(steps, restartWithin, usualGroupSession) {
			for _, f := range steps {
				f.Successor, f.Until, f.Kinds = "", logs.NoTime, []FaultKind{FaultCrash}
			}
		}
	}
	for _, stops := range inSeries(c.faults, c.mayHaveStoppedSilently) {
		// Otherwise all client IDs returned, which already shows the restarts.
		renamed := slices.ContainsFunc(stops, func(f *Fault) bool { return f.Successor == "" })
		if !renamed || !isRollout(stops, restartWithin, usualGroupSession) {
			continue
		}
		// A Streams thread has a shutdown as its likeliest cause anyway. Only a steady series speaks against crashes.
		if stops[0].Kinds[0] == FaultDeployment && !processesInTurn(stops) {
			continue
		}
		for _, f := range stops {
			f.Evidence = fmt.Sprintf("%d members expired one after another while as many new ones joined.", len(stops))
			f.conclude("This looks like a deployment whose consumers stop without LeaveGroup.", FaultRestart)
			f.Detail, f.Handler, f.Also = DetailStays, false, []FaultKind{FaultCrash, FaultNetwork, FaultPause}
		}
	}
	// If a restart takes about as long as the session, some replacements join before the eviction, and others after it.
	returned := func(f *Fault) bool {
		return c.mayHaveRestartedSlowly(f) || c.mayHaveStoppedSilently(f) && f.Successor != "" && len(f.Kinds) > 1
	}
	for _, absences := range inSeries(c.faults, returned) {
		early := !slices.ContainsFunc(absences, c.mayHaveRestartedSlowly)
		var delay time.Duration
		if early {
			delay = usualGroupSession
		}
		if len(absences) < max(fewestInTurn, members) || !isRollout(absences, restartWithin, delay) || !atSteadyPace(absences) ||
			repeatsClient(absences) {
			continue
		}
		for _, f := range absences {
			f.Evidence = fmt.Sprintf("All %d members expired and returned one after another, once each.", len(absences))
			f.conclude("This looks like a deployment whose consumers stop without LeaveGroup.", FaultRestart, FaultPause, FaultNetwork)
			if early { // a paused process does not return before its eviction
				f.Kinds, f.Also, f.Detail = []FaultKind{FaultRestart}, []FaultKind{FaultNetwork}, DetailStays
			}
		}
	}
	for _, restarts := range inSeries(c.faults, c.mayBeStaticRestart) {
		// A member that returns within its session takes its old place, so only the others join as new members.
		expiries := slices.DeleteFunc(slices.Clone(restarts), func(f *Fault) bool { return f.Symptom != SymptomExpired })
		faultBesideRollout := len(expiries) < len(restarts) && (len(expiries) < 2 || repeatsClient(restarts) || mostLeftAtOnce(expiries))
		if !areMost(countClients(restarts)) || faultBesideRollout || !c.replacedInTurn(expiries, rolloutStep, 0) {
			continue
		}
		for _, f := range expiries {
			f.Evidence = "Static members expired and returned one after another, as in a rolling deployment."
			f.conclude("They send no LeaveGroup, so a restart that outlasts the session timeout evicts them.", FaultDeployment, FaultRestart)
			if f.Also = nil; !c.reasoned { // a join reason would show that the process survived
				f.Also = []FaultKind{FaultPause}
			}
		}
	}
}

// noteScaleIn puts a shutdown first for members that left together and for good, if they were the last ones to be added.
// Kubernetes scales down five minutes after the load falls, which is also the default poll interval.
func (c *classifier) noteScaleIn() {
	mayBeHung := func(f *Fault) bool {
		return f.Symptom == SymptomLeft && f.Successor == "" && slices.Equal(f.Kinds, []FaultKind{FaultSlow, FaultDeployment})
	}
	for _, leaves := range inSeries(c.faults, mayBeHung) {
		together := len(leaves) > 1 && elapsed(leaves[0].At, leaves[len(leaves)-1].At) < prompt
		if !together || leaves[0].blocked >= slowJoin || !c.wereAddedLast(leaves) {
			continue
		}
		for _, f := range leaves {
			f.Evidence = f.subject() + " left the group without giving a reason."
			f.conclude("The newest members left together, as in a scale-down.", FaultDeployment, FaultSlow)
		}
	}
}

// wereAddedLast reports whether some faults are of exactly those client IDs that joined a running group last.
func (c *classifier) wereAddedLast(faults []*Fault) bool {
	earliest := len(c.clues)
	for _, f := range faults {
		joins := c.newcomers[f.Client]
		if len(joins) == 0 {
			return false
		}
		earliest = min(earliest, joins[0])
	}
	newer := 0
	for _, joins := range c.newcomers {
		if joins[0] >= earliest && c.clues[joins[0]].at < faults[0].At {
			newer++
		}
	}
	return newer == len(faults) && newer < len(c.newcomers) && slices.ContainsFunc(c.clues[:earliest], ofKind(logs.Completing))
}

// noteMigrated decides the leave of a classic member whose place a new member of the consumer protocol took. Only a restart
// changes the protocol.
func noteMigrated(all []Fault, changes []change) {
	var joins []logs.Instant
	seen := map[wire.MemberID]bool{}
	for _, e := range changes {
		if e.kind == logs.ConsumerJoined && !e.classic && !seen[e.member] && e.at != logs.NoTime {
			joins = append(joins, e.at)
		}
		seen[e.member] = true
	}
	for i := range all {
		f := &all[i]
		undecided := f.Symptom == SymptomLeft && f.Successor == "" && slices.Equal(f.Kinds, []FaultKind{FaultDeployment, FaultSlow})
		if !undecided || f.UsesConsumerProtocol() || f.At == logs.NoTime {
			continue
		}
		if j := slices.IndexFunc(joins, func(at logs.Instant) bool { return elapsed(f.At, at).Abs() < restartWithin }); j >= 0 {
			f.Evidence, f.Also, joins = f.subject()+" left the group.", []FaultKind{FaultSlow}, joins[j+1:]
			f.conclude("A new member of the consumer protocol took its place, as in a migration.", FaultDeployment)
		}
	}
}

// noteSharedRestarts doubts a deployment if most static members took a new member ID at one moment.
func (c *classifier) noteSharedRestarts(members int) {
	mayBeDeployed := func(f *Fault) bool {
		return f.Symptom == SymptomReplaced && slices.Equal(f.Kinds, []FaultKind{FaultDeployment, FaultRestart})
	}
	for _, replaced := range inSeries(c.faults, mayBeDeployed) {
		if members <= 0 || 2*len(replaced) <= members || !mostLeftAtOnce(replaced) {
			continue
		}
		for _, f := range replaced {
			f.Evidence = f.subject() + " rejoined with the same group.instance.id."
			f.conclude("Most instances did so at once, so check what they share: a process, a node or a probed dependency.",
				FaultRestart, FaultSlow, FaultDeployment)
		}
	}
}

// mostLeftAtOnce reports whether most of some leaves came at one moment, as poll timeouts do after a shared stall. The threads
// of one process also leave together, but a rolling deployment has several such steps.
func mostLeftAtOnce(leaves []*Fault) bool {
	const fewest = 3
	most := max(fewest, 2*len(leaves)/3+1)
	for i := most - 1; i < len(leaves); i++ {
		if elapsed(leaves[i-most+1].At, leaves[i].At) < prompt {
			return true
		}
	}
	return false
}

// firstLeftAlone reports whether the first leave came long before a rollout, and no member joined in its place as a canary
// would. A hung consumer is a common reason to restart a deployment.
func (c *classifier) firstLeftAlone(leaves []*Fault) bool {
	const fewest, ahead = 3, 2 * time.Minute
	if len(leaves) < fewest {
		return false
	}
	lead, rest := elapsed(leaves[0].At, leaves[1].At), elapsed(leaves[1].At, leaves[len(leaves)-1].At)
	for _, i := range c.added {
		if elapsed(leaves[0].At, c.clues[i].at).Abs() < lead/2 {
			return false
		}
	}
	return lead > max(ahead, 2*rest)
}

// surges returns the steady series of expiries in which only the last member seems not to return. If a deployment starts each
// new pod a step ahead and all share a client ID, the next pod looks like the return of the one before.
func (c *classifier) surges(members int) [][]*Fault {
	const fewest = 3
	expired := func(f *Fault) bool { return c.mayHaveRestartedSlowly(f) || c.mayHaveStoppedSilently(f) }
	return slices.DeleteFunc(inSeries(c.faults, expired), func(steps []*Fault) bool {
		last := len(steps) - 1
		stayedAway := func(f *Fault) bool { return !c.mayHaveRestartedSlowly(f) }
		ownIDs := !slices.ContainsFunc(steps[:last], func(f *Fault) bool { return f.Client == steps[last].Client })
		return len(steps) < max(fewest, members) || ownIDs || slices.IndexFunc(steps, stayedAway) != last || !atSteadyPace(steps)
	})
}

// mayHaveStoppedSilently reports whether a dynamic member expired whose process probably exited, and no client log shows why.
func (c *classifier) mayHaveStoppedSilently(f *Fault) bool {
	exited := f.Kinds[0] == FaultCrash || f.Kinds[0] == FaultRestart || f.Kinds[0] == FaultDeployment && f.Detail == DetailStays
	return f.Symptom == SymptomExpired && exited && c.logOf[f.Member] == nil && !c.static(f.Member)
}

// mayHaveRestartedSlowly reports whether a dynamic member returned after its expiry, and nothing shows that its process survived.
func (c *classifier) mayHaveRestartedSlowly(f *Fault) bool {
	undecided := slices.Equal(f.Kinds, []FaultKind{FaultPause, FaultNetwork, FaultRestart})
	return f.Symptom == SymptomExpired && undecided && c.logOf[f.Member] == nil && !c.static(f.Member)
}

// atSteadyPace reports whether the members were away one at a time, and no step took twice as long as another.
func atSteadyPace(absences []*Fault) bool {
	var steps []time.Duration
	for i := 1; i < len(absences); i++ {
		if absences[i].At < absences[i-1].Until {
			return false
		}
		steps = append(steps, elapsed(absences[i-1].At, absences[i].At))
	}
	return slices.Max(steps) < 2*slices.Min(steps)
}

// mayBeStaticRestart reports whether a static member returned with a new member ID, and no client log shows why.
func (c *classifier) mayBeStaticRestart(f *Fault) bool {
	returned := f.Symptom == SymptomExpired && f.Successor != "" && elapsed(f.At, f.Until) < rolloutStep
	return (returned || f.Symptom == SymptomReplaced) && slices.Contains(f.Kinds, FaultRestart) &&
		c.logOf[f.Member] == nil && c.static(f.Member)
}

// replacedInTurn reports whether each of the members that left was replaced, and no replacement left too. Consumers that
// stop polling leave repeatedly, or all at once when a shared dependency hangs. delay is how long after a member's stop
// its fault is logged.
func (c *classifier) replacedInTurn(leaves []*Fault, restart, delay time.Duration) bool {
	first, last := leaves[0].At.Add(-delay), leaves[len(leaves)-1].At
	for _, f := range leaves {
		if i, ok := c.added[f.Member]; ok && c.clues[i].at > first {
			return false
		}
	}
	around, between := 0, 0
	for _, i := range c.added {
		at := c.clues[i].at
		if at > first.Add(-restart) && at < last.Add(restart) {
			around++
		}
		if at > first && at < last {
			between++
		}
	}
	return around >= len(leaves) && between > 0
}

// processesInTurn reports whether several processes expired at the pace of a rollout. The threads of one expire together.
func processesInTurn(stops []*Fault) bool {
	const together, fewest = 5 * time.Second, 3
	processes := slices.CompactFunc(slices.Clone(stops), func(a, b *Fault) bool { return elapsed(a.At, b.At).Abs() < together })
	took := elapsed(stops[0].At, stops[len(stops)-1].At)
	return len(processes) >= fewest && atSteadyPace(processes) && took <= time.Duration(len(processes)-1)*usualStep
}
