package logs

import (
	"slices"
	"strings"
	"time"

	"simulate/sim/trace"
)

// At its default level, librdkafka never logs its group, and neither does an application that logs a library's error. The reader
// holds such records back. If one group lost such a client just then, the client's records around that time go to that group.
const (
	around     = 3 * time.Minute // connection errors precede and follow a timeout
	echoWithin = time.Hour       // the application reports a poll timeout only when its batch ends
	sameBurst  = 10 * time.Second
	mostHeld   = 1_000
	mostLost   = 50_000
)

// nameless holds the records of clients that have not named their group.
type nameless struct {
	held   []Event
	losses []loss    // in the order in which they were read, also those of groups that are not selected
	joins  []loss    // of members whose group lost one before
	handed []timeout // the latest that were released; later records can still belong to them

	lastGroup     string // that a coordinator logged
	severalGroups bool
}

// timeout is a client's record that shows its loss.
type timeout struct {
	at     Instant
	log    Place
	client string
	group  string // "" if it matches none, or several
}

// naming is the first record of a source that names a group.
type naming struct {
	at    Instant
	log   Place
	line  int64
	group string
}

// follows reports whether the group is named right after a record that omits it, as at the start of an excerpt. A librdkafka
// process can have several clients.
func (n *naming) follows(e *Event) bool {
	if e.Place.Line >= n.line || e.Group != "" || namesClient(e) || e.Library == Librdkafka {
		return false
	}
	return n.log == e.Place.Log() && n.at.Sub(e.At).Abs() < time.Second && showsLoss(e)
}

// note keeps an event if it is a loss.
func (n *nameless) note(e *Event) {
	if e.Library == Broker && e.Group != "" {
		n.severalGroups = n.severalGroups || n.lastGroup != "" && n.lastGroup != e.Group
		n.lastGroup = e.Group
	}
	l, ok := lossIn(e)
	if e.Kind == MemberIDIssued || e.Kind == ConsumerJoined {
		n.noteJoin(l)
	}
	if !ok || len(n.losses) >= mostLost {
		return
	}
	if len(e.List) == 0 {
		n.losses = append(n.losses, l)
	}
	for _, l.member = range e.List {
		n.losses = append(n.losses, l)
	}
}

// noteJoin keeps the join of a member that can be one of the last that were lost, and notes whether it has just left.
func (n *nameless) noteJoin(join loss) {
	const recent = 50
	for _, l := range slices.Backward(n.losses[max(0, len(n.losses)-recent):]) {
		if l.group == join.group && (!l.consumer || l.member == join.member) {
			join.left = l.left && join.at.Sub(l.at) < time.Second
			n.joins = append(n.joins[max(0, len(n.joins)-mostHeld):], join)
			return
		}
	}
}

// rejoinedGroup returns the only group that a librdkafka client can have rejoined after a poll timeout, or "". With a log
// callback, it logs the timeout only in its next poll. Under the consumer protocol, it also leaves only then.
func (n *nameless) rejoinedGroup(e *Event) (group string) {
	for i := range n.joins {
		j, within := &n.joins[i], time.Second/2
		if j.consumer && j.left {
			within = time.Minute
		}
		if after := j.at.Sub(e.At); after < -time.Second/2 || after > within || !j.mayBe(e) {
			continue
		} else if group != "" && group != j.group {
			return ""
		}
		group = j.group
	}
	return group
}

// groupOf returns the only group with a loss that a record explains, or "". A loss that shows the client ID comes first.
func (n *nameless) groupOf(e *Event) string {
	for _, consumer := range []bool{false, true} {
		var groups []string
		for i := range n.losses {
			if l := &n.losses[i]; l.consumer == consumer && l.explains(e) && !slices.Contains(groups, l.group) {
				groups = append(groups, l.group)
			}
		}
		if len(groups) == 1 {
			return groups[0]
		} else if len(groups) > 1 {
			break
		}
	}
	return ""
}

// fitsContainer reports whether a loss can be that of the container with a fatal error, among all those of one log. An
// expiry can follow minutes later, so the time alone is no evidence.
func (n *nameless) fitsContainer(e *Event) bool {
	service := strings.TrimRight(*e.Place.Pod, "-_0123456789")
	return slices.ContainsFunc(n.losses, func(l loss) bool {
		named := strings.Contains(service, l.group) || strings.Contains(l.group+" "+string(l.member), service)
		return l.explains(e) && (l.left || named)
	})
}

// match finds the group of a record that shows a loss. It reports false if other records should not follow this one.
func (n *nameless) match(e *Event, earlier []timeout) (timeout, bool) {
	t := timeout{e.At, e.Place.Log(), e.Client, ""}
	switch cause := nearest(earlier, e); {
	case isEcho(e):
		return t, false
	case isUnanswered(e):
		if cause == nil && !n.severalGroups { // an outage often evicts members of other groups too
			t.group = n.groupOf(e)
		}
	case e.Kind == PollTimeout, e.Kind == SessionLost:
		if t.group = n.groupOf(e); t.group == "" && e.Kind == PollTimeout && e.Library == Librdkafka {
			t.group = n.rejoinedGroup(e)
		}
		return t, true
	case cause != nil && (cause.group != "" || isRefusal(e)): // only the first of several refusals can start with a rollout
		t.group = cause.group
		if cause.at.Sub(e.At).Abs() < sameBurst { // an error loop would otherwise make the search quadratic
			return t, false
		}
	case !isRefusal(e) || !n.severalGroups: // no coordinator logs a refusal, and some other group is often in a rollout
		t.group = n.groupOf(e)
	}
	return t, t.group != "" || isRefusal(e)
}

// isEcho reports whether an application logs a poll timeout that its library returned as an error.
func isEcho(e *Event) bool {
	return e.Kind == PollTimeout && e.Library == Librdkafka && !namesClient(e) && e.Reason != trace.Left
}

// nearest returns the timeout of the same client that is closest to a record, or nil.
func nearest(timeouts []timeout, e *Event) (found *timeout) {
	least, afterBatch := around+1, isEcho(e) || e.Client == "" && isUnknownMember(e)
	if afterBatch {
		least = echoWithin
	}
	for i := range timeouts {
		t := &timeouts[i]
		if t.log != e.Place.Log() || t.client != e.Client && namesClient(e) { // the application's lines name none
			continue
		}
		if apart := t.at.Sub(e.At).Abs(); apart < least && (!afterBatch || t.at <= e.At.Add(time.Second)) {
			found, least = t, apart
		}
	}
	return found
}

// handOut passes an event on, after the held ones that are due. It holds the event if its group is still open.
func (r *Reader) handOut(from *Source, e *Event, each func(*Event) error) error {
	n := &r.nameless
	alone := len(r.Sources) == 1 && len(n.held) == 0 && (e.Kind != FatalError || e.Place.Pod == nil)
	if e.At == NoTime || alone || r.options.Follow {
		return each(e)
	}
	mayLackGroup := e.Kind >= ClientError && e.Library != Broker && e.Library != Java && e.Library != Connect
	isOpen := mayLackGroup && !from.namesGroup() || e.Kind == FatalError && e.Client == "" && !from.hasGroupFor(e)
	if mayLackGroup && from.firstNamed.follows(e) {
		e.Group = from.firstNamed.group
	}
	var due func(*Event) bool
	switch {
	case len(n.held) == 0:
	case mayLackGroup && !isOpen: // its earlier records come first
		due = func(held *Event) bool { return held.Place.Source == e.Place.Source }
	case len(n.held) >= mostHeld:
		until := n.held[mostHeld/2].At
		due = func(held *Event) bool { return held.At <= until }
	case n.held[0].At < e.At.Add(-around-time.Minute): // in batches
		due = func(held *Event) bool { return held.At <= e.At.Add(-around) }
	}
	if due != nil && slices.ContainsFunc(n.held, func(held Event) bool { return due(&held) }) {
		if err := r.release(due, each); err != nil {
			return err
		}
	}
	oldest := e.At
	if len(n.held) > 0 {
		oldest = n.held[0].At
	}
	if half := len(n.losses) / 2; half > 0 && n.losses[half].at < oldest.Add(-around) {
		n.losses = slices.Delete(n.losses, 0, half)
	}
	if !isOpen {
		return each(e)
	}
	held := *e
	held.List, held.Partitions = nil, slices.Clone(e.Partitions)
	n.held = append(n.held, held)
	return nil
}

// release hands out the held records that are due.
func (r *Reader) release(due func(*Event) bool, each func(*Event) error) error {
	n := &r.nameless
	all, timeouts := n.held, slices.Clone(n.handed)
	for i := range all {
		e := &all[i]
		if !showsLoss(e) || r.Sources[e.Place.Source].namesGroup() {
			continue
		}
		t, ok := n.match(e, timeouts)
		if !ok {
			continue
		}
		if timeouts = append(timeouts, t); due(e) {
			n.handed = append(n.handed, t)
		}
	}
	n.held, n.handed = nil, n.handed[max(0, len(n.handed)-mostHeld):]
	for i := range all {
		e := &all[i]
		if !due(e) {
			n.held = append(n.held, *e)
			continue
		}
		if e.Kind == FatalError {
			if s := r.Sources[e.Place.Source]; !s.hasGroupFor(e) && (!s.namesGroup() || n.fitsContainer(e)) {
				e.Group = n.groupOf(e)
			}
		} else if t := nearest(timeouts, e); t != nil {
			e.Group = t.group
		}
		if !r.wanted(e) {
			continue
		}
		if e.Matched = e.Group != ""; e.Matched && e.Kind != FatalError {
			r.Sources[e.Place.Source].addWarning("it names no group, and is matched with one that lost a member at that time")
		}
		if err := each(e); err != nil {
			return err
		}
	}
	return nil
}
