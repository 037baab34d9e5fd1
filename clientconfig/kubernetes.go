package clientconfig

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"simulate/sim/scenario"
)

var workloadKinds = []string{"Deployment", "StatefulSet", "DeploymentConfig", "Rollout", "ReplicaSet", "DaemonSet", "Job", "Pod"}

// These tables map the fields of manifests to the keys of scenario.LinkedValue.
var (
	workloadFields = [][2]string{
		{"spec.replicas", countKey},
		{"spec.strategy.rollingUpdate.maxSurge", "rollout.max-surge"},
		{"spec.strategy.rollingUpdate.maxUnavailable", "rollout.max-unavailable"},
		{"spec.minReadySeconds", "rollout.min-ready"},
	}
	containerFields = [][2]string{
		{"readinessProbe.periodSeconds", "pod.readiness"},
		{"livenessProbe.initialDelaySeconds", "pod.liveness.initial-delay"},
		{"livenessProbe.periodSeconds", "pod.liveness.period"},
		{"livenessProbe.timeoutSeconds", "pod.liveness.timeout"},
		{"livenessProbe.failureThreshold", "pod.liveness.failures"},
	}
	autoscalerFields = [][2]string{
		{"spec.minReplicas", "autoscaler.min"}, {"spec.minReplicaCount", "autoscaler.min"},
		{"spec.maxReplicas", "autoscaler.max"}, {"spec.maxReplicaCount", "autoscaler.max"},
		{"spec.behavior.scaleDown.stabilizationWindowSeconds", "autoscaler.stabilization"},
		{"spec.advanced.horizontalPodAutoscalerConfig.behavior.scaleDown.stabilizationWindowSeconds", "autoscaler.stabilization"},
	}
	triggerFields = [][2]string{{"metadata.lagThreshold", "autoscaler.lag"}, {"metadata.consumerGroup", groupKey}, {"metadata.topic", topicsKey}}

	percentage = regexp.MustCompile(`^(100|\d\d?)%$`)
	sleep      = regexp.MustCompile(`sleep[ ,]+(\d+)`)
)

func newFact(at entry, key, value, note string) entry {
	at.rule, at.key, at.value, at.note, at.env = &factRule, key, value, note, false
	return at
}

func facts(o object, fields [][2]string) (all []entry) {
	for _, f := range fields {
		if e := o.get(f[0]); e.file != nil {
			all = append(all, newFact(e, f[1], e.value, ""))
		}
	}
	return all
}

// fact converts the value of a manifest field.
func fact(key, text string) (value any, problem string) {
	least, most, unit := int64(1), int64(100_000), ""
	switch key {
	case "pod", "pod.liveness":
		return map[string]any{}, ""
	case "rollout.kind", "pod.kind":
		return text, ""
	case "rollout.max-surge", "rollout.max-unavailable":
		if least = 0; percentage.MatchString(text) {
			return text, ""
		}
	case "rollout.min-ready", "pod.grace", "pod.liveness.initial-delay", "autoscaler.stabilization", "autoscaler.cooldown":
		least, unit = 0, "s"
	case "pod.readiness", "pod.liveness.period", "pod.liveness.timeout", "autoscaler.polling":
		unit = "s"
	case "pod.liveness.failures":
		most = 1000
	case "autoscaler.min":
		least = 0
	case "autoscaler.lag":
		most = 1 << 30
	}
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case err != nil || n < least || n > most:
		return nil, "expected a number from " + strconv.FormatInt(least, 10) + " to " + strconv.FormatInt(most, 10)
	case unit != "":
		return strconv.FormatInt(n, 10) + unit, ""
	}
	return n, ""
}

// manifest is a Kubernetes object.
type manifest struct {
	object
	kind, name string
}

func (m *merger) addObject(o object) {
	m.objects = append(m.objects, manifest{o, o.get("kind").value, o.get("metadata.name").value})
}

// configMap returns the data of a ConfigMap, or only one key of it, and marks that as used.
func (m *merger) configMap(name, key string) (data object) {
	for _, o := range m.objects {
		if o.kind != "ConfigMap" || o.name != name {
			continue
		}
		for i, e := range o.object {
			var ok bool
			if e.spelled, ok = strings.CutPrefix(e.spelled, "data."); ok && (key == "" || key == e.spelled) {
				o.object[i].referenced, e.referenced = true, false
				data, m.expanded = append(data, e), m.expanded+len(e.spelled)+len(e.value)
			}
		}
	}
	if m.expanded > maxExpanded {
		m.objects = nil
	}
	return data
}

// maxExpanded bounds the bytes that references to ConfigMaps stand for.
const maxExpanded = 4 * MostBytes

var embeddedFile = regexp.MustCompile(`\.(ya?ml|properties|json|conf|env|ini|toml)$`)

// mounted returns the variables and the files in the data of a ConfigMap.
func (m *merger) mounted(data object, prefix string) (all []entry) {
	for _, e := range data {
		if !embeddedFile.MatchString(e.spelled) {
			e.spelled, e.env = below("", prefix+e.spelled), true
			all = append(append(all, e), m.nested(e)...)
		} else if text := squash(e.value); aboutKafka.MatchString(text) || groupLike.MatchString(text) {
			all = append(all, m.embedded(e, e.spelled)...)
		}
	}
	m.see(all)
	return all
}

// readObjects adds the workloads, and returns the entries that belong to none.
func (m *merger) readObjects() (entries []entry) {
	for _, o := range m.objects {
		if slices.Contains(workloadKinds, o.kind) {
			m.addContainers(o)
		}
	}
	for _, o := range m.objects {
		switch o.kind {
		case "HorizontalPodAutoscaler", "ScaledObject":
			entries = append(entries, m.addAutoscaler(o)...)
		case "ConfigMap":
			for _, e := range m.mounted(slices.DeleteFunc(o.under("data."), func(e entry) bool { return e.referenced }), "") {
				if len(m.services) > 0 {
					e.inactive = "no workload refers to it"
				}
				entries = append(entries, e)
			}
		case "Secret":
			for _, e := range append(o.under("data."), o.under("stringData.")...) {
				e.env, e.value, e.inactive = true, unknownValue, "it is in a Secret"
				entries = append(entries, e)
			}
		case "Kafka": // this and the next are Strimzi's
			entries = append(entries, brokerEntries(o.under("spec.kafka.config."))...)
		case "KafkaTopic":
			entries = append(entries, facts(o.object, [][2]string{{"spec.partitions", "partitions." + cmp.Or(o.get("spec.topicName").value, o.name)}})...)
		default:
			w := workload{entries: joinLists(m.foldVariables(o.under("spec.")))}
			if !slices.Contains(workloadKinds, o.kind) && w.consumes() {
				m.note(&o.object[0], "pods and rollouts are not read for kind %s", scenario.Quote(o.kind))
				custom := m.workloadNamed(cmp.Or(o.name, o.kind), o.object[0])
				custom.entries, custom.facts = append(custom.entries, w.entries...), append(custom.facts, facts(o.object, workloadFields[:1])...)
			}
		}
	}
	return entries
}

func (m *merger) addContainers(o manifest) {
	pod := o.under("spec.template.spec.")
	if o.kind == "Pod" {
		pod = o.under("spec.")
	}
	containers := pod.list("containers")
	if containers == nil { // a patch
		containers = []object{nil}
	}
	shared, volumes := o.rolloutFacts(), pod.list("volumes")
	owner := cmp.Or(o.name, o.kind)
	for _, w := range m.containersOf(owner) { // a patch also affects the containers that it omits
		w.facts = slices.Concat(w.facts, shared, podFacts(pod, nil))
	}
	for _, c := range containers {
		if len(m.services) > maxCandidates {
			return
		}
		w := m.containerNamed(owner, c.get("name").value, o.object[0])
		w.image = cmp.Or(c.get("image").value, w.image)
		load := func(ref entry, prefix string) {
			if ref.file == nil {
				return
			}
			data := m.configMap(ref.value, "")
			if w.entries = append(w.entries, m.mounted(data, prefix)...); data == nil {
				w.missing = append(w.missing, ref)
			}
		}
		mounts := map[string]bool{}
		for _, mount := range c.list("volumeMounts") {
			mounts[mount.get("name").value] = true
		}
		for _, v := range volumes {
			if mounts[v.get("name").value] {
				load(v.get("configMap.name"), "")
			}
		}
		for _, from := range c.list("envFrom") {
			load(from.get("configMapRef.name"), from.get("prefix").value)
		}
		w.entries = append(w.entries, m.environment(c)...)
		w.facts = slices.Concat(w.facts, shared, podFacts(pod, c))
	}
}

func (o manifest) rolloutFacts() []entry {
	kind := "deployment"
	if o.kind == "StatefulSet" {
		kind = "statefulset"
	}
	all := append(facts(o.object, workloadFields), newFact(o.get("kind"), "pod", "", ""), newFact(o.get("kind"), "rollout.kind", kind, ""),
		newFact(o.get("kind"), "pod.kind", kind, ""))
	if e := o.get("spec.strategy.type"); e.value == "Recreate" {
		const note = "approximates Recreate"
		all = append(all, newFact(e, "rollout.max-surge", "0", note), newFact(e, "rollout.max-unavailable", "100%", note))
	}
	return all
}

func podFacts(pod, container object) []entry {
	all := append(facts(container, containerFields), facts(pod, [][2]string{{"terminationGracePeriodSeconds", "pod.grace"}})...)
	if probe := container.under("livenessProbe."); probe != nil {
		all = append(all, newFact(probe[0], "pod.liveness", "", ""))
	}
	number := func(e entry, absent int) int {
		if n, err := strconv.Atoi(e.value); err == nil {
			return n
		}
		return absent
	}
	// A startup probe holds the liveness probe back, at most until its own limit.
	if probe := container.under("startupProbe."); probe != nil && container.under("livenessProbe.") != nil {
		limit := number(probe.get("initialDelaySeconds"), 0) + number(probe.get("failureThreshold"), 3)*number(probe.get("periodSeconds"), 10)
		if limit > number(container.get("livenessProbe.initialDelaySeconds"), 0) {
			all = append(all, newFact(probe[0], "pod.liveness.initial-delay", strconv.Itoa(limit), "the limit of the startup probe"))
		}
	}
	for _, hook := range joinLists(container.under("lifecycle.preStop.")) {
		if found := sleep.FindStringSubmatch(hook.value); found != nil {
			hook.value = found[1]
		} else if hook.spelled != "sleep.seconds" {
			continue
		}
		grace := pod.get("terminationGracePeriodSeconds")
		left := max(0, number(grace, 30)-number(hook, 0))
		all = append(all, newFact(cmp.Or(grace, hook), "pod.grace", strconv.Itoa(left), "minus the preStop sleep"))
	}
	return all
}

// addAutoscaler gives an autoscaler to its workload. If the files have no workload, it returns the entries.
func (m *merger) addAutoscaler(o manifest) []entry {
	at := o.get("kind")
	all := []entry{newFact(at, "pod", "", ""), newFact(at, "autoscaler.max", "100", "KEDA's default")}
	followsLag := false
	for _, trigger := range o.list("spec.triggers") {
		if kind := trigger.get("type"); strings.HasSuffix(kind.value, "kafka") {
			all = append(append(all, newFact(kind, "autoscaler.lag", "10", "KEDA's default")), facts(trigger, triggerFields)...)
			followsLag = true
		}
	}
	if followsLag {
		all = append(all, newFact(at, "autoscaler.min", "0", "KEDA's default"))
		all = append(all, facts(o.object, [][2]string{{"spec.pollingInterval", "autoscaler.polling"}, {"spec.cooldownPeriod", "autoscaler.cooldown"}})...)
	}
	for _, e := range facts(o.object, autoscalerFields) {
		if n, err := strconv.Atoi(strings.TrimSpace(e.value)); e.key == "autoscaler.min" && err == nil && n == 0 && !followsLag {
			e.left = &Left{Reason: NotModelled, Why: "only a Kafka trigger is modelled to scale to zero"}
		}
		all = append(all, e)
	}
	if len(m.services) == 0 {
		return all
	}
	found := false
	for _, w := range m.services {
		if target := o.get("spec.scaleTargetRef.name").value; w.kubernetes && (w.owner == target || target == "" && slices.Contains(workloadKinds, w.owner)) {
			w.facts, found = append(w.facts, all...), true
		}
	}
	if !found {
		m.note(&at, "this autoscaler is not used: its target is not among the files")
	}
	return nil
}
