package plotfmt

import (
	"image/color"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"simulate/internal/picture"
	"simulate/reports/internal/htmlfmt"
)

// Picture returns the pictures of groups as an image, on one time axis. A pixel of the page is one point.
func Picture(name string, pictures []picture.Picture) Plot {
	sheet := htmlfmt.Lay(pictures, func(text string, bold bool) float64 { return float64(new(face(bold, 1)).Width(text)) })
	p := plot.New()
	p.HideAxes()
	p.X.Padding, p.Y.Padding = 0, 0
	p.Add(sheetPlotter{sheet})
	return Plot{Name: name, Plot: p, size: vg.Point{X: vg.Length(sheet.Width), Y: vg.Length(sheet.Height)}}
}

func face(bold bool, scale vg.Length) font.Face {
	f := font.Font{Typeface: plot.DefaultFont.Typeface, Variant: "Sans"}
	if bold {
		f.Weight = 3 // bold
	}
	return font.DefaultCache.Lookup(f, 12*scale)
}

// sheetPlotter paints a sheet as large as the canvas allows.
type sheetPlotter struct{ *htmlfmt.Sheet }

func (s sheetPlotter) Plot(c draw.Canvas, _ *plot.Plot) {
	scale := min(c.Size().X/vg.Length(s.Width), c.Size().Y/vg.Length(s.Height))
	place := func(x, y float64) vg.Point {
		return vg.Point{X: c.Min.X + scale*vg.Length(x), Y: c.Max.Y - scale*vg.Length(y)}
	}
	palette := htmlfmt.Palette()
	for _, shape := range s.Shapes {
		rgb := palette[shape.Colour]
		c.SetColor(color.RGBA{uint8(rgb >> 16), uint8(rgb >> 8), uint8(rgb), 255})
		var path vg.Path
		for _, outline := range shape.Outlines {
			path.Move(place(outline[0].X, outline[0].Y))
			for _, p := range outline[1:] {
				path.Line(place(p.X, p.Y))
			}
		}
		switch {
		case shape.Text != "":
			c.FillString(face(shape.Bold, scale), place(shape.X, shape.Y), shape.Text)
		case shape.Stroke == 0:
			c.Fill(path)
		default:
			var dashes []vg.Length
			if shape.Dashed {
				dashes = []vg.Length{2 * scale, 3 * scale}
			}
			c.SetLineWidth(scale * vg.Length(shape.Stroke))
			c.SetLineDash(dashes, 0)
			c.Stroke(path)
		}
	}
}
