package reproduce

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/internal/stable"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// mostEvents is how many events of one group are kept: nobody would read a scenario of more, and a comparison takes their square.
const mostEvents = 2_000

// mostTime is how long the log of a group may be: longer runs take too long to be made hundreds of times.
const mostTime = 7 * 24 * time.Hour

// Log is what logs say.
type Log struct {
	Analysis  *incident.Analysis
	events    map[string][]logs.Event // by group; "" has what is about brokers
	consumers map[string]*consumerLog // by group
	clients   []*clientFacts
	sources   []*logs.Source
	writers   map[writer]*clientFacts
	cut       map[string]bool // groups of which there is more than was kept
	from      logs.Instant    // of the earlier events, only the latest are kept
}

// Read reads a source to its end. What it read is returned beside an error.
func Read(ctx context.Context, source incident.Source) (*Log, error) {
	l, fold := newLog(), incident.NewFold(incident.Options{})
	err := source.Each(ctx, func(e *logs.Event) error {
		l.keep(e)
		fold.Add(e)
		return nil
	})
	if reader, ok := source.(*logs.Reader); ok {
		fold.Read(reader)
		l.sources = reader.Sources
	}
	for group, logged := range l.consumers {
		l.events[group] = logged.withImpliedBumps(l.events[group])
	}
	l.Analysis = fold.Analysis()
	return l, err
}

func newLog() *Log {
	return &Log{from: logs.NoTime, consumers: map[string]*consumerLog{}, events: map[string][]logs.Event{}, cut: map[string]bool{}, writers: map[writer]*clientFacts{}}
}

// eventsOf returns the events of one group, and nothing of what they come to.
func eventsOf(ctx context.Context, source incident.Source, group string) ([]logs.Event, error) {
	l := newLog()
	err := source.Each(ctx, func(e *logs.Event) error {
		l.keep(e)
		return nil
	})
	return l.events[group], err
}

// keep copies an event that a story is told from.
func (l *Log) keep(e *logs.Event) {
	if e.Kind == logs.FatalError || e.Kind == logs.ProcessPaused || e.Kind == logs.ApplicationError || e.Kind == logs.ClientConfigured {
		return // the analysis has it
	}
	if e.Kind == logs.ClientError && e.Client == "" && (e.Text == logs.ConnectFailed || e.Text == logs.BrokersDown) {
		return // a producer may have written it
	}
	early := e.At != logs.NoTime && e.At < l.from
	if e.Kind >= logs.ClientError && e.Kind != logs.GroupObserved && !early {
		l.keepClient(e)
	}
	if e.At == logs.NoTime || e.Kind >= logs.ClientError || e.Group == "" && e.Kind < logs.Elected {
		return
	}
	if kept := l.events[e.Group]; early && len(kept) >= mostEvents {
		l.events[e.Group] = slices.Delete(kept, 0, mostEvents/2)
	} else if l.from == logs.NoTime && len(kept) >= mostEvents {
		l.cut[e.Group] = true
		return
	}
	c := *e
	if ofConsumerGroup(e) {
		if l.consumers[e.Group] == nil {
			l.consumers[e.Group] = &consumerLog{last: map[wire.MemberID]logs.Kind{}, partitions: map[string]bool{}}
		}
		if !l.consumers[e.Group].condense(&c) {
			return
		}
	}
	c.List, c.Partitions = slices.Clone(e.List), nil
	if e.Details != nil {
		details := *e.Details
		details.Protocols = slices.Clone(details.Protocols)
		c.Details = &details
	}
	l.events[e.Group] = append(l.events[e.Group], c)
}

// group returns the group of that name, or else the one with the worst incident.
func (l *Log) group(name string) (*incident.Group, error) {
	groups := l.Analysis.Groups
	switch {
	case name != "":
		i := slices.IndexFunc(groups, func(g incident.Group) bool { return g.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("--group %s: the logs have no such group%s", scenario.Brief(name), among(groups))
		}
		return &groups[i], nil
	case len(groups) == 0:
		return nil, errors.New(`not reproduced: the logs mention no consumer group; "simulate analyze --show-unparsed" shows what was read`)
	case l.OnlyGroup() != nil:
		return l.OnlyGroup(), nil
	}
	worst, _ := diagnosis.Worst(l.Analysis, incident.Options{})
	return worst, nil
}

// mostNamed is how many groups an error names.
const mostNamed = 10

func among(groups []incident.Group) string {
	var names []string
	for _, g := range groups {
		names = append(names, fmt.Sprintf("%s (rebalances: %d)", scenario.Brief(g.Name), g.Count))
	}
	if n := len(names) - mostNamed; n > 0 {
		names = append(names[:mostNamed], fmt.Sprintf("%d more", n))
	}
	if len(names) == 0 {
		return ""
	}
	return ": " + strings.Join(names, ", ")
}

// usable says what a group lacks for a scenario.
func (l *Log) usable(g *incident.Group) error {
	name := scenario.Brief(g.Name)
	if f := diagnosis.Blocker(g); f != nil && (!hasTimeline(g) || g.ClientView && g.UsedConsumerProtocol() || g.From == logs.NoTime) && !needsSketch(g) {
		subject := "group " + name
		if name == "" {
			subject = "the group"
		}
		return fmt.Errorf("not reproduced: %s %s; reproduce does not rebuild this fault\nCause: %s\nFix: %s",
			subject, f.Summary, plain(f.Cause), f.Fixes[0].Change)
	}
	switch {
	case g.ClientView && g.UsedConsumerProtocol() && !needsSketch(g):
		return fmt.Errorf("not reproduced: the client logs of group %s show no fault; add the coordinator's log for its epochs", name)
	case g.From == logs.NoTime && !needsSketch(g):
		return fmt.Errorf("not reproduced: the lines of group %s have no timestamps and show no fault", name)
	case l.cut[g.Name] && g.To >= l.events[g.Name][mostEvents-1].At:
		return fmt.Errorf("not reproduced: group %s has more than %d events; pass the logs as files, or select the incident with --since %q",
			name, mostEvents, stamp(g.From))
	case g.To.Sub(g.From) > mostTime || g.To.Sub(g.From) < 0:
		return fmt.Errorf("not reproduced: the logs of group %s cover more than %d days; select the incident with --since", name, mostTime/(24*time.Hour))
	case diagnosis.OmitsStarts(g) && !hasTimeline(g) && !needsSketch(g):
		return fmt.Errorf(`not reproduced: the log lacks the lines "Preparing to rebalance" of group %s; add every line that names it`, name)
	case (!hasTimeline(g) || !g.ClientView && len(l.events[g.Name]) == 0) && !needsSketch(g):
		return fmt.Errorf("not reproduced: the logs show no fault and no rebalance of group %s; add broker or client logs at INFO level", name)
	}
	return nil
}

// events returns those of the group and of the brokers that may have coordinated it, in order, and the group's earlier ones.
func (x *selected) events() (all, earlier []logs.Event) {
	g := x.group
	if g.ClientView {
		return imagined(g), nil
	}
	until, brokersUntil := g.To, g.To.Add(longestSession)
	if idle := x.idleFrom(); idle != logs.NoTime {
		until, brokersUntil = idle, idle
	}
	for _, e := range x.log.events[g.Name] {
		if e.At < g.From {
			earlier = append(earlier, e)
		} else if e.At <= until {
			all = append(all, e)
		}
	}
	for _, e := range x.log.events[""] {
		if len(all) > 0 && e.At >= all[0].At && e.At <= brokersUntil {
			all = append(all, e)
		}
	}
	stable.Sort(all, func(a, b logs.Event) int { return cmp.Compare(a.At, b.At) })
	return all, earlier
}

func (l *Log) keepClient(e *logs.Event) {
	w := writer{e.Place.Log(), e.Client}
	if l.writers[w] == nil && len(l.clients) < mostEvents {
		l.writers[w] = &clientFacts{name: e.Client, lastBeat: map[wire.MemberID]logs.Instant{}}
		l.clients = append(l.clients, l.writers[w])
	}
	if c := l.writers[w]; c != nil && (e.Group == "" || c.group == "" || e.Group == c.group) {
		c.add(e)
	}
}

// story returns the story of a group under a hypothesis.
func (x *selected) story(faults []incident.Fault, c *choices) *story {
	l, g := x.log, x.group
	clients := slices.DeleteFunc(slices.Clone(l.clients), func(c *clientFacts) bool {
		return c.group != g.Name && (c.group != "" || len(l.Analysis.Groups) > 1)
	})
	var s *story
	if needsSketch(g) {
		s = sketchOf(g, faults, g.UsedConsumerProtocol() || c.saysConsumer(), c.givenMembers)
	} else {
		events, earlier := x.events()
		s = tell(g.Name, events, earlier, clients, faults, c)
		if logged := l.consumers[g.Name]; logged != nil {
			s.debug, s.assignor, s.partitions, s.slowest = logged.debug, logged.assignor, len(logged.partitions), g.Reconciliation.Slowest
			s.length = max(s.length, since(s.start, cmp.Or(s.slowest.Until, s.start)))
		}
	}
	s.subscribed = c.givenPartitions
	for _, source := range l.sources {
		partitions, _ := source.Subscription(g.Name)
		s.subscribed = cmp.Or(s.subscribed, partitions)
	}
	s.ranked = x.ranked(s.faults, c.kind)
	s.stalls = slices.ContainsFunc(s.faults, func(f incident.Fault) bool { return c.pick(&f) == incident.FaultSlow })
	s.vague, s.clients, s.routine = g.ClientView, clients, x.planned()
	return s
}

// OnlyGroup returns the group of the logs, or nil if they have none or several. Lines that name no group count as a
// group only if there is no other.
func (l *Log) OnlyGroup() *incident.Group {
	groups := l.Analysis.Groups
	if len(groups) == 1 || len(groups) == 2 && groups[0].Name == "" {
		return &groups[len(groups)-1]
	}
	return nil
}
