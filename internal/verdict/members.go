package verdict

import (
	"fmt"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/impact"
	"simulate/internal/phrase"
	"simulate/internal/remedy"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// manyErrors is how many errors that the application survives are a serious finding.
const manyErrors = 10

func (g *group) neverFormed() *answer.Finding {
	if g.Assigned || len(g.Stuck) > 0 || g.Visited[wire.Stable] {
		return nil
	}
	f := &answer.Finding{
		Level: answer.Bad, Title: "GROUP NEVER FORMED", Summary: g.name + " consumed nothing", Brief: "the group never formed",
		Cause: []string{"No JoinGroup request reached the coordinator."},
		Fixes: g.fixes(nil, answer.CheckStart),
	}
	if len(g.Transitions) > 0 {
		f.Cause = []string{"No join phase completed before the run ended."}
	}
	for _, fault := range g.faults {
		if failure := g.harmOf(fault); failure != nil {
			f.Cause, f.Fixes, f.Blame = failure.Cause, failure.Fixes, failure.Blame
			break
		}
	}
	return f
}

func (g *group) failed(fault *harm.Fault) *answer.Finding {
	if len(fault.Failures) > 0 && g.InLockout(fault.Failures[0]) {
		return g.lockedOut(fault)
	}
	return g.errors(fault, fault.Failures, answer.Bad, "CONSUMER FAILED", "fatal consumer error", "The application exited.")
}

// lockedOut reports consumers that look alive but are no longer in the group.
func (g *group) lockedOut(fault *harm.Fault) *answer.Finding {
	var all, stopped []string
	for _, l := range g.Lockouts {
		if who := textfmt.Short(l.Who); !slices.Contains(all, who) {
			if all = append(all, who); !l.Retried {
				stopped = append(stopped, who)
			}
		}
	}
	first, result := g.Lockouts[0], "The application kept running, but its consumer never tried to join again."
	if first.Retried {
		result = "It tried again, but never joined the group."
	}
	f := g.errors(fault, []metrics.Failure{first.Failure}, answer.Bad, "CONSUMER FAILED", "", result)
	count := metrics.Plural(len(all), "consumer")
	f.Summary, f.Brief = g.name+" lost "+count+" and ends with "+metrics.Plural(g.Members, "member"), count+" running outside the group"
	if !slices.ContainsFunc(g.Lockouts, func(l metrics.Lockout) bool { return l.Until > g.report.At }) {
		f.Summary = g.name + " had " + f.Brief // later events ended those processes
	}
	if stopped != nil {
		f.Cause = append(f.Cause, "Polling again does not recover "+textfmt.Listed(stopped)+" from this error.")
		f.Fixes = append(f.Fixes, g.fixes(fault, answer.RestartConsumer)...)
	}
	return f
}

func (g *group) threw(fault *harm.Fault) *answer.Finding {
	level := answer.Warn
	if len(fault.Errors) >= manyErrors {
		level = answer.Bad
	}
	return g.errors(fault, fault.Errors, level, "CONSUMER ERRORS", "consumer error", "The application continued.")
}

func (g *group) errors(fault *harm.Fault, list []metrics.Failure, level answer.Level, title, noun, result string) *answer.Finding {
	if len(list) == 0 {
		return nil
	}
	first, count, cause := &list[0], metrics.Plural(len(list), noun), fault.Worst()
	if cause.At > first.At { // it cannot explain an earlier error
		cause = fault.Earliest()
	}
	f := &answer.Finding{
		Level: level, Title: title, Summary: g.name + " had " + count, Brief: count,
		Cause: []string{g.happened(cause), textfmt.Short(first.Who) + " got " + phrase.FailureName(first) + " at " + at(first.At) + ". " + result},
	}
	ids := g.fixesFor(fault)
	switch id, timedOut := g.fixError(first), g.joinTimeout(fault, first); {
	case first.Err == wire.FencedInstanceID && fault.Kind != answer.DuplicateID && fault.Kind != answer.Unknown:
		f.Cause = append(f.Cause, "No other process took its group.instance.id: its session timeout expired, it rejoined without its member ID, and it fenced itself.")
	case first.Err == wire.UnreleasedInstanceID && fault.Kind == answer.OffsetsWrites:
		f.Cause = append(f.Cause, "It had retried a join that the coordinator had accepted but not yet answered.")
	case timedOut != "":
		f.Cause = append(f.Cause, timedOut)
	case refusedAfterCrashes(fault):
		f.Cause = append(f.Cause, "The old member keeps its group.instance.id until its session expires.")
		if fleet := g.subject(fault).Fleet(); fleet == nil || fleet.Pod == nil { // a kubelet keeps restarting it
			ids = append([]answer.FixID{id}, ids...)
		}
	case id != "" && (fault.Kind != answer.DuplicateID || first.Err != wire.UnreleasedInstanceID):
		ids = []answer.FixID{id}
	}
	f.Fixes = g.fixes(fault, ids...)
	return f
}

// joinTimeout explains a network error that is only the client's request timeout during a long rebalance, or returns "".
func (g *group) joinTimeout(fault *harm.Fault, e *metrics.Failure) string {
	if e.Err != wire.NetworkException || fault.Kind == answer.Network || fault.Kind == answer.Coordinator {
		return ""
	}
	x := g.subject(fault)
	fleet, key := x.Fleet(), x.Client().Request
	if fleet == nil || key == "" {
		return ""
	}
	limit := fleet.Plan.Config.RequestTimeout
	outlasted := func(r metrics.Rebalance) bool { return r.At.Add(limit-time.Second) <= e.At && e.At <= r.Until }
	if !slices.ContainsFunc(g.Rebalances, outlasted) {
		return ""
	}
	return "That is no network fault: the rebalance outlasted " + key + phrase.LimitWords(limit) + ", which also limits a JoinGroup."
}

// fixError returns the fix for an error of the group protocol, or "".
func (g *group) fixError(f *metrics.Failure) answer.FixID {
	policy := ""
	if s := g.report.Input; s != nil && s.UsesConsumerProtocol() {
		policy = s.Broker.Consumer.MigrationPolicy
	}
	duringClassicRebalance := func(r metrics.Rebalance) bool { return !r.ConsumerGroup && r.At <= f.At && f.At <= r.Until }
	switch {
	case f.Err == wire.GroupIDNotFound && (policy == "downgrade" || policy == "disabled"), f.Err == wire.InconsistentGroupProtocol && policy == "disabled":
		return answer.AllowMigration
	case f.Err == wire.InconsistentGroupProtocol && policy == "" && g.all(func(f *scenario.Fleet) bool { return remedy.Profile(f).OneProtocol }):
		return answer.FullStop
	case f.Err == wire.UnknownServerError && policy != "" && slices.ContainsFunc(g.Rebalances, duringClassicRebalance):
		return answer.MigrateWhenStable
	}
	return map[wire.Err]answer.FixID{
		wire.FencedInstanceID: answer.UniqueInstance, wire.UnreleasedInstanceID: answer.RetryUnreleased,
		wire.InconsistentGroupProtocol: answer.CommonAssignor, wire.UnsupportedAssignor: answer.ListedRemoteAssignor,
		wire.GroupMaxSizeReached: answer.RaiseMaxSize, wire.InvalidSessionTimeout: answer.SessionInBounds,
		wire.GroupIDNotFound: answer.FinishMigration,
	}[f.Err]
}

// evicted reports the healthy members that a fault removed, or the others.
func (g *group) evicted(fault *harm.Fault, healthy bool) *answer.Finding {
	list := slices.DeleteFunc(slices.Clone(fault.Removals), func(r harm.Removal) bool { return r.Healthy != healthy })
	if len(list) == 0 {
		return nil
	}
	r := &list[max(0, slices.IndexFunc(list, func(r harm.Removal) bool { return r.Of == fault.Worst() }))]
	f := &answer.Finding{Level: answer.Bad, Cause: g.removal(fault, r)}
	count := metrics.Plural(len(list), "eviction")
	isOtherHealthy := func(e metrics.Eviction) bool {
		return e.Healthy && !slices.ContainsFunc(list, func(r harm.Removal) bool { return r.At == e.At && r.Member == e.Member })
	}
	if all := harm.Timeouts(g.Group); slices.ContainsFunc(all, isOtherHealthy) {
		count = fmt.Sprintf("%d evictions, %d from this cause", len(all), len(list))
	} else if len(all) > len(list) {
		count = metrics.Plural(len(list), "healthy eviction")
	}
	f.Title, f.Summary = evictedTitle, g.name+" had "+count
	f.Brief = metrics.Plural(len(list), "healthy eviction")
	if !healthy {
		lost := metrics.Plural(len(list), "unresponsive member")
		allStranded := !slices.ContainsFunc(list, func(o harm.Removal) bool { return !o.Stranded })
		if fault.Kind.Planned() || fault.Kind == answer.DuplicateID || allStranded {
			lost = metrics.Plural(len(list), "stopped member")
		}
		f.Title, f.Brief = "CONSUMER LOST", lost+" timed out"
		if allStranded {
			f.Brief = lost + " could not leave " + leaveDeadline(r)
		} else if fault.Kind.Planned() && !slices.ContainsFunc(list, func(o harm.Removal) bool { return !o.Killed }) {
			f.Brief = metrics.Plural(len(list), "grace period") + " expired"
		}
		f.Summary = lost + " of " + g.name + " timed out"
		if len(list) > 1 && r.Who != "" && !slices.ContainsFunc(list, func(o harm.Removal) bool { return o.Who != r.Who }) {
			f.Summary = textfmt.Short(r.Who) + " timed out " + metrics.Times(len(list)) + " in " + g.name
		}
	}
	return f
}

// lossesCostLittle reports whether the stopped members that a fault kept from leaving explain at most a tenth of its downtime.
func (g *group) lossesCostLittle(fault *harm.Fault) bool {
	var waited time.Duration
	for _, r := range fault.Removals {
		if !r.Stranded {
			return false
		}
		waited += r.At.Sub(r.Heard)
	}
	return 10*waited*time.Duration(g.Partitions) < fault.Downtime
}

// leaveDeadline completes "could not leave".
func leaveDeadline(r *harm.Removal) string {
	if r.Killed {
		return "within the grace period"
	}
	return "the group"
}

// pollLoop reports poll timeouts that feed the backlog that causes them.
func (g *group) pollLoop(fault *harm.Fault) *answer.Finding {
	if g.repeatsBatches(fault) {
		return g.overran(fault)
	}
	list := slices.DeleteFunc(slices.Clone(fault.Removals), func(r harm.Removal) bool { return !r.Healthy || r.Cause != trace.Left })
	ignoresBacklog := slices.Contains([]answer.Fault{answer.ListenerError, answer.Stall, answer.Pause}, fault.Kind)
	if len(list) < 2 || !g.has(metrics.ViciousCircle) || ignoresBacklog {
		return nil
	}
	return &answer.Finding{
		Level: answer.Bad, Title: "REBALANCE LOOP", Brief: "poll timeout loop",
		Summary: "consumers of " + g.name + " exceeded max.poll.interval.ms " + metrics.Times(len(list)),
		Cause:   append(g.removal(fault, &list[0]), "The backlog did not shrink between the timeouts."),
	}
}

// overran reports the poll timeouts after which the coordinator evicted no member.
func (g *group) overran(fault *harm.Fault) *answer.Finding {
	if len(fault.Overruns) == 0 {
		return nil
	}
	first, n := &fault.Overruns[0], len(fault.Overruns)
	expiry := "max.poll.interval.ms" + phrase.LimitWords(first.Limit)
	who, effect := "members", "It lost its partitions when "+expiry+" expired, but left the group only when it polled again. "+
		"It cannot commit that batch."
	if first.Static {
		who, effect = "static members", "A static member gives up its partitions when "+expiry+" expires. "+
			"It gets them back without a rebalance, but cannot commit that batch."
	}
	f := &answer.Finding{
		Level: answer.Warn, Title: "POLL TIMEOUT", Brief: metrics.Plural(n, "poll timeout") + " without an eviction",
		Summary: who + " of " + g.name + " exceeded max.poll.interval.ms " + metrics.Times(n),
		Cause:   []string{g.happened(fault.Worst()), effect},
	}
	if g.repeatsBatches(fault) {
		f.Level = answer.Bad
	}
	return f
}

// repeatsBatches reports whether a probe's restarts or static members' poll timeouts keep the group from making progress.
func (g *group) repeatsBatches(fault *harm.Fault) bool {
	repeats := len(fault.Overruns) > len(fault.Removals)+1 || g.probeLoop(fault) != nil
	return repeats && impact.Stalled(g.Group, g.report.At)
}

// removal explains why a member timed out.
func (g *group) removal(fault *harm.Fault, r *harm.Removal) []string {
	who, activity := phrase.NameOf(r.Who, r.Member), g.happened(r.Of)
	switch {
	case activity != "":
	case r.Of.Kind == answer.ShortTimeout && !harm.BySession(r.Eviction):
		activity = who + " could not rejoin in time: it learns of a rebalance only at its next heartbeat."
	default:
		activity = who + " last contacted the coordinator at " + at(r.Heard) + "."
	}
	if r.Stranded {
		activity += " " + who + " was shut down meanwhile and could not leave " + leaveDeadline(r) + "."
	}
	cause := []string{activity, g.staleMember(fault), g.expiry(r, who), g.slowRevocation(fault)}
	if r.Cause == trace.NotRejoinedInTime && r.Of.Kind == answer.SlowBatch && g.subject(fault).Case().TwoPolls {
		cause = append(cause, "With auto-commit, a cooperative Java consumer rejoins only in its second poll, so two batches must fit the timeout.")
	}
	if r.Cause == trace.SessionExpired && r.PollLimit == 0 && r.Of.Kind == answer.SlowBatch && g.all(onClassicJava) {
		cause = append(cause, "Its poll() had returned during a join, and Java then sends no heartbeats until the next one.")
	}
	if r.Cause == trace.SessionExpired && r.Of.Kind == answer.Stall && g.subject(fault).Case().SilentHandler {
		cause = append(cause, "kafkajs sends no heartbeats during a handler unless that awaits heartbeat().")
	}
	return append(cause, g.failedWrites(fault))
}

func onClassicJava(f *scenario.Fleet) bool {
	return remedy.Profile(f).OnJava() && !f.Plan.Config.ConsumerProtocol
}

// expiry names the timeout that removed the member.
func (g *group) expiry(r *harm.Removal, who string) string {
	poll, session := "max.poll.interval.ms"+phrase.LimitWords(r.PollLimit), trace.TimerSession
	if g.Consumer != nil && slices.Contains(g.Consumer.Members, r.Member) {
		session = trace.TimerGroupSession
	}
	evicted := "The coordinator evicted " + who + " at " + at(r.At)
	switch {
	case r.Cause == trace.Left:
		return who + " was evicted at " + at(r.At) + " when " + poll + " expired."
	case r.Cause != trace.SessionExpired:
		return evicted + " (" + phrase.CauseNoun(r.Cause) + ")."
	case r.PollLimit > 0:
		return "Its heartbeats stopped when " + poll + " expired. " + evicted + "."
	}
	expired := evicted + " when " + session + " (" + metrics.Brief(r.At.Sub(r.Heard)) + ") expired."
	if r.Loaded && r.Of.Kind != answer.Coordinator && r.Of.At < r.Heard {
		expired += " That timer began again at " + at(r.Heard) + ", when a new coordinator loaded the group."
	}
	return expired
}

// killedDuring reports whether a consumer whose grace period had expired was evicted during a wait.
func (g *group) killedDuring(w *metrics.Stuck, who string) bool {
	killed := func(r harm.Removal) bool { return r.Killed && r.Who == who && r.At >= w.Since && r.At <= w.Until }
	return slices.ContainsFunc(g.faults, func(f *harm.Fault) bool { return slices.ContainsFunc(f.Removals, killed) })
}
