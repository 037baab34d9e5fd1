package tunereport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"simulate/internal/textfmt"
	"simulate/tuning"
)

// SweepText writes a sweep for people, at 80 columns: the verdict, the three measures, then a table for each metric.
// A one-screen summary leaves out the default metrics.
func SweepText(w io.Writer, s tuning.SweepResult, o textfmt.TextOptions) error {
	p := &textfmt.Page{Color: o.Color, All: o.All}
	lead := impactRows(&s)
	withMetrics := lead == nil || o.Next == "" || o.All || !hasDefaultMetrics(&s)
	v, findings := sweepVerdict(&s, withMetrics)
	writeVerdict(p, v)
	if lead != nil {
		p.Blank()
		p.Table(sweepTable(&s, lead))
	}
	writeLabelled(p, labels(labelled{"Question", []string{s.Question}}, labelled{"Result", findings}))
	if !withMetrics {
		s.Metrics = nil
	}
	for m := range s.Metrics {
		c := sweepScaleOf(&s, m)
		p.Blank()
		p.Para("", "", textfmt.Clean(sweepHeading(&s, m, &c)))
		p.Table(narrowed(sweepTable(&s, sweepRows(&s, m, &c))))
	}
	plan := fmt.Sprintf("%s: %s, %s, Kafka %s, %s per run.", s.Scenario, sweepPlan(&s), sweepSeeds(&s), s.Kafka, sweepLength(&s))
	writeLabelled(p, labels(labelled{"Method", append([]string{plan}, sweepNotes(&s)...)}))
	if !withMetrics {
		writeNext(p, o.Next)
	}
	_, err := w.Write(p.Bytes())
	return err
}

// hasDefaultMetrics reports whether the metrics are those of tuning.Metrics, which the user did not choose.
func hasDefaultMetrics(s *tuning.SweepResult) bool {
	names := []string{"rebalances(", "evictions(", "stopped(", "unassigned("}
	for i, m := range s.Metrics {
		if !strings.HasPrefix(m.Text, names[i%len(names)]) {
			return false
		}
	}
	return len(s.Metrics)%len(names) == 0 && s.Question == ""
}

// sweepTable labels rows with their configurations.
func sweepTable(s *tuning.SweepResult, rows [][]string) textfmt.Table {
	each := func(texts []string, word func(string) string) (words []string) {
		for _, text := range texts {
			words = append(words, textfmt.Clean(word(text)))
		}
		return words
	}
	rows[0] = slices.Insert(rows[0], 0, strings.Join(each(s.Params, settingName), ",\n"))
	for i := range s.Cells {
		rows[i+1] = slices.Insert(rows[i+1], 0, strings.Join(each(s.Cells[i].Values, settingValue), ", "))
	}
	return textfmt.Table{Head: rows[0], Rows: rows[1:], Align: "l", Indent: 2}
}

// narrowed leaves out the columns of single runs where a metric's table is wider than a line.
func narrowed(t textfmt.Table) textfmt.Table {
	rows := append([][]string{t.Head}, t.Rows...)
	for _, column := range []int{2, 3, 2} { // p50, max, p95
		if tableWidth(rows) > textfmt.Width {
			for i := range rows {
				rows[i] = slices.Delete(rows[i], column, column+1)
			}
		}
	}
	t.Head, t.Rows = rows[0], rows[1:]
	return t
}

func tableWidth(rows [][]string) int {
	all := 0
	for column := range rows[0] {
		most := 0
		for _, row := range rows {
			most = max(most, textfmt.Columns(row[column]))
		}
		all += 2 + most
	}
	return all
}
