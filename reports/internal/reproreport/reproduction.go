package reproreport

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/textfmt"
	"simulate/reports/internal/cifmt"
	"simulate/reproduce"
	"simulate/sim/metrics"
)

// room is how many entries each list of the report may have, and how many characters a cause.
type room struct {
	causes, characters, fixes, notes, differences int

	extras int // from 2, lesser assumptions and the check beside an advised fix; from 3, the signs of untested faults
}

// The default report should fit in a screen. It becomes terse only if it exceeds mostLines.
const screen, mostLines = 26, 28

// rooms are tried in order until the report fits the screen. Other fixes give way before the advised one's warnings.
var rooms = []room{
	{2, 400, 5, 4, 3, 3}, {1, 400, 4, 4, 1, 3}, {1, 300, 3, 4, 0, 2}, {1, 300, 2, 3, 0, 2}, {1, 300, 3, 4, 0, 1},
	{1, 300, 2, 3, 0, 1}, lastFull, {1, 200, 1, 1, 0, 0}, {1, 130, 1, 1, 0, 0},
}

// lastFull is the smallest room that is not terse.
var lastFull = room{1, 200, 2, 2, 0, 0}

var unlimited = room{math.MaxInt, 400, math.MaxInt, math.MaxInt, math.MaxInt, math.MaxInt}

// page is a report that is being written.
type page struct {
	textfmt.Page
	room
	r *reproduce.Reproduction
	a answer.Incident

	markdown *cifmt.Markdown // if set, labelled texts and tables go here instead
}

func (p *page) terse() bool { return p.notes < lastFull.notes }

// Text writes the verdict, the cause and the fixes, on one screen of 80 columns. If verbose is set, it writes all
// fixes, settings and differences.
func Text(w io.Writer, r reproduce.Reproduction, a answer.Incident, verbose bool) error {
	tried := rooms
	if verbose {
		tried = []room{unlimited}
	}
	var p *page
	for _, room := range tried {
		p = &page{All: verbose, room: room, r: &r, a: a}
		p.write()
		lines, lastToShowCause := bytes.Count(p.Bytes(), []byte("\n")), room.characters == lastFull.characters
		if lines <= screen || lastToShowCause && lines <= mostLines {
			break
		}
	}
	text := p.Bytes()
	overflows := !verbose && bytes.Count(text, []byte("\n")) > mostLines
	if blank := bytes.LastIndex(text, []byte("\n\n")); overflows && blank >= 0 { // a blank line gives way before any advice
		text = slices.Delete(text, blank, blank+1)
	}
	_, err := w.Write(text)
	return err
}

func (p *page) write() {
	r := p.r
	p.Para("", "  ", headline(r, &p.a))
	p.Blank()
	p.findings()
	p.scenario()
	if p.All {
		p.details()
	}
	if len(r.Next) > 0 {
		p.Command("Next: simulate ", r.Next...)
	}
}

// findings writes the cause, the fixes and what they rest on.
func (p *page) findings() {
	r := p.r
	if r.Blocker != nil {
		p.blocker(r.Blocker)
	}
	if !p.a.OnlyBlocker {
		p.cause()
		p.fix()
		p.Blank()
	}
	p.selection()
	if r.Blocker == nil || r.Verdict != reproduce.NotReproduced || p.All {
		p.assumed()
		p.match()
	}
}

func first[T any](n int, all []T) []T { return all[:min(n, len(all))] }

func titles(c *reproduce.Cause) string {
	kinds := c.Faults
	var all []string
	for _, k := range kinds {
		title := c.Title(k)
		if len(kinds) > 1 {
			title, _, _ = strings.Cut(title, " or ")
		}
		all = append(all, title)
		if k == incident.FaultPause && c.Handler {
			all = append(all, "slow handler")
		}
	}
	if n := len(all) - 1; n > 0 {
		return strings.Join(all[:n], ", ") + " or " + all[n]
	}
	return strings.Join(all, "")
}

// sameWords reports whether two titles list the same faults, in any order.
func sameWords(a, b string) bool {
	words := func(s string) []string { return slices.Sorted(strings.FieldsSeq(strings.ReplaceAll(s, ",", ""))) }
	return slices.Equal(words(a), words(b))
}

// verdict also handles a Reproduction that a caller built without one.
func verdict(r *reproduce.Reproduction) reproduce.Verdict {
	switch {
	case r.Verdict != "":
		return r.Verdict
	case r.Rebalances.Complete():
		return reproduce.Reproduced
	case r.Rebalances.Matched == 0:
		return reproduce.NotReproduced
	}
	return reproduce.PartlyReproduced
}

func headline(r *reproduce.Reproduction, a *answer.Incident) string {
	group := cmp.Or(textfmt.Short(r.Group), "an unnamed group")
	counted := "rebalance"
	if r.Protocol == reproduce.Consumer {
		counted = "epoch bump"
	}
	what := metrics.Plural(r.Rebalances.Logged, counted) + " in " + group
	if len(r.Causes) > 0 && len(r.Causes[0].Faults) > 0 {
		what = titles(&r.Causes[0]) + " in " + group
		if slices.Contains(r.Causes[0].Faults, r.Assumed) {
			what = r.Causes[0].Title(r.Assumed) + " (assumed) in " + group
		}
	}
	if a.OtherMayBeWorse {
		what += ", but another fault may be worse"
	}
	if r.Routine && (r.EpochsOnly || a.LacksLines) {
		what += " (no fault logged)"
	} else if r.Routine {
		what += " (looks routine)"
	}
	if r.Blocker != nil {
		what = group + " " + r.Blocker.Summary
	}
	if r.Ended == reproduce.SearchInterrupted {
		what += " (interrupted)"
	}
	return map[reproduce.Verdict]string{
		reproduce.Reproduced: "REPRODUCED: ", reproduce.Approximated: "APPROXIMATED: ",
		reproduce.PartlyReproduced: "NOT FULLY REPRODUCED: ", reproduce.NotReproduced: "NOT REPRODUCED: ",
	}[verdict(r)] + what
}

// sentences returns as many whole sentences of a text as there is room for, and at least one.
func (p *page) sentences(text string) string {
	text = textfmt.ShortUUIDs(text, "")
	for len(text) > p.characters && strings.Contains(text, ". ") {
		text = text[:strings.LastIndex(text, ". ")+1]
	}
	return textfmt.Shorten(text, unlimited.characters)
}

func (p *page) blocker(b *reproduce.Blocker) {
	cause := p.sentences(b.Cause)
	if !b.Simulated {
		cause += " The scenario does not simulate this fault itself."
	}
	p.Labelled("Cause", cause)
	p.Labelled("Fix", b.Fix)
	if p.a.Besides != "" {
		p.Labelled("Also", p.a.Besides)
	}
	p.Blank()
}

func (p *page) cause() {
	r := p.r
	var texts []string
	for _, c := range first(p.causes, r.Causes) {
		text := p.sentences(c.Evidence)
		if len(texts) > 0 && len(c.Faults) > 0 {
			text = textfmt.Capital(titles(&c)) + ": " + text
		}
		count := strconv.Itoa(c.Count)
		if stated := strings.HasPrefix(c.Evidence, count+" ") || strings.Contains(text, " "+count+" times"); c.Count > 1 && !stated {
			where := "the logs have"
			if r.Selection.Partial {
				where = "this period has"
			}
			text += " In all, " + where + " " + count + " such events."
		}
		texts = append(texts, text)
	}
	var others []string
	for _, c := range r.Causes[len(texts):] {
		title, lead := titles(&c), titles(&r.Causes[0])
		if title != lead && sameWords(title, lead) {
			title = metrics.Plural(c.Count, "similar event") + " whose cause may differ"
		}
		if title != "" && title != lead && !slices.Contains(others, title) {
			others = append(others, title)
		}
	}
	if len(others) > 1 { // each can be a list of its own
		for i := range others {
			others[i] = fmt.Sprintf("(%d) %s", i+1, others[i])
		}
	}
	switch {
	case len(others) > 0:
		shown, more := others, ""
		for len(shown) > 1 && len(strings.Join(shown, "; ")) > p.characters {
			shown = shown[:len(shown)-1]
			more = fmt.Sprintf("; and %d more", len(others)-len(shown))
		}
		texts = append(texts, "Also: "+strings.Join(shown, "; ")+more+".")
	case texts == nil && r.Selection.Partial:
		texts = []string{"The part of the logs that was rebuilt shows no fault."}
	case texts == nil && r.EpochsOnly:
		texts = []string{"The logs show no eviction or coordinator move. A member that is slow to revoke shows only in its own log, " +
			"or in the DEBUG log of the broker's logger org.apache.kafka.coordinator.group.GroupMetadataManager."}
	case texts == nil:
		texts = []string{"The logs show no eviction, long wait or coordinator move. A fault shorter than the timeouts leaves no trace."}
	}
	p.Labelled("Cause", texts...)
	for _, fix := range p.a.First {
		p.Labelled("First", fix.Change+".")
	}
}

// selection says which part of the logs was rebuilt, if there was a choice.
func (p *page) selection() {
	s, text := p.r.Selection, ""
	if s.Groups > 1 {
		text = fmt.Sprintf("The worst of %d groups (--group). ", s.Groups)
	}
	if s.Incidents > 1 && (s.Partial || s.Incident > 1) {
		text += fmt.Sprintf("Incident %d of %d (--incident). ", s.Incident, s.Incidents)
	}
	if s.Truncated {
		text += "Only its beginning is rebuilt. "
	}
	if from, _, _ := strings.Cut(p.r.From, "."); (text != "" || s.Partial) && from != "unknown" {
		text += "The scenario covers the log from " + from + "."
	}
	p.Labelled("Scope", strings.TrimSpace(text))
}

// settingText shortens key=value, and gives milliseconds as a duration.
func settingText(setting string) string {
	key, value, _ := strings.Cut(setting, "=")
	if d, err := time.ParseDuration(value + "ms"); err == nil && strings.HasSuffix(key, ".ms") {
		value = metrics.Duration(d)
	}
	return key + "=" + textfmt.Short(value)
}

// isDecisive reports whether a setting stays in the report when the screen is full.
func isDecisive(key string) bool {
	return key == "client" || key == "on-revoke" || strings.Contains(key, "timeout") || strings.Contains(key, "poll")
}

// assumed names the client settings that no log line or flag states.
func (p *page) assumed() {
	var assumed, derived []string
	startsWithKey := false
	for _, s := range p.r.Settings {
		text := settingText(s.Key + "=" + strings.Trim(s.Value, `["]`))
		differs := func(o reproduce.Inferred) bool { return o.Key == s.Key && o.Fleet != s.Fleet && o.Value != s.Value }
		if s.Fleet != "" && slices.ContainsFunc(p.r.Settings, differs) {
			text += " for " + textfmt.Short(s.Fleet)
		}
		decides := isDecisive(s.Key)
		switch {
		case s.Key == "partitions" && len(p.r.Current) > 0: // only the table of fixes depends on it
			assumed = append(assumed, s.Value+" partitions")
		case s.Key == "count" && len(p.r.Current) > 0:
			assumed = append(assumed, "a group of "+s.Value+" (count)")
		case s.Key == "down" && len(p.r.Current) > 0:
			assumed = append(assumed, "restarts of "+s.Value+` (the scenario key "down")`)
		case s.Key == "for" && len(p.r.Current) > 0:
			assumed = append(assumed, "a stall that ends after "+s.Value)
		case s.Key == "restore-time" && p.a.Stateless: // it is named below
		case s.Fleet == "" || !decides && p.extras < 2 || slices.Contains(assumed, text) || slices.Contains(derived, text):
		case s.Origin == "assumed":
			assumed, startsWithKey = append(assumed, text), true
		case s.Origin == "derived" && decides:
			derived = append(derived, text)
		}
	}
	give := " Give yours with --from, --set or --client."
	if assumed == nil && derived == nil {
		if len(p.r.Fixes) == 0 {
			return
		}
		give = " Add yours to the scenario." // the table still rests on the load
	}
	if p.a.Stateless {
		assumed = append(assumed, "no state (restore-time)")
	}
	load := "no load."
	if p.r.Batch > 0 {
		load = "a backlog that makes each batch take " + textfmt.Duration(p.r.Batch) + "."
	}
	text := strings.Join(append(assumed, load), ", ")
	if p.a.NamesHypotheses {
		text += p.otherAssumptions()
	}
	if derived != nil {
		text += " Inferred: " + strings.Join(derived, ", ") + "."
	}
	if !startsWithKey {
		text = textfmt.Capital(text)
	}
	p.Labelled("Assumed", text+give)
}

// otherAssumptions lists the settings that the other columns of the fix table rest on.
func (p *page) otherAssumptions() (text string) {
	shown := make([][]string, len(p.r.Hypotheses)+1)
	for i, h := range p.r.Hypotheses {
		for _, setting := range h.Assumes {
			if key, _, _ := strings.Cut(setting, "="); isDecisive(key) || p.extras >= 2 {
				shown[i] = append(shown[i], settingText(setting))
			}
		}
	}
	var faults []string
	for i, h := range p.r.Hypotheses {
		if len(shown[i]) == 0 {
			continue
		}
		if faults = append(faults, string(h.Fault)); !slices.Equal(shown[i], shown[i+1]) {
			text += " If " + strings.Join(faults, " or ") + ": " + strings.Join(shown[i], ", ") + "."
			faults = nil
		}
	}
	return text
}

func (p *page) match() {
	r := p.r
	text := fmt.Sprintf("%s: %d logged, %d simulated.", r.Counted(), r.Rebalances.Logged, r.Rebalances.Simulated)
	switch {
	case r.Verdict == reproduce.Approximated && r.Routine:
		if r.Rebalances.Logged != r.Rebalances.Simulated {
			text += " Timing changes this count."
		}
	case r.Verdict == reproduce.Approximated && r.Batch > 0:
		text = fmt.Sprintf("The same symptom, in all %d members of an assumed group. Add the coordinator's whole log.", r.Members)
	case r.Verdict == reproduce.Approximated && !r.ClientView && r.Selection.Partial && r.Rebalances.Logged == 0:
		text = "The same symptom, in an assumed group. The incident has no rebalance to compare."
	case r.Verdict == reproduce.Approximated:
		text = "The same symptom, in an assumed group. Add the coordinator's whole log."
	case r.ClientView:
		text += " Client logs do not show reasons."
	case verdict(r) == reproduce.Reproduced && p.a.LacksLines:
		text += " The log is incomplete and may lack evictions."
	case p.a.LacksLines && p.a.Untested == "":
		text += " The log is incomplete, so treat the run as a guess. Add every line that names the group."
	case verdict(r) == reproduce.Reproduced:
		text += " Reasons and evictions match."
		if len(r.Current) == 1 && len(r.Fixes) > 0 && len(p.a.Candidates) > 1 && p.extras < 2 { // the candidates' list has no room
			text += " The runs of the other candidates differ from the log."
		}
	case len(r.Fixes) > 0 && r.Blocker != nil && !r.Blocker.Simulated:
		text += " The run lacks the first cause, so treat the fixes as estimates."
	case len(r.Fixes) > 0 && p.a.Untested == "":
		text += " The run differs from the log, so treat the fixes as estimates."
	}
	if p.a.Departs != "" {
		text += " " + p.a.Departs
	}
	if r.EpochsOnly && p.All {
		text += " Time in Reconciling is not compared: the coordinator logs it only at DEBUG level."
	}
	if r.Ended == reproduce.SearchSpent {
		text += " A larger --budget may find a better fit."
	}
	match := []string{text}
	if p.All || verdict(r) == reproduce.PartlyReproduced || verdict(r) == reproduce.NotReproduced {
		for _, d := range first(p.differences, r.Remaining) {
			match = append(match, textfmt.ShortUUIDs(difference(&d), ""))
		}
	}
	p.Labelled("Match", match...)
}

func difference(d *reproduce.Remaining) string {
	at := metrics.Duration(d.At.Truncate(time.Millisecond))
	switch {
	case d.Simulated == "":
		return fmt.Sprintf("%s: only the log has %s.", at, textfmt.Clean(d.Logged))
	case d.Logged == "":
		return fmt.Sprintf("%s: only the run has %s.", at, textfmt.Clean(d.Simulated))
	}
	return fmt.Sprintf("%s: the log has %s, the run %s.", at, textfmt.Clean(d.Logged), textfmt.Clean(d.Simulated))
}

func (p *page) scenario() {
	r := p.r
	text := cmp.Or(textfmt.Clean(r.Scenario), "standard output")
	if len(r.Hypotheses) > 1 && !r.Routine && !p.a.OnlyBlocker {
		text += " (assumes " + string(r.Hypotheses[0].Fault) + ")"
	}
	switch {
	case r.Goal != nil && r.Goal.Written:
		text += " expects " + textfmt.Clean(r.Goal.That) + ", so check fails until it has the fix."
		if slices.ContainsFunc(r.Goal.Set, func(change string) bool { return strings.Contains(change, ".for=") }) {
			text += " That means a shorter scripted fault: max.poll.records has no effect on it."
		}
	case p.terse():
	case p.a.OffersGoal:
		text += ". --expect goal makes it a regression test."
	case !p.All:
		text += ". Use --verbose for details."
	}
	p.Labelled("Scenario", text)
}

func (p *page) details() {
	r := p.r
	p.Labelled("", r.ClientModel)
	p.Labelled("Log", r.From+" to "+r.To)
	p.Labelled("Search", metrics.Plural(r.Runs, "run")+" of "+metrics.Plural(r.Members, "consumer"))
	for i, f := range r.Fixes {
		if i != p.a.Try && f.Effect != reproduce.NoEffect && f.Effect != reproduce.Harmful {
			p.Blank()
			p.advice(i)
		}
	}
	p.Blank()
	p.Line("Settings")
	for _, s := range r.Settings {
		p.Para("  ", "      ", fmt.Sprintf("%s: %s = %s", cmp.Or(textfmt.Short(s.Fleet), "cluster"), s.Key, textfmt.Shorten(s.Value, 200)))
		p.Para("      ", "      ", s.Origin+": "+textfmt.Clean(s.Why))
	}
	if len(r.Doubts) > 0 {
		p.Blank()
		p.Line("Not in the logs")
	}
	for _, d := range r.Doubts {
		p.Para("  - ", "    ", textfmt.Clean(d))
	}
	p.Blank()
}
