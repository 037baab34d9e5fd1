package metrics

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"simulate/sim/clock"
	"simulate/sim/wire"
)

// Skew says how unevenly partitions are held: who holds the most, and who the fewest of those that subscribe to the
// same topics; the first by name of equals. The zero Skew is even enough.
type Skew struct {
	Most, Least  string
	Held, Fewest int // partitions of Most and of Least
}

type skewAt struct {
	at clock.Time
	Skew
}

// load is how many partitions a member holds, and of what topics they can be, as topicsOf writes them.
type load struct {
	topics string
	held   int
}

// balance compares what the members of a group hold whose processes run.
type balance struct {
	tiers []*tier // sorted by topics, then by partitions held
}

// tier is the processes with one load.
type tier struct {
	load
	processes []*process
	first     *process // by name; nil if not known
}

// firstName returns the lowest name in the tier.
func (t *tier) firstName() string {
	if t.first == nil {
		t.first = slices.MinFunc(t.processes, func(a, b *process) int { return strings.Compare(a.name, b.name) })
	}
	return t.first.name
}

func (b *balance) reset() {
	for len(b.tiers) > 0 {
		b.take(b.tiers[0].processes[0])
	}
}

// put notes what a process holds from now on.
func (b *balance) put(p *process, l load) {
	if p.tier != nil && p.tier.load == l {
		return
	}
	b.take(p)
	i, found := slices.BinarySearchFunc(b.tiers, l, func(t *tier, l load) int {
		return cmp.Or(strings.Compare(t.topics, l.topics), t.held-l.held)
	})
	if !found {
		b.tiers = slices.Insert(b.tiers, i, &tier{load: l})
	}
	t := b.tiers[i]
	p.tier, p.rank, t.processes = t, len(t.processes), append(t.processes, p)
	if t.first != nil && p.name < t.first.name {
		t.first = p
	}
}

// take notes that a process is no member, or does not run.
func (b *balance) take(p *process) {
	if t := p.tier; t != nil {
		n := len(t.processes) - 1
		last := t.processes[n]
		t.processes[p.rank], last.rank = last, p.rank
		t.processes, p.tier = t.processes[:n], nil
		if t.first == p {
			t.first = nil
		}
		if n == 0 {
			b.tiers = slices.DeleteFunc(b.tiers, func(other *tier) bool { return other == t })
		}
	}
}

// skew compares the members that subscribe to the same topics. Of several topics the first count that are held
// unevenly.
func (b *balance) skew(ratio float64) Skew {
	for i := 0; i < len(b.tiers); i++ {
		least := b.tiers[i]
		for i+1 < len(b.tiers) && b.tiers[i+1].topics == least.topics {
			i++
		}
		if most := b.tiers[i]; most.held-least.held >= 2 && float64(most.held) > ratio*float64(least.held) {
			return Skew{Most: most.firstName(), Least: least.firstName(), Held: most.held, Fewest: least.held}
		}
	}
	return Skew{}
}

// weigh notes what a process holds, and how even that leaves its group; the last value of an instant counts.
func (f *Fold) weigh(p *process, at clock.Time) {
	h := p.group
	if p.running && p.seated() {
		h.balance.put(p, load{p.topics, len(p.held)})
	} else {
		h.balance.take(p)
	}
	now := skewAt{at, h.balance.skew(f.options.Thresholds.ImbalanceRatio)}
	last := &h.skews[len(h.skews)-1]
	switch {
	case last.Skew == now.Skew:
	case last.at == at:
		*last = now
	default:
		h.skews = append(h.skews, now)
	}
}

// imbalances finds times within stays in Stable in which the partitions were held unevenly for longer than the limit.
func (h *history) imbalances(p period, limit time.Duration) []Anomaly {
	var list []Anomaly
	for i := range h.stays {
		since, until := h.stays[i].entered.At, h.until(i)
		if h.stays[i].state == wire.Stable && since < p.before && min(until, p.to).Sub(since) > limit {
			list = append(list, h.imbalancesIn(p, limit, since, until)...)
		}
	}
	return list
}

// imbalancesIn looks at one stay in Stable.
func (h *history) imbalancesIn(p period, limit time.Duration, since, until clock.Time) []Anomaly {
	var list []Anomaly
	lasts := func(i int) clock.Time { // the end of h.skews[i]
		if i+1 < len(h.skews) {
			return min(until, h.skews[i+1].at)
		}
		return until
	}
	next := sort.Search(len(h.skews), func(i int) bool { return h.skews[i].at > since })
	for i := next - 1; i < len(h.skews) && h.skews[i].at < until; i++ {
		if h.skews[i].Skew == (Skew{}) {
			continue
		}
		a := Anomaly{Kind: Imbalance, Since: max(since, h.skews[i].at), Skew: h.skews[i].Skew}
		for lasts(i) < until && h.skews[i+1].Skew != (Skew{}) {
			i++
			if h.skews[i].at < p.before {
				a.Skew = h.skews[i].Skew
			}
		}
		if p.crossed(a.Since, lasts(i), limit) {
			a.Until, a.Who = min(lasts(i), p.to), a.Skew.Most
			list = append(list, a)
		}
	}
	return list
}

// topicsOf writes topics in the one way in which they can be compared.
func topicsOf(topics []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(topics))), ",")
}
