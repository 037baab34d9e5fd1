package conclusion

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/faultdetail"
	"simulate/reproduce"
)

// canHarm is the effect of a fix that is harmful under one of the faults that the logs allow.
const canHarm = "CAN HARM"

// columns names the tested hypotheses. If that of slow processing alone takes a second fault for a restart, its name says so,
// because the restart can decide its figures.
func columns(r *reproduce.Reproduction) (names []string) {
	var withRestart []incident.FaultKind
	for _, h := range r.Hypotheses {
		if slices.Contains(h.Faults, incident.FaultRestart) {
			withRestart = append(withRestart, h.Fault)
		}
	}
	for i, o := range r.Current {
		name, _, _ := strings.Cut(string(o.Fault), "-")
		if o.Fault == incident.FaultSlow && slices.Equal(withRestart, []incident.FaultKind{o.Fault}) {
			name += "+restart"
		} else if o.Fault == incident.FaultSlow && lacksCallback(r, i) {
			name += " batches"
		} else if o.Fault == incident.FaultDeployment && firstDetail(r) == faultdetail.Loop {
			name = "restarts"
		}
		names = append(names, name)
	}
	return names
}

// dominatesDowntime reports whether the fault in which the hypotheses differ causes most of the downtime under one of them.
func dominatesDowntime(current []reproduce.Outcome) bool {
	byDowntime := func(a, b reproduce.Outcome) int { return cmp.Compare(a.Downtime, b.Downtime) }
	least, most := slices.MinFunc(current, byDowntime).Downtime, slices.MaxFunc(current, byDowntime).Downtime
	return most-least > max(least, time.Minute)
}

// lacksCallback reports whether only other hypotheses have a slow callback, so that its fix sets nothing under this one.
func lacksCallback(r *reproduce.Reproduction, hypothesis int) bool {
	return slices.ContainsFunc(r.Fixes, func(f reproduce.Fix) bool {
		return f.ID == string(answer.ShortenCallback) && f.Outcomes[hypothesis].Set == nil
	})
}

// currentRow returns the row without a fix.
func currentRow(r *reproduce.Reproduction) (row answer.TestedFix) {
	for i, now := range r.Current {
		row.NoProgress = append(row.NoProgress, understates(r, now, i))
	}
	return row
}

// understates reports whether an outcome under a hypothesis looks cheap only because the group makes no progress. Downtime
// omits batches that are never committed, and a reader compares it with the current outcomes and with the helpful fixes.
func understates(r *reproduce.Reproduction, o reproduce.Outcome, hypothesis int) bool {
	costlier := func(other reproduce.Outcome) bool { return o.Downtime < other.Downtime/2 }
	costlierFix := func(f reproduce.Fix) bool { return f.Effect == reproduce.Helps && costlier(f.Outcomes[hypothesis]) }
	return o.Stalled && (r.Batch > 0 || slices.ContainsFunc(r.Current, costlier) || slices.ContainsFunc(r.Fixes, costlierFix))
}

func rows(r *reproduce.Reproduction, a *answer.Incident) (all []answer.TestedFix) {
	for n, f := range r.Fixes {
		isBest := func(c answer.Candidate) bool { return c.Best == n }
		advised := n == a.Try || a.Try < 0 && len(r.Current) > 1 && slices.ContainsFunc(a.Candidates, isBest)
		row := answer.TestedFix{Effect: effect(&f), Name: name(&f), Title: rowTitle(r, &f, n == a.Try, advised)}
		// The logs do not show the pauses that a shorter session would evict. Only an advised fix has a note about that.
		if f.ID == string(answer.LowerSession) && f.Effect == reproduce.Helps && (!advised || outlastsSessions(r)) {
			row.Effect = answer.Undecided.Label()
		}
		if f.Effect == reproduce.Helps && assumesBusy(r, f) && mayBeOneStall(r) {
			row.Effect = string(reproduce.Depends)
		}
		if f.ID == string(answer.RaisePoll) && f.Effect == reproduce.Harmful && hasDetail(r, faultdetail.AfterRestart) {
			row.Effect = canHarm
		}
		if f.ID == string(answer.RaiseSession) && f.Effect == reproduce.Harmful && outlastsSessions(r) && assumesStateless(r) {
			row.Effect, row.Condition = canHarm, "can help if tasks have state. To test that, give --set restore-time."
		}
		if n != a.Try && (f.Effect == reproduce.Helps || f.Effect == reproduce.Depends) { // the fix to try has its notes
			row.Obstacle = obstacle(r, answer.FixID(f.ID))
		}
		for i, o := range f.Outcomes {
			row.NoProgress = append(row.NoProgress, understates(r, o, i))
			// A hypothesis can assume that session timeout already. A still longer one would prolong its exits.
			exits := o.Fault == incident.FaultRestart || o.Fault == incident.FaultCrash
			untested := f.ID == string(answer.RaiseSession) && exits && o.Set == nil
			if row.Untested = append(row.Untested, untested); untested {
				row.Effect = canHarm
			}
		}
		all = append(all, row)
	}
	return all
}

// mayBeOneStall reports whether the logs have a single poll timeout. Batches of that length would usually cause more. A mere
// wait is different, because long batches show only while the group rebalances.
func mayBeOneStall(r *reproduce.Reproduction) bool {
	return slowComesFirst(r) && r.Causes[0].Count == 1 && firstDetail(r) == incident.NoDetail && r.Current[0].HealthyEvictions > 0
}

// obstacle says what can rule a fix out in the group's library, or returns "".
func obstacle(r *reproduce.Reproduction, id answer.FixID) string {
	assumed := setting(r, "client", "assumed")
	mayBeAny := assumed != "" && assumed != "java" // Java's members give a join reason, which rules the others out
	switch {
	case id == answer.Static && mayBeAny:
		return "is not available in kafkajs or kafka-go."
	case id == answer.Cooperative && mayBeAny:
		return "needs a full stop in librdkafka, and is not available in kafkajs or kafka-go."
	case id == answer.Cooperative && clientOf(r).SwitchesInFullStop():
		return "needs a full stop of the group."
	}
	return ""
}

func effect(f *reproduce.Fix) string {
	switch {
	case f.Effect == reproduce.Harmful:
		return answer.Harmful.Label()
	case slices.ContainsFunc(f.Outcomes, func(o reproduce.Outcome) bool { return o.Effect == reproduce.Harmful }):
		return canHarm
	case f.Effect == reproduce.NoEffect:
		return answer.NoGain.Label()
	}
	return string(f.Effect)
}
