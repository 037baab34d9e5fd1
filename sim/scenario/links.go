package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"simulate/sim/consumers"
)

// Origin is a position in a configuration file. Line and Column count from 1.
type Origin struct {
	File         string
	Line, Column int

	// A consumer setting as the file writes it. Both are "" for other values, except for a group that comes
	// from a connector's name, or whose key has a prefix that takes every consumer setting.
	Key, Text string

	// A placeholder can take the value from another key or a variable, to which the position then points.
	Supplier string // that key or variable; "" if Key has the value itself
	KeyFile  string // the file that has Key; "" if Key is a variable
	Variable bool   // the position is that of an environment variable or a command-line argument
}

func (o Origin) String() string { return fmt.Sprintf("%s:%d", printable(o.File), o.Line) }

// printable escapes control characters. Unlike brief it keeps a long path whole.
func printable(path string) string {
	if strings.ContainsFunc(path, func(c rune) bool { return c < ' ' || c >= 0x7f && c < 0xa0 }) {
		return brief(path)
	}
	return path
}

// Link is the config-from of a fleet, with its selectors.
type Link struct {
	Paths    []string // joined with the scenario's directory
	Profiles []string
	Consumer string
	Client   string // "" if the fleet does not name one
}

// LinkedValue is a scenario value that comes from a configuration file.
type LinkedValue struct {
	// Key is relative to the fleet, as in "count" or "config.session.timeout.ms". Four prefixes lead elsewhere:
	// "broker.", "brokers.", "rollout." for the fleet's rollout events, and "partitions." before a topic name.
	// "assumed-client", before "client", says that the client is a guess. The value of "assumed" is another key that
	// is a guess, such as "config.session.timeout.ms"; it comes before that key's own value.
	// A key that starts with "place." has only an origin; see Scenario.Origins. The value of "refused." and a
	// setting is two strings: why the client does not start with it, and the fix.
	Key    string
	Value  any // as decoded from TOML
	Origin Origin
}

// Linker reads the files of a link. It returns an *Errors for mistakes that have a position.
type Linker func(Link) ([]LinkedValue, []Warning, error)

// links is the loader's state for config-from.
type links struct {
	linker       Linker
	origins      map[string]Origin // by path
	unset        []string          // paths that an override resets to their default
	linkWarnings []Warning
	filled       map[filledValue]bool
	drifts       []Drift

	assumedLinks map[string][]string // by the path of a fleet: the keys whose values its files do not show
}

// linkFleets fills the tree with the linked values that neither the file nor a flag sets. It reports whether all links
// could be read.
func (l *loader) linkFleets() bool {
	before := len(l.mistakes)
	for i, values := range elements(l.tree["fleet"]) {
		t := &table{l: l, path: indexed("fleet", i), values: values}
		if t.has("config-from") {
			l.linkFleet(t)
			continue
		}
		for _, key := range []string{"config-profile", "config-consumer", baselineKey} {
			if t.has(key) {
				l.wrongKey(t.at(key), "%s needs config-from", key)
			}
		}
	}
	return len(l.mistakes) == before
}

func (l *loader) linkFleet(t *table) {
	at := t.at("config-from")
	link := Link{Consumer: t.text("config-consumer", ""), Client: ClientName(t.text("client", ""))}
	link.Profiles, _ = t.texts("config-profile")
	link.Paths, _ = t.texts("config-from")
	switch {
	case l.bad[at]:
		return
	case len(link.Paths) == 0:
		l.wrong(at, "config-from is empty; name a file")
		return
	case l.linker == nil:
		l.wrong(at, "config-from is relative to the scenario file, but this scenario was not loaded from a file")
		return
	}
	for i, path := range link.Paths {
		if !filepath.IsAbs(path) {
			link.Paths[i] = filepath.Join(filepath.Dir(l.name), path)
		}
	}
	values, warnings, err := l.linker(link)
	if all, ok := errors.AsType[*Errors](err); ok {
		for _, m := range all.Mistakes {
			m.File = cmp.Or(m.File, all.Name)
			l.mistakes = append(l.mistakes, m)
		}
		return
	} else if err != nil {
		l.wrong(at, "config-from: %v", err)
		return
	}
	l.linkWarnings = append(l.linkWarnings, warnings...)
	if l.origins == nil {
		l.origins, l.assumedLinks, l.filled = map[string]Origin{}, map[string][]string{}, map[filledValue]bool{}
	}
	l.origins[at] = Origin{File: link.Paths[0], Line: 1, Column: 1}
	for _, v := range values {
		l.linkValue(t, v)
	}
	l.compareBaseline(t, values)
	// A manifest bounds an autoscaler, but does not say what the load is.
	if a, ok := t.values["autoscaler"].(map[string]any); ok && a["demand"] == nil && a["lag"] == nil {
		a["demand"] = []any{map[string]any{"at": "0s", "members": t.values["count"]}}
	}
}

func (l *loader) linkValue(fleet *table, v LinkedValue) {
	switch first, rest, _ := strings.Cut(v.Key, "."); first {
	case "assumed-client":
		l.linkAssumed(fleet, "client")
	case assumedKey:
		key, _ := v.Value.(string)
		l.linkAssumed(fleet, key)
	case "place":
		if at := fleet.at(v.Key); v.Origin.Line >= l.origins[at].Line { // later documents override earlier ones
			l.origins[at] = v.Origin
		}
	case "refused":
		if why, _ := v.Value.([]string); len(why) == 2 {
			l.origins[fleet.at(v.Key)] = v.Origin
			l.caveat(Caveat{Rule: ruleCannotStart, Path: fleet.at(v.Key), Text: "%s", Instead: why[1]}, why[0])
		}
	case "brokers":
		if brokers, _ := l.tree[first].(map[string]any); brokers[rest] == nil {
			l.fill("", l.tree, v.Key, v)
		}
	case "broker":
		l.fill("", l.tree, v.Key, v)
	case "partitions":
		for i, topic := range elements(l.tree["topic"]) {
			if topic["name"] == rest {
				l.fill(indexed("topic", i), topic, first, v)
			}
		}
	case "rollout":
		name, _ := fleet.values["name"].(string)
		for i, e := range elements(l.tree["event"]) {
			who, _ := e["who"].([]any)
			applies := e["kind"] != string(StatefulSet) || !strings.HasPrefix(rest, "max-")
			if e["do"] == string(Rollout) && applies && (e["who"] == name || slices.Contains(who, any(name))) {
				l.fill(indexed("event", i), e, rest, v)
			}
		}
	case "client":
		if !fleet.has(first) {
			fleet.values[first] = v.Value
		}
	default:
		l.fill(fleet.path, fleet.values, rivalKey(fleet, v.Key), v)
	}
}

// linkAssumed marks a key as a guess, unless the scenario or a flag sets it.
func (l *loader) linkAssumed(fleet *table, key string) {
	config, _ := fleet.values["config"].(map[string]any)
	if setting, _ := strings.CutPrefix(rivalKey(fleet, key), "config."); !fleet.has(key) && config[setting] == nil {
		l.assumedLinks[fleet.path] = append(l.assumedLinks[fleet.path], key)
	}
}

// rivalKey returns the key with which the fleet already sets the same thing, or else key itself.
func rivalKey(fleet *table, key string) string {
	client, _ := fleet.values["client"].(string)
	profile, _ := consumers.FindProfile(ClientName(client))
	own := profile.OwnName(strings.TrimPrefix(key, "config."))
	config, _ := fleet.values["config"].(map[string]any)
	autoscaler, _ := fleet.values["autoscaler"].(map[string]any)
	switch {
	case strings.HasPrefix(key, "config.") && config[own] != nil:
		return "config." + own
	case key == "topics" && fleet.has("pattern"):
		return "pattern"
	case key == "autoscaler.lag" && autoscaler["demand"] != nil:
		return "autoscaler.demand"
	}
	return key
}

// fill sets a dotted key below the table at path, unless it has a value. A linked table only has to exist.
func (l *loader) fill(path string, values map[string]any, key string, v LinkedValue) {
	if slices.ContainsFunc(l.unset, func(u string) bool { return strings.HasPrefix(join(path, key)+".", u+".") }) {
		return
	}
	_, isTable := v.Value.(map[string]any)
	if first, rest, nested := strings.Cut(key, "."); isTable || nested && !isFlat(path) {
		if values[first] == nil {
			values[first] = map[string]any{}
		}
		if inner, ok := values[first].(map[string]any); ok && nested {
			l.fill(join(path, first), inner, rest, v)
		}
		return
	}
	path = join(path, key)
	_, linked := l.origins[path]
	switch {
	case values[key] == nil || linked:
		values[key], l.origins[path] = v.Value, v.Origin
		l.filled[filledValue{v.Key, v.Origin}] = true
	case l.flagOf(path) == "" && key != instanceIDsKey: // that value is inferred, and a scenario may correct it
		l.linkWarnings = append(l.linkWarnings, Warning(fmt.Sprintf("%s (%s) hides the value at %s; remove it to follow that file",
			key, l.source(path), v.Origin)))
	}
}

// originOf returns the origin of a linked value, or of the linked list that path is an element of.
func (l *loader) originOf(path string) (Origin, bool) {
	if strings.HasSuffix(path, "]") {
		path = parent(path)
	}
	o, ok := l.origins[path]
	return o, ok
}

// LinkedAt returns where to change a KEY of --set that is under the control of a link. The line is 0 for a consumer
// setting that the linked files leave at its default, or that needs a new key.
func (s *Scenario) LinkedAt(key string) (Origin, bool) {
	if s.Origins == nil {
		return Origin{}, false
	}
	file, _ := decode([]byte(s.TOML()))
	path, _, rest, _ := (&loader{raw: file}).target(key)
	if o, ok := s.Origins[join(path, rest)]; ok {
		return cmp.Or(s.Origins[join(path, "place.edit."+rest)], o), true
	}
	first, linked := s.Origins[join(path, "config-from")]
	ofGroup := hasSetting(groupSettings, strings.TrimPrefix(rest, "config.")) // not set in the client
	return Origin{File: first.File}, linked && !ofGroup && (rest == "static" || strings.HasPrefix(rest, "config."))
}

// AnnotatedTOML is TOML with the source of each linked value in a comment. In a linked fleet, the other consumer
// settings name their line, their flag or "default".
func (s *Scenario) AnnotatedTOML() string {
	text := s.TOML()
	if s.Origins == nil {
		return text
	}
	places, lines := locate([]byte(text)), strings.Split(text, "\n")
	comments := make([][]string, len(lines))
	for _, leaf := range places.leaves {
		n := places.line(leaf.path) - 1
		fleet, _, isSetting := strings.Cut(leaf.path, ".config.")
		if o, ok := s.Origins[leaf.path]; ok {
			comments[n] = append(comments[n], o.String())
		} else if _, ok := s.Origins[fleet+".config-from"]; ok && isSetting {
			comments[n] = append(comments[n], cmp.Or(s.Overrides[leaf.path], "default"))
		}
	}
	for n, c := range comments {
		if c != nil {
			lines[n] += " # " + strings.Join(slices.Compact(c), ", ")
		}
	}
	return strings.Join(lines, "\n")
}

// recordOrigins copies the provenance of values into a linked scenario.
func (l *loader) recordOrigins(s *Scenario) {
	if s.Origins = l.origins; s.Origins == nil {
		return
	}
	s.Overrides, s.Drifts = map[string]string{}, l.drifts
	for _, path := range slices.Concat(sortedKeys(l.places.spots), sortedKeys(l.flags)) {
		if strings.Contains(path, "].config.") {
			flag, _, _ := strings.Cut(l.flags[path], " ")
			s.Overrides[path] = cmp.Or(flag, Origin{File: l.name, Line: l.places.line(path)}.String())
		}
	}
}

// CheckLinked returns the mistakes in the consumer and broker settings among values. A nil value stands for one that was
// already reported.
func CheckLinked(client string, values []LinkedValue) []Mistake {
	l := &loader{raw: raw{map[string]any{"duration": "1m"}, locate(nil)}, flags: map[string]string{}, bad: map[string]bool{}}
	l.origins, l.filled = map[string]Origin{}, map[filledValue]bool{}
	fleet := &table{l: l, path: "fleet[0]", values: map[string]any{"name": "f", "pattern": ".*", "client": client}}
	l.tree["fleet"] = []any{fleet.values}
	for _, v := range values {
		switch {
		case v.Value == nil:
			l.bad[fleet.at(v.Key)] = true
		case strings.HasPrefix(v.Key, "config."), strings.HasPrefix(v.Key, "broker."):
			l.linkValue(fleet, v)
		}
	}
	l.validate(l.resolve())
	return slices.DeleteFunc(l.mistakes, func(m Mistake) bool { return m.File == "" })
}

// SettingKinds returns the modelled settings of all clients, those of the broker with the prefix "broker.", and
// those of a group with "config.".
func SettingKinds() map[string]KeyKind {
	kinds := map[string]KeyKind{"broker." + protocolsKey: TextKey}
	for _, s := range everySetting() {
		kinds[s.key] = s.kind()
	}
	for _, s := range brokerSettings {
		kinds["broker."+s.key] = s.kind()
	}
	for _, s := range consumerBrokerSettings {
		kinds["broker."+s.key] = s.kind()
	}
	for _, s := range groupSettings {
		kinds["config."+s.key] = s.kind()
	}
	return kinds
}

func (s setting[C]) kind() KeyKind {
	switch {
	case s.millis != nil:
		return MillisKey
	case s.number != nil:
		return NumberKey
	case s.truth != nil:
		return TruthKey
	case s.names != nil:
		return AssignorsKey
	}
	return TextKey
}

// requireUnlessLinked makes the schema require the keys that config-from can supply only if no fleet has it.
func requireUnlessLinked(root schema) {
	required := func(key string) schema { return schema{"required": []string{key}} }
	root["properties"].(schema)["topic"].(schema)["items"].(schema)["required"] = []string{"name"}
	autoscaler := schema{"autoscaler": either("lag", []string{"demand"}, required("max"))}
	root["if"] = schema{"required": []string{"fleet"}, "properties": schema{"fleet": schema{"contains": required("config-from")}}}
	root["else"] = schema{"properties": schema{
		"topic": schema{"items": required("partitions")},
		"event": schema{"items": when("do", string(Rollout), required("kind"))},
		"fleet": schema{"items": either("pattern", []string{"topics"}, schema{"properties": autoscaler})},
	}}
}
