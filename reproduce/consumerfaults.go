package reproduce

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// endsInConsumerGroup reports whether the group was a consumer group when a membership ended.
func (s *story) endsInConsumerGroup(l *life) bool {
	return l.end != stays && ofConsumerGroup(&s.events[l.until])
}

func (l *life) protocol() string {
	if l.consumer {
		return wire.ConsumerProtocol
	}
	return wire.ClassicProtocol
}

// next returns the following membership of the same process, or nil.
func (l *life) next() *life {
	if i := slices.Index(l.process.lives, l) + 1; i < len(l.process.lives) {
		return l.process.lives[i]
	}
	return nil
}

// consumerOnset is onset for an eviction from a consumer group.
func (d *draft) consumerOnset(a *act, l *life) {
	s, f := d.story, d.fleetOf(l.process)
	end, session, heartbeat := s.at(l.until), f.duration(groupSession), f.duration(groupHeartbeat)
	if !l.consumer {
		session, heartbeat = f.duration(sessionTimeout), f.heartbeat()
	}
	if l.end == notRejoined {
		told := end - f.duration(f.profile().RebalanceTimeoutKey())
		a.at, a.aims = d.revocationCause(f, told)-longPoll, -1
		if f.client.value != "librdkafka" { // a stalled Java consumer would leave first
			a.do = scenario.SlowRevoke
			a.delay = told - a.at
		}
		return
	}
	if a.at = end - session + heartbeat/2; a.fault == incident.FaultSlow {
		a.at -= f.patience()
	}
	if l.joins {
		a.at = max(a.at, s.at(l.from)+shortJoin)
	}
}

// revocationCause returns the time of the epoch bump that made a member revoke at a time. If that was before the log,
// a new member causes it.
func (d *draft) revocationCause(f *fleet, told time.Duration) time.Duration {
	s := d.story
	for i := range s.events {
		if s.events[i].Kind == logs.EpochBumped && s.at(i) <= told+onGrid && told-s.at(i) <= f.duration(groupHeartbeat)+Within {
			return s.at(i)
		}
	}
	if told > Within {
		return told - f.duration(groupHeartbeat)
	}
	a := d.newcomer(f, told-f.duration(groupHeartbeat))
	a.note = "assumed: a new member started the rebalance before the log begins"
	d.add(a)
	return a.at
}

// placeConsumerGroup adds what ends no membership: slow revocations and changed topics.
func (d *draft) placeConsumerGroup() {
	s := d.story
	for i := range s.faults {
		f := &s.faults[i]
		l := s.life(f.Member)
		if f.Symptom != incident.SymptomLateJoin || l == nil || d.choices.pick(f) != incident.FaultSlow || onlyInAssign(f) ||
			slices.ContainsFunc(s.events, func(e logs.Event) bool { return e.Kind == logs.Preparing && e.At == f.At }) {
			continue
		}
		a, told := d.faultAct(incident.FaultSlow, f, l.process), since(s.start, f.At)
		a.at = d.revocationCause(d.fleetOf(l.process), told) - longPoll
		a.lasts, a.guessed = cmp.Or(since(f.At, f.Until), s.length+pastLog-told), f.Until == logs.NoTime
		if a.do == scenario.Stall {
			a.lasts += told - a.at
		}
		d.add(a)
	}
	for i := range s.events {
		if e := &s.events[i]; e.Kind == logs.EpochBumped && e.Reason == trace.MetadataChanged {
			d.more++
			d.add(act{
				at: s.at(i) - justTime, do: scenario.Partitions, aims: i, ends: -1,
				keys: []pair{{"topic", `"topic-1"`}, {"count", strconv.Itoa(d.partitions() + d.more)}},
				note: "assumed: a new partition stands for the changed topic or subscription that bumped the epoch",
			})
		}
	}
}

// onlyInAssign reports whether a slow assign callback delayed nothing that a coordinator logs.
func onlyInAssign(f *incident.Fault) bool {
	return f.Detail == faultdetail.OnAssign && f.Symptom == incident.SymptomLateJoin && f.Since == f.At
}

// placeAssignCallbacks adds those callbacks.
func (d *draft) placeAssignCallbacks() {
	for i := range d.story.faults {
		f := &d.story.faults[i]
		if l := d.story.life(f.Member); l != nil && onlyInAssign(f) {
			a := d.faultAct(incident.FaultSlow, f, l.process)
			a.at, a.lasts = since(d.story.start, f.At)+time.Second, since(f.At, f.Until)-time.Second // once it has its partitions
			d.add(a)
		}
	}
}

// placeConsumerStart completes the start of a process in a consumer group.
func (d *draft) placeConsumerStart(a *act, l *life) {
	if f := d.fleetOf(l.process); slices.ContainsFunc(l.process.lives, func(o *life) bool { return o.from <= l.from && o.consumer != f.consumer }) {
		a.keys = []pair{{"config", "{ group.protocol = " + quoted(l.protocol()) + " }"}}
	}
	if l.refusal != nil && d.choices.pick(l.refusal) == incident.FaultRestart { // the log ends before the eviction
		kill := d.faultAct(incident.FaultRestart, l.refusal, l.process)
		kill.at = a.at - assumedRestart
		d.add(kill)
	}
}

// sketchConsumerFault adds the faults of a sketch that differ under the consumer protocol, and reports whether it did.
func (d *draft) sketchConsumerFault(a act, fault *incident.Fault, f *fleet) bool {
	at, rest, timer := a.at, since(fault.At, fault.Until), f.duration(f.profile().RebalanceTimeoutKey())
	switch {
	case fault.Symptom == incident.SymptomFenced && a.fault == incident.FaultRestart:
		if d.has(func(b act) bool { return b.do == scenario.Kill && at-b.at < f.duration(groupSession) }) {
			return true // another attempt of the same restart
		}
		a.at -= assumedRestart
		d.add(act{at: at, do: scenario.Start, who: a.who, aims: -1, ends: -1})
		if f.client.value != "franz-go" {
			d.add(act{at: at + f.duration(groupSession), do: scenario.Start, who: a.who, aims: -1, ends: -1, note: "assumed: it is restarted until it can join"})
		}
	case a.do == scenario.SlowRevoke && fault.Symptom != incident.SymptomLateJoin:
		a.at, a.lasts, a.guessed = at-timer-time.Second, timer+max(cmp.Or(rest, timer/2), f.heartbeat()), rest == 0
		d.add(d.newcomer(f, at-timer))
	default:
		return false
	}
	d.add(a)
	return true
}
