package logs

import (
	"bytes"
	"regexp"
	"slices"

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

var bracketed = regexp.MustCompile(`[\[(] *([^\[\]()]*[a-z][^\[\]()]*?) *[\])]`)

// lastBracketed returns the last text in brackets or parentheses that can be a thread's name, and not a time or a level.
func lastBracketed(head []byte) string {
	all := bracketed.FindAllSubmatch(head, -1)
	if all == nil {
		return ""
	}
	return string(all[len(all)-1][1])
}

// mayHaveWritten reports whether a polling thread wrote a record, or the log does not show which threads poll.
func (p pollThreads) mayHaveWritten(r *envelope.Record) bool {
	field, _ := envelope.FirstOf(r.Fields, threadFields)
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
