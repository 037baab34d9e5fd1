package snapshot

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"simulate/sim/wire"
)

// Exit is how a member was removed. Records do not say; it is inferred from the time since the member's last commit.
type Exit uint8

// The exits.
const (
	Undecided Exit = iota
	Left
	Expired           // its session expired
	Stalled           // it was silent for its whole max.poll.interval.ms
	RevocationExpired // it did not revoke its partitions within the rebalance timeout
)

// The settings of a consumer group (KIP-848) that Group.Config has.
const (
	SessionKey   = "consumer.session.timeout.ms"
	HeartbeatKey = "consumer.heartbeat.interval.ms"
)

// slackMs allows for request latency and a busy coordinator.
const slackMs = 1000

// Exit returns how the member of a change was removed, and the evidence as a sentence. The group may be nil.
func (c *Change) Exit(g *Group) (Exit, string) {
	silent, poll := c.AtMs-c.LastCommitMs, int64(c.Member.RebalanceTimeoutMs)
	session, earliest, delay := c.timers(g)
	when := fmt.Sprintf("Its last commit was %s before its removal", seconds(silent))
	limit := "the session timeout is " + seconds(session)
	latest := c.CommitIntervalMs + delay + slackMs // by which the silence can exceed a timeout
	regular := c.CommitIntervalMs > 0 && c.CommitIntervalMs+delay < earliest
	switch {
	case c.Observed:
		return Undecided, "It was missing from the next sample of the group."
	case c.RevokingSinceMs > 0 && poll > 0 && c.AtMs-c.RevokingSinceMs >= poll-slackMs:
		return RevocationExpired, "It had been told to revoke partitions " + seconds(c.AtMs-c.RevokingSinceMs) + " earlier."
	case c.LastCommitMs == 0:
		return Undecided, "No commit shows when it was last active."
	case session == 0:
		return Undecided, when + ", but the group's session timeout is unknown."
	case silent < earliest && (poll == 0 || silent < poll-slackMs):
		return Left, when + ", and " + limit + ", so it was not evicted."
	case regular && silent >= earliest && silent <= session+latest:
		return Expired, when + "; " + limit + "."
	case c.CommitIntervalMs > 0 && poll > 0 && silent >= poll-slackMs && silent <= poll+latest:
		return Stalled, when + "; max.poll.interval.ms is " + seconds(poll) + "."
	case regular && c.Member.Instance != "" && silent > session:
		return Expired, when + "; " + limit + "."
	}
	return Undecided, when + ", which fits both a leave and an eviction."
}

// timers returns a member's session timeout, the shortest silence after which it can expire, and how long its removal
// can take to appear in the records.
func (c *Change) timers(g *Group) (session, earliest, delay int64) {
	session = int64(c.Member.SessionTimeoutMs)
	if c.Protocol == wire.ClassicProtocol { // a commit resets the session, and the record follows the join phase
		return session, session - sameCommitMs, heartbeatMs
	}
	heartbeat := int64(heartbeatMs)
	if g != nil && !c.Member.Classic {
		session, _ = strconv.ParseInt(g.Config[SessionKey], 10, 32) // 0 if unknown
		heartbeat, _ = strconv.ParseInt(g.Config[HeartbeatKey], 10, 32)
	}
	return session, session - cmp.Or(heartbeat, heartbeatMs) - slackMs, 0
}

func seconds(ms int64) string {
	d := time.Duration(ms) * time.Millisecond
	if d >= 10*time.Second {
		return d.Round(time.Second).String()
	}
	return d.Round(100 * time.Millisecond).String()
}

// Describe returns a change in words, as the evidence that a report quotes.
func (c *Change) Describe() string {
	who := ""
	if m := c.Member; m != nil {
		if who = "Member " + m.ID; m.Host != "" {
			who += " (" + m.ClientID + " on " + m.Host + ")"
		}
	}
	switch c.Kind {
	case Joined:
		return who + " joined"
	case Removed:
		if c.LastCommitMs > 0 {
			return who + " was removed; last commit at " + Time(c.LastCommitMs)
		}
		return who + " was removed"
	case Replaced:
		return who + " replaced " + c.Previous
	case Away:
		return who + " left temporarily"
	case Reconciled:
		return fmt.Sprintf("%s is %s at epoch %d", who, c.State, c.Number)
	case Generation:
		return fmt.Sprintf("Generation %d, members: %d", c.Number, c.Members)
	case Epoch:
		return fmt.Sprintf("Group epoch %d", c.Number)
	case Target:
		return fmt.Sprintf("Target assignment for epoch %d", c.Number)
	case Converted:
		return "Converted to the " + c.Protocol + " protocol"
	case Sampled:
		return fmt.Sprintf("%s, members: %d", c.State, c.Members)
	}
	return "Group " + string(c.Kind)
}
