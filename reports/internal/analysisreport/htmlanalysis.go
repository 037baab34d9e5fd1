package analysisreport

import (
	"io"
	"strconv"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/picture"
	"simulate/internal/picture/logged"
	"simulate/internal/textfmt"
	"simulate/reports/internal/htmlfmt"
	"simulate/reports/internal/jsonfmt"
	"simulate/sim/metrics"
)

// Of how many groups a page tells, and how many it lists.
const (
	mostPageGroups = 50
	mostPageRows   = 1000
)

// mostLanes is how many members a page draws, each group of the same number.
const mostLanes = 500

// AnalysisHTML writes what logs say as one page that needs nothing else: for each group a timeline, with the lines of
// the logs behind each rebalance, and below it what AnalysisText says.
func AnalysisHTML(w io.Writer, a Analysis) error {
	return htmlfmt.WritePage(w, "analysis.gohtml", newAnalysisPage(&a))
}

type analysisPage struct {
	Name, About string
	Cut         bool
	Meta        []textfmt.Fact
	Overview    []overviewRow
	Problems    string
	Untold      string
	Groups      []analysedGroup
	Moves       []htmlfmt.ChainLine
	Notes       []string
	Unparsed    []htmlfmt.ChainLine

	htmlfmt.Figures
}

type overviewRow struct {
	ID, Name, State, Stable, Stuck, Verdict string
	Rebalances, Evicted                     int
}

// analysedGroup is a group of the page; what it has in common with one of a run is drawn alike.
type analysedGroup struct {
	htmlfmt.Group
	Figure      *htmlfmt.Figure
	Summary     summary
	Impact      string
	Others      textfmt.Table // the other incidents
	Evidence    []htmlfmt.ChainLine
	Causes      []toldCause
	StuckUntold int
	Missing     []string
}

type toldCause struct {
	Sentence string
	Lines    []htmlfmt.ChainLine
}

func newAnalysisPage(a *Analysis) *analysisPage {
	p := &analysisPage{Name: "Logs", Cut: a.Cut, About: htmlfmt.Flowing(func(p *textfmt.Page) { a.notes(p) })}
	p.Meta = []textfmt.Fact{{Name: "groups", Text: strconv.Itoa(len(a.Groups))}}
	if len(a.Sources) > 0 {
		p.Meta = append(p.Meta, textfmt.Fact{Name: "logs", Text: a.sourceNames()})
	}
	if a.From != logs.NoTime {
		p.Meta = append(p.Meta, textfmt.Fact{Name: "from", Text: a.time(a.From).Format(dayLayout)}, textfmt.Fact{Name: "to", Text: a.time(a.To).Format(dayLayout)})
	}
	groups := a.urgent()
	if len(groups) > 0 {
		p.Name = a.pageTitle(groups)
	}
	told := groups[:min(len(groups), mostPageGroups)]
	pictures := Pictures(*a)
	for i, g := range told {
		h := a.htmlGroup("g"+strconv.Itoa(i+1), g, len(told))
		if pictures != nil {
			htmlfmt.LinkChains(h.Chains, &pictures[i])
			h.Figure = p.Add(pictures[i])
		}
		p.Groups = append(p.Groups, h)
	}
	if len(groups) > 1 {
		p.overview(a, groups)
	}
	for i := range a.Moves {
		m := &a.Moves[i]
		p.Moves = append(p.Moves, htmlfmt.ChainLine{When: a.when(m.At), What: moveWords(m) + "  " + a.place(m.Line)})
	}
	for _, note := range a.inputNotes() {
		p.Notes = append(p.Notes, textfmt.Clean(note))
	}
	for _, q := range a.Unparsed {
		p.Unparsed = append(p.Unparsed, htmlfmt.ChainLine{When: a.place(q.Place), What: spoken(q.Text)})
	}
	return p
}

// pageTitle names the most urgent group and the time of its finding.
func (a *Analysis) pageTitle(groups []*incident.Group) string {
	title, at := groupName(groups[0]), a.findings(groups[0])[0].At
	if len(groups) > 1 {
		title += " and " + metrics.Plural(len(groups)-1, "other group")
	}
	if at == logs.NoTime {
		at = a.From
	}
	if at != logs.NoTime {
		title += ", " + a.time(at).Format("2006-01-02 15:04")
	}
	return title
}

// Pictures returns the pictures of the groups that a page tells of, the most urgent first. Logs without timestamps have none.
func Pictures(a Analysis) []picture.Picture {
	if a.From == logs.NoTime {
		return nil
	}
	groups := a.urgent()[:min(len(a.Groups), mostPageGroups)]
	var pictures []picture.Picture
	for _, g := range groups {
		window := logged.Window{From: a.From, To: a.To, Verdict: a.findings(g)[0].At, Location: a.Location, MaxMembers: mostLanes / len(groups)}
		pictures = append(pictures, logged.Picture(g, window))
	}
	return pictures
}

// overview lists the groups; the first of them have a section.
func (p *analysisPage) overview(a *Analysis, groups []*incident.Group) {
	p.Problems = a.problemCount(groups)
	for i, g := range groups[:min(len(groups), mostPageRows)] {
		row := overviewRow{
			Name: groupName(g), State: g.State.String(), Stable: stableShare(g), Verdict: strings.ToLower(a.findings(g)[0].Label()),
			Rebalances: g.Count, Evicted: evictedCount(g), Stuck: stuckCount(g),
		}
		if i < len(p.Groups) {
			row.ID = p.Groups[i].ID
		}
		p.Overview = append(p.Overview, row)
	}
	if left := len(groups) - len(p.Overview); left > 0 {
		p.Untold = metrics.Plural(left, "more group") + " omitted"
	}
}

func (a *Analysis) htmlGroup(id string, g *incident.Group, groups int) analysedGroup {
	h := analysedGroup{Summary: a.summary(g), Missing: jsonfmt.Each(g.Missing, func(m *string) string { return textfmt.Clean(*m) })}
	h.Group = htmlfmt.Group{
		ID: id, Verdict: a.verdict(g), StuckAfter: metrics.Duration(a.StuckAfter), Times: statesOf(g), Facts: a.memberFacts(g, true),
		Rebalances: rebalanceCounts(g) + unseenWords(g),
	}
	if g.Count == 0 && g.EpochCount > 0 {
		h.Rebalances = epochCounts(g)
	}
	if h.Summary.Verdict.Problem() && !onlySampled(g) {
		h.Impact = strings.TrimRight(strings.Join(impact(&a.diagnosis(g).Incidents[0]), ". "), ". ") + "."
	}
	quoted := map[logs.Place]bool{}
	h.Others = a.otherIncidents(a.diagnosis(g).Incidents)
	h.Others.Rows = limited(h.Others.Rows, mostPageRows)
	h.Evidence = a.quoteOnce(h.Summary.Evidence[:min(len(h.Summary.Evidence), 2)], quoted)
	for _, line := range a.anomalyLines(g, false) {
		h.Anomalies.Add("", line)
	}
	for _, c := range a.causesOf(g) {
		h.Causes = append(h.Causes, toldCause{c.Sentence, a.quoteOnce(c.Lines, quoted)})
	}
	if drawn := mostLanes / groups; len(g.Fleet) > drawn && a.From != logs.NoTime {
		h.Facts.Add("Drawn", "the last "+strconv.Itoa(drawn)+" of "+metrics.Plural(g.FleetCount, "member ID"))
	}
	most := htmlfmt.MostChains / groups
	for i := max(0, len(g.Rebalances)-most); i < len(g.Rebalances); i++ {
		r := &g.Rebalances[i]
		join, sync, total := rebalanceTimes(r)
		c := a.chain(id, i+1, r.At, r.Until, rebalanceSaid(r))
		c.Took = total
		c.Lines = append([]htmlfmt.ChainLine{{When: "join phase", What: join}, {When: "sync phase", What: sync}}, a.quoteOnce(r.Lines, quoted)...)
		h.Chains = append(h.Chains, c)
	}
	for i := max(0, len(g.Epochs)-most); i < len(g.Epochs); i++ {
		e := &g.Epochs[i]
		c := a.chain(id, len(g.Rebalances)+i+1, e.At, e.Until, epochSaid(g, e))
		if c.Lines = a.quoteOnce(e.Lines, quoted); !logged.ProgressLogged(g, e) { // Until is then only the start of the next epoch
			c.Length, c.Took = 0, ""
		}
		h.Chains = append(h.Chains, c)
	}
	h.Untold = max(0, g.Count+g.EpochCount-len(h.Chains))
	for _, s := range lastOf(g.Stuck, most) {
		a.tellStay(&h.Group, g, &s, quoted)
	}
	h.StuckUntold = max(0, g.StuckCount-len(h.Stuck))
	return h
}

// lastOf is the end of a list.
func lastOf[T any](list []T, most int) []T { return list[max(0, len(list)-most):] }

// chain begins the story of a rebalance. Its number is that in the picture.
func (a *Analysis) chain(group string, number int, since, until logs.Instant, what string) htmlfmt.Chain {
	c := htmlfmt.Chain{ID: group + "-rebalance-" + strconv.Itoa(number), Title: "#" + strconv.Itoa(number) + " at " + a.when(since) + ": " + what}
	if since != logs.NoTime && until != logs.NoTime {
		c.Length, c.Took = until.Sub(since), timed(until.Sub(since))
	}
	return c
}

func (a *Analysis) tellStay(h *htmlfmt.Group, g *incident.Group, s *incident.Stuck, quoted map[logs.Place]bool) {
	stay := htmlfmt.Stay{ID: h.ID + "-stuck-" + strconv.Itoa(len(h.Stuck)+1), Lines: a.stuckStory(g, s)}
	for _, l := range a.quoteOnce(s.Lines, quoted) {
		stay.Lines = append(stay.Lines, l.When+"  "+l.What)
	}
	h.Stuck = append(h.Stuck, stay)
}

// quoteOnce quotes lines of the logs, and only refers to those that the page has quoted before.
func (a *Analysis) quoteOnce(lines []logs.Place, quoted map[logs.Place]bool) []htmlfmt.ChainLine {
	list := make([]htmlfmt.ChainLine, len(lines))
	for i, place := range lines {
		list[i] = htmlfmt.ChainLine{When: a.placeAndPod(place), What: "(quoted above)"}
		if !quoted[place] {
			list[i].What, quoted[place] = truncated(spoken(a.Quotes[place]), 400), true
		}
	}
	return list
}

// sourceNames names what was read.
func (a *Analysis) sourceNames() string {
	name := textfmt.Short(a.Sources[0].Name)
	if more := len(a.Sources) - 1; more > 0 {
		name += " and " + strconv.Itoa(more) + " more"
	}
	return strings.TrimSpace(name)
}
