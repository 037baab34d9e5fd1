package incident

import (
	"fmt"
	"slices"
	"time"

	"simulate/internal/faultdetail"
	"simulate/sim/wire"
)

// longestLoopStep is the longest time between two evictions in a crash loop. Kubernetes backs off for up to 5 minutes.
const longestLoopStep = 10 * time.Minute

// noteCrashLoops gives one explanation to the evictions of a consumer whose replacements are evicted in turn. Taken alone,
// each looks like a restart, a pause or a crash, depending on when the next process joined. A deployment replaces each
// member only once, even if all share a client ID.
func noteCrashLoops(all []Fault, failedWrites *outage) {
	open := map[wire.MemberID]*Fault{}
	for i := range all {
		if f := &all[i]; f.mayHaveExited() {
			open[f.Member] = f
		}
	}
	noteBackOff(all, open)
	var loops [][]*Fault
	for i := range all {
		var chain []*Fault
		for f := &all[i]; f != nil && open[f.Member] == f; f = open[f.Successor] {
			// Members that expire together show no loop of their own, but several consumers in a loop can stay in step.
			together := f.Kinds[0] == FaultNetwork && !isLoop(chain)
			if together || followsLoop(chain, f, failedWrites) || len(chain) > 0 && elapsed(chain[len(chain)-1].At, f.At) > longestLoopStep {
				break
			}
			chain = append(chain, f)
			delete(open, f.Member)
		}
		if !isLoop(chain) {
			continue
		}
		// Several stale members of one consumer can overlap, so the chain skips some.
		var loop []*Fault
		for j := i; j < len(all); j++ {
			f := &all[j]
			same := open[f.Member] == f && f.Client == chain[0].Client && f.Kinds[0] != FaultNetwork &&
				elapsed(chain[len(chain)-1].At, f.At) < usualGroupSession
			if same || slices.Contains(chain, f) {
				loop = append(loop, f)
				delete(open, f.Member)
			}
		}
		loops = append(loops, loop)
	}
	for _, loop := range loops {
		concludeLoop(loop, slices.ContainsFunc(loops, func(other []*Fault) bool { return other[0].Client != loop[0].Client }))
	}
}

// followsLoop reports whether a member expired because of failed writes, long after its crash loop had ended.
func followsLoop(chain []*Fault, f *Fault, failedWrites *outage) bool {
	if !isLoop(chain) {
		return false
	}
	last := chain[len(chain)-1]
	usualStep := elapsed(chain[0].At, last.At) / time.Duration(len(chain)-1)
	for o := failedWrites; o != nil && elapsed(last.At, f.At) > 2*usualStep; o = o.earlier {
		if o.isNear(f, f.At) {
			return true
		}
	}
	return false
}

// noteBackOff puts the restart first for a consumer whose absences grow as Kubernetes' CrashLoopBackOff does. open has the
// faults that can be exits, by member.
func noteBackOff(all []Fault, open map[wire.MemberID]*Fault) {
	returned := func(f *Fault) bool {
		return f != nil && f.Successor != "" && f.Successor != f.Member && slices.Contains(f.Kinds, FaultRestart)
	}
	seen := map[*Fault]bool{}
	for i := range all {
		var run []*Fault
		for f := open[all[i].Member]; returned(f) && !seen[f]; f = open[f.Successor] {
			if len(run) > 0 && elapsed(run[len(run)-1].At, f.At) > longestLoopStep {
				break
			}
			run, seen[f] = append(run, f), true
		}
		if !backsOff(run) {
			continue
		}
		for _, f := range run {
			others := slices.DeleteFunc(slices.Clone(f.Kinds), func(k FaultKind) bool { return k == FaultRestart })
			f.Kinds = slices.Insert(others, 0, FaultRestart)
		}
	}
}

// backsOff reports whether absences never get shorter, and three in a row fit a delay that doubles from 10s up to 5m.
func backsOff(run []*Fault) (fits bool) {
	const longest, tolerance = 5 * time.Minute, 8 * time.Second
	var previous time.Duration
	for i := 1; i < len(run); i++ {
		increase := elapsed(run[i].At, run[i].Until) - elapsed(run[i-1].At, run[i-1].Until)
		if increase < -tolerance {
			return false
		}
		for delay := 20 * time.Second; 2*delay < longest; delay *= 2 { // a step of 10s is within the noise of a boot
			fits = fits || (previous-delay).Abs() < tolerance && (increase-min(2*delay, longest-2*delay)).Abs() < tolerance
		}
		previous = increase
	}
	return fits
}

func looksLikeRestart(f *Fault) bool { return f.Kinds[0] == FaultRestart }

func isLoop(chain []*Fault) bool {
	first := slices.IndexFunc(chain, looksLikeRestart)
	return len(chain) >= leastLoop && first >= 0 && slices.ContainsFunc(chain[first+1:], looksLikeRestart)
}

// isExit reports whether a process ends without LeaveGroup.
func isExit(k FaultKind) bool { return k == FaultRestart || k == FaultCrash }

func (f *Fault) mayHaveExited() bool {
	return slices.ContainsFunc(f.Kinds, isExit) && f.evicted() && f.Member != "" && f.Detail == NoDetail
}

// concludeLoop gives all evictions of a loop the candidates of one that looks like a restart.
func concludeLoop(loop []*Fault, othersLoop bool) {
	joinLogged := func(f *Fault) bool { return looksLikeRestart(f) && f.Until != f.At } // see replacedBeforeLog
	restart := *loop[max(slices.IndexFunc(loop, looksLikeRestart), slices.IndexFunc(loop, joinLogged))]
	evidence := fmt.Sprintf("%s was evicted %d times", loop[0].subject(), len(loop))
	if loop[0].Client != loop[1].Client { // member IDs of the consumer protocol name no client
		evidence = fmt.Sprintf("A member and its replacements were evicted %d times", len(loop))
	}
	if took := elapsed(loop[0].At, loop[len(loop)-1].At); took > 0 {
		evidence += ", about every " + roughly(took/time.Duration(len(loop)-1))
	}
	who, keep := "The consumer", " keeps"
	if othersLoop && loop[0].Client == loop[1].Client {
		who, keep = "Several consumers", " keep"
	}
	if len(restart.Kinds) > 1 {
		who += " probably"
	}
	evidence += ". " + who + keep + " restarting without LeaveGroup"
	// Running consumers expire like that too, one session after each join.
	backToBack := elapsed(loop[0].At, loop[len(loop)-1].At) < time.Duration(len(loop)-1)*time.Minute
	if othersLoop && backToBack && len(restart.Kinds) > 1 && !restart.UsesConsumerProtocol() {
		evidence += ", unless their heartbeat interval exceeds their session timeout"
	}
	evidence += "."
	kinds := slices.DeleteFunc(slices.Clone(restart.Kinds), func(k FaultKind) bool { return k == FaultCrash })
	for _, f := range loop {
		f.Detail, f.Evidence, f.Kinds, f.Also, f.Handler = faultdetail.Loop, evidence, kinds, restart.Also, false
	}
}

// noteStaticLoops ties the expiry of a static member to the returns that came just before it. A loop that backs off stays
// within the session at first, so its first eviction would look like a deployment or a network fault.
func (c *classifier) noteStaticLoops(all []Fault) {
	returns := map[string][]*Fault{}
	for i := range all {
		f := &all[i]
		before := returns[f.Client]
		if n := len(before); n > 0 && elapsed(before[n-1].At, f.At) > longestLoopStep {
			before = nil
		}
		switch {
		case len(f.Kinds) < 2, f.Kinds[0] == FaultSlow, f.Detail != NoDetail, len(c.clients) > 0:
		case f.Symptom == SymptomReplaced:
			returns[f.Client] = append(before, f)
		case f.Symptom == SymptomExpired && len(before) >= leastLoop && slices.Contains(f.Kinds, FaultRestart):
			f.Detail, f.Also, f.Evidence = faultdetail.Loop, []FaultKind{FaultNetwork, FaultPause}, f.evictedBy()
			f.conclude(fmt.Sprintf("It had taken a new member ID %d times before, as in a loop of restarts or poll timeouts.",
				len(before)), FaultRestart, FaultSlow)
			returns[f.Client] = append(before, f)
		}
	}
}
