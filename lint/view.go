package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// view is a scenario as rules look at it.
type view struct {
	*scenario.Scenario
	places  *scenario.Places
	groups  []group
	topics  map[string][]string      // fleet -> the topics that it subscribes to, those of a pattern included
	most    map[string]int           // fleet -> its highest member number at any time
	ended   map[string]time.Duration // fleet -> when an event first ends all of its members
	globs   map[globIn]bool          // whether a glob matches a member of a fleet, where that is known
	changes []int                    // the events that change settings, in order of time
	rule    *Rule                    // that looks
	found   []Finding

	overlapped []string // the keys whose --set the current rule has withheld

	rebalanceTimeouts map[string]time.Duration // by group; filled on first use
}

// group is a consumer group with its fleets, in the order of the file.
type group struct {
	name   string
	fleets []int
}

// globIn is a question that is asked often: whether a glob matches a member of a fleet.
type globIn struct{ glob, fleet string }

func newView(s *scenario.Scenario, text []byte) *view {
	v := &view{
		Scenario: s, places: scenario.PlacesOf(text),
		topics: map[string][]string{}, most: map[string]int{}, ended: map[string]time.Duration{}, globs: map[globIn]bool{},
	}
	for _, f := range s.MetricsOptions().Fleets {
		v.topics[f.Name] = f.Topics
	}
	for i := range s.Fleets {
		name := s.Fleets[i].Plan.Group
		at := slices.IndexFunc(v.groups, func(g group) bool { return g.name == name })
		if at < 0 {
			at = len(v.groups)
			v.groups = append(v.groups, group{name: name})
		}
		v.groups[at].fleets = append(v.groups[at].fleets, i)
		v.most[s.Fleets[i].Name] = s.Fleets[i].Count
	}
	for i := range s.Events {
		v.noteSizes(&s.Events[i])
	}
	for i := range s.Fleets {
		if a := s.Fleets[i].Autoscaler; a != nil {
			v.most[s.Fleets[i].Name] = max(v.most[s.Fleets[i].Name], a.Max)
		}
	}
	v.changes = slices.DeleteFunc(v.EventOrder(), func(i int) bool { return s.Events[i].Plan == nil })
	return v
}

// noteSizes notes how many members an event leaves a fleet that it names as a whole.
func (v *view) noteSizes(e *scenario.Event) {
	for _, who := range e.Who {
		if who.Kind != scenario.ByFleet {
			continue
		}
		if e.Do == scenario.Scale {
			v.most[who.Name] = max(v.most[who.Name], e.To)
		}
		if e.Do == scenario.Stop || e.Do == scenario.Kill || e.Do == scenario.Scale && e.To == 0 {
			if at, known := v.ended[who.Name]; !known || e.At < at {
				v.ended[who.Name] = e.At
			}
		}
	}
}

// goneBy reports whether an event has ended all members of a fleet by an instant.
func (v *view) goneBy(at time.Duration, f *scenario.Fleet) bool {
	ended, known := v.ended[f.Name]
	return known && ended <= at
}

// cure is what to write instead, and a --set to try it with, which may be "".
type cure struct{ instead, set string }

const mayOverlap = "; but a rebalance can overlap %s and would wait longer, so compare with simulate run"

// unlessOverlapped withholds a --set if a rebalance can overlap the fault.
func (v *view) unlessOverlapped(c cure, isolated bool) cure {
	if isolated || c.set == "" {
		return c
	}
	v.overlapped = append(v.overlapped, keyOfSet(c.set))
	return cure{instead: c.instead + fmt.Sprintf(mayOverlap, "it here")}
}

// withholdOverlapped drops each --set of a timeout that is harmful for another fault. A setting applies to all of them.
func (v *view) withholdOverlapped(found []Finding) {
	for i := range found {
		if f := &found[i]; slices.Contains(v.overlapped, keyOfSet(f.Set)) {
			f.Instead, f.Set = f.Instead+fmt.Sprintf(mayOverlap, "another such fault"), ""
		}
	}
	v.overlapped = nil
}

func keyOfSet(set string) string {
	key, _, _ := strings.Cut(set, "=")
	return key
}

// withoutSetIf keeps the advice, but drops a --set that would do harm in this scenario.
func (c cure) withoutSetIf(harmful bool) cure {
	if harmful {
		c.set = ""
	}
	return c
}

// baseline returns the value that config-baseline has for a linked key, and whether the files now have a known other one.
func (v *view) baseline(f *scenario.Fleet, key string) (was string, changed bool) {
	i := slices.IndexFunc(v.Drifts, func(d scenario.Drift) bool { return d.Fleet == f.Name && d.Key == key && !d.Unknown })
	if i < 0 {
		return "", false
	}
	return v.Drifts[i].Was, true
}

// report adds a finding at the key of a path.
func (v *view) report(path string, c cure, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	o := v.origin(path, text)
	if cause, stated := answer.Causes[v.causeAt(path)]; stated && v.rule.Severity == Warning {
		c = cure{instead: answer.Clause(answer.ClientNamed(""), cause.Fix)}
	}
	f := Finding{Rule: v.rule, File: o.File, Line: o.Line, Column: o.Column, Text: text, Instead: c.instead, Set: c.set}
	if n := len(v.found); n == 0 || v.found[n-1] != f { // targets can list a fleet twice
		v.found = append(v.found, f)
	}
}

// causeAt returns the stated cause of the event whose fault a path describes, or "".
func (v *view) causeAt(path string) string {
	for i := range v.Events {
		describes := func(key string) bool { return path == eventKey(i, key) }
		if cause := v.Events[i].Cause; cause != "" && slices.ContainsFunc([]string{"do", "for", "down", "graceful"}, describes) {
			return cause
		}
	}
	return ""
}

// origin places a finding. One about a default goes to a linked setting that its text names, because that is the line
// that made the default a problem.
func (v *view) origin(path, text string) scenario.Origin {
	o, linked := v.Origins[path]
	if fleet, _, ok := strings.Cut(path, ".config."); ok && !v.places.Has(path) {
		for word := range strings.FieldsSeq(strings.ReplaceAll(text, "session timeout", "session.timeout.ms")) {
			if !linked {
				o, linked = v.Origins[fleet+".config."+strings.Trim(word, ".,;:()")]
			}
		}
	}
	if !linked {
		o.Line, o.Column = v.places.Of(path)
	}
	return o
}

// setup is the settings that consumers start with: those of a fleet, or what an event changes them to.
type setup struct {
	fleet  *scenario.Fleet
	plan   *consumers.Plan
	at     func(key string) string // the path of one of Kafka's keys
	to     string                  // what --set KEYs of its settings begin with
	change bool                    // an event gives them to all members of the fleet
}

// setupOf returns the settings of a fleet.
func (v *view) setupOf(i int) setup {
	f := &v.Fleets[i]
	at := func(key string) string { return fleetKey(i, "config."+keyOf(&f.Plan, key)) }
	return setup{f, &f.Plan, at, "fleet." + f.Name + ".config.", false}
}

// setups returns those of all fleets, and those of the events that change one of the keys.
func (v *view) setups(keys ...string) []setup {
	var all []setup
	for i := range v.Fleets {
		all = append(all, v.setupOf(i))
	}
	return append(all, v.brought(keys...)...)
}

// brought returns the settings of the events that change one of the keys, or the client.
func (v *view) brought(keys ...string) []setup {
	var all []setup
	for i := range v.Events {
		e, here := &v.Events[i], eventKey(i, "")
		changes := func(key string) bool { return v.places.Has(here + "config." + key) }
		if e.Plan == nil || !slices.ContainsFunc(keys, changes) && !v.places.Has(here+"client") {
			continue
		}
		for _, fleet := range v.fleetsOf(e.Who) {
			at := func(key string) string {
				if changes(key) {
					return here + "config." + key
				}
				return here + "client"
			}
			f := &v.Fleets[fleet]
			all = append(all, setup{f, e.Plan, at, fmt.Sprintf("event.%d.config.", i+1), whole(e, f)})
		}
	}
	return all
}

// mixed returns the settings that members of one group may have side by side: those of the fleets, and those that
// events bring to some members of a fleet. What a whole fleet comes to is a change, and no mixture.
func (v *view) mixed(keys ...string) []setup {
	return slices.DeleteFunc(v.setups(keys...), func(s setup) bool { return s.change })
}

// set is a --set that gives one of Kafka's keys another value; "" when Kafka does not take so long a time.
func (s setup) set(key string, d time.Duration) string {
	profile, _ := consumers.FindProfile(s.plan.Client)
	if key == maxPollInterval && profile.PollCoversSession && d < s.plan.Config.SessionTimeout {
		return ""
	}
	if keyOf(s.plan, key) != key {
		return "" // the broker limits it
	}
	return setTo(s.to+key, d)
}

// setTo is a --set of a duration; "" when it is longer than Kafka's keys hold.
func setTo(key string, d time.Duration) string {
	const longest = (1<<31 - 1) * time.Millisecond
	if d <= 0 || d > longest {
		return ""
	}
	return key + "=" + metrics.Duration(d)
}

// sessionFor returns the session timeout that outlasts a silence, as run and tune choose it. The margin gives way to a
// limit of the brokers or the client that the silence itself stays within.
func (v *view) sessionFor(p *consumers.Plan, silence time.Duration) time.Duration {
	c := &p.Config
	d := max(answer.Covering(silence, c.HeartbeatInterval), answer.UsualSession(p.Client, c.RequestTimeout))
	most := v.Broker.MaxSessionTimeout
	if c.ConsumerProtocol {
		most = v.ConsumerBounds.MaxSessionTimeout
	} else if c.MaxPollInterval > 0 {
		most = min(most, c.MaxPollInterval)
	}
	if silence+c.HeartbeatInterval < most {
		return min(d, most)
	}
	return d
}

// longerSession says to choose a longer session for a plan, and how to try it where the broker and the client take one as
// long. The advice has to end with that change, because its cost is appended.
func (v *view) longerSession(p *consumers.Plan, instead, key string, d time.Duration) cure {
	if p.Config.ConsumerProtocol {
		instead = strings.Replace(instead, "the session timeout", "the group's "+keyOf(p, sessionTimeout), 1)
	}
	crashes, hangs, stays := v.crashes(p.Group), v.hangsWhileStatic(p.Group), v.stopsWithoutLeaving(p.Group)
	blocks := v.prolongsCallback(p, d)
	abandonsIDs := slices.ContainsFunc(remedy.Fleets(v.Scenario, p.Group), func(f *scenario.Fleet) bool {
		return remedy.RunsOutOfRetries(v.Scenario, f)
	})
	loops := func(e scenario.Event) bool {
		return e.Do == scenario.CrashLoop || kills(&e) && e.Every != nil && e.PerDay == 0
	}
	switch {
	case crashes && slices.ContainsFunc(v.Events, loops):
		instead = "stop the crash loop first, because a longer session timeout prolongs each crash. Then " + instead
	case blocks:
		instead = "shorten the revoke callback first, because the group waits for it as long as the session timeout. Then " + instead
	case stays && slices.ContainsFunc(remedy.Fleets(v.Scenario, p.Group), v.losesState):
		instead = answer.Clause(answer.Client{}, answer.PersistState) + " first, and make the consumers leave the group on shutdown, " +
			"because a longer session timeout prolongs each restart. Then " + instead
	case stays:
		instead = "make the consumers leave the group on shutdown first, because a longer session timeout prolongs each restart and scale-down. Then " + instead
	case abandonsIDs:
		instead += "; a longer session timeout also prolongs the outage after the broker's crash"
	case crashes:
		instead += "; a longer session timeout also prolongs each crash in this scenario"
	case hangs:
		instead = "fix the stall first, because a longer session timeout prolongs a static member's outage. Then " + instead
	default:
		instead += ", which also delays each failover"
	}
	if most := v.ConsumerBounds.MaxSessionTimeout; p.Config.ConsumerProtocol && d > most {
		return cure{instead: instead + "; a longer session timeout needs a higher group.consumer.max.session.timeout.ms (" + in(most) + ")"}
	}
	profile, _ := consumers.FindProfile(p.Client)
	if most := p.Config.MaxPollInterval; !p.Config.ConsumerProtocol && profile.PollCoversSession && d > most {
		return cure{instead: instead + "; a longer session timeout needs a higher " + maxPollInterval + " (" + in(most) + ")"}
	}
	if most := v.Broker.MaxSessionTimeout; !p.Config.ConsumerProtocol && d > most {
		return cure{instead: instead + "; a longer session timeout needs a higher group.max.session.timeout.ms (" + in(most) + ")"}
	}
	if remedy.OutgrowsRebalance(&scenario.Fleet{Plan: *p}, d) {
		instead += ". Raise " + rebalanceTimeout + " with it, or a rebalance still removes the member"
	}
	if instead += remedy.JoinCost(p, d); crashes || hangs || stays || blocks || abandonsIDs {
		return cure{instead: instead}
	}
	if p.Config.ConsumerProtocol {
		first := &v.Fleets[slices.IndexFunc(v.Fleets, func(f scenario.Fleet) bool { return f.Plan.Group == p.Group })]
		return cure{instead, fleetSet(first, keyOf(p, sessionTimeout), d)}
	}
	return cure{instead, setTo(key, d)}
}

// crashes reports whether an event kills a member of a group.
func (v *view) crashes(group string) bool {
	return slices.ContainsFunc(v.Events, func(e scenario.Event) bool {
		return kills(&e) && slices.ContainsFunc(v.fleetsOf(e.Who), func(i int) bool { return v.Fleets[i].Plan.Group == group })
	})
}

// hangsWhileStatic reports whether a static member of a group stalls until it is evicted. Its partitions wait for its session
// after the poll timeout.
func (v *view) hangsWhileStatic(group string) bool {
	return slices.ContainsFunc(remedy.Fleets(v.Scenario, group), func(f *scenario.Fleet) bool {
		c := &f.Plan.Config
		return f.Static && c.MaxPollInterval > 0 && v.happensTo(f, func(e scenario.Event) bool {
			return e.Do == scenario.Stall && rare(e.For) > c.MaxPollInterval+c.SessionTimeout
		})
	})
}

// prolongsCallback reports whether a longer session timeout also raises the rebalance timeout, and a revoke callback of the
// group outlasts that.
func (v *view) prolongsCallback(p *consumers.Plan, session time.Duration) bool {
	longer, now := *p, p.RebalanceTimeout()
	longer.Config.SessionTimeout = session
	outlasts := func(e scenario.Event) bool { return e.Do == scenario.SlowRevoke && rare(e.For) > now }
	return longer.RebalanceTimeout() > now && slices.ContainsFunc(remedy.Fleets(v.Scenario, p.Group), func(f *scenario.Fleet) bool {
		return v.happensTo(f, outlasts)
	})
}

// kills reports whether an event ends processes without letting them close.
func kills(e *scenario.Event) bool {
	restarts := e.Do == scenario.Restart || e.Do == scenario.RollingRestart
	return e.Do == scenario.Kill || e.Do == scenario.CrashLoop || restarts && !e.Graceful
}

// fleetSet is a --set of a time of Kafka's in a fleet.
func fleetSet(f *scenario.Fleet, key string, d time.Duration) string {
	return setTo("fleet."+f.Name+".config."+key, d)
}

func fleetKey(i int, key string) string { return "fleet[" + strconv.Itoa(i) + "]." + key }
func eventKey(i int, key string) string { return "event[" + strconv.Itoa(i) + "]." + key }

// actsOn reports whether an event may act on a member of a fleet.
func (v *view) actsOn(e *scenario.Event, f *scenario.Fleet) bool {
	return slices.ContainsFunc(e.Who, func(who scenario.Selector) bool { return v.selects(who, f) })
}

// fleetsOf returns the fleets that an event may act on.
func (v *view) fleetsOf(who []scenario.Selector) []int {
	var all []int
	for i := range v.Fleets {
		if slices.ContainsFunc(who, func(s scenario.Selector) bool { return v.selects(s, &v.Fleets[i]) }) {
			all = append(all, i)
		}
	}
	return all
}

// Selects reports whether a selector can choose a member of a fleet that grows to the given size.
func Selects(s scenario.Selector, f *scenario.Fleet, size int) bool {
	return remedy.Selects(s, f, size)
}

// fleetName returns the name of a member's fleet.
func fleetName(member string) string { return member[:max(strings.LastIndexByte(member, '-'), 0)] }

// selects is Selects for every member that a fleet ever has. It remembers globs, which are slow on large fleets.
func (v *view) selects(s scenario.Selector, f *scenario.Fleet) bool {
	if s.Kind != scenario.ByGlob {
		return Selects(s, f, v.most[f.Name])
	}
	question := globIn{s.Name, f.Name}
	if _, known := v.globs[question]; !known {
		v.globs[question] = Selects(s, f, v.most[f.Name])
	}
	return v.globs[question]
}

// hasMember reports whether a fleet ever has a member of that name.
func (v *view) hasMember(f *scenario.Fleet, name string) bool {
	name, _ = scenario.SplitThread(name)
	n, err := strconv.Atoi(name[strings.LastIndexByte(name, '-')+1:])
	return err == nil && n >= 1 && n <= v.most[f.Name] && f.Member(n) == name
}

// whole reports whether an event acts on all members of a fleet.
func whole(e *scenario.Event, f *scenario.Fleet) bool {
	return slices.Contains(e.Who, scenario.Selector{Kind: scenario.ByFleet, Name: f.Name})
}

// rare is what a duration exceeds once in a thousand times.
func rare(d random.Distribution) time.Duration { return d.Quantile(0.999) }

// lasts words how long something may take: "processing takes 6m", or "p99.9 of processing is 6m".
func lasts(what string, d random.Distribution) string {
	if d.IsConstant() {
		return what + " takes " + in(rare(d))
	}
	longest := rare(d)
	if longest >= 10*time.Second { // its milliseconds mean nothing
		longest = longest.Round(tenth)
	}
	return "p99.9 of " + what + " is " + in(longest)
}

// tenth is the precision of a time that comes from a distribution.
const tenth = 100 * time.Millisecond

// in writes a duration to the millisecond.
func in(d time.Duration) string { return metrics.Brief(d) }

// seconds rounds up to a whole second: a time that is easy to write.
func seconds(d time.Duration) time.Duration { return (d + time.Second - 1).Truncate(time.Second) }

// rebalanceTimeout is that of a group: the largest of its members counts.
func (v *view) rebalanceTimeout(group string) time.Duration {
	if v.rebalanceTimeouts == nil {
		v.rebalanceTimeouts = map[string]time.Duration{}
		for _, s := range v.mixed(maxPollInterval, rebalanceTimeout) {
			v.rebalanceTimeouts[s.plan.Group] = max(v.rebalanceTimeouts[s.plan.Group], s.plan.RebalanceTimeout())
		}
	}
	return v.rebalanceTimeouts[group]
}
