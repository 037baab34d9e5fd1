package main

import (
	"cmp"
	"math"

	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/trace"
	"simulate/sim/wire"
	"simulate/timeline"
)

// maxSteps limits the steps of all groups together, and with them the size of a reply.
const maxSteps = 20_000

// replay lets the page show a group at any time of a run. Times are in seconds.
type replay struct {
	Group      string      `json:"group"`
	End        float64     `json:"end"` // before the end of the run if there are too many steps
	Partitions []partition `json:"partitions"`
	Members    []member    `json:"members"`
	Steps      []step      `json:"steps"`

	indexes map[wire.TopicPartition]int
}

// partition is one that some member held. It exists from Since, and until Deleted unless that is 0.
type partition struct {
	Topic   string  `json:"topic"`
	Number  int32   `json:"number"`
	Since   float64 `json:"since"`
	Deleted float64 `json:"deleted,omitempty"`
}

type member struct {
	Name   string    `json:"name"`
	Since  []float64 `json:"since"` // when each of States began
	States []string  `json:"states"`
}

// step is one event. Partitions are indexes into those of the replay.
type step struct {
	At       float64 `json:"at"`
	Text     string  `json:"text"`
	Major    bool    `json:"major,omitempty"`    // playback pauses briefly on it
	State    string  `json:"state,omitempty"`    // that the group enters
	Consumer bool    `json:"consumer,omitempty"` // with State: the group uses the consumer protocol
	Who      string  `json:"who,omitempty"`
	Gains    []int   `json:"gains,omitempty"`
	Loses    []int   `json:"loses,omitempty"`
	Exits    bool    `json:"exits,omitempty"` // the member loses all its partitions
}

func seconds(t clock.Time) float64 { return math.Round(t.SinceStart().Seconds()*1e6) / 1e6 }

// replays returns the replay of each group of a report with its events and lanes.
func replays(r *runner.Report) []*replay {
	var all []*replay
	byGroup, byProcess := map[string]*replay{}, map[string]*replay{}
	for i := range r.Timeline.Groups {
		g := &r.Timeline.Groups[i]
		p := &replay{Group: textfmt.Clean(g.Name), indexes: map[wire.TopicPartition]int{}}
		all, byGroup[g.Name] = append(all, p), p
		for _, lane := range g.Members {
			byProcess[lane.Who] = p
		}
	}
	end, steps := r.At, 0
	for i := range r.Events {
		e := &r.Events[i]
		if steps >= maxSteps && e.At > r.Events[i-1].At {
			end = r.Events[i-1].At
			break
		}
		s := stepOf(e, r.Names)
		if s.Text == "" {
			continue
		}
		concerned := all
		if p := cmp.Or(byGroup[e.Group], byProcess[e.Who]); p != nil {
			concerned = []*replay{p}
		} else if e.Group != "" || e.Who != "" {
			continue
		}
		for _, p := range concerned {
			p.add(s, e)
			steps++
		}
	}
	created, deleted := topicChanges(r)
	for i, p := range all {
		p.End = seconds(end)
		p.addMembers(r.Timeline.Groups[i].Members, end)
		for tp, index := range p.indexes {
			p.Partitions[index].Since, p.Partitions[index].Deleted = seconds(created[tp]), seconds(deleted[tp.Topic])
		}
	}
	return all
}

func (p *replay) add(s step, e *trace.Event) {
	switch e.Kind {
	case trace.PartitionsAssigned:
		s.Who, s.Gains = textfmt.Clean(e.Who), p.indexesOf(e.Partitions)
	case trace.PartitionsRevoked, trace.PartitionsLost:
		s.Who, s.Loses = textfmt.Clean(e.Who), p.indexesOf(e.Partitions)
	case trace.ProcessExited:
		s.Who, s.Exits = textfmt.Clean(e.Who), true
	}
	p.Steps = append(p.Steps, s)
}

func (p *replay) indexesOf(partitions []wire.TopicPartition) (indexes []int) {
	for _, tp := range partitions {
		index, known := p.indexes[tp]
		if !known {
			index = len(p.Partitions)
			p.indexes[tp] = index
			p.Partitions = append(p.Partitions, partition{Topic: textfmt.Clean(tp.Topic), Number: tp.Partition})
		}
		indexes = append(indexes, index)
	}
	return indexes
}

func (p *replay) addMembers(lanes []timeline.Lane, end clock.Time) {
	for _, lane := range lanes {
		m := member{Name: textfmt.Clean(lane.Who)}
		for _, s := range lane.Segments {
			if s.Since > end {
				break
			}
			state := s.State.String()
			switch {
			case s.State == timeline.Parked && s.Count > 0:
				state = "rejoining" // a cooperative member keeps its partitions meanwhile
			case s.State == timeline.Parked:
				state = "waiting"
			}
			if n := len(m.States); n == 0 || m.States[n-1] != state {
				m.Since, m.States = append(m.Since, seconds(s.Since)), append(m.States, state)
			}
		}
		p.Members = append(p.Members, m)
	}
}

// topicChanges returns when partitions were added, and when the topics that are gone at the end were deleted.
func topicChanges(r *runner.Report) (created map[wire.TopicPartition]clock.Time, deleted map[string]clock.Time) {
	counts := map[string]int32{}
	for _, t := range r.Input.Topics {
		counts[t.Name] = int32(t.Partitions)
	}
	created, deleted = map[wire.TopicPartition]clock.Time{}, map[string]clock.Time{}
	for i := range r.Events {
		e := &r.Events[i]
		if e.Kind != trace.TopicChanged {
			continue
		}
		topic := e.Partitions[0].Topic
		if delete(deleted, topic); e.Members == 0 {
			deleted[topic] = e.At
		}
		for ; counts[topic] < e.Members; counts[topic]++ {
			created[wire.TopicPartition{Topic: topic, Partition: counts[topic]}] = e.At
		}
	}
	return created, deleted
}
