package tunereport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"simulate/reports/internal/textfmt"
	"simulate/tuning"
)

// SweepText writes a sweep for people, at 80 columns: a table for each metric with a row for each point.
func SweepText(w io.Writer, s tuning.SweepResult, o textfmt.TextOptions) error {
	p := textfmt.Page{Color: o.Color, All: o.All}
	p.Para("", "", fmt.Sprintf("%s  %s  Kafka %s  %s", textfmt.Clean(s.Scenario), sweepSeeds(&s), textfmt.Clean(s.Kafka), sweepLength(&s)))
	if s.Question != "" {
		p.Para("", "", textfmt.Clean(s.Question))
	}
	p.Para("", "", sweepPlan(&s)+": "+textfmt.Clean(strings.Join(s.Params, ", "))+".")
	if s.Cut() {
		p.Para("", "", p.Bad("INTERRUPTED")+" "+sweepCut(&s))
	}
	labels := sweepLabels(&s)
	for m := range s.Metrics {
		c := sweepScaleOf(&s, m)
		p.Blank()
		p.Para("", "", textfmt.Clean(sweepHeading(&s, m, &c)))
		writeTable(&p, labels, sweepRows(&s, m, &c))
	}
	p.Blank()
	for _, note := range sweepNotes(&s) {
		p.Para("", "  ", note)
	}
	_, err := w.Write(p.Bytes())
	return err
}

// longestLabel bounds what cells are called in tables.
const longestLabel = 24

// sweepLabels names the cells, below an empty head; where a name has to be cut, all have their number, too.
func sweepLabels(s *tuning.SweepResult) []string {
	labels, long := []string{""}, false
	for i := range s.Cells {
		label := textfmt.Clean(sweepCellLabel(&s.Cells[i]))
		long = long || textfmt.Columns(label) > longestLabel
		labels = append(labels, label)
	}
	for i := range labels[1:] {
		if long {
			labels[i+1] = fmt.Sprintf("%d  %s", i+1, textfmt.Shorten(labels[i+1], longestLabel-3))
		}
	}
	return labels
}

// writeTable writes rows, the labels to the left and the other columns to the right. Where all are wider than a line, those of
// single runs are left out.
func writeTable(p *textfmt.Page, labels []string, rows [][]string) {
	shown := []int{0, 1, 2, 3, 4}
	for _, expendable := range []int{1, 3, 2} {
		if tableWidth(labels, rows, shown) > textfmt.Width {
			shown = slices.DeleteFunc(shown, func(i int) bool { return i == expendable })
		}
	}
	for r, row := range rows {
		line := "  " + labels[r] + textfmt.Indent(widest(labels)-textfmt.Columns(labels[r]))
		for _, i := range shown {
			line += textfmt.Indent(2+widestIn(rows, i)-textfmt.Columns(row[i])) + row[i]
		}
		p.Line(line)
	}
}

func tableWidth(labels []string, rows [][]string, shown []int) int {
	all := 2 + widest(labels)
	for _, i := range shown {
		all += 2 + widestIn(rows, i)
	}
	return all
}

func widest(texts []string) int {
	most := 0
	for _, t := range texts {
		most = max(most, textfmt.Columns(t))
	}
	return most
}

func widestIn(rows [][]string, column int) int {
	most := 0
	for _, row := range rows {
		most = max(most, textfmt.Columns(row[column]))
	}
	return most
}
