package incident

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/kafka"
	"simulate/internal/stable"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Episode is a stretch of a group's log between two quiet periods, analysed on its own.
type Episode struct {
	Group
	Count  int            // the episodes that it stands for: in a long log, only the worst of similar ones is kept
	Starts []logs.Instant // of the first of those
}

const (
	// quietPeriod separates episodes. It is three default poll intervals, so a loop of poll timeouts stays in one.
	quietPeriod = 15 * time.Minute

	episodeRoom   = 64_000 // events of all groups, about 16 MB
	episodeEvents = 4_000  // from which an episode is continued in another
	exactEpisodes = 24     // of a group, before similar ones are merged
	mostEpisodes  = 64     // of a group, before the mildest is dropped
	idleBuffer    = 64     // events for which a quiet group keeps room
	mostStarts    = 100
)

// episodes splits the events of a group. The kept episodes are folded again when the log has ended.
type episodes struct {
	now      *episode // nil before the first event
	done     []*episode
	split    bool // a quiet period has passed
	dropped  int
	overflow bool // memory ran out, so the log counts as one episode
}

type episode struct {
	before situation
	events []record
	burst  burst

	from, to logs.Instant
	active   logs.Instant // of the last event that is no background noise
	shape    shape
	waited   time.Duration
	trouble  int32 // the events that show a fault
	timedOut bool  // the last member to leave had a poll timeout

	count  int
	starts []logs.Instant
}

// record is an event with the broker that wrote it, or nobody for a client.
type record struct {
	logs.Event
	writer  int32
	repeats int32 // further failed writes, the last of which came For later
}

// shape is equal for episodes that probably get the same diagnosis.
type shape struct {
	kinds       [2]uint64
	reasons     uint64
	pollTimeout bool
	clientError string
	size, wait  int // orders of magnitude
}

// burst is an eviction of members of several groups at once.
type burst struct {
	members, groups int
	line            logs.Place
}

// situation is what an episode needs to know of the time before it.
type situation struct {
	owner          int32
	state, seen    State // as brokers and as clients logged it
	generation     int32
	seenGeneration int32
	settled        logs.Instant // when the last rebalance ended
	size           int
	assumed        bool
	assignments    assignmentLines
	epochs         epochs
	members        []member
	clients        []client
}

// harm orders episodes before they are diagnosed.
func (e *episode) harm() time.Duration {
	return e.waited + time.Duration(e.trouble)*kafka.DefaultSession
}

func (e *episode) size() int { return len(e.events) + len(e.before.members) + 3*len(e.before.clients) }

// background reports whether healthy clients log an event at any time.
func background(e *logs.Event) bool {
	switch e.Kind {
	case logs.CoordinatorFound, logs.CoordinatorLost, logs.NoOffset, logs.MetadataUsed:
		return true
	}
	return e.Kind == logs.ClientError
}

// beginsAnew reports whether an event shows that an earlier rebalance has ended, although its end was not logged.
func beginsAnew(e *logs.Event, generation int32) bool {
	switch e.Kind {
	case logs.ClientStarted, logs.CoordinatorFound, logs.JoinSent, logs.Preparing, logs.GroupLoaded, logs.MemberLoaded,
		logs.BrokerStarting, logs.DeadGroup:
		return true
	}
	return e.State == wire.Empty || e.State == wire.Stable || e.Generation >= 0 && e.Generation < generation
}

// bestCourse returns the course of a group as its best source tells it.
func (g *group) bestCourse() *course {
	if !g.brokered() && g.view != nil {
		return &g.view.course
	}
	return &g.course
}

// note adds an event to the episodes of a group, before the event changes the group.
func (f *Fold) note(g *group, writer int32, e *logs.Event) {
	if f.replaying || e.Kind == logs.HeartbeatSent {
		return
	}
	all, c := &g.episodes, g.bestCourse()
	switch now := all.now; {
	case now == nil:
		f.nextEpisode(g, e.At)
	case elapsed(now.active, e.At) >= quietPeriod && elapsed(now.to, e.At) >= time.Minute &&
		(!g.waiting(c) || beginsAnew(e, c.generation)) && (writer == nobody || !g.endsAbsence(e)):
		all.split = true
		g.abandon()
		f.nextEpisode(g, e.At)
	case len(now.events) >= episodeEvents && (!c.rebalancing() || len(now.events) >= 2*episodeEvents):
		f.nextEpisode(g, e.At)
	}
	now := all.now
	now.describe(e, c)
	if f.episodeRoom <= 0 && !all.overflow {
		for _, old := range append(all.done, now) {
			f.episodeRoom += old.size()
		}
		all.overflow, all.done, now.events, now.before = true, nil, nil, situation{}
	}
	if all.overflow {
		return
	}
	f.episodeRoom--
	now.events = append(now.events, record{Event: *e, writer: writer})
	kept := &now.events[len(now.events)-1]
	kept.List, kept.Partitions = slices.Clone(e.List), slices.Clone(e.Partitions)
}

// forget takes the last event back from the episodes. A replay would not know that its broker had lost the group.
func (f *Fold) forget(g *group) {
	if now := g.episodes.now; !f.replaying && len(now.events) > 0 {
		now.events = now.events[:len(now.events)-1]
		f.episodeRoom++
	}
}

// waiting reports whether a rebalance is in progress whose end the log would show.
func (g *group) waiting(c *course) bool {
	return c.rebalancing() || len(g.pendingRevocations()) > 0
}

func (e *episode) describe(event *logs.Event, c *course) {
	if c.rebalancing() {
		e.waited += max(0, elapsed(e.to, event.At))
	}
	if e.to = max(e.to, event.At); e.from == logs.NoTime {
		e.from = event.At
	}
	if !background(event) || e.active == logs.NoTime {
		e.active = e.to
	}
	e.shape.kinds[event.Kind/64%2] |= 1 << (event.Kind % 64)
	e.shape.reasons |= 1 << (event.Reason % 64)
	switch event.Kind {
	case logs.ClientError:
		e.shape.clientError = max(e.shape.clientError, event.Text)
	case logs.MemberLeft, logs.ConsumerLeft:
		if e.timedOut = PolledLate(event.ClientReason); e.timedOut {
			e.shape.pollTimeout = true
			e.trouble++
		}
	case logs.Preparing:
		if event.Reason == trace.SyncExpired { // the only line about that eviction at INFO level
			e.trouble++
		}
	case logs.MemberFailed, logs.NotRejoined, logs.NotSynced, logs.Fenced, logs.ConsumerFenced, logs.PollTimeout,
		logs.SessionLost, logs.HeartbeatEvicted, logs.ClientFenced:
		e.trouble++
	}
}

func (f *Fold) nextEpisode(g *group, at logs.Instant) {
	all := &g.episodes
	var spare []record
	if all.now != nil && !all.overflow {
		spare = all.now.events[:0] // keep copies what it retains
		if old := all.keep(f.episodeRoom < episodeRoom/2); old != nil {
			f.episodeRoom += old.size()
		}
		if cap(spare) > idleBuffer && elapsed(all.now.to, at) >= quietPeriod {
			spare = nil
		}
	}
	all.now = &episode{events: spare, from: at, to: at, active: at, count: 1}
	if !all.overflow {
		all.now.before = g.situation()
		f.episodeRoom -= all.now.size()
	}
}

// keep ends the current episode. It returns the episode that had to make room, or nil.
func (all *episodes) keep(tight bool) *episode {
	now := all.now
	now.starts = []logs.Instant{now.from}
	now.shape.size, now.shape.wait = bits.Len(uint(len(now.events)))/2, bits.Len(uint(now.waited/slowJoin))
	similar := slices.IndexFunc(all.done, func(e *episode) bool { return e.shape == now.shape })
	if similar >= 0 && (tight || len(all.done) >= exactEpisodes) {
		worse, milder := all.done[similar], now
		count, starts := worse.count+1, append(worse.starts, now.from)
		if milder.harm() > worse.harm() {
			worse, milder = milder, worse
			now.events = slices.Clone(now.events)
		}
		worse.count, worse.starts, all.done[similar] = count, starts[:min(len(starts), mostStarts)], worse
		return milder
	}
	now.events = slices.Clone(now.events)
	if all.done = append(all.done, now); len(all.done) <= mostEpisodes {
		return nil
	}
	mildest := slices.MinFunc(all.done, func(a, b *episode) int { return cmp.Compare(a.harm(), b.harm()) })
	all.done = slices.DeleteFunc(all.done, func(e *episode) bool { return e == mildest })
	all.dropped += mildest.count
	return mildest
}

func (g *group) situation() situation {
	s := situation{
		owner: g.owner, state: g.course.state, generation: g.course.generation, seenGeneration: logs.Unknown,
		settled: g.course.heardAt, size: g.members, assumed: g.assumed, assignments: g.course.assignments,
		epochs: epochs{
			consumer: g.epochs.consumer, epoch: g.epochs.epoch, told: g.epochs.told,
			found: Reconciliation{Clients: g.epochs.found.Clients},
		},
	}
	for _, m := range g.live {
		s.members = append(s.members, member{Member: m.Member, heard: m.heard, epoch: m.epoch})
	}
	if v := g.view; v != nil {
		s.seen, s.seenGeneration = v.course.state, v.course.generation
		for _, c := range v.order {
			if c.lastJoin.joined() && !c.standing.left {
				s.clients = append(s.clients, c.identity())
			}
		}
	}
	return s
}

// recreated reports whether the first generation of an episode shows that the group did not outlive the quiet period.
func (e *episode) recreated() bool {
	last := max(e.before.generation, e.before.seenGeneration)
	for i := range e.events {
		switch r := &e.events[i]; {
		case r.Generation < 0, r.Kind == logs.MemberLoaded, r.Kind >= logs.Elected && r.Kind < logs.GroupLoaded:
		case r.Kind == logs.JoinAnswered, r.Kind == logs.Synced, r.Kind == logs.LeaderElected:
			return r.Generation < last || r.Generation == 1
		case r.writer != nobody || r.Generation > 0:
			return r.Generation < last || r.Kind == logs.Preparing && r.Generation == 0
		}
	}
	return false
}

// resume puts a new group into the situation in which an episode began.
func (f *Fold) resume(g *group, e *episode) {
	s := &e.before
	g.course.assignments, g.resumed = s.assignments, s.owner != nobody
	if e.recreated() {
		return
	}
	g.epochs, g.assumed = s.epochs, s.assumed
	if i := slices.IndexFunc(e.events, func(r record) bool { return r.writer != nobody }); i >= 0 && s.owner != nobody {
		// A move during the quiet period did no harm. A load is a move now, even if the old coordinator logged no unload.
		owner := e.events[i].writer
		if isLoad(&e.events[i].Event) {
			owner = s.owner
		}
		g.owns(f, owner)
		g.members, g.course.heardAt, g.course.heardAfter = s.size, s.settled, logs.AssignmentReceived
		g.course.resume(s.state, s.generation, e.from)
		stable.Sort(s.members, func(a, b member) int { return cmp.Compare(a.ID, b.ID) })
		for _, old := range s.members {
			m := g.fresh(old.ID, old.Instance)
			m.Details, m.heard, m.epoch, m.round = old.Details, old.heard, old.epoch, -1
			m.of.live++
			g.live[m.ID] = m
			if !s.epochs.consumer {
				g.clues.broker.add(clue{kind: logs.MemberAdded, at: old.Joined, member: m.ID, name: string(m.Instance)}, &f.clueRoom)
			}
		}
		if s.state == Stable {
			g.clues.broker.add(clue{kind: logs.Completing, at: s.settled, generation: s.generation}, &f.clueRoom)
		}
	} else {
		g.epochs.consumer = false
	}
	if len(s.clients) == 0 {
		g.epochs.found.Clients = false
		return
	}
	v := g.clientView()
	v.course.resume(s.seen, s.seenGeneration, e.from)
	for i := range s.clients {
		c := &s.clients[i]
		v.clients[clientKey{c.Name, c.source}], v.order = c, append(v.order, c)
		g.clues.client.add(c.lastJoin, &f.clueRoom)
	}
}

func (c *course) resume(state State, generation int32, at logs.Instant) {
	c.generation, c.since, c.last = generation, at, at
	if state == Stable || state == Empty || state == Elsewhere {
		c.state, c.cut = state, true
	}
}

// episodesOf analyses each kept episode of a group. It returns nil if the log is a single episode.
func (f *Fold) episodesOf(g *group) []Episode {
	all := &g.episodes
	if !all.split || all.overflow || g.samples != nil {
		return nil
	}
	last := all.now
	last.starts = []logs.Instant{last.from}
	again := NewFold(f.options)
	again.replaying, again.uncovered, again.sources, again.unwritten = true, f.uncovered, f.sources, f.unwritten
	again.slowLoads = f.slowLoads
	for _, w := range f.writers.list {
		again.writers.list = append(again.writers.list, writer{broker: w.broker})
	}
	var list []Episode
	for _, e := range append(all.done, last) {
		again.room.left, again.clueRoom, again.to, again.continued = roomForAll, clueRoom, f.to, e != last
		list = append(list, Episode{Group: again.replay(g.name, e), Count: e.count, Starts: e.starts})
	}
	stable.Sort(list, func(a, b Episode) int { return cmp.Compare(a.From, b.From) })
	return list
}

func (f *Fold) replay(name string, e *episode) Group {
	g := newGroup(name, &f.room, &f.options)
	f.resume(g, e)
	for i := range e.events {
		switch r := &e.events[i]; {
		case r.writer == nobody:
			f.fromClient(g, &r.Event)
		case r.Kind == logs.AppendFailed:
			g.replayFailure(r)
		case aboutGroup(r.Kind):
			f.fromCoordinator(g, r.writer, &r.Event)
		default:
			g.touch(&r.Event)
			f.ended([]*group{g}, r.writer, &r.Event)
		}
	}
	if g.from == logs.NoTime { // the episode has only failed writes, whose lines do not name the group
		g.from, g.to = e.from, e.to
	}
	g.causes.burst(e.burst.members, e.burst.groups, e.burst.line)
	history := g.history(f)
	history.Isolated = true
	return history
}
