package diagnosis

import (
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/rounded"
)

// SinceDeployment links a recurring symptom to the deployment with which it began. It returns "" unless the log shows a
// long time without the symptom before that deployment, and the symptom outlasts the deployment.
func SinceDeployment(g *incident.Group, symptom incident.Symptom) string {
	const leastCount, leastQuietGaps = 4, 3
	d := diagnoser{Group: g}
	all := d.faultsThat(func(f *incident.Fault) bool { return f.Symptom == symptom && !mayBeGraceful(f) })
	lacksOlderFaults := len(g.Faults) >= incident.DefaultMaxKept
	if len(all) < leastCount || symptom > incident.SymptomRemoved || all[0].At == logs.NoTime || lacksOlderFaults {
		return ""
	}
	d.leaves = d.faultsThat(graceful)
	onset, last := all[0].At, all[len(all)-1].At
	for _, stops := range d.stopSeries() {
		from, to := stops[0].At, stops[len(stops)-1].At
		quiet, usualGap := from.Sub(g.From), last.Sub(onset)/time.Duration(len(all)-1)
		beganWithIt := from < onset && onset.Sub(to) < min(betweenChanges, max(time.Minute, 2*usualGap))
		if beganWithIt && last.Sub(to) > betweenChanges && quiet >= max(betweenChanges, leastQuietGaps*usualGap) && d.replacesMost(stops) {
			return "That began " + rounded.Duration(onset.Sub(from)) + " after a deployment, so check what it changed."
		}
	}
	return ""
}

// replacesMost reports whether most of the group stopped, and other members joined meanwhile.
func (d *diagnoser) replacesMost(stops []incident.Fault) bool {
	from, to := stops[0].At, stops[len(stops)-1].At.Add(betweenChanges)
	joined := count(d.Fleet, func(m *incident.Member) bool { return from.Add(-time.Minute) <= m.Joined && m.Joined < to })
	return joined >= len(stops) && 2*len(stops) > d.sizeBefore(from)
}

// AsSecondSentence inserts a sentence where a full screen still shows it.
func AsSecondSentence(text, sentence string) string {
	first, rest, found := strings.Cut(text, ". ")
	if !found || sentence == "" {
		return strings.TrimSpace(text + " " + sentence)
	}
	return first + ". " + sentence + " " + rest
}

func afterStop(stop time.Duration) string {
	return "The timeouts began after " + rounded.Duration(stop) + " without members, so a backlog may have filled the batches."
}

// noteOnset adds the deployment or the stop with which an incident began to its cause. Either can lie in an earlier episode.
func noteOnset(in *finding.Incident, g *incident.Group) {
	lead := in.Findings[0]
	if !lead.Verdict.Problem() || lead.Rank == 0 {
		return
	}
	onset := SinceDeployment(g, incident.GroupFaults(in.Group.Faults)[lead.Rank-1][0].Symptom)
	if lead.Verdict == finding.PollTimeout && in.Count == 1 && newDiagnoser(in.Group, incident.Options{}).stopBeforeTimeouts() == 0 {
		if stop := newDiagnoser(g, incident.Options{}).stopBeforeTimeouts(); stop > 0 {
			onset = afterStop(stop)
		}
	}
	in.Findings = slices.Clone(in.Findings)
	in.Findings[0].Cause = AsSecondSentence(lead.Cause, onset)
}
