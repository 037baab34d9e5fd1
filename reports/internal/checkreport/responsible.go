package checkreport

import (
	"fmt"
	"slices"
	"strings"

	"simulate/check"
	"simulate/explain"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/internal/runreport"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// mostSteps is how many steps of a chain a failure shows; explain has them all.
const mostSteps = 8

// told is one line about what an expectation failed by: an instant, and what happened then.
type told struct {
	when, what string
}

// String writes the line where columns make no sense.
func (t told) String() string {
	if t.when == "" {
		return t.what
	}
	return t.when + ": " + t.what
}

// known says what the reader knows already: the rebalance, and with it how a member was removed and how a stuck stay went.
type known struct {
	chain, steps, stay bool
}

// expectationBecause says what an expectation failed by.
func expectationBecause(f *check.CheckedFile, e *runner.Expectation, above known) []told {
	switch {
	case e.Responsible != nil:
		return responsibleLines(e.Responsible, waitedFor(f, e), above)
	case e.Pass || e.Problem != "" || e.Got != "0":
		return nil
	}
	return []told{{"", "no matching event occurred"}}
}

// becauseInFull is expectationBecause for a format in which each failure stands alone. It adds what nobody measured.
func becauseInFull(f *check.CheckedFile, e *runner.Expectation) []told {
	list := expectationBecause(f, e, known{})
	if !e.Pass && f.Report.Input != nil {
		for i, d := range f.Report.Input.Drifts {
			list = slices.Insert(list, i, told{"changed", phrase.DriftWords(d)})
		}
		for _, sentence := range phrase.Unverified(f.Report.Input) {
			list = append(list, told{"", sentence})
		}
	}
	return list
}

// fileDrifts returns the linked values that have changed since the expectations were set.
func fileDrifts(f *check.CheckedFile) []scenario.Drift {
	if f.Report.Input == nil {
		return nil
	}
	return f.Report.Input.Drifts
}

// waitedFor names the faults that blocked the responsible rebalance or, without one, that were in progress. A report has only
// those of its own seed.
func waitedFor(f *check.CheckedFile, e *runner.Expectation) []told {
	r := e.Responsible
	switch m := &r.Moment; {
	case e.FailedIn > 0 && e.Seed != f.Report.Scenario.Seed:
	case r.Cause.Chain != nil:
		if blockers := f.Report.Faults.Blockers(m.Group, &r.Cause.Chain.Rebalance); blockers != nil {
			return []told{{"waited for", phrase.BlameWords(blockers...)}}
		}
	case r.Cause.Earlier != nil:
		if faults := f.Report.Faults.During(m.Group, m.At, m.Until); faults != nil {
			return []told{{"during", phrase.BlameWords(faults...)}}
		}
	}
	return nil
}

// responsibleLines says which moment was responsible, how it came about, and which settings had a part in it.
func responsibleLines(r *runner.Responsible, blockers []told, above known) []told {
	list := responsibleMoment(r)
	if above.chain && above.stay {
		list = list[:1]
	}
	if !above.chain || !above.steps {
		list = append(list, stepLines(r.Cause.Steps)...)
	}
	switch c := r.Cause.Chain; {
	case c == nil:
	case above.chain:
		list = append(list, told{"", fmt.Sprintf("see rebalance %d above", c.Number)})
	default:
		if r.Moment.Kind != metrics.RebalanceBegan {
			list = append(list, told{"", runreport.ChainTitle(c) + endedSo(&c.Rebalance)})
		}
		list = slices.Concat(list, chainLines(c), blockers)
	}
	if c := r.Cause.Earlier; c != nil {
		text := "no rebalance was in progress; the last one ended " + textfmt.Duration(r.Moment.At.Sub(c.Rebalance.Until)) + " earlier"
		if blockers == nil {
			text += ". Check the load, slow batches, pauses and faults"
		}
		list = append(append(list, told{"", text}), blockers...)
	}
	if words := settingsWords(r.Cause.Settings); words != "" {
		list = append(list, told{"settings", words})
	}
	for _, s := range r.Linked {
		list = append(list, told{"", s.Origin.String() + ": sets " + s.Name})
	}
	return list
}

// responsibleMoment says what happened, a stuck stay with its whole story.
func responsibleMoment(r *runner.Responsible) []told {
	m := &r.Moment
	which := ""
	switch {
	case m.Outside:
		which = "no matching event in this period; nearest: "
	case m.Low && m.Nth > 0:
		which = "last match: "
	}
	if m.Stuck == nil {
		return []told{{"", which + responsibleMomentWords(r)}}
	}
	var list []told
	for _, line := range phrase.StuckLines(m.Group, m.Stuck) {
		list = append(list, told{"", which + line})
		which = ""
	}
	return list
}

// responsibleMomentWords says what happened in a moment, as a sentence without a full stop.
func responsibleMomentWords(r *runner.Responsible) string {
	m := &r.Moment
	name := phrase.NameOf(m.Who, m.Member)
	span := " from " + phrase.Instant(m.At) + " to " + phrase.Instant(m.Until) + " (" + metrics.Brief(m.For()) + ")"
	switch m.Kind {
	case metrics.RebalanceBegan:
		return responsibleRebalance(r)
	case metrics.StateEntered:
		return textfmt.Short(m.Group) + " became " + m.State.String() + " in " + phrase.Version(r.Cause.Chain != nil && r.Cause.Chain.Rebalance.ConsumerGroup, m.Generation) + " at " + phrase.Instant(m.At)
	case metrics.Stay:
		return textfmt.Short(m.Group) + stayedWords(m) + span + lastJoinWords(m)
	case metrics.MemberCame:
		return name + " was added to the group at " + phrase.Instant(m.At)
	case metrics.MemberWent:
		return name + " was removed from the group at " + phrase.Instant(m.At) + " (" + m.Reason.String() + ")"
	case metrics.LeaderChosen:
		if m.Member == "" {
			return "the group had no leader from " + phrase.Instant(m.At) + " on"
		}
		return name + " led from " + phrase.Instant(m.At) + " on"
	case metrics.MemberEvicted:
		return name + " was evicted at " + phrase.Instant(m.At) + " (" + phrase.EvictionWords(m.Eviction) + ")"
	case metrics.IDUnused:
		return "the member ID given to " + name + " was not used by " + phrase.Instant(m.At)
	case metrics.MemberLeft:
		if m.Leave.PollTimeout {
			return name + " left at " + phrase.Instant(m.At) + ": its max.poll.interval.ms expired"
		}
		return name + " left at " + phrase.Instant(m.At)
	case metrics.EpochBumped:
		return fmt.Sprintf("the group epoch rose to %d at %s", m.Generation, phrase.Instant(m.At))
	case metrics.PartitionMoved:
		return "a partition moved to " + name + " at " + phrase.Instant(m.At)
	case metrics.ProbeRestarted:
		return "a probe restarted " + name + " at " + phrase.Instant(m.At)
	case metrics.PollOverran:
		return name + " had exceeded max.poll.interval.ms when it polled again at " + phrase.Instant(m.At)
	case metrics.RequestFenced:
		return "a request of " + name + " was fenced at " + phrase.Instant(m.At) + ": another member held its group.instance.id"
	case metrics.DeathUnnoticed:
		return name + " was dead but still a member" + span
	case metrics.PollFailed:
		return name + " failed with " + phrase.FailureName(m.Failure) + " at " + phrase.Instant(m.At)
	case metrics.NobodyHeld:
		return "the group did not consume up to " + metrics.Plural(m.Partitions, "partition") + span
	case metrics.NobodyRan:
		return "no consumer was working" + span
	case metrics.LagGrew:
		return lagWords(m)
	case metrics.Redelivered:
		return name + " got " + metrics.Plural(int(m.Records), "redelivered record") + " at " + phrase.Instant(m.At)
	}
	return phrase.AnomalyWords(m.Anomaly)
}

// lagWords says since when the lag was too great, and how great it was in the end.
func lagWords(m *metrics.Moment) string {
	text := "the lag was " + metrics.Plural(int(m.Records), "record") + " at " + phrase.Instant(m.Until)
	if m.At < m.Until {
		text += "; it exceeded the limit first at " + phrase.Instant(m.At)
	}
	return text
}

// responsibleRebalance names the rebalance by its number in the whole run, and says which one it is of those that count.
func responsibleRebalance(r *runner.Responsible) string {
	m := &r.Moment
	title := "a rebalance at " + phrase.Instant(m.At) + ": " + phrase.RebalanceWords(m.Rebalance)
	if c := r.Cause.Chain; c != nil {
		title = runreport.ChainTitle(c)
		if !m.Low && m.Nth > 0 && m.Nth != c.Number {
			title += " (the " + runreport.Ordinal(m.Nth) + " match)"
		}
	}
	return title + endedSo(m.Rebalance)
}

func endedSo(r *metrics.Rebalance) string {
	if words := phrase.EndingWords(r); words != "" {
		return "; " + words
	}
	return ""
}

func stayedWords(m *metrics.Moment) string {
	switch m.State {
	case wire.NoGroup:
		return " did not exist"
	case wire.Dead:
		return " had no coordinator"
	}
	return " was in " + m.State.String()
}

func lastJoinWords(m *metrics.Moment) string {
	if m.Who == "" {
		return ""
	}
	return "; the last to join was " + textfmt.Short(m.Who)
}

// chainLines tells how a rebalance came about.
func chainLines(c *explain.Chain) []told {
	var list []told
	if c.Parent > 0 {
		list = append(list, told{"from", fmt.Sprintf("rebalance %d, root cause: %s", c.Parent, runreport.RootWords(c))})
	}
	steps := c.Since()
	return append(list, stepLines(steps[:len(steps)-1])...)
}

func stepLines(steps []*explain.Step) []told {
	var list []told
	for _, s := range steps {
		if words := runreport.StepWords(s); words != "" {
			list = append(list, told{phrase.Instant(s.At), words})
		}
	}
	if n := len(list); n > mostSteps {
		list = append(list[:1], append([]told{{"...", metrics.Plural(n-mostSteps+1, "step") + " omitted"}}, list[n-mostSteps+2:]...)...)
	}
	return list
}

// settingsWords lists settings: "session.timeout.ms (6s) of orders-2, group.max.size".
func settingsWords(list []explain.Setting) string {
	var words []string
	for _, s := range list {
		text := s.Name
		if s.Value != "" {
			text += " (" + textfmt.Clean(s.Value) + ")"
		}
		if s.Who != "" {
			text += " of " + textfmt.Short(s.Who)
		}
		words = append(words, text)
	}
	return strings.Join(words, ", ")
}

// fileUpdateWords says how a snapshot is brought up to date; "" of an expectation that is none, or that is no file's.
func fileUpdateWords(f *check.CheckedFile, e *runner.Expectation) string {
	if !e.Snapshot || e.Problem != "" || !f.IsPath {
		return ""
	}
	return "to accept the new value of this snapshot, run simulate check --update"
}

// raceWords says that another order of equal instants decides the expectation otherwise.
func raceWords(r *runner.Race) string {
	return fmt.Sprintf("%s: depends on the order of simultaneous events: %s, but with --shuffle-ties %d %s",
		textfmt.Clean(r.That), textfmt.Clean(r.Unshuffled), r.ShuffleSeed, textfmt.Clean(r.Got))
}
