package messages

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"simulate/incident/logs/internal/envelope"
	"simulate/internal/kafka"
)

// fatalErrors are the lines in which a framework stops a consumer because of an exception.
func fatalErrors() []template {
	streams := func(text string) template {
		return says(FatalError, text, namedIn("stream-client [", "]", ""), fatalCause)
	}
	return by(Java,
		says(FatalError, "Task threw an uncaught and unrecoverable exception", namedIn("WorkerSinkTask{id=", "}", "connector-consumer-"),
			fatalCause, saying(kafka.TaskFailed)),
		streams("The streams client is going to shut down now"),
		streams("sent shutdown request for the entire application"),
		streams("Replacing thread in the streams uncaught exception handler"),
	)
}

// namedIn reads the name from which a framework derives the client IDs of its consumers.
func namedIn(left, right, prefix string) then {
	return func(m *message, e *Event) bool {
		name, ok := cut(m.before, left, right)
		e.Client = prefix + string(name)
		return ok
	}
}

func fatalCause(m *message, e *Event) bool {
	if e.Text = causeIn(m.after, m.more); e.Text == "" {
		e.Kind = NoKind
	}
	return true
}

// stoppedContainer notes why Spring stopped a listener container.
func stoppedContainer(m *message, e *Event) bool {
	e.Text, e.ClientReason = ConsumerCrashed, causeIn(m.after, m.more)
	return true
}

// refusedContainer notes that Spring is about to stop a container that the brokers refused.
func refusedContainer(_ *message, e *Event) bool {
	e.Text, e.ClientReason = ConsumerCrashed, kafka.Unauthorized
	return true
}

// causeIn classifies an error by its message and its stack trace. It returns "" for one that follows from a shutdown or an
// eviction, and causes neither.
func causeIn(message []byte, trace [][]byte) string {
	switch {
	case mentioned(message, trace, "MemoryError", "OutOfMemoryException", "runtime: out of memory", "heap out of memory"):
		return kafka.OutOfMemory
	case mentioned(message, trace, "RecordDeserializationException", "upon a deserialization error", "ValueDeserializationError"):
		return UnreadableRecord
	case mentioned(message, trace, "errors.TopicAuthorizationException", "errors.SaslAuthenticationException"):
		return kafka.Unauthorized
	case mentioned(message, trace, "WakeupException", "Interrupt", "SystemExit", "Cancelled", "Canceled", "context canceled",
		"closed channel", "onsumer closed", "was closed", "been closed", "loop stopped", "loop is closed", "multi-threaded access",
		"CommitFailed", "maximum poll interval", "UnknownMemberId", "Unknown member", "IllegalGeneration", "PollExceeded"):
		return ""
	case mentioned(message, trace, "TimeoutE", " timeout", "timed out", "deadline exceeded", "ConnectionE", "ConnectionRe", "dial tcp",
		"onnection refused", "onnection reset", "onnection closed", "closed the connection", "connect to", "NotEnoughReplicas", "navailable"):
		return kafka.ServiceError
	}
	return kafka.UnhandledError
}

// mentioned searches the messages of an error and of its causes, but not the frames of its stack trace.
func mentioned(message []byte, trace [][]byte, words ...string) bool {
	has := func(line []byte) bool { return !isFrame(line) && containsAny(line, words...) }
	return has(message) || slices.ContainsFunc(trace, has)
}

func isFrame(line []byte) bool {
	text := bytes.TrimLeft(line, " \t")
	return len(text) < len(line) || bytes.HasPrefix(text, []byte("at ")) || bytes.HasSuffix(text, []byte(")")) && !bytes.Contains(text, []byte(": "))
}

const (
	traceback       = "Traceback (most recent call last):"
	rustPanic       = "thread 'main' panicked at "
	threadException = `Exception in thread "`
)

// lastWords begin what a runtime prints when an error ends a process or a thread.
var lastWords = []string{
	"Terminating due to java.lang.OutOfMemoryError", "Aborting due to java.lang.OutOfMemoryError", threadException,
	"panic: ", "fatal error: ", "FATAL ERROR: ", "Unhandled exception. ", traceback,
	rustPanic,
}

// lastWordsIn returns a line from where a runtime's report begins, or nil. "kubectl logs --timestamps" puts a time before it.
func lastWordsIn(line []byte) []byte {
	const secondsEnd = len("2026-03-10T14:10:00")
	if len(line) > secondsEnd && line[10] == 'T' && line[secondsEnd] == '.' {
		_, line, _ = bytes.Cut(line, []byte(" "))
	}
	if slices.ContainsFunc(lastWords, func(words string) bool { return len(line) >= len(words) && string(line[:len(words)]) == words }) {
		return line
	}
	return nil
}

// AnnouncesShutdown reports whether an application logs that it was told to stop.
func AnnouncesShutdown(line []byte) bool {
	return containsAny(line, "SIGTERM", "SIGINT", "eceived signal", "aught signal", "ShutdownHook", "hutdown hook")
}

// MayBeFatal reports whether a line without a timestamp begins the report of a runtime. A traceback that follows a logged
// error was caught, and an error during a shutdown did not cause that.
func MayBeFatal(line, previous []byte) bool {
	if lastWordsIn(line) == nil {
		return false
	}
	caught := bytes.HasPrefix(line, []byte(traceback)) && containsAny(bytes.ToLower(previous), "error", "warn", "critical", "fail")
	return !caught && !AnnouncesShutdown(previous)
}

// ContainerKilled is the ClientReason of an OOMKill.
const ContainerKilled = kafka.ContainerKilled

// OOMKill makes an event the report of Kubernetes that it killed a container for its memory.
func OOMKill(e *Event) {
	e.Clear()
	e.Kind, e.Text, e.ClientReason = FatalError, kafka.OutOfMemory, ContainerKilled
}

// announcesExit tells the last words of a Python application from its other critical records.
var announcesExit = regexp.MustCompile(`(?i)unhandled|uncaught|exiting|terminat|crash|fatal`)

// fatalRecord reads a structured record at the level with which an application logs why it exits. pino numbers that level.
func fatalRecord(r *envelope.Record, e *Event) bool {
	level := strings.ToLower(levelOf(r))
	if level != "fatal" && level != "panic" && level != "60" && (level != "critical" || !announcesExit.Match(r.Text)) {
		return false
	}
	details := slices.Clone(r.More)
	for _, field := range r.Fields {
		details = append(details, bytes.Split([]byte(field.Value), []byte("\n"))...)
	}
	e.Clear()
	e.Kind, e.Text, e.ClientReason = FatalError, causeIn(r.Text, details), kafka.MaySurvive // not every logger exits
	return e.Text != ""
}

// Fatal reads the report of a runtime that an error ended the process or a thread. It returns the number of
// lines between the record's first one and the error's message. wasPolling reports whether a report names a thread that
// has polled a consumer.
func Fatal(r *envelope.Record, e *Event, wasPolling func(report []byte) bool) (below int, ok bool) {
	message, trace, kind, reason := lastWordsIn(r.Text), r.More, FatalError, ""
	switch {
	case message == nil:
		return 0, fatalRecord(r, e)
	case bytes.HasPrefix(message, []byte(rustPanic)) && bytes.HasSuffix(message, []byte(":")) && len(trace) == 0:
		return 0, false // its message was read as an error of the Kafka client
	case bytes.HasPrefix(message, []byte(traceback)):
		below, reason = 1+slices.IndexFunc(trace, func(line []byte) bool { return line[0] != ' ' }), kafka.MaySurvive
		if below == 0 || !containsAny(trace[0], "in <module>", "in _run_module_as_main") {
			return 0, false
		}
		message, trace = trace[below-1], nil
	case bytes.HasPrefix(message, []byte(threadException)):
		inConsumer := func(frame []byte) bool { return containsAny(frame, "kafka.clients.consumer.") }
		polls := bytes.HasPrefix(message[len(threadException):], []byte(`main"`)) || slices.ContainsFunc(trace, inConsumer)
		switch known := wasPolling(message); {
		case known && polls:
			reason = kafka.EndedPolling
		case known:
			kind, reason = ApplicationError, kafka.EndedPolling
		case polls:
			reason = kafka.MaySurvive
		default:
			return 0, false
		}
	}
	e.Clear()
	if containsAny(message, threadException, "java.lang.") {
		e.Library = Java
	}
	e.Kind, e.Text, e.ClientReason = kind, causeIn(message, trace), reason
	return below, e.Text != ""
}
