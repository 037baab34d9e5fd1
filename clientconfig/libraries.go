package clientconfig

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"simulate/sim/scenario"
)

// library is a Kafka dependency in a build file.
type library struct {
	at                    entry
	name, client, version string
}

// before reports whether the version is known and older than major.minor.
func (l *library) before(major, minor int) bool {
	parts := strings.Split(l.version, ".")
	if len(parts) < 2 {
		return false
	}
	a, _ := strconv.Atoi(parts[0])
	b, _ := strconv.Atoi(parts[1])
	return a < major || a == major && b < minor
}

// olderLibraries are the versions that differ from a client's model. The first match counts.
var olderLibraries = []struct {
	client, name string
	major, minor int    // the first version that does not match
	model        string // the model to use instead, or ""
	shortSession bool   // the default session timeout is 10s (KIP-735), and the model's is not
}{
	{"java", "kafka-clients", 2, 4, "java-2.0", false},
	{"java", "kafka-clients", 3, 0, "java-2.8", false},
	{"java", "kafka-clients", 4, 0, "java-3.9", false},
	{"streams", "kafka-streams", 3, 0, "streams-3.9", true},
	{"streams", "kafka-streams", 4, 0, "streams-3.9", false},
	{"spring", "kafka-clients", 3, 0, "", true},
	{"spring", "spring-kafka", 2, 8, "", true},
	{"spring", "spring-boot", 2, 6, "", true},
	{"streams", "spring-boot", 2, 6, "streams-3.9", true},
	{"java", "spring-boot", 2, 6, "java-2.8", false},
	{"java", "akka-stream-kafka", 3, 0, "java-2.8", false},
	{"librdkafka", "confluent-kafka", 1, 7, "", true},
	{"kafka-python", "kafka-python", 3, 0, "kafka-python-2.0", false},
}

func (m *merger) library(name string) *library {
	if i := slices.IndexFunc(m.service.libraries, func(l library) bool { return l.name == name }); i >= 0 {
		return &m.service.libraries[i]
	}
	return &library{}
}

var onJVM = []string{"spring", "streams", "java"}

// builtClient names the client of the build, or returns "" if the build has none or unrelated ones.
func (m *merger) builtClient() (client string) {
	for _, l := range m.service.libraries {
		if l.client != "" && client != "" && l.client != client && !slices.Contains(onJVM, l.client) {
			return ""
		}
		client = cmp.Or(client, l.client)
	}
	return client
}

// chooseClient decides the client: by flag, imports, a framework's keys, the build, and the spelling of keys, in that
// order. It returns the entries with the defaults of that library's version.
func (m *merger) chooseClient(entries []entry) []entry {
	c, byKeys := m.config, clientOf(entries, m.marks)
	imported, spelled := "", ""
	if code := m.selected; code != nil {
		imported, spelled = code.client, code.guessClient()
	}
	if ofFramework := last(entries, func(e *entry) bool { return e.rule.client == byKeys && byKeys != "" }); ofFramework == nil {
		byKeys = cmp.Or(m.builtClient(), spelled, byKeys)
	}
	c.Client = cmp.Or(m.Client, imported, byKeys)
	if c.ClientAssumed = c.Client == ""; c.ClientAssumed {
		c.Client = "java"
	}
	if imported == confluentJS && (m.Client == "" || m.Client == "librdkafka") {
		c.Client = "librdkafka"
		return adaptConfluentJS(entries, m.selected.at)
	}
	for _, l := range m.service.libraries {
		if l.client == "" && l.name != "spring-boot" {
			m.note(&l.at, "%s is not modelled; its defaults and behaviour may differ from those of client %s", l.name, c.Client)
			c.ClientAssumed = c.ClientAssumed || imported == "" && m.Client == ""
		}
	}
	for _, old := range olderLibraries {
		l := m.library(old.name)
		if old.client != c.Client && old.model != c.Client || !l.before(old.major, old.minor) {
			continue
		}
		if m.Client == "" && old.model != "" {
			if c.Client = old.model; l.before(3, 0) && !old.shortSession {
				m.note(&l.at, "%s %s is simulated as client %s", l.name, scenario.Brief(l.version), c.Client)
			}
		}
		if old.shortSession {
			entries = withDefault(entries, l.at, "session.timeout.ms", "10000", "the default with "+l.name+" "+scenario.Brief(l.version))
			m.note(&l.at, "%s %s is older than the simulated client; its default session timeout is 10s", l.name, scenario.Brief(l.version))
		}
		return entries
	}
	hasVersion := slices.ContainsFunc(m.service.libraries, func(l library) bool { return l.version != "" })
	hasSession := last(entries, func(e *entry) bool { return e.key == "session.timeout.ms" }) != nil
	if m.service.directory != "" && imported != "" && slices.Contains(onJVM, c.Client) && !hasVersion && !hasSession {
		m.note(nil, "the build does not show the client's version; before Kafka 3.0, the default session timeout is 10s")
	}
	return entries
}

// keepClassic sets franz-go's opt-in to the consumer protocol aside if the broker lacks its first balancer. The entries
// may be nil.
func (m *merger) keepClassic(protocol, balancers *entry) {
	if m.config.Client == "franz-go" && protocol != nil && protocol.inCode() && balancers != nil && strings.HasPrefix(balancers.value, "roundrobin") {
		protocol.left = &Left{Reason: NoEffect, Why: "franz-go stays classic with the round-robin balancer"}
	}
}

// checkProtocolVersion reports group.protocol=consumer for a binding whose librdkafka is too old for it. The property
// exists since 2.4, and the protocol is generally available since 2.12. e decides the setting, and may be nil.
func (m *merger) checkProtocolVersion(e *entry) {
	l := m.library("confluent-kafka")
	switch version := scenario.Brief(l.version); {
	case e == nil || e.left != nil || !strings.EqualFold(e.value, "consumer"):
	case l.before(2, 4):
		why := l.name + " " + version + " does not start with the consumer protocol; upgrade to 2.12 or later"
		m.assume(e, why)
		m.note(e, "%s", why)
	case l.before(2, 12):
		m.note(e, "in %s %s, the consumer protocol is not ready for production; upgrade to 2.12 or later", l.name, version)
	}
}

// checkBootVersion handles spring.kafka.consumer.max-poll-interval, which Spring Boot has since 3.5.
func (m *merger) checkBootVersion(e *entry) {
	if e.key != "max.poll.interval.ms" || e.rule.prefix != "spring.kafka.consumer." || e.referenced {
		return
	}
	const instead = "write spring.kafka.consumer.properties.max.poll.interval.ms"
	switch boot := m.library("spring-boot"); {
	case boot.before(3, 5):
		e.left = &Left{Reason: NotModelled, Why: "Spring Boot " + scenario.Brief(boot.version) + " ignores it; " + instead}
	case boot.version == "" && !m.Linked: // init has said it
		e.remark = "Spring Boot before 3.5 ignores max-poll-interval; for those versions, " + instead
	}
}
