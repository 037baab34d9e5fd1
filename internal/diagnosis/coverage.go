package diagnosis

import (
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// brokerLogMisses returns "ends before" or "begins after" if clients logged a rebalance outside the broker's log, or else "".
// A group's history is then the broker's, so it lacks that rebalance.
func brokerLogMisses(g *incident.Group) string {
	if g.ClientView || g.Recorded || len(g.Spans) == 0 || g.From == logs.NoTime {
		return ""
	}
	from, to, keptAll := g.Spans[0].Since, g.Spans[len(g.Spans)-1].Until, g.SpanCount == len(g.Spans)
	for i := range g.Clients {
		if c := &g.Clients[i]; c.Library == logs.Sarama && reassignedAfter(c, to.Add(usualSkew)) { // it logs no joins
			return "ends before"
		}
		for _, j := range g.Clients[i].Joins {
			at, skew := joinTime(j), time.Duration(0)
			if j.Generation < 0 { // only the time places this join, and clocks differ
				skew = usualSkew
			}
			if offset := g.Clients[i].Offset; offset != nil {
				skew += min(offset.Low.Abs(), offset.High.Abs())
			}
			switch {
			case at == logs.NoTime, j.Failed != "":
			case at > to.Add(skew) && !showsGeneration(g, j.Generation) && (j.Generation < 0 || j.Generation != g.Generation):
				return "ends before"
			case at < from.Add(-skew) && keptAll && j.Generation != 1 && !showsGeneration(g, j.Generation): // 1 is the startup
				return "begins after"
			}
		}
	}
	return ""
}

const usualSkew = 5 * time.Second

// reassignedAfter reports whether a client gave its partitions up after a time, and then got new ones.
func reassignedAfter(c *incident.Client, t logs.Instant) bool {
	i := slices.IndexFunc(c.Moves, func(m incident.PartitionMove) bool { return m.At > t && !m.Assigned() })
	return i >= 0 && slices.ContainsFunc(c.Moves[i:], func(m incident.PartitionMove) bool { return m.Assigned() })
}

func showsGeneration(g *incident.Group, n int32) bool {
	return n >= 0 && (slices.ContainsFunc(g.Rebalances, func(r incident.Rebalance) bool { return r.Generation == n }) ||
		len(g.Epochs) > 0 && g.Epochs[0].Epoch <= n && n <= g.Epochs[len(g.Epochs)-1].Epoch)
}

// missingStart returns a rebalance of which a broker's log has only the end, or nil.
func missingStart(g *incident.Group) *incident.Rebalance {
	if g.ClientView || g.Recorded {
		return nil
	}
	return first(g.Rebalances, func(r *incident.Rebalance) bool { return r.Headless && !r.IsStartup() })
}

// UnloggedRemovals counts the members that a log loses between two generations, if it has only the starts and ends of the join
// phases. A start names one change, so each of those members left or was evicted while the group was rebalancing.
func UnloggedRemovals(g *incident.Group) (n int) {
	if g.ClientView || g.Recorded || g.Completed > 0 {
		return 0
	}
	leaves := 0
	for i := range g.Rebalances {
		r := &g.Rebalances[i]
		change := -r.Evicted
		switch r.Reason {
		case trace.MemberJoined:
			change++
		case trace.Left:
			left := max(1, len(r.Leavers))
			change, leaves = change-left, leaves+left
		}
		if i == 0 || r.Headless || r.Members <= 0 {
			continue
		}
		if previous := &g.Rebalances[i-1]; r.Generation == previous.Generation+1 {
			n += max(0, previous.Members+change-r.Members)
		}
	}
	if g.LeaveCount > leaves { // the leaves have lines of their own
		return 0
	}
	return n
}

// LacksLines reports whether a broker's log is known to be filtered or cut, so that it may lack evictions.
func LacksLines(g *incident.Group) bool {
	return omitsEnds(g) || missingStart(g) != nil || brokerLogMisses(g) != "" || evictedEarlier(g)
}

// HidesChanges reports whether a filter may have removed joins or removals of members from a broker's log.
func HidesChanges(g *incident.Group) bool {
	return omitsEnds(g) || omitsEpochs(g) || UnloggedRemovals(g) > 0
}

// omitsEpochs reports whether a consumer group lost several members, and no line bumps its epoch.
func omitsEpochs(g *incident.Group) bool {
	return g.Consumer && !g.ClientView && !g.Recorded && g.EpochCount+g.Count == 0 && len(g.Evictions) > 1
}

// evictedEarlier reports whether a member returned from a removal that the log does not show.
func evictedEarlier(g *incident.Group) bool {
	moved := slices.ContainsFunc(g.Causes, func(c incident.Cause) bool { return c.Kind == incident.CoordinatorMoved })
	return !moved && slices.Contains(g.Missing, faultdetail.EarlierEviction)
}

func (d *diagnoser) unloggedEviction() findings {
	if !evictedEarlier(d.Group) {
		return nil
	}
	return found(finding.Inconclusive, "has a member that returned after an eviction that this log does not show", finding.Explanation{
		Title: "earlier eviction", Cause: "A consumer joined as a new member after the coordinator had removed its old member ID.",
	})
}

// uncovered finds a rebalance that the broker's log cannot clear.
func (d *diagnoser) uncovered() findings {
	e := finding.Explanation{Title: "incomplete broker log"}
	if misses := brokerLogMisses(d.Group); misses != "" {
		e.Cause = "The broker's log " + misses + " a rebalance in the client logs."
		return found(finding.Inconclusive, "had rebalances that only its clients logged", e)
	}
	if r := missingStart(d.Group); r != nil {
		e.Cause, e.Lines = "The log shows neither why a rebalance began nor how long it took.", r.Lines
		if d.planned != nil {
			e.Cause += " " + d.planned.Cause
		}
		return found(finding.Inconclusive, "had a rebalance whose start is missing from the log", e)
	}
	if n := UnloggedRemovals(d.Group); n > 0 {
		return found(finding.Inconclusive, "lost "+metrics.Plural(n, "member")+" during rebalances, and this filtered log does not show why",
			d.usualCause())
	}
	return nil
}

// MayBeginBefore reports whether the cause of an incident is open, and can lie before the start of a window.
func MayBeginBefore(in *finding.Incident, start logs.Instant) bool {
	f, g := &in.Findings[0], in.Group
	undecided := len(f.Candidates) > 0 || f.Verdict == finding.Inconclusive
	return undecided && g.From != logs.NoTime && g.From.Sub(start) < betweenChanges && !showsStartup(g)
}

func showsStartup(g *incident.Group) bool {
	return hasFirstEpoch(g) || len(g.Rebalances) > 0 && g.Rebalances[0].IsStartup()
}
