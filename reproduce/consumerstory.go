package reproduce

import (
	"cmp"
	"slices"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/kafka"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// consumerLog condenses the coordinator's lines about a consumer group (KIP-848) while they are read. It keeps those that
// change the membership or the epoch.
type consumerLog struct {
	last       map[wire.MemberID]logs.Kind // the latest line that was kept about each member
	cause      logs.Event                  // the membership change that the next epoch bump follows from
	partitions map[string]bool             // that DEBUG lines assign, until the topics change
	epoch      int32                       // the latest, or 0 if no line has named one
	debug      bool
	changed    bool
	assignor   string
}

// condense reports whether an event is kept, and gives an epoch bump its reason.
func (c *consumerLog) condense(e *logs.Event) bool {
	last := c.last[e.Member]
	switch e.Kind {
	case logs.TargetComputed:
		c.assignor, c.epoch = e.Text, max(c.epoch, e.Generation)
		return false
	case logs.EpochBumped:
		c.epoch = e.Generation
		if e.Reason = trace.MetadataChanged; c.cause.Kind != logs.NoKind && e.At.Sub(c.cause.At) < Within {
			e.Reason, e.Member = c.cause.Reason, c.cause.Member
		}
		c.cause, c.changed = logs.Event{}, c.changed || e.Reason == trace.MetadataChanged && len(c.partitions) > 0
		return true
	case logs.MemberReconciled:
		c.debug = true
		for _, p := range e.Partitions {
			if name, _, _ := strings.Cut(p, "@"); !c.changed {
				c.partitions[name] = true
			}
		}
		if last != logs.NoKind {
			return false
		}
	case logs.Fenced:
		if last == logs.Fenced {
			return false
		}
	case logs.ConsumerJoined:
		if last == logs.ConsumerJoined && e.Text == wire.ClassicProtocol {
			return false
		}
		e.Reason = trace.MemberJoined
	case logs.ConsumerLeft:
		e.Reason = trace.Left
	}
	if departs(e) && c.epoch > 0 {
		c.epoch++
	}
	if c.last[e.Member] = e.Kind; e.Reason != trace.NoReason && e.Other == "" && e.Text != logs.Temporarily {
		c.cause = logs.Event{Kind: e.Kind, At: e.At, Reason: e.Reason, Member: e.Member}
	}
	return true
}

func departs(e *logs.Event) bool {
	return e.Kind == logs.ConsumerFenced || e.Kind == logs.ConsumerLeft && e.Text != logs.Temporarily
}

// withImpliedBumps adds the epoch bump that follows each departure. Kafka 4.0 does not log that one.
func (c *consumerLog) withImpliedBumps(events []logs.Event) []logs.Event {
	all := make([]logs.Event, 0, len(events))
	epoch, explained := c.epoch, false
	for _, e := range slices.Backward(events) {
		switch {
		case e.Kind == logs.EpochBumped:
			epoch, explained = e.Generation-1, e.Reason != trace.MemberJoined && e.Member != ""
		case e.Kind == logs.Migrated: // a departure that converts the group bumps no epoch
			epoch = 0
		case departs(&e) && !explained && epoch > 1:
			all = append(all, logs.Event{
				Kind: logs.EpochBumped, Group: e.Group, At: e.At, Place: e.Place, Generation: epoch, Reason: e.Reason, Member: e.Member,
			})
			epoch--
		case departs(&e):
			explained = false
		}
		all = append(all, e)
	}
	slices.Reverse(all)
	return all
}

func ofConsumerGroup(e *logs.Event) bool {
	refused := e.Kind == logs.Migrated && kafka.IsRefusal(e.Text)
	return e.Kind >= logs.ConsumerJoined && e.Kind <= logs.Migrated && !refused || incident.Unreleased(e)
}

// noteConsumer follows the memberships of a consumer group.
func (s *story) noteConsumer(i int) {
	e := &s.events[i]
	if s.consumer = true; e.Member == "" || e.Kind == logs.EpochBumped {
		return
	}
	switch l := s.life(e.Member); e.Kind {
	case logs.ConsumerJoined:
		s.consumerJoined(i, l)
	case logs.MemberReconciled:
		s.existing(e.Member, e)
	case logs.Fenced:
		s.existing(e.Other, e)
		l = s.begin(i, e.Member)
		l.instance, l.consumer, l.end, l.until = e.Instance, true, refused, i
	case logs.ConsumerLeft:
		l = s.existing(e.Member, e)
		l.end, l.until, l.said = left, i, e.ClientReason
	case logs.ConsumerFenced:
		how := notRejoined
		if e.Reason == trace.SessionExpired {
			how = expired
		}
		s.existing(e.Member, e)
		s.finish(i, e.Member, how)
	}
}

// existing returns the membership of an ID. An unknown one began before the log.
func (s *story) existing(id wire.MemberID, e *logs.Event) *life {
	l := s.life(id)
	if l == nil {
		l = s.seen(0, id)
		l.consumer = incident.ClientOf(id) == string(id) && e.ClientReason == ""
	}
	l.instance = cmp.Or(l.instance, e.Instance)
	return l
}

func (s *story) consumerJoined(i int, l *life) {
	e := &s.events[i]
	if e.Other != "" {
		s.existing(e.Other, e)
		s.finish(i, e.Other, replaced)
	}
	switch {
	case l == nil && incident.ClientOf(e.Member) != string(e.Member): // a member of the classic group that was converted
		l = s.existing(e.Member, e)
	case l != nil && l.end == refused: // it kept trying
		l.end, l.until = stays, -1
	case l == nil, l.end != stays:
		l = s.begin(i, e.Member)
	}
	l.instance, l.consumer, l.pending = e.Instance, e.Text != wire.ClassicProtocol, false
}

// populateConsumers adds the members that a log does not name because they stayed throughout.
func (s *story) populateConsumers() {
	// If no member survived, waiting for the evicted ones would seem to cost nothing.
	n := 1
	for _, l := range s.lives {
		if !l.joins && l.end == expired {
			n++
		}
	}
	n = max(n, sketchMembers)
	if i := s.after(-1, logs.GroupLoaded, logs.EpochBumped); i >= 0 && s.events[i].Kind == logs.GroupLoaded {
		n = min(int(s.events[i].Members), mostEvents)
	} else if i >= 0 {
		n = min(n, int(s.events[i].Generation)-2) // a new group starts at epoch 2, and each join adds one
	}
	if len(s.lives) == 0 {
		n = max(n, 1)
	}
	n -= s.initialSize()
	if (s.after(-1, logs.MemberReconciled) >= 0 || s.wasEmptied()) && len(s.lives) > 0 { // the log then names every member
		return
	}
	converted := s.after(-1, logs.Migrated) >= 0 // the others were classic members at that time
	for range n {
		s.lives = append(s.lives, &life{until: -1, consumer: !converted})
	}
}

// consumerProcess returns the process that a membership continues, or nil. Member IDs do not name the client, so a new
// member is taken for the restart of one that has stopped, unless their logs show different client IDs.
func (s *story) consumerProcess(l *life, h hypothesis) *process {
	var stopped *process
	for _, p := range slices.Backward(s.processes) {
		last, kind := p.lives[len(p.lives)-1], incident.FaultDeployment
		if last.fault != nil {
			kind = h.pick(last.fault)
		}
		succeeds := last.fault != nil && last.fault.Successor == l.id
		switch {
		case !l.joins, last.pending, last.instance != l.instance:
		case last.id == l.id:
			return p
		case l.refusal != nil && h.pick(l.refusal) == incident.FaultDuplicate:
		case l.instance != "":
			return p
		case succeeds && kind != incident.FaultCrash && (!transient(kind) || last.mayChangeID(h.clientGiven) && last.until < l.from):
			return p
		case last.end != stays && s.at(l.from)-s.at(last.until) > atOnce && !transient(kind) && kind != incident.FaultCrash && (last.fault == nil || last.fault.Successor == ""):
			if was, is := s.factsOf(p), s.factsOf(&process{lives: []*life{l}}); was == nil || is == nil || was.name == is.name {
				stopped = p
			}
		}
	}
	return stopped
}

// keepsID reports whether a process would rejoin with the same member ID.
func (l *life) keepsID() bool {
	return l.consumer && incident.LibraryOf(l.id) != logs.FranzGo && (l.fault == nil || l.fault.Library != logs.FranzGo)
}

// mayChangeID reports whether a process may rejoin with another member ID. Not every ID of franz-go shows the library.
func (l *life) mayChangeID(clientGiven bool) bool {
	return !l.keepsID() || l.fault.Library == logs.NoLibrary && !clientGiven
}

// attachConsumerFault links a fault to its membership. One member ID can have several.
func (s *story) attachConsumerFault(f *incident.Fault) {
	for _, l := range slices.Backward(s.lives) {
		switch {
		case l.id != f.Member:
		case f.Symptom == incident.SymptomFenced && l.consumer:
			l.refusal = f
		case l.end != stays && (!l.consumer || s.events[l.until].At <= f.At):
			l.fault = f
			return
		}
	}
}

// consumerMoment returns an event of a consumer group as the classic one that it is compared like.
func consumerMoment(e *logs.Event) (m moment, compared bool) {
	m.kind, m.member = e.Kind, string(e.Member)
	switch {
	case e.Kind == logs.EpochBumped:
		m.kind, m.reason, m.whom, m.member = logs.Preparing, e.Reason, m.member, ""
	case e.Kind == logs.ConsumerJoined && e.Other != "":
		m.kind = logs.StaticReplaced
	case e.Kind == logs.ConsumerJoined:
		m.kind = logs.MemberAdded
	case e.Kind == logs.ConsumerLeft:
		m.kind = logs.MemberLeft
	case e.Kind == logs.ConsumerFenced && e.Reason == trace.SessionExpired:
		m.kind = logs.MemberFailed
	case e.Kind == logs.ConsumerFenced:
		m.kind = logs.NotRejoined
	}
	return m, e.Kind != logs.MemberReconciled
}

// compareRevocations checks that the run has the log's slowest revocation.
func (t *trial) compareRevocations() {
	logged, simulated := &t.draft.story.slowest, t.revocation
	if logged.EndedBy == trace.NoReason {
		simulated = min(simulated, logged.For())
	}
	// A member learns of a revocation at its next heartbeat.
	if t.otherWait = (logged.For() - simulated).Abs() > max(t.draft.fleets[0].duration(groupHeartbeat)+Within, logged.For()/4); t.otherWait {
		t.score.waits++
	}
}

// protocol returns the protocol of a story's members.
func (s *story) protocol() Protocol {
	switch {
	case !s.consumer:
		return Classic
	case slices.ContainsFunc(s.lives, func(l *life) bool { return !l.consumer }):
		return Mixed
	}
	return Consumer
}

func (s *story) epochsOnly() bool { return s.consumer && !s.sketch && !s.debug }

// wasEmptied reports whether the departure of a member left a consumer group without any subscription.
func (s *story) wasEmptied() bool {
	for i := 1; i < len(s.events); i++ {
		e, previous := &s.events[i], s.events[i-1].Kind
		if e.Kind == logs.EpochBumped && e.Text == "0" && (previous == logs.ConsumerFenced || previous == logs.ConsumerLeft) {
			return true
		}
	}
	return false
}

// lacksSize reports whether a broker's log begins after the group formed, and never gives its size.
func (s *story) lacksSize() bool {
	givesSize := slices.ContainsFunc(s.events, func(e logs.Event) bool { return e.Members > 0 })
	return !s.sketch && !s.debug && !givesSize && !s.wasEmptied() && s.initialSize() > 0
}

// missingEpochs counts the epoch bumps that only a gap in the numbers shows.
func (s *story) missingEpochs() (n int) {
	for i := s.after(-1, logs.EpochBumped); i >= 0; i = s.after(i, logs.EpochBumped) {
		if next := s.after(i, logs.EpochBumped, logs.Migrated); next >= 0 {
			n += max(0, int(s.events[next].Generation)-int(s.events[i].Generation)-1)
		}
	}
	return n
}
