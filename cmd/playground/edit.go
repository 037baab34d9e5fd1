package main

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/remedy"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// edit sets a control's key, applies an option, or adds a fault.
type edit struct {
	Key, Value     string
	Changes        []string // KEY=VALUE, as --set takes them
	Fault, At, For string
}

type editResult struct {
	Text     string             `json:"text"`
	Fleets   []string           `json:"fleets"`
	Fleet    int                `json:"fleet"`
	Controls map[string]control `json:"controls"`
	FaultAt  string             `json:"faultAt"` // the default time of a new fault
	Note     string             `json:"note"`    // what else the edits changed
	Refused  string             `json:"refused"` // the loader's reason for an edit that was not applied
}

// applyEdits changes the text in place, so that it keeps its comments. The result is always a valid scenario.
func applyEdits(text string, fleet int, edits []edit) (*editResult, error) {
	l, err := load(text)
	if err != nil {
		return nil, err
	}
	s := l.Scenario
	r := &editResult{Text: text, Fleet: max(0, min(fleet, len(s.Fleets)-1))}
	for _, change := range edits {
		e := editor{text: []byte(r.Text), scenario: s, fleet: &s.Fleets[r.Fleet], index: r.Fleet}
		if err = e.apply(change); err == nil {
			l, err = load(string(e.text))
		}
		if err != nil {
			r.Refused = problemsOf(err)[0].Text
			continue
		}
		if e.faultEnd > s.Duration {
			e.note += " It outlasts the run; increase duration in the TOML."
		}
		s, r.Text, r.Note = l.Scenario, string(e.text), strings.TrimSpace(r.Note+" "+e.note)
	}
	for _, f := range s.Fleets {
		r.Fleets = append(r.Fleets, f.Name)
	}
	r.Controls, r.FaultAt = controls(s, &s.Fleets[r.Fleet]), quietTime(s)
	return r, nil
}

// quietTime returns the middle of the longest period in which no scripted event starts.
func quietTime(s *scenario.Scenario) string {
	times := []time.Duration{0, s.Duration}
	for _, e := range s.Events {
		times = append(times, e.At)
	}
	slices.Sort(times)
	var start, longest time.Duration
	for i, t := range times[1:] {
		if t-times[i] > longest {
			start, longest = times[i], t-times[i]
		}
	}
	return metrics.Duration((start + longest/2).Truncate(time.Second))
}

// editor applies one edit to the text of a fleet.
type editor struct {
	text     []byte
	scenario *scenario.Scenario
	fleet    *scenario.Fleet
	index    int
	note     string
	faultEnd time.Duration
}

func (e *editor) apply(change edit) error {
	key, isSetting := strings.CutPrefix(change.Key, "config.")
	switch {
	case change.Fault != "":
		return e.addFault(change)
	case len(change.Changes) > 0:
		return e.applyOption(change.Changes)
	case key == rateKey:
		return e.setRate(change.Value)
	case key == "client":
		return e.switchClient(change.Value)
	case key == "count" && e.fleet.StartEvery >= e.scenario.Duration:
		return errors.New("events start this fleet's members one by one; change count and the start events in the TOML")
	case key == protocolKey && change.Value == "consumer":
		e.drop("the consumer protocol", remedy.SessionKey, remedy.HeartbeatKey, remedy.AssignorKey)
	case key == protocolKey:
		e.drop("the classic protocol", groupPrefix+remedy.SessionKey, groupPrefix+remedy.HeartbeatKey, remoteAssignorKey)
	case isSetting && change.Value == "":
		e.remove(key)
		return nil
	case isSetting && e.ownName(key) != key:
		e.remove(e.ownName(key))
	}
	return e.set(change.Key, change.Value)
}

// applyOption makes changes to any part of the scenario. Those of a fleet follow the rules of its controls.
func (e *editor) applyOption(changes []string) error {
	for _, change := range changes {
		key, value, _ := strings.Cut(change, "=")
		var err error
		i := slices.IndexFunc(e.scenario.Fleets, func(f scenario.Fleet) bool { return strings.HasPrefix(key, "fleet."+f.Name+".") })
		if i < 0 {
			err = e.setPath(key, value)
		} else {
			e.fleet, e.index = &e.scenario.Fleets[i], i
			err = e.apply(edit{Key: strings.TrimPrefix(key, "fleet."+e.fleet.Name+"."), Value: value})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (e *editor) setRate(rate string) error {
	i := firstTopic(e.scenario, e.fleet)
	switch {
	case i < 0:
		return errors.New("this fleet subscribes to no topic by name; set rate in the TOML")
	case rate == "":
		e.text, _ = scenario.WithoutKey(e.text, fmt.Sprintf("topic[%d].rate", i))
		return nil
	}
	return e.setPath("topic."+e.scenario.Topics[i].Name+".rate", rate)
}

func (e *editor) ownName(key string) string { return remedy.Profile(e.fleet).OwnName(key) }

func (e *editor) set(key, value string) error { return e.setPath("fleet."+e.fleet.Name+"."+key, value) }

func (e *editor) setPath(path, value string) (err error) {
	e.text, err = scenario.WithChanges(fileName, e.text, []scenario.Change{{Key: path, Value: value}})
	return err
}

func (e *editor) remove(key string) (removed bool) {
	e.text, removed = scenario.WithoutKey(e.text, fmt.Sprintf("fleet[%d].config.%s", e.index, key))
	return removed
}

// drop removes settings that the new client or protocol would refuse, and tells the user.
func (e *editor) drop(target string, keys ...string) {
	keys = slices.DeleteFunc(keys, func(key string) bool { return !e.remove(key) && !e.remove(e.ownName(key)) })
	if len(keys) > 0 {
		e.note = fmt.Sprintf("Removed for %s: %s.", target, strings.Join(keys, ", "))
	}
}

// switchClient carries the settings over under Kafka's names, which every client accepts.
func (e *editor) switchClient(name string) error {
	next, ok := consumers.FindProfile(name)
	if !ok {
		return e.set("client", name) // the loader lists the valid names
	}
	var unsupported []string
	for _, o := range remedy.Profile(e.fleet).Options {
		if o.Name != o.Key && e.remove(o.Name) {
			if err := e.set("config."+o.Key, e.scenario.Settings([]string{remedy.Path(e.fleet, o.Key)})[0]); err != nil {
				return err
			}
		}
	}
	for _, assignor := range e.fleet.Plan.Config.Assignors {
		if _, has := next.Assignor(assignor); !has || !next.Has(remedy.AssignorKey) {
			unsupported = []string{remedy.AssignorKey}
		}
	}
	e.drop(name, unsupported...)
	return e.set("client", name)
}

func (e *editor) addFault(f edit) error {
	if f.At == "" {
		f.At = quietTime(e.scenario)
	}
	var keys []scenario.Change
	add := func(key, value string) {
		keys = append(keys, scenario.Change{Key: key, Value: scenario.Literal(value)})
	}
	who := e.fleet.Member(1)
	at, _ := scenario.ParseDuration(f.At) // the loader reports invalid times
	length, _ := scenario.ParseDuration(f.For)
	e.faultEnd = at + length
	add("at", f.At)
	switch f.Fault {
	case "pause", "stall", "drop":
		add("do", f.Fault)
		add("for", f.For)
	case "scale-up":
		who, e.faultEnd = e.fleet.Name, at
		add("do", "scale")
		keys = append(keys, scenario.Change{Key: "to", Value: strconv.Itoa(sizeAt(e.scenario, e.fleet, at) + 1)})
	case "crash":
		add("do", "restart")
		keys = append(keys, scenario.Change{Key: "graceful", Value: "false"})
		add("down", f.For)
	case "deployment":
		who = e.fleet.Name
		add("do", "rolling-restart")
		add("down", f.For)
		const gap = 30 * time.Second
		add("gap", gap.String())
		e.faultEnd += time.Duration(e.fleet.Count-1) * (length + gap)
	default:
		return fmt.Errorf("unknown fault %q; use pause, stall, drop, crash, deployment or scale-up", f.Fault)
	}
	add("who", who)
	e.text, e.note = scenario.WithEvent(e.text, keys...), fmt.Sprintf("Added a %s of %s at %s.", f.Fault, who, f.At)
	return nil
}

// sizeAt returns the size of a fleet after the scripted scaling up to a time.
func sizeAt(s *scenario.Scenario, f *scenario.Fleet, at time.Duration) int {
	size, since := f.Count, time.Duration(0)
	for _, e := range s.Events {
		if e.Do == scenario.Scale && e.Who[0].Name == f.Name && since <= e.At && e.At <= at {
			size, since = e.To, e.At
		}
	}
	return size
}
