package remedy

import (
	"path"
	"slices"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// Fleets returns the fleets of a group.
func Fleets(s *scenario.Scenario, group string) []*scenario.Fleet {
	var fleets []*scenario.Fleet
	for i := range s.Fleets {
		if s.Fleets[i].Plan.Group == group {
			fleets = append(fleets, &s.Fleets[i])
		}
	}
	return fleets
}

// Runs reports whether a consumer, such as orders-1 or orders-1.2, belongs to the fleet.
func Runs(f *scenario.Fleet, who string) bool {
	return who[:max(0, strings.LastIndex(who, "-"))] == f.Name
}

// Path returns the --set key of a fleet's Kafka setting.
func Path(f *scenario.Fleet, key string) string { return "fleet." + f.Name + ".config." + key }

// IsClientPath reports whether a --set key is part of a fleet's client configuration.
func IsClientPath(key string) bool {
	return strings.HasPrefix(key, "fleet.") && (strings.Contains(key, ".config.") || strings.HasSuffix(key, ".static"))
}

// Affects reports whether an event can act on a member of the fleet.
func Affects(e *scenario.Event, f *scenario.Fleet) bool {
	return slices.ContainsFunc(e.Who, func(who scenario.Selector) bool { return Selects(who, f, f.Count) })
}

// Selects reports whether a selector can choose a member of a fleet that grows to the given size.
func Selects(s scenario.Selector, f *scenario.Fleet, size int) bool {
	switch s.Kind {
	case scenario.ByFleet:
		return s.Name == f.Name
	case scenario.ByMember:
		return Runs(f, s.Name)
	case scenario.ByGlob:
		for n := 1; n <= size; n++ {
			if ok, _ := path.Match(s.Name, f.Member(n)); ok { // the loader has checked the pattern
				return true
			}
		}
		return false
	case scenario.ByLeader:
		return s.Name == f.Plan.Group
	}
	return s.Name == f.Plan.Group || s.Name == f.Name // any of a group or of a fleet
}

// Stretch returns a copy of the scenario whose pauses, stalls, back-offs, network faults and restarts last Margin times as long.
func Stretch(s *scenario.Scenario) *scenario.Scenario {
	longer := *s
	longer.Events, longer.Fleets = slices.Clone(s.Events), slices.Clone(s.Fleets)
	for i := range longer.Events {
		// A fault that outlasts the run counts as permanent, which would hide the eviction of a healthy member.
		length, room := &longer.Events[i].For, s.Duration-s.Events[i].At-s.JitterOrDefault()-time.Second
		ends := length.Quantile(Usual) < room
		if stretch(length); ends && length.Quantile(Usual) > room {
			length.Cap = room
		}
		stretch(&longer.Events[i].Down)
	}
	for i := range longer.Fleets {
		f := &longer.Fleets[i]
		spring := &f.Plan.Config.Spring
		spring.BackOff, spring.BackOffMax = answer.WithMargin(spring.BackOff), answer.WithMargin(spring.BackOffMax)
		f.Pauses = slices.Clone(f.Pauses)
		for j := range f.Pauses {
			stretch(&f.Pauses[j].For)
		}
	}
	return &longer
}

func stretch(d *random.Distribution) {
	d.A, d.B, d.Cap, d.Values = answer.WithMargin(d.A), answer.WithMargin(d.B), answer.WithMargin(d.Cap), slices.Clone(d.Values)
	for i, v := range d.Values {
		d.Values[i] = answer.WithMargin(v)
	}
}

// CanChooseAssignor reports whether the application sets the assignor. Streams and Connect bring their own.
func CanChooseAssignor(f *scenario.Fleet) bool {
	return !strings.HasPrefix(f.Plan.Client, "streams") && f.Plan.Client != "connect"
}

// CanCooperate reports whether the fleet's client can be configured to use cooperative-sticky.
func CanCooperate(f *scenario.Fleet) bool {
	profile := Profile(f)
	_, has := profile.Assignor(Cooperative)
	_, subscription := profile.Requests()
	return has && !f.Plan.Config.ConsumerProtocol && CanChooseAssignor(f) && (subscription > 0 || !profile.OnJava()) // version 1 carries the owned partitions
}

// StaticObstacle explains why a fleet cannot use static membership. It returns "" if the fleet can.
func StaticObstacle(s *scenario.Scenario, f *scenario.Fleet) string {
	switch profile := Profile(f); {
	case profile.AlwaysDynamic:
		return profile.Name + " does not support static membership"
	case IsConnector(s, f):
		return "the tasks of a connector share their configuration, so they cannot have unique instance IDs"
	case s.IsDeployment(f):
		return "static membership needs stable pod names, and a Deployment has none"
	}
	return ""
}

// AtBaseline returns a scenario with the linked values of its config-baseline. It returns nil if they do not load.
func AtBaseline(s *scenario.Scenario) *scenario.Scenario {
	var undo []scenario.Override
	for _, d := range s.Drifts {
		key := "fleet." + d.Fleet + "." + d.Key
		switch table, rest, _ := strings.Cut(d.Key, "."); table {
		case "rollout", "group": // events and expectations depend on them
			continue
		case "broker", "brokers":
			key = d.Key
		case "partitions":
			key = "topic." + rest + ".partitions"
		}
		o, err := scenario.ParseOverride(key + "=" + d.Was)
		if err != nil || d.Was == "" {
			o = scenario.OverrideDefault(key)
		}
		undo = append(undo, o)
	}
	before, _, err := scenario.Load(s.Name, []byte(s.TOML()), undo...)
	if err != nil {
		return nil
	}
	return before
}
