package partitions

import (
	"slices"

	"simulate/sim/wire"
)

// maxScanned is the size up to which a linear search beats building a map.
const maxScanned = 24

// Set tests membership in a list of partitions. The list must not change while the set is in use.
type Set struct {
	list  []wire.TopicPartition
	index map[wire.TopicPartition]bool
}

// NewSet returns the set of the partitions in list.
func NewSet(list []wire.TopicPartition) Set {
	if len(list) <= maxScanned {
		return Set{list: list}
	}
	index := make(map[wire.TopicPartition]bool, len(list))
	for _, tp := range list {
		index[tp] = true
	}
	return Set{index: index}
}

// Has reports whether tp is in the set.
func (s Set) Has(tp wire.TopicPartition) bool {
	if s.index != nil {
		return s.index[tp]
	}
	return slices.Contains(s.list, tp)
}
