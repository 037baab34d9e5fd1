package scenario

import (
	"slices"
	"strings"
)

// verbSpec says which keys an event takes, beside at and do, in the order in which they are printed.
type verbSpec struct {
	verb  Verb
	needs []string
	takes []string
	does  string // in a line, for the documentation
}

var repeats = []string{"every", "times", "until"}

// verbSpecs has every verb that is supported.
var verbSpecs = []verbSpec{
	{Pause, words("who for"), repeats, "pauses the whole process, like a GC pause or SIGSTOP"},
	{Stall, words("who for"), repeats, "stops the application from polling; background heartbeats continue"},
	{Kill, words("who"), repeats, "kills the process (SIGKILL) without a LeaveGroup"},
	{Stop, words("who"), words("timeout group-membership-operation every times until"), "shuts the consumer down gracefully"},
	{Start, words("who"), words("every times until client config"), "starts stopped members; `config` overrides the fleet's settings"},
	{Restart, words("who"), words("down graceful timeout group-membership-operation every times until client config"), "stops or kills a process and starts it again"},
	{RollingRestart, words("who"), words("down gap batch graceful timeout group-membership-operation every times until client config"), "restarts members in numerical order"},
	{Rollout, words("who kind"), words("max-surge max-unavailable min-ready every times until client config"), "replaces the pods of a fleet like a Kubernetes Deployment or StatefulSet"},
	{Scale, words("who to"), repeats, "changes the size of a fleet"},
	{CrashLoop, words("who up"), words("down until"), "kills and restarts a process repeatedly"},
	{Drop, words("who for"), words("direction held broker every times until"), "drops network traffic; TCP retransmits it later"},
	{Reset, words("who"), repeats, "resets all TCP connections"},
	{Delay, words("who add for"), words("direction every times until"), "adds network latency"},
	{AbandonMemberID, words("who"), repeats, "requests a member ID and never joins with it"},
	{SlowAssign, words("who for"), repeats, "slows down the member's next assignment as leader"},
	{SlowRevoke, words("who for"), repeats, "slows down the next `onPartitionsRevoked`"},
	{ThrowInCallback, words("who"), repeats, "makes the next rebalance callback throw"},
	{FailRecords, words("who for"), repeats, "makes a Spring listener throw for every record; the error handler backs off and retries"},
	{FreezeInAssign, words("who for"), repeats, "pauses the process during its next assignment as leader"},
	{HoldLeaderSync, words("for"), words("who group every times until"), "delays the leader's next SyncGroup in the network; needs who or group"},
	{RawJoin, words("group version mode"), words("hold every times until"), "sends JoinGroup from a bare protocol client that behaves as `mode` says"},
	{Subscribe, words("who"), words("topics pattern every times until"), "subscribes to topics or a pattern before the next `poll()`; `unsubscribe` first to switch between the two"},
	{Unsubscribe, words("who"), repeats, "leaves the group until the next `subscribe`"},
	{EnforceRebalance, words("who"), repeats, "calls `enforceRebalance()`"},
	{Configure, words("who config"), nil, "changes the settings used at later process starts"},
	{BrokerRestart, words("broker down"), words("graceful every times until"), "stops or kills a broker and starts it again"},
	{MoveCoordinator, words("group"), repeats, "moves the group's coordinator to another broker"},
	{SlowAppend, words("append for"), words("group every times until"), "slows down writes to the offsets topic"},
	{FailAppend, words("error"), words("for group every times until"), "fails writes to the offsets topic"},
	{Commit, nil, words("who group topics every times until"), "with who, calls `commitAsync()`; with group and topics, resets offsets to 0 through the admin API"},
	{DeleteGroup, words("group"), repeats, "deletes the group through the admin API"},
	{DeleteOffsets, words("group topics"), repeats, "deletes the group's offsets for the topics through the admin API"},
	{RemoveMembers, words("group"), words("who every times until"), "removes the given members, or all members, through the admin API"},
	{Partitions, words("topic count"), nil, "adds partitions; consumers notice at their next metadata refresh"},
	{CreateTopic, words("topic count"), nil, "creates a topic; consumers notice at their next metadata refresh"},
	{DeleteTopic, words("topic"), nil, "deletes a topic; consumers notice at their next metadata refresh"},
}

// laterVerbs have a meaning but no code yet.
var laterVerbs = words("block-rebalance")

// meaning says what a key of an event is for.
func meaning(name string) string { return find(eventKeys, name).means }

func words(text string) []string { return strings.Fields(text) }

func verbNamed(name string) *verbSpec {
	i := slices.IndexFunc(verbSpecs, func(v verbSpec) bool { return string(v.verb) == name })
	if i < 0 {
		return nil
	}
	return &verbSpecs[i]
}

// keys are all that the verb takes beside at and do.
func (v *verbSpec) keys() []string { return slices.Concat(v.needs, v.takes) }

// verb reads do; nil when it is none that is supported.
func (l *loader) verb(t *table) *verbSpec {
	if !t.must("do") {
		return nil
	}
	name := t.text("do", "")
	v := verbNamed(name)
	switch {
	case v != nil || l.bad[t.at("do")]:
	case slices.Contains(laterVerbs, name):
		l.wrong(t.at("do"), "%s is not supported yet", name)
	default:
		hint := didYouMean(name, verbNames())
		if hint == "" {
			hint = "; valid actions: " + strings.Join(verbNames()[:len(verbSpecs)], ", ")
		}
		l.wrong(t.at("do"), "unknown action %s%s", quote(name), hint)
	}
	return v
}

func verbNames() []string {
	var names []string
	for _, v := range verbSpecs {
		names = append(names, string(v.verb))
	}
	return append(names, laterVerbs...)
}
