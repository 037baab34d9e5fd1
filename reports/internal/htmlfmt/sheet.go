package htmlfmt

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Sheet is a still drawing of pictures, in pixels from the top left. timeline.js draws the same rows on screen.
type Sheet struct {
	Width, Height float64
	Shapes        []Shape
}

// Shape is a text, or else lines or filled polygons.
type Shape struct {
	Colour string // a variable of picture.css

	Text string
	X, Y float64 // the start of the baseline
	Bold bool

	Outlines [][]XY
	Stroke   float64 // the width of the lines; 0 fills them
	Dashed   bool
}

// XY is a point on a sheet.
type XY struct{ X, Y float64 }

// Path returns the outlines as the data of an SVG path.
func (s Shape) Path() string {
	var b strings.Builder
	for _, outline := range s.Outlines {
		for i, p := range outline {
			b.WriteByte("ML"[min(i, 1)])
			b.WriteString(strconv.FormatFloat(tenths(p.X), 'f', -1, 64) + " " + strconv.FormatFloat(tenths(p.Y), 'f', -1, 64))
		}
	}
	return b.String()
}

func tenths(x float64) float64 { return math.Round(x*10) / 10 }

func box(x, y, width, height float64) []XY {
	return []XY{{x, y}, {x + width, y}, {x + width, y + height}, {x, y + height}, {x, y}}
}

// polygon returns a regular polygon with a corner on the right.
func polygon(x, y, radius float64, corners int) []XY {
	points := make([]XY, corners+1)
	for i := range points {
		sin, cos := math.Sincos(2 * math.Pi * float64(i) / float64(corners))
		points[i] = XY{x + radius*cos, y + radius*sin}
	}
	return points
}

func (s *Sheet) fill(colour string, outlines ...[]XY) {
	s.Shapes = append(s.Shapes, Shape{Colour: colour, Outlines: outlines})
}

func (s *Sheet) stroke(colour string, width float64, outlines ...[]XY) {
	s.Shapes = append(s.Shapes, Shape{Colour: colour, Outlines: outlines, Stroke: width})
}

func (s *Sheet) dash(colour string, outline []XY) {
	s.Shapes = append(s.Shapes, Shape{Colour: colour, Outlines: [][]XY{outline}, Stroke: 1, Dashed: true})
}

func (s *Sheet) write(text string, x, y float64, colour string, bold bool) {
	if text != "" {
		s.Shapes = append(s.Shapes, Shape{Colour: colour, Text: text, X: tenths(x), Y: tenths(y), Bold: bold})
	}
}

// line places labels on one line of text, and leaves out those that would overlap.
type line struct {
	*layout
	baseline float64
	taken    [][2]float64
}

// put writes the first text that is free at one of the positions, which a function gives for its width.
func (l *line) put(colour string, bold bool, positions func(width float64) []float64, texts ...string) bool {
	const gap = 7
	for _, text := range texts {
		width := l.measure(text, bold)
		for _, x := range positions(width) {
			overlaps := slices.ContainsFunc(l.taken, func(t [2]float64) bool { return x < t[1]+gap && t[0] < x+width+gap })
			if text != "" && x >= plotLeft && x+width <= plotRight+1 && !overlaps {
				l.taken = append(l.taken, [2]float64{x, x + width})
				l.write(text, x, l.baseline, colour, bold)
				return true
			}
		}
	}
	return false
}

// Palette returns the light colours of picture.css as 0xRRGGBB, by name. It does not cache them, because a package variable
// would link all embedded files into the playground.
func Palette() map[string]uint32 {
	light, _, _ := strings.Cut(File("picture.css"), "}")
	colours := map[string]uint32{}
	for _, match := range regexp.MustCompile(`--([a-z-]+): #([0-9a-f]{6})`).FindAllStringSubmatch(light, -1) {
		rgb, _ := strconv.ParseUint(match[2], 16, 32) // the pattern admits only hexadecimal digits
		colours[match[1]] = uint32(rgb)
	}
	return colours
}
