package tunereport

import (
	"bytes"
	"errors"
	"html/template"
	"io"

	"simulate/internal/textfmt"
	"simulate/reports/internal/htmlfmt"
	"simulate/reports/internal/plotfmt"
	"simulate/tuning"
)

// SweepHTML writes a sweep as one page that needs nothing else: for each metric its plot, as SweepPlots draws it, and the
// table of SweepText with all columns.
func SweepHTML(w io.Writer, s tuning.SweepResult) error {
	page, err := newSweepPage(&s)
	if err != nil {
		return err
	}
	return htmlfmt.WritePage(w, "sweep.gohtml", page)
}

type sweepPage struct {
	Name, Question, Plan string
	Verdict              verdict
	Findings             []string
	Meta                 []textfmt.Fact
	Params               []string
	Tables               []sweptTable
	Notes                []string
}

// sweptTable is one metric, or the three measures.
type sweptTable struct {
	Heading  string
	Pictures []template.HTML // none for more than two parameters
	Heads    []string
	Rows     []sweptRow
}

// sweptRow is a cell: where it is, and what it came to.
type sweptRow struct{ Values, Numbers []string }

func newSweepPage(s *tuning.SweepResult) (*sweepPage, error) {
	p := &sweepPage{
		Name: textfmt.Clean(s.Scenario), Question: textfmt.Clean(s.Question), Plan: sweepPlan(s) + ".", Params: cleaned(s.Params), Notes: sweepNotes(s),
		Meta: []textfmt.Fact{{Name: "", Text: sweepSeeds(s)}, {Name: "Kafka", Text: textfmt.Clean(s.Kafka)}, {Name: "run length", Text: sweepLength(s)}},
	}
	p.Verdict, p.Findings = sweepVerdict(s, true)
	add := func(heading string, rows [][]string, plots []plotfmt.Plot) (err error) {
		t := sweptTable{Heading: textfmt.Clean(heading), Heads: rows[0]}
		for i, numbers := range rows[1:] {
			t.Rows = append(t.Rows, sweptRow{cleaned(s.Cells[i].Values), numbers})
		}
		t.Pictures, err = plotsInline(plots)
		p.Tables = append(p.Tables, t)
		return err
	}
	var errs []error
	if lead := impactOf(s); lead != nil {
		errs = append(errs, add(impactHeading, impactRows(s), SweepPlots(*lead)))
	}
	plots := SweepPlots(*s)
	for m := range s.Metrics {
		c := sweepScaleOf(s, m)
		errs = append(errs, add(sweepHeading(s, m, &c), sweepRows(s, m, &c), plots[min(m, len(plots)):min(m+1, len(plots))]))
	}
	return p, errors.Join(errs...)
}

func cleaned(texts []string) []string {
	all := make([]string, len(texts))
	for i, text := range texts {
		all[i] = textfmt.Clean(text)
	}
	return all
}

// plotsInline returns pictures as elements of a page: SVG without the head of a file. They have no ids that could clash.
func plotsInline(plots []plotfmt.Plot) (pictures []template.HTML, err error) {
	for _, p := range plots {
		var b bytes.Buffer
		if err := p.Write(&b, "svg"); err != nil {
			return nil, err
		}
		pictures = append(pictures, template.HTML(b.Bytes()[bytes.Index(b.Bytes(), []byte("<svg")):]))
	}
	return pictures, nil
}
