package consumers

import (
	"simulate/sim/consumers/internal/aiokafka"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/consumers/internal/franz"
	"simulate/sim/consumers/internal/java"
	"simulate/sim/consumers/internal/kafkago"
	"simulate/sim/consumers/internal/kafkajs"
	"simulate/sim/consumers/internal/kafkapython"
	"simulate/sim/consumers/internal/librdkafka"
	"simulate/sim/consumers/internal/sarama"
)

// The modelled libraries, in the order of reports.
func init() {
	core.Register(java.Profiles...)
	core.Register(java.Frameworks...)
	core.Register(librdkafka.Profile)
	core.Register(franz.Profile)
	core.Register(sarama.Profile)
	core.Register(kafkajs.Profile)
	core.Register(kafkapython.Profile, java.KafkaPython2(kafkapython.Profile.Options))
	core.Register(kafkago.Profile)
	core.Register(aiokafka.Profile)
}

// Recorded reports whether recordings of the real client verify a profile. The others are read from source only.
// A test compares this list with the cases of make fidelity.
func Recorded(client string) bool {
	switch client {
	case "", Newest, Spring, Streams, KafkaConnect, "librdkafka", "franz-go", "sarama", "kafkajs", "kafka-python", "kafka-go":
		return true
	}
	return false
}
