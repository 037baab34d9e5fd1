package conclusion

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/faultdetail"
	"simulate/reproduce"
)

// unlessKilled names the fixes for a restart whose process may have been killed.
var unlessKilled = map[answer.FixID]string{
	answer.CloseOnExit: "close on exit, unless killed", answer.LeaveOnClose: "leave on close, unless killed",
}

// directions name the fixes whose value can rest on a guess.
var directions = map[answer.FixID]string{
	answer.RaiseSession: "longer session timeout", answer.LowerSession: "shorter session timeout",
	answer.RaisePoll: "longer poll interval", answer.ShortenBatches: "shorter batches", answer.FewerRecords: "fewer records per poll",
}

// name returns the title of a fix without a value that rests on a guess.
func name(f *reproduce.Fix) string {
	if f.Guess == "" {
		return f.Title
	}
	return cmp.Or(directions[answer.FixID(f.ID)], f.Title)
}

var duration = regexp.MustCompile(`\b(\d+[hms])+\b`)

// rowTitle names a fix in the table, together with the condition or the value on which its row depends. Only the fix to try
// has notes that state them. An advised fix is the best for some candidate.
func rowTitle(r *reproduce.Reproduction, f *reproduce.Fix, isToTry, advised bool) string {
	id, detail, several := answer.FixID(f.ID), firstDetail(r), len(r.Current) > 1
	mayBeKilled := several || !isToTry && (mayBeCrashLoop(r) || !firstCauseDecided(r))
	keyUnknown := library(r) == "" && setting(r, "max.poll.interval.ms", "given") == "" // libraries differ in it
	changesTimeout := id == answer.RaiseSession || id == answer.LowerSession || id == answer.RaisePoll
	switch {
	case id == answer.Cooperative && f.Outcomes[0].Effect == reproduce.Depends:
		return "cooperative, if short batches"
	case id == answer.Cooperative && !isToTry && assumesEager(r):
		return "cooperative-sticky, if eager"
	case id == answer.ShortenBatches && detail == faultdetail.OnAssign:
		return "a shorter assign callback"
	case id == answer.ShortenBatches && detail == faultdetail.Blocked:
		return "the call returns in time"
	case assumesBusy(r, *f) && f.Guess != "" && isToTry:
		return "shorter batches, if busy"
	case id == answer.CloseOnExit && detail == faultdetail.SlowShutdown:
		return "the listener returns in time"
	case id == answer.RaisePoll && f.Guess == "" && several && keyUnknown:
		return strings.Replace(f.Title, "max.poll.interval.ms=", "rebalance timeout ", 1)
	case changesTimeout && f.Guess != "" && !isToTry: // another value can have the opposite effect
		brief := strings.TrimSuffix(name(f), " timeout") // a title that wraps would take a line from the advice
		return brief + ", " + duration.FindString(f.Title)
	case id == answer.Static && !advised && f.Effect == reproduce.Helps && !several && !strings.Contains(f.Title, ","):
		return f.Title + ", if IDs stay"
	case id == answer.Static && raisesPoll(f): // its gain can come from the longer poll interval alone
		return "static, " + duration.FindString(f.Title) + " session and poll"
	case id == answer.Dynamic && needsClose(r, *f) && detail == faultdetail.Loop:
		return "dynamic, unless killed"
	case mayBeKilled:
		return cmp.Or(unlessKilled[id], name(f))
	}
	return name(f)
}

// raisesPoll reports whether the session timeout in a fix's title also raises max.poll.interval.ms, under any hypothesis.
func raisesPoll(f *reproduce.Fix) bool {
	session := duration.FindString(f.Title)
	setsPoll := func(change string) bool { return strings.HasSuffix(change, ".max.poll.interval.ms="+session) }
	return slices.ContainsFunc(f.Outcomes, func(o reproduce.Outcome) bool { return slices.ContainsFunc(o.Set, setsPoll) })
}

// assumesEager reports whether neither the logs nor the user gave the group's assignor.
func assumesEager(r *reproduce.Reproduction) bool {
	return !slices.ContainsFunc(r.Settings, func(s reproduce.Inferred) bool {
		return s.Key == "partition.assignment.strategy" && s.Origin != "assumed"
	})
}
