package runner

import (
	"slices"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// Limits of the model that bear only on some scenarios.
const (
	noRecords     = "lag: no topic has a rate or a backlog, so polls return no records"
	withRecords   = "record sizes, key skew, retention, producer outages and prefetching: records arrive evenly in all partitions"
	metadataLimit = "metadata refresh after a lost connection: consumers see topic changes only at periodic refreshes or when a topic is missing"
	brokerLimit   = "controller, replication and leader balancing: failover uses measured delays, and leadership does not move back"
	dataLimit     = "leaders of data partitions: a broker fault affects only __consumer_offsets"
	rackLimit     = "racks: client.rack neither changes the assignment nor triggers a rebalance (KIP-881)"
)

// notModelled says what a real cluster has and no run has.
var notModelled = []string{
	noRecords, metadataLimit, brokerLimit, dataLimit, rackLimit,
	"CPU load: requests cost brokers and consumers no processing time",
	"TLS, SASL, ACLs and quotas",
	"clock skew between machines",
	"transactions",
}

// limits returns the items of missing that can change the result of this scenario.
func limits(s *scenario.Scenario) []string {
	var list []string
	if s.HasRecords() {
		list = append(list, withRecords)
	}
	if slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Topic != "" }) {
		list = append(list, metadataLimit)
	}
	if s.MovesCoordinators() {
		list = append(list, brokerLimit, dataLimit)
	}
	if slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return f.Plan.Config.Rack != "" }) {
		list = append(list, rackLimit)
	}
	return append(list, missing(s)[len(notModelled):]...)
}

// missing adds what the clients of a scenario do besides, those included that come by an event.
func missing(s *scenario.Scenario) []string {
	list := slices.Clone(notModelled)
	if s.HasRecords() {
		list[0] = withRecords
	}
	if s.UsesConsumerProtocol() {
		list = append(list, "consumer protocol: the coordinator behaves as in Kafka 4.4.0; custom server assignors and assignor run time are left out")
	}
	add := func(client string) {
		profile, _ := consumers.FindProfile(client)
		for _, text := range profile.NotModelled {
			if !slices.Contains(list, text) {
				list = append(list, text)
			}
		}
	}
	for i := range s.Fleets {
		add(s.Fleets[i].Plan.Client)
	}
	for i := range s.Events {
		if p := s.Events[i].Plan; p != nil {
			add(p.Client)
		}
	}
	return list
}
