package project

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Library is a dependency in a build file.
type Library struct {
	Name    string
	Client  string // the simulated client; "" if there is none
	Version string // "" if the build does not pin one
	Path    string
	Line    int
}

// SpringBoot is listed among the libraries because its version decides that of the client.
const SpringBoot = "spring-boot"

// libraries maps dependencies to clients. A framework comes before the client that it brings.
var libraries = []struct {
	name, client string
	pattern      func() *regexp.Regexp
}{
	{"spring-kafka", "spring", dependencyNamed(`spring-kafka|spring-boot-starter-kafka`)},
	{"Spring Cloud Stream", "spring", dependencyNamed(`spring-cloud-(?:starter-stream|stream-binder)-kafka`)},
	{"kafka-streams", "streams", dependencyNamed(`kafka-streams`)},
	{"kafka-clients", "java", dependencyNamed(`kafka-clients|kafka_2\.\d+|apache\.kafka" %% "kafka`)},
	{"akka-stream-kafka", "java", dependencyNamed(`akka-stream-kafka(?:_2\.\d+)?`)},
	{"confluent-kafka", "librdkafka", dependencyNamed(`confluent[-_]kafka|confluent-kafka-go(?:/v2)?|Confluent\.Kafka`)},
	{"node-rdkafka", "librdkafka", dependencyNamed(`node-rdkafka`)},
	{"@confluentinc/kafka-javascript", "librdkafka", dependencyNamed(`@confluentinc/kafka-javascript`)},
	{"kafkajs", "kafkajs", dependencyNamed(`kafkajs`)},
	{"sarama", "sarama", dependencyNamed(`(?:IBM|Shopify)/sarama`)},
	{"franz-go", "franz-go", dependencyNamed(`twmb/franz-go`)},
	{"kafka-go", "kafka-go", dependencyNamed(`segmentio/kafka-go`)},
	{"aiokafka", "aiokafka", dependencyNamed(`aiokafka`)},
	{"kafka-python", "kafka-python", dependencyNamed(`kafka[-_]python(?:-ng)?`)},
	{"kafka-node", "", dependencyNamed(`kafka-node`)},
	{"pykafka", "", dependencyNamed(`pykafka`)},
	{"Faust", "", dependencyNamed(`faust(?:-streaming)?`)},
	{"Flink", "", dependencyNamed(`flink-connector-kafka[\w.${}-]*`)},
	{"Spark", "", dependencyNamed(`spark-(?:sql|streaming)-kafka[\w.${}-]*`)},
	{SpringBoot, "", lazily(`(?:spring-boot-(?:starter-parent|dependencies)</artifactId>\s*<version>|` +
		`org\.springframework\.boot['"]\)? version ['"]|spring-boot-gradle-plugin:)` + versionPattern)},
}

const versionPattern = `(\d+\.\d+[\w.]*|\$\{?[\w.-]+)?`

// lazily compiles a pattern at its first use, so that other commands do not pay for it at their start.
func lazily(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

// dependencyNamed matches a name and the version after it. ">=" pins nothing, so it gives no version.
func dependencyNamed(name string) func() *regexp.Regexp {
	return lazily(`(?m)(?:^|[^\w-])(?:` + name + `)(?:\[\w+\])?(?:</artifactId>\s*<version>|" Version="|":\s*"[~^]?|" %+ "|` +
		`['"], version: ['"]| v|\s*[=~]=\s*| = "[~^=]*|:|[^\w/-]|$)` + versionPattern)
}

// Libraries returns the Kafka libraries of a service's build.
func (s *Service) Libraries() (all []Library) {
	for _, l := range libraries {
		var best *Library
		for _, b := range s.Builds {
			at := l.pattern().FindSubmatchIndex(b.Text)
			if at == nil || best != nil && (best.Version != "" || at[2] < 0) {
				continue
			}
			best = &Library{Name: l.name, Client: l.client, Path: b.Path, Line: 1 + bytes.Count(b.Text[:at[0]+1], []byte("\n"))}
			if at[2] >= 0 {
				best.Version = s.version(string(b.Text[at[2]:at[3]]))
			}
		}
		if best != nil {
			all = append(all, *best)
		}
	}
	return all
}

// version replaces a property of the build by its value.
func (s *Service) version(text string) string {
	if !strings.HasPrefix(text, "$") {
		return text
	}
	definition := regexp.MustCompile(`\b` + regexp.QuoteMeta(strings.TrimLeft(text, "${")) + `(?:>|\s*=\s*['"]?)(\d+\.\d+[\w.]*)`)
	for _, f := range slices.Concat(s.Builds, s.Configuration) {
		if found := definition.FindSubmatch(f.Text); found != nil {
			return string(found[1])
		}
	}
	return ""
}
