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
		if seen[c.member] = true; c.member != "" && len(joins) > 0 && answered {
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
