package remedy

import (
	"math"
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/liveness"
	"simulate/sim/scenario"
)

// ProbeThreshold returns the failureThreshold that a fleet's liveness probe needs for the pauses below a session timeout
// and the batches below a poll interval. It returns 0 if the probe restarts the pod in none of them.
func (x *Exposure) ProbeThreshold(f *scenario.Fleet, session, poll time.Duration) int {
	return max(liveness.InPause(f).Threshold(longestBelow(x.freezes, session)),
		liveness.InBatch(f).Threshold(longestBelow(x.batches, poll)))
}

func longestBelow(lengths []time.Duration, limit time.Duration) (longest time.Duration) {
	for _, d := range lengths {
		if d < limit {
			longest = max(longest, d)
		}
	}
	return longest
}

// relaxProbe returns the proposal to raise each fleet's threshold to ProbeThreshold. It is zero if the subject's will do.
func (z *sizer) relaxProbe(session, poll time.Duration) Proposal {
	needed := z.ProbeThreshold(z.fleet, session, poll)
	return when(needed > 0, Proposal{
		Title: "liveness failureThreshold " + strconv.Itoa(needed),
		Cost:  "With failureThreshold " + strconv.Itoa(needed) + ", a hung pod restarts later.",
		changes: eachFleet(func(f *scenario.Fleet) []scenario.Change {
			stricter := f.Pod != nil && f.Pod.Liveness != nil && f.Pod.Liveness.Failures < needed
			return changeIf(stricter, liveness.ThresholdKey(f), strconv.Itoa(needed))
		}),
	})
}

// withProbe adds the result of relaxProbe, which may be zero, to the proposal of a longer timeout.
func (p Proposal) withProbe(timeout string, probe Proposal) Proposal {
	if probe.changes != nil {
		p.Title = timeout + " " + Span(p.size) + ", longer probe"
		p.Cost, p.changes = p.Cost+" "+probe.Cost, both(p.changes, probe.changes)
	}
	return p
}

// tolerantProbe proposes a threshold that outlasts every transient fault. The session timeout has to outlast a pause too,
// or it evicts the member that the probe has spared.
func (z *sizer) tolerantProbe() Proposal {
	p := z.relaxProbe(math.MaxInt64, math.MaxInt64)
	if pause := longestBelow(z.freezes, math.MaxInt64); p.changes != nil && z.During == answer.Pause && pause > z.Session.Tolerates {
		p = z.longerSession(pause).withProbe("session", p)
	}
	// The restarts are part of the harm of what failed the probe.
	if z.During == answer.Stall || z.During == answer.Pause {
		p.Faults = []answer.Fault{z.During}
	}
	if z.During == answer.Stall {
		p.Cost = "Relax the probe only if the stall is slow work: a hung pod then restarts later."
		waitsForService := func(e scenario.Event) bool {
			return e.Do == scenario.Stall && e.Cause == answer.Dependency && Affects(&e, z.fleet)
		}
		if slices.ContainsFunc(z.Subject.Scenario.Events, waitsForService) {
			p.Cost = "A restart ends the scripted stall, but it cannot repair another service."
		}
	}
	return p
}

// probedInBoot reports whether a fleet's liveness probe can restart a pod that is still booting.
func probedInBoot(f *scenario.Fleet) bool {
	return f.Pod != nil && f.Pod.Startup == nil && liveness.InBoot(f.Pod.Liveness).Restarts(f.Plan.Boot.Quantile(Usual))
}

func (z *sizer) delayProbe() Proposal {
	delay := func(f *scenario.Fleet) string { return Span(answer.Covering(f.Plan.Boot.Quantile(Usual), 0)) }
	return Proposal{Title: "liveness initial delay of " + delay(z.fleet), changes: eachFleet(func(f *scenario.Fleet) []scenario.Change {
		return changeIf(probedInBoot(f), "fleet."+f.Name+".pod.liveness.initial-delay", delay(f))
	})}
}

// probeCheck returns the way in which a kind of fault fails a fleet's liveness probe.
func probeCheck(f *scenario.Fleet, kind answer.Fault) liveness.Check {
	switch kind {
	case answer.Pause:
		return liveness.InPause(f)
	case answer.Stall, answer.SlowBatch, answer.SlowCallback, answer.ListenerError:
		return liveness.InBatch(f)
	}
	return liveness.Check{}
}
