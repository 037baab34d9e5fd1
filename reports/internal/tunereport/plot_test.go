package tunereport

import (
	"bytes"
	"encoding/xml"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gonum.org/v1/plot/plotter"

	"simulate/reports/internal/plotfmt"
)

// Numbers at places that are close to each other are written only as far as they can be read.
func TestCloseNumbersAreLeftOut(t *testing.T) {
	p := plotfmt.NewPlot("")
	p.Add(legible{
		style:  p.X.Tick.Label,
		places: []plotter.XY{{X: 1, Y: 1}, {X: 1.01, Y: 1.01}, {X: 2, Y: 2}},
		texts:  []string{"first", "beside", "away"},
	})
	p.X.Min, p.X.Max, p.Y.Min, p.Y.Max = 0, 3, 0, 3
	written := textsOf(t, plotfmt.Plot{Plot: p})
	if !slices.Contains(written, "first") || !slices.Contains(written, "away") || slices.Contains(written, "beside") {
		t.Errorf("written are %q", written)
	}
}

// Every colour of a plot over two parameters is in its key, with or without numbers, and a cell without a value has its own.
func TestColoursAreExplained(t *testing.T) {
	s := handMadeSweeps()["sweep-grid"]
	s.Cells[0].Metrics[0].Runs = 0
	for _, p := range SweepPlots(s)[:1] {
		written := textsOf(t, p)
		if want := []string{"1.00", "4.00", "9.00", "none"}; !slices.Equal(written[:len(want)], want) {
			t.Errorf("the key is %q, want %q", written[:len(want)], want)
		}
		var b bytes.Buffer
		if err := p.Write(&b, "svg"); err != nil {
			t.Fatal(err)
		}
		if fields := strings.Count(b.String(), "fill:#E1E1E1"); fields != 2 {
			t.Errorf("%d places are in the colour of no value, want a cell and the key", fields)
		}
	}
}

// A count that is never less than 0 has no axis below 0.
func TestNoAxisBelowZero(t *testing.T) {
	s := handMadeSweeps()["sweep-sessions"]
	for i := range s.Cells {
		for m := range s.Cells[i].Metrics {
			s.Cells[i].Metrics[m].Value, s.Cells[i].Metrics[m].Interval = 0, nil
		}
	}
	for _, p := range SweepPlots(s) {
		for _, text := range textsOf(t, p) {
			if n, err := strconv.ParseFloat(text, 64); err == nil && n < 0 {
				t.Errorf("%s: a mark at %s", p.Name, text)
			}
		}
	}
}

// textsOf lists what is written in a picture.
func textsOf(t *testing.T, p plotfmt.Plot) []string {
	t.Helper()
	var b bytes.Buffer
	if err := p.Write(&b, "svg"); err != nil {
		t.Fatal(err)
	}
	if err := xml.Unmarshal(b.Bytes(), new(struct{})); err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, found := range regexp.MustCompile(`<text[^>]*>([^<]*)</text>`).FindAllStringSubmatch(b.String(), -1) {
		all = append(all, found[1])
	}
	return all
}
