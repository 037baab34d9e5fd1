package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"sync"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/internal/stable"
)

// together is how far apart one fault can remove members of groups with different timeouts.
const together = time.Minute

// Reporter returns Report for the groups of one analysis. It adds what only the other groups show.
func Reporter(a *incident.Analysis) func(*incident.Group, incident.Options) finding.Group {
	waves := sync.OnceValue(func() *waves { return wavesOf(a) })
	return func(g *incident.Group, o incident.Options) finding.Group {
		r := Report(g, o)
		lead := &r.Incidents[0].Findings[0]
		var faults []incident.Fault
		if lead.Rank > 0 {
			faults = incident.GroupFaults(r.Incidents[0].Group.Faults)[lead.Rank-1]
		}
		for _, own := range waves().byGroup[g] {
			if !lead.Verdict.Problem() || r.Shared != nil && r.Shared.Leads {
				break
			}
			others := own.sharedWith(waves(), a.To.Sub(a.From))
			leads := slices.ContainsFunc(faults, func(f incident.Fault) bool { return f.At == own.first })
			explained := leads && len(lead.Candidates) < 2 && !own.polled && faults[0].Detail != faultdetail.Loop
			if len(others) == 0 || explained || !leads && len(others) < 2 || r.Shared != nil && !leads {
				continue
			}
			r.Shared = &finding.Shared{At: own.first, Leads: leads, Polled: own.polled}
			for _, other := range others {
				r.Shared.Groups = append(r.Shared.Groups, other.group.Name)
			}
			if leads && own.atOnceWith(others) {
				r.Shared.Broker = true
				offerBrokerPause(lead, g.Brokers[len(g.Brokers)-1])
				r.Findings[0], r.Collect = *lead, "That broker's GC log and host metrics."
			}
		}
		return r
	}
}

// wave is the session expiries, or the poll timeouts, of one group that came together.
type wave struct {
	group       *incident.Group
	first, last logs.Instant
	members     int
	polled      bool
}

// waves has the waves of all groups.
type waves struct {
	byGroup map[*incident.Group][]wave
	byKind  map[bool][]wave // by polled, in order of time
}

func wavesOf(a *incident.Analysis) *waves {
	all := &waves{map[*incident.Group][]wave{}, map[bool][]wave{}}
	for i := range a.Groups {
		g := &a.Groups[i]
		for _, symptom := range []incident.Symptom{incident.SymptomExpired, incident.SymptomPollTimeout} {
			list, polled := []wave(nil), symptom == incident.SymptomPollTimeout
			for _, f := range g.Faults {
				if f.Symptom != symptom || f.At == logs.NoTime {
					continue
				}
				if len(list) == 0 || !list[len(list)-1].includes(&f) {
					list = append(list, wave{group: g, first: f.At, polled: polled})
				}
				w := &list[len(list)-1]
				w.last, w.members = f.At, w.members+1
			}
			all.byGroup[g], all.byKind[polled] = append(all.byGroup[g], list...), append(all.byKind[polled], list...)
		}
	}
	for _, list := range all.byKind {
		stable.Sort(list, func(a, b wave) int { return cmp.Compare(a.first, b.first) })
	}
	return all
}

// includes reports whether a later fault belongs to the wave. A crash loop is one wave, however long it lasts.
func (w *wave) includes(f *incident.Fault) bool {
	return f.At.Sub(w.first) <= together/2 || f.Detail == faultdetail.Loop && f.At.Sub(w.last) <= loopPeriod
}

// sharedWith returns the like waves of other groups at the same time. It returns nil unless they are five times as many as
// chance explains, judging by the rest of the logs.
func (w *wave) sharedWith(all *waves, logged time.Duration) (others []wave) {
	like := all.byKind[w.polled]
	from := func(t logs.Instant) int {
		return sort.Search(len(like), func(i int) bool { return like[i].first >= t })
	}
	near := like[from(w.first.Add(-together)):from(w.first.Add(together)+1)]
	ownElsewhen := func(own *wave) bool { return own.polled == w.polled && own.first.Sub(w.first).Abs() > together }
	elsewhen := len(like) - len(near) - count(all.byGroup[w.group], ownElsewhen)
	least := 5 * float64(elsewhen) * float64(2*together) / float64(max(logged, together))
	if float64(len(near)) < least {
		return nil
	}
	others = slices.DeleteFunc(slices.Clone(near), func(o wave) bool { return o.group == w.group })
	stable.Sort(others, func(a, b wave) int { return cmp.Compare(a.group.Name, b.group.Name) })
	if others = slices.CompactFunc(others, func(a, b wave) bool { return a.group == b.group }); float64(len(others)) < least {
		return nil
	}
	return others
}

// tookAll reports whether a wave removed every member of a group whose coordinator had not just loaded it. A load starts all
// session timers together.
func (w *wave) tookAll() bool {
	stayed := func(m incident.Member) bool { return m.Joined < w.first && (m.Left == logs.NoTime || m.Left > w.last) }
	loaded := func(f incident.Fault) bool {
		return f.Symptom == incident.SymptomCoordinator && f.At <= w.first && w.first.Sub(f.At) < loopPeriod
	}
	return w.members > 1 && !slices.ContainsFunc(w.group.Fleet, stayed) && !slices.ContainsFunc(w.group.Faults, loaded)
}

// atOnceWith reports whether one coordinator expired all members of each group at one moment, as when it resumes after a
// pause. After a fault of the consumers, their heartbeat intervals spread the expiries over seconds.
func (w *wave) atOnceWith(others []wave) bool {
	const moment = 200 * time.Millisecond
	coordinator := func(g *incident.Group) []int32 { return g.Brokers[max(0, len(g.Brokers)-1):] }
	return !w.polled && len(w.group.Brokers) > 0 && !slices.ContainsFunc(append(slices.Clip(others), *w), func(o wave) bool {
		apart := max(o.last, w.last).Sub(min(o.first, w.first))
		return !o.tookAll() || apart > moment || !slices.Equal(coordinator(o.group), coordinator(w.group))
	})
}

// offerBrokerPause makes a pause of the coordinator the first candidate of a finding.
func offerBrokerPause(f *finding.Finding, broker int32) {
	var e finding.Explanation
	offer(&e, fmt.Sprintf("pause of broker %d", broker), "a gap in its log; its GC log", answer.Describe(answer.Client{}, answer.RemovePause))
	f.Candidates, f.Fixes = append(e.Candidates, f.Candidates...), append(e.Fixes, f.Fixes...)
}
