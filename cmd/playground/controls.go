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
func controls(f *scenario.Fleet) map[string]control {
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
		"session":   timeout(remedy.SessionKey, c.SessionTimeout, 6, 8, 10, 15, 20, 25, 30, 45, 60, 90, 120, 180, 300, 600),
		"heartbeat": timeout(remedy.HeartbeatKey, c.HeartbeatInterval, 0.25, 0.5, 1, 2, 3, 5, 10, 15, 20, 30),
		"poll":      timeout(pollKey, poll, 5, 10, 20, 30, 45, 60, 90, 120, 180, 300, 450, 600, 900, 1800, 3600),
		"members":   slider("count", "", int64(f.Count), []int64{1, 2, 3, 4, 5, 6, 7, 8, 10, 12, 16, 20, 24, 32, 50, 100}, decimal),
		"client":    menu("client", profile.Name, clients...),
		"static":    menu("static", strconv.FormatBool(f.Static), "false", "true"),
		"protocol":  menu("config."+protocolKey, c.Protocol(), "classic", "consumer"),
		"assignor":  menu("config."+remedy.AssignorKey, assignors, profile.Assignors()...),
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

func menu(key, current string, values ...string) control {
	c := control{Key: key, Value: current}
	if !slices.Contains(values, current) {
		values = append([]string{current}, values...)
	}
	for _, v := range values {
		c.Choices = append(c.Choices, choice{v, cmp.Or(menuLabels[v], listSyntax.Replace(v))})
	}
	return c
}
