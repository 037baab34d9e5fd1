package main

import (
	"testing"

	"simulate/internal/testenv"
)

// The lines that tune prints have to be settings of the application's own framework.
func TestTuneSpellsANewKeyAsTheApplicationDoes(t *testing.T) {
	testenv.Long(t)
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		".NET": {map[string]string{
			"appsettings.json": `{"Kafka": {"BootstrapServers": "b:9092", "GroupId": "app", "SessionTimeoutMs": 45000}}`,
		}, "Add Kafka.MaxPollIntervalMs with the value 1200000"},
		"Micronaut": {map[string]string{
			"application.yml": "micronaut.application.name: app\nkafka.consumers.app:\n  group.id: app\n  max.poll.records: 500\n",
		}, "kafka.consumers.app.max.poll.interval.ms: 1200000"},
		"Confluent's JavaScript client": {map[string]string{
			"index.js": "const { Kafka } = require('@confluentinc/kafka-javascript').KafkaJS\nkafka.consumer({ kafkaJS: { groupId: 'app' } })\n",
		}, "Set max.poll.interval.ms to 600000"},
		"aiokafka": {map[string]string{
			"main.py": "from aiokafka import AIOKafkaConsumer\nc = AIOKafkaConsumer('t', group_id='app')\n",
		}, "max_poll_interval_ms=1200000"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for file, text := range c.files {
				save(t, "repo/"+file, text)
			}
			wantAll(t, screenOf(t, "tune", "repo", "--longest-batch", "12m", "--members", "3", "-q"), c.want, "Safe range")
		})
	}
}

func TestAConnectorInheritsFromItsClusterInAnotherFile(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "repo/sink.yaml", "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaConnector\n"+
		"metadata: {name: sink, labels: {strimzi.io/cluster: one}}\nspec: {class: S3SinkConnector, tasksMax: 3, config: {topics: t}}\n")
	for cluster, interval := range map[string]string{"one": "120000", "two": "90000"} {
		save(t, "repo/"+cluster+".yaml", "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaConnect\nmetadata: {name: "+cluster+"}\n"+
			"spec: {config: {connector.client.config.override.policy: None, consumer.max.poll.interval.ms: "+interval+"}}\n")
	}
	save(t, "repo/staging/one.yaml", "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaConnect\nmetadata: {name: one}\n"+
		"spec: {config: {consumer.max.poll.interval.ms: 60000}}\n")
	wantAll(t, screenOf(t, "init", "--from", "repo"), "max.poll.interval.ms = 120000", "Connect rejects a connector")
}
