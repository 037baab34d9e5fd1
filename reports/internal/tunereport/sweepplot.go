package tunereport

import (
	"cmp"
	"image/color"
	"math"
	"regexp"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"simulate/internal/textfmt"
	"simulate/reports/internal/plotfmt"
	"simulate/sim/scenario"
	"simulate/tuning"
)

// SweepPlots draws each metric: a line with the band of its intervals over one parameter, or a map of colours over two;
// nothing over more.
func SweepPlots(s tuning.SweepResult) []plotfmt.Plot {
	if len(s.Params) > 2 {
		return nil
	}
	var plots []plotfmt.Plot
	for m := range s.Metrics {
		c := sweepScaleOf(&s, m)
		p := plotfmt.NewPlot(textfmt.Clean(sweepHeading(&s, m, &c)))
		if head := valueHead(s.Metrics[m].Text); head == "mean" {
			p.Title.Text += " (mean)"
		}
		x := sweepAxis(&s, 0)
		x.label(&p.X, textfmt.Clean(s.Params[0]), plotfmt.PlotWidth, p.X.Tick.Label.Width)
		var colours plotfmt.Key
		if len(s.Params) == 1 {
			sweepLine(&s, p, m, &c, x)
		} else {
			y := sweepAxis(&s, 1)
			y.label(&p.Y, textfmt.Clean(s.Params[1]), plotfmt.PlotHeight, p.Y.Tick.Label.Height)
			colours = sweepColours(&s, p, m, &c, x, y)
		}
		plots = append(plots, plotfmt.Plot{Name: plotName(s.Metrics[m].Text), Plot: p, Key: colours})
	}
	return plots
}

var noName = regexp.MustCompile(`[^a-zA-Z0-9_.]+`)

// plotName makes a name for a file of a metric: "p95-stopped-orders".
func plotName(metric string) string { return strings.Trim(noName.ReplaceAllString(metric, "-"), "-.") }

// axis is where the values of a parameter stand.
type axis struct {
	at     []float64 // by cell
	marks  []plot.Tick
	log    bool
	evenly bool // a value is no number: each has the same room
	times  bool // places are in seconds
}

// mostMarks bounds how many values an axis marks, of numbers. Of more it marks round ones instead.
const mostMarks = 12

// sweepAxis places the values of a parameter: numbers and durations by what they are, on a logarithmic axis when the greatest
// is many times the least; other words, and those of a grid of two parameters, one beside the other.
func sweepAxis(s *tuning.SweepResult, param int) axis {
	a := axis{evenly: len(s.Params) == 2 && s.Design == "grid"}
	places := map[string]float64{}
	least, most := math.Inf(1), math.Inf(-1)
	for i := range s.Cells {
		x, isTime, ok := numeric(s.Cells[i].Values[param])
		a.evenly, a.times = a.evenly || !ok, isTime
		least, most = min(least, x), max(most, x)
	}
	a.log = !a.evenly && least > 0 && most/least >= 30
	for i := range s.Cells {
		text := s.Cells[i].Values[param]
		place, seen := places[text]
		if !seen {
			if place = float64(len(places)); !a.evenly {
				place, _, _ = numeric(text)
			}
			places[text] = place
			a.marks = append(a.marks, plot.Tick{Value: place, Label: textfmt.Shorten(text, longestLabel)})
		}
		a.at = append(a.at, place)
	}
	if len(a.marks) > mostMarks && !a.evenly {
		a.marks = nil
	}
	return a
}

// numeric reads a number, or a duration in seconds.
func numeric(text string) (x float64, isTime, ok bool) {
	if d, err := scenario.ParseDuration(text); err == nil {
		return d.Seconds(), true, true
	}
	x, err := strconv.ParseFloat(text, 64)
	return x, false, err == nil && !math.IsInf(x, 0) && !math.IsNaN(x)
}

// label gives the axis of a plot its name and marks. The axis takes about 0.8 of a side; size measures names along it.
func (a *axis) label(to *plot.Axis, name string, side vg.Length, size func(string) vg.Length) {
	to.Label.Text = name
	if a.log {
		to.Scale, to.Tick.Marker = plot.LogScale{}, plot.LogTicks{}
	}
	switch {
	case a.marks != nil:
		to.Tick.Marker = plotfmt.NamedTicks{Named: a.marks, Scale: to.Scale, Length: 0.8 * side, Size: size}
	case a.times:
		to.Label.Text += " (s)"
	}
}

var (
	lineColour = color.RGBA{R: 31, G: 97, B: 163, A: 255}
	bandColour = color.NRGBA{R: 31, G: 97, B: 163, A: 51}
)

// sweepLine draws the values over one parameter, and a band where the intervals are.
func sweepLine(s *tuning.SweepResult, p *plot.Plot, metric int, c *scale, x axis) {
	p.Add(plotter.NewGrid())
	var values, low, high plotter.XYs
	for _, i := range x.order() {
		e := &s.Cells[i].Metrics[metric]
		if e.Runs == 0 {
			continue
		}
		at := func(y float64) plotter.XY { return plotter.XY{X: x.at[i], Y: y / c.per} }
		values = append(values, at(e.Value))
		if i := e.Interval; i != nil {
			if e.Min == e.Max { // no band around a constant
				i = &tuning.Interval{Low: e.Value, High: e.Value}
			}
			low, high = append(low, at(i.Low)), append(plotter.XYs{at(i.High)}, high...)
		}
	}
	if len(low) > 1 {
		band, err := plotter.NewPolygon(append(low, high...))
		if err == nil {
			band.Color, band.LineStyle.Width = bandColour, 0
			p.Add(band)
		}
	}
	line, points, err := plotter.NewLinePoints(values)
	if err != nil {
		return // no value at all: an empty plot says so
	}
	line.Color, line.Width = lineColour, vg.Points(1.5)
	points.Color, points.Shape, points.Radius = lineColour, draw.CircleGlyph{}, vg.Points(2.5)
	p.Add(line, points)
	if p.Y.Min >= 0 && p.Y.Min <= p.Y.Max/2 {
		p.Y.Min, p.Y.Max = 0, cmp.Or(p.Y.Max, 1)
	}
}

// longestLabel bounds the label of a value on an axis.
const longestLabel = 24
