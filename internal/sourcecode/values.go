package sourcecode

import (
	"bytes"
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/scanner"
)

// Unknown stands for a value, or a part of one, that only the running program knows.
const Unknown = "$~"

const (
	maxSteps       = 200 // operands for one setting; constants may refer to each other
	longestValue   = 1000
	maxOccurrences = 300 // of a name in one file, which is otherwise not resolved
)

var (
	// lookup matches a function or map that reads the environment or the configuration.
	lookup = regexp.MustCompile(`(?i)env|config|propert|setting|viper|^conf\.|^cfg\.get`)

	// conversion matches a function that leaves its first argument's value as it is.
	conversion = regexp.MustCompile(`^(int|int32|int64|str|string|String|Number|parseInt|time\.(Parse)?Duration|strconv\.(Atoi|ParseInt)|Convert\.ToInt32|Optional\.of|Some|` +
		`(String|Integer|Long|Boolean|int|bool|Number)\.(valueOf|toString|[pP]arse\w*))$`)
	sameValue       = regexp.MustCompile(`^([tT]oString|toInt|toLong|intValue|toMillis|Milliseconds|TotalMilliseconds|inWholeMilliseconds|inMilliseconds|asJava|split|Split|trim|strip)$`)
	collection      = regexp.MustCompile(`^(listOf|setOf|arrayOf|List|Set|Seq|(\w+\.)*(asList|singleton|singletonList|(List|Set)\.of))$`)
	duration        = regexp.MustCompile(`^(?:Duration\.of|TimeSpan\.From|time\.)(Milli|Second|Minute|Hour)`)
	timeUnit        = regexp.MustCompile(`(?i)^(?:TimeUnit\.)?(milli|second|minute|hour)(?:second)?s?(?:\.toMillis)?$`)
	getter          = regexp.MustCompile(`^get([A-Z])`)
	splitExpression = regexp.MustCompile(`^#\{'(\$\{[^']*\})'(?:\.split\(.*\))?\}$`) // Spring's #{'${name}'.split(',')}
	beanProperty    = regexp.MustCompile(`^#\{@?(\w+)\.(\w+)(?:\(\))?\}$`)           // Spring's #{settings.getGroup()}
	constant        = regexp.MustCompile(`^[A-Z][A-Z0-9_]+$`)
	largestInt      = regexp.MustCompile(`^((Integer|Int)\.MAX_VALUE|(int|Int|Int32)\.MaxValue|math\.MaxInt32)$`)
	secretName      = regexp.MustCompile(`(?i)passw|pwd|secret|token|jaas|credential|api_?key`)

	millis = map[string]string{"milli": "1", "second": "1000", "minute": "60000", "hour": "3600000"}
)

// ByName starts a placeholder that stands for any configuration key with that ending, as in ${*consumer.groupId}.
// It comes from a field or a getter, which a framework may bind to configuration.
const ByName = "*"

// place is a token of a file.
type place struct {
	in    *unit
	token int
}

// evaluator folds literals, constants and arithmetic. A lookup becomes a placeholder, ${NAME} or ${NAME:default}.
type evaluator struct {
	*program
	steps     int
	origin    place   // the line to edit: the setting, or the constant that it names
	visiting  []place // the definitions that are being evaluated
	used      []place // the fields that gave the value
	uncertain bool    // other code assigns such a field too
}

func (p *program) value(u *unit, from int) string {
	return (&evaluator{program: p}).expression(u, from)
}

func (e *evaluator) expression(u *unit, from int) string {
	end := u.expressionEnd(from)
	value, i := e.sum(u, from)
	if u.is(i, "as") && i+2 == end { // a cast
		return value
	}
	switch {
	case i == end && len(value) <= longestValue:
		return value
	case u.is(i, "or"):
		return withDefault(value, e.expression(u, i+1))
	case u.is(i, "|", "?") && u.is(i+1, "|", "?", ":"):
		return withDefault(value, e.expression(u, i+2))
	}
	return Unknown
}

// withDefault adds a default to a placeholder that has none.
func withDefault(value, otherwise string) string {
	if !isPlaceholder(value) || strings.Contains(value, ":") || strings.Contains(otherwise, Unknown) {
		return value
	}
	return strings.TrimSuffix(value, "}") + ":" + otherwise + "}"
}

func isPlaceholder(value string) bool {
	return strings.HasPrefix(value, "${") && strings.HasSuffix(value, "}")
}

func (e *evaluator) sum(u *unit, i int) (value string, next int) {
	origin := e.origin
	value, i = e.product(u, i)
	for u.is(i, "+", "-") {
		right, after := e.product(u, i+1)
		value, i, e.origin = combine(value, u.at(i).kind, right), after, origin
	}
	return value, i
}

func (e *evaluator) product(u *unit, i int) (value string, next int) {
	origin := e.origin
	value, i = e.operand(u, i)
	for u.is(i, "*", "/") {
		right, after := e.operand(u, i+1)
		value, i, e.origin = combine(value, u.at(i).kind, right), after, origin
	}
	return value, i
}

func combine(left string, operator rune, right string) string {
	a, notA := strconv.ParseFloat(left, 64)
	b, notB := strconv.ParseFloat(right, 64)
	switch {
	case notA == nil && notB == nil:
		results := map[rune]float64{'+': a + b, '-': a - b, '*': a * b, '/': a / b}
		return strconv.FormatFloat(results[operator], 'f', -1, 64)
	case operator == '+' && notA != nil && notB != nil && len(left)+len(right) <= longestValue:
		return left + right
	case operator == '+' && notA == nil && right == "", operator == '*' && right == "1":
		return left
	case operator == '+' && notB == nil && left == "":
		return right
	case operator == '*' && isPlaceholder(left) && (right == "1000" || right == "60000"):
		return left + map[string]string{"1000": "s", "60000": "m"}[right]
	}
	return Unknown
}

// operand reads a literal, a list, a name or a call, with the conversions that follow it.
func (e *evaluator) operand(u *unit, i int) (value string, next int) {
	if e.steps++; e.steps > maxSteps {
		return Unknown, len(u.tokens)
	}
	t := u.at(i)
	switch open := u.listLiteral(i); {
	case open >= 0:
		value, i = e.list(u, open), u.at(open).end+1
	case t.kind == scanner.String && beanProperty.MatchString(t.text):
		found := beanProperty.FindStringSubmatch(t.text)
		value, i = e.field(u, []string{found[1], propertyOf(found[2])}), i+1
	case t.kind == scanner.String:
		value, i = splitExpression.ReplaceAllString(t.text, "$1"), i+1
	case t.kind == scanner.Int, t.kind == scanner.Float:
		if value, i = strings.TrimSuffix(strings.ReplaceAll(t.text, "_", ""), "."), i+1; u.is(i, "L", "l") {
			i++
		} else if unit := timeUnit.FindStringSubmatch(u.at(i).text); unit != nil && u.at(i).line == t.line { // 30.seconds
			value, i = combine(value, '*', millis[strings.ToLower(unit[1])]), i+1
		}
	case t.kind == '*' && u.language == ".go":
		return e.operand(u, i+1)
	case t.kind == '(' && u.is(i+1, "int", "long") && t.end == i+2:
		return e.operand(u, i+3)
	case t.kind == '(':
		value, i = e.expression(u, i+1), t.end+1
	case t.kind == scanner.Ident:
		value, i = e.named(u, i)
	default:
		return Unknown, i + 1
	}
	for u.is(i, "!") || u.is(i, ".") && sameValue.MatchString(u.at(i+1).text) {
		if i++; !u.is(i-1, "!") {
			if i++; u.is(i, "(") {
				i = u.at(i).end + 1
			}
		}
	}
	return value, i
}

// listLiteral returns the bracket of a list that starts at a token, or -1: [a], {a}, []string{a} or new[] {a}.
func (u *unit) listLiteral(i int) int {
	const longestType = 6
	if u.is(i, "new") || u.is(i, "[") && u.is(i+1, "]") {
		for j := i; j < i+longestType && !u.is(j, "("); j++ {
			if u.is(j, "{") {
				return j
			}
		}
	} else if u.is(i, "[", "{") {
		return i
	}
	return -1
}

func (e *evaluator) list(u *unit, open int) string {
	var values []string
	for _, start := range u.arguments(open) {
		values = append(values, e.expression(u, start))
	}
	return cmp.Or(strings.Join(values, ","), Unknown)
}

// named reads a dotted name, and the call or index that follows it.
func (e *evaluator) named(u *unit, i int) (value string, next int) {
	last, path := u.path(i)
	name, open := strings.Join(path, "."), last+1
	if u.is(open, "<") && u.is(open+2, ">") { // a type argument
		open += 3
	}
	scale := ""
	if found := duration.FindStringSubmatch(name); found != nil {
		scale = millis[strings.ToLower(found[1])]
	} else if found := timeUnit.FindStringSubmatch(name); found != nil && strings.HasSuffix(name, ".toMillis") {
		scale = millis[strings.ToLower(found[1])]
	}
	if !u.is(open, "(", "[") || u.at(open).line != u.at(last).line {
		switch lower := strings.ToLower(name); {
		case scale != "":
			return scale, last + 1
		case lower == "true", lower == "false":
			return lower, last + 1
		case largestInt.MatchString(name):
			return strconv.Itoa(math.MaxInt32), last + 1
		case strings.HasPrefix(name, "process.env."):
			return "${" + u.at(last).text + "}", last + 1
		}
		return e.variable(u, last, path), last + 1
	}
	next, arguments := u.at(open).end+1, u.arguments(open)
	switch {
	case len(arguments) == 0 && len(path) > 1: // a getter
		path[len(path)-1] = propertyOf(path[len(path)-1])
		return e.field(u, path), next
	case len(arguments) == 0:
	case collection.MatchString(name):
		return e.list(u, open), next
	case conversion.MatchString(name):
		return e.expression(u, open+1), next
	case scale != "":
		return combine(e.expression(u, open+1), '*', scale), next
	case path[0] == "flag" && len(arguments) == 3 && u.at(open+1).kind == scanner.String: // Go's flag.String(name, default, usage)
		return withDefault("${--"+u.at(open+1).text+"}", e.expression(u, arguments[1])), next
	case lookup.MatchString(name) && u.at(open+1).kind == scanner.String && u.expressionEnd(open+1) == open+2:
		return e.lookup(u, name, open)
	}
	return Unknown, next
}

// propertyOf turns getGroupId into groupId.
func propertyOf(name string) string {
	return getter.ReplaceAllStringFunc(name, func(get string) string { return strings.ToLower(get[3:]) })
}

// path reads a name such as config.getKafka().groupId, up to a conversion. It returns its last token and its parts.
func (u *unit) path(i int) (last int, parts []string) {
	const longest = 8
	for parts = []string{u.at(i).text}; len(parts) < longest; parts = append(parts, u.at(i).text) {
		dot := i + 1
		if u.is(dot, "(") && u.is(dot+1, ")") {
			dot += 2
		}
		if u.is(dot, "?", "!") {
			dot++
		}
		next := u.at(dot + 1)
		whole := strings.Join(parts, ".") + "." + next.text
		converts := sameValue.MatchString(next.text) && !conversion.MatchString(whole) && !timeUnit.MatchString(whole)
		if !u.is(dot, ".") || next.kind != scanner.Ident || converts {
			break
		}
		i = dot + 1
	}
	return i, parts
}

// lookup reads a call such as getenv("NAME", default), or an index such as config["kafka"]["group"].
func (e *evaluator) lookup(u *unit, callee string, open int) (value string, next int) {
	key, arguments := strings.ReplaceAll(u.at(open+1).text, ":", "."), u.arguments(open)
	for next = u.at(open).end + 1; u.is(next, "[") && u.at(next+1).kind == scanner.String && u.is(next+2, "]"); next += 3 {
		key += "." + u.at(next+1).text
	}
	if !strings.Contains(strings.ToLower(callee), "env") {
		if len(arguments) > 1 && u.language == ".py" && len(e.mentioning("ConfigParser")) > 0 { // get(section, key)
			key, arguments = key+"."+u.at(arguments[1]).text, arguments[1:]
		}
		key = ByName + key
	}
	if value = "${" + key + "}"; len(arguments) > 1 {
		from := arguments[len(arguments)-1]
		if u.is(from, "default", "fallback") && u.is(from+1, "=") {
			from += 2
		}
		value = withDefault(value, e.expression(u, from))
	}
	return value, next
}

// variable returns the value of a name that is assigned exactly once. i is its last token.
func (e *evaluator) variable(u *unit, i int, path []string) string {
	name := u.at(i).text
	if secretName.MatchString(name) || len(u.names[name]) > maxOccurrences {
		return Unknown
	}
	if bare := len(path) == 1; bare || len(path) == 2 && (path[0] == "this" || path[0] == "self") {
		if injected := u.injected(name); injected != "" {
			return injected
		}
		if f := u.at(i).function; bare && f >= 0 && u.parameterIndex(f, name) >= 0 {
			return e.parameter(u, f, name)
		}
		found := slices.DeleteFunc(u.assignments(name), func(j int) bool {
			inOtherFunction := u.at(j).function >= 0 && u.at(j).function != u.at(i).function
			return j == i || bare && inOtherFunction && !u.is(j-1, ".") && u.declaresLocal(j) || bare && u.is(j-1, ".") && !u.is(j-2, "this")
		})
		if len(found) == 1 {
			return e.assigned(u, found[0])
		} else if len(found) > 1 {
			return Unknown
		}
	}
	if value := e.constant(u, path); value != "" {
		return value
	}
	return e.field(u, path)
}

// declaresLocal reports whether an assignment in a function is to a variable of that function.
func (u *unit) declaresLocal(i int) bool {
	return u.language == ".py" || u.is(i+1, ":") || u.at(i-1).kind == scanner.Ident && u.at(i-1).line == u.at(i).line
}

// constant looks a name up in all files of the language, and prefers those that declare its owner. It returns "" if
// there is no such constant.
func (e *evaluator) constant(from *unit, path []string) string {
	name, owner := path[len(path)-1], path[max(0, len(path)-2)]
	byOwner := map[bool][]string{}
	origins := map[string]place{}
	for _, u := range e.mentioning(name) {
		for _, j := range u.assignments(name) {
			isConstant := constant.MatchString(name) || u.is(j-1, "const") && u.at(j).function < 0 || u.is(j-2, "const", "final") ||
				u.is(u.at(j).parent-1, "const")
			if isConstant && u.language == from.language {
				owns := slices.ContainsFunc(u.names[owner], func(k int) bool { return u.is(k-1, "class", "object", "interface", "enum", "package") })
				value := e.assigned(u, j)
				byOwner[owns], origins[value] = append(byOwner[owns], value), e.origin
			}
		}
	}
	for _, owns := range []bool{true, false} {
		if values := slices.Compact(byOwner[owns]); len(values) == 1 {
			e.origin = origins[values[0]]
			return values[0]
		} else if len(values) > 1 {
			return Unknown
		}
	}
	return ""
}

// assigned returns the value that is assigned to the name at a token.
func (e *evaluator) assigned(u *unit, i int) string {
	if u.is(i-1, "&") || u.is(i+1, "+", "-", "*") {
		return Unknown
	}
	name := u.at(i).text
	value := e.defined(place{u, i}, u.assignedAt(i))
	switch {
	case strings.Contains(value, "$"):
	case u.names["BaseSettings"] != nil: // pydantic reads the environment first
		return "${" + ByName + name + ":" + value + "}"
	case u.names["ConfigurationProperties"] != nil && !constant.MatchString(name) && u.at(i).function < 0:
		return "${" + ByName + name + ":" + value + "}"
	}
	return value
}

// defined evaluates the expression that defines a name.
func (e *evaluator) defined(name place, from int) string {
	if slices.Contains(e.visiting, name) {
		return Unknown
	}
	e.origin, e.visiting = name, append(e.visiting, name)
	defer func() { e.visiting = e.visiting[:len(e.visiting)-1] }()
	return cmp.Or(e.expression(name.in, from), Unknown)
}

// assignments returns the places that may change a variable.
func (u *unit) assignments(name string) (all []int) {
	for _, i := range u.names[name] {
		argument := u.is(u.at(i).parent, "(") && !u.is(u.at(i).parent-1, "const", "var") && !u.is(i-1, "val", "var")
		initializer := u.extension == ".cs" && u.is(i-1, "{", ",")
		if u.is(i-1, "&") && !u.is(i-2, "&") && !u.is(i+1, ".", "{") || u.assignedAt(i) > 0 && !argument && !initializer {
			all = append(all, i)
		}
	}
	return all
}

// assignedAt returns where the value starts in "name = value", "name := value" or "name: Type = value", or else 0.
func (u *unit) assignedAt(i int) int {
	switch {
	case u.language == ".go" && u.is(i+1, ",") && u.is(i+2, "_", "err", "ok") && u.is(i+3, ":"): // value, err := parse()
		i += 3
	case u.is(i+1, ":") && u.at(i+2).kind == scanner.Ident:
		i += 2
	case u.language == ".cs" && u.is(i+1, "{"): // { get; set; }
		i = u.at(i + 1).end
	case u.is(i+1, ":", "+", "-", "*"), u.extension == ".go" && u.is(i+1, "string", "int"):
		i++
	}
	if u.is(i+1, "=") && !u.is(i+2, "=", ">") {
		return i + 2
	}
	return 0
}

// injected returns the placeholder of Spring's @Value on a field or parameter, or "".
func (u *unit) injected(name string) string {
	const longestDeclaration = 8
	var found []string
	for _, i := range u.names["Value"] {
		if !u.is(i-1, "@") || !u.is(i+1, "(") {
			continue
		}
		closing := u.at(i + 1).end
		j := closing + 1
		for j < closing+longestDeclaration && !u.is(j+1, ";", ",", ")", "=", ":") {
			j++
		}
		if u.is(j, name) && u.at(closing-1).kind == scanner.String {
			found = append(found, u.at(closing-1).text)
		}
	}
	if found = slices.Compact(found); len(found) > 1 {
		return Unknown
	}
	return strings.Join(found, "")
}

// mentioning lexes the files that contain a name. It returns none if the name is too common to mean one thing.
func (p *program) mentioning(name string) []*unit {
	const mostFiles = 200
	if _, known := p.byName[name]; !known {
		var found []int
		for i := 0; i < len(p.files) && len(found) <= mostFiles; i++ {
			if bytes.Contains(p.files[i].Text, []byte(name)) {
				found = append(found, i)
			}
		}
		p.byName[name] = nil
		for i := 0; i < len(found) && len(found) <= mostFiles; i++ {
			p.byName[name] = append(p.byName[name], p.unit(found[i]))
		}
		if slices.ContainsFunc(p.byName[name], func(u *unit) bool { return len(u.names[name]) > maxOccurrences }) {
			p.byName[name] = nil
		}
	}
	return p.byName[name]
}
