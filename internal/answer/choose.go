package answer

import "slices"

// Case is a fault with the circumstances that decide its fixes. The zero value of a field means no, or unknown.
type Case struct {
	Fault Fault
	Cause string // a key of Causes, if the scenario gives one

	SessionExpired   bool // the session timeout removed a member
	PollExpired      bool // the poll or rebalance timeout removed a member
	Blocking         bool // a rebalance waited for the member
	BriefWait        bool // the member waited for another service, but that was no outage
	Returned         bool // a process that exited started again
	Killed           bool // it had no chance to close
	Rated            bool // the scenario gives it a daily rate, so it is part of normal operation
	Guessed          bool // the scenario only assumes its length, or that it happens
	Graceful         bool // the brokers that restarted shut down cleanly
	SlowLoad         bool // loading the group took much of the time without a coordinator
	Permanent        bool // no removed member ever resumed
	Outage           bool // see IsOutage and HangingPause
	Static           bool // the members have instance IDs
	Renamed          bool // a replacement gets another instance ID, as in a Deployment
	RandomID         bool // so does each restarted process, because it generates the ID
	NewID            bool // an event starts a process with another instance ID
	StaysOnClose     bool // the client sends no LeaveGroup when it closes
	Stateful         bool // restoring a task elsewhere takes longer than waiting for its restart
	Refused          bool // a restarted process failed because its old member still had the instance ID
	RolledBack       bool // the fault occurred under the consumer protocol, which the group has left since
	ConsumerProtocol bool // so the instance ID of a crashed member stays in use until its session expires
	GivesUpID        bool // the client drops its member ID when it cannot reconnect, so no longer session helps
	ShortSession     bool // the session timeout is too short to lower
	SlowDetection    bool // a crashed member counts for over twice the default session timeout
	Unwatched        bool // the client never looks for new partitions, unless it is told to
	Skips            bool // the consumers start at the end of new partitions
	SilentHandler    bool // the client sends no heartbeats during its handler, unless the handler asks for them
	FixedBatches     bool // a batch takes the same time whatever its records
	Alone            bool // the group has one process, and it was away for longer than its session
	FullStop         bool // events stopped all consumers, and most of the downtime passed before one started again
	NoSuccessor      bool // no broker had taken over from the coordinator by the end
	NoInitialDelay   bool
	TwoPolls         bool  // a member rejoins only in its second poll
	GraceExpired     bool  // the kubelet killed a process that was closing
	Busy             Fault // what that process was doing
	During           Fault // what made a liveness probe fail
	SlowHeartbeat    bool  // members learn of a rebalance later than by default
	FewHeartbeats    bool  // the session expired only because the last heartbeat was long ago
	HasMargin        bool  // with more heartbeats, the session would also outlast a somewhat longer interruption
	LongPoll         bool  // the poll interval tolerates a stall that the default would end
	BriefMove        bool  // the next coordinator took over at once
	Restored         bool  // it loaded a member that had just left
	OutOfRetries     bool  // kafkajs gave up its membership before a new coordinator took over
	InRollout        bool  // the coordinator moved during a deployment
	ProbedInBatch    bool  // a liveness probe failed during an ordinary batch
	ProbedInBoot     bool  // it failed before the process had booted, and ordinary batches pass it
	HoldsPlace       bool  // a crashed static member kept its partitions for longer than the default session timeout
	ScalesOnOwnLag   bool  // the lag from the callbacks of one rebalance makes the autoscaler add consumers
	LowLagThreshold  bool  // the records between two commits alone make the autoscaler add consumers
	Autoscaled       bool
	Reverses         bool // the autoscaler added consumers soon after it had removed some
	OnlyWakes        bool // it added a consumer only to a group that it had scaled to zero
	ScalesBelowLoad  bool // the autoscaler's minimum cannot carry the steady load
	Staggered        bool // a StatefulSet replaces one pod at a time, and waits until it is ready
	InCallbacks      bool // most of its downtime passed in callbacks, of which none is long enough to be a fault
	StopsOthers      bool // it was costly because its rebalances took the partitions of running members away
}

// Fixes returns the fixes for a case, the best first. Describe drops those that the client does not allow.
func (c Case) Fixes() []FixID { return c.forCause(c.faultFixes()) }

func (c Case) faultFixes() []FixID {
	var ids []FixID
	add := func(applies bool, more ...FixID) {
		if applies {
			ids = append(ids, more...)
		}
	}
	if c.GraceExpired && c.Fault.Planned() && !c.StaysOnClose { // without a LeaveGroup, more time gains nothing
		add(c.Busy == SlowCallback, ShortenCallback)
		add(c.Busy == SlowBatch, FewerRecords)
		add(true, RaiseGrace)
		add(c.Busy == SlowBatch, ShortenBatches)
		return ids
	}
	add(c.Guessed && !c.SlowDetection, MeasureFault)
	switch c.Fault {
	case Crash:
		if c.Alone { // no setting ends that outage
			add(true, SecondConsumer, FindCrash)
			break
		}
		add(c.Returned && !c.Static && !c.Killed && !c.Rated, CloseOnExit)
		add(c.Returned && c.RandomID, NamedInstance)
		add(!c.Guessed || c.SlowDetection && !c.SessionExpired, FindCrash)
		add(c.Returned && c.Static && c.SessionExpired && !c.ConsumerProtocol && !c.RandomID, RestartSooner)
		add(c.Refused, Dynamic)
		add((c.SessionExpired || c.HoldsPlace) && !c.ShortSession, LowerSession)
	case CrashLoop:
		add(true, StopCrashLoop, FindCrash)
	case LivenessProbe:
		add(c.During == Stall, RemoveStall)
		add(c.During == SlowCallback, ShortenCallback)
		add(c.ProbedInBatch && !c.FixedBatches, FewerRecords) // such a batch also delays rebalances and shutdowns
		add(c.ProbedInBoot, DelayProbe)
		add(!c.ProbedInBoot, TolerantProbe)
		add(c.During == Pause, RemovePause)
		add(c.GraceExpired, RaiseGrace)
	case Pause, Network, Coordinator:
		heartbeatsSuffice := c.FewHeartbeats && c.HasMargin
		add(c.SessionExpired && c.OutOfRetries, RaiseRetries)
		add(c.SessionExpired && c.FewHeartbeats, MoreHeartbeats)
		add(c.Graceful && c.BriefMove && c.Restored || c.InRollout, RestartApart)
		add(!c.BriefMove && c.SlowLoad, CompactOffsets)
		add(c.NoSuccessor || c.Graceful && !c.BriefMove && !c.SlowLoad, KeepReplica)
		add(!c.NoSuccessor && !c.Graceful && !c.Guessed, map[Fault]FixID{Pause: RemovePause, Network: RepairNetwork, Coordinator: GentleBrokers}[c.Fault])
		// While a rebalance waits for the member, a longer timeout makes the whole group wait longer.
		add(c.SessionExpired && !c.Blocking && !c.Permanent && !c.Outage && !heartbeatsSuffice && !c.GivesUpID, RaiseSession)
		add(c.SessionExpired && c.Permanent && !c.ShortSession, LowerSession)
		add(c.Blocking && c.Fault != Coordinator, Cooperative)
	case Stall, SlowBatch, SlowCallback, ListenerError:
		slowWork := c.isSlowWork()
		add(slowWork, RaisePoll)
		silent := c.Fault == Stall && c.SessionExpired && c.SilentHandler
		add(silent && c.Rated, CallHeartbeat)
		add(c.Fault == Stall && !c.Guessed, RemoveStall)
		add(silent && !c.Rated, CallHeartbeat)
		add(c.Fault == SlowBatch && !c.FixedBatches, FewerRecords)
		add(c.Fault == SlowBatch, ShortenBatches)
		add(c.Fault == SlowBatch && c.FixedBatches, FewerRecords)    // it may help in production, but cannot in the scenario
		add(c.Fault == SlowBatch && c.ScalesBelowLoad, RaiseMinimum) // the backlog of each low phase fills the batches
		add(c.Fault == SlowCallback, ShortenCallback)
		add(c.Fault == SlowCallback && c.GraceExpired && !c.StaysOnClose, RaiseGrace)
		add(c.Fault == ListenerError, ShortBackOff, FixListener)
		// A timeout has to fit regular work, even if the group then waits for it.
		raise := !c.Permanent && (c.Fault != Stall || !c.Blocking)
		sessionFirst := c.SilentHandler || !c.PollExpired // otherwise the session expires only as a result
		add(c.SessionExpired && raise && sessionFirst && !c.Outage, RaiseSession)
		add(c.PollExpired && raise && !slowWork, RaisePoll)
		add(c.SessionExpired && raise && !sessionFirst && !c.Outage, RaiseSession)
		add(c.PollExpired && c.Permanent || c.LongPoll, LowerPoll)
		add(c.Fault == SlowBatch && c.TwoPolls, ManualCommit)
		add(c.Blocking, Cooperative)
	case Deployment, Scaling:
		if c.FullStop {
			add(true, KeepRunning)
			break
		}
		if c.OnlyWakes {
			add(true, KeepOnePod)
			break
		}
		onlyStaleMembers := c.Static && c.SessionExpired && !c.Reverses
		add(c.LowLagThreshold, RaiseLagThreshold)
		add(c.ScalesBelowLoad, RaiseMinimum)
		add(c.ScalesOnOwnLag, DelayScaleUp)
		add(c.Autoscaled && !onlyStaleMembers, Stabilize)
		add(c.SlowHeartbeat && !c.SessionExpired, LowerHeartbeat)
		add(c.Renamed && (c.RandomID || c.NewID), NamedInstance)
		add(c.Static && c.Renamed && !c.RandomID && !c.NewID, StableInstance)
		add(c.Static && c.SessionExpired && c.Returned && !c.Renamed, RestartSooner, RaiseSession)
		add(c.Static && c.SessionExpired && !c.Returned && !c.Renamed && !c.Autoscaled, RemoveMember)
		add(c.Static && !c.InCallbacks, Dynamic)
		leavesStale := !c.Static && c.SessionExpired
		returns := leavesStale && c.Fault == Deployment // after a scale-down, no process takes the instance ID again
		add(returns && c.Stateful, Static)
		add(leavesStale && c.StaysOnClose, LeaveOnClose)
		add(returns && !c.Stateful, Static)
		add(leavesStale && !c.StaysOnClose, LowerSession)
		add(!c.Static && !c.SessionExpired && c.Fault == Deployment && !c.StopsOthers && !c.InCallbacks && !c.Staggered, StaggerRollout)
		add(!c.Static && !c.SessionExpired && c.Fault == Deployment && c.StopsOthers, Cooperative)
		add(c.InCallbacks, ShortenCallback)
		add(!c.SessionExpired && c.Fault == Scaling && !c.Autoscaled, ScaleInSteps)
		add(!c.SessionExpired && !c.Static && c.Fault == Scaling, Cooperative)
	case Startup:
		add(c.NoInitialDelay, RaiseInitialDelay)
		add(true, StartTogether)
		add(c.Blocking, LowerInitialDelay)
	case ShortTimeout:
		add(c.PollExpired, OutlastHeartbeat)
		add(c.SessionExpired && c.FewHeartbeats, MoreHeartbeats)
		add(c.SessionExpired, RaiseSession)
		add(!c.SessionExpired, LowerHeartbeat)
	case TopicChange:
		add(c.Skips, ReadEarliest)
		add(c.Unwatched, WatchPartitions)
		add(!c.Unwatched, RefreshMetadata)
	default:
		id, known := map[Fault]FixID{
			SlowAssignor: FastAssignor, OffsetsWrites: RepairOffsets, DuplicateID: UniqueInstance, UnusedID: UseMemberID,
			ForcedRebalance: StopForcing, ClientError: FixError, Overload: AddConsumers, DiscardedJoin: AwaitJoin,
		}[c.Fault]
		add(known, id)
	}
	return ids
}

// isSlowWork reports whether a stall that outlasts the poll interval is part of normal operation, and not a hang.
func (c Case) isSlowWork() bool {
	return c.Fault == Stall && c.Rated && c.PollExpired && !c.Permanent && !c.Blocking
}

// Candidates returns the fixes worth simulating: those of Fixes, then those that operators often try for the fault.
func (c Case) Candidates() []FixID { return c.forCause(c.faultCandidates()) }

func (c Case) faultCandidates() []FixID {
	ids := append([]FixID{UndoChange}, c.faultFixes()...)
	if c.Refused {
		ids = append(ids, Dynamic)
	}
	switch c.Fault {
	case Crash, CrashLoop, LivenessProbe:
		if c.Alone {
			return ids
		}
		if !c.Rated {
			ids = append(ids, CloseOnExit)
		}
		if slices.Contains(ids, RestartSooner) { // a static member keeps its partitions if its session outlasts the restart
			ids = append(ids, RaiseSession)
		}
		return append(ids, PersistState, Standbys, LowerTasksDelay, Static, LowerSession, Cooperative)
	case Deployment, Scaling:
		return append(ids, ImmediateStop, FewerRecords, PersistState, Standbys, LowerTasksDelay, Static, LowerSession, Cooperative)
	case Pause, Network, Coordinator:
		return append(ids, RaiseSession, RaisePoll, LowerSession, LowerRequest, LowerTasksDelay)
	case Stall, SlowBatch, SlowCallback, ListenerError:
		if c.Fault == Stall && c.Blocking && !c.FixedBatches { // its backlog fills the batches for which the group then waits
			ids = append(ids, FewerRecords)
		}
		if c.isSlowWork() {
			return append(ids, RaiseSession, Cooperative)
		}
		return append(ids, RaiseSession, RaisePoll, LowerPoll, LowerTasksDelay, Cooperative)
	case SlowAssignor:
		return append(ids, RaiseSession, LowerSession, Cooperative)
	case UnusedID:
		return append(ids, LowerSession, Cooperative)
	case ForcedRebalance, TopicChange:
		return append(ids, Cooperative)
	}
	return ids
}

// ForDeletedTopic returns the fix for a Java consumer that keeps retrying a commit for a deleted topic. That happens with a
// pattern under the consumer protocol, and with a topic name under the classic one.
func ForDeletedTopic(consumerProtocol bool) FixID {
	if consumerProtocol {
		return SubscribeByName
	}
	return UnsubscribeFirst
}
