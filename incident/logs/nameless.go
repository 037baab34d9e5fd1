package logs

import (
	"slices"
	"strings"
	"time"

	"simulate/sim/trace"
)

// At its default level, librdkafka logs its timeouts without a group name. If one group is selected, such a line is
// given to it when its coordinator loses a member at about that time.
const (
	lossWithin = 2 * time.Minute // the session expires that much after a poll timeout, at most
	mostHeld   = 100
)

// handOut passes an event on, or holds it until the coordinator confirms it.
func (r *Reader) handOut(from *Source, e *Event, each func(*Event) error) error {
	asked := r.options.Groups
	if len(asked) != 1 || strings.ContainsAny(asked[0], `*?[\`) || e.At == NoTime {
		return each(e)
	}
	isTimeout := e.Library == Librdkafka && (e.Kind == PollTimeout || e.Kind == SessionLost)
	switch {
	case isTimeout && !from.namesGroup:
		if len(r.held) == mostHeld {
			r.skipHeld()
		}
		r.held = append(r.held, *e)
		return r.releaseHeld(each)
	case losesMember(e):
		r.lastLoss = e.At
		if err := r.releaseHeld(each); err != nil {
			return err
		}
	}
	return each(e)
}

func losesMember(e *Event) bool {
	return e.Kind == Preparing && (e.Reason == trace.Left || e.Reason == trace.SessionExpired) ||
		slices.Contains([]Kind{MemberFailed, MemberLeft, NotRejoined, ConsumerLeft, ConsumerFenced}, e.Kind)
}

// releaseHeld gives the held timeouts that are near the last loss to the selected group. It gives all of them if no log
// names a group, because then nothing can confirm or contradict it.
func (r *Reader) releaseHeld(each func(*Event) error) error {
	if len(r.held) == 0 {
		return nil
	}
	noneNamed := len(r.waiting) == 0 && !slices.ContainsFunc(r.Sources, func(s *Source) bool { return s.namesGroup })
	for i := 0; i < len(r.held); i++ {
		e := r.held[i]
		if confirmed := r.lastLoss != 0 && e.At.Sub(r.lastLoss).Abs() <= lossWithin; !confirmed && !noneNamed {
			continue
		}
		r.held, i = slices.Delete(r.held, i, i+1), i-1
		e.Group = r.options.Groups[0]
		r.Sources[e.Place.Source].addWarning("it names no group, and is assumed to belong to the selected one")
		if err := each(&e); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reader) skipHeld() {
	for i := range r.held {
		r.Sources[r.held[i].Place.Source].addWarning("skipped timeouts that name no group and match no member that the selected one lost")
	}
	r.held = r.held[:0]
}
