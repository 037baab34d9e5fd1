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
		{"readinessProbe.initialDelaySeconds", "pod.readiness-delay"},
		{"startupProbe.initialDelaySeconds", "pod.startup.initial-delay"},
		{"startupProbe.periodSeconds", "pod.startup.period"},
		{"startupProbe.timeoutSeconds", "pod.startup.timeout"},
		{"startupProbe.failureThreshold", "pod.startup.failures"},
		{"livenessProbe.initialDelaySeconds", "pod.liveness.initial-delay"},
		{"livenessProbe.periodSeconds", "pod.liveness.period"},
		{"livenessProbe.timeoutSeconds", "pod.liveness.timeout"},
		{"livenessProbe.failureThreshold", "pod.liveness.failures"},
	}
	autoscalerFields = [][2]string{
		{"spec.minReplicas", "autoscaler.min"}, {"spec.minReplicaCount", "autoscaler.min"},
		{"spec.maxReplicas", "autoscaler.max"}, {"spec.maxReplicaCount", "autoscaler.max"},
	}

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

// notModelled returns the fields that the object has, as entries that are reported and not used.
func notModelled(o object, why string, fields ...string) (all []entry) {
	for _, field := range fields {
		if e := o.get(field); e.file != nil {
			e = newFact(e, field, e.value, "")
			e.left = &Left{Reason: NotModelled, Why: why}
			all = append(all, e)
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
	case "autoscaler.scale-up", "autoscaler.scale-down":
		return text, policiesProblem(text)
	case "autoscaler.scale-up-select", "autoscaler.scale-down-select":
		if !slices.Contains([]string{"Max", "Min", "Disabled"}, text) {
			return nil, "expected Max, Min or Disabled"
		}
		return strings.ToLower(text), ""
	case "autoscaler.idle-consumers", "autoscaler.scale-to-zero":
		if truth, err := strconv.ParseBool(text); err == nil {
			return truth, ""
		}
		return nil, "expected true or false"
	case "pod.readiness":
		if unit = "s"; text == noProbe {
			return text, ""
		}
	case "rollout.max-surge", "rollout.max-unavailable":
		if least = 0; percentage.MatchString(text) {
			return text, ""
		}
	case "rollout.min-ready", "pod.grace", "pod.liveness.initial-delay", "autoscaler.stabilization", "autoscaler.cooldown",
		"pod.readiness-delay", "pod.startup.initial-delay", "autoscaler.scale-up-stabilization":
		least, unit = 0, "s"
	case "pod.startup.period", "pod.startup.timeout", "pod.liveness.period", "pod.liveness.timeout", "autoscaler.polling":
		unit = "s"
	case "pod.liveness.failures", "pod.startup.failures":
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
	for _, w := range m.services {
		w.addProbeDefaults()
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
		case "KafkaConnector":
			m.addConnector(o)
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

// addConnector reads a sink connector of Strimzi as the properties that Connect gets.
func (m *merger) addConnector(o manifest) {
	settings := append(m.inheritedBy(o), joinLists(o.under("spec.config."))...)
	for _, field := range [][2]string{{"metadata.name", "name"}, {"spec.class", "connector.class"}, {"spec.tasksMax", "tasks.max"}} {
		if e := o.get(field[0]); e.file != nil {
			e.spelled = field[1]
			settings = append(settings, e)
		}
	}
	if o.get("spec.config.topics").file != nil || o.get("spec.config.topics.regex").file != nil || strings.Contains(o.get("spec.class").value, "Sink") {
		w := m.workloadNamed(cmp.Or(o.name, o.kind), o.object[0])
		w.entries = append(w.entries, settings...)
	}
}

// inheritedBy returns the consumer settings of a Strimzi connector's cluster, as the connector would override them.
func (m *merger) inheritedBy(connector manifest) (settings []entry) {
	cluster := connector.get("metadata.labels.strimzi.io/cluster").value
	for _, o := range m.objects {
		own, other := connector.get("metadata.namespace").value, o.get("metadata.namespace").value
		if sameNamespace := own == other || own == "" || other == ""; o.kind == "KafkaConnect" && o.name == cluster && sameNamespace {
			if policy := o.get("spec.config.connector.client.config.override.policy"); policy.value == "None" {
				m.note(&policy, "with this policy, Connect rejects a connector that has consumer.override.*; set consumer.* here instead")
			}
			for _, e := range joinLists(o.under("spec.config.consumer.")) {
				e.spelled = "consumer.override." + e.spelled
				settings = append(settings, e)
			}
		}
	}
	return settings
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
	return append(all, o.updateStrategyFacts()...)
}

// updateStrategyFacts reads how a StatefulSet or a DaemonSet replaces its pods.
func (o manifest) updateStrategyFacts() (all []entry) {
	const strategy, rolling = "spec.updateStrategy.type", "spec.updateStrategy.rollingUpdate."
	if o.get(strategy).value == "OnDelete" {
		all = notModelled(o.object, "the simulated rollout replaces pods without waiting for you to delete them", strategy)
	}
	switch o.kind {
	case "StatefulSet":
		if o.get(rolling+"maxUnavailable").value != "1" {
			all = append(all, notModelled(o.object, "the simulated rollout replaces one pod at a time, which understates "+
				"its impact on Kubernetes 1.37 and later", rolling+"maxUnavailable")...)
		}
		if o.get(rolling+"partition").value != "0" {
			all = append(all, notModelled(o.object, "the simulated rollout replaces every pod", rolling+"partition")...)
		}
	case "DaemonSet": // Kubernetes: SetDefaults_DaemonSet
		const note = "a DaemonSet's default"
		all = append(all, newFact(o.get("kind"), "rollout.max-surge", "0", note), newFact(o.get("kind"), "rollout.max-unavailable", "1", note))
		all = append(all, facts(o.object, [][2]string{
			{rolling + "maxSurge", "rollout.max-surge"}, {rolling + "maxUnavailable", "rollout.max-unavailable"},
		})...)
	}
	return all
}

const (
	noProbe      = "none"
	minimumGrace = 2 // seconds after SIGTERM. Kubernetes: minimumGracePeriodInSeconds

	// These keys mark a container's probes until addProbeDefaults has seen all patches.
	hasReadinessProbe, hasStartupProbe = "readinessProbe", "startupProbe"
)

// addProbeDefaults gives each probe a period, and says so if a container has no readiness probe.
func (w *workload) addProbeDefaults() {
	find := func(key string) int { return slices.IndexFunc(w.facts, func(e entry) bool { return e.key == key }) }
	for _, p := range [][2]string{{hasReadinessProbe, "pod.readiness"}, {hasStartupProbe, "pod.startup.period"}} {
		if i := find(p[0]); i >= 0 && find(p[1]) < 0 {
			w.facts = append(w.facts, newFact(w.facts[i], p[1], "10", "the Kubernetes default"))
		}
		w.facts = slices.DeleteFunc(w.facts, func(e entry) bool { return e.key == p[0] })
	}
	// A container without an image is only a patch, whose base may have a probe.
	if i := find("pod"); i >= 0 && w.image != "" && find("pod.readiness") < 0 {
		w.facts = append(w.facts, newFact(w.facts[i], "pod.readiness", noProbe, "no readinessProbe, so a booting pod is ready"))
	}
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
	for _, name := range []string{hasReadinessProbe, hasStartupProbe} {
		if probe := container.under(name + "."); probe != nil {
			all = append(all, newFact(probe[0], name, "", ""))
		} else if template := container.get(name); hasPlaceholder(template.value) {
			all = append(all, newFact(template, name, "", ""))
		}
	}
	if number(container.get("readinessProbe.successThreshold"), 1) > 1 {
		all = append(all, notModelled(container, "a simulated pod is ready at its first successful probe", "readinessProbe.successThreshold")...)
	}
	grace := pod.get("terminationGracePeriodSeconds")
	if number(grace, minimumGrace) < minimumGrace {
		all = append(all, newFact(grace, "pod.grace", strconv.Itoa(minimumGrace), "the kubelet's minimum"))
	}
	for _, hook := range joinLists(container.under("lifecycle.preStop.")) {
		if found := sleep.FindStringSubmatch(hook.value); found != nil {
			hook.value = found[1]
		} else if hook.spelled != "sleep.seconds" {
			continue
		}
		left := max(minimumGrace, number(grace, 30)-number(hook, 0))
		fact := newFact(cmp.Or(grace, hook), "pod.grace", strconv.Itoa(left), "minus the preStop sleep")
		if number(hook, 0) >= number(grace, 30) {
			fact.remark = "the preStop sleep uses up the grace period, so the consumer has only 2s to close; raise terminationGracePeriodSeconds"
		}
		all = append(all, fact)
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
			all = append(append(all, newFact(kind, "autoscaler.lag", "10", "KEDA's default")), triggerFacts(trigger)...)
			followsLag = true
		}
	}
	if followsLag {
		all = append(all, newFact(at, "autoscaler.min", "0", "KEDA's default"))
		all = append(all, kedaFacts(o.object)...)
	}
	for _, e := range facts(o.object, autoscalerFields) {
		if n, err := strconv.Atoi(strings.TrimSpace(e.value)); e.key == "autoscaler.min" && err == nil && n == 0 && !followsLag {
			e.left = &Left{Reason: NotModelled, Why: "only a Kafka trigger is modelled to scale to zero"}
		}
		all = append(all, e)
	}
	all = append(all, behaviorFacts(o.object)...)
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
