package export

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"simulate/incident/logs/internal/ascii"
	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/timestamp"
)

// CSV is a table with one record per row.
type CSV struct {
	comma   rune
	skip    int      // lines before the first row
	padded  bool     // a space follows each separator
	columns []string // empty strings if there is no header
}

// detectCSV checks whether text, which follows skipped lines, starts with a header or with rows.
func detectCSV(text []byte, skipped int) *CSV {
	for _, comma := range ",;\t|" {
		c := &CSV{comma: comma, skip: skipped}
		rows := c.reader(bytes.NewReader(text))
		first, err := rows.Read()
		if err != nil || text[0] == '\n' || text[0] == '\r' {
			return nil
		}
		second, _ := rows.Read() // nil if there is only one row
		if c.isRow(first) && (second == nil || len(second) == len(first) && c.isRow(second)) {
			c.columns = make([]string, len(first))
			if first[0] == "EVENTS" { // aws logs --output text: the ingestion time comes first
				c.columns[len(first)-1] = "timestamp"
			}
			return c
		}
		for _, name := range first {
			c.columns = append(c.columns, strings.Trim(name, " \"\u00a0"))
		}
		known := slices.ContainsFunc(c.columns, envelope.IsTextKey) || len(first) > 1 && slices.ContainsFunc(c.columns, envelope.IsTimeKey)
		if len(first) == 1 && !bytes.Contains(text, []byte("\n\"")) {
			continue // one column without quotes is a plain log
		}
		if !slices.ContainsFunc(c.columns, isData) && known {
			c.skip++
			c.padded = comma != '\t' && len(first) > 1 && strings.HasPrefix(first[1], " ")
			return c
		}
	}
	return nil
}

func isTime(cell string) bool {
	_, ok := timestamp.Whole(cell)
	return ok
}

// isData reports whether a cell cannot be a column name.
func isData(cell string) bool {
	_, stamped := timestamp.LastStamp([]byte(cell))
	return stamped || strings.Count(cell, " ") > 5
}

var (
	endsWithSeconds  = regexp.MustCompile(`:\d\d:\d\d$`)
	beginsWithMillis = regexp.MustCompile(`^\d{3}[\] ]`)
)

// isRow tells a row from a log line that happens to contain the separator.
func (c *CSV) isRow(cells []string) bool {
	for i := 1; i < len(cells) && c.comma == ','; i++ {
		if endsWithSeconds.MatchString(cells[i-1]) && beginsWithMillis.MatchString(cells[i]) {
			return false // the comma is that of "11:00:00,140"
		}
	}
	at := slices.IndexFunc(cells, isTime)
	if at < 0 || len(cells) < 2 || slices.ContainsFunc(cells, func(cell string) bool { return strings.HasPrefix(cell, " ") }) {
		return false
	}
	switch {
	case cells[0] == "EVENTS":
		return true
	case at == len(cells)-1:
		return slices.ContainsFunc(cells[:at], isData)
	case c.comma == ',': // not the comma of 09:15:00,123
		return strings.ContainsAny(cells[at], ".,ZM") || !ascii.IsDigitAt([]byte(cells[at+1]), 0)
	}
	return c.comma == ';' || slices.ContainsFunc(cells[:at], isData) // many loggers put tabs or bars after the time
}

func (c *CSV) reader(source io.Reader) *csv.Reader {
	r := csv.NewReader(source)
	r.Comma, r.LazyQuotes, r.FieldsPerRecord = c.comma, true, -1
	return r
}

// Split implements Format.
func (c *CSV) Split(source io.Reader, yield func(Record) bool) error {
	limited := &io.LimitedReader{R: source, N: maxRecord}
	buffered := bufio.NewReaderSize(limited, 64<<10)
	var record Record
	var damage error
	for range c.skip {
		line, _ := buffered.ReadBytes('\n') // a read error returns with the first row
		if record = (Record{record.Line + 1, record.Number + 1, bytes.TrimSpace(line)}); !yield(record) {
			return nil
		}
	}
	rows := c.reader(buffered)
	rows.ReuseRecord, rows.TrimLeadingSpace = true, c.padded
	for {
		limited.N = maxRecord
		cells, err := rows.Read()
		if err == io.EOF {
			return damage
		}
		if err != nil {
			return err
		}
		line, _ := rows.FieldPos(0)
		if damage == nil && len(cells) != len(c.columns) && strings.Contains(strings.TrimSpace(strings.Join(cells, "")), "\n") {
			damage = fmt.Errorf("line %d: an unclosed quote may have swallowed the CSV rows after it", c.skip+line)
		}
		record = Record{int64(c.skip + line), record.Number + 1, c.object(record.Text[:0], cells)}
		if limited.N == 0 {
			return fmt.Errorf("stopped at line %d: the CSV row exceeds %d MiB; check for an unclosed quote", record.Line, maxRecord>>20)
		}
		if !yield(record) {
			return nil
		}
	}
}

// object converts a row. Surplus cells come from separators in an unquoted message.
func (c *CSV) object(out []byte, cells []string) []byte {
	if surplus := len(cells) - len(c.columns); surplus > 0 {
		at := slices.IndexFunc(c.columns, envelope.IsTextKey)
		if at < 0 {
			at = slices.IndexFunc(cells[:len(c.columns)], func(cell string) bool { return strings.Contains(cell, " ") && !isTime(cell) })
		}
		for ; surplus > 0 && cells[len(cells)-1] == ""; surplus-- {
			cells = cells[:len(cells)-1]
		}
		separator := string(c.comma)
		if c.padded {
			separator += " "
		}
		if at >= 0 {
			cells = slices.Replace(cells, at, at+surplus+1, strings.Join(cells[at:at+surplus+1], separator))
		}
	}
	out = append(out, '{')
	for i, cell := range cells {
		out = gjson.AppendJSONString(appendField(out, c.columns, i), cell)
	}
	return append(out, '}')
}
