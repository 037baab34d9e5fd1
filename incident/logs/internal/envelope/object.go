package envelope

import (
	"bytes"
	"strings"

	"simulate/incident/logs/internal/timestamp"

	"github.com/tidwall/gjson"
)

// Keys under which records in JSON have their text and their time, of the loggers and shippers that are met: logstash, ECS,
// log4j2, docker, journald, zap, zerolog, slog, kafkajs, GELF, Serilog, Google Cloud. The first one that is there is taken.
var (
	textKeys = [...]string{"message", "msg", "log", "MESSAGE", "@message", "short_message", "@m", "event.original", "textPayload", "jsonPayload.message", "body"}
	timeKeys = [...]string{
		"@timestamp", "timestamp", "time", "ts", "eventTimestamp", "timeMillis", "asctime", "datetime", "@t", "date", "t",
		"__REALTIME_TIMESTAMP",
	}
	tagKeys = [...]string{"kubernetes.pod.name", "kubernetes.pod_name", "pod", "container_name", "host.name", "hostname", "host", "_HOSTNAME"}
)

// Limits of what is read of a record in JSON.
const (
	maxFields = 256
	maxDepth  = 8
)

// object takes the text out of a record in JSON. What stands before it is an envelope; where the record has no text of its
// own, that is the text, as some loggers put an object behind a message.
func (r *Record) object() bool {
	begin := bytes.Index(r.Text, []byte(`{"`))
	if begin < 0 {
		return r.member()
	}
	body := r.Text[begin:]
	if !bytes.Contains(body, []byte(`":`)) {
		return false
	}
	known := len(r.Fields)
	r.flatten("", gjson.ParseBytes(body), 0)
	if len(r.Fields) == known {
		return false
	}
	own := r.Fields[known:]
	text, ok := FirstOf(own, textKeys[:])
	if !ok && body[len(body)-1] != '}' { // its end is missing, perhaps within the text
		r.Fields = r.Fields[:known]
		r.flatten("", gjson.ParseBytes(append(bytes.Clone(body), `"}`...)), 0)
		own = r.Fields[known:]
		text, ok = FirstOf(own, textKeys[:])
	}
	r.objectTime(own)
	if tag, ok := FirstOf(own, tagKeys[:]); ok {
		r.Tag = []byte(tag)
	}
	if !ok {
		r.Text = bytes.TrimRight(r.Text[:begin], " \t")
		r.behind = r.hasOwn
		return false
	}
	r.Head = append(append(r.Head, ' '), r.Text[:begin]...)
	r.setText(text, own)
	return true
}

// setText takes a text that may have several lines. One of docker that has no line feed goes on in the next record.
func (r *Record) setText(text string, fields []Field) {
	if _, docker := FirstOf(fields, []string{"stream"}); docker {
		r.Part = LastPart
		if !strings.HasSuffix(text, "\n") {
			r.Part = GoesOn
		}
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
	switch string(key[1:]) {
	case "message", "msg", "log":
		r.setText(gjson.ParseBytes(append([]byte{'"'}, value...)).String(), nil)
		return true
	}
	return false
}

// flatten adds the members of an object, and those of objects in it with their keys joined by dots.
func (r *Record) flatten(prefix string, v gjson.Result, depth int) {
	v.ForEach(func(key, value gjson.Result) bool {
		name := prefix + strings.ToValidUTF8(key.String(), "\uFFFD")
		if value.IsObject() && depth < maxDepth {
			r.flatten(name+".", value, depth+1)
		} else if name != "" {
			text := value.String()
			if value.Type == gjson.Number {
				text = value.Raw
			}
			r.Fields = append(r.Fields, Field{name, strings.ToValidUTF8(text, "\uFFFD")})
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
func (r *Record) objectTime(fields []Field) {
	if seconds, ok := FirstOf(fields, []string{"instant.epochSecond"}); ok {
		nanos, _ := FirstOf(fields, []string{"instant.nanoOfSecond"})
		if s, ok := timestamp.Epoch([]byte(seconds + "." + strings.Repeat("0", max(0, 9-len(nanos))) + nanos)); ok {
			r.own, r.hasOwn = s, true
			return
		}
	}
	for _, key := range timeKeys {
		value, ok := FirstOf(fields, []string{key})
		if !ok {
			continue
		}
		if s, ok := timestamp.LastStamp([]byte(value)); ok {
			r.own, r.hasOwn = s, true
			return
		}
	}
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
