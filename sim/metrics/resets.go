package metrics

import (
	"simulate/sim/clock"
	"simulate/sim/wire"
)

// resets follows the partitions without a committed offset, where auto.offset.reset decides the position.
type resets struct {
	resume  map[wire.TopicPartition]resume // for look-up only
	skipped []reset
}

// resume is the offset from which a group has to read a partition to miss no record.
type resume struct {
	offset int64
	exact  bool // otherwise a member has been reading from there, and may have processed some records
}

// reset is a start at a later offset.
type reset struct {
	at      clock.Time
	records int64
	exact   bool
}

func (r *resets) expect(tp wire.TopicPartition, from resume) {
	if r.resume == nil {
		r.resume = map[wire.TopicPartition]resume{}
	}
	r.resume[tp] = from
}

// position notes where a member starts to read. The backlog that a new group skips does not count.
func (r *resets) position(at clock.Time, tp wire.TopicPartition, offset int64, first bool) {
	from, uncommitted := r.resume[tp]
	if uncommitted && offset > from.offset {
		r.skipped = append(r.skipped, reset{at, offset - from.offset, from.exact})
	}
	if uncommitted || first {
		r.expect(tp, resume{offset: offset})
	}
}

// sum adds the skips of a period to its records.
func (r *resets) sum(p period, into *Records) {
	for _, s := range within(r.skipped, p, func(s reset) clock.Time { return s.at }) {
		if s.exact {
			into.Skipped += s.records
		} else {
			into.MaybeSkipped += s.records
		}
	}
}
