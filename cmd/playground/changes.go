package main

import (
	"cmp"
	"slices"
	"strings"

	"simulate/sim/scenario"
)

// setting is one key of a formatted scenario.
type setting struct {
	owner string // the fleet, topic or table; "" at the top level
	key   string
}

// outline is what decides a run: every setting with its effective value, and the scripted events.
type outline struct {
	settings []setting // in the order of the file
	values   map[setting]string
	events   []string
}

var unquote = strings.NewReplacer(`"`, "", "[", "", "]", "")

// outlineOf reads the formatted scenario, which has a blank line before each table and one key on each line.
func outlineOf(s *scenario.Scenario) outline {
	o := outline{values: map[setting]string{}}
	var fleet string
	for table := range strings.SplitSeq(s.TOML(), "\n\n") {
		var header string
		if strings.HasPrefix(table, "[") {
			header, table, _ = strings.Cut(table, "\n")
			header = strings.Trim(header, "[]")
		}
		switch kind, _, _ := strings.Cut(header, "."); {
		case kind == "event":
			o.addEvent(header, table)
		case header == "fleet":
			fleet = nameIn(table)
			o.add("fleet "+fleet, table)
		case header == "fleet.config":
			o.add("fleet "+fleet, table)
		case kind == "fleet":
			o.add(strings.TrimPrefix(header, "fleet.")+" of "+fleet, table)
		case kind == "topic":
			o.add("topic "+nameIn(table), table)
		case kind != "expect" && kind != "sweep" && kind != "tune":
			o.add(header, table)
		}
	}
	return o
}

func pairsIn(table string) (pairs [][2]string) {
	for line := range strings.Lines(table) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " = ")
		pairs = append(pairs, [2]string{key, unquote.Replace(value)})
	}
	return pairs
}

// nameIn returns the name of a fleet or topic, which is its first key.
func nameIn(table string) string { return pairsIn(table)[0][1] }

func (o *outline) add(owner, table string) {
	for _, pair := range pairsIn(table) {
		s := setting{owner, pair[0]}
		if earlier, repeated := o.values[s]; repeated { // in an array of tables, such as a fleet's pauses
			o.values[s] = earlier + "; " + pair[1]
		} else if s.key != "name" && s.key != "description" {
			o.settings, o.values[s] = append(o.settings, s), pair[1]
		}
	}
}

func (o *outline) addEvent(header, table string) {
	var words []string
	for _, pair := range pairsIn(table) {
		if pair[0] == "do" {
			words = slices.Insert(words, 0, pair[1])
		} else {
			words = append(words, pair[0]+" "+pair[1])
		}
	}
	if text := strings.Join(words, ", "); header == "event" {
		o.events = append(o.events, text)
	} else {
		o.events[len(o.events)-1] += ", " + text
	}
}

// changes lists how a scenario differs from its baseline, as in "session.timeout.ms 45s → 2m".
func changes(baseText, text string) ([]string, error) {
	base, err := load(baseText)
	if err != nil {
		return nil, err
	}
	current, err := load(text)
	if err != nil {
		return nil, err
	}
	before, after := outlineOf(base.Scenario), outlineOf(current.Scenario)
	oneFleet := len(base.Scenario.Fleets) == 1 && len(current.Scenario.Fleets) == 1
	list, seen := []string{}, map[setting]bool{}
	for _, s := range slices.Concat(after.settings, before.settings) {
		if seen[s] || before.values[s] == after.values[s] {
			continue
		}
		seen[s] = true
		name := s.key
		if obvious := s.owner == "" || oneFleet && strings.HasPrefix(s.owner, "fleet "); !obvious {
			name = s.owner + ": " + s.key
		}
		list = append(list, name+" "+cmp.Or(before.values[s], "unset")+" → "+cmp.Or(after.values[s], "unset"))
	}
	for _, event := range after.events {
		if i := slices.Index(before.events, event); i >= 0 {
			before.events = slices.Delete(before.events, i, i+1)
		} else {
			list = append(list, "added "+event)
		}
	}
	for _, event := range before.events {
		list = append(list, "removed "+event)
	}
	return list, nil
}
