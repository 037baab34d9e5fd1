package tuning

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// Outcome is the conclusion of a search.
type Outcome string

// The outcomes.
const (
	Recommended  Outcome = "recommended"  // a change passed validation
	KeepCurrent  Outcome = "keep-current" // the current settings passed validation, and no change is worth making
	Inconclusive Outcome = "inconclusive" // the runs support neither of these
	Infeasible   Outcome = "infeasible"   // every configuration fails a constraint
)

// Margin says how much worse faults may get under the chosen settings.
type Margin struct {
	Pause, Batch, Restart Tolerance
	Stall                 Tolerance // one long batch among regular ones; zero if Batch covers it

	Stressed, StressedPresent *TuneCell // the chosen and the current settings with faults 1.5 times as long
	Edges                     []Edge

	GracefulOnly bool // Restart does not cover a crash, because the consumer protocol keeps the instance ID reserved
	FatalErrors  bool // consumers already fail with the scenario's own faults
	Evicts       bool // healthy members are evicted with the scenario's own faults, and no constraint allows that
}

// Tolerance compares the longest fault that a member survives with the longest one in the scenario.
type Tolerance struct {
	Limit    time.Duration // 0 for the restart of a dynamic member, which always rebalances
	Scenario time.Duration // the 99th percentile of random lengths; 0 if the scenario has no such fault
}

// Edge is a recommended value at one end of its searched range.
type Edge struct {
	Key     string `json:"key"`
	Highest bool   `json:"highest"`
}

// Snippet is configuration to paste.
type Snippet struct {
	Where string   `json:"where"`
	Lines []string `json:"lines"`
}

// describeScope warns that the verdict says nothing about the scenario's other groups.
func (s *Search) describeScope() {
	others := slices.DeleteFunc(slices.Clone(s.groups), func(g string) bool { return g == s.group() })
	if s.automatic && len(others) > 0 {
		text := fmt.Sprintf("Only group %s was tuned; for another, add --minimise 'downtime(%s)'.", s.group(), others[0])
		s.report.Production.Group = s.group()
		// The first screen has room for two warnings, and the first may decide whether to apply the result.
		s.report.Warnings = slices.Insert(s.report.Warnings, min(1, len(s.report.Warnings)), text)
	}
}

// describeAdvice adds what an operator needs to apply the result, and every reason to doubt it.
func (s *Search) describeAdvice(best *candidate) {
	r, now, then := &s.report, s.Study.Base.Scenario, best.cell.Loaded.Scenario
	for _, f := range s.fleets(then) {
		r.Load = max(r.Load, remedy.FinalLoad(then, f))
		if doubt := remedy.HiddenOverload(then, f); doubt != "" {
			r.Warnings = appendNew(r.Warnings, doubt)
		}
		if c := &f.Plan.Config; s.automatic && c.ConsumerProtocol && strings.Contains(then.Broker.Consumer.Assignors, "uniform") &&
			strings.HasPrefix(cmp.Or(c.RemoteAssignor, then.Broker.Consumer.Assignors), "range") {
			r.Untested = appendNew(r.Untested, "the range assignor was kept, because co-partitioned topics need it. "+
				"If you have none, use simulate sweep SCENARIO --param group.remote.assignor=range,uniform")
		}
		losesState := s.blames(answer.Deployment) && then.IsDeployment(f) && safety.HasDeployment(then, s.group()) &&
			f.Plan.Config.Streams.RestoreTime > 0 // a rollout discards that of the standbys too
		if key, values := remedy.FrameworkParam(f); key != "" && s.automatic && !s.searches(key) && !losesState {
			r.Warnings = appendNew(r.Warnings, notSearched(key, values))
		}
	}
	r.ClientModel = then.ClientEvidence()
	s.describeUndecided(best)
	if mixesProtocols(now, s.group()) {
		r.Untested = append(r.Untested, "this group uses both protocols; settings and margins are for the one that each fleet starts with")
	}
	if !r.Met {
		return
	}
	r.Changes, r.Margin = s.settings(best), s.margin(best)
	s.describeConfig(now, then)
	if s.planned {
		s.warnOfKeptValues(best)
		s.warnOfLocalState()
		s.noteAlternative()
	}
	if len(r.Rollout) > 0 && r.Production.IsMinor() {
		r.Rollout = slices.Insert(r.Rollout, 0, "The gain is small, so this can wait for the next deployment.")
	}
	if fatal := average(best.fresh().sample(s.column(fatalErrors))); fatal > 0 {
		r.Margin.FatalErrors = true
		r.Warnings = append(r.Warnings, fmt.Sprintf(`Consumers have fatal errors with these settings (%.2f per run). "simulate run" shows the cause.`, fatal))
	}
	limited := slices.ContainsFunc(s.Goal.SubjectTo, func(e scenario.Expectation) bool { return strings.HasSuffix(e.Query.Name, "evictions") })
	switch evictions := r.Best.HealthyEvictions.Mean; {
	case !limited && increased(best.fresh(), s.present.fresh(), s.column(healthyEvictions)):
		r.Warnings = append(r.Warnings, "These settings evict more healthy members than the current ones.")
	case s.planned:
		r.Margin.Evicts = evictions >= 0.5 && r.Production.Doubt == nil
	case evictions >= 0.5 && s.guard.session:
		r.Margin.Evicts = true
		r.Warnings = append(r.Warnings, fmt.Sprintf("Healthy members are still evicted (%.1f per run). To rule that out, add "+
			"--subject-to 'max(healthy_evictions(%s)) == 0'.", evictions, s.group()))
	}
	for _, fault := range r.Production.Chosen.FailsFloor {
		if !slices.Contains(r.Production.Current.FailsFloor, fault) {
			r.Warnings = append(r.Warnings, "These settings evict healthy members in "+fault+". The current settings do not.")
		}
	}
	const noticeable = 10 * time.Second
	was, will := r.Production.Current.Deployment, r.Production.Chosen.Deployment
	if will-was >= noticeable && !r.Production.Current.Unformed && !safety.HasDeployment(now, s.group()) {
		r.Warnings = append(r.Warnings, fmt.Sprintf("A deployment then stops partitions for %s instead of %s, and the scenario has none. "+
			"Add yours and tune again.", metrics.Brief(will.Round(time.Second)), metrics.Brief(was.Round(time.Second))))
	}
	if s.planned && r.Production.Applies(answer.LowerSession) && s.exposure(now).Pause == 0 {
		r.Warnings = append(r.Warnings, "Keep the longer session timeout if your pauses can exceed "+
			metrics.Brief(r.Production.Chosen.Pause)+". The scenario has no pause that it could outlast.")
	}
	if s.planned && r.Production.Applies(answer.FewerRecords) {
		if batch := remedy.FullBatch(then, s.slowestFleet(then)); batch > then.StuckAfter {
			r.Warnings = append(r.Warnings, "A rebalance still waits for each full batch, which takes "+
				metrics.Brief(batch.Round(time.Second))+". Faster processing shortens that wait.")
		}
	}
	if r.Production.Relaxed {
		r.Warnings = append(r.Warnings, "With the longer liveness probe, a hung pod restarts later.")
	}
	if r.Production.Applies(answer.RaiseRetries) {
		r.Warnings = slices.Insert(r.Warnings, 0, answer.IdleRetries+".")
	}
	if s.planned && s.knobs.retries < 0 && r.Margin.Evicts && remedy.MoreRetries(s.blamedFleet(now)) != "" && s.blames(answer.Coordinator) {
		r.Warnings = append(r.Warnings, "retry.retries was not raised, because kafkajs would keep retrying the broker that stays down. "+
			"If crashed brokers return within a minute, tune with that outage.")
	}
	const longestRestart = 10 * time.Minute
	if lost := r.Production.Chosen.Lost; s.planned && r.Production.Chosen.Static && lost > longestRestart {
		r.Warnings = append(r.Warnings, "A static member that does not return, as after a lost node, stops its partitions for "+
			metrics.Brief(lost)+". Shorten the session timeout, unless moving them takes longer.")
	}
	crashesStayLong := r.Production.Chosen.Crash > answer.DefaultSession // a static member's restart can end the outage sooner
	if len(r.Changes) > 0 && r.Production.HasUntestedLongSession() && crashesStayLong {
		r.Warnings = slices.Insert(r.Warnings, 0, "A shorter session timeout would shorten each crash, and may gain more. "+
			"Measure your longest pause, add it to the scenario, and tune again.")
	}
	for _, f := range s.fleets(now) {
		if s.planned && r.Production.Overridden == "" {
			s.warnOfOverride(now, f)
		}
	}
	if n := r.Production.Redelivered; n > 0 {
		r.Warnings = slices.Insert(r.Warnings, 0,
			fmt.Sprintf("With this change, about %d more records are redelivered, so processing must be idempotent.", n))
	}
	changesAssignor := slices.ContainsFunc(r.Changes, func(c scenario.Change) bool { return strings.HasSuffix(c.Key, remedy.AssignorKey) })
	if s.blames(answer.SlowCallback) && changesAssignor && remedy.PicksSlowRevoker(now) {
		r.Production.ByChance = true
		r.Warnings = slices.Insert(r.Warnings, 0, "A cooperative member runs its revoke callback only if it gives up a partition. "+
			"The gain may not hold for another member with that callback.")
	}
	stalls := s.blames(answer.Stall) && !s.causeIsOutage(now) // only a production search has a cause
	if s.planned && s.hangsWithoutBatchTime() {
		r.Production.Hangs = s.blames(answer.Stall)
		r.Warnings = append(r.Warnings, "A shorter poll interval would end each hang sooner. To test one, give the fleet's "+
			"processing or per-record time.")
	} else if stalls && s.exposure(now).Poll.Failure && !r.Production.Applies(answer.RaisePoll) {
		r.Production.Hangs = s.cause.Blame.HealthyEvictions == 0
		if s.blamedFleet(now).Plan.Config.MaxPollInterval > 0 {
			r.Warnings = append(r.Warnings, untestedPoll)
		}
	}
	scriptsStall := slices.ContainsFunc(remedy.Events(now, s.group()), func(e scenario.Event) bool { return e.Do == scenario.Stall })
	if s.cause != nil && scriptsStall && r.Production.Applies(answer.RaisePoll) {
		r.Warnings = slices.Insert(r.Warnings, 0, remedy.StallWarning(s.cause.Advises(answer.RepairService))) // it decides whether to apply the result
	}
	if objection := safety.Objection(now, then); objection != "" {
		r.Warnings = append(r.Warnings, "Unsafe: "+objection+".")
	}
	evictsWhenStressed := s.guard.session && increased(best.stressed(), s.present.stressed(), s.column(healthyEvictions))
	if !s.planned && (!s.race.holds(best.stressed()) || evictsWhenStressed) {
		r.Warnings = append(r.Warnings, "No margin: if faults last 1.5 times as long, a constraint fails or healthy members are evicted.")
	}
	exposure := s.exposure(then)
	for _, f := range s.fleets(then) {
		if warning := remedy.JoinWarning(f, &exposure); warning != "" {
			r.Warnings = appendNew(r.Warnings, warning)
		}
		if s.outlastsSilentStall(now, f) {
			r.Warnings = appendNew(r.Warnings, "A stall counts as time without heartbeat(). If the handler awaits it after each "+
				"message, only the longest message counts, and the session timeout may need no change.")
		}
		// The runs show this only if a rebalance happens to overlap the fault.
		if x := s.expose(then, f, remedy.Usual); x.Poll.Value < x.Session.Value && x.Poll.Tolerates < answer.WithMargin(x.Poll.Longest()) {
			r.Warnings = appendNew(r.Warnings, fmt.Sprintf("Raise %s to %s, the session timeout. During a rebalance, a shorter value evicts a slow member first.",
				remedy.Profile(f).OwnName(x.Poll.Key), metrics.Duration(x.Session.Value)))
		}
	}
	for _, f := range s.findings(then) {
		text, at := safety.Warning(then, f), len(r.Warnings)
		if isAboutGrace(f) {
			if text += " Check terminationGracePeriodSeconds, whose default is 30s."; r.Production.Applies(answer.Dynamic) {
				at = 0 // the change brings this risk
			}
		}
		r.Warnings = slices.Insert(r.Warnings, at, text)
	}
	// With several fleets, a limit and a fault may belong to different ones.
	exceeded := slices.ContainsFunc([]Tolerance{r.Margin.Pause, r.Margin.Batch, r.Margin.Stall}, func(t Tolerance) bool { return t.Scenario > t.Limit })
	if exceeded && len(r.Warnings)+len(r.Production.Incurable) == 0 && r.Production.Doubt == nil && !limited && len(s.fleets(then)) == 1 {
		r.Warnings = append(r.Warnings, "A fault in the scenario is longer than these settings are sure to survive, so it can evict a healthy member.")
	}
	if s.planned {
		s.warnOfMoreRebalances()
	}
}

// warnOfMoreRebalances states a cost that the search does not weigh. An operator who watches the rebalance rate would take
// the change for a regression.
func (s *Search) warnOfMoreRebalances() {
	const leastAdded, leastShare = 5, 0.25
	r := &s.report
	if r.Present == nil {
		return
	}
	if before, after := r.Present.Rebalances.Mean, r.Best.Rebalances.Mean; after-before >= max(leastAdded, leastShare*before) {
		r.Warnings = append(r.Warnings, fmt.Sprintf("With this change, rebalances rise from %.0f to %.0f per run.", before, after))
	}
}

// warnOfOverride withdraws the safe ranges if an event replaces the settings of a fleet.
func (s *Search) warnOfOverride(now *scenario.Scenario, f *scenario.Fleet) {
	r := &s.report
	if changed := remedy.Reconfigurations(now, f); changed != nil {
		c := changed[0]
		r.Production.Ranges, r.Production.Overridden = nil, c.Key
		r.Warnings = slices.Insert(r.Warnings, 0, fmt.Sprintf("Event %d changes %s from %s to %s, but tune varies and measures only the "+
			"fleet's own values. Undo that change, or move it to the fleet and tune again.", c.Event+1, c.Key, c.From, c.To))
	} else if event := remedy.Migration(now, f); event >= 0 {
		r.Production.Ranges, r.Production.Overridden = nil, "group.protocol"
		r.Warnings = slices.Insert(r.Warnings, 0, fmt.Sprintf("Event %d moves the group to the consumer protocol, where the brokers set "+
			"the session timeout. To tune that state, set group.protocol in the fleet and remove the event.", event+1))
	}
}

// outlastsSilentStall reports whether a fleet's new session timeout is longer because its stalls send no heartbeats.
func (s *Search) outlastsSilentStall(now *scenario.Scenario, f *scenario.Fleet) bool {
	same := slices.IndexFunc(now.Fleets, func(o scenario.Fleet) bool { return o.Name == f.Name })
	was := &now.Fleets[max(0, same)].Plan.Config
	expires := func(e scenario.Event) bool {
		return e.Do == scenario.Stall && remedy.Affects(&e, f) && e.For.Quantile(remedy.Usual)+was.HeartbeatInterval >= was.SessionTimeout
	}
	return remedy.SilentInStall(f) && f.Plan.Config.SessionTimeout > was.SessionTimeout && slices.ContainsFunc(now.Events, expires)
}

func (s *Search) searches(key string) bool {
	return slices.ContainsFunc(s.Study.Params, func(p Param) bool { return p.Key == key })
}

// describeUndecided names the searched timeouts for which the scenario has only one side of the trade-off.
func (s *Search) describeUndecided(best *candidate) {
	r, now := &s.report, s.Study.Base.Scenario
	paused := slices.ContainsFunc(remedy.Events(now, s.group()), func(e scenario.Event) bool { return e.Do == scenario.Pause })
	for i, p := range s.Study.Params {
		all := remedy.Timer{Paused: paused}
		for _, f := range s.fleets(now) {
			x := s.expose(now, f, remedy.Usual)
			for _, t := range []remedy.Timer{x.Session, x.Poll} {
				if slices.Contains(p.Paths, remedy.Path(f, t.Key)) {
					all.Key, all.Value, all.Transient, all.Failure = t.Key, t.Value, all.Transient || t.Transient, all.Failure || t.Failure
				}
			}
		}
		changed := best.settings[i] != s.present.settings[i]
		cured := s.planned && changed
		if text := all.Undecided(); all.Key != "" && text != "" && !cured {
			if all.Key == remedy.GroupSessionKey && !all.Transient && all.Value <= now.ConsumerBounds.MinSessionTimeout {
				text += " A shorter one also needs a lower group.consumer.min.session.timeout.ms on the brokers."
			}
			if r.Undecided = appendNew(r.Undecided, text); all.IsSession() && r.Production != nil {
				r.Production.UndecidedSession = text
			}
			if r.Met && !s.planned && changed {
				r.Warnings = appendNew(r.Warnings, text)
			}
		}
	}
}

const heartbeatLoad = "the broker load of more frequent heartbeats is not simulated"

func (s *Search) describeConfig(now, then *scenario.Scenario) {
	r := &s.report
	rest, rollout := []scenario.Change(r.Changes), remedy.Rollout{}
	var firsts []int // the index of each fleet's first snippet
	for i := range then.Fleets {
		f := &then.Fleets[i]
		var found []Snippet
		if found, rest = snippets(now, f, rest); len(found) == 0 {
			continue
		}
		r.Config, firsts = append(r.Config, found...), append(firsts, len(r.Config))
		if remedy.IsConnector(now, &now.Fleets[i]) {
			r.Rollout = appendNew(r.Rollout, "If the worker's connector.client.config.override.policy is not All, set consumer.* there instead.")
		}
		rollout.Add(&now.Fleets[i], f)
		if f.Plan.Config.HeartbeatInterval < now.Fleets[i].Plan.Config.HeartbeatInterval {
			r.Untested = appendNew(r.Untested, heartbeatLoad)
		}
	}
	if r.Rollout = append(r.Rollout, rollout.Steps...); rollout.Effort > remedy.Rolling {
		for _, i := range firsts {
			r.Config[i].Where += ", but not in one rolling restart (see Rollout)"
		}
	}
	for _, group := range then.Groups() {
		var lines []string
		if lines, rest = remedy.GroupCommand(then, group, rest); lines != nil {
			r.Config, r.Rollout = append(r.Config, Snippet{"the group's configuration", lines}), appendNew(r.Rollout, remedy.GroupRollout)
		}
		if then.ConsumerConfig(group).HeartbeatInterval < now.ConsumerConfig(group).HeartbeatInterval {
			r.Untested = appendNew(r.Untested, heartbeatLoad)
		}
	}
	if len(rest) > 0 {
		other := Snippet{Where: "scenario keys"}
		for _, c := range rest {
			other.Lines = append(other.Lines, c.Key+"="+c.Value)
		}
		r.Config = append(r.Config, other)
	}
}

// margin reports the least tolerant fleet of the group.
func (s *Search) margin(best *candidate) *Margin {
	m := &Margin{Stressed: s.cell(best.stressed(), best.stressed()), StressedPresent: s.other(s.present.stressed(), best.stressed())}
	then, limits := best.cell.Loaded.Scenario, &s.report.Production.Chosen
	x := s.exposure(then)
	m.Pause, m.Batch, m.Restart = Tolerance{limits.Pause, x.Pause}, Tolerance{min(limits.Batch, 24*time.Hour), x.Batch}, Tolerance{limits.Restart, x.Restart}
	if limits.Batches > 0 {
		if x.Batch > x.Repeated {
			m.Stall = m.Batch
		}
		m.Batch = Tolerance{limits.Batches, x.Repeated}
	}
	m.GracefulOnly = slices.ContainsFunc(s.fleets(then), func(f *scenario.Fleet) bool { return f.Static && f.Plan.Config.ConsumerProtocol })
	for i, p := range s.Study.Params {
		value := best.cell.Point[i]
		if _, ordered := magnitude(value); !ordered || best.settings[i] == s.present.settings[i] || s.planned || len(p.Values) == 1 {
			continue
		}
		if highest := value == slices.MaxFunc(p.Values, compareValues); highest || value == slices.MinFunc(p.Values, compareValues) {
			m.Edges = append(m.Edges, Edge{p.Key, highest})
		}
	}
	return m
}

// magnitude reads a number, or a duration as milliseconds.
func magnitude(value string) (float64, bool) {
	if d, err := scenario.ParseDuration(strings.Trim(value, `"`)); err == nil {
		return number(metrics.Value{Type: metrics.DurationType, Duration: d}), true
	}
	x, err := strconv.ParseFloat(value, 64)
	return x, err == nil
}

func compareValues(a, b string) int {
	x, _ := magnitude(a)
	y, _ := magnitude(b)
	return cmp.Compare(x, y)
}
