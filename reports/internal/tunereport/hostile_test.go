package tunereport

import (
	"encoding/csv"
	"io"
	"strconv"
	"strings"
	"testing"

	"simulate/internal/recommendation"
	"simulate/reports/internal/plotfmt"
	"simulate/reports/internal/reporttest"
	"simulate/tuning"
)

func TestHostileNamesInTuning(t *testing.T) {
	reporttest.CheckInert(t, "sweep page", sweptAs, SweepHTML, reporttest.TagShape)
	reporttest.CheckInert(t, "sweep json", sweptAs, SweepJSON, reporttest.TextJSONShape)
	reporttest.CheckInert(t, "csv", sweptAs, SweepCSV, csvShape)
	reporttest.CheckInert(t, "tune page", tunedAs, tunePage, reporttest.TagShape)
	reporttest.CheckInert(t, "tune json", tunedAs, writeTuneJSON, reporttest.TextJSONShape)
	reporttest.CheckInert(t, "plots", func(name string) []plotfmt.Plot {
		tradeOff, _ := TunePlot(tunedAs(name))
		return append(SweepPlots(sweptAs(name)), tradeOff)
	}, reporttest.WritePlots, reporttest.XmlShape)
}

// csvShape is how many fields each row has; none begins a formula.
func csvShape(t *testing.T, text string) string {
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		t.Error(err)
	}
	var b strings.Builder
	for _, row := range rows {
		b.WriteString(strings.Repeat(",", len(row)) + "\n")
		for _, field := range row {
			if _, err := strconv.ParseFloat(field, 64); err != nil && strings.ContainsAny(field[:min(len(field), 1)], "=+-@\t\r") {
				t.Errorf("csv: %q is a formula", field)
			}
		}
	}
	return b.String()
}

// sweptAs is a sweep in which a name is a metric's and a value's.
func sweptAs(name string) tuning.SweepResult {
	s := handMadeSweeps()["sweep-grid"]
	s.Scenario = name
	s.Metrics[0].Text = "rebalances(" + name + ")"
	s.Cells[0].Values[0] = name
	return s
}

// tunedAs is a search in which a name is all that a file can choose.
func tunePage(w io.Writer, t tuning.Tune) error { return TuneHTML(w, t, recommendation.Of(&t)) }

func tunedAs(name string) tuning.Tune {
	t := handMadeSearches()["tune-met"]
	t.Scenario, t.Question, t.Kafka, t.RefusedBecause = name, name, name, name
	t.Objective.Text, t.Limits[0].Text = "stopped("+name+")", "settled("+name+") < 1s"
	t.Params[0] = tuning.TuneParam{Key: name, Values: []string{name}, Present: name, Default: name}
	t.Best.Values[0], t.Beside[0].Value, t.Beside[1].Why, t.Curve[0].Cell.Values[0] = name, name, name, name
	t.Config[0], t.Warnings[0] = tuning.Snippet{Where: name, Lines: []string{name}}, "about "+name
	return t
}
