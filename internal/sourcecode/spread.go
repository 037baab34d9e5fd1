package sourcecode

import (
	"strings"
	"text/scanner"
)

// spreadAt returns the settings of an object that JavaScript spreads into a consumer's options, as in
// consumer({ ...timeouts }). They count as set at the spread. Only files that are not read anyway are searched.
func (p *program) spreadAt(u *unit, i int) (all []site) {
	t := u.at(i)
	isSpread := u.isScript() && t.kind == scanner.Ident && u.is(i-1, ".") && u.is(i-2, ".") && u.is(t.parent, "{")
	if !isSpread || !strings.Contains(strings.ToLower(u.context(i)), "consumer") {
		return nil
	}
	name := u.at(u.expressionEnd(i) - 1).text // the last part of config.timeouts
	for _, other := range p.mentioning(name) {
		for _, j := range other.names[name] {
			open := other.assignedAt(j)
			if other.is(j+1, ":") && other.is(j+2, "{") {
				open = j + 2
			}
			if !other.isScript() || aboutKafka(other.File) || open == 0 || !other.is(open, "{") {
				continue
			}
			for _, k := range other.arguments(open) {
				if key, from := other.settingAt(k); key != "" {
					all = append(all, site{p.site(other, k, key, from).Setting, u, i})
				}
			}
		}
	}
	return all
}
