package reproduce

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// hypothesis chooses one candidate for every fault of a story.
type hypothesis struct {
	kind   incident.FaultKind
	rivals []incident.FaultKind // the kinds that have a hypothesis of their own
	fenced []string             // the consumers that may have fenced themselves

	minorLeaves bool // leaves keep their likeliest cause
	worseFault  bool // the logs show more than leaves, or leaves with the timing of poll timeouts
	oneHang     bool // see hasOneHang
	clientGiven bool // so the hypothesis cannot assume another library

	pollInterval time.Duration // see knownPollInterval
}

// pick returns the kind of a fault. If the hypothesis's own kind is no candidate, it takes one that no rival covers.
func (h hypothesis) pick(f *incident.Fault) incident.FaultKind {
	stay := since(f.Since, f.At)
	tooEarly := stay > 0 && stay < h.pollInterval-Within // for a poll timeout
	shutdown := (h.oneHang || tooEarly || h.worseFault && f.Successor == "") && f.Kinds[0] == incident.FaultDeployment
	if (h.minorLeaves || shutdown) && f.Symptom == incident.SymptomLeft {
		return f.Kinds[0]
	}
	// The doubt about members that returned says nothing about one that did not.
	if f.Kinds[0] == incident.FaultCrash && slices.Contains(h.rivals, h.kind) && !slices.Contains(h.rivals, incident.FaultCrash) {
		return incident.FaultCrash
	}
	// A late request explains a fencing, but says nothing about the evictions of other consumers.
	bystander := h.kind == incident.FaultNetwork && len(h.fenced) > 0 && !slices.Contains(h.fenced, f.Client)
	if slices.Contains(f.Kinds, h.kind) && !bystander {
		return h.kind
	}
	if f.Symptom == incident.SymptomReplaced { // a stall in place of that restart would outweigh the fault under test
		return f.Kinds[0]
	}
	if f.Kinds[0] == incident.FaultCrash && h.kind == incident.FaultRestart { // a pause would make a longer session seem to help
		return incident.FaultCrash
	}
	return f.Kinds[max(0, slices.IndexFunc(f.Kinds, func(k incident.FaultKind) bool {
		needsLibrdkafka := k == incident.FaultSlow && f.Symptom == incident.SymptomExpired && f.UsesConsumerProtocol()
		return !slices.Contains(h.rivals, k) && !needsLibrdkafka
	}))]
}

// joinedTooEarly reports whether the presumed successor of a member is another consumer with the same client ID. A process that
// survives rejoins only after its eviction. librdkafka does so earlier after a network fault, but then a pause is no candidate.
func (h hypothesis) joinedTooEarly(f *incident.Fault) bool {
	kind := h.pick(f)
	evicted := f.Symptom == incident.SymptomNotRejoined || f.Symptom == incident.SymptomExpired && slices.Contains(f.Kinds, incident.FaultRestart)
	cutOff := kind == incident.FaultNetwork && slices.Contains(f.Kinds, incident.FaultPause)
	survives := kind == incident.FaultSlow || kind == incident.FaultPause || cutOff
	return evicted && survives && f.Successor != "" && f.Until < f.At
}

// silencers are the faults that can make a session expire. The logs list the likeliest three; the user may know better.
var silencers = []incident.FaultKind{incident.FaultCrash, incident.FaultRestart, incident.FaultPause, incident.FaultNetwork, incident.FaultSlow}

// candidateFaults returns the faults of a group, with what the options add to the evidence.
func candidateFaults(g *incident.Group, o *Options, c *choices) []incident.Fault {
	heartbeat := c.givenDuration(heartbeatInterval)
	// In a planned change all waits are short. If they recur, they are the client's usual time to rejoin.
	waits := slices.DeleteFunc(slices.Clone(g.Faults), func(f incident.Fault) bool { return f.Symptom != incident.SymptomLateJoin })
	usual := o.Assume == "" && len(waits) > 1 && diagnosis.Planned(g)
	all := slices.DeleteFunc(slices.Clone(g.Faults), func(f incident.Fault) bool {
		return !needsSketch(g) && f.Symptom == incident.SymptomLateJoin && f.Until != logs.NoTime &&
			(usual || since(f.At, f.Until) <= heartbeat+atOnce)
	})
	profile, _ := consumers.FindProfile(o.Client)
	neverTimesOut := o.Client != "" && !profile.Has(maxPollInterval) && o.Assume != incident.FaultSlow
	extra := o.Assume
	for _, same := range incident.GroupFaults(all) {
		if slices.Contains(same[0].Kinds, extra) {
			extra = "" // it is about the worst fault or the worst undecided one, so the others keep their candidates
		}
		if len(same[0].Kinds) > 1 {
			break
		}
	}
	if extra == "" && profile.HandlerSilent && (o.Assume == "" || o.Assume == incident.FaultSlow) {
		extra = incident.FaultSlow
	}
	for i := range all {
		f := &all[i]
		f.Handler = f.Handler && o.Client == "" && (o.Assume == "" || o.Assume == incident.FaultPause)
		if o.Client == logs.FranzGo.String() && f.UsesConsumerProtocol() { // which the member IDs may not show
			f.Library = logs.FranzGo
		}
		if gone := f.Symptom == incident.SymptomExpired && f.Until == logs.NoTime; gone && len(f.Kinds) > 1 &&
			f.Kinds[0] == incident.FaultCrash && profile.Framework == consumers.Streams { // which the client IDs did not show
			f.Kinds, f.Also = slices.Concat([]incident.FaultKind{incident.FaultDeployment}, f.Kinds[:2]), slices.Concat(f.Kinds[2:], f.Also)
			f.Detail = incident.DetailStays
		}
		// A process that stopped without LeaveGroup and never returned was shut down, not restarted.
		if i := slices.Index(f.Also, incident.FaultRestart); i >= 0 && f.Until == logs.NoTime && o.Assume != incident.FaultRestart {
			f.Also = union(slices.Concat(f.Also[:i], f.Also[i+1:]), incident.FaultDeployment)
		}
		if f.Symptom == incident.SymptomReplaced && len(f.Kinds) > 1 && neverTimesOut {
			f.Kinds = slices.DeleteFunc(slices.Clone(f.Kinds), func(k incident.FaultKind) bool { return k == incident.FaultSlow })
		}
		extra := extra
		if f.Detail == faultdetail.Revoking && o.Client != "" && !profile.CallbackSilent {
			f.Detail, f.Also = incident.NoDetail, slices.DeleteFunc(slices.Clone(f.Also), func(k incident.FaultKind) bool { return k == incident.FaultSlow })
		} else if f.Detail == faultdetail.Revoking && profile.CallbackSilent && o.Assume == "" {
			extra = incident.FaultSlow
		}
		silenced := f.Symptom == incident.SymptomExpired && len(f.Kinds) > 2 && slices.Contains(silencers, extra)
		unlikely := slices.Contains(f.Also, extra) && (o.Assume != "" || f.Symptom != incident.SymptomLeft)
		if (silenced || unlikely) && !slices.Contains(f.Kinds, extra) {
			// For such a library a slow handler has the effect of a pause, so that candidate needs no run of its own.
			others := slices.DeleteFunc(slices.Clone(f.Kinds), func(k incident.FaultKind) bool { return k == incident.FaultPause })
			// A library adds a candidate. Only --assume rules the less likely ones out.
			f.Also = slices.DeleteFunc(slices.Clone(f.Also), func(k incident.FaultKind) bool { return k == extra || o.Assume != "" })
			if len(others) < len(f.Kinds) {
				f.Also = union(f.Also, incident.FaultPause)
			}
			f.Kinds = append([]incident.FaultKind{extra}, others...)
		}
	}
	return all
}

// preferShutdowns makes a shutdown the likeliest cause of each leave that can be one. Under an autoscaler, some leaves have
// the timing of a poll timeout by chance.
func preferShutdowns(faults []incident.Fault) {
	for i := range faults {
		if f := &faults[i]; f.Symptom == incident.SymptomLeft && slices.Contains(f.Kinds, incident.FaultDeployment) {
			f.Kinds = union([]incident.FaultKind{incident.FaultDeployment}, f.Kinds...)
		}
	}
}

// knownPollInterval returns the max.poll.interval.ms that the user gave, or the default if leaves recur with its timing.
// It returns 0 if no member stayed that long, because a run without a poll timeout would then pass for slow processing.
func (c *choices) knownPollInterval(faults []incident.Fault) time.Duration {
	timed := slices.DeleteFunc(slices.Clone(faults), func(f incident.Fault) bool {
		return !diagnosis.LeftAtPollTimeout(f) || (since(f.Since, f.At)-kafka.DefaultPollInterval).Abs() >= incident.LateJoin
	})
	interval := c.givenDuration(maxPollInterval)
	if interval == 0 && len(timed) > 1 {
		interval = kafka.DefaultPollInterval
	}
	mayHaveExpired := func(f incident.Fault) bool {
		return slices.Contains(f.Kinds, incident.FaultSlow) && since(f.Since, f.At) >= interval-Within
	}
	if !slices.ContainsFunc(faults, mayHaveExpired) {
		return 0
	}
	return interval
}

// hasOneHang reports whether the only two leaves without a reason began and ended one long join phase. The second member had
// stopped polling. For the first, a restart is likelier than a stall at another time.
func hasOneHang(g *incident.Group, faults []incident.Fault) bool {
	leaves := slices.DeleteFunc(slices.Clone(faults), func(f incident.Fault) bool {
		return f.Symptom != incident.SymptomLeft || !slices.Contains(f.Kinds, incident.FaultSlow)
	})
	if len(leaves) != 2 || leaves[0].Kinds[0] != incident.FaultDeployment || leaves[1].Kinds[0] != incident.FaultSlow {
		return false
	}
	return since(leaves[0].At, leaves[1].At) > time.Minute && slices.ContainsFunc(g.Rebalances, func(r incident.Rebalance) bool {
		return since(r.At, leaves[0].At).Abs() < incident.BrokerLag && r.Prepared >= leaves[1].At
	})
}

// hypotheses returns one hypothesis for each candidate of the most serious undecided fault. With plainLeaves, the
// doubt about leaves does not displace a member's real fault.
func hypotheses(ranked [][]incident.Fault, assume incident.FaultKind, plainLeaves bool) ([]hypothesis, error) {
	worseFault := slices.ContainsFunc(ranked, func(same []incident.Fault) bool { return same[0].Symptom <= incident.SymptomLateJoin })
	minorLeaves := plainLeaves && worseFault
	worseFault = worseFault || len(ranked) > 0 && len(ranked[0]) > 1 && diagnosis.LeftAtPollTimeout(ranked[0][0])
	var kinds, possible []incident.FaultKind
	for _, same := range ranked {
		minor := minorLeaves && same[0].Symptom == incident.SymptomLeft || briefBesideRemoval(ranked, same)
		if kinds == nil || len(kinds) == 1 && len(same[0].Kinds) > 1 && !minor {
			lead := kinds // if the worst fault has the same symptom and can explain this one too, that is the likeliest
			if kinds = same[0].Kinds; len(lead) == 1 && slices.Contains(kinds, lead[0]) && same[0].Symptom == ranked[0][0].Symptom {
				kinds = union(slices.Clone(lead), kinds...)
			}
		}
		possible = union(possible, same[0].Kinds...)
	}
	h := hypothesis{kind: assume, rivals: kinds, fenced: selfFenced(ranked), minorLeaves: minorLeaves, worseFault: worseFault}
	switch {
	case slices.Contains(possible, assume):
		return []hypothesis{h}, nil
	case assume != "" && kinds == nil:
		return nil, fmt.Errorf("--assume %s: the logs show no fault to explain", scenario.Brief(string(assume)))
	case assume != "":
		return nil, fmt.Errorf("--assume %s: the logs do not support this fault; use %s", scenario.Brief(string(assume)), kindList(possible))
	case kinds == nil:
		return []hypothesis{{}}, nil
	}
	var all []hypothesis
	for _, kind := range kinds {
		h.kind = kind
		all = append(all, h)
	}
	return all, nil
}

// selfFenced returns the consumers whose fencing a late request of their own can explain.
func selfFenced(ranked [][]incident.Fault) (clients []string) {
	for _, f := range slices.Concat(ranked...) {
		if f.Symptom == incident.SymptomFenced && slices.Contains(f.Kinds, incident.FaultNetwork) {
			clients = union(clients, f.Client)
		}
	}
	return clients
}

// briefBesideRemoval reports whether some faults are only short waits, in a log whose worst fault removed a member.
func briefBesideRemoval(ranked [][]incident.Fault, same []incident.Fault) bool {
	matters := func(f incident.Fault) bool { return !isBriefWait(f) }
	return ranked[0][0].Symptom <= incident.SymptomRemoved && !slices.ContainsFunc(same, matters)
}

// isBriefWait reports whether a fault is a wait of a length that a healthy group has too.
func isBriefWait(f incident.Fault) bool {
	return f.Symptom == incident.SymptomLateJoin && f.Until != logs.NoTime && since(f.At, f.Until) < diagnosis.NoticeableWait
}

func union[T comparable](set []T, more ...T) []T {
	for _, v := range more {
		if !slices.Contains(set, v) {
			set = append(set, v)
		}
	}
	return set
}

func kindList(kinds []incident.FaultKind) string {
	var names []string
	for _, k := range kinds {
		names = append(names, string(k))
	}
	return strings.Join(names, ", ")
}

// kinds returns the faults that a hypothesis stands for, the most serious first.
func (h hypothesis) kinds(ranked [][]incident.Fault) []incident.FaultKind {
	var all []incident.FaultKind
	for _, same := range ranked {
		all = union(all, h.pick(&same[0]))
	}
	return all
}

// fate returns the fault that ends a membership in this draft.
func (d *draft) fate(l *life) incident.FaultKind {
	switch {
	case d.hangs(l):
		return incident.FaultCrash
	case l.fault != nil:
		return d.choices.pick(l.fault)
	case l.end == left || l.end == vanished || l.end == replaced:
		return incident.FaultDeployment
	}
	return incident.FaultCrash
}

// mayBeBusy reports whether a member of a crash loop may have sent heartbeats without polling until it was killed.
func (d *draft) mayBeBusy(l *life) bool {
	return d.choices.busyLoop && l.end == expired && !transient(d.fate(l))
}

// hangs reports whether a member stops polling in this draft, and is killed while a rebalance waits for it.
func (d *draft) hangs(l *life) bool {
	return l.fault != nil && l.fault.Detail == faultdetail.Hung && d.choices.pick(l.fault) == incident.FaultSlow
}

// attachFaults links each membership to the fault that ended it.
func (s *story) attachFaults() {
	for i := range s.faults {
		f := &s.faults[i]
		if f.Symptom == incident.SymptomLateJoin {
			continue
		}
		if s.consumer {
			s.attachConsumerFault(f)
			continue
		}
		for _, l := range s.lives {
			if l.end != stays && l.id == f.Member && (l.id != "" || s.events[l.until].At == f.At) {
				l.fault = f
			}
		}
	}
}

// survives reports whether a run fits the log about as well as the best one. A race can cost a true hypothesis a
// rebalance or two, but not a stuck rebalance. A deployment has to have the log's shorter waits too.
func (t *trial) survives(best *trial) bool {
	if t == nil || t.score.waits > best.score.waits && (t.draft.choices.kind == incident.FaultDeployment || t.lacksStuckRebalance()) {
		return false
	}
	if t != best && t.draft.needsTinyTimeout() {
		return false
	}
	return t.wrongRemovals() <= best.wrongRemovals() && t.score.miscount <= best.score.miscount+2+t.rebalances.Logged/5
}

// wrongRemovals is by how many the evictions and leaves differ from the log, apart from races. In a loop of poll timeouts,
// a batch begins right after an assignment. A scripted stall that is a moment early ends in an expiry instead of a leave.
func (t *trial) wrongRemovals() int {
	const overrunsPerRace, leastLoop = 5, 10
	overruns := len(t.draft.overruns())
	if t.draft.choices.kind != incident.FaultSlow || overruns < leastLoop {
		return t.score.removals
	}
	return max(0, t.score.removals-2*(overruns/overrunsPerRace)) // a race costs one removal of each kind
}

// needsTinyTimeout reports whether a draft assumes a timeout below the shortest session timeout that brokers allow by default.
// Any leave has the timing of such a timeout.
func (d *draft) needsTinyTimeout() bool {
	return slices.ContainsFunc(d.fleets, func(f *fleet) bool {
		return slices.ContainsFunc(f.settings, func(s setting) bool {
			return (s.key == sessionTimeout || s.key == maxPollInterval) && s.origin == assumed && s.duration() < kafka.MinSession
		})
	})
}

func (t *trial) verdict() Verdict {
	switch {
	case t == nil:
		return NotReproduced
	case t.draft.story.sketch && t.score.removals > 0:
		return NotReproduced
	case t.draft.story.sketch && t.rebalances.Logged > 2*t.rebalances.Simulated+2:
		return PartlyReproduced
	case t.draft.story.sketch:
		return Approximated
	case t.score.removals == 0 && t.score.miscount == 0 && t.score.waits == 0 && t.missingEpochs == 0:
		return Reproduced
	case t.draft.story.routine && t.score.miscount <= 1+t.rebalances.Logged/2: // races decide which joins share a rebalance
		return Approximated
	case t.score.miscount >= t.rebalances.Logged:
		return NotReproduced
	}
	return PartlyReproduced
}
