package verdict

import (
	"fmt"
	"slices"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/phrase"
	"simulate/internal/remedy"
	"simulate/internal/textfmt"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// converted reports whether the group ends as a consumer group (KIP-848).
func (g *group) converted() bool { return g.Consumer != nil && g.Consumer.Current }

// reconciling adapts the finding about a stuck rebalance to a consumer group, which one member blocks only in part.
func (g *group) reconciling(f *answer.Finding, fault *harm.Fault, s *metrics.Stuck, l *trace.Link) {
	if l.Who != "" && len(g.Stuck) == 1 {
		who := textfmt.Short(l.Who)
		if slices.ContainsFunc(s.Blocked, func(b metrics.Blocked) bool { return slices.Contains(b.Ghosts, l.Member) }) {
			who = "the previous " + who
		}
		f.Summary += ", blocked by " + textfmt.AndOthers(who, 1+len(phrase.OtherBlockers(s, l)))
	}
	switch {
	case l.Timer == trace.TimerNone && l.Because != trace.CauseUnaware:
		f.Fixes = g.fixes(fault, answer.RemoveMember)
	case s.State == wire.Assigning && l.On == trace.OwesJoin && l.Because == trace.CauseUnaware:
		f.Fixes = g.fixes(fault, answer.RestartOneMember, answer.AllowMigration)
	}
	f.Cause = append(f.Cause, g.slowRevocation(fault))
}

// slowRevocation explains why a Java consumer that polls did not revoke its partitions: it could not commit for a
// deleted topic, or its batches are long. It returns "" if neither applies.
func (g *group) slowRevocation(fault *harm.Fault) string {
	fleet, worst := g.subject(fault).Fleet(), fault.Worst()
	if fleet == nil || !remedy.RevokesInThreePolls(fleet) {
		return ""
	}
	if worst.Verb == string(scenario.DeleteTopic) && fleet.Plan.BrokerRegex {
		return "A subscribed topic was deleted at " + at(worst.At) + ". Under a broker-side regex, Java keeps retrying the commit for that topic."
	}
	evicted := slices.ContainsFunc(fault.Removals, func(r harm.Removal) bool { return remedy.RevokedTooLate(r.Eviction) })
	if r, slow := remedy.SlowRevocation(g.report.Input, fleet); slow && evicted {
		return fmt.Sprintf("A Java consumer needs up to three polls (%s) to revoke a partition, but max.poll.interval.ms is %s.",
			textfmt.Duration(r.Takes), metrics.Brief(r.Limit))
	}
	return ""
}

// migration says how far a change of protocol got by the end of the run, and what it did to the session timeout.
func (g *group) migration() string {
	if g.Consumer == nil || len(g.Consumer.Conversions) == 0 || g.Members == 0 || g.State == wire.Dead {
		return ""
	}
	if !g.converted() {
		return "the group returned to the classic protocol"
	}
	text := fmt.Sprintf("%d of %s on the consumer protocol", g.Consumer.Migrated, metrics.Plural(g.Members, "member"))
	switch {
	case g.Consumer.OnlyClassic:
		return ""
	case g.Consumer.Migrated < g.Members:
		text = "migration incomplete: " + text
	case len(g.FatalErrors()) > 0: // consumers that failed are no members
		text = fmt.Sprintf("%s on the consumer protocol after %s", metrics.Plural(g.Members, "member"), metrics.Plural(len(g.FatalErrors()), "fatal error"))
	case g.State == wire.Stable:
		text = "migration complete: " + text
	}
	for _, f := range g.fleets {
		was, is := f.Plan.Config.SessionTimeout, g.report.Input.ConsumerConfig(g.Name).SessionTimeout
		if was == is || remedy.Migrated(g.report.Input, f) == nil { // a classic member keeps its own
			continue
		}
		whose := "their session timeout"
		if len(g.fleets) > 1 {
			whose = "the session timeout of fleet " + textfmt.Short(f.Name)
		}
		return text + "; " + whose + " is now " + metrics.Brief(is) + ", not " + metrics.Brief(was)
	}
	return text
}

// notRolledBack reports a rollback after which the migration policy keeps the group a consumer group.
func (g *group) notRolledBack() *answer.Finding {
	s := g.report.Input
	if s == nil || s.Broker.Consumer.MigrationPolicy != "upgrade" || !g.converted() || !g.Consumer.OnlyClassic || g.State == wire.Dead {
		return nil
	}
	return &answer.Finding{
		Level: answer.Warn, Title: "ROLLBACK INCOMPLETE", Summary: g.name + " did not return to the classic protocol", Brief: "rollback incomplete (migration policy)",
		Cause: []string{"All members use group.protocol=classic, but group.consumer.migration.policy=upgrade forbids converting the group back.",
			"The broker still assigns its partitions, not the clients' assignor."},
		Fixes: g.fixes(nil, answer.AllowMigration),
	}
}

// assignorConflict reports a tied vote on the server assignor. It counts epochs, because the group may never become Stable
// between them. A rollout of another assignor and its rollback change the vote once each.
func (g *group) assignorConflict() *answer.Finding {
	if g.Consumer == nil {
		return nil
	}
	bumps := slices.DeleteFunc(slices.Clone(g.Consumer.EpochBumps), func(b metrics.EpochBump) bool { return b.Reason != trace.AssignorChanged })
	if len(bumps) <= 2 {
		return nil
	}
	return &answer.Finding{
		Level: answer.Warn, Title: "ASSIGNOR CONFLICT", Summary: "members of " + g.name + " disagree on group.remote.assignor", Brief: "mixed group.remote.assignor",
		Cause: []string{fmt.Sprintf("The vote on the assignor raised the group epoch %d times from %s to %s.", len(bumps), at(bumps[0].At), at(bumps[len(bumps)-1].At)),
			"This repeats for as long as each assignor has exactly one vote."},
		Fixes: g.fixes(nil, answer.SameRemoteAssignor),
	}
}
