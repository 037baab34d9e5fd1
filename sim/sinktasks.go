package sim

import (
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// sinkTask is one task of a sink connector on one worker. A task runs twice while an evicted worker still has it, so
// each pair is an actor of its own: "sink-3.2" is task 3 on the second worker.
type sinkTask struct {
	member string // "sink-3"
	wanted bool   // the worker holds the task
}

func (a *actor) dropTask() {
	if a.task != nil {
		a.task.wanted = false
	}
}

// moveTasks starts or stops the consumers of the tasks that a worker has gained or given up.
func (w *world) moveTasks(e *trace.Event) {
	for _, f := range w.fleets {
		if f.TasksOf == "" {
			continue
		}
		worker := w.byName[e.Who]
		if worker.plan.Framework() != consumers.KafkaConnect {
			return
		}
		for _, tp := range e.Partitions {
			if tp.Topic != f.TasksOf {
				continue
			}
			member := f.Member(int(tp.Partition) + 1)
			t := w.thread(worker, f, scenario.ThreadName(member, w.workerNumber(worker)))
			t.task = &sinkTask{member: member, wanted: e.Kind == trace.PartitionsAssigned}
			w.queue.Schedule(w.now(), event{kind: taskMoved, to: t})
		}
	}
}

// workerNumber numbers the workers from 1, interleaving fleets so that a number does not change when one grows.
func (w *world) workerNumber(worker *actor) int {
	fleets, position, member := 0, 0, 0
	for _, f := range w.fleets {
		if f != worker.fleet && f.Plan.Framework() != consumers.KafkaConnect {
			continue
		}
		fleets++
		for i, a := range f.members {
			if a == worker {
				position, member = fleets, i
			}
		}
	}
	return member*fleets + position
}

// syncTask starts or stops the consumer of a task, as its worker's assignment requires.
func (w *world) syncTask(t *actor) {
	switch {
	case !t.task.wanted:
		w.settle(t)
		w.stopConsumers(t, consumers.CloseOptions{})
	case t.process == nil && t.host.process != nil && !t.host.draining:
		t.plan = t.fleet.plan
		w.startConsumer(t)
		w.wake(t)
	}
}
