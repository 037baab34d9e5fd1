package tunereport

import (
	"image/color"
	"math"
	"slices"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"simulate/internal/safety"
	"simulate/internal/textfmt"
	"simulate/reports/internal/plotfmt"
	"simulate/sim/metrics"
	"simulate/tuning"
)

// TunePlots draws downtime and healthy evictions against each timeout, then the trade-off curve of a user's goal.
func TunePlots(t tuning.Tune) []plotfmt.Plot {
	plots := profilePlots(&t)
	if curveSpreads(&t) && !t.Production.IsDaily() {
		plots = append(plots, tuneTradeOff(&t))
	}
	return plots
}

func profilePlots(t *tuning.Tune) (plots []plotfmt.Plot) {
	if t.Production != nil {
		for i := range t.Production.Profiles {
			plots = append(plots, profilePlot(&t.Production.Profiles[i]))
		}
	}
	return plots
}

var (
	unsafeColour = color.NRGBA{R: 213, G: 40, B: 30, A: 45}
	marginColour = color.NRGBA{R: 235, G: 165, A: 50}
	floorColour  = color.RGBA{R: 160, G: 90, B: 190, A: 255}
	chosenColour = color.RGBA{G: 145, B: 95, A: 255}
	gridColour   = color.NRGBA{R: 130, G: 130, B: 130, A: 70}
)

// Two panels of height 1 share the x axis. Each has room for its title above it.
const (
	evictionsPanel = 0
	downtimePanel  = 1.35
	profileTop     = downtimePanel + 1.42
)

// profileDrawing is a plot whose x axis is the logarithm of a timeout.
type profileDrawing struct {
	*plot.Plot
	of          *safety.Profile
	left, right float64
	ticks       plot.ConstantTicks
}

func place(d time.Duration) float64 { return math.Log(d.Seconds()) }

func profilePlot(of *safety.Profile) plotfmt.Plot {
	const room = 0.15
	p := profileDrawing{Plot: plotfmt.NewPlot(textfmt.Clean(of.Key)), of: of}
	p.Title.TextStyle.Font.Size, p.X.Tick.Label.Font.Size, p.Y.Tick.Label.Font.Size = 17, 14, 14
	p.X.Label.Text = " " // keeps the key away from the axis
	p.left, p.right = place(of.Points[0].Value)-room, place(of.Points[len(of.Points)-1].Value)+room
	key := p.shadeUnsafe()
	downtime := func(x safety.Point) float64 { return x.Downtime.Seconds() }
	evictions, inFloor := func(x safety.Point) float64 { return x.Evictions }, func(x safety.Point) float64 { return x.InFloor }
	p.series(downtimePanel, p.panel(downtimePanel, "Downtime, seconds per partition "+of.Period, downtime), downtime, lineColour)
	most := p.panel(evictionsPanel, "Healthy evictions "+of.Period+", and in one fault of the floor", evictions, inFloor)
	p.series(evictionsPanel, most, inFloor, floorColour)
	p.series(evictionsPanel, most, evictions, lineColour)
	if of.Chosen == of.Current {
		p.mark(of.Current, "current: keep", chosenColour)
	} else {
		p.mark(of.Current, "current", beatenColour)
		p.mark(of.Chosen, "recommended", chosenColour)
	}
	var values []plot.Tick
	for _, x := range of.Points {
		values = append(values, plot.Tick{Value: place(x.Value), Label: metrics.Brief(x.Value)})
	}
	p.X.Tick.Marker = plotfmt.NamedTicks{Named: values, Scale: p.X.Scale, Length: 0.8 * plotfmt.PlotWidth, Size: p.X.Tick.Label.Width}
	p.X.Min, p.X.Max, p.Y.Min, p.Y.Max, p.Y.Tick.Marker = p.left, p.right, -0.05, profileTop, p.ticks
	key = append(key, plotfmt.Key{{Shade: lineColour, Text: "your faults"}, {Shade: floorColour, Text: "safety floor"}}...)
	return plotfmt.Plot{Name: plotName(of.Key), Plot: p.Plot, Key: key}
}

// shadeUnsafe shades the timeouts below the shortest safe one: those that evict in one colour, and those that only
// lack the margin in another.
func (p *profileDrawing) shadeUnsafe() (key plotfmt.Key) {
	points := p.of.Points
	safe := slices.IndexFunc(points, func(x safety.Point) bool { return !x.Unsafe })
	if safe <= 0 {
		return nil
	}
	spared := safe // the first value that evicts no more than the safe one
	for spared > 0 && points[spared-1].Evictions+points[spared-1].InFloor <= points[safe].Evictions+points[safe].InFloor {
		spared--
	}
	from := p.left
	shade := func(to float64, colour color.Color, text string) {
		const top = downtimePanel + 1
		if area, err := plotter.NewPolygon(plotter.XYs{{X: from}, {X: to}, {X: to, Y: top}, {X: from, Y: top}}); err == nil {
			area.Color, area.Width = colour, 0
			p.Add(area)
			key, from = append(key, plotfmt.KeyEntry{Shade: colour, Text: text}), to
		}
	}
	if spared > 0 {
		shade(place(points[spared].Value), unsafeColour, "unsafe")
	}
	if spared < safe {
		shade(place(points[safe].Value), marginColour, "no margin")
	}
	return key
}

// panel draws a title and a scale from 0, and returns the value at its top.
func (p *profileDrawing) panel(bottom float64, title string, series ...func(safety.Point) float64) (top float64) {
	most := 0.0
	for _, x := range p.of.Points {
		for _, value := range series {
			most = max(most, value(x))
		}
	}
	top = 2
	for most > top {
		top += 2 * math.Pow(10, math.Floor(math.Log10(top/2)))
	}
	for _, share := range []float64{0, 0.5, 1} {
		p.ticks = append(p.ticks, plot.Tick{Value: bottom + share, Label: metrics.Number(share * top)})
		p.line(plotter.XYs{{X: p.left, Y: bottom + share}, {X: p.right, Y: bottom + share}}, draw.LineStyle{Color: gridColour, Width: 0.5})
	}
	p.write(plotter.XY{X: p.left, Y: bottom + 1.04}, title, color.Black, text.XLeft)
	return top
}

func (p *profileDrawing) series(bottom, top float64, value func(safety.Point) float64, shade color.Color) {
	var places plotter.XYs
	for _, x := range p.of.Points {
		places = append(places, plotter.XY{X: place(x.Value), Y: bottom + value(x)/top})
	}
	p.line(places, draw.LineStyle{Color: shade, Width: 2})
	if points, err := plotter.NewScatter(places); err == nil {
		points.GlyphStyle = draw.GlyphStyle{Color: shade, Shape: draw.CircleGlyph{}, Radius: 3}
		p.Add(points)
	}
}

// mark draws a line through both panels. The labels of two marks point away from each other, unless the edge is near.
func (p *profileDrawing) mark(d time.Duration, label string, shade color.Color) {
	x, align := place(d), text.XCenter
	switch share := (x - p.left) / (p.right - p.left); {
	case share < 0.12:
		align = text.XLeft
	case share > 0.88:
		align = text.XRight
	case p.of.Current != p.of.Chosen && d == max(p.of.Current, p.of.Chosen):
		align = text.XLeft
	case p.of.Current != p.of.Chosen:
		align = text.XRight
	}
	style := draw.LineStyle{Color: shade, Width: 1.5, Dashes: []vg.Length{5, 3}}
	for _, bottom := range []float64{evictionsPanel, downtimePanel} {
		p.line(plotter.XYs{{X: x, Y: bottom}, {X: x, Y: bottom + 1}}, style)
	}
	p.line(plotter.XYs{{X: x, Y: downtimePanel + 1.18}, {X: x, Y: downtimePanel + 1.26}}, draw.LineStyle{Color: shade, Width: 3})
	p.write(plotter.XY{X: x, Y: downtimePanel + 1.28}, label, shade, align)
}

func (p *profileDrawing) line(places plotter.XYs, style draw.LineStyle) {
	p.Add(&plotter.Line{XYs: places, LineStyle: style})
}

func (p *profileDrawing) write(at plotter.XY, label string, shade color.Color, align text.XAlignment) {
	style := p.X.Tick.Label
	style.Color, style.XAlign, style.YAlign = shade, align, text.YBottom
	p.Add(legible{style: style, places: []plotter.XY{at}, texts: []string{label}})
}
