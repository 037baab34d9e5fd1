package runreport

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/explain"
	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/internal/stable"
	"simulate/internal/textfmt"
	"simulate/reports/internal/htmlfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// Chosen says which rebalances a text is about: the one of that number in each group, where it is not 0; the one that
// was going on at an instant, or began last before it; all, when nothing is chosen.
type Chosen struct {
	Number int
	At     *clock.Time
}

// Explain writes an explanation for people, at 80 columns.
func Explain(w io.Writer, e runner.Explanation, a answer.Run, whyNot answer.Comparison, chosen Chosen, o textfmt.TextOptions) error {
	p := textfmt.Page{Color: o.Color, All: o.All}
	if chosen == (Chosen{}) {
		writeSummaries(&p, &e.Report, a, fullDetail)
	} else { // the verdict on the whole run may be about another rebalance
		phrase.WriteHeadlines(&p, a.Alerts...)
	}
	writeHeader(&p, &e.Report)
	for i := range e.Chains {
		x := explained{Page: &p, group: &e.Chains[i], faults: e.Faults}
		if e.Ablations != nil {
			x.ablations = e.Ablations[i]
		}
		x.write(chosen)
		x.stuck(&e, chosen)
		x.effects()
	}
	if len(e.Chains) == 0 {
		p.Blank()
		p.Para("", "", "No group rebalanced.")
	}
	if e.WhyNot != nil {
		p.Blank()
		writeDiff(&p, e.WhyNot, whyNot)
	}
	p.List("Warnings", phrase.AllWarnings(&e.Report))
	_, err := w.Write(p.Bytes())
	return err
}

// firstChains is how many rebalances are explained without --verbose.
const firstChains = 20

// explained writes what there is to say about one group.
type explained struct {
	*textfmt.Page
	group     *explain.Group
	ablations []explain.Ablation
	faults    harm.Faults
}

func (x explained) write(chosen Chosen) {
	x.Blank()
	x.Para("", "  ", "Group "+textfmt.Short(x.group.Name)+": "+metrics.Plural(len(x.group.Chains), "rebalance"))
	chains, none := x.choose(chosen)
	if none != "" {
		x.Para("  ", "  ", none)
	}
	if len(chains) > 1 && len(x.faults[x.group.Name]) > 0 {
		x.rootCauses()
	}
	for i, shown := 0, 0; i < len(chains); i, shown = i+1, shown+1 {
		if shown == firstChains && !x.All {
			x.Blank()
			x.Para("", "", metrics.Plural(len(chains)-i, "more rebalance")+" omitted. Use --rebalance N or --verbose.")
			break
		}
		c := &chains[i]
		x.Blank()
		x.chain(c)
		if n := x.alike(chains[i+1:], c); n > 1 {
			x.Para("  ", "  ", fmt.Sprintf("Rebalances %d to %d repeat this loop: each causes the next.", c.Number+1, c.Number+n))
			i += n
		} else if n := sameCause(chains[i+1:], c); n >= firstChains && !x.All {
			x.Para("  ", "  ", fmt.Sprintf("Rebalances %d to %d have the same cause. The last began at %s.",
				c.Number+1, c.Number+n, phrase.Instant(chains[i+n].Rebalance.At)))
			i += n
		}
	}
}

// choose returns what is to be told, or says why that is nothing.
func (x explained) choose(chosen Chosen) ([]explain.Chain, string) {
	all := x.group.Chains
	switch {
	case chosen.Number > len(all):
		return nil, "There is no rebalance " + strconv.Itoa(chosen.Number) + "."
	case chosen.Number > 0:
		return all[chosen.Number-1 : chosen.Number], ""
	case chosen.At == nil:
		return all, ""
	}
	last := -1
	for i := range all {
		if all[i].Rebalance.At <= *chosen.At {
			last = i
		}
	}
	if last < 0 {
		return nil, "There was no rebalance before " + phrase.Instant(*chosen.At) + "."
	}
	return all[last : last+1], ""
}

// alike counts how many of the chains that follow are the next turns of the loop that c belongs to.
func (x explained) alike(next []explain.Chain, c *explain.Chain) int {
	n := 0
	for n < len(next) && c.Loop > 0 && next[n].Loop == c.Loop+n+1 {
		n++
	}
	return n
}

func (x explained) chain(c *explain.Chain) {
	x.Para("", "  ", textfmt.Capital(ChainTitle(c)))
	for _, l := range x.lines(c) {
		x.step(l.When, l.What)
	}
}

// ChainTitle names a rebalance and its trigger.
func ChainTitle(c *explain.Chain) string {
	return fmt.Sprintf("rebalance %d at %s: %s", c.Number, phrase.Instant(c.Rebalance.At), phrase.RebalanceWords(&c.Rebalance))
}

// lines tells how the rebalance came about, and what it cost.
func (x explained) lines(c *explain.Chain) []htmlfmt.ChainLine {
	r := &c.Rebalance
	lines := chainSteps(c)
	add := func(when, what string) { lines = append(lines, htmlfmt.ChainLine{When: when, What: what}) }
	add(phrase.Instant(r.At), "the group "+endWords(r))
	for i, b := range c.Bumps {
		if i == textfmt.Few && (x.Page == nil || !x.All) {
			add("...", metrics.Plural(len(c.Bumps)-i, "more epoch bump"))
			break
		}
		add(phrase.Instant(b.At), phrase.Version(true, b.Epoch)+": "+phrase.RebalanceWords(&metrics.Rebalance{Reason: b.Reason, Who: b.Who, Member: b.Member}))
	}
	if blockers := x.faults.Blockers(x.group.Name, r); blockers != nil {
		add("waited for", phrase.BlameWords(blockers...))
	}
	add("impact", priceWords(c))
	if len(c.Children) > 0 {
		add("led to", rebalancesWords(c.Children))
	}
	if x.ablations != nil {
		add("needs", x.needsWords(c.Number))
	}
	if c.Loop > 0 {
		add("loop", fmt.Sprintf("the %s consecutive rebalance with this cause", Ordinal(c.Loop)))
	}
	return lines
}

func endWords(r *metrics.Rebalance) string {
	from, to := phrase.Generation(r.Old), phrase.Generation(r.Generation)
	took := ", " + metrics.Brief(r.For())
	switch r.Ended {
	case metrics.Completed:
		if r.ConsumerGroup {
			return "reconciled to epoch " + to + took
		}
		return "rebalanced from generation " + from + " to " + to + took
	case metrics.Emptied:
		return "became empty"
	case metrics.Superseded:
		return "started a rebalance that the next one superseded" + took
	case metrics.Abandoned:
		return "lost its coordinator during the rebalance" + took
	}
	return "was still rebalancing at the end of the run" + took
}

// chainSteps tells the steps that are worth a line: those since the rebalance before, if there is one.
func chainSteps(c *explain.Chain) []htmlfmt.ChainLine {
	var lines []htmlfmt.ChainLine
	if c.Parent > 0 {
		lines = append(lines, htmlfmt.ChainLine{When: "from", What: fmt.Sprintf("rebalance %d, root cause: %s", c.Parent, RootWords(c))})
	} else if c.Orphan {
		lines = append(lines, htmlfmt.ChainLine{When: "from", What: "the trace does not say"})
	}
	steps := c.Since()
	byTime := func(a, b *explain.Step) int { return cmp.Compare(a.At, b.At) }
	for _, s := range stable.Sorted(steps[:len(steps)-1], byTime) {
		if words := StepWords(s); words != "" {
			lines = append(lines, htmlfmt.ChainLine{When: phrase.Instant(s.At), What: words})
		}
	}
	return lines
}

func RootWords(c *explain.Chain) string {
	first := c.First()
	switch {
	case c.Orphan:
		return "not recorded in the trace"
	case first.Kind == explain.Scripted:
		return sourceWords(first) + ", " + textfmt.Clean(first.Text) + " at " + phrase.Instant(first.At)
	}
	return StepWords(first) + " at " + phrase.Instant(first.At)
}

func (x explained) step(when, what string) {
	const column = 13
	first := "  " + when
	if n := textfmt.Columns(first); n < column {
		first += textfmt.Indent(column - n)
	} else {
		first += " "
	}
	x.Para(first, textfmt.Indent(column), what)
}

// needsWords says without which events the rebalance did not happen when the scenario was run again.
func (x explained) needsWords(number int) string {
	var events []string
	for _, a := range x.ablations {
		if slices.Contains(a.Needed, number) {
			events = append(events, ablatedWords(&a))
		}
	}
	if len(events) == 0 {
		return "no single event"
	}
	return textfmt.ListedTo(len(events), events)
}

func ablatedWords(a *explain.Ablation) string {
	if a.Source != "" {
		return textfmt.Clean(a.Source)
	}
	return fmt.Sprintf("event %d (%s at %s)", a.Event, a.Verb, phrase.Instant(a.At))
}

// effects says of each event what becomes of the rebalances without it.
func (x explained) effects() {
	if len(x.ablations) == 0 {
		return
	}
	x.Blank()
	x.Para("", "  ", "Effect of removing each event on "+textfmt.Short(x.group.Name)+":")
	for i := range x.ablations {
		a := &x.ablations[i]
		x.Para("  without ", "    ", ablatedWords(a)+": "+differenceWords(&a.Difference))
	}
}

// differenceWords says what becomes of the rebalances.
func differenceWords(d *explain.Difference) string {
	var words []string
	if n := len(d.Needed); n > 0 {
		words = append(words, metrics.Plural(n, "rebalance")+" avoided: "+numbers(d.Needed))
	}
	if d.Extra > 0 {
		words = append(words, metrics.Plural(d.Extra, "other")+" instead")
	}
	for i := range d.Changed[:min(textfmt.Few, len(d.Changed))] {
		c := &d.Changed[i]
		words = append(words, fmt.Sprintf("rebalance %d takes %s (%s now)", c.Number, metrics.Brief(c.Then), metrics.Brief(c.Took)))
	}
	if n := len(d.Changed) - textfmt.Few; n > 0 {
		words = append(words, metrics.Plural(n, "other")+" changed in length")
	}
	if len(words) == 0 {
		return "the same rebalances"
	}
	return strings.Join(words, "; ")
}

// stuck tells the stories of the stuck stays, or of those that were going on at the chosen instant.
func (x explained) stuck(e *runner.Explanation, chosen Chosen) {
	g := e.Summary.Group(x.group.Name)
	if len(g.Stuck) == 0 || chosen.Number > len(x.group.Chains) {
		return
	}
	t := groupText{Page: x.Page, group: g, stuckAfter: metrics.Duration(e.Scenario.StuckAfter)}
	x.Blank()
	from, to, some := x.period(chosen)
	if !some {
		t.stuck()
		return
	}
	for i := range g.Stuck {
		if s := &g.Stuck[i]; s.Since <= to && from <= s.Until {
			writeStory(x.Page, "", g.Name, s)
		}
	}
}

// period returns the time that the choice is about, and false for the whole run.
func (x explained) period(chosen Chosen) (from, to clock.Time, some bool) {
	switch {
	case chosen.At != nil:
		return *chosen.At, *chosen.At, true
	case chosen.Number > 0:
		r := &x.group.Chains[chosen.Number-1].Rebalance
		return r.At, r.Until, true
	}
	return 0, 0, false
}

func priceWords(c *explain.Chain) string {
	var words []string
	if len(c.Rebalance.Stopped) > 0 {
		words = append(words, stopsWords(c.Rebalance.Stopped))
	}
	if c.Idle >= time.Second { // shorter ones come with every eager rebalance
		words = append(words, "no consumer had partitions for "+textfmt.Duration(c.Idle))
	}
	if c.Downtime > 0 {
		words = append(words, textfmt.PartitionMinutes(c.Downtime)+" partition-minutes of downtime")
	}
	if len(words) == 0 {
		return "none"
	}
	return strings.Join(words, "; ")
}

// stopsWords says who stopped for how long, the longest first.
func stopsWords(stops []metrics.Stop) string {
	longest := stable.Sorted(stops, func(a, b metrics.Stop) int { return cmp.Compare(b.For, a.For) })
	var names []string
	for _, s := range longest {
		open := ""
		if s.Open {
			open = " (ongoing)"
		}
		names = append(names, textfmt.Short(s.Who)+" for "+textfmt.Duration(s.For)+open)
	}
	return "stopped " + textfmt.Listed(names)
}

func rebalancesWords(list []int) string {
	if len(list) == 1 {
		return "rebalance " + numbers(list)
	}
	return "rebalances " + numbers(list)
}

func numbers(list []int) string {
	var words []string
	for _, n := range list {
		words = append(words, strconv.Itoa(n))
	}
	return textfmt.ListedTo(10, words)
}

func Ordinal(n int) string {
	suffix := "th"
	if n%100 < 11 || n%100 > 13 {
		switch n % 10 {
		case 1:
			suffix = "st"
		case 2:
			suffix = "nd"
		case 3:
			suffix = "rd"
		}
	}
	return strconv.Itoa(n) + suffix
}

// StepWords says what happened in a step, as a sentence without a full stop; "" when the next one says it as well.
func StepWords(s *explain.Step) string {
	name := phrase.NameOf(s.Who, s.Member)
	switch s.Kind {
	case explain.Scripted:
		return scriptedWords(s)
	case explain.Started:
		return name + " started"
	case explain.Processing:
		if s.Text == trace.ErrorBackOff || s.Text == trace.IdleBetweenPolls {
			return name + " slept" + takingWords(s.For) + " (" + s.Text + ")"
		}
		if s.Records > 0 && s.At < s.Until && s.Until < s.At.Add(s.For) {
			return name + " began a batch of " + metrics.Plural(s.Records, "record") + " that needs " + metrics.Brief(s.For)
		} else if s.Records > 0 {
			return name + " processed a batch of " + metrics.Plural(s.Records, "record") + takingWords(s.For)
		}
		return name + " " + phrase.LibraryOf(s.Client).TookTime() + takingWords(s.For)
	case explain.InCallback:
		return name + " was inside " + textfmt.Clean(s.Text) + takingWords(s.For)
	case explain.Stalled:
		did, _ := phrase.LibraryOf(s.Client).Stalled()
		return name + " " + did + takingWords(s.For)
	case explain.Ended:
		return name + endedWords(s.Reason)
	case explain.Failed, explain.Threw:
		return name + " got " + textfmt.Clean(s.Text) + " from " + phrase.LibraryOf(s.Client).PollCall()
	case explain.TimedOut:
		return "max.poll.interval.ms (" + metrics.Brief(s.For) + ") of " + name + " expired"
	case explain.Subscribed:
		if s.Text == "" {
			return name + " unsubscribed"
		}
		return name + " subscribed to " + textfmt.Listed(strings.Split(textfmt.Clean(s.Text), ","))
	case explain.Lost:
		return name + " lost its coordinator: " + textfmt.Clean(s.Text)
	case explain.Forgot:
		switch {
		case s.Err == 0:
			return ""
		case s.Text == explain.Crash:
			return name + " had a kafkajs crash and dropped its member ID"
		}
		return name + " learned that it is no longer a member (" + s.Err.String() + " for its " + textfmt.Clean(s.Text) + ")"
	case explain.Leaving:
		if s.ConsumerProtocol {
			return name + " sent a leave heartbeat" + phrase.Because(s.Text)
		}
		return name + " sent LeaveGroup" + phrase.Because(s.Text)
	case explain.Rejoining:
		return name + " requested a rejoin" + phrase.Because(s.Text)
	case explain.Joining:
		return name + " sent its JoinGroup"
	case explain.Silent:
		return "the coordinator last heard from " + name
	case explain.Removed, explain.GivenUp:
		return removedWords(s, name)
	case explain.Loaded:
		return "the group got a coordinator"
	case explain.Uncommitted:
		return "the commits of " + name + " were refused (" + s.Err.String() + "), and it commits before it rejoins"
	case explain.Owing:
		return "the group waited for " + s.Text + " from " + name
	case explain.Unserved:
		return "the group lost its coordinator"
	case explain.AppendRefused:
		return "a write to __consumer_offsets failed (" + s.Err.String() + ")"
	}
	return ""
}

func scriptedWords(s *explain.Step) string {
	words := sourceWords(s) + ": " + textfmt.Clean(s.Text)
	if s.Who != "" {
		words += " of " + textfmt.Short(s.Who)
	}
	if s.Until > s.At && s.Until != clock.Never {
		words += " until " + phrase.Instant(s.Until)
	}
	return words
}

// sourceWords says where in the scenario a step comes from.
func sourceWords(s *explain.Step) string {
	if s.Source != "" {
		return textfmt.Clean(s.Source)
	}
	return "event " + strconv.Itoa(int(s.Event))
}

func takingWords(d time.Duration) string {
	if d <= 0 {
		return ""
	}
	return " for " + metrics.Brief(d)
}

func endedWords(reason trace.Reason) string {
	switch reason {
	case trace.Killed:
		return " was killed"
	case trace.Failed:
		return " ended after the exception"
	}
	return " was stopped"
}

func removedWords(s *explain.Step, name string) string {
	if s.Kind == explain.GivenUp {
		return "the member ID given to " + name + " was dropped (" + s.Reason.String() + ")"
	}
	switch s.Reason {
	case trace.Left:
		return ""
	case trace.SessionExpired:
		return "the session of " + name + " expired, so it was removed"
	case trace.NotRejoinedInTime:
		return name + " had not rejoined in time and was removed"
	case trace.RevocationExpired:
		return name + " had not revoked its partitions in time and was removed"
	case trace.SyncExpired:
		return name + " had not sent its SyncGroup in time and was removed"
	case trace.StaticReplaced:
		return name + " replaced its previous member ID"
	}
	return name + " was removed (" + s.Reason.String() + ")"
}
