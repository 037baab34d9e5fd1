package scenario

import (
	"bytes"
	"fmt"
	"strings"
)

// WithoutKey removes a key and its value from the UTF-8 text of a valid scenario. The path is that of [Places].
func WithoutKey(text []byte, path string) (edited []byte, removed bool) {
	e := edit{text: trimMark(text)}
	spots := locate(e.text).spots[path]
	if len(spots) == 0 || spots[0].key == spots[0].value {
		return text, false
	}
	begin, end := spots[0].key, valueEnd(e.text, spots[0].value)
	before, after := bytes.TrimRight(e.text[:begin], " \t"), bytes.TrimLeft(e.text[end:], " \t")
	switch {
	case bytes.HasPrefix(after, []byte(",")):
		end = len(e.text) - len(bytes.TrimLeft(after[1:], " \t"))
	case bytes.HasSuffix(before, []byte(",")):
		begin = len(before) - 1
	case !bytes.HasPrefix(after, []byte("}")):
		_, rest, _ := bytes.Cut(after, []byte("\n"))
		begin, end = len(before), len(e.text)-len(rest)
	}
	e.replace(begin, end, "")
	return e.text, true
}

// WithEvent appends an event to the UTF-8 text of a valid scenario, in the TOML style of its other events.
func WithEvent(text []byte, keys ...Change) []byte {
	var pairs []string
	for _, k := range keys {
		pairs = append(pairs, k.Key+" = "+tomlOf(k.Value))
	}
	e := edit{text: trimMark(text)}
	spots := locate(e.text).spots
	if len(spots["event"]) == 0 {
		return fmt.Appendf(nil, "%s\n\n[[event]]\n%s\n", bytes.TrimRight(e.text, "\r\n"), strings.Join(pairs, "\n"))
	}
	at, separator := spots["event"][0].value+1, ""
	for i := 0; len(spots[indexed("event", i)]) > 0; i++ {
		at, separator = valueEnd(e.text, spots[indexed("event", i)][0].value), ",\n  "
	}
	e.replace(at, at, separator+"{ "+strings.Join(pairs, ", ")+" }")
	return e.text
}
