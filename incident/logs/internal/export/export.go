// Package export splits the JSON documents and CSV files of log platforms into records, and sorts them by time.
// It streams its input, so memory does not grow with the size of an export.
package export

import (
	"bytes"
	"io"

	"github.com/tidwall/gjson"

	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/timestamp"
)

// Record is one log record: a JSON object on one line, or a line of plain text.
type Record struct {
	Line   int64  // where it starts in the export, from 1
	Number int32  // its position among the records, from 1
	Text   []byte // valid until the next record
}

// Format splits one kind of export.
type Format interface {
	// Split passes each record to yield until yield returns false. An error means that records may be missing.
	Split(source io.Reader, yield func(Record) bool) error
}

const (
	maxRecord   = 4 << 20 // bytes
	maxPreamble = 20      // lines of titles, shell prompts or HTTP headers before the data
)

// Detect returns the format of a source that starts with head, or nil if the source has one record per line.
func Detect(head []byte) Format {
	for skipped := 0; skipped < maxPreamble && len(head) > 0; skipped++ {
		line, rest, _ := bytes.Cut(head, []byte("\n"))
		if startsJSON(head) && len(bytes.TrimSpace(line)) > 0 {
			if isJSONLine(line) {
				return nil
			}
			return JSON{}
		}
		if table := detectCSV(head, skipped); table != nil {
			return table
		}
		// A timestamp early in the line starts a log. In a title, it comes last.
		if s, ok := timestamp.LastStamp(line); ok && len(bytes.Trim(line[s.End:], "\r\t ,;\"")) > 0 {
			break
		}
		head = rest
	}
	return nil
}

// appendField adds a member to an unfinished JSON object. The caller appends the value.
func appendField(object []byte, columns []string, i int) []byte {
	name := envelope.Unnamed
	if i < len(columns) && columns[i] != "" {
		name = columns[i]
	}
	if len(object) > 1 {
		object = append(object, ',')
	}
	return append(gjson.AppendJSONString(object, name), ':')
}
