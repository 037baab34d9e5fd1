package textfmt

import (
	"strings"
	"unicode"

	"simulate/sim/metrics"
)

// ShellWord quotes a name for a shell where it needs that.
func ShellWord(s string) string {
	const safe = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./=,"
	if strings.HasPrefix(s, "-") {
		s = "./" + s // it would be taken for a flag
	}
	if s != "" && s[0] != '=' && strings.Trim(s, safe) == "" {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// How many columns of a name, and of what a client said, a sentence shows.
const (
	longestName   = 40
	LongestReason = 80
)

// Clean makes a string safe to print on a terminal and in one line: what is not printable becomes U+FFFD.
func Clean(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return unicode.ReplacementChar
	}, s)
}

// Short cleans a name and shortens a long one.
func Short(name string) string {
	if len(name) > longestName { // kafka-go's default client ID ends with this, after the host that tells members apart
		name = strings.TrimSuffix(name, " (github.com/segmentio/kafka-go)")
	}
	return Shorten(name, longestName)
}

// Shorten cleans a text and cuts the middle out of a long one: both ends tell texts apart.
func Shorten(text string, most int) string {
	runes := []rune(Clean(text))
	if len(runes) <= most {
		return string(runes)
	}
	head, tail := most/2-1, most/2
	return string(runes[:head]) + "…" + string(runes[len(runes)-tail:])
}

// Listed joins names as a sentence does and counts those beyond the third.
func Listed(names []string) string { return ListedTo(3, names) }

// ListedTo joins names as a sentence does and counts those beyond a number; one more is no reason to.
func ListedTo(most int, names []string) string {
	switch {
	case len(names) == 0:
		return ""
	case len(names) == 1:
		return names[0]
	case len(names) > most+1:
		return strings.Join(names[:most], ", ") + " and " + metrics.Plural(len(names)-most, "other")
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// Tally names everybody once, in the order of the list, and says who is in it several times.
func Tally(names []string) string {
	var once []string
	times := map[string]int{}
	for _, name := range names {
		if times[name] == 0 {
			once = append(once, name)
		}
		times[name]++
	}
	for i, name := range once {
		if n := times[name]; n > 1 {
			once[i] = name + " (" + metrics.Plural(n, "time") + ")"
		}
	}
	return Listed(once)
}

// AndOthers adds how many more than one there were.
func AndOthers(name string, all int) string {
	if all <= 1 {
		return name
	}
	return name + " and " + metrics.Plural(all-1, "other")
}

// Capital returns a non-empty text with its first letter in upper case, unless it begins with the name of a setting.
func Capital(text string) string {
	if word, _, _ := strings.Cut(text, " "); strings.ContainsAny(strings.TrimRight(word, ".,:;"), "._=") {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}
