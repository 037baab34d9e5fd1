package metrics

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
)

// Outage is an unbroken period in which some partitions of a group were not consumed.
type Outage struct {
	Since, Until clock.Time
	Partitions   int           // the maximum at one time
	Downtime     time.Duration // partition-time
	Open         bool          // it lasts at the end of the period
}

// For returns the length of the outage.
func (o *Outage) For() time.Duration { return o.Until.Sub(o.Since) }

// Busy is a period in which an application did not poll. Its Kind is trace.NoKind if there was none.
type Busy struct {
	Kind  trace.Kind // StallBegan, ProcessingBegan or CallbackBegan
	Since clock.Time
	For   time.Duration
	Why   string // the text of the event, such as trace.ErrorBackOff
}

// busyAt returns the busy period that the process is in at t. One that has just ended counts too, because its effect
// takes a request to reach the coordinator.
func (p *process) busyAt(t clock.Time) Busy {
	if t.Sub(p.busy.Since)-time.Second >= p.busy.For {
		return Busy{}
	}
	return p.busy
}

// outages returns the outages of a period, without the group's startup.
func (h *history) outages(p period) (list []Outage) {
	for _, counted := range h.counted() {
		list = append(list, h.outagesIn(p.during(counted), p.to)...)
	}
	return list
}

func (h *history) outagesIn(p period, end clock.Time) []Outage {
	var list []Outage
	for i, down := range h.down {
		since, until := max(down.at, p.from), p.to
		if i+1 < len(h.down) {
			until = min(until, h.down[i+1].at)
		}
		if down.unassigned == 0 || until <= since {
			continue
		}
		if n := len(list); n == 0 || list[n-1].Until < since {
			list = append(list, Outage{Since: since})
		}
		o := &list[len(list)-1]
		o.Until, o.Open = until, until == end
		o.Partitions = max(o.Partitions, down.unassigned)
		o.Downtime += time.Duration(down.unassigned) * until.Sub(since)
	}
	return list
}

// Outages returns the outages of a group up to an instant.
func (f *Fold) Outages(group string, end clock.Time) []Outage {
	return f.group(group).outages(period{to: end, before: end.Add(1)})
}

// Detailed is Summary with what reports need to explain a run: each group's Outages and Events, and Stuck.Stopped.
// No metric depends on them, so sweeps do not compute them.
func (f *Fold) Detailed(end clock.Time) Summary {
	s := f.Summary(end)
	for i, h := range f.groups {
		h.addContext(&s.Groups[i], period{to: end, before: end.Add(1)})
	}
	return s
}

func (h *history) addContext(g *Group, p period) {
	g.Outages = h.outages(p)
	g.Events = within(h.faults, p, func(e Happening) clock.Time { return e.At })
	for i := range g.Stuck {
		s := &g.Stuck[i]
		s.Stopped, _ = h.unheld(period{from: s.Since, to: s.Until, before: s.Until})
	}
	if g.Consumer != nil {
		g.Consumer.Migrated = h.migrated(p)
		g.Consumer.OnlyClassic = h.size(p) > 0 && g.Consumer.Migrated == 0
	}
}
