package analysisreport

import (
	"cmp"
	"strconv"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/phrase"
	"simulate/internal/picture/logged"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
)

const dayLayout = "2006-01-02 15:04:05.000"

// notes tells what a reader has to know before the numbers.
func (a *Analysis) notes(p *textfmt.Page) {
	if a.Cut {
		p.Para("", "", p.Bad("INTERRUPTED")+": this report covers only the lines read so far.")
	}
	if text := phrase.ThresholdsWords(a.Thresholds); text != "" {
		p.Para("", "", text)
	}
	if len(a.Groups) == 0 {
		p.Para("", "  ", a.nothing())
	}
	p.Labelled("Warning", a.cautions()...)
}

// nothing says why an analysis has no groups.
func (a *Analysis) nothing() string {
	unwanted, others := logs.PassedOver(a.Sources)
	if unwanted == 0 {
		return nothingFound
	}
	text := "INCONCLUSIVE: the filters exclude everything. " + metrics.Plural(int(unwanted), "record") + " about groups are "
	if len(others) == 0 {
		return text + "before --since."
	}
	for i, name := range others {
		others[i] = textfmt.Clean(name)
	}
	return text + "not matched by --group, or are before --since. The logs contain " + textfmt.ListedTo(mostOthers, others) + "."
}

// mostOthers is how many groups are named that were not asked for.
const mostOthers = 10

const nothingFound = "INCONCLUSIVE: no line is about a consumer group. Use the server.log of the group's coordinator, or a consumer's log " +
	"at INFO. librdkafka needs debug=cgrp, and Redpanda needs trace logging."

// headline says what was read and of which time.
func (a *Analysis) headline() string {
	text := "Logs"
	if len(a.Sources) > 0 {
		text = a.sourceNames()
	}
	text += ": " + metrics.Plural(len(a.Groups), "group")
	switch {
	case a.From == logs.NoTime && len(a.Groups) == 0: // only the records about groups are dated
		return text
	case a.From == logs.NoTime:
		return text + ", no timestamps"
	}
	text += ", " + a.time(a.From).Format(dayLayout) + " to " + a.time(a.To).Format(dayLayout) + " (" + timed(a.To.Sub(a.From)) + ")"
	if a.Location != nil {
		text += ", " + a.Location.String()
	}
	return text
}

// groupName names a group; what clients log without saying of which group is put together.
func groupName(g *incident.Group) string { return cmp.Or(textfmt.Short(g.Name), "(unnamed)") }

// verdict says how a group is at the end of the logs.
func (a *Analysis) verdict(g *incident.Group) string {
	text := "Group " + groupName(g)
	if onlySampled(g) {
		return text + a.lastSeen(g.Samples)
	}
	switch g.State {
	case incident.Unknown:
		text += " is in an unknown state"
	case incident.Elsewhere:
		text += " has no coordinator among the brokers in these logs"
	case incident.Dead:
		text += " is Dead (deleted or expired)"
	case incident.Reconciling:
		text += " is still reconciling" + afterLast(g)
	case incident.PreparingRebalance, incident.CompletingRebalance:
		text += " is still in " + g.State.String() + afterLast(g)
	default:
		text += " is " + g.State.String()
	}
	if g.Generation != logs.Unknown {
		text += ", " + generationNoun(g) + " " + strconv.Itoa(int(g.Generation))
	}
	if g.Members != logs.Unknown {
		text += ", " + metrics.Plural(g.Members, "member")
	}
	return text
}

// afterLast says for how long a group has been in its last state, when that is known.
func afterLast(g *incident.Group) string {
	if len(g.Spans) == 0 {
		return ""
	}
	last := &g.Spans[len(g.Spans)-1]
	switch {
	case last.For() == 0:
		return ""
	case last.Lost:
		return ", or its end is not logged"
	}
	return " after " + timed(last.For())
}

func generationNoun(g *incident.Group) string {
	if g.Consumer {
		return "epoch"
	}
	return "generation"
}

// epochSaid says who computed an epoch's assignment, how long members took to reach it, and how it ended.
func epochSaid(g *incident.Group, e *incident.Epoch) string {
	text := "epoch " + strconv.Itoa(int(e.Epoch)) + ": "
	if e.Assignor != "" {
		text += "assigned by " + textfmt.Short(e.Assignor)
		if e.ComputedIn > 0 {
			text += " in " + timed(e.ComputedIn)
		}
		text += "; "
	}
	if !logged.ProgressLogged(g, e) {
		return strings.TrimRight(text, ":; ")
	}
	text += metrics.Plural(e.Members, "member") + " reached it"
	if len(e.Reached) == e.Members && e.Members > 0 && e.At != logs.NoTime {
		times := make([]string, e.Members)
		for i := range times {
			times[i] = timed(e.Reached[i].At.Sub(e.At))
		}
		text += " after " + textfmt.Listed(times)
	} else if e.Members > 0 {
		text += after(" in ", e.At, e.Until)
	}
	switch {
	case e.Superseded:
		text += "; the next one began" + after(" after ", e.At, e.Until) + ", before all members reached it"
	case e.Open:
		text += "; still in progress"
	}
	return text
}

func rebalanceCounts(g *incident.Group) string {
	if g.Count == 0 {
		return "No rebalance was logged"
	}
	text := metrics.Plural(g.Count, "rebalance") + ", " + strconv.Itoa(g.Completed) + " completed"
	if reasons := reasonsWords(g.ByReason); reasons != "" {
		text += ": " + reasons
	}
	return text
}

// unseenWords counts the rebalances that only generations tell.
func unseenWords(g *incident.Group) string {
	if g.UnseenCount == 0 {
		return ""
	}
	return "; generation numbers show " + strconv.Itoa(g.UnseenCount) + " more that are not logged"
}

// stuckStory tells of a stay: how long, who was missing, and until when.
func (a *Analysis) stuckStory(g *incident.Group, s *incident.Stuck) []string {
	was, when := " was in ", a.when(s.Since)+" to "+a.when(s.Until)
	if s.Open {
		was, when = " has been in ", "since "+a.when(s.Since)+", to the end of the logs"
	}
	lines := []string{groupName(g) + was + s.State.String() + " for " + timed(s.For()) + " (" +
		generationWords(g, s.Generation) + when + ")"}
	request := "JoinGroup"
	if s.State == incident.CompletingRebalance {
		request = "SyncGroup"
	}
	switch {
	case len(s.Missing) > 0 && s.Open:
		lines = append(lines, "waits for "+request+" from "+textfmt.Listed(memberNames(s.Missing)))
	case len(s.Missing) > 0:
		lines = append(lines, "waited for "+request+" from "+textfmt.Listed(memberNames(s.Missing))+" until "+a.when(s.Until))
	default:
		lines = append(lines, "the logs do not say whose "+request+" was missing")
	}
	return lines
}

func generationWords(g *incident.Group, n int32) string {
	if n == logs.Unknown {
		return ""
	}
	return generationNoun(g) + " " + strconv.Itoa(int(n)) + ", "
}

// anomalyLines has a line for those of one kind and one client; of many lines the first, unless all are wanted.
func (a *Analysis) anomalyLines(g *incident.Group, all bool) []string {
	type about struct {
		kind metrics.AnomalyKind
		who  string
	}
	var rows [][]*incident.Anomaly
	places := map[about]int{}
	for i := range g.Anomalies {
		n := &g.Anomalies[i]
		key := about{n.Kind, n.Who}
		row, known := places[key]
		if !known {
			row = len(rows)
			places[key] = row
			rows = append(rows, nil)
		}
		rows[row] = append(rows[row], n)
	}
	var lines []string
	for i, row := range rows {
		if i == 2*textfmt.Few && len(rows) > 2*textfmt.Few+1 && !all {
			return append(lines, "... "+metrics.Plural(len(rows)-i, "more line")+" omitted ...")
		}
		lines = append(lines, a.alike(row))
	}
	return lines
}

// alike describes anomalies of one kind and one client.
func (a *Analysis) alike(row []*incident.Anomaly) string {
	n := row[0]
	text := phrase.AnomalyNoun(&metrics.Anomaly{Kind: n.Kind, Count: n.Count, Who: n.Who}) + a.span(n.Since, n.Until)
	if more := len(row) - 1; more > 0 {
		text += ", and " + metrics.Plural(more, "time") + " more until " + a.when(row[more].Until)
	}
	return text
}

// moveWords says what a broker said about an offsets partition.
func moveWords(m *incident.Move) string {
	text := "broker " + brokerName(m.Broker) + ": " + strings.ReplaceAll(m.Kind.String(), "-", " ")
	if m.Partition != logs.Unknown {
		text += " " + strconv.Itoa(int(m.Partition))
	}
	if m.For > 0 {
		text += " in " + timed(m.For)
	}
	return text
}
