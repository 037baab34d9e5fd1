package messages

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs/internal/envelope"
	"simulate/internal/kafka"
)

// pauses are the lines in which other libraries of an application report that its process did not run.
func pauses() []template {
	return append(by(Aiokafka, says(ProcessPaused, "Executing <", slowTask)), by(Java,
		says(ProcessPaused, "Thread starvation or clock leap detected (housekeeper delta=", housekeeperDelta), // HikariCP
		says(ProcessPaused, "Detected pause in JVM or host machine (eg GC): pause of approximately {ms}ms"),   // JvmPauseMonitor
		says(ProcessPaused, ") Pause Full (", gcPause), says(ProcessPaused, ") Pause Young (", gcPause),       // -Xlog:gc
	)...)
}

// slowShutdowns are the lines in which Spring stops waiting for its beans, before and since version 6.1.
func slowShutdowns() []template {
	listenerRuns := func(m *message, e *Event) bool {
		if e.Text = kafka.ShutdownTimedOut; !containsAny(m.after, "KafkaListenerEndpointRegistry") {
			e.Kind = NoKind
		}
		return true
	}
	return by(Java,
		says(ApplicationError, "Failed to shut down ", listenerRuns),
		says(ApplicationError, "still running after timeout of ", listenerRuns),
	)
}

// slowTask reads the end of asyncio's "Executing <Task pending name='Task-1'> took 25.004 seconds".
func slowTask(m *message, e *Event) bool {
	seconds, _ := cut(m.after, "> took ", " seconds")
	if e.For, _ = time.ParseDuration(string(seconds) + "s"); e.For < 5*time.Second {
		e.Kind = NoKind
	}
	return true
}

// gcPause reads the end of "GC(8) Pause Full (System.gc()) 7980M->7712M(8192M) 58211.402ms". It passes over a pause that is
// shorter than any usual session timeout, and the line that only announces a pause.
func gcPause(m *message, e *Event) bool {
	const shortest = 10 * time.Second
	e.For, _ = time.ParseDuration(string(m.after[bytes.LastIndexByte(m.after, ' ')+1:]))
	if e.For < shortest {
		e.Kind = NoKind
	}
	return true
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

// timeoutWords are how libraries for databases and HTTP report a call that took too long. A setting such as timeout=30s is not.
var timeoutWords = []string{
	"timed out", "TimeoutE", "ReadTimeout", "statement timeout", "wait timeout exceeded", "deadline exceeded", "DEADLINE_EXCEEDED",
	"ms exceeded", "ETIMEDOUT", "i/o timeout", "Timeout acquiring", "HttpClient.Timeout of",
}

// kafkaWords are in the errors of Kafka's own clients. The name of a listener's thread, which has "Kafka" too, is not.
var kafkaWords = []string{
	"clientId=", "kafka.common.", "o.a.k.", "rdkafka", "kafkajs", "KafkaJS", "aiokafka", "sarama", "kafka:", "kafka.errors", "broker",
	"KafkaError", "KafkaException", "KafkaTimeout", "KafkaProducer",
}

// telemetry matches the exporters of traces and metrics, which never block a consumer.
var telemetry = regexp.MustCompile(`(?i)\b(otel|otlp|opentelemetry)`)

// lowLevel matches the head of a record at a level below a warning.
var lowLevel = regexp.MustCompile(`\b(TRACE|DEBUG|INFO)\b|\b(level=|level":")(trace|debug|info)\b|\b(trce|dbug|debug|info): `)

// CallTimeout reads a warning or an error about a call that timed out, unless Kafka may be what it called. It returns the
// number of lines between the record's first one and the timeout.
func CallTimeout(r *envelope.Record, e *Event) (below int, ok bool) {
	head := r.Text[:min(len(r.Text), envelope.HeadSize)]
	if !isWarningOrError(head) && !isHigh(levelOf(r)) {
		return 0, false
	}
	lineWith := func(words []string) int {
		has := func(line []byte) bool { return containsAny(line, words...) && !isCall(line) }
		return slices.IndexFunc(append([][]byte{r.Text}, r.More...), has)
	}
	says := func(f envelope.Field, words []string) bool {
		message, _, _ := strings.Cut(f.Value, "\n") // the rest of a stack trace names Kafka's listener
		return containsAny([]byte(message), words...)
	}
	timedOut := func(f envelope.Field) bool { return says(f, timeoutWords) && errorField.MatchString(f.Key) }
	ofKafka := func(f envelope.Field) bool { return says(f, kafkaWords) || f.Key == "broker" }
	if below = lineWith(timeoutWords); below < 0 && slices.ContainsFunc(r.Fields, timedOut) {
		below = 0
	}
	if below < 0 || lineWith(kafkaWords) >= 0 || slices.ContainsFunc(r.Fields, ofKafka) || telemetry.Match(head) || lowLevel.Match(head) {
		return 0, false
	}
	e.Clear()
	e.Kind, e.Text = ApplicationError, kafka.CallTimedOut
	return below, true
}

// levelOf returns the level of a structured record. It is "" if the fields are only the payload of a plain line.
func levelOf(r *envelope.Record) string {
	level, _ := envelope.FirstOf(r.Fields, levelFields)
	if level == "" || strings.EqualFold(level, "info") || plainLevel.Match(r.Head) {
		return ""
	}
	if head := r.Text[:min(len(r.Text), envelope.HeadSize)]; r.Inner && plainLevel.Match(head) {
		return ""
	}
	return level
}

var plainLevel = regexp.MustCompile(`\b(TRACE|DEBUG|INFO|WARN|WARNING|ERROR)\b`)

// isHigh reports whether a level is that of a warning or an error. pino and bunyan number their levels.
func isHigh(level string) bool {
	return level == "40" || level == "50" || isWarningOrError([]byte(level))
}

// errorField matches the keys under which loggers put an error.
var errorField = regexp.MustCompile(`(?i)err|exc|stack|cause|^@x$`)

var levelFields = []string{"level", "log.level", "severity", "levelname", "LogLevel", "@l"}

// isWarningOrError looks for "warn" or "erro" in any case. It runs on each unrelated line, so it makes only one pass.
func isWarningOrError(head []byte) bool {
	const lower, warn, erro = 0x20202020, 'w'<<24 | 'a'<<16 | 'r'<<8 | 'n', 'e'<<24 | 'r'<<16 | 'r'<<8 | 'o'
	if i := bytes.IndexByte(head, 'I'); i >= 0 && bytes.HasPrefix(head[i:], []byte("INFO ")) {
		return false
	}
	var last uint32
	for _, c := range head {
		if last = last<<8 | uint32(c) | lower; last == warn || last == erro {
			return true
		}
	}
	return false
}

// isCall reports whether a line is a frame of a stack trace. .NET indents its messages too.
func isCall(line []byte) bool { return bytes.HasPrefix(bytes.TrimLeft(line, " \t"), []byte("at ")) }

// consumerLoggers begin the names of loggers whose errors are about a consumer, although they do not name its group.
var consumerLoggers = []string{
	"KafkaMessageListenerContainer", "o.s.k.l.", "org.springframework.kafka.listener.", "o.a.k.c.c.", "org.apache.kafka.clients.consumer.",
}

// unknownError reads a line that a Java consumer or its framework logged at ERROR level and that no template knows.
func (f *Finder) unknownError(r *envelope.Record, e *Event) (at int, ok bool) {
	level := bytes.Index(r.Text[:min(len(r.Text), envelope.HeadSize)], []byte("ERROR"))
	if level < 0 {
		return -1, false
	}
	at = level + len("ERROR")
	if context := bytes.Index(r.Text[at:], []byte("[Consumer ")); context >= 0 {
		at = messageAfter(r.Text, at+context)
	} else if !containsAny(r.Text, consumerLoggers...) {
		return -1, false
	}
	if bytes.HasPrefix(r.Text[at:], []byte("LeaveGroup request ")) { // the member is gone either way
		return -1, false
	}
	e.Clear()
	f.message = message{before: r.Text[:at], names: f.names}
	javaContext(&f.message, e)
	if e.Group == "" && e.Client != "" { // a consumer without a group
		return -1, false
	}
	e.Kind, e.Library, e.Text = ClientError, Java, UnknownError
	poison := func(line []byte) bool {
		return containsAny(line, "RecordDeserializationException", "'SerializationException's directly")
	}
	if poison(r.Text) || slices.ContainsFunc(r.More, poison) {
		e.Text = UnreadableRecord
	}
	return at, true
}
