package runreport

import (
	"strconv"

	"simulate/internal/runner"
	"simulate/reports/internal/textfmt"
	"simulate/sim/metrics"
)

// options is the table of simulated changes that follows the cause, in text and HTML.
type options struct {
	Table   textfmt.Table // no rows if nothing was simulated
	Harmful []bool        // one for each row
	Notes   []string
	Try     string   // "Try A: "; empty if no option helps
	Command []string // the parts of the command, quoted for a shell
}

// optionsOf returns the options for a group.
func optionsOf(r *runner.Report, group string) options {
	var o options
	a := r.Advice.Stay(group, 0)
	if a == nil || len(a.Trials) == 0 {
		return o
	}
	o.Table = textfmt.Table{Head: []string{"Option", "Wait", "Unassigned\npartition-min", "Rebalances"}, Align: "l"}
	now := a.Trials[0].Now
	add := func(name string, m runner.Measured) {
		harmful := clearlyLonger(m.Unassigned, now.Unassigned)
		if harmful {
			name += " (harmful)"
		}
		o.Harmful = append(o.Harmful, harmful)
		o.Table.Rows = append(o.Table.Rows, []string{name, textfmt.Duration(m.Stay), textfmt.PartitionMinutes(m.Unassigned), strconv.Itoa(m.Rebalances)})
	}
	add("current", now)
	best := now.Unassigned
	for _, t := range a.Trials {
		if !t.Holds {
			continue
		}
		add(textfmt.Clean(t.What), t.Then)
		if clearlyLonger(best, t.Then.Unassigned) {
			best, o.Try, o.Command = t.Then.Unassigned, "Try: ", []string{"--set", textfmt.ShellWord(textfmt.Clean(t.Change))}
		}
	}
	if len(o.Table.Rows) == 1 {
		return options{Notes: []string{"Simulated " + metrics.Plural(len(a.Trials), "change") + "; none helped."}}
	}
	return o
}
