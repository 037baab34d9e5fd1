package diagnosis

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/internal/rounded"
	"simulate/sim/metrics"
)

const hungTitle, pauseOrHandler = "slow processing, then a kill", "pause or slow handler"

func capitalized(s string) string { return strings.ToUpper(s[:1]) + s[1:] }

// explain prefers a fault, which uses more evidence, to a cause. blocking says that a rebalance waited for the member.
func (d *diagnoser) explain(f *incident.Fault, c *incident.Cause, blocking bool) finding.Explanation {
	if f == nil {
		return d.fromCause(c, blocking)
	}
	e := d.fromFault(f, blocking || f.Symptom == incident.SymptomNotRejoined)
	if f.Symptom == incident.SymptomExpired && slowRemoval(f) && f.Detail == incident.NoDetail {
		d.noteSharedStall(&e, f)
	}
	hint := d.hint(f)
	urgent := hint == ExpiredTogether || hint == RestartedTogether && e.Candidates != nil
	if urgent {
		e.Cause = AsSecondSentence(e.Cause, hint)
	} else if hint != "" {
		e.Cause += " " + hint
	} else if burst := d.cause(incident.BrokerPause); burst != nil && d.inBurst(f) {
		e.Cause += " " + burst.Text + "."
	}
	if removal(f) && slices.Equal(f.Kinds, kinds{incident.FaultCoordinator}) {
		if slow := d.slowestLoad(); slow != nil && f.At.Sub(slow.At).Abs() < betweenChanges {
			e.Cause += " " + slow.Evidence
		} else if d.lacksUnload(d.fault(incident.SymptomCoordinator)) {
			e.Cause += " " + mayHaveCrashed
		}
	}
	d.noteVisitor(&e, f)
	if d.expiredSinceMigration(f) {
		e.Cause = AsSecondSentence(e.Cause, sinceMigration)
	}
	if e.Rank > 0 { // it follows the eviction and the member's return, before any detail that a full screen omits
		same := d.faults[e.Rank-1]
		eviction, rest, _ := strings.Cut(e.Cause, ". ")
		if rest != "" {
			eviction += "."
		}
		e.Cause = strings.TrimSpace(eviction + " " + AsSecondSentence(rest, cmp.Or(UnlikeReturn(same, f), RangeOfReturns(same, f))))
	}
	return e
}

const sinceMigration = "That was after the move to the consumer protocol, which replaces session.timeout.ms with the group's timeout."

// expiredSinceMigration reports whether a member that may have survived expired after the group's migration, and no classic one did.
func (d *diagnoser) expiredSinceMigration(f *incident.Fault) bool {
	mayHaveSurvived := f.Symptom == incident.SymptomExpired && f.UsesConsumerProtocol() && transient(f.Kinds[0])
	wasClassic := len(d.Rebalances) > 0 && len(d.Epochs) > 0 && d.Rebalances[0].At < d.Epochs[0].At
	expiredAsClassic := func(o incident.Fault) bool { return o.Symptom == incident.SymptomExpired && !o.UsesConsumerProtocol() }
	return mayHaveSurvived && wasClassic && d.cause(incident.Migration) != nil && !slices.ContainsFunc(d.Faults, expiredAsClassic)
}

// inBurst reports whether an undecided expiry may share its cause with others at that time.
func (d *diagnoser) inBurst(f *incident.Fault) bool {
	undecided := f.Symptom == incident.SymptomExpired && len(f.Kinds) > 1 && f.Detail != incident.DetailRenamed
	return undecided && f.Kinds[0] != incident.FaultSlow && (d.ClientView || d.expiredWithOthers(f) && d.inLargestBurst(f))
}

// inLargestBurst reports whether no more members expired at another time. The cause of a burst describes only the largest.
func (d *diagnoser) inLargestBurst(f *incident.Fault) bool {
	expired := d.faultsThat(func(o *incident.Fault) bool { return o.Symptom == incident.SymptomExpired })
	own := count(expired, func(o *incident.Fault) bool { return o.At.Sub(f.At).Abs() <= time.Second })
	for i := own; i < len(expired); i++ {
		if expired[i].At.Sub(expired[i-own].At) <= time.Second {
			return false
		}
	}
	return true
}

func (d *diagnoser) fromFault(f *incident.Fault, blocking bool) finding.Explanation {
	e := finding.Explanation{Name: f.Kinds[0].String(), Cause: f.Evidence, Lines: f.Lines, Simulated: true, Rank: d.rank(f)}
	if f.Outage {
		return outage(f)
	}
	if f.Decisive != (logs.Place{}) {
		e.Lines = append([]logs.Place{f.Decisive}, slices.DeleteFunc(slices.Clone(f.Lines), func(p logs.Place) bool { return p == f.Decisive })...)
	}
	detail := f.Detail
	switch detail {
	case incident.DetailDowngraded:
		e.Fixes = d.client.fixes(answer.RestartConsumer, answer.FinishMigration)
	case incident.DetailCommit:
		e.Name, e.Simulated, e.Root = clientError, false, true
	case incident.DetailTopicChange:
		offer(&e, "deleted topic", `the broker logs "deleting offsets for topics"`, d.client.fixes(answer.ForDeletedTopic(f.UsesConsumerProtocol())))
		detail = incident.NoDetail
	}
	mayBeCallback := blocking && MayBeRevoking(d.Group, f)
	unproven := removal(f) && len(f.Also) > 0
	if len(f.Kinds)+len(e.Candidates) == 1 && !mayBeCallback && !unproven {
		title := detail.Title(f.Kinds[0])
		if f.Callback && detail != faultdetail.OnAssign {
			title = slowCallback
		}
		e.Title = title
		e.Cause, e.Fixes = capitalized(title)+". "+f.Evidence, append(e.Fixes, d.fixesFor(f, f.Kinds[0], blocking)...)
		d.sizePause(&e, f)
		if f.Symptom == incident.SymptomPollTimeout && !f.Callback && detail != faultdetail.BackOff {
			d.noteCallback(&e)
		}
		return e
	}
	if detail == incident.DetailDowngraded {
		e.Fixes[0].If, e.Fixes[1].If = "any of these", "any of these"
	}
	if d.lateJoinInBrokerLog(f) && detail == incident.NoDetail {
		d.offerMove(&e, f)
	}
	if f.Symptom == incident.SymptomExpired && exited(f.Kinds[0]) && d.followsFailoverInDeployment(f.At) {
		offerLostLeave(&e)
	}
	var tolerate []answer.Fix // a longer session timeout, unless the member more likely exited
	for _, kind := range slices.Concat(f.Kinds, f.Also) {
		title, check, fixes := detail.Title(kind), kind.Check(), d.fixesFor(f, kind, blocking)
		switch work, isWork := SlowWork[detail]; {
		case kind == incident.FaultRestart && removal(f) && f.Successor == "" && kind != f.Kinds[0]:
			title, check = "shutdown without LeaveGroup", incident.FaultDeployment.Check()
		case kind == incident.FaultRestart && detail == faultdetail.Filtered:
			check = incident.FaultDeployment.Check()
		case kind == incident.FaultSlow && d.mayHaveHung(f):
			work = SlowWork[faultdetail.Hung]
			title, check, fixes = hungTitle, work.Check, d.client.of(f).fixes(work.Fix)
		case kind == incident.FaultSlow && isWork:
			check, fixes = work.Check, d.client.of(f).fixes(work.Fix)
		case transient(kind) && !f.Handler && d.outlastedSession(f):
			check = "only with a session timeout above " + rounded.Duration(f.Until.Sub(f.At))
		case kind == incident.FaultPause && f.Handler:
			title, check = pauseOrHandler, incident.SlowHandlerCheck
			fixes[0].Change += ", or the handler"
		case kind == incident.FaultSlow && f.Symptom == incident.SymptomExpired && f.UsesConsumerProtocol() && f.For == 0:
			check, fixes = "librdkafka only: MAXPOLL in the client log", answer.Describe(answer.ClientNamed("librdkafka"), answer.ShortenBatches)
		case kind == incident.FaultSlow && d.lateJoinInBrokerLog(f) && detail == incident.NoDetail: // no timeout has expired
			check = SlowWork[faultdetail.LateRejoin].Check
		case kind == incident.FaultSlow:
			check = cmp.Or(d.client.of(f).slowSign, check)
		}
		offer(&e, title, check, fixes)
		if kind == incident.FaultSlow {
			d.offerCallback(&e, f, blocking)
		}
		last := fixes[len(fixes)-1]
		switch last.If = title; {
		case last.ID == answer.RaiseSession && transient(kind) && !exited(f.Kinds[0]):
			tolerate = append(tolerate, last)
		case last.ID == answer.Dynamic && kind == f.Kinds[0] && len(fixes) > 1:
			e.Fixes = append(e.Fixes, last)
		}
	}
	// A member commits before it rejoins, and a broker logs no slow write.
	late := (d.lateJoinInBrokerLog(f) || MissedTogether(d.Group, f)) && (detail == incident.NoDetail || detail == faultdetail.Filtered)
	if detail == faultdetail.SlowWrites {
		offerFirst(&e, slowCommits, slowCommitsCheck, d.client.fixes(answer.RepairOffsets))
	} else if late || LostInTurn(d.Group, f) || detail == incident.DetailWrites && d.cause(incident.StoreErrors) == nil {
		d.offerSlowCommits(&e)
	}
	if d.outlastedJoinPhase(f) && f.Kinds[0] != incident.FaultSlow {
		tolerate = d.client.fixes(answer.ExpireSooner)
		tolerate[0].If = "any of these"
	} else if hint := LongSession(d.Group, f); hint != "" {
		e.Cause, tolerate = e.Cause+" "+hint, nil
	}
	e.Fixes = append(e.Fixes, tolerate...)
	return e
}

// outlastedJoinPhase reports whether a timeout ended a join phase while the static member of a fault was away.
func (d *diagnoser) outlastedJoinPhase(f *incident.Fault) bool {
	return slices.ContainsFunc(d.Rebalances, func(r incident.Rebalance) bool {
		return r.Prepared != logs.NoTime && AbsentAt(f, r.At) && AbsentAt(f, r.Prepared.Add(incident.BrokerLag))
	})
}

// LongSession points to the session timeout if a join phase waited for an expiry for far longer than a default session lasts.
// It returns "" otherwise. The member may also have hung before it fell silent.
func LongSession(g *incident.Group, f *incident.Fault) string {
	r := rebalanceAt(g, f.At)
	silent := f.Symptom == incident.SymptomExpired && f.Detail == incident.NoDetail && f.Kinds[0] != incident.FaultSlow
	if !silent || r == nil || f.At.Sub(r.At) <= answer.HangingPause {
		return ""
	}
	return "If its session timeout is " + rounded.Duration(f.At.Sub(r.At)) + " or more, lower it."
}

// mayHaveHung reports whether slow processing can explain an expiry only together with a kill. The poll timeout of a dynamic
// member makes it leave.
func (d *diagnoser) mayHaveHung(f *incident.Fault) bool {
	dynamicExpiry := f.Symptom == incident.SymptomExpired && !f.UsesConsumerProtocol() && !d.client.static
	return f.Detail == faultdetail.Hung || dynamicExpiry && f.Detail != faultdetail.Revoking && slices.Contains(f.Also, incident.FaultSlow)
}

// lateJoinInBrokerLog reports whether a classic group waited for a member, and no client log says why.
func (d *diagnoser) lateJoinInBrokerLog(f *incident.Fault) bool {
	return f.Symptom == incident.SymptomLateJoin && !d.Consumer && len(d.Clients) == 0
}

// MissedTogether reports whether a rebalance lost several members at once, and no client log says why. Either its timeout
// removed them, or most of the group took new member IDs, as librdkafka does when its requests time out.
func MissedTogether(g *incident.Group, f *incident.Fault) bool {
	timedOut := f.Symptom == incident.SymptomNotRejoined &&
		slices.ContainsFunc(g.Faults, func(o incident.Fault) bool { return o.Symptom == f.Symptom && o.At == f.At && o.Member != f.Member })
	gaveUp := f.Symptom == incident.SymptomExpired && f.Successor != "" && f.Until < f.At &&
		slices.Contains(f.Kinds, incident.FaultNetwork) && RemovedWithMost(g, f)
	return (timedOut || gaveUp) && !g.Consumer && len(g.Clients) == 0
}

// LostInTurn reports whether a fault belongs to a long join phase that lost members one after another, and no client log says
// why. A consumer commits before it rejoins or leaves, so slow commits can do that to a deployment.
func LostInTurn(g *incident.Group, f *incident.Fault) bool {
	if g.Consumer || len(g.Clients) > 0 || f.Detail == incident.DetailWrites {
		return false
	}
	return slices.ContainsFunc(g.Rebalances, func(r incident.Rebalance) bool {
		within := func(o *incident.Fault) bool { return r.At.Add(-incident.BrokerLag) <= o.At && o.At <= r.Prepared }
		if r.Prepared == logs.NoTime || r.Prepared.Sub(r.At) <= 2*answer.DefaultSession || !within(f) {
			return false
		}
		expired := func(o *incident.Fault) bool { return o.Symptom == incident.SymptomExpired && within(o) }
		left := func(o *incident.Fault) bool { return o.Symptom == incident.SymptomLeft && within(o) }
		return count(g.Faults, expired) > 1 && count(g.Faults, left) > 0
	})
}

// RemovedWithMost reports whether most members of a group were removed at about the time of a fault.
func RemovedWithMost(g *incident.Group, f *incident.Fault) bool {
	n := count(g.Faults, func(o *incident.Fault) bool { return removal(o) && o.At.Sub(f.At).Abs() < aftermath })
	return n > 2 && 2*n > g.Members
}

// outlastedSession reports whether a member held up a join phase for longer than a default session lasts without heartbeats.
func (d *diagnoser) outlastedSession(f *incident.Fault) bool {
	oneWait := d.lateJoinInBrokerLog(f) && f.Detail != faultdetail.Absent
	return oneWait && f.Until != logs.NoTime && f.Until.Sub(f.At) > answer.WithMargin(answer.DefaultSession)
}

// sizePause adds the length of a pause, and a session timeout that would outlast it.
func (d *diagnoser) sizePause(e *finding.Explanation, f *incident.Fault) {
	const step = 30 * time.Second
	if f.Overdue == 0 || f.Kinds[0] != incident.FaultPause {
		return
	}
	session := d.assumedSession()
	pause := (cmp.Or(f.Timeout, session) + f.Overdue).Round(time.Second)
	switch {
	case f.Timeout > 0:
		e.Cause += " Its session timeout is " + rounded.Duration(f.Timeout) + ", so the pause lasted about " + rounded.Duration(pause) + "."
	case f.Since != logs.NoTime && f.At.Sub(f.Since) < d.client.session:
		e.Cause += " The pause lasted at most " + rounded.Duration(f.At.Sub(f.Since)+f.Overdue) + "."
		return
	default:
		origin := "an inferred "
		if session == d.client.session {
			origin = "the default "
		}
		e.Cause += " With " + origin + metrics.Duration(session) + " session timeout, the pause lasted about " + rounded.Duration(pause) + "."
	}
	for i := range e.Fixes {
		if value := max((2 * pause).Round(step), answer.DefaultSession); e.Fixes[i].ID == answer.RaiseSession && value <= 5*time.Minute {
			e.Fixes[i].Change += ", such as to " + metrics.Duration(value)
		}
	}
}

func exited(k incident.FaultKind) bool { return k == incident.FaultCrash || k == incident.FaultRestart }
func transient(k incident.FaultKind) bool {
	return k == incident.FaultPause || k == incident.FaultNetwork
}

func outage(f *incident.Fault) finding.Explanation {
	return finding.Explanation{
		Name: "brokers-unreachable", Title: "brokers down or unreachable",
		Cause: "Brokers were down, or the consumer's network failed. " + f.Evidence, Lines: f.Lines,
		Fixes: answer.Describe(answer.Client{}, answer.CheckBrokers, answer.ReachBrokers),
	}
}

// undecided gives the evidence of an explanation other candidates.
func (d *diagnoser) undecided(e finding.Explanation, kinds ...incident.FaultKind) finding.Explanation {
	return d.fromFault(&incident.Fault{Evidence: e.Cause, Lines: e.Lines, Kinds: kinds}, false)
}

func (d *diagnoser) unknownTrigger() finding.Explanation {
	if d.Consumer || d.seenReconciling() {
		return finding.Explanation{Cause: `These logs do not say what triggers the rebalances. The coordinator logs joins, leaves and evictions before its "Bumped group epoch" line.`}
	}
	return finding.Explanation{
		Cause: `These logs do not say what triggers the rebalances. The coordinator logs the reason in its "Preparing to rebalance group" line.`,
		Candidates: []finding.Candidate{
			{Cause: "scale-up or restart", Check: `reason "Adding new member"`},
			{Cause: "shutdown or poll timeout", Check: `reason "LeaveGroup"`},
			{Cause: "crash, pause or network loss", Check: `reason "heartbeat expiration"`},
			{Cause: "topic or subscription change", Check: `reason "Updating metadata" or "re-joining"`},
		},
	}
}

// offerFirst is offer for the likeliest candidate. An explanation without candidates gains only its fixes.
func offerFirst(e *finding.Explanation, title, check string, fixes []answer.Fix) {
	lead := finding.Explanation{Fixes: fixes}
	if len(e.Candidates) > 0 {
		lead.Fixes = nil
		offer(&lead, title, check, fixes)
	}
	e.Candidates, e.Fixes = slices.Concat(lead.Candidates, e.Candidates), slices.Concat(lead.Fixes, e.Fixes)
}
