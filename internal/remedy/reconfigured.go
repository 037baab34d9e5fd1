package remedy

import (
	"slices"
	"strconv"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// limits are the settings that decide whether a member is evicted, each with its value as a change writes it.
var limits = []struct {
	key   string
	value func(*consumers.Config) string
	room  func(*consumers.Config) int64 // the more, the rarer an eviction
}{
	{
		SessionKey, func(c *consumers.Config) string { return Span(c.SessionTimeout) },
		func(c *consumers.Config) int64 { return int64(c.SessionTimeout) },
	},
	{
		PollKey, func(c *consumers.Config) string { return Span(c.MaxPollInterval) },
		func(c *consumers.Config) int64 { return int64(c.MaxPollInterval) },
	},
	{
		RecordsKey, func(c *consumers.Config) string { return strconv.Itoa(c.MaxPollRecords) },
		func(c *consumers.Config) int64 { return -int64(c.MaxPollRecords) },
	},
	{
		HeartbeatKey, func(c *consumers.Config) string { return Span(c.HeartbeatInterval) },
		func(c *consumers.Config) int64 { return -int64(c.HeartbeatInterval) },
	},
}

// Reconfiguration is an event's change of a timeout, the heartbeat interval or the batch size. It overrides the fleet's value from then on.
type Reconfiguration struct {
	Event         int // the index in the scenario
	Key, From, To string
	Tightens      bool // it makes an eviction more likely
}

// Restored returns the later event that gives the fleet its own value again, or nil.
func (r Reconfiguration) Restored(s *scenario.Scenario, f *scenario.Fleet) *scenario.Event {
	changes := Reconfigurations(s, f)
	for _, i := range s.EventOrder() {
		e := &s.Events[i]
		if e.At <= s.Events[r.Event].At || e.Plan == nil || !Affects(e, f) {
			continue
		}
		sameClient := e.Plan.Client == f.Plan.Client && e.Plan.Config.ConsumerProtocol == f.Plan.Config.ConsumerProtocol
		if sameClient && !slices.ContainsFunc(changes, func(o Reconfiguration) bool { return o.Event == i && o.Key == r.Key }) {
			return e
		}
	}
	return nil
}

// LimitsSession reports whether a setting decides when a session expires.
func LimitsSession(key string) bool { return key == SessionKey || key == HeartbeatKey }

func (r Reconfiguration) path() string {
	return "event." + strconv.Itoa(r.Event+1) + ".config." + r.Key
}

// Reconfigurations lists the reconfigurations of a fleet. It leaves out changes of the client or the group protocol.
func Reconfigurations(s *scenario.Scenario, f *scenario.Fleet) (all []Reconfiguration) {
	for i := range s.Events {
		e := &s.Events[i]
		if e.Plan == nil || !Affects(e, f) || e.Plan.Client != f.Plan.Client {
			continue
		}
		for _, limit := range limits {
			from, to := limit.value(&f.Plan.Config), limit.value(&e.Plan.Config)
			ofGroup := LimitsSession(limit.key) && (f.Plan.Config.ConsumerProtocol || e.Plan.Config.ConsumerProtocol)
			if from != to && !ofGroup && Profile(f).Has(limit.key) {
				all = append(all, Reconfiguration{i, limit.key, from, to, limit.room(&e.Plan.Config) < limit.room(&f.Plan.Config)})
			}
		}
	}
	return all
}

// Reconfigured lists the reconfigurations before the fault evicted a healthy member. It returns nil if it evicted none.
func (x Subject) Reconfigured() []Reconfiguration {
	fleet := x.Fleet()
	if fleet == nil || x.Fault.Blame().HealthyEvictions == 0 {
		return nil
	}
	began := x.Fault.Earliest().At
	if i := slices.IndexFunc(x.Fault.Removals, func(r harm.Removal) bool { return r.Healthy }); i >= 0 {
		began = x.Fault.Removals[i].At // batches can be as long before a change, without evictions
	}
	isLater := func(r Reconfiguration) bool { return x.Scenario.Events[r.Event].At > began.SinceStart() }
	return slices.DeleteFunc(Reconfigurations(x.Scenario, fleet), isLater)
}

// Tightened lists the limits that an event of Reconfigured tightened, if the members exceeded one of them. The others can
// evict a member once that one is restored.
func (x Subject) Tightened() []Reconfiguration {
	all := slices.DeleteFunc(x.Reconfigured(), func(r Reconfiguration) bool { return !r.Tightens })
	if len(all) == 0 {
		return nil
	}
	c, harmful := x.Case(), map[int]bool{}
	for _, r := range all {
		exceeded := c.PollExpired
		if LimitsSession(r.Key) {
			exceeded = c.SessionExpired || r.Key == HeartbeatKey && c.Fault == answer.ShortTimeout
		}
		harmful[r.Event] = harmful[r.Event] || exceeded
	}
	return slices.DeleteFunc(all, func(r Reconfiguration) bool { return !harmful[r.Event] })
}

// undo gives the events that tightened a limit the fleet's own value.
func (z *sizer) undo() Proposal {
	var changes []scenario.Change
	for _, r := range z.Subject.Tightened() {
		changes = append(changes, scenario.Change{Key: r.path(), Value: r.From})
	}
	same := func(*scenario.Scenario, []*scenario.Fleet) []scenario.Change { return changes }
	return Proposal{Title: "undo the event's change", changes: same}
}

// withEvents repeats the changes of fleets in the events that would override them.
func withEvents(s *scenario.Scenario, fleets []*scenario.Fleet, changes []scenario.Change) []scenario.Change {
	for _, f := range fleets {
		for _, r := range Reconfigurations(s, f) {
			key := r.path()
			i := slices.IndexFunc(changes, func(c scenario.Change) bool { return c.Key == Path(f, r.Key) })
			if i >= 0 && !slices.ContainsFunc(changes, func(c scenario.Change) bool { return c.Key == key }) {
				changes = append(changes, scenario.Change{Key: key, Value: changes[i].Value})
			}
		}
	}
	return changes
}

// mostRecords returns the highest max.poll.records that a fleet has at any time.
func mostRecords(s *scenario.Scenario, f *scenario.Fleet) int {
	most := f.Plan.Config.MaxPollRecords
	for _, r := range Reconfigurations(s, f) {
		most = max(most, s.Events[r.Event].Plan.Config.MaxPollRecords)
	}
	return most
}

// changesAssignor reports whether an event gives a fleet other assignors. An option that set them from the start would only
// skip that rollout, or be overridden by it.
func changesAssignor(s *scenario.Scenario, f *scenario.Fleet) bool {
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
		return e.Plan != nil && Affects(&e, f) && !slices.Equal(e.Plan.Config.Assignors, f.Plan.Config.Assignors)
	})
}
