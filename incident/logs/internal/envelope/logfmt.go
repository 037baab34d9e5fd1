package envelope

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"simulate/incident/logs/internal/timestamp"
)

// logfmt unwraps a line that ends in key=value pairs, one of which is the message.
func (r *Record) logfmt(related func([]byte) bool) bool {
	if bytes.HasPrefix(r.Text, []byte("{")) {
		return false
	}
	equals := bytes.IndexByte(r.Text, '=')
	if equals < 0 || !bytes.Contains(r.Text, []byte(`="`)) && !bytes.Contains(r.Text, []byte("msg=")) {
		return false
	}
	if objectStart(r.Text[:equals]) >= 0 {
		return false
	}
	begin := bytes.LastIndexAny(r.Text[:equals], " \t") + 1
	fields, rest := pairs(string(r.Text[begin:]))
	if _, ok := fieldWith(fields, textRole); !ok || rest != "" {
		return false
	}
	r.Fields = append(r.Fields, fields...)
	return r.takeFields(begin, fields, related)
}

// labels removes the stream labels that logcli prints between its timestamp and the line: {pod="kafka-0"}.
func (r *Record) labels() bool {
	begin := bytes.IndexByte(r.Text[:min(len(r.Text), HeadSize/2)], '{')
	if begin < 1 {
		return false
	}
	if _, ok := timestamp.Whole(string(r.Text[:begin])); !ok {
		return false
	}
	fields, rest := pairs(string(r.Text[begin+1:]))
	if !strings.HasPrefix(rest, "} ") {
		return false
	}
	if tag, ok := fieldWith(fields, tagRole); ok {
		r.Tag = []byte(tag)
	}
	r.take(begin)
	r.Text = []byte(strings.TrimLeft(rest[1:], " "))
	return true
}

// pairs reads the key=value pairs at the start of text and returns what follows them.
func pairs(text string) (fields []Field, rest string) {
	for len(fields) < maxFields {
		key, after, ok := strings.Cut(text, "=")
		if !ok || key == "" || strings.ContainsAny(key, " \t\"[]{}()") {
			break
		}
		value, tail, _ := strings.Cut(after, " ")
		if strings.HasPrefix(after, `"`) {
			quoted, err := strconv.QuotedPrefix(after)
			if err != nil { // truncated, or escaped as in JSON
				quoted = gjson.Parse(after).Raw
			}
			if value, err = strconv.Unquote(quoted); err != nil {
				value = gjson.Parse(quoted + `"`).Str
			}
			tail = after[len(quoted):]
		}
		fields = append(fields, Field{key, strings.ToValidUTF8(value, "\uFFFD")})
		text = strings.TrimLeft(tail, ", \t")
	}
	return fields, text
}
