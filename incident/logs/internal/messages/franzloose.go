package messages

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"simulate/incident/logs/internal/envelope"
)

// franzLoose reads franz-go through loggers that reorder, quote or drop its keys, the group among them.
func franzLoose() []template {
	var table []template
	for _, k := range kgoMessages() {
		if strings.Contains(k.text, " ") {
			table = append(table, k.loose(k.text))
			continue
		}
		// A single word is too common to search for without a key after it.
		for _, key := range []string{"group", "generation", "assigned", "member_id"} {
			table = append(table, k.loose(k.text+` "`+key+`"`), k.loose(k.text+" "+key+"="))
		}
	}
	// A bare "synced" cannot be told from other programs' output. This line always follows it.
	table = append(table, template{literal: "beginning heartbeat loop", parse: func(m *message, e *Event) bool {
		e.Kind = Synced
		return len(bytes.TrimSpace(m.after)) == 0 && m.value("group") == ""
	}})
	return by(FranzGo, table...)
}

var (
	kgoPair      = regexp.MustCompile(`"?(\w+)"?(?:=|: ?)(?:"([^"]*)"|([^\s,}]+))`)
	kgoErrorName = regexp.MustCompile(`^[A-Z]+(_[A-Z]+)+: `)
)

func (k kgoMessage) loose(literal string) template {
	k.key = "" // the group is optional
	return template{literal: literal, parse: func(m *message, e *Event) bool {
		if !startsMessage(m.before) {
			return false
		}
		rest := bytes.TrimLeft(m.text[len(m.before)+len(k.text):], "\";:{ \t")
		pairs := &message{names: m.names, fields: slices.Clone(m.fields)}
		if kgoErrorName.Match(rest) {
			pairs.fields = append(pairs.fields, envelope.Field{Key: "err", Value: string(rest)})
		} else if first := kgoPair.FindIndex(rest); len(rest) > 0 && (first == nil || first[0] > 0) {
			return false
		}
		for _, pair := range kgoPair.FindAllSubmatch(rest, len(kgoKeys)) {
			pairs.fields = append(pairs.fields, envelope.Field{Key: string(pair[1]), Value: string(pair[2]) + string(pair[3])})
		}
		e.Kind = k.kind
		return k.fill(pairs, e)
	}}
}

// startsMessage reports whether only a timestamp, a level or a key precedes a phrase. Many other messages end in "joining
// group" or "leaving group".
func startsMessage(before []byte) bool {
	if len(before) == 0 || bytes.HasSuffix(before, []byte(`msg="`)) || bytes.HasSuffix(before, []byte("msg=")) {
		return true
	}
	head := bytes.TrimRight(before, " \t")
	if len(head) == 0 || len(head) == len(before) {
		return len(head) == 0
	}
	last := head[len(head)-1]
	return last >= '0' && last <= '9' || last >= 'A' && last <= 'Z' || last == ']' || before[len(before)-1] == '\t'
}
