package incident

import (
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
)

// The functions in this file find how far a client's log is ahead of the broker's, from events that both have logged.

const (
	sameMoment = 500 * time.Millisecond  // a request and the broker's line about it
	leastSkew  = 1500 * time.Millisecond // less can come from timestamps in whole seconds

	manyMatches = 3 // lines that agree on a zone
)

// OtherZones returns, for each client log with another time zone or clock than the broker's, how far it is ahead. It is nil if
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
	zones, mixed := map[int32]time.Duration{}, map[int32]bool{}
	for _, g := range f.order {
		if g.view == nil || !g.brokered() && g.name != "" {
			continue
		}
		offsets, measured := f.landmarksOf(g).clientOffsets(g), map[int32]bool{}
		for _, c := range g.view.order {
			source := c.source.Source
			ahead, found := offsets[c]
			if measured[source] = measured[source] || found; !found {
				continue
			}
			other, seen := zones[source]
			mixed[source] = mixed[source] || seen && other.Round(quarter) != ahead.Round(quarter)
			if severalHosts := c.source.Pod != nil || seen && (other-ahead).Abs() > sameMoment; severalHosts {
				ahead = ahead.Round(quarter)
			}
			zones[source] = ahead
		}
		for source, found := range measured {
			mixed[source] = mixed[source] || !found && g.name != ""
		}
	}
	for source := range zones {
		if mixed[source] || f.sources[source].writer != nobody {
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

// clientOffsets returns how far each client of a group is ahead. One that shares no event with the broker, such as a refused
// one, gets the zone of all others with its library.
func (m *landmarks) clientOffsets(g *group) map[*client]time.Duration {
	said := map[clientKey][]clue{}
	for _, c := range g.clues.client.list() {
		if key := (clientKey{c.name, c.place.Log()}); c.at != logs.NoTime {
			said[key] = append(said[key], c)
		}
	}
	offsets, peers := map[*client]time.Duration{}, map[logs.Library][]time.Duration{}
	var unknown []*client
	for _, c := range g.view.order {
		lines := said[clientKey{c.Name, c.source}]
		ahead, found := g.measuredOffset(c)
		if !found {
			ahead, found = m.offsetOf(lines)
		}
		if found {
			offsets[c], peers[c.Library] = ahead, append(peers[c.Library], ahead.Round(quarter))
		} else if g.name != "" && len(lines) > 0 {
			unknown = append(unknown, c)
		}
	}
	for _, c := range unknown {
		zones, lines := peers[c.Library], said[clientKey{c.Name, c.source}]
		if len(zones) > 0 && slices.Min(zones) == slices.Max(zones) && m.nearAny(lines, zones[0]) && !m.nearAny(lines, 0) {
			offsets[c] = zones[0]
		}
	}
	return offsets
}

// nearAny reports whether a member joined or left at about the time of a client's last line, if that is in a zone.
func (m *landmarks) nearAny(said []clue, zone time.Duration) bool {
	last := said[len(said)-1].at.Add(-zone)
	for _, marks := range m.changes {
		if nearestOffset(last, marks).Abs() < rolloutStep {
			return true
		}
	}
	return false
}

// measuredOffset returns how far a dynamic classic member is ahead, from the bounds that its joins give.
func (g *group) measuredOffset(c *client) (ahead time.Duration, found bool) {
	// Generations alone can coincide, because a group that is created again counts from 1.
	if g.live[c.Member] == nil && !slices.ContainsFunc(g.gone.items, func(m Member) bool { return m.ID == c.Member }) {
		return 0, false
	}
	o := g.offset(c)
	switch {
	case o == nil || o.Broken:
		return 0, false
	case o.High-o.Low > sameMoment:
		return o.Zone, o.Zone != 0 || o.Low <= 0 && o.High >= 0
	}
	return withSkew(o.Zone, o.High), true // a response is logged sooner than a request is answered
}

// withSkew returns an offset if it differs noticeably from its time zone, and otherwise the zone.
func withSkew(zone, offset time.Duration) time.Duration {
	if (offset - zone).Abs() < leastSkew {
		return zone
	}
	return offset.Round(time.Millisecond)
}
