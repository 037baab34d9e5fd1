package messages

import (
	"bytes"
	"time"

	"simulate/incident/logs/internal/envelope"
)

// pauses are the lines in which other libraries of an application report that its process did not run.
func pauses() []template {
	return by(Java,
		says(ProcessPaused, "Thread starvation or clock leap detected (housekeeper delta=", housekeeperDelta), // HikariCP
		says(ProcessPaused, "Detected pause in JVM or host machine (eg GC): pause of approximately {ms}ms"),   // JvmPauseMonitor
	)
}

// housekeeperDelta reads "1d2h3m4s5ms6µs". The smaller units are often garbled by the log's encoding.
func housekeeperDelta(m *message, e *Event) bool {
	units := map[byte]time.Duration{'d': 24 * time.Hour, 'h': time.Hour, 'm': time.Minute, 's': time.Second}
	for text := m.after; ; {
		n := digits(text)
		if n == 0 || n > 4 || n == len(text) || units[text[n]] == 0 || bytes.HasPrefix(text[n:], []byte("ms")) {
			return e.For > 0
		}
		e.For += time.Duration(Wholly(text[:n])) * units[text[n]]
		text = text[n+1:]
	}
}

// unknownError reads a line that a Java consumer logged at ERROR level and that no template knows.
func (f *Finder) unknownError(r *envelope.Record, e *Event) (at int, ok bool) {
	if !bytes.Contains(r.Text[:min(len(r.Text), envelope.HeadSize)], []byte("ERROR")) {
		return -1, false
	}
	context := bytes.Index(r.Text, []byte("[Consumer "))
	if context < 0 || !bytes.Contains(r.Text[:context], []byte("ERROR")) {
		return -1, false
	}
	at = messageAfter(r.Text, context)
	if bytes.HasPrefix(r.Text[at:], []byte("LeaveGroup request ")) { // the member is gone either way
		return -1, false
	}
	e.Clear()
	f.message = message{before: r.Text[:at], names: f.names}
	javaContext(&f.message, e)
	if e.Kind, e.Library, e.Text = ClientError, Java, UnknownError; e.Group == "" {
		return -1, false
	}
	return at, true
}
