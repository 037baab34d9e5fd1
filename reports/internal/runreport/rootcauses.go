package runreport

import (
	"strconv"

	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
)

// firstRootCauses is how many root causes are listed without --verbose.
const firstRootCauses = 5

// rootCauses writes a table of the group's faults, the most harmful first.
func (x explained) rootCauses() {
	t := textfmt.Table{
		Head:  []string{"Root cause", "Rebalances\ntriggered", "Rebalances\nprolonged", "Downtime,\npartition-min"},
		Align: "l", Indent: 2,
	}
	faults := x.faults[x.group.Name]
	for i, f := range faults {
		if i == firstRootCauses && !x.All {
			t.Rows = append(t.Rows, []string{metrics.Plural(len(faults)-i, "other") + " (--verbose)"})
			break
		}
		name := phrase.BlameWords(f.Blame())
		t.Rows = append(t.Rows, []string{name, strconv.Itoa(len(f.Triggered)), strconv.Itoa(len(f.Prolonged)), textfmt.PartitionMinutes(f.Downtime)})
	}
	x.Table(t)
}
