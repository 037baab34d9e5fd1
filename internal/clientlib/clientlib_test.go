package clientlib

import (
	"testing"

	"simulate/incident/logs"
	"simulate/sim/consumers"
)

func TestDefaultSessionsAreThoseOfTheModels(t *testing.T) {
	for model, clientID := range map[string]string{
		"java": "consumer-g-1", "streams": "app-StreamThread-1-consumer", "connect": "connect-1", "librdkafka": "rdkafka",
		"franz-go": "kgo", "sarama": "sarama", "kafka-go": "app@host (github.com/segmentio/kafka-go)", "kafkajs": "kafkajs",
		"kafka-python": "kafka-python-3.0.12", "kafka-python-2.0": "kafka-python-2.0.2", "aiokafka": "aiokafka-0.14.0",
	} {
		profile, ok := consumers.FindProfile(model)
		b := Of(logs.NoLibrary, clientID)
		if !ok || b.Name == "" || b.DefaultSession() != profile.Config.SessionTimeout {
			t.Errorf("%s: the table has %q with %v, and the model has %v", clientID, b.Name, b.DefaultSession(), profile.Config.SessionTimeout)
		}
	}
}
