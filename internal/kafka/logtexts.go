package kafka

// Texts of the log event logs.FatalError, beside logs.UnreadableRecord.
const (
	OutOfMemory    = "out-of-memory"
	TaskFailed     = "task-failed"
	ServiceError   = "service-error" // a timeout or a failed connection
	Unauthorized   = "unauthorized"
	UnhandledError = "unhandled-error"
)

// CallTimedOut is the Text of a logs.ApplicationError for a call to another service than Kafka.
const CallTimedOut = "call-timed-out"

// ShutdownTimedOut is the Text of a logs.ApplicationError for a Spring shutdown that gave up waiting for a Kafka listener.
const ShutdownTimedOut = "shutdown-timed-out"

// MaySurvive is the ClientReason of a fatal error that may have been caught, or have ended only a thread.
const MaySurvive = "may-survive"

// ContainerKilled is the ClientReason of a fatal error that Kubernetes reports, and not the process.
const ContainerKilled = "container-killed"

// EndedPolling replaces MaySurvive if the thread is known to have polled a consumer.
const EndedPolling = "ended-polling"

// What a client was doing when it learned that it was no longer a member, as the ClientReason of a log event.
const (
	Revoking      = "revoking"
	InTransaction = "in-transaction"
)

// AuthenticationFailed is the client error of a connection whose credentials or certificate were refused.
const AuthenticationFailed = "authentication-failed"

// RetriesExhausted is the client error of a kafkajs consumer that gave up on a connection.
const RetriesExhausted = "retries-exhausted"

// RecordRetried is the Text of a logs.ApplicationError with which Spring's error handler retries a record.
const RecordRetried = "record-retried"

// BackdatedRequest names a request that timed out as soon as it was created. The classic Java consumer dates the first
// request after a callback from before that callback.
const BackdatedRequest = "backdated-request"
