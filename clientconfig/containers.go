package clientconfig

import (
	"regexp"
	"slices"
	"strings"

	"simulate/sim/scenario"
)

var (
	sidecarName       = regexp.MustCompile(`envoy|istio|linkerd|proxy|sidecar|nginx|fluent|filebeat|promtail|otel|datadog|vault|exporter`)
	frameworkVariable = regexp.MustCompile(`(?i)^(spring|quarkus|micronaut|dotnet|aspnetcore)[._]`)
)

// containersOf returns the containers of a Kubernetes object.
func (m *merger) containersOf(owner string) []*workload {
	return slices.DeleteFunc(slices.Clone(m.services), func(w *workload) bool { return !w.kubernetes || w.owner != owner })
}

// containerNamed finds or adds a container. A patch refers to containers by name, in any order.
func (m *merger) containerNamed(owner, name string, at entry) *workload {
	for _, w := range m.containersOf(owner) {
		if w.container == "" {
			w.container = name
		}
		if name == "" || w.container == name {
			return w
		}
	}
	w := &workload{at: at, kubernetes: true, owner: owner, container: name}
	m.services = append(m.services, w)
	return w
}

// evidence scores how likely a container is to run the application. Each sign outweighs all later ones.
func (w *workload) evidence(application []entry) (score int) {
	for _, sign := range []bool{w.consumes(), w.configures(application), w.container == w.owner, !sidecarName.MatchString(w.container + " " + w.image)} {
		if score *= 2; sign {
			score++
		}
	}
	return score
}

// nameContainers gives the application's container the name of its object. The others are OBJECT.CONTAINER.
func (m *merger) nameContainers(application []entry, selector string) {
	for _, first := range m.services {
		if !first.kubernetes || first.name != "" {
			continue
		}
		best, highest := first, -1
		for _, w := range m.containersOf(first.owner) {
			w.name, w.sidecar = w.owner+"."+w.container, true
			if score := w.evidence(application); score > highest {
				best, highest = w, score
			} else if score == highest {
				best.tied = true
			}
		}
		if best.sidecar = false; best.name != selector {
			best.name = best.owner
		}
	}
}

// noteContainer names the choice among several containers. A linked scenario repeats only a guess at each load.
func (m *merger) noteContainer(w *workload) {
	var others []string
	for _, other := range m.containersOf(w.owner) {
		if other != w {
			others = append(others, scenario.Quote(other.name))
		}
	}
	if others == nil || m.Linked && !w.tied {
		return
	}
	verb := "read as"
	if w.tied {
		verb = "assumed to be"
	}
	m.note(&w.at, "container %s is %s the application; select another with %s %s",
		scenario.Quote(w.container), verb, m.option("consumer"), strings.Join(others, " or "))
}

// checkInstanceID notes a group.instance.id that is random, or the same in all replicas. A log shows only one process,
// code may extend the application's own key, and a variable such as HOSTNAME may replace a default, so none of these counts.
func (m *merger) checkInstanceID(e *entry) {
	c := m.config
	if c.Static == nil || e == nil || e.defaulted || e.doubt != "" {
		return
	}
	named := func(how string) {
		s := *c.Static
		s.Key, s.Value = "instance-ids", how
		c.Deployment = append(c.Deployment, s)
	}
	if isRandom(e.value) {
		named("random")
		return
	}
	if hasPlaceholder(e.value) || strings.Contains(e.value, "$") ||
		e.rule == &ownRule && !e.env || e.file.format == Logged || e.file.format == ToolOutput {
		return
	}
	if slices.ContainsFunc(c.Deployment, func(s Setting) bool {
		return (s.Key == countKey || s.Key == "autoscaler.max") && s.Value.(int64) > 1
	}) {
		c.SharedInstanceID = true
		named("shared")
		m.note(e, "%s. Use a StatefulSet's pod name as the ID. If a script sets the ID, write instance-ids = \"stable\" in the fleet",
			SharedInstanceIDText)
	}
}

// SharedInstanceIDText describes Config.SharedInstanceID.
const SharedInstanceIDText = "all replicas have the same group.instance.id, so the pods fence each other"
