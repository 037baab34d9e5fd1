package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/stable"
	"simulate/sim/wire"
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

// landmarks are the times of a coordinator's lines that a client logs too.
type landmarks struct {
	joins, leaves map[wire.MemberID][]logs.Instant
	generations   map[int32][]logs.Instant
	known         map[wire.MemberID]bool
	changes       map[string][]logs.Instant // the joins and leaves of each client ID
}

// landmarksOf returns the landmarks of a group. For clients that name no group, it returns those of all groups.
func (f *Fold) landmarksOf(g *group) *landmarks {
	m := &landmarks{
		joins: map[wire.MemberID][]logs.Instant{}, leaves: map[wire.MemberID][]logs.Instant{},
		generations: map[int32][]logs.Instant{}, known: map[wire.MemberID]bool{}, changes: map[string][]logs.Instant{},
	}
	groups := []*group{g}
	if g.name == "" {
		groups = f.order
	}
	for _, of := range groups {
		for _, c := range of.clues.broker.list() {
			m.add(c)
		}
		for _, c := range of.clues.changes.list() {
			m.add(c.clue)
		}
		members := slices.Clone(of.gone.items)
		for _, live := range of.live {
			members = append(members, live.Member)
		}
		stable.Sort(members, func(a, b Member) int { return cmp.Compare(a.Joined, b.Joined) })
		for i := range members { // the clue of a static member's return has only its old ID
			if id := members[i].ID; m.joins[id] == nil {
				m.add(clue{kind: logs.MemberAdded, member: id, name: string(members[i].Instance), at: members[i].Joined})
			}
		}
	}
	return m
}

func (m *landmarks) add(c clue) {
	if c.at == logs.NoTime {
		return
	}
	m.known[c.member] = c.member != ""
	switch c.kind {
	case logs.Completing:
		m.generations[c.generation] = append(m.generations[c.generation], c.at)
		return
	case logs.MemberIDIssued, logs.MemberAdded, logs.ConsumerJoined:
		m.joins[c.member] = append(m.joins[c.member], c.at)
	case logs.MemberLeft, logs.ConsumerLeft:
		m.leaves[c.member] = append(m.leaves[c.member], c.at)
	case logs.StaticReplaced, logs.Fenced:
	default:
		return
	}
	id := ClientOf(c.member)
	if id == string(c.member) || c.name != "" { // the member ID does not contain the client ID
		id = ""
	}
	if all := m.changes[id]; len(all) == 0 || elapsed(all[len(all)-1], c.at).Abs() > simultaneous { // a join has two lines
		m.changes[id] = append(all, c.at)
	}
}

// of returns the times at which the coordinator may have logged what a client's line says about a member. starting says that
// its process has not joined before.
func (m *landmarks) of(c *clue, starting bool) []logs.Instant {
	switch {
	case !m.known[c.member]:
	case c.kind == logs.LeaveSent, c.pollTimeout():
		return m.leaves[c.member]
	case c.kind == logs.MemberIDChanged, c.kind == logs.JoinSent && c.consumer, c.askedForID():
		return m.joins[c.member]
	case c.kind == logs.JoinAnswered && starting: // a static member that returns gets the generation at once
		return slices.Concat(m.generations[c.generation], m.joins[c.member])
	case c.kind == logs.JoinAnswered:
		return m.generations[c.generation]
	}
	return nil
}

// offsetOf returns how far a client's lines are ahead of the landmarks.
func (m *landmarks) offsetOf(said []clue) (ahead time.Duration, found bool) {
	const mostCompared = 500
	said = said[max(0, len(said)-mostCompared):]
	votes, compared, starting := zoneVotes{}, 0, false
	for i := range said {
		c := &said[i]
		if marks := m.of(c, starting); len(marks) > 0 {
			if nearestOffset(c.at, marks).Abs() <= longWait { // a line that matches as it is keeps its log in the zone
				return withSkew(0, m.skew(said)), true
			}
			votes.add(c.at, marks, quarter, prompt)
			compared++
		}
		starting = c.kind == logs.ClientStarted || starting && !c.joined()
	}
	if zone, n := votes.winner(); n >= manyMatches || n > 0 && 2*n >= compared {
		return zone, true
	}
	return m.zoneByTiming(said)
}

// skew returns the offset on which all promptly answered first joins agree, or else 0. A join that was not
// answered at once may have been delayed on its way.
func (m *landmarks) skew(said []clue) time.Duration {
	var offsets []time.Duration
	seen := map[wire.MemberID]bool{}
	for i, c := range said {
		joins := m.joins[c.member]
		first := (c.kind == logs.JoinSent && c.consumer || c.kind == logs.MemberIDChanged) && !seen[c.member]
		answered := first && slices.ContainsFunc(said[i+1:], func(next clue) bool {
			return (next.reconciling() || next.joined()) && elapsed(c.at, next.at) < sameMoment
		})
		if seen[c.member] = true; c.member != "" && len(joins) > 0 && (answered || c.askedForID()) {
			offsets = append(offsets, nearestOffset(c.at, joins))
		}
	}
	if len(offsets) == 0 || slices.Max(offsets)-slices.Min(offsets) > sameMoment || offsets[0].Abs() > longWait {
		return 0
	}
	return offsets[0]
}

func nearestOffset(at logs.Instant, marks []logs.Instant) time.Duration {
	nearest := at.Sub(marks[0])
	for _, mark := range marks {
		if d := at.Sub(mark); d.Abs() < nearest.Abs() {
			nearest = d
		}
	}
	return nearest
}

// zoneByTiming finds the zone of a log without member IDs, such as one of warnings. A client leaves or rejoins just when it
// logs a timeout. The match has to be too exact, or too frequent, to be chance.
func (m *landmarks) zoneByTiming(said []clue) (zone time.Duration, found bool) {
	const fewPairs = 20 // each pair matches by chance once in 1,800
	votes, timeouts, pairs, last := zoneVotes{}, 0, 0, logs.NoTime
	for _, c := range said {
		lost := c.pollTimeout() || c.rejected() || c.sessionTimer() || c.kind == logs.ClientFenced
		if repeated := last != logs.NoTime && elapsed(last, c.at) < sameMoment; !lost || repeated {
			continue
		}
		id, _, _ := strings.Cut(c.name, "#")
		marks := m.changes[id]
		if len(marks) == 0 {
			marks = m.changes[""]
		}
		inTime := len(marks) > 0 && nearestOffset(c.at, marks).Abs() < rolloutStep
		if stranger := c.member != "" && !m.known[c.member]; inTime || stranger {
			return 0, false
		}
		votes.add(c.at, marks, 2*quarter, sameMoment)
		timeouts, pairs, last = timeouts+1, pairs+len(marks), c.at
	}
	zone, n := votes.winner()
	return zone, n > 0 && pairs <= fewPairs || n >= manyMatches && 2*n >= timeouts
}

// zoneVotes counts the lines that each time zone would match with a landmark.
type zoneVotes map[time.Duration]int

func (v zoneVotes) add(at logs.Instant, marks []logs.Instant, step, tolerance time.Duration) {
	var voted []time.Duration
	for _, mark := range marks {
		zone := at.Sub(mark).Round(step)
		if zone.Abs() <= lastZone && (at.Sub(mark)-zone).Abs() <= tolerance && !slices.Contains(voted, zone) {
			v[zone], voted = v[zone]+1, append(voted, zone)
		}
	}
}

// winner returns the zone with the most votes, or no votes for a tie.
func (v zoneVotes) winner() (zone time.Duration, votes int) {
	tied := false
	for z, n := range v {
		if n >= votes {
			zone, votes, tied = z, n, n == votes
		}
	}
	if tied {
		return 0, 0
	}
	return zone, votes
}
