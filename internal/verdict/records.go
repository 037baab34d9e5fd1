package verdict

import (
	"slices"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/internal/textfmt"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

// The functions in this file report records that a group skipped or received twice.

func records(n int64) string {
	if n == 1 {
		return "1 record"
	}
	return textfmt.Count(n) + " records"
}

func (g *group) skipped(n int64, cause ...string) *answer.Finding {
	brief := "skipped " + records(n)
	return &answer.Finding{Level: answer.Bad, Title: answer.SkippedTitle, Summary: g.name + " " + brief, Brief: brief, Cause: cause}
}

// skippedNew reports the records that reached new partitions before the consumers did.
func (g *group) skippedNew(fault *harm.Fault) *answer.Finding {
	if !g.subject(fault).SkipsNewRecords() {
		return nil
	}
	return g.skipped(g.Records.Skipped.NewPartitions, g.happened(fault.Worst()),
		"With auto.offset.reset=latest, the records that reach a new partition before its first consumer are never consumed.")
}

// willSkip reports whether consumers start at the end of new partitions whose records are not counted as skipped. A new topic has
// no simulated records, and the run can end before a member finds a partition.
func (g *group) willSkip(fault *harm.Fault) bool {
	adds := fault.Kind == answer.TopicChange && fault.Worst().Verb != string(scenario.DeleteTopic)
	return adds && g.Records != nil && g.worstOutage(fault).Partitions > 0 && !g.subject(fault).SkipsNewRecords() &&
		g.all(func(f *scenario.Fleet) bool { return f.Plan.Config.AutoOffsetReset == "latest" })
}

// lostOffsets reports the records that a group passed over because its offsets were gone.
func (g *group) lostOffsets() *answer.Finding {
	if g.Records == nil || g.Records.Skipped.LostOffsets == 0 {
		return nil
	}
	why, fixes := "Its committed offsets were deleted.", []answer.FixID{answer.Replay}
	if slices.ContainsFunc(g.faults, g.outlastsRetention) {
		why, fixes = "Its committed offsets expired while it had no members.", append(fixes, answer.KeepOffsets)
	}
	f := g.skipped(g.Records.Skipped.LostOffsets, why, "With auto.offset.reset=latest, it resumed at the end of its partitions.")
	f.Fixes = g.fixes(nil, fixes...)
	return f
}

// recordsHarm returns what happened to records that downtime does not show. The first part outweighs the downtime.
func (g *group) recordsHarm() (first, last string) {
	r := g.Records
	if r == nil {
		return "", ""
	}
	var uncommitted, again, lag string
	noOffsets := r.MaxLag == 0 && g.Downtime > 0 // lag counts only from the first position in a partition
	if !isPlaceholder(r.MaxLag) && !noOffsets {
		lag, uncommitted = "peak lag "+textfmt.Count(r.MaxLag), " and "+textfmt.Count(r.Lag)+" still uncommitted"
	}
	// A consumer that processes batches and commits none counts as consuming.
	looping := g.has(metrics.ViciousCircle) || impact.Stalled(g.Group, g.report.At)
	switch {
	case r.Redelivered > 1 && looping:
		first = records(int64(r.Redelivered)) + " delivered again" + uncommitted + ", which downtime does not count"
	case r.Skipped.BeforeCommit > 0 && len(harm.Timeouts(g.Group)) > 0:
		first = "up to " + records(r.Skipped.BeforeCommit) + " skipped: members rejoined before a first commit, with auto.offset.reset=latest"
	case r.Redelivered > 1 && lag != "":
		again = textfmt.Count(int64(r.Redelivered)) + " redelivered"
	}
	return first, joined(lag, again)
}

// outlastsRetention reports whether a fault left the group empty until its offsets expired.
func (g *group) outlastsRetention(fault *harm.Fault) bool {
	s := g.report.Input
	if s == nil || !fault.Kind.Exits() || g.Longest[wire.Empty] < s.Broker.OffsetsRetention {
		return false
	}
	outage := g.worstOutage(fault)
	return outage.For() >= s.Broker.OffsetsRetention
}

// blockedCommits says what a commit without a coordinator does to processing, or returns "".
func (g *group) blockedCommits() string {
	manual := func(f *scenario.Fleet) bool { return !f.Plan.Config.AutoCommit }
	switch {
	case !g.all(manual):
		return ""
	case g.all(func(f *scenario.Fleet) bool { return remedy.Profile(f).Framework == consumers.Spring }):
		return "Spring waits for each commit, so processing stopped too. Downtime does not count that."
	}
	return "A synchronous commit would stop processing too. That is not simulated."
}
