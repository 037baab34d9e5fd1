package reproreport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/textfmt"
	"simulate/reproduce"
)

func mean(x float64) string { return strings.TrimSuffix(strconv.FormatFloat(x, 'f', 1, 64), ".0") }

// letter names a fix by its row in the table.
func (p *page) letter(i int) string { return string(rune('A' + slices.Index(p.shown(), i))) }

// directions name the fixes whose value would rest on a guess.
var directions = map[answer.FixID]string{
	answer.RaiseSession: "longer session timeout", answer.LowerSession: "shorter session timeout",
	answer.RaisePoll: "longer poll interval", answer.ShortenBatches: "shorter batches", answer.FewerRecords: "fewer records per poll",
}

// title leaves out a value that rests on a guess.
func title(f *reproduce.Fix) string {
	if f.Guess == "" {
		return f.Title
	}
	return cmp.Or(directions[answer.FixID(f.ID)], f.Title)
}

func effect(f *reproduce.Fix) string {
	switch {
	case f.Effect == reproduce.Harmful:
		return answer.Harmful.Label()
	case slices.ContainsFunc(f.Outcomes, func(o reproduce.Outcome) bool { return o.Effect == reproduce.Harmful }):
		return "CAN HARM"
	case f.Effect == reproduce.NoEffect:
		return answer.NoGain.Label()
	}
	return string(f.Effect)
}

// shown returns the indexes of the fixes in the table: the best under each hypothesis, then the best overall.
func (p *page) shown() []int {
	var rows []int
	if p.r.Fixes[0].Effect == reproduce.Helps || len(p.r.Current) == 1 { // the advice is about it
		rows = []int{0}
	}
	for h := range p.r.Current {
		if i := p.r.BestFix(h); i >= 0 && !slices.Contains(rows, i) {
			rows = append(rows, i)
		}
	}
	for i := range p.r.Fixes {
		if !slices.Contains(rows, i) && len(rows) < p.fixes {
			rows = append(rows, i)
		}
	}
	slices.Sort(rows)
	return rows
}

func (p *page) fixTable() {
	r, several := p.r, len(p.r.Current) > 1
	t := textfmt.Table{Head: []string{"Fix", "Downtime\npartition-min", "Healthy\nevictions", "Rebalances"}}
	if several {
		t.Head = t.Head[:1]
		for _, o := range r.Current {
			name, _, _ := strings.Cut(string(o.Fault), "-")
			t.Head = append(t.Head, "If "+name)
		}
	}
	t.Align, t.Head = "l"+strings.Repeat("r", len(t.Head)-1)+"l", append(t.Head, "Effect")
	add := func(title string, outcomes []reproduce.Outcome, effect string) {
		row := []string{title}
		for _, o := range outcomes {
			cells := []string{textfmt.PartitionMinutes(o.Downtime), mean(o.HealthyEvictions), mean(o.Rebalances)}
			if several {
				cells = []string{cells[0] + "/" + cells[1] + "/" + strconv.FormatFloat(o.Rebalances, 'f', 0, 64)}
			}
			row = append(row, cells...)
		}
		t.Rows = append(t.Rows, append(row, effect))
	}
	add("current", r.Current, "")
	for _, i := range p.shown() {
		add(p.letter(i)+") "+title(&r.Fixes[i]), r.Fixes[i].Outcomes, effect(&r.Fixes[i]))
	}
	var notes []string
	if several {
		notes = append(notes, "Each cell: downtime in partition-minutes / healthy evictions / rebalances.")
	}
	for _, i := range p.shown() {
		for _, set := range r.Fixes[i].Outcomes[0].Set {
			if setting, ok := strings.CutPrefix(set, "broker."); ok {
				if key, _, _ := strings.Cut(setting, "="); r.Fixes[i].Guess != "" && !p.All { // its value rests on the guess
					setting = "another " + key
				}
				notes = append(notes, p.letter(i)+" also needs "+setting+" on the brokers.")
			}
		}
	}
	p.table(t, notes)
}

// untested says why there is no table of fixes, or returns "".
func untested(r *reproduce.Reproduction) string {
	switch {
	case r.Deserted:
		return "No setting helps a group without consumers. Find out why the last one stopped, and why none started again."
	case len(r.Current) == 0:
		return "None was tested. Add the logs of both brokers and clients, or give your settings with --from or --set."
	case r.Routine:
		return "A planned change needs no fix. If it was not planned, check for crash loops and autoscaling."
	case len(r.Hypotheses) == 0 && r.BestFix(0) < 0:
		return `The logs show no fault that a consumer timeout would fix. "simulate analyze" suggests other fixes.`
	case len(r.Causes) == 1 && r.Causes[0].Detail == incident.DetailUnsubscribed && r.BestFix(0) < 0:
		return "No setting helps. To stay in the group, use pause(), or call subscribe() without unsubscribe()."
	case len(r.Fixes) > 0:
		return ""
	case len(r.Hypotheses) == 1 && slices.Equal(r.Hypotheses[0].Faults, []incident.FaultKind{incident.FaultDeployment}):
		return "A planned restart needs no fix. If it was not planned, check for crash loops and autoscaling."
	}
	return "None of the known fixes applies to this incident and client."
}

func (p *page) fix() {
	r := p.r
	if hasDetail(r, incident.DetailTopicChange) {
		p.Labelled("Check", `If the broker logs "deleting offsets for topics", the fixes below do not apply: they assume slow processing. Instead, `+
			answer.Clause(clientOf(r), answer.SubscribeByName)+".")
	}
	if why := untested(r); why != "" {
		p.Labelled("Fix", why)
		p.candidates(false)
		return
	}
	p.Blank()
	p.fixTable()
	p.Blank()
	best, repair := r.Fixes[0].Effect, repairOf(r, 0)
	if len(r.Current) > 1 && best != reproduce.Helps {
		p.candidates(true)
		return
	}
	switch {
	case best == reproduce.Helps:
		p.advice(0)
	case best == reproduce.TradeOff:
		if repair != "" {
			p.Labelled("Fix", "To avoid both the eviction and the downtime, "+repair+".")
		}
		p.advice(0)
	case repair != "":
		p.Labelled("Fix", "No tested change helps with this incident. Instead, "+repair+".")
	default:
		p.Labelled("Fix", "No tested change helps with this incident.")
	}
	if p.notes > 1 {
		p.candidates(false)
	}
}

// candidates says how to tell the hypotheses apart and, if asked, what to do under each.
func (p *page) candidates(advise bool) {
	r := p.r
	if len(r.Hypotheses) < 2 || r.Routine {
		return
	}
	handler := slices.ContainsFunc(r.Causes, func(c reproduce.Cause) bool { return c.Handler })
	lines := []string{"The logs cannot decide. Find the fault, then rerun with --assume."}
	for _, h := range r.Hypotheses {
		signs := h.Fault.Check()
		if h.Fault == incident.FaultPause && handler {
			signs = incident.SlowHandlerCheck
		}
		line := fmt.Sprintf("%s: %s.", h.Fault, signs)
		switch n := slices.IndexFunc(r.Current, func(o reproduce.Outcome) bool { return o.Fault == h.Fault }); {
		case !h.Fits && p.notes < 2:
			continue
		case !h.Fits:
			line += " Its run did not match the log."
		case advise && n >= 0 && p.bestUnder(n) != "":
			line += " If so, " + p.bestUnder(n) + "."
		}
		lines = append(lines, line)
	}
	if len(r.Causes) > 0 && p.notes > 2 {
		for _, k := range r.Causes[0].Untested {
			lines = append(lines, fmt.Sprintf("%s (not tested): %s.", k, k.Check()))
		}
	}
	if handler && p.All {
		lines = append(lines, "A slow handler acts like a pause in those libraries. Name yours with --client.")
	}
	p.Labelled("Check", lines...)
}

// repairs remove the faults that a timeout can only tolerate.
var repairs = map[incident.FaultKind]answer.FixID{
	incident.FaultPause: answer.RemovePause, incident.FaultNetwork: answer.RepairNetwork, incident.FaultSlow: answer.ShortenBatches,
}

// repairOf returns the repair under one hypothesis as part of a sentence, or "".
func repairOf(r *reproduce.Reproduction, hypothesis int) string {
	id, known := repairs[r.Current[hypothesis].Fault]
	if !known {
		return ""
	}
	text := answer.Clause(clientOf(r), id)
	if id == answer.ShortenBatches && hasDetail(r, incident.DetailTopicChange) {
		text += " and " + answer.Clause(clientOf(r), answer.ShortenCallback) + " if no topic was deleted"
	}
	return text
}

// clientOf returns the names of the library, unless that is only assumed.
func clientOf(r *reproduce.Reproduction) answer.Client {
	for _, s := range r.Settings {
		if s.Key == "client" && s.Origin != "assumed" {
			return answer.ClientNamed(s.Value)
		}
	}
	return answer.ClientNamed("")
}

// bestUnder says what to do under one hypothesis, or returns "".
func (p *page) bestUnder(hypothesis int) string {
	r := p.r
	i, repair := r.BestFix(hypothesis), repairOf(r, hypothesis)
	if repair != "" && p.terse() {
		repair = "remove that fault"
	}
	switch {
	case i < 0:
		return repair
	case r.Fixes[i].Outcomes[hypothesis].Effect == reproduce.Helps:
		return p.letter(i)
	case repair == "":
		return p.letter(i) + " (trade-off)"
	}
	return repair + ", or " + p.letter(i) + " (trade-off)"
}

func (p *page) advice(i int) {
	f := &p.r.Fixes[i]
	label, lines, notes := "Try "+p.letter(i), f.Config, f.Notes
	if f.Effect != reproduce.Helps {
		label = "Option " + p.letter(i)
	}
	if f.Guess != "" { // the value, and the notes that quote it, are no advice
		key, value, _ := strings.Cut(f.Guess, "=")
		lines = []string{fmt.Sprintf("%s. The value depends on your %s, which the logs do not show.", textfmt.Capital(title(f)), key)}
		notes = slices.DeleteFunc(slices.Clone(notes), func(note string) bool { return !p.All && strings.ContainsAny(note, "0123456789") })
		notes = append([]string{fmt.Sprintf("If it is %s: %s.", value, f.Title)}, notes...)
	} else if len(lines) == 0 {
		lines = []string{textfmt.Capital(f.Title) + "."}
	}
	if o, now := f.Outcomes[0], p.r.Current[0]; o.HealthyEvictions < now.HealthyEvictions && o.Downtime > now.Downtime {
		notes = append([]string{"The member stays in the group, so its partitions wait for it."}, notes...)
	} else if o.Effect == reproduce.TradeOff {
		notes = append([]string{"Partitions wait for each restart. This pays off only if your rebalances are expensive."}, notes...)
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
