package logs

import (
	"bytes"
	"slices"
	"unicode"

	"simulate/incident/logs/internal/envelope"
)

// pollThreads are the names of the threads that poll a source's Java consumers, as its layout prints them.
type pollThreads []string

var threadFields = []string{"thread_name", "thread", "threadName", "process.thread.name"}

// note takes the thread of a record that only the polling thread writes.
func (p *pollThreads) note(r *envelope.Record, e *Event) {
	const most = 256
	if e.Library != Java || e.Kind != PartitionsAssigned && e.Kind != JoinSent || len(*p) == most {
		return
	}
	name, _ := envelope.FirstOf(r.Fields, threadFields)
	if head, _, found := bytes.Cut(r.Text, []byte("[Consumer ")); name == "" && found {
		name = lastBracketed(head)
	}
	if name != "" && !slices.Contains(*p, name) {
		*p = append(*p, name)
	}
}

// lastBracketed returns the last text in brackets that can be a thread's name, and not a time or a level.
func lastBracketed(head []byte) string {
	for _, part := range slices.Backward(bytes.Split(head, []byte("["))[1:]) {
		if name, _, closed := bytes.Cut(part, []byte("]")); closed && bytes.ContainsFunc(name, unicode.IsLower) {
			return string(name)
		}
	}
	return ""
}

// mayHaveWritten reports whether a polling thread wrote a record, or the log does not show which threads poll.
func (p pollThreads) mayHaveWritten(r *envelope.Record) bool {
	field, _ := envelope.FirstOf(r.Fields, threadFields)
	return len(p) == 0 || slices.ContainsFunc(p, func(name string) bool {
		return name == field || bytes.Contains(r.Text, []byte("["+name+"]"))
	})
}

// died reports whether the JVM's report of an uncaught exception names a polling thread. A layout can cut or pad a name.
func (p pollThreads) died(report []byte) bool {
	return slices.ContainsFunc(p, func(name string) bool {
		return bytes.Contains(report, append(bytes.TrimSpace([]byte(name)), `" `...))
	})
}
