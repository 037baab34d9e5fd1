package harm

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/kafka"
	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// process is one consumer. It outlives restarts.
type process struct {
	name    string
	group   *group
	members []wire.MemberID // the IDs of its current life
	held    int             // partitions
	owned   int             // partitions at its last assignment

	faults   []*Occurrence // pauses, network faults and stalls
	spans    []*span       // those that may not have ended
	stall    *Occurrence   // the one that it is in
	work     Occurrence    // its latest batch or callback
	longWork *Occurrence   // the same, once that counts as a fault
	why      *Occurrence   // what explains its next join
	stop     *Occurrence   // an event that tells it to exit
	exit     *Occurrence   // its exit, from when it begins to close until it starts again
	rival    *Occurrence   // another process took its instance ID
	ousted   *process      // the process whose instance ID it took
	assigned clock.Time    // when it last got partitions
	joining  bool          // it has sent a JoinGroup since then
	leaving  bool          // it has sent a LeaveGroup
	timedOut bool          // its poll timeout has expired since its last JoinGroup
	discards int           // the joins that it has discarded since its last assignment
}

func (f *Fold) process(e *trace.Event) *process {
	if f.processes[e.Who] == nil {
		f.processes[e.Who] = &process{name: e.Who, group: f.group(e.Group)}
	}
	return f.processes[e.Who]
}

func (f *Fold) consumer(e *trace.Event, p *process) {
	switch e.Kind {
	case trace.ProcessStarted:
		f.started(e, p)
	case trace.ProcessExited:
		f.exited(e, p)
	case trace.PartitionsAssigned:
		p.held += len(e.Partitions)
		p.owned, p.assigned, p.joining, p.why, p.discards = p.held, e.At, false, nil, 0
		p.group.formed = cmp.Or(p.group.formed, e.At)
		if p.group.failed == p {
			p.group.failed = nil
		}
	case trace.PartitionsRevoked, trace.PartitionsLost:
		p.held = max(0, p.held-len(e.Partitions))
	case trace.JoinSent:
		p.joining, p.timedOut, p.exit = true, false, nil
		if e.Text == kafka.JoinDiscarded {
			p.discards++
		}
		if p.why != nil && p.why.Returned {
			p.why.rejoined = cmp.Or(p.why.rejoined, e.At)
		}
	case trace.LeaveSent:
		if p.leaving = true; !p.timedOut && p.stopEvent(e.At) != nil {
			p.closing(f, e)
		}
	case trace.StallBegan:
		p.stall = &Occurrence{Kind: answer.Stall, Who: p.name, At: e.At, Until: e.At.Add(e.For), Verb: string(scenario.Stall)}
		p.suffers(p.stall)
	case trace.StallEnded:
		if p.resume(e.At, answer.Stall); p.stall != nil {
			p.stall.Until, p.stall = min(p.stall.Until, e.At), nil
		}
	case trace.ProcessingBegan, trace.CallbackBegan:
		p.works(e)
	case trace.PollTimeout:
		p.timedOut = true
		p.why = cmp.Or(p.silencer(e.Since, e.At), &Occurrence{Kind: answer.SlowBatch, Who: p.name, At: e.Since, Until: e.At})
	case trace.ConsumerFailed, trace.PollThrew:
		p.why = p.behindError(e)
		p.group.errors[moment{p.name, e.At}] = p.why
		if p.why.Kind == answer.ClientError {
			if e.Kind == trace.ConsumerFailed {
				p.group.failed, p.group.failure = p, p.why
			}
			p.group.trigger(e.At, p.why)
		}
	}
}

func (f *Fold) started(e *trace.Event, p *process) {
	g, fleet := p.group, p.fleet()
	g.initial[fleet] = g.initial[fleet] || g.formed == 0
	if g.running[p] = true; len(g.running) == 1 {
		g.deserted = append(g.deserted, trigger{at: e.At})
	}
	event := f.events[e.Cause]
	reusesName := p.exit != nil && event != nil && event.Verb == string(scenario.Rollout) && p.exit.At < event.At
	switch {
	case p.exit != nil && !reusesName && (event == nil || event.Kind != answer.Scaling || event.Verb == string(scenario.Start)):
		p.why = p.exit
		p.exit.restarted(e.At)
	case e.Cause != 0 && event != nil && g.formed > 0:
		p.why = &Occurrence{Kind: event.Kind, Who: p.name, At: e.At, Until: e.At, Verb: event.Verb, By: event.By, Returned: true}
	case g.initial[fleet]:
		p.why = g.startup
	default:
		p.why = &Occurrence{Kind: answer.Scaling, Who: p.name, At: e.At, Until: e.At, Returned: true}
	}
	*p = process{name: p.name, group: g, why: p.why, faults: p.faults, owned: p.owned}
}

// stopEvent returns the event that can make the process close now, or nil.
func (p *process) stopEvent(now clock.Time) *Occurrence {
	recently := now.Add(-Noticeable)
	if p.stop == nil && cmp.Or(latest(p.faults, recently), latest(p.group.shared, recently)) != nil {
		return nil // clients also leave when they unsubscribe or give up on an error
	}
	return cmp.Or(p.stop, p.group.rollout)
}

// closingSince returns the event that told the process to close at the given time or later, or nil.
func (p *process) closingSince(t clock.Time) *Occurrence {
	if o := cmp.Or(p.stop, p.group.rollout); o != nil && (o.At >= t || p.stop != nil) {
		return o
	}
	return nil
}

// closing returns the occurrence of the process's exit.
func (p *process) closing(f *Fold, e *trace.Event) *Occurrence {
	if p.exit == nil {
		p.exit = &Occurrence{Kind: answer.Deployment, Who: p.name, At: e.At, Until: clock.Never}
		event := cmp.Or(p.stop, p.group.rollout)
		// A shutdown that waited for a pause has that pause as its cause in the trace.
		if cause := f.events[e.Cause]; e.Kind == trace.ProcessExited && e.Cause != 0 && cause != nil && (p.stop == nil || cause.Kind.Exits()) {
			event = cause
		}
		if event != nil {
			p.exit.Kind, p.exit.Verb, p.exit.By, p.exit.During = event.Kind, event.Verb, event.By, event.During
			p.exit.rolling = event.rolling
		}
	}
	return p.exit
}

func (f *Fold) exited(e *trace.Event, p *process) {
	if e.Reason == trace.Failed {
		p.exit = cmp.Or(p.why, p.behindError(e))
		p.group.errors[moment{p.name, e.At}] = p.exit
	} else if p.exit != nil && e.Reason == trace.Killed && p.stop != nil && p.stop.Kind == answer.Crash {
		p.exit = nil // it was killed while it closed
	}
	exit, partitions := p.closing(f, e), p.owned
	if exit.Kind == answer.LivenessProbe {
		p.group.probed = append(p.group.probed, exit)
	}
	obstacle := p.keptFromLeaving(e, f.fleetOf(p))
	for _, o := range append(slices.Clip(p.faults), p.longWork) {
		endsWithProcess := o != nil && slices.Contains([]answer.Fault{answer.Stall, answer.Pause, answer.SlowBatch, answer.SlowCallback}, o.Kind)
		if endsWithProcess && o.Until > e.At && o.For() > 0 && o.CutShort == 0 {
			o.CutShort, o.Probed = e.At, exit.Kind == answer.LivenessProbe
		}
	}
	p.resume(e.At, "")
	// Stopping one of two processes that share an instance ID ends that fault, so the stale member belongs to it.
	if exit.Kind.Planned() {
		exit = cmp.Or(p.contest(e.At), exit)
	}
	exit = cmp.Or(obstacle, exit)
	for _, id := range slices.Backward(p.members) {
		if m := f.members[id]; m.gone {
			m.ended = exit
		} else {
			m.outlives(p.group, id, exit, e.At, partitions)
			p.group.stranded[id] = obstacle != nil && !obstacle.Kind.Planned()
			p.group.killed[id] = e.Reason == trace.Killed && p.exit.Overdue
			partitions = 0
		}
	}
	p.members, p.held, p.stall = nil, 0, nil
	p.group.trigger(e.At, exit)
	if delete(p.group.running, p); len(p.group.running) == 0 {
		p.group.deserted = append(p.group.deserted, trigger{e.At, p.group.behindVacancy(p.exit)})
	}
}

// keptFromLeaving returns the fault because of which a planned shutdown left a stale member behind, or nil.
func (p *process) keptFromLeaving(e *trace.Event, fleet *scenario.Fleet) *Occurrence {
	c := &fleet.Plan.Config
	leavesOnClose := !fleet.Static && (c.LeaveOnClose || c.Streams.LeaveGroup)
	cutShort := p.exit.Kind.Planned() && e.Reason == trace.Killed // by the kubelet, or by a framework's own limit
	closedSlowly := p.stop != nil && e.At.Sub(p.stop.At) >= Noticeable
	tried := p.leaving || leavesOnClose || closedSlowly && !cutShort
	if e.Reason != trace.Stopped && !cutShort || !tried {
		return nil
	}
	// A batch, or a callback that the shutdown itself runs, only shows that the grace period is too short.
	hung := func(s *span) bool {
		earlierCallback := s.of.Kind == answer.SlowCallback && fleet.Pod != nil && e.At.Sub(s.since) > fleet.Pod.Grace
		return cutShort && s.until >= e.At && (s.of.Kind == answer.Stall || earlierCallback)
	}
	if i := slices.IndexFunc(p.spans, hung); i >= 0 {
		return p.spans[i].of
	}
	o := cmp.Or(latest(p.faults, e.At), latest(p.group.shared, e.At))
	if o == nil || o.Kind == answer.Stall || o.Kind == answer.TopicChange {
		return p.blocker(e.At, 0) // a LeaveGroup waits behind the JoinGroup
	}
	return o
}

// fleetOf returns the fleet of a process, or an empty one if the scenario does not have it.
func (f *Fold) fleetOf(p *process) *scenario.Fleet {
	name := p.fleet()
	for i := range f.scenario.Fleets {
		if fleet := &f.scenario.Fleets[i]; fleet.Name == name {
			return fleet
		}
	}
	return new(scenario.Fleet)
}

func (p *process) fleet() string { return p.name[:max(0, strings.LastIndex(p.name, "-"))] }

// behindProbe returns the kind of fault, long batch or callback during which a liveness probe failed, or "".
func (p *process) behindProbe(at clock.Time) answer.Fault {
	if o := latest(p.faults, at); o != nil {
		return o.Kind
	}
	working := p.work.Kind == answer.SlowBatch && p.held > 0 || p.work.Kind == answer.SlowCallback
	if w := p.work; working && w.Until >= at && at.Sub(w.At) >= Noticeable {
		return w.Kind
	}
	return ""
}

// suffers notes an event that acts on the process.
func (p *process) suffers(o *Occurrence) {
	switch o.Kind {
	case answer.Crash, answer.CrashLoop, answer.Deployment, answer.LivenessProbe:
		p.stop = o
		return
	case answer.Scaling: // started reads it
		return
	case answer.Pause, answer.Network, answer.Stall:
		partitions := p.held
		if o.Kind == answer.Network && o.Verb != string(scenario.Drop) {
			partitions = 0
		}
		p.halt(o, partitions)
		o.afterCalm = p.group.longBatch == 0 || o.At.Sub(p.group.longBatch) > Noticeable
	}
	p.faults = append(p.faults, o)
}

func (p *process) halt(o *Occurrence, partitions int) {
	// The coordinator does not wait for a member whose JoinGroup it already has.
	s := &span{of: o, since: o.At, until: o.Until, partitions: partitions, joined: p.joining}
	p.spans = append(slices.DeleteFunc(p.spans, func(s *span) bool { return s.until <= o.At }), s)
	p.group.spans = append(p.group.spans, s)
}

// prolongStall adds a stall to the one that the process is in. The trace shows them as one.
func (p *process) prolongStall(now clock.Time, by time.Duration) {
	if p.stall == nil {
		return
	}
	p.stall.Until = p.stall.Until.Add(by)
	for _, s := range p.spans {
		if s.of == p.stall && s.until >= now {
			s.until = p.stall.Until
		}
	}
}

// resume ends the process's spans of one kind, or of all kinds if that is "".
func (p *process) resume(at clock.Time, kind answer.Fault) {
	for _, s := range p.spans {
		if kind == "" || s.of.Kind == kind {
			s.until = min(s.until, max(s.since, at))
		}
	}
}

// assigns notes that the rebalance waits for this process again, now for its assignment as the leader.
func (p *process) assigns(at clock.Time) {
	g := p.group
	p.joining = false
	for _, who := range []string{p.name, ""} {
		if o := g.slowSync[who]; o != nil {
			delete(g.slowSync, who)
			o.Who, o.At, o.Until = p.name, at, clock.Never
			if o.scripted > 0 {
				o.Until = at.Add(o.scripted)
			}
			g.syncing = &span{of: o, since: at, until: clock.Never}
			g.spans, p.faults = append(g.spans, g.syncing), append(p.faults, o)
			return
		}
	}
}

// works notes a batch or a callback. A short one is ordinary work, unless a timeout expires during it.
func (p *process) works(e *trace.Event) {
	if e.Text == trace.Assignor {
		if o := latest(p.faults, e.At); o != nil && o.Kind == answer.SlowAssignor {
			o.Until = e.At.Add(e.For)
			p.halt(o, p.held)
		}
		return
	}
	previous, g := p.longWork, p.group
	p.work, p.longWork = Occurrence{Kind: answer.SlowBatch, Who: p.name, At: e.At, Until: e.At.Add(e.For), Detail: e.Text}, nil
	partitions := 0 // a member that processes a batch is consuming
	if e.Kind == trace.CallbackBegan {
		p.work.Kind, partitions = answer.SlowCallback, max(p.held, len(e.Partitions))
	} else if e.Text == trace.ErrorBackOff {
		p.work.Kind = answer.ListenerError
	}
	if e.For < Noticeable {
		if partitions > 0 {
			g.callbacks[cmp.Or(p.exit, p.stop, g.lastTrigger()).Kind] += time.Duration(partitions) * e.For
		}
		return
	}
	p.longWork = new(p.work)
	p.halt(p.longWork, partitions)
	if p.work.Kind == answer.ListenerError {
		p.longWork.futile = p.held
	}
	if p.work.Kind != answer.SlowBatch {
		return
	}
	if manyRecords := e.Members > 1; manyRecords && previous != nil && e.At.Sub(previous.Until) <= time.Second {
		p.longWork.backlogOf = previous.backlogOf
	} else if o := g.lastTrigger(); manyRecords && o.afterCalm && e.At.Sub(p.assigned) < Noticeable {
		p.longWork.backlogOf = o
	} else if o := latest(p.faults, e.At.Add(-Noticeable)); manyRecords && o != nil && o.afterCalm {
		p.longWork.backlogOf = o
	}
	g.longBatch = max(g.longBatch, p.work.Until)
}

// silencer returns what kept the process from responding between two times, or nil.
func (p *process) silencer(since, until clock.Time) *Occurrence {
	var longest *Occurrence
	var most time.Duration
	for _, o := range slices.Backward(p.faults) {
		if shared := overlap(o.At, o.Until, since, until); shared > most {
			longest, most = o, shared
		}
	}
	working, shared := overlap(p.work.At, p.work.Until, since, until), latest(p.group.shared, since)
	switch quarter := until.Sub(since) / 4; {
	case most > quarter:
		return longest
	case shared != nil && shared.Kind != answer.TopicChange && working <= 3*quarter:
		return shared
	case working > quarter:
		if p.longWork == nil {
			p.longWork = new(p.work)
			p.halt(p.longWork, 0)
		}
		if p.longWork.Kind == answer.SlowBatch { // it is a fault of its own now, and its records are delivered again
			p.longWork.backlogOf, p.longWork.futile = nil, p.held
		}
		return p.longWork
	}
	recently := since.Add(-aftermath)
	if o := cmp.Or(longest, latest(p.faults, recently), latest(p.group.shared, recently)); o != nil {
		return o
	}
	if p.work.Until >= since.Add(-time.Second) { // several batches in a row can exceed a timeout
		p.longWork = cmp.Or(p.longWork, new(p.work))
		return p.longWork
	}
	return nil
}

// cutOff returns the pause or network drop that took most of a silence, or nil. It explains an expired session better than a
// stall does, unless the client sends no heartbeats in one.
func (p *process) cutOff(fleet *scenario.Fleet, since, until clock.Time) *Occurrence {
	profile, _ := consumers.FindProfile(fleet.Plan.Client)
	for _, o := range slices.Backward(p.faults) {
		silences := o.Kind == answer.Pause || o.Verb == string(scenario.Drop) && !o.OneBroker
		if p.stall != nil && !profile.HandlerSilent && silences && overlap(o.At, o.Until, since, until) > until.Sub(since)/2 {
			return o
		}
	}
	return nil
}

// blocker returns the fault of another member for which this process's JoinGroup has been waiting at least that long, or nil.
func (p *process) blocker(now clock.Time, least time.Duration) *Occurrence {
	if !p.joining {
		return nil
	}
	for _, s := range slices.Backward(p.group.spans) {
		another := s.of.Who != p.name || s.member != "" // or the stale member of an earlier life
		if s.until >= now && now.Sub(s.since) >= least && !s.joined && another {
			return s.of.root()
		}
	}
	return nil
}

// reason returns why the process joins or leaves its group.
func (p *process) reason(now clock.Time) *Occurrence {
	g := p.group
	if o := cmp.Or(p.exit, p.why); o != nil {
		return o
	}
	since := max(p.assigned, g.began)
	return cmp.Or(latest(p.faults, max(since, now.Add(-aftermath))), latest(g.shared, since), g.lastTrigger())
}

// replacedBy notes that a process joined with the instance ID of this one.
func (p *process) replacedBy(other *process, running bool, at clock.Time) {
	if p != other && running && p.exit == nil {
		p.rival = &Occurrence{Kind: answer.DuplicateID, Who: other.name, At: at, Until: at, Detail: p.name}
		p.why, other.why, other.ousted = p.rival, p.rival, p
	}
}

// contest returns the fault in which the process took an instance ID, if its owner still runs without partitions or waits
// for a restart. Otherwise it is nil.
func (p *process) contest(now clock.Time) *Occurrence {
	const longestRestart = 6 * time.Minute // in CrashLoopBackOff
	owner := p.ousted
	if owner == nil || owner.rival == nil || owner.assigned > owner.rival.At {
		return nil
	}
	if !p.group.running[owner] && now.Sub(owner.rival.At) > longestRestart {
		return nil
	}
	return owner.rival
}

// behindError returns the fault that made the client throw.
func (p *process) behindError(e *trace.Event) *Occurrence {
	recently := e.At.Add(-aftermath)
	own := &Occurrence{Kind: answer.ClientError, Who: p.name, At: e.At, Until: e.At}
	switch e.Err {
	case wire.UnreleasedInstanceID:
		if holder := p.group.holder; holder != nil && holder.ended != nil { // an earlier life holds the ID
			return holder.ended
		} else if holder != nil && holder.of == p {
			break
		} else if holder != nil && holder.of != nil {
			own.Detail = holder.of.name
		}
		own.Kind = answer.DuplicateID
		return own
	case wire.GroupMaxSizeReached:
		p.group.refused = own
		return own
	case wire.InconsistentGroupProtocol, wire.InvalidSessionTimeout, wire.UnsupportedAssignor, wire.GroupIDNotFound:
		return own
	}
	var timeout *Occurrence
	if p.why != nil && !p.why.Kind.Planned() {
		timeout = p.why
	}
	if e.Err == wire.NetworkException || e.Err == wire.RequestTimedOut { // clients give up on a JoinGroup that takes too long
		own = cmp.Or(p.blocker(e.At, Noticeable), own)
	}
	return cmp.Or(p.rival, timeout, latest(p.faults, recently), latest(p.group.shared, recently), own)
}
