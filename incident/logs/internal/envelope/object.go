package envelope

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"simulate/incident/logs/internal/timestamp"

	"github.com/tidwall/gjson"
)

// Limits of what is read of a record in JSON.
const (
	maxFields = 256
	maxDepth  = 8
)

// object takes the text out of a record in JSON. What stands before it is an envelope; where the record has no text of its
// own, that is the text, as some loggers put an object behind a message.
func (r *Record) object(related func([]byte) bool) bool {
	begin := objectStart(r.Text)
	if begin < 0 {
		return r.member()
	}
	body := r.Text[begin:]
	if !bytes.Contains(body, []byte(`":`)) && !bytes.Contains(body, []byte(`" :`)) {
		return false
	}
	known := len(r.Fields)
	r.flatten("", gjson.ParseBytes(body), 0)
	if body[len(body)-1] != '}' { // its end is missing, perhaps within the text
		if _, ok := fieldWith(r.Fields[known:], textRole); !ok {
			r.Fields = r.Fields[:known]
			r.flatten("", gjson.ParseBytes(append(bytes.Clone(body), `"}`...)), 0)
		}
	}
	return len(r.Fields) > known && r.takeFields(begin, r.Fields[known:], related)
}

// objectStart returns the position of the first brace that a key follows, or -1.
func objectStart(text []byte) int {
	for rest, found := text, true; found; {
		if _, rest, found = bytes.Cut(rest, []byte("{")); bytes.HasPrefix(bytes.TrimLeft(rest, " \t\r\n"), []byte(`"`)) {
			return len(text) - len(rest) - 1
		}
	}
	return -1
}

// setText takes a text that may have several lines. One of docker that has no line feed goes on in the next record.
func (r *Record) setText(text string, fields []Field) {
	if fromDocker(fields) {
		r.Part = LastPart
		if !strings.HasSuffix(text, "\n") {
			r.Part = GoesOn
		}
	}
	if strings.HasPrefix(text, "{") && gjson.Valid(text) { // may be indented
		r.Text = []byte(strings.TrimSpace(text))
		return
	}
	first, rest, _ := strings.Cut(strings.TrimRight(text, "\r\n"), "\n")
	r.Text = []byte(first)
	for line := range strings.Lines(rest) {
		if len(r.More) == maxMore {
			break
		}
		r.More = append(r.More, []byte(strings.TrimRight(line, "\r\n")))
	}
}

// member reads a line of a record in JSON that was printed over several lines: "message": "…",
func (r *Record) member() bool {
	line := bytes.TrimSpace(r.Text)
	key, value, ok := bytes.Cut(line, []byte(`": "`))
	if !ok || len(key) < 2 || key[0] != '"' || bytes.IndexByte(key[1:], '"') >= 0 {
		return false
	}
	if IsTextKey(string(key[1:])) {
		r.setText(gjson.ParseBytes(append([]byte{'"'}, value...)).String(), nil)
		return true
	}
	return false
}

// flatten adds the members of an object, and those of objects in it with their keys joined by dots.
func (r *Record) flatten(prefix string, v gjson.Result, depth int) {
	v.ForEach(func(key, value gjson.Result) bool {
		name := prefix + validUTF8(key.String())
		if value.IsObject() && depth < maxDepth {
			if name += "."; keyOf(name).role == wrapperRole {
				name = ""
			}
			r.flatten(name, value, depth+1)
		} else if name != "" {
			if value.IsArray() && keyOf(name).role != 0 { // Elasticsearch wraps each of its "fields" in an array
				value = value.Get("0")
			}
			text := value.String()
			if value.Type == gjson.Number {
				text = value.Raw
			}
			r.Fields = append(r.Fields, Field{name, validUTF8(text)})
		}
		return len(r.Fields) < maxFields
	})
}

func FirstOf(fields []Field, keys []string) (string, bool) {
	for _, key := range keys {
		for _, f := range fields {
			if f.Key == key {
				return f.Value, true
			}
		}
	}
	return "", false
}

// objectTime reads when a record in JSON was logged. What is nearer to the message, in an object within, comes later and
// wins.
func (r *Record) objectTime(fields []Field, anyName bool) {
	if seconds, ok := FirstOf(fields, []string{"instant.epochSecond"}); ok {
		nanos, _ := FirstOf(fields, []string{"instant.nanoOfSecond"})
		if s, ok := timestamp.Epoch([]byte(seconds + "." + strings.Repeat("0", max(0, 9-len(nanos))) + nanos)); ok {
			r.setOwn(s)
			return
		}
	}
	if s, ok := timeIn(fields, anyName); ok {
		r.setOwn(s)
	}
}

func (r *Record) setOwn(s timestamp.Stamp) {
	if !r.hasOwn {
		r.outermost = s
	}
	r.own, r.hasOwn = s, true
}

// table takes the text out of a row in CSV with quotes: the first cell that tells of a group, or else the longest. The
// stamps of the other cells are the envelope's.
func (r *Record) table(related func([]byte) bool) bool {
	if len(r.Text) == 0 || r.Text[0] != '"' || !bytes.Contains(r.Text, []byte(`","`)) {
		return false
	}
	cells := bytes.Split(bytes.TrimSuffix(r.Text[1:], []byte{'"'}), []byte(`","`))
	text := -1
	for i, cell := range cells {
		cells[i] = bytes.ReplaceAll(cell, []byte(`""`), []byte{'"'})
		if text < 0 && related(cells[i]) {
			text = i
		}
	}
	if text < 0 {
		text = 0
		for i, cell := range cells {
			if len(cell) > len(cells[text]) {
				text = i
			}
		}
	}
	for i := len(cells) - 1; i >= 0; i-- { // the last stamp counts, which is that of the first cell that has one
		if i != text {
			r.Head = append(append(r.Head, ' '), cells[i]...)
		}
	}
	r.Text = cells[text]
	return true
}

// validUTF8 checks first, which is much faster than ToValidUTF8.
func validUTF8(s string) string {
	if utf8.ValidString(s) {
		return s
	}
	return strings.ToValidUTF8(s, "\uFFFD")
}

// ThreadFields are the names under which JSON layouts write a record's thread.
var ThreadFields = []string{"thread_name", "thread", "threadName", "process.thread.name"}
