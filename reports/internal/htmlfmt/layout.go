package htmlfmt

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"simulate/internal/picture"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/timeline"
)

// Measures of a sheet, in pixels.
const (
	sheetWidth          = 1000
	margin              = 12.0
	plotLeft, plotRight = 180.0, sheetWidth - margin
	barHeight           = 20.0
	timerHeight         = 8.0
	lineHeight          = 15.0
	chartHeight         = 44.0
)

// maxLanes is how many lanes a sheet draws. Of more, it draws those with the most trouble.
const maxLanes = 14

// layout draws pictures from the top down.
type layout struct {
	Sheet
	window  picture.Span
	measure func(text string, bold bool) float64
	top     float64      // of the current picture
	states  map[int]bool // that were drawn wide enough to see, by rank
}

// Lay draws the focus of the first picture for each picture. Measure returns the width of a text of 12 pixels.
func Lay(pictures []picture.Picture, measure func(text string, bold bool) float64) *Sheet {
	l := &layout{Width: sheetWidth, Height: margin, measure: measure, states: map[int]bool{}}
	if len(pictures) == 0 {
		return &l.Sheet
	}
	l.window = picture.Span{Since: pictures[0].Focus[0], Until: max(pictures[0].Focus[1], pictures[0].Focus[0]+0.001)}
	l.axis(pictures[0].Clock)
	for i := range pictures {
		l.picture(&pictures[i])
	}
	l.legend()
	return &l.Sheet
}

func (l *layout) x(at float64) float64 {
	return plotLeft + (min(max(at, l.window.Since), l.window.Until)-l.window.Since)/l.window.Length()*(plotRight-plotLeft)
}

func (l *layout) line(below float64) *line { return &line{layout: l, baseline: l.Height + below} }

// clamped moves a text into the plot.
func clamped(x, width float64) float64 { return max(plotLeft, min(x, plotRight-width)) }

// centred places a text in the middle of a range, if it fits.
func centred(from, to float64) func(float64) []float64 {
	return func(width float64) []float64 {
		if width+10 > to-from {
			return nil
		}
		return []float64{(from + to - width) / 2}
	}
}

// starting places a text at the start of a range, if it fits.
func starting(from, to float64) func(float64) []float64 {
	return func(width float64) []float64 {
		if from+width > to {
			return nil
		}
		return []float64{from}
	}
}

// spaced leaves out each item that is closer than a distance to the one before.
func spaced[T any](all []T, distance float64, x func(T) float64) (kept []T) {
	for _, item := range all {
		if len(kept) == 0 || math.Abs(x(item)-x(kept[len(kept)-1])) >= distance {
			kept = append(kept, item)
		}
	}
	return kept
}

func about(seconds float64) string {
	return metrics.Brief(picture.Time(seconds).SinceStart().Round(time.Second))
}

func (l *layout) axis(clock float64) {
	labels, step := l.line(11), TickStep(picture.Time(l.window.Length()).SinceStart(), MostTicks).Seconds()
	for at := math.Ceil((clock+l.window.Since)/step)*step - clock; at <= l.window.Until; at += step {
		text, x := metrics.Duration(picture.Time(at).SinceStart()), l.x(at)
		if clock != 0 {
			text = time.Unix(0, int64(picture.Time(clock+at))).UTC().Format("15:04:05.999")
		}
		labels.put("muted", false, func(width float64) []float64 { return []float64{clamped(x-width/2, width)} }, text)
		l.stroke("hatch", 1, []XY{{x, l.Height + 15}, {x, l.Height + 19}})
	}
	l.Height += 24
}

func (l *layout) name(text, colour string, bold bool) {
	for letters := []rune(textfmt.Short(text)); l.measure(text, bold) > plotLeft-margin-8; letters = letters[1:] {
		text = "…" + string(letters[1:]) // the end tells members apart
	}
	l.write(text, margin, l.Height+14, colour, bold)
}

func (l *layout) picture(p *picture.Picture) {
	if p.Title != "" {
		l.fill("idle", box(margin, l.Height, plotRight-margin, 24))
		l.write(textfmt.Shorten(p.Title, 130), margin+6, l.Height+16, "text", true)
		l.Height += 32
	}
	l.top = l.Height
	if p.Unconsumed != nil {
		l.unconsumed(p)
	}
	if p.Lag != nil {
		l.lag(p)
	}
	l.name("Group state", "text", false)
	l.lane(p, &p.State, p.Rebalances)
	shown, omitted := p.Troubled(l.window, maxLanes)
	for _, lane := range shown {
		expired := slices.ContainsFunc(lane.Timers, func(t picture.Timer) bool { return t.Expired && t.Touches(l.window) })
		if expired || slices.ContainsFunc(lane.Blocks, func(b picture.Block) bool { return b.Touches(l.window) }) {
			l.name(lane.Title(), "blocker", true)
		} else {
			l.name(lane.Title(), "text", false)
		}
		l.lane(p, lane, nil)
	}
	if omitted > 0 {
		l.write(metrics.Plural(omitted, "more member")+" not drawn", plotLeft, l.Height+11, "muted", false)
		l.Height += lineHeight + 6
	}
}

// chart draws the area under points that span the window, and returns the height of a value.
func (l *layout) chart(name, note, stroke, fill string, points []picture.Point, scale float64) func(float64) float64 {
	l.name(name, "text", false)
	l.write(note, margin, l.Height+14+lineHeight, "muted", false)
	base := l.Height + chartHeight
	y := func(value float64) float64 { return base - value/max(1, scale)*(chartHeight-2) }
	var curve []XY
	for _, p := range points {
		if next := (XY{math.Round(l.x(p[0])), tenths(y(p[1]))}); len(curve) == 0 || curve[len(curve)-1] != next {
			curve = append(curve, next)
		}
	}
	if len(curve) > 0 {
		l.fill(fill, slices.Concat([]XY{{curve[0].X, base}}, curve, []XY{{curve[len(curve)-1].X, base}}))
		l.stroke(stroke, 1.2, curve)
	}
	l.Height = base + 9
	return y
}

func (l *layout) unconsumed(p *picture.Picture) {
	var steps []picture.Point
	var largest picture.Point // the start and the value of the step with the largest area
	scale, area := float64(p.Partitions), 0.0
	for i, point := range p.Unconsumed {
		s := picture.Span{Since: point[0], Until: p.End}
		if i+1 < len(p.Unconsumed) {
			s.Until = p.Unconsumed[i+1][0]
		}
		if length := s.Overlap(l.window); length > 0 {
			steps, scale = append(steps, point, picture.Point{s.Until, point[1]}), max(scale, point[1])
			if length*point[1] > area {
				largest, area = point, length*point[1]
			}
		}
	}
	total := "total: " + textfmt.PartitionMinutes(picture.Time(p.Downtime).SinceStart()) + " partition-min"
	y := l.chart("Unconsumed partitions", total, "blocker", "downtime", steps, scale)
	if largest[1] >= 0.5 && area/largest[1] > l.window.Length()/70 { // a spike is too thin to label
		l.value(fmt.Sprintf("%.0f of %d", largest[1], p.Partitions), "blocker", y(largest[1]), func(float64) float64 { return l.x(largest[0]) + 5 })
	}
}

// value labels a point of the chart that was drawn last.
func (l *layout) value(text, colour string, y float64, x func(width float64) float64) {
	if roomAbove := y > l.Height-9-chartHeight+13; roomAbove {
		y -= 4
	} else {
		y += 13
	}
	width := l.measure(text, true)
	l.write(text, clamped(x(width), width), y, colour, true)
}

func (l *layout) lag(p *picture.Picture) {
	var points []picture.Point
	var peak picture.Point
	for _, point := range p.Lag {
		if point[0] >= l.window.Since && point[0] <= l.window.Until {
			if points = append(points, point); point[1] > peak[1] {
				peak = point
			}
		}
	}
	top := l.Height
	y := l.chart("Lag", "records", "lag", "backlog", points, 1.45*peak[1]) // with room for its label
	for _, s := range p.LagUnknown {
		if from, to := l.x(s.Since)+1, l.x(s.Until)-1; from < to {
			l.fill("unknown", box(from, top, to-from, chartHeight))
			l.line(top+27-l.Height).put("muted", false, centred(from, to), "not simulated")
		}
	}
	if peak[1] > 0 {
		l.value(fmt.Sprintf("up to %.0f", peak[1]), "lag", y(peak[1]), func(width float64) float64 { return l.x(peak[0]) - width - 8 })
	}
}

func (l *layout) lane(p *picture.Picture, lane *picture.Lane, rebalances []picture.Rebalance) {
	middle := l.Height + barHeight/2
	l.bar(lane, p.Clock == 0)
	l.rebalances(rebalances)
	timers := slices.DeleteFunc(slices.Clone(lane.Timers), func(t picture.Timer) bool { return !t.Touches(l.window) })
	marks := slices.DeleteFunc(slices.Clone(lane.Marks), func(m picture.Mark) bool { return m.At < l.window.Since || m.At > l.window.Until })
	timers = spaced(timers, 2, func(t picture.Timer) float64 { return l.x(t.Until) })
	marks = spaced(marks, 12, func(m picture.Mark) float64 { return l.x(m.At) })
	for _, t := range timers {
		l.timer(t, l.Height+4)
	}
	if len(timers) > 0 {
		l.Height += timerHeight + 4
	}
	labels := l.line(13)
	for _, t := range timers {
		labels.put("timer", true, func(width float64) []float64 {
			if t.Expired {
				return []float64{clamped(l.x(t.Until)-width-4, width)}
			}
			return []float64{clamped(l.x(t.Since), width)}
		}, t.Label)
	}
	for _, m := range marks {
		x, colour := l.x(m.At), "muted"
		if l.mark(m.Kind, x, middle); m.Kind == picture.Evicted {
			colour = "blocker"
		}
		labels.put(colour, false, func(width float64) []float64 { return []float64{x + 4, x - width - 4} }, m.Label)
	}
	if len(timers)+len(marks) > 0 {
		l.Height += lineHeight
	}
	l.Height += 6
}

// bar draws the states of a lane, and outlines where it blocks a rebalance. Logs do not give the length of a fault.
func (l *layout) bar(lane *picture.Lane, timed bool) {
	outlines, reached := make([][][]XY, len(picture.Styles)), make([]float64, len(picture.Styles))
	var wide []timeline.Segment
	for _, s := range lane.Segments {
		span, rank := picture.NewSpan(s.Since, s.Until), picture.Rank(s.State)
		from, to := l.x(span.Since), l.x(span.Until)
		if picture.Styles[rank].Fault || s.State.OfGroup() && !picture.Styles[rank].Routine {
			to = max(to, from+1)
		}
		if span.Overlap(l.window) > 0 && to >= max(from, reached[rank])+0.5 && picture.Styles[rank].Colour != "" {
			outlines[rank], reached[rank] = append(outlines[rank], box(from, l.Height, to-from, barHeight)), to
			l.states[rank] = l.states[rank] || to-from > 1.5
			if to-from > 40 {
				wide = append(wide, s)
			}
		}
	}
	for rank, boxes := range outlines {
		l.paint(&picture.Styles[rank], boxes...)
	}
	labels := l.line(14)
	for _, b := range spaced(lane.Blocks, 1, func(b picture.Block) float64 { return l.x(b.Since) + l.x(b.Until) }) {
		if from, to := l.x(b.Since), l.x(b.Until); b.Touches(l.window) {
			l.stroke("backdrop", 4, box(from, l.Height-1, to-from, barHeight+2))
			l.stroke("blocker", 2, box(from, l.Height-1, to-from, barHeight+2))
			labels.put(inkAt(lane, (b.Since+b.Until)/2), true, centred(from, to), b.Label, b.Short)
		}
	}
	count := -1
	for _, s := range wide {
		span, style := picture.NewSpan(s.Since, s.Until), picture.StyleOf(s.State)
		texts, colour := []string{style.Label, style.Short}, inkAt(lane, span.Since+span.Length()/2)
		switch {
		case style.Fault && timed && !lane.Stale:
			texts = append([]string{style.Label + " for " + about(span.Length())}, texts...)
		case s.State == timeline.Consuming && s.Count == count:
			continue
		case s.State == timeline.Consuming:
			texts = []string{metrics.Plural(s.Count, "partition")}
		}
		from, to := l.x(span.Since)+9, l.x(span.Until)-5
		if labels.put(colour, false, starting(from, to), texts...) {
			count = s.Count
		}
	}
	l.Height += barHeight
}

// inkAt returns the colour of text on a lane at a time.
func inkAt(lane *picture.Lane, at float64) string {
	i := slices.IndexFunc(lane.Segments, func(s timeline.Segment) bool { return picture.Seconds(s.Until) > at })
	if i >= 0 && picture.StyleOf(lane.Segments[i].State).Fault {
		return "on-fault"
	}
	return "text"
}

// paint fills boxes in the colour of a state, and hatches those of a process that is down.
func (l *layout) paint(style *picture.Style, boxes ...[]XY) {
	if len(boxes) == 0 {
		return
	}
	l.fill(style.Colour, boxes...)
	if style.State != timeline.Down {
		return
	}
	var strokes [][]XY
	for _, b := range boxes {
		for x := b[0].X; x+8 <= b[1].X; x += 8 {
			strokes = append(strokes, []XY{{x, b[2].Y}, {x + 8, b[0].Y}})
		}
	}
	l.stroke("rule", 1, strokes...)
}

func (l *layout) rebalances(all []picture.Rebalance) {
	visible := slices.DeleteFunc(slices.Clone(all), func(r picture.Rebalance) bool { return !r.Touches(l.window) })
	visible = spaced(visible, 1, func(r picture.Rebalance) float64 { return l.x(r.Until) })
	labels := l.line(lineHeight + 2)
	for i, r := range visible {
		x, limit, colour := l.x(r.Since), plotRight, "muted"
		if i+1 < len(visible) {
			limit = max(x+26, l.x(visible[i+1].Since)-8)
		}
		number := "#" + strconv.Itoa(r.Number)
		texts := []string{r.Label, number}
		if r.Stuck {
			stuck := "stuck for " + about(r.StuckFor)
			colour, texts = "blocker", []string{r.Label + "; " + stuck, number + " " + stuck, number}
		}
		l.fill(colour, box(x, l.Height+2, max(2, l.x(r.Until)-x), 2))
		labels.put(colour, r.Stuck, starting(x, limit), texts...)
	}
	if len(visible) > 0 {
		l.Height += lineHeight + 6
	}
}

// timer draws a bar that narrows to nothing at the deadline. The part that did not elapse is only outlined.
func (l *layout) timer(t picture.Timer, y float64) {
	from, to, bottom := l.x(t.Since), l.x(t.Until), y+timerHeight
	level := func(at float64) float64 {
		return bottom - timerHeight*(t.Deadline-min(max(at, l.window.Since), l.window.Until))/max(0.001, t.Deadline-t.Since)
	}
	l.fill("timer-track", box(from, y, to-from, timerHeight))
	l.fill("timer", []XY{{from, bottom}, {from, level(t.Since)}, {to, level(t.Until)}, {to, bottom}})
	if !t.Expired {
		l.dash("timer", box(to, y, l.x(t.Deadline)-to, timerHeight))
	} else if t.Until <= l.window.Until {
		l.fill("timer", box(to-1, y-1, 2, timerHeight+2))
		l.dash("timer", []XY{{to, l.top}, {to, y}})
	}
}

func (l *layout) mark(kind picture.MarkKind, x, y float64) {
	switch kind {
	case picture.Evicted:
		l.fill("backdrop", polygon(x, y, 7.5, 16))
		l.fill("blocker", polygon(x, y, 6, 16))
		l.stroke("backdrop", 1.5, []XY{{x - 2.5, y - 2.5}, {x + 2.5, y + 2.5}}, []XY{{x - 2.5, y + 2.5}, {x + 2.5, y - 2.5}})
	case picture.Left:
		l.fill("muted", polygon(x, y, 4.2, 12))
		l.fill("backdrop", polygon(x, y, 2.8, 12))
	case picture.Fault:
		l.fill("backdrop", polygon(x, y, 7.5, 4))
		l.fill("text", polygon(x, y, 5.5, 4))
	}
}

// legend names the states that were drawn: the group's first, then the members'.
func (l *layout) legend() {
	for _, kind := range []string{"Group", "Members"} {
		x := plotLeft
		for rank := range picture.Styles {
			style := &picture.Styles[rank]
			if !l.states[rank] || (style.State.OfGroup() && style.State < timeline.NumStates) != (kind == "Group") {
				continue
			}
			width := 22 + l.measure(style.Label, false)
			if x == plotLeft {
				l.Height += lineHeight + 3
				l.write(kind, margin, l.Height-2, "muted", false)
			} else if x+width > plotRight {
				x, l.Height = plotLeft, l.Height+lineHeight+3
			}
			l.paint(style, box(x, l.Height-12, 17, 12))
			l.write(style.Label, x+22, l.Height-2, "muted", false)
			x += width + 14
		}
	}
	l.Height += margin
}
