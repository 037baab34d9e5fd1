package tasks

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/wire"
)

// StreamsSubscription is what a stream thread tells the leader.
type StreamsSubscription struct {
	Process int64
	Join    int // makes each subscription differ, so that any rejoin starts a rebalance
	Lags    []Lag
}

// Lag is the time that a local store needs to catch up.
type Lag struct {
	Task    wire.TopicPartition
	Restore time.Duration
}

// Running is the lag of a task that is being processed.
const Running time.Duration = -1

// StreamsAssignment is what the leader tells a stream thread besides its active tasks.
type StreamsAssignment struct {
	Standby  []wire.TopicPartition
	FollowUp clock.Time // when the thread starts the next rebalance; 0: at once
	EmptyAt  clock.Time // the time of the assignment if the changelogs were still empty, else 0
}

type instance struct {
	id              int64
	threads         []*thread // by member ID
	lags            map[task]time.Duration
	active, standby set
}

type thread struct {
	index    int // in the member list
	id       wire.MemberID
	previous []Lag
	load     int
}

// AssignStreams returns the active tasks and the user data of each member. Kafka: StreamsPartitionAssignor.
func AssignStreams(
	now clock.Time, members []assignors.Member, topics map[string]assignors.Topic, c *core.StreamsConfig, leader *core.StateDir,
) ([][]wire.TopicPartition, [][]byte) {
	p := placement{instances: instancesOf(members), warmups: c.WarmupReplicas}
	logs, emptyAt := leader.Changelogs, now
	if logs.Filled {
		p.restore, emptyAt = c.RestoreTime, 0
	}
	probe := false
	if all := configured(members, topics); c.RestoreTime > 0 {
		probe = p.placeStateful(all, c.StandbyReplicas)
	} else {
		p.placeStateless(all)
	}
	owners := map[task][]int{}
	for i, m := range members {
		for _, t := range m.Owned {
			owners[t] = append(owners[t], i)
		}
	}
	partitions, data, settled := make([][]task, len(members)), make([][]byte, len(members)), true
	for _, in := range p.instances {
		active, standby := in.spread(in.active), in.spread(in.standby)
		for k, th := range in.threads {
			info := StreamsAssignment{Standby: standby[k], FollowUp: clock.Never, EmptyAt: emptyAt}
			if probe && in.id == leader.ProcessID {
				info.FollowUp, probe = now.Add(c.ProbingInterval), false
			}
			for _, t := range active[k] {
				if len(owners[t]) == 0 || slices.Contains(owners[t], th.index) {
					partitions[th.index] = append(partitions[th.index], t)
					continue
				}
				info.FollowUp, settled = 0, false // its owner has to revoke it first
				if lag, ok := in.lags[t]; ok && lag != Running {
					info.Standby = append(info.Standby, t)
				}
			}
			slices.SortFunc(partitions[th.index], Compare)
			data[th.index] = Encode(info)
		}
	}
	logs.Filled = logs.Filled || settled && len(p.instances) >= logs.Instances
	return partitions, data
}

// instancesOf groups the members by process, in the order of process IDs.
func instancesOf(members []assignors.Member) []*instance {
	var all []*instance
	byID := map[int64]*instance{}
	for i, m := range members {
		info := Decode(m.UserData, StreamsSubscription{})
		in := byID[info.Process]
		if in == nil {
			in = &instance{id: info.Process, lags: map[task]time.Duration{}, active: set{}, standby: set{}}
			byID[in.id], all = in, append(all, in)
		}
		for _, l := range info.Lags {
			in.lags[l.Task] = l.Restore
		}
		sort.SliceStable(info.Lags, func(i, j int) bool { return info.Lags[i].Restore < info.Lags[j].Restore })
		in.threads = append(in.threads, &thread{index: i, id: m.ID, previous: info.Lags})
	}
	for _, in := range all {
		slices.SortFunc(in.threads, func(a, b *thread) int { return cmp.Compare(a.id, b.id) })
	}
	slices.SortFunc(all, func(a, b *instance) int { return cmp.Compare(a.id, b.id) })
	return all
}

// spread divides tasks evenly among the threads, and empties the set. Only tasks with a store stick to their thread.
// Kafka: StreamsPartitionAssignor.assignTasksToThreads.
func (in *instance) spread(rest set) [][]task {
	given, total := make([][]task, len(in.threads)), len(rest)
	for _, th := range in.threads {
		total += th.load
	}
	give := func(k int, t task) {
		given[k] = append(given[k], t)
		in.threads[k].load++
		delete(rest, t)
	}
	for quota := total / len(in.threads); len(rest) > 0; quota++ {
		for k, th := range in.threads {
			for _, l := range th.previous {
				if rest[l.Task] && th.load < quota {
					give(k, l.Task)
				}
			}
		}
		for queue, room := rest.sorted(), true; room; {
			room = false
			for k, th := range in.threads {
				if len(queue) > 0 && th.load < quota {
					give(k, queue[0])
					queue, room = queue[1:], true
				}
			}
		}
	}
	return given
}
