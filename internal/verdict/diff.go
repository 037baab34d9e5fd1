package verdict

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/diff"
	"simulate/internal/answer"
	"simulate/internal/impact"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
)

// totals are the key figures of a run, over all its groups.
type totals struct {
	downtime, longest                    time.Duration
	rebalances, stuck, evicted, failures int
	errors, members                      int
	lag                                  int64
	unformed                             bool // some group has no downtime to measure

	initial time.Duration // the part of downtime that belongs to the first rebalance
	native  int           // groups that start under the consumer protocol
}

func totalsOf(s *metrics.Summary) totals {
	var t totals
	for i := range s.Groups {
		g := &s.Groups[i]
		t.downtime += g.Downtime
		t.initial += impact.StartupDowntime(g)
		if len(g.Rebalances) > 0 && g.Rebalances[0].ConsumerGroup {
			t.native++
		}
		t.rebalances += len(g.Rebalances)
		t.stuck += len(g.Stuck)
		t.evicted += g.HealthyEvictions()
		t.failures += len(g.FatalErrors())
		t.errors += len(g.Survived())
		t.members += g.Members
		t.unformed = t.unformed || !g.Assigned
		for n := range g.Rebalances {
			t.longest = max(t.longest, g.Rebalances[n].For())
		}
		if g.Records != nil {
			t.lag += g.Records.Lag
		}
	}
	return t
}

// trend compares B's downtime with A's.
func trend(a, b time.Duration) string {
	return [...]string{"less", "about the same", "more"}[1+impact.Trend([]impact.Impact{{Downtime: a}}, []impact.Impact{{Downtime: b}}, impact.Downtime(0))]
}

// diffHeadline compares the downtime of two runs, and names the harm that moves the other way. Fatal errors
// come first: the remaining members take over, so a lost consumer adds little downtime.
func diffHeadline(r *diff.Result, a, b totals) string {
	switch {
	case r.A.Summary.To != r.B.Summary.To:
		return "the runs differ in length, so their totals are not comparable"
	case a.unformed || b.unformed:
		return "a group never formed, so downtime is not comparable"
	case a.failures != b.failures:
		return fmt.Sprintf("B has %s; A has %d", metrics.Plural(b.failures, "fatal consumer error"), a.failures)
	}
	text := "B has about the same downtime as A"
	overall, later := trend(a.downtime, b.downtime), trend(a.downtime-a.initial, b.downtime-b.initial)
	// The protocols start differently: busy classic members count the wait for their first assignment, for example.
	startupDecides := a.native != b.native && overall != later
	switch change := b.downtime - a.downtime; {
	case startupDecides:
		text = "B has " + overall + " downtime in total (" + later + " after the first rebalance)"
	case overall == "about the same":
	case change < 0:
		text = fmt.Sprintf("B has %d%% less downtime than A", int(-100*change.Seconds()/a.downtime.Seconds()))
	default:
		return "B has " + textfmt.PartitionMinutes(change) + " partition-minutes more downtime than A"
	}
	switch {
	case b.evicted > a.evicted:
		text += ", but evicts more healthy consumers"
	case b.stuck > a.stuck:
		text += ", but is stuck more often"
	case b.lag > 2*a.lag:
		text += ", but more lag at the end"
	}
	return text
}

// Diff compares two runs.
func Diff(r *diff.Result) (c answer.Comparison) {
	a, b := totalsOf(&r.A.Summary), totalsOf(&r.B.Summary)
	if c.Headline = diffHeadline(r, a, b); r.A.Name == r.B.Name && len(r.B.Changes) > len(r.A.Changes) {
		var settings []string
		for _, change := range r.B.Changes[len(r.A.Changes):] {
			if _, setting, found := strings.Cut(change, ".config."); found {
				change = setting
			}
			if change = textfmt.Clean(change); !slices.Contains(settings, change) {
				settings = append(settings, change)
			}
		}
		c.Headline = "with " + textfmt.Listed(settings) + ", " + c.Headline
	}
	row := func(name string, value func(totals) string) {
		if inA, inB := value(a), value(b); inA != "0" || inB != "0" {
			c.Figures = append(c.Figures, []string{name, inA, inB})
		}
	}
	if !a.unformed && !b.unformed {
		row("Downtime (partition-minutes)", func(t totals) string { return textfmt.PartitionMinutes(t.downtime) })
	}
	row("Healthy evictions", func(t totals) string { return strconv.Itoa(t.evicted) })
	row("Rebalances", func(t totals) string { return strconv.Itoa(t.rebalances) })
	row("Longest rebalance", func(t totals) string { return textfmt.Duration(t.longest) })
	row("Times stuck", func(t totals) string { return strconv.Itoa(t.stuck) })
	row("Fatal consumer errors", func(t totals) string { return strconv.Itoa(t.failures) })
	row("Other consumer errors", func(t totals) string { return strconv.Itoa(t.errors) })
	if a.members != b.members {
		row("Members at the end", func(t totals) string { return strconv.Itoa(t.members) })
	}
	row("Lag at the end (records)", func(t totals) string { return textfmt.Count(t.lag) })
	return c
}

// changed states what a change of settings did to an incident.
func changed(before, after *metrics.Summary) answer.Finding {
	a, b := totalsOf(before), totalsOf(after)
	f := answer.Finding{Level: answer.Warn, Title: "CHANGED", Summary: fmt.Sprintf(
		"downtime from %s to %s partition-minutes, healthy evictions from %d to %d, rebalances from %d to %d",
		textfmt.PartitionMinutes(a.downtime), textfmt.PartitionMinutes(b.downtime), a.evicted, b.evicted, a.rebalances, b.rebalances)}
	if a.unformed || b.unformed {
		f.Summary = "a group never formed before or after the change, so downtime is not comparable"
	} else if trend(a.downtime, b.downtime) != "more" && b.evicted <= a.evicted && b.failures <= a.failures {
		f.Level = answer.Good
	}
	if a.failures != b.failures {
		f.Summary += fmt.Sprintf(", fatal consumer errors from %d to %d", a.failures, b.failures)
	}
	return f
}
