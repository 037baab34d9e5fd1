package faultdetail

// These mark the stop of a member after an error that ended its process or its consumer.
const (
	OutOfMemory  = 240 - iota
	Unreadable   // a record could not be deserialized
	TaskFailed   // Connect killed a sink task
	ServiceError // a timeout or a failed connection was not handled
	Unauthorized // the brokers refused its credentials, or access to a topic
	Unhandled    // any other exception or panic
)

// Fatal reports whether a detail is one of those.
func Fatal(detail uint8) bool { return detail >= Unhandled && detail <= OutOfMemory }
