package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs"
	"simulate/internal/stable"
	"simulate/sim/metrics"
	"simulate/sim/wire"
)

// evidence is what a group's logs have for one kind of cause.
type evidence struct {
	*group
	*tally
	reason string // that a client gave
	out    *Group
}

// tier orders causes before their weight does.
type tier int

const (
	rootCause  tier = iota - 1 // the errors that follow are its symptoms
	trouble                    // the default
	unproven                   // trouble that is inferred, and delayed no rebalance
	occasional                 // a healthy group has it now and then
	normal
)

// causeRule states what a kind of cause needs. Every kind needs at least one record or rebalance in its tally.
type causeRule struct {
	says     func(evidence) (string, wire.MemberID) // what supports it; "" if too little does
	inferred func(evidence) bool                    // no line proves it; nil if its records always do
	tier     func(evidence, *Cause) tier            // nil for trouble
}

var causeRules = [NumCauseKinds]causeRule{
	SessionTimeouts: {
		says:     func(e evidence) (string, wire.MemberID) { return e.silentSentence() },
		inferred: func(e evidence) bool { return len(e.causes.silent) == 0 && e.lostSessions() == 0 },
	},
	PollTimeouts: {
		says: func(e evidence) (string, wire.MemberID) { return e.pollSentence(e.tally) },
		inferred: func(e evidence) bool {
			logged := slices.ContainsFunc(e.out.Leaves, func(l Leave) bool { return l.PollTimeout }) ||
				slices.ContainsFunc(e.out.Clients, func(c Client) bool { return c.PollTimeouts > 0 })
			return !logged && e.causes.hinted.count+e.causes.fiveMinutes > 0
		},
	},
	Restarts: {
		says:     ofGroup(func(e evidence) string { return restartSentence(&e.causes, e.out) }),
		inferred: func(e evidence) bool { return e.causes.replaced == 0 && e.causes.wait.stale },
		tier:     func(_ evidence, c *Cause) tier { return occasionalIf(!c.NoLeave && c.Rebalances == 0) },
	},
	Departures: {says: ofGroup(departureSentence), tier: always(occasional)},
	NewMembers: {says: ofGroup(func(e evidence) string { return e.causes.newSentence(e.tally, e.out) }), tier: always(occasional)},
	LeaderLoop: {says: func(e evidence) (string, wire.MemberID) { return e.causes.loopSentence(e.out) }},
	MetadataChanges: {
		says: ofGroup(metadataSentence), inferred: noReasonGiven,
		tier: func(_ evidence, c *Cause) tier { return occasionalIf(c.Rebalances < 2) },
	},
	CoordinatorMoved: {
		says: ofGroup(func(e evidence) string { return e.causes.movedSentence(e.group, e.out) }),
		inferred: func(e evidence) bool {
			h := e.causes.handover
			return e.signs == 0 && e.onlyDisconnected() || h != nil && h.lookups > 0 && h.lookups == e.signs
		},
		tier: func(e evidence, c *Cause) tier {
			if c.Possible && c.Disconnected && e.stays == 0 {
				return unproven
			}
			return occasionalIf(c.Rebalances == 0 && (e.stayed() || c.Possible))
		},
	},
	StoreErrors: {says: ofGroup(storeSentence)},
	DuplicateInstance: {
		says:     ofGroup(duplicateSentence),
		inferred: func(e evidence) bool { return e.causes.maybeSelfFenced() },
		tier: func(e evidence, c *Cause) tier {
			if c.Refused && e.epochs.found.OwnerExpired { // it follows from the session timeout
				return unproven
			}
			return rootCause
		},
	},
	SlowRejoin: {
		says: ofGroup(func(e evidence) string { return e.causes.slowSentence(e.out) }),
		inferred: func(e evidence) bool {
			named := slices.ContainsFunc(e.out.Stuck, func(s Stuck) bool {
				return len(s.Missing) > 0 && (s.Cause == SlowRejoin || s.Cause == PollTimeouts) // a dead member is no evidence
			})
			return e.causes.notRejoined+e.causes.missedJoin.count == 0 && !named
		},
	},
	NoCommonAssignor: {
		says: ofGroup(func(e evidence) string {
			return were(e.signs, "client") + " rejected for having no assignor in common with the group (INCONSISTENT_GROUP_PROTOCOL)"
		}),
		tier: always(rootCause),
	},
	NeverSynced: {says: ofGroup(func(e evidence) string { return e.causes.unsyncedSentence(e.tally, e.out) })},
	BrokerPause: {says: ofGroup(burstSentence)},
	Enforced: {says: ofGroup(func(e evidence) string {
		return "a consumer's requests led to " + metrics.Plural(max(1, e.tally.rebalances), "rebalance") + stated(e.reason)
	})},
	OverCapacity: {says: ofGroup(func(evidence) string { return "more consumers tried to join than the broker allows" })},
	Admin: {says: ofGroup(func(e evidence) string {
		return "an administrator removed members or deleted the group " + metrics.Times(e.most())
	})},
	Migration: {says: ofGroup(func(e evidence) string {
		return cmp.Or(migrating(e.out), "the group was converted between the classic and consumer protocols")
	})},
	Startup: {says: ofGroup(func(e evidence) string { return startSentence(e.out) }), tier: always(normal)},
	Shutdown: {
		says: ofGroup(func(e evidence) string {
			return "the group is empty after " + metrics.Plural(e.out.LeaveCount, "member") + " shut down gracefully"
		}),
		tier: always(normal),
	},
}

// likelyCauses lists what is behind the rebalances of a group: by tier, and then by how much each explains.
func (g *group) likelyCauses(out *Group) []Cause {
	g.weigh(out)
	var list []Cause
	var tiers [NumCauseKinds]tier
	for kind := range NumCauseKinds {
		rule, e := &causeRules[kind], evidence{g, &g.causes.tallies[kind], g.causes.reasons[kind], out}
		if e.most()+e.stays == 0 {
			continue
		}
		c := Cause{
			Kind: kind, Rebalances: e.tally.rebalances, Lines: slices.Clone(e.lines), Reason: e.reason,
			Possible: rule.inferred != nil && rule.inferred(e), NoLeave: kind == Restarts && g.causes.noLeave(),
			Refused:      kind == DuplicateInstance && g.refusedInstance(out),
			Disconnected: kind == CoordinatorMoved && g.onlyDisconnected(),
		}
		if c.Text, c.Member = rule.says(e); c.Text == "" {
			continue
		}
		if kind == StoreErrors {
			c.Since, _ = g.causes.failedWrites.span()
		}
		if rule.tier != nil {
			tiers[kind] = rule.tier(e, &c)
		} else if c.Possible && e.stays == 0 {
			tiers[kind] = unproven
		}
		list = append(list, c)
	}
	stable.Sort(list, func(a, b Cause) int {
		return cmp.Or(cmp.Compare(tiers[a.Kind], tiers[b.Kind]), cmp.Compare(g.weight(&b), g.weight(&a)))
	})
	return list
}

func ofGroup(says func(evidence) string) func(evidence) (string, wire.MemberID) {
	return func(e evidence) (string, wire.MemberID) { return says(e), "" }
}

func always(t tier) func(evidence, *Cause) tier { return func(evidence, *Cause) tier { return t } }

func occasionalIf(rare bool) tier {
	if rare {
		return occasional
	}
	return trouble
}

func (t *tally) most() int { return max(t.signs, t.rebalances) }

func noReasonGiven(e evidence) bool { return e.signs == 0 && e.causes.unsaid >= e.tally.rebalances }

func departureSentence(e evidence) string {
	text := metrics.Plural(e.most(), "member") + " left"
	// A member ID of the consumer protocol has no client ID to match a replacement by, and a filter may have removed all joins.
	if e.out.Consumer || e.out.Count == 0 && len(e.out.Rebalances) > 1 {
		return text
	}
	return text + ", and the logs show no replacement with the same client ID within a minute"
}

func metadataSentence(e evidence) string {
	text := "a member rejoined " + metrics.Times(max(1, e.tally.rebalances))
	if noReasonGiven(e) {
		return text + " without giving a reason (a changed topic or subscription, or the second round of a cooperative rebalance)"
	}
	return text + " because a topic, subscription or configuration changed" + stated(e.reason)
}

func storeSentence(e evidence) string {
	text := "the coordinator failed " + metrics.Times(e.most())
	if since, until := e.causes.failedWrites.span(); elapsed(since, until) >= time.Second {
		text += " in " + roughly(elapsed(since, until))
	}
	text += " to write to __consumer_offsets"
	if len(e.causes.errors) > 0 {
		text += " (" + strings.Join(e.causes.errors, ", ") + ")"
	}
	return text
}

const selfFencing = "Requests that arrive late after a network fault can cause that without a duplicate"

func duplicateSentence(e evidence) string {
	id := "group.instance.id" + instances(e.causes.fencedIDs)
	if e.causes.maybeSelfFenced() {
		return "a member was fenced after a late request from a former member with the same " + id + ". " + selfFencing
	}
	if !e.refusedInstance(e.out) {
		return "a member was fenced because another consumer joined with the same " + id + "; logged " + metrics.Times(e.most())
	}
	code := ""
	if e.causes.refused {
		code = " with " + logs.InstanceUnreleased
	}
	return "a new member was refused" + code + " because another member still had its " + id + "; logged " + metrics.Times(e.signs)
}

func burstSentence(e evidence) string {
	text := fmt.Sprintf("%d sessions expired within one second", e.causes.largest)
	if e.causes.groupsAtOnce > 1 {
		text += fmt.Sprintf(", in %d groups", e.causes.groupsAtOnce)
	}
	return text + " (the consumers were killed together, or a shared host, the network or the broker failed)"
}
