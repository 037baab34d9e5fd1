package analysisreport

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/phrase"
	"simulate/internal/picture/logged"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// AnalysisText writes the report at 80 columns: the worst incident on one screen, or with o.All every group in full.
func AnalysisText(w io.Writer, a Analysis, o textfmt.TextOptions) error {
	p := &textfmt.Page{Color: o.Color, All: o.All}
	t := analysisText{Page: p, stuckAfter: metrics.Duration(a.StuckAfter), a: &a, quoted: map[logs.Place]bool{}}
	groups := a.urgent()
	if len(groups) > 0 && !o.All {
		t.screen(groups)
	} else {
		t.full(groups)
	}
	t.unparsed()
	_, err := w.Write(p.Bytes())
	return err
}

func (t *analysisText) full(groups []*incident.Group) {
	if len(groups) == 0 {
		t.a.notes(t.Page)
	}
	for i, g := range groups {
		if i > 0 {
			t.Blank()
		}
		t.answer(groups, i, everything)
		t.incidentCauses(g)
		if i == 0 && len(groups) > 1 {
			t.overview(groups)
		}
		t.g = g
		t.group()
	}
	t.moves()
	t.List("Input", append([]string{t.a.headline()}, t.a.inputNotes()...))
}

// incidentCauses writes the cause and the fixes of each incident after the worst.
func (t *analysisText) incidentCauses(g *incident.Group) {
	for i, in := range t.a.diagnosis(g).Incidents {
		if f := &in.Findings[0]; i > 0 && !in.Routine {
			t.Blank()
			t.Para("", "  ", "Incident "+strconv.Itoa(i+1)+": "+t.a.dated(g, &in))
			t.Labelled("Cause", shortIDs(f.Cause))
			if len(f.Lines) > 0 {
				t.Labelled("Evidence", t.a.quoted(f.Lines[0]))
			}
			t.fixes(f, unlimited)
		}
	}
}

// analysisText writes what logs say of one group after the other.
type analysisText struct {
	*textfmt.Page
	stuckAfter string
	a          *Analysis
	g          *incident.Group
	quoted     map[logs.Place]bool // what a reader has seen
}

// overview has a line for each group.
func (t *analysisText) overview(groups []*incident.Group) {
	table := textfmt.Table{Head: []string{"Group", "Verdict", "Rebalances", "Evicted", "Stuck", "Stable"}, Align: "ll"}
	for _, g := range groups {
		table.Rows = append(table.Rows, []string{
			textfmt.Shorten(groupName(g), 22), strings.ToLower(t.a.findings(g)[0].Label()), strconv.Itoa(g.Count + g.EpochCount),
			strconv.Itoa(evictedCount(g)), stuckCount(g), stableShare(g),
		})
	}
	t.Blank()
	t.Table(table)
}

// stuckCount is "?" for a group of which no rebalance could be timed.
func stuckCount(g *incident.Group) string {
	timed := func(r incident.Rebalance) bool { return !untimed(r) }
	if g.StuckCount == 0 && !slices.ContainsFunc(g.Rebalances, timed) {
		return noTime
	}
	return strconv.Itoa(g.StuckCount)
}

func untimed(r incident.Rebalance) bool {
	return r.At == logs.NoTime || r.Headless || r.Lost || r.Ended == metrics.Open
}

// stuckWords says whether the group was stuck. It says "none" only of rebalances whose start and end are logged.
func (t *analysisText) stuckWords() string {
	g, threshold := t.g, " (threshold "+t.stuckAfter+")"
	switch {
	case g.StuckCount > 0:
		return t.Bad(metrics.Plural(g.StuckCount, "rebalance")) + threshold
	case g.From == logs.NoTime:
		return "unknown: the log has no timestamps"
	case len(g.Stuck) > 0:
		return "a member blocked a rebalance; the logged wait is below " + t.stuckAfter
	case g.Reconciliation.Slowest.For() > 0:
		return "the slowest logged revocation took " + textfmt.Duration(g.Reconciliation.Slowest.For()) + threshold
	case stuckCount(g) == noTime:
		return "unknown: the log has no complete rebalance"
	case g.UnseenCount > 0 || slices.ContainsFunc(g.Rebalances, untimed):
		return "none of the fully logged rebalances" + threshold + "; unknown for the others"
	}
	return "none" + threshold
}

// stableShare says for which part of the time that the log knows the group was Stable.
func stableShare(g *incident.Group) string {
	known := observed(g) - g.TimeIn[incident.Unknown]
	if known <= 0 {
		return noTime
	}
	return phrase.Percent(float64(g.TimeIn[incident.Stable])/float64(known), 1) + "%"
}

// observed is the time that the spans of a group cover.
func observed(g *incident.Group) time.Duration {
	var sum time.Duration
	for _, d := range g.TimeIn {
		sum += d
	}
	return sum
}

func (t *analysisText) group() {
	t.Blank()
	t.Para("", "", t.a.verdict(t.g))
	if onlySampled(t.g) {
		t.Facts(t.a.memberFacts(t.g, true))
		t.missing()
		return
	}
	t.causes()
	t.rebalances()
	t.epochs()
	t.times()
	t.Facts(t.a.memberFacts(t.g, true))
	t.stays()
	t.anomalies()
	t.missing()
}

func (t *analysisText) causes() {
	for i, c := range t.a.causesOf(t.g) {
		if i == 0 {
			t.Line("  All causes")
		}
		t.Para("    "+strconv.Itoa(i+1)+"  ", "       ", c.Sentence)
		t.quotes("       ", c.Lines)
	}
}

// quotes writes the log lines behind a statement.
func (t *analysisText) quotes(margin string, lines []logs.Place) {
	for _, place := range lines {
		t.quote(margin, place)
	}
}

// quote writes a line of a log in at most three lines, and of one that stands above only where it is.
func (t *analysisText) quote(margin string, place logs.Place) {
	at := t.a.place(place)
	if t.quoted[place] {
		t.Para(margin, margin+"  ", at+"  (above)")
		return
	}
	t.quoted[place] = true
	text := spoken(t.a.Quotes[place])
	t.Para(margin, margin+"  ", strings.TrimSpace(at+"  "+truncated(text, 3*(textfmt.Width-len(margin)-2)-textfmt.Columns(at)-12)))
}

// What a layout and Kafka's own prefix put before a message of the coordinator or of a client, and a logger behind it.
var (
	stamped  = regexp.MustCompile(`^.*?\[thrd:[^\]]*\]: |^(?:[A-Z]+,? )?\[?\d{4}[-/]\d\d[-/]\d\d[ T][\d:.,]+Z?(?: #\d+)?\]? +(?:[A-Z]+ +)?(?:-- : )?`)
	spring   = regexp.MustCompile(`^.*? --- \[.*? : |^- (?:\S+ - )?[A-Z]+ - `) // or Python's usual layout
	envelope = regexp.MustCompile(`^.*?\[(?:GroupCoordinator|GroupMetadataManager|Group Metadata Manager|Consumer|Worker) [^\]]*\]:? `)
	logger   = regexp.MustCompile(` \((?:kafka|org\.apache\.kafka)\.[\w.$:]+(?:\).*)?$`)
	// The packages of an exception would fill a short quote.
	packages = regexp.MustCompile(`^(?:Exception in thread "main" )?(?:Caused by: )?(?:[a-z]\w*\.)+(\w+(?:Exception|Error): )`)
)

// spoken returns what a line says: without its envelope where that is Kafka's, and with short ids.
func spoken(line string) string {
	whole := textfmt.Clean(line)
	line = envelope.ReplaceAllString(whole, "")
	if line != whole && strings.HasPrefix(whole, "{") {
		line, _, _ = strings.Cut(line, `","`) // the next field
	}
	line = stamped.ReplaceAllString(line, "")
	line = spring.ReplaceAllString(line, "")
	line = packages.ReplaceAllString(logger.ReplaceAllString(line, ""), "$1")
	return strings.Join(strings.Fields(textfmt.ShortUUIDs(line, "…")), " ")
}

// truncated cuts the end off a long text.
func truncated(text string, most int) string {
	if runes := []rune(text); len(runes) > most {
		return string(runes[:max(0, most-1)]) + "…"
	}
	return text
}

func (t *analysisText) rebalances() {
	g := t.g
	if g.Consumer && g.Count == 0 {
		return // it has epochs
	}
	t.Para("  ", "    ", rebalanceCounts(g)+unseenWords(g))
	if len(g.Rebalances) == 0 {
		return
	}
	if shown := len(g.Rebalances); shown < g.Count {
		t.Para("    ", "    ", "the last "+strconv.Itoa(shown)+"; "+metrics.Plural(g.Count-shown, "earlier one")+" omitted")
	}
	t.table(t.a.rebalanceRows(g, 0))
}

func epochCounts(g *incident.Group) string {
	note := "the log does not say when members reached each"
	if slices.ContainsFunc(g.Epochs, func(e incident.Epoch) bool { return logged.ProgressLogged(g, &e) }) {
		note = "members learn of each with their heartbeats, every 5s by default"
	}
	return metrics.Plural(g.EpochCount, "epoch") + ": " + note
}

// epochs has a line for each of the last epochs of the consumer protocol.
func (t *analysisText) epochs() {
	g := t.g
	if g.EpochCount == 0 {
		return
	}
	t.Para("  ", "    ", epochCounts(g))
	if shown := len(g.Epochs); shown < g.EpochCount {
		t.Para("    ", "    ", "the last "+strconv.Itoa(shown)+"; "+metrics.Plural(g.EpochCount-shown, "earlier one")+" omitted")
	}
	for i := range g.Epochs {
		t.Para("    "+t.a.when(g.Epochs[i].At)+" ", "      ", epochSaid(g, &g.Epochs[i]))
	}
}

func (t *analysisText) times() {
	rows := statesOf(t.g)
	if len(rows) == 0 {
		return
	}
	t.Para("  ", "    ", fmt.Sprintf("%-21s %14s  %8s  %14s", "Time in state", "total", "share", "longest"))
	for _, row := range rows {
		t.Para("    ", "    ", fmt.Sprintf("%-19s %14s  %8s  %14s", row.State, row.Total, row.Share, row.Longest))
	}
}

// stateTitles are the states of the table of times, in its order.
var stateTitles = []struct {
	state incident.State
	title string
}{
	{incident.Empty, "Empty"}, {incident.PreparingRebalance, "PreparingRebalance"}, {incident.CompletingRebalance, "CompletingRebalance"},
	{incident.Reconciling, "reconciling"}, {incident.Stable, "Stable"}, {incident.Dead, "Dead"}, {incident.Elsewhere, "other coordinator"},
	{incident.Unknown, "unknown"},
}

// statesOf has a row for each state in which the group was.
func statesOf(g *incident.Group) []textfmt.TimeRow {
	var rows []textfmt.TimeRow
	for _, s := range stateTitles {
		if total := g.TimeIn[s.state]; total > 0 {
			rows = append(rows, textfmt.TimeRow{State: s.title, Total: timed(total), Share: phrase.Percent(g.Share(s.state), 1) + "%", Longest: timed(g.Longest[s.state])})
		}
	}
	return rows
}

func (t *analysisText) stays() {
	list := t.g.Stuck
	t.Fact("Stuck", t.stuckWords())
	t.Long(len(list), "rebalance", func(int) int { return 1 }, func(i int) {
		for n, line := range t.a.stuckStory(t.g, &list[i]) {
			t.Para(textfmt.Indent(4+2*min(n, 1)), textfmt.Indent(6+2*min(n, 1)), line)
		}
		t.quotes("      ", list[i].Lines)
	})
}

func (t *analysisText) anomalies() {
	name := "Anomalies"
	for _, line := range t.a.anomalyLines(t.g, true) {
		t.Fact(name, line)
		name = ""
	}
}

func (t *analysisText) missing() {
	for i, text := range t.g.Missing {
		if i == 0 {
			t.Line("  Logs to collect next")
		}
		t.Para("    - ", "      ", textfmt.Clean(text))
	}
}

func (t *analysisText) moves() {
	list := t.a.Moves
	if len(list) == 0 {
		return
	}
	t.Blank()
	t.Para("", "", metrics.Plural(t.a.MoveCount, "line")+" about coordinators")
	t.Long(len(list), "line", func(int) int { return 1 }, func(i int) {
		t.Para("  ", "    ", t.a.when(list[i].At)+"  "+moveWords(&list[i])+"  "+t.a.place(list[i].Line))
	})
}

func (t *analysisText) unparsed() {
	if len(t.a.Unparsed) == 0 {
		return
	}
	t.Blank()
	t.Para("", "", "Unrecognised lines")
	for _, q := range t.a.Unparsed {
		t.Para("  ", "    ", t.a.place(q.Place)+"  "+truncated(spoken(q.Text), 400))
	}
}

// reasonsWords lists the reasons of rebalances with their numbers.
func reasonsWords(by map[trace.Reason]int) string {
	var words []string
	for _, c := range reasonCounts(by) {
		words = append(words, strconv.Itoa(c.n)+" "+c.name())
	}
	return strings.Join(words, ", ")
}
