package metrics

import (
	"simulate/sim/clock"
	"simulate/sim/records"
	"simulate/sim/wire"
)

// Skipped counts the records that a group passed over. With auto.offset.reset=latest, a member starts at the end of a partition
// that has no committed offset. The backlog that a new group skips does not count.
type Skipped struct {
	NewPartitions int64 // they arrived before a new partition's first consumer
	LostOffsets   int64 // the group's offsets had expired or were deleted
	BeforeCommit  int64 // an upper bound: a partition moved before its first commit, and its owner may have processed some
	Unread        int64 // not skipped yet: they wait in new partitions that no member has read by the end of the run
}

// resets follows the partitions without a committed offset.
type resets struct {
	resume  map[wire.TopicPartition]resume // only summed, so its order does not matter
	skipped []reset
}

// resetCause is why a partition has no committed offset.
type resetCause uint8

const (
	beforeCommit resetCause = iota
	newPartition
	lostOffset
)

// resume is the offset from which a group has to read a partition to miss no record.
type resume struct {
	offset int64
	cause  resetCause
}

// reset is a start at a later offset.
type reset struct {
	at      clock.Time
	records int64
	cause   resetCause
}

func (r *resets) expect(tp wire.TopicPartition, from resume) {
	if r.resume == nil {
		r.resume = map[wire.TopicPartition]resume{}
	}
	r.resume[tp] = from
}

// position notes where a member starts to read.
func (r *resets) position(at clock.Time, tp wire.TopicPartition, offset int64, first bool) {
	from, uncommitted := r.resume[tp]
	if uncommitted && offset > from.offset {
		r.skipped = append(r.skipped, reset{at, offset - from.offset, from.cause})
	}
	if uncommitted || first {
		r.expect(tp, resume{offset: offset})
	}
}

// sum counts the records that were skipped in a period.
func (r *resets) sum(p period, logs *records.Logs) Skipped {
	var byCause [lostOffset + 1]int64
	for _, s := range within(r.skipped, p, func(s reset) clock.Time { return s.at }) {
		byCause[s.cause] += s.records
	}
	s := Skipped{NewPartitions: byCause[newPartition], LostOffsets: byCause[lostOffset], BeforeCommit: byCause[beforeCommit]}
	for tp, from := range r.resume {
		if from.cause == newPartition {
			s.Unread += logs.End(tp, p.to)
		}
	}
	return s
}
