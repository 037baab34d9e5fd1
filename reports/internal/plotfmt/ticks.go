package plotfmt

import (
	"image/color"
	"time"

	"gonum.org/v1/plot"

	"simulate/reports/internal/htmlfmt"
	"simulate/sim/metrics"
)

// MostLines bounds how many groups a plot shows: more lines, or bands, nobody tells apart.
const MostLines = 8

// LineColours tell groups apart, also for those who see no difference between red and green (Okabe and Ito).
// The first is the blue of the picture's lag curve.
var LineColours = [MostLines]color.RGBA{
	{37, 99, 184, 255}, {213, 94, 0, 255}, {0, 158, 115, 255}, {204, 121, 167, 255},
	{230, 159, 0, 255}, {86, 180, 233, 255}, {0, 0, 0, 255}, {120, 94, 240, 255},
}

// TimeTicks marks an axis in seconds with times that are round for people.
type TimeTicks struct{}

// Ticks returns the marks of an axis that begins with the run.
func (TimeTicks) Ticks(_, most float64) []plot.Tick {
	all := time.Duration(most * 1e9)
	var ticks []plot.Tick
	for at, step := time.Duration(0), htmlfmt.TickStep(all, htmlfmt.MostTicks); at <= all; at += step {
		ticks = append(ticks, plot.Tick{Value: at.Seconds(), Label: metrics.Duration(at)})
	}
	return ticks
}
