package timelinereport

import (
	"fmt"
	"image/color"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/internal/plotfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
)

// RunPlots draws the picture of the groups, how long rebalances took, the partitions without a consumer and, where there
// is load, the lag, each over time. Of many groups the first ones are drawn, and titles say so.
func RunPlots(r runner.Report) []plotfmt.Plot {
	unassigned := func(c *metrics.Curves) []metrics.Level { return stepped(c.Unassigned, r.At) }
	lag := func(c *metrics.Curves) []metrics.Level {
		if c.LagExtremes == nil { // curves that were built by hand
			return c.Lag
		}
		return c.LagExtremes
	}
	plots := []plotfmt.Plot{statePlot(&r), rebalancePlot(&r), levelPlot(&r, "unassigned", "Unassigned partitions", "partitions", unassigned)}
	if slices.ContainsFunc(r.Curves, func(c metrics.Curves) bool { return len(c.Lag) > 0 }) {
		plots = append(plots, maskSkipped(levelPlot(&r, "lag", "Lag", "records", lag), r.Curves[0].Skipped))
	}
	return plots
}

var skippedColour = color.RGBA{232, 232, 232, 255}

// maskSkipped covers the periods that skip-quiet left out. The lag held in them is an arbitrary point of its sawtooth.
func maskSkipped(p plotfmt.Plot, skipped [][2]clock.Time) plotfmt.Plot {
	if len(skipped) > 0 {
		p.Key = append(p.Key, plotfmt.KeyEntry{Shade: skippedColour, Text: "steady, not simulated (skip-quiet)"})
		p.Plot.Add(mask(skipped))
	}
	return p
}

// mask fills periods, but leaves room for the simulated peaks between them.
type mask [][2]clock.Time

func (m mask) Plot(c draw.Canvas, p *plot.Plot) {
	const room = vg.Length(1)
	x, _ := p.Transforms(&c)
	for _, period := range m {
		if from, to := x(seconds(period[0]))+room, x(seconds(period[1]))-room; from < to {
			c.FillPolygon(skippedColour, []vg.Point{{X: from, Y: c.Min.Y}, {X: to, Y: c.Min.Y}, {X: to, Y: c.Max.Y}, {X: from, Y: c.Max.Y}})
		}
	}
}

// overTime begins a plot over the time of the run.
func overTime(r *runner.Report, title, y string, groups []string) *plot.Plot {
	if len(groups) > plotfmt.MostLines {
		title += " of the first " + metrics.Plural(plotfmt.MostLines, "group")
	}
	title += phrase.CutShort(r)
	title += "\n" + textfmt.Short(r.Scenario.Name)
	if len(groups) == 1 {
		title += ", group " + textfmt.Short(groups[0])
	}
	p := plotfmt.NewPlot(title)
	p.X.Label.Text, p.Y.Label.Text = "time", y
	p.X.Tick.Marker = plotfmt.TimeTicks{}
	return p
}

func namesOf[G any](groups []G, name func(*G) string) []string {
	var names []string
	for i := range groups {
		names = append(names, name(&groups[i]))
	}
	return names
}

func seconds(t clock.Time) float64 { return t.SinceStart().Seconds() }

// statePlot draws the pictures of the groups with the most downtime, on the eventful part of the first.
func statePlot(r *runner.Report) plotfmt.Plot {
	all := runner.Pictures(r)
	drawn := all[:min(len(all), plotfmt.MostLines)]
	for i := range drawn {
		drawn[i].Title = textfmt.Short(r.Scenario.Name) + ", group " + textfmt.Short(drawn[i].Group) + phrase.CutShort(r)
		if len(drawn) < len(all) {
			drawn[i].Title += fmt.Sprintf(" (%d of %d groups)", i+1, len(all))
		}
	}
	return plotfmt.Picture("states", drawn)
}

// rebalancePlot draws a stem for each rebalance, at its begin, as high as it was long.
func rebalancePlot(r *runner.Report) plotfmt.Plot {
	p := overTime(r, "Rebalance duration", "seconds", namesOf(r.Summary.Groups, func(g *metrics.Group) string { return g.Name }))
	p.Add(plotter.NewGrid())
	var groups plotfmt.Key
	for i := range r.Summary.Groups[:min(len(r.Summary.Groups), plotfmt.MostLines)] {
		g := &r.Summary.Groups[i]
		var points plotter.XYs
		for k := range g.Rebalances {
			b := &g.Rebalances[k]
			points = append(points, plotter.XY{X: seconds(b.At), Y: b.For().Seconds()})
			stem, err := plotter.NewLine(plotter.XYs{{X: seconds(b.At)}, {X: seconds(b.At), Y: b.For().Seconds()}})
			if err == nil {
				stem.Color = plotfmt.LineColours[i]
				p.Add(stem)
			}
		}
		heads, err := plotter.NewScatter(points)
		if err != nil {
			continue // it never rebalanced
		}
		heads.Color, heads.Shape, heads.Radius = plotfmt.LineColours[i], draw.CircleGlyph{}, vg.Points(2.5)
		p.Add(heads)
		groups = append(groups, plotfmt.KeyEntry{Shade: plotfmt.LineColours[i], Text: textfmt.Short(g.Name)})
	}
	return framed(r, "rebalances", p, groups)
}

// levelPlot draws a line for each group.
func levelPlot(r *runner.Report, name, title, y string, of func(*metrics.Curves) []metrics.Level) plotfmt.Plot {
	p := overTime(r, title, y, namesOf(r.Curves, func(c *metrics.Curves) string { return c.Group }))
	p.Add(plotter.NewGrid())
	var groups plotfmt.Key
	for i := range r.Curves[:min(len(r.Curves), plotfmt.MostLines)] {
		var points plotter.XYs
		for _, l := range of(&r.Curves[i]) {
			points = append(points, plotter.XY{X: seconds(l.At), Y: float64(l.N)})
		}
		line, err := plotter.NewLine(points)
		if err != nil {
			continue // there is nothing to count
		}
		line.Color, line.Width = plotfmt.LineColours[i], vg.Points(1.2)
		p.Add(line)
		groups = append(groups, plotfmt.KeyEntry{Shade: plotfmt.LineColours[i], Text: textfmt.Short(r.Curves[i].Group)})
	}
	return framed(r, name, p, groups)
}

// framed shows the whole run from 0 on. A single group needs no key: the title names it.
func framed(r *runner.Report, name string, p *plot.Plot, groups plotfmt.Key) plotfmt.Plot {
	p.X.Min, p.X.Max, p.Y.Min, p.Y.Max = 0, seconds(r.At), 0, max(1.05*p.Y.Max, 1)
	if len(r.Summary.Groups) == 1 {
		groups = nil
	}
	return plotfmt.Plot{Name: name, Plot: p, Key: groups}
}

// stepped adds to levels what makes a line of steps of them.
func stepped(list []metrics.Level, end clock.Time) []metrics.Level {
	var all []metrics.Level
	for i, l := range list {
		until := end
		if i+1 < len(list) {
			until = list[i+1].At
		}
		all = append(all, l, metrics.Level{At: until, N: l.N})
	}
	return all
}
