package incident

import (
	"slices"
	"time"

	"simulate/incident/logs"
)

// The rules in this file infer what a library does not log at its usual level.

// unloggedJoins returns the indexes of the clues after which a client must have rejoined, because a timer that only a
// member has expired again.
func unloggedJoins(clues []clue) map[int]bool {
	after, previous := map[int]bool{}, -1
	for i, c := range clues {
		ofMember := c.library == logs.Librdkafka && (c.kind == logs.SessionLost || c.kind == logs.PollTimeout)
		if c.joined() || c.during == nextPoll {
			previous = -1
		}
		if !ofMember {
			continue
		}
		if previous >= 0 && clues[previous].kind == c.kind && elapsed(clues[previous].at, c.at) >= shortestSession {
			end := previous // the lines in between go with the nearer timeout
			for end+1 < i && elapsed(clues[previous].at, clues[end+1].at) < elapsed(clues[end+1].at, c.at) {
				end++
			}
			after[end] = true
		}
		previous = i
	}
	return after
}

// idleLeave finds a poll timeout of aiokafka, which logs the same line as for a shutdown. end is when the log ends.
func (f *Fault) idleLeave(said []clue, end logs.Instant) {
	i := slices.IndexFunc(said, ofKind(logs.LeaveSent))
	if f.Kinds != nil && !f.Peer || i < 0 || f.Library != logs.Aiokafka {
		return
	}
	leave, later := said[i], said[i+1:]
	// A new consumer subscribes and looks its coordinator up. A notice is from another process that writes to this log.
	if firstClue(later, ofKind(logs.ClientStarted, logs.CoordinatorFound, logs.HeartbeatRebalances)) != nil {
		return
	}
	idle := Fault{
		Member: f.Member, Client: f.Client, Library: f.Library, Protocol: f.Protocol,
		Since: f.Since, At: leave.at, Until: logs.NoTime, Lines: []logs.Place{leave.place},
	}
	const longestShutdown = 2 * time.Minute
	switch back := firstClue(later, ofKind(logs.JoinSent)); {
	case back != nil && firstClue(later, func(c clue) bool { return c.kind == logs.PartitionsRevoked && c.held }) != nil:
		idle.Symptom, idle.Until = SymptomPollTimeout, back.at
		idle.conclude(f.subject()+" left, and the same consumer rejoined. aiokafka does that when max_poll_interval_ms expires.",
			FaultSlow)
	case len(later) == 0 && elapsed(leave.at, end) > longestShutdown:
		idle.Symptom = SymptomLeft
		idle.conclude(f.subject()+" left, but its log goes on for "+roughly(elapsed(leave.at, end))+" without a rejoin. "+
			"aiokafka logs no reason when max_poll_interval_ms expires.", FaultSlow, FaultDeployment)
	default:
		return
	}
	*f = idle
}

// noticeGap returns the longest time between two notices of one rebalance, in a log without joins.
func (f *Fault) noticeGap(notices []clue) time.Duration {
	b := f.behaviour()
	if b.OneNotice || b.WarnsOfRebalance && !evenlySpaced(notices) {
		return lateRejoin
	}
	return longestNoticeGap
}

// evenlySpaced reports whether enough notices follow each other as exactly as heartbeats do, at more than the default interval.
func evenlySpaced(notices []clue) bool {
	const least = 8
	run := 2
	for i := 2; i < len(notices) && run < least; i++ {
		before, gap := elapsed(notices[i-2].at, notices[i-1].at), elapsed(notices[i-1].at, notices[i].at)
		if run++; gap <= lateRejoin || (gap-before).Abs() > time.Second {
			run = 2
		}
	}
	return run == least
}
