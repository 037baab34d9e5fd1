package sourcecode

import (
	"regexp"
	"slices"
	"text/scanner"
)

// randomValue stands for a value that differs at each start. It is spelled as in Spring's configuration.
const randomValue = "${random.uuid}"

var (
	// generator matches the name of a function that returns a new value at each start. uuid3 and uuid5 are hashes.
	generator = regexp.MustCompile(`(^|\.)(randomUUID|uuid[14]|uuidv4|uuid|nanoid|uuid\.(New|NewString|NewRandom|NewV4|v4)|Guid\.NewGuid|` +
		`currentTimeMillis|nanoTime|Math\.random|Date\.now|time\.(time|Now))$`)

	// interpolatedCall matches a call inside a string, as in f"orders-{uuid.uuid4()}".
	interpolatedCall = regexp.MustCompile(`\{(?:str\()?([\w.]+)\(`)

	// formatter matches a function whose result contains its arguments.
	formatter = regexp.MustCompile(`^(?i:format|formatted|sprintf?|str|string|valueOf|toString|join|concat)$`)

	// alternative matches the start of a fallback or a condition.
	alternative = regexp.MustCompile(`^([?|]|or|if|when|match|(orElse|getOr|coalesce|Or|default)\w*)$`)
)

// randomString is the text of a string token that interpolates a generated value.
const randomString = Unknown + "random"

func interpolatesRandom(text string) bool {
	return slices.ContainsFunc(interpolatedCall.FindAllStringSubmatch(text, -1), func(call []string) bool { return generator.MatchString(call[1]) })
}

// isRandom reports whether an expression always contains a generated value. A random fallback does not count, because
// production usually sets the variable before it.
func (u *unit) isRandom(from, depth int) bool {
	const mostDepth = 3
	random := false
	for i, end := from, u.expressionEnd(from); i < end; i++ {
		t := u.at(i)
		switch {
		case t.kind == scanner.String:
			random = random || t.text == randomString
		case alternative.MatchString(t.text):
			return false
		case t.kind != scanner.Ident:
		case u.is(i+1, "(") && generator.MatchString(u.chain(i)):
			random = true
		case u.is(i+1, "(") && !formatter.MatchString(t.text):
			i = u.at(i + 1).end // the argument may be a default, or be stored and read back
		case !u.is(i-1, ".") && depth < mostDepth:
			if value := u.onlyValue(i); value > 0 {
				random = random || u.isRandom(value, depth+1)
			}
		}
	}
	return random
}

// onlyValue returns where the value of the variable at a token starts, or 0 unless it has exactly one.
func (u *unit) onlyValue(i int) int {
	t := u.at(i)
	if len(u.names[t.text]) > maxOccurrences || t.function >= 0 && u.parameterIndex(t.function, t.text) >= 0 {
		return 0
	}
	found := u.assignments(t.text)
	if len(found) != 1 {
		return 0
	}
	if at := u.at(found[0]); at.function >= 0 && at.function != t.function || at.branch >= 0 && at.branch != t.branch {
		return 0
	}
	return u.assignedAt(found[0])
}
