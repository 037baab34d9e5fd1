package scenario

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Load reads the scenario in text. name is the file it came from, for messages; a scenario without a name
// of its own is called after it. Overrides are applied before anything else is understood. The error is
// an *Errors with all mistakes; there is no scenario then.
func Load(name string, text []byte, overrides ...Override) (*Scenario, []Warning, error) {
	return LoadWith(nil, name, text, overrides...)
}

// Files returns the content of the file at a path.
type Files func(path string) ([]byte, error)

// LoadWith is Load for a scenario that may name another file, which files reads; the path begins with the
// directory of name.
func LoadWith(files Files, name string, text []byte, overrides ...Override) (*Scenario, []Warning, error) {
	return LoadLinked(files, nil, name, text, overrides...)
}

// LoadLinked is LoadWith for a scenario whose fleets may have config-from, which linker reads.
func LoadLinked(files Files, linker Linker, name string, text []byte, overrides ...Override) (*Scenario, []Warning, error) {
	file, bad := decode(text)
	if bad != nil {
		return nil, nil, &Errors{Name: name, Mistakes: []Mistake{*bad}}
	}
	l := &loader{name: name, files: files, raw: file, flags: map[string]string{}, bad: map[string]bool{}}
	l.reportLost()
	l.flattenKafka()
	for _, o := range overrides {
		for _, each := range l.expand(o, overrides) {
			l.override(each)
		}
	}
	if l.linker = linker; !l.linkFleets() { // further mistakes would follow from the missing values
		return nil, nil, NewErrors(name, l.mistakes)
	}
	s := l.resolve()
	l.validate(s)
	if len(l.mistakes) > 0 {
		return nil, nil, NewErrors(name, l.mistakes)
	}
	l.recordOrigins(s)
	s.Caveats = l.caveats
	return s, append(l.warnings(), l.linkWarnings...), nil
}

// loader carries what the stages share: the text, and what is wrong with it.
type loader struct {
	raw
	links
	name     string
	flags    map[string]string // path -> the flag that gave its value
	mistakes []Mistake
	bad      map[string]bool // paths with a mistake; what was put in their place means nothing
	duration time.Duration   // of the run, as soon as it is read
	cast     *cast
	ignored  []string // Kafka's keys that are not modelled

	files         Files           // nil: the scenario is no file beside others
	startsFromLog bool            // there can be groups that no fleet names
	logged        map[string]bool // these; nil when the log cannot be read

	classicOnly, consumerOnly []string // keys of the protocol that is not in use
	streamsProtocol           bool     // a fleet asks for it, and runs the classic protocol instead

	choices map[string]assignorChoice // by the path of a config table
	caveats []Caveat
}

// wrong reports a mistake at the value of a path.
func (l *loader) wrong(path, format string, args ...any) {
	l.report(path, l.places.find(path).value, format, args...)
}

// wrongKey reports a mistake at the key of a path.
func (l *loader) wrongKey(path, format string, args ...any) {
	l.report(path, l.places.find(path).key, format, args...)
}

func (l *loader) report(path string, offset int, format string, args ...any) {
	m := l.mistake(path, offset)
	m.Text = fmt.Sprintf(format, args...)
	l.mistakes = append(l.mistakes, m)
	l.bad[path] = true
}

// mistake is one of which only the place is known yet.
func (l *loader) mistake(path string, offset int) (m Mistake) {
	if o, ok := l.originOf(path); ok {
		return Mistake{File: o.File, Line: o.Line, Column: o.Column}
	}
	if m.Flag = l.flagOf(path); m.Flag == "" {
		m.Line, m.Column = l.places.at(offset)
	}
	return m
}

// placeOf says where the value of a path stands, as messages do.
func (l *loader) placeOf(path string) string {
	m := l.mistake(path, l.places.find(path).value)
	return m.place(l.name)
}

// flagOf returns the flag that gave a value or the table around it, "" when the file did.
func (l *loader) flagOf(path string) string {
	for ; path != ""; path = parent(path) {
		if f, ok := l.flags[path]; ok {
			return f
		}
	}
	return ""
}

// source says where the value of a path came from, for messages about another one.
func (l *loader) source(path string) string {
	if o, ok := l.originOf(path); ok {
		return o.String()
	}
	if flag := l.flags[path]; flag != "" {
		name, _, _ := strings.Cut(flag, " ")
		return "from " + name
	}
	if n := l.places.line(path); n > 0 {
		return fmt.Sprintf("line %d", n)
	}
	return "the default"
}

func (l *loader) reportLost() {
	for _, lost := range l.lost() {
		key := lastDotted(unnumbered(lost.path))
		l.wrongKey(lost.path, "%q is both a value and the prefix of a longer key; quote the longer key", key)
	}
}

// unnumbered drops the numbers of elements from a path.
func unnumbered(path string) string {
	var b strings.Builder
	inside := false
	for _, c := range path {
		switch {
		case c == '[':
			inside = true
		case c == ']':
			inside = false
		case !inside:
			b.WriteRune(c)
		}
	}
	return b.String()
}

// flattenKafka replaces the tables that hold Kafka's dotted keys by flat ones.
func (l *loader) flattenKafka() {
	flat := func(in map[string]any, key, path string) {
		if t, ok := in[key].(map[string]any); ok {
			in[key] = flatten(t, func(k string) { l.reportTwice(k, path+"."+k) })
		}
	}
	flat(l.tree, "broker", "broker")
	for _, array := range []string{"fleet", "event"} {
		for i, t := range elements(l.tree[array]) {
			flat(t, "config", fmt.Sprintf("%s[%d].config", array, i))
		}
	}
}

func (l *loader) reportTwice(key, path string) {
	spots := l.places.spots[path]
	if len(spots) == 0 {
		spots = []spot{l.places.find(path)}
	}
	first, _ := l.places.at(spots[0].key)
	l.report(path, spots[len(spots)-1].key, "%s is set twice, once quoted and once as nested tables; see line %d", key, first)
}

// elements returns the tables of an array of tables, however it is written.
func elements(v any) []map[string]any {
	if list, ok := v.([]map[string]any); ok {
		return list
	}
	list, _ := v.([]any)
	all := make([]map[string]any, 0, len(list))
	for _, e := range list {
		if t, ok := e.(map[string]any); ok {
			all = append(all, t)
		}
	}
	return all
}

func (l *loader) warnings() (all []Warning) {
	add := func(what string, keys []string) {
		if slices.Sort(keys); len(keys) > 0 {
			all = append(all, Warning(what+": "+strings.Join(slices.Compact(keys), ", ")))
		}
	}
	add("ignored settings (not modelled)", l.ignored)
	add("used only with group.protocol=consumer", l.consumerOnly)
	add("used only with group.protocol=classic", l.classicOnly)
	if l.streamsProtocol {
		all = append(all, "group.protocol=streams (KIP-1071) is valid but not simulated; results are for the classic protocol")
	}
	for _, c := range l.caveats {
		if w := c.Warning(); w != "" && !slices.Contains(all, w) {
			all = append(all, w)
		}
	}
	return all
}

// nameOf makes a scenario's name of its file's.
func nameOf(file string) string {
	base := filepath.Base(file)
	return strings.TrimSuffix(base, filepath.Ext(base))
}
