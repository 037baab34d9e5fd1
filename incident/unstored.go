package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// appendFailed passes a failed write on to the groups of its partition. The write after a session expiry concerns only the
// group that its timer names.
func (f *Fold) appendFailed(w int32, e logs.Event) {
	groupAndMember, afterExpiry := strings.CutPrefix(e.Text, "heartbeat-")
	if afterExpiry {
		e.Text = ""
	} else if len(f.refused) < mostShards {
		f.refused[shard{w, e.Partition}] = logs.Event{At: e.At, Place: e.Place, Text: e.Text}
	}
	for _, g := range f.shards[shard{w, e.Partition}] {
		if !afterExpiry || g.hadTimer(groupAndMember) {
			if !g.episodes.countRepeat(&e) {
				f.note(g, w, &e)
			}
			g.appendFailed(&e)
		}
	}
}

// countRepeat adds a failed write to the last event of the episode, if that is the same failure of a moment ago. Every offset
// commit logs one, so an outage would otherwise fill several episodes.
func (all *episodes) countRepeat(e *logs.Event) bool {
	const within = 10 * time.Second
	now := all.now
	if now == nil || len(now.events) < maxLines || e.At == logs.NoTime {
		return false
	}
	recent := now.events[len(now.events)-maxLines:] // so many lines remain as evidence
	last, another := &recent[maxLines-1], func(r record) bool { return r.Kind != logs.AppendFailed }
	if slices.ContainsFunc(recent, another) || last.Text != e.Text || e.At < last.At || e.At.Sub(last.At) > within {
		return false
	}
	last.repeats, last.For = last.repeats+1, e.At.Sub(last.At)
	now.to, now.active = max(now.to, e.At), max(now.active, e.At)
	return true
}

// replayFailure replays a failed write and its repeats.
func (g *group) replayFailure(r *record) {
	g.appendFailed(&r.Event)
	repeat := r.Event
	repeat.At = r.At.Add(r.For)
	for range r.repeats {
		g.causes.storeFailed(&repeat)
	}
}

// hadTimer reports whether a heartbeat timer is that of an evicted member, or of a static member that got another ID. The group's
// name alone can begin another's.
func (g *group) hadTimer(timer string) (found bool) {
	member, named := strings.CutPrefix(timer, g.name+"-")
	if !named {
		return false
	}
	g.evictions.backwards(func(e *Eviction) bool {
		found = string(e.Member) == member
		return !found
	})
	instance := g.byName[ClientOf(wire.MemberID(member))] // the log may not have named that ID yet
	return found || instance != nil && instance.replacedAt != 0
}

// appendFailed takes an append to the group's partition that failed. What comes right behind the leader's assignment is of
// that: the group does not become Stable, and soon begins the next rebalance.
func (g *group) appendFailed(e *logs.Event) {
	g.causes.storeFailed(e)
	c := &g.course
	r := c.rounds.last()
	if r == nil || c.state != Stable || r.Assigned != c.since || e.At == logs.NoTime || e.At < c.since ||
		e.At.Sub(c.since) > slack {
		return
	}
	r.rare().Unstored = cmp.Or(storeError(e.Text), "an error")
}

// storeError names what kept an assignment from being stored, in the text of the failed append or, since 3.4, of the rebalance
// that it begins; "" when that does not say.
func storeError(text string) string {
	if before, _, ok := strings.Cut(text, " when storing group assignment"); ok {
		_, name, _ := strings.Cut(before, "Error ")
		return name
	}
	return errorName(text)
}

// unstored takes back that the group became Stable at the end of the log, where the assignment could not be stored. A later
// line shows that the group went on, and that the error was of something else.
func (c *course) unstored(until logs.Instant) {
	r := c.rounds.last()
	if r == nil || r.Rarely().Unstored == "" || c.now != nil || c.state != Stable || r.Assigned != c.since ||
		until.Sub(c.since) > time.Second {
		return
	}
	ended := r.Until
	c.refused(max(c.last, c.since))
	c.state, r.Ended, r.Until = CompletingRebalance, metrics.Open, ended
}
