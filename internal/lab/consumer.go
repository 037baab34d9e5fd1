//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"simulate/incident/logs"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// consumerEvent translates what the broker logs about a consumer group (KIP-848). It returns nil for other events.
func consumerEvent(e *logs.Event, line string) object {
	switch k := e.Kind; {
	case k == logs.ConsumerJoined && e.Other != "":
		return object{"kind": "ConsumerStaticReplaced"}
	case k == logs.ConsumerJoined:
		return object{"kind": "ConsumerMemberJoined"}
	case k == logs.ConsumerLeft && e.Text == "temporarily":
		return object{"kind": "ConsumerStaticLeft"}
	case k == logs.ConsumerLeft:
		return object{"kind": "ConsumerMemberLeft"}
	case k == logs.ConsumerFenced && strings.Contains(line, "failed to transition"):
		return object{"kind": "ConsumerMemberFenced", "reason_kind": trace.RevocationExpired.String()}
	case k == logs.ConsumerFenced:
		return object{"kind": "ConsumerMemberFenced", "reason_kind": e.Reason.String()}
	case strings.Contains(line, "instance id is owned by"):
		return object{"kind": "ConsumerInstanceUnreleased"}
	case k == logs.EpochBumped:
		return object{"kind": "ConsumerGroupEpoch", "epoch": e.Generation}
	case k == logs.TargetComputed:
		return object{"kind": "TargetAssignment", "epoch": e.Generation}
	case k == logs.MemberReconciled:
		assigned, revoking, _ := strings.Cut(line, "revokedPartitions=") // each partition is TOPIC-N@EPOCH
		return object{"kind": "MemberState", "epoch": e.Generation, "state": e.Text, "assigned": strings.Count(assigned, "@"), "revoking": strings.Count(revoking, "@")}
	case k == logs.Migrated && e.Text == wire.ConsumerProtocol:
		return object{"kind": "ConsumerGroupUpgraded"}
	case k == logs.Migrated && e.Text == wire.ClassicProtocol:
		return object{"kind": "ConsumerGroupDowngraded"}
	case k == logs.Migrated && e.Text == logs.UpgradeRefused:
		return object{"kind": "ConsumerUpgradeRefused"}
	}
	return nil
}

func joinsConsumerGroup(e *logs.Event) bool {
	return e.Kind == logs.JoinStateChanged && e.Text == "JOINING" && e.Member != ""
}

func clientFailure(e *logs.Event) string {
	switch {
	case e.Kind == logs.PollTimeout:
		return "poll-timeout"
	case e.Kind == logs.JoinStateChanged && e.Text == "FATAL":
		return "fatal"
	}
	return ""
}

// readAdminLog takes the group's final state, and returns the topic IDs, which decide the server assignor's order.
func (o *observation) readAdminLog() (properties, error) {
	log, ids := filepath.Join(o.x.dir, adminLog), properties{}
	text, err := os.ReadFile(log)
	if err != nil || !o.x.UsesConsumerProtocol() {
		return ids, err
	}
	for line := range strings.SplitSeq(string(text), "\n") {
		if topic, ok := strings.CutPrefix(line, "lab topic "+o.x.prefix); ok {
			name, id, _ := strings.Cut(topic, " ")
			ids[name] = id
		}
	}
	_, group, _ := strings.Cut(string(text), "lab group ")
	if _, err := fmt.Sscan(group, &o.Type, &o.State, &o.Epoch, &o.Members); err != nil {
		return nil, fmt.Errorf("%s: the broker did not describe the group; see %s", o.x.id, log)
	}
	o.Type = strings.ToLower(o.Type)
	return ids, nil
}
