package reproduce

import (
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/starter"
)

// choices are what a draft takes for what the log leaves open.
type choices struct {
	hypothesis
	silent     string        // the client of those that do not say which they are
	heartbeat  time.Duration // 0: the default of the client
	session    time.Duration // 0: as the evictions tell
	assignors  string        // as TOML; "": as the reasons tell
	client     string        // of all, by --client
	lossy      bool          // a network fault loses requests, instead of delivering them late
	deadLeader bool          // the member whose expiry ended a sync phase was the leader
	slowJoin   bool          // writes that time out were already slow during the join phase
	partitions int           // of each topic; 0: usualPartitions

	givenPartitions, givenMembers int // from --set; 0 if the user gave none

	fetchWait  time.Duration // how long a fetch waits for records; 0: the default
	batch      time.Duration // how long every batch takes; 0: there are no records
	stateful   bool          // Streams tasks have state, so they return to their instance after a restart
	outage     outage
	seed       int       // decides races; 0: the default
	plain      bool      // the inferred libraries refused the scenario
	static     bool      // the configuration has a group.instance.id
	config     []setting // from a configuration
	configured setting   // the client of that configuration
	set        []setting // by --set

	severalLate bool // see diagnosis.SeveralRejoinLate
	busyLoop    bool // see diagnosis.BusyInLoop
	pollLoop    bool // a client logs poll timeouts back to back
}

// tail is how long a run goes on after the end of the log, so that what comes too late is seen.
const tail = 10 * time.Second

// begin makes the first draft of a story.
func begin(s *story, c choices) *draft {
	d := &draft{story: s, choices: c, topics: 1, brokers: 1, duration: s.length + tail}
	if slices.ContainsFunc(s.lives, func(l *life) bool { return !l.joins }) {
		d.warmUp = gather
		if s.consumer { // partitions move one heartbeat at a time
			d.warmUp = 3 * gather
		}
	}
	d.giveFleets()
	for _, f := range d.fleets {
		d.configure(f)
	}
	if s.consumer {
		d.configureGroup()
	}
	if s.protocol() != Consumer {
		d.broker = append(d.broker, s.delay())
	}
	for _, v := range c.set {
		if ofBroker(v.key) {
			d.broker = set(d.broker, v)
		}
	}
	if len(s.brokers) > 1 || slices.ContainsFunc(s.events, func(e logs.Event) bool { return e.Kind == logs.GroupLoaded && e.Broker > 1 }) {
		d.brokers = 3
	}
	d.allowSessions()
	if s.sketch {
		d.placeSketch()
	} else {
		d.place()
		d.makeRoom()
	}
	if c.batch > 0 {
		d.useBatches()
	}
	d.sort()
	return d
}

// allowSessions widens the broker's limits to the session timeouts of members that it did accept.
func (d *draft) allowSessions() {
	const key = "group.min.session.timeout.ms"
	shortest := usualSessions[0]
	for _, f := range d.fleets {
		shortest = min(shortest, f.duration(sessionTimeout))
	}
	if shortest < usualSessions[0] && !slices.ContainsFunc(d.broker, func(s setting) bool { return s.key == key }) {
		d.broker = append(d.broker, setting{key, millis(shortest), assumed, "allows the session timeout"})
	}
}

// makeRoom starts the members earlier if a fault began before the log.
func (d *draft) makeRoom() {
	was := d.warmUp
	for _, a := range d.acts {
		if was > 0 && a.fault != "" && a.at < 0 && d.story.headless() < 0 {
			d.warmUp = max(d.warmUp, was-a.at.Round(time.Second))
		}
	}
	for i := range d.acts {
		if a := &d.acts[i]; a.do == scenario.Start && a.at == -was {
			a.at = -d.warmUp
		}
	}
}

// giveFleets gives every process to a fleet of the first library that the evidence suggests and that can be such a member.
func (d *draft) giveFleets() {
	s, c := d.story, &d.choices
	var logged, peers, silent setting
	if len(s.clients) > 0 {
		logged = s.clients[max(0, slices.IndexFunc(s.clients, func(c *clientFacts) bool { return c.member == "" }))].client()
	}
	for _, p := range slices.Backward(s.processes) {
		if known := s.library(p); known.value != "" {
			peers = setting{"client", known.value, assumed, "the library of other members"}
		}
	}
	if c.silent != "" {
		silent = setting{"client", c.silent, assumed, "members give no join reason; this library fits the log best"}
	}
	encoded, needed := d.consumerLibrary()
	if strings.HasPrefix(peers.value, logged.value+"-") { // client IDs show the library's version
		logged = peers
	}
	for _, p := range s.processes {
		options := []setting{s.library(p), logged, c.configured, peers, silent, encoded, needed}
		consumer := slices.ContainsFunc(p.lives, func(l *life) bool { return l.consumer })
		if s.silent(p) {
			options[3] = silent
		}
		static := p.static || c.static && s.vague
		options = slices.DeleteFunc(options, func(o setting) bool {
			profile, _ := consumers.FindProfile(o.value)
			return o.value == "" || c.plain || static && profile.AlwaysDynamic || consumer && !profile.HasConsumerProtocol()
		})
		client := append(options, setting{"client", consumers.Newest, assumed, "the log does not show the library"})[0]
		switch {
		case c.client != "":
			client = setting{"client", c.client, given, "--client"}
		case client.value == consumers.Newest && c.configured.value == "spring":
			client = c.configured
		}
		d.give(p, client, static)
	}
	d.avoidLoggedNames()
}

func (d *draft) give(p *process, c setting, static bool) {
	consumer := p.lives[0].consumer
	i := slices.IndexFunc(d.fleets, func(f *fleet) bool { return f.client.value == c.value && f.static == static && f.consumer == consumer })
	if i < 0 {
		name := starter.FleetName(d.group())
		if len(d.fleets) > 0 {
			name += "-" + c.value
		}
		if static && len(d.fleets) > 0 {
			name += "-static"
		}
		if len(d.fleets) > 0 && consumer != d.fleets[0].consumer {
			name += "-" + p.lives[0].protocol()
		}
		d.fleets = append(d.fleets, &fleet{name: name, client: c, static: static, consumer: consumer})
		i = len(d.fleets) - 1
	}
	d.fleets[i].members = append(d.fleets[i].members, p)
}
