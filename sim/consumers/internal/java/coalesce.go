package java

import (
	"time"

	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// coalescing saves the requests of a container that commits many times a second. After a successful commit, the
// following ones take as long as that one did, but only the last is sent. The simulation flushes it before any fault,
// so the coordinator has the right offsets and session deadline when they matter. Lag is held constant meanwhile.
type coalescing struct {
	frequent bool // the last two commits were close together
	awaited  bool // the last wait was for commitSync()

	until      clock.Time // 0: commits are sent
	roundTrip  time.Duration
	partitions []wire.TopicPartition
	offsets    []int64 // of the last commit
}

const (
	frequentCommits = 250 * time.Millisecond
	coalesceFor     = 30 * time.Second
	coalesceBehind  = time.Second // for a consumer with a backlog, whose lag changes
)

// FlushCommits makes the next step send the commits that were coalesced.
func (s *spring) FlushCommits() bool {
	s.until = min(s.until, 1)
	return s.until != 0
}

func (s *spring) mayCoalesce() bool {
	return s.State == core.Stable && !s.rejoinNeeded && s.Coordinator >= 0 && len(s.Positions.Missing) == 0 &&
		s.Now >= max(s.failUntil, s.CutUntil) && !s.Asked.Any()
}

// commitReturned handles the result of commitSync().
func (s *spring) commitReturned() {
	if !s.awaited {
		return
	}
	s.awaited = false
	if s.State == core.Unjoined {
		s.dropBatch()
	}
	s.roundTrip = s.Now.Sub(s.sync.since)
	regular := !s.countsAcks() && !s.timesAcks() && !s.Env.EveryCommit
	if !s.frequent || !regular || s.sync.err != wire.None || s.roundTrip >= frequentCommits || !s.mayCoalesce() {
		return
	}
	s.until = s.Now.Add(coalesceFor)
	if s.full || s.batch.records > len(s.Assigned) {
		s.until = s.Now.Add(coalesceBehind)
	}
	s.partitions, s.offsets = s.Assigned, nil
	s.noteOffsets()
	s.Record(trace.Event{Kind: trace.OffsetsCommitted, Partitions: s.partitions, Offsets: s.offsets, Text: trace.Coalesced})
	s.offsets = nil // the event keeps the slice
	s.noteOffsets()
}

// coalesce stands in for commitSync(). It reports false if the commit has to be sent.
func (s *spring) coalesce() bool {
	if s.Stepped == 0 {
		s.stepped()
	}
	if s.until == 0 {
		return false
	}
	s.Done.Commits++
	s.noteOffsets()
	s.wait(core.WaitProcessing, s.Now.Add(s.roundTrip))
	return true
}

func (s *spring) noteOffsets() {
	s.offsets = s.offsets[:0]
	for i := range s.Positions.Load.At {
		s.offsets = append(s.offsets, s.Positions.Load.At[i].Handled)
	}
}

// flush sends the last of the coalesced commits.
func (s *spring) flush() {
	if s.until == 0 {
		return
	}
	s.until = 0
	body := &wire.OffsetCommitRequest{RetentionTimeMs: -1}
	for i, tp := range s.partitions {
		s.Env.Records.Commit(tp, s.offsets[i])
		body.Offsets = append(body.Offsets, wire.OffsetToCommit{TopicPartition: tp, Offset: s.offsets[i], LeaderEpoch: -1})
	}
	s.Record(trace.Event{Kind: trace.OffsetsCommitted, Partitions: s.partitions, Offsets: s.offsets})
	if s.canCommit() {
		s.Send(core.CoordinatorConn, s.CommitOf(body), s.Plan.Config.RequestTimeout)
		s.Done.Commits-- // counted when it was coalesced
	}
}
