package incident

import (
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
)

// noteMissingHeartbeats explains sessions that keep timing out in a running librdkafka consumer, which logs no other error.
// It can join each time, so its heartbeats are probably too rare.
func noteMissingHeartbeats(all []Fault, clients []*clientLog) {
	var timeouts []clue
	for _, l := range clients {
		timeouts = append(timeouts, l.backToBackTimeouts()...)
	}
	for i := range all {
		f := &all[i]
		logged := firstClue(timeouts, func(c clue) bool { return elapsed(c.at, f.At).Abs() < c.took })
		if logged == nil || f.Symptom != SymptomExpired || f.At == logs.NoTime {
			continue
		}
		f.Detail, f.Also, f.Handler, f.Evidence = faultdetail.RareHeartbeats, nil, false, ""
		f.Decisive, f.Lines, f.Timeout = logged.place, append(f.Lines, logged.place), logged.took.Truncate(time.Second)
		f.conclude("The consumers kept running and rejoining, but each session timed out again after "+roughly(f.Timeout)+".", FaultNetwork)
	}
}

// backToBackTimeouts returns the session timeouts of a log if there are many, each about one session and one join after the last.
func (l *clientLog) backToBackTimeouts() (all []clue) {
	const least, sessionsApart = 5, 3
	for _, c := range l.clues {
		switch {
		case c.kind == logs.SessionLost && c.library == logs.Librdkafka && c.at != logs.NoTime:
			onTime := c.took < commonSessions[0] || slices.Contains(commonSessions, c.took.Truncate(time.Second)) // a pause has any length
			if n := len(all); !onTime || coordinatorError(c.text) || n > 0 && elapsed(all[n-1].at, c.at) > sessionsApart*c.took {
				return nil
			}
			all = append(all, c)
		case c.unreachable(), c.kind == logs.ClientError:
			return nil
		}
	}
	if len(all) < least {
		return nil
	}
	return all
}
