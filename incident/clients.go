package incident

import (
	"cmp"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/clientlib"
	"simulate/internal/kafka"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// mostClients is how many clients of a group are followed.
const mostClients = 1024

// mostPods is how many of them are told apart by their pod. Later ones share their client ID's place, so they still count.
const mostPods = mostClients - 128

// view is a group as its clients tell of it, merged by generation.
type view struct {
	course       course
	wanted       logs.Event   // the first JoinGroup of which nobody knows yet whether it makes the group rebalance
	wantsAt      logs.Instant // when it was sent; NoTime: there is none
	clients      map[clientKey]*client
	order        []*client
	polled       [16]wire.MemberID // who left last because max.poll.interval.ms ran out
	next         int
	errors       []ClientError
	firstUnknown logs.Instant // of the errors that no rule classifies; 0
	refusals     []logs.Place
	stated       string // the last reason that a client gave for rejoining
	statedAt     logs.Instant
	joinsLogged  bool
	advanced     logs.Instant // when a client first logged the current generation
	started      CauseKind    // of the rebalance that a starting client is about to begin; NumCauseKinds
	causes       *causes
	emptied      bool // every known member has left since then
}

// clientKey tells clients apart: processes on several machines may have one client id, but each has its own log.
type clientKey struct {
	name   string
	source logs.Place // see Place.Log
}

// noJoin is a JoinGroup of which nothing is logged yet.
var noJoin = ClientJoin{
	Sent: logs.NoTime, Answered: logs.NoTime, Synced: logs.NoTime, Told: logs.NoTime, FailedAt: logs.NoTime, Generation: logs.Unknown,
}

// client is one of them.
type client struct {
	Client
	source      logs.Place
	standing    standing
	established bool         // it was a member before its current JoinGroup
	notified    logs.Instant // the first rebalance notice that it has not followed promptly; NoTime
	notices     int          // of Asked, those from the coordinator
	askedText   string
	joins       kept[ClientJoin]
	join        ClientJoin // that is not complete; Line.Line is 0 when there is none
	generation  int32      // that it was told last; logs.Unknown
	precision   time.Duration
	evicted     bool         // it was told so since it last sent JoinGroup
	refused     bool         // for its assignors
	left        logs.Instant // when it last left; NoTime
	parts       partitions
	found       logs.Instant  // when it was last told who is its coordinator; NoTime
	awaySince   logs.Instant  // when it last went from having a coordinator to having none
	loading     logs.Instant  // when the coordinator that it then found was last still loading; 0
	beat        logs.Instant  // its last heartbeat; NoTime
	told        logs.Instant  // when it was first told of a rebalance since it last sent JoinGroup; NoTime
	exceeded    time.Duration // by what it said last that max.poll.interval.ms was exceeded
	overruns    overruns
	leaves      []Leave      // the first maxLines
	asked       logs.Place   // where it was last told of a rebalance
	askedFrom   logs.Instant // when it was told so for the first time since it last sent JoinGroup
	askedTo     logs.Instant // and for the last time
	dialed      logs.Instant // its last failure to connect that was kept as a clue
	unsynced    bool         // it has sent a JoinGroup since its last assignment
	backdated   logs.Instant // of its last kafka.BackdatedRequest
	failed      logs.Instant // its last known error; 0
	previous    logs.Kind    // of its last record
	lastJoin    clue         // its last successful join
	owned       bool         // it has had partitions
	starting    bool         // it is a new process that has not joined yet
	alone       bool         // it leads a generation without other members
	lateID      bool         // it read the answer with its member ID only after the shortest session timeout
	syncErrors  int          // consecutive SyncGroup requests that failed with an unexpected error

	stalled      bool          // librdkafka has logged a poll timeout, and the application has not polled since
	longestStall time.Duration // between two polls; 0 if the log does not show it
	endedStalls  int           // those whose end the log shows

	failedLogins  failedLogins
	returnCounted bool // it was counted as a restart before it had a member ID
}

// client takes what a client says.
func (f *Fold) client(s *source, e *logs.Event) {
	if e.Kind == logs.ClientStarted && e.Group == "" && s.group == nil { // producers log the same line
		return
	}
	if (connectionError(e) || e.Text == logs.UnknownError) && e.Group == "" && s.group == nil && !s.nameless && !strings.Contains(e.Client, "#consumer-") {
		return // nothing shows that a consumer wrote it
	}
	reported := reportedByApplication(e)
	if reported {
		named := *e
		named.Client = cmp.Or(s.clients[e.Place.Pod], e.Client)
		e = &named
	} else if e.Client != "" {
		if s.clients == nil {
			s.clients = map[*string]string{}
		}
		s.clients[e.Place.Pod] = e.Client
	}
	g := f.clientsGroup(s, e)
	if g == nil {
		return
	}
	e = g.ofRunner(e)
	stackTrace := e.Kind == logs.CommitRefused && e.At == logs.NoTime && s.written != logs.NoTime && g.epochs.found.Clients
	switch {
	case stackTrace:
		g.touch(e)
	case e.Kind == logs.PollTimeout:
		f.pollTimeout(g, e, reported)
	default:
		f.fromClient(g, e)
	}
}

func (g *group) clientView() *view {
	if g.view == nil {
		g.view = &view{
			course: newCourse(g.room, g.options), wantsAt: logs.NoTime, advanced: logs.NoTime,
			started: NumCauseKinds, causes: &g.causes, clients: map[clientKey]*client{},
		}
	}
	return g.view
}

func (c *client) behaviour() clientlib.Behaviour { return clientlib.Of(c.Library, c.Name) }

func (f *Fold) fromClient(g *group, e *logs.Event) {
	if v := g.clientView(); e.Place.Pod != nil && len(v.order) >= mostPods && v.clients[clientKey{e.Client, e.Place.Log()}] == nil {
		merged := *e
		merged.Place.Pod, e = nil, &merged
	}
	f.note(g, nobody, e)
	g.touch(e)
	c := g.clientView().client(e)
	if c == nil {
		return
	}
	if e.ClientReason == nextPoll { // it rejoins then, but the log need not show more of that
		c.longestStall, c.endedStalls = max(c.longestStall, e.For), c.endedStalls+1
		if !g.view.joinsLogged {
			g.clues.fromClient(e, &f.clueRoom)
		}
		return
	}
	if connectionError(e) { // it says nothing about the group's state
		if e.Text == logs.BrokersDown || c.dialed == 0 || elapsed(c.dialed, e.At) >= longWait { // retries would displace other clues
			c.dialed = e.At
			g.clues.fromClient(e, &f.clueRoom)
		}
		return
	}
	if e.Text == kafka.BackdatedRequest {
		c.backdated = e.At
		g.clues.fromClient(e, &f.clueRoom)
		return
	}
	if c.dropsConnection(e) || c.retriesFirstJoin(e) {
		return
	}
	if startsProcess(c.previous, e.Kind, e.Text, e.Library) {
		g.view.ends(g, c)
	}
	c.previous = e.Kind
	e = c.reinterpret(e)
	at := g.view.course.at(e)
	c.precision = max(c.precision, e.Precision)
	c.Member, c.Instance = cmp.Or(e.Member, c.Member), cmp.Or(e.Instance, c.Instance)
	g.clues.fromClient(e, &f.clueRoom)
	if last := g.clues.client.last(); last != nil && last.joined() && last.place == e.Place {
		c.lastJoin = *last
		c.lastJoin.member, c.lastJoin.took, c.lastJoin.generation = c.Member, 0, max(c.generation, e.Generation)
	}
	g.told(c, e, at)
	g.view.course.last = at
	if g.from != logs.NoTime {
		f.from = min(f.from, g.from)
	}
}

func (v *view) client(e *logs.Event) *client {
	key := clientKey{e.Client, e.Place.Log()}
	c := v.clients[key]
	if c == nil && len(v.order) < mostClients {
		c = newClient(e.Client)
		c.source = key.source
		v.clients[key] = c
		v.order = append(v.order, c)
	}
	// aiokafka shares most of its messages with kafka-python and old Java clients.
	if c != nil && (c.Library == logs.NoLibrary || e.Library == logs.Aiokafka) {
		c.Library = e.Library
	}
	return c
}

// writerOf returns the name of the client that had a poll timeout in the log of a line, or "". The view may be nil.
func (v *view) writerOf(line logs.Place) string {
	for i := 0; v != nil && i < len(v.order); i++ {
		if c := v.order[i]; c.source == line.Log() && c.PollTimeouts > 0 {
			return c.Name
		}
	}
	return ""
}

func newClient(name string) *client {
	return &client{
		Client: Client{
			Name: name, Generation: logs.Unknown, MetadataAge: -1, SinceHeartbeat: -1, SessionLostAt: logs.NoTime,
			CoordinatorLostAt: logs.NoTime, CoordinatorHeld: -1, CoordinatorAway: -1,
		},
		notified: logs.NoTime, join: noJoin, generation: logs.Unknown, left: logs.NoTime, parts: newPartitions(), found: logs.NoTime, beat: logs.NoTime, told: logs.NoTime,
	}
}

// told takes one record of a client.
func (g *group) told(c *client, e *logs.Event, at logs.Instant) {
	v := g.view
	g.noteError(c, e)
	g.noteAssignment(c, e)
	g.epochs.found.Clients = g.epochs.found.Clients || ofConsumerProtocol(e)
	if e.Details != nil && len(e.Details.Protocols) > 0 {
		c.Assignor = e.Details.Protocols[0]
	}
	switch e.Kind {
	case logs.JoinSent:
		v.sent(g, c, e, at)
	case logs.ClientStopped:
		if unknownMember(logs.ProtocolError(e.Text)) {
			v.evicted(g, c, e, at)
		} else if e.Text == "" && e.Library == logs.Java {
			v.ends(g, c)
		}
	case logs.ClientStarted:
		c.established = false
		if e.Library == logs.KafkaGo { // its loop begins with a JoinGroup, of which it logs the answer only
			v.sent(g, c, e, at)
		}
	case logs.RejoinRequested, logs.HeartbeatRebalances:
		v.asked(g, c, e, at)
	case logs.HeartbeatSent:
		v.beats(c, e, at)
	case logs.HeartbeatFailed:
		c.failedHeartbeat(e, at)
	case logs.PartitionsAssigned:
		c.partitions(g, e, at)
		if e.Generation >= 0 || c.join.Sent != logs.NoTime || c.join.Answered != logs.NoTime {
			v.synced(g, c, e, at) // of libraries that do not log the answer itself
		}
		v.rejoined(g, c)
	case logs.JoinAnswered, logs.LeaderElected:
		g.noteReturn(c, at)
		v.answered(c, e, at)
		v.rejoined(g, c)
	case logs.Synced:
		g.noteReturn(c, at)
		v.backdateJoin(g, c, e, at)
		v.synced(g, c, e, at)
		v.rejoined(g, c)
		c.partitions(g, e, at)
	case logs.JoinFailed, logs.SyncFailed:
		v.failed(g, c, e, at)
	case logs.HeartbeatEvicted:
		v.evicted(g, c, e, at)
	case logs.CommitRefused:
		if coordinatorError(e.Text) || e.ClientReason == whileJoining { // the client commits again
			break
		}
		if c.CommitsRefused++; len(v.refusals) < maxLines {
			v.refusals = append(v.refusals, e.Place)
		}
		if unknownMember(e.Text) {
			v.evicted(g, c, e, at)
		}
	case logs.SessionLost:
		g.lostSession(c, e, at)
	case logs.PollTimeout:
		v.timedOut(g, c, e, at)
	case logs.LeaveSent:
		v.leaves(g, c, e, at)
	case logs.ClientFenced:
		c.Fenced++
		c.standing.fenced = true
		if !g.causes.fencedAfterDelay && !g.causes.fencedOtherwise { // otherwise the broker has logged it
			g.causes.fenced(e)
		}
	case logs.PartitionsRevoked, logs.PartitionsLost:
		c.partitions(g, e, at)
		v.lostPartitions(g, c, e, at)
	case logs.JoinStateChanged:
		v.reconciles(c, e, at)
		if unassigns[e.Text] {
			said := c.parts.unassigning(e)
			c.givesUp(g, &said, at)
		}
	case logs.NoOffset:
		c.NoOffsets += len(e.Partitions)
	case logs.MetadataUsed:
		c.MetadataAge = e.For
	case logs.CoordinatorFound:
		g.foundCoordinator(c, e, at)
	case logs.CoordinatorLost:
		g.lostCoordinator(c, e, at)
	}
}

func unknownMember(text string) bool {
	return strings.Contains(text, "UNKNOWN_MEMBER_ID") || strings.Contains(text, "UnknownMember") || strings.Contains(text, "Unknown member")
}

// failed takes that JoinGroup or SyncGroup was refused.
func (v *view) failed(g *group, c *client, e *logs.Event, at logs.Instant) {
	c.join.Failed, c.join.FailedAt, c.join.Generation = cmp.Or(e.Text, "failed"), at, max(c.join.Generation, e.Generation)
	c.join.Line = cmp.Or(c.join.Line, e.Place)
	v.finish(g, c)
	c.generation = max(c.generation, e.Generation)
	switch {
	case unknownMember(e.Text) && justLeft(c.left, at): // its own LeaveGroup removed it
	case unknownMember(e.Text):
		v.evicted(g, c, e, at)
	case inconsistent(e.Text):
		g.refused(c, e)
	case strings.Contains(strings.ToLower(e.Text), "coordinator"):
		g.causes.tallies[CoordinatorMoved].sign(e.Place)
	}
}

// asked takes that a client was told of a rebalance, or wants one.
func (v *view) asked(g *group, c *client, e *logs.Event, at logs.Instant) {
	switch {
	case strings.Contains(e.Text, "leaving the group") && c.behaviour().StaysOnClose && !c.standing.left:
		v.ends(g, c) // Java logs this line even if it sends no request
		return
	case strings.Contains(e.Text, "leaving the group"):
		v.leave(g, c, e, at, false)
		return
	case e.Text == "unsubscribe": // librdkafka closes: it says so apart when it leaves, which a static member does not
		return
	case unknownMember(e.Text):
		v.evicted(g, c, e, at)
	case inconsistent(e.Text):
		g.refused(c, e)
	}
	v.endUnloggedRebalance(c, e, at)
	if c.Asked == 0 {
		c.askedFrom, c.AskedAt, c.AskedBy, c.askedText, c.notices = at, nil, "", e.Text, 0
	}
	if isNotice(e) {
		c.notices++
		c.established = true
		if c.notified == logs.NoTime {
			c.notified = at
		}
	}
	if c.Asked++; len(c.AskedAt) < maxLines {
		c.AskedAt = append(c.AskedAt, at)
	}
	if e.Kind == logs.HeartbeatRebalances && e.Text != "" {
		c.AskedBy = e.Text
	}
	if c.told == logs.NoTime {
		c.told = at
	}
	if e.Kind == logs.RejoinRequested && e.Count != logs.Unknown {
		c.parts.given = int(e.Count)
	}
	v.refusedToJoin(g, c, e, at)
	c.askedTo, c.asked = at, e.Place
	c.generation = max(c.generation, e.Generation)
	if e.Library == logs.Librdkafka && c.generation == logs.Unknown && e.ClientReason == "" && strings.Contains(e.Text, "Metadata") { // it starts: its JoinGroup will tell
		return
	}
	v.statedReason(g, e, at)
	if !justLeft(c.left, at) { // else it is about its own end
		v.rebalances(g, c, e, at)
	}
}

// beats takes a heartbeat, which tells the generation.
func (v *view) beats(c *client, e *logs.Event, at logs.Instant) {
	c.beat = at
	if e.Generation < 0 {
		return
	}
	c.generation = e.Generation
	if o := &v.course; o.state == Unknown && o.generation == logs.Unknown {
		o.become(Stable, at)
		o.generation, o.cut = e.Generation, true
	}
}

// sent takes a JoinGroup that goes out.
func (v *view) sent(g *group, c *client, e *logs.Event, at logs.Instant) {
	v.finish(g, c)
	c.join = noJoin
	c.join.Sent, c.join.Told, c.join.Line = at, c.told, e.Place
	c.told, v.joinsLogged = logs.NoTime, true
	if c.notified != logs.NoTime && at.Sub(c.notified) < lateRejoin {
		c.notified = logs.NoTime
	}
	c.parts.joins()
	v.rebalances(g, c, e, at)
	c.Asked, c.evicted = 0, false
}

// finish puts a JoinGroup on the list, complete or not.
func (v *view) finish(g *group, c *client) {
	if c.join.Line.Line != 0 || c.join.Failed != "" {
		c.joins.add(c.join, g.room)
		g.causes.wait.observe(c)
		c.established = c.established || c.join.Synced != logs.NoTime
		v.joinsLogged = v.joinsLogged || c.join.Failed == ""
	}
	c.join = noJoin
}

// rebalances takes that the group rebalances, as a client learned or wants it.
func (v *view) rebalances(g *group, c *client, e *logs.Event, at logs.Instant) {
	o := &v.course
	behind := c.generation != logs.Unknown && c.generation < o.generation
	near := o.state != Unknown && at.Sub(o.since) <= max(slack, e.Precision)
	if last := c.joins.last(); e.Library == logs.Sarama && near && o.state == Stable { // it logs no generation
		behind = last == nil || last.Synced < o.since
	}
	if g.epochs.found.Clients && e.Library == logs.Java && !v.joinsLogged { // the consumer protocol has no join phase
		return
	}
	if o.state == PreparingRebalance || behind && (near || e.Kind == logs.HeartbeatRebalances) {
		return
	}
	if c.starting && v.wantsAt == logs.NoTime {
		v.started = g.startedFor(c, at)
	}
	// With whole seconds, a start can be sorted after the rebalance that it began. The generation of its join then tells.
	mayBeAnswered := e.Kind == logs.ClientStarted && near
	if e.Kind == logs.JoinSent || mayBeAnswered { // that of a static member is answered, and nothing else happens
		if v.wantsAt == logs.NoTime {
			v.wanted, v.wantsAt = logs.Event{Kind: e.Kind, Place: e.Place, Member: e.Member, Library: e.Library}, at
		}
		if !c.evicted {
			return
		}
	}
	v.begin(e, at)
	switch r := o.now; {
	case g.brokered():
	case c.standing.removal != nil:
		c.standing.removal.rebalances++
	case r.ClientReason != "" && !c.starting:
		if kind := g.causes.rejoinedFor(r); (kind != Enforced || enforced(r.ClientReason, e.Library)) && !isNotice(e) {
			g.causes.count(kind, r)
		}
	}
}

// begin starts a rebalance: where a JoinGroup has been sent before, with that.
func (v *view) begin(e *logs.Event, at logs.Instant) {
	o := &v.course
	if v.wantsAt != logs.NoTime {
		e, at = &v.wanted, max(v.wantsAt, o.since)
		v.wantsAt = logs.NoTime
	}
	from := o.state
	o.become(PreparingRebalance, at)
	r := o.begin(at, e, false)
	r.From, r.Old, r.Member, r.ClientReason = from, o.generation, e.Member, e.ClientReason
	if e.Kind == logs.RejoinRequested {
		r.ClientReason = cmp.Or(e.ClientReason, e.Text)
	}
	o.count++
	o.watch.began(at, e.Place)
	if v.started != NumCauseKinds {
		v.causes.count(v.started, r)
		v.started = NumCauseKinds
	}
}

// answered takes the first sign of a new generation: the answer to JoinGroup, or the leader's assignment.
func (v *view) answered(c *client, e *logs.Event, at logs.Instant) {
	o := &v.course
	if e.Generation < 0 && e.Library == logs.Librdkafka { // it prints -1 when it got no generation
		return
	}
	v.restartedGenerations(c, e.Generation, at)
	if e.Kind == logs.JoinAnswered || c.join.Answered == logs.NoTime {
		c.join.Answered = at
	}
	c.unlogged()
	c.join.Leads = c.join.Leads || e.Kind == logs.LeaderElected || e.Other != "" && e.Other == cmp.Or(e.Member, c.Member)
	c.join.Leader = cmp.Or(e.Other, c.join.Leader)
	c.parts.joins()
	c.join.Generation, c.generation = max(c.join.Generation, e.Generation), max(c.generation, e.Generation)
	c.join.Line = cmp.Or(c.join.Line, e.Place)
	if e.Generation < 0 {
		v.wants()
	}
	if e.Generation < 0 && o.state == PreparingRebalance { // nor does a library that prints none
		o.now.line(e.Place)
		o.now.Prepared = at
		o.become(CompletingRebalance, at)
		o.joined++
	}
	if e.Generation <= o.generation {
		v.unwanted(e.Generation)
		return
	}
	v.wants()
	v.reached(e, at)
	o.now.Prepared = at
	o.become(CompletingRebalance, at)
	o.generation = e.Generation
	o.joined++
}

// wants begins the rebalance that a JoinGroup was sent for.
func (v *view) wants() {
	if v.wantsAt != logs.NoTime && v.course.state != PreparingRebalance {
		v.begin(&v.wanted, v.wantsAt)
	}
}

// unwanted forgets a JoinGroup that was answered with the generation that the group has.
func (v *view) unwanted(generation int32) {
	if generation == v.course.generation && generation >= 0 {
		v.wantsAt, v.started = logs.NoTime, NumCauseKinds
	}
}

// reached makes the rebalance that is going on that of a generation.
func (v *view) reached(e *logs.Event, at logs.Instant) {
	o := &v.course
	if v.emptied && o.generation >= 0 && e.Generation > o.generation+1 { // an empty group has a generation of its own
		o.generation++
	}
	o.passed(o.generation, e.Generation-1, at)
	v.advanced, v.emptied = at, false
	if o.now == nil {
		o.lose(at)
		o.begin(at, e, true)
	} else {
		o.now.line(e.Place)
	}
	o.now.Generation = e.Generation
	if e.Members > 0 {
		o.now.Members = int(e.Members)
	}
	if e.Other != "" {
		o.now.Leader = e.Other
	}
}

// assignedIn returns the generation of an assignment that arrived; below 0 when nothing tells it.
func (v *view) assignedIn(c *client, e *logs.Event, at logs.Instant) int32 {
	o := &v.course
	switch {
	case e.Generation >= 0:
		return e.Generation
	case c.join.Generation < 0 && e.Kind == logs.PartitionsAssigned && o.state == Stable && at.Sub(o.since) <= max(slack, e.Precision):
		return o.generation // others of the same rebalance said it
	}
	return c.join.Generation
}

// synced takes an assignment that arrived: the first of a generation ends the rebalance.
func (v *view) synced(g *group, c *client, e *logs.Event, at logs.Instant) {
	o := &v.course
	generation := v.assignedIn(c, e, at)
	v.restartedGenerations(c, e.Generation, at)
	c.unlogged()
	c.join.Synced, c.join.Generation = at, generation
	if e.Kind == logs.Synced && e.Generation < 0 && e.Text != "" { // it is told that it has none
		c.join.Failed = e.Text
	}
	c.join.Line = cmp.Or(c.join.Line, e.Place)
	c.generation = max(generation, c.generation)
	v.finish(g, c)
	if generation > o.generation || generation < 0 {
		v.wants()
	} else {
		v.unwanted(generation)
	}
	switch {
	case generation < 0 && o.now == nil && o.state == Unknown: // the first that is heard of the group
		o.begin(at, e, true)
	case generation < 0 && o.now == nil, generation >= 0 && generation < o.generation:
		return
	case generation >= 0 && generation == o.generation && (o.state == Stable || o.state == PreparingRebalance):
		return
	case generation > o.generation:
		v.reached(&logs.Event{Generation: generation, Members: e.Members, Place: e.Place}, at)
		o.joined++
	case o.now == nil:
		return
	default:
		o.now.line(e.Place)
	}
	o.now.Assigned = at
	o.end(metrics.Completed, at, false)
	o.become(Stable, at)
	o.generation = max(generation, o.generation)
	o.completed++
}
