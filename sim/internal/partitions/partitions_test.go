package partitions

import (
	"maps"
	"math"
	"testing"

	"simulate/sim/wire"
)

func TestTableBehavesLikeAMap(t *testing.T) {
	var table Table[int]
	got, want := map[wire.TopicPartition]int{}, map[wire.TopicPartition]int{}
	for _, number := range []int32{3, 0, 3, -1, maxDense - 1, maxDense, math.MaxInt32, -1, 0} {
		for i, topic := range []string{"a", "b", "b", ""} {
			tp := wire.TopicPartition{Topic: topic, Partition: number}
			*table.At(tp) += i + 1
			want[tp] += i + 1
		}
	}
	for tp, n := range table.All() {
		if *n != 0 {
			got[tp] = *n
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestSetOfAnySize(t *testing.T) {
	var list []wire.TopicPartition
	for n := range int32(2 * maxScanned) {
		tp := wire.TopicPartition{Topic: "a", Partition: n}
		before := NewSet(list).Has(tp)
		if list = append(list, tp); before || !NewSet(list).Has(tp) {
			t.Errorf("wrong membership with %d partitions", n)
		}
	}
}
