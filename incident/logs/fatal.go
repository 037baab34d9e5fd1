package logs

import (
	"maps"
	"slices"
	"time"

	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/messages"
)

// longestRestart is the longest time from a crash to the first line of the next process. Kubernetes backs off for 5 minutes.
const longestRestart = 6 * time.Minute

// fatal reads a runtime's report of a fatal error. Such a report has no timestamp of its own, so the lines around it
// bound its time.
func (f *feed) fatal(r *envelope.Record, e *Event) bool {
	before := f.stamps.last
	below, ok := messages.Fatal(r, e, f.polling.died)
	if !ok || messages.AnnouncesShutdown(f.line) { // the process still ran
		return false
	}
	e.Place = f.placeBelow(r, below)
	if s, stamped := r.HeadStamp(); stamped { // by the container runtime, whose zone may not be the application's
		e.At, e.Zoned = f.calendar.Instant(&s)
		e.At = e.At.Add(-f.source.Outside)
	} else if before == 0 {
		return false
	} else if next := f.last(); next >= before {
		e.At = max(before, next.Add(-longestRestart))
		e.For = next.Sub(e.At)
	} else if e.At = before; e.ClientReason == "" { // the process has certainly ended
		e.For = -1
	}
	tag := f.names.Text(r.Tag)
	if tag == "" && len(f.pods) == 1 { // the logger names the host in each record, and the runtime does not
		tag = slices.Collect(maps.Keys(f.pods))[0]
	}
	f.complete(tag, e)
	e.Client = ""
	return true
}

// placeBelow returns the place of a further line of the held record. below is 0 for its first line.
func (f *feed) placeBelow(r *envelope.Record, below int) Place {
	if below == 0 || len(f.places) != len(r.More) || f.source.Reversed {
		return r.Place
	}
	return f.places[below-1]
}

// timesOut reads an application's record about a call that timed out, without its time.
func (f *feed) timesOut(tag string, r *envelope.Record, e *Event) bool {
	if _, ofBroker := f.brokers[tag]; ofBroker {
		return false
	}
	below, ok := messages.CallTimeout(r, e)
	e.Place = f.placeBelow(r, below)
	return ok && f.polling.mayHaveWritten(r)
}

// callTimeout reads such a record with its time.
func (f *feed) callTimeout(r *envelope.Record, e *Event) bool {
	tag := f.names.Text(r.Tag)
	if !f.timesOut(tag, r, e) {
		return false
	}
	s, stamped := r.HeadStamp()
	if !stamped {
		return false
	}
	e.At, e.Zoned = f.calendar.Instant(&s)
	f.complete(tag, e)
	return true
}

// mayHaveStopped reports whether a fatal error in a log without a group can explain a loss. A Java consumer logs its group,
// so neither a JVM's error nor a Java member qualifies.
func (l *loss) mayHaveStopped(e *Event) bool {
	after := l.at.Sub(e.At)
	switch {
	case e.ClientReason == messages.ContainerKilled:
		const shortestSilence = 3 * time.Second // a session of 6s, with the last heartbeat 3s before the kill
		return !l.left && after >= shortestSilence && after <= 2*time.Minute && l.mayHaveRunIn(e.Details.ClientHost)
	case e.Library == Java, l.library() == Java, e.For >= longestRestart:
		return false
	case l.left: // a consumer closes before the runtime prints the error
		return after >= -5*time.Second && after <= max(0, e.For)+2*time.Second
	}
	return after >= 0 && after <= 2*time.Minute
}
