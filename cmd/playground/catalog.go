package main

import (
	"fmt"
	"strings"

	"github.com/BurntSushi/toml"

	"simulate/scenarios"
	"simulate/sim/scenario"
)

// lesson introduces a built-in scenario by its symptom, and suggests one change.
type lesson struct {
	Name    string   `json:"name"`
	Symptom string   `json:"symptom"`
	Look    string   `json:"look"`    // what to look for in the unchanged run
	Try     string   `json:"try"`     // the suggestion's button
	Changes []string `json:"changes"` // KEY=VALUE, as --set takes them
	Result  string   `json:"result"`  // what to look for after the change
}

// lessons are the first choices of the page, which opens on the first one. TestLessons checks what each result claims.
var lessons = []lesson{{
	Name: "slow-poll", Symptom: "A rebalance is stuck",
	Look: "One consumer hangs in a batch but keeps heartbeating. The others wait for it to rejoin.",
	Try:  "Try the cooperative assignor", Changes: []string{"fleet.invoice-writer.config.partition.assignment.strategy=cooperative-sticky"},
	Result: "The rebalance still waits, but the healthy consumers keep their partitions. A lower max.poll.interval.ms ends the wait sooner.",
}, {
	Name: "gc-pause-long", Symptom: "A healthy consumer is evicted",
	Look: "A GC pause also stops the heartbeats. The session expires, so the group rebalances without the consumer, then again with it.",
	Try:  "Try a 2m session timeout", Changes: []string{"fleet.order-processor.config.session.timeout.ms=120000"},
	Result: "The consumer stays in the group, but its partitions wait for the whole pause. A real crash now takes up to 2m to detect.",
}, {
	Name: "crash-loop", Symptom: "One crashing pod stops all",
	Look: "A crashed consumer sends no LeaveGroup. After each restart, the rebalance waits for its stale member's session to expire.",
	Try:  "Try static membership", Changes: []string{"fleet.mailer.static=true"},
	Result: "Each restart replaces its own stale member without a rebalance. Only the crashed consumer's partitions wait.",
}, {
	Name: "vicious-circle", Symptom: "Lag and rebalances never end",
	Look: "After an outage, a full batch takes longer than max.poll.interval.ms. Consumers leave before they commit, and get the same batch again.",
	Try:  "Try 100 records per poll", Changes: []string{"fleet.payments.config.max.poll.records=100"},
	Result: "The outage still causes poll timeouts. After it, each batch fits within the timeout, so the group catches up.",
}, {
	Name: "rolling-restart", Symptom: "Every deployment rebalances",
	Look: "Each stop and each start causes a rebalance. They are short, so this is normal and needs no fix.",
	Try:  "Try static membership", Changes: []string{"fleet.order-service.static=true"},
	Result: "The rebalances are gone, but downtime is higher: partitions now wait for their consumer to restart.",
}, {
	Name: "network-drop", Symptom: "The network drops out",
	Look: "The session survives a 30s outage, but expires during a 75s outage.",
	Try:  "Try a 2m session timeout", Changes: []string{"fleet.click-counter.config.session.timeout.ms=120000"},
	Result: "The consumer stays in the group, but its partitions wait for the whole outage.",
}, {
	Name: "liveness-probe", Symptom: "A liveness probe kills a pod",
	Look: "A long batch fails the liveness probe. The restarted consumer joins as a new member and waits for its own stale member.",
	Try:  "Try static membership", Changes: []string{"fleet.reports.static=true"},
	Result: "The restart needs no rebalance, so the other consumers keep working. The probe still kills the consumer.",
}, {
	Name: "kip-848/slow-poll", Symptom: "KIP-848: stuck in Reconciling",
	Look: "A stalled consumer cannot revoke a partition that a new member needs. The other consumers keep working.",
	Try:  "Try a 1m poll interval", Changes: []string{"fleet.orders.config.max.poll.interval.ms=60000"},
	Result: "The stalled consumer leaves sooner and its partitions move. Any batch longer than 1m now has the same effect.",
}}

// builtIn is an entry in the list of all built-in scenarios.
type builtIn struct {
	Name        string `json:"name" toml:"-"`
	Description string `json:"description"`
}

func builtIns() ([]builtIn, error) {
	var all []builtIn
	for _, name := range scenarios.Names() {
		text, _ := scenarios.Read(name)
		head, _, _ := strings.Cut(string(text), "\n[") // decoding all tables of all scenarios takes a second
		entry := builtIn{Name: name}
		if _, err := toml.Decode(head, &entry); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		all = append(all, entry)
	}
	return all, nil
}

func readBuiltIn(name string) (string, error) {
	text, ok := scenarios.Read(name)
	if !ok {
		return "", fmt.Errorf("no built-in scenario is called %s; pick one from the list", scenario.Brief(name))
	}
	return string(text), nil
}
