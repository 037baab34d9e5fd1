package verdict

import (
	"cmp"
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
	"simulate/sim/clock"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

const (
	okTitle       = "OK"
	downtimeTitle = "DOWNTIME"
	frequentTitle = "FREQUENT REBALANCES"
	evictedTitle  = "HEALTHY CONSUMER EVICTED"
	commitsTitle  = "COMMITS FAILING"
	notRecovered  = " and has not recovered"
)

func longestWait(fault *harm.Fault) harm.Wait {
	return slices.MaxFunc(fault.Waits, func(a, b harm.Wait) int { return cmp.Compare(a.For(), b.For()) })
}

// stopsGroup reports whether an outage that ended left nearly all partitions unconsumed throughout.
func (g *group) stopsGroup(o metrics.Outage) bool {
	return !o.Open && o.Downtime >= o.For()*time.Duration(g.Partitions)/100*95
}

// longStandstill returns how long a fault kept the whole group from consuming, or 0 if a rebalance that long is not stuck.
func (g *group) longStandstill(fault *harm.Fault) time.Duration {
	if o := g.worstOutage(fault); g.stopsGroup(o) && o.For() > g.report.Scenario.StuckAfter {
		return o.For()
	}
	return 0
}

// isBacklog reports whether a rebalance waited for a batch that another fault made long.
func isBacklog(w harm.Wait) bool {
	return harm.Blocker(w.Stuck).Because == trace.CauseProcessing && w.Of.Kind != answer.SlowBatch && w.Of.Kind != answer.ListenerError
}

// mostlyEvicts reports whether a fault evicts healthy members again and again, and only a few of those rebalances get stuck.
func (g *group) mostlyEvicts(fault *harm.Fault) bool {
	w := longestWait(fault)
	mostWaited := w.For() * time.Duration(len(fault.Waits)*g.Partitions)
	b := fault.Blame()
	return !w.Open && b.HealthyEvictions >= 10*len(fault.Waits) && b.Downtime > 2*mostWaited
}

// withinRun returns a wait without the scripted ends that lie after the run.
func withinRun(s metrics.Stuck, end clock.Time) metrics.Stuck {
	s.Blocked = slices.Clone(s.Blocked)
	for i := range s.Blocked {
		chain := slices.Clone(s.Blocked[i].Chain)
		for j := range chain {
			if chain[j].Until > end {
				chain[j].Until = clock.Never
			}
		}
		s.Blocked[i].Chain = chain
	}
	return s
}

func (g *group) stuck(fault *harm.Fault) *answer.Finding {
	if len(fault.Waits) == 0 {
		return nil
	}
	w := longestWait(fault)
	var during *metrics.Rebalance
	for i := range g.Rebalances {
		if r := &g.Rebalances[i]; r.At <= w.Since && w.Since < r.Until {
			during = r
		}
	}
	length := textfmt.Duration(w.For())
	f := &answer.Finding{
		Level: answer.Bad, Title: "STUCK REBALANCE", Summary: g.name + " was in " + phrase.StuckState(w.Stuck) + " for " + length,
		Brief: "rebalance stuck for " + length,
	}
	switch {
	case w.State == wire.Dead:
		f.Title, f.Summary, f.Brief = "COORDINATOR UNAVAILABLE", g.name+" had no coordinator for "+length, "no coordinator for "+length
	case w.Stopped > w.For()/2, fault.Kind == answer.OffsetsWrites && g.longStandstill(fault) > 2*w.For():
		stopped, o := max(w.Stopped, fault.LongestStop), g.worstOutage(fault)
		if g.stopsGroup(o) && o.For() > 2*stopped {
			stopped = o.For() // short rebalances that follow each other are not stuck, but consume nothing either
		}
		duration := textfmt.Duration(stopped)
		if total := max(stopped, fault.TotalStop); len(fault.Waits) > 1 && total > w.For()*3/2 {
			duration = textfmt.Duration(total) + " in all"
		}
		f.Summary = g.name + " consumed nothing for " + duration
	case w.State.Converging() && during != nil && len(g.Stuck) > 1 && 2*during.For() > 3*w.For(): // each member's delay counts apart
		f.Summary = g.name + " waited " + length + " for one member in a " + textfmt.Duration(during.For()) + " rebalance"
	}
	if w.Open {
		f.Summary += notRecovered
	}
	if n := len(g.Stuck); n > 1 && slices.ContainsFunc(g.faults, func(o *harm.Fault) bool { return o != fault && len(o.Waits) > 0 }) {
		f.Summary += fmt.Sprintf(" (stuck %d times, %d from this cause)", n, len(fault.Waits))
	} else if n > 1 {
		f.Summary += fmt.Sprintf(" (stuck %d times)", n)
	}
	stuck := withinRun(*w.Stuck, g.report.Summary.To)
	if g.all(func(f *scenario.Fleet) bool { return f.Plan.Framework() == consumers.KafkaConnect }) {
		stuck.Clients = []string{g.fleets[0].Plan.Client} // a trace does not tell workers from consumers
	}
	blocker, activity, ending := phrase.StuckCause(&stuck)
	switch {
	case w.Of.Restored, w.Of.Kind == answer.LivenessProbe:
		activity = g.happened(w.Of)
	case blocker.Because == trace.CauseDelay && !g.wasStable(w.Since):
		activity, ending = g.initialDelay(w.Stuck, &blocker, ending)
	case isBacklog(w):
		activity = g.happened(w.Of) + " That left a backlog: " + activity
	case trace.IsDead(blocker.Because) && !w.Of.Kind.Exits():
		before := *w.Of
		if before.CutShort > 0 && !before.Probed && before.Who == blocker.Who { // the next sentence has the exit
			before.CutShort, before.Until = 0, before.At
		}
		activity = strings.TrimSpace(g.happened(&before) + " " + activity)
	case trace.IsDead(blocker.Because) && w.Of.By == harm.GracePeriod:
		// One thread can close in time although its process is killed later.
		closed := func(r harm.Removal) bool { return r.Member == blocker.Member && !r.Killed }
		if !slices.ContainsFunc(fault.Removals, closed) {
			activity += " It was killed when its grace period expired."
		}
	case trace.IsDead(blocker.Because) && w.Of.By != "":
		activity += " Reason: " + textfmt.Short(w.Of.By) + "."
	case w.Of.Who != blocker.Who, w.Of.Kind == answer.Network && blocker.Because != trace.CauseUnreachable,
		w.Of.Kind == answer.Coordinator && blocker.Because == trace.CauseLoading:
		activity = strings.TrimSpace(g.happened(w.Of) + " " + activity)
	case w.Of.CutShort > 0 && (w.Of.CutShort < w.Until || w.Of.Probed): // the blocker's link has the planned end of the fault
		activity = g.happened(w.Of)
	}
	if w.Of.Kind == answer.SlowCallback && g.killedDuring(w.Stuck, blocker.Who) {
		activity += " It was killed when its grace period expired."
	}
	f.Cause = []string{activity, "", g.heartbeatsStopped(w.Stuck) + ending}
	if during != nil {
		f.Cause[1] = startedBy(during)
	}
	exitedInRebalance := during != nil && trace.IsDead(blocker.Because) && w.Of.Kind.Exits() && blocker.Since > during.At
	if w.Of.At >= w.Since || exitedInRebalance { // tell it in order of time
		f.Cause[0], f.Cause[1] = f.Cause[1], f.Cause[0]
	}
	if g.subject(fault).Case().Renamed {
		f.Cause = append(f.Cause, g.staleMember(fault))
	}
	removedLater := func(e metrics.Eviction) bool { return e.Member == blocker.Member && e.At.Sub(w.Until) >= time.Second }
	stillMember := !trace.IsDead(blocker.Because) || slices.ContainsFunc(g.Evictions, removedLater)
	stillBlocks := w.Of.Who == blocker.Who && w.Of.Until > w.Until && stillMember
	if w.State == wire.CompletingRebalance && !w.Open && w.Freed.Member != blocker.Member && stillBlocks {
		f.Cause = append(f.Cause, "The next rebalance waited for "+textfmt.Short(w.Of.Who)+" again.")
	}
	f.Cause = append(f.Cause, g.failedWrites(fault))
	if s := g.report.Input; w.State == wire.Dead && s != nil && s.Brokers == 1 && w.Of.Verb == string(scenario.BrokerRestart) {
		f.Cause = append(f.Cause, "The scenario has only one broker, so nothing could be fetched either. Downtime does not count that.")
	} else if w.State == wire.Dead && w.Stopped < w.For()/10 {
		blocked := g.blockedCommits()
		f.Cause = append(f.Cause, "The consumers kept their partitions meanwhile, but could not commit.", blocked)
		if blocked != "" { // beside another fault, only this is shown
			f.Brief += " (the downtime omits waits for a synchronous commit)"
		}
	} else if blocker.Because == trace.CauseCommitting && w.State == wire.PreparingRebalance && w.Stopped < w.For()/2 {
		f.Cause = append(f.Cause, g.stoppedByCommit())
	}
	if w.State.Converging() {
		g.reconciling(f, fault, w.Stuck, &blocker)
	}
	return f
}

// wasStable reports whether the group left Stable at a time.
func (g *group) wasStable(until clock.Time) bool {
	return slices.ContainsFunc(g.Transitions, func(t metrics.Transition) bool { return t.At == until && t.From == wire.Stable })
}

// initialDelay explains a first join phase that waited for no member. The trace does not record each extension.
func (g *group) initialDelay(s *metrics.Stuck, l *trace.Link, ending string) (activity, end string) {
	activity = "No member blocked the rebalance: the coordinator waited for group.initial.rebalance.delay.ms"
	if g.report.Input == nil {
		return activity + ".", ending
	}
	delay := g.report.Input.Broker.InitialRebalanceDelay
	if activity += " (" + metrics.Brief(delay) + ")"; s.For() <= delay || delay == 0 {
		return activity + ".", ending
	}
	if s.Open && l.Fires < s.Until {
		ending = "The group is still waiting; the current period ends at " + at(l.Fires.Add((s.Until.Sub(l.Fires)/delay+1)*delay)) + "."
	}
	return activity + ", and each new member extended that delay.", ending
}

// heartbeatsStopped explains a session timeout that ended a wait but began only at the member's poll timeout.
func (g *group) heartbeatsStopped(s *metrics.Stuck) string {
	for i := range g.Evictions {
		if e := &g.Evictions[i]; e.Member == s.Freed.Member && e.At == s.Until && e.Cause == trace.SessionExpired && e.PollLimit > 0 {
			return phrase.NameOf(e.Who, e.Member) + " stopped heartbeating when max.poll.interval.ms (" + metrics.Brief(e.PollLimit) + ") expired. "
		}
	}
	return ""
}

func startedBy(r *metrics.Rebalance) string {
	return "A rebalance started at " + at(r.At) + " when " + phrase.RebalanceWords(r) + "."
}

// coordinatorMoved reports the coordinator outages that were too short to count as stuck.
func (g *group) coordinatorMoved(fault *harm.Fault) *answer.Finding {
	if fault.Kind != answer.Coordinator || fault.Longest() < time.Second || slices.ContainsFunc(fault.Waits, func(w harm.Wait) bool { return w.State == wire.Dead }) {
		return nil
	}
	longest := slices.MaxFunc(fault.Occurrences, func(a, b *harm.Occurrence) int { return cmp.Compare(a.For(), b.For()) })
	brief := "no coordinator for " + textfmt.Duration(longest.For())
	if long := slices.DeleteFunc(fault.InOrder(), func(o *harm.Occurrence) bool { return o.For() < time.Second }); len(long) > 1 {
		brief = "no coordinator " + metrics.Times(len(long)) + ", for up to " + textfmt.Duration(longest.For())
	}
	f := &answer.Finding{
		Level: answer.Warn, Title: "COORDINATOR UNAVAILABLE", Summary: g.name + " had " + brief, Brief: brief,
		Cause: []string{g.happened(longest), "Commits and heartbeats fail until a broker has loaded the group."},
	}
	if g.subject(fault).Case().InRollout {
		f.Cause = append(f.Cause, "A deployment was running. With other timing, a LeaveGroup is lost, and the group waits for that member's session.")
	}
	return f
}

// commitsFailed reports a time in which the coordinator could store no offsets. Consumers keep their partitions, so it adds no downtime.
func (g *group) commitsFailed(fault *harm.Fault) *answer.Finding {
	for _, o := range fault.Occurrences {
		if length := min(o.Itself().Until, g.report.At).Sub(o.At); o.Rejects && length >= harm.Noticeable && g.Assigned {
			brief := "could not commit offsets for " + textfmt.Duration(length)
			return &answer.Finding{
				Level: answer.Warn, Title: commitsTitle, Summary: g.name + " " + brief, Brief: brief,
				Cause: []string{g.happened(o), "A crash or a rebalance meanwhile delivers all records since the last commit again."},
			}
		}
	}
	return nil
}

// frequent reports a fault that triggered many of the rebalances of an anomaly.
func (g *group) frequent(fault *harm.Fault) *answer.Finding {
	if len(fault.Triggered) < cmp.Or(g.report.Thresholds, metrics.Defaults()).FrequentCount || !slices.ContainsFunc(g.Anomalies, harm.CountsRebalances) {
		return nil
	}
	f := &answer.Finding{
		Level: answer.Warn, Title: frequentTitle, Summary: g.name + " had " + metrics.Plural(len(g.Rebalances), "rebalance"),
		Brief: metrics.Plural(len(fault.Triggered), "rebalance") + " triggered", Cause: []string{g.happened(fault.Worst())},
	}
	if g.has(metrics.Storm) {
		f.Level = answer.Bad
	}
	if stopped := g.longStandstill(fault); stopped > 0 {
		f.Level, f.Summary = answer.Bad, f.Summary+" and consumed nothing for "+textfmt.Duration(stopped)
	}
	switch s := g.report.Input; {
	case fault.Kind == answer.Startup && s != nil && s.Broker.InitialRebalanceDelay == 0:
		f.Cause = append(f.Cause, "group.initial.rebalance.delay.ms is 0, so the coordinator did not wait for the others.")
	case g.subject(fault).Case().OnlyWakes:
		f.Cause = append(f.Cause, "It scales to zero whenever its cooldown passes without a record.")
	case g.subject(fault).Case().LowLagThreshold:
		f.Cause = append(f.Cause, "It follows the lag, and the records that arrive between two commits exceed its threshold.")
	case fault.Kind == answer.Scaling && slices.ContainsFunc(g.fleets, remedy.FollowsLag):
		f.Cause = append(f.Cause, "It follows the lag, so the lag that a rebalance builds can start the next one.")
	}
	share := fmt.Sprintf("This triggered %d of the %d rebalances.", len(fault.Triggered), len(g.Rebalances))
	f.Cause = append(f.Cause, cmp.Or(g.failedWrites(fault), share))
	return f
}

// failedWrites counts the rebalances that a fault started by failing to store an assignment. It returns "" if there are none.
func (g *group) failedWrites(fault *harm.Fault) string {
	n := len(slices.DeleteFunc(slices.Clone(fault.Triggered), func(r metrics.Rebalance) bool { return r.Reason != trace.AppendFailed }))
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%d of the %d rebalances began because the assignment could not be stored.", n, len(g.Rebalances))
}

// worstOutage returns the fault's most expensive long outage, or the one that has not ended. It is zero if there is none.
func (g *group) worstOutage(fault *harm.Fault) (o metrics.Outage) {
	for _, next := range fault.Outages {
		long := next.For() >= harm.Noticeable
		if !g.idle(&next) && (long && (next.Open || next.Downtime > o.Downtime) || next.Open && next.For() >= time.Second && o.Partitions == 0) {
			o = next
		}
	}
	return o
}

// outage reports the worst period in which partitions were not consumed.
func (g *group) outage(fault *harm.Fault) *answer.Finding {
	o := g.worstOutage(fault)
	// The last of many short outages can happen to be open at the end.
	if many := g.shortOutages(fault); o.Partitions == 0 || many != nil && o.For() < harm.Noticeable {
		return many
	}
	partitions := metrics.Plural(o.Partitions, "partition")
	mean := int((o.Downtime + o.For()/2) / o.For())
	if mean < o.Partitions {
		partitions = "an average of " + metrics.Plural(mean, "partition")
	} else if o.Downtime < time.Duration(o.Partitions)*o.For() {
		partitions = "up to " + partitions
	}
	f := &answer.Finding{
		Level: answer.Warn, Title: downtimeTitle, Summary: g.name + " did not consume " + partitions + " for " + textfmt.Duration(o.For()),
		Brief: partitions + " not consumed for " + textfmt.Duration(o.For()) + " from " + at(o.Since),
	}
	during := slices.IndexFunc(fault.Occurrences, func(x *harm.Occurrence) bool { return x.At <= o.Until && x.Until >= o.Since })
	cause := fault.Occurrences[max(0, during)]
	f.Cause = []string{cmp.Or(g.happened(cause), "The outage started at "+at(o.Since)+".")}
	if c := g.subject(fault).Case(); fault.Kind == answer.Deployment && c.Static {
		f.Cause = append(f.Cause, "A static member's partitions wait until it returns.")
	} else if c.HoldsPlace {
		f.Cause = append(f.Cause, "A static member keeps its partitions until it returns or its session timeout ("+
			textfmt.Duration(g.subject(fault).Fleet().Plan.Config.SessionTimeout)+") expires.")
	} else if fault.Kind == answer.Deployment && len(fault.Removals) == 0 && c.StopsOthers {
		longest := slices.MaxFunc(fault.Triggered, func(a, b metrics.Rebalance) int { return cmp.Compare(a.For(), b.For()) })
		f.Cause = append(f.Cause, fmt.Sprintf("The deployment caused %s of up to %s, in which the running consumers gave up their partitions.",
			metrics.Plural(len(fault.Triggered), "rebalance"), textfmt.Duration(longest.For())))
	} else if fault.Kind == answer.Deployment && len(fault.Removals) == 0 && o.Partitions == g.Partitions && fault.Worst().Deserted < time.Minute {
		f.Cause = append(f.Cause, "For a time, no consumer had partitions.")
	}
	if o.Downtime < fault.Downtime/3 && !o.Open { // one outage would understate the harm
		longest := slices.MaxFunc(fault.Outages, func(a, b metrics.Outage) int { return cmp.Compare(a.For(), b.For()) })
		f.Summary = g.lostTo(fault) + " in outages of up to " + textfmt.Duration(longest.For())
	}
	if cause.During != "" { // the partitions had stopped before the probe restarted their member
		f.Summary += ", on top of the " + cause.During.Name()
	}
	if o.For() > g.report.Scenario.StuckAfter || o.Open && o.For() >= harm.Noticeable {
		f.Level = answer.Bad
	}
	if fleet := g.subject(fault).Fleet(); fleet != nil && comesAndGoes(fault) && g.idlesOwnTopics(fault, fleet) {
		f.Summary = g.lostTo(fault) + " while " + textfmt.Short(fleet.Name) + " kept joining and leaving"
	} else if o.Open {
		f.Brief, f.Summary, f.Unrecovered = "partitions still not consumed at the end", f.Summary+notRecovered, true
	}
	if mean < o.Partitions {
		f.Cause = append(f.Cause, fmt.Sprintf("At the peak, %d partitions were not consumed.", o.Partitions))
	}
	return f
}

// lostTo states the downtime of a fault, and says so if the group had more.
func (g *group) lostTo(fault *harm.Fault) string {
	share := textfmt.PartitionMinutes(fault.Downtime)
	if share != textfmt.PartitionMinutes(g.Downtime) {
		return g.name + " lost " + share + " partition-minutes to the " + fault.Blame().Name()
	}
	return g.name + " lost " + share + " partition-minutes"
}

// shortOutages reports many short outages that add up to more than a twentieth of the run.
func (g *group) shortOutages(fault *harm.Fault) *answer.Finding {
	downtime := fault.Downtime - g.idleDowntime()
	share := downtime.Seconds() / (float64(g.Partitions) * g.report.At.SinceStart().Seconds())
	if g.Partitions == 0 || downtime < time.Duration(g.Partitions)*harm.Noticeable || share <= 0.05 && !fault.Kind.Planned() {
		return nil
	}
	// CPU throttling and minor collections delay a record less than a fetch does. Other findings say if the lag grows.
	if fault.Kind == answer.Pause && fault.Longest() < time.Second/2 && share <= 0.2 {
		return nil
	}
	brief := fmt.Sprintf("did not consume its partitions %.0f%% of the time", max(1, 100*share))
	return &answer.Finding{
		Level: answer.Warn, Title: downtimeTitle, Summary: g.name + " " + brief, Brief: brief,
		Cause: []string{g.happened(fault.Worst()), fmt.Sprintf("Each outage was shorter than %v.", harm.Noticeable)},
	}
}

// unsettled reports a group that is not Stable when the run ends.
func (g *group) unsettled() *answer.Finding {
	if g.State == wire.Stable || !g.Assigned || withoutMembers(g.State) && g.scalesToZero() {
		return nil
	}
	state := "is in " + g.State.String()
	switch g.State {
	case wire.NoGroup:
		state = "no longer exists"
	case wire.Dead:
		state = "has no coordinator"
	}
	f := &answer.Finding{
		Level: answer.Warn, Title: "NOT STABLE", Summary: g.name + " " + state + " at the end of the run", Brief: "not Stable at the end",
		Fixes: g.fixes(nil, answer.RunLonger),
	}
	if n := len(g.Rebalances); n > 0 && g.State != wire.Dead {
		f.Cause = []string{startedBy(&g.Rebalances[n-1])}
	}
	return f
}

func (g *group) anomalyFinding(a *metrics.Anomaly) *answer.Finding {
	return &answer.Finding{
		Level: answer.Warn, Title: "ANOMALY", Summary: a.Kind.String() + " in " + g.name,
		Cause: []string{"From " + at(a.Since) + " to " + at(a.Until) + ": " + phrase.AnomalyNoun(a) + "."},
	}
}

func (g *group) imbalance() *answer.Finding {
	i := slices.IndexFunc(g.Anomalies, func(a metrics.Anomaly) bool { return a.Kind == metrics.Imbalance })
	if i < 0 {
		return nil
	}
	f := g.anomalyFinding(&g.Anomalies[i])
	f.Brief, f.Fixes = "uneven assignment", g.fixes(nil, answer.BalancedAssignor)
	if !g.converted() && len(g.fleets) > 0 && !g.all(remedy.CanChooseAssignor) {
		f.Cause, f.Fixes = append(f.Cause, "The framework is waiting to move tasks."), g.fixes(nil, answer.RunLonger)
	}
	return f
}

// anomaly keeps a group with any other anomaly from being reported as healthy, unless only routine faults explain it.
func (g *group) anomaly() *answer.Finding {
	for i := range g.Anomalies {
		a := &g.Anomalies[i]
		if harm.CountsRebalances(*a) { // frequent has judged those
			continue
		}
		for _, fault := range g.faults {
			unplanned := !fault.Routine && fault.Worst().Verb+fault.Worst().Who != "" && actedDuring(fault, a)
			// The first join and a planned restart count as flapping too, so one more join proves nothing.
			addsOneJoin := a.Kind == metrics.FlappingMember && len(fault.Occurrences)+len(fault.Removals) < 2 && len(fault.Triggered) < a.Count
			ofMembership := a.Kind == metrics.FlappingMember || a.Kind == metrics.LeaderChurn
			addsNoJoin := ofMembership && !fault.Kind.Exits() && len(fault.Removals)+len(fault.Triggered)+len(fault.Overruns) == 0
			if unplanned && !addsOneJoin && !addsNoJoin || fault.Kind == answer.Unknown {
				f := g.anomalyFinding(a)
				f.Cause, f.Blame = nonEmpty(g.happened(fault.Worst()), f.Cause[0]), fault.Blame()
				f.Fixes = g.fixes(fault, g.fixesFor(fault)...)
				return f
			}
		}
	}
	return nil
}

// actedDuring reports whether a fault triggered a rebalance during an anomaly, or lasted for at least a second of it.
func actedDuring(fault *harm.Fault, a *metrics.Anomaly) bool {
	triggered := func(r metrics.Rebalance) bool { return r.Until >= a.Since && r.At <= a.Until }
	lasted := func(o *harm.Occurrence) bool { return min(o.Until, a.Until).Sub(max(o.At, a.Since)) >= time.Second }
	return slices.ContainsFunc(fault.Triggered, triggered) || slices.ContainsFunc(fault.Occurrences, lasted)
}

// stoppedByCommit says that members do no work while their commit before a rejoin blocks, or returns "".
func (g *group) stoppedByCommit() string {
	switch {
	case g.all(func(f *scenario.Fleet) bool { return f.Plan.Framework() == consumers.Streams }):
		return "Streams threads process nothing while a commit blocks, so the downtime is understated."
	case g.onlyEagerJava():
		return "Real eager consumers fetch nothing meanwhile, so the downtime is understated."
	}
	return ""
}

// onlyEagerJava reports whether every configuration that the group ever runs is an eager Java consumer.
func (g *group) onlyEagerJava() bool {
	other := func(p *consumers.Plan) bool {
		profile, _ := consumers.FindProfile(p.Client)
		return !profile.OnJava() || p.Config.ConsumerProtocol || assignors.Cooperative(p.Config.Assignors)
	}
	return g.report.Input != nil && !slices.ContainsFunc(remedy.Plans(g.report.Input, g.Name), other)
}
