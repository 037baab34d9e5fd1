package java

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// streams is one stream thread. Kafka: StreamThread.runLoop.
type streams struct {
	*java
	config *core.StreamsConfig

	fresh       bool // poll() has just returned
	overdue     bool // half of max.poll.interval.ms has passed since then
	commitAt    clock.Time
	stopping    bool
	rebalancing bool       // from JoinGroup to the assignment
	followUp    clock.Time // when the thread starts the next rebalance; 0: at once
	joins       int

	dir       *core.StateDir
	open      []wire.TopicPartition // active and standby tasks with a store
	restoring []wire.TopicPartition // active tasks that cannot be processed yet
	updatedAt clock.Time            // up to when restoration is accounted for
	restoreAt clock.Time            // when the next active task is restored
}

func startStreams(c core.Client) core.Process {
	s := &streams{java: newJava(c), config: &c.Plan.Config.Streams, dir: c.Env.StateDir, followUp: clock.Never, restoreAt: clock.Never}
	if s.dir == nil {
		s.dir = &core.StateDir{Changelogs: &core.Changelogs{}, Stores: map[wire.TopicPartition]*core.Store{}}
	}
	s.loop, s.protocol, s.Cooperative, s.batch.rounds = s, s, true, 1
	return s
}

// Stop is KafkaStreams.close(). The thread finishes its batch and any rebalance first.
func (s *streams) Stop(o core.CloseOptions) {
	if o.Operation == core.LeaveByDefault && s.config.LeaveGroup {
		o.Operation = core.LeaveGroup
	}
	s.stopping, s.Asked.Closing = true, o
	if k := s.poll.wait.Kind; k == core.WaitBoot || k == core.WaitSubscription || s.Subscription.None() {
		s.java.Stop(o)
	}
}

// Calm holds until the next probing rebalance or restored task.
func (s *streams) Calm() (core.Calm, bool) {
	calm, ok := s.java.Calm()
	calm.Until = min(s.followUp, s.restoreAt)
	return calm, ok && !s.stopping && calm.Until > s.Now
}

func (s *streams) stepped() {
	if timeout := s.Asked.Closing.Timeout; s.stopping && timeout != nil && !s.closing() {
		s.exitAt = min(s.exitAt, s.Now.Add(*timeout))
	}
}

func (s *streams) quietUntil() clock.Time {
	if s.stopping || s.overdue || s.batch.records > 0 {
		return 0
	}
	return min(s.commitAt, s.followUp, s.restoreAt)
}

func (s *streams) skipped(time.Duration) {}

func (s *streams) received(n int) {
	s.fresh, s.overdue = !s.stopping, false
	switch {
	case s.stopping:
		n = 0
	case s.batch.records > 0:
		n = s.Fetchable(s.batch.records + n)
	}
	s.batch.records = n
}

func (s *streams) work() bool {
	if s.Now >= s.restoreAt {
		s.resumeRestored()
	}
	for {
		if !s.fresh && s.commit() {
			return true
		}
		if !s.fresh && (s.batch.records == 0 || s.overdue) {
			break
		}
		if s.processBuffered() {
			return true
		}
	}
	switch {
	case s.rebalancing && !s.Subscription.None():
	case s.stopping:
		s.restore()
		s.Asked.Stop = true
	case s.followUp == 0:
		s.followUp = clock.Never
		s.requestRejoin(trace.TaskHandover)
	case s.Now >= s.followUp:
		s.followUp = clock.Never
		s.requestRejoin(trace.ProbingRebalance)
	}
	return false
}

// commit commits if commit.interval.ms has passed. It reports whether the thread waits for that.
func (s *streams) commit() bool {
	if s.Now < s.commitAt || s.rebalancing || !s.Loaded() {
		return false
	}
	s.commitAt = s.Now.Add(max(s.config.CommitInterval, time.Millisecond))
	switch {
	case !s.Uncommitted():
		return false
	case s.State != core.Stable: // TaskMigratedException
		s.batch.records = 0
		return false
	}
	s.commitSync()
	return true
}

// processBuffered processes records in rounds until a commit or a poll is due, and reports whether that takes time.
// The thread looks at the clock only between rounds, and rounds grow while they are fast.
// Kafka: StreamThread.runOnceWithoutProcessingThreads.
func (s *streams) processBuffered() bool {
	var d time.Duration
	if s.fresh {
		d, s.fresh = s.Takes(0), false
	}
	b, before := &s.batch, s.batch.records
	for b.records > 0 {
		n := b.records
		if int64(n) > b.rounds {
			n = int(min(int64(n), b.rounds*s.bufferedTasks()))
		}
		s.process(n)
		d += s.RecordsTake(n)
		end := s.Now.Add(d)
		s.overdue = end.Sub(b.polledAt) > s.Plan.Config.MaxPollInterval/2
		if s.overdue || end >= s.commitAt && !s.rebalancing {
			b.rounds = max(1, b.rounds/2)
			break
		}
		b.rounds++
	}
	if d > 0 {
		s.wait(core.WaitProcessing, s.Now.Add(d))
		s.RecordProcessing(before-b.records, d)
	}
	return d > 0
}

// bufferedTasks returns how many tasks the buffered records belong to.
func (s *streams) bufferedTasks() int64 {
	tasks, rest := int64(0), int64(s.batch.records)
	for i := 0; i < len(s.Assigned) && rest > 0; i++ {
		if n := s.Left((s.Positions.Load.Turn + i) % len(s.Assigned)); n > 0 {
			tasks, rest = tasks+1, rest-n
		}
	}
	return max(1, tasks)
}
