package reproduce

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/remedy"
	"simulate/sim/wire"
)

// The settings of the consumer protocol.
const (
	groupProtocol  = "group.protocol"
	remoteAssignor = "group.remote.assignor"
	groupSession   = remedy.GroupSessionKey
	groupHeartbeat = remedy.GroupHeartbeatKey
	brokerMinimum  = "group.consumer.min."
	brokerMaximum  = "group.consumer.max."
)

// The broker's defaults, which are also its lower limits.
const (
	defaultGroupSession   = 45 * time.Second
	defaultGroupHeartbeat = 5 * time.Second
)

// ofConsumerProtocol reports whether a key of [fleet.config] belongs to the consumer protocol and not to a client.
func ofConsumerProtocol(key string) bool {
	return key == groupProtocol || key == remoteAssignor || strings.HasPrefix(key, "consumer.")
}

// known returns a setting from --set or a configuration, or the zero setting.
func (c *choices) known(key string) setting {
	for _, s := range slices.Backward(slices.Concat(c.config, c.set)) {
		if s.key == key {
			return s
		}
	}
	return setting{}
}

func (c *choices) saysConsumer() bool {
	return strings.EqualFold(c.known(groupProtocol).value, quoted(wire.ConsumerProtocol))
}

// checkProtocol refuses options that contradict the protocol in the logs.
func (c *choices) checkProtocol(s *story) error {
	if f := (fleet{client: setting{value: c.client}}); s.consumer && !f.profile().HasConsumerProtocol() {
		return fmt.Errorf("--client %s: the logs show the consumer protocol (KIP-848); use java, spring, librdkafka or franz-go", c.client)
	}
	for _, v := range c.set {
		if v.key == groupProtocol && !strings.EqualFold(v.value, quoted(string(s.protocol()))) || v.key != groupProtocol && ofConsumerProtocol(v.key) && !s.consumer {
			return fmt.Errorf(`%s: the logs show a %s group; to compare protocols, omit this and run "simulate tune" on the scenario`, v.flag(), s.protocol())
		}
	}
	return nil
}

// consumerLibrary returns the library that member IDs, or else the hypothesis, point to.
func (d *draft) consumerLibrary() (logged, needed setting) {
	for _, l := range d.story.lives {
		if library := incident.LibraryOf(l.id); library != logs.NoLibrary {
			logged = setting{"client", library.String(), derived, "member IDs have this library's encoding"}
		}
		evicted := l.consumer && (l.end == expired || l.end == notRejoined)
		if l.consumer && l.end == expired && d.fate(l) == incident.FaultSlow {
			needed = setting{"client", "librdkafka", assumed, "only this library expires when it stops polling"}
		} else if evicted && transient(d.fate(l)) && l.next() != nil && l.next().id != l.id && needed.key == "" {
			needed = setting{"client", "franz-go", assumed, "only this library takes a new member ID if its process survives"}
		}
	}
	return logged, needed
}

// configureConsumer sets what the clients of a fleet decide under the consumer protocol.
func (d *draft) configureConsumer(f *fleet) {
	protocol := setting{groupProtocol, quoted(wire.ConsumerProtocol), observed, "the logs show it"}
	if d.choices.saysConsumer() {
		protocol = d.choices.known(groupProtocol)
	}
	f.settings = slices.DeleteFunc(f.settings, func(s setting) bool { // the loader explains a wrong --set
		classic := s.key == sessionTimeout || s.key == heartbeatInterval || s.key == assignorList
		return classic && (d.story.protocol() == Mixed || !slices.Contains(d.choices.set, s))
	})
	f.settings = slices.Insert(f.settings, 0, protocol)
	if known := d.choices.known(remoteAssignor); known.key != "" {
		f.settings = append(f.settings, known)
	} else if d.story.assignor == "range" {
		f.settings = append(f.settings, setting{remoteAssignor, `"range"`, observed, "the broker logged it"})
	}
}

// configureGroup gives all fleets the group's timers, and widens the broker's limits to them.
func (d *draft) configureGroup() {
	known := func(key string) setting {
		s := cmp.Or(d.choices.known(key), d.choices.known("group."+key))
		if s.key != "" {
			s.key = key
		}
		return s
	}
	heartbeat := cmp.Or(known(groupHeartbeat), d.loggedHeartbeat())
	session := cmp.Or(known(groupSession), d.groupSession(cmp.Or(heartbeat.duration(), defaultGroupHeartbeat)))
	usual := setting{groupHeartbeat, millis(defaultGroupHeartbeat), assumed, "the broker's default"}
	if beats := cmp.Or(d.choices.heartbeat, session.duration()/5); beats > 0 && beats < defaultGroupHeartbeat {
		usual.value, usual.why = millis(beats), "fits the log and the session timeout"
	}
	heartbeat = cmp.Or(heartbeat, usual)
	for _, f := range d.fleets {
		f.settings = append(f.settings, session, heartbeat)
		for _, s := range d.choices.set {
			if strings.HasPrefix(s.key, "consumer.") {
				f.settings = set(f.settings, s)
			}
		}
	}
	d.allow(sessionTimeout, session.duration(), defaultGroupSession, time.Minute)
	d.allow(heartbeatInterval, heartbeat.duration(), defaultGroupHeartbeat, 15*time.Second)
}

func (d *draft) allow(name string, value, least, most time.Duration) {
	key := brokerMinimum + name
	if value > most {
		key = brokerMaximum + name
	}
	if value > 0 && (value < least || value > most) && d.choices.known(key).key == "" {
		d.broker = append(d.broker, setting{key, millis(value), assumed, "allows the group's value"})
	}
}

func (d *draft) loggedHeartbeat() setting {
	var intervals []time.Duration
	for _, c := range d.story.clients {
		if c.heartbeat > 0 {
			return setting{groupHeartbeat, millis(c.heartbeat), observed, "the client logged it"}
		}
		if incident.ClientOf(c.member) == string(c.member) {
			intervals = append(intervals, c.intervals...)
		}
	}
	intervals = slices.DeleteFunc(intervals, func(d time.Duration) bool { return d < shortJoin }) // acknowledgements
	if len(intervals) < 3 {
		return setting{}
	}
	return setting{groupHeartbeat, millis(median(intervals).Round(shortJoin)), derived, "the client logs heartbeats at this interval"}
}

// groupSession infers the session timeout from the members that it evicted, and the static ones that it waited for.
func (d *draft) groupSession(heartbeat time.Duration) setting {
	var b, needed bounds // by the log, and by the hypothesis
	if d.story.sketch {
		b, _ = d.sketchBounds(d.fleets[0])
	}
	for _, l := range d.story.lives {
		switch f := l.fault; {
		case f == nil || !l.consumer:
		case f.Symptom == incident.SymptomExpired:
			d.boundGroupSession(&b, &needed, l, heartbeat)
		case l.end == left && l.instance != "":
			b.atLeast(since(f.At, f.Until))
			needed.atLeast(since(f.At, f.Until) + heartbeat)
		}
	}
	needed.atMost(b.most)
	needed.least = max(b.least, min(needed.least, cmp.Or(needed.most, needed.least)))
	value := needed.choose(slices.Concat([]time.Duration{cmp.Or(d.choices.session, defaultGroupSession), defaultGroupSession, 30 * time.Second, 10 * time.Second}, usualSessions)...)
	s := b.setting(groupSession, value, defaultGroupSession)
	s.why = strings.Replace(s.why, "client's", "broker's", 1)
	return s
}

func (d *draft) boundGroupSession(b, needed *bounds, l *life, heartbeat time.Duration) {
	s, f := d.story, l.fault
	b.atMost(since(f.Since, f.At))
	if f.For > 0 {
		silent := f.For - f.Overdue // a paused client's own timer fires late
		b.atLeast(silent)
		b.atMost(silent + heartbeat)
	} else if d.fate(l) == incident.FaultSlow {
		needed.atMost(since(f.Since, f.At) - d.fleetOf(l.process).patience())
	}
	if next := l.next(); next != nil {
		needed.atLeast(s.at(l.until) - s.at(next.from))
	}
	if facts := s.factsOf(l.process); facts != nil && f.Successor != l.id && !transient(d.fate(l)) && l.end == expired {
		if beat, ok := facts.lastBeat[l.id]; ok {
			b.atLeast(since(beat, f.At))
			b.atMost(since(beat, f.At))
		}
	}
}

// boundConsumerPatience narrows max.poll.interval.ms by a member of a consumer group that exceeded it.
func boundConsumerPatience(b *bounds, l *life) {
	polled := since(l.fault.Since, l.fault.At) - l.fault.For
	if l.end == expired && l.fault.For == 0 {
		polled -= min(polled/2, defaultGroupSession)
	}
	b.atMost(polled)
}

// longestRevocation returns a time that the rebalance timeout allowed a member.
func (s *story) longestRevocation() time.Duration {
	longest := s.slowest.For()
	for i := range s.faults {
		if f := &s.faults[i]; s.consumer && f.Symptom == incident.SymptomLateJoin {
			longest = max(longest, since(f.At, f.Until))
		}
	}
	return longest
}
