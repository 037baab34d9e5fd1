package diagnosis

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/rounded"
	"simulate/internal/stable"
	"simulate/sim/metrics"
)

// keepsRestarting reports whether consumers are replaced again and again. A deployment of the whole group may be followed
// by one more change, such as a rollback or a scale-down.
func (d *diagnoser) keepsRestarting() bool {
	byName, byMember := d.repeatsByName(), d.repeatsByMember()
	again := max(byName.stops, byMember.stops)
	switch {
	case d.onlyMovedTasks():
		return false
	case byName.thrice || byMember.thrice:
		return true
	case d.ClientView:
		running := d.runningAtSecondLeave()
		return (again > 0 || len(d.leaves) > len(running)) && !d.replacedAtMostTwice(running)
	}
	return again > 0 && len(d.leaves)-again < max(2, d.smallestSize())
}

// repeats counts the stops of consumers that had replaced another shortly before.
type repeats struct {
	stops  int
	thrice bool // the replacement of such a consumer stopped too
}

// repeatsByName follows instance IDs, and the consumers in clients' logs. The new member IDs of those are not always logged.
func (d *diagnoser) repeatsByName() (r repeats) {
	type consumer struct {
		name string
		log  logs.Place // if the name does not identify it
	}
	last, stops, shared := map[consumer]logs.Instant{}, map[consumer]int{}, d.sharedClientIDs()
	for _, f := range d.leaves {
		if f.Symptom != incident.SymptomReplaced && !d.ClientView {
			continue
		}
		who := consumer{name: f.Client}
		if shared[f.Client] && d.ClientView {
			who.log = f.Lines[0].Log()
		}
		if at, seen := last[who]; !seen || f.At.Sub(at) >= loopPeriod {
			stops[who] = 0
		}
		if last[who], stops[who] = f.At, stops[who]+1; stops[who] > 1 {
			r.stops, r.thrice = r.stops+1, r.thrice || stops[who] > 2
		}
	}
	return r
}

// sharedClientIDs returns the client IDs of consumers whose logs show that they ran at the same time.
func (d *diagnoser) sharedClientIDs() map[string]bool {
	shared, busyUntil := map[string]bool{}, map[string]logs.Instant{}
	joined := slices.DeleteFunc(slices.Clone(d.Clients), func(c incident.Client) bool { return len(c.Joins) == 0 })
	stable.Sort(joined, func(a, b incident.Client) int { return cmp.Compare(joinTime(a.Joins[0]), joinTime(b.Joins[0])) })
	for _, c := range joined {
		id := cmp.Or(incident.ClientOf(c.Member), c.Name)
		if until, seen := busyUntil[id]; seen && joinTime(c.Joins[0]) <= until {
			shared[id] = true
		}
		busyUntil[id] = joinTime(c.Joins[len(c.Joins)-1])
	}
	return shared
}

func joinTime(j incident.ClientJoin) logs.Instant { return max(j.Sent, j.Answered, j.Synced) }

// repeatsByMember follows member IDs. It leaves out a scale-down at the end, and evictions, which have their own cause.
func (d *diagnoser) repeatsByMember() repeats {
	lastJoin := d.lastJoinBefore(math.MaxInt64)
	brief := slices.DeleteFunc(d.briefReplacements(), func(m incident.Member) bool {
		evicted := slices.ContainsFunc(d.Evictions, func(e incident.Eviction) bool { return e.Member == m.ID })
		return m.Left > lastJoin || evicted
	})
	if len(brief) == 0 {
		return repeats{}
	}
	firstLeft := slices.MinFunc(brief, func(a, b incident.Member) int { return cmp.Compare(a.Left, b.Left) }).Left
	return repeats{len(brief), slices.ContainsFunc(brief, func(m incident.Member) bool { return m.Joined > firstLeft })}
}

// briefReplacements returns the members that started after another had stopped, and soon stopped too.
func (d *diagnoser) briefReplacements() []incident.Member {
	return slices.DeleteFunc(slices.Clone(d.Fleet), func(m incident.Member) bool {
		if m.Joined == logs.NoTime || m.Left == logs.NoTime || m.Left.Sub(m.Joined) >= loopPeriod {
			return true
		}
		i, _ := slices.BinarySearchFunc(d.leaves, m.Joined, func(f incident.Fault, t logs.Instant) int { return cmp.Compare(f.At, t) })
		return i == 0 || m.Joined.Sub(d.leaves[i-1].At) >= loopPeriod
	})
}

// smallestSize returns the fewest members that the group had before or after its leaves.
func (d *diagnoser) smallestSize() int {
	size := d.toReplace()
	for _, t := range []logs.Instant{d.leaves[0].At, d.leaves[len(d.leaves)-1].At.Add(time.Minute)} {
		if logged := d.sizeBefore(t); logged > 0 {
			size = min(size, logged)
		}
	}
	return size
}

// runningAtSecondLeave returns the consumers in clients' logs that had started by then. All members rejoin after the first
// leave, so by the second each has logged a join.
func (d *diagnoser) runningAtSecondLeave() []incident.Client {
	return slices.DeleteFunc(slices.Clone(d.Clients), func(c incident.Client) bool {
		return len(d.leaves) > 1 && len(c.Joins) > 0 && joinTime(c.Joins[0]) > d.leaves[1].At
	})
}

// replacedAtMostTwice reports whether clients' logs fit a deployment and its rollback: several consumers, each of which
// closed. One of those that were running may be a replacement already.
func (d *diagnoser) replacedAtMostTwice(running []incident.Client) bool {
	stayed := func(c incident.Client) bool {
		return !slices.ContainsFunc(d.leaves, func(f incident.Fault) bool {
			sameLog := len(c.Joins) > 0 && f.Lines[0].Log() == c.Joins[0].Line.Log()
			return sameLog && (c.Name == "" || c.Name == f.Client)
		})
	}
	return len(running) > 2 && len(d.leaves) <= 2*(len(running)-1) && !slices.ContainsFunc(running, stayed)
}

const repeatedRestart = "repeated restart"

// restartedAgain reports consumers that were restarted soon after their last restart, too rarely for frequent rebalances.
func (d *diagnoser) restartedAgain() findings {
	client := d.onlyLeaver()
	if !d.restartLoop || client == "" && d.ClientView {
		return nil
	}
	first, last := d.leaves[0], d.leaves[len(d.leaves)-1]
	if scaled := d.keepsResizing(&last); scaled != nil && d.joinedAfterStartup(&first) {
		d.client.offerProbes(&scaled[0].Explanation)
		return scaled
	}
	n, within := len(d.leaves), rounded.Duration(last.At.Sub(first.At))
	if client == "" {
		cause := fmt.Sprintf("%d members left within %s. Some had only just replaced another.", n, within)
		all := d.client.keepRestarting(first.At, last.Lines, cause)
		if slices.Contains(last.Also, incident.FaultSlow) {
			offer(&all[0].Explanation, incident.FaultSlow.Title(), incident.FaultSlow.Check(), d.client.fixes(answer.ShortenBatches))
		}
		return all
	}
	return foundAt(first.At, finding.Inconclusive, "has a consumer that stopped more than once, and the log does not say why", finding.Explanation{
		Name: incident.Restarts.String(), Title: repeatedRestart, Lines: last.Lines, Fixes: d.client.fixes(answer.FindRestarts),
		Cause: fmt.Sprintf("%s shut down %s within %s, and no other member did.", client, metrics.Times(n), within),
	})
}

// explainsLeaves reports whether a finding, or the faults of some incidents, already account for the members that left.
func (d *diagnoser) explainsLeaves(faults [][]incident.Fault) bool {
	aboutLeaves := func(f finding.Finding) bool {
		otherCause := f.Name != incident.PollTimeouts.String() && f.Name != d.findings[0].Name
		countsLeaves := isFrequent(f) && (isFrequent(d.findings[0]) || otherCause)
		return f.Root || countsLeaves || d.isLesserSwings(&f) || f.Name == incident.Restarts.String() || f.Verdict == finding.BrokerError
	}
	isLeave := func(f incident.Fault) bool { return mayBeGraceful(&f) }
	return slices.ContainsFunc(d.findings, aboutLeaves) || slices.ContainsFunc(slices.Concat(faults...), isLeave)
}

// joinedAfterStartup reports whether the member of a fault was added to a running group, as an autoscaler's members are.
func (d *diagnoser) joinedAfterStartup(f *incident.Fault) bool {
	m := first(d.Fleet, func(m *incident.Member) bool { return m.ID == f.Member })
	return m != nil && m.Joined >= d.From && (!hasFirstEpoch(d.Group) || m.Joined.Sub(d.From) > held)
}

func (c client) offerProbes(e *finding.Explanation) {
	offer(e, "failed liveness probes", "the pods' restart counts and events", c.fixes(answer.FindRestarts))
}

// keepRestarting returns the finding for graceful restarts of several members that no single deployment explains.
func (c client) keepRestarting(at logs.Instant, lines []logs.Place, cause string) findings {
	e := finding.Explanation{Name: incident.Restarts.String(), Title: repeatedRestart, Lines: lines, Cause: cause}
	c.offerProbes(&e)
	planned := finding.Candidate{Cause: "planned changes", Check: "node drains; rollout history; autoscaler events"}
	e.Candidates = append(e.Candidates, planned)
	return foundAt(at, finding.Inconclusive, "has members that keep restarting, and the log does not say why", e)
}
