package reproduce

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/clientlib"
	"simulate/internal/diagnosis"
	"simulate/sim/consumers"
	"simulate/sim/trace"
)

// reasonsOf has the beginnings of the JoinGroup and LeaveGroup reasons that only one library gives.
var reasonsOf = map[string][]string{
	"franz-go": {"beginning to manage the group lifecycle", "client leaving group per normal operation"},
	"java": {
		"need to re-join with the given member-id", "rebalance failed due to", "the consumer is being closed",
		"consumer poll timeout has expired", unsubscribed, "consumer pro-actively leaving the group",
	},
}

// modelOf returns the client model for a library and a client ID, or "" if there is none.
func modelOf(library logs.Library, clientID string) string {
	if strings.HasPrefix(clientID, "kafka-python-2.0.") {
		return "kafka-python-2.0"
	}
	name := clientlib.Of(library, clientID).Name
	if _, modelled := consumers.FindProfile(name); !modelled {
		return ""
	}
	return name
}

// silentLibraries are those that give no reasons, in the order in which they are tried.
var silentLibraries = []string{"librdkafka", "sarama", "kafkajs", "kafka-python", "java-2.8"}

// library returns what is known of the library of a process; "" when nothing is.
func (s *story) library(p *process) setting {
	byID := modelOf(logs.NoLibrary, cmp.Or(p.clientID, incident.ClientOf(p.lives[0].id)))
	if byID == streamsClient.value {
		return streamsClient
	}
	if s.framework != "" {
		return setting{"client", s.framework, derived, "members rejoin for a reason that only this framework gives"}
	}
	if facts := s.factsOf(p); facts != nil {
		return facts.client()
	}
	if byID == consumers.KafkaConnect { // its other reasons are those of a Java consumer
		return setting{"client", byID, derived, "the client ID is that of a worker"}
	}
	for _, l := range p.lives {
		for _, library := range []string{"franz-go", "java"} {
			if hasPrefix(l.reason, reasonsOf[library]...) || hasPrefix(l.said, reasonsOf[library]...) {
				return setting{"client", library, derived, "join and leave reasons are this library's"}
			}
		}
		if model := modelOf(logs.NoLibrary, cmp.Or(p.clientID, incident.ClientOf(l.id))); model != "" {
			return setting{"client", model, derived, "the client ID has this library's default format"}
		}
		if l.direct && len(s.clients) == 0 && s.suggestsPollTimeout() { // kafka-go has no poll timeout
			return setting{"client", "kafka-python-2.0", assumed, "it joins with an old protocol version, and seems to have a poll timeout"}
		}
		if l.direct && len(s.clients) == 0 && s.stalls { // kafka-go rejoins in the background
			return setting{"client", "kafka-python-2.0", assumed, "it joins with an old protocol version, and rejoins only in poll()"}
		}
		if l.direct && len(s.clients) == 0 {
			return setting{"client", "kafka-go", assumed, "it joins with an old protocol version, as kafka-go does"}
		}
	}
	return setting{}
}

// suggestsPollTimeout reports whether a leave has the timing of a poll timeout, or may be one in a group that waits far
// longer for its members than kafka-go's default of 30s allows.
func (s *story) suggestsPollTimeout() bool {
	mayBeOne := func(f incident.Fault) bool {
		return f.Symptom == incident.SymptomLeft && slices.Contains(f.Kinds, incident.FaultSlow)
	}
	return slices.ContainsFunc(s.faults, diagnosis.LeftAtPollTimeout) || s.longestWait() > time.Minute && slices.ContainsFunc(s.faults, mayBeOne)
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

var streamsClient = setting{"client", "streams", derived, "the client ID names a stream thread"}
