// Package recommendation decides the headline of tune: whether to change the settings, and what that answer rests on.
package recommendation

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/rounded"
	"simulate/internal/safety"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

const keepSettings, fixCause = "KEEP THE CURRENT SETTINGS", "FIX THE CAUSE"

const (
	measurePauses  = "a shorter session timeout may help too, but measure your pauses first"
	measureBatches = "a shorter poll interval may help too, but measure your batches first"
)

// Of returns the headline of a search. Its Besides describes an overload, which no outcome of the search changes.
func Of(t *tuning.Tune) answer.Finding {
	f, a := headline(t), cmp.Or(t.Production, &safety.Assessment{})
	if f.Unsafe = unsafe(a, t.Protocols != nil && t.Protocols.Migrate); t.Load >= 1 {
		f.Besides = overload(t.Load, a)
	}
	return f
}

func overload(load float64, a *safety.Assessment) string {
	if a.SlowFleet != "" && a.Relief != answer.RaiseMaximum {
		return fmt.Sprintf("Each consumer of %s needs %.0f%% of its processing capacity, so its lag grows without bound. "+
			"No timeout fixes that. Speed that fleet up, or remove it if another reads its topics.", textfmt.Short(a.SlowFleet), 100*load)
	}
	text := fmt.Sprintf("The group needs %.0f%% of its processing capacity, so lag grows without bound. No timeout fixes that. %s.",
		100*load, textfmt.Capital(answer.Clause(answer.Client{}, cmp.Or(a.Relief, answer.AddConsumers))))
	if a.Needed > 0 {
		text += fmt.Sprintf(" It takes %d consumers to catch up.", a.Needed)
	}
	return text
}

func headline(t *tuning.Tune) answer.Finding {
	var f answer.Finding
	switch a := cmp.Or(t.Production, &safety.Assessment{}); {
	case t.Cut || t.Best == nil:
		return finding(answer.Bad, "INTERRUPTED", "the search stopped after "+metrics.Plural(t.Runs, "run")+"; the results are partial")
	case t.Outcome == tuning.Infeasible:
		return finding(answer.Bad, "INFEASIBLE", "no tested configuration passes all constraints")
	case t.Outcome == tuning.Inconclusive, t.Outcome == "" && !t.Met: // a program may build a result without an outcome
		return finding(answer.Warn, "INCONCLUSIVE", cmp.Or(t.Reason, "no candidate passed validation"))
	case t.Outcome == tuning.KeepCurrent:
		f = keep(t, a)
	default:
		f = change(t, a)
	}
	if a := t.Production; a != nil && a.Group != "" {
		f.Summary = "for " + textfmt.Short(a.Group) + ", " + f.Summary
	}
	if a := t.Production; a != nil && a.Overridden != "" {
		f.Summary += "; an event overrides " + a.Overridden
	}
	if n := len(t.Warnings); n > 0 {
		f.Level, f.Title = answer.Warn, f.Title+", "+metrics.Plural(n, "warning")
	}
	return f
}

func finding(level answer.Level, title, summary string) answer.Finding {
	return answer.Finding{Level: level, Title: title, Summary: summary}
}

// otherSettings are the fixes that change the application, or a setting which tune does not vary.
var otherSettings = []answer.FixID{
	answer.WatchPartitions, answer.RefreshMetadata, answer.ReadEarliest, answer.ShortBackOff, answer.RaiseGrace, answer.Stabilize,
	answer.RaiseMinimum, answer.UniqueInstance, answer.StableTopics, answer.UnsubscribeFirst, answer.SubscribeByName,
	answer.LowerTasksDelay, answer.SecondConsumer, answer.RaiseLagThreshold, answer.RestartApart, answer.Replay,
	answer.FixMemory, answer.FixError, answer.RepairService, answer.FinishListener, answer.RaiseRetries, answer.KeepRunning,
	answer.AwaitJoin, answer.KeepOnePod, answer.DelayScaleUp,
}

// needsOtherSetting reports whether the cause has such a fix, or is a liveness probe that the search has left alone.
func needsOtherSetting(a *safety.Assessment) bool {
	if a.Cause == nil || len(a.Cause.Fixes) == 0 {
		return false
	}
	other := func(fix answer.Fix) bool { return slices.Contains(otherSettings, fix.ID) }
	return slices.ContainsFunc(a.Cause.Fixes, other) || a.Cause.Blame.Fault == answer.LivenessProbe && !a.Relaxed
}

// hasSeriousCause reports whether run raises an alarm about the scenario, and names a fix that tune cannot make.
func hasSeriousCause(a *safety.Assessment) bool {
	return a.Cause != nil && (a.Cause.Level == answer.Bad || a.Cause.Problem() == string(answer.CrashLoop)) && len(a.Cause.Fixes) > 0
}

// outranksEvictions reports whether a serious cause comes before the fault that evicts healthy consumers.
func outranksEvictions(a *safety.Assessment) bool { return hasSeriousCause(a) && a.CauseEvictsNoOne() }

// sessionIsForOtherFault reports whether the search has rejected a longer session timeout, but another timeout evicts in the cause.
func sessionIsForOtherFault(a *safety.Assessment) bool {
	rejected := (a.Capped || a.AboveLimit > 0) && !a.ProbeKills && !a.AwaitsBrokers()
	return rejected && a.Cause != nil && a.Cause.Besides != "" && a.Cause.Blame.HealthyEvictions > 0 && !a.Cause.Blame.BySession
}

// evictsOnlyWithJitter reports whether run shows one fault and no healthy eviction. The search varies the timing, so it can find some.
func evictsOnlyWithJitter(a *safety.Assessment) bool {
	return a.Cause != nil && a.Cause.Blame.HealthyEvictions == 0 && a.Cause.Besides == ""
}

// leavesCause reports whether a recommendation leaves the scenario's cause with most of its harm.
func leavesCause(t *tuning.Tune, a *safety.Assessment) bool {
	if a.Cause == nil || a.Daily == nil || a.EndsLoop {
		return false
	}
	keepsDowntime := a.Daily.Chosen >= a.Daily.Current*3/4
	keepsEvictions := t.Best.HealthyEvictions.Mean >= float64(a.Cause.Blame.HealthyEvictions)*3/4
	// A process that exits has no poll timeout, so those belong to another fault.
	endsOtherOverruns := a.OnlyOverruns && a.Cause.Blame.Stale && a.Cause.Blame.During == ""
	forOtherFault := hasSeriousCause(a) && keepsEvictions && !a.Relaxed && !a.OnlyErrors && !a.OnlyOverruns || endsOtherOverruns
	slowCallback := hasSeriousCause(a) && a.Cause.Blame.Fault == answer.SlowCallback // it stops partitions under any settings
	sharesGroup := a.Cause.Advises(answer.SeparateGroups) && (a.Applies(answer.Static) || a.Applies(answer.Cooperative))
	// A longer session only avoids the rebalance that another fault happened to start during the stall.
	dodgesStall := a.Cause.Blame.BlockingStall() && a.Cause.Besides != "" && a.Applies(answer.RaiseSession)
	stillEvicts, loops := forOtherFault && a.Cause.Blame.HealthyEvictions > 0, a.Cause.Problem() == string(answer.CrashLoop)
	keepsFailing := a.Cause.Blame.Fault == answer.ListenerError && a.LacksProgress() // its records wait under any timeout
	// Static membership only shortens the restarts and rebalances around a stall.
	cushionsStall := a.Cause.Blame.Fault == answer.Stall && a.Applies(answer.Static) && !a.Applies(answer.RaisePoll)
	return keepsDowntime && (a.IsMinor() || forOtherFault) || stillEvicts || dodgesStall || cushionsStall || slowCallback || sharesGroup ||
		loops || keepsFailing
}

// mayShortenSession reports whether only a measurement is missing to advise a shorter session timeout.
func mayShortenSession(a *safety.Assessment) bool {
	tooShortAlready := len(a.Current.FailsFloor) > 0 && a.Current.Pause < answer.ShortestSession
	return a.UndecidedSession != "" && !returnsAtOnce(a) && !tooShortAlready && !a.ShorterIsUseless
}

// returnsAtOnce reports whether crashed static members are back before even a short session would expire.
func returnsAtOnce(a *safety.Assessment) bool {
	restartsInTime := a.Current.Static && a.Current.Lost > 0 && a.Current.Crash < answer.ShortestSession
	return restartsInTime && a.Cause.Blame.Fault == answer.Crash && !a.HasUntestedLongSession()
}

func tryFirst(a *safety.Assessment) string { return `try "` + textfmt.Clean(a.Better.Name) + `" first` }

// aboutTimeouts says what timeouts can do for a cause that needs another fix.
func aboutTimeouts(a *safety.Assessment) string {
	if a.Better != nil && a.Better.ID == answer.LowerPoll {
		return measureBatches
	}
	if a.OnlyCures && a.Cause.Besides != "" {
		return "the search skipped the second fault below; tune again without the cause"
	}
	return "no safe change of the timeouts helps enough"
}

// keep returns the headline of a search that recommends no change. The most serious doubt comes first.
func keep(t *tuning.Tune, a *safety.Assessment) answer.Finding {
	noChange := "no safe change"
	if t.Protocols != nil && t.Protocols.Migrate {
		noChange = "apart from KIP-848, " + noChange
	}
	f, unknown := finding(answer.Warn, keepSettings, noChange+" is worth making"), assumedSettings(a)
	switch {
	case t.Margin != nil && t.Margin.FatalErrors && a.Cause != nil && a.Cause.Advises(answer.CommonAssignor):
		return finding(answer.Warn, "CONSUMERS FAIL", "no change is recommended until they have a common assignor")
	case t.Margin != nil && t.Margin.FatalErrors:
		return finding(answer.Warn, "CONSUMERS FAIL", "fatal errors occur, and no change is recommended")
	case a.AwaitsUndo():
		return finding(answer.Warn, fixCause, "undo the event's change, then tune again")
	case a.Current.Unformed:
		return finding(answer.Warn, fixCause, "the group never forms, and no timeout changes that")
	case a.Doubt != nil && len(a.Incurable) == 0:
		guess, harm := a.Doubt.Guess, "the current settings evict healthy members"
		if a.Doubt.OnlyOverruns {
			harm = "members exceed max.poll.interval.ms"
		}
		f.Title, f.Summary = "MEASURE FIRST", harm+" if "+guess.What+" is "+guess.Value+", as assumed"
	case a.Hangs && a.Daily.Rated > 0:
		f.Title, f.Summary = fixCause, measureBatches
	case needsOtherSetting(a), len(a.Incurable) > 0 && hasSeriousCause(a) && a.Cause.Problem() == string(answer.CrashLoop):
		f.Title, f.Summary = fixCause, aboutTimeouts(a)
		noneTakesOver := a.Cause.Advises(answer.SecondConsumer) || a.Cause.Advises(answer.SeparateGroups)
		crashes := a.Cause.Blame.Fault == answer.Crash || a.Cause.Blame.Fault == answer.CrashLoop
		if crashes && mayShortenSession(a) && !noneTakesOver {
			f.Summary = measurePauses
		}
		if a.Cause.Problem() == string(answer.CrashLoop) {
			f.Summary = "stop the crash loop; " + f.Summary
		}
	case a.Problem != "":
		f.Title, f.Summary = fixCause, a.Problem+", and no timeout changes that"
	case t.Margin != nil && t.Margin.Evicts && a.AboveLimit > 0 && outranksEvictions(a):
		f.Title, f.Summary = fixCause, "no timeout removes that cause; another fault evicts healthy consumers"
	case t.Margin != nil && t.Margin.Evicts && a.Better != nil && a.CauseEvictsNoOne():
		f.Title, f.Summary = fixCause, tryFirst(a)+"; another fault evicts healthy consumers"
	case t.Margin != nil && t.Margin.Evicts && sessionIsForOtherFault(a):
		f.Title, f.Summary = fixCause, "no session timeout removes that cause; another fault also evicts healthy consumers"
		if a.Better != nil {
			f.Summary = tryFirst(a) + "; another fault also evicts healthy consumers"
		}
	case t.Margin != nil && t.Margin.Evicts && evictsOnlyWithJitter(a) && (a.Better != nil || hasSeriousCause(a)):
		f.Title, f.Summary = fixCause, "no timeout removes that cause; some runs also evict healthy consumers"
		if a.Better != nil {
			f.Summary = tryFirst(a) + "; some runs also evict healthy consumers"
		}
	case t.Margin != nil && t.Margin.Evicts:
		f.Title, f.Summary = "HEALTHY CONSUMERS EVICTED", "no reasonable setting prevents it; shorten the fault"
		if a.ProbeKills {
			f.Summary = "the liveness probe restarts the pod, so no timeout helps; shorten the fault"
		} else if a.AwaitsBrokers() {
			if f.Summary = "repair the brokers first, then tune without that event"; outranksEvictions(a) {
				f.Title, f.Summary = fixCause, f.Summary+"; another fault evicts healthy consumers"
			}
		} else if a.Costly {
			f.Summary = "a longer timeout prevents it only at a cost in downtime; shorten the fault"
		} else if a.GivesUpID {
			f.Summary = "no timeout prevents it, because the client gives up its member ID"
		} else if a.Cause != nil && a.Cause.Advises(answer.GentleBrokers) { // a shorter outage changes nothing
			f.Summary = "no reasonable setting prevents it; shut brokers down gracefully"
		} else if a.Overridden != "" {
			f.Summary = "the fleet's own settings do not prevent it"
		} else if a.AboveLimit > 0 {
			f.Summary = "shorten the fault, or let the brokers allow a session timeout of " + textfmt.Duration(a.AboveLimit)
		} else if a.Capped {
			f.Summary = "only a session timeout that delays every failover prevents it; shorten the fault"
		}
	case a.Unblamed:
		f.Title, f.Summary = fixCause, "no timeout helps with the problem in the warning"
	case unknown != "":
		return finding(answer.Warn, "CONFIRM FIRST", "keep the current settings only if "+unknown+"; give the real value with --set")
	case a.Cause != nil && len(a.Cause.Fixes) > 0 && a.Cause.Fixes[0].ID == answer.RestartSooner:
		if f.Summary = "a restart outlasts the session timeout, but " + noChange + " helps enough"; a.Better != nil {
			f.Summary = "a restart outlasts the session timeout; " + tryFirst(a)
		}
	case a.Better != nil:
		if f.Summary = aboutTimeouts(a); a.Cause.Blame.Stale && mayShortenSession(a) {
			f.Summary = tryFirst(a) + "; " + measurePauses
		}
	case a.Cause != nil && a.Cause.Blame != nil && a.Cause.Blame.Stale && mayShortenSession(a):
		f.Summary = "a shorter session timeout may help, but the scenario cannot decide it"
		if a.HasUntestedLongSession() || a.LeavesStaleMembers() {
			f.Title, f.Summary = fixCause, measurePauses
		}
	case a.Cause != nil:
		f.Summary = noChange + " helps enough with this cause"
	case a.WaitsLongForCrashes:
		f.Title, f.Summary = "MEASURE FIRST", "a shorter session timeout would shorten each crash, but the scenario has no pause to size it"
	case len(a.Incurable) == 0 && a.Undecided == nil:
		if f.Level = answer.Good; a.KeptStatic {
			f.Summary += "; to weigh dynamic membership too, give deployments and crashes a rate (per-day)"
		}
	}
	if unknown != "" {
		f.Summary += ", if " + unknown
	}
	if len(a.Current.FailsFloor) > 0 && f.Title == keepSettings {
		f.Level, f.Summary = answer.Warn, f.Summary+"; the safety floor fails"
	}
	if f.Title == keepSettings && (hasSeriousCause(a) || a.Better != nil) {
		f.Title = fixCause
	}
	return f
}

// CauseComesFirst reports whether the headline says to fix the scenario's cause before or instead of a recommended change.
func CauseComesFirst(t *tuning.Tune) bool {
	return t.Production != nil && t.Production.Cause != nil && comesFirst(t, t.Production) != ""
}

// comesFirst says what to do before or instead of a recommended change, or returns "".
func comesFirst(t *tuning.Tune, a *safety.Assessment) string {
	switch {
	case a.AwaitsBrokers():
		return "repair the brokers before you apply the change below"
	case a.WorsensCause() && a.Cause.OtherLoop != "":
		return "stop the " + a.Cause.OtherLoop + " before you apply the change below"
	case a.WorsensCause():
		return "until then, do not apply the change below"
	case a.CushionsLoop():
		return "stop the " + a.Cause.OtherLoop + ", then tune again; static membership may then be needless"
	case a.Better != nil && a.Better.Complements:
		return tryFirst(a) + ", then tune again; the settings below prevent evictions that it leaves"
	case a.Better != nil && len(a.Chosen.FailsFloor) < len(a.Current.FailsFloor):
		return tryFirst(a) + "; the settings below are for the safety floor"
	case a.Better != nil && a.Better.ID == answer.PersistState && a.Applies(answer.LeaveOnClose):
		return tryFirst(a) + ", then tune again"
	case a.Better != nil:
		return tryFirst(a) + ", then tune again; the settings below may be needless"
	case a.Problem != "":
		return a.Problem + ". The change below does not end that"
	case a.Cause != nil && a.Cause.Blame.Fault == answer.DuplicateID && a.Applies(answer.Dynamic): // no ID is left to share
		return "make the IDs unique. As an alternative, apply the change below"
	case a.LeavesStaleMembers() && a.Cause.Advises(answer.StableInstance) && a.Applies(answer.Dynamic) && awaitsCause(a):
		return "keep the instance IDs stable, or apply the change below; another fault still evicts healthy consumers"
	case needsOtherSetting(a), leavesCause(t, a), a.LeavesErrors(), a.Hangs, a.ByChance, a.Unblamed, a.ProbeKills,
		a.WaitsOutStall(), awaitsCause(a):
		return "the change below does not remove it"
	}
	return ""
}

// change returns the headline of a recommendation, with the conditions and faults that remain.
func change(t *tuning.Tune, a *safety.Assessment) answer.Finding {
	f := finding(answer.Good, "RECOMMENDED", cmp.Or(gain(t), "the change passed validation"))
	if a.Cause != nil && a.Cause.Blame.Fault == answer.Stall && a.Applies(answer.RaisePoll) && !a.Cause.Advises(answer.RepairService) {
		if a.Applies(answer.Static) { // the gain may come from that change alone
			f.Summary += ", with static membership; the longer poll interval helps only if the stall is slow work"
		} else {
			f.Summary += ", if the stall is slow work"
		}
	}
	if a.Applies(answer.Dynamic) { // the snippet has only a comment
		f.Summary += ", without static membership"
	}
	if unknown := assumedSettings(a); unknown != "" {
		f.Level, f.Summary = answer.Warn, f.Summary+", if "+unknown
	}
	if a.Stateless {
		f.Level, f.Summary = answer.Warn, f.Summary+", if the tasks have no state; otherwise give --set restore-time"
	}
	if first := comesFirst(t, a); first != "" {
		if a.Better != nil { // the report has that option's result too
			f.Summary = "with the change below, " + f.Summary
		}
		f = answer.Finding{Level: answer.Warn, Title: fixCause, Summary: first, Gain: textfmt.Capital(f.Summary) + "."}
	} else if isOptional(t, a) {
		f.Summary += "; keeping the current settings is fine too"
	}
	if len(a.Chosen.FailsFloor) > 0 && len(a.Current.FailsFloor) > 0 {
		f.Level, f.Summary = answer.Warn, f.Summary+"; the safety floor still fails"
	} else if len(a.Chosen.FailsFloor) > 0 {
		f.Level, f.Summary = answer.Warn, f.Summary+"; the safety floor then fails"
	}
	if t.Margin != nil && t.Margin.FatalErrors {
		f.Summary += "; fatal consumer errors remain"
	}
	return f
}

// isOptional reports whether a change only saves a few seconds in a group that has no problem.
func isOptional(t *tuning.Tune, a *safety.Assessment) bool {
	safe := a.Cause == nil && len(a.Current.FailsFloor) == 0 && (t.Margin == nil || !t.Margin.FatalErrors)
	return a.IsMinor() && safe && len(t.Limits) == 0 && t.Load < 1
}

// gain summarises what a recommendation changes, including what it makes worse.
func gain(t *tuning.Tune) string {
	if t.Production.IsDaily() {
		return productionGain(t)
	}
	var parts []string
	if now := t.Present; now != nil {
		if before, after := now.HealthyEvictions.Mean, t.Best.HealthyEvictions.Mean; before >= 0.1 && after == 0 {
			parts = append(parts, "no more healthy evictions")
		} else if before >= 0.1 && after < before/2 {
			parts = append(parts, "fewer healthy evictions")
		}
		if change := 100 * (t.Best.Objective.Value/now.Objective.Value - 1); now.Objective.Value > 0 && math.Abs(change) >= 1 {
			word := "less"
			if change > 0 {
				word = "more"
			} else if t.Objective.Type == metrics.CountType {
				word = "fewer"
			}
			parts = append(parts, fmt.Sprintf("%.0f%% %s %s", math.Floor(math.Abs(change)), word, phrase.MetricName(t.Objective.Text)))
		}
	}
	if len(t.Limits) > 0 {
		parts = append(parts, "all constraints pass")
	}
	return strings.Join(parts, "; ")
}

// cure says which evictions or errors a recommendation prevents, and in which fault. It returns "" if it prevents none.
func cure(t *tuning.Tune) string {
	a, before, after := t.Production, cmp.Or(t.Present, t.Best).HealthyEvictions.Mean, t.Best.HealthyEvictions.Mean
	beyondFloor := func(fault string) bool { return !slices.Contains(a.Chosen.FailsFloor, fault) }
	switch scriptEvicts := slices.Contains(a.Incurable, safety.WholeScenario); {
	case a.EndsLoop:
		return "the rebalance loop ends"
	case a.OnlyErrors:
		return "no more fatal errors in " + a.Cured[0]
	case a.OnlyOverruns:
		return "no more poll timeouts"
	case len(a.Cured) > 0 && !slices.ContainsFunc(a.Incurable, beyondFloor):
		return "no more healthy evictions in " + curedFaults(a)
	case scriptEvicts && after >= 1 && before-after >= max(0.75, before/4):
		return fmt.Sprintf("fewer healthy evictions (%.0f instead of %.0f)", after, before)
	case len(a.Cured) > 0 && scriptEvicts && after >= before/2:
		return "fewer healthy evictions only in " + a.Cured[0]
	case len(a.Cured) > 0:
		return "fewer healthy evictions in " + a.Cured[0]
	case len(a.Incurable) > 0 && a.Daily.Chosen >= a.Daily.Current:
		if scriptEvicts && after >= before {
			return "fewer healthy evictions, but not in " + safety.WholeScenario
		}
		return "fewer healthy evictions"
	case a.Relaxed:
		return "fewer restarts by the liveness probe"
	}
	return ""
}

// curedFaults names the first fault that a recommendation cures. Beside a cause, it also marks the first one of the safety
// floor, because the changes for that fault may do nothing for the scenario.
func curedFaults(a *safety.Assessment) string {
	ofFloor := slices.IndexFunc(a.Cured, func(fault string) bool { return slices.Contains(a.Current.FailsFloor, fault) })
	switch {
	case ofFloor < 0 || a.Cause == nil:
		return a.Cured[0]
	case ofFloor == 0:
		return a.Cured[0] + " (safety floor)"
	}
	return a.Cured[0] + ", nor in " + a.Cured[ofFloor] + " (safety floor)"
}

// productionGain says what a recommendation cures and saves.
func productionGain(t *tuning.Tune) string {
	a, cured := t.Production, cure(t)
	onlyWithJitter := len(a.Cured) > 0 && a.Cured[0] == safety.WholeScenario && evictsOnlyWithJitter(a)
	saved := a.Daily.Current - a.Daily.Chosen
	less, more := rounded.Tenths(saved)+" less downtime "+a.Daily.Unit(), rounded.Tenths(-saved)+" more downtime "+a.Daily.Unit()
	switch {
	case saved.Abs() < time.Second/2, saved.Abs() < a.Daily.Current/10 && cured != "": // too small for ten runs to measure
		return cured
	case cured != "" && (a.LacksProgress() || a.RetriesHideWait()): // the two downtimes are not comparable
		return cured
	case saved > 0 && (cured == "" || onlyWithJitter && !a.OnlyErrors && !a.OnlyOverruns):
		return less
	case saved > 0:
		return cured + "; " + less
	case cured == "":
		return more
	}
	return cured + ", at a cost of " + more
}

// assumedSettings lists the timeouts whose real values are unknown, such as "session.timeout.ms is 45s".
func assumedSettings(a *safety.Assessment) string {
	var all []string
	for _, g := range a.Guesses {
		if g.IsSetting() && safety.IsTimeout(g.What) {
			all = append(all, textfmt.Clean(g.What+" is now "+g.Value))
		}
	}
	return strings.Join(all, " and ")
}
