package lint

import (
	"time"

	"simulate/internal/liveness"
	"simulate/sim/scenario"
)

// This file finds the ways in which a static member of a consumer group exits without leaving, and returns too early.

const closeGracefully = "shut down gracefully"

func unreleasedInstanceID(v *view) {
	v.eachRestart(func(i int, e *scenario.Event, f running) {
		down := e.Down.Quantile(0.5)
		switch limit, name := closeLimit(f.Fleet); {
		case renamesPods(e), e.Plan != nil && !e.Plan.Config.ConsumerProtocol:
		case !e.Graceful:
			v.returnsEarly(eventKey(i, "do"), f.Fleet, 0, down, "", closeGracefully)
		case limit > 0 && rare(f.Plan.Processing) > limit:
			v.returnsEarly(eventKey(i, "do"), f.Fleet, 0, down, "a batch can outlast the "+in(limit)+" "+name+". Then ", "raise the "+name)
		}
	})
	for i := range v.Events {
		e := &v.Events[i]
		if e.Do != scenario.Kill && e.Do != scenario.Pause && e.Do != scenario.Stall {
			continue
		}
		for _, f := range v.targets(e) {
			if e.Do != scenario.Kill {
				v.killedByProbe(eventKey(i, "for"), f.Fleet, rare(e.For), e.Do == scenario.Pause)
			} else if f.Pod != nil {
				v.returnsEarly(eventKey(i, "do"), f.Fleet, 0, 0, "the kubelet restarts the container at once, so ", closeGracefully)
			} else if back := v.nextStart(e, f.Fleet); back != nil && (back.Plan == nil || back.Plan.Config.ConsumerProtocol) {
				v.returnsEarly(eventKey(i, "do"), f.Fleet, 0, back.At-e.At, "", closeGracefully)
			}
		}
	}
	for i := range v.Fleets {
		f := &v.Fleets[i]
		var longest time.Duration
		for _, p := range f.Pauses {
			longest = max(longest, rare(p.For))
		}
		v.killedByProbe(fleetKey(i, "pauses"), f, longest, true)
		v.killedByProbe(fleetKey(i, "processing"), f, rare(f.Plan.Processing), false)
	}
}

// returnsEarly reports a member that is silent for a while, is killed, and starts again after being down.
func (v *view) returnsEarly(path string, f *scenario.Fleet, silent, down time.Duration, cause, fix string) {
	c, back := &f.Plan.Config, down+f.Plan.Boot.Quantile(0.5)
	if !f.Static || !c.ConsumerProtocol || f.Plan.Client == "franz-go" || silent+back >= c.SessionTimeout {
		return
	}
	returns := ""
	if back > 0 {
		returns = "returns after " + in(back) + " and "
	}
	// In a crash loop, each dynamic incarnation would leave a stale member that holds partitions.
	loops := v.happensTo(f, func(e scenario.Event) bool { return e.Do == scenario.CrashLoop })
	v.report(path, cure{fix + ", or use dynamic membership", "fleet." + f.Name + ".static=false"}.withoutSetIf(loops),
		"%sa killed static member of %s %sfails with UNRELEASED_INSTANCE_ID. The old member keeps the ID until its %s session timeout expires",
		cause, f.Name, returns, in(c.SessionTimeout))
}

// closeLimit returns how long a shutdown may take before the process ends without leaving, or 0, and what limits it.
func closeLimit(f *scenario.Fleet) (limit time.Duration, name string) {
	limit = f.Plan.Config.Spring.ShutdownTimeout
	if f.Pod != nil && (limit == 0 || f.Pod.Grace < limit) {
		return max(f.Pod.Grace, time.Millisecond), "grace period"
	}
	return limit, "shutdown-timeout"
}

// killedByProbe reports a pause or a busy application that fails the liveness probe and then outlasts the shutdown.
func (v *view) killedByProbe(path string, f *scenario.Fleet, length time.Duration, paused bool) {
	if f.Pod == nil || f.Pod.Liveness == nil {
		return
	}
	const cause, fix = "the liveness probe restarts the container, which cannot shut down in time. Then ", "relax the probe"
	l := f.Pod.Liveness
	detected := liveness.InPause(f).Limit()
	limit, _ := closeLimit(f)
	if killed := detected + f.Pod.Grace; paused && length > killed {
		v.returnsEarly(path, f, killed, 0, cause, fix)
	}
	// A busy member keeps heartbeating until max.poll.interval.ms.
	if killed := l.PollWithin + detected + limit; !paused && l.PollWithin > 0 && length > killed && killed < f.Plan.Config.MaxPollInterval {
		v.returnsEarly(path, f, 0, 0, cause, fix)
	}
}

// nextStart returns the first start or scale event that can bring back a killed member under its own ID, or nil.
func (v *view) nextStart(kill *scenario.Event, f *scenario.Fleet) *scenario.Event {
	for _, i := range v.EventOrder() {
		e := &v.Events[i]
		if e.At < kill.At || e.Do != scenario.Start && e.Do != scenario.Scale {
			continue
		}
		for n := 1; n <= v.most[f.Name]; n++ {
			_, killed := picks(kill, f, n)
			_, started := picks(e, f, n)
			if killed && started && (e.Do == scenario.Start || n <= e.To) && (e.Instance == nil || *e.Instance == f.Member(n)) {
				return e
			}
		}
	}
	return nil
}
