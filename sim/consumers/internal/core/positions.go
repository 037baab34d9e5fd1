package core

import (
	"slices"

	"simulate/sim/clock"
	"simulate/sim/internal/partitions"
	"simulate/sim/wire"
)

// positions are the offsets from which a member consumes what is assigned to it. Of a partition without one
// there is nothing to commit, and nothing to fetch.
type positions struct {
	Missing []wire.TopicPartition // what is assigned and has none
	Ticket  wire.Ticket           // of the OffsetFetch that is outstanding, 0 when none is
	Failed  int                   // attempts in a row
	RetryAt clock.Time
	commit  *wire.OffsetCommitRequest // them all, nil until something was committed

	Load load // with records
}

func (p *Client) HasPositions() bool { return len(p.Positions.Missing) < len(p.Assigned) }

// Hold makes partitions the assignment. Those that were assigned before keep their positions.
func (p *Client) Hold(partitions []wire.TopicPartition) {
	positions := positions{Missing: Without(partitions, Without(p.Assigned, p.Positions.Missing)), Load: p.keep(partitions)}
	if slices.Equal(positions.Missing, p.Positions.Missing) {
		positions.Ticket = p.Positions.Ticket
	}
	p.Assigned, p.Positions = partitions, positions
}

// NextPositions returns when the next OffsetFetch is due, clock.Never when none is.
func (p *Client) NextPositions() clock.Time {
	if len(p.Positions.Missing) == 0 || p.Positions.Ticket != 0 {
		return clock.Never
	}
	return p.Positions.RetryAt
}

// FetchPositions asks for the committed offsets of what is newly assigned, if that is due.
// Kafka: ConsumerCoordinator.initWithCommittedOffsetsIfNeeded; aiokafka: GroupCoordinator._commit_refresh_routine.
func (p *Client) FetchPositions() {
	if p.Now < p.NextPositions() || p.Coordinator < 0 {
		return
	}
	p.Positions.Ticket = p.Send(CoordinatorConn, p.PositionsRequest(), p.Plan.Config.RequestTimeout)
}

// Without returns the partitions of list that are not in others.
func Without(list, others []wire.TopicPartition) []wire.TopicPartition {
	if len(others) == 0 {
		return list
	}
	if len(list) == 0 || slices.Equal(list, others) {
		return nil
	}
	set := partitions.NewSet(others)
	var rest []wire.TopicPartition
	for _, tp := range list {
		if !set.Has(tp) {
			rest = append(rest, tp)
		}
	}
	return rest
}
