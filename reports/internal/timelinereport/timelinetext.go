package timelinereport

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/phrase"
	"simulate/internal/picture"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/timeline"
)

// Columns of a change of the group's state: when, and the state with its generation.
const (
	timeColumn  = 14
	stateColumn = 16
)

var stateWords = [timeline.NumStates]string{
	timeline.PreparingRebalance: "Preparing", timeline.CompletingRebalance: "Completing", timeline.NoCoordinator: "no broker",
	timeline.Empty: "Empty", timeline.Stable: "Stable", timeline.NoGroup: "-", timeline.Reconciling: "Reconciling",
}

// TimelineText writes for each group the eventful part as bars, and then each change of its state with what its members do.
func TimelineText(w io.Writer, r runner.Report, a answer.Run) error {
	p := &textfmt.Page{}
	if phrase.WriteHeadlines(p, a.Alerts...); len(a.Groups) > 0 {
		phrase.WriteHeadlines(p, a.Groups[0].Findings[0])
	}
	p.Blank()
	p.Para("", "  ", fmt.Sprintf("Timeline of %s, seed %d, %s%s", textfmt.Short(r.Scenario.Name), r.Scenario.Seed, phrase.Instant(r.At), phrase.CutShort(&r)))
	if r.Scenario.SkipQuiet {
		p.Para("", "", phrase.Skipped(&r.Summary, r.NotSkipped))
	}
	pictures := runner.Pictures(&r)
	for i := range r.Timeline.Groups {
		g := &r.Timeline.Groups[i]
		p.Blank()
		p.Para("Group ", "  ", textfmt.Short(g.Name))
		if j := slices.IndexFunc(pictures, func(p picture.Picture) bool { return p.Group == textfmt.Clean(g.Name) }); j >= 0 {
			writeBars(p, &pictures[j])
			p.Blank()
		}
		p.Line(cell("At", timeColumn) + cell("State", stateColumn) + "Members")
		writeChanges(p, g)
	}
	_, err := p.WriteTo(w)
	return err
}

// cell pads what is in a column.
func cell(text string, columns int) string { return fmt.Sprintf("%-*s", columns, text) }

func stateCell(s timeline.Segment) string {
	text := stateWords[s.State]
	if s.State != timeline.NoGroup && s.Count > 0 {
		text += " " + strconv.Itoa(s.Count)
	}
	return cell(text, stateColumn)
}

// writeChanges writes a line for each change of the group's state.
func writeChanges(p *textfmt.Page, g *timeline.Group) {
	for _, state := range g.States {
		var count [timeline.NumStates]int
		for _, m := range g.Members {
			count[segmentAt(m.Segments, state.Since).State]++
		}
		var words []string
		for s, n := range count {
			if n > 0 {
				words = append(words, fmt.Sprintf("%d %v", n, timeline.State(s).Label()))
			}
		}
		first := cell(phrase.Instant(state.Since), timeColumn) + stateCell(state)
		p.Para(first, textfmt.Indent(timeColumn+stateColumn), strings.Join(words, ", "))
	}
}

// segmentAt returns what a lane is in at an instant.
func segmentAt(lane []timeline.Segment, at clock.Time) timeline.Segment {
	i, found := slices.BinarySearchFunc(lane, at, func(s timeline.Segment, at clock.Time) int { return cmp.Compare(s.Since, at) })
	if !found {
		i--
	}
	return lane[max(0, i)]
}
