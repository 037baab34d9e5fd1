package starter

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/clientconfig"
	"simulate/sim/assignors"
	"simulate/sim/scenario"
)

// settings writes Kafka's keys: those that matter most whether they are given or not, then what else is given.
func (d *draft) settings() {
	if d.Link != nil { // a default that is written here would hide a later change to the files
		return
	}
	var all []row
	for _, s := range d.defaults() {
		if d.Config.CodeRead {
			s.Note += "; not set in the code that was read"
		} else if d.Config.Name != "" && d.Config.Format != clientconfig.Logged { // only a log has the effective values
			s.Note += ", unless your code sets it"
		}
		all = append(all, d.given("config."+s.Key, row{s.Key, literal(s.Value), d.defaultNote(s.Key, s.Note)}))
	}
	for _, r := range d.givenRows("config.") {
		if !slices.Contains(all, r) {
			all = append(all, r)
		}
	}
	d.rows("[fleet.config]", all...)
}

// defaultNote returns note, unless the files have a value for the setting that could not be used.
func (d *draft) defaultNote(key, note string) string {
	for _, s := range d.Config.Assumed {
		if s.Key == key && d.Config.CodeRead {
			return "assumed: " + d.source(s)
		}
	}
	for _, l := range d.Config.Left {
		if l.Setting == key && l.Reason != clientconfig.Overridden {
			return "assumed: the value at " + d.source(clientconfig.Setting{File: l.File, Line: l.Line}) + " is not used"
		}
	}
	return note
}

func (d *draft) has(key string) bool { return d.values[key].Value != nil }

// given returns the configuration's value for a row, or else the row itself. A linked value gives an empty row.
func (d *draft) given(key string, otherwise row) row {
	switch s, ok := d.values[key]; {
	case !ok:
		return otherwise
	case d.Link != nil:
		return row{}
	default:
		return row{otherwise.key, literal(s.Value), d.source(s)}
	}
}

// givenRows returns the configuration's values of one table.
func (d *draft) givenRows(prefix string) (all []row) {
	for _, s := range d.settingList {
		if key, ok := strings.CutPrefix(s.Key, prefix); ok && d.Link == nil && !strings.HasPrefix(key, "liveness") {
			all = append(all, d.given(s.Key, row{key: key}))
		}
	}
	return all
}

// defaults are the settings that are always written, with the client's defaults.
func (d *draft) defaults() []clientconfig.Setting {
	c := d.profile.Config
	var all []clientconfig.Setting
	add := func(key string, value any, note string) {
		if own := d.profile.OwnName(key); own != key {
			note += ", named " + own
		}
		all = append(all, clientconfig.Setting{Key: key, Value: value, Note: note})
	}
	for _, t := range []struct {
		key  string
		time time.Duration
	}{
		{"session.timeout.ms", c.SessionTimeout}, {"heartbeat.interval.ms", c.HeartbeatInterval},
		{"max.poll.interval.ms", c.MaxPollInterval}, {"rebalance.timeout.ms", cmp.Or(c.RebalanceTimeout, c.MaxPollInterval)},
	} {
		if t.time > 0 && d.profile.Has(t.key) {
			add(t.key, t.time.Milliseconds(), d.standard())
		}
	}
	if d.profile.Has(assignorKey) {
		add(assignorKey, c.Assignors, d.standard())
	}
	if d.modern() { // the broker decides these
		all = slices.DeleteFunc(all, func(s clientconfig.Setting) bool { return s.Key != d.profile.RebalanceTimeoutKey() })
	}
	return all
}

const assignorKey = "partition.assignment.strategy"

// modern reports whether the group uses the consumer protocol of KIP-848.
func (d *draft) modern() bool { return d.values["config.group.protocol"].Value == "consumer" }

// standard says whose default something is.
func (d *draft) standard() string {
	switch name := d.profile.Name; {
	case name == "java" || name == "spring":
		return "Kafka's default"
	case d.profile.OnJava():
		return "default of " + name
	default:
		return name + "'s default"
	}
}

// time returns a time of the configuration, or else the default.
func (d *draft) time(key string, standard time.Duration) time.Duration {
	if s, ok := d.Config.Find(key); ok {
		return s.Millis()
	}
	return standard
}

// cooperative reports whether the members keep working in a rebalance.
func (d *draft) cooperative() bool {
	names := d.profile.Config.Assignors
	if s, ok := d.Config.Find("partition.assignment.strategy"); ok {
		names = s.Value.([]string)
	}
	return assignors.Cooperative(names)
}

// literal writes a value as TOML.
func literal(v any) string {
	switch v := v.(type) {
	case int:
		return strconv.Itoa(v)
	case int64:
		return strconv.FormatInt(v, 10)
	case bool:
		return strconv.FormatBool(v)
	case []any:
		return list(v)
	case []string:
		return scenario.Literal(strings.Join(v, ","))
	}
	return scenario.Literal(v.(string))
}

func list[T any](values []T) string {
	var parts []string
	for _, v := range values {
		parts = append(parts, literal(v))
	}
	return "[" + strings.Join(parts, ", ") + "]"
}
