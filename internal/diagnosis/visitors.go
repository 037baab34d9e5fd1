package diagnosis

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
)

// Visitor describes a member that may have exited, whose client ID is unlike the others', and that keeps joining for short
// times. A job or a tool with a copied group.id does that. It returns "" for the faults of other members.
func Visitor(g *incident.Group, f *incident.Fault) string {
	const leastVisits, leastAbsence = 3, 2 * time.Minute
	name := application(incident.ClientOf(f.Member))
	isExit := func(k incident.FaultKind) bool {
		return k == incident.FaultDeployment || k == incident.FaultRestart || k == incident.FaultCrash
	}
	if name == "" || g.UsedConsumerProtocol() || !slices.ContainsFunc(f.Kinds, isExit) {
		return ""
	}
	isOther := func(m incident.Member) bool { return application(incident.ClientOf(m.ID)) != name }
	visits := slices.DeleteFunc(slices.Clone(g.Fleet), isOther)
	isResident := func(m incident.Member) bool { return isOther(m) && m.Left == logs.NoTime }
	isUntimed := func(m incident.Member) bool { return m.Joined == logs.NoTime }
	if len(visits) < leastVisits || !slices.ContainsFunc(g.Fleet, isResident) || slices.ContainsFunc(visits, isUntimed) {
		return ""
	}
	for i, next := range visits[1:] {
		m := visits[i]
		if m.Left == logs.NoTime || next.Joined.Sub(m.Left) < max(leastAbsence, m.Left.Sub(m.Joined)) {
			return ""
		}
	}
	return incident.ClientOf(f.Member) + " is absent most of the time, and its client ID is unlike the others': " +
		"a job or a tool may share the group.id."
}

// application returns the first word of a client ID, which the replicas of an application share.
func application(client string) string {
	if end := strings.IndexFunc(client, func(r rune) bool { return !unicode.IsLetter(r) }); end >= 0 {
		return client[:end]
	}
	return client
}

func (d *diagnoser) onlyVisitorLeft() bool {
	return d.onlyLeaver() != "" && Visitor(d.Group, &d.leaves[0]) != ""
}

// noteVisitor puts a shared group.id first among the explanations for the loss of a member.
func (d *diagnoser) noteVisitor(e *finding.Explanation, f *incident.Fault) {
	text := Visitor(d.Group, f)
	if text == "" {
		return
	}
	if late := d.cause(incident.PollTimeouts); late != nil && late.Possible && e.Name == late.Kind.String() {
		e.Cause = text // a job that runs every five minutes has the rhythm of a poll timeout
	} else {
		e.Cause = AsSecondSentence(e.Cause, text)
	}
	offerFirst(e, "another application", "its host in kafka-consumer-groups.sh --members", d.client.fixes(answer.SeparateGroups))
}
