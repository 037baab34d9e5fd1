package reproduce

import (
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/sim/trace"
)

// saysLibrary are reasons and client ids that only one library has. Reasons are those of a JoinGroup or LeaveGroup.
var saysLibrary = []struct {
	library string
	says    func(l *life) bool
	why     string
}{
	{"franz-go", reasons("beginning to manage the group lifecycle", "client leaving group per normal operation"), "join and leave reasons are franz-go's"},
	{"java", reasons("need to re-join with the given member-id", "rebalance failed due to", "the consumer is being closed", "consumer poll timeout has expired",
		"the consumer unsubscribed from all topics", "consumer pro-actively leaving the group"), "join and leave reasons are Java's"},
	{"librdkafka", ids("rdkafka"), "the client ID is librdkafka's default"},
	{"sarama", ids("sarama"), "the client ID is sarama's default"},
	{"franz-go", ids("kgo"), "the client ID is franz-go's default"},
	{"kafkajs", ids("kafkajs"), "the client ID is kafkajs's default"},
	{"aiokafka", idPrefix("aiokafka-"), "the client ID is aiokafka's default"},
	{"kafka-python-2.0", idPrefix("kafka-python-2.0."), "the client id is kafka-python 2.0's default"},
	{"kafka-python", idPrefix("kafka-python-"), "the client ID is kafka-python's default"},
	{"java", idPrefix("consumer-"), "the client ID has Java's default format"},
}

func reasons(begin ...string) func(*life) bool {
	return func(l *life) bool {
		for _, b := range begin {
			if strings.HasPrefix(l.reason, b) || strings.HasPrefix(l.said, b) {
				return true
			}
		}
		return false
	}
}

func ids(client string) func(*life) bool {
	return func(l *life) bool { return incident.ClientOf(l.id) == client }
}

func idPrefix(prefix string) func(*life) bool {
	return func(l *life) bool { return strings.HasPrefix(incident.ClientOf(l.id), prefix) }
}

// silentLibraries are those that give no reasons, in the order in which they are tried.
var silentLibraries = []string{"librdkafka", "sarama", "kafkajs", "kafka-python", "java-2.8"}

// library returns what is known of the library of a process; "" when nothing is.
func (s *story) library(p *process) setting {
	if strings.Contains(string(p.lives[0].id), streamThread) {
		return streamsClient
	}
	if facts := s.factsOf(p); facts != nil {
		return facts.client()
	}
	for _, l := range p.lives {
		for _, known := range saysLibrary {
			if known.says(l) {
				return setting{"client", known.library, derived, known.why}
			}
		}
		if l.direct && len(s.clients) == 0 {
			return setting{"client", "kafka-go", assumed, "it joins with an old protocol version, as kafka-go does"}
		}
	}
	return setting{}
}

// silent reports whether a process does not say why it joins, though clients like the Java consumer do.
func (s *story) silent(p *process) bool {
	for _, l := range p.lives {
		if l.reason == "" && l.asks {
			for i := range s.events {
				if e := &s.events[i]; e.Kind == logs.Preparing && e.Reason == trace.MemberJoined && e.Member == l.id {
					return true
				}
			}
		}
	}
	return false
}

const streamThread = "-StreamThread-"

var streamsClient = setting{"client", "streams", derived, "the client ID names a stream thread"}
