package tasks

import (
	"cmp"
	"slices"
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/wire"
)

// ConnectAssignment is what the leader tells a worker besides its tasks. The worker repeats it when it rejoins.
type ConnectAssignment struct {
	Connectors []wire.TopicPartition // with partition -1
	Delay      time.Duration         // until the scheduled rebalance; 0: there is none

	// Revoked says that the leader revoked lost jobs that it had just given to this worker. The worker rejoins as after
	// any revocation. Kafka: DistributedHerder.handleRebalanceCompleted.
	Revoked bool `json:",omitempty"`
}

// ConnectAssignor is one worker's assignor. Its memory is not handed over, so a new leader knows of no lost tasks and
// assigns them at once. Kafka: IncrementalCooperativeAssignor.
type ConnectAssignor struct {
	MaxDelay time.Duration // scheduled.rebalance.max.delay.ms

	generation        wire.Generation
	members           []wire.MemberID
	previous, revoked set
	candidates        []wire.MemberID // workers that joined empty during the delay
	scheduled         clock.Time
	delay             time.Duration
	justRevoked       bool
	backoff           time.Duration // between consecutive rebalances that revoke
}

// jobs are connectors and tasks, which are balanced separately.
type jobs [2][]task

const connectorJobs, taskJobs = 0, 1

func (j *jobs) add(t task) {
	kind := taskJobs
	if t.Partition < 0 {
		kind = connectorJobs
	}
	j[kind] = append(j[kind], t)
}

func (j *jobs) all() []task { return slices.Concat(j[:]...) }

type worker struct {
	id wire.MemberID
	jobs
	revoked []task // to balance the load
}

// Assign returns the tasks and the user data of each member. completed is the last generation that the leader synced.
func (a *ConnectAssignor) Assign(
	now clock.Time, members []assignors.Member, topics map[string]assignors.Topic, completed, generation wire.Generation,
) ([][]wire.TopicPartition, [][]byte) {
	var wanted, lost, unassigned jobs
	for _, t := range configured(members, topics) {
		if wanted.add(t); t.Partition == 0 {
			wanted.add(task{Topic: t.Topic, Partition: -1})
		}
	}
	if a.generation != completed {
		a.previous = nil
	}
	workers, running := a.survey(members, topics)
	for _, t := range wanted.all() {
		switch {
		case running[t] > 0:
		case a.previous[t]:
			lost.add(t)
		default:
			unassigned.add(t)
		}
	}
	if a.handleLost(now, lost, workers) {
		for _, t := range lost.all() {
			unassigned.add(t)
		}
	}
	a.rebalance(now, wanted, workers)
	for kind, list := range unassigned {
		for _, t := range list {
			slices.MinFunc(workers, func(x, y *worker) int {
				return cmp.Or(len(x.jobs[kind])-len(y.jobs[kind]), cmp.Compare(x.id, y.id))
			}).add(t)
		}
	}
	a.generation, a.members, a.previous = generation, nil, set{}
	for _, t := range wanted.all() {
		a.previous[t] = !a.revoked[t]
	}
	partitions, data := make([][]task, len(workers)), make([][]byte, len(workers))
	for i, w := range workers {
		a.members = append(a.members, w.id)
		partitions[i] = slices.SortedFunc(slices.Values(w.jobs[taskJobs]), Compare)
		neverRan := len(w.revoked) > 0 && !slices.ContainsFunc(w.revoked, func(t task) bool { return running[t] > 0 })
		data[i] = Encode(ConnectAssignment{Connectors: w.jobs[connectorJobs], Delay: a.delay, Revoked: neverRan})
	}
	return partitions, data
}

// survey returns what the workers may keep, and on how many each job runs. Deleted and duplicated jobs are revoked.
func (a *ConnectAssignor) survey(members []assignors.Member, topics map[string]assignors.Topic) ([]*worker, map[task]int) {
	running, owned := map[task]int{}, make([][]task, len(members))
	for i, m := range members {
		owned[i] = slices.Concat(Decode(m.UserData, ConnectAssignment{}).Connectors, m.Owned)
		for _, t := range owned[i] {
			if running[t]++; a.revoked[t] {
				a.previous = nil // the last assignment did not reach this worker
			}
		}
	}
	a.revoked = set{}
	workers := make([]*worker, len(members))
	for i, m := range members {
		workers[i] = &worker{id: m.ID}
		for _, t := range owned[i] {
			if running[t] > 1 || max(0, int(t.Partition)) >= topics[t.Topic].Partitions {
				a.revoked[t] = true
			} else {
				workers[i].add(t)
			}
		}
	}
	return workers, running
}

func among(workers []*worker, ids []wire.MemberID) []*worker {
	return slices.DeleteFunc(slices.Clone(workers), func(w *worker) bool { return !slices.Contains(ids, w.id) })
}

// handleLost starts, continues or ends the delay. It reports whether the lost jobs go to the least loaded workers now.
func (a *ConnectAssignor) handleLost(now clock.Time, lost jobs, workers []*worker) bool {
	switch {
	case len(lost.all()) == 0 && !a.justRevoked:
		a.candidates, a.scheduled, a.delay = nil, 0, 0
		return false
	case a.MaxDelay == 0 || a.scheduled == 0 && len(among(workers, a.members)) == len(a.members):
		return true
	case a.scheduled > 0 && now >= a.scheduled:
		returned := among(workers, a.candidates)
		a.candidates, a.scheduled, a.delay, a.justRevoked = nil, 0, 0, false
		if len(returned) == 0 {
			return true
		}
		for _, list := range lost {
			for i, t := range list {
				returned[i%len(returned)].add(t)
			}
		}
		return false
	}
	for _, w := range workers {
		if len(w.all()) == 0 {
			a.candidates = append(a.candidates, w.id)
		}
	}
	if a.scheduled == 0 {
		a.scheduled = now.Add(a.MaxDelay)
	}
	a.delay = a.scheduled.Sub(now)
	return false
}

// backoffFactor is by how much the wait between consecutive revocations grows, from 1 ms.
const backoffFactor = 40

// rebalance revokes what workers run beyond their share, unless a delay is in force.
func (a *ConnectAssignor) rebalance(now clock.Time, wanted jobs, workers []*worker) {
	if a.delay > 0 {
		a.justRevoked = false
		return
	}
	var excess []task
	for kind, list := range wanted {
		share, extra := len(list)/len(workers), len(list)%len(workers)
		for _, w := range workers {
			over := max(0, len(w.jobs[kind])-share)
			if over > 0 && extra > 0 {
				over, extra = over-1, extra-1
			}
			excess = append(excess, w.jobs[kind][:over]...)
		}
	}
	switch {
	case len(excess) == 0:
		if a.justRevoked {
			a.justRevoked, a.backoff = false, 0
		}
	case a.justRevoked && a.MaxDelay > 0:
		a.backoff = min(max(a.backoff, time.Millisecond)*backoffFactor, a.MaxDelay)
		a.delay, a.scheduled = a.backoff, now.Add(a.backoff)
	default:
		a.justRevoked = true
		for _, t := range excess {
			a.revoked[t] = true
		}
		for _, w := range workers {
			w.revoked = slices.DeleteFunc(w.all(), func(t task) bool { return !a.revoked[t] })
			for kind := range w.jobs {
				w.jobs[kind] = slices.DeleteFunc(w.jobs[kind], func(t task) bool { return a.revoked[t] })
			}
		}
	}
}
