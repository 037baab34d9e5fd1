package reproduce

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/clientlib"
	"simulate/sim/consumers"
	"simulate/sim/wire"
)

// writer identifies one client in one source.
type writer struct {
	source logs.Place // see Place.Log
	client string
}

// clientFacts is what one client's log reveals about its configuration.
type clientFacts struct {
	name         string
	group        string
	library      logs.Library
	member       wire.MemberID
	lastBeat     map[wire.MemberID]logs.Instant // has every member ID of the client; NoTime if no heartbeat is logged
	intervals    []time.Duration                // between heartbeats
	heartbeat    time.Duration                  // the interval that the coordinator asked for
	pollInterval time.Duration
	assignor     string
	partitions   int // the highest partition number, plus one
	assigned     int // partitions in its first assignment
	assignedAt   logs.Instant
	eager        bool
	holding      bool
	rejoinedWith bool // it rejoined while it held partitions
	outages      []logs.Instant
	pollTimeouts []logs.Instant
}

const mostSamples = 200

func (c *clientFacts) add(e *logs.Event) {
	c.group, c.library = cmp.Or(c.group, e.Group), cmp.Or(c.library, e.Library)
	if _, known := c.lastBeat[e.Member]; !known && e.Member != "" && len(c.lastBeat) < mostSamples {
		c.member, c.lastBeat[e.Member] = e.Member, logs.NoTime
	}
	if e.Details != nil && len(e.Details.Protocols) > 0 {
		c.assignor = cmp.Or(c.assignor, e.Details.Protocols[0])
	}
	for _, p := range e.Partitions {
		if n, err := strconv.Atoi(p[strings.LastIndexByte(p, '-')+1:]); err == nil {
			c.partitions = max(c.partitions, n+1)
		}
	}
	switch e.Kind {
	case logs.HeartbeatSent:
		if e.Library == logs.Java && e.Generation < 0 && e.Member != "" { // logged only when the interval changes
			c.heartbeat = cmp.Or(e.For, c.heartbeat)
			break
		}
		if last, ok := c.lastBeat[c.member]; ok && last != logs.NoTime && e.At != logs.NoTime && len(c.intervals) < mostSamples {
			c.intervals = append(c.intervals, e.At.Sub(last))
		}
		c.lastBeat[c.member] = e.At
	case logs.PollTimeout:
		if d, err := time.ParseDuration(strings.ReplaceAll(e.Text, " ", "")); err == nil {
			c.pollInterval = d
		}
		if len(c.pollTimeouts) < mostSamples && e.At != logs.NoTime {
			c.pollTimeouts = append(c.pollTimeouts, e.At)
		}
	case logs.PartitionsAssigned:
		if c.assigned <= 0 {
			c.assigned, c.assignedAt = int(e.Count), e.At
		}
		c.holding = c.holding || e.Count > 0
	case logs.PartitionsRevoked, logs.PartitionsLost, logs.ClientStarted:
		c.holding = false
		c.eager = c.eager || e.Text == logs.Eager
	case logs.JoinSent:
		c.rejoinedWith = c.rejoinedWith || c.holding
	case logs.SessionLost:
		c.member = ""
	case logs.CoordinatorLost:
		if len(c.outages) < mostSamples && e.At != logs.NoTime {
			c.outages = append(c.outages, e.At)
		}
	}
}

// client returns the setting for the library that wrote the log.
func (c *clientFacts) client() setting {
	if modelOf(c.library, c.name) == streamsClient.value {
		return streamsClient
	}
	if profile, ok := consumers.FindProfile(c.library.String()); ok {
		return setting{"client", profile.Name, observed, "this library wrote the client log"}
	}
	if clientlib.Of(c.library, "").HandlerHeartbeats {
		return setting{"client", "kafkajs", assumed, c.library.String() + " is not modelled; kafkajs also sends heartbeats between messages"}
	}
	return setting{"client", consumers.Newest, assumed, "the library that wrote the log (" + c.library.String() + ") is not modelled"}
}

// factsOf returns the log of a process, or nil.
func (s *story) factsOf(p *process) *clientFacts {
	for _, l := range p.lives {
		for _, c := range s.clients {
			if _, ok := c.lastBeat[l.id]; ok && l.id != "" || l.instance != "" && incident.ClientOf(c.member) == string(l.instance) {
				return c
			}
		}
	}
	return nil
}

// facts merges the client logs of a fleet.
func (d *draft) facts(f *fleet) clientFacts {
	var all clientFacts
	for _, c := range d.story.clients {
		if len(d.fleets) == 1 || c.client().value == f.client.value {
			all.intervals = append(all.intervals, c.intervals...)
			all.pollInterval, all.assignor = cmp.Or(all.pollInterval, c.pollInterval), cmp.Or(all.assignor, c.assignor)
			all.rejoinedWith, all.eager = all.rejoinedWith || c.rejoinedWith, all.eager || c.eager
		}
	}
	return all
}

func median(all []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(all))[len(all)/2]
}
