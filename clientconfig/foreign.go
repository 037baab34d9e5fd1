package clientconfig

import (
	"path/filepath"
	"regexp"

	"simulate/internal/textfmt"
	"simulate/sim/scenario"
)

var (
	logstashInput     = regexp.MustCompile(`(?m)^\s*kafka\s*\{\s*\w+\s*=>`)
	openShiftTemplate = regexp.MustCompile(`(?m)^kind: *"?Template"?\s*$`)
	kustomization     = regexp.MustCompile(`^kustomization\.ya?ml$`)
	chartValues       = regexp.MustCompile(`^values([.-][\w.-]+)?\.ya?ml$`)
)

// foreign reports whether a file is in a language that the parsers would misread, and says what to give instead.
func (m *merger) foreign(r *reader) bool {
	switch {
	case logstashInput.Match(r.text):
		r.wrongFile(`this is a Logstash pipeline, which is not read; give the "ConsumerConfig values:" block of its log`)
	case openShiftTemplate.Match(r.text):
		r.wrongFile("this is an OpenShift template; %s", m.render("oc process --local -o yaml -f", r.name))
	case kustomization.MatchString(filepath.Base(r.name)):
		m.note(nil, "%s is not applied; %s", scenario.Brief(r.name), m.render("kubectl kustomize", filepath.Dir(r.name)))
	default:
		return false
	}
	return true
}

// render gives the command that renders a template. The last word of the command is a path.
func (o *Options) render(command, path string) string {
	command += " " + textfmt.ShellWord(path)
	switch {
	case o.Linked:
		return "add the output of this command to config-from: " + command
	case o.service.directory != "":
		return "to read it, run: " + command + " | simulate init --from " + textfmt.ShellWord(o.service.directory) + " --from -"
	}
	return "to read it, run: " + command + " | simulate init --from -"
}

func helmCommand(values string) string {
	return "helm template " + textfmt.ShellWord(filepath.Dir(values)) + " -f"
}

// chartFields are the names that "helm create" and most charts use.
var chartFields = [][2]string{
	{"replicas", countKey}, {"replicaCount", countKey}, {"minReadySeconds", "rollout.min-ready"},
	{"strategy.rollingUpdate.maxSurge", "rollout.max-surge"}, {"strategy.rollingUpdate.maxUnavailable", "rollout.max-unavailable"},
}

// chartFacts takes the plain values of a Helm chart's values file.
func (m *merger) chartFacts(r *reader, values object) []entry {
	if !chartValues.MatchString(filepath.Base(r.name)) || len(values) == 0 {
		return nil
	}
	m.note(nil, "%s: the chart's templates are not applied; %s", scenario.Brief(r.name), m.render(helmCommand(r.name), r.name))
	w := workload{facts: append(facts(values, chartFields), podFacts(values, values)...)}
	if values.get("autoscaling.enabled").value == "true" && values.get("autoscaling.maxReplicas").file != nil {
		w.facts = append(w.facts, facts(values, [][2]string{
			{"autoscaling.minReplicas", "autoscaler.min"}, {"autoscaling.maxReplicas", "autoscaler.max"},
		})...)
	}
	if len(w.facts) > 0 {
		w.facts = append(w.facts, newFact(w.facts[0], "pod", "", ""), newFact(w.facts[0], "rollout.kind", "deployment", "assumed"))
	}
	w.addProbeDefaults()
	return w.facts
}
