package messages

import (
	"bytes"
	"regexp"

	"simulate/internal/kafka"
	"simulate/sim/trace"
)

// frameworks are the messages that Kafka Streams and Spring for Apache Kafka add to those of the Java consumer.
func frameworks() []template {
	return by(Java,
		// Streams says "fenced" of a thread that is no longer a member. This has nothing to do with group.instance.id.
		says(HeartbeatEvicted, "Detected that the thread is being fenced", streamThread, saying(unknownMemberID), fencedProducer),
		says(HeartbeatEvicted, " that got migrated to another thread", streamThread, saying(unknownMemberID)),
		says(HeartbeatEvicted, " lost due to missed rebalance", streamThread, saying(unknownMemberID)),
		says(RejoinRequested, "Triggering the followup rebalance scheduled for ", streamThread, followUp),
		says(RejoinRequested, "Active task(s) got corrupted. Triggering a rebalance", streamThread, saying("Active tasks corrupted")),
		says(ClientError, "One or more source topics were missing during rebalance", streamThread, saying(MissingSourceTopic)),
		says(ClientError, "unexpected exception during task assignment phase", streamThread, saying(AssignorFailed)),

		says(NoKind, "Backoff {any} exhausted for "), // the error handler skipped a record, and the consumer goes on
		says(ClientFenced, "'group.instance.id' has been fenced"),
		says(ClientError, "Fatal consumer exception; stopping container", stoppedContainer),
		says(ClientError, "Exception and no authExceptionRetryInterval set", refusedContainer),
		says(ClientError, "Stopping container due to an Error", stoppedContainer),
	)
}

func fencedProducer(m *message, e *Event) bool {
	if mentioned(m.after, m.more, "Producer got fenced", "ProducerFenced", "InvalidProducerEpoch") {
		e.ClientReason = kafka.InTransaction
	}
	return true
}

// defaultThreadName matches APPLICATION-UUID-StreamThread-N. With a client.id, the name does not contain the group.
var defaultThreadName = regexp.MustCompile(`^(.+)-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}-StreamThread-\d+$`)

// streamThread reads "stream-thread [NAME]". The thread's consumer has the client ID NAME-consumer.
func streamThread(m *message, e *Event) bool {
	thread, ok := cut(m.before, "stream-thread [", "]")
	if !ok {
		return true
	}
	thread = bytes.TrimSuffix(thread, []byte("-consumer"))
	e.Client = string(thread) + "-consumer"
	if match := defaultThreadName.FindSubmatch(thread); match != nil {
		e.Group = m.names.Text(match[1])
	}
	return true
}

// followUp tells a probing rebalance from a handover of tasks, which Streams schedules for time 0. Later releases print
// that time as a date.
func followUp(m *message, e *Event) bool {
	e.Text = "triggered followup rebalance"
	if bytes.HasPrefix(m.after, []byte("0 ms")) || bytes.HasPrefix(m.after, []byte("1970-")) || bytes.HasPrefix(m.after, []byte("1969-")) {
		e.Text = trace.TaskHandover
	}
	return true
}
