package reproduce

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// causes returns the causes of an incident, the most harmful first.
func (s *search) causes(x *selected, o Options, sizeChange Cause) []Cause {
	g, routine := x.group, s.story.routine && o.Assume == ""
	all := s.causesOfFaults(g, o, sizeChange)
	onlyWaits := !slices.ContainsFunc(s.story.faults, func(f incident.Fault) bool { return f.Symptom != incident.SymptomLateJoin })
	onlyShutdowns := len(all) == 1 && slices.Equal(all[0].Faults, []incident.FaultKind{incident.FaultDeployment})
	lead := &x.incident.Findings[0]
	memberLeads := lead.Verdict == finding.Stuck || lead.Verdict == finding.Eviction || lead.Verdict == finding.PollTimeout
	if sizeChange.Detail == incident.DetailAutoscaled && memberLeads && len(all) > 0 && !onlyShutdowns {
		// The scaling is the lesser cause, or only starts the rebalances that a member blocks.
		if i := slices.IndexFunc(all, isShutdown); i >= 0 {
			all[i].Evidence, all[i].Detail, all[i].Count = sizeChange.Evidence, sizeChange.Detail, 1
		}
	} else if sizeChange.Evidence != "" && len(all) > 0 {
		all = slices.Insert(all, 0, sizeChange)
	} else if visitor := s.story.visitor(g, lead); visitor != "" && o.Assume == "" && len(all) > 0 {
		all = slices.Insert(all, 0, Cause{Faults: []incident.FaultKind{}, Count: 1, Evidence: visitor, Detail: faultdetail.Visitor})
	} else if f := lead.Unlisted; f != nil && o.Assume == "" && len(all) > 0 && !slices.Contains(all[0].Faults, f.Kinds[0]) {
		all = slices.Insert(all, 0, Cause{Faults: f.Kinds, Count: 1, Evidence: f.Evidence, Detail: faultdetail.Unlisted})
	} else if onlyWaits && o.Assume == "" && triggerOf(lead) != incident.NoDetail {
		// The waits only prolong those rebalances.
		all = slices.Insert(all, 0, causeOf(lead))
	} else if onlyShutdowns && o.Assume == "" || len(all) == 1 && o.Assume == incident.FaultDeployment {
		if text, restarts := diagnosis.BeyondDeployment(x.incident); restarts {
			all[0].Evidence, all[0].Detail = text, faultdetail.Loop
		} else if text != "" && o.Assume == "" {
			all[0] = Cause{Faults: []incident.FaultKind{}, Count: 1, Evidence: text, Detail: faultdetail.Unfinished}
		}
	} else if len(all) == 1 && slices.Equal(all[0].Faults, []incident.FaultKind{incident.FaultDeployment, incident.FaultSlow}) {
		if _, restarts := diagnosis.BeyondDeployment(x.incident); restarts { // or poll timeouts, as the finding says
			all[0].Evidence, all[0].Detail = lead.Cause, faultdetail.Loop
		} else {
			all[0].Evidence += diagnosis.UnreplacedHint(g, &s.story.ranked[0][0])
		}
	}
	// analyze can rank the rebalances of a restart loop above the worst fault of a member.
	if i := slices.IndexFunc(all, isShutdown); i > 0 && len(all[0].Faults) > 0 && lead.Verdict == finding.Frequent && o.Assume == "" {
		outnumbers := all[i].Count > all[0].Count && !slices.Contains(all[0].Faults, incident.FaultDeployment)
		if text, restarts := diagnosis.BeyondDeployment(x.incident); restarts && outnumbers {
			loop := Cause{Faults: []incident.FaultKind{}, Count: all[i].Count, Evidence: text, Detail: faultdetail.Restarting}
			all = slices.Insert(slices.Delete(all, i, i+1), 0, loop)
		}
	}
	onlyUsualWaits := routine && !slices.ContainsFunc(all, func(c Cause) bool { return len(c.Faults) > 0 }) && onlyWaits
	if len(s.story.faults) == 0 || onlyUsualWaits {
		all = causeWithoutFault(g)
	}
	needsRestart := lead.Verdict == finding.Fenced && len(lead.Fixes) > 0 && lead.Fixes[0].ID == answer.RestartConsumer
	if needsRestart && len(all) > 0 && all[0].Detail == incident.NoDetail {
		all[0].Detail = faultdetail.StillDown
		all[0].Evidence = "A consumer got UNRELEASED_INSTANCE_ID, and did not rejoin in this log. " + all[0].Evidence
	}
	if change := diagnosis.TopicChange(g); change != "" && routine && len(all) > 0 && !strings.Contains(all[0].Evidence, change) {
		all = append(all, Cause{Faults: []incident.FaultKind{}, Count: 1, Evidence: change})
	}
	if n := diagnosis.UnloggedRemovals(g); n > 0 && routine {
		hidden := "The log seems filtered: it does not show whether " + metrics.Plural(n, "other member") + " left or got evicted."
		all = append(all, Cause{Faults: []incident.FaultKind{}, Count: 1, Evidence: hidden, Detail: faultdetail.Filtered})
	}
	if diagnosis.BeginsInJoinPhase(g) && len(all) > 0 && !routine && s.best.verdict() != Reproduced {
		all[0].Evidence = strings.TrimSpace("The log begins during a rebalance: add the earlier lines. " + all[0].Evidence)
	}
	return all
}

func isShutdown(c Cause) bool { return slices.Index(c.Faults, incident.FaultDeployment) == 0 }

// visitor describes the member behind the worst fault, or behind frequent rebalances, if it may belong to another application.
// It returns "" otherwise.
func (s *story) visitor(g *incident.Group, lead *finding.Finding) string {
	for n, same := range s.ranked {
		if text := diagnosis.Visitor(g, &same[0]); text != "" && (n == 0 || lead.Verdict == finding.Frequent) {
			return text
		}
	}
	return ""
}

// causesOfFaults returns a cause for each kind of fault in the logs.
func (s *search) causesOfFaults(g *incident.Group, o Options, sizeChange Cause) (all []Cause) {
	t := s.best
	slowRevoke := t.draft.has(func(a act) bool { return a.do == scenario.SlowRevoke }) && !t.draft.callbacksStandIn()
	restartedTogether := func(f incident.Fault) bool { return diagnosis.Hint(g, &f) == diagnosis.RestartedTogether }
	for _, same := range s.story.ranked {
		worst := slices.MaxFunc(same, func(a, b incident.Fault) int { return cmp.Compare(since(a.At, a.Until), since(b.At, b.Until)) })
		if worst.Symptom == incident.SymptomLateJoin && o.Assume == "" && (s.story.routine || usualWait(&worst, len(same))) {
			worst.Kinds = []incident.FaultKind{} // too short to call it a fault
		}
		waitedForBrokers := worst.Detail == incident.DetailWrites && slices.Equal(worst.Kinds, []incident.FaultKind{incident.FaultSlow})
		if waitedForBrokers || worst.Detail == faultdetail.SlowWrites && o.Assume == "" && len(all) == 0 {
			worst.Kinds = []incident.FaultKind{}
		}
		unexplainedWait := (worst.Symptom == incident.SymptomLateJoin || diagnosis.MissedTogether(g, &worst)) &&
			len(worst.Kinds) > 1 && worst.Detail == incident.NoDetail
		if unexplainedWait && worst.Peer { // this client committed in time
			worst.Evidence += " Find that member first: its log shows a late JoinGroup, or ends."
		} else if unexplainedWait && len(all) == 0 && sizeChange.Evidence == "" {
			if first, _, _ := strings.Cut(worst.Evidence, ". "); worst.Symptom == incident.SymptomExpired {
				worst.Evidence = first + ". So were most others, after they took new member IDs."
			}
			worst.Evidence += faultdetail.RuleOutCommits
		} else if len(all) == 0 && diagnosis.LostInTurn(g, &worst) && diagnosis.Blocker(g) == nil {
			first, rest, _ := strings.Cut(worst.Evidence+" ", ". ") // such a screen has room for one sentence
			worst.Evidence = strings.TrimSpace(first + " (rule out slow offset commits: commit-latency-max). " + rest)
		}
		var hint string
		if len(all) == 0 && len(worst.Kinds) > 1 {
			hint = diagnosis.Hint(g, &worst)
			if long := diagnosis.LongSession(g, &worst); long != "" || hint == diagnosis.StaticStall || hint == diagnosis.StaticExpiry {
				worst.Evidence = strings.TrimSpace(worst.Evidence + " " + cmp.Or(long, diagnosis.StaticStall))
			}
		}
		harmless := o.Assume == "" && len(all) > 0 && len(all[0].Faults) == 1 && briefBesideRemoval(s.story.ranked, same)
		if harmless || len(all) > 0 && len(all[0].Faults) > 1 && incident.Harm(same) < 0 { // a healthy group has such waits too
			continue
		}
		if len(all) == 1 && g.Consumer && missedDeadline(&worst) && missedDeadline(&s.story.ranked[0][0]) {
			all[0].Count += len(same) // the client's timer and the coordinator's race for the same long batch
			continue
		}
		lateInBrokerLog := unexplainedWait && worst.Symptom == incident.SymptomLateJoin && len(g.Clients) == 0
		var sharedKill string
		// Probes fail up to a period apart, so the first expiry can stand alone.
		if len(all) == 0 && diagnosis.RemovedWithMost(g, &same[0]) && slices.ContainsFunc(same[:min(3, len(same))], restartedTogether) {
			sharedKill = diagnosis.RestartedTogether
		}
		busy := diagnosis.BusyInLoop(g, &worst)
		first, rest, _ := strings.Cut(worst.Evidence, ". ") // a full screen omits the last sentences
		switch onlySlow := slices.Equal(worst.Kinds, []incident.FaultKind{incident.FaultSlow}); {
		case len(all) == 0 && worst.Detail == incident.DetailStays && diagnosis.ClosesConsumers(g, &same[0]):
			worst.Detail = faultdetail.ClosedLate
		case busy != "":
			worst.Detail, worst.Evidence = faultdetail.BusyLoop, worst.Evidence+" "+busy
		case worst.Detail == faultdetail.Loop && sharedKill != "":
			worst.Evidence += " " + sharedKill
		case worst.Detail != incident.NoDetail:
		case onlySlow && worst.Callback:
			worst.Detail = faultdetail.Revoking
		case !g.Consumer && (lateInBrokerLog || len(worst.Kinds) > 1 && diagnosis.MayBeRevoking(g, &worst)):
			worst.Detail = faultdetail.LateRejoin
		case t.draft.choices.oneHang && worst.Symptom == incident.SymptomLeft && slices.Index(worst.Kinds, incident.FaultSlow) == 0:
			worst.Detail = faultdetail.AfterRestart
		case sharedKill != "":
			worst.Detail, worst.Evidence = faultdetail.SharedKill, first+". "+sharedKill
		case g.Consumer && worst.Successor != worst.Member && rest != "" && hint == diagnosis.ExpiredTogether:
			worst.Evidence = first + ". Others expired with it, so check for a shared node or network. " + rest
		case onlySlow && t.longBackOff():
			worst.Detail = faultdetail.BackOff
		case onlySlow && diagnosis.TimesOutAfterAssignment(g):
			worst.Detail = faultdetail.FirstPoll
		case onlySlow && !worst.Callback && t.draft.choices.batch == 0 && atOneTime(same) && diagnosis.SharedStall(g) != "":
			worst.Detail, worst.Evidence = faultdetail.SharedStall, worst.Evidence+" "+diagnosis.SharedStall(g)
		}
		unlike := diagnosis.UnlikeReturn(same, &worst)
		if eviction, rest, more := strings.Cut(worst.Evidence, ". "); more && unlike != "" { // that sentence is about another member
			worst.Evidence = eviction + ". As for " + cmp.Or(worst.Client, "the first") + ", " + strings.ToLower(rest[:1]) + rest[1:]
		} else if more {
			worst.Evidence = eviction + ". " + diagnosis.AsSecondSentence(rest, diagnosis.RangeOfReturns(same, &worst))
		}
		caveat := cmp.Or(unlike, diagnosis.ShorterWaits(same, &worst), diagnosis.LeftEmpty(g, same))
		worst.Evidence = diagnosis.AsSecondSentence(worst.Evidence, caveat)
		if len(all) == 0 {
			worst.Evidence = diagnosis.AsSecondSentence(worst.Evidence, diagnosis.SinceDeployment(g, worst.Symptom))
		}
		all = append(all, Cause{
			Faults: worst.Kinds, Count: len(same), Evidence: worst.Evidence, Handler: worst.Handler, Detail: worst.Detail, Untested: worst.Also,
			callback: worst.Callback, mayBeCallback: slowRevoke && len(worst.Kinds) == 1,
		})
	}
	return all
}

// missedDeadline reports whether a member's own log shows that it lost its membership between two polls.
func missedDeadline(f *incident.Fault) bool {
	timedOut := f.Symptom == incident.SymptomPollTimeout || f.Symptom == incident.SymptomNotRejoined
	return timedOut && f.Library == logs.Java && len(f.Kinds) == 1 && !f.Callback && f.Detail == incident.NoDetail
}

func atOneTime(same []incident.Fault) bool {
	return len(same) > 1 && since(same[0].At, same[len(same)-1].At) < time.Minute
}

// causeWithoutFault returns what analyze says about a log in which no member has a fault, or nil.
func causeWithoutFault(g *incident.Group) []Cause {
	f := diagnosis.Diagnose(g, incident.Options{})[0]
	c := causeOf(&f)
	if stuck := diagnosis.StillStuck(g, &f); stuck != "" {
		c.Evidence, c.Detail = stuck, faultdetail.Unfinished
	} else if diagnosis.EndsInJoinPhase(g) {
		c.Evidence = strings.TrimSpace("The log ends during a rebalance, which may be stuck: add the later lines. " + c.Evidence)
	} else if f.Name == incident.NeverSynced.String() && f.Verdict.Problem() && diagnosis.LeaderSurvived(g) {
		c.Faults, c.Detail = []incident.FaultKind{incident.FaultSlow, incident.FaultNetwork}, faultdetail.Assigning
	}
	if c.Detail == incident.NoDetail && diagnosis.LacksLines(g) {
		c.Detail = faultdetail.Filtered
	}
	if c.Evidence == "" {
		return nil
	}
	return []Cause{c}
}

// causeOf returns the cause of a finding that no fault of a member stands behind.
func causeOf(f *finding.Finding) Cause {
	return Cause{Faults: []incident.FaultKind{}, Count: 1, Evidence: f.Cause, Detail: triggerOf(f)}
}

// triggerOf returns what starts the frequent rebalances of a finding, if that is no fault of a member.
func triggerOf(f *finding.Finding) incident.FaultDetail {
	if f.Verdict != finding.Frequent || f.Rank > 0 || f.Name == incident.NewMembers.String() && len(f.Candidates) > 0 {
		return incident.NoDetail
	}
	if len(f.Fixes) > 0 && f.Fixes[0].ID == answer.AwaitWarmUp {
		return faultdetail.WarmUp
	}
	if f.Title == diagnosis.Recreated {
		return faultdetail.Recreated
	}
	return map[string]incident.FaultDetail{
		incident.Enforced.String(): faultdetail.Requested, incident.MetadataChanges.String(): faultdetail.Metadata,
		incident.LeaderLoop.String(): faultdetail.Metadata, incident.NewMembers.String(): faultdetail.Joins,
	}[f.Name]
}

// usualWait reports whether the longest of some waits may be the time that the client always takes to rejoin. A healthy
// kafka-go consumer takes up to 9 s.
func usualWait(longest *incident.Fault, count int) bool {
	wait := since(longest.At, longest.Until)
	return count > 1 && len(longest.Kinds) > 1 && wait > 0 && wait < diagnosis.NoticeableWait
}
