package fidelity

import (
	"bytes"
	"cmp"
	"compress/gzip"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"simulate/sim/consumers"
	"simulate/sim/coordinator"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Recordings of the consumer protocol (KIP-848) are compared in two ways. The group's events form one sequence, with the
// classic ones. The states of each member form a sequence of their own, because the order between members is only the
// phase of their heartbeats.

//go:embed testdata/consumer.jsonl.gz
var keptConsumer []byte

// KeptConsumer returns the recordings of the consumer protocol that are kept beside the code.
func KeptConsumer() ([]Recording, error) {
	unzipped, err := gzip.NewReader(bytes.NewReader(keptConsumer))
	if err != nil {
		return nil, fmt.Errorf("consumer.jsonl.gz: %w", err)
	}
	return readLines(unzipped)
}

// The kinds of events, as recordings name them.
const (
	consumerJoined     = "ConsumerMemberJoined"
	consumerLeft       = "ConsumerMemberLeft"
	consumerFenced     = "ConsumerMemberFenced"
	consumerAway       = "ConsumerStaticLeft"
	consumerReplaced   = "ConsumerStaticReplaced"
	instanceUnreleased = "ConsumerInstanceUnreleased"
	groupEpoch         = "ConsumerGroupEpoch"
	targetAssignment   = "TargetAssignment"
	upgraded           = "ConsumerGroupUpgraded"
	downgraded         = "ConsumerGroupDowngraded"
	upgradeRefused     = "ConsumerUpgradeRefused"
	regexResolved      = "ConsumerRegexResolved"
	memberState        = "MemberState"
)

var inConsumerRuns = []string{
	consumerJoined, consumerLeft, consumerFenced, consumerAway, consumerReplaced, instanceUnreleased, groupEpoch,
	targetAssignment, upgraded, downgraded, upgradeRefused, regexResolved, memberState,
}

// ConsumerTimeline is what a timeline of the consumer protocol has besides.
type ConsumerTimeline struct {
	States              map[string][]Event // by member
	EpochBumps, Targets int
	Epoch, Members      int    // at the end
	Type                string // at the end; "" in recordings that have none of these three
}

func (c *Case) usesConsumerProtocol() bool { return c.Protocol == wire.ConsumerProtocol }

// addState appends a member's state, unless it repeats the previous one.
func (t *ConsumerTimeline) addState(at time.Duration, member string, epoch int, state string, assigned, revoking int) {
	key := Key{Kind: memberState, Member: member, Generation: epoch, Reason: fmt.Sprintf("%s, %d assigned, %d revoking", state, assigned, revoking)}
	if list := t.States[member]; len(list) == 0 || list[len(list)-1].Key != key {
		t.States[member] = append(list, Event{At: at, Key: key})
	}
}

func init() {
	type config = coordinator.Config
	maps.Copy(brokerSettings, map[string]func(*config, any) error{
		"group.consumer.session.timeout.ms":        duration(func(c *config) *time.Duration { return &c.Consumer.SessionTimeout }),
		"group.consumer.heartbeat.interval.ms":     duration(func(c *config) *time.Duration { return &c.Consumer.HeartbeatInterval }),
		"group.consumer.assignment.interval.ms":    duration(func(c *config) *time.Duration { return &c.Consumer.AssignmentInterval }),
		"group.consumer.regex.refresh.interval.ms": duration(func(c *config) *time.Duration { return &c.Consumer.RegexRefreshInterval }),
		"group.consumer.max.size":                  value(func(c *config) *int { return &c.Consumer.MaxSize }, wholeNumber),
		"group.consumer.assignors":                 value(func(c *config) *string { return &c.Consumer.Assignors }, text),
		"group.consumer.migration.policy":          value(func(c *config) *string { return &c.Consumer.MigrationPolicy }, text),
	})
	for _, name := range []string{"session.timeout.ms", "heartbeat.interval.ms", "assignment.interval.ms"} {
		brokerSettings["group.consumer.min."+name], brokerSettings["group.consumer.max."+name] = noEffect, noEffect
	}
	consumerSettings["group.remote.assignor"] = value(func(c *consumers.Config) *string { return &c.RemoteAssignor }, text)
	consumerSettings["group.protocol"] = func(c *consumers.Config, v any) error {
		c.ConsumerProtocol = v == wire.ConsumerProtocol
		return nil
	}
}

// pinTopics gives the topics their recorded IDs, which decide the assignor's order.
func (b *builder) pinTopics() error {
	b.scenario.TopicIDs = map[string]wire.UUID{}
	for name, text := range b.given.TopicIDs {
		id, err := base64.RawURLEncoding.DecodeString(text)
		if err != nil || len(id) != len(wire.UUID{}) {
			return fmt.Errorf("topic ID %q is malformed", text)
		}
		b.scenario.TopicIDs[name] = wire.UUID(id)
	}
	return nil
}

// readConsumer adds what a recording of the consumer protocol has besides. o.Events must still be complete.
func (o *Observed) readConsumer(text []byte, run *recordedRun) error {
	var recorded struct {
		Observed struct {
			Events []struct {
				State                     string
				Epoch, Assigned, Revoking int
			}
			Epoch   int    `json:"final_epoch"`
			Type    string `json:"final_type"`
			Members int    `json:"final_members"`
		}
	}
	if err := json.Unmarshal(text, &recorded); err != nil {
		return fmt.Errorf("observed: %w", err)
	}
	seen := recorded.Observed
	c := &ConsumerTimeline{States: map[string][]Event{}, Epoch: seen.Epoch, Members: seen.Members, Type: seen.Type}
	maps.Copy(o.Kinds, setOf(inConsumerRuns))
	if run.Observed.StableIs != "" { // the lab reads only logs, which do not show all of these
		maps.Copy(o.Kinds, setOf(inJavaRuns))
	}
	o.Consumer, o.Allowed = c, Allowance{Time: tolerance}
	var events []Event
	for i, e := range o.Events {
		more := seen.Events[i]
		e.Generation = max(e.Generation, more.Epoch)
		switch n := len(events); e.Kind {
		case memberState:
			c.addState(e.At, e.Member, more.Epoch, more.State, more.Assigned, more.Revoking)
			continue
		case groupEpoch:
			c.EpochBumps++
		case targetAssignment:
			c.Targets++
		case consumerFenced:
			e.Reason = cmp.Or(e.Reason, trace.SessionExpired.String())
		case loaded:
			// A killed broker loads the group twice, and serves no client in between.
			if n >= 2 && events[n-2].Kind == loaded && events[n-1].Kind == unloading && e.At-events[n-2].At < unsettled {
				events = events[:n-2]
			}
		}
		events = append(events, e)
	}
	o.Events = events
	if c.EpochBumps > 0 && c.Targets == 0 { // the broker did not log at DEBUG
		delete(o.Kinds, targetAssignment)
		delete(o.Kinds, memberState)
	}
	for _, e := range run.Observed.ClientEvents {
		if e.Kind == "poll-timeout" || e.Kind == "fatal" {
			o.Callbacks = append(o.Callbacks, Callback{At: millis(e.AtMs), Who: e.Who, Kind: e.Kind})
		}
	}
	return nil
}

// consumerEvent translates an event of a case with the consumer protocol. It reports false if the classic rules apply.
func (t *translator) consumerEvent(e trace.Event) bool {
	c := t.timeline.Consumer
	switch e.Kind {
	case trace.PollTimeout, trace.ConsumerFailed:
		kind := map[trace.Kind]string{trace.PollTimeout: "poll-timeout", trace.ConsumerFailed: "fatal"}[e.Kind]
		t.timeline.Callbacks = append(t.timeline.Callbacks, Callback{At: e.At.SinceStart(), Who: memberOf(e.Who), Kind: kind})
	case trace.GroupLoaded, trace.GroupUnloaded:
		c.Members = int(e.Members)
		return false
	case trace.GroupCreated, trace.GroupBecame:
		if c.Type = wire.ClassicProtocol; e.ConsumerGroup {
			c.Type, c.Epoch, t.timeline.Counts.State = wire.ConsumerProtocol, int(e.Generation), e.To.String()
		}
	case trace.GroupConverted:
		c.Type, c.Epoch = e.Protocol, int(e.Generation)
	case trace.MemberAdded:
		c.Members++
	case trace.MemberRemoved:
		c.Members--
	case trace.EpochBumped:
		c.Epoch = int(e.Generation)
		c.EpochBumps++
	case trace.TargetComputed:
		c.Targets++
	case trace.MemberAdvanced:
		if assigned, revoking := e.Assignment(); e.Reason == trace.NoReason {
			c.addState(e.At.SinceStart(), t.names.of(e.Member), int(e.Generation), e.Text, len(assigned), len(revoking))
		}
	}
	if !e.ConsumerGroup && e.Kind != trace.GroupConverted {
		return false
	}
	if key := consumerKey(e, t.names.of(e.Member)); key.Kind != "" {
		t.add(e, key)
	}
	return true
}

func consumerKey(e trace.Event, member string) Key {
	switch k := e.Kind; {
	case k == trace.JoinReceived && e.Err == wire.MemberIDRequired:
		return Key{Kind: memberIDIssued, Member: member}
	case k == trace.JoinReceived && e.Other != "":
		return Key{Kind: consumerReplaced, Member: member}
	case k == trace.JoinReceived:
		return Key{Kind: consumerJoined, Member: member}
	case k == trace.LeaveReceived && e.Generation == wire.StaticLeaveEpoch:
		return Key{Kind: consumerAway, Member: member}
	case k == trace.LeaveReceived:
		return Key{Kind: consumerLeft, Member: member}
	case k == trace.MemberRemoved && e.Reason != trace.Left && e.Reason != trace.StaticReplaced:
		return Key{Kind: consumerFenced, Member: member, Reason: e.Reason.String()}
	case k == trace.InstanceUnreleased:
		return Key{Kind: instanceUnreleased, Member: member}
	case k == trace.EpochBumped:
		return Key{Kind: groupEpoch, Generation: int(e.Generation)}
	case k == trace.TargetComputed:
		return Key{Kind: targetAssignment, Generation: int(e.Generation)}
	case k == trace.GroupConverted && e.Protocol == wire.ConsumerProtocol:
		return Key{Kind: upgraded}
	case k == trace.GroupConverted:
		return Key{Kind: downgraded}
	case k == trace.MigrationRefused && e.Operation == trace.Upgrade:
		return Key{Kind: upgradeRefused}
	case k == trace.RegexResolved:
		return Key{Kind: regexResolved}
	}
	return Key{}
}

// compareConsumer adds the members' states and the counts of the consumer protocol.
func (c *Comparison) compareConsumer(o *Observed, simulated Timeline) {
	was, is := o.Consumer, simulated.Consumer
	members := maps.Clone(was.States)
	maps.Copy(members, is.States)
	for _, m := range slices.Sorted(maps.Keys(members)) {
		c.Lines = append(c.Lines, compareEvents(settled(was.States[m], o.Kinds, o.End), settled(is.States[m], o.Kinds, o.End), o.Allowed.Time, nil)...)
	}
	c.Wrong = nil
	check := func(name string, got, recorded any) {
		if got != recorded {
			c.Wrong = append(c.Wrong, wrongCount(name, got, recorded))
		}
	}
	check("epoch bumps", is.EpochBumps, was.EpochBumps)
	if o.Kinds[targetAssignment] && max(is.Targets-was.Targets, was.Targets-is.Targets) > 1 { // a heartbeat may race the assignment interval
		check("targets", is.Targets, was.Targets)
	}
	if was.Type == "" { // such a recording has no member IDs either, so partition numbers cannot be compared
		c.Callbacks = compareCallbacks(countsOnly(o.Callbacks), countsOnly(o.heard(simulated.Callbacks)))
		return
	}
	check("rebalances", simulated.Counts.Rebalances, o.Counts.Rebalances)
	check("state", simulated.Counts.State, o.Counts.State)
	check("type", is.Type, was.Type)
	check("members", is.Members, was.Members)
	if was.Type == wire.ConsumerProtocol {
		check("epoch", is.Epoch, was.Epoch)
	} else {
		check("generation", simulated.Counts.Generation, o.Counts.Generation)
	}
}

func countsOnly(callbacks []Callback) []Callback {
	callbacks = slices.Clone(callbacks)
	for i, c := range callbacks {
		callbacks[i].Partitions = fmt.Sprint(len(strings.Fields(c.Partitions)), " partitions")
	}
	return callbacks
}
