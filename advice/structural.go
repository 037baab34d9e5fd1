package advice

import (
	"slices"
	"strconv"
	"time"

	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/sim/assignors"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// troubled reports whether a group needs advice. A start, a leave and a return make three rebalances.
func troubled(g *metrics.Group) bool {
	return len(g.Stuck)+len(g.Evictions)+g.LeftByPollTimeout() > 0 || len(g.Rebalances) > 3
}

// candidates lists the structural fixes for a group, then those for each stuck rebalance.
func candidates(s *scenario.Scenario, g *metrics.Group) []Candidate {
	p := proposer{scenario: s, group: g}
	fleets := remedy.Fleets(s, g.Name)
	p.cooperative(fleets)
	for _, f := range fleets {
		p.slowRevocation(f)
		p.framework(f)
		p.restarts(f)
		p.fewerRecords(f)
		x := remedy.Expose(s, f, remedy.Usual)
		p.bothWays(f, x.Session)
		p.bothWays(f, x.Poll)
		if m := remedy.Migrated(s, f); m != nil {
			p.bothWays(m, remedy.Expose(s, m, remedy.Usual).Session)
		}
	}
	for i := range g.Stuck {
		p.stuck(&g.Stuck[i])
	}
	for i := range s.Events {
		e := &s.Events[i]
		if e.Do == scenario.Stall && e.For.Quantile(0.5) > s.StuckAfter && slices.ContainsFunc(fleets, func(f *scenario.Fleet) bool { return remedy.Affects(e, f) }) {
			p.shorten(eventKey(i+1, "for"), "limit the stall to %s", e.For)
		}
	}
	return p.found
}

// bothWays proposes a longer timeout against evictions, and a shorter one to detect failures sooner.
func (p *proposer) bothWays(f *scenario.Fleet, t remedy.Timer) {
	if len(p.group.Evictions)+p.group.LeftByPollTimeout() > 0 {
		p.timeout(runner.SparesMember, f, t, longerTimeout(f, t, t.Longest()))
	}
	if t.Failure {
		p.timeout(runner.EndsWait, f, t, shorterTimeout(f, t))
	}
}

// slowRevocation proposes a max.poll.interval.ms that fits the three polls of a revocation, and batches that fit the
// current one. It comes before the proposals for the same keys that allow for only one batch.
func (p *proposer) slowRevocation(f *scenario.Fleet) {
	r, slow := remedy.SlowRevocation(p.scenario, f)
	if !slow || !slices.ContainsFunc(p.group.Evictions, remedy.RevokedTooLate) && p.group.LeftByPollTimeout() == 0 {
		return
	}
	n := len(p.found)
	poll := remedy.Expose(p.scenario, f, remedy.Usual).Poll
	poll.Value = r.Limit
	p.timeout(runner.SparesMember, f, poll, longerTimeout(f, poll, max(r.Takes, poll.Longest())))
	for i := range p.scenario.Events {
		e := &p.scenario.Events[i]
		if len(p.found) > n && e.Plan != nil && remedy.Affects(e, f) && e.Plan.Config.MaxPollInterval != f.Plan.Config.MaxPollInterval {
			p.found[n].Also = append(p.found[n].Also, eventKey(i+1, "config."+remedy.PollKey)) // it overrides the fleet's value
		}
	}
	if d := f.Plan.Processing; d.IsConstant() {
		p.add(runner.EndsWait, "fleet."+f.Name+".processing", "limit batches to %s", lower(min(p.scenario.StuckAfter, r.Limit/3-(r.Batch-d.A)), d.A))
	}
}

// cooperative switches every fleet at once, because a group's members need a common assignor.
func (p *proposer) cooperative(fleets []*scenario.Fleet) {
	if c := p.group.Consumer; c != nil && c.Current {
		return
	}
	var keys []string
	for _, f := range fleets {
		if !remedy.CanCooperate(f) {
			return
		}
		if !assignors.Cooperative(f.Plan.Config.Assignors) {
			keys = append(keys, remedy.Path(f, remedy.AssignorKey))
		}
	}
	if len(keys) > 0 {
		p.found = append(p.found, Candidate{Key: keys[0], Also: keys[1:], Values: []string{remedy.Cooperative}, Words: "%s"})
	}
}

// restarts proposes static membership and a graceful shutdown for a fleet whose members restart.
func (p *proposer) restarts(f *scenario.Fleet) {
	if f.Static && (p.scenario.IsDeployment(f) || f.Autoscaler != nil) { // deleted pods leave stale members
		p.add(runner.EndsWait, "fleet."+f.Name+".static", "dynamic membership", []string{"false"})
	}
	for i := range p.scenario.Events {
		e := &p.scenario.Events[i]
		restart := e.Do == scenario.Restart || e.Do == scenario.RollingRestart
		if !remedy.Affects(e, f) || !restart && e.Do != scenario.Rollout && e.Do != scenario.CrashLoop {
			continue
		}
		// A change of protocol happens once, so it is no reason for static membership.
		migrates := e.Plan != nil && (e.Plan.Config.ConsumerProtocol != f.Plan.Config.ConsumerProtocol)
		if !f.Static && !migrates && remedy.StaticObstacle(p.scenario, f) == "" {
			p.add(runner.EndsWait, "fleet."+f.Name+".static", "static membership", []string{"true"})
		}
		if restart && !e.Graceful {
			p.add(runner.EndsWait, eventKey(i+1, "graceful"), "graceful shutdown", []string{"true"})
		}
	}
}

// fewerRecords proposes the largest round batch that neither blocks a rebalance nor exceeds a timeout.
func (p *proposer) fewerRecords(f *scenario.Fleet) {
	x := remedy.Expose(p.scenario, f, remedy.Usual)
	_, tolerated, _ := x.Tolerated(f)
	batch := func(records int) time.Duration {
		changed := *f
		changed.Plan.Config.MaxPollRecords = records
		return remedy.WithMargin(remedy.FullBatch(p.scenario, &changed))
	}
	now, sizes := f.Plan.Config.MaxPollRecords, []int{500, 200, 100, 50, 20, 10, 5, 1}
	limit := max(batch(1), min(tolerated, p.scenario.StuckAfter))
	if batch(now) > limit {
		n := sizes[slices.IndexFunc(sizes, func(n int) bool { return batch(n) <= limit })]
		p.add(runner.SparesMember, remedy.Path(f, remedy.RecordsKey), remedy.RecordsKey+"=%s", []string{strconv.Itoa(n)})
	}
}

// timeout proposes a new value of a timer, and notes whether the scenario can show its cost.
func (p *proposer) timeout(kind runner.AdviceKind, f *scenario.Fleet, t remedy.Timer, values []string) {
	if t.Key == remedy.GroupSessionKey {
		f = remedy.Fleets(p.scenario, p.group.Name)[0] // one candidate for the whole group
	}
	n := len(p.found)
	p.add(kind, remedy.Path(f, t.Key), t.Key+"=%s", values)
	if len(p.found) > n && t.Key == remedy.GroupSessionKey {
		p.groupSession(&p.found[n])
	}
	if len(p.found) > n && (kind == runner.EndsWait && !t.Transient || kind == runner.SparesMember && !t.Failure) {
		p.found[n].Caveat = t.Undecided()
	}
}

// groupSession extends a consumer group's session timeout to its other fleets, and to the broker's limit if it is beyond that.
func (p *proposer) groupSession(c *Candidate) {
	for _, f := range remedy.Fleets(p.scenario, p.group.Name)[1:] {
		c.Also = append(c.Also, remedy.Path(f, remedy.GroupSessionKey))
	}
	c.Words = "group session timeout %s"
	switch d, _ := scenario.ParseDuration(c.Values[0]); { // written formatted it
	case d < p.scenario.ConsumerBounds.MinSessionTimeout:
		c.Also = append(c.Also, "broker.group.consumer.min."+remedy.SessionKey)
	case d > p.scenario.ConsumerBounds.MaxSessionTimeout:
		c.Also = append(c.Also, "broker.group.consumer.max."+remedy.SessionKey)
	}
}
