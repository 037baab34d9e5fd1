// Package remedy holds the rules that every recommendation follows: which faults a timeout has to tolerate, which changes
// a client and its deployment allow, and how a change is written and rolled out.
package remedy

import (
	"math"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/kafka"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// Kafka's names of the settings that recommendations change.
const (
	SessionKey   = "session.timeout.ms"
	HeartbeatKey = "heartbeat.interval.ms"
	PollKey      = "max.poll.interval.ms"
	RecordsKey   = "max.poll.records"
	AssignorKey  = "partition.assignment.strategy"
	Cooperative  = "cooperative-sticky"
)

// Percentiles that stand for the longest value of a distribution.
const (
	Usual   = 0.99    // when an occasional eviction is acceptable
	Extreme = 0.99998 // when none is
)

// Timer is a timeout of a fleet with both sides of its trade-off.
type Timer struct {
	Key       string
	Value     time.Duration
	Tolerates time.Duration // the longest fault that cannot make it expire
	Transient bool          // the scenario has faults that it should outlast
	Failure   bool          // the scenario has failures that it should detect
	Paused    bool          // for Undecided: the scenario has a pause, if only one so long that it counts as a failure

	// No join phase can remove a dead static member with this session timeout, because the end of each one renews its
	// session. The timeout can fall to answer.HangingPause without a measurement: a longer pause should fail over anyway.
	OutlastsJoinPhase bool

	faults   []time.Duration // the lengths of the transient faults
	raisable time.Duration   // raising the timeout is a reasonable fix for faults up to this length
}

// Longest returns the length of the longest transient fault.
func (t Timer) Longest() time.Duration { return slices.Max(append([]time.Duration{0}, t.faults...)) }

// Required returns what a replacement for the timer has to tolerate if faults grow by factor. It exceeds what the timer
// tolerates now only if a fault can already make the timer expire.
func (t Timer) Required(factor float64) time.Duration { return t.RequiredFor(t, factor) }

// RequiredFor is Required for a change that also alters the faults, as fewer records per poll do.
func (t Timer) RequiredFor(changed Timer, factor float64) time.Duration {
	const latency = 100 * time.Millisecond // a heartbeat sent exactly at the deadline arrives too late
	var required time.Duration
	if len(changed.faults) <= len(t.faults) { // otherwise the change has reclassified a failure
		t.faults = changed.faults
	}
	for _, length := range t.faults {
		need := time.Duration(factor*float64(length)) + latency
		if length < t.Tolerates || length > t.raisable {
			need = min(need, t.Tolerates)
		}
		required = max(required, need)
	}
	return required
}

// Undecided explains why the scenario cannot decide the timer. It returns "" if both sides are present.
func (t Timer) Undecided() string {
	transient, failure := "pause", "consumer crash"
	if !t.IsSession() {
		transient, failure = "processing time", "hung consumer"
	} else if t.Paused {
		transient = "short pause"
	}
	prefix := "The scenario cannot decide " + t.Key + ": it has no "
	switch {
	case !t.Transient && !t.Failure:
		return prefix + transient + " and no " + failure + "."
	case !t.Transient:
		return prefix + transient + ", so a shorter timeout shows no cost."
	case !t.Failure:
		return prefix + failure + ", so the cost of detecting one later is not measured."
	}
	return ""
}

// Exposure describes the faults that a scenario applies to one fleet.
type Exposure struct {
	Session, Poll Timer // Poll is max.poll.interval.ms, or the client's rebalance timeout

	// The longest of each kind; 0 if there is none. Pauses include network drops, and batches include stalls and callbacks.
	Pause, Batch, Restart time.Duration

	Work     time.Duration // the longest batch or stall, without callbacks
	Repeated time.Duration // the longest batch that can occur several times in a row, unlike a stall

	silentBatch      bool            // some batch blocks heartbeats
	freezes, batches []time.Duration // the faults that a liveness probe can notice
}

// BatchName says what takes as long as Batch.
func (x *Exposure) BatchName() string {
	if x.Work < x.Batch {
		return "callback"
	}
	return "batch"
}

// Tolerated returns the longest pause, batch and restart that a member of the fleet survives. A dynamic member survives no
// restart.
func (x *Exposure) Tolerated(f *scenario.Fleet) (pause, batch, restart time.Duration) {
	pause, batch = min(x.Session.Tolerates, x.Poll.Tolerates), x.Poll.Tolerates
	if x.silentBatch || silentInHandler(f) {
		batch = pause
	}
	if RevokesInThreePolls(f) {
		batch /= 3
	}
	if f.Static {
		restart = x.Session.Tolerates
	}
	return pause, batch, restart
}

// SilentInStall reports whether a stall stands for a handler that does not call heartbeat(), as in kafkajs.
func SilentInStall(f *scenario.Fleet) bool { return Profile(f).HandlerSilent && Profile(f).Handler }

// UsesEventLoop reports whether processing blocks heartbeats although a stall does not, as in aiokafka.
func UsesEventLoop(f *scenario.Fleet) bool { return Profile(f).HandlerSilent && !Profile(f).Handler }

func silentInHandler(f *scenario.Fleet) bool {
	return Profile(f).HandlerSilent && f.Plan.Config.HandlerHeartbeat == 0
}

const (
	raisablePause = 35 * time.Second  // fits a 1m session timeout with the margin
	raisableStall = 195 * time.Second // fits the default max.poll.interval.ms with the margin
)

// Expose reads a fleet's faults from the scenario. Random lengths count with the given percentile.
func Expose(s *scenario.Scenario, f *scenario.Fleet, percentile float64) Exposure {
	profile, c := Profile(f), &f.Plan.Config
	work := fullWork(s, f)
	batch, rebalance := max(work, LongestCallback(f)), f.Plan.RebalanceTimeout()
	x := Exposure{
		Session: Timer{Key: KeyFor(f, SessionKey), Value: c.SessionTimeout, raisable: raisablePause},
		Poll:    Timer{Key: profile.RebalanceTimeoutKey(), Value: rebalance, raisable: max(raisableStall, batch)},
	}
	x.Session.Tolerates = max(0, c.SessionTimeout-c.HeartbeatInterval)
	longestPhase := LongestJoinPhase(f)
	x.Session.OutlastsJoinPhase = f.Static && !c.ConsumerProtocol && c.SessionTimeout > longestPhase && longestPhase > answer.HangingPause
	if c.MaxPollInterval > 0 {
		rebalance = min(rebalance, c.MaxPollInterval)
	}
	x.Poll.Tolerates = max(0, rebalance-c.HeartbeatInterval)
	silent := silentInHandler(f)
	x.Repeated, x.Work = batch, work
	x.addBatch(batch, silent)
	for _, p := range f.Pauses {
		x.addPause(longestFreeze(p, c.HeartbeatInterval, percentile), scenario.Pause)
	}
	for i := range s.Events {
		if e := &s.Events[i]; Affects(e, f) || affectsWorker(s, e, f) {
			x.addEvent(e, f, s.Duration-e.At, percentile, profile.HandlerSilent) // a stalled handler cannot call heartbeat()
		}
	}
	if f.Static && x.Restart > 0 {
		x.Session.faults = append(x.Session.faults, x.Restart)
	}
	return x
}

// LongestJoinPhase returns how long a new member of the fleet can wait for the others to rejoin.
func LongestJoinPhase(f *scenario.Fleet) time.Duration {
	return min(f.Plan.RebalanceTimeout(), kafka.NewMemberTimeout)
}

// Hosts reports whether a fleet of Connect workers runs a fleet of sink tasks.
func Hosts(workers, tasks *scenario.Fleet) bool {
	return tasks.TasksOf != "" && workers.Plan.Client == "connect" && slices.Contains(workers.Plan.Topics, tasks.TasksOf)
}

// affectsWorker reports whether an event acts on a Connect worker that runs the fleet's sink tasks.
func affectsWorker(s *scenario.Scenario, e *scenario.Event, tasks *scenario.Fleet) bool {
	return tasks.TasksOf != "" && e.Do != scenario.Stall && slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool {
		return Hosts(&f, tasks) && Affects(e, &f)
	})
}

func (x *Exposure) addEvent(e *scenario.Event, f *scenario.Fleet, remaining time.Duration, percentile float64, silent bool) {
	length, median := e.For.Quantile(percentile), e.For.Quantile(0.5)
	boot := f.Plan.Boot.Quantile(Usual)
	switch e.Do {
	case scenario.Pause, scenario.Drop, scenario.FreezeInAssign:
		if median >= min(remaining, max(answer.HangingPause, x.Session.Tolerates)) {
			x.Session.Failure = true
		} else {
			x.addPause(length, e.Do)
		}
	case scenario.Stall, scenario.SlowRevoke, scenario.SlowAssign:
		if median >= min(remaining, max(raisableStall, x.Poll.Tolerates)) {
			x.Poll.Failure = true
		} else {
			x.addBatch(length, silent)
			if e.Do == scenario.Stall {
				x.Work = max(x.Work, length)
			}
		}
	case scenario.FailRecords:
		c := &f.Plan.Config.Spring
		backOff := c.BackOffBefore(c.MaxRetries)
		x.Repeated, x.Work = max(x.Repeated, backOff), max(x.Work, backOff)
		x.addBatch(backOff, silent)
	case scenario.Kill, scenario.CrashLoop:
		x.Session.Failure = true
	case scenario.Restart, scenario.RollingRestart:
		x.Session.Failure = x.Session.Failure || !e.Graceful || !f.Static && !f.Plan.Config.LeaveOnClose && !f.Plan.Config.Streams.LeaveGroup
		if e.Graceful {
			x.Restart = max(x.Restart, e.Down.Quantile(Usual)+boot)
		}
	case scenario.Scale: // a static member that is scaled away stays until its session expires
		x.Session.Failure = x.Session.Failure || f.Static && e.To < f.Count
	case scenario.Rollout:
		if f.Pod != nil {
			x.Restart = max(x.Restart, f.Pod.Scheduling.Quantile(Usual)+boot)
		}
	}
}

func (x *Exposure) addPause(length time.Duration, verb scenario.Verb) {
	if verb != scenario.Drop {
		x.freezes = append(x.freezes, length)
	}
	x.Pause, x.Session.Transient = max(x.Pause, length), true
	x.Session.faults = append(x.Session.faults, length)
	x.Poll.faults = append(x.Poll.faults, length)
}

// addBatch adds time between two polls. A silent client sends no heartbeats during it.
func (x *Exposure) addBatch(length time.Duration, silent bool) {
	if length == 0 {
		return
	}
	x.Batch, x.Poll.Transient, x.batches = max(x.Batch, length), true, append(x.batches, length)
	x.Poll.faults = append(x.Poll.faults, length)
	if silent {
		x.silentBatch, x.Session.Transient = true, x.Session.Transient || length >= time.Second
		x.Session.faults = append(x.Session.faults, length)
		x.Session.raisable = max(x.Session.raisable, min(length, raisableStall))
	}
}

// CanExpireInBatch reports whether a batch can outlast the session of a classic Java consumer. Its heartbeats stop if poll()
// returns during a join, so only a run shows whether that happens.
func CanExpireInBatch(s *scenario.Scenario, f *scenario.Fleet) bool {
	c := &f.Plan.Config
	return Profile(f).OnJava() && !c.ConsumerProtocol && FullBatch(s, f)+c.HeartbeatInterval >= c.SessionTimeout
}

// CanExpireInBackOff is CanExpireInBatch for the back-off of Spring's error handler, if the scenario has failing records.
func CanExpireInBackOff(s *scenario.Scenario, f *scenario.Fleet) bool {
	c := &f.Plan.Config
	fails := slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Do == scenario.FailRecords && Affects(&e, f) })
	return fails && !c.ConsumerProtocol && c.Spring.BackOffBefore(c.Spring.MaxRetries)+c.HeartbeatInterval >= c.SessionTimeout
}

// ExpiredInBatch reports whether that happened to a member of the fleet in a run of its group.
func ExpiredInBatch(s *scenario.Scenario, f *scenario.Fleet, g *metrics.Group) bool {
	return g != nil && CanExpireInBatch(s, f) && slices.ContainsFunc(g.Evictions, func(e metrics.Eviction) bool {
		return e.Healthy && harm.BySession(e) && e.Busy.Kind == trace.ProcessingBegan && e.Event.Verb == "" && Runs(f, e.Who)
	})
}

// SilenceBatches makes the regular batches a fault that the session timeout has to outlast.
func (x *Exposure) SilenceBatches() { x.addBatch(x.Repeated, true) }

// FullBatch estimates the longest regular time between two polls: a batch of max.poll.records, as after an outage.
func FullBatch(s *scenario.Scenario, f *scenario.Fleet) time.Duration {
	return max(fullWork(s, f), LongestCallback(f))
}

// fullWork is FullBatch without the rebalance callbacks.
func fullWork(s *scenario.Scenario, f *scenario.Fleet) time.Duration {
	const rare = 0.9999 // a member polls thousands of times an hour
	p, profile := &f.Plan, Profile(f)
	batch := p.Processing.Quantile(rare)
	if s.HasRecords() {
		batch += p.PerRecord.Quantile(rare)
		if TakesBatches(f) {
			others := float64(max(0, RecordsPerPoll(s, f)-1)) * float64(Mean(p.PerRecord))
			if profile.Framework == consumers.Streams { // a stream thread polls in the middle of a longer batch
				others = min(others, float64(p.Config.MaxPollInterval/2))
			}
			batch += time.Duration(min(others, float64(24*time.Hour)))
		}
	}
	return batch
}

// LongestCallback returns the usual length of a fleet's slower rebalance callback.
func LongestCallback(f *scenario.Fleet) time.Duration {
	revoke, assign := Callbacks(&f.Plan)
	return max(revoke.Quantile(Usual), assign.Quantile(Usual))
}

// Callbacks returns the lengths of a plan's rebalance callbacks. They are 0 for a client that has none.
func Callbacks(p *consumers.Plan) (revoke, assign random.Distribution) {
	if !HasCallbacks(p) {
		return random.Distribution{}, random.Distribution{}
	}
	return p.OnRevoke, p.OnAssign
}

// HasCallbacks reports whether a plan's client calls the application in a rebalance.
func HasCallbacks(p *consumers.Plan) bool {
	profile, _ := consumers.FindProfile(p.Client)
	return !slices.Contains(profile.Inert, "on-revoke")
}

// Mean integrates a distribution's quantiles, which also covers caps. The steps get finer towards the tail, where rare values can
// make up much of the mean.
func Mean(d random.Distribution) time.Duration {
	if d.IsConstant() {
		return d.Quantile(0.5)
	}
	const decades, steps = 6, 90
	rest := math.Pow10(-decades)
	sum := rest * float64(d.Quantile(1-rest/2))
	for decade := range decades {
		tail := math.Pow10(-decade)
		width := 0.9 * tail / steps
		for i := range steps {
			sum += width * float64(d.Quantile(1-tail+width*(float64(i)+0.5)))
		}
	}
	return time.Duration(sum).Round(time.Microsecond)
}

// Profile returns the client library of a fleet.
func Profile(f *scenario.Fleet) *consumers.Profile {
	profile, _ := consumers.FindProfile(f.Plan.Client)
	return &profile
}
