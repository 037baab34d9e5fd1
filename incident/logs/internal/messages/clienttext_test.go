package messages

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"simulate/incident/logs/internal/envelope"
)

// clientRecords makes records of lines as a reader does: of objects the text and the fields; what begins with a bar belongs
// to the line before.
func clientRecords(text string) []envelope.Record {
	var records []envelope.Record
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		if more, ok := strings.CutPrefix(line, "| "); ok && len(records) > 0 {
			last := &records[len(records)-1]
			last.More = append(last.More, []byte(more))
			continue
		}
		records = append(records, clientRecord(line))
	}
	return records
}

func clientRecord(line string) envelope.Record {
	r := envelope.Record{Text: []byte(line)}
	head, object, ok := strings.Cut(line, `{"`)
	if !ok {
		return r
	}
	decoder := json.NewDecoder(strings.NewReader(`{"` + object))
	decoder.UseNumber()
	var members map[string]any
	if decoder.Decode(&members) != nil {
		return r
	}
	r.Fields = flat(nil, "", members)
	r.Text = []byte(strings.TrimRight(head, " \t"))
	m := message{fields: r.Fields}
	if own := m.value("message", "msg"); own != "" {
		r.Text = []byte(own)
	}
	return r
}

func flat(fields []envelope.Field, prefix string, members map[string]any) []envelope.Field {
	for _, key := range slices.Sorted(maps.Keys(members)) {
		switch value := members[key].(type) {
		case map[string]any:
			fields = flat(fields, prefix+key+".", value)
		case string:
			fields = append(fields, envelope.Field{Key: prefix + key, Value: value})
		default:
			var text bytes.Buffer
			_ = json.NewEncoder(&text).Encode(value)
			fields = append(fields, envelope.Field{Key: prefix + key, Value: strings.TrimSpace(text.String())})
		}
	}
	return fields
}
