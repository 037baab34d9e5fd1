package remedy

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// The group configuration that replaces two client settings under the consumer protocol (KIP-848).
const (
	groupPrefix       = "consumer."
	GroupSessionKey   = groupPrefix + SessionKey
	GroupHeartbeatKey = groupPrefix + HeartbeatKey
)

const (
	protocolKey = "group.protocol"
	franzOptIn  = "kgo.ServerSideBalancer()"
)

// OptIn says how the fleet's client switches to the consumer protocol.
func OptIn(f *scenario.Fleet) string {
	if f.Plan.Client == "franz-go" {
		return "Add " + franzOptIn + " (franz-go 1.22 or later, which recommends Kafka 4.3 or later). " +
			"The first balancer must be sticky, cooperative-sticky or range, or the client stays classic."
	}
	if f.TasksOf != "" {
		return "Set consumer.override." + protocolKey + "=consumer in the connector. Remove its overrides of " + SessionKey + ", " + HeartbeatKey + " and " + AssignorKey + "."
	}
	version := ""
	if f.Plan.Client == "librdkafka" {
		version = " (librdkafka 2.12 or later)"
	}
	return "Set " + protocolKey + "=consumer" + version + ". Remove " + SessionKey + ", " + HeartbeatKey + " and " + AssignorKey + " from the client."
}

// RemoteAssignor says how the fleet's client asks the broker for the uniform or the range assignor.
func RemoteAssignor(f *scenario.Fleet, name string) string {
	switch {
	case f.Plan.Client != "franz-go":
		return "group.remote.assignor=" + name
	case name == "range":
		return "kgo.Balancers(kgo.RangeBalancer())"
	}
	return "kgo.Balancers(kgo.CooperativeStickyBalancer())"
}

// GroupRollout says how a group configuration is changed.
const GroupRollout = "Change the group's configuration with kafka-configs.sh; consumers need no restart for that."

// StaticCrashWarning is the cost of static membership for a fleet that is RefusedAfterCrash.
const StaticCrashWarning = "After a crash, a static member fails with UNRELEASED_INSTANCE_ID until its old session expires."

// RefusedAfterCrash reports whether UNRELEASED_INSTANCE_ID ends a consumer of the fleet. franz-go retries.
func RefusedAfterCrash(f *scenario.Fleet) bool {
	return f.Plan.Config.ConsumerProtocol && f.Plan.Client != "franz-go"
}

// RevokesInThreePolls reports whether three batches in a row must fit into the fleet's max.poll.interval.ms.
func RevokesInThreePolls(f *scenario.Fleet) bool {
	return f.Plan.Config.ConsumerProtocol && Profile(f).OnJava()
}

// Migration returns the index of the event that moves a classic fleet to the consumer protocol, or -1.
func Migration(s *scenario.Scenario, f *scenario.Fleet) int {
	return slices.IndexFunc(s.Events, func(e scenario.Event) bool {
		return !f.Plan.Config.ConsumerProtocol && e.Plan != nil && e.Plan.Config.ConsumerProtocol && Affects(&e, f)
	})
}

// Rollback returns the event that returns a fleet of a group from the consumer protocol to the classic one, if no other change of
// that fleet follows. Otherwise it returns nil.
func Rollback(s *scenario.Scenario, group string) *scenario.Event {
	for _, f := range Fleets(s, group) {
		var last *scenario.Event
		for i := range s.Events {
			if e := &s.Events[i]; e.Plan != nil && Affects(e, f) && (last == nil || e.At >= last.At) {
				last = e
			}
		}
		migrated := f.Plan.Config.ConsumerProtocol || Migration(s, f) >= 0
		if migrated && last != nil && !last.Plan.Config.ConsumerProtocol {
			return last
		}
	}
	return nil
}

// Migrated returns a classic fleet with the settings of that event, or nil.
func Migrated(s *scenario.Scenario, f *scenario.Fleet) *scenario.Fleet {
	i := Migration(s, f)
	if i < 0 {
		return nil
	}
	after := *f
	after.Plan.Config = s.Events[i].Plan.Config
	return &after
}

// Revocation compares the three polls that a Java consumer can need to revoke a partition with the time that it has.
type Revocation struct {
	Batch time.Duration // a full one
	Takes time.Duration // that batch and two typical ones
	Limit time.Duration // max.poll.interval.ms
}

// SlowRevocation returns the revocation of a fleet, after its migration if it has one, and whether it exceeds its limit.
func SlowRevocation(s *scenario.Scenario, of *scenario.Fleet) (r Revocation, slow bool) {
	f := *of
	if m := Migrated(s, of); m != nil {
		f = *m
	}
	if !RevokesInThreePolls(&f) {
		return r, false
	}
	f.Plan.OnRevoke, f.Plan.OnAssign = random.Distribution{}, random.Distribution{}
	r.Batch, r.Limit = FullBatch(s, &f), f.Plan.Config.MaxPollInterval
	f.Plan.Processing = random.Constant(f.Plan.Processing.Quantile(0.5))
	r.Takes = r.Batch + 2*FullBatch(s, &f)
	return r, r.Takes >= r.Limit
}

// HiddenPollTimeout warns of a batch that fits into a fleet's poll interval only once, or returns "".
func HiddenPollTimeout(s *scenario.Scenario, f *scenario.Fleet, batch time.Duration) string {
	f = cmp.Or(Migrated(s, f), f)
	if limit := f.Plan.Config.MaxPollInterval; !RevokesInThreePolls(f) || batch >= limit || 2*batch < limit {
		return ""
	}
	return "Two batches of " + Span(batch.Round(time.Second)) + " can evict a member, which no run shows. " + answer.TwoBatches
}

// RevokedTooLate reports whether a member was evicted during a batch because it had not revoked its partitions.
func RevokedTooLate(e metrics.Eviction) bool {
	return e.Cause == trace.RevocationExpired && e.Busy.Kind == trace.ProcessingBegan && e.Busy.Why != trace.ErrorBackOff
}

// KeyFor returns the name that SessionKey or HeartbeatKey has under the fleet's protocol.
func KeyFor(f *scenario.Fleet, key string) string {
	if f.Plan.Config.ConsumerProtocol {
		return groupPrefix + key
	}
	return key
}

// IsSession reports whether the timer is a session timeout, under either protocol.
func (t Timer) IsSession() bool { return t.Key == SessionKey || t.Key == GroupSessionKey }

// IsGroupPath reports whether a --set key is a group configuration.
func IsGroupPath(path string) bool { return strings.Contains(path, ".config."+groupPrefix) }

// Plans lists the plans of a group's fleets, and those that events give them.
func Plans(s *scenario.Scenario, group string) (all []*consumers.Plan) {
	for _, f := range Fleets(s, group) {
		all = append(all, &f.Plan)
	}
	for i := range s.Events {
		if p := s.Events[i].Plan; p != nil && p.Group == group {
			all = append(all, p)
		}
	}
	return all
}

// GroupCommand writes the changes to a group's configuration as a shell command, and returns the other changes.
func GroupCommand(s *scenario.Scenario, group string, changes []scenario.Change) (lines []string, rest []scenario.Change) {
	var pairs []string
	for _, c := range changes {
		if !slices.ContainsFunc(Fleets(s, group), func(f *scenario.Fleet) bool { return strings.HasPrefix(c.Key, Path(f, groupPrefix)) }) {
			rest = append(rest, c)
			continue
		}
		pairs = append(pairs, c.Key[strings.LastIndex(c.Key, groupPrefix):]+"="+new(syntax).duration(c.Value))
	}
	if pairs == nil {
		return nil, rest
	}
	return []string{
		`kafka-configs.sh --bootstrap-server "$BROKER" --alter --entity-type groups \`,
		`  --entity-name '` + strings.ReplaceAll(group, `'`, `'\''`) + `' --add-config \`,
		"  " + strings.Join(slices.Compact(pairs), ","),
	}, rest
}
