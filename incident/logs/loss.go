package logs

import (
	"strings"
	"time"

	"simulate/incident/logs/internal/messages"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// loss is a member that left, expired or was fenced, as its coordinator logged it.
type loss struct {
	at       Instant
	group    string
	member   wire.MemberID
	left     bool
	fenced   bool
	consumer bool // under the consumer protocol, a member ID does not contain the client ID
}

// lossIn returns the loss that an event reports, if any.
func lossIn(e *Event) (loss, bool) {
	starts := func(reason trace.Reason) bool { return e.Kind == Preparing && e.Reason == reason }
	left := starts(trace.Left) || e.Kind == MemberLeft || e.Kind == ConsumerLeft
	expired := starts(trace.SessionExpired) || e.Kind == MemberFailed || e.Kind == NotRejoined || e.Kind == ConsumerFenced
	fenced := e.Kind == StaticReplaced || e.Kind == Fenced && e.Text == InstanceUnreleased
	return loss{e.At, e.Group, e.Member, left, fenced, e.Kind >= ConsumerJoined}, (left || expired || fenced) && e.At != NoTime
}

// explains reports whether a loss and the trouble of a client can be the same event.
func (l *loss) explains(e *Event) bool {
	switch after := l.at.Sub(e.At); {
	case l.fenced || e.Kind == ClientFenced: // the client learns of it with its next heartbeat
		return l.fenced && e.Kind == ClientFenced && after <= time.Second && after >= -15*time.Second
	case e.Kind == FatalError:
		return l.mayHaveStopped(e)
	case !l.mayBe(e), e.Text == messages.AuthenticationFailed: // that only follows a timeout of the same client
		return false
	case isRefusal(e): // no coordinator logs it, but a rollout also stops an old member
		return l.left && after.Abs() <= time.Minute
	case isUnknownMember(e):
		window := around
		if l.library() == NoLibrary && !namesClient(e) { // nothing but the time ties them together
			window = time.Minute
		}
		return !l.left && after <= time.Second && after >= -window
	case isUnanswered(e): // under the consumer protocol, it logs nothing else about its eviction
		return l.consumer && !l.left && after.Abs() <= time.Minute
	case e.Kind == SessionLost: // a paused process notices late
		return !l.left && after <= 15*time.Second && after >= -2*time.Minute
	case l.left:
		return after.Abs() <= time.Second
	default: // under the consumer protocol, it only stops its heartbeats, and sessions last 45s to 60s
		return l.consumer && e.Client != "" && after >= 35*time.Second && after <= time.Minute
	}
}

// mayBe reports whether the lost member can be the client that wrote a record.
func (l *loss) mayBe(e *Event) bool {
	const uuidLength = 36
	clientID, _, named := strings.Cut(e.Client, "#")
	switch {
	case l.consumer:
		return e.Library == Librdkafka || e.Library == FranzGo
	case named:
		suffix, hasID := strings.CutPrefix(string(l.member), clientID+"-")
		return hasID && len(suffix) == uuidLength
	}
	library := l.library()
	return library == NoLibrary || library == e.Library || library == Aiokafka && e.Library == KafkaPython
}

// library returns the library whose default client ID the member has, or NoLibrary.
func (l *loss) library() Library {
	id := string(l.member)
	if strings.HasPrefix(id, "consumer-") || strings.Contains(id, "-StreamThread-") || strings.HasPrefix(id, "connector-consumer-") {
		return Java
	}
	defaults := [NumLibraries]string{
		Librdkafka: "rdkafka-", FranzGo: "kgo-", Sarama: "sarama-", KafkaJS: "kafkajs-", KafkaPython: "kafka-python-", Aiokafka: "aiokafka-",
	}
	for library, prefix := range defaults {
		if prefix != "" && strings.HasPrefix(id, prefix) {
			return Library(library)
		}
	}
	return NoLibrary
}

// showsLoss reports whether a client's record can be matched with a loss.
func showsLoss(e *Event) bool {
	return e.Kind == PollTimeout || e.Kind == SessionLost || e.Kind == ClientFenced || isUnknownMember(e) || isRefusal(e) ||
		e.Text == messages.AuthenticationFailed || isUnanswered(e)
}

func isUnanswered(e *Event) bool {
	return e.Kind == HeartbeatFailed && e.Library == Librdkafka && e.Text == "request timed out"
}

// namesClient reports whether a record has librdkafka's name for its client, such as rdkafka#consumer-1.
func namesClient(e *Event) bool { return strings.Contains(e.Client, "#") }

func isUnknownMember(e *Event) bool {
	return (e.Kind == HeartbeatEvicted || e.Kind == CommitRefused) && ProtocolError(e.Text) == "UNKNOWN_MEMBER_ID"
}

func isRefusal(e *Event) bool {
	return e.Kind == JoinFailed && ProtocolError(e.Text) == "INCONSISTENT_GROUP_PROTOCOL"
}
