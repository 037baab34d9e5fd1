package phrase

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// NameOf names a member by its process, or else by its id.
func NameOf(who string, member wire.MemberID) string {
	switch {
	case who != "":
		return textfmt.Short(who)
	case member != "":
		return "member " + textfmt.Short(string(member))
	}
	return "a member"
}

// Instant writes an instant to the millisecond, as logs do.
func Instant(t clock.Time) string { return metrics.Duration(t.SinceStart().Truncate(time.Millisecond)) }

// At writes a time of a run for a summary. It keeps the seconds in a long run, where a timeout lies between two times.
func At(t clock.Time) string {
	d := t.SinceStart()
	if seconds := d.Round(time.Second) % time.Minute; d >= time.Hour && seconds > 0 {
		return fmt.Sprintf("%s%02ds", textfmt.Duration(d.Round(time.Second)-seconds), seconds/time.Second)
	}
	return textfmt.Duration(d)
}

// RebalanceWords says why a rebalance began, as a sentence without a full stop.
func RebalanceWords(r *metrics.Rebalance) string {
	name := NameOf(r.Who, r.Member)
	switch r.Reason {
	case trace.MemberJoined:
		return name + " joined"
	case trace.MemberRejoined:
		return name + " rejoined" + Because(r.ClientReason)
	case trace.LeaderRejoined:
		return "the leader, " + name + ", rejoined" + Because(r.ClientReason)
	case trace.Left:
		if r.PollTimeout {
			return name + " left after max.poll.interval.ms expired"
		}
		return textfmt.AndOthers(name, len(r.Leavers)) + " left" + Because(r.ClientReason)
	case trace.SessionExpired:
		return "the session of " + name + " expired"
	case trace.SyncExpired:
		return textfmt.AndOthers(name, len(r.Leavers)) + " never sent a SyncGroup"
	case trace.PendingLeft:
		return "an unused member ID was released"
	case trace.StaticReplaced:
		return name + " rejoined with its group.instance.id"
	case trace.AppendFailed:
		return "the assignment could not be stored"
	case trace.OverCapacity:
		return "the group has more members than group.max.size"
	}
	return reconciliationWords(r, name)
}

// FollowUpWords counts the rebalances that only finish cooperative ones.
func FollowUpWords(list []metrics.Rebalance) string {
	n := 0
	for i := range list {
		if list[i].FollowUp() {
			n++
		}
	}
	switch n {
	case 0:
		return ""
	case 1:
		return "; 1 is a cooperative follow-up"
	}
	return "; " + strconv.Itoa(n) + " are cooperative follow-ups"
}

func Because(reason string) string {
	switch reason {
	case "":
		return ""
	case "the consumer is being closed": // what every Java consumer says that is stopped in order
		return " (closed)"
	case trace.ProbingRebalance:
		return " (probing rebalance: Streams checks its warm-up replicas every probing.rebalance.interval.ms)"
	case trace.TaskHandover:
		return " (to take over revoked tasks)"
	}
	return " (" + textfmt.Shorten(reason, textfmt.LongestReason) + ")"
}

// RebalanceSentence says why a rebalance began, whom it stopped and how it ended.
func RebalanceSentence(r *metrics.Rebalance) string {
	text := RebalanceWords(r)
	for _, more := range []string{StoppedWords(r), EndingWords(r)} {
		if more != "" {
			text += "; " + more
		}
	}
	return text
}

// EndingWords says how a rebalance ended when it did not end well.
func EndingWords(r *metrics.Rebalance) string {
	switch r.Ended {
	case metrics.Open:
		return "unfinished at the end"
	case metrics.Emptied:
		return "no member was left"
	case metrics.Superseded:
		return "superseded by the next rebalance"
	case metrics.Abandoned:
		return "the group lost its coordinator or was deleted"
	}
	return ""
}

// StoppedWords says whom a rebalance stopped and for how long.
func StoppedWords(r *metrics.Rebalance) string {
	if len(r.Stopped) == 0 {
		return ""
	}
	longest := r.LongestStop()
	if longest.For == 0 && !longest.Open {
		return ""
	}
	text := "stopped " + textfmt.Short(r.Stopped[0].Who) + " for "
	if n := len(r.Stopped); n > 1 {
		text = "stopped " + strconv.Itoa(n) + " consumers, up to "
	}
	text += metrics.Brief(longest.For)
	if longest.Open {
		text += " (ongoing)"
	}
	return text
}

// SettledWords says when the group became Stable for good.
func SettledWords(g *metrics.Group) string {
	switch {
	case !g.IsSettled:
		return "no: the group is not Stable at the end"
	case g.LastEvent.Verb == "":
		return textfmt.Duration(g.Settled) + " after the start"
	case g.Settled == 0:
		return "the group stayed Stable after the last event (" + happeningWords(g.LastEvent) + ")"
	}
	return textfmt.Duration(g.Settled) + " after the last event began (" + happeningWords(g.LastEvent) + ")"
}

func happeningWords(h metrics.Happening) string {
	return textfmt.Clean(h.Verb) + " at " + Instant(h.At)
}

// GotWords says what an expectation was compared with.
func GotWords(e *runner.Expectation) string {
	text := "got " + textfmt.Clean(cmp.Or(e.Short, e.Got))
	if e.Problem != "" {
		text = "no value: " + textfmt.Clean(e.Problem)
	}
	switch {
	case e.Replications > 1 && e.FailedIn > 0:
		return fmt.Sprintf("%s (seed %d; fails in %d of %d runs)", text, e.Seed, e.FailedIn, e.Replications)
	case e.Replications > 1:
		return text + " in " + metrics.Plural(e.Replications, "run")
	case e.Replications == 0 && e.FailedIn > 0:
		return fmt.Sprintf("%s (example: seed %d)", text, e.Seed)
	}
	return text
}

// timeouts words each cause of an eviction: the timeout, and what happened.
var timeouts = map[trace.Reason]struct{ noun, words string }{
	trace.SessionExpired:    {"session expiry", "session expired"},
	trace.NewMemberExpired:  {"the join timeout for new members", "first join timed out"},
	trace.NotRejoinedInTime: {"the rebalance timeout", "did not rejoin in time"},
	trace.RevocationExpired: {"the rebalance timeout", "did not revoke its partitions in time"},
	trace.SyncExpired:       {"the sync timeout", "never sent a SyncGroup"},
	trace.Left:              {"max.poll.interval.ms", "max.poll.interval.ms expired"},
}

// CauseNoun names what an eviction happened by.
func CauseNoun(cause trace.Reason) string { return cmp.Or(timeouts[cause].noun, cause.String()) }

// CauseWords says by what an eviction happened.
func CauseWords(cause trace.Reason) string { return cmp.Or(timeouts[cause].words, cause.String()) }

// AnomalyWords describes an anomaly as a sentence without a full stop.
func AnomalyWords(a *metrics.Anomaly) string {
	return AnomalyNoun(a) + " from " + Instant(a.Since) + " to " + Instant(a.Until) + " (" + metrics.Brief(a.For()) + ")"
}

// AnomalyNoun says what an anomaly is, and not when it was.
func AnomalyNoun(a *metrics.Anomaly) string {
	switch a.Kind {
	case metrics.LongRebalance:
		return "continuous rebalancing"
	case metrics.LongCompleting:
		return "too long in CompletingRebalance"
	case metrics.LongEmpty:
		return "too long in Empty"
	case metrics.Storm:
		return "rebalance storm: " + metrics.Plural(a.Count, "rebalance")
	case metrics.GhostMembers:
		return ghostWords(a)
	case metrics.FlappingMember:
		return "flapping member: " + textfmt.Short(a.Who) + " was added to the group " + metrics.Plural(a.Count, "time")
	case metrics.LeaderChurn:
		return "leader churn: the leader changed " + metrics.Plural(a.Count, "time")
	case metrics.GenerationLoop:
		return "back-to-back: " + metrics.Plural(a.Count, "rebalance") + " in a row"
	case metrics.Imbalance:
		s := &a.Skew
		return "uneven assignment: " + textfmt.Short(s.Most) + " held " + metrics.Plural(s.Held, "partition") + " and " + textfmt.Short(s.Least) + " " +
			strconv.Itoa(s.Fewest)
	case metrics.ViciousCircle:
		return "poll timeout loop: " + metrics.Plural(a.Count, "time") + " in a row, batches exceeded max.poll.interval.ms and the backlog " +
			"did not shrink"
	}
	return "frequent rebalances: " + strconv.Itoa(a.Count)
}

// ghostWords says who counted at the coordinator without being there.
func ghostWords(a *metrics.Anomaly) string {
	switch {
	case a.Pending && a.Who != "":
		return "unused member ID: an ID issued to " + textfmt.Short(a.Who) + " was pending"
	case a.Pending:
		return "unused member ID: " + textfmt.Short(string(a.Member)) + " was pending"
	case a.Who != "":
		return "stale member: an old member ID of " + textfmt.Short(a.Who) + " stayed in the group"
	}
	return "stale member: " + textfmt.Short(string(a.Member)) + " stayed in the group"
}

// AnomaliesWords describes one or more anomalies of one kind and one process.
func AnomaliesWords(alike []metrics.Anomaly) string {
	text := AnomalyWords(&alike[0])
	if more := len(alike) - 1; more > 0 {
		text += ", and " + metrics.Plural(more, "time") + " more until " + Instant(alike[more].Until)
	}
	return text
}

// ThresholdsWords names the thresholds that are not the usual ones; "" when all are.
func ThresholdsWords(t metrics.Thresholds) string {
	changed := t.Changed()
	if len(changed) == 0 {
		return ""
	}
	words := make([]string, len(changed))
	for i, t := range changed {
		words[i] = t.String()
	}
	return "Anomaly thresholds: " + strings.Join(words, ", ") + "."
}

// SnapshotWords says in what state a group is and since when, and what it has been through; nothing of a group that
// never came to exist.
func SnapshotWords(s *metrics.Snapshot) []string {
	span := " for " + metrics.Brief(s.For) + ", since " + Instant(s.Since)
	rebalances := "no rebalance so far"
	if last := s.Last; last != nil {
		rebalances = metrics.Plural(s.Rebalances, "rebalance") + " so far; the last one began at " + Instant(last.At)
		if last.Ended == metrics.Open {
			rebalances += " and is still in progress after " + metrics.Brief(last.For())
		} else {
			rebalances += " and took " + metrics.Brief(last.For())
		}
	}
	switch {
	case s.State == wire.NoGroup && s.Since == 0:
		return nil
	case s.State == wire.NoGroup:
		return []string{textfmt.Short(s.Name) + " has not existed" + span, rebalances}
	case s.State == wire.Dead:
		return []string{textfmt.Short(s.Name) + " has had no coordinator" + span, Version(s.ConsumerGroup, s.Generation), rebalances}
	}
	size := Version(s.ConsumerGroup, s.Generation) + ", " + metrics.Plural(s.Members, "member")
	return []string{textfmt.Short(s.Name) + " has been in " + s.State.String() + span, size, rebalances}
}

func Percent(share float64, digits int) string {
	return strconv.FormatFloat(100*share, 'f', digits, 64)
}

// FailureName is the error of the protocol, or else the class of the exception.
func FailureName(f *metrics.Failure) string {
	switch {
	case f.Err == wire.None && f.Exception == "KafkaException":
		return "KafkaException: User rebalance callback throws an error"
	case f.Err == wire.UnknownServerError && f.Exception == "KafkaException":
		return "KafkaException: a broker answered UNKNOWN_SERVER_ERROR"
	case f.Err != wire.None && !thrownByClient(f):
		return f.Err.String()
	case f.Exception != "":
		return textfmt.Clean(f.Exception)
	}
	return "an unknown error"
}

// thrownByClient reports whether a broker had no part in it: the error is UNKNOWN_SERVER_ERROR then, for want of
// another. What a broker answers with that error becomes a KafkaException.
func thrownByClient(f *metrics.Failure) bool {
	return f.Err == wire.UnknownServerError && f.Exception != "" && f.Exception != "KafkaException"
}

func EvictionWords(e *metrics.Eviction) string {
	if e.Cause != trace.SessionExpired {
		return CauseWords(e.Cause)
	}
	text := "session expired; last contact at " + Instant(e.Heard)
	if e.Loaded {
		text = "session expired; no contact since the group was loaded at " + Instant(e.Heard)
	}
	if e.Event.Verb != "" {
		text += ", " + happeningWords(e.Event)
	}
	return text
}

// CutShort is what a title says of a run that ended early, "" for one that did not.
func CutShort(r *runner.Report) string {
	if r.Outcome == runner.Finished {
		return ""
	}
	return fmt.Sprintf(" (the run was cut short, %v, at %s)", r.Outcome, Instant(r.At))
}

// AllWarnings lists the warnings of the scenario and then those of the run, with their instants.
func AllWarnings(r *runner.Report) []string {
	all := slices.Clone(r.Warnings)
	for _, w := range r.Summary.Warnings {
		all = append(all, "at "+Instant(w.At)+": "+w.Text)
	}
	return all
}

// Brief writes a value in ten columns: times to the millisecond, from an hour on to the second, and long sums over many
// partitions to the hour.
func Brief(v metrics.Value) string {
	switch {
	case v.Duration >= 1000*time.Hour:
		return metrics.Duration(v.Duration.Truncate(time.Hour))
	case v.Type == metrics.NumberType:
		return metrics.Number(v.Number)
	case v.Type == metrics.CountType:
		return v.String()
	case v.Duration >= time.Hour:
		return metrics.Duration(v.Duration.Truncate(time.Second))
	}
	return metrics.Brief(v.Duration)
}

func Generation(g wire.Generation) string { return strconv.Itoa(int(g)) }

// MetricName returns the plain name of a metric such as "stopped(orders)".
func MetricName(text string) string {
	name, _, _ := strings.Cut(text, "(")
	plain := map[string]string{"stopped": "group downtime", "unassigned": "unassigned time", "detection": "detection time", "time_in": "time in state"}
	return cmp.Or(plain[name], strings.ReplaceAll(textfmt.Clean(name), "_", " "))
}
