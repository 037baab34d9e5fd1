package incident

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"simulate/incident/logs"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

func TestFaultsByEvidence(t *testing.T) {
	const old, next = "app-00000000-0000-0000-0000-000000000001", "app-00000000-0000-0000-0000-000000000002"
	const timer = "session timed out without receiving a heartbeat response"
	type lines = []logs.Event
	line := func(source int32, second int, kind logs.Kind, member wire.MemberID, text string) logs.Event {
		e := logs.Event{
			Kind: kind, At: logs.Instant(time.Hour).Add(time.Duration(second) * time.Second), Group: "orders", Member: member,
			Place: logs.Place{Source: source, Line: 1}, Generation: 1, Library: logs.Java, Text: text,
		}
		if source == 0 {
			e.Library, e.ClientReason = logs.Broker, text
		}
		if kind == logs.Preparing {
			e.Reason = trace.MemberJoined
		}
		return e
	}
	evicted := lines{line(0, 0, logs.Completing, "", ""), line(0, 60, logs.MemberFailed, old, "")}
	back := func(second int, reason string) lines { return lines{line(0, second, logs.Preparing, next, reason)} }
	member := lines{line(1, 0, logs.Synced, old, "")}
	noticed := func(second int) lines {
		return lines{member[0], line(1, second, logs.CoordinatorLost, "", timer), line(1, 80, logs.HeartbeatEvicted, old, "")}
	}
	otherZone := noticed(80)
	for i := range otherZone {
		otherZone[i].At = otherZone[i].At.Add(2 * time.Hour)
	}
	for _, c := range []struct {
		name string
		logs []lines
		want string
	}{
		{"never returns", []lines{evicted}, "[[crash pause network]]"},
		{"returns", []lines{evicted, back(80, "")}, "[[pause network restart]]"},
		{"successor waits", []lines{evicted, back(30, "")}, "[[restart network]]"},
		{"Java successor waits", []lines{evicted, back(30, "need to re-join with the given member-id")}, "[[restart]]"},
		{"join reason of a new process", []lines{evicted, back(80, "beginning to manage the group lifecycle")}, "[[restart]]"},
		{"timer fires late", []lines{evicted, back(80, ""), noticed(80)}, "[[pause]]"},
		{"client in another zone", []lines{evicted, back(80, ""), otherZone}, "[[pause]]"},
		{"timer fires on time", []lines{evicted, back(80, ""), noticed(60)}, "[[network]]"},
		{"start-up line", []lines{evicted, back(80, ""), member, {line(1, 79, logs.ClientStarted, "", "")}}, "[[restart]]"},
		{"log ends", []lines{evicted, member, {line(2, 61, logs.JoinSent, "", "")}}, "[[crash]]"},
		{"only log ends", []lines{evicted, member}, "[[crash pause network]]"},
		{"poll timeout", []lines{evicted, member, {line(1, 15, logs.PollTimeout, "", "")}}, "[[slow-processing]]"},
		{"graceful leave", []lines{{line(0, 5, logs.MemberLeft, old, "the consumer is being closed")}}, "[[deployment]]"},
		{"client alone", []lines{noticed(60)}, "[[network coordinator-move]]"},
		{"healthy", []lines{evicted[:1], member}, "[]"},
	} {
		events := slices.Concat(c.logs...)
		slices.SortStableFunc(events, func(a, b logs.Event) int { return int(a.At - b.At) })
		fold := NewFold(Options{})
		for i := range events {
			fold.Add(&events[i])
		}
		var got [][]FaultKind
		for _, f := range fold.Analysis().Groups[0].Faults {
			got = append(got, f.Kinds)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: got %v, want %s", c.name, got, c.want)
		}
	}
}
