package metrics

import (
	"simulate/sim/internal/partitions"
	"simulate/sim/wire"
)

// holding counts who holds the partitions of a group. A partition is held from PartitionsAssigned to
// PartitionsRevoked or PartitionsLost of the same process, or to the end of the process; what a frozen
// process holds is held all the same, since nobody else has it.
type holding struct {
	topics  map[string]int // the partitions that the group subscribes to
	total   int
	holders partitions.Table[int32] // how many processes hold it; a zombie can be a second one
	held    int                     // of the partitions that the group subscribes to
	running int                     // processes that hold something and run
}

func newHolding(topics map[string]int) holding {
	var h holding
	h.subscribe(topics)
	return h
}

// counts reports whether the group subscribes to a partition, and it exists.
func (h *holding) counts(p wire.TopicPartition) bool { return int(p.Partition) < h.topics[p.Topic] }

func (h *holding) take(p wire.TopicPartition) {
	n := h.holders.At(p)
	if *n++; *n == 1 && h.counts(p) {
		h.held++
	}
}

func (h *holding) release(p wire.TopicPartition) {
	switch n := h.holders.At(p); *n {
	case 0: // it is nobody's since its topic was deleted
	case 1:
		*n = 0
		if h.counts(p) {
			h.held--
		}
	default:
		*n--
	}
}

// subscribe notes which topics count from now on, and how many partitions each has.
func (h *holding) subscribe(topics map[string]int) {
	h.topics, h.total, h.held = topics, 0, 0
	for _, n := range topics {
		h.total += n
	}
	for p, n := range h.holders.All() {
		if *n > 0 && h.counts(p) {
			h.held++
		}
	}
}

// resize notes how many partitions a topic has from now on. Those that do not exist any more are nobody's.
func (h *holding) resize(topic string, partitions int) {
	for p, n := range h.holders.All() {
		if p.Topic == topic && int(p.Partition) >= partitions {
			*n = 0
		}
	}
	h.topics[topic] = partitions
	h.subscribe(h.topics)
}

func (h *holding) unassigned() int { return h.total - h.held }
func (h *holding) stopped() bool   { return h.running == 0 }
