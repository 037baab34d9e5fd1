package remedy

import (
	"slices"
	"strconv"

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
