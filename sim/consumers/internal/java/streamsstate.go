package java

import (
	"maps"
	"slices"
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/tasks"
	"simulate/sim/wire"
)

// stateCleanupDelay is state.cleanup.delay.ms: how long a running instance keeps a store that it no longer uses.
const stateCleanupDelay = 10 * time.Minute

// subscribe reports the instance's local state. Kafka: TaskManager.taskOffsetSums.
func (s *streams) subscribe() []byte {
	s.rebalancing = true
	s.joins++
	s.restore()
	info := tasks.StreamsSubscription{Process: s.dir.ProcessID, Join: s.joins}
	for _, task := range slices.SortedFunc(maps.Keys(s.dir.Stores), tasks.Compare) {
		store := s.dir.Stores[task]
		lag := store.Missing
		switch {
		case store.Thread == s.Who.Name:
			if slices.Contains(s.Assigned, task) && lag == 0 {
				lag = tasks.Running
			}
		case store.Thread != "":
			continue
		case s.Now.Sub(max(store.Closed, s.Started)) > stateCleanupDelay:
			delete(s.dir.Stores, task)
			continue
		case s.Loaded() && s.Env.Records.End(task, s.Now)-s.Env.Records.End(task, store.Closed) > int64(s.config.AcceptableLag):
			lag++ // not caught up, but ahead of an empty store
		}
		info.Lags = append(info.Lags, tasks.Lag{Task: task, Restore: lag})
	}
	return tasks.Encode(info)
}

func (s *streams) assign(members []assignors.Member) ([][]wire.TopicPartition, [][]byte) {
	return tasks.AssignStreams(s.Now, members, s.Metadata.Topics, s.config, s.dir)
}

// assigned opens and closes stores. Kafka: TaskManager.handleAssignment.
func (s *streams) assigned(userData []byte, added []wire.TopicPartition) []wire.TopicPartition {
	info := tasks.Decode(userData, tasks.StreamsAssignment{FollowUp: clock.Never})
	s.rebalancing, s.followUp = false, info.FollowUp
	if s.config.RestoreTime == 0 {
		return added
	}
	s.restore()
	empty := info.EmptyAt > s.Started // a restarted static member is handed an old assignment
	open := slices.Concat(s.Assigned, info.Standby)
	for _, task := range core.Without(s.open, open) {
		if store := s.dir.Stores[task]; store != nil && store.Thread == s.Who.Name {
			store.Thread, store.Closed = "", s.Now
			if empty {
				delete(s.dir.Stores, task)
			}
		}
	}
	s.open = open
	for _, task := range open {
		store := s.dir.Stores[task]
		if store == nil {
			store = &core.Store{Missing: s.config.RestoreTime}
			s.dir.Stores[task] = store
		}
		if store.Thread = s.Who.Name; empty {
			store.Missing = 0
		}
	}
	s.restoring = slices.Concat(core.Without(s.restoring, added), added)
	return s.takeRestored()
}

// behind returns the thread's stores of these tasks that are not restored, and the least time that one needs.
func (s *streams) behind(of []wire.TopicPartition) (stores []*core.Store, least time.Duration) {
	for _, task := range of {
		if store := s.dir.Stores[task]; store != nil && store.Thread == s.Who.Name && store.Missing > 0 {
			if stores = append(stores, store); least == 0 || store.Missing < least {
				least = store.Missing
			}
		}
	}
	return stores, least
}

// restore accounts for the time since its last call. Tasks share the thread's state updater, and standby tasks wait
// for active ones. Kafka: DefaultStateUpdater.
func (s *streams) restore() {
	spent := s.Now.Sub(s.updatedAt)
	s.updatedAt = s.Now
	for _, of := range [][]wire.TopicPartition{s.restoring, s.open} {
		for stores, least := s.behind(of); len(stores) > 0; stores, least = s.behind(of) {
			each := min(least, spent/time.Duration(len(stores)))
			if each == 0 {
				return
			}
			for _, store := range stores {
				store.Missing -= each
				spent -= each
			}
		}
	}
}

// takeRestored returns the active tasks that have become ready, and pauses the partitions of the others.
func (s *streams) takeRestored() (ready []wire.TopicPartition) {
	waiting := s.restoring
	s.restoring, s.restoreAt = nil, clock.Never
	for i, task := range s.Assigned {
		if !slices.Contains(waiting, task) {
			continue
		}
		store := s.dir.Stores[task]
		paused := store != nil && store.Missing > 0
		if paused {
			s.restoring = append(s.restoring, task)
		} else {
			ready = append(ready, task)
		}
		if s.Loaded() {
			s.Positions.Load.At[i].Paused = paused
		}
	}
	if stores, least := s.behind(s.restoring); len(stores) > 0 {
		s.restoreAt = s.Now.Add(least * time.Duration(len(stores)))
	}
	return ready
}

// resumeRestored starts processing restored tasks. Only now do their partitions count as assigned.
func (s *streams) resumeRestored() {
	s.restore()
	if ready := s.takeRestored(); len(ready) > 0 {
		s.RecordAssigned(ready)
	}
}
