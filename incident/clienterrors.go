package incident

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/kafka"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// ClientError is an error of configuration or application code that clients of a group logged.
type ClientError struct {
	Name  string // logs.AssignUnderCooperative, or one of the constants beside it
	Count int
	Lines []logs.Place
}

// Names of a ClientError that several lines show together.
const (
	EmptyAssignment = "empty-assignment"  // the leader assigned no partition to any member
	MemberIDExpired = "member-id-expired" // a new consumer polled too late to join with the ID that it was given
	SyncRejected    = "sync-rejected"     // SyncGroup failed repeatedly with an unexpected error
)

// shortestSession is the default of the brokers' group.min.session.timeout.ms.
const shortestSession = kafka.MinSession

// whileJoining is the reason of a commit that a cooperative member could not send during its rejoin. It keeps its partitions.
const whileJoining = "joining"

// reinterpret corrects an error that reads like an eviction, but is none in the client's situation.
func (c *client) reinterpret(e *logs.Event) *logs.Event {
	joining := c.join.Sent != logs.NoTime && c.join.Answered == logs.NoTime
	cooperative := strings.Contains(c.Assignor, "cooperative")
	c.unsynced = e.Kind == logs.JoinSent || c.unsynced && !isAssignment(e.Kind)
	switch {
	case (clue{text: e.Text}).askedForID():
		c.lateID = joining && !c.established && elapsed(c.join.Sent, e.At) >= shortestSession
	case c.lateID && (e.Kind == logs.JoinFailed || e.Kind == logs.RejoinRequested) && unknownMember(e.Text):
		corrected := *e
		corrected.Kind, corrected.Text = logs.ClientError, MemberIDExpired
		return &corrected
	case e.Kind == logs.CommitRefused && e.ClientReason == "" && unknownMember(e.Text) && e.Library == logs.Java &&
		(joining || c.unsynced && cooperative) && c.established && c.standing == standing{}:
		corrected := *e // a member has no generation to commit with while it rejoins
		corrected.Text = "REBALANCE_IN_PROGRESS"
		if cooperative {
			corrected.ClientReason = whileJoining
		}
		return &corrected
	}
	return e
}

// noteAssignment finds a group in which no member gets a partition, and takes that back when one does.
func (g *group) noteAssignment(c *client, e *logs.Event) {
	switch {
	case e.Library == logs.Connect: // its workers get connectors
	case e.Kind == logs.LeaderElected && e.Count == 0:
		g.addError(EmptyAssignment, e.Place)
	case e.Kind == logs.LeaderElected, e.Kind == logs.JoinAnswered:
		c.alone = e.Members == 1
	case isAssignment(e.Kind) && e.Count > 0:
		c.owned, c.syncErrors = true, 0
		g.view.forgetErrors(EmptyAssignment, logs.MissingTopic)
		c.failedLogins = failedLogins{}
	case e.Kind == logs.PartitionsAssigned && e.Count == 0 && c.alone && !c.owned && e.Library != logs.Java:
		g.addError(EmptyAssignment, e.Place)
	case e.Kind == logs.Synced:
		c.syncErrors = 0
	}
}

func (v *view) logged(name string) bool {
	return slices.ContainsFunc(v.errors, func(e ClientError) bool { return e.Name == name })
}

func (v *view) forgetErrors(names ...string) {
	v.errors = slices.DeleteFunc(v.errors, func(e ClientError) bool { return slices.Contains(names, e.Name) })
}

// reconciles follows the state of a Java member of the consumer protocol.
func (v *view) reconciles(c *client, e *logs.Event, at logs.Instant) {
	state, known := map[string]State{"JOINING": Reconciling, "RECONCILING": Reconciling, "STABLE": Stable}[e.Text]
	if o := &v.course; known && e.Library == logs.Java && !o.rebalancing() && !v.joinsLogged {
		if e.Generation > 0 {
			c.generation, o.generation = e.Generation, max(o.generation, e.Generation)
		}
		if state != o.state {
			o.become(state, at)
		}
	}
}

// lostBroker matches the texts of kafkajs's own connection errors. A handler's error can be about a connection too.
var lostBroker = regexp.MustCompile(`: (Not connected|Connection timeout|Closed connection)$|: Connection error: `)

// noteError records the errors that are a cause in themselves, whichever request returned them.
func (g *group) noteError(c *client, e *logs.Event) {
	name := e.Text
	if g.view.echoes(c, e) {
		return
	}
	c.noteLoading(e)
	switch e.Kind {
	case logs.ClientError, logs.JoinFailed, logs.SyncFailed, logs.HeartbeatFailed, logs.CommitRefused, logs.PartitionsLost:
	case logs.ClientStopped:
		if !strings.HasPrefix(e.Text, "KafkaJS") {
			return
		}
		if name = logs.ProtocolError(e.Text); name == "" {
			name = logs.ConsumerCrashed
		}
		if name == logs.ConsumerCrashed && lostBroker.MatchString(e.Text) {
			name = kafka.RetriesExhausted
		}
		if strings.Contains(e.Text, "JoinGroup") && strings.Contains(e.Text, "timed out") {
			name = logs.JoinTimedOut
		}
	default:
		return
	}
	unexpected := e.Kind == logs.SyncFailed && logs.ProtocolError(name) == "" && mentions(name, "unknown", "unexpected", "too large")
	switch {
	case unexpected:
		if c.syncErrors++; c.syncErrors > 1 {
			g.view.forgetErrors(logs.UnknownError)
			g.addError(SyncRejected, e.Place)
		} else {
			g.addError(logs.UnknownError, e.Place)
		}
	case name == kafka.AuthenticationFailed:
		g.noteFailedLogin(c, e)
	case name == logs.ConsumerCrashed && (e.ClientReason == kafka.Unauthorized || e.ClientReason == kafka.OutOfMemory):
		g.addError(e.ClientReason, e.Place)
	case name == logs.ConsumerCrashed && g.view.logged(kafka.Unauthorized): // Spring's second line about it
	case name == logs.UpgradeRefused:
		g.addError(cmp.Or(e.ClientReason, name), e.Place)
	case name == logs.RevokeCommitFailed: // harmless unless it took long; see stuckCommit
	case name == logs.GroupFull:
		g.causes.tallies[OverCapacity].sign(e.Place)
	case inconsistent(name):
		g.refused(c, e)
	case strings.Contains(name, "COORDINATOR") && e.Kind != logs.JoinFailed && e.Kind != logs.SyncFailed:
		g.causes.tallies[CoordinatorMoved].sign(e.Place)
	case e.Kind == logs.JoinFailed && (name == "connection error" || strings.HasSuffix(name, "i/o timeout")):
		g.addError(logs.JoinTimedOut, e.Place)
	case e.Kind == logs.ClientError, name == logs.InvalidSessionTimeout, name == logs.GroupUnauthorized, name == logs.JoinTimedOut,
		name == logs.ConsumerCrashed, name == kafka.RetriesExhausted:
		g.addError(name, e.Place)
	case e.Kind == logs.ClientStopped && !unknownMember(name):
		g.addError(logs.ConsumerCrashed, e.Place)
	}
}

// retriesFirstJoin reports whether a consumer that has just started finds its coordinator loading, as in a new cluster. Only
// such errors that go on are a fault.
func (c *client) retriesFirstJoin(e *logs.Event) bool {
	firstJoin := !c.established && c.CoordinatorLost == 0 && e.At != logs.NoTime
	refused := e.Kind == logs.JoinFailed || e.Kind == logs.RejoinRequested
	if !firstJoin || !refused || e.Library != logs.Java || logs.ProtocolError(e.Text) != "COORDINATOR_LOAD_IN_PROGRESS" {
		return false
	}
	if c.found == logs.NoTime { // the log begins after the consumer found its coordinator
		c.found = e.At
	}
	return elapsed(c.found, e.At) < time.Second
}

// noteLoading extends a client's time without a coordinator while the new one keeps answering that it loads the group.
func (c *client) noteLoading(e *logs.Event) {
	const longestGap = 2 * time.Minute // between two commits
	continues := c.CoordinatorLostAt != logs.NoTime && elapsed(max(c.found, c.loading), e.At) <= longestGap
	if continues && logs.ProtocolError(e.Text) == "COORDINATOR_LOAD_IN_PROGRESS" {
		c.LongestAway, c.loading = max(c.LongestAway, elapsed(c.awaySince, e.At)), e.At
	}
}

// failedLogins is a client's latest series of failed authentications.
type failedLogins struct {
	count       int
	first, last logs.Instant
}

// noteFailedLogin reports failed authentications once they persist. A token renewal can fail for a moment, on each connection.
func (g *group) noteFailedLogin(c *client, e *logs.Event) {
	const least, leastSpan, longestGap = 3, time.Minute, 2 * time.Minute
	r := &c.failedLogins
	if r.count == 0 || elapsed(r.last, e.At) > longestGap {
		*r = failedLogins{first: e.At}
	}
	r.count, r.last = r.count+1, e.At
	switch {
	case r.count >= least && elapsed(r.first, r.last) >= leastSpan:
		g.view.forgetErrors(logs.UnknownError)
		g.addError(kafka.AuthenticationFailed, e.Place)
	case e.Library == logs.Java && !g.view.logged(kafka.Unauthorized): // it throws the error to the application
		g.addError(logs.UnknownError, e.Place)
		g.view.firstUnknown = e.At
	}
}

// echoes reports whether an unrecognised error only accompanies a known one, which a client logs in several lines.
func (v *view) echoes(c *client, e *logs.Event) bool {
	near := func(at logs.Instant) bool { return at != 0 && elapsed(at, e.At) <= time.Second }
	switch e.Kind {
	case logs.ClientError, logs.ClientFenced, logs.JoinFailed, logs.HeartbeatEvicted, logs.CommitRefused, logs.PollTimeout:
	default:
		return false
	}
	if e.Text == logs.UnknownError {
		if !near(c.failed) && v.firstUnknown == 0 {
			v.firstUnknown = e.At
		}
		return near(c.failed)
	}
	if c.failed = e.At; near(v.firstUnknown) {
		v.firstUnknown = 0
		v.forgetErrors(logs.UnknownError)
	}
	return false
}

func (g *group) addError(name string, line logs.Place) {
	v := g.view
	i := slices.IndexFunc(v.errors, func(e ClientError) bool { return e.Name == name })
	if i < 0 {
		i = len(v.errors)
		v.errors = append(v.errors, ClientError{})
	}
	v.errors[i].add(name, line)
}

func (e *ClientError) add(name string, line logs.Place) {
	e.Name = name
	if e.Count++; len(e.Lines) < maxLines {
		e.Lines = append(e.Lines, line)
	}
}

// reportedByApplication reports whether an event may be a library's error in a line of the application or in a stack trace.
// Such a line lacks the client ID that the library's own lines have.
func reportedByApplication(e *logs.Event) bool {
	switch e.Kind {
	case logs.CommitRefused, logs.HeartbeatEvicted, logs.PollTimeout, logs.ClientFenced, logs.JoinFailed, logs.ClientError:
		unnamed := e.Client == "" || e.Place.Pod != nil && e.Client == *e.Place.Pod // the reader falls back on the pod's name
		return unnamed && (e.Group == "" || e.Matched) && (e.Library == logs.Java || e.Library == logs.Librdkafka)
	}
	return false
}

// ofRunner gives a connection error of kafkajs to the consumer with its client ID. The consumer's own lines have only a member ID.
func (g *group) ofRunner(e *logs.Event) *logs.Event {
	if e.Library != logs.KafkaJS || !connectionError(e) || g.view == nil {
		return e
	}
	for _, c := range g.view.order {
		if c.source == e.Place.Log() && c.Member != "" && ClientOf(c.Member) == e.Client {
			own := *e
			own.Client = c.Name
			return &own
		}
	}
	return e
}

// endUnloggedRebalance closes a rebalance when a client's next notice belongs to a later one. Logs filtered to warnings have
// no line for a successful join, and would otherwise read as one stuck rebalance.
func (v *view) endUnloggedRebalance(c *client, e *logs.Event, at logs.Instant) {
	o := &v.course
	if c.Asked == 0 || o.state != PreparingRebalance {
		return
	}
	gap := lateRejoin
	if isNotice(e) && !v.joinsLogged {
		gap = noticeGap(c.behaviour())
	} else if isNotice(e) && !c.behaviour().OneNotice {
		gap = longestNoticeGap
	}
	advanced := c.generation >= 0 && e.Generation > c.generation
	if !advanced && (at.Sub(c.askedTo) <= gap || e.Text != c.askedText) {
		return
	}
	c.Asked, c.notices, c.told, c.notified = 0, 0, logs.NoTime, logs.NoTime
	o.last = max(o.since, c.askedTo)
	o.end(metrics.Completed, at, true)
	o.lose(at)
}

// isNotice reports whether the coordinator told the client of a rebalance, as opposed to the client asking for one.
func isNotice(e *logs.Event) bool {
	return e.Kind == logs.HeartbeatRebalances || strings.Contains(e.Text, "already rebalancing") || logs.ProtocolError(e.Text) == "REBALANCE_IN_PROGRESS"
}

// backdateJoin adds the JoinGroup of a library that logs only the end of a join and its duration.
func (v *view) backdateJoin(g *group, c *client, e *logs.Event, at logs.Instant) {
	if e.For <= 0 || at == logs.NoTime || c.join.Sent != logs.NoTime || c.join.Answered != logs.NoTime {
		return
	}
	o, sent := &v.course, at.Add(-e.For)
	if o.state == Unknown && o.spans.count == 0 {
		o.since, g.from = min(o.since, sent), min(g.from, sent)
	}
	c.join.Sent, c.join.Told, c.join.Line = sent, min(c.told, sent), e.Place
	c.told, c.Asked = logs.NoTime, 0
	if o.state != PreparingRebalance && sent >= o.since { // otherwise another client reported this rebalance
		v.begin(e, sent)
	}
	v.answered(c, e, at)
}

// statedReason counts a client's own reason for rejoining, also when the group is already rebalancing.
func (v *view) statedReason(g *group, e *logs.Event, at logs.Instant) {
	if e.Kind != logs.RejoinRequested || e.Text == "" || e.Text == trace.TaskHandover {
		return
	}
	if kind := saidFor(e.Text); kind == MetadataChanges || kind == Enforced && enforced(e.Text, e.Library) {
		v.stated, v.statedAt = e.Text, at
		g.causes.tallies[kind].sign(e.Place)
		g.causes.noteReason(kind, e.Text)
	}
}

// lostPartitions treats lost, as opposed to revoked, partitions as a lost membership.
func (v *view) lostPartitions(g *group, c *client, e *logs.Event, at logs.Instant) {
	switch s := &c.standing; {
	case e.Kind != logs.PartitionsLost:
	case e.Library == logs.Connect:
		g.causes.tallies[CoordinatorMoved].sign(e.Place)
	case *s == standing{} && (e.Text == "" && e.Library != logs.FranzGo || unknownMember(logs.ProtocolError(e.Text))):
		v.evicted(g, c, e, at)
	}
}
