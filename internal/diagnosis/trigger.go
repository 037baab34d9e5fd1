package diagnosis

import (
	"slices"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/clientlib"
	"simulate/internal/diagnosis/finding"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// trigger explains why a group rebalances.
func (d *diagnoser) trigger() finding.Explanation {
	c, stop := d.mainCause(), d.fault(incident.SymptomLeft, incident.SymptomReplaced)
	restart := d.worst(func(f *incident.Fault) bool { return slices.Equal(f.Kinds, kinds{incident.FaultRestart}) })
	joins, left := c != nil && c.Kind == incident.NewMembers, d.cause(incident.Restarts, incident.Departures)
	if joins && stop != nil && left != nil && 2*left.Rebalances >= c.Rebalances {
		c = left // the new members replace those that left
	}
	duringWrites := d.faultsThat(func(f *incident.Fault) bool { return f.Detail == incident.DetailWrites })
	mostlyWrites := 2*int(d.ByReason[trace.AppendFailed]) > d.Count || 2*len(duringWrites) >= len(d.Faults)
	created := d.recreatedConsumers()
	switch store := d.cause(incident.StoreErrors); {
	case store != nil && mostlyWrites: // clients then rejoin in ways that look like restarts and slow processing
		return d.fromCause(store, false)
	case c == nil, c.Kind == incident.Startup && c.Rebalances < 2:
		return d.unknownTrigger()
	case (c.Kind == incident.Startup || joins) && restart == nil && count(d.Faults, unwitnessed) > max(1, c.Rebalances/2):
		return d.fromFault(d.worst(unwitnessed), false)
	case c.Kind == incident.SessionTimeouts:
		return d.explain(d.fault(incident.SymptomExpired, incident.SymptomRemoved), c, false)
	case c.Kind == incident.SlowRejoin: // its fault has the candidates
		return d.explain(d.fault(incident.SymptomNotRejoined), c, true)
	case isChange(c.Kind) && d.stoppedTasks() > 0 && len(d.stops) == len(d.leaves):
		return d.restartedTasks(c)
	case isChange(c.Kind) && len(created) > 2 && 2*len(created) > c.Rebalances:
		return d.recreating(c, created)
	case c.Kind == incident.NewMembers && d.ClientView && restart != nil:
		return d.fromFault(restart, false)
	case isChange(c.Kind) && d.swings != "":
		return d.autoscaling(c, stop)
	case isChange(c.Kind) && stop != nil && !LeftAtPollTimeout(*stop) && d.longestOfManyStops() > 0:
		return d.emptiesRepeatedly(c)
	case (c.Kind == incident.Restarts || c.Kind == incident.Departures) && !c.NoLeave && stop != nil && len(stop.Kinds) > 1:
		if stop.Kinds[0] == incident.FaultSlow { // its evidence says why
			return d.fromFault(stop, false)
		}
		e := d.withJoins(c)
		if c.Kind == incident.Restarts && c.Text != "" && slices.Contains(stop.Kinds, incident.FaultSlow) {
			e.Cause = capitalized(c.Text) + ". A restart and a poll timeout both look like that."
		}
		return d.undecided(e, stop.Kinds...)
	case c.Kind == incident.NewMembers && (omitsEnds(d.Group) || mayOmitAssignments(d.Group)):
		client, n := d.rejoiner()
		if repeats := 2*n > c.Rebalances && n > 2; repeats || HidesChanges(d.Group) {
			return d.unprovenJoins(c, client, n, repeats)
		}
	}
	return d.withJoins(c)
}

// withJoins explains a cause. It adds replacements that joined first, or under another client ID.
func (d *diagnoser) withJoins(c *incident.Cause) finding.Explanation {
	e := d.fromCause(c, false)
	if c.Kind == incident.Departures && len(d.leaves) > 0 && d.replacementsJoined() && d.onlyLeaver() == "" {
		e.Cause += " Other members joined at about that time."
	}
	return e
}

// rejoiner returns the client ID that started the most rebalances by joining.
func (d *diagnoser) rejoiner() (client string, most int) {
	joins := map[string]int{}
	for i := range d.Rebalances {
		r := &d.Rebalances[i]
		if id := incident.ClientOf(r.Member); r.Reason == trace.MemberJoined && id != "" {
			if joins[id]++; joins[id] > most {
				client, most = id, joins[id]
			}
		}
	}
	return client, most
}

// unprovenJoins lists the candidates for the joins in a filtered log, which does not show whether they replaced members.
// repeats says that one client ID made most of them.
func (d *diagnoser) unprovenJoins(c *incident.Cause, client string, joins int, repeats bool) finding.Explanation {
	e := finding.Explanation{Name: c.Kind.String(), Lines: c.Lines}
	if repeats && !clientlib.IsSharedID(client) {
		e.Cause = client + " joined with a new member ID " + metrics.Times(joins)
		offer(&e, "crash loop", incident.FaultRestart.Check(), d.client.fixes(answer.FindCrash))
		offer(&e, "scale-up", "several pods share that client ID", d.client.fixes(answer.ScaleInSteps))
	} else {
		e.Cause = "New members started " + metrics.Plural(c.Rebalances, "rebalance")
		offer(&e, "scale-up or deployment", "rollout history; the number of pods", d.client.fixes(answer.ScaleInSteps))
		offer(&e, incident.FaultRestart.Title(), incident.FaultRestart.Check(), d.client.fixes(answer.FindCrash))
	}
	offer(&e, "short-lived consumers", "new consumers in running processes", d.client.fixes(answer.KeepConsumer))
	e.Cause += ". The log seems filtered, so it may lack evictions: search for the group's name instead."
	return e
}
