package java

import (
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/tasks"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// worker is the herder of a distributed Connect worker. A topic stands for a connector, a partition for a task.
// Kafka: DistributedHerder, WorkerCoordinator.
type worker struct {
	*java
	assignor   tasks.ConnectAssignor
	assignment tasks.ConnectAssignment
	completed  wire.Generation
	rejoinAt   clock.Time // the end of the scheduled rebalance delay
	giveUpAt   clock.Time // when the search for a coordinator stops the tasks
	leaveAt    clock.Time // of a worker that shuts down
}

func startWorker(c core.Client) core.Process {
	w := &worker{java: newJava(c), rejoinAt: clock.Never, giveUpAt: clock.Never}
	w.assignor.MaxDelay = c.Plan.Config.ScheduledRebalanceDelay
	w.worker, w.protocol, w.Cooperative = w, w, true
	return w
}

// workerSubscription has no generation, so a follower that rejoins with the same assignment starts no rebalance.
func workerSubscription(p *core.Client, _ string) (assignors.Subscription, int16) {
	return assignors.Subscription{Topics: p.Subscription.Topics, Owned: p.Assigned}, 1
}

// Calm holds until the scheduled rebalance.
func (w *worker) Calm() (core.Calm, bool) {
	calm, ok := w.java.Calm()
	calm.Until = w.rejoinAt
	return calm, ok
}

func (w *worker) subscribe() []byte { return tasks.Encode(w.assignment) }

func (w *worker) assign(members []assignors.Member) ([][]wire.TopicPartition, [][]byte) {
	return w.assignor.Assign(w.Now, members, w.Metadata.Topics, w.completed, w.Generation)
}

func (w *worker) assigned(userData []byte, added []wire.TopicPartition) []wire.TopicPartition {
	before := w.assignment.Connectors
	w.assignment, w.completed = tasks.Decode(userData, tasks.ConnectAssignment{}), w.join.Generation
	w.rejoinAt = clock.Never
	if d := w.assignment.Delay; d > 0 {
		w.rejoinAt = w.Now.Add(d)
	}
	revoked := w.assignment.Revoked || len(core.Without(before, w.assignment.Connectors)) > 0
	if w.assignment.Revoked = false; revoked && !w.rejoinNeeded {
		w.requestRejoin(rejoinsAfterRevoking)
	}
	return added
}

// tick acts on the worker's two timers. It reports false while tasks are being stopped.
func (w *worker) tick() bool {
	if w.Now >= w.rejoinAt {
		if w.rejoinAt = clock.Never; !w.Aware() {
			w.requestRejoin(trace.ScheduledRebalance)
		}
	}
	if w.Aware() || !w.coordinatorUnknown() {
		w.giveUpAt = clock.Never
		return true
	}
	if w.giveUpAt = min(w.giveUpAt, w.Now.Add(w.Plan.Config.HeartbeatInterval)); w.Now < w.giveUpAt {
		return true
	}
	w.giveUpAt, w.assignment = clock.Never, tasks.ConnectAssignment{}
	w.requestRejoin(trace.CoordinatorUnreachable)
	return w.giveUp(w.Assigned)
}

// stopServicesCost is the recorded time from stopping the tasks to LeaveGroup. The worker first closes its readers of
// three internal topics, and each waits for its fetch.
const stopServicesCost = 1300 * time.Millisecond

// servicesStopped reports false while the worker waits for that.
func (w *worker) servicesStopped() bool {
	if w.leaveAt == 0 {
		w.leaveAt = w.Now.Add(stopServicesCost)
	}
	if w.Now < w.leaveAt {
		w.wait(core.WaitClose, w.leaveAt)
	}
	return w.Now >= w.leaveAt
}
