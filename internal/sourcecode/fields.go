package sourcecode

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"text/scanner"
)

// field returns the value of a field of a settings object, such as cfg.Kafka.GroupID. Types are not known, so every
// definition of a field with that name counts, and they have to agree. The configuration may override a literal.
func (e *evaluator) field(from *unit, path []string) string {
	name, owner := path[len(path)-1], ""
	if secretName.MatchString(name) {
		return Unknown
	}
	if len(path) > 1 {
		owner = getter.ReplaceAllString(path[len(path)-2], "$1") + "."
	}
	bound, origin := "${"+ByName+owner+name+"}", e.origin
	var values []string
	var places []place
	computed := false
	for _, u := range e.mentioning(name) {
		if u.language != from.language || !u.mayHoldSettings() {
			continue
		}
		for _, i := range u.names[name] {
			e.origin = origin
			switch value := e.fieldAt(u, i); {
			case value == "", strings.HasPrefix(value, "${"+ByName) && strings.HasSuffix(value, name+"}"): // it is passed on
			case strings.Contains(value, Unknown):
				computed = true
			case !slices.Contains(values, value):
				values = append(values, value)
				fallthrough
			default:
				places = append(places, place{u, i}, e.origin)
			}
		}
	}
	if e.origin = origin; len(values) > 1 || values == nil && len(path) == 1 {
		return Unknown
	} else if values == nil {
		return bound
	}
	e.origin, e.used, e.uncertain = places[1], append(e.used, places...), e.uncertain || computed
	if strings.Contains(values[0], "${") {
		return values[0]
	}
	return withDefault(bound, values[0])
}

// mayHoldSettings reports whether the fields of a file can be those of Kafka's settings.
func (u *unit) mayHoldSettings() bool {
	return aboutKafka(u.File) || lookup.MatchString(u.Path) || containsAny(u.Text, "onsumer")
}

// fieldAt returns the value that a token gives to a field, or "" if it defines none.
func (e *evaluator) fieldAt(u *unit, i int) string {
	t := u.at(i)
	if slices.Contains(e.visiting, place{u, i}) || u.isParameter(i) || e.steps > maxSteps {
		return ""
	}
	inList := u.is(t.parent, "(", "{") && u.is(i-1, "(", "{", ",")
	switch {
	case u.language == ".go" && t.line != u.at(i-1).line && u.is(t.parent-1, "struct"):
		e.origin = place{u, i}
		return u.tagged(i)
	case inList && aboutOthers.MatchString(u.context(i)) && !strings.Contains(strings.ToLower(u.context(i)), "consumer"):
		return ""
	case u.assignedAt(i) > 0 && u.is(u.assignedAt(i), "string", "null", "None", "default"): // a blank, such as string.Empty
		return ""
	case u.assignedAt(i) > 0 && (t.function < 0 || inList || u.is(i-1, ".")):
		return cmp.Or(u.injected(t.text), e.assigned(u, i))
	case inList && u.is(i+1, ":") && u.language != ".java" && !u.isType(i+2):
		return e.defined(place{u, i}, i+2)
	case u.is(i-1, ".") && u.is(i-3, "&"): // a flag's target
		return Unknown
	case t.function < 0:
		return u.injected(t.text)
	}
	return ""
}

// tagged reads the variable and the default in the tag of a Go field.
func (u *unit) tagged(i int) string {
	for j := i + 1; u.at(j).line == u.at(i).line; j++ {
		if u.at(j).kind != scanner.String {
			continue
		}
		tag := reflect.StructTag(u.at(j).text)
		name, _, _ := strings.Cut(cmp.Or(tag.Get("env"), tag.Get("envconfig"), tag.Get("mapstructure"), tag.Get("yaml")), ",")
		otherwise := cmp.Or(tag.Get("envDefault"), tag.Get("env-default"), tag.Get("default"))
		switch {
		case otherwise != "":
			return "${" + ByName + cmp.Or(name, u.at(i).text) + ":" + otherwise + "}"
		case name != "" && normalise(name) != normalise(u.at(i).text):
			return "${" + ByName + name + "}"
		}
	}
	return ""
}
