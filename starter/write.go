package starter

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"simulate/sim/coordinator"
	"simulate/sim/scenario"
)

// row is one key of a table.
type row struct{ key, value, comment string }

// rows writes keys with their values below one another.
func (d *draft) rows(header string, all ...row) {
	if header != "" {
		fmt.Fprintf(&d.text, "\n%s\n", header)
	}
	all = slices.DeleteFunc(all, func(r row) bool { return r.value == "" })
	wide := 0
	for _, r := range all {
		wide = max(wide, len(r.key))
	}
	for _, r := range all {
		fmt.Fprintf(&d.text, "%-*s = %s", wide, r.key, r.value)
		if r.comment != "" {
			d.text.WriteString(" # " + r.comment)
		}
		d.text.WriteByte('\n')
	}
}

// width is how long lines of comments get.
const width = 80

// comment writes a paragraph, the first line of which begins with lead and the others with as many spaces.
func (d *draft) comment(lead, text string) {
	line := "# " + lead
	for word := range strings.FieldsSeq(text) {
		if utf8.RuneCountInString(line)+1+utf8.RuneCountInString(word) > width {
			fmt.Fprintln(&d.text, strings.TrimRight(line, " "))
			line = "# " + strings.Repeat(" ", len(lead))
		}
		if !strings.HasSuffix(line, " ") {
			line += " "
		}
		line += word
	}
	fmt.Fprintln(&d.text, strings.TrimRight(line, " "))
}

// header says what the scenario is, what to try with it, and what the configuration has besides.
func (d *draft) header() {
	d.comment("", "Group "+scenario.Brief(d.named())+": "+d.shape.about+".")
	d.comment("", `Written by "simulate init". Review the values marked "assumed".`)
	fmt.Fprintf(&d.text, "#\n# Options to try with \"simulate run %s\":\n", d.called())
	for _, k := range d.knobs() {
		fmt.Fprintf(&d.text, "#   --set %-36s  %s\n", k.set, k.does)
	}
	d.left()
	d.rows("",
		row{key: "name", value: scenario.Literal(d.fleet)},
		row{key: "description", value: scenario.Literal(d.named() + ": " + d.shape.about)},
		row{key: "duration", value: scenario.Span(d.duration)},
		row{"jitter", scenario.Span(max(6*time.Second, 2*d.time("heartbeat.interval.ms", d.profile.Config.HeartbeatInterval))), "keeps events from lining up with heartbeats"},
		row{"skip-quiet", "true", "skips steady periods; false gives exact runs"},
	)
}

// knobs are those of the shape and those that every fleet has.
func (d *draft) knobs() []knob {
	var all []knob
	if !d.modern() {
		all = append(all, d.sessionKnob())
	}
	if other, ok := d.assignorKnob(); ok {
		all = append(all, other)
	}
	if !d.profile.AlwaysDynamic {
		all = append(all, knob{"fleet.FLEET.static=" + strconv.FormatBool(!d.static()), "static membership"})
	}
	all = append(all, knob{"fleet.FLEET.count=" + strconv.Itoa(d.processes+d.batch), "more processes"})
	all = append(all, d.shape.knobs...)
	for i := range all {
		// kafka-go has no metadata refresh. It polls for new partitions on request.
		if d.profile.Name == "kafka-go" && strings.HasPrefix(all[i].set, "metadata.max.age.ms=") {
			all[i] = knob{"WatchPartitionChanges=true", "watch for new partitions"}
		}
		all[i].set = d.filled(all[i].set)
	}
	return all
}

// sessionKnob is another session time-out, which heartbeats and brokers allow.
func (d *draft) sessionKnob() knob {
	session := d.time("session.timeout.ms", d.profile.Config.SessionTimeout)
	other := 2 * session
	if other > mostSession {
		heartbeat := d.time("heartbeat.interval.ms", d.profile.Config.HeartbeatInterval)
		other = session - (session-heartbeat)/2
	}
	return knob{"session.timeout.ms=" + strconv.FormatInt(other.Milliseconds(), 10), "failure detection time"}
}

// assignorKnob is an assignor of the other kind, where the client has one.
func (d *draft) assignorKnob() (other knob, ok bool) {
	const key = "partition.assignment.strategy="
	name, does := "cooperative-sticky", "cooperative"
	if d.cooperative() {
		name, does = "range", "eager"
	}
	_, ok = d.profile.Assignor(name)
	return knob{key + name, does}, ok && d.profile.Has(assignorKey) && !d.modern()
}

// mostListed bounds how many warnings are listed.
const mostListed = 50

// left lists the warnings about the configuration. A linked scenario prints them at each load instead.
func (d *draft) left() {
	lines := d.Config.Warnings()
	if len(lines) == 0 || d.Link != nil {
		return
	}
	if n := len(lines) - mostListed; n > 0 {
		lines = append(lines[:mostListed], fmt.Sprintf("and %d more", n))
	}
	d.text.WriteString("#\n# Warnings:\n")
	for _, line := range lines {
		d.comment("- ", line)
	}
}

// What brokers allow as session.timeout.ms unless told otherwise.
var (
	leastSession = coordinator.Defaults().MinSessionTimeout
	mostSession  = coordinator.Defaults().MaxSessionTimeout
)

// world writes the brokers and the topics.
func (d *draft) world() {
	session := d.time("session.timeout.ms", d.profile.Config.SessionTimeout)
	broker, ms := d.givenRows("broker."), strconv.FormatInt(session.Milliseconds(), 10)
	switch {
	case session < leastSession && !d.has("broker.group.min.session.timeout.ms"):
		broker = append(broker, row{"group.min.session.timeout.ms", ms, "assumed: the default, 6000, rejects this consumer"})
	case session > mostSession && !d.has("broker.group.max.session.timeout.ms"):
		broker = append(broker, row{"group.max.session.timeout.ms", ms, "assumed: the default, 1800000, rejects this consumer"})
	}
	if broker != nil {
		d.rows("[broker]", broker...)
	}
	brokers := d.givenRows("brokers.")
	if d.shape.name == "failover" {
		brokers = append(brokers, row{"count", "3", "assumed"})
	}
	if brokers != nil {
		d.rows("[brokers]", brokers...)
	}
	d.topics()
}

func (d *draft) topics() {
	for _, topic := range d.Topics {
		d.rows("[[topic]]", row{"name", scenario.Literal(topic), assumedIf(d.assumed.topics && !d.has("topics"))},
			d.flagOr(!d.assumed.partitions, "partitions."+topic, row{"partitions", strconv.Itoa(d.Partitions), "assumed"}), d.rateOf(topic))
	}
}

// flagOr returns the row if a flag gave its value, and otherwise prefers the configuration.
func (d *draft) flagOr(flag bool, key string, r row) row {
	if flag {
		return row{r.key, r.value, ""}
	}
	return d.given(key, r)
}

func (d *draft) topicsRow() row {
	return d.flagOr(!d.assumed.topics, "topics", row{"topics", list(d.Topics), ""})
}

// static reports whether each consumer has a group.instance.id, which not every client takes.
func (d *draft) static() bool {
	return !d.profile.AlwaysDynamic && (d.Static || d.Config.Static != nil)
}

// consumers writes the fleet.
func (d *draft) consumers() {
	every := 330 * time.Millisecond
	if d.Members > 100 {
		every = (33 * time.Second / time.Duration(d.Members)).Truncate(time.Millisecond)
	}
	all := []row{{"name", scenario.Literal(d.fleet), ""}}
	if l := d.Link; l != nil {
		all = append(all, row{"config-from", list(l.Paths), ""})
		if l.Profiles != nil {
			all = append(all, row{"config-profile", list(l.Profiles), ""})
		}
		if l.Consumer != "" {
			all = append(all, row{"config-consumer", literal(l.Consumer), ""})
		}
	}
	group := row{"group", scenario.Literal(d.named()), d.defaultNote("group.id", "assumed")}
	if g := d.Config.Group; g != nil {
		group.comment = "renamed: expectations cannot refer to the name at " + d.source(*g)
	}
	count := d.flagOr(!d.assumed.members, "count", row{"count", strconv.Itoa(d.processes), "assumed"})
	if d.concurrency > 1 {
		count.comment = strings.TrimSuffix(fmt.Sprintf("processes of %d consumers; %s", d.concurrency, count.comment), "; ")
	}
	all = append(all, d.flagOr(d.Group != "", "group", group), d.topicsRow(), count,
		row{"client", scenario.Literal(d.profile.Name), assumedIf(d.Client == "" && d.Config.ClientAssumed)})
	if static := (row{"static", strconv.FormatBool(d.static()), d.defaultNote("group.instance.id", "")}); d.Link == nil || d.Static {
		all = append(all, d.flagOr(d.Static || d.profile.AlwaysDynamic, "static", static))
	}
	all = append(all, d.given("instance-ids", row{key: "instance-ids"}),
		row{"start", "{ every = " + scenario.Span(every) + " }", "assumed"},
		row{"boot", `{ p50 = "3s", p99 = "6s" }`, "assumed: time to the first poll()"},
		d.given("poll-timeout", row{key: "poll-timeout"}), d.perRecord,
	)
	if !d.loaded() {
		all = append(all, row{"processing", `{ p50 = "50ms", p99 = "1s", cap = "5s" }`, "assumed: time per batch"})
	}
	if d.shape.name == ProductionShape {
		all = append(all, assumedRow(d.assumedOfFleet()))
	}
	d.rows("[[fleet]]", all...)
	if d.Link != nil {
		d.baseline()
	}
}

// baseline records the linked values, so that a failed check can name what changed.
func (d *draft) baseline() {
	var entries []string
	for _, s := range d.Config.ScenarioSettings() {
		if _, isTable := s.Value.(map[string]any); !isTable {
			entries = append(entries, "  "+scenario.Literal(s.Key+"="+fmt.Sprint(s.Value))+",\n")
		}
	}
	if entries == nil {
		return
	}
	d.text.WriteByte('\n')
	d.comment("", "The linked values that the limits below were measured with. They do not affect a run. A check "+
		"lists those that have changed.")
	d.text.WriteString("config-baseline = [\n" + strings.Join(entries, "") + "]\n")
}

// assumedOfFleet lists the guesses in [[fleet]] that can decide a recommendation.
func (d *draft) assumedOfFleet() (keys []string) {
	if d.Client == "" && (d.Config.ClientAssumed || d.Config.Client == "") {
		keys = append(keys, "client")
	}
	for _, s := range d.Config.Assumed {
		if d.Link == nil { // a link reports them at each load
			keys = append(keys, "config."+s.Key)
		}
	}
	if !d.loaded() {
		return append(keys, "processing")
	}
	if d.PerRecord == 0 {
		keys = append(keys, "per-record")
	}
	return keys
}

func assumedIf(it bool) string {
	if it {
		return "assumed"
	}
	return ""
}
