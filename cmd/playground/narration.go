package main

import (
	"cmp"

	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// stepOf describes an event to someone who is learning the protocol. The text is empty if the event is not worth a step.
func stepOf(e *trace.Event, names map[wire.MemberID]string) step {
	who := textfmt.Clean(cmp.Or(e.Who, names[e.Member], "a member"))
	s := step{At: seconds(e.At)}
	switch e.Kind {
	case trace.GroupCreated, trace.GroupBecame:
		s.Text, s.Major = transitionText(e, who), true
		s.State, s.Consumer = e.To.String(), e.ConsumerGroup
	case trace.MemberRemoved:
		if reason := removals[e.Reason]; reason != "" {
			s.Text, s.Major = "The coordinator removes "+who+": "+reason+".", true
		}
	case trace.FaultBegan:
		s.Text, s.Major = faultText(e, who), true
	case trace.FaultEnded:
		if e.Freezes() && e.At.Sub(e.Since).Seconds() >= 1 {
			s.Text = who + " resumes."
		} else if e.Text == "drop" {
			s.Text = "The network of " + who + " recovers."
		}
	case trace.PollTimeout:
		s.Text, s.Major = who+" has not polled within max.poll.interval.ms ("+metrics.Brief(e.For)+").", true
	case trace.StallBegan:
		s.Text, s.Major = "The application of "+who+" stops polling.", true
	case trace.ProcessExited:
		s.Text, s.Major = who+" "+cmp.Or(exits[e.Reason], "exits")+".", true
	case trace.PartitionsAssigned, trace.PartitionsRevoked, trace.PartitionsLost:
		if n := len(e.Partitions); n > 0 {
			s.Text = who + " " + memberActions[e.Kind] + " " + metrics.Plural(n, "partition") + "."
		}
	case trace.Fenced, trace.StaticNoRebalance, trace.ConsumerFailed, trace.TopicChanged, trace.GroupConverted:
		s.Text, s.Major = phrase.EventWords(e)+".", true
	default:
		if action := memberActions[e.Kind]; action != "" {
			s.Text = who + " " + action + "."
		}
	}
	return s
}

var memberActions = map[trace.Kind]string{
	trace.ProcessStarted:     "starts",
	trace.JoinSent:           "sends a join request",
	trace.LeaveSent:          "sends a leave request",
	trace.PartitionsAssigned: "is assigned",
	trace.PartitionsRevoked:  "revokes",
	trace.PartitionsLost:     "has lost",
	trace.StallEnded:         "polls again",
	trace.CoordinatorLost:    "loses its coordinator",
}

var exits = map[trace.Reason]string{
	trace.Stopped: "shuts down", trace.Killed: "is killed without leaving the group", trace.Failed: "exits with an error",
}

var removals = map[trace.Reason]string{
	trace.SessionExpired:    "its session expired",
	trace.NotRejoinedInTime: "it did not rejoin within the rebalance timeout",
	trace.SyncExpired:       "it sent no SyncGroup within the rebalance timeout",
	trace.RevocationExpired: "it did not revoke its partitions within the rebalance timeout",
	trace.NewMemberExpired:  "its first join phase took too long",
	trace.OverCapacity:      "the group is full",
}

var triggers = map[trace.Reason]string{
	trace.MemberJoined: "joined", trace.MemberRejoined: "rejoined", trace.LeaderRejoined: "rejoined", trace.Left: "left",
	trace.StaticReplaced: "restarted", trace.SessionExpired: "was evicted", trace.RevocationExpired: "was evicted",
}

func transitionText(e *trace.Event, who string) string {
	because := ""
	if trigger := triggers[e.Reason]; trigger != "" {
		because = " because " + who + " " + trigger
	}
	switch {
	case e.Kind == trace.GroupCreated:
		return "The coordinator creates the group."
	case e.To == wire.Dead && e.Reason == trace.Unloaded:
		return "The group has no coordinator until a broker has loaded it."
	case e.To == wire.Dead:
		return "The group is deleted."
	case e.From == wire.Dead:
		return "The coordinator has loaded the group."
	case e.To == wire.Empty:
		return "The group has no members."
	case e.To == wire.PreparingRebalance:
		return "A rebalance starts" + because + ". The coordinator waits until every member has sent JoinGroup."
	case e.To == wire.CompletingRebalance:
		return "The join phase ends with " + metrics.Plural(int(e.Members), "member") + ". The leader computes the assignment."
	case e.To == wire.Assigning:
		return "The coordinator needs a new target assignment" + because + "."
	case e.To == wire.Reconciling:
		return "Members move to a new target assignment" + because + ". A partition moves once its owner has revoked it."
	case e.ConsumerGroup:
		return "Every member has reached its target assignment."
	}
	return "The assignment is stored, and each member receives its part."
}

// faultText describes the faults that the members' own events do not show.
func faultText(e *trace.Event, who string) string {
	length := ""
	if e.Until > e.At && e.Until != clock.Never {
		length = " for " + metrics.Brief(e.Until.Sub(e.At))
	}
	switch {
	case e.Passes():
		return ""
	case e.Freezes():
		return who + " pauses" + length + ", and so do its heartbeats."
	case e.Text == "drop":
		return "The network drops traffic of " + who + length + "."
	}
	switch e.Text {
	case "stall", "kill", "stop", "start", "restart":
		return ""
	}
	return textfmt.Capital(phrase.EventWords(e)) + "."
}
