package diagnosis

import (
	"slices"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/faultdetail"
	"simulate/sim/metrics"
)

// Fatal reports whether an error in the application stopped the member of a fault.
func Fatal(f *incident.Fault) bool { return faultdetail.Fatal(uint8(f.Detail)) }

func (d *diagnoser) aboutFatal(f *finding.Finding) bool {
	return f.Rank > 0 && Fatal(&d.faults[f.Rank-1][0])
}

// fatalErrors reports the members that errors in the application stopped, one finding for each kind of error.
func (d *diagnoser) fatalErrors() (all findings) {
	for _, same := range d.faults {
		f := &same[0]
		if !Fatal(f) || d.worst(func(o *incident.Fault) bool { return o.Detail == f.Detail }) != f {
			continue
		}
		stops := d.faultsThat(func(o *incident.Fault) bool { return o.Detail == f.Detail })
		e := d.fromFault(f, false)
		summary := "lost " + metrics.Plural(len(stops), "member") + " to an error in the application"
		if last := stops[len(stops)-1]; endsEmpty(d.Group) && !d.ClientView && !d.joinedAfter(last.At) {
			summary, e.Root = summary+", and has none left", true
		} else if d.timeEmptiedBy(stops) > d.stuckAfter {
			summary += d.emptyFor(stops)
		}
		all = append(all, foundAt(stops[0].At, finding.ClientError, summary, e)...)
	}
	return all
}

// mayStayDown reports whether the logs leave open for how long a fatal error stopped consumption.
func (d *diagnoser) mayStayDown(lead *finding.Finding, f *incident.Fault) bool {
	return Fatal(f) && (lead.Root || d.ClientView && f.Symptom != incident.SymptomExpired)
}

// fatalFixes returns the fixes for an error that stopped a member. No timeout is among them.
func (d *diagnoser) fatalFixes(f *incident.Fault) []answer.Fix {
	stops := d.faultsThat(func(o *incident.Fault) bool { return o.Detail == f.Detail })
	var ids []answer.FixID
	switch f.Detail {
	case faultdetail.TaskFailed:
		return d.client.fixes(answer.RestartTasks)
	case faultdetail.OutOfMemory:
		ids = append(ids, answer.FixMemory)
	case faultdetail.Unreadable:
		ids = append(ids, answer.SkipUnreadable)
	case faultdetail.Unauthorized:
		ids = append(ids, answer.RestoreAccess)
	case faultdetail.ServiceError:
		ids = append(ids, answer.CheckService)
	default:
		if ids = append(ids, answer.FixError); len(stops) > 2 {
			ids = append(ids, answer.SkipPoison)
		}
	}
	last := stops[len(stops)-1]
	startedAgain := d.joinedAfter(last.At) || slices.ContainsFunc(d.Fleet, func(m incident.Member) bool { return m.ID == last.Successor })
	if !startedAgain && !d.ClientView {
		ids = append(ids, answer.RestartConsumer)
	}
	return d.client.fixes(ids...)
}
