package runreport

import (
	"io"
	"slices"
	"strconv"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/picture"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/internal/htmlfmt"
	"simulate/sim/metrics"
)

// HTML writes the report as one self-contained page: the verdict and the picture, then the details. The Report needs its
// course, which check.Course adds.
func HTML(w io.Writer, r runner.Report, a answer.Run) error {
	return htmlfmt.WritePage(w, "run.gohtml", newHTMLPage(&r, a))
}

// CompactHTML writes a finished run for a narrow frame. The timeline follows the verdict, so that two runs line up.
func CompactHTML(w io.Writer, r runner.Report, a answer.Run) error {
	return htmlfmt.WriteTemplate(w, "run.gohtml", "compact", newHTMLPage(&r, a))
}

type htmlPage struct {
	Name, About  string
	Description  string
	Meta         []textfmt.Fact
	Alerts       []answer.Finding
	Summaries    []htmlSummary
	Expectations []htmlExpectation
	Held         string
	Failed       bool // an expectation, so that they are shown at once
	Groups       []htmlfmt.Group
	Warnings     []string
	Limits       []string
	NotModelled  []string

	htmlfmt.Figures
}

// htmlSummary is the opening about one group.
type htmlSummary struct {
	summary
	Tiles  textfmt.Facts
	Figure *htmlfmt.Figure
	Rows   []htmlOption
}

// htmlOption is a row of the table of options.
type htmlOption struct {
	Name, Class string
	Share       string // of the highest downtime
	Cells       textfmt.Facts
}

type htmlExpectation struct {
	Pass      bool
	That, Got string
}

func newHTMLPage(r *runner.Report, a answer.Run) *htmlPage {
	notes := *r
	notes.Scenario.Description = "" // it gets its own paragraph
	p := &htmlPage{
		Name: textfmt.Clean(r.Scenario.Name), About: htmlfmt.Flowing(func(p *textfmt.Page) { writeNotes(p, &notes) }),
		Description: textfmt.Clean(r.Scenario.Description),
		Alerts:      a.Alerts, Limits: r.Limits,
		Meta: []textfmt.Fact{
			{Name: "seed", Text: strconv.FormatUint(r.Scenario.Seed, 10)},
			{Name: "Kafka", Text: textfmt.Clean(r.Scenario.Kafka)},
			{Name: "simulated", Text: metrics.Duration(r.At.SinceStart())},
			{Name: "trace", Text: r.Digest},
		},
		Held:   expectationCounts(r.Expectations),
		Failed: r.Failed() > 0,
	}
	for i := range r.Expectations {
		e := &r.Expectations[i]
		p.Expectations = append(p.Expectations, htmlExpectation{e.Pass, textfmt.Clean(e.That), strings.TrimPrefix(phrase.GotWords(e), "got ")})
	}
	pictures := map[string]*picture.Picture{}
	for _, drawn := range runner.Pictures(r) {
		drawn.Rebalances = slices.Clone(drawn.Rebalances)
		pictures[drawn.Group] = &drawn
	}
	for i := range r.Summary.Groups {
		p.Groups = append(p.Groups, newHTMLGroup(r, i, pictures[textfmt.Clean(r.Summary.Groups[i].Name)]))
	}
	for _, s := range summariesOf(r, a) {
		h := htmlSummary{summary: s, Tiles: tilesOf(r.Summary.Group(s.Name)), Rows: htmlOptions(&s.Options)}
		if drawn := pictures[textfmt.Clean(s.Name)]; drawn != nil {
			h.Figure = p.Add(*drawn)
		}
		p.Summaries = append(p.Summaries, h)
	}
	for _, w := range phrase.AllWarnings(r) {
		p.Warnings = append(p.Warnings, textfmt.Clean(w))
	}
	p.NotModelled = r.NotModelled
	return p
}

// tilesOf returns the three measures of a group, or none if it never formed.
func tilesOf(g *metrics.Group) textfmt.Facts {
	if g == nil || !g.Assigned {
		return nil
	}
	return textfmt.Facts{
		{Name: "Downtime, partition-min", Text: textfmt.PartitionMinutes(g.Downtime)},
		{Name: "Healthy evictions", Text: strconv.Itoa(g.HealthyEvictions())},
		{Name: "Rebalances", Text: strconv.Itoa(len(g.Rebalances))},
	}
}

// htmlOptions adds a bar to each option, and highlights the one to try.
func htmlOptions(o *options) []htmlOption {
	downtime := func(row []string) float64 {
		minutes, _ := strconv.ParseFloat(strings.ReplaceAll(row[1], ",", ""), 64) // "<0.1" gets no bar
		return minutes
	}
	highest := 0.1
	for _, row := range o.Table.Rows {
		highest = max(highest, downtime(row))
	}
	rows := make([]htmlOption, len(o.Table.Rows))
	for i, row := range o.Table.Rows {
		rows[i] = htmlOption{Name: row[0], Share: strconv.FormatFloat(downtime(row)/highest, 'f', 2, 64)}
		for j := 1; j < len(row); j++ {
			rows[i].Cells.Add(strings.ReplaceAll(o.Table.Head[j], "\n", " "), row[j])
		}
		if i > 0 && i == o.Best {
			rows[i].Class = "best"
		} else if o.Harmful[i] {
			rows[i].Class = "fail"
		}
	}
	return rows
}

func newHTMLGroup(r *runner.Report, i int, drawn *picture.Picture) htmlfmt.Group {
	g := &r.Summary.Groups[i]
	text := groupText{group: g}
	h := htmlfmt.Group{
		ID: "g" + strconv.Itoa(i+1), Verdict: text.verdict(), Exists: !text.neverExisted(),
		Rebalances: metrics.Plural(len(g.Rebalances), "rebalance") + ", " + strconv.Itoa(g.Completed) + " completed" + phrase.FollowUpWords(g.Rebalances),
		StuckAfter: metrics.Duration(r.Scenario.StuckAfter),
		Facts:      failuresOf(g),
	}
	if h.Exists {
		h.Times, h.Facts, h.Anomalies = timesOf(g), factsOf(g), anomaliesOf(g, false)
	}
	htmlGroupChains(&h, r, g)
	for n := range g.Stuck[:min(len(g.Stuck), len(h.Chains)+1)] {
		h.Stuck = append(h.Stuck, newHTMLStay(h.ID, g, n))
	}
	if drawn != nil {
		htmlfmt.LinkChains(h.Chains, drawn)
	}
	return h
}

// htmlGroupChains tells of the rebalances.
func htmlGroupChains(h *htmlfmt.Group, r *runner.Report, g *metrics.Group) {
	most := htmlfmt.MostChains / len(r.Summary.Groups)
	for i := range r.Chains {
		if of := &r.Chains[i]; of.Name == g.Name {
			for n := range of.Chains[:min(most, len(of.Chains))] {
				h.Chains = append(h.Chains, newHTMLChain(h.ID, explained{group: of, faults: r.Faults}, n))
			}
			h.Untold = len(of.Chains) - len(h.Chains)
		}
	}
}

func newHTMLChain(group string, x explained, n int) htmlfmt.Chain {
	c := &x.group.Chains[n]
	return htmlfmt.Chain{
		ID: group + "-rebalance-" + strconv.Itoa(c.Number), Title: textfmt.Capital(ChainTitle(c)), Took: metrics.Brief(c.Rebalance.For()),
		Length: c.Rebalance.For(), Lines: x.lines(c),
	}
}

func newHTMLStay(group string, g *metrics.Group, n int) htmlfmt.Stay {
	return htmlfmt.Stay{ID: group + "-stuck-" + strconv.Itoa(n+1), Lines: phrase.StuckLines(g.Name, &g.Stuck[n])}
}
