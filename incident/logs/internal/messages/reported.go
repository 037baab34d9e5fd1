package messages

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"simulate/internal/kafka"
)

// Texts of ClientError. Errors of the protocol keep Kafka's names.
const (
	InvalidSessionTimeout  = "INVALID_SESSION_TIMEOUT"
	GroupUnauthorized      = "GROUP_AUTHORIZATION_FAILED"
	GroupFull              = "GROUP_MAX_SIZE_REACHED"
	AssignUnderCooperative = "assign-under-cooperative"
	IncrementalUnderEager  = "incremental-assign-under-eager"
	UpgradeRefused         = "upgrade-refused"
	GroupDowngraded        = "group-downgraded"
	RevokeCommitFailed     = "commit-before-revocation-failed"
	AssignorFailed         = "assignor-failed"
	CallbackFailed         = "rebalance-callback-failed"
	JoinTimedOut           = "join-request-timeout"
	MissingSourceTopic     = "missing-source-topic"
	SubscriptionsDiffer    = "subscriptions-differ"
	ConsumerCrashed        = "consumer-crashed"
	ConnectFailed          = "connect-failed" // to one broker
	BrokersDown            = "all-brokers-down"
	MissingTopic           = "missing-topic"
	UnreadableRecord       = "unreadable-record"
	UnknownError           = "unrecognised-error"
)

// AuthenticationFailed is a text of ClientError that is not part of the public API.
const AuthenticationFailed = kafka.AuthenticationFailed

// SlowPollHint is the ClientReason of a rejected commit whose message blames the poll loop. Clients print that text for any
// commit of a removed member, so it is a hint and no measurement.
const SlowPollHint = "max.poll.interval.ms"

// reportedErrors are errors that a library returns and the application logs in its own words. Only the error's text is fixed.
func reportedErrors() []template {
	const exceptions = "kafka.common.errors."
	return slices.Concat(
		connectionErrors(),
		by(Java, java(ClientError, "=UNKNOWN_TOPIC_OR_PARTITION", inGroup, saying(MissingTopic)),
			java(ClientError, "does not support the new CONSUMER group protocol", saying(kafka.ProtocolUnsupported)),
			java(ClientError, " cannot be set when group.protocol=CONSUMER", saying(kafka.ClassicSetting)),
			java(ClientError, "Cancelled in-flight OFFSET_FETCH request ", backdated),
			says(ApplicationError, "Record in retry and not yet recovered", saying(kafka.RecordRetried)),
			java(SyncFailed, "Unexpected error from SyncGroup: {text}", unlessFenced)),
		by(Librdkafka, rdkafka(ClientError, "Subscribed topic not available: {any}Unknown topic", saying(MissingTopic))),
		// rd_kafka_err2str, which the bindings for Python, Go, .NET, Ruby, Node, Rust and PHP all print.
		errorTexts(Librdkafka,
			"Broker: Unknown member", "Broker: Specified group generation id is not valid", "Broker: Group rebalance in progress",
			"Broker: Inconsistent group protocol", "Broker: Invalid session timeout", "Broker: Group authorization failed",
			"Broker: Consumer group has reached maximum size", "Broker: Not coordinator", "Broker: Coordinator not available",
			"Broker: Coordinator load in progress", "Broker: The member epoch is fenced", "Broker: The instance ID is still used",
			"Local: Group partition assignment lost"),
		errorTexts(Java,
			exceptions+"FencedInstanceIdException", exceptions+"UnreleasedInstanceIdException", exceptions+"GroupAuthorizationException",
			exceptions+"InconsistentGroupProtocolException", exceptions+"InvalidSessionTimeoutException",
			exceptions+"GroupMaxSizeReachedException"),
		errorTexts(FranzGo,
			"UNKNOWN_MEMBER_ID: The coordinator", "ILLEGAL_GENERATION: Specified", "REBALANCE_IN_PROGRESS: The group",
			"FENCED_INSTANCE_ID: The broker", "INCONSISTENT_GROUP_PROTOCOL: The group", "INVALID_SESSION_TIMEOUT: The session",
			"GROUP_AUTHORIZATION_FAILED: Not authorized", "GROUP_MAX_SIZE_REACHED: The consumer", "NOT_COORDINATOR: This is"),
		errorTexts(KafkaGo,
			"[25] Unknown Member ID", "[22] Illegal Generation", "[27] Rebalance In Progress", "[23] Inconsistent Group Protocol",
			"[26] Invalid Session Timeout", "[30] Group Authorization Failed", "[16] Not Coordinator For Group",
			"[15] Group Coordinator Not Available"),
		errorTexts(KafkaPython,
			"[Error 25] UnknownMemberId", "[Error 22] IllegalGeneration", "[Error 23] InconsistentGroupProtocol",
			"[Error 26] InvalidSessionTimeout", "[Error 30] GroupAuthorizationFailed", "[Error 81] GroupMaxSizeReached",
			"[Error 82] FencedInstanceId"),
		errorTexts(KafkaJS,
			"KafkaJSProtocolError: The coordinator is not aware of this member", "KafkaJSProtocolError: The group is rebalancing",
			"KafkaJSProtocolError: Specified group generation id is not valid"),
		errorTexts(RubyKafka,
			"Kafka::UnknownMemberId", "Kafka::IllegalGeneration", "Kafka::InconsistentGroupProtocol", "Kafka::InvalidSessionTimeout",
			"Kafka::GroupAuthorizationFailed"),
	)
}

func inGroup(_ *message, e *Event) bool { return e.Group != "" }

// failedNode reads N in "Connection to node N (host) could not be established".
func failedNode(m *message, e *Event) bool {
	_, rest, _ := bytes.Cut(m.before, []byte("Connection to node "))
	number, _, _ := bytes.Cut(rest, []byte(" "))
	e.Broker = Wholly(number)
	return true
}

// connectionErrors are failed attempts to connect to a broker.
func connectionErrors() []template {
	one, all, refused := saying(ConnectFailed), saying(BrokersDown), saying(kafka.AuthenticationFailed)
	ofConsumer := func(m *message, e *Event) bool { return e.Client != "" && !containsAny(m.after, "Local: ") } // as when a broker stops
	consumer := func(m *message, _ *Event) bool { return !containsAny(m.before, "#producer-", "%7|") }
	return slices.Concat(
		by(Java, java(ClientError, " could not be established. ", inGroup, one, failedNode),
			java(ClientError, "Error connecting to node ", inGroup, one),
			java(ClientError, " failed authentication due to: ", inGroup, refused),
			java(ClientError, " due to socket connection setup timeout", inGroup, one)),
		by(Librdkafka, rdkafka(ClientError, "SASL authentication error", ofConsumer, refused),
			rdkafka(ClientError, "alert certificate expired", ofConsumer, refused),
			rdkafka(ClientError, "certificate verify failed", ofConsumer, refused)),
		by(Librdkafka, rdkafka(ClientError, " brokers are down", consumer, all),
			rdkafka(ClientError, "All broker connections are down", consumer, all),
			rdkafka(ClientError, "Connect to ipv{any} failed: ", consumer, one),
			rdkafka(ClientError, "Connection setup timed out in state ", consumer, one)),
		by(Sarama, says(ClientError, "has run out of available brokers", all),
			says(ClientError, "Failed to connect to broker {any}: dial tcp", one),
			says(ClientError, " while fetching metadata: dial tcp", one),
			says(ClientError, "error while consuming {any}: dial tcp", one)),
		by(KafkaJS, js(ClientError, "Connection error: connect E", one)),
		by(KafkaPython, python(ClientError, "NoBrokersAvailable", all), python(ClientError, "Connection failed: KafkaConnectionError", one)),
		by(Aiokafka, says(ClientError, "Unable connect to node with id ", one)),
		by(FranzGo, says(ClientError, "unable to open connection to broker", one)),
	)
}

func errorTexts(library Library, texts ...string) []template {
	table := make([]template, len(texts))
	for i, text := range texts {
		name := ProtocolError(text)
		table[i] = template{literal: text, parse: func(m *message, e *Event) bool {
			if e.Text = name; strings.Contains(text, "is still used") || strings.Contains(text, "Unreleased") {
				e.ClientReason = InstanceUnreleased
			}
			return reportedError(m, e)
		}}
	}
	return by(library, table...)
}

// reportedError picks the event for the error in Text, from the request that the line names before it.
func reportedError(m *message, e *Event) bool {
	before := bytes.ToLower(append([]byte(m.value("msg", "message")), m.before...)) // the error may be a field of its own
	coordinatorError := bytes.Contains([]byte(e.Text), []byte("COORDINATOR"))
	switch {
	case containsAny(before, "[groupcoordinator", "%7|"): // a broker's line, or a debug line that repeats one we read
		return false
	case coordinatorError && containsAny(before, "producer", "transaction", "txn", " pid"): // the transaction coordinator
		return false
	}
	javaContext(m, e)
	rdkafkaClient(m, e)
	if e.Library == KafkaPython {
		byLogger(m, e)
	}
	if _, group, ok := bytes.Cut(m.after, []byte("authorized to access group: ")); ok && e.Library == Java {
		e.Group = m.names.Text(withoutTail(group))
	}
	switch {
	case e.Text == fencedInstanceID:
		e.Kind = ClientFenced
	case coordinatorError:
		e.Kind = CoordinatorLost
	case bytes.Contains(before, []byte("commit")), e.Text == illegalGeneration && e.Library != Sarama && e.Library != FranzGo:
		e.Kind = CommitRefused
	default:
		heartbeatAnswer(m, e)
	}
	return true
}

func containsAny(text []byte, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return bytes.Contains(text, []byte(w)) })
}

// commitFailed reads CommitFailedException, and the CommitFailedError that the Python clients copied from it and wrap over
// several lines.
func commitFailed(m *message, e *Event) bool {
	e.Text = unknownMemberID
	text := bytes.Join(append([][]byte{m.after}, m.more...), nil)
	if bytes.Contains(text, []byte("time between subsequent calls to poll()")) {
		e.ClientReason = SlowPollHint
	}
	if bytes.Contains(m.before, []byte("CommitFailedError")) || bytes.Contains(text, []byte("max_poll_")) {
		e.Library = KafkaPython
		byLogger(m, e)
	}
	if group, ok := cut(m.before, "failed for group ", ": "); ok && e.Group == "" {
		e.Group = m.names.Text(group)
	}
	return true
}

// setAssignor records the assignor that the group chose.
func setAssignor(m *message, e *Event, name []byte) {
	if len(name) > 0 && string(name) != "null" && (e.Kind == JoinAnswered || e.Kind == Synced || e.Kind == LeaderElected) {
		details(e).Protocols = []string{m.names.Text(name)}
	}
}

// backdated accepts a cancelled request that was sent, by the client's clock, well before it was created.
func backdated(m *message, e *Event) bool {
	age, hasAge := cut(m.after, "since creation: ", "ms")
	waited, hasWait := cut(m.after, "since send: ", "ms")
	e.Text, e.For = kafka.BackdatedRequest, time.Duration(Wholly(waited)-Wholly(age))*time.Millisecond
	return hasAge && hasWait && Wholly(age) < 1000 && e.For >= time.Second
}
