package reproduce

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/internal/diagnosis/finding"
	"simulate/sim/scenario"
)

// WholeLog is the value of Options.Incident that rebuilds all incidents of a group in one scenario.
const WholeLog = -1

// Selection says which part of the logs a scenario covers.
type Selection struct {
	Incident  int  // its number in the report of analyze; 0 for the whole log
	Incidents int  // of the group, without routine ones
	Groups    int  // in the logs
	Partial   bool // the logs have other episodes of the group
	Truncated bool // the incident is too long, so only its beginning is rebuilt
}

// selected is the part of a log that is rebuilt.
type selected struct {
	Selection
	log   *Log
	group *incident.Group // the history of that part
	lead  *incident.Fault // the fault that analyze reports first; nil

	incident *finding.Incident // as analyze reports it; the worst one, if the whole log is rebuilt
}

// choose returns the incident that the options ask for, or else the worst one of the worst group.
func (l *Log) choose(ctx context.Context, o *Options) (*selected, error) {
	g, err := l.group(o.Group)
	if err != nil {
		return nil, err
	}
	x := &selected{log: l, group: g, Groups: len(l.Analysis.Groups)}
	if l.OnlyGroup() != nil {
		x.Groups = 1
	}
	all := diagnosis.Incidents(g, incident.Options{})
	for i := range all {
		if !all[i].Routine {
			x.Incidents++
		}
	}
	if o.Incident > max(1, x.Incidents) {
		return nil, fmt.Errorf(`--incident %d: group %s has %d; "simulate analyze" lists them`, o.Incident, scenario.Brief(g.Name), x.Incidents)
	}
	x.incident = &all[max(1, o.Incident)-1]
	if chosen := x.incident; o.Incident != WholeLog {
		x.Incident = max(1, o.Incident)
		x.group, x.Partial = chosen.Group, chosen.From > g.From || chosen.To < g.To
		if chosen.Findings[0].Rank > 0 {
			x.lead = &incident.GroupFaults(x.group.Faults)[chosen.Findings[0].Rank-1][0]
		}
	}
	if (l.cut[g.Name] || l.cut[""]) && o.Reread != nil && x.group.From != logs.NoTime {
		if err := x.reread(ctx, o.Reread); err != nil {
			return nil, err
		}
	}
	return x, x.log.usable(x.group)
}

// A scenario of more than mostRebalances would take minutes to fit, so only the first stormEvents of a storm are rebuilt.
const (
	mostRebalances = 300
	stormEvents    = 300
)

var errEnough = errors.New("the rest of the log is not needed")

// reread fetches the events of an incident that the first reading had no room for.
func (x *selected) reread(ctx context.Context, open func() (incident.Source, error)) error {
	source, err := open()
	if err != nil {
		return err
	}
	g, part, fold := x.group, newLog(), incident.NewFold(incident.Options{})
	part.Analysis, part.sources, part.from = x.log.Analysis, x.log.sources, g.From
	room, before := mostEvents, 0
	if g.Count+g.EpochCount > mostRebalances {
		room = stormEvents
	}
	err = source.Each(ctx, func(e *logs.Event) error {
		kept := len(part.events[g.Name])
		switch {
		case e.Group != g.Name && e.Group != "":
			return nil
		case e.At < g.From:
			part.keep(e)
			before = len(part.events[g.Name])
			return nil
		case e.At > g.To.Add(longestSession):
			return errEnough
		case e.At <= g.To && (kept-before >= room || e.At.Sub(g.From) > mostTime):
			x.Truncated = true
			return errEnough
		}
		part.keep(e)
		fold.Add(e)
		return nil
	})
	if err != nil && !errors.Is(err, errEnough) {
		return err
	}
	if x.log = part; x.Truncated {
		x.group, err = (&Log{Analysis: fold.Analysis()}).group(g.Name)
		return err
	}
	return nil
}

// ranked groups faults as analyze does. The group of the incident's own fault comes first.
func (x *selected) ranked(faults []incident.Fault, assume incident.FaultKind) [][]incident.Fault {
	isMove := func(f incident.Fault) bool { return f.Symptom == incident.SymptomCoordinator }
	others := slices.DeleteFunc(slices.Clone(faults), isMove)
	besideOthers := len(others) > 0 && len(others) < len(faults) && assume != incident.FaultCoordinator
	if besideOthers && diagnosis.MovesHarmless(x.group) && !x.planned() {
		faults = others // the scenario still has the moves, but they are no cause of the trouble
	}
	all := incident.GroupFaults(faults)
	i := slices.IndexFunc(all, func(same []incident.Fault) bool {
		return x.lead != nil && slices.ContainsFunc(same, func(f incident.Fault) bool {
			return f.Member == x.lead.Member && f.At == x.lead.At && f.Symptom == x.lead.Symptom
		})
	})
	if i > 0 {
		return slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}
	return all
}

// planned reports whether graceful changes explain the incident. Restarts that recur in other episodes may not be planned.
func (x *selected) planned() bool {
	_, keepsRestarting := diagnosis.BeyondDeployment(x.incident)
	return !keepsRestarting && diagnosis.Planned(x.group)
}

// idleFrom returns when the group lost its last member, if the log then shows none for longer than any timeout lasts.
func (x *selected) idleFrom() logs.Instant {
	empty := logs.NoTime
	for _, e := range x.log.events[x.group.Name] {
		switch {
		case e.At < x.group.From:
		case e.Kind == logs.EmptyGroup && e.At <= x.group.To:
			empty = e.At
		case (e.Kind == logs.Preparing || ofConsumerGroup(&e)) && (e.At <= x.group.To || since(empty, e.At) < longestSession):
			empty = logs.NoTime
		}
	}
	if since(empty, x.log.Analysis.To) < longestSession {
		return logs.NoTime
	}
	return empty
}

// inherit completes the members that predate a story from the events before it, and returns the others that were left.
func (s *story) inherit(earlier []logs.Event) (others []*life) {
	past := &story{events: earlier, unseen: make([]bool, len(earlier))}
	for i := range earlier {
		past.note(i)
	}
	for _, was := range slices.Backward(past.lives) {
		if was.end != stays || was.pending {
			continue
		}
		i := slices.IndexFunc(s.lives, func(l *life) bool {
			return l.id != "" && (l.id == was.id || !l.joins && was.id == "" && incident.ClientOf(l.id) == string(was.instance))
		})
		l := &life{id: was.id, until: -1}
		if i >= 0 {
			l = s.lives[i]
		} else {
			others = append(others, l)
		}
		l.instance, l.reason, l.consumer, l.direct = was.instance, was.reason, was.consumer, was.direct
	}
	return others
}
