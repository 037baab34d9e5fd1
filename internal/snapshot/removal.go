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
	Left           // it was active too recently for any timeout
	Expired        // its session expired
	Stalled        // it was silent for its whole max.poll.interval.ms
	Blocked        // it did not rejoin, or did not revoke its partitions, within the rebalance timeout
)

// The settings of a consumer group (KIP-848) that Group.Config has.
const (
	SessionKey   = "consumer.session.timeout.ms"
	HeartbeatKey = "consumer.heartbeat.interval.ms"
)

// Kafka's defaults for those settings.
const (
	usualSessionMs   = 45_000
	usualHeartbeatMs = 5000
)

// slackMs allows for request latency and a busy coordinator.
const slackMs = 1000

// Circumstances are what other changes say about a removal.
type Circumstances struct {
	Group    *Group // may be nil
	Away     bool   // the static member had left temporarily
	WaitedMs int64  // by the other members of a classic group, in the join phase that removed this member
	Joined   bool   // it admitted a new member, whose wait no commit shows
	Alone    bool   // that join phase removed no other member
}

// timers are the limits of a member's silence.
type timers struct {
	session   int64
	earliest  int64 // the shortest silence after which the session can expire
	late      int64 // by how much the silence can exceed a timeout before the removal is recorded
	defaulted bool  // the session timeout is unknown, so Kafka's default stands in
}

func (c *Change) timers(g *Group) timers {
	t := timers{session: int64(c.Member.SessionTimeoutMs), late: c.CommitIntervalMs + slackMs}
	heartbeat := min(heartbeatMs, t.session/3)
	if c.Protocol == wire.ClassicProtocol { // the record follows the join phase
		t.earliest, t.late = t.session-heartbeat, t.late+heartbeatMs
		return t
	}
	if !c.Member.Classic {
		config := cmp.Or(g, &Group{}).Config
		t.session, _ = strconv.ParseInt(config[SessionKey], 10, 32) // 0 if unknown
		heartbeat, _ = strconv.ParseInt(config[HeartbeatKey], 10, 32)
		t.session, heartbeat, t.defaulted = cmp.Or(t.session, usualSessionMs), cmp.Or(heartbeat, usualHeartbeatMs), t.session == 0
	}
	t.earliest = t.session - heartbeat - slackMs
	return t
}

// Exit returns how the member of a change was removed, and the evidence in sentences.
func (c *Change) Exit(in Circumstances) (Exit, string) {
	t, poll := c.timers(in.Group), int64(c.Member.RebalanceTimeoutMs)
	silent, unseen := c.AtMs-c.LastCommitMs, c.AtMs-max(c.LastCommitMs, c.LastSeenMs)
	lasted := func(from, timeout int64) bool {
		return c.CommitIntervalMs > 0 && silent >= from && silent <= timeout+t.late
	}
	// If the whole group fell silent and no rebalance explains that, the topic may have had no traffic.
	idle := c.OthersCommitMs > 0 && c.OthersCommitMs < c.LastCommitMs+c.CommitIntervalMs && in.WaitedMs == 0
	// A leave explains a silence of one commit interval and a join phase, but not that the others kept committing meanwhile.
	silentFirst := c.OthersCommitMs-heartbeatMs > c.LastCommitMs+c.CommitIntervalMs+slackMs
	fitsSession, fitsPoll := lasted(t.earliest, t.session), poll > 0 && lasted(poll-slackMs, poll)
	conclusive := func(timeout int64) bool { return !idle && (silentFirst || t.late < timeout+slackMs) }
	expired, stalled := fitsSession && conclusive(t.earliest), fitsPoll && !fitsSession && conclusive(poll-slackMs)
	tooSoon := unseen < t.earliest && (poll == 0 || unseen < poll-slackMs) && (!t.defaulted || unseen <= t.late)
	waitedOut := poll > 0 && in.WaitedMs >= poll-heartbeatMs-slackMs
	mayHaveWaited := in.Joined && c.AtMs-max(c.LastSeenMs, c.OthersCommitMs) >= poll-slackMs
	limit := " The session timeout is " + seconds(t.session) + "."
	if t.defaulted {
		limit = " The default session timeout is " + seconds(t.session) + "."
	}
	switch {
	case in.Away:
		return Expired, ""
	case c.RevokingSinceMs > 0 && poll > 0 && c.AtMs-c.RevokingSinceMs >= poll-slackMs && c.AtMs-c.RevokingSinceMs <= poll+slackMs && !expired:
		return Blocked, "It had been told to revoke partitions " + seconds(c.AtMs-c.RevokingSinceMs) + " earlier."
	case c.Observed && c.Member.Instance == "":
		return Undecided, "It was missing from the next sample of the group."
	case !c.Observed && tooSoon && c.Member.Instance != "" && c.Protocol != wire.ClassicProtocol:
		// After a slow write, the coordinator repeats an expiry although the member has rejoined.
		return Undecided, "It was active " + seconds(unseen) + " earlier, but static members do not normally leave."
	case !c.Observed && tooSoon && !waitedOut && !mayHaveWaited:
		return Left, "It was active " + seconds(unseen) + " earlier, too recently for its session to expire."
	case c.Member.Instance != "":
		return Expired, c.Silence() + " Static members do not normally leave."
	case expired && !fitsPoll:
		return Expired, c.Silence() + limit
	case stalled:
		return Stalled, c.Silence() + " Its rebalance timeout (max.poll.interval.ms) is " + seconds(poll) + "."
	case expired: // either timeout fits
		return Undecided, c.Silence() + " That fits both its session timeout and max.poll.interval.ms."
	case waitedOut && in.Alone && poll > t.session+t.late:
		return Blocked, "The other members had waited " + seconds(in.WaitedMs) + ", and the rebalance timeout is " + seconds(poll) + "."
	}
	return Undecided, c.Silence()
}

// Silence says how long a removed member had not committed, and whether it fell silent before the others.
func (c *Change) Silence() string {
	if c.LastCommitMs == 0 {
		return "No commit shows when it was last active."
	}
	text := "Its last commit was " + seconds(c.AtMs-c.LastCommitMs) + " earlier"
	if longer := c.OthersCommitMs - c.LastCommitMs; longer > c.CommitIntervalMs+slackMs {
		text += "; other members committed for " + seconds(longer) + " more"
	}
	return text + "."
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
