package tuning

import (
	"context"
	"math"
	"slices"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/internal/rounded"
	"simulate/internal/safety"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// answerMigration holds a migration to the rules of any other change. A smooth one needs only a rolling restart.
func (s *Search) answerMigration(ctx context.Context, classic, consumer *scenario.Scenario, smooth, endsErrors bool) (migrate bool, why string) {
	before := safety.Checks(classic, s.group())
	for i, check := range safety.Checks(consumer, s.group()) {
		if s.faults.Worse(ctx, before[i].Fault, check.Fault, check.Runs) {
			return false, "No: it evicts more healthy members, or has more fatal errors, in " + check.Name + "."
		}
	}
	g, worth := s.confirmedGain(ctx, classic, consumer)
	amount, unit := rounded.Tenths(seconds(math.Abs(g.Expected))), " per partition "+safety.Period(remedy.HasRates(classic, s.group()))
	isStatic := func(f *scenario.Fleet) bool { return f.Static }
	if g.Expected > 0 { // a gain may come from what changes with the protocol
		if slices.ContainsFunc(s.fleets(classic), isStatic) && !slices.ContainsFunc(s.fleets(consumer), isStatic) {
			unit += ", with dynamic members in place of static ones"
		}
		unit += sessionClause(classic, consumer, s.group())
	}
	redelivers := s.report.Outcome == Recommended && s.report.Production != nil && s.report.Production.Redelivered > 0
	stopsGroup := safety.ForRollout(s.present.cell.Loaded.Scenario, classic) == safety.ForFullStop
	unclear := cautious(g).Low <= 0 && cautious(g).High >= 0 || math.Abs(g.Expected) < 0.05
	switch {
	case (worth || endsErrors) && s.blames(answer.DuplicateID): // the search has made the migrated members dynamic
		return false, "Not for this cause: it refuses a duplicate group.instance.id too."
	case worth && s.cause != nil && s.cause.Besides == "" && safety.OnlyCrashes(classic, s.group(), s.cause.Blame.Fault):
		return false, "Not for this cause: it saves " + amount + unit + ", but only while the crashes go on."
	case worth && s.gainsByTiming(ctx, classic, consumer):
		return false, "Not for this cause: it saves " + amount + unit + ", but not with a longer network fault."
	case worth && s.cause != nil && s.cause.Advises(answer.RaiseMaxSize):
		return false, "Not for this cause: it saves " + amount + unit + ", but only because it has another size limit."
	case worth && s.cause != nil && s.cause.Advises(answer.UndoChange):
		return false, "Not for this cause: it saves " + amount + unit + ", but undo the event's change first."
	case worth && s.waitsForMetadata():
		return false, "Not for this cause: it saves " + amount + unit + ", but a lower metadata.max.age.ms also finds new partitions sooner."
	case worth && s.blames(answer.OffsetsWrites) && s.cause.Besides == "":
		return false, "Not for this cause: it saves " + amount + unit + ", but only until the brokers are repaired."
	case worth:
		if objection := s.goalObjection(ctx, consumer); objection != "" {
			return false, "Not for your goal: it saves " + amount + unit + ", but " + objection + "."
		}
		if s.report.Outcome == Recommended { // the saving can exceed the current downtime
			unit += ", compared with the recommendation"
		}
		return true, "Yes: it saves " + amount + " of downtime" + unit + "."
	case endsErrors: // a consumer that has failed causes no rebalances
		return false, "Undecided: it ends the fatal errors, so the downtimes are not comparable. Fix those errors, then tune again."
	case g.Expected >= g.Needs && g.Least < g.Needs && g.Guess != nil:
		return false, "No, until you measure " + g.Guess.What + ": as assumed, it has " + amount + " less downtime" + unit + "."
	case redelivers && g.Expected > -g.Needs && s.faults.AddedRedeliveries(ctx, consumer, classic, s.group()) > 0:
		return false, "Only to avoid the redeliveries: its downtime is close to that of the recommendation."
	case smooth && stopsGroup && g.Expected > -g.Needs:
		return false, "Only to avoid the full stop: its downtime is close to that of the recommendation."
	case unclear && s.report.Outcome == Recommended:
		return false, "No: its downtime is about that of the recommendation."
	case unclear:
		return false, "No: it makes no clear difference to the downtime."
	case g.Expected > 0:
		return false, "No: it saves " + amount + unit + ", and a migration should save " + metrics.Brief(seconds(g.Needs)) + "."
	}
	if s.report.Outcome == Recommended { // it may still be better than the current settings
		return false, "No: it adds " + amount + unit + " to the recommendation."
	}
	return false, "No: it has " + amount + " more downtime" + unit + "."
}

// goalObjection says what the user's own objective or constraints have against the migrated group, or returns "".
func (s *Search) goalObjection(ctx context.Context, consumer *scenario.Scenario) string {
	if s.Goal.Minimise.Query.Name == "downtime" && len(s.Goal.SubjectTo) == 0 {
		return ""
	}
	classic := s.present
	if s.report.Met {
		classic = s.best
	}
	cell := *classic.cell
	cell.Loaded.Scenario = consumer
	migrated := &candidate{cell: &cell, offset: freshOffset}
	s.race.budget = s.Budget - s.ended
	switch err := s.spend(ctx, s.minFresh, migrated, classic.fresh()); {
	case err != nil:
		return "it could not be tested against the goal"
	case !s.race.holds(migrated):
		return "it fails a constraint"
	case s.lower(classic.fresh(), migrated, 0) == supported:
		return "it raises " + s.Goal.Minimise.Text
	}
	return ""
}

// sessionClause names the migrated group's session timeout if a part of the effect comes from it, or if it has to be set.
func sessionClause(classic, consumer *scenario.Scenario, group string) string {
	switch was, will := longestSession(classic, group), longestSession(consumer, group); {
	case will < was:
		return " (with a session timeout of " + metrics.Duration(will) + " instead of " + metrics.Duration(was) + ")"
	case will != classic.ConsumerConfig(group).SessionTimeout:
		return " (with the group's session timeout set to " + metrics.Duration(will) + ")"
	}
	return ""
}
