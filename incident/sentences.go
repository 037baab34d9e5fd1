package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
)

// newcomers follows new members with ids that nobody had, for as long as all are of one client id.
type newcomers struct {
	name        string
	others      bool
	times       int
	first, last logs.Instant
}

func (n *newcomers) came(r *round) *newcomers {
	name := ClientOf(r.Member)
	if n == nil {
		n = &newcomers{name: name, first: r.At}
	}
	n.others = n.others || name == "" || name != n.name
	n.times++
	n.last = r.At
	return n
}

// newSentence says who came with ids that nobody had. One client id again and again may be one process that loses its id each
// time.
func (c *causes) newSentence(t *tally, out *Group) string {
	n := c.newcomers
	if n == nil || n.times < 2 || n.times != t.rebalances || n.others || n.last == n.first {
		return fmt.Sprintf("joins started %s (scale-up, or a client lost its member ID)", metrics.Plural(t.rebalances, "rebalance"))
	}
	every := rounded.Duration(n.last.Sub(n.first) / time.Duration(n.times-1))
	text := fmt.Sprintf("%s joined %s, every %s, each time with a new member ID", n.name, metrics.Times(n.times), every)
	if n.times == 2 {
		text = fmt.Sprintf("%s joined twice, %s apart, each time with a new member ID", n.name, every)
	}
	if out.LeaveCount == 0 && len(out.Evictions) == 0 {
		text += ", and no member left"
	}
	return text + " (scale-up, or a client keeps losing its member ID)"
}

// initialDelay is the default of group.initial.rebalance.delay.ms, for which a coordinator waits for others when the first member
// joins an empty group; it begins anew while members come.
const initialDelay = 3 * time.Second

// startSentence says what is normal about the first rebalance of a group, and what it waited for.
func startSentence(out *Group) string {
	const normal = "the first members joined"
	if out.ClientView && int(out.Generation) > out.Count+1 { // the group is older than these logs
		return "the logged consumers joined"
	}
	waited := firstWait(out)
	times := waited / initialDelay
	if times == 0 || waited%initialDelay > 2*slack { // for something else
		return normal
	}
	anew := ""
	if times > 1 {
		anew = ", extended as more members join"
	}
	return fmt.Sprintf("%s and waited %s for group.initial.rebalance.delay.ms (%s by default%s)", normal, rounded.Duration(waited),
		metrics.Duration(initialDelay), anew)
}

// firstWait returns how long the first join phase of an empty group took that was as long as the initial delay; 0 when none was.
func firstWait(out *Group) time.Duration {
	for i := range out.Rebalances {
		r := &out.Rebalances[i]
		if join, ok := r.Join(); ok && r.IsStartup() && join >= initialDelay {
			return join
		}
	}
	return 0
}

// unsyncedSentence says how many members joined and did not go on, and after what time they were removed.
func (c *causes) unsyncedSentence(t *tally, out *Group) string {
	if c.noSync == 0 && t.stays > 0 {
		return fmt.Sprintf("the group waited %s for the leader's assignment", rounded.Duration(out.Longest[CompletingRebalance]))
	}
	text := fmt.Sprintf("%s joined and never sent SyncGroup", metrics.Plural(max(c.noSync, t.signs), "member"))
	for i := range out.Evictions {
		if e := &out.Evictions[i]; e.After == logs.Completing && e.Silent > 0 {
			return text + fmt.Sprintf("; the session expired %s after the join phase ended", rounded.Duration(e.Silent))
		}
	}
	return text
}

// handover is what shows that a group has another coordinator, where no broker says that it moved.
type handover struct {
	from, to int32         // the brokers of which another one tells of the group; logs.Unknown
	after    time.Duration // since the last record of the former
	lookups  int           // of clients that had given up their partitions and log nothing of a coordinator that is lost
}

// hands returns what shows a handover, with room for it.
func (c *causes) hands() *handover {
	if c.handover == nil {
		c.handover = &handover{from: logs.Unknown, to: logs.Unknown}
	}
	return c.handover
}

// movedSentence says what tells of another coordinator.
func (c *causes) movedSentence(g *group, out *Group) string {
	t, text := &c.tallies[CoordinatorMoved], "the coordinator unloaded the group or shut down"
	switch h := c.hands(); {
	case g.loads > 0:
		text = "a coordinator loaded the group " + metrics.Times(g.loads)
	case h.lookups > 0 && h.lookups == t.signs && t.rebalances == 0:
		text = fmt.Sprintf("a consumer released its partitions and looked up the coordinator again%s", repeated(t.signs))
	case !g.brokered(), t.rebalances == 0 && g.stayed():
		text = fmt.Sprintf("consumers lost the connection to their coordinator, or the broker was no longer the coordinator (%s)", metrics.Plural(max(t.signs, t.rebalances), "line"))
	case g.onlyDisconnected():
		text = "a member rejoined after a disconnect (a request timeout, the network or the broker); no broker logged a coordinator move"
	case g.stayed():
		text = "a rebalance began with a coordinator error" + errorsOf(out)
	case h.from != logs.Unknown && h.to != logs.Unknown && h.from != h.to:
		text = fmt.Sprintf("broker %d was the coordinator %s after the last line of broker %d; the move itself is not logged", h.to, rounded.Duration(h.after), h.from)
	}
	if c.afterLoad == 0 {
		return text
	}
	text += fmt.Sprintf("; %s did not reconnect", metrics.Plural(c.afterLoad, "member"))
	if d := silentAfterLoad(out); d > 0 {
		text += fmt.Sprintf(" within the session timeout (at most %s)", rounded.Duration(d))
	}
	return text
}

// errorsOf lists why assignments were not stored before rebalances.
func errorsOf(out *Group) string {
	var list []string
	for i := range out.Rebalances {
		if e := out.Rebalances[i].Rarely().Error; e != "" && !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	if len(list) == 0 {
		return ""
	}
	return " (" + strings.Join(list, ", ") + ")"
}

// silentAfterLoad is the shortest time after a load in which a member was not heard that was gone then; 0 when there is none.
func silentAfterLoad(out *Group) time.Duration {
	shortest := time.Duration(0)
	for i := range out.Evictions {
		if e := &out.Evictions[i]; e.missedLoad() && e.Silent > 0 && (shortest == 0 || e.Silent < shortest) {
			shortest = e.Silent
		}
	}
	return shortest
}

// migrating says that members of both protocols are in a group; "" when it is not so.
func migrating(out *Group) string {
	classic := 0
	for i := range out.Fleet {
		if id := out.Fleet[i].ID; ClientOf(id) != string(id) {
			classic++
		}
	}
	if consumers := len(out.Fleet) - classic; out.Consumer && classic > 0 && consumers > 0 {
		return fmt.Sprintf("member IDs show %s on the classic protocol and %s on the consumer protocol (an online migration)",
			metrics.Plural(classic, "member"), metrics.Plural(consumers, "member"))
	}
	return ""
}

// hintedSentence describes removals that point to the poll loop without a logged poll timeout.
func hintedSentence(r *removals) string {
	text := subject(r.first.who) + " was no longer a member"
	if d := r.first.sinceJoin; d > 0 {
		text += " " + rounded.Duration(d) + " after it joined"
	}
	if !r.first.SlowPoll {
		return text + repeated(r.count) + ". It had left while still running, as aiokafka does after max_poll_interval_ms"
	}
	return text + repeated(r.count) + ". Its commit failed with an error that blames max.poll.interval.ms"
}

func subject(name string) string { return cmp.Or(name, "a consumer") }

func repeated(n int) string {
	if n < 2 {
		return ""
	}
	return ", " + metrics.Times(n)
}

func stated(reason string) string {
	if reason == "" {
		return ""
	}
	reason, _, _ = strings.Cut(reason, " from ") // Java appends the old and the new metadata
	return fmt.Sprintf(" (client reason: %.80s)", reason)
}
