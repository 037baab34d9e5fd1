package runreport

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"simulate/explain"
	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
)

// maxInstants is how many stays a line names that are like another one.
const maxInstants = 8

func (t *groupText) stuck() {
	list := t.group.Stuck
	if len(list) == 0 {
		t.Fact("Stuck", "never (threshold "+t.stuckAfter+")")
		return
	}
	t.Fact("Stuck", t.Bad(metrics.Times(len(list)))+" (threshold "+t.stuckAfter+")")
	groups := groupBy(list, func(s *metrics.Stuck) (string, bool) { return story(s), !t.All })
	t.Long(len(groups), "cause", func(int) int { return 1 }, func(i int) {
		writeStory(t.Page, "", t.group.Name, &groups[i][0])
		if more := groups[i][1:]; len(more) > 0 {
			t.Para("    ", "      ", alikeWords(more))
		}
	})
}

// writeStory tells the story of one stuck rebalance, after a label.
func writeStory(p *textfmt.Page, label, group string, s *metrics.Stuck) {
	lines := phrase.StuckLines(group, s)
	p.Para("    ", "      ", label+lines[0])
	for _, line := range lines[1:] {
		p.Para("      ", "        ", line)
	}
}

// groupBy groups the items that have the same key, in the order of the first of each. One that is not shared stands alone.
func groupBy[T any](list []T, keyOf func(*T) (key string, shared bool)) (groups [][]T) {
	place := map[string]int{}
	for n := range list {
		key, shared := keyOf(&list[n])
		i, found := place[key]
		if !found || !shared {
			i, groups = len(groups), append(groups, nil)
			place[key] = i
		}
		groups[i] = append(groups[i], list[n])
	}
	return groups
}

// manyAlike is how many rebalances have to follow each other with the same words to be told once.
const manyAlike = 4

// alikeRebalances cuts the list where what is to be said changes. A few that are alike, and a report of every line,
// tell each on its own.
func (t *groupText) alikeRebalances() [][]metrics.Rebalance {
	list := t.group.Rebalances
	var rows [][]metrics.Rebalance
	for i := 0; i < len(list); {
		n, sentence := i+1, phrase.RebalanceSentence(&list[i])
		for n < len(list) && phrase.RebalanceSentence(&list[n]) == sentence {
			n++
		}
		if t.All || n-i < manyAlike {
			n = i + 1
		}
		rows = append(rows, list[i:n])
		i = n
	}
	return rows
}

// moreWords counts the rebalances that are like the one before them.
func moreWords(more []metrics.Rebalance) string {
	return "... " + strconv.Itoa(len(more)) + " similar, each " + lengthRange(more, (*metrics.Rebalance).For) +
		", the last at " + phrase.Instant(more[len(more)-1].At) + " ..."
}

// lengthRange gives the shortest and the longest length of some items, or one length if they read the same.
func lengthRange[T any](list []T, length func(*T) time.Duration) string {
	least, most := length(&list[0]), length(&list[0])
	for i := range list {
		least, most = min(least, length(&list[i])), max(most, length(&list[i]))
	}
	if metrics.Brief(least) == metrics.Brief(most) {
		return metrics.Brief(least)
	}
	return metrics.Brief(least) + " to " + metrics.Brief(most)
}

// story is what alike stays have in common: the state, who held it and why, and what ended it. Instants,
// member ids and generations differ.
func story(s *metrics.Stuck) string {
	var b strings.Builder
	fmt.Fprint(&b, s.State, s.Open)
	for _, blocked := range phrase.TurnsOf(s) {
		b.WriteString("|")
		for _, l := range blocked.Chain {
			fmt.Fprintf(&b, "%q %s %s;", l.Who, l.On, l.Because)
		}
	}
	f := &s.Freed
	fmt.Fprintf(&b, "|%v %q %v %v %v", f.Reason, f.Who, f.Pending, f.PollTimeout, f.Ghost)
	return b.String()
}

// alikeWords counts the stays that are like the one before them.
func alikeWords(more []metrics.Stuck) string {
	begins := make([]string, len(more))
	for i := range more {
		begins[i] = phrase.Instant(more[i].Since)
	}
	long := lengthRange(more, (*metrics.Stuck).For)
	if len(more) > 1 {
		long = "each " + long
	}
	return metrics.Plural(len(more), "similar wait") + ", " + long +
		", starting at " + textfmt.ListedTo(maxInstants, begins)
}

// sameCause counts how many of the chains that follow have the trigger of c, and begin with the same step. A loop
// ends the count, because it is reported as one.
func sameCause(next []explain.Chain, c *explain.Chain) (n int) {
	trigger := phrase.RebalanceWords(&c.Rebalance)
	for n < len(next) && next[n].Loop == 0 && next[n].First() == c.First() && phrase.RebalanceWords(&next[n].Rebalance) == trigger {
		n++
	}
	return n
}
