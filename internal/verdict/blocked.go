package verdict

import (
	"cmp"
	"fmt"
	"slices"

	"simulate/internal/harm"
	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
)

// blocked says how a fault prolonged rebalances that did not become stuck.
func (g *group) blocked(fault *harm.Fault) string {
	long := slices.DeleteFunc(slices.Clone(fault.Prolonged), func(r metrics.Rebalance) bool { return r.For() < harm.Noticeable })
	if len(long) > 1 && slices.ContainsFunc(g.faults, func(scaling *harm.Fault) bool { return scaling.FlapsInto(fault) }) {
		return fmt.Sprintf("%d rebalances waited for affected members, and the autoscaler triggered most of them.", len(long))
	}
	// The length of a rebalance that waited longer for another fault says nothing about this one.
	own := slices.DeleteFunc(slices.Clone(long), func(r metrics.Rebalance) bool {
		return slices.ContainsFunc(g.faults, func(other *harm.Fault) bool { return other.HeldUp(&r) > fault.HeldUp(&r) })
	})
	if len(own) == 0 {
		return ""
	}
	r := slices.MaxFunc(own, func(a, b metrics.Rebalance) int { return cmp.Compare(a.For(), b.For()) })
	text := startedBy(&r) + " It waited for an affected member and took " + textfmt.Duration(r.For())
	if r.Until < fault.Worst().At { // it is not the result of the occurrence that the finding describes
		text = "Earlier, a rebalance waited for an affected member and took " + textfmt.Duration(r.For())
	}
	if len(long) > 1 { // the longest one need not belong to the occurrence that the finding describes
		which := "The longest"
		if slices.ContainsFunc(long, func(other metrics.Rebalance) bool { return other.For() > r.For() }) {
			which = "One"
		}
		text = fmt.Sprintf("%d rebalances waited for affected members. %s started at %s when %s, and took %s",
			len(long), which, at(r.At), phrase.RebalanceWords(&r), textfmt.Duration(r.For()))
	}
	if stopped := slices.DeleteFunc(slices.Clone(r.Stopped), func(s metrics.Stop) bool { return s.For < r.For()/2 }); len(stopped) > 0 {
		text += "; " + metrics.Plural(len(stopped), "consumer") + " stopped meanwhile"
	}
	return text + "."
}
