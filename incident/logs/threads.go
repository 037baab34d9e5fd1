package logs

import (
	"bytes"
	"regexp"
	"slices"

	"simulate/incident/logs/internal/envelope"
)

// pollThreads are the names of the threads that poll a source's Java consumers, as its layout prints them.
type pollThreads []string

// note takes the thread of a record that only the polling thread writes.
func (p *pollThreads) note(r *envelope.Record, e *Event) {
	const most = 256
	if e.Library != Java || e.Kind != PartitionsAssigned && e.Kind != JoinSent || len(*p) == most {
		return
	}
	name, _ := envelope.FirstOf(r.Fields, envelope.ThreadFields)
	if head, _, found := bytes.Cut(r.Text, []byte("[Consumer ")); name == "" && found {
		name = lastBracketed(head)
	}
	if name != "" && !slices.Contains(*p, name) {
		*p = append(*p, name)
	}
}

var bracketed = regexp.MustCompile(`[\[(] *([^\[\]()]*[a-z][^\[\]()]*?) *[\])]`)

// usualThread matches how runtimes and pools name their threads. The name of an application or a source line does not.
var usualThread = regexp.MustCompile(`^main$|[-#_ ]\d+$`)

// lastBracketed returns the text in brackets or parentheses that is most likely a thread's name.
func lastBracketed(head []byte) (name string) {
	for _, found := range bracketed.FindAllSubmatch(head, -1) {
		if usualThread.Match(found[1]) || !usualThread.MatchString(name) {
			name = string(found[1])
		}
	}
	return name
}

// mayHaveWritten reports whether a polling thread wrote a record, or the log does not show which threads poll.
func (p pollThreads) mayHaveWritten(r *envelope.Record) bool {
	field, _ := envelope.FirstOf(r.Fields, envelope.ThreadFields)
	polls := func(found [][]byte) bool { return slices.Contains(p, string(found[1])) }
	return len(p) == 0 || slices.Contains(p, field) || slices.ContainsFunc(bracketed.FindAllSubmatch(r.Text, -1), polls)
}

// died reports whether the JVM's report of an uncaught exception names a polling thread.
func (p pollThreads) died(report []byte) bool {
	const springWidth = 15 // its layout keeps only the end of a longer name
	return slices.ContainsFunc(p, func(name string) bool {
		return bytes.Contains(report, []byte(`"`+name+`" `)) || len(name) == springWidth && bytes.Contains(report, []byte(name+`" `))
	})
}
