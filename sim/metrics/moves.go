package metrics

import (
	"simulate/sim/clock"
	"simulate/sim/internal/partitions"
	"simulate/sim/wire"
)

// moves tracks the partitions that change their consumer. One that returns to the same consumer has not moved, even if
// that consumer restarted in between.
type moves struct {
	owners partitions.Table[*process]
	list   []move
}

// move is one assignment that brought a consumer partitions from others.
type move struct {
	at         clock.Time
	to         *process
	partitions int
}

func (m *moves) assigned(p *process, at clock.Time, partitions []wire.TopicPartition) {
	moved := 0
	for _, tp := range partitions {
		owner := m.owners.At(tp)
		if *owner != p && *owner != nil {
			moved++
		}
		*owner = p
	}
	if moved > 0 {
		m.list = push(m.list, move{at, p, moved})
	}
}

func (m *moves) count(p period) (n int) {
	for _, move := range m.list {
		if p.has(move.at) {
			n += move.partitions
		}
	}
	return n
}

func (h *history) momentsOfMoves(q asked) []Moment {
	var each []move
	for _, m := range h.moves.list {
		for i := 0; i < m.partitions && q.has(m.at); i++ {
			each = append(each, m)
		}
	}
	return numbered(each, func(m *move) Moment { return Moment{Kind: PartitionMoved, At: m.at, Who: m.to.name} })
}
