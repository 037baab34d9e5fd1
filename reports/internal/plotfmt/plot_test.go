package plotfmt

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"

	"simulate/reports/internal/htmlfmt"
)

// Names on an axis keep clear of each other, on a logarithmic one, too.
func TestNamedTicksAreLegible(t *testing.T) {
	var ticks []plot.Tick
	for _, at := range []float64{100, 60, 6, 7, 8, 9, 10} {
		ticks = append(ticks, plot.Tick{Value: at, Label: fmt.Sprint(at, "s")})
	}
	size := func(name string) vg.Length { return vg.Length(6 * len(name)) }
	for _, c := range []struct {
		scale plot.Normalizer
		want  string
	}{{plot.LinearScale{}, "6s 10s 60s 100s"}, {plot.LogScale{}, "6s 7s 8s 9s 60s 100s"}} {
		var named []string
		got := NamedTicks{ticks, c.scale, 450, size}.Ticks(6, 100)
		for _, tick := range got {
			if !tick.IsMinor() {
				named = append(named, tick.Label)
			}
		}
		if strings.Join(named, " ") != c.want || len(got) != len(ticks) {
			t.Errorf("%T: %d marks, named %q, want %q", c.scale, len(got), named, c.want)
		}
	}
}

// A key takes as many rows as it needs, and none of them is wider than the page.
func TestKeyBreaks(t *testing.T) {
	var k Key
	for i := range MostLines {
		k = append(k, KeyEntry{LineColours[i], strings.Repeat("long", 10)})
	}
	p := NewPlot("")
	style := p.X.Tick.Label
	rows := k.rows(style, PlotWidth)
	if len(rows) < 2 || len(slices.Concat(rows...)) != len(k) {
		t.Errorf("%d entries in %d rows", len(slices.Concat(rows...)), len(rows))
	}
	for _, row := range rows {
		width := vg.Length(0)
		for _, e := range row {
			width += e.width(style)
		}
		if width > PlotWidth {
			t.Errorf("a row of %d is %v wide", len(row), width)
		}
	}
}

// An axis of time has marks, and room for their names, however long a run is.
func TestTimeTicks(t *testing.T) {
	for _, span := range []time.Duration{50 * time.Millisecond, 3 * time.Second, 20 * time.Minute, 24 * time.Hour, 8760 * time.Hour} {
		if n := len(TimeTicks{}.Ticks(0, span.Seconds())); n < 3 || n > htmlfmt.MostTicks+1 {
			t.Errorf("%v has %d marks", span, n)
		}
	}
}

func TestFirstLineHasThePicturesColour(t *testing.T) {
	c := LineColours[0]
	if got, want := uint32(c.R)<<16|uint32(c.G)<<8|uint32(c.B), htmlfmt.Palette()["lag"]; got != want {
		t.Errorf("the first line is #%06x, want #%06x", got, want)
	}
}
