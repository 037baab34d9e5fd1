package remedy

import (
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/kafka"
	"simulate/sim/assignors"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// Subject is one fault of a group that was simulated.
type Subject struct {
	Scenario *scenario.Scenario // nil in a report that was built by hand
	Group    *metrics.Group
	Fault    *harm.Fault // nil for a problem without one
}

// Fleet returns the fleet of the member with the most harmful occurrence, or else the group's first one, or nil. If
// the fleet had migrated to the consumer protocol by then, the result has the new settings.
func (x Subject) Fleet() *scenario.Fleet {
	if x.Scenario == nil {
		return nil
	}
	fleets := Fleets(x.Scenario, x.Group.Name)
	if len(fleets) == 0 {
		return nil
	}
	if x.Fault == nil {
		return fleets[0]
	}
	worst := x.Fault.Worst()
	f := fleets[max(0, slices.IndexFunc(fleets, func(f *scenario.Fleet) bool { return Runs(f, worst.Who) }))]
	native := func(r harm.Removal) bool {
		return x.Group.Consumer != nil && slices.Contains(x.Group.Consumer.Members, r.Member)
	}
	if m := Migrated(x.Scenario, f); m != nil && (len(x.Fault.Removals) == 0 || slices.ContainsFunc(x.Fault.Removals, native)) {
		return m
	}
	return f
}

// namesOf returns the names of a fleet's library. The catalogue has cooperative rebalancing only for the libraries in which
// a log can count on it. A fleet's profile also tells the version.
func namesOf(f *scenario.Fleet) answer.Client {
	c := answer.ClientNamed(f.Plan.Client)
	c.ConsumerProtocol = f.Plan.Config.ConsumerProtocol
	if c.Cooperative == "" && CanCooperate(f) {
		c.Cooperative, c.Switch = "Switch "+c.Assignors+" to the cooperative-sticky assignor", answer.ClientNamed("java").Switch
		if Profile(f).OneProtocol {
			c.Switch = answer.ClientNamed("librdkafka").Switch
		}
	}
	return c
}

// Client returns the names of the subject's library, without the options that its group cannot use or uses already.
func (x Subject) Client() answer.Client {
	f := x.Fleet()
	if f == nil {
		return answer.ClientNamed("")
	}
	c := namesOf(f)
	if f.TasksOf != "" { // the worker owns the consumers of its tasks
		c.Close = answer.ClientNamed("connect").Close
	}
	fleets := Fleets(x.Scenario, x.Group.Name)
	if len(cooperate(x.Scenario, fleets)) == 0 {
		c.Cooperative = ""
	}
	// The fleets of a group have to switch together.
	eager := slices.DeleteFunc(fleets, func(f *scenario.Fleet) bool { return slices.Contains(f.Plan.Config.Assignors, Cooperative) })
	if len(eager) == 0 {
		c.Switch = "one rolling restart"
	} else if slices.ContainsFunc(eager, func(f *scenario.Fleet) bool { return Profile(f).OneProtocol }) {
		c.Switch = answer.ClientNamed("librdkafka").Switch
	}
	if !f.Static && StaticObstacle(x.Scenario, f) != "" {
		c.Instance = ""
	}
	if f.Plan.Config.MaxPollRecords == 1 || x.oneRecordTooSlow(f) {
		c.Records = ""
	}
	c.Probed = x.Fault != nil && probeCheck(f, x.Fault.Kind).Restarts(x.Fault.Longest())
	return c
}

// oneRecordTooSlow reports whether a usual record alone outlasts a timeout, so that smaller batches end no eviction.
func (x Subject) oneRecordTooSlow(f *scenario.Fleet) bool {
	if x.Fault == nil || x.Fault.Kind != answer.SlowBatch || len(x.Fault.Removals) == 0 {
		return false
	}
	exposure := Expose(x.Scenario, f, Usual)
	_, tolerated, _ := exposure.Tolerated(f)
	return !RevokesInThreePolls(f) && f.Plan.PerRecord.Quantile(0.5) > tolerated
}

// kafkaGoPatience is the session timeout from which kafka-go gives up its member ID before the session expires.
const kafkaGoPatience = 30 * time.Second

// stallsAll reports whether the fault is a stall whose worst occurrence overlaps that of every other process.
func (x Subject) stallsAll() bool {
	if x.Fault.Kind != answer.Stall {
		return false
	}
	running, worst := 0, x.Fault.Worst()
	for _, f := range Fleets(x.Scenario, x.Group.Name) {
		running += f.Count
	}
	for _, o := range x.Fault.Occurrences {
		if o.At < worst.Until && worst.At < o.Until {
			running--
		}
	}
	return running <= 0
}

// lostNode reports whether the fault is a crash of several named processes at once. A missing close() does not explain that.
func (x Subject) lostNode() bool {
	worst := x.Fault.Worst()
	named := func(who scenario.Selector) bool { return who.Kind == scenario.ByMember && who.Name == worst.Who }
	return x.Fault.Kind == answer.Crash && slices.ContainsFunc(x.Scenario.Events, func(e scenario.Event) bool {
		return IsCrash(&e) && string(e.Do) == worst.Verb && len(e.Who) > 1 && slices.ContainsFunc(e.Who, named)
	})
}

// movesInRollout reports whether a broker restarted while a deployment was stopping members.
func (x Subject) movesInRollout() bool {
	const step = 30 * time.Second
	byDeployment := func(l metrics.Leave) bool {
		for _, e := range slices.Backward(x.Group.Events) {
			if verb := scenario.Verb(e.Verb); e.At <= l.At && verb != scenario.BrokerRestart {
				return !l.PollTimeout && (verb == scenario.Rollout || verb == scenario.RollingRestart)
			}
		}
		return false
	}
	// A longer outage does its harm whenever it happens.
	return x.Fault.Longest() < step && slices.ContainsFunc(x.Fault.Occurrences, func(o *harm.Occurrence) bool {
		near := func(l metrics.Leave) bool { return l.At.Sub(o.At).Abs() < step && byDeployment(l) }
		return o.Verb == string(scenario.BrokerRestart) && slices.ContainsFunc(x.Group.Leaves, near)
	})
}

// SkipsNewRecords reports whether consumers start at the end of the partitions that a fault added.
func (x Subject) SkipsNewRecords() bool {
	adds := func(o *harm.Occurrence) bool { return o.Verb == string(scenario.Partitions) }
	return x.Group.Records != nil && x.Group.Records.Skipped.NewPartitions > 0 && slices.ContainsFunc(x.Fault.Occurrences, adds)
}

// returnsWithNewID reports whether the worst exit left a member to expire, although an event had started its process again.
func (x Subject) returnsWithNewID() bool {
	worst := x.Fault.Worst()
	setsID := func(e scenario.Event) bool { return e.Instance != nil }
	expiredAfterReturn := func(r harm.Removal) bool {
		return r.Of == worst && worst.Away() > 0 && worst.At.Add(worst.Away()) < r.At
	}
	return slices.ContainsFunc(x.Scenario.Events, setsID) && slices.ContainsFunc(x.Fault.Removals, expiredAfterReturn)
}

// shouldFailOver reports whether a fault of some length is too long for a session timeout to outlast it.
func shouldFailOver(f *scenario.Fleet, kind answer.Fault, length time.Duration) bool {
	if kind == answer.Network {
		return answer.IsOutage(length, f.Plan.Config.HeartbeatInterval)
	}
	return (kind == answer.Pause || kind == answer.SlowBatch && !SilentInStall(f)) && length >= answer.HangingPause
}

// Case returns the circumstances that decide the fixes for the subject's fault.
func (x Subject) Case() answer.Case {
	fault, worst := x.Fault, x.Fault.Worst()
	// No timeout would have kept a member whose process was shut down.
	removals := slices.DeleteFunc(slices.Clone(fault.Removals), func(r harm.Removal) bool { return r.Stranded })
	// A process that has exited needs the same fixes, whichever timeout removed its member first.
	silent := func(r harm.Removal) bool { return harm.BySession(r.Eviction) || !r.Alive && fault.Kind.Exits() }
	busy := func(r harm.Removal) bool { return !harm.BySession(r.Eviction) }
	c := answer.Case{
		Fault:          fault.Kind,
		SessionExpired: slices.ContainsFunc(removals, silent),
		PollExpired:    len(fault.Overruns) > 0 || slices.ContainsFunc(removals, busy),
		Blocking:       fault.Blocks(),
		Permanent:      len(removals) > 0 && fault.Blame().HealthyEvictions+len(fault.Failures) == 0 && !worst.Returned,
		GraceExpired:   worst.Overdue, Busy: worst.Busy,
		Returned:   worst.Returned,
		Refused:    slices.ContainsFunc(fault.Failures, func(f metrics.Failure) bool { return f.Err == wire.UnreleasedInstanceID }),
		During:     worst.During,
		Autoscaled: fault.Kind == answer.Scaling && worst.By != "",
	}
	if fault.Kind == answer.SlowCallback && worst.Verb == "" { // a scripted callback is nothing to wait for
		c.GraceExpired = slices.ContainsFunc(fault.Removals, func(r harm.Removal) bool { return r.Killed })
	}
	c.ScalesOnOwnLag = c.Autoscaled && x.ScaleUpWindow() > 0
	c.LowLagThreshold, c.Reverses = c.Autoscaled && x.LagThreshold() > 0, c.Autoscaled && x.longestDip() > 0
	c.OnlyWakes = c.Autoscaled && x.onlyWakes()
	c.ProbedInBatch = slices.ContainsFunc(fault.Occurrences, (*harm.Occurrence).ProbedInBatch)
	scriptedStop := worst.By == "" && (worst.Verb == string(scenario.Stop) || worst.Verb == string(scenario.Scale))
	c.FullStop = scriptedStop && worst.Deserted >= time.Minute && 2*worst.Deserted*time.Duration(x.Group.Partitions) > fault.Downtime
	c.Skips = x.SkipsNewRecords()
	onlyDelays := fault.Kind == answer.SlowBatch && !c.SessionExpired && !c.PollExpired
	c.ScalesBelowLoad = (c.Autoscaled || onlyDelays) && x.SteadyReplicas() > 0
	var stopped time.Duration // in partition-time, if the partitions are spread evenly
	for _, r := range fault.Triggered {
		for _, s := range r.Stopped {
			stopped += s.For * time.Duration(x.Group.Partitions) / time.Duration(len(r.Stopped)+1)
		}
	}
	c.StopsOthers = !fault.Routine && stopped > fault.Downtime/2
	if fault.Kind == answer.Coordinator {
		c.Graceful = worst.Verb == string(scenario.BrokerRestart) && x.Scenario != nil && !slices.ContainsFunc(x.Scenario.Events, killsBroker)
		c.NoSuccessor = x.Group.State == wire.Dead && worst.Verb == string(scenario.BrokerRestart) && !c.Graceful
		c.InRollout = x.movesInRollout()
		c.BriefMove = fault.Longest() < quick
		c.Restored = slices.ContainsFunc(removals, func(r harm.Removal) bool { return r.Of.Restored })
		neverBack := c.NoSuccessor && fault.Longest() == 0
		c.SlowLoad = x.Scenario != nil && !neverBack && 2*x.Scenario.Load.Quantile(Usual) >= fault.Longest()
	}
	if f := x.Fleet(); f != nil {
		c.NoInitialDelay = x.Scenario.Broker.InitialRebalanceDelay == 0 && !f.Plan.Config.ConsumerProtocol
		if f.Plan.Config.ConsumerProtocol && (fault.Kind == answer.Pause || fault.Kind == answer.Network) {
			c.Blocking = false // only the silent member's own partitions wait
		}
		// In a rollout with a readiness probe, no pod stops before its replacement polls.
		staggered := f.Pod != nil && f.Pod.Readiness > 0 && worst.Verb == string(scenario.Rollout) && x.Group.TimeIn[wire.Empty] < quick
		if staggered && !fault.Routine && stopped > 0 {
			c.StopsOthers = c.StopsOthers || x.Client().Cooperative != ""
		}
		// Outside Kubernetes, kill also stands for an exit without close(), unless the client stays a member when it closes.
		c.Killed = f.Pod != nil && worst.Verb == string(scenario.Kill) || x.lostNode() || fault.Kind == answer.Crash && LeaveKey(f) != ""
		connectionLost := fault.Kind == answer.Network || fault.Kind == answer.Coordinator
		c.GivesUpID = f.Plan.Client == "kafka-go" && connectionLost && c.SessionExpired && f.Plan.Config.SessionTimeout >= kafkaGoPatience
		c.Outage = shouldFailOver(f, fault.Kind, fault.Longest())
		exposure := Expose(x.Scenario, f, Usual)
		evictsHealthy := func(e metrics.Eviction) bool { return e.Healthy && harm.BySession(e) }
		c.ShortSession = f.Plan.Config.SessionTimeout <= exposure.leastSession(x.Scenario, f) || slices.ContainsFunc(x.Group.Evictions, evictsHealthy)
		known := x.Provenance()
		c.Rated, c.Guessed, c.Cause = known.Rated, known.Guessed, known.Cause
		c.BriefWait = fault.Kind == answer.Stall && c.Cause == answer.Dependency && !answer.IsServiceOutage(c.Cause, fault.Longest())
		c.SlowDetection = fault.Kind == answer.Crash && f.Plan.Config.SessionTimeout > 2*answer.DefaultSession
		c.ConsumerProtocol = f.Plan.Config.ConsumerProtocol
		rollback := Rollback(x.Scenario, x.Group.Name)
		c.RolledBack = c.ConsumerProtocol && rollback != nil && rollback.At > worst.At.SinceStart()
		c.HoldsPlace = c.SlowDetection && f.Static && !c.SessionExpired && worst.Away() > 2*answer.DefaultSession
		onlyProcess := len(x.Group.Joins) <= f.Plan.Consumers()
		c.Alone = fault.Kind == answer.Crash && onlyProcess && c.SessionExpired && x.Group.TimeIn[wire.Empty] >= harm.Noticeable
		c.FixedBatches = f.Plan.PerRecord.Quantile(Extreme) == 0
		gaveUp := slices.ContainsFunc(fault.Errors, func(e metrics.Failure) bool { return e.Exception == "KafkaJSNumberOfRetriesExceeded" })
		c.OutOfRetries = gaveUp && fault.Kind == answer.Coordinator && !c.NoSuccessor && fault.Longest() < f.Plan.Config.SessionTimeout &&
			!BrokerStaysDown(x.Scenario, f.Plan.Config.SessionTimeout)
		failsLater := c.ProbedInBatch || probeCheck(f, answer.SlowBatch).Restarts(exposure.Repeated)
		c.ProbedInBoot = fault.Kind == answer.LivenessProbe && worst.During == "" && probedInBoot(f) && !failsLater
		costlyChange := fault.Kind.Planned() && fault.Kind != answer.Startup && !fault.Routine
		c.InCallbacks = costlyChange && CallbackTime(f) > 2*quick && 2*fault.InCallbacks > fault.Downtime
		c.Staggered = f.Pod != nil && f.Pod.Readiness > 0 && worst.Verb == string(scenario.Rollout) && !x.Scenario.IsDeployment(f)
		c.SilentHandler = SilentInStall(f)
		c.Unwatched = f.Plan.Client == "kafka-go" && !f.Plan.Config.WatchPartitionChanges
		c.TwoPolls = assignors.Cooperative(f.Plan.Config.Assignors) && rejoinsLate(f)
		c.SlowHeartbeat = !f.Plan.Config.ConsumerProtocol && f.Plan.Config.HeartbeatInterval > answer.DefaultHeartbeat
		c.FewHeartbeats = (fault.Kind == answer.Pause || fault.Kind == answer.Network) && hasFewHeartbeats(f, fault.Longest()) ||
			fault.Kind == answer.ShortTimeout && hasFewHeartbeats(f, 0)
		c.HasMargin = answer.WithMargin(fault.Longest())+usualHeartbeat(f) < f.Plan.Config.SessionTimeout
		longStall := fault.Kind == answer.Stall && fault.Longest() > 2*kafka.DefaultPollInterval
		c.LongPoll = longStall && !c.Rated && f.Plan.Config.MaxPollInterval > fault.Longest()
		c.Static, c.RandomID, c.StaysOnClose = f.Static, f.RandomInstanceID, LeaveKey(f) != ""
		c.Stateful = f.Plan.Config.Streams.RestoreTime >= max(harm.Noticeable, worst.Away())
		c.NewID = f.Static && x.returnsWithNewID()
		c.Renamed = c.RandomID || c.NewID || f.Static && !f.SharedInstanceID && x.Scenario.IsDeployment(f)
		// More time to close gains nothing if the member keeps its place anyway.
		keepsPlace := c.Renamed || c.Static && !f.Plan.Config.ConsumerProtocol
		c.GraceExpired = c.GraceExpired && !keepsPlace
		c.Renamed = c.Renamed && fault.Kind != answer.Scaling // no pod replaces one that is scaled away
	}
	return c
}

// CallbackTime returns how long a member's callbacks take in one rebalance.
func CallbackTime(f *scenario.Fleet) time.Duration {
	revoke, assign := Callbacks(&f.Plan)
	return revoke.Quantile(Usual) + assign.Quantile(Usual)
}

// usualHeartbeat returns a heartbeat interval that leaves a fleet's session room for an interruption.
func usualHeartbeat(f *scenario.Fleet) time.Duration {
	return min(answer.DefaultHeartbeat, f.Plan.Config.SessionTimeout/3).Truncate(time.Second)
}

// hasFewHeartbeats reports whether a fleet's session would outlast an interruption, but for its long heartbeat interval.
func hasFewHeartbeats(f *scenario.Fleet, interruption time.Duration) bool {
	c := &f.Plan.Config
	fits := usualHeartbeat(f) > 0 && interruption+usualHeartbeat(f) < c.SessionTimeout
	return !c.ConsumerProtocol && 3*c.HeartbeatInterval > c.SessionTimeout && interruption+2*c.HeartbeatInterval > c.SessionTimeout && fits
}

// rejoinsLate reports whether a busy member of the fleet would need two polls to rejoin under a cooperative assignor.
// Since Kafka 3.2, the first one only starts the automatic commit.
func rejoinsLate(f *scenario.Fleet) bool {
	c := &f.Plan.Config
	return c.AutoCommit && !c.ConsumerProtocol && slices.Contains([]string{"java", "java-3.9", "spring"}, f.Plan.Client)
}

// cooperate switches every fleet at once, because a group's members need a common assignor.
func cooperate(s *scenario.Scenario, fleets []*scenario.Fleet) (changes []scenario.Change) {
	for _, f := range fleets {
		if !CanCooperate(f) || Migrated(s, f) != nil || changesAssignor(s, f) {
			return nil
		}
		if !assignors.Cooperative(f.Plan.Config.Assignors) {
			changes = append(changes, scenario.Change{Key: Path(f, AssignorKey), Value: Cooperative})
		}
	}
	return changes
}
