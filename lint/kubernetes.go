package lint

import (
	"fmt"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// renamesPods reports whether an event is the rollout of a Deployment.
func renamesPods(e *scenario.Event) bool {
	return e.Do == scenario.Rollout && e.Kind != scenario.StatefulSet
}

// replacesAllAtOnce reports whether a rollout deletes every old pod without waiting for a new one.
func replacesAllAtOnce(e *scenario.Event, f *scenario.Fleet) bool {
	if !renamesPods(e) {
		return f.Count == 1
	}
	return e.MaxUnavailable.Of(f.Count, false) >= f.Count
}

// toDynamic puts dynamic membership into the %s of some advice. One --set is not enough for a client that sends no LeaveGroup.
func toDynamic(f *scenario.Fleet, advice string) cure {
	if !leavesOnClose(f) {
		return cure{instead: fmt.Sprintf(advice, "dynamic membership that leaves the group on close")}
	}
	return cure{fmt.Sprintf(advice, "dynamic membership"), "fleet." + f.Name + ".static=false"}
}

// staticDeployments reports static members whose pods get new names.
func (v *view) staticDeployments() {
	for i := range v.Fleets {
		if f := &v.Fleets[i]; f.Static && v.IsDeployment(f) && !f.RandomInstanceID && !f.SharedInstanceID {
			v.report(fleetKey(i, "static"), toDynamic(f, "use a StatefulSet, or %s"),
				"%s is a Deployment, so each new pod has a new group.instance.id. Each old member keeps its partitions "+
					"for up to its %s session timeout", f.Name, in(f.Plan.Config.SessionTimeout))
		}
	}
}

func eventNamesReplacedPod(v *view) {
	const longestRollout = 2 * time.Minute // a fault that follows sooner can be meant for an old pod
	for i := range v.Events {
		e := &v.Events[i]
		if e.Do != scenario.Drop && e.Do != scenario.Delay { // the run warns if another fault finds no process
			continue
		}
		for _, who := range e.Who {
			fleet := scenario.Selector{Kind: scenario.ByFleet, Name: fleetName(who.Name)}
			replacedIt := func(o scenario.Event) bool {
				return renamesPods(&o) && slices.Contains(o.Who, fleet) && o.At+longestRollout < e.At
			}
			if who.Kind == scenario.ByMember && slices.ContainsFunc(v.Events, replacedIt) {
				v.report(eventKey(i, "who"), cure{instead: "select it with any(" + fleet.Name + ")"},
					"this %s names %s, but the rollout renames the pods. It may hit a pod with some settings only, which distorts "+
						"their comparison", e.Do, who.Name)
				break
			}
		}
	}
}

// staticAutoscaled reports static members that an autoscaler can remove.
func (v *view) staticAutoscaled() {
	for i := range v.Fleets {
		f := &v.Fleets[i]
		if f.Static && remedy.ScalesDown(f) && !leaves(&scenario.Event{Do: scenario.Stop}, f) {
			v.report(fleetKey(i, "static"), toDynamic(f, "use %s, or a fixed number of pods"),
				"static members of %s stay in the group after a scale-down. Their partitions are not consumed for up to %s",
				f.Name, in(f.Plan.Config.SessionTimeout))
		}
	}
}

// outlastsGrace reports pods that the kubelet kills before they leave the group. They finish their batch and revoke first.
func (v *view) outlastsGrace() {
	for i := range v.Fleets {
		s := v.setupOf(i)
		f := s.fleet
		if f.Pod == nil || f.Static || !leaves(&scenario.Event{Do: scenario.Stop}, f) {
			continue
		}
		what, work := v.oneRecord(s)
		if rare(work) <= f.Pod.Grace {
			what, work = v.fullBatch(s)
		}
		stall, limit := v.regularStall(f), s.plan.Config.Spring.ShutdownTimeout
		if stall > rare(work) && (limit == 0 || stall <= limit || stall > f.Pod.Grace) {
			what, work = "the longest batch", random.Constant(stall)
		}
		batch, revoke := rare(work), s.callback(s.plan.OnRevoke)
		// Spring's container stops waiting by itself, so the grace period alone does not help with a longer batch.
		givesUp := limit > 0 && batch > limit
		if !s.finishesBatch() || givesUp && batch <= f.Pod.Grace {
			batch = 0
		}
		if batch+revoke <= f.Pod.Grace {
			continue
		}
		shorten := answer.ShortenBatches
		if revoke > batch {
			what, work, shorten = "on-revoke", s.plan.OnRevoke, answer.ShortenCallback
		}
		needsBacklog := what == aFullBatch
		if rare(work) <= f.Pod.Grace {
			what, work = "a batch plus on-revoke", random.Constant(batch+revoke)
		}
		// In a rollout, a pod can be told to stop while it revokes for another pod's rebalance.
		set := "fleet." + f.Name + ".pod.grace=" + in(answer.Covering(batch+2*revoke, 0))
		raise := "raise terminationGracePeriodSeconds"
		if givesUp && batch > 0 {
			raise, set = raise+" and Spring's shutdown timeouts", ""
		}
		fix, length := cure{raise + ", or " + s.advise(shorten), set}, lasts(what, work)
		if remedy.FollowsLag(f) && shorten == answer.ShortenCallback {
			fix = cure{instead: s.advise(shorten) + ". Until then, test a longer terminationGracePeriodSeconds with simulate run: " +
				"it avoids the kill, but any lag that it adds starts more pods"}
		} else if shorten == answer.ShortenCallback {
			fix.instead = s.advise(shorten) + ". Until then, " + raise + "; that avoids the kill, but not the wait"
		}
		if shorten == answer.ShortenBatches && liveness.InBatch(f).Restarts(rare(work)) { // each of those restarts would take longer
			fix = cure{instead: "keep the liveness probe from restarting the pod during that batch first. Then " + fix.instead}
		}
		if needsBacklog {
			length = "with a backlog, " + length
			if lower := s.advise(answer.FewerRecords); lower != "" && v.smallerBatchFits(s, f.Pod.Grace-2*revoke) {
				fix = s.fewerRecords(v.Scenario, lower+", or "+raise)
			}
		}
		v.report(fleetKey(i, "pod.grace"), fix,
			"%s, but a pod of %s has %s to shut down. If it is killed first, it stays in the group until its session expires",
			length, f.Name, in(f.Pod.Grace))
	}
}

const aStall, aCallback = "a stall", "a rebalance callback"

// livenessProbeTooStrict reports a probe that restarts a pod in a batch, callback, stall or pause that the group would tolerate.
func livenessProbeTooStrict(v *view) {
	for i := range v.Fleets {
		s := v.setupOf(i)
		v.probesDuringBoot(i)
		if s.fleet.Pod == nil || s.fleet.Pod.Liveness == nil {
			continue
		}
		pause, stall := v.longestTolerated(s)
		what, batch := v.fullBatch(s)
		if stall > rare(batch) {
			v.outlastsProbe(i, what, batch, liveness.InBatch(s.fleet)) // the stall's backlog then keeps the restarts going
			what, batch = aStall, random.Constant(stall)
		}
		if callback := v.longestCallback(s); callback > rare(batch) {
			what, batch = aCallback, random.Constant(callback)
		}
		if !v.outlastsProbe(i, what, batch, liveness.InBatch(s.fleet)) {
			v.outlastsProbe(i, "a pause", random.Constant(pause), liveness.InPause(s.fleet))
		}
	}
}

// longestCallback returns the longest rebalance callback of a fleet, with the scripted ones that its timeout tolerates.
func (v *view) longestCallback(s setup) time.Duration {
	longest := max(s.callback(s.plan.OnRevoke), s.callback(s.plan.OnAssign))
	for i := range v.Events {
		if e := &v.Events[i]; e.Do == scenario.SlowRevoke && v.actsOn(e, s.fleet) && rare(e.For) < s.plan.RebalanceTimeout() {
			longest = max(longest, s.callback(e.For))
		}
	}
	return longest
}

// probesDuringBoot reports a probe that can give up before the application has booted.
func (v *view) probesDuringBoot(fleet int) {
	f := &v.Fleets[fleet]
	if f.Pod == nil {
		return
	}
	name, probe, fix := "liveness", f.Pod.Liveness, answer.DelayProbe
	if f.Pod.Startup != nil {
		name, probe, fix = "startup", f.Pod.Startup, answer.LongerStartupProbe
	}
	check := liveness.InBoot(probe)
	if !check.Restarts(rare(f.Plan.Boot)) {
		return
	}
	v.report(fleetKey(fleet, "pod."+name), cure{instead: answer.Clause(answer.Client{}, fix)},
		"%s, but the %s probe of %s can restart the pod after %s", lasts("the boot", f.Plan.Boot), name, f.Name, in(check.Limit()))
}

// longestTolerated returns the longest pause and stall of a fleet that end before its timeouts expire. A probe exists to
// end the longer ones.
func (v *view) longestTolerated(s setup) (pause, stall time.Duration) {
	note := func(longest *time.Duration, d random.Distribution, timeout time.Duration) {
		if d.Quantile(0.5) < timeout {
			*longest = max(*longest, min(rare(d), timeout))
		}
	}
	for _, p := range s.fleet.Pauses {
		note(&pause, p.For, s.plan.Config.SessionTimeout)
	}
	for i := range v.Events {
		switch e := &v.Events[i]; {
		case !v.actsOn(e, s.fleet):
		case e.Do == scenario.Pause:
			note(&pause, e.For, s.plan.Config.SessionTimeout)
		case v.transientStall(e):
			note(&stall, e.For, s.plan.RebalanceTimeout())
		}
	}
	return pause, stall
}

// outlastsProbe reports a fault in which a fleet's liveness probe can restart the pod.
func (v *view) outlastsProbe(fleet int, what string, d random.Distribution, check liveness.Check) bool {
	f := &v.Fleets[fleet]
	if !check.Restarts(rare(d)) {
		return false
	}
	set := fmt.Sprintf("%s=%d", liveness.ThresholdKey(f), check.Threshold(rare(d)))
	instead := answer.Clause(answer.Client{}, answer.TolerantProbe)
	waitsForService := func(e scenario.Event) bool { return e.Do == scenario.Stall && e.Cause == answer.Dependency }
	isOutage := func(e scenario.Event) bool {
		return waitsForService(e) && answer.IsServiceOutage(e.Cause, e.For.Quantile(0.5))
	}
	switch {
	case what == aStall && v.happensTo(f, isOutage): // a consumer that polls passes the probe as it is
		instead, set = answer.Clause(answer.Client{}, answer.RepairService)+"; a restart cannot repair another service", ""
	case what == aStall && v.happensTo(f, waitsForService):
		instead = "relax the probe, because a restart cannot repair another service"
	case what == aStall: // a probe exists to end a hang
		instead = answer.Clause(answer.Client{}, answer.RemoveStall) + "; relax the probe only if the stall is slow work"
	case what == aCallback:
		instead = answer.Clause(answer.Client{}, answer.ShortenCallback) + ", or relax the probe"
	}
	v.report(fleetKey(fleet, "pod.liveness"), cure{instead, set},
		"%s, but the liveness probe of %s can restart the pod after %s", lasts(what, d), f.Name, in(check.Limit()))
	return true
}

// withProbe qualifies the advice to outlast a fault with a longer timeout, if the liveness probe would end the fault first.
// The advice loses its --set, which alone would not keep the member.
func (c cure) withProbe(check liveness.Check, fault time.Duration) cure {
	if !check.Restarts(fault) {
		return c
	}
	return cure{instead: fmt.Sprintf("%s. The liveness probe can restart the pod after %s, so a longer timeout also needs "+
		"a failureThreshold of %d, which prolongs each hang", c.instead, in(check.Limit()), check.Threshold(fault))}
}
