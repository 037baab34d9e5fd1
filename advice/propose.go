package advice

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// Candidate is a key of a scenario whose change may help with a stay, and the values to try, the mildest first.
type Candidate struct {
	Kind   runner.AdviceKind
	Key    string // as --set takes it
	Values []string
	Words  string // the change in words, with %s for the value
	Member string // the process that the group waited for, "" when unknown or none

	Also   []string // more keys that get the same value
	Caveat string   // a cost that the scenario cannot show
}

// kafkaDefault is the default of both the heartbeat interval and the initial rebalance delay.
const kafkaDefault = 3 * time.Second

// mostHolders is how many of those that a group waits for at once are looked at, as many as a report tells of.
const mostHolders = 3

// Propose returns what is worth trying for a stuck stay of a group, for each key once.
func Propose(s *scenario.Scenario, g *metrics.Group, stay *metrics.Stuck) []Candidate {
	p := proposer{scenario: s, group: g}
	p.stuck(stay)
	return p.found
}

func (p *proposer) stuck(stay *metrics.Stuck) {
	p.stay = stay
	for _, b := range longestFirst(stay) {
		for i := range b.Chain[:min(mostHolders, len(b.Chain))] {
			p.link(&b.Chain[i])
		}
	}
}

// longestFirst returns whom a group waited for, those first that held it longest.
func longestFirst(stay *metrics.Stuck) []metrics.Blocked {
	turns := slices.Clone(stay.Blocked)
	lasted := func(b metrics.Blocked) time.Duration {
		i := slices.IndexFunc(stay.Blocked, func(other metrics.Blocked) bool { return other.At == b.At })
		if i+1 < len(stay.Blocked) {
			return stay.Blocked[i+1].At.Sub(b.At)
		}
		return stay.Until.Sub(b.At)
	}
	slices.SortStableFunc(turns, func(a, b metrics.Blocked) int { return cmp.Compare(lasted(b), lasted(a)) })
	return turns
}

// proposer collects candidates for one stay.
type proposer struct {
	scenario *scenario.Scenario
	group    *metrics.Group
	stay     *metrics.Stuck
	member   string // that those which are found now are about
	found    []Candidate
}

func (p *proposer) add(kind runner.AdviceKind, key, words string, values []string) {
	known := slices.ContainsFunc(p.found, func(c Candidate) bool { return c.Kind == kind && c.Key == key })
	if len(values) > 0 && !known {
		p.found = append(p.found, Candidate{Kind: kind, Key: key, Values: values, Words: words, Member: p.member})
	}
}

// link proposes what may help with one of those that the group waits for.
func (p *proposer) link(l *trace.Link) {
	p.member = l.Who
	if l.Because == trace.CausePendingID {
		p.member = "" // whoever asked for the id may have another membership
	}
	if l.Because == trace.CauseDelay && p.scenario.Broker.InitialRebalanceDelay > kafkaDefault {
		p.add(runner.EndsWait, "broker."+trace.TimerDelay, "initial rebalance delay of %s", written(kafkaDefault))
	}
	p.event(l)
	f := p.fleetOf(l)
	if f == nil {
		return
	}
	p.work(l, f)
	p.timer(l, f)
	p.death(l, f)
	p.requests(l, f)
}

// fleetOf returns the fleet whose settings count for the member of a link. What has no process of a fleet, such as a
// member id that was handed out, is taken for one of the group's first fleet; what is from a log belongs to none.
func (p *proposer) fleetOf(l *trace.Link) *scenario.Fleet {
	of := func(f *scenario.Fleet) bool { return f.Plan.Group == p.group.Name }
	if i := strings.LastIndex(l.Who, "-"); i > 0 && l.Because != trace.CausePendingID {
		of = func(f *scenario.Fleet) bool { return f.Name == l.Who[:i] }
	} else if l.Because != trace.CausePendingID {
		return nil
	}
	i := slices.IndexFunc(p.scenario.Fleets, func(f scenario.Fleet) bool { return of(&f) })
	if i < 0 {
		return nil
	}
	return &p.scenario.Fleets[i]
}

// work proposes shorter work of the application itself: batches, and callbacks that nobody slowed down.
func (p *proposer) work(l *trace.Link, f *scenario.Fleet) {
	switch l.Because {
	case trace.CauseProcessing:
		p.shorten("fleet."+f.Name+".processing", "limit batches to %s", f.Plan.Processing)
	case trace.CauseListener:
		p.shorten("fleet."+f.Name+".on-revoke", "limit revoke callback to %s", f.Plan.OnRevoke)
		p.shorten("fleet."+f.Name+".on-assign", "limit assign callback to %s", f.Plan.OnAssign)
	}
}

// shorten bounds what takes a while. The draws stay those that they are.
func (p *proposer) shorten(key, words string, d random.Distribution) {
	longest := d.Cap
	if d.IsConstant() {
		longest = d.A
	} else {
		key += ".cap"
	}
	if longest == 0 && !d.IsConstant() {
		longest = time.Duration(clock.Never)
	}
	p.add(runner.EndsWait, key, words, lower(p.scenario.StuckAfter, longest))
}

// timer proposes the setting behind the timer that ends the wait: a lower one to end it, a higher one to keep the
// member. The session of a member that is silent could end the wait before its rebalance timeout does.
func (p *proposer) timer(l *trace.Link, f *scenario.Fleet) {
	t := remedy.Expose(p.scenario, f, remedy.Usual).Session
	if l.Because == trace.CauseDead || l.Because == trace.CauseFrozen || l.Because == trace.CauseUnreachable {
		p.timeout(runner.EndsWait, f, t, shorterTimeout(f, t))
	}
	switch l.Timer {
	case trace.TimerSession, trace.TimerGroupSession:
	case trace.TimerRebalance:
		if !p.stay.State.Converging() { // there, each member has its own
			f = p.longest(f)
		}
		fallthrough
	case trace.TimerPoll:
		t = remedy.Expose(p.scenario, f, remedy.Usual).Poll
	default:
		return
	}
	p.timeout(runner.EndsWait, f, t, shorterTimeout(f, t))
	mine := func(who string) bool { return who == l.Who }
	if l.Until != clock.Never && l.Because != trace.CauseDead && removals(p.group, mine) > 0 {
		p.timeout(runner.SparesMember, f, t, longerTimeout(f, t, l.Until.Sub(l.Since)))
	}
}

// longest returns the fleet whose rebalance timeout counts for the group: the longest, f's own where that is as long.
func (p *proposer) longest(f *scenario.Fleet) *scenario.Fleet {
	longest := f
	for i := range p.scenario.Fleets {
		g := &p.scenario.Fleets[i]
		if g.Plan.Group == p.group.Name && g.Plan.RebalanceTimeout() > longest.Plan.RebalanceTimeout() {
			longest = g
		}
	}
	return longest
}

// death proposes what makes a process that ends leave the group, or what keeps its place.
func (p *proposer) death(l *trace.Link, f *scenario.Fleet) {
	if l.Because != trace.CauseDead {
		return
	}
	n, e := p.cause(l, scenario.Kill, scenario.Restart, scenario.RollingRestart, scenario.CrashLoop, scenario.Stop)
	if e == nil {
		return
	}
	switch {
	case e.Do == scenario.Kill && f.Pod != nil: // a stop would remove the pod, and a killed one restarts
	case e.Do == scenario.Kill:
		p.add(runner.EndsWait, eventKey(n, "do"), "graceful shutdown", []string{string(scenario.Stop)})
	case e.Do == scenario.CrashLoop:
	case !e.Graceful && e.Do != scenario.Stop:
		p.add(runner.EndsWait, eventKey(n, "graceful"), "graceful shutdown", []string{"true"})
	case remedy.LeaveKey(f) != "":
		p.add(runner.EndsWait, remedy.Path(f, remedy.LeaveKey(f)), "leave the group on close", []string{"true"})
	}
	if !f.Static && remedy.StaticObstacle(p.scenario, f) == "" && e.Do != scenario.Kill && e.Do != scenario.Stop {
		p.add(runner.EndsWait, "fleet."+f.Name+".static", "static membership", []string{"true"})
	}
}

// requests proposes an earlier end of requests that nobody answers, and an earlier heartbeat.
func (p *proposer) requests(l *trace.Link, f *scenario.Fleet) {
	c := &f.Plan.Config
	switch l.Because {
	case trace.CauseUnaware:
		if c.ConsumerProtocol {
			return
		}
		p.add(runner.EndsWait, remedy.Path(f, "heartbeat.interval.ms"), "heartbeat.interval.ms=%s",
			lower(remedy.WithMargin(kafkaDefault), c.HeartbeatInterval))
	case trace.CauseUnreachable, trace.CauseConnecting, trace.CauseQueued, trace.CauseCommitting:
		p.sooner(f, c)
	default:
		if strings.Contains(p.stay.Freed.ClientReason, "DisconnectException") {
			p.sooner(f, c) // somebody's request had run out of time
		}
	}
}

func (p *proposer) sooner(f *scenario.Fleet, c *consumers.Config) {
	if c.RequestTimeout <= 10*time.Second { // anything shorter fails healthy requests
		return
	}
	p.add(runner.EndsWait, remedy.Path(f, "request.timeout.ms"), "request.timeout.ms=%s",
		lower(max(15*time.Second, min(p.scenario.StuckAfter, c.RequestTimeout)), c.RequestTimeout))
}
