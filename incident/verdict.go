package incident

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// stayed reports whether the brokers that logged say nothing of another coordinator, whatever clients say.
func (g *group) stayed() bool { return g.brokered() && g.loads == 0 && g.causes.moves == 0 }

// weight is how much a cause did: the rebalances, and where others waited for somebody, that too.
func (g *group) weight(c *Cause) int {
	weight := c.Rebalances + g.causes.tallies[c.Kind].stays
	if c.Kind == CoordinatorMoved {
		weight += g.causes.afterLoad
	}
	return weight
}

// weigh moves what the whole history shows to be something else.
func (g *group) weigh(out *Group) {
	c := &g.causes
	if g.brokered() || len(out.Evictions)+c.tallies[PollTimeouts].signs+c.tallies[CoordinatorMoved].signs+g.lostSessions() > 0 || out.lateClient() {
		c.wait = joinWait{} // the logs have a better explanation
	}
	c.retractRestarts(out)
	if l := c.loop.found(); l != nil {
		c.tallies[MetadataChanges].rebalances = max(0, c.tallies[MetadataChanges].rebalances-l.times)
		c.tallies[LeaderLoop] = tally{rebalances: l.times, lines: l.lines}
	}
	if migrating(out) != "" && c.tallies[Migration].signs == 0 && len(out.Epochs) > 0 {
		c.tallies[Migration].sign(out.Epochs[0].Lines[0])
	}
	for i := range out.Stuck {
		s := &out.Stuck[i]
		s.Cause = g.stuckCause(s, out)
		c.tallies[s.Cause].stay(s.Lines)
		if s.Cause == PollTimeouts { // the member was alive, and late
			c.tallies[SlowRejoin].stay(s.Lines)
		}
	}
	if c.wait.took > 0 {
		c.tallies[SlowRejoin].sign(c.wait.line)
		if c.wait.stale {
			c.tallies[Restarts].sign(c.wait.line)
		}
	}
	c.tallies[SlowRejoin].signs += c.notRejoined
	c.tallies[BrokerPause].signs = c.bursts
	// A few restarts meet that interval by chance.
	periodic := out.LeaveCount > 0 && 2*c.fiveMinutes >= out.LeaveCount
	if periodic && c.tallies[PollTimeouts].signs == 0 && c.tallies[Restarts].signs > 0 && !g.saidWhy() && !out.leavesExplained() {
		c.tallies[PollTimeouts] = tally{rebalances: c.tallies[Restarts].rebalances, signs: c.fiveMinutes, lines: c.tallies[Restarts].lines}
	}
	if (out.State == Empty || out.State == Dead) && out.LeaveCount > 0 && out.Count <= 2 && !c.noLeave() && c.tallies[Restarts].rebalances > 0 {
		c.tallies[Shutdown] = c.tallies[Restarts]
		c.tallies[Restarts] = tally{}
	}
	if c.returned == 0 && c.staticReplaced == 0 && !c.noLeave() {
		c.tallies[Departures], c.tallies[Restarts] = c.tallies[Restarts], tally{}
	}
}

// leavesExplained reports whether members left, and none of them can have had a poll timeout.
func (g *Group) leavesExplained() bool {
	left := func(f Fault) bool { return f.Symptom == SymptomLeft }
	maybeSlow := func(f Fault) bool { return left(f) && slices.Contains(f.Kinds, FaultSlow) }
	return slices.ContainsFunc(g.Faults, left) && !slices.ContainsFunc(g.Faults, maybeSlow)
}

// saidWhy reports whether some member said why it left.
func (g *group) saidWhy() bool {
	return slices.ContainsFunc(g.departures.items, func(l Leave) bool { return l.ClientReason != "" })
}

// silentSentence names the client whose session expired most often.
func (g *group) silentSentence() (string, wire.MemberID) {
	var who string
	var worst *silence
	byClient := g.causes.silent
	for _, name := range slices.Sorted(maps.Keys(byClient)) {
		if s := byClient[name]; worst == nil || s.times > worst.times {
			who, worst = name, s
		}
	}
	switch unexplained := &g.causes.unexplained; {
	case worst != nil:
	case g.lostSessions() > 0:
		return "a consumer got no heartbeat response within its session timeout" + repeated(g.lostSessions()), ""
	case unexplained.count > 0:
		who = unexplained.first.who
		return subject(who) + " was removed from the group" + repeated(unexplained.count) +
			". This log does not say whether the session timeout or the rebalance timeout removed it", wire.MemberID(who)
	default:
		return "", ""
	}
	text := "the coordinator received no heartbeat from " + subject(who) + " within the session timeout"
	switch {
	case worst.session > 0:
		text += " (" + metrics.Duration(worst.session) + ")"
	case worst.shortest > 0 && worst.shortest < time.Minute: // a longer bound says nothing new
		text += " (at most " + rounded.Duration(worst.shortest) + ")"
	}
	return text + repeated(worst.times) + likewise(len(byClient)-1), wire.MemberID(who)
}

// likewise says how many clients there are beside the one that is named.
func likewise(more int) string {
	if more <= 0 {
		return ""
	}
	return fmt.Sprintf("; the same happened to %s", metrics.Plural(more, "other client ID"))
}

func (g *group) lostSessions() int {
	n := 0
	if g.view != nil {
		for _, c := range g.view.order {
			n += c.SessionsLost
		}
	}
	return n
}

// pollSentence names whose application polled too late.
func (g *group) pollSentence(t *tally) (string, wire.MemberID) {
	byName := map[string]int{}
	for _, l := range g.departures.list() {
		if !l.PollTimeout {
			continue
		}
		name := ClientOf(l.Member)
		if name == "" { // a log can begin after the member got its ID
			name = g.view.writerOf(l.Line)
		} else if name == string(l.Member) { // under the consumer protocol, a member ID contains no client ID
			name = cmp.Or(g.view.nameOf(l.Member), name)
		}
		byName[name]++
	}
	left := len(byName) // the log of a client may have another name for it than its member id
	limit := ""
	loops, ofLeaves := map[string]overrunSeries{}, maps.Clone(byName)
	var stall time.Duration
	openStalls, logged := 0, map[string]bool{}
	if g.view != nil {
		for _, c := range g.view.order {
			if d := c.pollInterval(); d > 0 {
				limit = " (" + metrics.Duration(d) + ")"
			}
			stall, openStalls = max(stall, c.longestStall), openStalls+c.PollTimeouts-c.endedStalls
			if c.overruns.longest.count > loops[c.Name].count {
				loops[c.Name] = c.overruns.longest
			}
			if c.PollTimeouts > 0 {
				logged[c.Name] = true
			}
			if name := c.Name; c.PollTimeouts > 0 && ofLeaves[name] == 0 {
				byName[name] += c.PollTimeouts // pods often share the name
			} else if c.PollTimeouts > 0 && g.epochs.consumer { // the coordinator can evict a member before it leaves
				byName[name] = max(byName[name], c.PollTimeouts)
			}
		}
	}
	who := ""
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		if byName[name] > byName[who] || who == "" {
			who = name
		}
	}
	switch hinted := &g.causes.hinted; {
	case len(byName) > 0:
	case hinted.count > 0:
		return hintedSentence(hinted), wire.MemberID(hinted.first.who)
	case g.causes.fiveMinutes > 0:
		return fmt.Sprintf("a client left without a reason and rejoined at a 5-minute interval (%s), which matches the default "+
			"max.poll.interval.ms", metrics.Times(t.signs)), ""
	}
	text := fmt.Sprintf("%s did not poll within max.poll.interval.ms%s%s", subject(who), limit, repeated(byName[who]))
	if g.epochs.consumer {
		left = max(left, len(logged))
	}
	text += likewise(cmp.Or(left, len(byName)) - 1)
	if loop := loops[who]; loop.count >= leastLoop {
		text += ". " + loop.sentence()
	} else if stall > 0 && openStalls > 0 {
		text += ". One stall lasted " + rounded.Duration(stall) + ", but the log does not show the end of each"
	} else if stall > 0 {
		text += ". The application got that error from its next poll, so the time between polls was up to " + rounded.Duration(stall)
	} else if limit != "" { // librdkafka's "exceeded by" is the delay of its own timer
		text += ". The length of the stall is unknown: \"exceeded by\" is only how late the client noticed"
	}
	if strings.Contains(who, "#consumer-") { // librdkafka's handle is no member ID
		return text, ""
	}
	return text, wire.MemberID(who)
}

func (c *causes) loopSentence(out *Group) (string, wire.MemberID) {
	l := c.loop.found()
	text := fmt.Sprintf("%s rejoined %s, every %s", l.member, metrics.Times(l.times), rounded.Duration(l.period))
	if out.UnseenCount > 0 {
		text += fmt.Sprintf("; generation numbers show %s", metrics.Plural(out.UnseenCount, "more rebalance"))
	}
	return text, l.member
}

func restartSentence(c *causes, out *Group) string {
	var parts []string
	switch {
	case c.replaced > 0:
		parts = append(parts, "a process probably ended without LeaveGroup"+repeated(c.replaced)+
			": a new member with the same client ID had to wait until the old member's session expired")
	case c.wait.stale:
		parts = append(parts, fmt.Sprintf("%s waited %s to join and became the leader. A former member probably did not leave the group "+
			"(no LeaveGroup), so the coordinator waited for its session to expire", subject(c.wait.who), rounded.Duration(c.wait.took)))
	}
	stopped := out.LeaveCount
	for _, l := range out.Leaves {
		if l.PollTimeout { // another cause counts it
			stopped--
		}
	}
	if c.returned > 0 {
		parts = append(parts, fmt.Sprintf("%s left, and %d joined with the same client ID within a minute", metrics.Plural(stopped, "member"), c.returned))
	} else if c.replaced > 0 && stopped > 0 { // this cause has their rebalances too
		parts = append(parts, metrics.Plural(stopped, "other member")+" did send LeaveGroup")
	}
	if c.staticReplaced > 0 {
		parts = append(parts, "a static member rejoined with a new member ID"+repeated(c.staticReplaced))
	}
	return strings.Join(parts, "; ")
}

func (c *causes) slowSentence(out *Group) string {
	var longest *Stuck
	for i := range out.Stuck {
		if s := &out.Stuck[i]; (s.Cause == SlowRejoin || s.Cause == PollTimeouts) && (longest == nil || s.For() > longest.For()) {
			longest = s
		}
	}
	switch late := c.missedJoin.first; {
	case c.missedJoin.count > 0:
		return fmt.Sprintf("%s was told to rejoin, and %s later it was no longer a member%s", subject(late.who), rounded.Duration(late.sinceTold), repeated(c.missedJoin.count))
	case longest != nil && len(longest.Missing) == 0:
		return fmt.Sprintf("the rebalance waited %s for a member to rejoin. The logs do not say which member", rounded.Duration(longest.For()))
	case longest != nil && longest.Open:
		return fmt.Sprintf("%s had not rejoined after %s, when the log ends", names(longest.Missing), rounded.Duration(longest.For()))
	case longest != nil:
		return fmt.Sprintf("the rebalance waited %s for %s to rejoin", rounded.Duration(longest.For()), names(longest.Missing))
	case c.notRejoined > 0:
		return metrics.Plural(c.notRejoined, "member") + " did not rejoin within the rebalance timeout"
	case c.wait.took > 0:
		return fmt.Sprintf("%s waited %s to join, because another member was busy or gone", subject(c.wait.who), rounded.Duration(c.wait.took))
	case c.unexplained.count == 0:
		return ""
	}
	text := "the rebalance timeout removes a member that is still processing when the group rebalances"
	if slices.ContainsFunc(out.Clients, func(c Client) bool { return c.Library == logs.Sarama }) {
		text += " (a ConsumeClaim that does not return)"
	}
	return text
}

// lacking lists what would have to be logged to be sure.
func (g *group) lacking(out *Group) []string {
	var list []string
	lostItsID := func(r Rebalance) bool {
		return r.Reason == trace.MemberJoined && strings.Contains(r.ClientReason, "UNKNOWN_MEMBER_ID")
	}
	showsRemoval := len(out.Evictions)+out.LeaveCount > 0 || out.ClientView || g.resumed
	if !showsRemoval && (g.removedEarlier || slices.ContainsFunc(out.Rebalances, lostItsID)) {
		list = append(list, faultdetail.EarlierEviction)
	}
	if out.From == logs.NoTime {
		list = append(list, "the same lines with timestamps")
	}
	if out.ClientView {
		list = append(list, "the coordinator's server.log, for rebalance reasons and the other members")
	}
	if out.UnseenCount > 0 {
		list = append(list, unseenSentence(out))
	}
	if g.course.assignments == assignmentsOmitted {
		list = append(list, `the "Assignment received" lines: without them, a wait in CompletingRebalance is not seen`)
	}
	if n := out.ByReason[trace.NoReason]; n > 0 && !out.ClientView {
		list = append(list, fmt.Sprintf("client logs, for the reason of %s (Kafka brokers log it since 2.1)", metrics.Plural(n, "rebalance")))
	}
	if n := out.TimeIn[Elsewhere]; n > 0 && len(g.writers) == 1 && g.away {
		list = append(list, fmt.Sprintf("the other brokers' logs: this broker was not the coordinator for %s", rounded.Duration(n)))
	}
	if n := g.causes.tallies[SessionTimeouts].signs; n > 0 && len(out.Clients) == 0 {
		list = append(list, "the evicted consumers' logs, to see why their heartbeats stopped")
	}
	if t := &g.causes.tallies[SlowRejoin]; t.signs+t.stays > 0 && len(out.Clients) == 0 {
		list = append(list, faultdetail.LateRejoins)
	}
	if out.headless() && !g.resumed {
		list = append(list, faultdetail.EarlierLines)
	}
	if out.Consumer && !g.epochs.told {
		list = append(list, faultdetail.DebugLog)
	}
	return list
}

// unseenSentence says how often the group rebalanced while nobody logged it, by the gap with the most rebalances.
func unseenSentence(out *Group) string {
	text := fmt.Sprintf("the lines of %s that only generation numbers show", metrics.Plural(out.UnseenCount, "rebalance"))
	most := &out.Unseen[0]
	for i := range out.Unseen {
		if g := &out.Unseen[i]; g.Rebalances > most.Rebalances {
			most = g
		}
	}
	if d := most.Period(); most.Rebalances > 1 && d > 0 {
		text += fmt.Sprintf("; %d of them were %s apart on average", most.Rebalances, rounded.Duration(d))
	}
	return text
}

// headless reports whether the group was already there when the log begins.
func (g *Group) headless() bool {
	switch {
	case g.SpanCount > len(g.Spans) || len(g.Spans) == 0:
		return false
	case len(g.Epochs) > 0 && g.Epochs[0].Epoch <= 2:
		return false
	case g.Count > 0 && !g.Rebalances[0].Headless && g.Rebalances[0].Old == 0:
		return false
	}
	first := &g.Spans[0]
	loaded := !first.Cut && (first.State == Stable || first.State == Empty || first.State == Reconciling)
	return !loaded || len(g.Rebalances) > 0 && g.Rebalances[0].Headless
}

func were(n int, what string) string {
	if n == 1 {
		return "1 " + what + " was"
	}
	return metrics.Plural(n, what) + " were"
}

// names lists members, the first of them by name.
func names(ids []wire.MemberID) string {
	const most = 3
	list := make([]string, 0, most)
	for _, id := range ids[:min(most, len(ids))] {
		list = append(list, string(id))
	}
	text := strings.Join(list, ", ")
	if more := len(ids) - most; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

func instances(ids map[wire.InstanceID]int) string {
	sorted := slices.Sorted(maps.Keys(ids))
	sorted = slices.DeleteFunc(sorted, func(id wire.InstanceID) bool { return id == "" })
	if len(sorted) == 0 {
		return ""
	}
	return fmt.Sprintf(" (%s)", sorted[0])
}
