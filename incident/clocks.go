package incident

import (
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
)

// offset finds out how far a client's clock is ahead of the broker's, from what must have come in an order: a JoinGroup is
// sent before its join phase ends, which is before it is answered, and an assignment arrives after the leader sent it; a
// LeaveGroup is sent before the broker logs it. Each bounds the offset, and where all bounds meet it lies.
func (g *group) offset(c *client) *Offset {
	if c.Instance != "" || g.causes.staticReplaced > 0 {
		return nil // a static member that comes back is told the generation at once, long after it began
	}
	b := bounds{low: -maxOffset, high: maxOffset}
	rounds := g.byGeneration()
	used := 0
	for _, j := range c.joins.list() {
		r := rounds[j.Generation]
		if r == nil || j.Generation < 0 || j.Failed != "" || r.Prepared == logs.NoTime {
			continue
		}
		delete(rounds, j.Generation) // who joins again without need is told the generation at once
		used++
		b.after(j.Sent, r.Prepared)
		b.before(j.Answered, r.Prepared, c.precision)
		b.before(j.Synced, r.Assigned, c.precision)
	}
	g.departures.backwards(func(l *Leave) bool {
		for i := range c.leaves {
			if l.Member != "" && l.Member == c.leaves[i].Member && l.Line.Log() != c.source { // a client behind the broker is read first
				used++
				b.after(c.leaves[i].At, l.At)
			}
		}
		return true
	})
	if used == 0 || b.low == -maxOffset || b.high == maxOffset {
		return nil
	}
	o := &Offset{Low: b.low, High: b.high, Rounds: used, Broken: b.broken}
	if zone := ((b.low + b.high) / 2).Round(quarter); zone != 0 && zone.Abs() <= lastZone && zone >= b.low-zoneDrift && zone <= b.high+zoneDrift {
		o.Zone = zone
	}
	return o
}

// OtherZones returns, for each client log that is in another time zone than the broker's, how far it is ahead. It is nil if
// there is none. Read the logs again with it as logs.Options.Ahead, or one incident appears at two times.
func (a *Analysis) OtherZones(sources []*logs.Source) (ahead map[string]time.Duration) {
	for i, source := range sources {
		zone, measured := a.zones[int32(i)]
		for j := 0; j < len(sources) && !measured; j++ { // a rotated file may have no join
			if other := sources[j].Name; strings.HasPrefix(other, source.Name+".") || strings.HasPrefix(source.Name, other+".") {
				zone, measured = a.zones[int32(j)]
			}
		}
		if zone != 0 {
			if ahead == nil {
				ahead = map[string]time.Duration{}
			}
			ahead[source.Name] = zone
		}
	}
	return ahead
}

// zones returns how far the clients of each source are ahead. It is 0 if they disagree, or if the source mixes them with a
// broker or with a group whose zone is unknown.
func (f *Fold) zones() map[int32]time.Duration {
	zones, groups, measured := map[int32]time.Duration{}, map[int32]int{}, map[int32]int{}
	for _, g := range f.order {
		if g.view == nil || !g.brokered() {
			continue
		}
		known := map[int32]bool{}
		for _, c := range g.view.order {
			source := c.source.Source
			// Generations alone can coincide, because a group that is created again counts from 1.
			isMember := g.live[c.Member] != nil || slices.ContainsFunc(g.gone.items, func(m Member) bool { return m.ID == c.Member })
			sure := c.Offset != nil && !c.Offset.Broken && isMember
			if known[source] = known[source] || sure; !sure {
				continue
			}
			if zone, seen := zones[source]; seen && zone != c.Offset.Zone || f.sources[source].writer != nobody {
				zones[source] = 0
			} else {
				zones[source] = c.Offset.Zone
			}
		}
		for source, sure := range known {
			if groups[source]++; sure {
				measured[source]++
			}
		}
	}
	for source := range zones {
		if measured[source] < groups[source] {
			zones[source] = 0
		}
	}
	for i := range f.sources {
		if zone, ok := zones[f.sources[i].log]; ok {
			zones[int32(i)] = zone
		}
	}
	return zones
}

// byGeneration returns the rebalance of each generation, but of those that were lost with a coordinator and came again.
func (g *group) byGeneration() map[int32]*round {
	rounds := map[int32]*round{}
	g.course.rounds.backwards(func(r *round) bool {
		generation := r.Generation
		if _, again := rounds[generation]; again {
			r = nil
		}
		rounds[generation] = r
		return true
	})
	return rounds
}

// The limits of offsets: zones differ by whole quarters of an hour and at most lastZone, clocks beside that by seconds.
const (
	maxOffset = 1000 * time.Hour
	quarter   = 15 * time.Minute
	zoneDrift = time.Minute
	lastZone  = 14 * time.Hour
)

// bounds is where an offset lies.
type bounds struct {
	low, high time.Duration
	broken    bool
}

// after takes that a client wrote something no later than a broker wrote something else. Stamps are cut, a broker's to a
// millisecond.
func (b *bounds) after(client, broker logs.Instant) {
	if client != logs.NoTime && broker != logs.NoTime {
		b.set(max(b.low, client.Sub(broker)-time.Millisecond), b.high)
	}
}

// before takes that a client wrote something no earlier than a broker wrote something else.
func (b *bounds) before(client, broker logs.Instant, precision time.Duration) {
	if client != logs.NoTime && broker != logs.NoTime {
		b.set(b.low, min(b.high, client.Sub(broker)+max(precision, time.Millisecond)))
	}
}

func (b *bounds) set(low, high time.Duration) {
	if low > high {
		b.broken = true
		return
	}
	b.low, b.high = low, high
}

// warn says that clocks differ, when that is more than the error of what is known.
func (o *Offset) warn(group, client string, say func(string, ...any)) {
	middle, half := (o.Low+o.High)/2, (o.High-o.Low)/2
	switch {
	case o.Broken:
		say("%s: the clock of %s was reset or drifts relative to the broker's", group, client)
	case o.Zone != 0:
		say("%s: the timestamps of %s differ by %v from the broker's (another time zone); times are not adjusted", group, client, o.Zone)
	case o.Low > 0 || o.High < 0:
		say("%s: the clock of %s is %v (± %v) ahead of the broker's; times are not adjusted", group, client,
			middle.Round(time.Millisecond), half.Round(time.Millisecond))
	}
}
