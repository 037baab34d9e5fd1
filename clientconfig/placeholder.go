package clientconfig

import (
	"bytes"
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// placeholders replaces ${NAME}, ${NAME:default} and ${NAME:-default} with what the files say, or with the default.
type placeholders struct {
	values map[string][]*entry // by squashed name, in ascending precedence
	left   int                 // replacements that may still be made
	open   []*entry            // being resolved, so that X=${X:-1} does not find itself

	defaulted  bool // the current value uses a default
	springDash bool // that default has the syntax of a shell, which Spring reads differently
	random     bool // the current value has a part that is generated at each start
}

// Bounds on the work for one value: placeholders may stand in what others stand for.
const (
	mostReplacements = 20
	longestValue     = 1000
)

const springDash = "in Spring, the default in ${NAME:-value} starts with the minus sign; write ${NAME:value}"

// unknownValue marks text that is filled in at build or deployment time.
const unknownValue = "$~"

// randomValue stands for a value that differs at each start.
const randomValue = "${random.uuid}"

// sameInAllPods names a placeholder whose unknown value is the same in all replicas.
const sameInAllPods = "~same"

var (
	// secret matches names of settings whose values must never get anywhere.
	secret = regexp.MustCompile(`(?i)pass|pwd|secret|token|jaas|credential|private|(^|[._])(ssl|sasl|security)([._]|$)|key-?_?store|(api|access)[-_.]?key|user[-_.]?info|connection[-_.]?string`)

	otherPlaceholder = regexp.MustCompile(`\$[{(~]|#\{|\{\{|^\$\w+$|^@[\w.-]+@|^%.+%$|^<.+>$|^ENC\(|^\{cipher\}`)
	templateAction   = regexp.MustCompile(`(?m)^[ \t]*(\{\{-? *(if|range|with|include|toYaml)\b|\{%)`)
	templateValue    = regexp.MustCompile(`\{\{[^{}\n]*\}\}|\B@[\w.-]+@`)
)

// maskTemplates replaces Maven's @name@ and {{ name }}, which are not YAML. Positions stay the same.
func maskTemplates(text []byte) []byte {
	return templateValue.ReplaceAllFunc(text, func(found []byte) []byte {
		return append([]byte(unknownValue), bytes.Repeat([]byte("~"), len(found)-len(unknownValue))...)
	})
}

func newPlaceholders(entries []entry) *placeholders {
	p := &placeholders{values: map[string][]*entry{}}
	for _, env := range []bool{false, true} {
		for i := range entries {
			if e := &entries[i]; e.env == env && e.inactive == "" && !e.inCode() {
				name := squash(e.spelled)
				p.values[name] = append(p.values[name], e)
			}
		}
	}
	return p
}

// resolve replaces the placeholders of a value, if all of them are known.
func (p *placeholders) resolve(e *entry) {
	if p.springDash = false; !strings.Contains(e.value, "${") {
		return
	}
	p.left, p.open, p.defaulted, p.random = mostReplacements, []*entry{e}, false, false
	value, from, ok := p.text(e.value)
	if !ok {
		if p.random && e.key == instanceKey { // it comes through another key or a variable
			e.value = randomValue
		}
		return
	}
	if e.inCode() && from == nil && strings.HasPrefix(e.value, "${--") && e.key != topicsKey {
		e.doubt = "it is the default of a flag that no manifest sets"
	}
	bound := strings.HasPrefix(e.value, "${"+byName)
	e.value, e.note, e.indirect, e.defaulted = value, "from a placeholder", true, p.defaulted
	if e.inCode() && from != nil {
		how := "read by "
		if bound {
			how = "matched by name with "
		}
		e.spelled, e.written, e.note = from.spelled, from.value, how+filepath.Base(e.place())
	} else if e.inCode() {
		e.note = "the default in the code"
	}
	if from != nil { // the line to edit
		e.unresolved = new(*e)
		if e.supplier, e.keyFile = new(*cmp.Or(from.supplier, from)), e.file.name; e.inCode() {
			e.keyFile = from.file.name
		}
		e.file, e.offset, e.line = from.file, from.offset, from.line
	}
}

// isGenerated reports whether Spring, Micronaut or Quarkus makes up a placeholder's value at each start.
func isGenerated(name string) bool {
	return strings.HasPrefix(name, "random.") || strings.HasPrefix(name, "quarkus.uuid")
}

// isRandom reports whether a value has a generated part outside the default of another placeholder.
func isRandom(value string) bool {
	for {
		_, rest, found := strings.Cut(value, "${")
		end := closing(rest)
		if !found || end < 0 {
			return false
		}
		if isGenerated(rest) {
			return true
		}
		value = rest[end+1:]
	}
}

// hasPlaceholder reports whether a value is known only where the client runs.
func hasPlaceholder(value string) bool { return otherPlaceholder.MatchString(value) }

// text replaces all placeholders in a text. from is the entry that supplies the whole text, if one does.
func (p *placeholders) text(text string) (value string, from *entry, ok bool) {
	var b strings.Builder
	for len(text) <= longestValue {
		before, rest, found := strings.Cut(text, "${")
		b.WriteString(before)
		if !found {
			if withUnit := p.open[0].inCode() && len(before) == 1 && b.String() == value+before; b.String() != value && !withUnit {
				from = nil
			}
			return b.String(), from, !hasPlaceholder(b.String())
		}
		end := closing(rest)
		if end < 0 {
			break
		}
		if value, from, ok = p.one(rest[:end]); !ok {
			break
		}
		b.WriteString(value)
		text = rest[end+1:]
	}
	return "", nil, false
}

// one returns what the inside of a placeholder stands for.
func (p *placeholders) one(inside string) (value string, from *entry, ok bool) {
	name, otherwise, hasDefault := strings.Cut(strings.TrimPrefix(inside, "env:"), ":")
	p.random = p.random || !p.defaulted && isGenerated(name)
	if name == sameInAllPods && p.open[0].key == instanceKey { // only whether the IDs differ matters
		return "same", nil, true
	}
	provider := slices.Contains([]string{"file", "directory", "vault", "configmaps", "sm"}, name)
	if p.left--; p.left < 0 || provider || isSecret(name) {
		return "", nil, false
	}
	if field, isField := strings.CutPrefix(name, byName); isField && p.open[0].inCode() {
		if name, ok = p.matchingKey(field); !ok {
			return "", nil, false
		}
	}
	candidates := p.values[squash(name)]
	candidates = candidates[max(0, len(candidates)-mostReplacements):]
	for _, e := range candidates {
		e.referenced = e.referenced || p.open[0].inCode() || squash(name) != squash(p.open[0].spelled)
	}
	for _, e := range slices.Backward(candidates) {
		if slices.Contains(p.open, e) {
			continue
		}
		p.open = append(p.open, e)
		value, from, ok = p.text(e.value)
		p.open = p.open[:len(p.open)-1]
		if from == nil {
			from = e
		}
		if ok || !e.optional() {
			return value, from, ok
		}
	}
	if !hasDefault || strings.HasPrefix(otherwise, "?") {
		return "", nil, false
	}
	p.defaulted = true
	if r := p.open[0].rule; r != nil && r.framework == "spring" && !p.open[len(p.open)-1].env && strings.HasPrefix(otherwise, "-") {
		p.springDash = true
		return p.text(otherwise)
	}
	return p.text(strings.Trim(strings.TrimPrefix(otherwise, "-"), " `"))
}

// isSecret reports whether a key names a secret. "passenger.group-id" does not.
func isSecret(name string) bool {
	if !secret.MatchString(name) {
		return false
	}
	key, _, _ := settingNamed(name)
	return key == ""
}

// closing returns where the brace is that closes an open one; -1 when there is none.
func closing(text string) int {
	depth := 1
	for i := range len(text) {
		switch {
		case strings.HasPrefix(text[i:], "${"):
			depth++
		case text[i] == '}':
			if depth--; depth == 0 {
				return i
			}
		}
	}
	return -1
}
