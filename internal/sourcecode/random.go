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
		case u.is(i+1, "(") && lookup.MatchString(t.text):
			i = u.at(i + 1).end // the arguments are a name and its default
		case u.is(i+1, "("):
			random = random || generator.MatchString(u.at(i-2).text+u.at(i-1).text+t.text) || generator.MatchString(t.text)
		case !u.is(i-1, ".") && depth < mostDepth && len(u.names[t.text]) <= maxOccurrences:
			if found := u.assignments(t.text); len(found) == 1 && u.assignedAt(found[0]) > 0 {
				random = random || u.isRandom(u.assignedAt(found[0]), depth+1)
			}
		}
	}
	return random
}
