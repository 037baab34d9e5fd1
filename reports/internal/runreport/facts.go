package runreport

import (
	"slices"
	"strconv"
	"strings"

	"simulate/internal/harm"
	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

func factsOf(g *metrics.Group) textfmt.Facts {
	f := failuresOf(g)
	addProtocol(&f, g)
	f.Add("Evicted", evictedWords(g))
	if left := slices.DeleteFunc(slices.Clone(g.Leaves), func(l metrics.Leave) bool { return l.PollTimeout }); len(left) > 0 {
		f.Add("Left", leavesWords(left))
	}
	if n := g.HealthyEvictions(); n > 0 {
		f.Add("Healthy", metrics.Plural(n, "eviction")+" of a healthy consumer")
	}
	if g.PendingExpired > 0 {
		f.Add("Unused IDs", metrics.Plural(g.PendingExpired, "member ID")+" expired unused")
	}
	if text := fencedWords(g.Fenced, wire.UnreleasedInstanceID); text != "" {
		f.Add("Refused", text)
	}
	if text := fencedWords(g.Fenced, wire.FencedInstanceID); text != "" {
		f.Add("Fenced", text)
	}
	if g.Assigned {
		f.Add("Downtime", textfmt.PartitionMinutes(g.Downtime)+" partition-minutes not consumed, startup excluded")
		f.Add("Unassigned", textfmt.PartitionMinutes(g.Unassigned)+" partition-minutes without an owner")
	}
	addRecords(&f, g.Records)
	f.Add("Group down", textfmt.Duration(g.Stopped)+" with no consumer working, startup included")
	f.Add("Settled", phrase.SettledWords(g))
	return f
}

// addRecords tells what became of records, where topics hold any.
func addRecords(f *textfmt.Facts, r *metrics.Records) {
	if r == nil {
		return
	}
	lag := textfmt.Count(r.Lag) + " uncommitted at the end"
	if r.MaxLag > r.Lag {
		lag += ", peak " + textfmt.Count(r.MaxLag) + " at " + phrase.Instant(r.MaxAt)
	}
	f.Add("Lag", lag)
	again := "none"
	if n := len(r.Redeliveries); n > 0 {
		names := make([]string, n)
		for i, batch := range r.Redeliveries {
			names[i] = textfmt.Short(batch.Who)
		}
		again = metrics.Plural(r.Redelivered, "record") + ", first at " + phrase.Instant(r.Redeliveries[0].At) +
			", to " + textfmt.Tally(names)
	}
	f.Add("Redelivered", again)
}

// failuresOf has one line an error, in the order of their first occurrence.
func failuresOf(g *metrics.Group) textfmt.Facts {
	var f textfmt.Facts
	addExceptions(&f, "Failed", g.Failures, "failure", phrase.Library.AfterFailure)
	locked := slices.DeleteFunc(slices.Clone(g.Thrown), func(e metrics.Failure) bool { return !g.InLockout(e) })
	addExceptions(&f, "Locked out", locked, "exception", phrase.Library.AfterLockout)
	addExceptions(&f, "Threw", g.Survived(), "exception", phrase.Library.AfterException)
	return f
}

func addExceptions(f *textfmt.Facts, name string, list []metrics.Failure, one string, after func(phrase.Library) string) {
	for _, alike := range byError(list) {
		f.Add(name, failedWords(alike, one, after(phrase.LibraryOf(alike[0].Client))))
		name = ""
	}
}

// byError groups failures by their error and library, in the order of the first of each.
func byError(list []metrics.Failure) [][]metrics.Failure {
	return groupBy(list, func(f *metrics.Failure) (string, bool) { return phrase.FailureName(f) + " " + f.Client, true })
}

// failedWords tells of failures by one error: who and when while there are few, else who how often.
func failedWords(list []metrics.Failure, one, meaning string) string {
	meaning = " (" + meaning + ")"
	names := make([]string, len(list))
	for i, f := range list {
		names[i] = textfmt.Short(f.Who)
	}
	if len(list) > textfmt.Few {
		return metrics.Plural(len(list), one) + " from " + phrase.Instant(list[0].At) + " on: " + phrase.FailureName(&list[0]) +
			meaning + ": " + textfmt.Tally(names)
	}
	for i, f := range list {
		names[i] += " at " + phrase.Instant(f.At)
	}
	return strings.Join(names, ", ") + ": " + phrase.FailureName(&list[0]) + meaning
}

// neverWords says why a group never came to exist: without an exception, a JoinGroup that reaches the
// coordinator creates it.
func neverWords(g *metrics.Group) string {
	var reasons []string
	for _, alike := range byError(g.Failures) {
		reasons = append(reasons, textfmt.AndOthers(textfmt.Short(alike[0].Who), len(alike))+" failed with "+phrase.FailureName(&alike[0]))
	}
	if len(reasons) == 0 {
		return "no JoinGroup request reached the broker"
	}
	return strings.Join(reasons, ", ")
}

// evictedWords names the members while there are few of them.
func evictedWords(g *metrics.Group) string {
	list := harm.Timeouts(g)
	if len(list) == 0 {
		return "none"
	}
	names := make([]string, len(list))
	for i, e := range list {
		names[i] = phrase.NameOf(e.Who, e.Member)
	}
	if len(list) > textfmt.Few {
		return metrics.Plural(len(list), "member") + ", " + evictedByCause(list) + ": " + textfmt.Tally(names)
	}
	for i := range list {
		names[i] += " at " + phrase.Instant(list[i].At) + " (" + phrase.EvictionWords(&list[i]) + ")"
	}
	return strings.Join(names, ", ")
}

func evictedByCause(list []metrics.Eviction) string {
	var parts []string
	for _, cause := range append(metrics.EvictionCauses(), trace.RevocationExpired, trace.Left) {
		switch n := len(slices.DeleteFunc(slices.Clone(list), func(e metrics.Eviction) bool { return e.Cause != cause })); n {
		case 0:
		case len(list):
			return "all by " + phrase.CauseNoun(cause)
		default:
			parts = append(parts, strconv.Itoa(n)+" by "+phrase.CauseNoun(cause))
		}
	}
	return strings.Join(parts, ", ")
}

// leavesWords names the members while there are few of them.
func leavesWords(list []metrics.Leave) string {
	names := make([]string, len(list))
	for i, l := range list {
		names[i] = phrase.NameOf(l.Who, l.Member)
	}
	if len(names) > textfmt.Few {
		return metrics.Plural(len(names), "member") + ": " + textfmt.Tally(names)
	}
	for i, l := range list {
		names[i] += " at " + phrase.Instant(l.At)
	}
	return strings.Join(names, ", ")
}

func fencedWords(list []metrics.Fencing, err wire.Err) string {
	var names []string
	for _, f := range list {
		if f.Unreleased == (err == wire.UnreleasedInstanceID) {
			names = append(names, phrase.NameOf(f.Who, f.Member))
		}
	}
	if names == nil {
		return ""
	}
	return metrics.Plural(len(names), "request") + " rejected with " + err.String() + ": " + textfmt.Tally(names)
}

func fatalErrors(s *metrics.Summary) (n int) {
	for i := range s.Groups {
		n += len(s.Groups[i].FatalErrors())
	}
	return n
}
