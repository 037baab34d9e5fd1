package verdict

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/phrase"
	"simulate/internal/remedy"
	"simulate/internal/textfmt"
	"simulate/sim/assignors"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// harmOf returns the finding about a fault, or nil if it did no harm worth reporting. The headline is the fault's most
// serious symptom, so headline, cause and fixes are about the same fault.
func (g *group) harmOf(fault *harm.Fault) *answer.Finding {
	if fault.Routine {
		return nil
	}
	first, second := g.stuck(fault), g.evicted(fault, true)
	outranksOutage := fault != g.faults[0] && g.keepsLooping(fault)
	if first != nil && (isBacklog(longestWait(fault)) || g.mostlyEvicts(fault) || outranksOutage) { // that wait is an aftermath of the evictions
		first, second = second, first
	}
	frequent := g.frequent(fault)
	if fault.Kind == answer.Deployment && !fault.Flaps() { // a deployment always causes many rebalances
		frequent = nil
	}
	if first == nil && frequent != nil && g.longStandstill(fault) > 0 { // that is worse than an eviction within it
		first, frequent = frequent, nil
	}
	failed, crashLoop := g.failed(fault), g.crashLoop(fault)
	if crashLoop != nil && refusedAfterCrashes(fault) { // those errors end with the loop
		failed, crashLoop = crashLoop, failed
	}
	lost, outage := g.evicted(fault, false), g.outage(fault)
	if lost != nil && outage != nil && g.lossesCostLittle(fault) {
		lost, outage = outage, lost
	}
	symptoms := found(failed, g.skippedNew(fault), g.pollLoop(fault), g.probeLoop(fault), crashLoop, first, second,
		lost, g.coordinatorMoved(fault), frequent, outage, g.probeRestart(fault))
	showsInErrors := fault.Kind == answer.ClientError || fault.Kind == answer.DuplicateID
	if errors := found(g.threw(fault)); showsInErrors && len(fault.Failures) == 0 {
		symptoms = append(errors, symptoms...)
	} else {
		symptoms = append(symptoms, errors...)
	}
	symptoms = append(symptoms, found(g.commitsFailed(fault))...)
	showsPollTimeouts := len(symptoms) > 0 && (len(fault.Removals) > 0 || g.repeatsBatches(fault))
	if !showsPollTimeouts {
		symptoms = append(symptoms, found(g.overran(fault))...)
	}
	if len(symptoms) == 0 {
		return nil
	}
	f := &symptoms[0]
	if f.Title == evictedTitle && g.keepsLooping(fault) {
		f.Summary += ", and that goes on"
	}
	var besides []string
	for _, other := range symptoms[1:] {
		// The impact line has the downtime, the healthy evictions and the number of rebalances.
		if other.Title == evictedTitle {
			f.Level = max(f.Level, other.Level)
		} else if other.Title != downtimeTitle && other.Title != frequentTitle || other.Unrecovered {
			f.Level, besides = max(f.Level, other.Level), append(besides, other.Brief)
		}
	}
	if fault.Bystanders > 0 {
		besides = append(besides, metrics.Plural(fault.Bystanders, "join")+" timed out meanwhile")
	}
	f.Blame, f.Besides = fault.Blame(), strings.Join(besides, "; ")
	f.Blame.HealthyEvictions += fault.Bystanders
	if len(fault.Waits) == 0 {
		f.Cause = append(f.Cause, g.blocked(fault))
	}
	c := g.subject(fault).Case()
	if away := fault.Worst().Deserted; away >= time.Minute || c.Alone && away >= harm.Noticeable {
		f.Cause = append(f.Cause, "No consumer of the group ran for "+textfmt.Duration(away)+".")
	}
	if c.GivesUpID {
		f.Cause = append(f.Cause, "kafka-go gives up its member ID when it cannot reconnect.")
	}
	if c.RolledBack {
		f.Cause = append(f.Cause, "That was before the rollback to the classic protocol.")
	}
	if c.InCallbacks {
		f.Cause = append(f.Cause, "Most of the downtime passed in rebalance callbacks.")
	}
	wait, own := g.frameworkWait(fault)
	if g.willSkip(fault) {
		wait = "With auto.offset.reset=latest, the records that reached the new partitions meanwhile are never consumed."
		own = []answer.FixID{answer.ReadEarliest}
	} else if g.outlastsRetention(fault) {
		wait, f.Fixes = "The group's offsets expired meanwhile, so auto.offset.reset decides where it resumes.", g.fixes(fault, answer.KeepOffsets)
	}
	reconfigured, undo := g.reconfigured(fault)
	f.Cause = nonEmpty(append(f.Cause, g.misleadingFigure(fault), reconfigured, g.slowRestart(fault),
		stillBusy(fault.Worst()), recurrence(fault), wait)...)
	if f.Fixes == nil {
		f.Fixes = g.fixes(fault, g.fixesFor(fault)...)
	}
	f.Fixes = append(undo, f.Fixes...)
	removable := !fault.Kind.Planned() && fault.Kind != answer.Crash || c.Cause != "" || len(fault.Removals) > 0 && c.Renamed
	speedsRecovery := slices.Contains(own, answer.Standbys) || slices.Contains(own, answer.PersistState) ||
		slices.Contains(own, answer.LowerTasksDelay)
	leavesFirst := f.Advises(answer.LeaveOnClose) && !slices.ContainsFunc(g.fleets, remedy.RestoresSlowly)
	if speedsRecovery && (removable || leavesFirst || f.Advises(answer.RemoveMember)) {
		f.Fixes = append(f.Fixes, g.fixes(fault, own...)...) // these only soften a fault that can be removed
	} else {
		f.Fixes = append(g.fixes(fault, own...), f.Fixes...)
	}
	if slices.Contains(own, answer.LowerTasksDelay) { // the tasks wait whenever the replacement starts
		f.Fixes = slices.DeleteFunc(f.Fixes, func(fix answer.Fix) bool { return fix.ID == answer.StaggerRollout })
	}
	if other := g.otherApplication(fault); other != "" {
		place := min(1, len(f.Fixes))
		// Only the shared group makes regular work a fault, unless that work expires its own member's session in any group.
		ownExpiry := func(r harm.Removal) bool { return r.Who == r.Of.Who && harm.BySession(r.Eviction) }
		blocks := fault.Kind == answer.SlowBatch && len(fault.Waits) > 0 && !slices.ContainsFunc(fault.Removals, ownExpiry)
		if comesAndGoes(fault) { // no replacement is meant to take over
			f.Fixes = slices.DeleteFunc(f.Fixes, func(fix answer.Fix) bool { return fix.ID == answer.StaggerRollout })
		}
		if blocks || comesAndGoes(fault) || fault.Kind == answer.TopicChange {
			place = 0
		}
		f.Cause, f.Fixes = append(f.Cause, other), slices.Insert(f.Fixes, place, g.fixes(fault, answer.SeparateGroups)...)
	}
	for i := range f.Fixes {
		if fix := &f.Fixes[i]; fault.Kind == answer.Stall && fix.ID == answer.RaisePoll && !c.BriefWait {
			fix.Change += ", if the stall is slow work"
		}
	}
	g.markAssumptions(f, fault)
	return f
}

// reconfigured names the limits that an event had changed before a fault evicted healthy members, or returns "". It also returns
// the fix that undoes those changes which tightened a limit that the members exceeded.
func (g *group) reconfigured(fault *harm.Fault) (text string, undo []answer.Fix) {
	x := g.subject(fault)
	var sentences []string
	previous := -1
	for _, r := range x.Reconfigured() {
		e := &g.report.Input.Events[r.Event]
		who := fmt.Sprintf("The %s at %s had", e.Do, textfmt.Duration(e.At))
		if r.Event == previous {
			who = "It had also"
		}
		sentence := fmt.Sprintf("%s changed %s from %s to %s", who, r.Key, r.From, r.To)
		if rollback := r.Restored(g.report.Input, x.Fleet()); rollback != nil && r.Event != previous {
			sentence += ", until the rollback at " + textfmt.Duration(rollback.At)
		}
		sentences, previous = append(sentences, sentence+"."), r.Event
	}
	var reverts []string
	for _, r := range x.Tightened() {
		if back := remedy.Profile(x.Fleet()).OwnName(r.Key) + " back to " + r.From; !slices.Contains(reverts, back) {
			reverts = append(reverts, back)
		}
	}
	if reverts != nil {
		undo = []answer.Fix{{ID: answer.UndoChange, Change: "Set " + strings.Join(reverts, ", and ")}}
	}
	return strings.Join(sentences[:min(len(sentences), 2)], " "), undo
}

// misleadingFigure names a figure of the report that overstates or hides a fault's harm, or returns "".
func (g *group) misleadingFigure(fault *harm.Fault) string {
	x := g.subject(fault)
	switch f := x.Fleet(); {
	case fault.Absences > 0:
		return "The group is in Reconciling while a static member is away, but no other member waits."
	case f != nil && fault.Kind == answer.DiscardedJoin && f.Plan.Processing.Quantile(remedy.Usual) > 0:
		return "The scenario's processing time also follows empty polls. If yours does not, use per-record."
	case g.commitsFailed(fault) != nil && g.Records != nil && 2*fault.Downtime < time.Duration(g.Partitions)*fault.Longest():
		return "A consumer that waits for each commit stops processing, which the downtime omits."
	case f == nil || g.worstOutage(fault).Partitions == 0:
	case g.idlesOwnTopics(fault, f):
		return "Most of the downtime is on the topics of " + textfmt.Short(f.Name) + ", which no consumer reads while it is down."
	case fault.Kind == answer.TopicChange && x.Case().Unwatched && g.Records != nil:
		return "The lag omits new partitions until they are assigned."
	case fault.Kind == answer.SlowCallback && fetchesInCallback(&f.Plan):
		return "The downtime is an upper bound: franz-go keeps fetching the partitions that stay."
	}
	return ""
}

// comesAndGoes reports whether the process of a fault exited several times.
func comesAndGoes(fault *harm.Fault) bool {
	return fault.Kind.Exits() && len(fault.OccurrencesOf(fault.Worst().Who)) > 2
}

// idlesOwnTopics reports whether most of the downtime after the exits of a fleet's only process is on topics that it alone reads.
func (g *group) idlesOwnTopics(fault *harm.Fault, f *scenario.Fleet) bool {
	if !fault.Kind.Exits() || f.Count > 1 || g.otherApplication(fault) == "" {
		return false
	}
	var idle time.Duration
	for _, t := range g.report.Input.Topics {
		isShared := slices.ContainsFunc(g.fleets, func(o *scenario.Fleet) bool {
			return o.Name != f.Name && (o.Plan.Pattern != "" || slices.Contains(o.Plan.Topics, t.Name))
		})
		if isShared || !slices.Contains(f.Plan.Topics, t.Name) {
			continue
		}
		for _, o := range fault.Outages {
			idle += time.Duration(t.Partitions) * o.For()
		}
	}
	return 2*idle > fault.Downtime
}

func fetchesInCallback(p *consumers.Plan) bool {
	return p.Client == "franz-go" && assignors.Cooperative(p.Config.Assignors) && !p.Config.BlockRebalance
}

// ignoredTopics reports kafkajs fleets that share a group but not their topics. No fault is behind that outage.
func (g *group) ignoredTopics() *answer.Finding {
	lasts := slices.IndexFunc(g.Outages, func(o metrics.Outage) bool { return o.Open && o.For() > g.report.Scenario.StuckAfter })
	onlyKafkajs := g.all(func(f *scenario.Fleet) bool { return f.Plan.Client == "kafkajs" })
	if lasts < 0 || g.State != wire.Stable || g.Members < 2 || !onlyKafkajs {
		return nil
	}
	topics := func(f *scenario.Fleet) []string { return slices.Sorted(slices.Values(f.Plan.Topics)) }
	other := slices.IndexFunc(g.fleets, func(f *scenario.Fleet) bool { return !slices.Equal(topics(f), topics(g.fleets[0])) })
	if other < 0 {
		return nil
	}
	return &answer.Finding{
		Level: answer.Bad, Title: downtimeTitle, Brief: "partitions without a consumer", Fixes: g.fixes(nil, answer.SeparateGroups),
		Summary: g.name + " did not consume some partitions for " + textfmt.Duration(g.Outages[lasts].For()) + notRecovered,
		Cause: []string{textfmt.Short(g.fleets[0].Name) + " and " + textfmt.Short(g.fleets[other].Name) + " subscribe to different topics. " +
			"A kafkajs leader assigns only its own topics, and also gives them to members that ignore them."},
	}
}

// otherApplication says that a fault's member shares no topic with another fleet that it rebalanced or kept waiting, or returns "".
func (g *group) otherApplication(fault *harm.Fault) string {
	if fault.Kind == answer.TopicChange && len(fault.Triggered) > 1 {
		return g.patternBesideNames()
	}
	own := g.subject(fault).Fleet()
	if own == nil || fault.Worst().Who == "" || len(fault.Triggered)+len(fault.Waits) == 0 {
		return ""
	}
	for _, other := range g.fleets {
		byName := len(own.Plan.Topics) > 0 && len(other.Plan.Topics) > 0
		if byName && !slices.ContainsFunc(own.Plan.Topics, func(t string) bool { return slices.Contains(other.Plan.Topics, t) }) {
			return textfmt.Short(own.Name) + " shares the group with " + textfmt.Short(other.Name) + ", which reads other topics."
		}
	}
	return ""
}

// patternBesideNames says that one fleet's pattern rebalances another, which subscribes by name, or returns "".
func (g *group) patternBesideNames() string {
	byName := func(f *scenario.Fleet) bool { return len(f.Plan.Topics) > 0 }
	named, pattern := slices.IndexFunc(g.fleets, byName), slices.IndexFunc(g.fleets, func(f *scenario.Fleet) bool { return !byName(f) })
	if named < 0 || pattern < 0 {
		return ""
	}
	changesOwnTopic := func(e scenario.Event) bool { return slices.Contains(g.fleets[named].Plan.Topics, e.Topic) }
	if slices.ContainsFunc(g.report.Input.Events, changesOwnTopic) {
		return ""
	}
	return "Only the pattern of " + textfmt.Short(g.fleets[pattern].Name) + " matches those topics, but " +
		textfmt.Short(g.fleets[named].Name) + " rebalances too."
}

// fixesFor returns the catalogue's fixes for a fault, unless the run shows a more specific one.
func (g *group) fixesFor(fault *harm.Fault) []answer.FixID {
	x, worst := g.subject(fault), fault.Worst()
	c, fleet := x.Case(), x.Fleet()
	switch {
	case c.Cause != "":
	case fault.Kind.Planned() && c.SessionExpired && !c.GraceExpired && !c.Renamed && fleet != nil && remedy.OutlastsShutdown(x.Scenario, fleet):
		return []answer.FixID{answer.ImmediateStop, answer.FewerRecords}
	case fault.Kind == answer.Deployment && fault.Flaps():
		return append([]answer.FixID{answer.FindRestarts}, c.Fixes()...)
	case worst.Detail == trace.IdleBetweenPolls:
		return []answer.FixID{answer.ShortIdle}
	case worst.Verb == string(scenario.DeleteTopic) && fleet != nil && fleet.Plan.Pattern != "" && !c.ConsumerProtocol:
		return []answer.FixID{answer.StableTopics, answer.UnsubscribeFirst}
	case worst.Verb == string(scenario.DeleteTopic):
		return []answer.FixID{answer.ForDeletedTopic(x.Client().ConsumerProtocol)}
	case c.Skips && g.worstOutage(fault).Partitions == 0:
		return []answer.FixID{answer.ReadEarliest}
	case fault.Kind == answer.TopicChange && g.worstOutage(fault).Partitions == 0:
		return []answer.FixID{answer.StableTopics}
	case fault.Kind == answer.TopicChange && !c.Unwatched && g.all(func(f *scenario.Fleet) bool {
		return fault.Outages[len(fault.Outages)-1].For() > f.Plan.Config.MetadataMaxAge+harm.Noticeable
	}):
		return []answer.FixID{answer.ForceRebalance}
	}
	return c.Fixes()
}

// stillBusy says what kept a process from closing within its grace period.
func stillBusy(o *harm.Occurrence) string {
	return map[answer.Fault]string{
		answer.SlowCallback: textfmt.Short(o.Who) + " was still in a rebalance callback when its grace period ended.",
		answer.SlowBatch:    textfmt.Short(o.Who) + " was still processing a batch when its grace period ended.",
	}[o.Busy]
}

// recurrence names the other members with the same fault, or counts the crashes or stalls of one.
func recurrence(fault *harm.Fault) string {
	blame := fault.Blame()
	members := blame.Members
	verb := map[answer.Fault]string{answer.Crash: " crashed ", answer.Stall: " stalled "}[fault.Kind]
	if fault.Kind == answer.Pause && fault.Worst().Verb != "" { // random pauses are too many to count
		verb = " paused "
	}
	if n := len(fault.Occurrences); verb != "" && len(members) == 1 && n > 1 {
		onset := ""
		first := fault.Earliest()
		if fault.Worst().At.Sub(first.At) > harm.Noticeable && fault.Kind != answer.Crash { // the cause describes the worst one
			onset = ", first at " + at(first.At)
		}
		return "In all, " + textfmt.Short(members[0]) + verb + metrics.Times(n) + onset + "."
	}
	if len(members) < 2 || fault.Kind.Planned() {
		return ""
	}
	for i, who := range members {
		members[i] = textfmt.Short(who)
	}
	if blame.Shared {
		return textfmt.Listed(members) + " stalled together, so check what they share."
	}
	return "In all, this affected " + textfmt.Listed(members) + "."
}

// happened describes an occurrence in a sentence. It returns "" if the trace does not say what happened.
func (g *group) happened(o *harm.Occurrence) string {
	o = o.Itself()
	who, span, event := phrase.NameOf(o.Who, ""), " from "+at(o.At), textfmt.Clean(o.Verb)
	if o.Probed {
		span += " until its liveness probe ended the process at " + at(o.CutShort)
	} else if o.CutShort > 0 {
		span += " until it exited at " + at(o.CutShort)
	} else if o.For() > 0 && o.Until > g.report.Summary.To {
		span += " to the end of the run"
	} else if o.For() > 0 {
		span = " for " + textfmt.Duration(o.For()) + span
	}
	if o.By != "" {
		event = textfmt.Short(o.By) + ": " + event
	}
	when := " at " + at(o.At)
	if event != "" {
		when = " (" + event + when + ")"
	}
	switch verb := scenario.Verb(o.Verb); {
	case o.Restored:
		return who + " left the group, but the coordinator stopped" + when + " before it stored the next generation. " +
			"The new coordinator loaded the old member list."
	case o.Kind == answer.Pause && o.Who == "":
		return "The consumers have many short pauses (" + textfmt.Short(o.By) + ")."
	case verb == scenario.HoldLeaderSync:
		return "The SyncGroup of the leader, " + who + ", was held up" + span + "."
	case verb == scenario.Delay:
		return "The connections of " + who + " had added latency" + span + "."
	case verb == scenario.Reset:
		return "The connections of " + who + " were reset at " + at(o.At) + "."
	case verb == scenario.FailAppend:
		return "Writes to __consumer_offsets failed" + span + "."
	case verb == scenario.Partitions:
		return "Partitions were added to a subscribed topic at " + at(o.At) + "."
	case o.Detail == trace.IdleBetweenPolls:
		return who + " slept between polls" + span + "."
	case o.During != "":
		return who + " failed its liveness probe during a " + o.During.Name() + " and was restarted at " + at(o.At) + "."
	case o.Kind == answer.LivenessProbe:
		return who + " failed its liveness probe and was restarted at " + at(o.At) + "."
	case o.Kind == answer.DiscardedJoin:
		return "A join of " + who + " ended between two polls, so kafka-python discarded it and joined again" + when + "."
	case o.OneBroker:
		return who + " could not reach one broker" + span + ". The downtime is an upper bound: it includes the partitions on other brokers."
	case o.Kind == answer.Scaling && o.By != "":
		return "An autoscaler added and removed consumers."
	case o.Kind == answer.Scaling && o.Returned, o.StartsPod():
		return who + " started" + when + "."
	}
	return map[answer.Fault]string{
		answer.Pause:           who + " was paused" + span + ".",
		answer.Network:         who + " could not reach the coordinator" + span + ".",
		answer.Stall:           who + " stopped polling" + span + ".",
		answer.SlowBatch:       who + " processed one batch" + span + ".",
		answer.SlowCallback:    who + " was in " + callbackName(o.Detail) + span + ".",
		answer.ListenerError:   who + " slept in the error handler" + span + ".",
		answer.SlowAssignor:    "The leader, " + who + ", ran its assignor" + span + ".",
		answer.Crash:           who + " was killed and exited without leaving the group" + when + ".",
		answer.CrashLoop:       who + " exited without leaving the group" + when + ".",
		answer.Deployment:      who + " shut down" + when + ".",
		answer.Scaling:         who + " shut down" + when + ".",
		answer.Startup:         "The consumers started one after another.",
		answer.Coordinator:     "The group lost its coordinator" + when + ".",
		answer.OffsetsWrites:   "Writes to __consumer_offsets were slow" + span + ".",
		answer.DuplicateID:     who + " joined with the group.instance.id of " + phrase.NameOf(o.Detail, "") + when + ".",
		answer.UnusedID:        "A client requested a member ID" + when + " and then abandoned it without leaving the group.",
		answer.TopicChange:     "A subscribed topic changed" + when + ".",
		answer.ForcedRebalance: "The application or an administrator changed the group" + when + ".",
	}[o.Kind]
}

func callbackName(kafka string) string {
	switch {
	case strings.Contains(kafka, "Assigned"):
		return "its assign callback"
	case strings.Contains(kafka, "Revoked"):
		return "its revoke callback"
	}
	return "a rebalance callback"
}
