package logs

import (
	"slices"
	"strings"
	"time"

	"simulate/sim/trace"
	"simulate/sim/wire"
)

// At its default level, librdkafka never logs its group. The reader holds such records back, and gives them to the group
// whose coordinator lost a member when the client logged a timeout.
const (
	holdFor   = 3 * time.Minute // connection errors precede a timeout, and the loss can follow it
	mostHeld  = 1_000
	mostLost  = 50_000
	leaveSkew = 5 * time.Second
)

// nameless holds the records of clients that have not named their group.
type nameless struct {
	held   []Event
	losses []loss           // in the order in which they were read, also those of groups that are not selected
	groups map[int32]string // by source, once a loss has matched
}

// loss is a member that left or expired, as its coordinator logged it.
type loss struct {
	at       Instant
	group    string
	member   wire.MemberID
	left     bool
	consumer bool // under the consumer protocol, a member ID does not contain the client ID
}

// note keeps an event if it is a loss.
func (n *nameless) note(e *Event) {
	starts := func(reason trace.Reason) bool { return e.Kind == Preparing && e.Reason == reason }
	left := starts(trace.Left) || e.Kind == MemberLeft || e.Kind == ConsumerLeft
	expired := starts(trace.SessionExpired) || e.Kind == MemberFailed || e.Kind == ConsumerFenced
	if (left || expired) && e.At != NoTime && len(n.losses) < mostLost {
		n.losses = append(n.losses, loss{e.At, e.Group, e.Member, left, e.Kind >= ConsumerJoined})
	}
}

// explains reports whether a client's timeout can have caused a loss.
func (l *loss) explains(e *Event) bool {
	clientID, _, _ := strings.Cut(e.Client, "#")
	switch after := l.at.Sub(e.At); {
	case !l.consumer && !strings.HasPrefix(string(l.member), clientID+"-"):
		return false
	case e.Kind == SessionLost: // a paused process notices late
		return !l.left && after <= 3*leaveSkew && after >= -2*time.Minute
	case l.left:
		return after.Abs() <= leaveSkew
	default: // under the consumer protocol, it only stops its heartbeats
		return l.consumer && after >= 0 && after <= time.Minute
	}
}

// match gives a source its group, if exactly one group has a loss that a timeout of the source explains.
func (n *nameless) match(timeout *Event) {
	group := ""
	for i := range n.losses {
		if l := &n.losses[i]; l.explains(timeout) {
			if group != "" && group != l.group {
				return
			}
			group = l.group
		}
	}
	if group != "" {
		n.groups[timeout.Place.Source] = group
	}
}

// handOut passes an event on, after the held ones that are due. It holds the event if its group is still open.
func (r *Reader) handOut(from *Source, e *Event, each func(*Event) error) error {
	n := &r.nameless
	if half := len(n.losses) / 2; half > 0 && e.At != NoTime && n.losses[half].at < e.At.Add(-3*holdFor) {
		n.losses = slices.Delete(n.losses, 0, half)
	}
	if len(n.held) > 0 && e.At != NoTime && n.held[0].At < e.At.Add(-holdFor-time.Minute) { // in batches
		if err := r.release(e.At.Add(-holdFor), each); err != nil {
			return err
		}
	}
	if e.Library != Librdkafka || e.At == NoTime || len(r.Sources) == 1 || r.options.Follow {
		return each(e)
	}
	if from.namesGroup { // its earlier records come first
		if err := r.releaseWhere(func(held *Event) bool { return held.Place.Source == e.Place.Source }, each); err != nil {
			return err
		}
		return each(e)
	}
	held := *e
	held.List, held.Partitions, held.Details = nil, slices.Clone(e.Partitions), nil
	if n.held = append(n.held, held); len(n.held) > mostHeld {
		return r.release(n.held[mostHeld/2].At, each)
	}
	return nil
}

// release hands out the held records up to an instant.
func (r *Reader) release(until Instant, each func(*Event) error) error {
	return r.releaseWhere(func(e *Event) bool { return e.At <= until }, each)
}

func (r *Reader) releaseWhere(due func(*Event) bool, each func(*Event) error) error {
	n := &r.nameless
	if !slices.ContainsFunc(n.held, func(e Event) bool { return due(&e) }) {
		return nil
	}
	if n.groups == nil {
		n.groups = map[int32]string{}
	}
	for i := range n.held {
		e := &n.held[i]
		if isOpen := n.groups[e.Place.Source] == "" && !r.Sources[e.Place.Source].namesGroup; isOpen && (e.Kind == PollTimeout || e.Kind == SessionLost) {
			n.match(e)
		}
	}
	all := n.held
	n.held = nil
	for i := range all {
		e := &all[i]
		if !due(e) {
			n.held = append(n.held, *e)
			continue
		}
		if e.Group = n.groups[e.Place.Source]; !r.wanted(e) {
			continue
		}
		if e.Group != "" {
			r.Sources[e.Place.Source].addWarning("it names no group, and is matched with one that lost a member at its timeout")
		}
		if err := each(e); err != nil {
			return err
		}
	}
	return nil
}
