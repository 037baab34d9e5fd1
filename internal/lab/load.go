//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/BurntSushi/toml"

	"simulate/sim/consumers"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// load reads a scenario. Only the settings that the file writes are passed on, so a recording tests the defaults too.
func load(file string) (*experiment, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var raw struct {
		Broker, Brokers, Network map[string]any
		Fleet, Event             []struct{ Config map[string]any }
	}
	_, rawErr := toml.Decode(string(text), &raw)
	x := &experiment{id: strings.TrimSuffix(filepath.Base(file), ".toml"), text: string(text), protocol: "classic", broker: flatten(raw.Broker)}
	for _, f := range raw.Fleet {
		x.fleetConfig = append(x.fleetConfig, flatten(f.Config))
	}
	for _, e := range raw.Event {
		x.eventConfig = append(x.eventConfig, flatten(e.Config))
	}
	if x.Scenario, _, err = scenario.Load(file, text); err != nil || rawErr != nil {
		return nil, errors.Join(err, rawErr)
	}
	if x.UsesConsumerProtocol() {
		x.protocol = "consumer"
	}
	var problems []error
	refuse := func(bad bool, format string, args ...any) {
		if bad {
			problems = append(problems, fmt.Errorf("%s: %s", file, fmt.Sprintf(format, args...)))
		}
	}
	refuse(len(raw.Brokers)+len(raw.Network) > 0 || x.Broker.Kafka != "4" || x.Jitter != nil,
		"the lab runs one Kafka 4 broker on loopback; remove [brokers], [network], kafka and jitter")
	x.checkFleets(refuse)
	x.checkEvents(refuse)
	return x, errors.Join(problems...)
}

var assignorClasses = properties{"range": "Range", "roundrobin": "RoundRobin", "sticky": "Sticky", "cooperative-sticky": "CooperativeSticky"}

// flatten turns a TOML table into Java properties.
func flatten(table map[string]any) properties {
	p := properties{}
	for key, value := range table {
		if inner, ok := value.(map[string]any); ok {
			for rest, text := range flatten(inner) {
				p[key+"."+rest] = text
			}
			continue
		}
		words := strings.FieldsFunc(fmt.Sprint(value), func(r rune) bool { return strings.ContainsRune("[], ", r) })
		for i, word := range words {
			if d, err := time.ParseDuration(word); err == nil {
				words[i] = fmt.Sprint(d.Milliseconds())
			} else if class := assignorClasses[word]; class != "" && strings.HasSuffix(key, "strategy") {
				words[i] = "org.apache.kafka.clients.consumer." + class + "Assignor"
			}
		}
		p[key] = strings.Join(words, ",")
	}
	return p
}

type refusal func(bad bool, format string, args ...any)

func fixed(all ...random.Distribution) bool {
	return !slices.ContainsFunc(all, func(d random.Distribution) bool { return !d.IsConstant() || d.A%time.Millisecond != 0 })
}

func (x *experiment) checkFleets(refuse refusal) {
	refuse(len(x.Groups()) > 1, "the lab records one group; give all fleets the same group")
	for key := range x.broker {
		refuse(!strings.HasPrefix(key, "group.") && !strings.HasPrefix(key, "offsets."), "the lab takes only group.* and offsets.* broker settings; remove %s", key)
	}
	for _, config := range slices.Concat(x.fleetConfig, x.eventConfig) {
		for key := range config {
			refuse(key == "bootstrap.servers" || strings.HasPrefix(key, "sasl.") || strings.HasPrefix(key, "security."), "clients connect only to the lab's broker; remove %s", key)
		}
	}
	for _, f := range x.Fleets {
		p := &f.Plan
		refuse(p.Client != consumers.Newest && p.Client != p.Framework(), "fleet %s: the lab runs java, spring, streams and connect, not %s", f.Name, p.Client)
		refuse(f.Pod != nil || len(f.Pauses) > 0 || f.TasksOf != "" || p.Pattern != "" || p.OnAssign.A+p.OnRevoke.A+p.OnLost.A > 0,
			"fleet %s: the lab cannot apply pod, pauses, tasks-of, pattern or callback times", f.Name)
		refuse(!fixed(p.Boot, p.Processing, p.PerRecord, p.OnAssign, p.OnRevoke, p.OnLost), "fleet %s: write each time as whole milliseconds, not as a distribution", f.Name)
		refuse(p.Framework() != "" && p.Processing.A > 0, "fleet %s: a framework calls the application for each record; replace processing with per-record", f.Name)
	}
}

var verbs = []scenario.Verb{scenario.Start, scenario.Stop, scenario.Kill, scenario.Restart, scenario.Pause, scenario.Stall, scenario.FailRecords}

func (x *experiment) checkEvents(refuse refusal) {
	for i, e := range x.Events {
		if !slices.Contains(verbs, e.Do) {
			refuse(true, "event %d: the lab cannot apply %s; it applies %v", i+1, e.Do, verbs)
			continue
		}
		refuse(e.Every != nil || !fixed(e.For, e.Down), "event %d: the lab needs fixed times; remove every and distributions", i+1)
		refuse(e.Close != consumers.CloseOptions{} || e.Instance != nil, "event %d: the lab cannot apply close options or an instance ID; for Streams, set leave-group-on-close", i+1)
		for _, who := range e.Who {
			n := slices.IndexFunc(x.Fleets, func(f scenario.Fleet) bool { return slices.Contains(f.Members(), who.Name) })
			if refuse(n < 0, "event %d: name processes, such as %s, instead of %s", i+1, x.Fleets[0].Member(1), who); n < 0 {
				continue
			}
			p := &x.Fleets[n].Plan
			refuse(e.Plan != nil && e.Plan.Client != p.Client, "event %d: the lab cannot change the client; use a second fleet", i+1)
			refuse(e.Do == scenario.Stall && (p.Framework() == consumers.KafkaConnect || p.Framework() != "" && !x.HasRecords()),
				"event %d: a stall needs client java, or spring or streams with records", i+1)
		}
	}
}
