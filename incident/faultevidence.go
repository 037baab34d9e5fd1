package incident

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
	"simulate/internal/stable"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// clue is the part of a log event that fault classification needs.
type clue struct {
	kind       logs.Kind
	reason     trace.Reason
	library    logs.Library
	consumer   bool // only a client of the consumer protocol logs it
	held       bool // the message lists partitions
	slowPoll   bool // the message blames the poll loop
	generation int32
	broker     int32
	members    int32 // the size of the group, in a line that gives it
	at         logs.Instant
	ordered    logs.Instant // in a clientLog: at, or for a line of a stack trace, the last timestamp before it
	took       time.Duration
	place      logs.Place
	member     wire.MemberID
	name       string // the instance ID in a broker log, the client's name in a client log
	text       string
	during     string // what a client was doing: kafka.Revoking or kafka.InTransaction
}

// joins reports whether a broker's clue adds a member. A filter may leave only the start of the rebalance that it causes.
func (c clue) joins() bool {
	return c.kind == logs.MemberAdded || c.kind == logs.Preparing && c.reason == trace.MemberJoined
}

// startsGroup reports whether a clue begins the first rebalance of a group. A filter may leave no other join of the startup.
func (c clue) startsGroup() bool { return c.kind == logs.Preparing && c.generation == 0 }

// removal reports whether a broker's clue ends a membership, and how.
func (c clue) removal() (Symptom, bool) {
	because := func(r trace.Reason) bool { return c.kind == logs.Preparing && c.reason == r }
	switch {
	case c.kind == logs.MemberFailed, because(trace.SessionExpired):
		return SymptomExpired, true
	case c.kind == logs.NotRejoined, c.kind == logs.NotSynced, because(trace.SyncExpired):
		return SymptomNotRejoined, true
	case c.kind == logs.MemberLeft, because(trace.Left) && c.member != "":
		return SymptomLeft, true
	case c.kind == logs.StaticReplaced, c.kind == logs.Fenced:
		return SymptomReplaced, true
	}
	return SymptomUnusedID, c.kind == logs.PendingExpired
}

// clues holds the latest clues of a group. Clients have their own list, so that a noisy one cannot displace the broker's.
type clues struct {
	broker, client kept[clue]
	changes        kept[change]
}

// clueRoom bounds the clues of all groups to about 10 MB.
var clueRoom = room{each: 8_000, left: 80_000}

func (c *clues) fromBroker(e *logs.Event, r *room) {
	one := clue{
		kind: e.Kind, reason: e.Reason, generation: e.Generation, members: e.Members, at: e.At, place: e.Place,
		member: e.Member, name: string(e.Instance), text: e.ClientReason,
	}
	switch e.Kind {
	case logs.StaticReplaced:
		one.member = e.Other
	case logs.Preparing, logs.Completing, logs.EmptyGroup, logs.MemberAdded, logs.MemberFailed, logs.MemberLeft,
		logs.MemberIDIssued, logs.PendingExpired, logs.NotRejoined, logs.NotSynced, logs.Fenced, logs.GroupLoaded:
	default:
		return
	}
	if len(e.List) == 0 && !Unreleased(e) {
		c.broker.add(one, r)
	}
	for _, one.member = range e.List {
		c.broker.add(one, r)
	}
}

// lateUnload notes that the previous coordinator unloaded the group just after the new one had loaded it. That proves a
// graceful move. It reports whether there was such a load.
func (c *clues) lateUnload(e *logs.Event, r *room) (found bool) {
	c.broker.backwards(func(earlier *clue) bool {
		recent := e.At != logs.NoTime && elapsed(earlier.at, e.At) < prompt
		found = recent && earlier.kind == logs.GroupLoaded
		return recent && !found
	})
	if found {
		c.broker.add(clue{kind: logs.GroupUnloaded, generation: e.Generation, at: e.At, place: e.Place}, r)
	}
	return found
}

// lostMemberID notes, once for each member, that a request without a member ID reached a broker that had just loaded the group.
// The clue has no kind, because the member stays in the group.
func (c *clues) lostMemberID(e *logs.Event, r *room) {
	afterLoad := false
	c.broker.backwards(func(earlier *clue) bool {
		recent := elapsed(earlier.at, e.At) <= soonAfterLoad
		afterLoad = recent && earlier.kind == logs.GroupLoaded
		return recent && !afterLoad && !earlier.lostIDOf(e.Other)
	})
	if afterLoad {
		c.broker.add(clue{generation: e.Generation, at: e.At, place: e.Place, member: e.Other}, r)
	}
}

func (c *clue) lostIDOf(member wire.MemberID) bool {
	return c.kind == logs.NoKind && c.member == member
}

func (c *clues) fromClient(e *logs.Event, r *room) {
	kind, consumer := e.Kind, ofConsumerProtocol(e)
	switch e.Kind {
	case logs.JoinStateChanged:
		if !consumer {
			return
		}
		if e.Text == "JOINING" {
			kind = logs.JoinSent
		}
	case logs.HeartbeatSent, logs.MetadataUsed, logs.NoOffset, logs.LeaderElected:
		return
	case logs.ClientError:
		switch {
		case e.Text == logs.GroupDowngraded:
			kind = logs.HeartbeatEvicted
		case e.Text == logs.RevokeCommitFailed:
			kind = logs.CommitRefused
		case e.Text == kafka.BackdatedRequest:
			kind = logs.NoKind
		case !connectionError(e):
			return
		}
	}
	c.client.add(clue{
		kind: kind, consumer: consumer, library: e.Library, generation: e.Generation, broker: e.Broker, at: e.At, place: e.Place,
		took: cmp.Or(e.For, time.Duration(e.Quiet)*time.Millisecond), member: e.Member, name: e.Client, text: e.Text,
		slowPoll: e.ClientReason == logs.SlowPollHint, during: e.ClientReason, held: len(e.Partitions) > 0,
	}, r)
}

// coordinatorError reports whether an error says that a broker is not, or not yet, the coordinator.
func coordinatorError(text string) bool {
	return strings.Contains(logs.ProtocolError(text), "COORDINATOR")
}

// rejected reports whether the coordinator told a client that it is no longer a member.
func (c clue) rejected() bool {
	return c.kind == logs.HeartbeatEvicted || strings.Contains(c.text, "UNKNOWN_MEMBER_ID") || c.kind == logs.JoinStateChanged && c.text == "FENCED" ||
		c.kind == logs.RejoinRequested && strings.HasPrefix(c.text, "member fenced")
}

// sessionTimer reports whether the client's own session timer fired.
func (c clue) sessionTimer() bool {
	return c.kind == logs.SessionLost ||
		c.kind == logs.CoordinatorLost && (strings.Contains(c.text, "session timed out") || strings.Contains(c.text, "session expired"))
}

// unreachable reports whether a client got no answer from the coordinator.
func (c clue) unreachable() bool {
	return c.kind == logs.SessionLost || c.kind == logs.CoordinatorLost ||
		c.kind == logs.HeartbeatFailed && c.text != "" && logs.ProtocolError(c.text) == ""
}

func (c clue) pollTimeout() bool {
	return c.kind == logs.PollTimeout || c.kind == logs.LeaveSent && PolledLate(c.text) || c.kind == logs.JoinStateChanged && c.text == "STALE"
}

// precedes reports whether a poll timeout had occurred by the time of a fault. A log callback delays librdkafka's line until the
// poll in which it rejoins. After a pause, that line would report a longer excess.
func (c clue) precedes(f *Fault) bool {
	atRejoin := f.Until != logs.NoTime && elapsed(c.at, f.Until).Abs() < prompt
	delayed := c.library == logs.Librdkafka && atRejoin && c.took > 0 && c.took < time.Second
	return elapsed(f.At, c.at) < prompt || delayed
}

// closing reports whether a client shuts down. Java logs the same reason after a poll timeout, so check for that first.
func (c clue) closing() bool {
	return c.kind == logs.ClientStopped && c.text == "" || c.kind == logs.RejoinRequested && c.text == leftByItself
}

const leftByItself = "consumer pro-actively leaving the group"

// toldToRejoin reports whether the coordinator told a member of a rebalance.
func (c clue) toldToRejoin() bool { return isNotice(&logs.Event{Kind: c.kind, Text: c.text}) }

// joined reports whether a client is a member in good standing.
func (c clue) joined() bool {
	return c.kind == logs.JoinAnswered || c.kind == logs.Synced || c.kind == logs.PartitionsAssigned
}

func ofKind(kinds ...logs.Kind) func(clue) bool {
	return func(c clue) bool { return slices.Contains(kinds, c.kind) }
}

func firstClue(all []clue, is func(clue) bool) *clue {
	if i := slices.IndexFunc(all, is); i >= 0 {
		return &all[i]
	}
	return nil
}

// elapsed returns the time between two timestamps, or 0 if one is missing.
func elapsed(from, to logs.Instant) time.Duration {
	if from == logs.NoTime || to == logs.NoTime {
		return 0
	}
	return to.Sub(from)
}

func roughly(d time.Duration) string { return metrics.Duration(d.Round(time.Second)) }

// clientLog is what one client wrote to one source, on the broker's clock.
type clientLog struct {
	clues []clue
	end   logs.Instant // of the source, whatever its last line says

	of      *client
	pauses  []clue // that the application logged
	errors  []clue // that it logged and survived
	listed  []timeouts
	aligned bool
	shifted time.Duration // by which its clock is ahead
}

// between returns the clues after one time, up to and including another. NoTime is no bound.
func (l *clientLog) between(from, to logs.Instant) []clue {
	after := func(t logs.Instant) int {
		i, _ := slices.BinarySearchFunc(l.clues, t+1, func(c clue, t logs.Instant) int { return cmp.Compare(c.ordered, t) })
		return i
	}
	if to == logs.NoTime {
		return l.clues[after(from):]
	}
	return l.clues[after(from):max(after(from), after(to))]
}

// faults classifies the symptoms in the logs of a group.
func (g *group) faults(f *Fold) []Fault {
	var clients []*clientLog
	byKey := map[clientKey]*clientLog{}
	for _, c := range g.clues.client.list() {
		key := clientKey{c.name, c.place.Log()}
		if byKey[key] == nil {
			s := f.source(key.source.Source)
			own := func(all []clue) []clue {
				return slices.DeleteFunc(slices.Clone(all), func(c clue) bool { return c.place.Log() != key.source })
			}
			byKey[key] = &clientLog{end: s.written, of: g.view.clients[key], pauses: own(s.pauses.list()), errors: own(s.errors.list())}
			byKey[key].listed = s.listedFor(key.source, g.name)
			clients = append(clients, byKey[key])
		}
		if byKey[key].of.Library == logs.Aiokafka {
			c.library = logs.Aiokafka
		}
		if earlier := byKey[key].clues; c.at == logs.NoTime && len(earlier) > 0 {
			c.ordered = earlier[len(earlier)-1].ordered
		} else {
			c.ordered = c.at
		}
		byKey[key].clues = append(byKey[key].clues, c)
	}
	c := classify(g.clues.ofBroker(g.course.allStatic), clients, g.members, g.course.assignments == assignmentsOmitted)
	pending := slices.DeleteFunc(g.pendingRevocations(), func(c change) bool { return !c.blocked() })
	changes := g.clues.changes.list()
	all := slices.Concat(c.faults, c.consumerFaults(slices.Concat(changes, pending), g.course.last))
	all = g.stored.revise(all, c)
	noteMigrated(all, changes)
	joined := firstJoins(c.clues, changes)
	all = noteRenamed(all, joined)
	noteRetired(all, joined)
	g.noteScaleDown(all)
	noteReplacedBefore(all)
	noteContestedExpiry(all)
	noteJoinRetries(all)
	if len(g.stored.removals.list()) == 0 { // records do not tell a leave from an eviction
		noteSameDelay(all)
	}
	noteCrashLoops(all, g.causes.failedWrites)
	c.noteSharedClientIDs(all)
	noteFailedWrites(all, g.causes.failedWrites)
	g.noteFailedWritesOfBroker(all, f)
	g.noteSlowLoads(all, f.slowLoads.list())
	rounds := g.course.rounds.list()
	c.noteSlowHandlers(all, rounds)
	if g.course.assignments != assignmentsOmitted {
		noteUnsynced(all, rounds)
	}
	c.noteOverruns(all)
	c.noteLateExpiries(all)
	c.noteStaticLoops(all)
	c.noteHangs(all)
	c.noteTurnovers(all, changes, g.members)
	noteSharedExpiry(all)
	doubtLongPauses(all)
	c.noteSlowCallbacks(all)
	c.noteRebalanceWork(all, rounds, g.course.assignments == assignmentsLogged)
	c.noteUnloggedLoad(all)
	c.noteOpenJoin(all)
	c.noteHiddenEvictions(all, g.course.assignments == assignmentsLogged)
	all = c.noteAbsences(all)
	if len(clients) == 0 { // a client's log tells a callback from a batch
		noteWorkAfterAssignment(all, rounds)
	}
	brokerSaw := len(all) > 0
	brokerSawWait := slices.ContainsFunc(all, func(f Fault) bool { return f.Symptom <= SymptomLateJoin })
	var runs []*run
	for _, l := range clients {
		runs = append(runs, l.runs()...)
	}
	if !g.brokered() {
		exits := unannounced(runs)
		stable.Sort(exits, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
		noteCrashLoops(exits, nil)
		all = append(all, exits...)
	}
	for _, l := range runs {
		for _, fault := range l.faults() {
			// A broker that logged no symptom outranks what clients infer about other members and about the coordinator.
			// At INFO level, it logs nothing about a slow revocation.
			uncovered := !g.epochs.told || !brokerSawWait && g.beforeBrokerLog(fault.At)
			unlogged := g.epochs.consumer && uncovered && fault.Symptom == SymptomLateJoin && ClientOf(fault.Member) == string(fault.Member)
			if !g.brokered() || !brokerSaw && fault.Symptom <= SymptomRemoved || unlogged {
				all = append(all, fault)
			}
		}
	}
	if !g.brokered() {
		noteSharedTimeouts(all)
		noteWorkingPeers(all, clients)
	}
	for _, l := range clients {
		l.noteRevokeCallbacks(all)
		all = l.withAssignCallbacks(all)
	}
	c.noteBatchesInJoins(all)
	noteMissingHeartbeats(all, clients)
	all = withoutBystanders(g.noteFatalErrors(f, all, clients))
	for i := range all {
		for _, l := range clients {
			all[i].noteLimit(l)
			all[i].noteListed(l)
		}
		all[i].notePause(clients)
		all[i].emptied = emptyAfter(rounds, &all[i])
		if f := &all[i]; f.Symptom == SymptomFenced && g.causes.maybeSelfFenced() {
			f.Evidence = f.subject() + " was fenced after a late request with its former member ID."
			f.conclude(selfFencing+".", FaultNetwork, FaultDuplicate)
		}
		if !all[i].UsesConsumerProtocol() && all[i].Detail != faultdetail.OnAssign {
			all[i].others = max(1, g.members-1, sizeDuringWait(rounds, &all[i])-1)
		}
	}
	sharePollInterval(all)
	noteApplicationErrors(all, clients)
	noteRetriedRecords(all, clients)
	stable.Sort(all, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
	return all
}

// beforeBrokerLog reports whether a time precedes the coordinator's first line about the group by more than clocks differ.
func (g *group) beforeBrokerLog(at logs.Instant) bool {
	spans := &g.course.spans
	return spans.count > 0 && spans.count == len(spans.items) && elapsed(at, spans.items[0].Since) > LateJoin
}

// noteLimit takes the max.poll.interval.ms that a client logged with the poll timeout of a fault.
func (f *Fault) noteLimit(l *clientLog) {
	if f.Symptom != SymptomPollTimeout || f.At == logs.NoTime || l.of.PollInterval == "" {
		return
	}
	for _, c := range l.between(f.At.Add(-prompt), max(f.At, f.Until).Add(prompt)) {
		if c.kind == logs.PollTimeout && (f.limit == 0 || slices.Contains(f.Lines, c.place)) {
			f.limit = cmp.Or(loggedLimit(c.text), f.limit)
		}
	}
}

// withoutBystanders drops the waits of healthy clients if the log of the member they waited for is there too. Of the
// clients that waited for one join phase, it keeps the first.
func withoutBystanders(all []Fault) []Fault {
	return slices.DeleteFunc(slices.Clone(all), func(wait Fault) bool {
		return wait.Peer && slices.ContainsFunc(all, func(f Fault) bool {
			if a, b := f.Lines[0], wait.Lines[0]; f.Peer {
				earlier := cmp.Or(cmp.Compare(f.At, wait.At), cmp.Compare(a.Source, b.Source), cmp.Compare(a.Line, b.Line)) < 0
				return earlier && elapsed(f.Until, wait.Until).Abs() < time.Second
			}
			until := max(f.At, f.Until)
			if f.Symptom == SymptomRemoved && faultdetail.Fatal(uint8(f.Detail)) { // its session outlives the process
				until = f.At.Add(kafka.DefaultSession)
			}
			return f.Symptom <= SymptomLateJoin && f.Since <= wait.Until && until >= wait.At
		})
	})
}

// align moves a client log to the broker's clock if the two are seconds apart, as with different time zones.
// A static member can learn of a generation long after it began, so it is moved only by whole zones.
func (l *clientLog) align(completed map[int32]logs.Instant) {
	var offsets []time.Duration
	for _, c := range l.clues {
		if at, ok := completed[c.generation]; ok && c.joined() {
			offsets = append(offsets, elapsed(at, c.at))
		}
	}
	if len(offsets) == 0 {
		return
	}
	offset := slices.MinFunc(offsets, func(a, b time.Duration) int { return cmp.Compare(a.Abs(), b.Abs()) })
	dynamic := firstClue(l.clues, clue.askedForID) != nil
	if offset.Abs() < time.Second || offset > 0 && !dynamic && (offset-offset.Round(quarter)).Abs() > prompt {
		return
	}
	l.shift(offset)
}

func (l *clientLog) shift(offset time.Duration) {
	l.aligned, l.shifted = true, l.shifted+offset
	for i := range l.clues {
		c := &l.clues[i]
		if c.at != logs.NoTime {
			c.at = c.at.Add(-offset)
		}
		if c.ordered != logs.NoTime {
			c.ordered = c.ordered.Add(-offset)
		}
	}
	for _, logged := range [][]clue{l.pauses, l.errors} {
		for i := range logged {
			logged[i].at = logged[i].at.Add(-offset)
		}
	}
	l.end = l.end.Add(-offset)
}

// askedForID reports whether a client joins as a new dynamic member.
func (c clue) askedForID() bool {
	return c.text == "MEMBER_ID_REQUIRED" || strings.HasPrefix(c.text, "need to re-join with the given member-id")
}
