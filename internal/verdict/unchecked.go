package verdict

import (
	"fmt"
	"slices"

	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// Unchecked names the poll timeouts of a run that an expectation about evictions seems to rule out, but does not count.
func Unchecked(s *scenario.Scenario, run *metrics.Summary) (notes []string) {
	for i := 0; s != nil && i < len(run.Groups); i++ {
		g := &run.Groups[i]
		expects := func(names ...string) bool {
			return slices.ContainsFunc(s.Expectations, func(e scenario.Expectation) bool {
				return e.Query.Subject == g.Name && slices.Contains(names, e.Query.Name)
			})
		}
		note := func(n int, metric string) {
			if n > 0 && !expects(metric) {
				notes = append(notes, fmt.Sprintf("Members exceeded max.poll.interval.ms %s, which no expectation counts. Add one for %s(%s).",
					metrics.Times(n), metric, textfmt.Short(g.Name)))
			}
		}
		if expects("evictions", "false_evictions") && !expects("leaves") {
			note(min(g.LeftByPollTimeout(), g.HealthyEvictions()), "healthy_evictions")
		}
		if expects("evictions", "false_evictions", "healthy_evictions") {
			note(len(g.Overruns), "poll_overruns")
		}
	}
	return notes
}
