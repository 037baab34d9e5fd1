package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/diff"
	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/impact"
	"simulate/internal/phrase"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// totals are the key figures of a run, over all its groups.
type totals struct {
	impact.Impact
	run     *metrics.Summary
	input   *scenario.Scenario // nil for a trace
	rival   *scenario.Scenario // the input of the other run
	startup bool               // the downtime includes the startup

	longest                     time.Duration
	errors, members, partitions int
	overruns, probed            int
	stale                       int   // evictions of members whose process had gone
	lag, commitLag              int64 // the latter is what the timing of commits alone explains
	peakLag                     int64
	fellBehind                  bool // some group was over a minute behind
	unformed                    bool // some group has no downtime to measure

	initial time.Duration // the part of downtime that belongs to the first rebalance
	native  int           // groups that start under the consumer protocol
}

// totalsOf sums up two runs. As in the options of a run, a stuck startup counts as downtime.
func totalsOf(a, b *metrics.Summary, inputA, inputB *scenario.Scenario) (inA, inB *totals) {
	startup := slices.ContainsFunc(slices.Concat(a.Groups, b.Groups), func(g metrics.Group) bool { return harm.StuckAtStartup(&g) })
	return sum(a, inputA, inputB, startup), sum(b, inputB, inputA, startup)
}

// of returns the impact on a group. A skipped backlog counts only as far as the other run does not skip it too.
func (t *totals) of(group string, startup bool) impact.Impact {
	var more int64
	if t.input != nil && t.rival != nil {
		_, own := remedy.Traffic(t.input, group)
		_, other := remedy.Traffic(t.rival, group)
		more = max(0, own-other)
	}
	return impact.Of(t.input, t.run, group, startup).WithBacklog(more)
}

func sum(run *metrics.Summary, input, rival *scenario.Scenario, startup bool) *totals {
	t := &totals{run: run, input: input, rival: rival, startup: startup}
	for i := range run.Groups {
		g := &run.Groups[i]
		of := t.of(g.Name, startup)
		t.Downtime += of.Downtime
		t.Rebalances += of.Rebalances
		t.Stuck += of.Stuck
		t.HealthyEvictions += of.HealthyEvictions
		t.Failures += of.Failures
		t.Skipped += of.Skipped
		t.Unread += of.Unread
		t.Redelivered += of.Redelivered
		t.initial += impact.StartupDowntime(g)
		if len(g.Rebalances) > 0 && g.Rebalances[0].ConsumerGroup {
			t.native++
		}
		t.errors += len(g.Survived())
		t.overruns += len(g.Overruns)
		t.probed += g.ProbeRestarts
		t.members += g.Members
		t.stale += len(slices.DeleteFunc(harm.Timeouts(g), func(e metrics.Eviction) bool { return e.Alive || e.Healthy }))
		t.partitions += g.Partitions
		t.unformed = t.unformed || !g.Assigned
		for n := range g.Rebalances {
			t.longest = max(t.longest, g.Rebalances[n].For())
		}
		if g.Records != nil {
			t.lag += g.Records.Lag
			t.commitLag += int64(g.Partitions) + int64(2*commitSeconds*g.Records.Trend.Arrival)
			t.peakLag += g.Records.MaxLag
			perMinute := g.Records.Trend.Arrival * time.Minute.Seconds()
			t.fellBehind = t.fellBehind || perMinute > 0 && float64(g.Records.MaxLag) > perMinute
		}
	}
	return t
}

// Two objections that the headline treats apart.
const (
	moreDowntime = "has more downtime"
	tooSlow      = "does not keep up with the load"
)

func endsWith(lag, otherLag int64) string {
	return "ends " + records(lag) + " behind instead of " + textfmt.Count(otherLag)
}

// objection says what the judge holds against one run in comparison with another, or returns "". It is never "" if the
// judge calls the change harmful for a group.
func (t *totals) objection(other *totals) string {
	for i := range t.run.Groups {
		g, was := &t.run.Groups[i], other.run.Group(t.run.Groups[i].Name)
		if was == nil {
			if t.of(g.Name, t.startup).HealthyEvictions > 0 && t.HealthyEvictions > other.HealthyEvictions {
				return "evicts healthy consumers in group " + textfmt.Short(g.Name)
			}
			continue
		}
		before, after := []impact.Impact{other.of(g.Name, t.startup)}, []impact.Impact{t.of(g.Name, t.startup)}
		rises := func(m impact.Measure) bool { return impact.Trend(before, after, m) > 0 }
		var text string
		switch {
		case rises(impact.Stalls):
			text = "does not recover by the end"
		case rises(impact.Loss) && after[0].Skipped == 0:
			text = "never reads the new partitions"
		case impact.LossTrend(impact.Between(before, after)) > 0 && after[0].Skipped > 0:
			text = "skips " + records(after[0].Skipped)
		case rises(impact.HealthyEvictions):
			text = "evicts more healthy consumers"
		case impact.Judge(before, after, was.Partitions) != answer.Harmful:
			continue
		case rises(impact.Failures):
			text = "has more fatal consumer errors"
		case rises(impact.Overruns):
			text = "exceeds max.poll.interval.ms " + metrics.Times(len(g.Overruns))
		case len(g.Fenced) > 0 && len(was.Fenced) == 0:
			text = "has requests refused for their group.instance.id"
		case impact.Overloads(impact.Between(before, after)):
			text = tooSlow + ": it " + endsWith(g.Records.Lag, cmp.Or(was.Records, &metrics.Records{}).Lag)
		case rises(impact.Downtime(was.Partitions)):
			text = moreDowntime
		case rises(impact.Probed):
			text = "has " + metrics.Plural(g.ProbeRestarts, "restart") + " by a probe"
		default:
			text = "has over twice the peak lag"
		}
		if len(t.run.Groups) > 1 || len(other.run.Groups) > 1 {
			text += " in group " + textfmt.Short(g.Name)
		}
		return text
	}
	return ""
}

// some reports whether a group of the run ends in a condition.
func (t *totals) some(is func(*metrics.Group, clock.Time) bool) bool {
	return slices.ContainsFunc(t.run.Groups, func(g metrics.Group) bool { return is(&g, t.run.To) })
}

func (t *totals) fallsBehind(g *metrics.Group, end clock.Time) bool {
	return impact.LagGrows(t.input, g, end)
}

// endsBehind reports whether a run ends with over twice the lag of another, beyond what the timing of commits explains.
func (t *totals) endsBehind(other *totals) bool { return t.lag > 2*other.lag+t.commitLag }

// drawback is the objection, or else another reason not to take a run for an improvement.
func (t *totals) drawback(other *totals) string {
	const either = "does not recover by the end either"
	slower := t.groupWhere(other, func(shift impact.Shifts, partitions int) bool {
		return shift(impact.Downtime(partitions)).Trend > 0
	})
	switch objection := t.objection(other); {
	case objection != "" && t.some(impact.Stalled) && other.some(impact.Stalled):
		return objection + " and " + either
	case objection != "":
		return objection
	case t.some(impact.Stalled):
		return either
	case t.some(t.fallsBehind) && other.some(other.fallsBehind):
		return "keeps falling behind too"
	case t.Skipped > 0: // so does the other run, or there would be an objection
		return "still skips " + records(t.Skipped)
	case t.groupWhere(other, func(shift impact.Shifts, _ int) bool { return impact.EvictsSooner(shift) }) != "":
		return "evicts a healthy consumer sooner"
	case slower != "" && len(t.run.Groups) > 1:
		return moreDowntime + " in group " + textfmt.Short(slower)
	case t.Stuck > other.Stuck:
		return "is stuck more often"
	case t.endsBehind(other):
		return "has more lag at the end"
	case t.groupWhere(other, func(shift impact.Shifts, partitions int) bool { return impact.LagTrend(shift, partitions) > 0 }) != "":
		return "has over twice the peak lag"
	}
	return ""
}

// worseThanDowntime names a harm that a higher downtime must not hide, or returns "".
func (t *totals) worseThanDowntime(other *totals) string {
	objection := t.objection(other)
	switch {
	case objection != "" && !strings.HasPrefix(objection, moreDowntime) && t.Failures == other.Failures:
		return objection
	case t.endsBehind(other):
		return endsWith(t.lag, other.lag)
	}
	return ""
}

// groupWhere returns the first group of both runs in which a condition holds for the change from the other run, or "".
func (t *totals) groupWhere(other *totals, holds func(shift impact.Shifts, partitions int) bool) string {
	for i := range other.run.Groups {
		g := &other.run.Groups[i]
		before, after := []impact.Impact{other.of(g.Name, false)}, []impact.Impact{t.of(g.Name, false)}
		if t.run.Group(g.Name) != nil && holds(impact.Between(before, after), g.Partitions) {
			return g.Name
		}
	}
	return ""
}

func catchesUp(shift impact.Shifts, partitions int) bool {
	return impact.LagTrend(shift, partitions) < 0 || impact.Relieves(shift)
}

// trend compares B's downtime with A's, allowing for the noise of so many partitions.
func trend(a, b time.Duration, partitions int) string {
	direction := impact.Material(a.Seconds(), b.Seconds(), impact.Downtime(partitions).Noise)
	return [...]string{"less", "about the same", "more"}[1+direction]
}

// diffHeadline compares the downtime of two runs, and names the harm that moves the other way. Fatal errors
// come first: the remaining members take over, so a lost consumer adds little downtime.
func diffHeadline(a, b *totals) string {
	switch {
	case a.run.To != b.run.To:
		return "the runs differ in length, so their totals are not comparable"
	case a.unformed && b.unformed:
		return "a group never formed in either run, so downtime is not comparable"
	case a.unformed:
		return "B forms a group that never formed in A, so downtime is not comparable"
	case b.unformed:
		return "a group never formed in B, so downtime is not comparable"
	}
	text := "B has about the same downtime as A"
	overall, later := trend(a.Downtime, b.Downtime, 0), trend(a.Downtime-a.initial, b.Downtime-b.initial, 0)
	// The protocols start differently: busy classic members count the wait for their first assignment, for example.
	startupDecides := a.native != b.native && overall != later
	worse, small := overall == "more", ""
	if trend(a.Downtime, b.Downtime, a.partitions) != overall { // the judge sees no gain in that
		small = " (under 1s per partition)"
	}
	switch change := b.Downtime - a.Downtime; {
	case a.Failures != b.Failures:
		text = fmt.Sprintf("B has %s (A has %d)", metrics.Plural(b.Failures, "fatal consumer error"), a.Failures)
		worse = b.Failures > a.Failures
	case startupDecides:
		text = "B has " + overall + " downtime in total (" + later + " after the first rebalance)"
	case overall == "less":
		text = fmt.Sprintf("B has %d%% less downtime than A", int(-100*change.Seconds()/a.Downtime.Seconds())) + small
	case worse:
		text = "B has " + textfmt.PartitionMinutes(change) + " partition-minutes more downtime than A" + small
	}
	drawback := b.drawback(a)
	oneGroup := len(a.run.Groups) == 1 && len(b.run.Groups) == 1
	if oneGroup && a.partitions != b.partitions && min(a.partitions, b.partitions) > 0 && a.Failures == b.Failures {
		inA, inB := a.Downtime/time.Duration(a.partitions), b.Downtime/time.Duration(b.partitions)
		text = "B has " + textfmt.Duration(inB) + " of downtime per partition (A has " + textfmt.Duration(inA) + ")"
		worse = inB > inA || strings.HasPrefix(drawback, moreDowntime) // that objection compares the totals
	}
	switch harms := b.worseThanDowntime(a); {
	case overall == "less" && a.Failures == b.Failures && b.some(impact.Stalled) && !a.some(impact.Stalled):
		return "B does not recover by the end, so its downtime understates the harm"
	case worse && drawback == "" && a.Failures == b.Failures && a.some(impact.Stalled):
		return "B recovers and A does not, so A's lower downtime understates the harm"
	case strings.HasPrefix(drawback, tooSlow) && a.Failures == b.Failures:
		return "B " + drawback
	case worse && harms != "":
		return text + ", and " + harms
	case !worse && drawback != "":
		return text + ", but " + drawback
	}
	link := map[bool]string{false: ", and", true: ", but"}[worse]
	if a.Failures == b.Failures && b.groupWhere(a, catchesUp) != "" {
		text += link + " " + endsWith(b.lag, a.lag)
		if b.groupWhere(a, func(shift impact.Shifts, _ int) bool { return shift(impact.Behind).After > 0 }) != "" {
			text += "; it still has no spare capacity"
		}
		return text
	}
	// A difference can be a tenth of the smaller downtime but not of the larger one. The text has compared them already.
	if objection := a.objection(b); objection != "" && objection != moreDowntime && overall != "less" && a.Failures == b.Failures {
		return text + ", but A " + objection
	}
	if overall != "less" && !worse && b.stale > a.stale && b.Rebalances > a.Rebalances { // as when static members outlast their session
		return text + ", but more evictions and rebalances"
	}
	if fewer := a.Rebalances - b.Rebalances; overall != "less" && a.Failures == b.Failures && fewer > max(b.Rebalances, 1) {
		return text + link + " " + metrics.Plural(b.Rebalances, "rebalance") + " instead of " + textfmt.Count(int64(a.Rebalances))
	}
	return text
}

// restsOn names the inputs that nobody measured. If B only changes A's scenario, they are those of A.
func restsOn(r *diff.Result) string {
	var sentences []string
	for _, side := range []*diff.Side{&r.A, &r.B} {
		if side.Input != nil && (sentences == nil || r.A.Name != r.B.Name) {
			fresh := slices.DeleteFunc(phrase.Unverified(side.Input), func(s string) bool { return slices.Contains(sentences, s) })
			sentences = append(sentences, fresh...)
		}
	}
	if shortensStall(r.A.Input, r.B.Input) {
		sentences = append(sentences, "B has a shorter stall. If you get that from smaller batches, the same work remains, so the saving is less.")
	}
	if retriesLonger(r.A.Input, r.B.Input) {
		sentences = append(sentences, answer.IdleRetries+".")
	}
	return strings.Join(sentences, " ")
}

// retriesLonger reports whether a kafkajs fleet that meets a broker crash has more retries in B.
func retriesLonger(a, b *scenario.Scenario) bool {
	for i := 0; a != nil && b != nil && i < min(len(a.Fleets), len(b.Fleets)); i++ {
		if was := &a.Fleets[i]; remedy.RunsOutOfRetries(a, was) && b.Fleets[i].Plan.Config.Retries > was.Plan.Config.Retries {
			return true
		}
	}
	return false
}

// shortensStall reports whether a scripted stall is shorter in B, which then lacks the rest of its work.
func shortensStall(a, b *scenario.Scenario) bool {
	for i := 0; a != nil && b != nil && i < min(len(a.Events), len(b.Events)); i++ {
		if was, is := &a.Events[i], &b.Events[i]; was.Do == scenario.Stall && is.Do == was.Do && is.For.Quantile(0.5) < was.For.Quantile(0.5) {
			return true
		}
	}
	return false
}

// difficultRollout gives the steps for a change of assignor that one rolling restart cannot make. Neither run shows them.
func difficultRollout(a, b *scenario.Scenario) string {
	if a == nil || b == nil {
		return ""
	}
	rollouts, hardest := map[string]*remedy.Rollout{}, remedy.Rolling
	var decisive *scenario.Fleet
	for i := range b.Fleets {
		to := &b.Fleets[i]
		j := slices.IndexFunc(a.Fleets, func(f scenario.Fleet) bool { return f.Name == to.Name && f.Plan.Client == to.Plan.Client })
		if j < 0 {
			continue
		}
		r := cmp.Or(rollouts[to.Plan.Group], &remedy.Rollout{})
		rollouts[to.Plan.Group] = r
		if r.Add(&a.Fleets[j], to); r.Effort > hardest {
			hardest, decisive = r.Effort, to
		}
	}
	if decisive == nil {
		return ""
	}
	return "One rolling restart cannot take " + textfmt.Short(decisive.Name) + " from A to B. " + rollouts[decisive.Plan.Group].Steps[0]
}

// Diff compares two runs.
func Diff(r *diff.Result) (c answer.Comparison) {
	a, b := totalsOf(&r.A.Summary, &r.B.Summary, r.A.Input, r.B.Input)
	c.Headline = diffHeadline(a, b)
	if settings := phrase.Settings(r.B.Changes, r.A.Changes); r.A.Name == r.B.Name && settings != nil {
		c.Headline = "with " + textfmt.Listed(settings) + ", " + c.Headline
	}
	c.Warnings = newWarnings(r.A.Input, r.B.Input)
	for _, note := range Untested(r.B.Input, &r.B.Summary) {
		if !strings.HasSuffix(note, skipsBacklog) { // the figures show that if the runs differ in it
			c.Warnings = append(c.Warnings, "B: "+note)
		}
	}
	c.RestsOn, c.Rollout = restsOn(r), difficultRollout(r.A.Input, r.B.Input)
	row := func(name, inA, inB string) {
		if inA != "0" || inB != "0" {
			c.Figures = append(c.Figures, []string{name, inA, inB})
		}
	}
	count := func(name string, inA, inB int) { row(name, strconv.Itoa(inA), strconv.Itoa(inB)) }
	if !a.unformed && !b.unformed {
		name := "Downtime (partition-minutes)"
		if a.startup {
			name = "Downtime with startup (partition-minutes)"
		}
		row(name, textfmt.PartitionMinutes(a.Downtime), textfmt.PartitionMinutes(b.Downtime))
	}
	count("Healthy evictions", a.HealthyEvictions, b.HealthyEvictions)
	count("Poll timeouts without an eviction", a.overruns, b.overruns)
	count("Restarts by a probe", a.probed, b.probed)
	if a.stale != b.stale {
		count("Evictions of stopped members", a.stale, b.stale)
	}
	count("Rebalances", a.Rebalances, b.Rebalances)
	row("Longest rebalance", textfmt.Duration(a.longest), textfmt.Duration(b.longest))
	count("Times stuck", a.Stuck, b.Stuck)
	count("Fatal consumer errors", a.Failures, b.Failures)
	count("Other consumer errors", a.errors, b.errors)
	if a.members != b.members {
		count("Members at the end", a.members, b.members)
	}
	row("Skipped records", textfmt.Count(a.Skipped), textfmt.Count(b.Skipped))
	row("Records in unread partitions", textfmt.Count(a.Unread), textfmt.Count(b.Unread))
	row("Redelivered records", textfmt.Count(a.Redelivered), textfmt.Count(b.Redelivered))
	if !isPlaceholder(max(a.lag, b.lag)) {
		if a.fellBehind && b.fellBehind { // a low downtime would hide that
			row("Peak lag (records)", textfmt.Count(a.peakLag), textfmt.Count(b.peakLag))
		}
		row("Lag at the end (records)", textfmt.Count(a.lag), textfmt.Count(b.lag))
	}
	return c
}

// changed states what a change of settings did to an incident.
func changed(r *runner.Report) answer.Finding {
	a, b := totalsOf(r.Baseline, &r.Summary, r.Input, r.Input)
	f := answer.Finding{Level: answer.Warn, Title: "CHANGED", Summary: fmt.Sprintf(
		"downtime from %s to %s partition-minutes, healthy evictions from %d to %d, rebalances from %d to %d",
		textfmt.PartitionMinutes(a.Downtime), textfmt.PartitionMinutes(b.Downtime),
		a.HealthyEvictions, b.HealthyEvictions, a.Rebalances, b.Rebalances)}
	if a.unformed || b.unformed {
		f.Summary = "a group never formed before or after the change, so downtime is not comparable"
	} else if trend(a.Downtime, b.Downtime, a.partitions) != "more" && b.objection(a) == "" {
		f.Level = answer.Good
	}
	if a.Failures != b.Failures {
		f.Summary += fmt.Sprintf(", fatal consumer errors from %d to %d", a.Failures, b.Failures)
	}
	return f
}
