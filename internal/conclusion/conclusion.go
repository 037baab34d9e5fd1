// Package conclusion decides what the report of reproduce advises: what removes the fault, which tested fix to try,
// and what to check if the logs allow several faults.
package conclusion

import (
	"cmp"
	"slices"
	"strings"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/diagnosis"
	"simulate/internal/faultdetail"
	"simulate/reproduce"
)

// Of returns the answer for a reproduction.
func Of(r *reproduce.Reproduction) answer.Incident {
	a := decide(r)
	if ofLesserFault := a.BesideCause || firstCauseDecided(r); ofLesserFault && a.Withheld != "" {
		for i := range a.Candidates {
			// A withheld fix must not return as plain advice.
			if c := &a.Candidates[i]; c.Best == 0 && (c.Caveat == "" || c.OtherFault) {
				c.Best, c.Caveat, c.Repair = -1, "", repair(r, r.Hypotheses[i].Fault)
			}
		}
	}
	if slowComesFirst(r) && a.Withheld != "" && a.Repair != "" { // the checks for a lesser fault would displace both
		a.Candidates = nil
	}
	guessesWaits := a.Try < 0 && testsOnlyLateRejoins(r) || hasDetail(r, faultdetail.AfterAssignment)
	if firstDetail(r) == incident.DetailAutoscaled && guessesWaits {
		a.Try, a.Candidates, a.Unless = -1, nil, ""
		a.Untested = "No setting is rated: the scenario replays the starts and stops, and only guesses why members rejoined slowly. " +
			"To compare fixes, add the autoscaler and use simulate run."
	}
	if firstDetail(r) == faultdetail.Visitor {
		a.Try, a.Candidates, a.Unless = -1, nil, ""
		a.Untested = "No setting is rated: the scenario assumes that all members read the same topics. If that member does " +
			"belong to the application, rerun with --assume."
	}
	if firstDetail(r) == faultdetail.SlowWrites && r.Assumed == "" {
		a.Try, a.Candidates, a.Unless, a.BesideCause = -1, nil, "", true
		a.Repair = "if the commits were slow, " + answer.Clause(clientOf(r), answer.RepairOffsets)
		a.Untested = "No setting is rated: the scenario has no slow writes, and only imitates the wait. If the commits were fast, " +
			"rerun with --assume slow-processing."
	}
	a.OnlyBlocker = r.Blocker != nil && len(r.Current) == 0
	if a.OnlyBlocker && firstDetail(r) == incident.DetailAutoscaled {
		a.Besides = r.Causes[0].Evidence + " Fix: " + sizeRepair(r) + "."
	} else if i := slices.IndexFunc(r.Causes, mayBeUnrelated); a.OnlyBlocker && i >= 0 {
		a.Besides = firstSentence(r.Causes[i].Evidence) + " That may have another cause: simulate analyze lists the candidates."
	}
	a.Columns, a.Current, a.Rows = columns(r), currentRow(r), rows(r, &a)
	a.LacksLines, a.Departs = lacksLines(r), departs(r, &a)
	a.LesserColumns, a.OffersGoal = a.Repair != "" && len(r.Current) > 1, r.Goal != nil && a.Untested == ""
	a.OtherMayBeWorse = a.LesserColumns && a.Untested == "" && dominatesDowntime(r.Current)
	a.NamesHypotheses = (a.Untested == "" || a.Candidates != nil) && !a.OnlyBlocker
	if len(r.Current) > 1 && len(r.Fixes) > 0 && a.Try < 0 && a.Candidates != nil && !a.BesideCause {
		a.Assume = string(firstToExamine(r))
	} else if missesLikeliest(r) && a.Candidates != nil && !a.BesideCause {
		a.Assume = string(r.Causes[0].Faults[0])
	}
	return a
}

// mayBeUnrelated reports whether a cause consists of expired sessions or leaves that a blocker need not explain.
func mayBeUnrelated(c reproduce.Cause) bool {
	outlastsSession := len(c.Faults) > 1 && c.Faults[0] == incident.FaultDeployment && slices.Contains(c.Faults, incident.FaultRestart)
	return outlastsSession || isUnexplainedLeave(c) || c.Detail == incident.NoDetail && slices.Index(c.Faults, incident.FaultPause) == 0
}

// isUnexplainedLeave reports whether a cause is one leave that can be a shutdown or a poll timeout.
func isUnexplainedLeave(c reproduce.Cause) bool {
	return c.Detail == incident.NoDetail && c.Count == 1 && slices.Contains(c.Faults, incident.FaultDeployment) && mayBeSlow(c)
}

// omittedStall describes a lesser leave that every tested run takes for a shutdown, or returns "".
func omittedStall(r *reproduce.Reproduction) string {
	testsStall := func(h reproduce.Hypothesis) bool { return h.Fits && slices.Contains(h.Faults, incident.FaultSlow) }
	i := slices.IndexFunc(r.Causes, isUnexplainedLeave)
	if i < 1 || len(r.Fixes) == 0 || slices.ContainsFunc(r.Hypotheses, testsStall) {
		return ""
	}
	return firstSentence(r.Causes[i].Evidence) + " The table assumes a shutdown; a poll timeout would cost far more."
}

func firstSentence(text string) string {
	first, _, _ := strings.Cut(strings.TrimSuffix(text, "."), ". ")
	return first + "."
}

func decide(r *reproduce.Reproduction) answer.Incident {
	a := answer.Incident{Untested: untested(r), Try: -1, Candidates: candidates(r)}
	a.Repair = cmp.Or(sizeRepair(r), triggerRepair(r))
	a.BesideCause, a.Stateless = a.Repair != "", assumesStateless(r)
	a.MaybeBusy = r.Batch == 0 && slices.ContainsFunc(r.Current, func(o reproduce.Outcome) bool { return o.Fault == incident.FaultSlow })
	if hasDetail(r, incident.DetailDowngraded) {
		a.First = answer.Describe(clientOf(r), answer.RestartConsumer, answer.FinishMigration)
	} else if hasDetail(r, faultdetail.StillDown) {
		a.First = answer.Describe(clientOf(r), answer.RestartConsumer)
	}
	if firstDetail(r) == faultdetail.Unlisted {
		a.Repair, a.Candidates = "if it was slow processing, "+repair(r, incident.FaultSlow), nil
		a.Withheld = "No run tests that fault. Confirm it: " + incident.FaultSlow.Check() + "."
		if slices.ContainsFunc(r.Causes, func(c reproduce.Cause) bool { return slices.Index(c.Faults, incident.FaultDeployment) == 0 }) {
			a.Withheld += " " + answer.Describe(clientOf(r), answer.CheckRestarts)[0].Change + "."
		}
		if a.Untested != "" {
			a.Untested = a.Withheld
		}
		return a
	}
	if a.Untested != "" {
		a.Unless = reservations(r, -1)
		if (len(r.Current) == 0 || lacksSlowWork(r)) && !r.Deserted && firstCauseDecided(r) { // removing the fault needs no run
			a.Repair = repair(r, headlineFault(r))
		}
		return a
	}
	best, decided := r.Fixes[0].Effect, len(r.Current) == 1
	letsLeave := firstDetail(r) == incident.DetailStays && closesTooSlowly(r) && r.Fixes[0].ID == string(answer.ShortenCallback)
	// If the logs cannot decide, finding the fault comes before a fix that only softens its evictions.
	causeOpen := !decided && !slowComesFirst(r) && !deploymentComesFirst(r) && !letsLeave
	leavesEvictions := causeOpen && slices.ContainsFunc(r.Current, func(now reproduce.Outcome) bool {
		return slices.ContainsFunc(r.Fixes[0].Outcomes, func(o reproduce.Outcome) bool { return o.Fault == now.Fault && caveat(now, o) != "" })
	})
	// The log may end before the stale members of a deployment expire, and any other fix then seems to gain too much.
	mayBeRenamed := !decided && hasDetail(r, incident.DetailRenamed)
	// No setting ends a hang, and one that helps with a late rejoin may do nothing for an eviction that a filter hides.
	mayMislead := firstDetail(r) == faultdetail.Hung || firstDetail(r) == faultdetail.Filtered
	// A fix for one scale-down may cost more in every later deployment, which the scenario lacks.
	mayBeScaleDown := !decided && firstDetail(r) == incident.DetailRetired && r.Current[0].Fault == incident.FaultDeployment
	// A slow callback only stands in for a wait that, in another library, a blocked poll loop causes too.
	guessesCallback := r.Fixes[0].ID == string(answer.ShortenCallback) && r.Protocol == reproduce.Consumer && library(r) == ""
	guessesReaction := headlineFault(r) == incident.FaultCoordinator && r.Verdict == reproduce.PartlyReproduced && library(r) == ""
	findFirst := mayBeRenamed || mayBeScaleDown || mayMislead && r.Assumed == "" || causeOpen && outdone(r)
	// A run that differs from the log is no evidence for its fault. Nor is it evidence against it, if another fault may be to blame.
	onlyRunDiffers := decided && len(r.Hypotheses) > 1 && !firstCauseDecided(r) &&
		(r.Verdict == reproduce.PartlyReproduced || rejectsSharedCandidate(r))
	// A process in a crash loop is usually killed, and then it cannot close its consumer. Another may not have exited at all.
	inLoop := firstDetail(r) == faultdetail.Loop
	mayNotClose := inLoop || firstDetail(r) == faultdetail.SharedKill || len(r.Hypotheses) > 1 && !firstCauseDecided(r)
	killed := r.Fixes[0].ID == string(answer.CloseOnExit) && mayNotClose || needsClose(r, r.Fixes[0]) && inLoop
	refusedInLoop := inLoop && headlineFault(r) == incident.FaultRestart && r.Protocol == reproduce.Consumer
	fairTrade := decided && best == reproduce.TradeOff && !onlyRestarts(r.Current[0])
	// A second process with the instance ID fits any fencing, so that run is no evidence against the likelier cause.
	inventsProcess := decided && r.Assumed == "" && r.Current[0].Fault == incident.FaultDuplicate &&
		len(r.Causes) > 0 && slices.Index(r.Causes[0].Faults, incident.FaultDuplicate) > 0
	savesLittle := r.Fixes[0].Outcomes[0].Downtime > r.Current[0].Downtime*9/10
	switch helps, cure := best == reproduce.Helps, cures[firstDetail(r)]; {
	case inventsProcess:
		likeliest := r.Causes[0].Faults[0]
		a.Repair = "if it was the " + likeliest.Title() + ", " + repair(r, likeliest)
		a.Withheld = "The table holds only if a second process had the same instance ID."
		return a
	case decided && r.Assumed == "" && firstDetail(r) == incident.DetailRenamed && headlineFault(r) != incident.FaultDeployment:
		a.Repair = "if it was a deployment, " + repair(r, incident.FaultDeployment)
		a.Withheld = "The table holds only for a less likely cause. Test the deployment with --assume deployment."
		return a
	case cure.fix != "" && (firstDetail(r) != faultdetail.SharedStall || r.Assumed == ""):
		a.Repair, a.Withheld = answer.Clause(clientOf(r), cure.fix), cure.whyNoSetting
		return a
	case firstDetail(r) == faultdetail.BusyLoop:
		a.Withheld = answer.Describe(clientOf(r), answer.FitProbe)[0].Change + "."
	case firstDetail(r) == faultdetail.ClosedLate:
		a.Withheld = "Other members did leave, so the application closes its consumers. The settings above only shorten the wait."
		if client := library(r); strings.HasPrefix(client, "java") || strings.HasPrefix(client, "spring") {
			a.Withheld += " Spring also needs a longer shutdownTimeout."
		}
	case firstDetail(r) == faultdetail.SharedKill && r.Fixes[0].ID == string(answer.Static):
		a.Withheld = "Static membership does not prevent the restarts."
	case outlastsSessions(r) && r.Fixes[0].ID == string(answer.LowerSession):
		a.Withheld = "With a shorter session timeout, every restart of a static member causes rebalances."
	case (helps || fairTrade) && a.BesideCause && (savesLittle || r.Verdict == reproduce.PartlyReproduced):
		a.Withheld = "The table is for a lesser fault."
	case helps && killed:
		a.Withheld = "Closing the consumer helps only if the process exits by itself or on SIGTERM, not after an OOM kill or a hang."
		if tested(r, answer.Static) {
			a.Withheld += " Static membership needs IDs that survive restarts, which a Deployment lacks."
		}
	case helps && refusedInLoop && r.Fixes[0].ID == string(answer.Dynamic):
		a.Withheld = "Dynamic membership avoids UNRELEASED_INSTANCE_ID, but the crashes go on."
	case helps && dropsRenamedIDs(r, 0) && restoresState(r):
		a.Withheld = "Dynamic members still restore their state in every deployment. A StatefulSet with volumes avoids that, " +
			"but no run here tests it."
	case helps && guessesReaction:
		a.Withheld = "Libraries react differently to a lost coordinator, and this run differs from the log. Give yours with --client."
	case helps && guessesCallback:
		a.Withheld = "A blocked call looks the same in these logs, so take a thread dump before you change the callbacks."
	case helps && (leavesEvictions || findFirst || onlyRunDiffers):
		a.Withheld = "The table holds only for the simulated cause, so confirm that first."
	case (helps || fairTrade || decided) && omitsSlowProcessing(r):
		if decided { // otherwise each candidate has its repair
			a.Repair = "if it was slow processing, " + repair(r, incident.FaultSlow)
		}
		a.Withheld = "No run reproduces slow processing, so the table holds only for less likely causes."
		return a
	case helps || fairTrade:
		a.Try = 0
	case decided && slices.ContainsFunc(r.Fixes, helpsLesserFault):
		a.Withheld = `A change that the table marks "helps" is for one of the other faults.`
	}
	a.Unless = reservations(r, a.Try)
	if a.BesideCause {
		return a
	}
	if decided || firstCauseDecided(r) {
		a.Repair = repair(r, headlineFault(r))
	}
	restarts := headlineFault(r) == incident.FaultRestart || headlineFault(r) == incident.FaultDeployment
	if restarts && a.Repair == "" && restoresState(r) && setting(r, "persistent-state", "given") != "true" {
		a.Repair = answer.Clause(clientOf(r), answer.PersistState) + ", unless it is already"
	}
	if a.Try < 0 && a.Repair == "" && !decided && firstCauseDecided(r) && restarts && tested(r, answer.LeaveOnClose) {
		a.Repair = answer.Clause(clientOf(r), answer.LeaveOnClose) + ". With state, use a StatefulSet with volumes first"
		a.Candidates = nil // their checks would displace the fix
	}
	if a.Try < 0 && len(r.Hypotheses) == 1 && a.Repair == "" && headlineFault(r) == incident.FaultDeployment {
		a.Repair = answer.Clause(clientOf(r), answer.CheckRestarts)
	}
	// A run with assumed settings does not rule the other candidates out.
	if fault := headlineFault(r); a.Repair != "" && len(r.Hypotheses) > 1 && !firstCauseDecided(r) {
		a.Repair = "if it was the " + firstDetail(r).Title(fault) + ", " + a.Repair
	}
	return a
}

// omitsSlowProcessing reports whether slow processing is the first of several candidates, but has no run that fits. It depends
// on the load, which logs do not show, so that does not rule it out.
func omitsSlowProcessing(r *reproduce.Reproduction) bool {
	tested := slices.ContainsFunc(r.Current, func(o reproduce.Outcome) bool { return o.Fault == incident.FaultSlow })
	return r.Assumed == "" && !tested && len(r.Causes) > 0 && !firstCauseDecided(r) && slices.Index(r.Causes[0].Faults, incident.FaultSlow) == 0
}

// rejectsSharedCandidate reports whether a hypothesis without a matching run is also a candidate of a lesser cause. That run
// assumed it for both causes.
func rejectsSharedCandidate(r *reproduce.Reproduction) bool {
	return len(r.Causes) > 1 && slices.ContainsFunc(r.Hypotheses, func(h reproduce.Hypothesis) bool {
		undecidedWithIt := func(c reproduce.Cause) bool { return len(c.Faults) > 1 && slices.Contains(c.Faults, h.Fault) }
		return !h.Fits && slices.ContainsFunc(r.Causes[1:], undecidedWithIt)
	})
}

// helpsLesserFault tells the two reasons apart for which a helpful fix is not the first: its fault, or a guessed timeout.
func helpsLesserFault(f reproduce.Fix) bool {
	return f.Effect == reproduce.Helps && (f.ID != string(answer.LowerSession) || f.Guess == "")
}

// outdone reports whether another fix outdoes the first one under the likeliest fault.
func outdone(r *reproduce.Reproduction) bool {
	best := r.BestFix(0)
	return best > 0 && answer.Outdoes(r.Fixes[best].Outcomes[0].Downtime, r.Fixes[0].Outcomes[0].Downtime, r.Current[0].Downtime)
}

// reservations names the causes for which the tested fixes do not apply, or returns "". try is the advised fix, or -1.
func reservations(r *reproduce.Reproduction, try int) string {
	var all []string
	busy := slices.IndexFunc(r.Fixes, func(f reproduce.Fix) bool { return assumesBusy(r, f) && !missesLikeliest(r) })
	if hasDetail(r, incident.DetailAutoscaled) && firstDetail(r) == faultdetail.LateRejoin {
		all = append(all, diagnosis.SizeSwings)
	}
	if hasDetail(r, incident.DetailTopicChange) {
		all = append(all, `If the broker logs "deleting offsets for topics", the fixes below do not apply: they assume slow `+
			"processing. Instead, "+answer.Clause(clientOf(r), answer.ForDeletedTopic(r.Protocol != reproduce.Classic))+".")
	} else if hasDetail(r, faultdetail.AfterRestart) {
		all = append(all, "Take a thread dump: shorter batches do not help a blocked consumer. "+
			"The table takes the first leave for a restart, not a poll timeout.")
	} else if firstDetail(r) == faultdetail.FirstPoll {
		all = append(all, "The timeouts follow the assignments, so a slow rebalance callback fits too: take a thread dump. "+
			"If it shows one, "+answer.Clause(clientOf(r), answer.ShortenCallback)+" instead.")
	} else if firstDetail(r) == faultdetail.LateRejoin && r.Batch > 0 && try >= 0 {
		all = append(all, "A slow revoke callback fits these logs as well as long batches. If a thread dump shows one, "+
			answer.Clause(clientOf(r), answer.ShortenCallback)+".")
	} else if busy >= 0 && (busy == try || slowComesFirst(r) || len(r.Current) == 1) {
		others := "a blocked call"
		if mayBeCallback(r) {
			others += " or a revoke callback"
		}
		all = append(all, "The logs cannot tell a long batch from "+others+": take a thread dump. "+
			"Shorter batches do not help a blocked consumer.")
	} else if firstDetail(r) == faultdetail.LateRejoin && try >= 0 {
		all = append(all, "Take a thread dump: a slow revoke callback fits these logs too.")
		if r.Fixes[try].ID == string(answer.Cooperative) {
			all = append(all, "A cooperative assignor saves downtime, but does not shorten the wait.")
		}
	}
	if try >= 0 && r.Fixes[try].ID == string(answer.CloseOnExit) && firstDetail(r) == incident.DetailStays {
		all = append(all, "If the application closes its consumer already, time its revoke callback and its last batch against the "+
			"grace period, and check that no sidecar stops first.")
	}
	if try >= 0 && dropsRenamedIDs(r, try) {
		all = append(all, "The table assumes no local state. With state, prefer the StatefulSet.")
	}
	if omitsHealthyEviction(r) {
		all = append(all, "The table takes the other eviction for an exit too. That consumer may have been paused or unreachable.")
	}
	if stall := omittedStall(r); stall != "" {
		all = append(all, stall)
	}
	if len(r.Causes) > 0 && slices.Contains(r.Causes[0].Untested, incident.FaultCoordinator) {
		all = append(all, "If a broker loaded the group just before this log begins, the fixes below do not apply. Instead, "+
			repair(r, incident.FaultCoordinator)+".")
	}
	if r.Protocol == reproduce.Consumer && r.Batch > 0 && firstDetail(r) != faultdetail.Batches && clientOf(r).Records == "max.poll.records" {
		all = append(all, "Measure a full batch. "+answer.TwoBatches)
	}
	guessesKafkaGo := func(s reproduce.Inferred) bool {
		return s.Key == "client" && s.Value == "kafka-go" && s.Origin == "assumed"
	}
	keepsClientInNetworkLoss := func(h reproduce.Hypothesis) bool {
		namesClient := func(setting string) bool { return strings.HasPrefix(setting, "client=") }
		return h.Fits && h.Fault == incident.FaultNetwork && !slices.ContainsFunc(h.Assumes, namesClient)
	}
	onlyForKafkaGo := slices.ContainsFunc(r.Hypotheses, keepsClientInNetworkLoss) && slices.ContainsFunc(r.Settings, guessesKafkaGo)
	evictsAfterMove := len(r.Current) > 0 && headlineFault(r) == incident.FaultCoordinator && r.Current[0].HealthyEvictions >= 1
	if evictsAfterMove && library(r) == "" && r.Verdict == reproduce.Reproduced {
		all = append(all, "The evictions in the table depend on the assumed library, and can come after the log ends. Give --client.")
	} else if len(r.Current) > 0 && onlyForKafkaGo {
		all = append(all, "The results for network loss hold only for kafka-go. Give --client.")
	}
	if !r.Routine && setting(r, "restore-time", "assumed") != "" {
		all = append(all, "The tasks seem to have state, so standby replicas may save more than any timeout, but only with a persistent "+
			"volume. To test them, give --set restore-time.")
	}
	return strings.Join(all, " ")
}

// dropsRenamedIDs reports whether a fix is dynamic membership, for instance IDs that a StatefulSet could keep instead.
func dropsRenamedIDs(r *reproduce.Reproduction, fix int) bool {
	return r.Fixes[fix].ID == string(answer.Dynamic) && firstDetail(r) == incident.DetailRenamed
}

// testsOnlyLateRejoins reports whether all of several tested faults only delay a member, without evicting it.
func testsOnlyLateRejoins(r *reproduce.Reproduction) bool {
	delays := []incident.FaultKind{incident.FaultSlow, incident.FaultPause, incident.FaultNetwork}
	doesMore := func(o reproduce.Outcome) bool { return o.HealthyEvictions > 0 || !slices.Contains(delays, o.Fault) }
	return len(r.Current) > 1 && !slices.ContainsFunc(r.Current, doesMore)
}

// outlastsSessions reports whether the likeliest cause is a deployment whose static members return too late.
func outlastsSessions(r *reproduce.Reproduction) bool {
	mayBeKilled := len(r.Causes) > 0 && slices.Equal(r.Causes[0].Faults, []incident.FaultKind{incident.FaultDeployment, incident.FaultRestart})
	return (mayBeKilled || deploymentComesFirst(r)) && firstDetail(r) == incident.NoDetail && tested(r, answer.Dynamic)
}

// deploymentComesFirst reports whether a deployment is the only candidate for the first cause. It evicts no healthy consumer.
func deploymentComesFirst(r *reproduce.Reproduction) bool {
	return firstCauseDecided(r) && headlineFault(r) == incident.FaultDeployment
}

// omitsHealthyEviction reports whether the only tested run evicts no healthy consumer, although a lesser cause may have.
func omitsHealthyEviction(r *reproduce.Reproduction) bool {
	mayBeHealthy := func(c reproduce.Cause) bool {
		return slices.Contains(c.Faults, incident.FaultRestart) && slices.Contains(c.Faults, incident.FaultNetwork)
	}
	allRestarts := func(h reproduce.Hypothesis) bool {
		return h.Fits && slices.Equal(h.Faults, []incident.FaultKind{incident.FaultRestart})
	}
	onlyExits := len(r.Current) == 1 && r.Current[0].HealthyEvictions == 0 && slices.ContainsFunc(r.Hypotheses, allRestarts)
	return onlyExits && r.Assumed == "" && len(r.Causes) > 1 && slices.ContainsFunc(r.Causes[1:], mayBeHealthy)
}

// mayBeCallback reports whether the member that a rebalance waited for may have been in its revoke callback.
func mayBeCallback(r *reproduce.Reproduction) bool {
	return firstDetail(r) == faultdetail.LateRejoin || firstDetail(r) == faultdetail.Hung
}

// assumesBusy reports whether a fix takes a gap between polls for a long batch, although it may be a blocked call.
func assumesBusy(r *reproduce.Reproduction, f reproduce.Fix) bool {
	return f.ID == string(answer.ShortenBatches) && r.Batch == 0
}

func tested(r *reproduce.Reproduction, id answer.FixID) bool {
	return slices.ContainsFunc(r.Fixes, func(f reproduce.Fix) bool { return f.ID == string(id) })
}

func ratedAs(r *reproduce.Reproduction, id answer.FixID, effect reproduce.Effect) bool {
	return slices.ContainsFunc(r.Fixes, func(f reproduce.Fix) bool { return f.ID == string(id) && f.Effect == effect })
}

func firstDetail(r *reproduce.Reproduction) incident.FaultDetail {
	if len(r.Causes) == 0 {
		return incident.NoDetail
	}
	return r.Causes[0].Detail
}

// onlyRestarts reports whether graceful restarts evict no consumer. Fewer rebalances then do not pay for more downtime.
func onlyRestarts(current reproduce.Outcome) bool {
	return current.Fault == incident.FaultDeployment && current.HealthyEvictions == 0
}

// headlineFault returns the fault of the first cause. The only hypothesis that fits can be about a lesser cause.
func headlineFault(r *reproduce.Reproduction) incident.FaultKind {
	if firstCauseDecided(r) {
		return r.Causes[0].Faults[0]
	}
	return r.Current[0].Fault
}

func firstCauseDecided(r *reproduce.Reproduction) bool {
	return len(r.Causes) > 0 && len(r.Causes[0].Faults) == 1
}

// slowComesFirst reports whether slow processing is the only candidate for the first cause.
func slowComesFirst(r *reproduce.Reproduction) bool {
	return firstCauseDecided(r) && headlineFault(r) == incident.FaultSlow
}

func mayBeSlow(c reproduce.Cause) bool { return slices.Contains(c.Faults, incident.FaultSlow) }

// onlySizeChanged reports whether a change in the group's size leaves no other fault to fix. It explains the shutdowns.
func onlySizeChanged(r *reproduce.Reproduction) bool {
	otherFault := func(c reproduce.Cause) bool { return len(c.Faults) > 0 && c.Faults[0] != incident.FaultDeployment }
	return sizeRepair(r) != "" && (len(r.Fixes) == 0 || !slices.ContainsFunc(r.Causes, otherFault))
}

// mayBeCrashLoop reports whether the logs show a crash loop, or more undecided evictions than the group has processes.
func mayBeCrashLoop(r *reproduce.Reproduction) bool {
	return hasDetail(r, faultdetail.Loop) || len(r.Causes) > 0 && !firstCauseDecided(r) && r.Causes[0].Count > max(2, r.Members)
}

// mayBeHandler reports whether the members' library may stop its heartbeats in a slow handler.
func mayBeHandler(r *reproduce.Reproduction) bool {
	return slices.ContainsFunc(r.Causes, func(c reproduce.Cause) bool { return c.Handler })
}

func hasDetail(r *reproduce.Reproduction, detail incident.FaultDetail) bool {
	return slices.ContainsFunc(r.Causes, func(c reproduce.Cause) bool { return c.Detail == detail })
}

// assumesStateless reports whether the scenario is of Streams, and moves tasks without restoring any state.
func assumesStateless(r *reproduce.Reproduction) bool {
	return strings.HasPrefix(library(r), "streams") && !restoresState(r)
}

// restoresState reports whether the user gave the time that a Streams task takes to restore its state.
func restoresState(r *reproduce.Reproduction) bool { return setting(r, "restore-time", "given") != "" }

// setting returns the first setting of the scenario with a key and an origin, or "".
func setting(r *reproduce.Reproduction, key, origin string) string {
	if i := slices.IndexFunc(r.Settings, func(s reproduce.Inferred) bool { return s.Key == key && s.Origin == origin }); i >= 0 {
		return r.Settings[i].Value
	}
	return ""
}

// library returns the client of the scenario, or "" if that is only assumed.
func library(r *reproduce.Reproduction) string {
	for _, s := range r.Settings {
		if s.Key == "client" && s.Origin != "assumed" {
			return s.Value
		}
	}
	return ""
}

func clientOf(r *reproduce.Reproduction) answer.Client { return answer.ClientNamed(library(r)) }
