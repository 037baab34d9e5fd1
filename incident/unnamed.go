package incident

import (
	"fmt"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/sim/metrics"
)

// The functions in this file decide the group of client records that name none.

// whyLeftOut returns a warning if a group holds only nameless records that add nothing to the other groups, or else "".
func (f *Fold) whyLeftOut(g *group) string {
	if g.name != "" {
		return ""
	}
	records := metrics.Plural(g.records, "record")
	besideLoss := slices.ContainsFunc(f.order, func(o *group) bool { return o != g && o.evictions.count+o.departures.count > 0 })
	var clients []*client
	if g.view != nil {
		clients = g.view.order
	}
	errorFree := len(clients) > 0 && len(g.view.errors) == 0
	switch {
	case g == f.beginnings():
		return fmt.Sprintf("skipped %s that a client logged before it first named its group", records)
	case f.onlySawBrokerStop(g):
		return "a client that names no group failed to reach a broker only while coordinators moved"
	case errorFree && !slices.ContainsFunc(clients, func(c *client) bool { return !f.onlyEchoes(c) }):
		return fmt.Sprintf("skipped %s in which an application repeats a poll timeout, probably in another time zone", records)
	case errorFree && len(f.order) > 1 && g.view.course.count == 0 && !slices.ContainsFunc(g.clues.client.list(), beyondAssignment):
		return fmt.Sprintf("skipped %s of a client that names no group and shows no lasting trouble", records)
	case errorFree && besideLoss && g.from == logs.NoTime && !slices.ContainsFunc(clients, showsCause):
		return fmt.Sprintf("skipped %s of a client without a timestamp or a group name", records)
	}
	return ""
}

func beyondAssignment(c clue) bool { return !isAssignment(c.kind) }

// onlyEchoes reports whether the last poll timeout of a client is one that the same log has for a named group.
func (f *Fold) onlyEchoes(c *client) bool {
	same := func(o *client) bool { return o.source == c.source && o.exceeded == c.exceeded }
	return c.exceeded > 0 && c.SessionsLost+c.Fenced == 0 && slices.ContainsFunc(f.order, func(g *group) bool {
		return g.name != "" && g.view != nil && slices.ContainsFunc(g.view.order, same)
	})
}

// showsCause reports whether a client logged more than that it was no longer a member.
func showsCause(c *client) bool { return c.PollTimeouts+c.SessionsLost+c.Fenced > 0 || c.refused }

// clientsGroup returns the group that a client's record is about: one that names none is about that of the record before.
func (f *Fold) clientsGroup(s *source, e *logs.Event) *group {
	if e.Matched { // that says nothing about the other records of its source or its client ID
		return f.group(e.Group)
	}
	if e.Group == "" {
		if g := f.clientGroups[e.Client]; g != nil && e.Client != "" {
			return g
		}
		if s.group != nil {
			return s.group
		}
	}
	g := f.group(e.Group)
	if e.Group == "" && g == nil && reportsTrouble(e) {
		f.unselected++
	}
	if e.Group == "" && g != nil {
		s.nameless = true
		if g.records == 0 {
			f.nameless = e.Place.Log().Source
		} else if f.nameless != e.Place.Log().Source {
			f.nameless = nobody // of several sources
		}
	}
	if e.Group != "" {
		g = f.named(e, g)
		s.group = g
		if len(f.clientGroups) < mostLive {
			f.clientGroups[e.Client] = g
		}
	}
	return g
}

func reportsTrouble(e *logs.Event) bool {
	return slices.Contains([]logs.Kind{logs.PollTimeout, logs.SessionLost, logs.ClientFenced, logs.JoinFailed, logs.HeartbeatEvicted}, e.Kind)
}

// named gives records without a group, with which a source began, to the group that it names afterwards.
func (f *Fold) named(e *logs.Event, g *group) *group {
	nameless := f.groups[""]
	if nameless == nil || g == nil || g.records > 0 || f.nameless != e.Place.Log().Source {
		return g
	}
	delete(f.groups, "")
	f.order = slices.DeleteFunc(f.order, func(o *group) bool { return o == g })
	nameless.name = e.Group
	f.groups[e.Group] = nameless
	f.recent = nameless
	return nameless
}

// beginnings returns the records that name no group when they are only what stands in logs of clients before these name it:
// nil when there is a client that never does.
func (f *Fold) beginnings() *group {
	for i := range f.sources {
		if s := &f.sources[i]; s.nameless && s.group == nil {
			return nil
		}
	}
	if g := f.groups[""]; g != nil && g.view != nil && (len(g.view.errors) > 0 || slices.ContainsFunc(g.view.order, troubled)) {
		return nil
	}
	return f.groups[""]
}

// onlySawBrokerStop reports whether clients logged only failed connections and a lost coordinator, each just when the
// brokers' logs show coordinators moving.
func (f *Fold) onlySawBrokerStop(g *group) bool {
	clues, moves := g.clues.client.list(), f.moves.list()
	unexplained := func(c clue) bool {
		near := func(m Move) bool { return c.at.Sub(m.At).Abs() <= 30*time.Second }
		ofMove := c.text == logs.ConnectFailed || c.kind == logs.CoordinatorLost || coordinatorError(c.text)
		return !ofMove || !slices.ContainsFunc(moves, near)
	}
	return len(f.groups) > 1 && len(clues) > 0 && !slices.ContainsFunc(clues, unexplained)
}

func timedOutInLibrdkafka(c *client) bool {
	return c.Library == logs.Librdkafka && c.PollTimeouts+c.SessionsLost > 0
}

func troubled(c *client) bool {
	return c.PollTimeouts+c.SessionsLost+c.Evicted+c.Fenced > 0
}
