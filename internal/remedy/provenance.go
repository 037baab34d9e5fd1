package remedy

import (
	"slices"

	"simulate/internal/answer"
	"simulate/sim/scenario"
)

// Provenance says how much is known of a scripted fault. A field is true only if it holds for all of the fault's events.
type Provenance struct {
	Rated     bool // it has a daily rate
	Guessed   bool // its length is assumed; for a crash, which has none, its rate
	Undecided bool // its kind is assumed, because another fault explains the same logs
	Unnamed   bool // its member is assumed

	Timeout string // the key of an assumed timeout that the fault outlasted, or ""
	Cause   string // what the scenario says is behind the fault, or ""
}

// Provenance reads the events behind the subject's fault.
func (x Subject) Provenance() Provenance {
	worst, fleet := x.Fault.Worst(), x.Fleet()
	if fleet == nil || worst.By != "" {
		return Provenance{}
	}
	events := slices.DeleteFunc(slices.Clone(x.Scenario.Events), func(e scenario.Event) bool {
		otherKind := e.Do == scenario.Restart && e.Graceful != x.Fault.Kind.Planned()
		return string(e.Do) != worst.Verb || otherKind || len(e.Who) > 0 && !Affects(&e, fleet) && !affectsWorker(x.Scenario, &e, fleet)
	})
	all := func(is func(scenario.Event) bool) bool {
		return len(events) > 0 && !slices.ContainsFunc(events, func(e scenario.Event) bool { return !is(e) })
	}
	assumes := func(key string) bool {
		return all(func(e scenario.Event) bool { return slices.Contains(e.Assumed, key) })
	}
	p := Provenance{Undecided: assumes("do"), Unnamed: assumes("who")}
	if all(func(e scenario.Event) bool { return e.Cause == events[0].Cause }) {
		p.Cause = events[0].Cause
	}
	rated := all(func(e scenario.Event) bool { return e.PerDay > 0 })
	switch x.Fault.Kind {
	case answer.Crash:
		if worst.Verb != string(scenario.RollingRestart) { // that is a deployment without close()
			p.Rated, p.Guessed = rated, assumes("per-day")
		}
	case answer.Pause, answer.Stall, answer.Network:
		p.Rated, p.Guessed = rated, assumes("for")
		key := SessionKey
		if x.Fault.Kind == answer.Stall {
			key = PollKey
		}
		if !rated && x.Fault.Blame().HealthyEvictions > 0 && slices.Contains(fleet.Assumed, "config."+key) {
			p.Timeout = key
		}
	}
	return p
}

// IsCrash reports whether an event ends a process without closing its consumer.
func IsCrash(e *scenario.Event) bool {
	return e.Do == scenario.Kill || e.Do == scenario.Restart && !e.Graceful
}

// CrashesOften reports whether the rates of a scenario let each process of a group crash more than four times a day.
func CrashesOften(s *scenario.Scenario, group string) bool {
	const most = 4
	for _, f := range Fleets(s, group) {
		often := func(e scenario.Event) bool {
			return IsCrash(&e) && Affects(&e, f) && e.PerDay > most*float64(f.Count) && !slices.Contains(e.Assumed, "per-day")
		}
		if slices.ContainsFunc(s.Events, often) {
			return true
		}
	}
	return false
}

// PicksSlowRevoker reports whether a scenario gives a slow revoke callback to only some members. Under a cooperative
// assignor, it is chance whether those give up a partition and run it.
func PicksSlowRevoker(s *scenario.Scenario) bool {
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
		return e.Do == scenario.SlowRevoke && len(e.Who) > 0 && e.Who[0].Kind != scenario.ByFleet
	})
}

// hasMeasuredPause reports whether a scenario says how often its longest pause happens, and does not guess its length.
func hasMeasuredPause(s *scenario.Scenario) bool {
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
		return e.Do == scenario.Pause && e.PerDay > 0 && !slices.Contains(e.Assumed, "for")
	})
}
