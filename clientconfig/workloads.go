package clientconfig

import (
	"bytes"
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/sim/scenario"
)

// workload is a container of a Kubernetes workload, or a Compose service.
type workload struct {
	candidate
	entries    []entry // its environment and mounted files
	facts      []entry
	missing    []entry // references to configuration that is not among the files
	owner      string  // the name of the Kubernetes object
	kubernetes bool
	sidecar    bool
	container  string
	image      string
	build      string // the context of a Compose service's build
	compose    bool
	tied       bool // another container is as likely to run the application
	role       role
}

// role is what a workload's settings show it to be. The zero role is unrelated to Kafka.
type role uint8

const (
	brokerRole role = iota + 1
	consumerRole
	applicationRole // it has no group settings of its own, but may run a consumer
)

// object is a flattened mapping.
type object []entry

// get returns the last entry with that key. Its file is nil if there is none.
func (o object) get(key string) entry {
	for i := len(o) - 1; i >= 0; i-- {
		if o[i].spelled == key {
			return o[i]
		}
	}
	return entry{}
}

// under returns the entries below a prefix, without it.
func (o object) under(prefix string) (inner object) {
	for _, e := range o {
		var ok bool
		if e.spelled, ok = strings.CutPrefix(e.spelled, prefix); ok {
			inner = append(inner, e)
		}
	}
	return inner
}

// children splits the entries below a prefix by the next part of their keys.
func (o object) children(prefix string) (names []string, all []object) {
	for _, e := range o.under(prefix) {
		var name string
		if name, e.spelled, _ = strings.Cut(e.spelled, "."); len(names) == 0 || names[len(names)-1] != name {
			names, all = append(names, name), append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], e)
	}
	return names, all
}

func (o object) list(key string) []object {
	_, all := o.children(key + "[")
	return all
}

var composeKey = regexp.MustCompile(`^services\.(.+?)\.(image|build|environment|env_file|deploy|command|scale)\b`)

// addManifest keeps a document of Kubernetes or Compose, and reports whether it is one.
func (m *merger) addManifest(o object) bool {
	if kind := o.get("kind").value; kind != "" && (o.get("apiVersion").value != "" || slices.Contains(workloadKinds, kind)) {
		if strings.HasSuffix(kind, "List") {
			for _, item := range o.list("items") {
				m.addObject(item)
			}
		} else {
			m.addObject(o)
		}
		return true
	}
	var names []string
	for _, e := range o {
		if found := composeKey.FindStringSubmatch(e.spelled); found != nil && !slices.Contains(names, found[1]) && len(names) <= maxCandidates {
			names = append(names, found[1])
		}
	}
	for _, name := range names {
		service := o.under("services." + name + ".")
		w := m.workloadNamed(name, service[0])
		w.compose, w.image = true, cmp.Or(service.get("image").value, w.image)
		if context := cmp.Or(service.get("build").value, service.get("build.context").value); context != "" {
			w.build = filepath.Join(context, filepath.Dir(service.get("build.dockerfile").value))
		}
		w.entries = append(w.entries, m.environment(service)...)
		w.facts = append(w.facts, facts(service, [][2]string{{"scale", countKey}, {"deploy.replicas", countKey}})...)
		w.missing = append(w.missing, service.under("env_file")...)
	}
	return names != nil
}

// workloadNamed finds or adds a workload, so that an override file or a patch extends the original.
func (m *merger) workloadNamed(name string, at entry) *workload {
	i := slices.IndexFunc(m.services, func(w *workload) bool { return w.name == name })
	if i < 0 {
		i, m.services = len(m.services), append(m.services, &workload{candidate: candidate{name: name, at: at}})
	}
	return m.services[i]
}

// environment returns the variables and arguments of a container or service.
func (m *merger) environment(o object) []entry {
	return slices.DeleteFunc(m.foldVariables(o), func(e entry) bool { return !e.env })
}

var (
	variableKey = regexp.MustCompile(`^((?:.*\.)?(?:env|envs|environment|extraEnv|extraEnvs|extraEnvVars|envVars))(\[\d+\])?(?:\.(.+))?$`)
	argumentKey = regexp.MustCompile(`(?:^|\.)(args|command|entrypoint)(\[\d+\])?$|_(OPTS|OPTIONS|ARGS)$`)
	argument    = regexp.MustCompile(`(?:^|\s)(?:-D|--?|--consumer-property\s+)([\w.\[\]-]+)=["']?([^\s"']+)`)
	bareFlag    = regexp.MustCompile(`^` + flagName + `$`)
	spacedFlag  = regexp.MustCompile(`(^|\s)` + flagName + `[ \t]+([^\s=-][^\s=]*)(\s|$)`)
	reference   = regexp.MustCompile(`\$\((\w+)\)`)
)

// flagName matches --name, and Go's -name unless it could be a few single-letter flags.
const flagName = `(--[\w.-]+|-[a-z][\w.-]{3,})`

// foldVariables replaces the lists and maps of environment variables by the variables themselves.
func (m *merger) foldVariables(o object) (all []entry) {
	for i := 0; i < len(o); i++ {
		e := o[i]
		if bareFlag.MatchString(e.value) && i+1 < len(o) &&
			listElement.MatchString(e.spelled) && listElement.MatchString(o[i+1].spelled) && argumentKey.MatchString(e.spelled) {
			e.value += " " + o[i+1].value
		}
		switch found := variableKey.FindStringSubmatch(e.spelled); {
		case found == nil || binderEnvironment.MatchString(e.spelled) || found[2]+found[3] == "":
		case found[2] == "":
			e.spelled, e.env = found[3], true
		case found[3] == "":
			var set bool
			if e.spelled, e.value, set = strings.Cut(e.value, "="); !set {
				e.value = unknownValue
			}
			e.spelled, e.env = below("", strings.TrimSpace(e.spelled)), true
		default:
			prefix, first := found[1]+found[2]+".", i
			for i+1 < len(o) && strings.HasPrefix(o[i+1].spelled, prefix) {
				i++
			}
			e = m.namedVariable(o[first : i+1].under(prefix))
		}
		start := len(all)
		all = append(append(all, e), m.nested(e)...)
		m.see(all[start:])
	}
	return all
}

// namedVariable reads a name with its value or valueFrom.
func (m *merger) namedVariable(o object) entry {
	for _, e := range o {
		if e.spelled != "value" {
			m.seen[e.place()] = true
		}
	}
	e := o.get("value")
	if ref := o.under("valueFrom.configMapKeyRef."); ref != nil {
		e = m.configMap(ref.get("name").value, ref.get("key").value).get(ref.get("key").value)
	}
	if e.file == nil {
		e = o[0]
		e.value = unknownValue
	}
	switch o.get("valueFrom.fieldRef.fieldPath").value {
	case "metadata.uid", "status.podIP": // it differs for each new pod, also in a StatefulSet
		e.value = randomValue
	case "metadata.namespace", "spec.serviceAccountName", "metadata.labels['app']",
		"metadata.labels['app.kubernetes.io/name']", "metadata.labels['app.kubernetes.io/instance']":
		e.value = "${" + sameInAllPods + "}"
	}
	e.spelled, e.env, e.value = below("", o.get("name").value), true, reference.ReplaceAllString(e.value, "$${$1}")
	return e
}

// nested returns the properties inside a value: -Dname=value, --name=value or SPRING_APPLICATION_JSON.
func (m *merger) nested(e entry) (all []entry) {
	if e.spelled == "SPRING_APPLICATION_JSON" && strings.HasPrefix(strings.TrimSpace(e.value), "{") {
		all = m.embedded(e, "application.json")
	} else if argumentKey.MatchString(e.spelled) {
		for _, found := range argument.FindAllStringSubmatch(joinFlags(e.value), mostMistakes) {
			inner := e
			inner.spelled, inner.value = below("", found[1]), found[2]
			inner.offset += max(0, bytes.Index(e.file.text[e.offset:min(len(e.file.text), e.offset+2*len(e.value)+longestKey)], []byte(found[1])))
			all = append(all, inner)
		}
	}
	for i := range all {
		all[i].env, all[i].argument = true, true
	}
	return all
}

// joinFlags rewrites "--name value" as "--name=value". Adjacent matches share a space, so it takes two passes.
func joinFlags(command string) string {
	return spacedFlag.ReplaceAllString(spacedFlag.ReplaceAllString(command, "$1$2=$3$4"), "$1$2=$3$4")
}

// readWorkloads reads the manifests, and finds the role of each workload. The entries of brokers are shared.
func (m *merger) readWorkloads(application []entry) error {
	if len(m.objects) <= mostDocuments {
		m.shared = m.readObjects()
	}
	if len(m.objects) > mostDocuments || len(m.services) > maxCandidates || m.expanded > maxExpanded {
		m.readers[0].wrongFile("too many manifests; the limits are %d objects, %d containers and %d bytes of ConfigMap data in use", mostDocuments, maxCandidates, maxExpanded)
		return m.err()
	}
	selector, _, _ := strings.Cut(m.Consumer, "/")
	m.nameContainers(application, selector)
	if name := m.service.workload; name != "" { // the others, and a broker for development, are not this service's
		m.services = slices.DeleteFunc(m.services, func(w *workload) bool { return w.name != name })
		m.shared = slices.DeleteFunc(m.shared, func(e entry) bool { return e.inactive != "" && e.value != unknownValue })
	}
	for _, w := range m.services {
		w.squashed = squash(w.name)
		switch {
		case isBroker(w.entries):
			w.role, m.shared = brokerRole, append(m.shared, brokerEntries(w.entries)...)
		case w.consumes():
			w.role = consumerRole
		case !w.sidecar && (w.kubernetes || m.service.workload != "" || len(w.facts) > 0 || w.configures(application)):
			w.role = applicationRole
		}
	}
	return nil
}

// selectWorkload returns the entries of the workload that runs the consumer.
func (m *merger) selectWorkload() (entries []entry, kubernetes bool, err error) {
	var consuming, others []*workload
	selector, _, _ := strings.Cut(m.Consumer, "/")
	for _, w := range m.services {
		switch {
		case w.role == consumerRole, w.role != brokerRole && w.name == selector:
			consuming = append(consuming, w)
		case w.role == applicationRole:
			others = append(others, w)
		}
	}
	if consuming == nil {
		consuming = others
	}
	if consuming == nil {
		return nil, false, nil
	}
	var all []candidate
	for _, w := range consuming {
		all = append(all, w.candidate)
	}
	i, err := m.choose(all, 1-len(all))
	if err != nil {
		return nil, false, err
	}
	w := consuming[i]
	if m.config.Workload = w.name; w.name != selector || w.name == w.owner {
		m.noteContainer(w)
	}
	if len(all) == 1 && len(others) > 0 && others[0] != w {
		m.note(&w.at, "workload %s is used; select another with %s", scenario.Quote(w.name), m.option("consumer"))
	}
	for _, e := range w.missing {
		if !slices.ContainsFunc(m.readers, func(r *reader) bool { return filepath.Base(r.name) == filepath.Base(e.value) }) {
			m.note(&e, "%s is not read; if it has consumer settings, add its file to %s", scenario.Quote(e.value), m.option("from"))
		}
	}
	if w.compose && len(w.facts) == 0 && !m.Linked && m.service.directory == "" { // a repository's Compose file is for development
		entries = append(entries, newFact(w.at, countKey, "1", "Compose's default"))
	}
	return slices.Concat(entries, w.entries, w.facts), w.kubernetes, nil
}

// consumes reports whether the workload has group settings of its own, and notes its group.
func (w *workload) consumes() (found bool) {
	entries := slices.Clone(w.entries)
	classify(entries)
	for _, e := range entries {
		if e.key == groupKey || e.key == applicationKey {
			w.group, w.at = e.value, e
		}
		found = found || e.rule != nil && groupLike.MatchString(squash(e.spelled)) || e.key == concurrency || e.scope == sinkScope || w.group != ""
	}
	return found
}

// configures reports whether the workload sets variables that the application reads.
func (w *workload) configures(application []entry) bool {
	return slices.ContainsFunc(w.entries[:min(len(w.entries), maxCandidates)], func(v entry) bool {
		placeholder := "${" + v.spelled
		return frameworkVariable.MatchString(v.spelled) || slices.ContainsFunc(application, func(e entry) bool {
			return strings.Contains(e.value, placeholder) && aboutKafka.MatchString(squash(e.spelled))
		})
	})
}

var (
	brokerPrefix = regexp.MustCompile(`^kafka\.(cfg\.)?`)
	brokerOnly   = []string{"broker.id", "log.dirs", "process.roles", "advertised.listeners", "advertised.host.name", "offsets.topic.replication.factor"}
)

func brokerKey(e *entry) string { return brokerPrefix.ReplaceAllString(e.dotted(), "") }

// isBroker reports whether the entries configure a broker and no consumer.
func isBroker(entries []entry) (found bool) {
	for i := range entries {
		name := brokerKey(&entries[i])
		if key, prefix, _ := settingNamed(name); key == groupKey || prefix == "" && groupLike.MatchString(squash(key)) || strings.HasPrefix(name, "spring.") {
			return false
		}
		found = found || slices.Contains(brokerOnly, name) || kinds["broker."+name] != 0
	}
	return found
}

// brokerEntries keeps the settings of the group coordinator.
func brokerEntries(entries []entry) (all []entry) {
	for _, e := range entries {
		switch name := brokerKey(&e); {
		case kinds["broker."+name] != 0:
			e.key = "broker." + name
		case strings.HasPrefix(name, "group.") && e.file.format != ToolOutput:
			e.left = &Left{Reason: NotModelled, Why: "it is not modelled"}
		case slices.Contains(brokerOnly, name):
			e.left = noEffect
		default:
			continue
		}
		e.rule = &factRule
		all = append(all, e)
	}
	return all
}
