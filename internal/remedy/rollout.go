package remedy

import (
	"fmt"
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/sim/assignors"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// OneRestart is the usual rollout of a client setting.
const OneRestart = "One rolling restart"

// Effort orders the ways to restart a group.
type Effort int

// The efforts, the least first.
const (
	Rolling Effort = iota
	RollingTwice
	FullStop
)

// Rollout has the steps that take running fleets to new settings. Members share their assignor, so the fleet that needs the
// most effort decides how all of them restart.
type Rollout struct {
	Effort Effort
	Steps  []string // the first says how to restart

	stopping   []string // the clients that need a full stop
	othersRoll bool     // another client becomes cooperative while it runs
}

// Add includes the change of a fleet.
func (r *Rollout) Add(from, to *scenario.Fleet) {
	step, effort := Restarts(from, to)
	switch {
	case r.Steps == nil:
		r.Steps, r.Effort = []string{step}, effort
	case effort > r.Effort || r.Steps[0] == OneRestart+".":
		r.Steps[0], r.Effort = step, effort
	}
	if name := Profile(to).Name; effort == FullStop && !slices.Contains(r.stopping, name) {
		r.stopping = append(r.stopping, name)
	} else if effort != FullStop && becomesCooperative(from, to) {
		r.othersRoll = true
	}
	if r.stopping != nil && r.othersRoll {
		r.Steps[0] = "Stop all " + strings.Join(r.stopping, " and ") + " consumers, then start them with the new settings. " +
			"The others must list both assignors by then, and get a rolling restart afterwards."
	}
	for _, step := range preparations(from, to) {
		if !slices.Contains(r.Steps, step) {
			r.Steps = append(r.Steps, step)
		}
	}
}

func becomesCooperative(from, to *scenario.Fleet) bool {
	return assignors.Cooperative(to.Plan.Config.Assignors) && !assignors.Cooperative(from.Plan.Config.Assignors)
}

// Restarts says how a running fleet gets from one configuration to another.
func Restarts(from, to *scenario.Fleet) (step string, effort Effort) {
	const fullStop = "Full stop: stop every consumer, then start them with the new settings. "
	before, after := from.Plan.Config.Assignors, to.Plan.Config.Assignors
	was, will := assignors.Cooperative(before), assignors.Cooperative(after)
	shared := slices.ContainsFunc(after, func(name string) bool { return slices.Contains(before, name) })
	switch profile := Profile(to); {
	case to.Plan.Config.ConsumerProtocol, from.Plan.Config.ConsumerProtocol:
	case was != will && profile.OneProtocol:
		return fullStop + profile.Name + " cannot mix eager and cooperative assignors.", FullStop
	case was && !will:
		return fullStop + "A running group cannot safely return to an eager assignor.", FullStop
	case was != will && shared:
		return fmt.Sprintf(OneRestart+", because the consumers already list %s beside %s.",
			Cooperative, before[slices.IndexFunc(before, func(name string) bool { return name != Cooperative })]), Rolling
	case !shared && len(before) > 0 && len(after) > 0:
		return fmt.Sprintf("Two rolling restarts: first list both %s and %s, then remove %[2]s. Going straight to the final "+
			"list makes consumers fail.", after[0], before[0]), RollingTwice
	}
	return OneRestart + ".", Rolling
}

// preparations returns what a fleet's change needs besides the restarts.
func preparations(from, to *scenario.Fleet) (steps []string) {
	was, will := assignors.Cooperative(from.Plan.Config.Assignors), assignors.Cooperative(to.Plan.Config.Assignors)
	profile := Profile(to)
	if to.Plan.Config.ConsumerProtocol && !from.Plan.Config.ConsumerProtocol {
		steps = append(steps, OptIn(to))
	}
	if to.Static && RefusedAfterCrash(to) {
		steps = append(steps, StaticCrashWarning)
	}
	if (will || to.Plan.Config.ConsumerProtocol) && !was && !from.Plan.Config.ConsumerProtocol && profile.Name == "librdkafka" {
		steps = append(steps, "Rebalance callbacks must use incremental_assign and incremental_unassign.")
	}
	if usedRange := slices.Index(from.Plan.Config.Assignors, "range") == 0; will && usedRange && len(to.Plan.Topics) > 1 {
		steps = append(steps, "Keep range if the application joins co-partitioned topics.")
	}
	if will && !was && profile.Name == "sarama" {
		steps = append(steps, "It needs sarama v1.60.1 or later.")
	}
	switch {
	case to.Static && !from.Static:
		steps = append(steps, "Give each consumer a unique instance ID that survives restarts, such as a StatefulSet pod name. A Deployment's pod names do not work.")
		if profile.Framework == consumers.Spring {
			steps = append(steps, "Listeners of one application share that ID and fence each other. If several are in this group, give each its own group.instance.id in its properties.")
		} else if profile.Name == "sarama" {
			steps = append(steps, "Set config.Version to sarama.V2_3_0_0 or later.")
		}
	case from.Static && !to.Static:
		then := "Each old static member keeps its partitions until its session expires, and can block a rebalance that long."
		warning := KeptSession(from, to)
		if warning == "" && from.Plan.Config.SessionTimeout > answer.DefaultSession && !from.Plan.Config.ConsumerProtocol {
			then = "Each stopped static member blocks rebalances for up to " + Span(from.Plan.Config.SessionTimeout) +
				", unless you remove it with Admin.removeMembersFromConsumerGroup."
		}
		if steps = append(steps, answer.RemoveInstanceID+". "+then); warning != "" {
			steps = append(steps, warning)
		}
	}
	if LeaveKey(from) != "" && LeaveKey(to) == "" {
		if LeaveKey(from) == LeaveOption {
			steps = append(steps, answer.ClientNamed(profile.Name).Close+".")
		}
		if to.Plan.Framework() == consumers.Streams && to.Plan.Config.Streams.RestoreTime == 0 {
			steps = append(steps, "Tasks then move in each restart: if they have state, set restore-time and compare again.")
		}
	}
	return steps
}

// KeptSession warns if a fleet gives up static membership, but keeps the long session timeout that suited it. It returns ""
// otherwise.
func KeptSession(from, to *scenario.Fleet) string {
	session := to.Plan.Config.SessionTimeout
	if !from.Static || to.Static || session <= answer.WithMargin(answer.DefaultSession) || session != from.Plan.Config.SessionTimeout {
		return ""
	}
	return "Lower the session timeout to " + Span(answer.DefaultSession) +
		" too, unless pauses or batches need more. Otherwise each crash stops partitions for " + Span(session) + "."
}

// Preconditions names the changes, given as KEY=VALUE, that need a restart of the brokers.
func Preconditions(changes []string) (notes []string) {
	for _, c := range changes {
		if setting, ok := strings.CutPrefix(c, "broker."); ok {
			notes = append(notes, "The brokers must first be restarted with "+setting+".")
		}
	}
	return notes
}
