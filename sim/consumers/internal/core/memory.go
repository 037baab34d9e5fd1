package core

import (
	"simulate/sim/assignors"
	"simulate/sim/wire"
)

// memory is what the assignors of a consumer remember from one rebalance to the next.
// Kafka: StickyAssignor, CooperativeStickyAssignor, AbstractStickyAssignor.maxGeneration.
type memory struct {
	Given      []wire.TopicPartition // sticky: what it gave this member last
	Generation wire.Generation       // sticky: in which generation; wire.NoGeneration before the first one

	cooperative wire.Generation // cooperative-sticky: the generation in which it gave something last

	Owned []wire.TopicPartition // cooperative-sticky of kafka-python: what it gave this member last

	Highest map[string]wire.Generation // by assignor: the highest generation that it has seen when leading
}

func newMemory() memory {
	none := wire.NoGeneration
	return memory{
		Generation: none, cooperative: none,
		Highest: map[string]wire.Generation{"sticky": none, "cooperative-sticky": none},
	}
}

// Assigned tells the assignor that the group voted for what it gave this member.
// Kafka: ConsumerPartitionAssignor.onAssignment.
func (m *memory) Assigned(protocol string, given []wire.TopicPartition, generation wire.Generation) {
	switch protocol {
	case "sticky":
		m.Given, m.Generation = given, generation
	case "cooperative-sticky":
		m.cooperative, m.Owned = generation, given
	}
}

// UserData is what an assignor adds to the subscription. Kafka: ConsumerPartitionAssignor.subscriptionUserData.
func (m *memory) UserData(protocol string) []byte {
	switch {
	case protocol == "cooperative-sticky":
		return assignors.EncodeCooperativeUserData(m.cooperative)
	case protocol == "sticky" && m.Generation != wire.NoGeneration:
		return assignors.EncodeStickyUserData(m.Given, m.Generation)
	}
	return nil
}
