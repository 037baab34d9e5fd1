// Package partitions stores a value for each topic partition.
package partitions

import (
	"iter"

	"simulate/sim/wire"
)

// maxDense bounds the slices, because a trace file can name any partition number.
const maxDense = 1 << 17

// Table is a faster map[wire.TopicPartition]T in which every partition starts with the zero value. The zero Table is ready.
type Table[T any] struct {
	last   *topic[T]
	topics map[string]*topic[T]
	sparse map[wire.TopicPartition]*T
}

type topic[T any] struct {
	name   string
	values []T
}

// At returns the value of a partition. The pointer is valid until the next call.
func (t *Table[T]) At(tp wire.TopicPartition) *T {
	if l := t.last; l != nil && uint(tp.Partition) < uint(len(l.values)) && l.name == tp.Topic {
		return &l.values[tp.Partition]
	}
	return t.find(tp)
}

func (t *Table[T]) find(tp wire.TopicPartition) *T {
	if t.topics == nil {
		t.topics, t.sparse = map[string]*topic[T]{}, map[wire.TopicPartition]*T{}
	}
	if uint(tp.Partition) >= maxDense {
		if t.sparse[tp] == nil {
			t.sparse[tp] = new(T)
		}
		return t.sparse[tp]
	}
	if t.last = t.topics[tp.Topic]; t.last == nil {
		t.last = &topic[T]{name: tp.Topic}
		t.topics[tp.Topic] = t.last
	}
	if missing := int(tp.Partition) + 1 - len(t.last.values); missing > 0 {
		t.last.values = append(t.last.values, make([]T, missing)...)
	}
	return &t.last.values[tp.Partition]
}

// All yields every value that was set, and some zero values, in no particular order.
func (t *Table[T]) All() iter.Seq2[wire.TopicPartition, *T] {
	return func(yield func(wire.TopicPartition, *T) bool) {
		for name, topic := range t.topics {
			for p := range topic.values {
				if !yield(wire.TopicPartition{Topic: name, Partition: int32(p)}, &topic.values[p]) {
					return
				}
			}
		}
		for tp, value := range t.sparse {
			if !yield(tp, value) {
				return
			}
		}
	}
}
