// Package reproduce builds a scenario from the logs of an incident, and tests fixes on it.
//
// Package incident lists the faults that can explain the logs. Each candidate is a hypothesis and gets a draft: the members,
// settings within the bounds that the log sets, and one event for each fault. The draft runs, its broker log is compared with
// the real one, and its events are shifted to match. Series of events are then merged. Last, every candidate fix runs under
// every hypothesis that fits.
//
// The same logs always give the same scenario.
//
//	log, err := reproduce.Read(ctx, reader)
//	result, err := reproduce.From(ctx, log, reproduce.Options{})
package reproduce

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/clientconfig"
	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	meter "simulate/internal/progress"
	"simulate/internal/remedy"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// DefaultBudget is how many runs a search may make.
const DefaultBudget = 600

// Options say what is known besides the logs.
type Options struct {
	Group  string // "": the one with the worst incident
	Client string // a profile, of all members; "": as the log tells
	Set    []Set
	Budget int    // 0: DefaultBudget
	File   string // where the text goes, for the report

	Assume  incident.FaultKind     // the fault to take where the logs leave several; "": try each
	Configs []*clientconfig.Config // of the consumers; later ones override earlier ones, and Set overrides all

	Incident   int  // its number in the report of analyze, or WholeLog; 0: the worst
	ExpectGoal bool // expect Reproduction.Goal, if there is one, instead of the incident

	// Reread opens the logs again. Without it, an incident must lie within the first 2,000 events of its group.
	Reread func() (incident.Source, error)

	skipFixes bool // for measurements that need only the scenario
}

// Set is a setting of consumers or of the brokers that is known.
type Set struct{ Key, Value string }

// Result is a scenario and how well it repeats the log.
type Result struct {
	Text   []byte
	Report Reproduction
	Logged *incident.Group // the history that the scenario repeats
	Origin logs.Instant    // the time in the logs at which the run begins; logs.NoTime without timestamps
}

// From makes a scenario of what a log says of a group. When ctx ends it, the result is the best so far, labelled as such, or the
// error that of ctx. Other errors say what the log lacks, or which option is wrong.
func From(ctx context.Context, log *Log, o Options) (*Result, error) {
	x, err := log.choose(ctx, &o)
	if err != nil {
		return nil, err
	}
	g := x.group
	c, err := o.choices()
	if err != nil {
		return nil, err
	}
	// Only the whole log shows a schedule.
	isJob := x.incident.Title == diagnosis.ScheduledExit && o.Assume == "" && slices.ContainsFunc(g.Faults, func(f incident.Fault) bool {
		return slices.Contains(f.Kinds, incident.FaultRestart) || slices.Contains(f.Also, incident.FaultRestart)
	})
	if isJob {
		o.Assume = incident.FaultRestart
	}
	c.severalLate = diagnosis.SeveralRejoinLate(g)
	faults := candidateFaults(g, &o, &c)
	if _, restarts := diagnosis.BeyondDeployment(x.incident); restarts && o.Assume == "" {
		faults = slices.DeleteFunc(faults, func(f incident.Fault) bool { return isBriefWait(f) && len(f.Kinds) > 1 })
	}
	faults = x.withRepeats(faults, &c)
	c.busyLoop = slices.ContainsFunc(faults, func(f incident.Fault) bool { return diagnosis.BusyInLoop(g, &f) != "" })
	sizeChange := Cause{Faults: []incident.FaultKind{}, Count: 1}
	sizeChange.Evidence, sizeChange.Detail = diagnosis.SizeChange(g)
	if sizeChange.Detail == incident.DetailAutoscaled {
		preferShutdowns(faults)
	}
	// No leave from a consumer group has a reason. A change of size explains the leaves, as does the rollout that ends a hang.
	// If a slow member waited for the rebalance timeout instead of leaving, the others did not leave for a poll timeout either.
	blockedRebalance := slices.ContainsFunc(faults, func(f incident.Fault) bool {
		return f.Detail == faultdetail.Hung || f.Symptom == incident.SymptomNotRejoined && f.Detail == incident.NoDetail
	})
	profile, named := consumers.FindProfile(o.Client)
	staysWhenStalled := named && !profile.Has(maxPollInterval)
	minorLeaves := g.UsedConsumerProtocol() || sizeChange.Evidence != "" || blockedRebalance || staysWhenStalled
	all, err := hypotheses(x.ranked(faults, o.Assume), o.Assume, minorLeaves)
	if err != nil {
		return nil, err
	}
	var searches []*search
	budget := cmp.Or(o.Budget, DefaultBudget)
	meter.From(ctx).BeginAtMost("reproducing", budget)
	oneHang, pollInterval := hasOneHang(g, faults), c.knownPollInterval(faults)
	for i := range all {
		left := len(all) - i
		all[i].oneHang, all[i].pollInterval = oneHang, pollInterval
		c.hypothesis = all[i]
		c.clientGiven = c.client != "" || c.configured.key != ""
		s := &search{ctx: ctx, story: x.story(faults, &c), budget: (budget + left - 1) / left, tried: map[string]bool{}}
		if err := c.checkProtocol(s.story); err != nil {
			return nil, err
		}
		s.run(c)
		searches, budget = append(searches, s), budget-s.runs
	}
	chosen := choose(searches)
	// Poll timeouts can imitate an autoscaler's stops more closely, but the scenario would have evictions that no line shows.
	if sizeChange.Detail == incident.DetailAutoscaled && chosen.takesLeavesForTimeouts() && searches[0].fitsAsShutdowns() {
		chosen = searches[0]
	}
	switch {
	case chosen.best == nil && ctx.Err() != nil:
		return nil, ctx.Err()
	case chosen.best == nil:
		return nil, chosen.refused(g.Name)
	}
	if err := chosen.best.draft.unused(); err != nil {
		return nil, err
	}
	r := chosen.report(x, o, sizeChange)
	drafts := r.weigh(all, searches, chosen)
	blocked := r.noteBlocker(x, chosen.story.ranked)
	r.Selection = x.Selection
	if worst := chosen.story.ranked; len(worst) > 0 && worst[0][0].Symptom <= incident.SymptomRemoved && x.idleFrom() != logs.NoTime {
		r.Deserted = !slices.ContainsFunc(worst[0], func(f incident.Fault) bool { return f.Until != logs.NoTime && f.Until < x.idleFrom() })
	}
	if isJob {
		restart := []incident.FaultKind{incident.FaultRestart}
		r.Causes = []Cause{{Faults: restart, Count: x.incident.Count, Evidence: x.incident.Findings[0].Cause, Detail: faultdetail.Scheduled}}
		r.Assumed, r.Deserted, blocked = "", false, true
	}
	if r.Verdict != NotReproduced && !r.Deserted && !blocked && !r.guessesHarm(g, o.Assume) && !o.skipFixes {
		if r.Current, r.Fixes, err = tryFixes(ctx, drafts, r.Routine); err != nil && ctx.Err() == nil {
			return nil, err
		}
		// An autoscaler implies a load, which these runs lack. With long batches, cooperative rebalancing can do harm.
		likelySlow := slices.ContainsFunc(faults, func(f incident.Fault) bool { return f.Kinds[0] == incident.FaultSlow }) && o.Assume == ""
		if sizeChange.Detail == incident.DetailAutoscaled && r.Batch == 0 && (likelySlow || slices.ContainsFunc(drafts, (*draft).assumesSlow)) {
			r.Fixes = slices.DeleteFunc(r.Fixes, func(f Fix) bool { return f.ID == string(answer.Cooperative) })
		}
		// The process hung or was killed, so the fixes for a routine restart miss the cause.
		if worst := chosen.story.ranked; len(worst) > 0 && diagnosis.ClosesConsumers(g, &worst[0][0]) {
			r.Fixes = slices.DeleteFunc(r.Fixes, func(f Fix) bool { return f.ID == string(answer.CloseOnExit) || f.ID == string(answer.Static) })
		}
	}
	d := chosen.best.draft
	if o.ExpectGoal { // a longer timeout must not pass because the run ends first
		d.duration = d.longer() - d.warmUp
	} else {
		chosen.best.extend(ctx)
	}
	if r.Goal = d.goal(ctx, &r); r.Goal != nil {
		r.Goal.Written = o.ExpectGoal
	}
	r.Ended = chosen.ended()
	result := &Result{Report: r, Logged: g, Origin: d.story.start}
	if result.Origin != logs.NoTime {
		result.Origin = result.Origin.Add(-d.warmUp)
	}
	result.Text, err = d.finished(&r)
	return result, err
}

// guessesHarm reports whether a filtered log shows no fault, or shutdowns as the likeliest one. The waits and the
// replacements that it omits decide the downtime, so the gain of any fix would be a guess.
func (r *Reproduction) guessesHarm(g *incident.Group, assume incident.FaultKind) bool {
	if len(r.Causes) == 0 || assume != "" {
		return false
	}
	first := r.Causes[0]
	return len(g.Faults) == 0 && first.Detail == faultdetail.Filtered || isShutdown(first) && diagnosis.HidesChanges(g)
}

// choose returns the likeliest hypothesis among those with the best verdict.
func choose(searches []*search) *search {
	rank := func(s *search) int {
		if s.best == nil {
			return math.MaxInt
		}
		return slices.Index([]Verdict{Reproduced, Approximated, PartlyReproduced, NotReproduced}, s.best.verdict()) + s.best.wrongRemovals()
	}
	return slices.MinFunc(searches, func(a, b *search) int { return cmp.Compare(rank(a), rank(b)) })
}

// takesLeavesForTimeouts reports whether the best run explains the worst fault, leaves without a reason, by slow processing.
func (s *search) takesLeavesForTimeouts() bool {
	worst := s.story.ranked
	return s.best != nil && s.best.draft.choices.kind == incident.FaultSlow && len(worst) > 0 && worst[0][0].Symptom == incident.SymptomLeft
}

func (s *search) fitsAsShutdowns() bool {
	return s.best != nil && s.best.draft.choices.kind == incident.FaultDeployment && s.best.verdict() != NotReproduced
}

// weigh lists the hypotheses, and returns the drafts of those that survive. The chosen one comes first in both.
func (r *Reproduction) weigh(all []hypothesis, searches []*search, chosen *search) []*draft {
	drafts := []*draft{chosen.best.draft}
	for i, s := range searches {
		r.Runs += s.runs
		h := Hypothesis{Fault: all[i].kind, Faults: all[i].kinds(s.story.ranked), Fits: s.best.survives(chosen.best)}
		if h.Fits {
			h.Assumes = s.best.draft.settingsUnlike(chosen.best.draft)
		}
		switch {
		case h.Fault == "":
		case s == chosen:
			r.Hypotheses = slices.Insert(r.Hypotheses, 0, h)
		default:
			if r.Hypotheses = append(r.Hypotheses, h); h.Fits {
				drafts = append(drafts, s.best.draft)
			}
		}
	}
	return drafts
}

// settingsUnlike returns the consumer settings of a draft that another draft does not have.
func (d *draft) settingsUnlike(other *draft) []string {
	list := func(d *draft) (all []string) {
		for _, f := range d.fleets {
			for _, s := range slices.Concat([]setting{f.client}, f.settings) {
				all = union(all, s.key+"="+strings.Trim(s.value, `["]`))
			}
		}
		return all
	}
	theirs := list(other)
	return slices.DeleteFunc(list(d), func(s string) bool { return slices.Contains(theirs, s) })
}

// noteBlocker lowers the verdict if the logs show a problem that the scenario lacks. It reports whether that problem
// explains the incident, so that no change to the consumers is worth testing.
func (r *Reproduction) noteBlocker(x *selected, ranked [][]incident.Fault) bool {
	g := x.group
	f := diagnosis.Blocker(g)
	if f == nil {
		return false
	}
	delaysTasks := f.Fixes[len(f.Fixes)-1].ID == answer.LowerTasksDelay
	ofWorkers := slices.ContainsFunc(r.Settings, func(s Inferred) bool { return s.Key == "client" && s.Value == "connect" })
	simulated := f.Verdict == finding.Unreachable || f.Verdict == finding.Fenced || delaysTasks && ofWorkers ||
		f.Verdict == finding.BrokerError && g.ByReason[trace.AppendFailed] > 0
	lostToBrokers := len(ranked) > 0 && f.Verdict == finding.BrokerError && diagnosis.LostInTurn(g, &ranked[0][0])
	waitsForWrites := lostToBrokers || len(ranked) > 0 && ranked[0][0].Detail == incident.DetailWrites
	explains := simulated || f.Fatal || waitsForWrites || delaysTasks // of a fatal error, the scenario has only the exits
	ofOtherIncident := x.Incident > 1 && !slices.ContainsFunc(x.incident.Findings, func(own finding.Finding) bool {
		return own.Verdict == f.Verdict
	})
	if ofOtherIncident && (!explains || f.Verdict == finding.BrokerError && !waitsForWrites) {
		return false
	}
	r.Blocker = &Blocker{Summary: f.Summary, Cause: f.Cause, Fix: f.Fixes[0].Change + ".", Simulated: simulated}
	if delaysTasks && f.Name == incident.SessionTimeouts.String() {
		r.Blocker.Fix += " If it was a pause or network loss, a longer session.timeout.ms avoids the eviction."
	}
	if delaysTasks && !ofWorkers {
		r.Blocker.Fix += " To simulate the workers, use --client connect."
	} else if simulated && !delaysTasks {
		r.Blocker.Fix += " No consumer timeout prevents this fault."
	}
	switch {
	case r.Blocker.Simulated:
	case !f.Fatal && !slices.ContainsFunc(g.Faults, func(f incident.Fault) bool {
		return f.Symptom < incident.SymptomLeft && f.Detail != incident.DetailCommit
	}):
		r.Verdict = NotReproduced
	case r.Verdict != NotReproduced:
		r.Verdict = PartlyReproduced
	}
	return explains
}

// extend lets the scenario run past the log, so that longer timeouts expire within it. If that adds rebalances which
// the log cannot confirm, the scenario ends with the log.
func (t *trial) extend(ctx context.Context) {
	d := t.draft
	end := t.until(d.story.length) + Within
	d.duration = d.longer() - d.warmUp
	if d.story.sketch {
		return
	}
	longer, err := d.try(ctx, math.MaxInt)
	if err != nil || slices.ContainsFunc(longer.simulated, func(m moment) bool { return m.at > end && m.kind == logs.Preparing }) {
		d.duration = end
	}
}

// stampForm is how instants of the log are shown; its zone is not known.
const stampForm = "2006-01-02 15:04:05.000"

func stamp(t logs.Instant) string {
	if t == logs.NoTime {
		return "unknown"
	}
	return time.Unix(0, int64(t)).UTC().Format(stampForm)
}

// report says how well the best run repeats the log.
func (s *search) report(x *selected, o Options, sizeChange Cause) Reproduction {
	g, t := x.group, s.best
	r := Reproduction{
		Group: g.Name, From: stamp(s.story.start), To: stamp(s.story.start.Add(s.story.length)), ClientView: g.ClientView,
		Scenario: o.File, Within: Within, Verdict: t.verdict(), Assumed: o.Assume, ClientModel: t.clientModel, Protocol: s.story.protocol(), EpochsOnly: s.story.epochsOnly(),
		Routine: s.story.routine && o.Assume == "", Batch: t.draft.choices.batch,
		Rebalances: t.rebalances, Stays: t.stays, Furthest: t.furthest, Remaining: t.remaining(), Doubts: t.draft.doubts(),
	}
	if diagnosis.HidesChanges(g) {
		r.Doubts = append(r.Doubts, faultdetail.OmittedLines)
	}
	r.Causes = s.causes(x, o, sizeChange)
	if len(r.Causes) > 0 && r.Causes[0].Detail == faultdetail.Unfinished && r.Verdict != NotReproduced {
		r.Verdict = PartlyReproduced // the run lacks the wait
	}
	for _, f := range t.draft.fleets {
		r.Members += len(f.members)
		for _, v := range t.draft.reported(f) {
			r.Settings = append(r.Settings, Inferred{Fleet: f.name, Key: v.key, Value: v.value, Origin: string(v.origin), Why: v.why})
		}
		if callback := t.draft.revokeCallback(f); callback >= incident.LateJoin {
			r.Settings = append(r.Settings, Inferred{
				Fleet: f.name, Key: "on-revoke", Value: callback.Round(time.Second).String(), Origin: string(assumed), Why: whyRevokeCallback,
			})
		}
	}
	for _, v := range t.draft.broker {
		r.Settings = append(r.Settings, Inferred{Key: v.key, Value: v.value, Origin: string(v.origin), Why: v.why})
	}
	if partitions, guessed := t.draft.partitionCount(); guessed {
		count := strconv.Itoa(t.draft.topics * partitions)
		r.Settings = append(r.Settings, Inferred{Key: "partitions", Value: count, Origin: string(assumed), Why: "downtime grows with it"})
	}
	if (s.story.lacksSize() || s.story.sketch && !s.story.sized) && t.draft.choices.givenMembers == 0 {
		r.Settings = append(r.Settings, Inferred{
			Key: "count", Value: strconv.Itoa(s.story.initialSize()), Origin: string(assumed), Why: "the log does not show members that stayed",
		})
	}
	if slices.ContainsFunc(s.story.lives, t.draft.guessesRestart) {
		r.Settings = append(r.Settings, Inferred{
			Key: "down", Value: assumedRestart.String(), Origin: string(assumed), Why: "the log does not show when a static member stopped",
		})
	}
	if stall := t.draft.openStall(); stall > 0 {
		r.Settings = append(r.Settings, Inferred{
			Key: "for", Value: remedy.Span(stall.Round(time.Second)), Origin: string(assumed),
			Why: "the log ends before the member polls again",
		})
	}
	return r
}

// openStall returns how long the worst fault lasts in a draft, if it is one poll timeout whose member does not return.
func (d *draft) openStall() time.Duration {
	worst := d.story.ranked
	if d.story.sketch || len(worst) == 0 || len(worst[0]) > 1 || worst[0][0].Symptom != incident.SymptomPollTimeout {
		return 0
	}
	i := slices.IndexFunc(d.acts, func(a act) bool { return a.do == scenario.Stall && a.guessed })
	if i < 0 || worst[0][0].Successor != "" {
		return 0
	}
	return d.acts[i].lasts
}

func (s *search) ended() SearchEnd {
	switch {
	case s.ctx.Err() != nil:
		return SearchInterrupted
	case s.fits():
		return SearchRight
	case s.budget <= 0:
		return SearchSpent
	}
	return SearchSettled
}
