package export

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/tidwall/gjson"

	"simulate/incident/logs/internal/envelope"
)

// layout is what the object around an array says about the array's records.
type layout struct {
	columns []string // of records that are arrays
	shared  string   // JSON members that apply to every record, each after a comma
}

// isElement reports whether a value that just closed is a record of its own, and not a part of its parent.
func (s *scanner) isElement(value []byte) bool {
	n := len(s.open)
	parent := s.open[n-1]
	if !parent.array || parent.key == "columns" || parent.key == "fields" {
		return false
	}
	for i := 1; i < n; i++ {
		if s.open[i].key == "values" && s.open[i-1].key == "data" { // the columns of a Grafana data frame
			return false
		}
	}
	if n > 1 && s.open[n-2].array { // a cell of a row, unless the arrays are pages of records
		return s.open[n-2].key == "" && !gjson.GetBytes(value, "field").Exists()
	}
	return true
}

// records emits what a closed container holds.
func (s *scanner) records(c container, text []byte) {
	switch {
	case c.array:
		if !c.emptied && len(s.open) > 0 {
			s.emit(c.line, s.layout().row(gjson.ParseBytes(text).Array()))
		}
	case bytes.Contains(text, []byte(`"values":[[`)) && gjson.GetBytes(text, "schema.fields").Exists():
		s.dataFrame(c.line, gjson.ParseBytes(text))
	case !c.emptied || hasMessage(gjson.ParseBytes(text)):
		if shared := s.layout().shared; shared != "" && bytes.HasSuffix(text, []byte("}")) {
			text = fmt.Appendf(nil, "%s%s}", text[:len(text)-1], shared)
		}
		s.emit(c.line, text)
	}
}

// hasMessage reports whether an object, or an object within it, has a message field.
func hasMessage(object gjson.Result) (found bool) {
	object.ForEach(func(key, value gjson.Result) bool {
		found = value.Type == gjson.String && envelope.IsTextKey(key.Str) || value.IsObject() && hasMessage(value)
		return !found
	})
	return found
}

// layout returns the layout of the innermost open array.
func (s *scanner) layout() *layout {
	n := len(s.open)
	if n < 2 {
		return &layout{}
	}
	array := &s.open[n-1]
	if array.layout == nil {
		owner := gjson.ParseBytes(s.text[s.open[n-2].start:array.start])
		l := &layout{columns: append(names(owner.Get("columns")), names(owner.Get("fields"))...)} // Azure, ES|QL, Splunk
		if l.columns == nil && array.key == "values" {                                            // Loki
			l.columns = []string{"timestamp", "line", "metadata"}
		}
		if labels := owner.Get("stream"); labels.IsObject() { // Loki
			l.shared = `,"labels":` + labels.Raw
		} else if name := owner.Get("logStream"); name.Exists() { // CloudWatch subscriptions
			l.shared = `,"logStream":` + name.Raw
		}
		array.layout = l
	}
	return array.layout
}

func names(columns gjson.Result) (list []string) {
	for _, column := range columns.Array() {
		list = append(list, cmp.Or(column.Str, column.Get("name").Str))
	}
	return list
}

// row turns cells into an object.
func (l *layout) row(cells []gjson.Result) []byte {
	out := []byte{'{'}
	for i, cell := range cells {
		if cell.IsObject() && cell.Get("field").Exists() { // CloudWatch Logs Insights
			out, cell = appendField(out, []string{cell.Get("field").Str}, 0), cell.Get("value")
		} else {
			out = appendField(out, l.columns, i)
		}
		out = append(out, cmp.Or(cell.Raw, "null")...)
	}
	return append(append(out, l.shared...), '}')
}

// dataFrame emits the rows of a Grafana data frame, which stores one array per column.
func (s *scanner) dataFrame(line int64, frame gjson.Result) {
	l := layout{columns: names(frame.Get("schema.fields"))}
	var rows [][]gjson.Result
	for _, column := range frame.Get("data.values").Array() {
		for i, cell := range column.Array() {
			if i == len(rows) {
				rows = append(rows, nil)
			}
			rows[i] = append(rows[i], cell)
		}
	}
	for _, cells := range rows {
		s.emit(line, l.row(cells))
	}
}
