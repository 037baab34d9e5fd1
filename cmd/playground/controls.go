package main

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/remedy"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

const (
	protocolKey       = "group.protocol"
	remoteAssignorKey = "group.remote.assignor"
	rateKey           = "rate"      // of the fleet's first topic
	groupPrefix       = "consumer." // of the group settings that replace the client's under KIP-848
)

// control is the state of one input of the page. It is disabled if it has only one choice.
type control struct {
	Key     string   `json:"key"`  // below the fleet, as --set takes it
	Name    string   `json:"name"` // in the client's own configuration
	Value   string   `json:"value"`
	Choices []choice `json:"choices"`
}

type choice struct {
	Value string `json:"value"`
	Label string `json:"label"`
}

// controls returns the inputs for a fleet by their element IDs.
func controls(s *scenario.Scenario, f *scenario.Fleet) map[string]control {
	profile, c := remedy.Profile(f), &f.Plan.Config
	timeout := func(key string, current time.Duration, seconds ...float64) control {
		var steps []int64
		for _, s := range seconds {
			steps = append(steps, int64(s*1000))
		}
		label := func(ms int64) string { return metrics.Duration(time.Duration(ms) * time.Millisecond) }
		return slider("config."+key, profile.OwnName(key), current.Milliseconds(), steps, label)
	}
	var clients []string
	for _, p := range consumers.Profiles() {
		clients = append(clients, p.Name)
	}
	pollKey, poll := remedy.PollKey, c.MaxPollInterval
	if !profile.Has(pollKey) {
		pollKey, poll = profile.RebalanceTimeoutKey(), cmp.Or(c.RebalanceTimeout, poll, c.SessionTimeout)
	}
	assignors := strings.Join(c.Assignors, `", "`)
	if len(c.Assignors) > 1 {
		assignors = `["` + assignors + `"]`
	}
	all := map[string]control{
		"session":    timeout(remedy.SessionKey, c.SessionTimeout, 6, 8, 10, 15, 20, 25, 30, 45, 60, 90, 120, 180, 300, 600),
		"heartbeat":  timeout(remedy.HeartbeatKey, c.HeartbeatInterval, 0.25, 0.5, 1, 2, 3, 5, 10, 15, 20, 30),
		"poll":       timeout(pollKey, poll, 5, 10, 20, 30, 45, 60, 90, 120, 180, 300, 450, 600, 900, 1800, 3600),
		"members":    slider("count", "", int64(f.Count), []int64{1, 2, 3, 4, 5, 6, 7, 8, 10, 12, 16, 20, 24, 32, 50, 100}, decimal),
		"client":     menu("client", profile.Name, clients...),
		"static":     menu("static", strconv.FormatBool(f.Static), "false", "true"),
		"protocol":   menu("config."+protocolKey, c.Protocol(), "classic", "consumer"),
		"assignor":   menu("config."+remedy.AssignorKey, assignors, profile.Assignors()...),
		"rate":       rateSlider(s, f),
		"per-record": perRecordSlider(s, f),
	}
	switch {
	case c.ConsumerProtocol:
		// These are the ranges that a broker allows by default.
		all["session"] = timeout(groupPrefix+remedy.SessionKey, c.SessionTimeout, 45, 50, 55, 60)
		all["heartbeat"] = timeout(groupPrefix+remedy.HeartbeatKey, c.HeartbeatInterval, 5, 7, 10, 15)
		all["assignor"] = menu("config."+remoteAssignorKey, c.RemoteAssignor, "", "uniform", "range")
	case !remedy.CanChooseAssignor(f):
		all["assignor"] = menu("config."+remedy.AssignorKey, "")
	}
	return all
}

// firstTopic returns the index of the first topic that a fleet subscribes to by name, or -1.
func firstTopic(s *scenario.Scenario, f *scenario.Fleet) int {
	return slices.IndexFunc(s.Topics, func(t scenario.Topic) bool { return slices.Contains(f.Plan.Topics, t.Name) })
}

func rateSlider(s *scenario.Scenario, f *scenario.Fleet) control {
	const perHour = 3600 // the slider counts records per hour, so that it can show any rate
	var current int64
	var steps []int64
	if i := firstTopic(s, f); i >= 0 {
		if rate := s.Topics[i].Rate; rate.Records > 0 {
			current = int64(float64(rate.Records) / rate.Per.Hours())
		}
		for _, perSecond := range []int64{0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000} {
			steps = append(steps, perSecond*perHour)
		}
	}
	c := slider(rateKey, "", current, steps, func(n int64) string {
		if n%perHour == 0 {
			return decimal(n/perHour) + "/s"
		}
		return decimal(n) + "/h"
	})
	c.useLabels()
	if c.Choices[0].Value == "0/s" {
		c.Choices[0] = choice{"", "none"}
	}
	if current == 0 {
		c.Value = ""
	}
	return c
}

func perRecordSlider(s *scenario.Scenario, f *scenario.Fleet) control {
	var steps []int64
	for _, ms := range []time.Duration{0, 1, 2, 5, 10, 20, 50, 100, 150, 200, 500, 1000} {
		steps = append(steps, int64(ms*time.Millisecond))
	}
	c := slider("per-record", "", int64(f.Plan.PerRecord.Quantile(0.5)), steps, func(n int64) string { return time.Duration(n).String() })
	c.useLabels()
	if !f.Plan.PerRecord.IsConstant() { // its step restores the distribution
		i := slices.IndexFunc(c.Choices, func(x choice) bool { return x.Value == c.Value })
		c.Value = s.Settings([]string{"fleet." + f.Name + ".per-record"})[0]
		c.Choices[i] = choice{c.Value, "median " + c.Choices[i].Label}
	}
	return c
}

// useLabels makes the labels the values, for a key that takes a unit.
func (c *control) useLabels() {
	current := c.Value
	for i, x := range c.Choices {
		if x.Value == current {
			c.Value = x.Label
		}
		c.Choices[i].Value = x.Label
	}
}

func decimal(n int64) string { return strconv.FormatInt(n, 10) }

func slider(key, name string, current int64, steps []int64, label func(int64) string) control {
	c := control{Key: key, Name: name, Value: decimal(current)}
	if i, found := slices.BinarySearch(steps, current); !found {
		steps = slices.Insert(steps, i, current)
	}
	for _, step := range steps {
		c.Choices = append(c.Choices, choice{decimal(step), label(step)})
	}
	return c
}

var (
	menuLabels = map[string]string{"": "default", "false": "dynamic", "true": "static", "consumer": "consumer (KIP-848)"}
	listSyntax = strings.NewReplacer("[", "", "]", "", `"`, "")
)

// menuLabel shortens a list of assignors to the preferred one.
func menuLabel(value string) string {
	items := strings.Split(listSyntax.Replace(value), ",")
	if len(items) > 1 {
		return items[0] + " (1st of " + strconv.Itoa(len(items)) + ")"
	}
	return cmp.Or(menuLabels[value], items[0])
}

func menu(key, current string, values ...string) control {
	c := control{Key: key, Value: current}
	if !slices.Contains(values, current) {
		values = append([]string{current}, values...)
	}
	for _, v := range values {
		c.Choices = append(c.Choices, choice{v, menuLabel(v)})
	}
	return c
}
