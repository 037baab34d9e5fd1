package incident

import "simulate/incident/logs"

// unnamedLog finds the log of a client that prints no member IDs: the only one that reports trouble at the time.
func (c *classifier) unnamedLog(f *Fault) *clientLog {
	found := c.timedOutAt(f)
	if found != nil {
		return found
	}
	for _, l := range c.clients {
		said := l.between(f.At.Add(-prompt), max(f.At, f.Until).Add(prompt))
		if firstClue(said, func(e clue) bool { return e.rejected() || e.pollTimeout() || e.sessionTimer() }) == nil || !l.anonymous() {
			continue
		}
		if found != nil {
			return nil
		}
		found = l
	}
	return found
}

// timedOutAt returns the log without member IDs whose poll timeout is closest to a leave, or nil. With a backlog, all members
// time out together.
func (c *classifier) timedOutAt(f *Fault) (closest *clientLog) {
	if f.Symptom != SymptomLeft || f.At == logs.NoTime {
		return nil
	}
	least := simultaneous
	for _, l := range c.clients {
		timeout := firstClue(l.between(f.At.Add(-least), f.At.Add(least)), clue.pollTimeout)
		if timeout != nil && l.anonymous() {
			closest, least = l, elapsed(timeout.at, f.At).Abs()
		}
	}
	return closest
}
