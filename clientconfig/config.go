// Package clientconfig reads the configuration of a deployed consumer: application files, manifests, a broker's
// properties and the output of Kafka's tools.
//
// Every format takes the same steps. A parser flattens a file to positioned keys (syntax.go). Manifests are split into
// workloads and their environment (workloads.go). Profiles and placeholders are resolved. A table for each framework
// maps the keys to Kafka's (frameworks.go), and the application's own keys are matched by name (names.go). Then one
// consumer is selected (consumers.go) and its values are converted (take.go).
//
// A directory is split into services and their files (directory.go). Settings in source code join the configuration
// when its placeholders are resolved (code.go), and the build decides the client (libraries.go).
//
// A key that looks like a group setting is either taken or listed in Config.Left. The values of other keys are never
// kept, so no password can reach a scenario.
//
//	c, err := clientconfig.Read("consumer.properties", text, clientconfig.Detect("consumer.properties", text), "")
package clientconfig

import (
	"time"

	"simulate/sim/scenario"
)

// Format is how a client is configured.
type Format string

// The formats.
const (
	Properties Format = "properties" // of the Java consumer
	Spring     Format = "spring"     // of Spring Boot, as YAML or as properties
	Librdkafka Format = "librdkafka" // JSON
	YAML       Format = "yaml"
	JSON       Format = "json" // with comments, as in appsettings.json
	HOCON      Format = "hocon"
	Env        Format = "env" // NAME=value lines, optionally in [sections]
	JavaScript Format = "js"  // object literals, as for kafkajs
	ToolOutput Format = "cli" // of kafka-consumer-groups, kafka-topics or kafka-configs with --describe
)

// Formats lists the formats.
func Formats() []Format {
	return []Format{Properties, Spring, Librdkafka, Logged, YAML, JSON, HOCON, Env, JavaScript, ToolOutput}
}

// Config is what a file says of the consumers of a group.
type Config struct {
	Name   string // of the file
	Format Format
	Client string // of scenarios

	Group    *Setting  // group.id, a string; nil when the file does not say
	Static   *Setting  // group.instance.id; its value is not kept, for each process has another one
	Settings []Setting // Kafka's keys that are modelled, each once, in the order of the file

	// Of Spring's listener container; nil when the file does not say.
	Concurrency *Setting // consumers a process, an int64 of at least 1
	PollTimeout *Setting // a time.Duration
	Idle        *Setting // a time.Duration between polls

	// Deployment has the topics, replicas, pods, rollout and broker settings, with the keys of scenario.LinkedValue.
	Deployment    []Setting
	Members       *Setting // consumers in the running group, an int64
	ClientAssumed bool     // no file shows which client library is used
	Consumers     []string // selectors of all consumers in the files, if there are several
	Workload      string   // the selected Kubernetes workload or Compose service, or ""

	// Assumed lists the settings that bear on the group and whose values the files do not show. Note says why.
	Assumed []Setting

	CodeRead bool     // source code that defines the consumer was read
	Service  string   // of a directory: the selector of this consumer
	Files    []string // of a directory: the files that were used

	SharedInstanceID bool // several replicas have the same group.instance.id

	Left  []Left   // what is not taken over, in the order of the file
	Notes []string // what else there is to know, one line each

	selector string // the name of the consumer among those of the files
	declared bool   // by a framework or by code, not only by the application's own keys

	extra []scenario.LinkedValue // what a linker gives besides Values
}

// Setting is a value and where it came from.
type Setting struct {
	Key   string // Kafka's
	Value any    // int64 of milliseconds, int of something else, bool, string, or []string of assignors; of Spring as Config says
	Line  int    // in the file
	Note  string // how the value came about, when it is not there as it is

	File   string
	Column int

	Spelled, Text string // the key and the value of a timeout, a number or the assignors, as the file writes them

	Supplier, KeyFile string // see scenario.Origin
	Variable          bool
}

// Reason says why something is not taken over.
type Reason uint8

// The reasons.
const (
	NoEffect    Reason = iota // a key of the client that has no effect on its group
	Placeholder               // the value is known only where the client runs
	Overridden                // the file says it again, with more weight
	NotModelled               // what it says has no equal in a scenario
	OfBroker                  // a key of brokers; from here on a key of no consumer
	OfProducer                // a key of producers
	Unknown                   // a key that nobody knows
	NotSelected               // it belongs to another consumer or to an inactive profile
)

// Left is a key that is not taken over. Its value is not kept.
type Left struct {
	Key    string // as the file spells it, if it looks like a key
	Line   int
	Reason Reason
	Why    string // more about it, or ""

	File    string
	Setting string // the Kafka setting that the key seems to mean, or ""
}

// MostBytes bounds a file: a configuration has a few kilobytes.
const MostBytes = 1 << 20

// Read reads the text of a file. client is that of scenarios whose defaults and rules count, "" for the one that goes
// with the format. The error is a *scenario.Errors with all mistakes.
func Read(name string, text []byte, format Format, client string) (*Config, error) {
	return ReadFiles([]File{{Name: name, Text: text, Format: format}}, Options{Client: client})
}

// longestKey bounds names of settings; those in a file of garbage would fill the memory.
const longestKey = 300

// below joins keys; one in brackets is taken as it is.
func below(key, next string) string {
	switch {
	case len(key)+len(next) > longestKey:
		return "?" // a key of nobody, whatever is below
	case key == "" || (next != "" && next[0] == '['):
		return key + next
	}
	return key + "." + next
}

// Find returns the setting of one of Kafka's keys.
func (c *Config) Find(key string) (Setting, bool) {
	for _, s := range c.Settings {
		if s.Key == key {
			return s, true
		}
	}
	return Setting{}, false
}

// Millis returns the time that a setting gives in milliseconds.
func (s Setting) Millis() time.Duration { return time.Duration(s.Value.(int64)) * time.Millisecond }
