package sourcecode

import (
	"path/filepath"
	"slices"
	"strings"
	"text/scanner"
)

// spreadAt returns the settings of an object that JavaScript spreads into a consumer's options, as in
// consumer({ ...timeouts }). They count as set at the spread. Only imported files that are not read anyway are searched.
func (p *program) spreadAt(u *unit, i int) (all []site) {
	t := u.at(i)
	isSpread := u.isScript() && t.kind == scanner.Ident && u.is(i-1, ".") && u.is(i-2, ".") && u.is(t.parent, "{")
	if !isSpread || !strings.Contains(strings.ToLower(u.context(i)), "consumer") {
		return nil
	}
	if f := t.function; f >= 0 && u.parameterIndex(f, t.text) >= 0 {
		return nil
	}
	name := u.at(u.expressionEnd(i) - 1).text // the last part of config.timeouts
	var objects []place
	for _, other := range p.mentioning(name) {
		for _, j := range other.names[name] {
			open := other.assignedAt(j)
			if other.is(j+1, ":") && other.is(j+2, "{") {
				open = j + 2
			}
			if open > 0 && other.is(open, "{") && u.imports(other) && !aboutKafka(other.File) {
				objects = append(objects, place{other, open})
			}
		}
	}
	for _, o := range objects {
		for _, k := range o.in.arguments(o.token) {
			if key, from := o.in.settingAt(k); key != "" {
				s := p.site(o.in, k, key, from).Setting
				if len(objects) > 1 {
					s.Value = Unknown
				}
				all = append(all, site{s, u, i})
			}
		}
	}
	return all
}

// imports reports whether a script names another one by a relative path.
func (u *unit) imports(other *unit) bool {
	module := func(path string) string {
		if Is(path) {
			path = strings.TrimSuffix(path, filepath.Ext(path))
		}
		return strings.TrimSuffix(path, string(filepath.Separator)+"index")
	}
	return slices.ContainsFunc(u.tokens, func(t token) bool {
		return t.kind == scanner.String && strings.HasPrefix(t.text, ".") &&
			module(filepath.Join(filepath.Dir(u.Path), t.text)) == module(filepath.Clean(other.Path))
	})
}
