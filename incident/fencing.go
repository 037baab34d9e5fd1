package incident

import (
	"simulate/incident/logs"
	"simulate/internal/kafka"
)

// The rules in this file tell the fencing of a second process from that of a member's own late request.

// delayedRequest reports whether a record fences a member ID that had already been removed. That is no second process.
func (f *fleet) delayedRequest(e *logs.Event) bool {
	if e.Kind != logs.Fenced || Unreleased(e) {
		return false
	}
	p := f.formerOwner(e)
	return p != nil && p.removed
}

// withoutMemberID reports whether a record fences a request that has no member ID. A static member that gave up its ID at a
// poll timeout sends one when it commits. That is no second process.
func withoutMemberID(e *logs.Event) bool {
	return e.Kind == logs.Fenced && !Unreleased(e) && e.Member == "" && e.Other != ""
}

// refusedByItself reports whether a static member was refused because its own member ID had its instance ID. It retried a
// join that the coordinator had accepted. That is no second process.
func refusedByItself(e *logs.Event) bool { return Unreleased(e) && e.Member == e.Other }

// followsDelayedRequest reports whether a fencing may be the result of delayed requests. If a JoinGroup is among them, it
// replaces the member with which the same process has rejoined. A duplicate that is running is fenced at its next heartbeat.
func (f *fleet) followsDelayedRequest(e *logs.Event) bool {
	p := f.byName[string(e.Instance)]
	if p == nil {
		return false
	}
	silentSinceReplaced := p.former == e.Member && !p.removed && p.replacedAt != 0 && elapsed(p.replacedAt, e.At) > 2*longWait
	return silentSinceReplaced || p.delayedAt != 0 && e.At.Sub(p.delayedAt) <= kafka.DefaultSession
}

// formerOwner returns the static instance whose former member ID a record names, or nil.
func (f *fleet) formerOwner(e *logs.Event) *process {
	// A member of a consumer group that joined before the log is known only by its ID.
	for _, name := range []string{string(e.Instance), string(e.Member)} {
		if p := f.byName[name]; p != nil && e.Member != "" && e.Instance != "" && p.former == e.Member {
			return p
		}
	}
	return nil
}

// noteEarlierRemoval records the former ID of a static member that joined as a new one. The coordinator replaces an ID that
// is still a member, so it had removed the fenced one before the log began.
func (f *fleet) noteEarlierRemoval(e *logs.Event) {
	if e.Kind != logs.Fenced || Unreleased(e) || e.Member == "" {
		return
	}
	if owner := f.member(e.Other); owner != nil && owner.of.former == "" && owner.Joined != logs.NoTime {
		owner.of.former, owner.of.removed, f.removedEarlier = e.Member, true, true
	}
}
