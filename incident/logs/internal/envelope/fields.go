package envelope

import (
	"bytes"
	"math"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"simulate/incident/logs/internal/timestamp"
)

// role is what a field of a structured record holds.
type role uint8

const (
	textRole role = iota + 1
	timeRole
	tagRole
	wrapperRole // an object whose members count as fields of the record itself
)

// knownKey is the role of a field name. The lowest rank wins if a record has several fields of one role.
type knownKey struct {
	role role
	rank int
}

var knownKeys = func() map[string]knownKey {
	keys := map[string]knownKey{}
	for role, names := range map[role]string{
		textRole: `message msg log @message short_message @m event.original textpayload body _raw line logmessage
			logentry message_s log_s resultdescription renderedmessage content text`,
		timeRole: `@timestamp timestamp tsns time ts eventtimestamp timemillis asctime datetime @t _time timegenerated
			date t __realtime_timestamp`,
		tagRole: `kubernetes.pod.name kubernetes.pod_name pod pod_name podname labels.pod logstreamname logstream @logstream
			container_name host.name hostname host _hostname labels.instance labels.host labels.container`,
		wrapperRole: `_source fields result jsonpayload properties attributes message @message logmessage`,
	} {
		for rank, name := range strings.Fields(names) {
			if role == wrapperRole {
				name += "."
			}
			keys[name] = knownKey{role, rank}
		}
	}
	return keys
}()

// keyOf ignores case, and a suffix as in "TimeGenerated [UTC]".
func keyOf(name string) knownKey {
	if k, ok := knownKeys[name]; ok {
		return k
	}
	if i := strings.IndexByte(name, ' '); i > 0 && (strings.HasPrefix(name[i:], " [") || strings.HasPrefix(name[i:], " (")) {
		name = name[:i]
	}
	return knownKeys[strings.ToLower(name)]
}

// IsTextKey reports whether a field of this name usually holds the message.
func IsTextKey(name string) bool { return keyOf(name).role == textRole }

// IsTimeKey reports whether a field of this name usually holds the timestamp.
func IsTimeKey(name string) bool { return keyOf(name).role == timeRole }

// fieldWith returns the value of the best non-empty field with a role.
func fieldWith(fields []Field, role role) (value string, ok bool) {
	rank := math.MaxInt
	for _, f := range fields {
		if k := keyOf(f.Key); k.role == role && k.rank < rank && f.Value != "" && f.Value != "-" {
			value, ok, rank = f.Value, true, k.rank
		}
	}
	return value, ok
}

// takeFields reads the time, the writer and the message from fields that start at byte begin of the text.
// It returns false if the message is not among them; the text before the fields is then the message.
func (r *Record) takeFields(begin int, fields []Field, related func([]byte) bool) bool {
	before := bytes.TrimRight(r.Text[:begin], " \t")
	r.objectTime(fields, len(before) == 0 && len(r.Head) == 0)
	if tag, ok := fieldWith(fields, tagRole); ok {
		r.Tag = []byte(tag)
	}
	if len(before) == 0 || !related(before) {
		if text, ok := messageIn(fields, related); ok {
			r.Head = append(append(r.Head, ' '), before...)
			r.setText(text, fields)
			return true
		}
	}
	if text, ok := FirstOf(fields, []string{"event"}); ok && len(before) == 0 { // structlog; after a message, it is a payload
		r.setText(text, fields)
		return true
	}
	r.Text, r.behind = before, r.hasOwn
	return false
}

// messageIn returns the usual message field, unless only another field is about a consumer group.
func messageIn(fields []Field, related func([]byte) bool) (string, bool) {
	const shortest = 16
	text, ok := fieldWith(fields, textRole)
	for _, f := range fields {
		if len(f.Value) < shortest || f.Value == text || strings.HasPrefix(f.Value, `[{`) || strings.HasPrefix(f.Value, `["`) {
			continue
		}
		if !strings.ContainsAny(f.Value, " {") {
			continue
		}
		inner := messageOf(f.Value)
		if strings.Contains(inner, " ") && related([]byte(inner)) {
			if ok && (related([]byte(messageOf(text))) || fromKafkaClient(fields)) {
				break
			}
			return f.Value, true
		}
		if !ok && inner != f.Value {
			text, ok = f.Value, true
		}
	}
	return text, ok
}

// fromKafkaClient reports whether a client library wrote the record. Such records repeat an error in the fields of
// follow-up messages, where it must not count again.
func fromKafkaClient(fields []Field) bool {
	writer, _ := FirstOf(fields, []string{"caller", "logger"})
	return writer == "kafkajs" || strings.Contains(writer, "kgo/")
}

// messageOf returns the message of a value that is itself a JSON record, and any other value unchanged.
func messageOf(value string) string {
	if strings.HasPrefix(value, "{") {
		var nested Record
		nested.flatten("", gjson.Parse(value), 0)
		if text, ok := fieldWith(nested.Fields, textRole); ok {
			return text
		}
	}
	return value
}

// timeIn returns the timestamp of a record's fields. With anyName, a field of unknown name can provide it.
func timeIn(fields []Field, anyName bool) (best timestamp.Stamp, found bool) {
	rank := math.MaxInt
	for _, f := range fields {
		if k := keyOf(f.Key); k.role == timeRole && k.rank < rank {
			if s, ok := timestamp.LastStamp([]byte(f.Value)); ok {
				best, found, rank = withDate(s, f, fields), true, k.rank
			}
		}
	}
	for i := 0; anyName && !found && i < len(fields); i++ {
		// Under a name, a bare number is more likely an offset or an ID.
		if f := fields[i]; f.Key == Unnamed || strings.Contains(f.Value, ":") || strings.Contains(strings.ToLower(f.Key), "time") {
			if best, found = timestamp.Whole(f.Value); found {
				best = withDate(best, f, fields)
			}
		}
	}
	return best, found
}

// Unnamed is the key of a column without a header.
const Unnamed = "_"

// withDate completes a timestamp with the date of another column, and with the zone in its column's name.
func withDate(s timestamp.Stamp, own Field, fields []Field) timestamp.Stamp {
	for i := 0; s.Date == timestamp.NoDate && i < len(fields); i++ {
		if whole, ok := timestamp.Whole(fields[i].Value + " " + own.Value); ok {
			s = whole
		}
	}
	s.Zoned = s.Zoned || strings.Contains(own.Key, "UTC")
	return s
}

// fromDocker reports whether fields are those of Docker's json-file driver. Shippers keep its "stream" field but
// strip the line feed that marks a complete line.
func fromDocker(fields []Field) bool {
	return len(fields) > 1 && fields[0].Key == "log" && fields[1].Key == "stream" &&
		!slices.ContainsFunc(fields[2:], func(f Field) bool { return f.Key != "time" && !strings.HasPrefix(f.Key, "attrs.") })
}

// ExportStamp returns the timestamp of the outermost structured record. Exports are ordered by it.
func (r *Record) ExportStamp() (timestamp.Stamp, bool) { return r.outermost, r.hasOwn }
