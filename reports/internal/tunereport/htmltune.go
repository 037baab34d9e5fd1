package tunereport

import (
	"cmp"
	"html/template"
	"io"
	"strconv"

	"simulate/reports/internal/htmlfmt"
	"simulate/reports/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

var tuneTemplate = htmlfmt.ParsedPage("tune.gohtml")

// TuneHTML writes what a search for settings found as one page that needs nothing else: what is recommended first, then
// the facts of TuneText.
func TuneHTML(w io.Writer, t tuning.Tune) error {
	page, err := newTunePage(&t)
	if err != nil {
		return err
	}
	return htmlfmt.WritePage(w, tuneTemplate, page)
}

type tunePage struct {
	Name, Question, Goal string
	Cut                  string // "" when the search came to its end
	Meta                 []textfmt.Fact
	Keys                 []string // of the settings
	Best                 *tuneBest
	Effort               []string
	Note                 string
}

// tuneBest is what is recommended, or the nearest miss, and what it is compared with.
type tuneBest struct {
	Met         bool
	Title, Head string
	Settings    []tuneSetting
	Verdict     string
	Doubts      []string
	Compared    string
	Heads       []string
	Rows        []tuneRow
	Steps       []tuneSteps
	Curve       *tuneCurve // nil when it has no two points
}

type tuneSetting struct{ Key, Value, Now, Default string }

type tuneRow struct {
	Label string
	Texts []string
}

type tuneSteps struct {
	Title string
	Steps []tuneStep
}

type tuneStep struct{ Key, Value, Text string }

type tuneCurve struct {
	Title, Detection, FalseEvictions string // what the numbers are
	Picture                          template.HTML
	Points                           []tuneDot
}

type tuneDot struct {
	Best                             bool
	Detection, FalseEvictions, Share string
	Values                           []string
}

func newTunePage(t *tuning.Tune) (*tunePage, error) {
	p := &tunePage{
		Name: textfmt.Clean(t.Scenario), Question: textfmt.Clean(t.Question), Goal: tuneGoal(t), Keys: cleaned(tuneKeys(t)), Effort: tuneEffort(t), Note: tuneNote,
		Meta: []textfmt.Fact{{Name: "", Text: tuneSeeds(t)}, {Name: "Kafka", Text: textfmt.Clean(t.Kafka)}, {Name: "a run", Text: metrics.Duration(t.Duration)}},
	}
	if t.Cut {
		p.Cut = tuneCut(t)
	}
	if t.Best == nil {
		return p, nil
	}
	var err error
	p.Best, err = newTuneBest(t)
	return p, err
}

func newTuneBest(t *tuning.Tune) (*tuneBest, error) {
	b := &tuneBest{Met: t.Met, Title: tuneBestTitle(t), Verdict: tuneVerdict(t), Doubts: tuneDoubts(t), Compared: comparisonTitle}
	for i := range t.Params {
		p := &t.Params[i]
		b.Settings = append(b.Settings, tuneSetting{textfmt.Clean(p.Key), textfmt.Clean(t.Best.Values[i]), textfmt.Clean(cmp.Or(p.Present, "none")), textfmt.Clean(cmp.Or(p.Default, "none"))})
	}
	heads, rows := tuneComparison(t)
	b.Heads, b.Head = heads, heads[0]
	for _, r := range rows {
		b.Rows = append(b.Rows, tuneRow{r.label, r.texts})
	}
	b.addSteps(t, backTitle, t.Back)
	b.addSteps(t, besideTitle, t.Beside)
	if plot, ok := TunePlot(*t); ok {
		picture, err := plotInline(&plot)
		if err != nil {
			return nil, err
		}
		b.Curve = newTuneCurve(t, picture)
	}
	return b, nil
}

func (b *tuneBest) addSteps(t *tuning.Tune, title string, steps []tuning.TuneStep) {
	if len(steps) == 0 {
		return
	}
	list := tuneSteps{Title: title}
	for i := range steps {
		s := &steps[i]
		list.Steps = append(list.Steps, tuneStep{textfmt.Clean(t.Params[s.Param].Key), textfmt.Clean(s.Value), stepWords(t, s)})
	}
	b.Steps = append(b.Steps, list)
}

func newTuneCurve(t *tuning.Tune, picture template.HTML) *tuneCurve {
	c := &tuneCurve{Title: tuneCurveTitle(t), Detection: detectionMeans, FalseEvictions: evictionsMean, Picture: picture}
	for i := range t.Curve {
		p := &t.Curve[i]
		c.Points = append(c.Points, tuneDot{p.Best, tunePointDetection(p), tunePointFalseEvictions(p), strconv.FormatFloat(p.Share, 'f', 3, 64), cleaned(p.Cell.Values)})
	}
	return c
}
