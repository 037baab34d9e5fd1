package incident

import (
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/clientlib"
	"simulate/internal/kafka"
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
		timeout := max(shortestSession, c.took, loggedLimit(c.text)) // a closer line is of another process that shares the log
		if previous >= 0 && clues[previous].kind == c.kind && elapsed(clues[previous].at, c.at) >= timeout {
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

// idleLeave finds a poll timeout of aiokafka, which logs the same line as for a shutdown.
func (f *Fault) idleLeave(said []clue, l *clientLog) {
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
	back, joined := firstClue(later, ofKind(logs.JoinSent)), said[len(said)-1]
	hadPartitions := firstClue(later, func(c clue) bool { return c.kind == logs.PartitionsRevoked && c.held }) != nil
	sameMember := func(c clue) bool { return c.member == joined.member }
	newID := joined.member != "" && !slices.ContainsFunc(l.between(logs.NoTime, leave.at), sameMember)
	stayedLong := f.Since == logs.NoTime || elapsed(f.Since, leave.at) >= kafka.DefaultPollInterval
	switch {
	case back != nil && hadPartitions && newID && elapsed(leave.at, back.at) > lateRejoin: // its peers rejoin sooner
		idle.Symptom, idle.Until = SymptomPollTimeout, back.at
		idle.conclude(f.subject()+" left, and the same consumer rejoined. aiokafka does that when max_poll_interval_ms expires.",
			FaultSlow)
	case len(later) == 0 && stayedLong && elapsed(leave.at, l.end) > longestShutdown:
		idle.Symptom = SymptomLeft
		idle.conclude(f.subject()+" left, but its process kept logging. aiokafka logs no reason when max_poll_interval_ms expires.",
			FaultSlow, FaultDeployment)
	default:
		return
	}
	*f = idle
}

// noticeGap returns the longest time between two notices of one rebalance, in a log without joins.
func noticeGap(b clientlib.Behaviour) time.Duration {
	switch {
	case b.OneNotice:
		return lateRejoin
	case b.WarnsOfRebalance: // longer heartbeat intervals are rarer than the steps of a deployment
		return 11 * time.Second
	}
	return longestNoticeGap
}
