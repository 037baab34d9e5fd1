package explain

import (
	"sort"

	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// shareDowntime gives each rebalance the outages that it is part of. They include the wait for a session to expire,
// which precedes the rebalance and is often most of a crash's cost.
func (g *Group) shareDowntime(fold *metrics.Fold, end clock.Time) {
	outages := fold.Outages(g.Name, end)
	around := func(t clock.Time) (since, until clock.Time) {
		i := sort.Search(len(outages), func(i int) bool { return outages[i].Until >= t })
		if i == len(outages) || outages[i].Since > t {
			return t, t
		}
		return outages[i].Since, outages[i].Until
	}
	g.OtherDowntime = fold.Downtime(g.Name, 0, end)
	var shared clock.Time
	for i := range g.Chains {
		c := &g.Chains[i]
		since, _ := around(c.Rebalance.At)
		since = max(since, min(c.First().At, c.Rebalance.At)) // what precedes its cause is due to something else
		_, until := around(c.Rebalance.Until)
		if i+1 < len(g.Chains) && until >= g.Chains[i+1].Rebalance.At { // one outage spans both
			next := &g.Chains[i+1].Rebalance
			if until = next.At; next.Reason == trace.SessionExpired {
				until = min(until, c.Rebalance.Until)
			}
		}
		c.Downtime, shared = fold.Downtime(g.Name, max(since, shared), until), until
		g.OtherDowntime -= c.Downtime
	}
}
