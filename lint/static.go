package lint

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/sim/assignors"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// eachRestart calls a rule with every event that ends processes of a fleet and starts them again.
func (v *view) eachRestart(rule func(i int, e *scenario.Event, f running)) {
	for i := range v.Events {
		e := &v.Events[i]
		switch e.Do {
		case scenario.Restart, scenario.RollingRestart, scenario.CrashLoop:
			for _, f := range v.targets(e) {
				rule(i, e, f)
			}
		case scenario.Rollout:
			for _, f := range v.targets(e) {
				restart := *e
				restart.Graceful, restart.Down = true, f.Pod.Scheduling
				rule(i, &restart, f)
			}
		}
	}
}

// leaves reports whether a process that is ended by an event sends LeaveGroup.
// Kafka: AbstractCoordinator.maybeLeaveGroup (KIP-1092).
func leaves(e *scenario.Event, f *scenario.Fleet) bool {
	switch {
	case e.Do != scenario.Stop && !e.Graceful:
		return false
	case e.Close.Operation == consumers.LeaveByDefault:
		return f.Plan.Config.LeaveOnClose && !f.Static || f.Plan.Config.Streams.LeaveGroup
	}
	return e.Close.Operation == consumers.LeaveGroup
}

// stopsWithoutLeaving reports whether a deployment or a scale-down stops dynamic members of a group that send no LeaveGroup.
func (v *view) stopsWithoutLeaving(group string) (found bool) {
	found = slices.ContainsFunc(remedy.Fleets(v.Scenario, group), func(f *scenario.Fleet) bool {
		scalesDown := func(e scenario.Event) bool { return e.Do == scenario.Scale && e.To < f.Count }
		return !f.Static && !leavesOnClose(f) && v.happensTo(f, scalesDown)
	})
	v.eachRestart(func(_ int, e *scenario.Event, f running) {
		deploys := e.Do == scenario.RollingRestart || e.Do == scenario.Rollout
		found = found || deploys && f.Plan.Group == group && !f.Static && !leaves(e, f.Fleet)
	})
	return found
}

// leavesOnClose reports whether a fleet's dynamic members send LeaveGroup when they close.
func leavesOnClose(f *scenario.Fleet) bool {
	return f.Plan.Config.LeaveOnClose || f.Plan.Config.Streams.LeaveGroup
}

func staticSessionBelowRestart(v *view) {
	v.eachRestart(func(i int, e *scenario.Event, f running) {
		if f.Static && !leaves(e, f.Fleet) && !renamesPods(e) && !f.RandomInstanceID {
			v.awayTooLong(eventKey(i, "down"), e, f, rare(e.Down)+rare(f.Plan.Boot))
		}
	})
	for i := range v.Events {
		e := &v.Events[i]
		if e.Do != scenario.Kill && e.Do != scenario.Stop {
			continue
		}
		for _, f := range v.targets(e) {
			if back := v.comesBack(e); back >= 0 && f.Static && !leaves(e, f.Fleet) {
				v.awayTooLong(eventKey(back, "at"), e, f, v.Events[back].At-e.At+rare(f.Plan.Boot))
			}
		}
	}
}

// comesBack returns the number of the event that first starts again just those that an event ends; -1 for none.
func (v *view) comesBack(end *scenario.Event) int {
	for _, i := range v.EventOrder() {
		if e := &v.Events[i]; e.Do == scenario.Start && e.At >= end.At && slices.Equal(e.Who, end.Who) {
			return i
		}
	}
	return -1
}

// awayTooLong reports a static member that comes back after its session.
func (v *view) awayTooLong(path string, end *scenario.Event, f running, away time.Duration) {
	c := f.Plan.Config
	if away+c.HeartbeatInterval < c.SessionTimeout {
		return
	}
	dynamic := "remove group.instance.id"
	if !leavesOnClose(f.Fleet) {
		dynamic += " and leave the group on shutdown"
	}
	instead, when := "restart sooner, or "+dynamic, ""
	switch {
	case kills(end):
		when = "after a crash, "
		instead = "find why the process dies, and restart it sooner; the expiry frees its partitions, so a longer session timeout " +
			"would prolong the outage"
	case !c.ConsumerProtocol: // there, the rebalances that a longer session avoids do not stop the other members
		need := v.sessionFor(&f.Plan, away)
		instead = v.longerSession(&f.Plan, "restart sooner, "+dynamic+", or raise the session timeout to "+in(need)+
			" (the member's partitions then wait for the whole restart)", f.sessionKey, need).instead
	}
	v.report(path, cure{instead: instead}, // a --set would add downtime
		"%sa static member of %s is down for %s (including boot, p99.9), and its last heartbeat can be %s older. Its "+
			"session expires after %s, so the restart causes two rebalances",
		when, f.Name, in(away.Round(tenth)), in(c.HeartbeatInterval), in(c.SessionTimeout))
}

func staticMemberLeaves(v *view) {
	v.eachRestart(func(i int, e *scenario.Event, f running) {
		if f.Static && leaves(e, f.Fleet) {
			v.report(eventKey(i, "group-membership-operation"), cure{"use DEFAULT, which keeps static members in the group",
				fmt.Sprintf("event.%d.group-membership-operation=DEFAULT", i+1)},
				"close() with LEAVE_GROUP removes static members of %s from the group, so each restart causes two rebalances", f.Name)
		}
	})
}

func staticMemberGone(v *view) {
	v.staticAutoscaled()
	size := v.startingSizes()
	for _, i := range v.EventOrder() {
		e := &v.Events[i]
		for _, at := range v.fleetsOf(e.Who) {
			f := &v.Fleets[at]
			shrinks := e.Do == scenario.Scale && e.To < size[f.Name]
			if e.Do == scenario.Scale {
				size[f.Name] = e.To
			}
			if !f.Static || !shrinks && (e.Do != scenario.Stop || leaves(e, f) || v.startsAgain(e.At, f)) || v.removed(e.At, f.Plan.Group) {
				continue
			}
			c := cure{instead: `close with LEAVE_GROUP (KIP-1092), or follow the stop with do = "remove-members"`}
			profile := profileOf(&f.Plan)
			if !profile.OnJava() || profile.Framework == consumers.Spring { // Spring's container closes without options
				c.instead = `remove the member through the admin API: follow the stop with do = "remove-members"`
			} else if e.Do == scenario.Stop && v.takeCloseOptions(e.Who) {
				c.set = fmt.Sprintf("event.%d.group-membership-operation=LEAVE_GROUP", i+1)
			}
			v.report(eventKey(i, "do"), c,
				"stopped static members of %s stay in the group until their sessions expire. Their partitions are not consumed for up to %s",
				f.Name, in(f.Plan.Config.SessionTimeout))
		}
	}
}

// startsAgain reports whether an event starts members of a fleet after an instant.
func (v *view) startsAgain(after time.Duration, f *scenario.Fleet) bool {
	return slices.ContainsFunc(v.Events, func(e scenario.Event) bool {
		return (e.Do == scenario.Start || e.Do == scenario.Scale) && e.At >= after && v.actsOn(&e, f)
	})
}

// removed reports whether an administrator removes members of a group after an instant.
func (v *view) removed(after time.Duration, group string) bool {
	return slices.ContainsFunc(v.Events, func(e scenario.Event) bool {
		return e.Do == scenario.RemoveMembers && e.At >= after && e.Group == group
	})
}

func staticIDChanges(v *view) {
	v.staticDeployments()
	for i := range v.Events {
		e := &v.Events[i]
		if e.Instance == nil || len(e.Who) != 1 || *e.Instance == e.Who[0].Name {
			continue
		}
		for _, at := range v.fleetsOf(e.Who) {
			if f := &v.Fleets[at]; f.Static && v.ranBefore(e.At, f, e.Who[0].Name) {
				v.report(eventKey(i, "config.group.instance.id"), cure{instead: "keep the instance ID across restarts"},
					"%s restarts with a different group.instance.id and joins as a new member. The old member keeps its "+
						"partitions until its %s session timeout expires", e.Who[0].Name, in(f.Plan.Config.SessionTimeout))
			}
		}
	}
}

// randomSuffix matches what Kubernetes appends to the names of a Deployment's pods, and UUIDs.
var randomSuffix = regexp.MustCompile(`-[bcdf0-9ghjklmnpqrstvwxz]{8,10}-[bcdfghjklmnpqrstvwxz2456789]{5}(-\d+)?$|` +
	`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(-\d+)?$`)

func staticIDRandom(v *view) {
	const text = "instance ID %s looks randomly generated. After a deployment, each old ID keeps its partitions until its session expires"
	c := cure{instead: "use stable IDs, such as StatefulSet pod names"}
	for i := range v.Fleets {
		if f := &v.Fleets[i]; f.RandomInstanceID {
			v.report(fleetKey(i, "instance-ids"), toDynamic(f, c.instead+", or %s"),
				"each process of %s generates a new group.instance.id. After a restart, the old member keeps its partitions until "+
					"its %s session timeout expires", f.Name, in(f.Plan.Config.SessionTimeout))
		} else if f.Static && randomSuffix.MatchString(f.Name) {
			v.report(fleetKey(i, "name"), c, text, f.Member(1))
		}
	}
	for i := range v.Events {
		if id := v.Events[i].Instance; id != nil && randomSuffix.MatchString(*id) {
			v.report(eventKey(i, "config.group.instance.id"), c, text, *id)
		}
	}
}

func instanceIDTaken(v *view) {
	for i := range v.Fleets {
		if f := &v.Fleets[i]; f.SharedInstanceID && v.most[f.Name] > 1 {
			c := cure{"use a StatefulSet's pod name as the ID", "fleet." + f.Name + ".instance-ids=stable"}
			if v.IsDeployment(f) { // its pod names change in every rollout
				c = toDynamic(f, c.instead+", or %s")
			}
			result := "the pods fence each other"
			if f.Plan.Config.ConsumerProtocol {
				result = "the coordinator refuses all but one with UNRELEASED_INSTANCE_ID"
			}
			v.report(fleetKey(i, "instance-ids"), c, "all replicas have the same group.instance.id, so %s", result)
		}
	}
	for i := range v.Events {
		e := &v.Events[i]
		if e.Instance == nil || len(e.Who) != 1 || *e.Instance == e.Who[0].Name {
			continue
		}
		owner := slices.IndexFunc(v.Fleets, func(f scenario.Fleet) bool {
			return f.Static && v.hasMember(&f, *e.Instance)
		})
		if owner < 0 || v.endedBefore(e.At, *e.Instance) {
			continue
		}
		for _, at := range v.fleetsOf(e.Who) {
			if p := &v.Fleets[at].Plan; p.Group == v.Fleets[owner].Plan.Group && p.Config.ConsumerProtocol {
				v.report(eventKey(i, "config.group.instance.id"), cure{instead: "give each process a unique instance ID"},
					"%s starts with the group.instance.id of the running member %s, and is refused with UNRELEASED_INSTANCE_ID", e.Who[0].Name, *e.Instance)
			} else if p.Group == v.Fleets[owner].Plan.Group {
				v.report(eventKey(i, "config.group.instance.id"), cure{instead: "give each process a unique instance ID"},
					"%s starts with the group.instance.id of the running member %s. That member fails with FENCED_INSTANCE_ID. "+
						"Until it notices, both consume the same partitions", e.Who[0].Name, *e.Instance)
			}
		}
	}
}

// endedBefore reports whether an event stops or kills a member before an instant.
func (v *view) endedBefore(at time.Duration, member string) bool {
	return slices.ContainsFunc(v.Events, func(e scenario.Event) bool {
		return (e.Do == scenario.Stop || e.Do == scenario.Kill) && e.At < at &&
			slices.ContainsFunc(e.Who, func(s scenario.Selector) bool { return s.Name == member || s.Name == fleetName(member) })
	})
}

// ranBefore reports whether a member of a fleet can have had a process before a time.
func (v *view) ranBefore(at time.Duration, f *scenario.Fleet, member string) bool {
	return f.Count > 0 && f.StartAt < at || v.endedBefore(at, member)
}

// takeCloseOptions reports whether all whom an event may act on can say at close() whether to leave.
func (v *view) takeCloseOptions(who []scenario.Selector) bool {
	return !slices.ContainsFunc(v.fleetsOf(who), func(i int) bool { return !profileOf(&v.Fleets[i].Plan).CloseOptions })
}

// alwaysDynamic reports whether the client of a fleet has no group.instance.id.
func alwaysDynamic(f *scenario.Fleet) bool { return profileOf(&f.Plan).AlwaysDynamic }

// staticSet is a --set of static ids; "" where they would not help: a member is away for longer than its session, or
// the client has none.
func (v *view) staticSet(f *scenario.Fleet) string {
	// A static member whose session expires can fence itself when it returns.
	helps := !alwaysDynamic(f) && !v.IsDeployment(f) && !v.silentFor(f, &f.Plan, f.Plan.Config.SessionTimeout)
	helps = helps && !f.Plan.Config.Streams.LeaveGroup // that makes static members leave too
	// One that stops polling does not leave, so its partitions wait a session timeout longer.
	helps = helps && !v.happensTo(f, func(e scenario.Event) bool {
		return e.Do == scenario.Stall && f.Plan.Config.MaxPollInterval > 0 && rare(e.For) >= f.Plan.Config.MaxPollInterval
	})
	v.eachRestart(func(_ int, e *scenario.Event, restarted running) {
		away := rare(e.Down) + rare(f.Plan.Boot) + f.Plan.Config.HeartbeatInterval
		helps = helps && (restarted.Name != f.Name || away < f.Plan.Config.SessionTimeout)
	})
	if !helps {
		return ""
	}
	return "fleet." + f.Name + ".static=true"
}

func restartWithoutStaticIDs(v *view) {
	v.eachRestart(func(i int, e *scenario.Event, f running) {
		batches := (f.Count + max(e.Batch, 1) - 1) / max(e.Batch, 1)
		rolling := e.Do == scenario.RollingRestart || e.Do == scenario.Rollout
		if f.Plan.Config.ConsumerProtocol || !rolling || v.IsDeployment(f.Fleet) || f.Static || !leaves(e, f.Fleet) || alwaysDynamic(f.Fleet) || batches < 2 || !whole(e, f.Fleet) {
			return
		}
		if remedy.ScalesDown(f.Fleet) {
			return // static members would stay behind
		}
		if e.Plan != nil && e.Plan.Config.ConsumerProtocol {
			return // after a migration, rebalances no longer stop the group
		}
		c := cure{"static membership avoids them if the session timeout covers a restart, but can add downtime; compare with simulate run", v.staticSet(f.Fleet)}
		if away := e.Down.Quantile(0.5) + f.Plan.Boot.Quantile(0.5); v.outlastsRebalances(away, f.Fleet, batches) {
			c = cure{instead: "keep dynamic membership unless restarts get faster: a static member's partitions would wait " + in(away)}
		}
		v.report(eventKey(i, "do"), c, "%s of %s restart in %d steps. Each step has a leave and a join, which causes up to %d rebalances in total",
			metrics.Plural(f.Count, "dynamic member"), f.Name, batches, 2*batches)
	})
}

// outlastsRebalances reports whether a partition would wait longer for its static member than it can in all the
// rebalances of a graceful restart. A cooperative rebalance stops only the partitions that move.
func (v *view) outlastsRebalances(away time.Duration, f *scenario.Fleet, steps int) bool {
	if assignors.Cooperative(f.Plan.Config.Assignors) {
		steps = 1
	}
	var rebalance time.Duration
	for _, at := range v.groupOf(f).fleets {
		s := v.setupOf(at)
		revoke, assign := remedy.Callbacks(s.plan)
		rebalance = max(rebalance, s.plan.Config.HeartbeatInterval+v.slowest(s)+rare(revoke)+rare(assign))
	}
	restoresState := profileOf(&f.Plan).Framework == consumers.Streams
	return !restoresState && away > time.Duration(2*steps)*rebalance
}

func restartLeavesGhost(v *view) {
	v.outlastsGrace()
	v.eachRestart(func(i int, e *scenario.Event, f running) {
		ordinaryCrash := e.Do == scenario.Restart && !e.Graceful && e.PerDay > 0 && (f.Count == 1 || !whole(e, f.Fleet))
		if f.Static || leaves(e, f.Fleet) || ordinaryCrash {
			return
		}
		c := f.Plan.Config
		back := e.Down.Quantile(0.5) + f.Plan.Boot.Quantile(0.5)
		wait := min(c.SessionTimeout-back, v.rebalanceTimeout(f.Plan.Group))
		if wait <= c.HeartbeatInterval {
			return
		}
		if stopsAgainWithin(c.SessionTimeout-back, e, f.Fleet) {
			wait = min(c.SessionTimeout, v.rebalanceTimeout(f.Plan.Group))
		}
		instead := "leave the group on shutdown"
		if e.Do == scenario.CrashLoop {
			instead = answer.Clause(answer.Client{}, answer.StopCrashLoop)
		} else if e.Do == scenario.Restart && !e.Graceful {
			instead += " (a killed process cannot)"
		}
		if c.ConsumerProtocol {
			v.report(eventKey(i, "do"), cure{instead: instead},
				"members of %s exit without leaving. Each stale member keeps its partitions, and can get more, until the %s session timeout expires",
				f.Name, in(c.SessionTimeout))
			return
		}
		fix := cure{instead + ", or use static membership", v.staticSet(f.Fleet)}
		if alwaysDynamic(f.Fleet) || remedy.ScalesDown(f.Fleet) {
			fix = cure{instead: instead}
		} else if v.IsDeployment(f.Fleet) {
			fix.instead += " in a StatefulSet"
		}
		if v.losesState(f.Fleet) {
			fix = cure{instead: answer.Clause(answer.Client{}, answer.PersistState) + " first, and then " + fix.instead}
		}
		v.report(eventKey(i, "do"), fix,
			"members of %s exit without LeaveGroup and return after about %s with new member IDs. With a %s session "+
				"timeout, the stale members block the rebalance for up to %s", f.Name, in(back.Round(tenth)), in(c.SessionTimeout), in(wait.Round(tenth)))
	})
}

// stopsAgainWithin reports whether an event stops a process soon after another has joined. A member that exits during
// the resulting rebalance gets a new session when that ends, so it can block the next one for the whole session timeout.
func stopsAgainWithin(wait time.Duration, e *scenario.Event, f *scenario.Fleet) bool {
	boot := f.Plan.Boot.Quantile(0.5)
	switch {
	case e.Every != nil && e.Every.Quantile(0.5)-e.Down.Quantile(0.5)-boot < wait:
		return true
	case e.Do == scenario.Rollout:
		return f.Count > max(1, e.MaxUnavailable.Of(f.Count, false)) && e.MinReady < wait
	case e.Do == scenario.RollingRestart:
		return f.Count > e.Batch && e.Gap-boot < wait
	}
	return e.Do == scenario.CrashLoop && e.Up.Quantile(0.5)-boot < wait
}

func restartGap(v *view) {
	v.eachRestart(func(i int, e *scenario.Event, f running) {
		if e.Do != scenario.RollingRestart || !whole(e, f.Fleet) || f.Count <= e.Batch {
			return
		}
		need, parts, then := rare(f.Plan.Boot), "boot", "Two members are down at the same time"
		if !f.Static {
			need += f.Plan.Config.HeartbeatInterval
			parts += " plus one heartbeat interval"
			then += ", and their rebalances overlap"
		}
		if e.Gap >= need {
			return
		}
		v.report(eventKey(i, "gap"), cure{"raise the gap to " + in(seconds(need)), setTo(fmt.Sprintf("event.%d.gap", i+1), seconds(need))},
			"the next member of %s stops %s after the previous one starts, but joining can take %s (%s). %s",
			f.Name, in(e.Gap), in(need), parts, then)
	})
}

// losesState reports whether a restarted Streams instance has a long restore. A faster handover then only repeats that more often.
func (v *view) losesState(f *scenario.Fleet) bool {
	return remedy.RestoresSlowly(f) && (!f.Plan.Config.Streams.PersistentState || v.IsDeployment(f))
}
