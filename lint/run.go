package lint

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

func noExpectation(v *view) {
	if len(v.Expectations) == 0 {
		v.report("", cure{instead: "add an [[expect]] table, such as healthy_evictions(" + v.groups[0].name + ") == 0"},
			"the scenario has no expectations, so simulate check always passes")
	}
}

func settingUnknown(v *view) {
	for i, f := range v.Fleets {
		for _, key := range f.Assumed {
			if setting, ok := strings.CutPrefix(key, "config."); ok {
				v.report(fleetKey(i, "assumed"), cure{instead: "set its real value in [fleet.config]"}, "%s of %s is assumed", setting, f.Name)
			}
		}
	}
}

func expectationDecidesNothing(v *view) {
	for i := range v.Expectations {
		e := &v.Expectations[i]
		verdict := "always passes"
		switch always, never := decided(e, v.Duration); {
		case never:
			verdict = "always fails"
		case !always:
			continue
		}
		v.report(fmt.Sprintf("expect[%d].that", i), cure{instead: "choose a limit that separates good runs from bad ones"}, "%s %s", e.That, verdict)
	}
}

// decided reports whether an expectation holds, or fails, in every run: because of the least or the greatest value
// that its metric has. Metrics that may have no sample are left alone.
func decided(e *scenario.Expectation, duration time.Duration) (always, never bool) {
	definition, _ := metrics.Find(e.Query.Name)
	least, most := false, false // the value is the least, or at least the greatest, that the metric has
	above := false              // and beyond it
	switch {
	case e.Value.Type == metrics.CountType && e.Query.Name != "generation":
		least = e.Value.Count == 0
	case e.Value.Type == metrics.NumberType && e.Query.Name != "generation": // the mean of counts
		least = e.Value.Number == 0
	case e.Value.Type == metrics.ShareType && (definition.Type != metrics.ShareType || observed(e, duration) > 0): // or a fraction
		least, most, above = e.Value.Share == 0, e.Value.Share >= 1, e.Value.Share > 1
	case e.Value.Type == metrics.DurationType && (e.Query.Name == "time_in" || e.Query.Name == "stopped"):
		observed := observed(e, duration)
		least, most, above = e.Value.Duration == 0, e.Value.Duration >= observed, e.Value.Duration > observed
	}
	switch e.Op {
	case scenario.GreaterOrEqual:
		return least, above
	case scenario.Less:
		return above, least
	case scenario.LessOrEqual:
		return most, false
	case scenario.Greater:
		return false, most
	case scenario.Equal:
		return false, above
	}
	return above, false // not equal
}

// observed is how long an expectation looks.
func observed(e *scenario.Expectation, duration time.Duration) time.Duration {
	from, to := e.Period(duration)
	return to - from
}

func stuckAfterLongerThanRun(v *view) {
	if v.StuckAfter >= v.Duration {
		v.report("stuck-after", cure{"set stuck-after to the longest wait that you accept", setTo("stuck-after", min(30*time.Second, v.Duration/2))},
			"stuck-after is %s but the run lasts %s, so no rebalance can count as stuck", in(v.StuckAfter), in(v.Duration))
	}
}

func runEndsBeforeRefresh(v *view) {
	for i := range v.Events {
		e := &v.Events[i]
		if e.Do != scenario.Partitions && e.Do != scenario.CreateTopic {
			continue
		}
		for _, g := range v.groups {
			f := &v.Fleets[g.fleets[0]]
			need := e.At + f.Plan.Config.MetadataMaxAge
			watched := v.converted(g) && (e.Do == scenario.Partitions || f.Plan.Pattern == "" || f.Plan.BrokerRegex) // by the broker
			if watched || ignoresNewPartitions(&f.Plan) || !slices.Contains(v.read(g), e.Topic) || need <= v.Duration {
				continue
			}
			v.report(eventKey(i, "at"), cure{"extend the run past the metadata refresh", setTo("duration", seconds(need)+time.Minute)},
				"consumers of group %s notice this change at their next metadata refresh, up to %s later. The run ends %s after the change",
				g.name, in(f.Plan.Config.MetadataMaxAge), in(v.Duration-e.At))
		}
	}
}

func runEndsBeforeEviction(v *view) {
	for i := range v.Events {
		e := &v.Events[i]
		if e.Do != scenario.Kill {
			continue
		}
		for _, f := range v.targets(e) {
			session := f.Plan.Config.SessionTimeout
			if e.At+session < v.Duration || v.startsAgain(e.At, f.Fleet) {
				continue
			}
			v.report(eventKey(i, "at"), cure{"extend the run past the session timeout", setTo("duration", seconds(e.At+session)+time.Minute)},
				"a killed member of %s is evicted %s after its last heartbeat. The run ends %s after the kill, before the rebalance",
				f.Name, in(session), in(v.Duration-e.At))
		}
	}
}
