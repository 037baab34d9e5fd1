package sim

import (
	"slices"
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/coordinator"
	"simulate/sim/internal/quiet"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// skippable reports false for a scenario that depends on the records or the age of offsets in a skipped period, and for
// one whose ordinary writes can time out.
func skippable(s *scenario.Scenario) bool {
	if s.Cores > 0 || len(s.Log) > 0 || quiet.Worst(s.Append) >= s.Broker.CommitTimeout {
		return false
	}
	// The coordinator resolves a regex again as time passes, and a late resolution would miss a new topic.
	if slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return changesTopics(&e) }) &&
		slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return f.Plan.Pattern != "" && f.Plan.Config.Protocol() == "consumer" }) {
		return false
	}
	if !s.HasRecords() && s.Duration <= s.Broker.OffsetsRetention {
		return true
	}
	return !slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
		return e.Do == scenario.Subscribe || e.Do == scenario.Unsubscribe || administers(&e) && e.Do != scenario.RemoveMembers ||
			e.Do == scenario.DeleteTopic
	})
}

// forwardsExactly reports whether fast-forward covers the steady periods of a scenario, so that skipping gains nothing.
func forwardsExactly(s *scenario.Scenario) bool {
	return mayForward(s) && len(s.Sources()) == 0 && !slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool {
		profile, _ := consumers.FindProfile(f.Plan.Client)
		return !profile.OnJava() || quiet.Worst(f.Plan.Processing) > 0
	})
}

// steadiness is what skip-quiet knows of a consumer.
type steadiness struct {
	class  *quiet.Class
	phases quiet.Phases
	thawed clock.Time // the end of its last pause

	// As of the last survey.

	counts  quiet.Counts
	counted clock.Time
	group   *groupSurvey
	cadence consumers.Cadence
	spare   time.Duration // how long it can stand still without setting a new maximum lag
}

// classKey tells consumers apart that behave differently in steady state.
type classKey struct {
	consumers.Pace
	quiet.Setting
	fleet                 *fleet
	client                string
	partitions            int
	poll, maxPoll         time.Duration
	request, idle         time.Duration
	processing, perRecord [2]time.Duration
}

// survey describes a steady state.
type survey struct {
	consumers []*actor
	groups    []*groupSurvey
	landing   time.Duration // how long before a disturbance the simulation has to resume
	catchUp   time.Duration // how long the consumers need for their backlog
}

type groupSurvey struct {
	name       string
	loaded     []wire.TopicPartition // assigned partitions in which records arrive
	holder     *actor                // a process that has partitions
	shared     bool                  // another one has some too
	lag, usual int64                 // now; at most, in steady state
	paused     time.Duration         // partition-time of the short pauses in a skip
}

func (v *survey) group(name string) *groupSurvey {
	for _, g := range v.groups {
		if g.name == name {
			return g
		}
	}
	v.groups = append(v.groups, &groupSurvey{name: name})
	return v.groups[len(v.groups)-1]
}

// noteEvent ends the steady state, unless the event is part of it.
func (w *world) noteEvent(e *trace.Event) {
	q, now := w.skip, w.now()
	switch {
	case e.Kind.Routine() || e.Kind == trace.OffsetsCommitted || e.Passes():
	case e.Kind == trace.FaultEnded && e.Freezes():
		if e.At.Sub(e.Since) >= quiet.Short {
			q.lookAt = now // the lag is at its peak
		}
	case e.Kind == trace.ProcessingBegan:
		q.disturb(now, now)
		q.obstacles.meet(slowBatches, e.Group)
		q.obstacles.disturbed = slowBatches
	case e.Kind == trace.FaultBegan && e.Freezes():
		q.disturb(now, now)
		q.obstacles.disturbed = frequentFaults
	case e.Kind == trace.TopicChanged:
		for _, f := range w.fleets { // sarama needs a refresh and then a check
			k := &f.plan.Config
			q.disturb(now, now.Add(2*max(k.MetadataMaxAge, k.PartitionWatchInterval)+time.Minute))
		}
	default:
		if e.Kind == trace.GroupBecame && e.To == wire.Empty {
			q.obstacles.meet(unstableGroup, e.Group) // no event may follow that would start a survey
		}
		q.changed, q.obstacles.disturbed = now, frequentFaults
		q.disturb(now, now)
	}
}

func (q *skipping) disturb(now, until clock.Time) {
	q.disturbed, q.steady = max(q.disturbed, until), clock.Never
	q.lookAt, q.patience = min(q.lookAt, now.Add(leastPatience)), leastPatience
}

// survey measures the consumers, and reports whether they are in a steady state that is known well enough to skip.
func (w *world) survey() (*survey, bool) {
	q, now, v := w.skip, w.now(), &survey{}
	if i := slices.IndexFunc(w.groups, func(g *groupWatch) bool { return g.state != wire.Stable }); i >= 0 {
		q.obstacles.meet(unstableGroup, w.groups[i].group)
		return nil, false
	}
	for _, f := range w.fleets {
		v.group(f.plan.Group)
		for _, a := range f.consumers {
			switch {
			case a.frozen != 0:
				q.lookAt, q.patience = min(q.lookAt, a.frozen), leastPatience
				return nil, false
			case a.process != nil:
				v.consumers = append(v.consumers, a)
			case a.stateDir != nil && a.host == nil && len(a.stateDir.Stores) > 0 && !f.deployment:
				return nil, false // its stores fall behind
			}
		}
	}
	ok := len(v.consumers) > 0
	for _, a := range v.consumers {
		ok = w.surveyConsumer(a, v) && ok
	}
	for _, g := range v.groups {
		q.peaks[g.name] = max(q.peaks[g.name], g.lag)
	}
	if !ok || now < max(q.disturbed, q.landed) {
		return nil, false
	}
	if q.steady == clock.Never {
		q.steady = now.Add(v.catchUp)
	}
	if now < q.steady || now < q.changed.Add(v.landing) || !w.clusterIsSteady(v) {
		return nil, false
	}
	for _, a := range v.consumers {
		peak := q.peaks[a.group.name]
		if !a.isMeasured(q.changed) || a.mayExceed(peak, now, q.steady) {
			return nil, false
		}
		// Half of the headroom is left for other consumers, and a hundredth of the peak is no difference.
		a.spare = quiet.Lasting(float64(max(0, peak-a.group.usual)/2+peak/100), a.class.Rate)
	}
	return v, true
}

// mayExceed reports whether a disturbance of the consumer can still raise its group's lag above peak. A commit during one
// leaves records uncommitted, so the lag is highest just before the first commit after it.
func (a *actor) mayExceed(peak int64, now, steady clock.Time) bool {
	uncommitted := a.class.Rate > 0 && a.phases[consumers.CommitTimer].Fired < steady && now < steady.Add(a.class.Cycle)
	return uncommitted && a.group.lag+a.group.usual > peak
}

// isMeasured reports whether the consumer's routine can be extrapolated.
func (a *actor) isMeasured(changed clock.Time) bool {
	for i := range a.phases {
		if p := &a.phases[i]; p.InUse(changed) && !p.Drift.Known() {
			return false
		}
	}
	return a.phases[consumers.HeartbeatTimer].InUse(changed) && a.class.Measured()
}

// surveyConsumer adds a consumer to a survey, and reports whether it is steady and has caught up.
func (w *world) surveyConsumer(a *actor, v *survey) bool {
	p, ok := a.process.(consumers.Skipper)
	if ok && p.Striding() {
		w.wake(a)
	}
	if !ok || a.process == nil || a.draining {
		return false
	}
	c, ok := p.Cadence()
	g, now := v.group(c.Plan.Group), w.now()
	g.lag += c.Lag
	if !ok || a.process.Aware() || !w.isUndisturbed(a) || w.shardOf(g.name) == nil || w.sessionTimer(a) == nil {
		return false
	}
	rate := 0.0
	for _, tp := range c.Assigned {
		if r := w.partitionRate(g.name, tp.Topic); r > 0 {
			rate, g.loaded = rate+r, append(g.loaded, tp)
		}
	}
	if len(c.Assigned) > 0 {
		g.shared, g.holder = g.shared || g.holder != nil && g.holder != processOf(a), processOf(a)
	}
	class := w.classOf(a, &c, rate)
	if class == nil {
		if w.scalerTolerance(&c) < c.Session {
			w.skip.obstacles.meet(activeAutoscaler, g.name)
		} else {
			w.skip.obstacles.meet(noSteadyState, g.name)
		}
		return false
	}
	if class != a.class {
		for i := range a.phases {
			a.phases[i] = quiet.Phase{Drift: &class.Drifts[i], Fired: a.phases[i].Fired}
		}
	}
	counts := quiet.Counts{Routine: a.process.Routine(), Samples: p.Sampling().Count}
	if a.counted >= w.skip.steady {
		class.Observe(now.Sub(a.counted), a.counts, counts)
	}
	a.class, a.group, a.cadence, a.counts, a.counted = class, g, c, counts, now
	v.landing = max(v.landing, class.Cycle)

	switch wait := a.process.PollWait(); wait.Kind {
	case consumers.WaitRecords, consumers.WaitCommit:
	case consumers.WaitProcessing:
		ok = wait.Until.Sub(wait.Since) <= class.Delay+quiet.Short
	default:
		return false
	}
	if rate == 0 {
		return ok && c.Backlog == 0 && c.Lag == 0
	}
	backlog := class.Records(class.Delay) + int64(len(c.Assigned))
	usual, slack := backlog+class.Records(c.Timers[consumers.CommitTimer].Interval), class.Records(quiet.Short/2)
	g.usual += usual
	v.catchUp = max(v.catchUp, class.Recovery(quiet.Lasting(float64(max(0, c.Backlog-int64(len(c.Assigned)))), rate)))
	if c.Backlog > backlog+slack || c.Lag > usual+slack {
		w.skip.obstacles.meet(consumerBehind, g.name)
		return false
	}
	return ok
}

// partitionRate returns the records per second that a group gets in each partition of a topic.
func (w *world) partitionRate(group, topic string) float64 {
	if w.records.of(group) == nil {
		return 0
	}
	return w.records.logs.PartitionRate(topic)
}

// classOf returns the class of a consumer, or nil if it cannot be skipped.
func (w *world) classOf(a *actor, c *consumers.Cadence, rate float64) *quiet.Class {
	s, p, f := w.scenario, c.Plan, processOf(a).fleet
	key := classKey{
		Pace: c.Pace, fleet: a.fleet, client: p.Client, partitions: len(c.Assigned),
		Rate: rate, Tolerance: w.scalerTolerance(c),
		poll: p.PollTimeout, maxPoll: p.Config.MaxPollInterval, request: p.Config.RequestTimeout, idle: p.Config.IdleTimeout,
		processing: [2]time.Duration{p.Processing.A, p.Processing.B}, perRecord: [2]time.Duration{p.PerRecord.A, p.PerRecord.B},
	}
	if rate == 0 {
		key.partitions, key.Workers = min(1, key.partitions), 0
	}
	class, known := w.skip.classes[key]
	if known {
		return class
	}
	setting := key.Setting
	setting.Commit = 2*s.Latency.Quantile(0.75) + s.Append.Quantile(0.75)
	setting.Request = 2*quiet.Worst(s.Latency) + quiet.Worst(s.Append)
	for _, p := range f.Pauses {
		setting.Paused += float64(quiet.NewTail(p.For).Mean) / float64(quiet.NewTail(p.Every).Mean)
	}
	if f.Pod != nil && f.Pod.Liveness != nil {
		if l := f.Pod.Liveness; l.PollWithin > 0 {
			setting.Tolerance = min(setting.Tolerance, l.PollWithin)
		}
	}
	class = quiet.NewClass(c, setting)
	w.skip.classes[key] = class
	return class
}

// scalerTolerance returns how long a consumer's whole group can stand still before an autoscaler reacts to the lag.
func (w *world) scalerTolerance(c *consumers.Cadence) time.Duration {
	tolerance := quiet.Forever
	for _, f := range w.fleets {
		if f.scaler != nil && f.scaler.Lag > 0 && f.plan.Group == c.Plan.Group {
			partitions, rate := w.subscribedLoad(f.plan.Group)
			room := quiet.Lasting(float64(f.scaler.Lag*f.scaler.Min-partitions), rate)
			tolerance = min(tolerance, room-c.Timers[consumers.CommitTimer].Interval)
		}
	}
	return tolerance
}

// subscribedLoad returns in how many partitions records arrive for a group, and how many per second in all.
func (w *world) subscribedLoad(group string) (partitions int, rate float64) {
	for _, topic := range w.skip.topics[group] {
		if r, n := w.partitionRate(group, topic), w.topics[topic].Partitions; r > 0 {
			partitions, rate = partitions+n, rate+float64(r*float64(n))
		}
	}
	return partitions, rate
}

// clusterIsSteady reports whether all records have a consumer, and brokers, rollouts and autoscalers are at rest.
func (w *world) clusterIsSteady(v *survey) bool {
	for _, g := range v.groups {
		if partitions, _ := w.subscribedLoad(g.name); partitions != len(g.loaded) {
			return false
		}
	}
	for _, p := range w.cluster.partitions {
		if t := &p.trouble; t.once || w.now() < max(t.errUntil, t.slowUntil) || p.serving == nil {
			return false
		}
	}
	return !slices.ContainsFunc(w.fleets, func(f *fleet) bool {
		scaling := f.scaler != nil && !f.scaler.Rests(w.now(), w.skipped(), len(f.living()))
		if scaling {
			w.skip.obstacles.meet(activeAutoscaler, f.plan.Group)
		}
		return scaling || f.rollingOut
	})
}

// skipRole is what a scheduled event means for a skip.
type skipRole uint8

const (
	preventsSkip skipRole = iota
	endsSkip              // it is a disturbance at a time of the scenario
	routine               // it stays on the machines' clock
	periodic              // it has no effect in steady state, and keeps its phase
	resampled             // a random pause
	obsolete              // its process has ended
)

// inSkip classifies an event. Whatever is not listed here prevents a skip.
func (w *world) inSkip(e event) (role skipRole, period time.Duration) {
	switch to := e.to.(type) {
	case *actor:
		switch {
		case e.kind == alarm:
			return routine, 0
		case e.kind == boot:
			return endsSkip, 0
		case to.life != e.life || to.process == nil:
			return obsolete, 0
		case e.kind == pauseDue:
			return resampled, 0
		case e.kind == probed && e.index == 0 && to.container.Probed(w.now()):
			return periodic, to.fleet.Pod.Liveness.Period
		}
	case *fault:
		if to.ends == nil && to.pod == nil && (!to.begun || to.event.Do == scenario.RollingRestart || to.event.Do == scenario.CrashLoop) {
			return endsSkip, 0
		}
	case *fleet:
		if e.kind == scalerDue {
			return periodic, to.scaler.Sync
		}
	case *brokerTimer:
		if to.key.Kind == coordinator.RetentionTimer {
			return periodic, w.scenario.Broker.RetentionCheckInterval
		}
	}
	if w.isRoutine(e) {
		return routine, 0
	}
	return preventsSkip, 0
}

// nextDisturbance returns the next time that has to be simulated. It reports false while anything is in progress.
func (w *world) nextDisturbance() (next clock.Time, ok bool) {
	next = w.end
	if c := w.skip.checkpoints; len(c) > 0 {
		next = min(next, w.at(c[0]))
	}
	for at, e := range w.queue.All() {
		switch role, _ := w.inSkip(e); role {
		case preventsSkip:
			return 0, false
		case endsSkip:
			next = min(next, at)
		}
	}
	return next, true
}
