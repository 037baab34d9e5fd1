package tunereport

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"

	"simulate/reports/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// TuneText writes what a search for settings found for people, at 80 columns.
func TuneText(w io.Writer, t tuning.Tune, o textfmt.TextOptions) error {
	p := textfmt.Page{Color: o.Color, All: o.All}
	writeTuneHeader(&p, &t)
	if t.Best != nil {
		writeTuneVerdict(&p, &t)
		writeTuneSettings(&p, &t)
		writeTuneTable(&p, &t)
		writeTuneSteps(&p, backTitle, &t, t.Back)
		writeTuneSteps(&p, besideTitle, &t, t.Beside)
		writeTuneCurve(&p, &t)
		p.Blank()
		p.Para("", "  ", tuneNote)
	}
	_, err := w.Write(p.Bytes())
	return err
}

func writeTuneHeader(p *textfmt.Page, t *tuning.Tune) {
	p.Para("", "", fmt.Sprintf("%s  %s  Kafka %s  %s", textfmt.Clean(t.Scenario), tuneSeeds(t), textfmt.Clean(t.Kafka), metrics.Duration(t.Duration)))
	if t.Question != "" {
		p.Para("", "", textfmt.Clean(t.Question))
	}
	p.Para("", "  ", tuneGoal(t))
	for _, line := range tuneEffort(t) {
		p.Para("", "  ", line)
	}
	if t.Cut {
		p.Para("", "", p.Bad("INTERRUPTED")+" "+tuneCut(t))
	}
}

// writeTuneVerdict says whether the goal is met, and how sure that is.
func writeTuneVerdict(p *textfmt.Page, t *tuning.Tune) {
	p.Blank()
	if t.Met {
		p.Para("", "", p.Good(tuneVerdict(t)))
	} else {
		p.Para("", "", p.Bad(tuneVerdict(t))+" What follows is the nearest miss.")
	}
	for _, doubt := range tuneDoubts(t) {
		p.Para("", "", doubt)
	}
}

func writeTuneSettings(p *textfmt.Page, t *tuning.Tune) {
	p.Blank()
	p.Line(tuneBestTitle(t))
	for i := range t.Params {
		value, now, normal := t.Best.Values[i], cmp.Or(t.Params[i].Present, "none"), cmp.Or(t.Params[i].Default, "none")
		beside := "now " + now + "; default " + normal
		switch {
		case now == value && normal == value:
			beside = "as now, the default"
		case now == value:
			beside = "as now; default " + normal
		case normal == value:
			beside = "now " + now + "; the default"
		case now == normal:
			beside = "now " + now + ", the default"
		}
		p.Para("  ", "      ", textfmt.Clean(t.Params[i].Key+" = "+value+" ("+beside+")"))
	}
}

// writeTuneTable compares the best settings with others, a column each.
func writeTuneTable(p *textfmt.Page, t *tuning.Tune) {
	p.Blank()
	heads, rows := tuneComparison(t)
	writeColumns(p, comparisonTitle, heads)
	for _, r := range rows {
		writeColumns(p, "  "+r.label, r.texts)
	}
}

// writeColumns writes texts to the right of a label, below it where that is too long.
func writeColumns(p *textfmt.Page, label string, texts []string) {
	const left, each = 32, 12
	if textfmt.Columns(label) > left {
		p.Para("", "    ", label)
		label = ""
	}
	line := label + textfmt.Indent(left-textfmt.Columns(label))
	for _, text := range texts {
		line += textfmt.Indent(each-textfmt.Columns(text)) + text
	}
	p.Line(line)
}

// writeTuneSteps tells what another value of one setting comes to.
func writeTuneSteps(p *textfmt.Page, title string, t *tuning.Tune, steps []tuning.TuneStep) {
	if len(steps) == 0 {
		return
	}
	p.Blank()
	p.Line(title)
	for i := range steps {
		s := &steps[i]
		p.Para("  ", "      ", textfmt.Clean(t.Params[s.Param].Key+" = "+s.Value)+": "+stepWords(t, s))
	}
}

// writeTuneCurve shows what noticing the dead sooner costs.
func writeTuneCurve(p *textfmt.Page, t *tuning.Tune) {
	if len(t.Curve) < 2 {
		return
	}
	const bar, left = 14, 42
	p.Blank()
	p.Para("", "  ", tuneCurveTitle(t)+": "+detectionMeans+", and "+evictionsMean+"; with "+textfmt.Clean(strings.Join(tuneKeys(t), ", ")))
	for i := range t.Curve {
		c := &t.Curve[i]
		mark := " "
		if c.Best {
			mark = "*"
		}
		filled := int(math.Ceil(c.Share * bar))
		line := fmt.Sprintf("%s %10s %8s %s", mark, tunePointDetection(c), tunePointFalseEvictions(c),
			strings.Repeat("#", filled)+textfmt.Indent(bar-filled))
		p.Line(line + "  " + textfmt.Shorten(strings.Join(c.Cell.Values, ", "), left))
	}
}
