package reproduce

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/stable"
	fixtrial "simulate/internal/trial"
	"simulate/sim/scenario"
)

const (
	fixRuns        = 5               // paired runs with jitter, for each fix and hypothesis
	longestSession = 5 * time.Minute // that is ever proposed
)

// subject is the scenario of one surviving hypothesis.
type subject struct {
	*fixtrial.Bench
	draft  *draft
	faults []remedy.Subject
}

// newSubject runs a draft to find its faults. The runs go on until every timeout has expired.
func newSubject(ctx context.Context, d *draft) (s subject, err error) {
	s = subject{draft: d, Bench: &fixtrial.Bench{Jittered: fixRuns}}
	s.Load = func(changes ...scenario.Override) (*scenario.Scenario, error) {
		loaded, _, err := scenario.Load("reproduced.toml", d.text(), changes...)
		// Time without consumers would count as downtime, and an endless backlog would add evictions that are not in the log.
		if err == nil && !d.endsEmpty() && (d.choices.batch == 0 || d.story.loggedBatch() > 0) {
			loaded.Duration += longestSession + time.Minute
		}
		return loaded, err
	}
	if s.Scenario, err = s.Load(); err != nil {
		return s, err
	}
	r, _, err := runner.RunUnjudged(ctx, runner.Loaded{Scenario: s.Scenario})
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return s, err
	}
	s.Group = r.Summary.Group(d.group())
	for _, f := range r.Faults.Of(s.Group) {
		if f.Kind == answer.Stall { // logs cannot tell one from a slow batch
			f.Kind = answer.SlowBatch
		}
		if f.Troubles() {
			s.faults = append(s.faults, remedy.Subject{Scenario: s.Scenario, Group: s.Group, Fault: f})
		}
	}
	return s, s.Pin(ctx, impact.Of(s.Scenario, &r.Summary, s.Group.Name, false))
}

// endsEmpty reports whether all processes have exited by the end of the log.
func (d *draft) endsEmpty() bool {
	return !slices.ContainsFunc(d.story.processes, func(p *process) bool {
		last := p.lives[len(p.lives)-1]
		return last.end == stays || last.end == refused || transient(d.fate(last))
	})
}

// effects maps the judge's effects to those of the report. An undecided fix states its cost in a note.
var effects = map[answer.Effect]Effect{
	answer.Helps: Helps, answer.Undecided: Helps, answer.TradeOff: TradeOff, answer.NoGain: NoEffect, answer.Harmful: Harmful,
	answer.NoMargin: TradeOff, answer.Unreliable: NoEffect,
}

// standsFor has the faults in logs that a fault of a run can stand for.
var standsFor = map[answer.Fault][]incident.FaultKind{
	answer.Crash: {incident.FaultCrash, incident.FaultRestart}, answer.CrashLoop: {incident.FaultRestart},
	answer.Deployment: {incident.FaultDeployment, incident.FaultRestart}, answer.DuplicateID: {incident.FaultDuplicate},
	answer.Pause: {incident.FaultPause}, answer.Network: {incident.FaultNetwork}, answer.Coordinator: {incident.FaultCoordinator},
	answer.SlowBatch: {incident.FaultSlow}, answer.SlowCallback: {incident.FaultSlow},
}

// addresses reports whether a proposal is for a candidate of some faults in the logs.
func addresses(p *remedy.Proposal, same []incident.Fault) bool {
	// A revoke callback that outlasts the grace period keeps the pods of a deployment from leaving.
	letsLeave := p.ID == answer.ShortenCallback && same[0].Detail == incident.DetailStays
	return letsLeave || slices.ContainsFunc(p.Faults, func(f answer.Fault) bool {
		return slices.ContainsFunc(standsFor[f], func(k incident.FaultKind) bool { return slices.Contains(same[0].Kinds, k) })
	})
}

// assumesSlow reports whether a draft takes a logged fault for slow processing.
func (d *draft) assumesSlow() bool {
	return slices.ContainsFunc(d.story.faults, func(f incident.Fault) bool { return d.choices.pick(&f) == incident.FaultSlow })
}

func (s subject) outcome(runs []impact.Impact, effect answer.Effect) Outcome {
	deploymentLeads := s.draft.choices.kind == incident.FaultDeployment && len(s.faults) > 0 && s.faults[0].Fault.Blame().OnlyDowntimeCounts()
	return Outcome{
		Fault: s.draft.choices.kind, Effect: effects[effect], Downtime: time.Duration(impact.Downtime(0).Mean(runs) * float64(time.Second)),
		HealthyEvictions: impact.HealthyEvictions.Mean(runs), Rebalances: impact.Rebalances.Mean(runs),
		Stalled: impact.Stalls.Mean(runs) > 0.5, lesserEvictions: deploymentLeads,
	}
}

// tryFixes runs every proposal under every surviving hypothesis. The first draft is the one that is written.
func tryFixes(ctx context.Context, drafts []*draft, routine bool) (current []Outcome, fixes []Fix, err error) {
	var subjects []subject
	var faults []remedy.Subject
	for _, d := range drafts {
		s, err := newSubject(ctx, d.withoutFollowUps())
		if err != nil {
			return nil, nil, err
		}
		runs, err := s.Baseline(ctx)
		if err != nil {
			return nil, nil, err
		}
		subjects, faults, current = append(subjects, s), append(faults, s.faults...), append(current, s.outcome(runs, answer.NoGain))
	}
	if routine {
		return current, nil, nil
	}
	worst := drafts[0].story.ranked
	stallsImitateWaits := len(worst) > 0 && !slices.ContainsFunc(drafts, (*draft).assumesSlow)
	hangs := slices.ContainsFunc(drafts[0].story.lives, drafts[0].hangs)
	exited := len(worst) > 0 && len(worst[0][0].Kinds) == 1 && !transient(worst[0][0].Kinds[0])
	onlyWaitsUndecided := exited && !slices.ContainsFunc(current, func(o Outcome) bool { return o.HealthyEvictions >= 1 })
	for _, p := range remedy.Propose(faults...) {
		// Logs do not show how long a normal batch takes. Under the consumer protocol, a restart stops no other member.
		if p.Removal || p.ID == answer.LowerPoll || p.ID == answer.Static && subjects[0].Scenario.UsesConsumerProtocol() {
			continue
		}
		if stallsImitateWaits && slices.Equal(p.Faults, []answer.Fault{answer.SlowBatch}) {
			continue
		}
		if p.ID == answer.ShortenCallback && drafts[0].assumesSlow() && drafts[0].callbacksStandIn() {
			continue
		}
		if p.ID == answer.Cooperative && drafts[0].hidesExits() { // it gains only while those members still consume
			continue
		}
		if cannotClose := hangs && len(drafts) == 1 || drafts[0].choices.busyLoop; cannotClose && p.ID == answer.CloseOnExit {
			continue
		}
		fix := Fix{Title: p.Title, Outcomes: slices.Clone(current), minor: len(worst) > 1 && !addresses(&p, worst[0])}
		endsExpiry := p.ID == answer.CloseOnExit || p.ID == answer.LeaveOnClose
		fix.certain = (onlyWaitsUndecided || exited && endsExpiry) && addresses(&p, worst[0])
		if hangs && !fix.certain { // the kill only ends the hang
			fix.minor = !slices.Contains(p.Faults, answer.SlowBatch)
		}
		for i, s := range subjects {
			changes := p.Changes(s.Scenario, s.Group.Name)
			r, err := s.Try(ctx, &p, changes)
			if errors.Is(err, fixtrial.ErrUnusable) || errors.Is(err, runner.ErrSpins) {
				continue
			} else if err != nil {
				return nil, nil, err
			}
			if r.Effect == answer.NoGain { // the trial takes a run for a whole day's faults, but an incident is not that
				before, _ := s.Baseline(ctx) // it has run
				r.Effect, r.Notes = impact.Judge(before, r.Jittered, s.Group.Partitions), nil
			}
			fix.Outcomes[i] = s.outcome(r.Jittered, r.Effect)
			if fix.Outcomes[i].Set = r.Changes; fix.ID == "" {
				fix.describe(s, &r, changes)
			}
			fix.Outcomes[i].stillExpires = len(worst) > 0 && s.stillExpire(worst[0], r.Scenario)
			forWorstOfSeveral := len(worst) > 1 && !fix.minor && r.Fatal == ""
			fix.Outcomes[i].Effect = s.qualify(&fix, current[i], fix.Outcomes[i], forWorstOfSeveral)
		}
		if fix.Effect = fix.overall(); fix.ID != "" {
			fixes = append(fixes, fix)
		}
	}
	stable.Sort(fixes, byBenefit)
	oneGap := len(worst) > 0 && len(worst[0]) == 1 && drafts[0].choices.batch == 0
	if f := drafts[0].fleets[0]; oneGap && f.client.origin != assumed && f.profile().OnJava() { // others need a full stop
		preferCooperative(fixes, current[0])
	}
	return current, fixes, nil
}

// stillExpire reports whether every one of some logged faults is an expiry that the session timeout of a change would not avoid.
func (s subject) stillExpire(faults []incident.Fault, changed *scenario.Scenario) bool {
	added := changed.Fleets[0].Plan.Config.SessionTimeout - s.Scenario.Fleets[0].Plan.Config.SessionTimeout
	return !slices.ContainsFunc(faults, func(f incident.Fault) bool {
		return f.Symptom != incident.SymptomExpired || f.Until == logs.NoTime || f.Until.Sub(f.At) < added
	})
}

// hidesExits reports whether the log does not show when several processes stopped. That holds for the old pods of renamed
// static members, and for members that exit while they wait for a long join phase, because their sessions start at its end.
func (d *draft) hidesExits() bool {
	const longWait = 20 * time.Second
	s, hidden := d.story, 0
	if len(s.ranked) > 0 && s.ranked[0][0].Detail == incident.DetailRenamed {
		return true
	}
	for _, a := range d.acts {
		if a.do != scenario.Kill || a.aims < 0 {
			continue
		}
		if ended := s.before(a.aims, logs.Completing); ended >= 0 && a.at < s.at(ended) {
			if began := s.before(ended, logs.Preparing); began >= 0 && a.at-s.at(began) >= longWait {
				hidden += max(1, len(a.group))
			}
		}
	}
	return hidden > 1
}

// qualify returns the effect of a fix in view of what the scenario only assumes, which the judge does not know.
func (s subject) qualify(fix *Fix, current, fixed Outcome, forWorstOfSeveral bool) Effect {
	id := answer.FixID(fix.ID)
	// A longer session also prolongs the log's other faults. That is its price for avoiding the incident's evictions.
	spares := current.HealthyEvictions > 0 && 2*fixed.HealthyEvictions <= current.HealthyEvictions
	if fixed.Effect == Harmful && id == answer.RaiseSession && forWorstOfSeveral && spares {
		return TradeOff
	}
	// The log has one deployment, but stale instance IDs would wait out the longer session in every one.
	besideStaleIDs := fix.minor && s.draft.story.ranked[0][0].Detail == incident.DetailRenamed
	if fixed.Effect == TradeOff && id == answer.RaiseSession && besideStaleIDs && fixed.Downtime > 2*current.Downtime {
		return Harmful
	}
	// The judge ignores a small share of the downtime, but an assumed timeout may have inflated that.
	adds := (fixed.Downtime - current.Downtime).Seconds() > impact.Downtime(s.Group.Partitions).Noise
	// A timeout that was lengthened to fit the log may be short already.
	undoesGuess := id == answer.LowerSession && s.draft.fleets[0].duration(sessionTimeout) > answer.DefaultSession
	// Without records, the downtime is all that a run shows of the group's progress.
	muchMore := adds && 4*fixed.Downtime > 5*current.Downtime && s.draft.choices.batch == 0
	// A group in a loop has little downtime, and smaller batches add no wait of their own.
	endsLoop := id == answer.FewerRecords && current.Stalled && !fixed.Stalled
	serviceOutage := func(a act) bool { return answer.IsServiceOutage(a.cause, a.lasts) }
	waitsOut := (id == answer.RaisePoll || id == answer.RaiseSession) && s.draft.has(serviceOutage)
	switch {
	case fixed.Effect != Helps, endsLoop:
	case fix.Guess != "" && (adds || undoesGuess), muchMore, waitsOut:
		return TradeOff
	case id == answer.Cooperative && s.draft.hidesLongBatches():
		return Depends
	}
	return fixed.Effect
}

// preferCooperative puts cooperative rebalancing before shorter batches if it removes a third of the downtime. A single gap
// between polls may be a blocked call, which shorter batches do not end. A smaller gain can come from other faults alone.
func preferCooperative(fixes []Fix, current Outcome) {
	helps := func(i int, id answer.FixID) bool { return fixes[i].ID == string(id) && fixes[i].Effect == Helps }
	if len(fixes) < 2 || !helps(0, answer.ShortenBatches) || !helps(1, answer.Cooperative) {
		return
	}
	if 3*fixes[1].Outcomes[0].Downtime <= 2*current.Downtime {
		fixes[0], fixes[1] = fixes[1], fixes[0]
	}
}

// misplaced reports whether a fix is for another fault than that of an outcome, so that it gains only by a side effect.
func (f *Fix) misplaced(o Outcome) bool {
	if f.certain {
		return false
	}
	switch answer.FixID(f.ID) {
	case answer.Static, answer.LeaveOnClose: // they act only on a process that exits
		return transient(o.Fault)
	case answer.CloseOnExit: // a process that crashes has no chance to close
		return transient(o.Fault) || o.Fault == incident.FaultCrash
	case answer.LowerSession: // it evicts such a process sooner
		return transient(o.Fault) && o.Effect == TradeOff
	case answer.RaiseSession: // it only delays the removal of a process that is gone
		return o.Fault == incident.FaultCrash || o.stillExpires
	}
	return false
}

// delaysFailover reports whether a longer session keeps the partitions of processes that exited idle for far longer, or gains
// nothing for them. Any eviction that it avoids then belongs to another fault.
func (r *Reproduction) delaysFailover(f *Fix, current, fixed Outcome) bool {
	exitsComeFirst := len(r.Causes) > 0 && len(r.Causes[0].Faults) == 1 && !transient(r.Causes[0].Faults[0])
	exits := exitsComeFirst || current.Fault == incident.FaultRestart
	futile := current.HealthyEvictions == 0 && 10*fixed.Downtime > 9*current.Downtime && 2*fixed.Rebalances > current.Rebalances
	return f.ID == string(answer.RaiseSession) && exits && (2*fixed.Downtime > 3*current.Downtime || futile)
}

// overall returns the effect over all hypotheses.
func (f *Fix) overall() Effect {
	var seen []Effect
	for _, o := range f.Outcomes {
		if o.Effect == Helps && len(f.Outcomes) > 1 && f.misplaced(o) {
			o.Effect = Depends
		}
		seen = union(seen, o.Effect)
	}
	switch useful := slices.Contains(seen, Helps) || slices.Contains(seen, TradeOff); {
	case len(seen) == 1:
		return seen[0]
	case slices.Contains(seen, Depends):
		return Depends
	case !useful:
		return Harmful
	case !slices.Contains(seen, Harmful) && !slices.Contains(seen, NoEffect):
		return TradeOff
	}
	return Depends
}

// tier is the lower, the more a fix can be relied on to end the incident.
func (f *Fix) tier() int {
	switch {
	case f.Effect == NoEffect || f.Effect == Harmful:
		return 3
	case f.ID == string(answer.LowerSession) && f.Guess != "": // the timeout may be short already
		return 2
	case f.minor:
		return 1
	}
	return 0
}

// byBenefit orders fixes by tier, effect, healthy evictions and downtime. Of two that are within about 20 %, the one
// that changes fewer settings comes first.
func byBenefit(a, b Fix) int {
	order := []Effect{Helps, TradeOff, Depends, NoEffect, Harmful}
	var evictions float64
	var downtime, total time.Duration
	for i := range a.Outcomes {
		if !a.Outcomes[i].lesserEvictions {
			evictions += a.Outcomes[i].HealthyEvictions - b.Outcomes[i].HealthyEvictions
		}
		total += a.Outcomes[i].Downtime + b.Outcomes[i].Downtime
		downtime += a.Outcomes[i].Downtime - b.Outcomes[i].Downtime
	}
	return cmp.Or(a.tier()-b.tier(), slices.Index(order, a.Effect)-slices.Index(order, b.Effect),
		sign(evictions, 0.01), sign(downtime, total/10), len(a.Config)-len(b.Config))
}

// sign returns the sign of a difference, or 0 if it is within a tolerance.
func sign[N float64 | time.Duration](difference, tolerance N) int {
	if max(difference, -difference) <= tolerance {
		return 0
	}
	return cmp.Compare(difference, 0)
}

// BestFix returns the index of the best fix under one hypothesis, by its index in Current, or -1 if none helps.
func (r *Reproduction) BestFix(hypothesis int) int {
	best, found := Fix{}, -1
	var current Outcome
	if hypothesis < len(r.Current) { // no fix was tested otherwise
		current = r.Current[hypothesis]
	}
	evictions := current.HealthyEvictions
	for i, f := range r.Fixes {
		f.Effect, f.Outcomes = f.Outcomes[hypothesis].Effect, f.Outcomes[hypothesis:hypothesis+1]
		// A fix that leaves nearly every eviction only softens the incident.
		f.minor = f.minor || evictions >= 1 && !current.lesserEvictions && f.Outcomes[0].HealthyEvictions >= 0.9*evictions
		applies := !f.misplaced(f.Outcomes[0]) && !r.delaysFailover(&f, current, f.Outcomes[0])
		if (f.Effect == Helps || f.Effect == TradeOff) && applies && (found < 0 || byBenefit(f, best) < 0) {
			best, found = f, i
		}
	}
	return found
}
