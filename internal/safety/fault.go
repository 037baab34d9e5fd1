// Package safety makes the paired runs behind every recommendation, and decides whether a change is fit for production.
// It applies faults to a group one at a time, in short runs: the safety floor, the scenario's own faults, and probes
// that find the longest fault that the group survives.
package safety

import (
	"slices"
	"time"

	"simulate/internal/remedy"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// Fault is a scenario that applies trouble to a group.
type Fault struct {
	Name     string // such as "a 10s network drop of one member"
	Scenario *scenario.Scenario
	Group    string
	From     time.Duration // what happens earlier is startup; 0 for a script that runs as written
	Startup  bool          // the startup counts as downtime
	First    int           // the replication of the first run
}

// Fresh returns the fault with seeds that no search has seen.
func (f Fault) Fresh() Fault {
	f.First += scenario.MostReplications
	return f
}

// withoutEvents returns the same runs with no fault applied.
func (f Fault) withoutEvents() Fault {
	f.Scenario = new(*f.Scenario)
	f.Scenario.Events = nil
	return f
}

// withoutWork returns the fault for consumers whose batches take no time.
func (f Fault) withoutWork() Fault {
	f.Scenario = idle(f.Scenario)
	f.Scenario.Fleets = slices.Clone(f.Scenario.Fleets)
	for i := range f.Scenario.Fleets {
		f.Scenario.Fleets[i].Plan.Processing = random.Distribution{}
	}
	return f
}

// steady returns the group without faults, and a time by which it has formed. All its members start together.
func steady(of *scenario.Scenario, group string) (s *scenario.Scenario, formed time.Duration) {
	s = new(*of)
	s.Fleets, s.Events, s.Expectations, s.Tune, s.Sweep = nil, nil, nil, nil, nil
	s.Topics = slices.Clone(of.Topics)
	for i := range s.Topics {
		s.Topics[i].Backlog = 0
	}
	const joining, polls = 25 * time.Second, 6
	for _, f := range of.Fleets {
		if f.Plan.Group != group && !slices.Contains(remedy.Processes(of, group), f.Name) {
			continue
		}
		f.StartAt, f.StartEvery, f.Pauses, f.Autoscaler = 0, 0, nil, nil
		revoke, assign := remedy.Callbacks(&f.Plan)
		busy := f.Plan.Processing.Quantile(0.5) + assign.Quantile(0.5) + revoke.Quantile(0.5)
		formed = max(formed, joining+f.Plan.Boot.Quantile(remedy.Usual)+s.Broker.InitialRebalanceDelay+polls*busy)
		s.Fleets = append(s.Fleets, f)
	}
	s.Jitter = nil // faults meet every phase of the heartbeats, whatever the file says
	s.Jitter = new(s.JitterOrDefault())
	return s, formed
}

// members selects the group's processes: all of them (ByFleet), or one of each fleet (ByAny).
func members(s *scenario.Scenario, group string, kind scenario.SelectorKind) (who []scenario.Selector) {
	for _, name := range remedy.Processes(s, group) {
		who = append(who, scenario.Selector{Kind: kind, Name: name})
	}
	return who
}

// mostProbed bounds the processes of a fleet in a probe. Whether a member survives a fault depends little on its peers.
const mostProbed = 12

// probe applies events to a small copy of the group. Their times count from when the group has formed.
func probe(of *scenario.Scenario, group, name string, events ...scenario.Event) Fault {
	s, formed := steady(of, group)
	s.Brokers = max(s.Brokers, 3) // so that the coordinator can move
	shrink(s)
	var session time.Duration
	for i := range s.Fleets {
		f := &s.Fleets[i]
		f.Pod = nil // a liveness probe would restart the process before Kafka evicts it
		session = max(session, f.Plan.Config.SessionTimeout)
	}
	const rejoining = 15 * time.Second
	s.Duration = 0
	for _, e := range events {
		e.At += formed
		s.Events = append(s.Events, e)
		end := e.At + *s.Jitter + e.For.A + e.Down.A
		if e.Do == scenario.BrokerRestart {
			end += s.Load.Quantile(remedy.Usual).Truncate(time.Second)
		}
		s.Duration = max(s.Duration, end+session+rejoining)
	}
	// A stall that waits for a record could miss the rebalance, or the whole run. Without records, it begins at once.
	if slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return remedy.StallDelay(s, &f) > time.Second/2 }) {
		s = idle(s)
	}
	return Fault{Name: name, Scenario: s, Group: group, From: formed}
}

// idle returns a scenario in which no records arrive.
func idle(of *scenario.Scenario) *scenario.Scenario {
	s := *of
	s.Topics = slices.Clone(of.Topics)
	for i := range s.Topics {
		s.Topics[i].Rate.Records = 0
	}
	return &s
}

// shrink scales the fleets, their partitions and their load down by one factor.
func shrink(s *scenario.Scenario) {
	largest := 0
	for _, f := range s.Fleets {
		largest = max(largest, f.Count)
	}
	if largest <= mostProbed {
		return
	}
	scaled := func(n int) int { return (n*mostProbed + largest - 1) / largest }
	for i := range s.Fleets {
		s.Fleets[i].Count = scaled(s.Fleets[i].Count)
	}
	for i := range s.Topics {
		t := &s.Topics[i]
		t.Partitions, t.Rate.Records = scaled(t.Partitions), int64(scaled(int(t.Rate.Records)))
	}
}

func lasting(do scenario.Verb, who []scenario.Selector, length time.Duration) scenario.Event {
	return scenario.Event{Do: do, Who: who, For: random.Constant(length), Direction: scenario.Both}
}

// alone applies one occurrence of one of the scenario's events to the group at its full size.
func alone(of *scenario.Scenario, group string, e scenario.Event) Fault {
	s, formed := steady(of, group)
	const longest, settling = time.Hour, 5 * time.Minute
	span := min(of.Duration-e.At, longest)
	if !outlastsRun(of, &e) {
		span = max(span, e.For.Quantile(remedy.Usual)+e.Down.Quantile(remedy.Usual)) + settling
	}
	if e.Do == scenario.CrashLoop {
		e.Until = formed + min(span, untilOrEnd(of, &e)-e.At)
	} else {
		e.Every, e.Times, e.Until = nil, 0, 0
	}
	e.At = formed
	s.Events, s.Duration = []scenario.Event{e}, formed+span
	return Fault{Name: describe(&e), Scenario: s, Group: group, From: formed}
}

func untilOrEnd(s *scenario.Scenario, e *scenario.Event) time.Duration {
	if e.Until > 0 {
		return e.Until
	}
	return s.Duration
}

// outlastsRun reports whether an event stands for a permanent failure, such as a hung consumer.
func outlastsRun(s *scenario.Scenario, e *scenario.Event) bool {
	length := e.For.Quantile(0.5)
	return length > 0 && length >= s.Duration-e.At
}
