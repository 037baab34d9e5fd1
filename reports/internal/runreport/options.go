package runreport

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
)

// options is the table of simulated changes that follows the cause, in text and HTML.
type options struct {
	Table   textfmt.Table // no rows if nothing was simulated
	Harmful []bool        // one for each row
	Best    int           // the row to try; 0 is the current settings, and stands for none
	Notes   []string
	Try     string   // "Try A: "; empty if no option helps
	Command []string // the parts of the command, quoted for a shell

	hidden    int            // the rows left out so far
	inNext    bool           // the next command has the changes to try
	explained []answer.FixID // the options whose notes are shown
}

// optionsOf lays out the options of a group. Those that remove a fault stand apart, because they are nothing to set.
func optionsOf(a *runner.GroupAdvice, g *answer.Group, d detail, inNext bool) (o options) {
	o.inNext = inNext
	if a == nil {
		return o
	}
	var useless, minor, removals []string
	room, notable := d.options, ""
	if g.Next >= 0 {
		room = max(0, room-1)
	}
	for i, option := range a.Options {
		leads := g.Next < 0 && len(o.Table.Rows) == 0 // the first row has to say why it is not advised
		inDoubt := option.Effect == answer.Undecided || option.Effect == answer.NoMargin
		needsNote := g.Options[i].OtherFault || inDoubt && !leads && !g.Options[i].Tempting
		switch name := textfmt.Clean(option.Name); {
		case option.Removal && !option.Effect.Gains():
		case option.Removal:
			removals = append(removals, fmt.Sprintf("%s: %s partition-minutes, %s.", textfmt.Capital(name),
				textfmt.PartitionMinutes(option.Downtime), metrics.Plural(option.HealthyEvictions, "healthy eviction")))
		case option.Effect == answer.NoGain && len(option.Notes) == 0:
			useless = append(useless, name)
		case option.Effect == answer.NoGain && !g.Options[i].HiddenHarm:
			minor = append(minor, name)
		case i == g.Next, g.Options[i].Rival && !d.onlyCause:
			o.add(a, g, i, true)
		case room == 0, !d.notes && needsNote: // without its note, the row would mislead
			if o.hidden++; g.Options[i].Rival || g.Options[i].Tempting && option.Effect.Gains() && notable == "" {
				result := "downtime " + textfmt.PartitionMinutes(option.Downtime)
				if g.Options[i].Rival && option.ID != answer.Cooperative {
					result += ", for the " + g.NameOf(option.Faults[0])
				} else if option.Effect != answer.Helps {
					result += ", " + option.Effect.Label()
				}
				notable = ", such as " + name + " (" + result + ")"
			}
		default:
			room--
			o.add(a, g, i, d.notes || g.Options[i].HiddenHarm || option.Effect.Gains() && (leads || g.Options[i].Tempting))
		}
	}
	if len(useless) > 0 && (d.notes || len(o.Table.Rows) == 0) {
		o.Notes = append(o.Notes, "No gain: "+textfmt.ListedTo(len(useless), useless)+".")
	}
	if len(minor) > 0 && (d.notes || len(o.Table.Rows) == 0) {
		o.Notes = append(o.Notes, "Too little gain for its rollout: "+textfmt.ListedTo(len(minor), minor)+".")
	}
	if d.notes {
		o.Notes = append(o.Notes, removals...)
	}
	if o.hidden > 0 {
		noun := "more option"
		if len(o.Table.Rows) == 0 {
			noun = "tested option"
		}
		o.Notes = append(o.Notes, "--verbose shows "+metrics.Plural(o.hidden, noun)+notable+".")
	}
	if a.Untried > 0 {
		o.Notes = append(o.Notes, "Skipped "+metrics.Plural(a.Untried, "option")+" to save time.")
	}
	return o
}

// add adds a row with its notes, and before the first one the head and the current figures.
func (o *options) add(a *runner.GroupAdvice, g *answer.Group, index int, noted bool) {
	option, try := &a.Options[index], index == g.Try
	row := func(name string, i runner.Impact, effect answer.Effect) {
		o.Harmful = append(o.Harmful, effect == answer.Harmful)
		o.Table.Rows = append(o.Table.Rows, []string{
			name, textfmt.PartitionMinutes(i.Downtime), strconv.Itoa(i.HealthyEvictions), strconv.Itoa(i.Rebalances), effect.Label(),
		})
	}
	if len(o.Table.Rows) == 0 {
		o.Table = textfmt.Table{Head: []string{"Option", "Downtime,\npartition-min", "Healthy\nevictions", "Rebalances", "Effect"}, Align: "lrrrl"}
		if row("current", a.Current, ""); a.Startup {
			o.Notes = append(o.Notes, "Downtime includes the startup.")
		}
	}
	// Hidden rows count, so that a letter means the same option in every format.
	letter, notes := string(rune('A'+len(o.Table.Rows)-1+o.hidden)), option.Notes
	row(letter+") "+textfmt.Clean(option.Name), option.Impact, option.Effect)
	if g.Options[index].OtherFault && option.Effect.Gains() {
		notes = append([]string{g.Purpose(option.ID, option.Faults[0])}, notes...)
	}
	label := letter + ") "
	if try {
		o.Best = len(o.Table.Rows) - 1
	}
	switch {
	case try && o.inNext && len(notes)+len(option.Rollout) == 0:
		label, notes = "Try "+letter+": ", []string{option.Name + "."}
	case try && o.inNext:
		label, notes = "Try "+letter+". ", slices.Concat(option.Rollout, notes)
	case try:
		o.Try, notes = "Try "+letter+": ", slices.Concat(option.Rollout, notes)
		for _, change := range option.Changes {
			o.Command = append(o.Command, "--set", textfmt.ShellWord(textfmt.Clean(change)))
		}
	}
	if len(notes) > 0 && noted {
		o.explained = append(o.explained, option.ID)
		o.Notes = append(o.Notes, label+textfmt.Clean(strings.Join(notes, " ")))
	} else if needs := g.Options[index].Needs; needs != nil {
		o.Notes = append(o.Notes, label+textfmt.Clean(strings.Join(needs, " ")))
	}
}
