package incident

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// usualGroupSession is the longest session timeout that a broker allows a consumer group by default, with some slack.
const usualGroupSession = time.Minute + prompt

// change is a join, leave, eviction, refusal or slow revocation in a consumer group (KIP-848).
type change struct {
	clue
	other         wire.MemberID // the member that it replaces, or that owns the instance ID
	temporary     bool          // the leave of a static member
	classic       bool          // the member joined with the classic protocol
	downgrades    bool          // the group became a classic group with it
	heard, polled logs.Instant  // the member's last known heartbeat and poll; NoTime
	revoking      *Revocation

	previous, next int // of the same consumer; -1
}

// noteChange keeps what classification needs of a coordinator's line, before the line changes the member.
func (g *group) noteChange(e *logs.Event, r *room) {
	if last := g.clues.changes.last(); e.Kind == logs.Migrated && e.Text == wire.ClassicProtocol && last != nil {
		last.downgrades = elapsed(last.at, e.At) < prompt
	}
	if e.Member == "" || e.Kind < logs.ConsumerJoined && !Unreleased(e) {
		return
	}
	c := change{
		clue:  clue{kind: e.Kind, reason: e.Reason, at: e.At, took: e.For, place: e.Place, member: e.Member, name: string(e.Instance), text: e.ClientReason},
		other: e.Other, temporary: e.Text == logs.Temporarily, classic: e.Text == wire.ClassicProtocol, heard: logs.NoTime, polled: logs.NoTime,
	}
	m := g.member(e.Member)
	if m != nil {
		c.name, c.heard, c.polled, c.revoking = cmp.Or(c.name, string(m.Instance)), cmp.Or(m.beat, m.heard), cmp.Or(m.polled, m.Joined), m.revoking
	}
	rejoins := c.classic && m != nil // a classic member does so at every epoch
	if !rejoins && (e.Kind != logs.MemberReconciled || !unrevoked(e) && c.blocked()) {
		g.clues.changes.add(c, r)
	}
}

// blocked reports whether the member had kept partitions for long that it was told to revoke.
func (c *change) blocked() bool {
	return c.revoking != nil && elapsed(c.revoking.Since, c.at) >= SlowRevocation
}

// consumerClassifier explains the changes of a consumer group. Its member IDs contain no client ID, and its leaves have no
// reason. In return, Java and librdkafka keep their member ID for the life of the process.
type consumerClassifier struct {
	*classifier
	changes []change
	library logs.Library // as far as member IDs show it
	claimed []bool       // the changes that are part of an earlier fault
	end     logs.Instant
}

func (c *classifier) consumerFaults(changes []change, end logs.Instant) []Fault {
	k := &consumerClassifier{classifier: c, changes: changes, claimed: make([]bool, len(changes)), end: end}
	for i := range changes {
		k.library = cmp.Or(k.library, LibraryOf(changes[i].member))
		if l := c.logOf[changes[i].member]; l != nil && changes[i].kind == logs.ConsumerJoined {
			l.alignJoin(&changes[i])
		}
	}
	k.link()
	var all []Fault
	for i := range changes {
		if k.claimed[i] {
			continue
		}
		e, f := &changes[i], k.begin(i)
		switch {
		case e.kind == logs.ConsumerLeft:
			k.leave(&f, i)
		case e.kind == logs.ConsumerFenced && e.reason == trace.SessionExpired:
			k.expiry(&f, i)
		case e.kind == logs.ConsumerFenced:
			k.rebalanceTimeout(&f, i)
		case e.kind == logs.Fenced:
			k.refusal(&f, i)
		case e.kind == logs.MemberReconciled:
			k.slowRevocation(&f, i)
		case e.other != "": // a classic static member sends no leave
			f.Symptom, f.Member, f.Successor, f.Until = SymptomReplaced, e.other, e.member, e.at
			f.conclude(f.subject()+" rejoined with the same group.instance.id.", FaultDeployment)
		}
		if e.downgrades && e.kind == logs.ConsumerFenced && f.Successor == "" && f.Detail == NoDetail && f.Protocol == wire.ConsumerProtocol {
			f.Detail = DetailDowngraded
			f.Evidence += " The group then returned to the classic protocol, so a consumer that is still running gets GROUP_ID_NOT_FOUND."
		}
		if f.Kinds != nil {
			all = append(all, f)
		}
	}
	return all
}

func (k *consumerClassifier) begin(i int) Fault {
	e := &k.changes[i]
	f := Fault{Member: e.member, Client: e.name, Library: k.library, Since: e.polled, At: e.at, Until: logs.NoTime, Lines: []logs.Place{e.place}}
	if own := k.logOf[e.member]; own != nil {
		f.Client, f.Library = cmp.Or(f.Client, own.clues[0].name), own.clues[0].library
	}
	f.Client, f.Protocol = cmp.Or(f.Client, ClientOf(e.member)), wire.ConsumerProtocol
	if e.classic || ClientOf(e.member) != string(e.member) {
		f.Protocol = wire.ClassicProtocol
	}
	return f
}

// link chains the changes of each consumer, as far as a member ID, an instance ID or a client's log identifies it.
func (k *consumerClassifier) link() {
	latest := map[any]*int{} // the names of one consumer share the value
	for i := range k.changes {
		e := &k.changes[i]
		names := slices.DeleteFunc([]any{e.member, e.other, e.name, k.logOf[e.member]}, func(name any) bool {
			return name == wire.MemberID("") || name == "" || name == (*clientLog)(nil)
		})
		last := new(-1)
		if n := slices.IndexFunc(names, func(name any) bool { return latest[name] != nil }); n >= 0 {
			last = latest[names[n]]
			k.changes[*last].next = i
			e.classic = e.classic || k.changes[*last].classic && k.changes[*last].member == e.member
		}
		e.previous, e.next, *last = *last, -1, i
		for _, name := range names {
			latest[name] = last
		}
	}
}

// next returns the first later change of the same consumer that matches, or -1.
func (k *consumerClassifier) next(i int, matches func(*change) bool) int {
	for i = k.changes[i].next; i >= 0 && !matches(&k.changes[i]); {
		i = k.changes[i].next
	}
	return i
}

// comeback finds the join with which the consumer of a change returned.
func (k *consumerClassifier) comeback(f *Fault, i int) bool {
	joins := func(e *change) bool { return e.kind == logs.ConsumerJoined }
	if k.claim(f, k.next(i, func(e *change) bool { return joins(e) && e.member == f.Member })) {
		return true
	}
	if p := k.changes[i].previous; p >= 0 && joins(&k.changes[p]) && k.changes[p].member != f.Member && elapsed(k.changes[p].at, f.At) < usualGroupSession {
		return k.claim(f, p) // a new process need not wait for the eviction
	}
	if k.claim(f, k.next(i, joins)) {
		return true
	}
	// A filter can remove the joins, but only a member that returned can be removed again. A static member's leave is
	// followed by its expiry.
	removedAgain := func(e *change) bool {
		return e.member == f.Member && (e.kind == logs.ConsumerLeft || e.kind == logs.ConsumerFenced) && elapsed(f.At, e.at) > LateJoin
	}
	if !k.changes[i].temporary && k.next(i, removedAgain) >= 0 {
		f.Successor = f.Member
	}
	return f.Successor != ""
}

// replacement guesses which new member took the place of a dynamic one: the first that joined after a time.
func (k *consumerClassifier) replacement(f *Fault, i int, after logs.Instant) bool {
	if f.At == logs.NoTime || k.changes[i].name != "" {
		return false
	}
	first, _ := slices.BinarySearchFunc(k.changes, after, func(e change, t logs.Instant) int { return cmp.Compare(e.at, t) })
	for j := first; j < len(k.changes) && elapsed(f.At, k.changes[j].at) < rolloutStep; j++ {
		e := &k.changes[j]
		// An eviction names no instance ID, so a member that joined before the log may have been static.
		mayHaveItsID := k.changes[i].previous < 0 && e.other == "" && e.at > f.At
		if e.kind == logs.ConsumerJoined && !k.claimed[j] && e.member != f.Member && (e.name == "" || mayHaveItsID) && e.previous < 0 {
			return k.claim(f, j)
		}
	}
	return false
}

func (k *consumerClassifier) claim(f *Fault, join int) bool {
	if join >= 0 {
		e := &k.changes[join]
		k.claimed[join], f.Successor, f.Until, f.Lines = true, e.member, e.at, append(f.Lines, e.place)
	}
	return join >= 0
}

// testimony returns the log of a fault's member, and its lines from the last assignment until the member's return.
func (k *consumerClassifier) testimony(f *Fault) (*clientLog, []clue) {
	own := k.logOf[f.Member]
	if own == nil {
		own = k.unnamedLog(f)
	}
	for _, l := range k.clients { // without debug logging, librdkafka reports only the poll timeout
		if own == nil && f.At != logs.NoTime && (f.Symptom != SymptomLeft || f.Successor == f.Member) && l.anonymous() &&
			firstClue(l.between(f.At.Add(-usualGroupSession), f.At), clue.pollTimeout) != nil {
			own = l
		}
	}
	if own == nil && f.Symptom == SymptomExpired && f.Successor == f.Member && f.At != logs.NoTime && len(k.clients) == 1 {
		if l := k.clients[0]; l.anonymous() && firstClue(l.between(f.At.Add(-usualGroupSession), f.Until), ofKind(logs.HeartbeatFailed)) != nil {
			own = l
		}
	}
	if own == nil {
		return nil, nil
	}
	f.Library = own.clues[0].library
	until := f.Until
	if until != logs.NoTime {
		until = until.Add(simultaneous)
	}
	said := own.between(f.Since, until)
	for i, e := range slices.Backward(said) {
		if e.joined() && elapsed(e.at, f.At) > simultaneous && (f.Until == logs.NoTime || e.at < f.Until) {
			f.Since = max(f.Since, e.at)
			return own, said[i+1:]
		}
	}
	return own, said
}

func (k *consumerClassifier) leave(f *Fault, i int) {
	e := &k.changes[i]
	f.Symptom = SymptomLeft
	k.comeback(f, i)
	own, said := k.testimony(f)
	left := f.subject() + " left the group"
	switch timeout := firstClue(said, clue.pollTimeout); {
	case PolledLate(e.text), timeout != nil && timeout.precedes(f):
		if f.Successor == "" && e.text != "" { // a classic member returns with a new ID
			k.replacement(f, i, f.At)
		}
		f.Symptom, f.Callback = SymptomPollTimeout, inCallback(said, f.At)
		if timeout != nil && timeout.library == logs.Librdkafka { // it leaves only with its next poll
			f.For = loggedLimit(timeout.text) + max(0, elapsed(timeout.at, f.At))
			f.limit = f.For
		}
		f.conclude(left+" because max.poll.interval.ms expired.", FaultSlow)
	case f.Successor == f.Member && firstClue(said, ofKind(logs.LeaveSent)) != nil:
		f.Detail = DetailUnsubscribed
		f.conclude(f.subject()+" unsubscribed and subscribed again.", FaultDeployment)
	case f.Successor == f.Member:
		f.Symptom, f.Also = SymptomPollTimeout, []FaultKind{FaultDeployment}
		f.conclude(left+" and rejoined with the same member ID. It exceeded max.poll.interval.ms, unless the application unsubscribed.", FaultSlow)
	case e.text != "", firstClue(said, ofKind(logs.LeaveSent, logs.ClientStopped)) != nil, own != nil && elapsed(f.At, own.end).Abs() < prompt:
		f.conclude(left+" and shut down.", FaultDeployment)
	case f.Library == logs.FranzGo, f.Library == logs.Librdkafka && f.UsesConsumerProtocol(): // neither leaves while it is stalled
		f.conclude(left+".", FaultDeployment)
	case e.blocked():
		f.conclude(left+" while a rebalance was waiting for it.", FaultSlow, FaultDeployment)
	case e.temporary && e.next >= 0 && k.changes[e.next].other == f.Member:
		f.conclude(left+", and a new process took over its instance ID within the session timeout.", FaultDeployment)
	case k.rollout(i):
		f.conclude(left+". Other members were also replaced within minutes.", FaultDeployment)
	default:
		f.conclude(left+". The broker logs a shutdown and a poll timeout alike.", FaultDeployment, FaultSlow)
	}
	if e.temporary {
		k.absence(f, i)
	}
}

// rollout reports whether several members left for good and several joined within minutes of a change.
func (k *consumerClassifier) rollout(i int) bool {
	const near = 50 // changes
	left, joined := map[wire.MemberID]bool{}, 0
	for _, e := range k.changes[max(0, i-near):min(i+near, len(k.changes))] {
		switch {
		case elapsed(e.at, k.changes[i].at).Abs() > rolloutStep:
		case e.kind == logs.ConsumerLeft:
			left[e.member] = true
		case e.kind == logs.ConsumerJoined && left[e.member]:
			delete(left, e.member)
		case e.kind == logs.ConsumerJoined && len(left) > 0:
			joined++
		}
	}
	return len(left) > 1 && joined > 1
}

// absence makes an eviction of a static member's leave if its session expired before it returned.
func (k *consumerClassifier) absence(f *Fault, i int) {
	j := k.next(i, func(e *change) bool { return e.member == f.Member || e.other == f.Member })
	if j < 0 || k.changes[j].kind != logs.ConsumerFenced {
		return
	}
	k.claimed[j] = true
	f.Symptom, f.At, f.For = SymptomExpired, k.changes[j].at, elapsed(f.At, k.changes[j].at)
	f.Lines = slices.Insert(f.Lines, 0, k.changes[j].place)
	f.Evidence += " As a static member, it kept its partitions until its session expired."
}

func (k *consumerClassifier) expiry(f *Fault, i int) {
	e := &k.changes[i]
	f.Symptom, f.Evidence = SymptomExpired, f.subject()+" was evicted when its session expired."
	k.comeback(f, i)
	own, said := k.testimony(f)
	if timeout := firstClue(said, clue.pollTimeout); timeout != nil && timeout.precedes(f) {
		f.For, f.Lines, f.Decisive = max(0, elapsed(timeout.at, f.At)), append(f.Lines, timeout.place), timeout.place
		f.conclude("It had stopped its heartbeats when max.poll.interval.ms expired.", FaultSlow)
		return
	}
	f.Since = max(f.Since, e.heard)
	refused := e.previous >= 0 && k.changes[e.previous].kind == logs.Fenced && elapsed(k.changes[e.previous].at, f.At) < rolloutStep
	switch {
	case refused && k.refusedItself(i):
		f.Detail = DetailWrites
		f.conclude("It had retried a join that was already accepted, and got UNRELEASED_INSTANCE_ID. That answer waits for a write "+
			"to __consumer_offsets, so first rule out slow offset commits.", FaultNetwork, FaultPause)
		if k.changes[e.previous].member != f.Member { // the refusal ended its process
			f.Also = []FaultKind{FaultRestart}
		}
	case refused:
		f.conclude("It had not left, so its replacement was refused with UNRELEASED_INSTANCE_ID.", FaultRestart)
	case firstClue(said, func(c clue) bool { return c.rejected() && c.at >= f.At.Add(-prompt) }) != nil, own != nil && f.Successor == f.Member && len(said) > 0:
		f.outlived(said)
	case f.Successor == f.Member:
		f.conclude("It rejoined with the same member ID, so the process survived. A librdkafka consumer also expires if it stops polling.",
			FaultPause, FaultNetwork, FaultSlow)
	case f.Successor != "" && own == nil && f.Library == logs.NoLibrary && f.Until >= f.At:
		f.conclude("Its instance ID returned with a new member ID. franz-go also takes one if the process survives.",
			FaultRestart, FaultPause, FaultNetwork)
	case f.Successor != "" && (own != nil || f.Library != logs.FranzGo):
		f.conclude("It had not left, and a new process took its place.", FaultRestart)
	default:
		k.vanished(f, i, own != nil && own.end < f.At && slices.ContainsFunc(k.clients, func(l *clientLog) bool { return l.end >= f.At }))
	}
}

// refusedItself reports whether the refusals before an eviction include one of the evicted member. Its process can then fail,
// and each restart is refused too.
func (k *consumerClassifier) refusedItself(evicted int) bool {
	for i := k.changes[evicted].previous; i >= 0 && k.changes[i].kind == logs.Fenced; i = k.changes[i].previous {
		if k.changes[i].member == k.changes[evicted].member {
			return true
		}
	}
	return false
}

// vanished explains the eviction of a member whose ID never returns.
func (k *consumerClassifier) vanished(f *Fault, i int, logEnds bool) {
	replaced := f.Successor != "" || k.replacement(f, i, max(f.At.Add(-usualGroupSession), f.Since.Add(time.Second), k.changes[i].polled.Add(prompt)))
	switch {
	case logEnds && k.logOf[f.Successor] != nil && k.logOf[f.Successor].clues[0].name == f.Client:
		f.conclude("It had not left, and the client logs show a new process in its place.", FaultRestart)
	case logEnds && replaced:
		f.conclude("Its log ends before that, and a new process joined.", FaultRestart, FaultCrash)
	case logEnds:
		k.logEnded(f)
	case k.loadedJustBefore(f) && (!replaced || elapsed(f.At, f.Until) > restartWithin):
		f.conclude("A broker had just loaded the group, and the member may never have reached it.", FaultCrash, FaultNetwork)
		if replaced {
			f.Kinds = append(f.Kinds, FaultRestart)
		}
	case replaced && f.Library == logs.FranzGo && f.Until >= f.At:
		f.conclude("A new member joined later. franz-go also takes a new member ID if the process survives.", FaultPause, FaultNetwork, FaultRestart)
	case replaced:
		f.conclude("It did not return in this log. A new member may be its replacement.", FaultRestart, FaultCrash, FaultNetwork)
	case f.Library == logs.Librdkafka:
		f.conclude("This log does not show it returning. librdkafka also expires if it stops polling.", FaultCrash, FaultSlow, FaultNetwork)
	default:
		f.conclude("This log does not show it returning.", FaultCrash, FaultPause, FaultNetwork)
	}
	if logEnds {
		return
	}
	if !slices.Contains(f.Kinds, FaultPause) {
		f.Also = append(f.Also, FaultPause)
	}
	// Most member IDs do not show the library, and a hung librdkafka consumer does not leave.
	if (f.Library == logs.NoLibrary || f.Library == logs.Librdkafka) && f.Protocol == wire.ConsumerProtocol && !slices.Contains(f.Kinds, FaultSlow) {
		f.Also = append(f.Also, FaultSlow)
	}
}

// loadedJustBefore reports whether the session that expired can be the one that a new coordinator started.
func (k *consumerClassifier) loadedJustBefore(f *Fault) bool {
	return slices.ContainsFunc(k.clues, func(c clue) bool {
		session := elapsed(c.at, f.At)
		usual := session > 0 && session <= soonAfterLoad && (session-session.Round(5*time.Second)).Abs() < time.Second/2
		return c.kind == logs.GroupLoaded && usual
	})
}

// evictsSuccessors reports whether the rebalance timeout keeps evicting members that joined after an earlier such eviction.
// They are then the same consumers with new member IDs, and no scale-up.
func (k *consumerClassifier) evictsSuccessors() bool {
	first, successors := logs.NoTime, 0
	joinedLater := map[wire.MemberID]bool{}
	for i := 0; i < len(k.changes) && successors < leastLoop; i++ {
		switch e := &k.changes[i]; {
		case e.kind == logs.ConsumerJoined && first != logs.NoTime && e.previous < 0:
			joinedLater[e.member] = true
		case e.kind != logs.ConsumerFenced || e.took == 0:
		case first == logs.NoTime:
			first = e.at
		case joinedLater[e.member]:
			successors++
		}
	}
	return successors >= leastLoop
}

// rebalanceTimeout explains an eviction by the timer that starts when a heartbeat tells a member to revoke.
func (k *consumerClassifier) rebalanceTimeout(f *Fault, i int) {
	f.Symptom = SymptomNotRejoined
	if !k.comeback(f, i) && (f.Library == logs.FranzGo || f.Library == logs.NoLibrary && k.evictsSuccessors()) {
		k.replacement(f, i, f.At)
	}
	_, said := k.testimony(f)
	f.Callback = inCallback(said, f.At)
	f.conclude(f.subject()+" was evicted because it did not revoke its partitions within the rebalance timeout.", FaultSlow)
	if took := k.changes[i].took; took > 0 {
		f.limit = took
		f.Evidence += " The new owners waited " + roughly(took) + "."
	}
	if f.stuckCommit(said) || firstClue(said, clue.pollTimeout) != nil {
		return
	}
	if !f.Callback && k.retriedJoins(i) >= 2 {
		f.Detail = faultdetail.SlowWrites
		f.Evidence += " Meanwhile a member repeated its join every 5s, as it does while writes time out." + faultdetail.RuleOutCommits
		return
	}
	if e := &k.changes[i]; elapsed(k.changes[0].at, f.At) > e.took && e.took > 0 && f.Library <= logs.Java && !f.Callback &&
		!slices.ContainsFunc(k.changes[:i], func(o change) bool { return (elapsed(o.at, f.At) - e.took).Abs() < SlowRevocation }) {
		f.Detail = DetailTopicChange
		f.Evidence += " If a subscribed topic was deleted, a Java consumer may have been retrying its offset commit."
	}
}

func (k *consumerClassifier) slowRevocation(f *Fault, i int) {
	e := &k.changes[i]
	_, said := k.testimony(f)
	f.Symptom, f.At, f.Until, f.Lines, f.Callback = SymptomLateJoin, e.revoking.Since, e.at, slices.Clone(e.revoking.Lines), inCallback(said, e.at)
	f.conclude(f.subject()+" kept partitions for "+roughly(elapsed(f.At, e.at))+" after it was told to revoke them, so their new owners had to wait.", FaultSlow)
	if slices.ContainsFunc(k.clues, func(c clue) bool {
		return c.kind == logs.GroupLoaded && c.at > f.At && elapsed(c.at, e.at).Abs() < SlowRevocation
	}) {
		f.conclude("The coordinator was unavailable for part of that time.", FaultSlow, FaultCoordinator)
	}
	f.stuckCommit(said)
	f.noteBatches(said, e.at)
	if e.place == (logs.Place{}) {
		f.Until = logs.NoTime
		f.Evidence += " The log does not show the end of the wait."
	}
}

// refusal explains UNRELEASED_INSTANCE_ID, unless the eviction of the ID's owner does.
func (k *consumerClassifier) refusal(f *Fault, i int) {
	e := &k.changes[i]
	j := k.next(i, func(o *change) bool { return o.member == e.other })
	if e.member == e.other || j >= 0 && k.changes[j].reason == trace.SessionExpired && elapsed(f.At, k.changes[j].at) < rolloutStep {
		return
	}
	f.Symptom = SymptomFenced
	f.conclude(f.subject()+" was refused because another member had its group.instance.id.", FaultDuplicate)
	if j < 0 && elapsed(f.At, k.end) < usualGroupSession {
		f.conclude("The log ends too early to show whether that member was alive.", FaultDuplicate, FaultRestart)
	}
	for ; i >= 0; i = k.next(i, func(o *change) bool { return o.kind == logs.Fenced && o.other == e.other }) {
		k.claimed[i] = true
	}
}
