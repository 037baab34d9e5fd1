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
	core.Register(librdkafka.Profile)
	core.Register(franz.Profile)
	core.Register(sarama.Profile)
	core.Register(kafkajs.Profile)
	core.Register(kafkapython.Profile)
	core.Register(kafkago.Profile)
	core.Register(aiokafka.Profile)
}
