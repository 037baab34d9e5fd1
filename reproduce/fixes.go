package reproduce

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/internal/remedy"
	"simulate/sim"
	"simulate/sim/assignors"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

const (
	fixRuns        = 5                // paired runs with jitter, for each fix and hypothesis
	coldStart      = 15 * time.Second // logs rarely show when a process exited, so allow at least this for a restart
	longestSession = 5 * time.Minute  // that is ever proposed
)

// subject is the scenario of one surviving hypothesis.
type subject struct {
	draft    *draft
	scenario *scenario.Scenario
}

func (s subject) guessed() bool {
	return s.draft.fleets[0].client.origin == assumed && !s.draft.fleets[0].profile().OnJava()
}

// proposal is a change that may help.
type proposal struct {
	title, caveat   string
	evictsSooner    bool // it lowers downtime by giving up on a silent member earlier
	savesRebalances bool // that is its purpose, even at the cost of downtime
	fleet           func(*scenario.Scenario, *scenario.Fleet) []scenario.Change
	event           func(act) (key, value string)
}

func (p *proposal) changes(s subject) []scenario.Change {
	var all []scenario.Change
	if p.fleet != nil {
		for i := range s.scenario.Fleets {
			all = append(all, p.fleet(s.scenario, &s.scenario.Fleets[i])...)
		}
		return all
	}
	for i, a := range s.draft.events() {
		if key, value := p.event(a); key != "" {
			all = append(all, scenario.Change{Key: fmt.Sprintf("event.%d.%s", i+1, key), Value: value})
		}
	}
	return all
}

// exposure is the longest fault of each kind under any hypothesis.
type exposure struct {
	silence, batch, restart time.Duration
	killed, guessed         bool
	retired                 bool          // a static member was shut down for good
	batchLimit              time.Duration // the shortest timer that a slow batch runs into
}

func expose(subjects []subject) exposure {
	var x exposure
	for _, s := range subjects {
		x.retired = x.retired || slices.ContainsFunc(s.draft.story.faults, func(f incident.Fault) bool {
			return (f.Detail == incident.DetailRetired || f.Detail == incident.DetailRenamed) && s.draft.choices.pick(&f) == incident.FaultDeployment
		})
		f := s.draft.fleets[0]
		for _, a := range s.draft.acts {
			if p := s.draft.named(a.who); p != nil {
				f = s.draft.fleetOf(p)
			}
			x.guessed = x.guessed || a.guessed
			switch a.fault {
			case incident.FaultCoordinator:
				if !f.consumer { // a new coordinator restarts all sessions, and only classic clients time out themselves
					x.silence = max(x.silence, a.lasts)
				}
			case incident.FaultPause, incident.FaultNetwork:
				x.silence = max(x.silence, a.lasts)
			case incident.FaultSlow:
				limit := f.duration(f.profile().RebalanceTimeoutKey())
				if f.profile().HandlerSilent {
					x.silence, limit = max(x.silence, a.lasts), f.duration(sessionTimeout)
				}
				x.batch, x.batchLimit = max(x.batch, a.lasts), min(cmp.Or(x.batchLimit, limit), limit)
			case incident.FaultCrash, incident.FaultRestart, incident.FaultDeployment:
				x.restart, x.killed = max(x.restart, a.lasts), x.killed || a.fault != incident.FaultDeployment
				if f.static {
					x.silence = max(x.silence, a.lasts)
				}
			}
		}
	}
	return x
}

func setTimer(f *scenario.Fleet, key string, d time.Duration) scenario.Change {
	return scenario.Change{Key: remedy.Path(f, key), Value: brief(d)}
}

// setSession changes the session timeout, and the settings that the client checks against it.
func setSession(_ *scenario.Scenario, f *scenario.Fleet, d time.Duration) []scenario.Change {
	if f.Plan.Config.ConsumerProtocol {
		return nil
	}
	all := []scenario.Change{setTimer(f, sessionTimeout, d)}
	if f.Plan.Config.HeartbeatInterval > d/3 {
		all = append(all, setTimer(f, heartbeatInterval, (d/3).Truncate(time.Second)))
	}
	if poll := f.Plan.Config.MaxPollInterval; poll > 0 && poll < d {
		all = append(all, setTimer(f, maxPollInterval, d))
	}
	if outgrowsRebalance(f, d) {
		all = append(all, setTimer(f, rebalanceTimeout, d))
	}
	return all
}

// outgrowsRebalance reports whether a longer session timeout exceeds a separate rebalance timeout. Any rebalance would
// then still remove a silent member at the old limit.
func outgrowsRebalance(f *scenario.Fleet, session time.Duration) bool {
	c := &f.Plan.Config
	return remedy.Profile(f).RebalanceTimeoutKey() == rebalanceTimeout && c.RebalanceTimeout > 0 && session > max(c.RebalanceTimeout, c.SessionTimeout)
}

// timerProposals sizes timeouts for the longest fault, with a margin.
func timerProposals(x exposure, of subject) []proposal {
	first, guessed, setSession := of.victim(), of.guessed(), setSession
	var all []proposal
	config, profile := first.Plan.Config, remedy.Profile(first)
	if config.ConsumerProtocol {
		setSession = setGroupSession
	}
	covering := func(fault time.Duration) time.Duration {
		return remedy.RoundUp(remedy.WithMargin(fault) + config.HeartbeatInterval)
	}
	named := func(key string, d time.Duration) string {
		if !guessed {
			key = profile.OwnName(key)
		}
		return key + "=" + brief(d)
	}
	session := func(d time.Duration, caveat string) {
		title := named(sessionTimeout, d)
		if config.ConsumerProtocol {
			title = groupSession + "=" + brief(d)
		} else if outgrowsRebalance(first, d) {
			title = "session, rebalance timeout " + brief(d)
		}
		all = append(all, proposal{title: title, caveat: caveat, evictsSooner: d < config.SessionTimeout, fleet: func(s *scenario.Scenario, f *scenario.Fleet) []scenario.Change {
			return setSession(s, f, d)
		}})
	}
	measureFirst := ""
	if x.guessed {
		measureFirst = " The fault's length is assumed: measure it first."
	}
	longer := covering(x.silence)
	if x.killed && (longer <= config.SessionTimeout || longer > longestSession) {
		longer = remedy.RoundUp(2 * config.SessionTimeout) // the usual reflex, so show what it costs
	}
	if (x.silence > 0 || x.killed) && longer > config.SessionTimeout && longer <= longestSession {
		session(longer, "A crash then takes up to "+brief(longer)+" to detect."+measureFirst)
	}
	if most := of.scenario.ConsumerBounds.MaxSessionTimeout; config.ConsumerProtocol && longer > most && most > config.SessionTimeout &&
		x.silence+config.HeartbeatInterval > config.SessionTimeout && x.silence+config.HeartbeatInterval < most {
		session(most, "This is the most that the brokers allow, and leaves little margin."+measureFirst)
	}
	if shorter := remedy.RoundUp(config.SessionTimeout * 2 / 5); x.killed && shorter < config.SessionTimeout {
		session(shorter, "A pause over "+brief(shorter-min(config.HeartbeatInterval, shorter/3))+" can then evict a healthy consumer. Measure your pauses first.")
	}
	if longest := max(x.batch, x.silence); longest > first.Plan.RebalanceTimeout() {
		d := covering(longest)
		all = append(all, proposal{
			title: named(profile.RebalanceTimeoutKey(), d), caveat: "A hung consumer can then block a rebalance for " + brief(d) + "." + measureFirst,
			fleet: func(_ *scenario.Scenario, f *scenario.Fleet) []scenario.Change {
				return []scenario.Change{setTimer(f, remedy.Profile(f).RebalanceTimeoutKey(), d)}
			},
		})
	}
	// Under the consumer protocol a restart stops no other member, and a static member is refused after a crash.
	if needed := covering(max(x.restart, coldStart)); x.restart > 0 && !of.scenario.UsesConsumerProtocol() && needed <= longestSession {
		title := "static membership"
		if needed > config.SessionTimeout {
			title += ", " + brief(needed) + " session"
		}
		all = append(all, proposal{title: title, savesRebalances: true, fleet: func(s *scenario.Scenario, f *scenario.Fleet) []scenario.Change {
			if f.Static || remedy.StaticObstacle(s, f) != "" {
				return nil
			}
			changes := []scenario.Change{{Key: "fleet." + f.Name + ".static", Value: "true"}}
			if needed > f.Plan.Config.SessionTimeout {
				changes = append(changes, setSession(s, f, needed)...)
			}
			return changes
		}})
	}
	return all
}

func propose(subjects []subject) []proposal {
	x, first := expose(subjects), subjects[0].victim()
	batch := floorUsual(min(x.batch, x.batchLimit) / 2).Truncate(time.Second)
	how := "Handle fewer records at a time, or put a timeout on slow calls."
	if profile := remedy.Profile(first); profile.Has(remedy.RecordsKey) && !profile.Handler {
		how = "Lower " + profile.OwnName(remedy.RecordsKey) + ", or put a timeout on slow calls."
	}
	unsure := ""
	if s := subjects[0].draft.story; s.consumer && !slices.ContainsFunc(s.faults, func(f incident.Fault) bool { return f.Callback }) {
		unsure = "The logs do not show where the time went. A slow batch also delays the callback, so check both."
	}
	shorten := func(callback bool) func(act) (string, string) {
		return func(a act) (string, string) {
			if a.fault != incident.FaultSlow || (a.do == scenario.SlowRevoke) != callback || a.lasts <= batch || batch == 0 {
				return "", ""
			}
			return "for", brief(batch)
		}
	}
	dynamic := func(_ *scenario.Scenario, f *scenario.Fleet) []scenario.Change {
		if !f.Static || !x.retired {
			return nil
		}
		return []scenario.Change{{Key: "fleet." + f.Name + ".static", Value: "false"}}
	}
	return append(timerProposals(x, subjects[0]),
		proposal{title: "dynamic membership", caveat: "Static membership helps only if the same instance ID returns.", fleet: dynamic},
		proposal{title: "limit a batch to " + brief(batch), caveat: how, event: shorten(false)},
		proposal{title: "limit the revoke callback to " + brief(batch), caveat: unsure, event: shorten(true)},
		proposal{title: "close the consumer on exit", caveat: "Handle SIGTERM, and allow enough time to close. This cannot help after an OOM kill.", event: closeOnExit},
		proposal{title: "use unique instance IDs", caveat: "Stop the old process before its replacement starts, or give each its own ID.", event: uniqueInstance},
		proposal{title: remedy.Cooperative, fleet: cooperate},
	)
}

func closeOnExit(a act) (key, value string) {
	switch {
	case a.fault != incident.FaultRestart:
		return "", ""
	case a.do == scenario.Kill:
		return "do", string(scenario.Stop)
	}
	return "graceful", "true"
}

func uniqueInstance(a act) (key, value string) {
	if a.fault != incident.FaultDuplicate {
		return "", ""
	}
	return "config.group.instance.id", a.who
}

func cooperate(s *scenario.Scenario, f *scenario.Fleet) []scenario.Change {
	if s.UsesConsumerProtocol() || assignors.Cooperative(f.Plan.Config.Assignors) || slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return !remedy.CanCooperate(&f) }) {
		return nil
	}
	return []scenario.Change{{Key: remedy.Path(f, assignorList), Value: remedy.Cooperative}}
}

// load loads a draft with changes, and returns those as arguments of --set.
func (d *draft) load(changes []scenario.Change) (s *scenario.Scenario, sets []string, err error) {
	var overrides []scenario.Override
	for _, c := range changes {
		o, err := scenario.ParseOverride(c.Key + "=" + c.Value)
		if err != nil {
			return nil, nil, err
		}
		overrides, sets = append(overrides, o), append(sets, c.Key+"="+c.Value)
	}
	s, _, err = scenario.Load("reproduced.toml", d.text(), overrides...)
	return s, sets, err
}

// measure returns the mean harm to a group over seeds with jitter. The runs go on until every timeout has expired.
func measure(ctx context.Context, s *scenario.Scenario, group string) (Outcome, error) {
	run, jitter := *s, s.JitterOrDefault()
	run.Jitter, run.Duration = &jitter, s.Duration+longestSession+time.Minute
	var sum Outcome
	for n := range fixRuns {
		run.Seed = s.Seed + random.Seed(n)
		fold := metrics.NewFold(run.MetricsOptions())
		result, err := sim.Run(ctx, &run, fold)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return sum, err
		}
		for _, g := range fold.Summary(result.At).Groups {
			if g.Name == group {
				sum.Downtime += g.Downtime
				sum.HealthyEvictions += float64(g.HealthyEvictions())
				sum.Rebalances += float64(len(g.Rebalances))
				sum.wait += max(g.Longest[wire.PreparingRebalance], g.Longest[wire.CompletingRebalance], g.In(wire.Reconciling).Longest)
				sum.fenced += len(g.Fenced)
				sum.evictions += float64(len(g.Evictions))
			}
		}
	}
	sum.Downtime /= fixRuns
	sum.HealthyEvictions /= fixRuns
	sum.Rebalances /= fixRuns
	sum.wait /= fixRuns
	sum.evictions /= fixRuns
	return sum, nil
}

// direction returns the sign of a change, or 0 if it is within the noise.
func direction[N float64 | time.Duration](before, after, noise N) int {
	if max(after-before, before-after) <= noise {
		return 0
	}
	return cmp.Compare(after, before)
}

// effect judges an outcome. A healthy member that keeps its membership also keeps its partitions while it is paused,
// so avoiding an eviction is often a trade-off.
func (p *proposal) effect(before, after Outcome, partitions int) Effect {
	noise := max(before.Downtime/10, time.Duration(partitions)*time.Second)
	downtime, evictions := direction(before.Downtime, after.Downtime, noise), direction(before.HealthyEvictions, after.HealthyEvictions, 0.5)
	switch {
	case before.fenced > 0 && after.fenced == 0:
		return Helps
	case before.fenced == 0 && after.fenced > 0:
		return Harmful
	case p.evictsSooner && after.HealthyEvictions > 0:
		return Harmful // the shorter pauses that the log cannot show would evict members too
	case p.savesRebalances && evictions == 0 && downtime > 0 && after.Rebalances < before.Rebalances/2:
		return TradeOff
	case downtime > 0 && direction(before.wait, after.wait, max(before.wait/10, 10*time.Second)) > 0:
		return Harmful // the member stays, but the others wait longer for it
	case evictions < 0 && downtime > 0:
		return TradeOff
	case evictions > 0, evictions == 0 && downtime > 0:
		return Harmful
	case evictions < 0, downtime < 0:
		return Helps
	}
	return NoEffect
}

// tryFixes runs every proposal under every surviving hypothesis. The first draft is the one that is written.
func tryFixes(ctx context.Context, drafts []*draft) (current []Outcome, fixes []Fix, err error) {
	var subjects []subject
	for _, d := range drafts {
		s, _, err := d.load(nil)
		if err != nil {
			return nil, nil, err
		}
		o, err := measure(ctx, s, d.group())
		if err != nil {
			return nil, nil, err
		}
		o.Fault, o.Effect = d.choices.kind, NoEffect
		subjects, current = append(subjects, subject{d, s}), append(current, o)
	}
	for _, p := range propose(subjects) {
		fix, applies := Fix{Title: p.title, Outcomes: slices.Clone(current)}, false
		for i, s := range subjects {
			changes := p.changes(s)
			changed, sets, refused := s.draft.load(changes)
			if len(changes) == 0 || refused != nil { // the client does not accept the change
				continue
			}
			o, err := measure(ctx, changed, s.draft.group())
			if err != nil {
				return nil, nil, err
			}
			o.Fault, o.Effect, o.Set = current[i].Fault, p.effect(current[i], o, s.draft.partitions()), sets
			if fix.Outcomes[i] = o; !applies {
				fix.describe(p.caveat, s, changed, changes)
			}
			applies = true
		}
		if applies {
			fix.Effect = overall(fix.Outcomes)
			fixes = append(fixes, fix)
		}
	}
	slices.SortStableFunc(fixes, byBenefit)
	return current, fixes, nil
}

func (f *Fix) describe(caveat string, s subject, after *scenario.Scenario, changes []scenario.Change) {
	before, syntax := s.scenario, after.Fleets[0]
	if s.guessed() {
		syntax.Plan.Client = "librdkafka" // which uses Kafka's names without Java's classes
	}
	_, f.Config, _ = remedy.Snippet(&syntax, changes)
	if caveat != "" {
		f.Notes = []string{caveat}
	} else if len(f.Config) > 0 {
		f.Notes = remedy.Rollout(&before.Fleets[0], &after.Fleets[0])
	}
	f.describeGroup(after, s.draft.group(), changes)
	if slices.ContainsFunc(s.draft.acts, func(a act) bool { return a.do == scenario.BrokerRestart }) {
		f.Notes = append(f.Notes, "No consumer setting restores consumption while brokers are down.")
	}
	for _, finding := range remedy.Introduced(remedy.Lint(before), remedy.Lint(after)) {
		f.Notes = append(f.Notes, "Lint warning: "+finding.Text)
	}
}

func overall(outcomes []Outcome) Effect {
	var seen []Effect
	for _, o := range outcomes {
		seen = union(seen, o.Effect)
	}
	switch useful := slices.Contains(seen, Helps) || slices.Contains(seen, TradeOff); {
	case len(seen) == 1:
		return seen[0]
	case !useful:
		return Harmful
	case !slices.Contains(seen, Harmful) && !slices.Contains(seen, NoEffect):
		return TradeOff
	}
	return Depends
}

// byBenefit orders fixes by effect, then by healthy evictions, then by downtime. Of two that are within about 20 %,
// the one that changes fewer settings comes first.
func byBenefit(a, b Fix) int {
	order := []Effect{Helps, TradeOff, Depends, NoEffect, Harmful}
	var evictions float64
	var downtime, total time.Duration
	for i := range a.Outcomes {
		evictions += a.Outcomes[i].HealthyEvictions - b.Outcomes[i].HealthyEvictions
		total += a.Outcomes[i].Downtime + b.Outcomes[i].Downtime
		downtime += a.Outcomes[i].Downtime - b.Outcomes[i].Downtime
	}
	return cmp.Or(slices.Index(order, a.Effect)-slices.Index(order, b.Effect), direction(0, evictions, 0.01), direction(0, downtime, total/10), len(a.Config)-len(b.Config))
}

// BestFix returns the index of the best fix under one hypothesis, by its index in Current, or -1 if none helps.
func (r *Reproduction) BestFix(hypothesis int) int {
	best, found := Fix{Effect: Depends, Outcomes: r.Current[hypothesis : hypothesis+1]}, -1
	for i, f := range r.Fixes {
		if alone := (Fix{Config: f.Config, Effect: f.Outcomes[hypothesis].Effect, Outcomes: f.Outcomes[hypothesis : hypothesis+1]}); byBenefit(alone, best) < 0 {
			best, found = alone, i
		}
	}
	return found
}

func brief(d time.Duration) string { return strings.Trim(scenario.Span(d), `"`) }
