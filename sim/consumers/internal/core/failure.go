package core

import (
	"errors"

	"simulate/sim/assignors"
	"simulate/sim/wire"
)

// Failure is what a join failed with. Kafka: the exception of AbstractCoordinator.joinFuture.
type Failure struct {
	Err       wire.Err // that the coordinator answered with; UnknownServerError when the client itself threw
	Exception string   // the simple name of its class
	Then      afterFailure
}

// afterFailure says what the next iteration of the join step does about a failure.
type afterFailure uint8

const (
	ThrowIt      afterFailure = iota // poll() throws the exception
	RejoinAtOnce                     // without any back-off
	RejoinLater                      // after retry.backoff.ms
)

// FailureOf returns the failure that an error code stands for: its exception class decides what follows.
func FailureOf(err wire.Err) Failure {
	f := Failure{Err: err, Exception: ExceptionName(err)}
	switch err {
	case wire.MemberIDRequired, wire.UnknownMemberID, wire.IllegalGeneration, wire.RebalanceInProgress:
		f.Then = RejoinAtOnce
	case wire.NetworkException, wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.CoordinatorLoadInProgress:
		f.Then = RejoinLater
	}
	return f
}

// MayPass reports whether it helps to ask again after an error. Kafka: RetriableException.
func MayPass(err wire.Err) bool {
	switch err {
	case wire.NetworkException, wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.CoordinatorLoadInProgress,
		wire.RequestTimedOut, wire.UnknownTopicOrPartition, wire.UnstableOffsetCommit:
		return true
	}
	return false
}

// Unexpected returns the failure by an error that the handler of the response does not know.
func Unexpected(err wire.Err) Failure { return Failure{Err: err, Exception: "KafkaException"} }

// Thrown returns the failure by an exception of the leader's assignor, or of reading its assignment.
func Thrown(err error) Failure {
	f := Unexpected(wire.UnknownServerError)
	if e, ok := errors.AsType[assignors.Exception](err); ok {
		f.Exception = string(e)
	}
	return f
}

// InvalidTopic is the exception for a topic that cannot exist.
const InvalidTopic = assignors.Exception("InvalidTopicException")

// ExceptionName returns the simple name of the exception class that Java has for an error.
// Kafka: Errors.exception.
func ExceptionName(err wire.Err) string {
	switch err {
	case wire.NetworkException: // it stands for a lost connection
		return "DisconnectException"
	case wire.UnknownMemberID:
		return "UnknownMemberIdException"
	case wire.IllegalGeneration:
		return "IllegalGenerationException"
	case wire.RebalanceInProgress:
		return "RebalanceInProgressException"
	case wire.NotCoordinator:
		return "NotCoordinatorException"
	case wire.CoordinatorNotAvailable:
		return "CoordinatorNotAvailableException"
	case wire.CoordinatorLoadInProgress:
		return "CoordinatorLoadInProgressException"
	case wire.FencedInstanceID:
		return "FencedInstanceIdException"
	case wire.InconsistentGroupProtocol:
		return "InconsistentGroupProtocolException"
	case wire.GroupMaxSizeReached:
		return "GroupMaxSizeReachedException"
	case wire.InvalidSessionTimeout:
		return "InvalidSessionTimeoutException"
	case wire.InvalidGroupID:
		return "InvalidGroupIdException"
	case wire.UnsupportedVersion:
		return "UnsupportedVersionException"
	}
	return "KafkaException"
}

// FailedWith says what failed, and how.
func FailedWith(what string, err wire.Err) string {
	if err == wire.NetworkException {
		return what + " failed: no answer"
	}
	return what + " failed: " + err.String()
}

// CommitError is the error of a commit: the coordinator reports a group-level error on every partition.
func CommitError(r wire.Response) wire.Err {
	if body, ok := r.Body.(*wire.OffsetCommitResponse); ok && r.Err == wire.None {
		for _, tp := range body.Partitions {
			if tp.Err != wire.None {
				return tp.Err
			}
		}
	}
	return r.Err
}
