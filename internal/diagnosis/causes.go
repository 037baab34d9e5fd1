package diagnosis

import (
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

type (
	kinds  = []incident.FaultKind
	fixIDs = []answer.FixID
)

// knownCauses describes each kind of cause. One that a member or a broker is behind takes its fixes from its faults.
var knownCauses = [incident.NumCauseKinds]struct {
	title    string
	faults   kinds
	unproven kinds // replaces faults if no line proves the cause
	fixes    fixIDs
}{
	incident.SessionTimeouts: {
		title: "session timeout", faults: silenced, unproven: kinds{incident.FaultSlow, incident.FaultPause, incident.FaultNetwork},
	},
	incident.PollTimeouts: {
		title: "poll timeout", faults: kinds{incident.FaultSlow}, unproven: kinds{incident.FaultSlow, incident.FaultDeployment},
	},
	incident.SlowRejoin: {
		title: "slow rejoin", faults: kinds{incident.FaultSlow}, unproven: kinds{incident.FaultSlow, incident.FaultCrash},
	},
	incident.Restarts: {
		title: "restart", faults: kinds{incident.FaultDeployment}, unproven: kinds{incident.FaultRestart, incident.FaultSlow},
	},
	incident.DuplicateInstance: {
		title: "duplicate group.instance.id", faults: kinds{incident.FaultDuplicate},
		unproven: kinds{incident.FaultNetwork, incident.FaultDuplicate},
	},
	incident.Departures:       {title: "members leaving", faults: kinds{incident.FaultDeployment}},
	incident.CoordinatorMoved: {title: "coordinator moved or unavailable", faults: kinds{incident.FaultCoordinator}},
	incident.BrokerPause:      {title: "simultaneous failures", faults: silenced},
	incident.NewMembers:       {title: "new members", fixes: fixIDs{answer.ScaleInSteps, answer.Stabilize, answer.KeepConsumer}},
	incident.LeaderLoop:       {title: "rejoin loop", fixes: fixIDs{answer.StableTopics, answer.SubscribeOnce}},
	incident.MetadataChanges:  {title: "metadata change", fixes: fixIDs{answer.StableTopics, answer.SubscribeOnce}},
	incident.StoreErrors:      {title: "offsets topic unavailable", fixes: fixIDs{answer.RepairOffsets}},
	incident.NoCommonAssignor: {title: "no common assignor", fixes: fixIDs{answer.CommonAssignor, answer.SeparateGroups}},
	incident.Enforced:         {title: "requested rebalance", fixes: fixIDs{answer.StopForcing}},
	incident.OverCapacity:     {title: "group full", fixes: fixIDs{answer.RaiseMaxSize}},
	incident.NeverSynced:      {title: "missing SyncGroup"},
	incident.Startup:          {title: finding.Startup},
	incident.Shutdown:         {title: "normal shutdown"},
	incident.Admin:            {title: "administrative action"},
	incident.Migration:        {title: "protocol migration"},
}

var silenced = kinds{incident.FaultCrash, incident.FaultPause, incident.FaultNetwork}

// describe returns a cause with its title, without a full stop.
func describe(c *incident.Cause) string {
	text := knownCauses[c.Kind].title
	switch {
	case c.Refused:
		text = "instance ID in use"
	case c.Disconnected:
		text = "lost connection"
	case c.Possible && c.Kind == incident.CoordinatorMoved:
		text = "possible coordinator move"
	case c.Possible:
		text = "possible " + text
	}
	if c.Text != "" {
		text += ": " + c.Text
	}
	return capitalized(text)
}

// isProbing reports whether Streams rebalances to check on its warm-up replicas.
func isProbing(c *incident.Cause) bool {
	return c.Kind == incident.Enforced && (strings.Contains(c.Reason, "followup") || strings.Contains(c.Reason, "probing"))
}

// behind returns the faults that can produce a cause, or else its fixes.
func (d *diagnoser) behind(c *incident.Cause) (kinds, fixIDs) {
	known := &knownCauses[c.Kind]
	switch {
	case c.Possible && known.unproven != nil:
		return known.unproven, nil
	case c.NoLeave:
		return kinds{incident.FaultRestart}, nil
	case c.Disconnected:
		return kinds{incident.FaultNetwork, incident.FaultCoordinator}, nil
	case c.Kind == incident.Startup && c.Rebalances > 1:
		return nil, fixIDs{answer.KeepConsumer}
	case (c.Kind == incident.LeaderLoop || c.Kind == incident.MetadataChanges) && d.client.library == logs.Connect:
		return nil, fixIDs{answer.SeparateConnect}
	case isProbing(c):
		return nil, fixIDs{answer.AwaitWarmUp}
	case c.Kind == incident.Enforced && strings.Contains(c.Reason, "ConsumeClaim"):
		return nil, fixIDs{answer.KeepClaim}
	case c.Kind == incident.StoreErrors && strings.Contains(c.Text, "TooLarge"):
		return nil, fixIDs{answer.LargerRecords}
	}
	return known.faults, known.fixes
}

func (d *diagnoser) fromCause(c *incident.Cause, blocking bool) (e finding.Explanation) {
	if c == nil {
		return e
	}
	if n := d.resubscriptions(c); n > 1 && 2*n > len(d.Leaves) {
		return finding.Explanation{
			Name: c.Kind.String(), Title: incident.DetailUnsubscribed.Title(incident.FaultDeployment), Lines: c.Lines,
			Cause: "The application unsubscribed and at once subscribed again, " + metrics.Times(n) + ".",
			Fixes: d.client.fixes(answer.SubscribeOnce),
		}
	}
	switch faults, fixes := d.behind(c); {
	case faults != nil:
		e = d.fromFault(&incident.Fault{Kinds: faults}, blocking || c.Kind == incident.SlowRejoin)
		e.Simulated = !d.ClientView || len(d.Faults) > 0
		if c.Kind == incident.SlowRejoin && len(e.Candidates) > 0 && len(d.Clients) == 0 && !d.Consumer {
			d.offerSlowCommits(&e)
		}
	case c.Kind == incident.NeverSynced:
		e = d.missingSync()
	case c.Kind == incident.LeaderLoop && d.mayRejoinAfterErrors(), d.mayDiscardJoins(c):
		e.Title = knownCauses[c.Kind].title
		d.offerChangingTopics(&e)
		d.offerChangingSubscription(&e)
		if d.mayRejoinAfterErrors() {
			offer(&e, "lost connections", "kafka-go, Sarama: EOF or resets in the client log", d.client.fixes(answer.RepairNetwork))
		}
		if d.mayDiscardJoins(c) {
			offer(&e, "discarded joins", "kafka-python 3: short polls with work between them", d.client.fixes(answer.AwaitJoin))
		}
	default:
		e.Title, e.Fixes = knownCauses[c.Kind].title, d.client.fixes(fixes...)
	}
	e.Name, e.Cause, e.Lines = c.Kind.String(), describe(c)+".", c.Lines
	if d.Consumer && c.Kind == incident.SessionTimeouts {
		e.Cause += " A static or librdkafka member also expires if it stops polling."
	}
	return e
}

// resubscriptions counts the apparent restarts after which the same consumer joined sooner than a process can restart.
func (d *diagnoser) resubscriptions(c *incident.Cause) int {
	if c.Kind != incident.Restarts {
		return 0
	}
	inBrokerLog := count(d.Faults, func(f *incident.Fault) bool { return f.Detail == incident.DetailUnsubscribed })
	return max(inBrokerLog, count(d.Leaves, func(l *incident.Leave) bool {
		atOnce := func(j incident.ClientJoin) bool {
			unasked := j.Told < l.At // in a merged log, other pods rejoin as soon as they learn of the leave
			return unasked && j.Line.Log() == l.Line.Log() && j.Sent != logs.NoTime && j.Sent >= l.At && j.Sent.Sub(l.At) < time.Second
		}
		return unsubscribed(*l) && slices.ContainsFunc(d.Clients, func(c incident.Client) bool {
			return c.Name == incident.ClientOf(l.Member) && slices.ContainsFunc(c.Joins, atOnce)
		})
	}))
}

// mayRejoinAfterErrors reports whether only a broker's log is there, and the library may be one that rejoins whenever its
// connection to the coordinator fails.
func (d *diagnoser) mayRejoinAfterErrors() bool {
	return len(d.Clients) == 0 && (d.mayUse(logs.KafkaGo) || d.mayUse(logs.Sarama))
}

// mayDiscardJoins reports whether the leader rejoined several times in a row, as kafka-python does if it polls briefly.
func (d *diagnoser) mayDiscardJoins(c *incident.Cause) bool {
	const fewest, within = 3, 30 * time.Second
	repeats := 0
	for i := 1; i < len(d.Rebalances); i++ {
		if r, last := &d.Rebalances[i], &d.Rebalances[i-1]; r.Reason == trace.LeaderRejoined && r.At.Sub(last.At) < within {
			repeats++
		}
	}
	return (c.Kind == incident.LeaderLoop || c.Kind == incident.MetadataChanges) && repeats >= fewest && d.mayUse(logs.KafkaPython)
}

// mayUse reports whether the members can use a library that gives no reasons for its joins.
func (d *diagnoser) mayUse(library logs.Library) bool {
	givesReasons := slices.ContainsFunc(d.Rebalances, func(r incident.Rebalance) bool { return r.ClientReason != "" })
	return !givesReasons && (d.client.library == logs.NoLibrary || d.client.library == library)
}

// mayOmitAssignments reports whether a broker's log neither has an assignment nor proves that one was missing.
func mayOmitAssignments(g *incident.Group) bool {
	return g.Completed == 0 && !g.ClientView && g.ByReason[trace.SyncExpired] == 0
}

// LeaderSurvived reports whether a broker's log shows that the group became Stable without losing a member.
func LeaderSurvived(g *incident.Group) bool {
	return !g.ClientView && g.State == incident.Stable && len(g.Evictions)+g.LeaveCount == 0
}

// missingSync returns the candidates for a leader that sends no assignment.
func (d *diagnoser) missingSync() (e finding.Explanation) {
	if mayOmitAssignments(d.Group) {
		e.Candidates = []finding.Candidate{{Cause: "filtered log", Check: `the full log has "Assignment received" lines`}}
	}
	if d.mayHaveLostALeave() {
		offerLostLeave(&e)
	}
	offer(&e, "slow leader", `the client log goes on, without "synced"`, d.client.fixes(answer.FastAssignor))
	if !LeaderSurvived(d.Group) {
		offer(&e, incident.FaultCrash.Title(), incident.FaultCrash.Check(), d.client.fixes(answer.FindCrash))
	}
	offer(&e, incident.FaultNetwork.Title(), incident.FaultNetwork.Check(), d.client.fixes(answer.RepairNetwork))
	return e
}
