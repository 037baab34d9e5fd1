package diagnosis

import (
	"slices"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/rounded"
	"simulate/sim/trace"
)

// fewTopicChanges is how many rebalances one change of a topic causes: the leader's, and one of a member that notices later.
const fewTopicChanges = 2

// addedPartitions warns of a loss that the logs do not show, because the rebalance itself is quick.
const addedPartitions = "If partitions were added, auto.offset.reset=latest skipped the records that reached them before that rebalance."

// topicChangeTitle names a routine incident that can still lose records.
const topicChangeTitle = "topic change, which can skip records"

// TopicChange describes a single change of topic metadata beside a deployment or scaling, or returns "".
func TopicChange(g *incident.Group) string {
	if what, r := topicChange(g); r != nil {
		return what + " " + addedPartitions
	}
	return ""
}

// topicChange returns the first rebalance that a change of topics started, and a sentence about it. It returns nil if there is
// none, or if topics keep changing.
func topicChange(g *incident.Group) (string, *incident.Rebalance) {
	c := first(g.Causes, func(c *incident.Cause) bool { return c.Kind == incident.MetadataChanges })
	if c == nil || clientOf(g).library == logs.Connect || !c.Possible && c.Rebalances > fewTopicChanges {
		return "", nil
	}
	for i := 1; i < len(g.Rebalances); i++ {
		r := &g.Rebalances[i]
		rejoined := r.Reason == trace.MemberRejoined || r.Reason == trace.LeaderRejoined
		tooLateForSecondRound := r.At.Sub(g.Rebalances[i-1].Until) > incident.DefaultStuckAfter
		switch {
		case strings.Contains(r.ClientReason, "metadata"), rejoined && strings.Contains(r.ClientReason, "topic"):
			return "Topic metadata changed too.", r
		case strings.Contains(r.ClientReason, "subscription has changed"):
			return "A subscription changed too, as when a new topic matches a pattern.", r
		case rejoined && c.Possible && tooLateForSecondRound:
			return "A member also rejoined by itself, as after a slow revoke callback or a topic change.", r
		}
	}
	return "", nil
}

// topicChangeBeside returns the incident of a topic change that a client logged, unless another incident is about it.
func (d *diagnoser) topicChangeBeside(all []finding.Incident) []finding.Incident {
	isAboutIt := func(f finding.Finding) bool { return f.Name == incident.MetadataChanges.String() }
	_, r := topicChange(d.Group)
	if r == nil || r.ClientReason == "" || !all[0].Findings[0].Verdict.Problem() || slices.ContainsFunc(d.findings, isAboutIt) {
		return nil
	}
	in := d.newIncident(topicChangeTitle, r.At)
	in.Routine, in.Findings = true, foundAt(r.At, finding.NoProblem, "rebalanced for a topic change", finding.Explanation{
		Name: incident.MetadataChanges.String(), Cause: addedPartitions,
	})
	wait := first(d.Faults, func(f *incident.Fault) bool { return f.Symptom == incident.SymptomLateJoin && f.At == r.At })
	if wait != nil && r.For() > d.stuckAfter && all[0].Findings[0].At != r.At { // no other incident is about that wait
		stuck := foundAt(r.At, finding.Stuck, "waited "+rounded.Duration(r.For())+" after a topic change", d.explain(wait, nil, true))
		in.Routine, in.Title, in.Findings = false, "stuck rebalance after a "+topicChangeTitle, append(stuck, in.Findings...)
	}
	return []finding.Incident{in}
}
