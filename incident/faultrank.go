package incident

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/stable"
)

// GroupFaults merges faults with the same symptom and candidates, and ranks them by the consumption that they cost. Faults
// that cost about nothing follow in the order of their symptoms.
func GroupFaults(faults []Fault) [][]Fault {
	var groups [][]Fault
	for _, f := range faults {
		i := slices.IndexFunc(groups, func(g []Fault) bool {
			return g[0].Symptom == f.Symptom && g[0].Outage == f.Outage && g[0].Detail == f.Detail && slices.Equal(g[0].Kinds, f.Kinds)
		})
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], f)
	}
	cost := func(same []Fault) float64 {
		sum := Harm(same)
		for i := range same {
			sum += same[i].emptied.Seconds()
		}
		return sum
	}
	stable.Sort(groups, func(a, b []Fault) int {
		return cmp.Or(cmp.Compare(cost(b), cost(a)), cmp.Compare(a[0].Symptom, b[0].Symptom), cmp.Compare(len(b), len(a)))
	})
	if i := slices.IndexFunc(groups, func(g []Fault) bool { return g[0].Detail == faultdetail.Hung }); i > 0 && mayFollow(groups[0], &groups[i][0]) {
		return slices.Concat(groups[i:i+1], groups[:i], groups[i+1:])
	}
	return groups
}

// mayFollow reports whether a hang can explain why members stopped without leaving soon afterwards. While it blocks a
// rebalance, their LeaveGroup waits behind their JoinGroup.
func mayFollow(stops []Fault, hang *Fault) bool {
	first := &stops[0]
	return first.Symptom == SymptomExpired && first.Kinds[0] == FaultRestart && first.At > hang.At && elapsed(hang.At, first.At) < rolloutStep
}

// Harm estimates the consumer-seconds that faults cost. It is negative for waits that a healthy group can have too, and
// infinite if a consumer stays down.
func Harm(faults []Fault) float64 {
	if !slices.ContainsFunc(faults, func(f Fault) bool { return !f.ordinaryWait() }) {
		return -1
	}
	sum, waitBegan, counted := 0.0, logs.NoTime, time.Duration(0)
	for i := range faults {
		f := &faults[i]
		own, blocked := time.Duration(0), f.blocked
		switch f.Symptom {
		case SymptomFenced:
			return math.Inf(1) // the consumer stays down until its configuration changes
		case SymptomPollTimeout:
			own = f.idle(f.patience())
		case SymptomExpired, SymptomNotRejoined, SymptomRemoved:
			own = f.idle(cmp.Or(f.Timeout, f.behaviour().DefaultSession()))
			if slices.Equal(f.Kinds, []FaultKind{FaultSlow}) { // the session of a static member expires after its poll timeout
				own = f.idle(f.patience() + f.Timeout)
			}
		case SymptomLeft:
			if f.Kinds[0] == FaultSlow && len(faults) >= leastLoop { // a loop of poll timeouts whose reason the client does not give
				own = f.idle(f.patience())
			}
		case SymptomLateJoin:
			if !f.Peer && !f.ordinaryWait() { // the late member's own fault has the cost
				own = elapsed(f.At, f.Until)
				blocked = own
			}
		}
		if blocked < slowJoin {
			blocked = 0
		}
		sum += (max(own, blocked) - blocked).Seconds()
		if began := f.At.Add(-f.blocked); blocked > 0 {
			if f.At != logs.NoTime && elapsed(waitBegan, began).Abs() >= BrokerLag { // one wait can end with several removals
				counted = 0
			}
			sum += float64(1+f.others) * max(0, blocked-counted).Seconds()
			waitBegan, counted = began, max(counted, blocked)
		}
	}
	return sum
}

// sizeDuringWait returns the size of a group while it waited for the member of a fault, or 0. Of the generations before and
// after the wait it takes the smaller, because either can count stale members.
func sizeDuringWait(rounds []round, f *Fault) int {
	if f.blocked == 0 && f.Symptom != SymptomLateJoin {
		return 0
	}
	i := sort.Search(len(rounds), func(i int) bool { return rounds[i].At > f.At }) - 1
	if i < 1 {
		return 0
	}
	size := min(rounds[i-1].Members, rounds[i].Members)
	if f.Detail != DetailRenamed {
		return size
	}
	// In a deployment with new instance IDs, only the generation before it has no stale member.
	inDeployment := func(n int) bool {
		return !rounds[n].IsStartup() && elapsed(rounds[n].Until, rounds[n+1].At) < rolloutStep
	}
	for n := i - 1; n > 0 && inDeployment(n); n-- {
		if before := rounds[n-1].Members; before > 0 {
			size = min(size, before)
		}
	}
	return size
}

// emptyAfter returns for how long a group had no members after the rebalance in which a session expired. It returns 0 if they
// returned soon, or never.
func emptyAfter(rounds []round, f *Fault) time.Duration {
	i := sort.Search(len(rounds), func(i int) bool { return rounds[i].At > f.At })
	if f.Symptom != SymptomExpired || i == 0 || i == len(rounds) || !rounds[i].IsStartup() {
		return 0
	}
	emptied := rounds[i-1].Until
	if gap := elapsed(emptied, rounds[i].At); gap > DefaultStuckAfter && elapsed(emptied, f.At) < BrokerLag {
		return gap
	}
	return 0
}

// idle estimates how long a member consumed nothing before a timeout removed it.
func (f *Fault) idle(timeout time.Duration) time.Duration {
	if healthy := elapsed(f.Since, f.At); healthy > 0 {
		timeout = min(timeout, healthy)
	}
	return max(timeout, f.For)
}

// ordinaryWait reports whether a long heartbeat interval or fetch explains a join phase as well as a fault does.
func (f *Fault) ordinaryWait() bool {
	return f.Symptom == SymptomLateJoin && len(f.Kinds) > 1 && f.At != logs.NoTime && f.Until != logs.NoTime &&
		elapsed(f.At, f.Until) < max(slowJoin, f.usual)
}
