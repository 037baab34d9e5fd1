package reproreport

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/textfmt"
	"simulate/reproduce"
)

func mean(x float64) string { return strings.TrimSuffix(strconv.FormatFloat(x, 'f', 1, 64), ".0") }

// letter names a fix by its row in the table.
func (p *page) letter(i int) string { return string(rune('A' + slices.Index(p.shown(), i))) }

// shown returns the indexes of the fixes in the table: the best under each hypothesis, then the best overall. A shorter
// table is a prefix of a longer one, so a letter names the same fix in every format.
func (p *page) shown() []int {
	var rows []int
	if p.a.Try >= 0 {
		rows = []int{p.a.Try}
	}
	for _, c := range p.a.Candidates {
		if c.Best >= 0 && !slices.Contains(rows, c.Best) {
			rows = append(rows, c.Best)
		}
	}
	slices.Sort(rows)
	for i := range p.r.Fixes {
		if !slices.Contains(rows, i) && len(rows) < p.fixes {
			rows = append(rows, i)
		}
	}
	return rows
}

func (p *page) fixTable() {
	r, several := p.r, len(p.r.Current) > 1
	t := textfmt.Table{Head: []string{"Fix\n(means over repeated runs)", "Downtime\npartition-min", "Healthy\nevictions", "Rebalances"}}
	if p.a.MaybeBusy {
		t.Head[1] = "Down or busy\npartition-min"
	}
	if several {
		if t.Head = []string{"Fix"}; p.a.LesserColumns && p.a.Try >= 0 {
			t.Head[0] = "Fix, by other fault"
		}
		for _, name := range p.a.Columns {
			t.Head = append(t.Head, "If "+name)
		}
	}
	t.Align, t.Head = "l"+strings.Repeat("r", len(t.Head)-1)+"l", append(t.Head, "Effect")
	add := func(title string, outcomes []reproduce.Outcome, judged answer.TestedFix) {
		row := []string{title}
		for i, o := range outcomes {
			cells := []string{textfmt.PartitionMinutes(o.Downtime), mean(o.HealthyEvictions), mean(o.Rebalances)}
			if several {
				cells = []string{cells[0] + "/" + cells[1] + "/" + strconv.FormatFloat(o.Rebalances, 'f', 0, 64)}
			}
			if judged.NoProgress != nil && judged.NoProgress[i] {
				cells[0] = "no progress"
			}
			if judged.Untested != nil && judged.Untested[i] {
				cells[0] = "not tested"
			}
			row = append(row, cells...)
		}
		t.Rows = append(t.Rows, append(row, judged.Effect))
	}
	add("current", r.Current, p.a.Current)
	for _, i := range p.shown() {
		add(p.letter(i)+") "+p.a.Rows[i].Title, r.Fixes[i].Outcomes, p.a.Rows[i])
	}
	var notes []string
	if several && p.a.MaybeBusy {
		notes = append(notes, "Each cell: mean partition-minutes down or busy / healthy evictions / rebalances.")
	} else if several {
		notes = append(notes, "Each cell: mean downtime in partition-minutes / healthy evictions / rebalances.")
	}
	for _, i := range p.shown() {
		if condition := p.a.Rows[i].Condition; condition != "" {
			notes = append(notes, p.letter(i)+" "+condition)
		}
		if obstacle := p.a.Rows[i].Obstacle; obstacle != "" && p.extras > 0 {
			notes = append(notes, p.letter(i)+" "+obstacle)
		}
		for _, set := range r.Fixes[i].Outcomes[0].Set {
			if setting, ok := strings.CutPrefix(set, "broker."); ok {
				if key, _, _ := strings.Cut(setting, "="); r.Fixes[i].Guess != "" && !p.All { // its value rests on the guess
					setting = widerLimit(key)
				}
				notes = append(notes, p.letter(i)+" also needs "+setting+" on the brokers.")
			}
		}
	}
	p.table(t, notes)
}

// widerLimit words the change of a broker's limit without its value.
func widerLimit(key string) string {
	switch {
	case strings.Contains(key, ".max."):
		return "a higher " + key
	case strings.Contains(key, ".min."):
		return "a lower " + key
	}
	return "another " + key
}

func (p *page) fix() {
	a := &p.a
	p.Labelled("Check", a.Unless)
	if a.Untested != "" {
		p.Labelled("Fix", textfmt.Capital(strings.TrimPrefix(a.Repair+". "+a.Untested, ". ")))
		p.candidates(true)
		return
	}
	p.Blank()
	p.fixTable()
	p.Blank()
	switch several := len(p.r.Current) > 1; {
	case a.Try < 0 && several:
		if a.LesserColumns {
			p.Labelled("Fix", textfmt.Capital(a.Repair)+". The columns differ in another fault.")
		}
		if p.candidates(true); a.Candidates == nil && a.Unless == "" {
			p.Labelled("Check", a.Withheld)
		}
		return
	case a.Withheld != "":
		p.Labelled("Fix", textfmt.Capital(strings.TrimPrefix(a.Repair+". "+a.Withheld, ". ")))
	case a.Try < 0 && a.Repair != "":
		p.Labelled("Fix", "No tested change helps with this incident. Instead, "+a.Repair+".")
	case a.Try < 0:
		p.Labelled("Fix", "No tested change helps with this incident.")
	case a.Repair != "":
		p.Labelled("Fix", textfmt.Capital(a.Repair)+".")
	}
	if a.Try >= 0 {
		p.advice(a.Try)
	}
	if p.extras > 1 {
		p.candidates(false)
	}
}

// candidates says how to tell the hypotheses apart and, if asked, what to do under each.
func (p *page) candidates(advise bool) {
	if len(p.a.Candidates) == 0 {
		return
	}
	lines := []string{"The logs cannot decide. Find the fault, then rerun with --assume."}
	if p.a.LesserColumns {
		lines[0] = "The logs cannot decide the other fault. Find it, then use --assume."
	}
	var unmatched []string
	for _, c := range p.a.Candidates {
		plausible := c.Mismatch == "" || c.Likeliest
		if !plausible && p.extras < 2 {
			unmatched = append(unmatched, c.Fault)
			continue
		}
		line := fmt.Sprintf("%s: %s.", c.Fault, c.Signs)
		if advice := p.under(c); advise && plausible && advice != "" {
			line += " If so, " + advice + "."
		}
		lines = append(lines, strings.TrimSpace(line+" "+c.Mismatch))
	}
	if unmatched != nil {
		lines = append(lines, "Possible, but no run matched the log: "+strings.Join(unmatched, ", ")+".")
	}
	lines = append(lines, p.untestedFaults()...)
	if p.All && slices.ContainsFunc(p.r.Causes, func(c reproduce.Cause) bool { return c.Handler }) {
		lines = append(lines, "A slow handler acts like a pause in those libraries. Name yours with --client.")
	}
	p.Labelled("Check", lines...)
}

// untestedFaults lists the other faults that the logs allow. Without room for their signs, it only names them.
func (p *page) untestedFaults() (lines []string) {
	if len(p.r.Causes) == 0 {
		return nil
	}
	var names []string
	for _, k := range p.r.Causes[0].Untested {
		if slices.ContainsFunc(p.a.Candidates, func(c answer.Candidate) bool { return c.Fault == string(k) }) {
			continue // it is listed for another event
		}
		names, lines = append(names, p.r.Causes[0].Detail.Title(k)), append(lines, fmt.Sprintf("%s (not tested): %s.", k, k.Check()))
	}
	if p.extras < 3 && names != nil {
		return []string{"Not tested: " + strings.Join(names, ", ") + "."}
	}
	return lines
}

// elaboration matches what follows the main clause of a repair.
var elaboration = regexp.MustCompile(`(:|,| \().*`)

// under words what to do about one candidate, or returns "".
func (p *page) under(c answer.Candidate) string {
	switch helps := c.Best >= 0 && c.Caveat == ""; {
	case p.terse() && helps && c.Premise == "" && !c.Softens:
		c.Repair = ""
	case p.terse():
		c.Repair = elaboration.ReplaceAllString(c.Repair, "")
	}
	if c.Best < 0 {
		return c.Repair
	}
	fix := p.letter(c.Best)
	if c.Caveat != "" {
		fix += " (" + c.Caveat + ")"
	} else if c.Premise != "" {
		fix += " (" + c.Premise + ")"
	}
	if c.Repair == "" {
		return fix
	}
	if c.OtherFault {
		return c.Repair + ", and " + fix
	}
	return c.Repair + ", or " + fix
}

func (p *page) advice(i int) {
	f := &p.r.Fixes[i]
	label, lines, notes := "Try "+p.letter(i), f.Config, f.Notes
	if f.Effect != reproduce.Helps || i != p.a.Try || p.a.Rows[i].Effect == string(reproduce.Depends) {
		label = "Option " + p.letter(i)
	}
	noteSaysWhatToRemove := answer.FixID(f.ID) == answer.Dynamic &&
		strings.Contains(strings.Join(first(p.notes, notes), " "), answer.RemoveInstanceID)
	if f.Guess != "" { // the value, and the notes that quote it, are no advice
		key, value, _ := strings.Cut(f.Guess, "=")
		lines = []string{fmt.Sprintf("%s. The value depends on your %s, which the logs do not show.", textfmt.Capital(p.a.Rows[i].Name), key)}
		notes = slices.DeleteFunc(slices.Clone(notes), func(note string) bool { return !p.All && strings.ContainsAny(note, "0123456789") })
		notes = append([]string{fmt.Sprintf("If it is %s: %s.", value, f.Title)}, notes...)
	} else if len(lines) == 0 || noteSaysWhatToRemove && len(lines) == 1 {
		lines = []string{textfmt.Capital(f.Title) + "."}
	} else if answer.FixID(f.ID) == answer.Dynamic && len(lines) == 1 { // that line is only a comment
		lines = []string{answer.RemoveInstanceID + "."}
	}
	p.Labelled(label, lines...)
	p.Labelled("", textfmt.Clean(strings.Join(first(p.notes, notes), " ")))
	if set := f.Outcomes[0].Set; p.All && len(set) > 0 {
		words := []string{"diff", textfmt.ShellWord(cmp.Or(p.r.Scenario, "FILE"))}
		for _, s := range set {
			words = append(words, "--set-b "+textfmt.ShellWord(s))
		}
		p.Command("simulate ", words...)
	}
}
