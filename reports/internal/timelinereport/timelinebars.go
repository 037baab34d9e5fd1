package timelinereport

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"simulate/internal/picture"
	"simulate/internal/stable"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/timeline"
)

// Columns of a lane's name and of its bar.
const (
	barColumns  = 60
	nameColumns = textfmt.Width - barColumns
)

// Of more lanes, those with the most trouble get a bar. Of more notes in a lane, the first are written.
const (
	maxBars  = 20
	maxNotes = 4
)

var symbols = map[timeline.State]byte{
	timeline.Empty: '_', timeline.Stable: '-', timeline.PreparingRebalance: 'P', timeline.CompletingRebalance: 'C',
	timeline.Reconciling: 'R', timeline.NoCoordinator: '!',
	timeline.Down: '/', timeline.Idle: '.', timeline.Consuming: '=', timeline.Processing: '+', timeline.Joining: 'j', timeline.Parked: 'w',
	timeline.InCallback: 'K', timeline.Unreachable: 'U', timeline.Stalled: 'S', timeline.Paused: 'Z', picture.SlowBatch: 'B', picture.Stale: 'X',
}

// bars is the eventful part of a picture as text.
type bars struct {
	*textfmt.Page
	window picture.Span
	used   map[timeline.State]bool
}

func writeBars(p *textfmt.Page, drawn *picture.Picture) {
	b := bars{p, picture.Span{Since: drawn.Focus[0], Until: drawn.Focus[1]}, map[timeline.State]bool{}}
	from, to := rounded(b.window.Since), rounded(b.window.Until)
	p.Line(textfmt.Indent(nameColumns) + cell(from, barColumns-len(to)) + to)
	b.write("Group state", &drawn.State)
	shown, omitted := drawn.Troubled(b.window, maxBars)
	for _, lane := range shown {
		b.write(lane.Title(), lane)
	}
	if omitted > 0 {
		p.Line(metrics.Plural(omitted, "more member") + " not drawn")
	}
	p.Blank()
	line := "Key:"
	for _, style := range picture.Styles {
		if entry := "  " + string(symbols[style.State]) + " " + style.Label; b.used[style.State] {
			if len(line+entry) > textfmt.Width {
				p.Line(line)
				line = "    "
			}
			line += entry
		}
	}
	p.Line(line)
}

func rounded(seconds float64) string {
	return metrics.Brief(picture.Time(seconds).SinceStart().Round(time.Second))
}

// write draws a lane. A character shows the state that lasts longest in its time, but a short fault or rebalance counts tenfold.
func (b *bars) write(name string, lane *picture.Lane) {
	bar, step := []byte(textfmt.Indent(barColumns)), b.window.Length()/barColumns
	for i := range bar {
		column := picture.Span{Since: b.window.Since + float64(i)*step, Until: b.window.Since + float64(i+1)*step}
		var best timeline.State
		var score float64
		first := sort.Search(len(lane.Segments), func(i int) bool { return picture.Seconds(lane.Segments[i].Until) > column.Since })
		for _, s := range lane.Segments[first:] {
			span := picture.NewSpan(s.Since, s.Until)
			if span.Since >= column.Until {
				break
			}
			share := span.Overlap(column) / step
			if !picture.StyleOf(s.State).Routine && span.Length() < step {
				share *= 10
			}
			if share > score {
				best, score = s.State, share
			}
		}
		if symbol, drawn := symbols[best]; drawn && score > 0 {
			bar[i], b.used[best] = symbol, true
		}
	}
	for textfmt.Columns(name) >= nameColumns {
		name = "…" + string([]rune(name)[2:]) // the end tells members apart
	}
	b.Line(strings.TrimRight(name+textfmt.Indent(nameColumns-textfmt.Columns(name))+string(bar), " "))
	b.writeNotes(lane)
}

func (b *bars) writeNotes(lane *picture.Lane) {
	notes := slices.Clone(lane.Marks)
	for _, block := range lane.Blocks {
		notes = append(notes, picture.Mark{At: block.Since, Label: block.Label + " for " + rounded(block.Length())})
	}
	for _, t := range lane.Timers {
		notes = append(notes, picture.Mark{At: t.Until - 0.001, Label: t.Label}) // before the eviction that it causes
	}
	notes = slices.DeleteFunc(notes, func(m picture.Mark) bool { return m.At < b.window.Since || m.At > b.window.Until })
	stable.Sort(notes, func(x, y picture.Mark) int { return cmp.Compare(x.At, y.At) })
	indent := textfmt.Indent(nameColumns)
	for _, note := range notes[:min(maxNotes, len(notes))] {
		b.Para(indent, indent+"  ", rounded(note.At)+": "+note.Label)
	}
	if more := len(notes) - maxNotes; more > 0 {
		b.Line(indent + "and " + metrics.Plural(more, "more event"))
	}
}
