package reproduce

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/internal/runner"
	"simulate/internal/stable"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// finished writes the scenario as somebody is to read it: what it repeats and how well, and what it expects.
func (d *draft) finished(r *Reproduction) ([]byte, error) {
	var b strings.Builder
	for _, paragraph := range d.preface(r) {
		comment(&b, paragraph)
	}
	b.WriteByte('\n')
	d = d.clone()
	d.final, d.confirmed = true, r.Assumed
	if h := r.Hypotheses; len(h) > 1 && slices.ContainsFunc(h[1:], func(h Hypothesis) bool { return h.Fits }) {
		d.undecided = h[0].Fault
	}
	b.Write(d.text())
	if r.Goal != nil {
		if r.Goal.write(&b, r.goalFix()); r.Goal.Written {
			return []byte(b.String()), nil
		}
	}
	expectations, err := d.expectations(b.String())
	if err != nil {
		return nil, err
	}
	b.WriteString(expectations)
	return []byte(b.String()), nil
}

// preface are the paragraphs of the comment at the beginning.
func (d *draft) preface(r *Reproduction) []string {
	verdict := strings.ToUpper(strings.NewReplacer("partly", "not fully", "-", " ").Replace(string(r.Verdict)))
	all := []string{
		fmt.Sprintf("%s: group %s, from %s to %s.", verdict, scenario.Brief(cmp.Or(r.Group, d.group())), r.From, r.To),
		fmt.Sprintf("The log begins at %s in the run. %s: %d logged, %d simulated.", d.warmUp, r.Counted(), r.Rebalances.Logged, r.Rebalances.Simulated),
	}
	if b := r.Blocker; b != nil && !b.Simulated {
		all = append(all, "Not in this scenario: "+plain(b.Cause))
	} else if b != nil {
		all = append(all, "Cause: "+plain(b.Cause), "The other events can be stand-ins for its effects, and run may blame them.")
	}
	for i, h := range r.Hypotheses {
		title := h.Fault.Title()
		if len(r.Causes) > 0 && (r.Blocker == nil || faultdetail.Fatal(uint8(r.Causes[0].Detail))) && slices.Contains(r.Causes[0].Faults, h.Fault) {
			title = r.Causes[0].Title(h.Fault)
		}
		standsIn := r.Blocker != nil && !r.Blocker.Simulated
		switch {
		case i == 0 && standsIn:
			all = append(all, "Simulated instead: "+title+". It may only stand in for the effects of that cause.")
		case i == 0:
			all = append(all, "Fault: "+title+".")
		case h.Fits:
			all = append(all, fmt.Sprintf("Also possible: %s (reproduce --assume %s).", title, h.Fault))
		}
	}
	all = append(all, "", "Each setting is marked observed (a log line states it), derived (the log bounds it), given (by a flag) or assumed. "+
		"Replace assumed values with your own.", "", "The logs do not show:")
	for _, doubt := range r.Doubts {
		all = append(all, "- "+doubt)
	}
	return all
}

// longer returns a duration after which timeouts that are tried have run out that the log does not wait for.
func (d *draft) longer() time.Duration {
	return (d.warmUp + d.duration).Truncate(time.Minute) + time.Minute + longestSession
}

// widest is how long lines of comments get.
const widest = 80

// comment writes a paragraph.
func comment(b *strings.Builder, text string) {
	line := "#"
	for word := range strings.FieldsSeq(text) {
		if utf8.RuneCountInString(line)+1+utf8.RuneCountInString(word) > widest {
			b.WriteString(line + "\n")
			line = "#"
		}
		line += " " + word
	}
	b.WriteString(line + "\n")
}

type expectation struct {
	metric, zero string
	snapshot     bool
}

// expected are metrics of the group of which the scenario expects what its run measures; a time is a snapshot.
var expected = []expectation{
	{"rebalances", "0", false}, {"generation", "0", false}, {"evictions", "0", false}, {"leaves", "0", false},
	{"state", "Stable", false}, {"longest PreparingRebalance", "0s", true},
}

// expectations runs the scenario and writes what it measures.
func (d *draft) expectations(text string) (string, error) {
	expected := expected
	if d.story.consumer {
		expected = slices.Concat(expected[:len(expected)-1], []expectation{{"epoch_bumps", "0", false}, {"longest Reconciling", "0s", true}})
	}
	var asked strings.Builder
	asked.WriteString(text)
	for _, e := range expected {
		fmt.Fprintf(&asked, "[[expect]]\nthat = %s\n", quoted(d.that(e.metric)+" == "+e.zero))
	}
	loaded, err := runner.Source{Name: "reproduced.toml", Text: []byte(asked.String())}.Load()
	if err != nil {
		return "", err
	}
	report, err := runner.Run(context.Background(), loaded)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	b.WriteString("\n# Results of this scenario. They fail when a change alters the outcome.\n")
	for i, e := range report.Expectations {
		if e.Problem != "" {
			continue
		}
		fmt.Fprintf(&b, "[[expect]]\nthat = %s\n", quoted(d.that(expected[i].metric)+" == "+e.Got))
		if expected[i].snapshot {
			b.WriteString("snapshot = true\n")
		}
	}
	return b.String(), nil
}

// that writes a metric of the group; a second word is its argument.
func (d *draft) that(metric string) string {
	name, argument, has := strings.Cut(metric, " ")
	if has {
		return fmt.Sprintf("%s(%s, %s)", name, d.group(), argument)
	}
	return fmt.Sprintf("%s(%s)", name, d.group())
}

// doubts say what the draft takes for what the log leaves open.
func (d *draft) doubts() []string {
	var all noteList
	note := all.add
	note(d.has(func(a act) bool { return a.guessed }), "how long the fault lasted")
	note(d.has(func(a act) bool { return a.note == assumedTakeover }), faultdetail.OutageLength)
	note(d.has(func(a act) bool { return a.do == scenario.EnforceRebalance }), "what made a member rejoin (the scenario calls enforceRebalance())")
	if n := d.story.passed(); n > 0 {
		note(true, "the time and reason of "+metrics.Plural(n, "missing rebalance")+" (spread evenly)")
	}
	if s := d.story; s.consumer && !s.sketch {
		note(s.epochsOnly(), "how long the group was Reconciling, and members that stayed throughout (the coordinator logs both at DEBUG level)")
		note(d.more > 0, "which topic or subscription changed")
	}
	note(d.story.vague || d.story.sketch, "the other members, and the coordinator's reason for each rebalance")
	records := map[bool]string{false: "no records", true: "an endless backlog"}[d.choices.batch > 0]
	callbacks := "instant callbacks"
	if slices.ContainsFunc(d.fleets, func(f *fleet) bool { return d.revokeCallback(f) > 0 }) {
		callbacks = "an assumed revoke callback"
	}
	if d.story.subscribed == d.partitions() && d.choices.givenPartitions == 0 {
		note(true, fmt.Sprintf("the processing time, so the cluster's load is left out (the scenario has the cluster's %s, %s and %s)",
			metrics.Plural(d.partitions(), "partition"), records, callbacks))
	} else {
		note(true, fmt.Sprintf("the workload (the scenario has %s, %s and %s)",
			metrics.Plural(d.topics*d.partitions(), "partition"), records, callbacks))
	}
	note(d.warmUp > 0, "when the existing members joined")
	return all
}

// remaining are the differences between the log and the run, in the order of time.
func (t *trial) remaining() []Remaining {
	var all []Remaining
	for i, p := range t.lines {
		m, ended := t.moment(p), t.ended[i]
		switch {
		case p.Left < 0:
			all = append(all, Remaining{At: m.at, Simulated: m.words()})
		case p.Right < 0:
			all = append(all, Remaining{At: m.at, Logged: m.words()})
		case ended.apart() > Within:
			all = append(all, Remaining{
				At: m.at, Logged: m.words() + " after " + metrics.Duration(ended.observed), Simulated: "after " + metrics.Duration(ended.simulated),
			})
		case byOther(m, &t.simulated[p.Right]):
			all = append(all, Remaining{At: m.at, Logged: m.words() + " by " + somebody(m.whom), Simulated: "by " + somebody(t.simulated[p.Right].whom)})
		}
	}
	if t.missingEpochs > 0 {
		all = append(all, Remaining{Logged: "a gap of " + metrics.Plural(t.missingEpochs, "epoch")})
	}
	if t.otherWait {
		s := t.draft.story
		all = append(all, Remaining{since(s.start, s.slowest.Since), "a revocation of " + metrics.Duration(s.slowest.For()), "of " + metrics.Duration(t.revocation)})
	}
	stable.Sort(all, func(a, b Remaining) int { return cmp.Compare(a.At, b.At) })
	return withoutSwaps(all)
}

// withoutSwaps drops the events that both the log and the run have at about the same time, only in another order.
func withoutSwaps(all []Remaining) (kept []Remaining) {
	for _, d := range all {
		isOtherSide := func(o Remaining) bool {
			return o.Logged == d.Simulated && o.Simulated == d.Logged && d.At-o.At <= Within
		}
		if i := slices.IndexFunc(kept, isOtherSide); i >= 0 {
			kept = slices.Delete(kept, i, i+1)
		} else {
			kept = append(kept, d)
		}
	}
	return kept
}

func somebody(whom string) string { return cmp.Or(whom, "an unnamed member") }

// happened are the words for what happens to a member, or to the group, beside a change of state.
var happened = map[logs.Kind]string{
	logs.MemberIDIssued: "a new member ID, MEMBER",
	logs.MemberAdded:    "MEMBER as a new member",
	logs.StaticReplaced: "the replacement of MEMBER",
	logs.MemberFailed:   "the session expiry of MEMBER",
	logs.MemberLeft:     "a LeaveGroup from MEMBER",
	logs.NotRejoined:    "the removal of MEMBER, which did not rejoin",
	logs.PendingExpired: "the expiry of the unused ID MEMBER",
	logs.Fenced:         "the refusal of MEMBER",
	logs.Migrated:       "a change of the group's protocol",
	logs.GroupLoaded:    "a coordinator move",
}

// words say what happened.
func (m *moment) words() string {
	switch {
	case m.unseen:
		return "a gap in the generations"
	case m.kind == logs.Preparing && !m.state:
		return fmt.Sprintf("an epoch bump (%s)", m.reason)
	case m.kind == logs.Preparing && m.reason != trace.NoReason:
		return fmt.Sprintf("a rebalance (%s)", m.reason)
	case m.kind == logs.Preparing:
		return "a rebalance"
	case m.kind == logs.Completing && m.members > 0:
		return fmt.Sprintf("the end of a join phase with %s", metrics.Plural(int(m.members), "member"))
	case m.kind == logs.Completing:
		return "the end of a join phase"
	case m.kind == logs.AssignmentReceived:
		return "the leader's assignment"
	case m.kind == logs.EmptyGroup:
		return "an empty group"
	}
	return strings.ReplaceAll(happened[m.kind], "MEMBER", m.member)
}
