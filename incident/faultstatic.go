package incident

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/kafka"
	"simulate/sim/wire"
)

// noteRetired marks the evictions of static members whose instance ID never returns. If they were shut down, a longer
// session timeout only keeps their partitions idle for longer.
func noteRetired(all []Fault, joined map[string]logs.Instant) {
	if len(joined) == 0 {
		return
	}
	var firstRenamed *Fault
	for i := range all {
		f := &all[i]
		if f.Symptom != SymptomExpired || f.Successor != "" || f.Detail != NoDetail {
			continue
		}
		// In a slow rolling restart, the log may end before the last member returns.
		if slices.ContainsFunc(all, func(o Fault) bool {
			_, static := joined[o.Client]
			return static && o.Symptom == SymptomExpired && o.Successor != "" && elapsed(o.At, f.At).Abs() < rolloutStep
		}) {
			continue
		}
		_, static := joined[f.Client]
		before := 2*usualGroupSession + f.blocked
		if f.UsesConsumerProtocol() && f.Kinds[0] == FaultDeployment { // it left one session earlier
			before = max(before, f.For+usualGroupSession)
		}
		if firstRenamed != nil && elapsed(firstRenamed.At, f.At) < rolloutStep { // that eviction renewed the other sessions
			before += elapsed(firstRenamed.At, f.At)
		}
		renamed := newInstances(joined, f, before) > 0
		// A classic static member shuts down without a trace in the broker's log.
		untraced := f.Protocol == wire.ClassicProtocol && f.Kinds[0] == FaultCrash && len(f.Kinds) > 2
		switch stopped := slices.Contains(f.Kinds, FaultDeployment); {
		case renamed && untraced:
			f.Detail, f.Handler, f.Also = DetailRenamed, false, []FaultKind{FaultPause, FaultNetwork}
			f.conclude("New instance IDs joined, and static members send no LeaveGroup.", FaultDeployment, FaultCrash)
			firstRenamed = cmp.Or(firstRenamed, f)
		case renamed && stopped:
			f.Detail = DetailRenamed
			f.Evidence += " Its instance ID did not return, and new ones joined."
		case static && untraced:
			f.Detail, f.Also = DetailRetired, []FaultKind{FaultDeployment, FaultSlow} // a poll timeout stops its heartbeats
		case stopped:
			f.Detail = DetailRetired
			f.Evidence += " Its instance ID did not return in this log."
		}
	}
}

// noteScaleDown recognises several static members that were evicted for good and had the highest ordinals. A StatefulSet
// removes those first.
func (g *group) noteScaleDown(all []Fault) {
	var gone []*Fault
	var ordinals []int
	for i := range all {
		if f := &all[i]; f.Detail == DetailRetired && f.Kinds[0] == FaultCrash {
			gone, ordinals = append(gone, f), append(ordinals, ordinal(f.Client))
		}
	}
	if len(gone) < 2 || g.members <= 0 || elapsed(gone[0].At, gone[len(gone)-1].At) > time.Duration(len(gone))*usualGroupSession {
		return
	}
	// Ordinals count from 0 or 1. After a coordinator move, only the number of the remaining members is known.
	lowest := slices.Min(ordinals)
	highest := lowest >= g.members && slices.Max(ordinals) == lowest+len(gone)-1
	for id := range g.live {
		highest = highest && ordinal(ClientOf(id)) < lowest
	}
	if !highest {
		return
	}
	for _, f := range gone {
		f.Handler, f.Also = false, []FaultKind{FaultNetwork, FaultPause}
		f.Evidence = fmt.Sprintf("%d static members with high, consecutive ordinals expired and did not return.", len(gone))
		f.conclude("This looks like a scale-down of a StatefulSet.", FaultDeployment, FaultCrash)
	}
}

// ordinal returns the number after the last hyphen of an instance ID, or 0.
func ordinal(instance string) int {
	n, _ := strconv.Atoi(instance[strings.LastIndexByte(instance, '-')+1:])
	return n
}

// newInstances counts the instance IDs that are younger than that of a fault, and joined up to a time before it or soon after.
func newInstances(joined map[string]logs.Instant, f *Fault, before time.Duration) (n int) {
	own := joined[f.Client]
	for _, at := range joined {
		near := at != logs.NoTime && elapsed(at, f.At) < before && elapsed(f.At, at) < 2*usualGroupSession
		if near && (own == logs.NoTime || elapsed(own, at) > usualGroupSession) {
			n++
		}
	}
	return n
}

// noteRenamed finds a deployment that replaced several classic static members by as many new instance IDs. The old members
// stay until either timeout removes them, which can take a join phase and a sync phase.
func noteRenamed(all []Fault, joined map[string]logs.Instant) []Fault {
	longestStay := 2*kafka.DefaultPollInterval + usualGroupSession
	for i := range all {
		if all[i].ranOut() { // each such join phase renews the sessions of the old members
			longestStay += elapsed(all[i].At, all[i].Until) + kafka.DefaultPollInterval
		}
	}
	var retired []*Fault
	for i := range all {
		f := &all[i]
		_, static := joined[f.Client]
		undecided := len(f.Kinds) > 2 && slices.Contains(f.Kinds, FaultCrash)
		gone := f.evicted() && f.Successor == "" && !f.UsesConsumerProtocol()
		if static && undecided && gone && newInstances(joined, f, longestStay) > 1 {
			retired = append(retired, f)
		}
	}
	if len(retired) < 2 || replacementsOf(retired, joined, longestStay) < len(retired) {
		noteKept(all, joined)
		return all
	}
	for _, f := range retired {
		f.Detail, f.Handler, f.Also = DetailRenamed, false, []FaultKind{f.Kinds[0]}
		f.Evidence = fmt.Sprintf("%d static members were evicted for good, and new instance IDs joined.", len(retired))
		f.conclude("Static members send no LeaveGroup, so rebalances wait for them.", FaultDeployment)
	}
	// The rebalance timeout ends a join phase without removing static members, so that wait was for them too.
	waits := map[logs.Instant]bool{}
	for _, wait := range slices.Backward(all) {
		next := slices.IndexFunc(retired, func(f *Fault) bool { return f.Since == wait.Until })
		if wait.Symptom == SymptomLateJoin && wait.Member == "" && next >= 0 {
			if retired[next].Since, waits[wait.At] = wait.Since, true; wait.Since == logs.NoTime { // the log begins with the wait
				retired[next].Since = wait.At
			}
			retired[next].blocked += elapsed(wait.At, wait.Until)
		}
	}
	return slices.DeleteFunc(all, func(f Fault) bool { return f.Symptom == SymptomLateJoin && waits[f.At] })
}

// replacementsOf counts the new instance IDs from shortly before the first of some faults until the last. Those can span a
// deployment and its rollback.
func replacementsOf(retired []*Fault, joined map[string]logs.Instant, before time.Duration) int {
	first, last := retired[0], retired[len(retired)-1]
	return newInstances(joined, &Fault{Client: first.Client, At: last.At}, before+elapsed(first.At, last.At))
}

// ranOut reports whether a timeout seems to have ended a join phase without removing the missing member. Only a static
// member survives that.
func (f *Fault) ranOut() bool {
	took := elapsed(f.At, f.Until)
	return f.Symptom == SymptomLateJoin && f.Member == "" && took >= time.Minute && took%(30*time.Second) < simultaneous
}

// noteKept finds such a deployment while the old members are still in the group. If their session timeout exceeds the
// rebalance timeout, they block each join phase, and its end renews their sessions.
func noteKept(all []Fault, joined map[string]logs.Instant) {
	if len(joined) == 0 {
		return
	}
	renamed, first := false, slices.Min(slices.Collect(maps.Values(joined)))
	for i := range all {
		wait := &all[i]
		if !wait.ranOut() {
			continue
		}
		added, startupLogged := 0, first != logs.NoTime && elapsed(first, wait.At) > 2*usualGroupSession
		for _, at := range joined {
			afterStartup := !startupLogged || elapsed(first, at) > usualGroupSession
			if at != logs.NoTime && afterStartup && elapsed(at, wait.At) < 2*usualGroupSession {
				added++
			}
		}
		// A hung member expires one session timeout after its poll timeout, which is also the rebalance timeout.
		hung := slices.ContainsFunc(all, func(f Fault) bool {
			return f.evicted() && f.At >= wait.Until && elapsed(wait.Until, f.At) < 2*usualGroupSession
		})
		if renamed = renamed || added > 1 && !hung; renamed {
			wait.Detail = DetailRenamed
			wait.conclude("A timeout ended the wait without an eviction, so a static member was missing. New instance IDs had joined.",
				FaultDeployment, FaultSlow, FaultCrash)
		}
	}
}

// noteReplacedBefore adds slow processing to the candidates for a static member that was replaced and soon
// expired for good. After a poll timeout, it rejoins with a new member ID if its session is still valid, and expires otherwise.
func noteReplacedBefore(all []Fault) {
	replaced := map[string]logs.Instant{}
	for i := range all {
		f := &all[i]
		at, before := replaced[f.Client]
		switch {
		case len(f.Kinds) < 2:
		case f.Symptom == SymptomReplaced:
			replaced[f.Client] = f.At
		case f.Symptom != SymptomExpired, f.Successor != "", slices.Contains(f.Kinds, FaultSlow):
		case before && elapsed(at, f.At) < 2*kafka.DefaultPollInterval:
			f.Also = append(f.Also, FaultSlow)
		}
	}
}

// noteContestedExpiry doubts that an expired member survived, if two processes had just shared its instance ID. The one that
// rejoins may be the other.
func noteContestedExpiry(all []Fault) {
	for i := range all {
		f := &all[i]
		contested := func(o Fault) bool {
			return o.Symptom == SymptomFenced && o.Kinds[0] == FaultDuplicate && o.Client == f.Client && o.At <= f.At
		}
		if f.Symptom == SymptomExpired && f.Client != "" && f.Kinds[0] == FaultPause && slices.ContainsFunc(all, contested) {
			f.Evidence = f.subject() + " was evicted when its session expired."
			f.conclude("Two processes had its instance ID, so one of them may have been stopped.", FaultRestart, FaultPause, FaultNetwork)
		}
	}
}

// firstJoins returns when each instance ID joined, or NoTime if it was a member before the log.
func firstJoins(classic []clue, changes []change) map[string]logs.Instant {
	joined := map[string]logs.Instant{}
	note := func(e *clue, joins bool) {
		if _, known := joined[e.name]; !known && e.name != "" {
			if joined[e.name] = logs.NoTime; joins {
				joined[e.name] = e.at
			}
		}
	}
	for i := range classic {
		note(&classic[i], classic[i].joins() && !classic[i].startsGroup())
	}
	for i := range changes {
		note(&changes[i].clue, changes[i].kind == logs.ConsumerJoined && changes[i].other == "")
	}
	return joined
}
