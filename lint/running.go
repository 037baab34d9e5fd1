package lint

import (
	"fmt"
	"path"
	"slices"
	"time"

	"simulate/sim/scenario"
)

// This file finds the settings that members have when an event hits them, after earlier restarts have changed them.

// picks reports whether an event is certain to act on member n of a fleet, and whether it may.
func picks(e *scenario.Event, f *scenario.Fleet, n int) (certain, possible bool) {
	for _, s := range e.Who {
		switch s.Kind {
		case scenario.ByFleet:
			certain = certain || s.Name == f.Name
		case scenario.ByMember:
			name, _ := scenario.SplitThread(s.Name)
			certain = certain || name == f.Member(n)
		case scenario.ByGlob:
			matches, _ := path.Match(s.Name, f.Member(n)) // the loader has checked the pattern
			certain = certain || matches
		default:
			possible = possible || Selects(s, f, n)
		}
	}
	return certain, certain || possible
}

// lastChange returns the event that gave member n of a fleet the settings that it has at a time, or -1.
func (v *view) lastChange(f *scenario.Fleet, n int, at time.Duration) int {
	for _, i := range slices.Backward(v.changes) {
		e := &v.Events[i]
		turn := e.At
		if e.Do == scenario.RollingRestart && whole(e, f) {
			turn += time.Duration((n-1)/max(e.Batch, 1)) * (e.Down.Quantile(0.5) + e.Gap)
		}
		if turn >= at {
			continue
		}
		if certain, _ := picks(e, f, n); certain {
			return i
		}
	}
	return -1
}

// running is a fleet with the settings that some of its members have at one time.
type running struct {
	*scenario.Fleet
	sessionKey string // the --set key of their session.timeout.ms
}

func (v *view) after(change int, f *scenario.Fleet) running {
	r := running{f, "fleet." + f.Name + ".config." + sessionTimeout}
	if change < 0 {
		return r
	}
	r.Fleet = new(*f)
	r.Plan.Config = v.Events[change].Plan.Config
	if f.Plan.Config.ConsumerProtocol || v.places.Has(eventKey(change, "config."+sessionTimeout)) {
		r.sessionKey = fmt.Sprintf("event.%d.config.%s", change+1, sessionTimeout)
	}
	return r
}

// targets returns the fleets that an event may act on, once for each protocol and session timeout among their members.
func (v *view) targets(e *scenario.Event) (all []running) {
	for _, at := range v.fleetsOf(e.Who) {
		f := &v.Fleets[at]
		var changes []int
		for n := 1; n <= v.most[f.Name] && len(v.changes) > 0; n++ {
			if _, possible := picks(e, f, n); possible {
				changes = append(changes, v.lastChange(f, n, e.At))
			}
		}
		if changes == nil {
			changes = []int{-1}
		}
		first := len(all)
		for _, change := range slices.Compact(changes) {
			r := v.after(change, f)
			if c := &r.Plan.Config; !slices.ContainsFunc(all[first:], func(o running) bool {
				return o.Plan.Config.ConsumerProtocol == c.ConsumerProtocol && o.Plan.Config.SessionTimeout == c.SessionTimeout
			}) {
				all = append(all, r)
			}
		}
	}
	return all
}

// spared counts by protocol the members of a group that an event leaves alone.
func (v *view) spared(e *scenario.Event, group string) (classic, migrated int) {
	for i := range v.Fleets {
		f := &v.Fleets[i]
		if f.Plan.Group != group || f.StartAt > e.At || v.goneBy(e.At, f) {
			continue
		}
		for n := 1; n <= f.Count; n++ {
			switch certain, _ := picks(e, f, n); {
			case certain:
			case v.after(v.lastChange(f, n, e.At), f).Plan.Config.ConsumerProtocol:
				migrated++
			default:
				classic++
			}
		}
	}
	return classic, migrated
}
