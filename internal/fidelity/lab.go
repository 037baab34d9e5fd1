package fidelity

import (
	"strings"

	"simulate/sim/random"
	"simulate/sim/scenario"
)

// LabStart is what the lab measured of one start of a consumer.
type LabStart struct {
	FirstJoinMs float64 `json:"first_join_ms"`
	ProcessID   int64   `json:"process_id,omitempty,string"` // the high half of a Streams instance's UUID
}

// buildLab returns the scenario that the lab ran. Only JVM startup times and random IDs come from the recording.
func buildLab(c *Case) (*scenario.Scenario, error) {
	s, _, err := scenario.Load(c.ID, []byte(c.Scenario))
	if err != nil {
		return nil, err
	}
	s.Seed, s.Cores = firstSeed, cores
	s.Latency, s.Append = random.Constant(besideJVMs.latency), random.Constant(besideJVMs.appendTime)
	b, ids, starts := builder{given: c, scenario: s}, map[string][]string{}, map[string][]scenario.RecordedStart{}
	for alias := range c.MemberIDs {
		who, _, _ := strings.Cut(alias, "#")
		ids[who] = b.memberIDs(who)
	}
	for who, all := range c.Starts {
		for _, start := range all {
			starts[who] = append(starts[who], scenario.RecordedStart{FirstJoin: millis(start.FirstJoinMs) - besideJVMs.latency, ProcessID: start.ProcessID})
		}
	}
	for i := range s.Fleets {
		s.Fleets[i].MemberIDs, s.Fleets[i].Recorded = ids, starts
	}
	return s, b.pinTopics()
}
