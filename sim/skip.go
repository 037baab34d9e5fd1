package sim

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/internal/quiet"
	"simulate/sim/random"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// skipping implements skip-quiet. The event queue and the machines run on a clock of their own, which stands still while
// the scenario's clock skips a steady period: the next disturbance is brought forward instead. Times and offsets are
// translated when they are recorded. steady.go decides whether a period is steady.
type skipping struct {
	gaps   []gap
	random *random.Stream

	lookAt    clock.Time
	patience  time.Duration // until the next look, if this one fails
	changed   clock.Time    // the last event that was not routine, a pause or a long batch
	disturbed clock.Time    // the end of the last event that was not routine
	steady    clock.Time    // since when all consumers have caught up; clock.Never if they have not
	landed    clock.Time    // when all timers have their phases back after a skip

	classes     map[classKey]*quiet.Class // for look-up only
	peaks       map[string]int64          // the highest lag seen in each group; for look-up only
	overlaps    map[string]quiet.Overlaps // of each group; for look-up only
	obstacles   obstacles
	topics      map[string][]string // of each group; for look-up only
	checkpoints []time.Duration     // times that have to be simulated, ascending
	long        *longSample         // to be injected after the landing
	dropTails   bool                // a fault that tests plant
}

// gap is one skip.
type gap struct {
	at    clock.Time    // on the machines' clock
	total time.Duration // skipped so far, this skip included
}

// longSample is a rare processing time of a consumer.
type longSample struct {
	of          *actor
	tail        int
	share, rate float64 // of all samples; per second
}

// newSkipping returns nil if the run is exact.
func newSkipping(w *world, o Options) *skipping {
	s := w.scenario
	if !s.SkipsQuiet() || o.Commits != nil || !skippable(s) || forwardsExactly(s) {
		return nil
	}
	q := &skipping{
		random: w.stream("skip-quiet", "samples"), steady: clock.Never, patience: leastPatience,
		classes: map[classKey]*quiet.Class{}, peaks: map[string]int64{}, topics: map[string][]string{},
		overlaps: map[string]quiet.Overlaps{},
	}
	for _, f := range s.MetricsOptions().Fleets {
		q.topics[f.Group] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(q.topics[f.Group], f.Topics))))
	}
	for _, e := range s.Expectations {
		if from, to := e.Period(s.Duration); e.Query.Name == "lag" || e.Query.Name == "max_lag" {
			q.checkpoints = append(q.checkpoints, from, to)
		}
	}
	for i := range s.Fleets {
		if a := s.Fleets[i].Autoscaler; a != nil {
			for _, step := range a.Demand {
				q.checkpoints = append(q.checkpoints, step.At)
			}
		}
	}
	slices.Sort(q.checkpoints)
	w.forward.lookAt = clock.Never
	return q
}

// skipped returns how far the scenario's clock is ahead of the machines'.
func (w *world) skipped() time.Duration {
	if w.skip == nil || len(w.skip.gaps) == 0 {
		return 0
	}
	return w.skip.gaps[len(w.skip.gaps)-1].total
}

// at converts a future time of the scenario to the machines' clock.
func (w *world) at(d time.Duration) clock.Time { return clock.At(d - w.skipped()) }

// scenarioTime converts a time on the machines' clock.
func (q *skipping) scenarioTime(t clock.Time) clock.Time {
	n := sort.Search(len(q.gaps), func(i int) bool { return q.gaps[i].at > t })
	if n == 0 || t == clock.Never {
		return t
	}
	return t.Add(q.gaps[n-1].total)
}

// translated returns an event with the scenario's times and offsets.
func (w *world) translated(e trace.Event) trace.Event {
	q := w.skip
	if len(q.gaps) == 0 {
		return e
	}
	e.At, e.Since, e.Until = q.scenarioTime(e.At), q.scenarioTime(e.Since), q.scenarioTime(e.Until)
	e.Chain = slices.Clone(e.Chain)
	for i := range e.Chain {
		l := &e.Chain[i]
		l.Since, l.Until, l.Fires = q.scenarioTime(l.Since), q.scenarioTime(l.Until), q.scenarioTime(l.Fires)
	}
	if e.Kind == trace.OffsetsCommitted || e.Kind == trace.PositionsSet {
		e.Offsets = slices.Clone(e.Offsets)
		for i, tp := range e.Partitions {
			e.Offsets[i] = w.scenarioOffset(tp, e.Offsets[i])
		}
	}
	return e
}

// scenarioOffset adds the skipped records to an offset.
func (w *world) scenarioOffset(tp wire.TopicPartition, offset int64) int64 {
	if offset < 0 || w.records.logs == nil {
		return offset
	}
	return offset + w.records.logs.Skipped(tp)
}

// skipQuiet skips to shortly before the next disturbance if everything is steady. It runs between two instants.
func (w *world) skipQuiet() {
	q, now := w.skip, w.now()
	w.cause = 0
	if l := q.long; l != nil && now >= q.landed {
		q.long = nil
		if p, ok := l.of.process.(consumers.Skipper); ok && l.of.class != nil {
			d := l.of.class.Tails[l.tail].Draw(q.random, l.share)
			w.settle(l.of)
			p.Sampling().Next[l.tail] = d
			q.disturb(now, now.Add(d))
		}
	}
	for len(q.checkpoints) > 0 && w.at(q.checkpoints[0]) <= now {
		q.checkpoints = q.checkpoints[1:]
		clear(q.peaks) // an expectation may ask for the maximum lag from here on
		clear(q.overlaps)
	}
	q.lookAt, q.patience = now.Add(q.patience), min(q.patience+q.patience/4, mostPatience)
	q.obstacles.look(now)
	v, ok := w.survey()
	if !ok {
		return
	}
	next, ok := w.nextDisturbance()
	if !ok || next.Sub(now) < 2*v.landing {
		return
	}
	samples, rate := w.longSamples(v)
	mean := quiet.Lasting(1, rate)
	if mean < 4*v.landing {
		commonest := slices.MaxFunc(samples, func(a, b longSample) int { return cmp.Compare(a.rate, b.rate) })
		q.obstacles.meet(slowBatches, commonest.of.plan.Group)
		return
	}
	// Simulated time has its own long samples, so only skipped time counts towards the next one.
	sampleAt := clock.Never
	if mean < quiet.Forever && !q.dropTails {
		sampleAt = now.Add(q.random.Draw(random.Exponential(mean)))
	}
	to := w.reachDespitePauses(v, min(next.Add(-v.landing), sampleAt))
	step := w.skipStep()
	if step > leastPatience && mean < 100*step {
		return // rounding would change how often long samples occur
	}
	if to == sampleAt {
		q.long = pickSample(samples, rate*q.random.Unit())
	}
	if d := to.Sub(now) / step * step; d > 0 {
		w.skipBy(d, v)
	}
	q.landed = now.Add(v.landing)
	q.lookAt, q.patience = q.landed, leastPatience
}

// longSamples lists the processing times that have to be simulated, and their total rate per second.
func (w *world) longSamples(v *survey) (samples []longSample, rate float64) {
	for _, a := range v.consumers {
		for i, tail := range a.class.Tails {
			if tail.IsConstant() {
				continue
			}
			each := a.class.SampleRate(i)
			ordinary := quiet.Ordinary(tail.Distribution, each*w.consumerSeconds(a))
			if share := tail.Above(min(a.class.Long, max(a.spare, ordinary))); share*each > 0 {
				samples = append(samples, longSample{a, i, share, share * each})
				rate += float64(share * each)
			}
		}
	}
	return samples, rate
}

// consumerSeconds returns the time that all members of a's fleet run in the shortest period whose maximum lag counts.
func (w *world) consumerSeconds(a *actor) float64 {
	window := w.scenario.Duration
	for _, e := range w.scenario.Expectations {
		if from, to := e.Period(w.scenario.Duration); e.Query.Name == "max_lag" && w.at(from) <= w.now() && w.now() < w.at(to) {
			window = min(window, to-from)
		}
	}
	return window.Seconds() * float64(max(1, a.fleet.Count))
}

func pickSample(samples []longSample, at float64) *longSample {
	for len(samples) > 1 && at > samples[0].rate {
		at, samples = at-samples[0].rate, samples[1:]
	}
	return &samples[0]
}

// skipStep returns what the length of a skip has to be a multiple of, so that slow cycles keep their phase: sparse records,
// and metadata refreshes while a topic is still to change.
func (w *world) skipStep() time.Duration {
	step := time.Duration(1)
	keep := func(period time.Duration) {
		a, b := step, period
		for b > 0 {
			a, b = b, a%b
		}
		step = min(step/a, 1000*time.Hour/period+1) * period
	}
	for _, t := range w.scenario.Topics {
		if w.records.logs != nil {
			if period, _ := w.records.logs.Period(t.Name); period > leastPatience/4 {
				keep(period)
			}
		}
	}
	if slices.ContainsFunc(w.scenario.Events, func(e scenario.Event) bool {
		return changesTopics(&e) && (e.Every != nil || w.at(e.At) > w.now())
	}) {
		for _, f := range w.fleets {
			keep(max(f.plan.Config.MetadataMaxAge, time.Millisecond))
		}
	}
	return step
}

// skipBy advances the scenario's clock by d.
func (w *world) skipBy(d time.Duration, v *survey) {
	q, now := w.skip, w.now()
	w.flushCommits()
	for _, a := range v.consumers {
		for i := range a.phases {
			a.phases[i].Begin(q.changed, w.regularPolls(a, a.class.Drifts[i].Timer))
		}
	}
	listed := w.skipPauses(now.Add(d), v)
	for _, g := range v.groups {
		w.sink.Record(w.translated(trace.Event{At: now, Kind: trace.QuietSkipped, Group: g.name, Until: now.Add(d), For: g.paused}))
	}
	w.recordOffsets(v, trace.Coalesced)
	for _, e := range listed {
		w.sink.Record(w.translated(e))
	}

	q.gaps = append(q.gaps, gap{now, w.skipped() + d})
	w.end = w.end.Add(-d)
	w.queue.Retime(func(at clock.Time, e event) clock.Time { return w.retimed(at, e, d) })
	if logs := w.records.logs; logs != nil {
		logs.Skip(now, d)
	}
	w.recordOffsets(v, "")
	for _, a := range v.consumers {
		a.container.Age(d)
		for i := range a.phases {
			a.phases[i].End(q.random, now, d)
		}
		a.done.Add(a.class.Routine(d, &a.phases))
		w.hasten(a)
	}
}

// regularPolls returns the polls that can capture a timer, or nil if there are none.
func (w *world) regularPolls(a *actor, timer consumers.Timer) quiet.Poll {
	c, logs := &a.cadence, w.records.logs
	if timer.Creep == 0 || a.class.Rate == 0 || !c.Plan.PerRecord.IsConstant() || !c.Plan.Processing.IsConstant() {
		return nil
	}
	for _, tp := range c.Assigned {
		if period, whole := logs.Period(tp.Topic); !whole || period <= c.Fetch || timer.Interval%period != 0 {
			return nil
		}
	}
	busy := c.Plan.Processing.A + c.Plan.PerRecord.A
	return func(t clock.Time) clock.Time {
		first := clock.Never
		for _, tp := range c.Assigned {
			first = min(first, logs.Next(tp, t.Add(-c.Fetch-busy)))
		}
		return max(t, first.Add(busy))
	}
}

// recordOffsets records all committed offsets. With trace.Coalesced, the lag stays constant until the next call.
func (w *world) recordOffsets(v *survey, text string) {
	for _, g := range v.groups {
		e := trace.Event{At: w.now(), Kind: trace.OffsetsCommitted, Group: g.name, Partitions: g.loaded, Text: text}
		for _, tp := range g.loaded {
			offset, _ := w.records.of(g.name).Committed(tp)
			e.Offsets = append(e.Offsets, offset)
		}
		if len(g.loaded) > 0 {
			w.Record(e)
		}
	}
}

// retimed returns when an event is due on the machines' clock after a skip of d.
func (w *world) retimed(at clock.Time, e event, d time.Duration) clock.Time {
	switch how, period := w.inSkip(e); how {
	case endsSkip, obsolete:
		return max(w.now(), at.Add(-d))
	case periodic:
		return w.now().Add(((at.Sub(w.now())-d)%period + period) % period)
	case resampled:
		return e.to.(*actor).pauses[e.index].next
	}
	return at
}

// noteRequest follows the timers of a consumer by the requests that it sends.
func (w *world) noteRequest(a *actor, api wire.API) {
	switch api {
	case wire.Heartbeat, wire.ConsumerGroupHeartbeat:
		a.phases[consumers.HeartbeatTimer].Fire(w.now(), w.skip.steady, processOf(a).thawed)
	case wire.OffsetCommit:
		a.phases[consumers.CommitTimer].Fire(w.now(), w.skip.steady, processOf(a).thawed)
	}
}

// hasten gives a consumer's timers the phase that they would have without the last skip.
func (w *world) hasten(a *actor) {
	for i := range a.phases {
		switch p := &a.phases[i]; {
		case !p.Payable(w.now()):
		case p.OwedAt < w.skip.changed:
			p.Owed = 0
		case a.process.(consumers.Skipper).Hasten(i, p.Owed):
			p.Paid()
			w.setAlarm(a, w.now())
		}
	}
}
