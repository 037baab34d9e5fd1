package reproduce

import (
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/internal/remedy"
	"simulate/sim/scenario"
)

// victim returns the fleet whose timers the fixes change. In a mixed group, it has the protocol and the timers of the
// member with the most serious fault.
func (s subject) victim() *scenario.Fleet {
	story, f := s.draft.story, s.scenario.Fleets[0]
	if !story.consumer || len(story.faults) == 0 {
		return &f
	}
	if l := story.life(incident.GroupFaults(story.faults)[0][0].Member); l != nil && len(s.draft.member(l.process)) > 0 {
		f = s.scenario.Fleets[slices.Index(s.draft.fleets, s.draft.fleetOf(l.process))]
		if c, group := &f.Plan.Config, s.scenario.ConsumerConfig(f.Plan.Group); l.consumer {
			c.ConsumerProtocol, c.SessionTimeout, c.HeartbeatInterval = true, group.SessionTimeout, group.HeartbeatInterval
		}
	}
	return &f
}

// setGroupSession changes a consumer group's session timeout, and the broker's limit if that forbids the value.
func setGroupSession(s *scenario.Scenario, f *scenario.Fleet, d time.Duration) []scenario.Change {
	all := []scenario.Change{setTimer(f, groupSession, d)}
	switch {
	case f != &s.Fleets[0]:
	case d > s.ConsumerBounds.MaxSessionTimeout:
		all = append(all, scenario.Change{Key: "broker." + brokerMaximum + sessionTimeout, Value: millis(d)})
	case d < s.ConsumerBounds.MinSessionTimeout:
		all = append(all, scenario.Change{Key: "broker." + brokerMinimum + sessionTimeout, Value: millis(d)})
	}
	return all
}

// describeGroup adds the changes that are made on the brokers.
func (f *Fix) describeGroup(s *scenario.Scenario, group string, changes []scenario.Change) {
	command, rest := remedy.GroupCommand(s, group, changes)
	for _, c := range rest {
		if key, ok := strings.CutPrefix(c.Key, "broker."); ok {
			f.Notes = slices.Insert(f.Notes, 0, "First set "+key+"="+c.Value+" on all brokers and restart them, unless they already allow this value.")
		}
	}
	for _, line := range command { // the report indents them, and a wrapped line would break the command
		line = strings.Replace(line, " --entity-type", " \\\n  --entity-type", 1)
		line = strings.Replace(line, " --add-config \\", " \\\n  --add-config \\", 1)
		f.Config = append(f.Config, strings.Split(line, "\n")...)
	}
}
