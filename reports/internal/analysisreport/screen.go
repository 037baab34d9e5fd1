package analysisreport

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/textfmt"
	"simulate/reports/internal/jsonfmt"
	"simulate/sim/metrics"
)

// screenLines leaves room on one screen for the command that follows the report.
const screenLines = 24

// detail says how many items of each list a report shows.
type detail struct{ fixes, incidents, groups, remarks, cause int }

const unlimited = 1 << 20

var (
	everything  = detail{unlimited, unlimited, unlimited, unlimited, unlimited}
	lastWithFix = detail{1, 2, 2, 0, 280}
	// screenDetails are tried in order until the report fits.
	screenDetails = []detail{
		{5, 5, 8, 2, 600}, {3, 3, 5, 1, 400}, {2, 3, 4, 0, 400}, {1, 3, 3, 0, 400},
		lastWithFix, {0, 2, 2, 0, 280}, {0, 1, 0, 0, 200}, {0, 0, 0, 0, 130},
	}
)

// screen writes the worst incident of the worst group, and lists the others.
func (t *analysisText) screen(groups []*incident.Group) {
	for _, d := range screenDetails {
		t.Reset()
		t.answer(groups, 0, d)
		t.otherGroups(groups[1:], d.groups)
		if bytes.Count(t.Bytes(), []byte("\n")) <= screenLines {
			return
		}
		dense := textfmt.Squeeze(t.Bytes(), screenLines)
		// A fix, the cause's details and a second incident are worth more than the blank lines.
		if d.cause <= lastWithFix.cause && bytes.Count(dense, []byte("\n")) <= screenLines {
			t.Reset()
			t.Write(dense)
			return
		}
	}
}

// answer writes the verdict of a group with its cause, impact and fixes, and then its other incidents.
func (t *analysisText) answer(groups []*incident.Group, i int, d detail) {
	g := groups[i]
	s, incidents := t.a.summary(g), t.a.diagnosis(g).Incidents
	t.verdictLine(&s)
	if i == 0 {
		if len(groups) > 1 {
			t.Para("", "  ", t.a.problemCount(groups)+t.a.alsoTroubled(groups[1:]))
		}
		t.a.notes(t.Page)
	}
	worst := &incidents[0]
	t.section(func() {
		t.Labelled("Cause", sentences(strings.TrimSuffix(s.Cause, s.shared), d.cause)+s.shared)
		if len(s.Evidence) > 0 && s.Verdict != finding.NoProblem {
			t.Labelled("Evidence", t.a.quoted(s.Evidence[0]))
		}
		if line, ok := t.a.unknownError(g); ok && (len(s.Evidence) == 0 || line != s.Evidence[0]) {
			t.Labelled("Caution", "An unrecognised error may point to another cause: "+t.a.quoted(line))
		}
		if len(worst.Members) > 1 && d.incidents > 2 { // a fix is worth more than this list
			t.Labelled("Members", t.a.members(worst.Members))
		} else if len(worst.Members) > 2 { // the cause names only one
			t.Labelled("Members", textfmt.AndOthers(textfmt.Short(worst.Members[0].Client), len(worst.Members)))
		}
		if onlySampled(g) {
			t.Labelled("Samples", t.a.verdict(g))
		} else if s.Verdict.Problem() {
			t.Labelled("Impact", impact(worst)...)
		}
		if worst.Count > 1 && !worst.Routine {
			t.Labelled("Repeats", t.a.repeats(worst))
		}
	})
	t.section(func() { t.fixes(&worst.Findings[0], d.fixes) })
	t.section(func() { t.otherIncidents(incidents, d.incidents) })
	t.section(func() {
		t.Labelled("Also", limited(t.a.symptoms(worst), d.remarks)...)
		t.Labelled("Routine", t.a.routine(incidents, d.incidents+1))
		t.Labelled("Collect", s.Collect)
		if !t.All {
			t.Labelled("Warning", limited(t.a.warnings(), max(1, d.remarks))...)
		}
	})
}

// section puts a blank line before what a function writes, if it writes anything.
func (t *analysisText) section(write func()) {
	t.Blank()
	before := t.Len()
	if write(); t.Len() == before {
		t.Truncate(before - 1)
	}
}

// sentences shortens a text by whole sentences, if its first one fits.
func sentences(text string, most int) string {
	if len(text) <= most {
		return text
	}
	if end := strings.LastIndex(text[:most+1], ". "); end > 0 {
		return text[:end+1]
	}
	return truncated(text, most)
}

// alsoTroubled names the further groups with a problem, because their table may not fit.
func (a *Analysis) alsoTroubled(groups []*incident.Group) string {
	var names []string
	for _, g := range groups {
		if a.findings(g)[0].Verdict.Problem() {
			names = append(names, textfmt.Shorten(groupName(g), 24))
		}
	}
	if len(names) == 0 {
		return ""
	}
	return " (also " + textfmt.Listed(names) + ")"
}

func (a *Analysis) members(list []finding.Member) string {
	var names []string
	for _, m := range list {
		names = append(names, textfmt.Shorten(shortIDs(m.Client), 30)+" ("+a.second(m.At)+")")
	}
	if more := len(names) - 3; more > 0 {
		return strings.Join(names[:3], ", ") + " and " + strconv.Itoa(more) + " more"
	}
	return strings.Join(names, ", ")
}

func limited[T any](list []T, most int) []T { return list[:min(most, len(list))] }

func (a *Analysis) quoted(line logs.Place) string {
	const longestQuote = 640 // bytes that the reader keeps of a line
	text := spoken(a.Quotes[line])
	if len(a.Quotes[line]) == longestQuote && !logger.MatchString(a.Quotes[line]) {
		text += "…"
	}
	return excerpt(a.placeAndPod(line), text)
}

func (a *Analysis) unknownError(g *incident.Group) (logs.Place, bool) {
	for _, e := range a.diagnosis(g).Incidents[0].Group.Errors {
		if e.Name == logs.UnknownError {
			return e.Lines[0], true
		}
	}
	return logs.Place{}, false
}

// warnings lists what was wrong with the input.
func (a *Analysis) warnings() []string {
	var list []string
	var unparsed int64
	for _, s := range a.Sources {
		if unparsed += s.Unparsed; s.Back > farBack {
			list = append(list, fmt.Sprintf("%s: timestamps go back by %s at line %d", textfmt.Short(s.Name), timed(s.Back), s.BackAt))
		}
	}
	list = append(list, a.Warnings...)
	if unparsed > 0 && len(a.Unparsed) == 0 {
		list = append(list, metrics.Plural(int(unparsed), "line")+" from a coordinator not recognised; --show-unparsed lists them")
	}
	for i := range list {
		list[i] = truncated(textfmt.Clean(list[i]), 130)
	}
	return list
}

// symptoms lists the further findings of an incident.
func (a *Analysis) symptoms(in *finding.Incident) []string {
	var list []string
	for _, f := range in.Findings[1:] {
		if f.Verdict.Problem() {
			list = append(list, "The group "+f.Summary+".")
		}
	}
	return list
}

// fixes writes the fixes of a known cause, or else each candidate with what would confirm it and its fix.
func (t *analysisText) fixes(f *finding.Finding, most int) {
	if len(f.Candidates) == 0 {
		var texts []string
		for _, fix := range limited(f.Fixes, max(1, most)) {
			texts = append(texts, answer.Sentences(fix))
		}
		for i, text := range texts {
			label := "Fix"
			if len(texts) > 1 {
				label += " " + strconv.Itoa(i+1)
			}
			t.Labelled(label, text)
		}
		return
	}
	table := textfmt.Table{Head: []string{"Possible cause", "What would confirm it"}, Align: "ll"}
	general := func(fix answer.Fix) bool {
		return !slices.ContainsFunc(f.Candidates, func(c finding.Candidate) bool { return c.Cause == fix.If })
	}
	shown := limited(slices.DeleteFunc(slices.Clone(f.Fixes), general), most)
	for _, c := range f.Candidates {
		cell := c.Check
		for _, fix := range shown {
			if fix.If == c.Cause {
				cell += "\nFix: " + strings.Replace(fix.Change, "Fix the ", "Repair the ", 1) + "."
			}
		}
		table.Rows = append(table.Rows, []string{c.Cause, cell})
	}
	t.Table(table)
	for _, fix := range f.Fixes {
		if general(fix) {
			t.Labelled("Fix", fix.Change+".")
		}
	}
}

// impact returns the three measures, and what the estimate of the downtime assumes.
func impact(in *finding.Incident) []string {
	downtime, note := "Downtime unknown", ""
	if in.Downtime > 0 {
		amount := textfmt.PartitionMinutes(in.Downtime) + " " + downtimeOf(in) + "-minutes"
		downtime, note = amount+" of downtime", "This is an estimate"
		var assumed []string
		if in.Session > 0 {
			assumed = append(assumed, "a "+metrics.Duration(in.Session)+" session timeout")
		}
		if in.SessionIsBound {
			assumed[0] += " (an upper bound)"
		}
		if in.DefaultTimeouts {
			assumed = append(assumed, "default timeouts")
		}
		if in.KeptPolling {
			assumed = append(assumed, "no earlier hang")
		}
		if in.AllStopped {
			assumed = append(assumed, "that all members stopped")
		} else if in.OthersConsumed {
			assumed = append(assumed, "that the others kept consuming")
		}
		if assumed != nil {
			note = "This assumes " + textfmt.Listed(assumed)
		}
		if note += "."; in.SessionFromWait {
			note += " If your timeout is shorter, the old members were busy or hung until they were killed."
		}
		if in.MaybeBusy {
			downtime = amount + " down or busy"
			if len(in.Findings[0].Candidates) == 0 { // otherwise their fixes need the room
				note += " It includes the time between polls, although a long batch is not downtime."
			}
		}
	} else if in.DelaysTasks {
		note = "The tasks can stay unassigned for scheduled.rebalance.max.delay.ms (5m by default)."
	}
	evictions := metrics.Plural(in.HealthyEvictions, "healthy eviction")
	if in.MaybeHealthy > 0 {
		evictions = healthyEvictions(in) + " healthy evictions"
	}
	rebalances := metrics.Plural(in.Rebalances, "rebalance")
	if in.Rebalances == 0 {
		rebalances = "no rebalance logged in this incident"
	} else if in.Group.EpochCount > 0 && in.Group.Count == 0 { // a rebalance can span several
		rebalances = metrics.Plural(in.Rebalances, "epoch bump")
	}
	return []string{downtime + "; " + evictions + "; " + rebalances, note}
}

// downtimeOf names what the downtime of an incident counts.
func downtimeOf(in *finding.Incident) string {
	if in.Partitions == 0 {
		return "consumer"
	}
	return "partition"
}

func healthyEvictions(in *finding.Incident) string {
	if in.MaybeHealthy > 0 {
		return fmt.Sprintf("%d-%d", in.HealthyEvictions, in.HealthyEvictions+in.MaybeHealthy)
	}
	return strconv.Itoa(in.HealthyEvictions)
}

// second writes an instant without its fraction.
func (a *Analysis) second(at logs.Instant) string {
	text, _, _ := strings.Cut(a.when(at), ".")
	return text
}

// often writes "14 times, daily at 02:00".
func (a *Analysis) often(in *finding.Incident) string {
	switch text := metrics.Times(in.Count); in.Pattern {
	case "":
		return text
	case finding.Daily:
		return text + ", daily at " + a.time(in.Starts[len(in.Starts)/2]).Format("15:04")
	default:
		return text + ", " + in.Pattern
	}
}

func (a *Analysis) repeats(in *finding.Incident) string {
	text := textfmt.Capital(a.often(in)) + ", since " + a.second(in.Starts[0]) + "."
	if in.Findings[0].Verdict.Problem() { // no other verdict has an impact
		text += " The worst is shown; the impact is the sum."
	}
	return text
}

// otherIncidents lists the incidents after the first that are not routine.
func (a *Analysis) otherIncidents(incidents []finding.Incident) textfmt.Table {
	table := textfmt.Table{Head: []string{"", "Other incidents", "When", "Downtime", "Healthy evictions"}, Align: "lllrr"}
	if incidents[0].Downtime == 0 { // otherwise the impact above gives the unit, and says what the figures assume
		table.Head[3], table.Head[4] = "Est. downtime,\n"+downtimeOf(&incidents[0])+"-min", "Healthy\nevictions"
	}
	for i := 1; i < len(incidents); i++ {
		in := &incidents[i]
		if in.Routine {
			continue
		}
		when, downtime := a.often(in), noTime
		if in.Count == 1 {
			if when = a.second(in.Starts[0]); in.Further > 0 {
				when += " and " + strconv.Itoa(in.Further) + " more"
			}
		}
		if in.Downtime > 0 {
			if downtime = textfmt.PartitionMinutes(in.Downtime); in.MaybeBusy {
				downtime = "up to " + downtime
			}
		}
		number := strconv.Itoa(len(table.Rows) + 2)
		table.Rows = append(table.Rows, []string{number, textfmt.Clean(in.Title), when, downtime, healthyEvictions(in)})
	}
	return table
}

func (t *analysisText) otherIncidents(incidents []finding.Incident, most int) {
	table := t.a.otherIncidents(incidents)
	more := len(table.Rows) - most
	if table.Rows = limited(table.Rows, most); len(table.Rows) > 0 {
		t.Table(table)
	}
	if more > 0 {
		t.Line("... and " + metrics.Plural(more, "more incident") + " (--verbose)")
	}
}

// routine lists what needs no fix, unless that is only the verdict again.
func (a *Analysis) routine(incidents []finding.Incident, most int) string {
	var list []string
	for i := range incidents {
		switch in := &incidents[i]; {
		case !in.Routine || len(incidents) == 1 && in.Count == 1:
		case in.Count > 1:
			list = append(list, in.Title+" ("+a.often(in)+")")
		default:
			list = append(list, in.Title+" ("+a.second(in.Starts[0])+")")
		}
	}
	if len(list) == 0 {
		return ""
	}
	if more := len(list) - most; more > 0 {
		list = append(list[:most], strconv.Itoa(more)+" more")
	}
	return textfmt.Capital(textfmt.Clean(strings.Join(list, "; "))) + "."
}

// otherGroups has a line for each further group, as far as there is room. Those with a problem come first.
func (t *analysisText) otherGroups(groups []*incident.Group, most int) {
	groups = slices.DeleteFunc(slices.Clone(groups), func(g *incident.Group) bool { // the count above has them
		return len(groups) > 2 && t.a.findings(g)[0].Verdict == finding.NoProblem
	})
	if len(groups) == 0 || most == 0 {
		return
	}
	if len(groups) == most+1 { // its row needs no more room than a line that counts it
		most++
	}
	table := textfmt.Table{Head: []string{"Other groups", "Verdict", "Cause"}, Align: "lll"}
	for _, g := range limited(groups, most) {
		worst := &t.a.diagnosis(g).Incidents[0]
		table.Rows = append(table.Rows, []string{
			textfmt.Shorten(groupName(g), 24), strings.ToLower(worst.Findings[0].Label()), truncated(textfmt.Clean(worst.Title), 33),
		})
	}
	t.Blank()
	t.Table(table)
	if more := len(groups) - most; more > 0 {
		t.Line("... and " + metrics.Plural(more, "more group") + " (--verbose, or --group NAME)")
	}
}

type incidentJSON struct {
	Cause            string          `json:"cause"`
	Routine          bool            `json:"routine"`
	From             *string         `json:"from"`
	To               *string         `json:"to"`
	Count            int             `json:"count"`
	Starts           []*string       `json:"starts"`
	DowntimeMs       *jsonfmt.Millis `json:"estimated_downtime_ms"`
	HealthyEvictions int             `json:"healthy_evictions"`
	MaybeHealthy     int             `json:"undecided_evictions"`
	Rebalances       int             `json:"rebalances"`
	Findings         []findingJSON   `json:"findings"`
}

func (a *Analysis) incidentsJSON(g *incident.Group) []incidentJSON {
	return jsonfmt.Each(a.diagnosis(g).Incidents, func(in *finding.Incident) incidentJSON {
		return incidentJSON{
			Cause: in.Title, Routine: in.Routine, From: a.stamp(in.From), To: a.stamp(in.To), Count: in.Count,
			Starts:     jsonfmt.Each(in.Starts, func(at *logs.Instant) *string { return a.stamp(*at) }),
			DowntimeMs: measured(in.Downtime.Round(time.Millisecond), in.Downtime > 0), HealthyEvictions: in.HealthyEvictions, MaybeHealthy: in.MaybeHealthy,
			Rebalances: in.Rebalances, Findings: a.findingsJSON(g, in.Findings),
		}
	})
}
