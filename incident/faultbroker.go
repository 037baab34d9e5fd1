package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/clientlib"
	"simulate/internal/kafka"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// LateJoin is the longest join phase that default heartbeat intervals explain.
const LateJoin = 3500 * time.Millisecond

// BrokerLag is how long a busy broker may take to end a join phase after it removed the last missing member.
const BrokerLag = 2 * time.Second

const (
	prompt       = 2 * time.Second        // a running, connected client reacts within this time
	simultaneous = 200 * time.Millisecond // between two lines about the same event
	rolloutStep  = 5 * time.Minute        // between the restarts of one deployment
)

// classifier explains the symptoms in a broker log, with the help of client logs.
type classifier struct {
	clues     []clue
	clients   []*clientLog
	logOf     map[wire.MemberID]*clientLog
	added     map[wire.MemberID]int // the clue with which a member joined
	inherited map[wire.MemberID]int // for a static member without such a clue, that of the member that it replaced
	newcomers map[string][]int      // by client ID, the joins that are not yet a successor
	reasons   map[wire.MemberID]string
	removed   map[wire.MemberID]bool
	fenced    map[wire.MemberID]bool
	reasoned  bool          // members give reasons, as only Java and franz-go do
	filtered  bool          // the log omits the assignments, so it may omit evictions too
	hasStarts bool          // the log has the lines that begin a rebalance
	rejoin    time.Duration // how long the slowest library that the members may use takes to rejoin

	completed, preparing, loaded int // the latest clue of each kind; -1
	faults                       []Fault
}

func classify(all []clue, clients []*clientLog, members int, filtered bool) *classifier {
	c := &classifier{
		clues: all, clients: clients, logOf: map[wire.MemberID]*clientLog{}, added: map[wire.MemberID]int{}, newcomers: map[string][]int{},
		reasons: map[wire.MemberID]string{}, removed: map[wire.MemberID]bool{}, fenced: map[wire.MemberID]bool{},
		inherited: map[wire.MemberID]int{}, completed: -1, preparing: -1, loaded: -1, filtered: filtered,
	}
	c.index()
	empty := false
	for i, e := range all {
		if c.followsUnloggedEnd(i) {
			c.completed, empty = c.preparing, false
		}
		if symptom, ok := e.removal(); ok {
			c.removal(i, symptom)
		}
		switch e.kind {
		case logs.Preparing:
			c.preparing, empty = i, empty || e.generation == 0
		case logs.Completing:
			if !empty {
				c.joinPhase(i)
			}
			c.completed, empty = i, false
		case logs.EmptyGroup:
			c.completed, empty = i, true
		case logs.GroupLoaded:
			if c.loaded = i; empty {
				continue
			}
			f := c.fault(i, SymptomCoordinator)
			f.conclude("A broker loaded the group, so the coordinator moved or restarted.", FaultCoordinator)
			c.faults = append(c.faults, f)
		case logs.GroupUnloaded: // see lateUnload
			if n := len(c.faults) - 1; n >= 0 && c.faults[n].Symptom == SymptomCoordinator {
				c.faults[n].Decisive = e.place
			}
		}
	}
	shareSurvival(c.faults)
	c.shareReturn()
	suspectSlow(c.faults)
	c.noteRollouts(members)
	c.noteScaleIn()
	c.noteSharedRestarts(members)
	return c
}

// followsUnloggedEnd reports whether a clue begins a rebalance although the log omits the end of the previous one.
func (c *classifier) followsUnloggedEnd(i int) bool {
	if c.preparing <= c.completed || c.clues[c.preparing].generation < 0 {
		return false
	}
	open, e := c.clues[c.preparing], c.clues[i]
	joinTimedOut := (elapsed(open.at, e.at) - kafka.NewMemberTimeout).Abs() < simultaneous
	if e.kind == logs.MemberFailed && !joinTimedOut && i+1 < len(c.clues) && elapsed(e.at, c.clues[i+1].at) < simultaneous {
		e = c.clues[i+1] // an expiry is logged just before its rebalance
	}
	return e.kind == logs.Preparing && e.generation > open.generation
}

func (c *classifier) index() {
	completed := map[int32]logs.Instant{}
	replaced := map[string]int{} // by instance ID, the join of the last member that was replaced
	for i, e := range c.clues {
		c.reasoned = c.reasoned || e.text != ""
		c.hasStarts = c.hasStarts || e.kind == logs.Preparing
		// Of the maintained libraries, only kafka-go joins without first asking for a member ID (KIP-394).
		if e.reason == trace.NewDynamic && clientlib.Of(logs.NoLibrary, ClientOf(e.member)).Name == "" && len(c.clients) == 0 {
			c.rejoin = clientlib.Of(logs.KafkaGo, "").Rejoin
		}
		switch {
		case e.kind == logs.Completing && e.generation >= 0:
			completed[e.generation] = e.at
		case e.member == "":
		case e.kind == logs.Fenced:
			c.fenced[e.member] = true
		case e.kind == logs.StaticReplaced:
			if join, ok := c.added[e.member]; ok {
				replaced[e.name] = join
			}
		case e.kind == logs.MemberFailed:
			if join, ok := replaced[ClientOf(e.member)]; ok {
				c.inherited[e.member] = join
			}
		case e.joins():
			if _, known := c.added[e.member]; !known {
				c.added[e.member] = i
				c.newcomers[ClientOf(e.member)] = append(c.newcomers[ClientOf(e.member)], i)
			}
			c.reasons[e.member] = cmp.Or(e.text, c.reasons[e.member])
		}
	}
	for _, l := range c.clients {
		l.align(completed)
		for _, e := range l.clues {
			if e.member != "" {
				c.logOf[e.member] = l
			}
		}
	}
}

func (c *classifier) fault(i int, s Symptom) Fault {
	e := c.clues[i]
	f := Fault{Symptom: s, Member: e.member, Client: ClientOf(e.member), Since: logs.NoTime, At: e.at, Until: logs.NoTime, Lines: []logs.Place{e.place}}
	if s != SymptomCoordinator {
		f.Protocol = wire.ClassicProtocol
	}
	if c.completed >= 0 {
		f.Since = c.clues[c.completed].at
	}
	return f
}

func (c *classifier) removal(i int, symptom Symptom) {
	e := c.clues[i]
	if c.removed[e.member] || e.member == "" && i > 0 && c.clues[i-1].kind == logs.MemberFailed {
		return // brokers log most removals twice
	}
	c.removed[e.member] = e.member != ""
	f := c.fault(i, symptom)
	if c.preparing > c.completed && (symptom != SymptomReplaced || c.endsJoinPhase(i)) {
		f.blocked = elapsed(c.clues[c.preparing].at, f.At)
	}
	switch symptom {
	case SymptomUnusedID:
		f.conclude(f.subject()+" requested a member ID and never joined with it.", FaultCrash, FaultNetwork)
	case SymptomReplaced:
		f.Until = f.At
		c.replaced(&f)
	case SymptomLeft:
		c.succeed(&f, i)
		c.left(&f, i)
	default:
		if c.waitsToJoin(e.member) {
			return
		}
		if c.replacedBeforeLog(&f, i) {
			break
		}
		from := i
		heardOfIt := symptom == SymptomNotRejoined && c.logOf[f.Member] == nil && c.unnamedLog(&f) != nil // so it returns afterwards
		if c.inJoinPhase(i) && !heardOfIt {
			from = c.completed
		}
		if join := c.restartedInJoinPhase(&f, i); join >= 0 {
			from = join - 1
		}
		c.succeed(&f, from)
		c.evicted(&f, i)
	}
	c.faults = append(c.faults, f)
}

// inJoinPhase reports whether the group is waiting for its members at a clue. A join shows that too, if a filter removed the starts.
func (c *classifier) inJoinPhase(i int) bool {
	if c.hasStarts || c.completed < 0 {
		return c.preparing > c.completed
	}
	return slices.ContainsFunc(c.clues[c.completed:i], ofKind(logs.MemberAdded))
}

// restartedInJoinPhase returns the clue with which an expired member's replacement joined in the last join phase, or -1.
// A process that stops while its JoinGroup waits is still part of the next generation, and expires a session later.
func (c *classifier) restartedInJoinPhase(f *Fault, expiry int) int {
	const fewestIDs = 3 // with fewer, several processes probably share one
	if f.Symptom != SymptomExpired || c.completed < 0 || len(c.clients) > 0 || len(c.newcomers) < fewestIDs {
		return -1
	}
	joins := c.newcomers[f.Client]
	own, logged := c.added[f.Member]
	for logged && len(joins) > 0 && (joins[0] == own || joins[0] < own && c.removed[c.clues[joins[0]].member]) {
		joins = joins[1:]
	}
	severalJoined := len(joins) > 1 && joins[1] < expiry && !c.removedBefore(joins[0], joins[1])
	if len(joins) == 0 || severalJoined || joins[0] > c.completed || elapsed(f.Since, f.At) > soonAfterLoad {
		return -1
	}
	completes := func(from, to int) bool {
		return from < to && slices.ContainsFunc(c.clues[from:to], ofKind(logs.Completing))
	}
	startsPhase := c.clues[joins[0]+1].kind == logs.Preparing
	if startsPhase || completes(joins[0], c.completed) || logged && !completes(own, joins[0]) {
		return -1
	}
	return joins[0]
}

// endsJoinPhase reports whether the join phase ends right after a static member's first join in it.
func (c *classifier) endsJoinPhase(i int) bool {
	end := firstClue(c.clues[i:], ofKind(logs.Completing))
	return end != nil && elapsed(c.clues[i].at, end.at) < BrokerLag &&
		!slices.ContainsFunc(c.clues[c.preparing:i], func(e clue) bool { return e.name == c.clues[i].name })
}

// waitsToJoin reports whether a member joined in the current join phase. If it times out, another member is to blame.
func (c *classifier) waitsToJoin(member wire.MemberID) bool {
	added, ok := c.added[member]
	if !ok {
		added, ok = c.inherited[member]
	}
	return ok && added > c.completed && c.preparing > c.completed && added >= c.preparing-1 && c.loaded < added
}

// succeed finds the member ID with which a consumer returned: the next one in its own log, or else the first new
// member after a clue with the same client ID.
func (c *classifier) succeed(f *Fault, from int) {
	joins, own := c.newcomers[f.Client], c.logOf[f.Member]
	if added, ok := c.added[f.Member]; ok {
		from = max(from, added)
	}
	n, _ := slices.BinarySearch(joins, from+1)
	if own != nil {
		n += max(0, slices.IndexFunc(joins[n:], func(i int) bool { return c.logOf[c.clues[i].member] == own }))
	}
	// A process that joined before this one was removed, and while it kept logging, only shares its client ID.
	for own != nil && own.end > f.At && n < len(joins) && c.clues[joins[n]].at < f.At && c.logOf[c.clues[joins[n]].member] != own {
		n++
	}
	if n == len(joins) {
		return
	}
	if own == nil && f.evicted() {
		n += c.startsBeforeReturn(joins[n:], f)
	}
	next := c.clues[joins[n]]
	stayed := func(join int) bool { return !c.removedBefore(join, joins[n]) }
	sharedID := func() bool { return next.name == "" && slices.ContainsFunc(joins[:n], stayed) }
	if away := elapsed(f.At, next.at); away > longestAbsence || away > goneForGood && sharedID() {
		return
	}
	onlyJoin := n+1 == len(joins) || elapsed(next.at, c.clues[joins[n+1]].at) > rolloutStep
	mayBeAnothers := own == nil && (onlyJoin || f.Symptom == SymptomLeft) && elapsed(f.At, next.at) > restartWithin
	if mayBeAnothers && c.awaitedBy(joins[n]) != "" { // it replaces that member instead
		return
	}
	f.Successor, f.Until, f.Lines = next.member, next.at, append(f.Lines, next.place)
	c.newcomers[f.Client] = slices.Delete(joins, n, n+1)
}

// removedBefore reports whether the member of a join was removed before a later clue.
func (c *classifier) removedBefore(join, later int) bool {
	return slices.ContainsFunc(c.clues[join:later], func(e clue) bool {
		_, ends := e.removal()
		return ends && e.member == c.clues[join].member
	})
}

// awaitedBy returns the member with the same client ID whose eviction a join had to wait for, or "".
func (c *classifier) awaitedBy(join int) wire.MemberID {
	joiner := c.clues[join].member
	e := firstClue(c.clues[join:], ofKind(logs.MemberFailed, logs.NotRejoined, logs.Completing))
	if c.filtered || e == nil || e.member == "" || e.member == joiner || ClientOf(e.member) != ClientOf(joiner) {
		return ""
	}
	return e.member
}

// witness returns the log of the member of a fault, and its lines from the member's last join until its return.
func (c *classifier) witness(f *Fault) (*clientLog, []clue) {
	own, next := c.logOf[f.Member], c.logOf[f.Successor]
	if own == nil && next == nil {
		own = c.unnamedLog(f)
	}
	until := f.Until
	if until != logs.NoTime {
		until = until.Add(simultaneous)
	}
	var said []clue
	if own != nil {
		said = own.between(logs.NoTime, until)
		if added, ok := c.added[f.Member]; ok { // earlier lines are about an earlier membership
			said = own.between(c.clues[added].at.Add(-simultaneous), until)
			for len(said) > 0 && said[0].at <= c.clues[added].at && said[0].member != f.Member {
				said = said[1:]
			}
			said = slices.DeleteFunc(slices.Clone(said), func(e clue) bool { return e.rejected() && elapsed(c.clues[added].at, e.at) < simultaneous })
		}
		for i, e := range slices.Backward(said) {
			if e.joined() && e.at < f.At.Add(-simultaneous) && (f.Until == logs.NoTime || e.at < f.Until) {
				said = said[i+1:]
				break
			}
		}
		f.Library = own.clues[0].library
	}
	if next != nil && next != own { // a new process, or a rotated file
		later := next.between(f.Since, until)
		another := func(e clue) bool {
			return e.joined() && e.member != "" && e.member != f.Member && e.member != f.Successor
		}
		if i := slices.IndexFunc(later, another); i >= 0 { // the rest is about a later membership
			later = later[:i]
		}
		if said = slices.Concat(said, later); own == nil && firstClue(later, clue.rejected) != nil { // the log begins after its join
			f.Library = next.clues[0].library
		}
	}
	return own, said
}

func (c *classifier) replaced(f *Fault) {
	own, said := c.witness(f)
	f.Evidence = f.subject() + " rejoined with the same group.instance.id."
	fencedThen := func(l *clientLog) bool { // a log of errors has the instance ID, but no member ID
		sameInstance := own == nil && string(l.of.Instance) == f.Client && l != c.logOf[f.Successor]
		return (l == own || sameInstance) && firstClue(l.between(f.At, f.At.Add(time.Minute)), ofKind(logs.ClientFenced)) != nil
	}
	// Without the next process's log, the previous one's may have been collected too early.
	succeeds := func(l *clientLog) bool {
		return l.end >= f.At && (string(l.of.Instance) == f.Client || ClientOf(l.of.Member) == f.Client)
	}
	switch {
	case c.fenced[f.Member] || own != nil && fencedThen(own) || f.At != logs.NoTime && slices.ContainsFunc(c.clients, fencedThen):
		f.Symptom = SymptomFenced
		f.conclude("The previous process was still running and was fenced.", FaultDuplicate)
	case firstClue(said, clue.pollTimeout) != nil:
		f.Symptom, f.At = SymptomPollTimeout, firstClue(said, clue.pollTimeout).at
		f.conclude("Its log shows that max.poll.interval.ms had expired.", FaultSlow)
	case firstClue(said, clue.closing) != nil:
		f.At = firstClue(said, clue.closing).at
		f.conclude("Its log shows a graceful shutdown.", FaultDeployment)
	case c.anotherReplacedWithin(f, rolloutStep):
		f.conclude("Other instances did the same within minutes.", FaultDeployment, FaultRestart)
	case own != nil && firstClue(said, ofKind(logs.ClientStarted)) != nil && len(own.runs()) > 1:
		f.Decisive = firstClue(said, ofKind(logs.ClientStarted)).place
		f.conclude("Its log shows a new process, and no shutdown of the old one.", FaultRestart, FaultDeployment)
	case own != nil && own.end < f.At && slices.ContainsFunc(c.clients, succeeds):
		f.conclude("The log of the previous process ends before that.", FaultRestart, FaultDeployment)
	default:
		f.conclude("Static members send no LeaveGroup, so the broker does not log why.", FaultRestart, FaultSlow, FaultDuplicate)
	}
}

func (c *classifier) left(f *Fault, i int) {
	own, said := c.witness(f)
	reason := c.clues[i].text
	for _, e := range c.clues[i:min(i+3, len(c.clues))] {
		if e.kind == logs.MemberLeft && e.member == f.Member {
			reason = e.text
		}
	}
	switch {
	case PolledLate(reason), firstClue(said, clue.pollTimeout) != nil:
		if !PolledLate(reason) {
			f.Decisive = firstClue(said, clue.pollTimeout).place
		}
		f.Symptom = SymptomPollTimeout
		f.conclude(f.subject()+" left the group because max.poll.interval.ms expired.", FaultSlow)
		if unseen := f.Successor == "" && own == nil; unseen && c.returnedUnseen(f, i) {
			f.Evidence += " " + cameBack
		} else if unseen {
			f.Evidence += " This log does not show it returning, so it may be hung."
		}
	case strings.Contains(reason, "unsubscribed") && own != nil && c.logOf[f.Successor] == own && own.keptRunning(f):
		f.Detail = DetailUnsubscribed
		f.conclude(f.subject()+" unsubscribed and subscribed again.", FaultDeployment)
	case strings.Contains(reason, "unsubscribed") && clientlib.Of(logs.Java, f.Client).UnsubscribesOnClose:
		f.conclude(f.subject()+" unsubscribed and left the group, as frameworks do when they shut down.", FaultDeployment)
	case reason != "":
		f.conclude(fmt.Sprintf("%s left the group with the reason %q.", f.subject(), reason), FaultDeployment)
	case c.justLoaded(f) && f.Successor != "":
		f.conclude(f.subject()+" left and rejoined right after a broker loaded the group.", FaultCoordinator, FaultDeployment)
	case firstClue(said, clue.closing) != nil, own != nil && elapsed(f.At, own.end).Abs() < prompt:
		f.conclude(f.subject()+" left the group and shut down.", FaultDeployment)
	case f.behaviour().NoPollTimeout:
		f.conclude(f.subject()+" left the group.", FaultDeployment)
	case c.preparing > c.completed && elapsed(c.clues[c.preparing].at, f.At) > max(slowJoin, c.rejoin):
		f.conclude(f.subject()+" left without giving a reason while a rebalance was waiting.", FaultSlow, FaultDeployment)
	case elapsed(f.Since, f.At) >= kafka.DefaultPollInterval && elapsed(f.Since, f.At) < kafka.DefaultPollInterval+LateJoin:
		f.conclude(f.subject()+" left without giving a reason five minutes after a rebalance, which is the default max.poll.interval.ms.",
			FaultSlow, FaultDeployment)
	case c.reasoned && c.clues[i].kind == logs.Preparing && !slices.ContainsFunc(c.clues, ofKind(logs.MemberLeft)):
		f.conclude(f.subject()+` left the group, and this log lacks the "has left group" line with its reason.`,
			FaultDeployment, FaultSlow)
	default:
		f.conclude(f.subject()+" left the group without giving a reason.", FaultDeployment, FaultSlow)
	}
}

// justLoaded reports whether no rebalance has completed since a broker loaded the group a short time ago.
func (c *classifier) justLoaded(f *Fault) bool {
	return c.loaded > c.completed && elapsed(c.clues[c.loaded].at, f.At) <= soonAfterLoad
}

// soonAfterLoad is the time in which a member that never reaches a new coordinator expires, with a usual session timeout.
const soonAfterLoad = time.Minute + prompt

// missedLoad reports whether a member expired so soon after a load that it probably never reached the new coordinator.
func (e *Eviction) missedLoad() bool { return e.After == logs.GroupLoaded && e.Silent <= soonAfterLoad }

// joinPhase explains a long join phase that ended because the last member rejoined.
func (c *classifier) joinPhase(end int) {
	if c.preparing <= c.completed {
		return
	}
	begin := c.clues[c.preparing]
	f := c.fault(end, SymptomLateJoin)
	f.At, f.Until, f.Lines, f.usual = begin.at, f.At, append(f.Lines, begin.place), c.rejoin
	took := elapsed(f.At, f.Until)
	if took <= LateJoin || begin.generation+1 != c.clues[end].generation {
		return
	}
	for _, e := range c.clues[c.preparing+1 : end] {
		symptom, removed := e.removal()
		bystander := symptom == SymptomExpired && c.waitsToJoin(e.member)
		if removed && !bystander && elapsed(e.at, f.Until) < BrokerLag {
			return
		}
	}
	f.conclude("A rebalance waited "+roughly(took)+" for a member to rejoin.", FaultSlow, FaultPause, FaultNetwork)
	if c.filtered || len(c.added) == 0 && len(c.removed) == 0 && begin.member == "" { // such a log may not show an eviction
		f.Kinds = []FaultKind{FaultSlow, FaultCrash, FaultPause}
	}
	for _, l := range c.clients {
		said := l.between(f.At.Add(-simultaneous), f.Until.Add(simultaneous))
		sent := slices.IndexFunc(said, ofKind(logs.JoinSent))
		if firstClue(said, clue.pollTimeout) != nil && sent < 0 {
			return // a static member that the coordinator kept; its removal follows
		}
		if sent < 0 || elapsed(said[sent].at, f.Until) > simultaneous {
			continue
		}
		for _, e := range l.between(logs.NoTime, f.Until) {
			f.Member = cmp.Or(e.member, f.Member)
		}
		f.Client, f.Library = ClientOf(f.Member), said[sent].library
		if !f.busy(said[:sent], f.Until) {
			f.conclude(f.subject()+" rejoined last.", FaultPause, FaultSlow, FaultNetwork)
		}
		break
	}
	brief := len(f.Kinds) > 1 && took <= longWait+simultaneous
	if c.justLoaded(&f) && (brief || f.ordinaryWait()) { // each member finds a new coordinator after its own back-off
		return
	}
	if brief {
		f.Evidence += " A heartbeat interval that long would also explain it."
	}
	c.faults = append(c.faults, f)
}
