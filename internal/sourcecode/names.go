package sourcecode

import (
	"bytes"
	"slices"
	"strings"
)

// The keys of a Setting that need special treatment. The others are Kafka's names.
const (
	groupKey       = "group.id"
	applicationKey = "application.id"
	topicsKey      = "topics"
	patternKey     = "pattern"
	concurrencyKey = "concurrency"
	assignorKey    = "partition.assignment.strategy"
	resetKey       = "auto.offset.reset"
	requestKey     = "request.timeout.ms"
	blockKey       = "BlockRebalanceOnPoll"
	commitKey      = "enable.auto.commit"
	instanceKey    = "group.instance.id"
)

// franzOptIn is the option that selects the consumer protocol in franz-go.
const franzOptIn = "ServerSideBalancer"

// spellings lists what the client libraries call each setting. Kafka's own name counts in any case and with any
// separators, and so does its Java constant. "name()" is a function whose first argument is the value.
var spellings = map[string]string{
	groupKey:                  "ConsumerGroup() withGroupId() setGroupId() NewConsumerGroup() NewConsumerGroupFromClient()",
	applicationKey:            "",
	instanceKey:               "Group.InstanceId InstanceID() withGroupInstanceId()",
	"group.protocol":          franzOptIn + "()",
	"group.remote.assignor":   "",
	"session.timeout.ms":      "sessionTimeout Session.Timeout SessionTimeout() withSessionTimeout() WithSessionTimeoutMs()",
	"heartbeat.interval.ms":   "heartbeatInterval Heartbeat.Interval HeartbeatInterval() withHeartbeatInterval()",
	"max.poll.interval.ms":    "maxPollInterval withMaxPollInterval() WithMaxPollIntervalMs()",
	"rebalance.timeout.ms":    "rebalanceTimeout Rebalance.Timeout RebalanceTimeout()",
	"max.poll.records":        "withMaxPollRecords() num_messages",
	"auto.commit.interval.ms": "autoCommitInterval AutoCommit.Interval AutoCommitInterval()",
	"num.stream.threads":      "",
	requestKey:                "",
	commitKey:                 "autoCommit AutoCommit.Enable DisableAutoCommit() withEnableAutoCommit()",
	resetKey:                  "fromBeginning Offsets.Initial StartOffset ConsumeResetOffset() withAutoOffsetReset()",
	assignorKey:               "partitionAssigners Rebalance.Strategy Rebalance.GroupStrategies GroupBalancers Balancers()",
	concurrencyKey:            "setConcurrency()",
	"ack-mode":                "ackMode setAckMode()",
	"poll-timeout":            "setPollTimeout()",
	"idle-between-polls":      "setIdleBetweenPolls()",
	blockKey:                  "BlockRebalanceOnPoll()",
	"shutdown-timeout":        "setShutdownTimeout()",
	topicsKey: "topic GroupTopics subscribe() SubscribeTopics() ConsumeTopics() subscription() KafkaConsumer() " +
		"AIOKafkaConsumer() subscribeTo()",
	patternKey: "topicPattern",
}

// keys maps a normalised spelling to its setting.
var keys = func() map[string]string {
	all := map[string]string{}
	for key, names := range spellings {
		if strings.Contains(key, ".") {
			names += " " + key + "_CONFIG"
		}
		for name := range strings.FieldsSeq(key + " " + names) {
			all[normalise(name)] = key
		}
	}
	return all
}()

var separators = strings.NewReplacer(".", "", "_", "", "-", "")

func normalise(name string) string { return strings.ToLower(separators.Replace(name)) }

// enumerations maps the words in the libraries' constants and class names to values. Earlier words win.
var enumerations = map[string][][2]string{
	assignorKey: {{"cooperative", "cooperative-sticky"}, {"sticky", "sticky"}, {"roundrobin", "roundrobin"}, {"range", "range"}},
	resetKey: {
		{"earliest", "earliest"}, {"oldest", "earliest"}, {"firstoffset", "earliest"}, {"atstart", "earliest"},
		{"latest", "latest"}, {"newest", "latest"}, {"lastoffset", "latest"}, {"atend", "latest"},
	},
	"ack-mode": {
		{"manualimmediate", "manual_immediate"}, {"manual", "manual"}, {"record", "record"}, {"batch", "batch"},
		{"counttime", "count_time"}, {"count", "count"}, {"time", "time"},
	},
	"group.protocol": {{"classic", "classic"}, {"streams", "streams"}, {"consumer", "consumer"}},
}

// ConfluentJS is librdkafka behind the option names of kafkajs, with defaults of its own.
const ConfluentJS = "@confluentinc/kafka-javascript"

// imports recognise the client of a file. The first match counts.
var imports = []struct {
	client string
	words  []string
}{
	{"streams", []string{"org.apache.kafka.streams", "StreamsConfig."}},
	{"spring", []string{"org.springframework.kafka", "ListenerContainerFactory"}},
	{"java", []string{"org.apache.kafka.clients", "akka.kafka", "pekko.kafka", "fs2.kafka", "zio.kafka"}},
	{ConfluentJS, []string{ConfluentJS}},
	{"librdkafka", []string{"confluent_kafka", "confluent-kafka-go", "Confluent.Kafka", "node-rdkafka", ConfluentJS}},
	{"kafkajs", []string{`'kafkajs'`, `"kafkajs"`, "Transport.KAFKA"}},
	{"sarama", []string{`/sarama"`}},
	{"franz-go", []string{"twmb/franz-go"}},
	{"kafka-go", []string{"segmentio/kafka-go"}},
	{"aiokafka", []string{"from aiokafka", "import aiokafka"}},
	{"kafka-python", []string{"from kafka import", "from kafka.consumer import Kafka", "kafka.KafkaConsumer("}},
}

// clientOf names the client library that a file imports, or returns "".
func clientOf(text []byte) string {
	for _, i := range imports {
		if containsAny(text, i.words...) && (i.client != ConfluentJS || containsAny(text, "kafkaJS", "KafkaJS")) {
			return i.client
		}
	}
	return ""
}

func containsAny(text []byte, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return bytes.Contains(text, []byte(word)) })
}
