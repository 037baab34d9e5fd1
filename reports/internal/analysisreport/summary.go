package analysisreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/textfmt"
	"simulate/reports/internal/jsonfmt"
	"simulate/sim/metrics"
)

// summary is the opening of a group's report, the same in text and HTML.
type summary struct {
	Verdict    finding.Verdict
	Label      string
	Headline   string // after the verdict's label
	Cause      string
	Evidence   []logs.Place
	Candidates textfmt.Table
	Fixes      textfmt.Table
	Also       []string
	Collect    string // the logs that would make the verdict more certain
	Next       string

	shared string // the end of Cause, if it is about other groups
}

// With returns an analysis that can be rendered. It diagnoses each group once, when its findings are first needed.
func With(a Analysis, diagnose func(*incident.Group, incident.Options) finding.Group) Analysis {
	done := map[*incident.Group]finding.Group{}
	a.diagnosed = func(g *incident.Group, o incident.Options) finding.Group {
		if _, ok := done[g]; !ok {
			done[g] = diagnose(g, o)
		}
		return done[g]
	}
	return a
}

func (a *Analysis) diagnosis(g *incident.Group) finding.Group {
	return a.diagnosed(g, incident.Options{StuckAfter: a.StuckAfter, Thresholds: a.Thresholds})
}

func (a *Analysis) findings(g *incident.Group) []finding.Finding { return a.diagnosis(g).Findings }

func (a *Analysis) summary(g *incident.Group) summary {
	findings := a.findings(g)
	f := &findings[0]
	s := summary{Verdict: f.Verdict, Label: f.Label(), Headline: a.dated(g, &a.diagnosis(g).Incidents[0]), Cause: shortIDs(f.Cause), Evidence: f.Lines}
	if shared := a.diagnosis(g).Shared; shared != nil {
		s.shared = " " + a.sharedWords(shared)
		s.Cause += s.shared
	}
	s.Candidates = textfmt.Table{Head: []string{"Possible cause", "What would confirm it"}, Align: "ll"}
	for _, c := range f.Candidates {
		s.Candidates.Rows = append(s.Candidates.Rows, []string{c.Cause, c.Check})
	}
	s.Fixes = fixTable(f.Fixes)
	for _, other := range findings[1:] {
		text := "The group " + other.Summary
		if other.Name != "" && other.Name != f.Name && len(other.Candidates) == 0 && (other.Verdict == finding.Eviction || other.Verdict == finding.Frequent) {
			text += " (" + strings.ReplaceAll(other.Name, "-", " ") + ")"
		}
		s.Also = append(s.Also, text+".")
	}
	s.Collect = textfmt.Clean(a.diagnosis(g).Collect)
	if s.Collect != "" {
		s.Next = "Collect " + strings.ToLower(s.Collect[:1]) + s.Collect[1:]
	}
	if f.Simulated && f.Verdict.Problem() {
		s.Next = strings.TrimSpace(s.Next + ` Run "simulate reproduce" on the same logs to test fixes.`)
	}
	return s
}

func (a *Analysis) sharedWords(s *finding.Shared) string {
	var names []string
	for _, name := range s.Groups {
		names = append(names, cmp.Or(textfmt.Short(name), "an unnamed group"))
	}
	what, share := "Sessions also expired", ", which may share a node, a network or a dependency."
	if s.Polled {
		what, share = "Consumers also stopped polling", ", which may share a dependency."
	}
	switch {
	case s.Broker:
		return "The same broker expired members of " + textfmt.Listed(names) + " at the same moment."
	case s.Leads:
		return what + " then in " + textfmt.Listed(names) + share
	}
	return "In another incident, at " + a.second(s.At) + ", it lost members together with " + textfmt.Listed(names) + share
}

// dated returns the headline of an incident with its time. For several evictions, that is a range, because the cause
// describes the first of them.
func (a *Analysis) dated(g *incident.Group, in *finding.Incident) string {
	f := &in.Findings[0]
	if f.At == logs.NoTime {
		return headline(g, f)
	}
	when := a.second(f.At)
	several := len(in.Members) > 1 || len(in.Members) == 1 && in.HealthyEvictions+in.MaybeHealthy > in.Count
	if lost := f.Verdict == finding.Eviction || f.Verdict == finding.PollTimeout; lost && several {
		if first := in.Members[0].At; first != logs.NoTime && first < f.At && a.second(first) != when {
			when = a.second(first) + " to " + when
		}
	}
	stillOpen := func(s incident.Stuck) bool { return s.Open && s.Since == f.At }
	if f.Verdict == finding.Stuck && slices.ContainsFunc(in.Group.Stuck, stillOpen) { // the summary names the end of the log
		when = "since " + when
	}
	return headline(g, f) + " (" + when + ")"
}

// fixTable lists fixes by the candidate that they assume, or else with their costs.
func fixTable(fixes []answer.Fix) textfmt.Table {
	t := textfmt.Table{Head: []string{"Fix"}, Align: "l"}
	for _, fix := range fixes {
		switch last := len(t.Rows) - 1; {
		case fix.If != "" && last >= 0 && t.Rows[last][1] == fix.Change:
			t.Rows[last][0] += " or\n" + fix.If
		case fix.If != "":
			t.Head, t.Align, t.Rows = []string{"If it is", "Fix"}, "ll", append(t.Rows, []string{fix.If, fix.Change})
		case fix.Cost != "":
			t.Rows = append(t.Rows, []string{fix.Change + ". " + fix.Cost + "."})
		default:
			t.Rows = append(t.Rows, []string{fix.Change + "."})
		}
	}
	return t
}

func headline(g *incident.Group, f *finding.Finding) string {
	if g.Name == "" {
		return "the group " + f.Summary
	}
	return groupName(g) + " " + f.Summary
}

// shortIDs cleans a sentence that contains names from a log, and shortens its UUIDs.
func shortIDs(text string) string { return textfmt.ShortUUIDs(textfmt.Clean(text), "") }

// Class returns the CSS class of the verdict.
func (s summary) Class() string {
	switch s.Verdict {
	case finding.NoProblem:
		return "good"
	case finding.Inconclusive:
		return "warn"
	}
	return "bad"
}

// cautions are facts about the input that could change the verdict.
func (a *Analysis) cautions() []string {
	var list []string
	for _, s := range a.Sources {
		switch text := textfmt.Short(s.Name) + ": " + textfmt.Clean(s.Warning); {
		case s.Warning == "":
		case s.Events == 0: // the report says nothing else about this source
			list = slices.Insert(list, 0, text)
		default:
			list = append(list, text)
		}
	}
	if len(list) > 1 {
		list = []string{fmt.Sprintf("%s (and %d more with --verbose)", list[0], len(list)-1)}
	}
	return list
}

// problemCount says how many of several groups have a problem.
func (a *Analysis) problemCount(groups []*incident.Group) string {
	n := slices.IndexFunc(groups, func(g *incident.Group) bool { return !a.findings(g)[0].Verdict.Problem() })
	if n < 0 {
		n = len(groups)
	}
	return fmt.Sprintf("Groups with a problem: %d of %d", n, len(groups))
}

func (t *analysisText) verdictLine(s *summary) {
	label := s.Label
	switch {
	case s.Verdict.Problem():
		label = t.Bad(label)
	case s.Verdict == finding.NoProblem:
		label = t.Good(label)
	}
	t.Para("", "  ", label+": "+s.Headline)
}

// excerpt shortens a quoted line. Kafka puts the reason last, so the text before it is dropped first.
func excerpt(place, quote string) string {
	const twoLines, threeLines = 125, 190
	whole := strings.TrimSpace(place + "  " + quote)
	if at := strings.LastIndex(quote, " due to "); at > 0 && truncated(whole, twoLines) != whole && !strings.Contains(quote, "reason: ") {
		return truncated(strings.TrimSpace(place+"  …"+quote[at:]), twoLines)
	}
	if at := strings.Index(quote, "reason: "); at > 0 && truncated(whole, twoLines) != whole {
		at = strings.LastIndexByte(quote[:at], '(')
		if at > 0 {
			quote = "… " + quote[at:]
		}
		return truncated(strings.TrimSpace(place+"  "+quote), threeLines)
	}
	return truncated(whole, twoLines)
}

type findingJSON struct {
	Verdict    finding.Verdict `json:"verdict"`
	Inferred   bool            `json:"inferred,omitempty"`
	Summary    string          `json:"summary"`
	At         *string         `json:"at"`
	Cause      *string         `json:"cause"`
	Sentence   *string         `json:"sentence"`
	Candidates []candidateJSON `json:"candidates"`
	Fixes      []fixJSON       `json:"fixes"`
	Lines      []lineJSON      `json:"lines"`
}

type candidateJSON struct {
	Cause string `json:"cause"`
	Check string `json:"confirmed_by"`
}

type fixJSON struct {
	ID     answer.FixID `json:"id"`
	If     *string      `json:"if"`
	Change string       `json:"change"`
	Effect string       `json:"effect"`
}

func (a *Analysis) findingsJSON(g *incident.Group, findings []finding.Finding) []findingJSON {
	return jsonfmt.Each(findings, func(f *finding.Finding) findingJSON {
		return findingJSON{
			Verdict: f.Verdict, Inferred: f.Inferred, Summary: headline(g, f), At: a.stamp(f.At),
			Cause: jsonfmt.Given(f.Name), Sentence: jsonfmt.Given(shortIDs(f.Cause)),
			Candidates: jsonfmt.Each(f.Candidates, func(c *finding.Candidate) candidateJSON { return candidateJSON(*c) }),
			Fixes:      jsonfmt.Each(f.Fixes, func(x *answer.Fix) fixJSON { return fixJSON{x.ID, jsonfmt.Given(x.If), x.Change, x.Cost} }),
			Lines:      jsonfmt.Each(f.Lines, a.lineJSON),
		}
	})
}

// causesOf lists causes and client errors, each with the number of rebalances that it explains.
func (a *Analysis) causesOf(g *incident.Group) []finding.Cause {
	causes := slices.Clone(a.diagnosis(g).Causes)
	for i := range causes {
		c := &causes[i]
		if c.Sentence = shortIDs(c.Sentence); c.Rebalances > 0 {
			c.Sentence += fmt.Sprintf(" [%d of %s]", c.Rebalances, metrics.Plural(g.Count, "rebalance"))
		}
	}
	return causes
}
