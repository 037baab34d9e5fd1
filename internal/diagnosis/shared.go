package diagnosis

import (
	"slices"
	"sync"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
)

// together is how far apart one fault can make sessions expire in groups with different timeouts.
const together = time.Minute

// Reporter returns Report for the groups of one analysis. It adds what only the other groups show.
func Reporter(a *incident.Analysis) func(*incident.Group, incident.Options) finding.Group {
	expiries := sync.OnceValue(func() []expiry { return expiriesOf(a) })
	return func(g *incident.Group, o incident.Options) finding.Group {
		r := Report(g, o)
		if f := &r.Findings[0]; len(f.Candidates) > 1 && f.Rank > 0 && f.At != logs.NoTime {
			r.ExpiredWith = expiredWith(expiries(), g.Name, f.At, a.To.Sub(a.From))
		}
		return r
	}
}

// expiry is the first of a group's session expiries that came together.
type expiry struct {
	group string
	at    logs.Instant
}

func expiriesOf(a *incident.Analysis) (all []expiry) {
	for i := range a.Groups {
		g, last := &a.Groups[i], logs.NoTime
		for j := range g.Faults {
			f := &g.Faults[j]
			if f.Symptom == incident.SymptomExpired && f.At != logs.NoTime && (last == logs.NoTime || f.At.Sub(last) > together/2) {
				all, last = append(all, expiry{g.Name, f.At}), f.At
			}
		}
	}
	return all
}

// expiredWith returns the other groups in which sessions expired when one of a group did. It returns nil unless they are
// five times as many as chance explains, judging by the rest of the logs.
func expiredWith(all []expiry, group string, at logs.Instant, logged time.Duration) (others []string) {
	own, elsewhen := false, 0
	for _, e := range all {
		switch near := e.at.Sub(at).Abs() <= together; {
		case e.group == group:
			own = own || near
		case !near:
			elsewhen++
		default:
			others = append(others, e.group)
		}
	}
	others = slices.Compact(others)
	byChance := float64(elsewhen) * float64(2*together) / float64(max(logged, together))
	if !own || float64(len(others)) < 5*byChance {
		return nil
	}
	return others
}
