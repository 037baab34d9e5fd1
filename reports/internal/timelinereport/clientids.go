package timelinereport

import (
	"slices"
	"strconv"
	"strings"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// frameworkIDs returns a replacer that gives the members of Streams and Connect the client IDs of those frameworks. A trace
// names each member after its process, which would hide the framework from a reader of the log. s may be nil.
func frameworkIDs(s *scenario.Scenario, events []trace.Event) *strings.Replacer {
	const uuid = len("-6f1c0000-0000-0000-0000-000000000000")
	var pairs []string
	seen := map[string]bool{}
	for i := range events {
		e, id := &events[i], string(events[i].Member)
		// The ID of a static member begins with its instance ID, and that of the consumer protocol has no prefix.
		hasClientID := (e.Kind == trace.MemberIDIssued || e.Kind == trace.MemberAdded) && e.Instance == "" && len(id) > uuid
		if s == nil || !hasClientID || seen[id] {
			continue
		}
		seen[id] = true
		name, suffix := id[:len(id)-uuid], id[len(id)-uuid:]
		if clientID := frameworkID(s, name, id); clientID != "" {
			pairs = append(pairs, id, clientID+suffix, "clientId='"+name+"'", "clientId='"+clientID+"'")
		}
	}
	return strings.NewReplacer(pairs...)
}

// frameworkID returns the client ID of a consumer such as "app-1" or "app-1.2". It returns "" for a plain consumer, and for
// a member ID that the scenario pins.
func frameworkID(s *scenario.Scenario, name, memberID string) string {
	process, thread := scenario.SplitThread(name)
	fleet, _, _ := strings.CutLast(process, "-")
	i := slices.IndexFunc(s.Fleets, func(f scenario.Fleet) bool { return f.Name == fleet })
	if i < 0 || slices.Contains(s.Fleets[i].MemberIDs[name], memberID) {
		return ""
	}
	switch f := &s.Fleets[i]; {
	case f.TasksOf != "": // a task keeps its client ID on every worker
		return "connector-consumer-" + process
	case f.Plan.Framework() == consumers.KafkaConnect:
		return "connect-" + process + ":8083"
	case f.Plan.Framework() == consumers.Streams:
		return process + "-StreamThread-" + strconv.Itoa(max(1, thread)) + "-consumer"
	}
	return ""
}
