package verdict

import (
	"cmp"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/internal/runner"
)

// weigh withdraws the fixes that the simulated options reject, and picks the option to try for the verdict's fault.
func (g *group) weigh(a *answer.Group, advice *runner.GroupAdvice) {
	for i := range a.Findings {
		f := &a.Findings[i]
		f.Fixes = slices.DeleteFunc(f.Fixes, func(fix answer.Fix) bool {
			return slices.ContainsFunc(advice.Options, func(o runner.Option) bool {
				// A change to the application removes the fault itself, even if its gain varies with the timing.
				actsOnFault := !o.Setting || o.ID == answer.LowerTasksDelay // that delay is the outage
				removesFault := o.Removal || actsOnFault && o.Effect == answer.Unreliable && 2*o.Downtime < advice.Current.Downtime
				// Whether a probe kills a booting pod is chance, so one run can show little gain.
				letsPodsBoot := (o.ID == answer.DelayProbe || o.ID == answer.LongerStartupProbe) && o.Effect != answer.Harmful
				return o.ID == fix.ID && !removesFault && !letsPodsBoot && !o.Effect.Gains()
			})
		})
	}
	lead := &a.Findings[0]
	if lead.Blame == nil {
		return
	}
	a.Try = best(advice, lead, func(o runner.Option) bool {
		// Separate groups spare the other application without changing it.
		needless := lead.Advises(answer.SeparateGroups) && (o.ID == answer.Cooperative || o.ID == answer.Static)
		// A new assignor has the hardest rollout, so it waits until a better option has been tried, even one for another fault.
		outdone := o.ID == answer.Cooperative && slices.ContainsFunc(advice.Options, func(rival runner.Option) bool { return beats(&rival, &o) })
		return o.Effect == answer.Helps && !needless && !outdone
	})
	if a.Next = a.Try; a.Try < 0 {
		prolonged := prolongedByLongerSession(advice, a.Findings[1:])
		a.Next = nextWithoutCure(advice, lead, prolonged != nil)
		for i := range lead.Fixes {
			if fix := &lead.Fixes[i]; fix.ID == answer.RaiseSession && prolonged != nil {
				fix.Change += ", but fix the " + prolonged.Name() + " first"
			}
		}
	} else {
		// Beside an option that costs nothing, a trade-off is no advice. The table still has it.
		lead.Fixes = slices.DeleteFunc(lead.Fixes, func(fix answer.Fix) bool {
			return slices.ContainsFunc(advice.Options, func(o runner.Option) bool { return o.ID == fix.ID && o.Effect == answer.TradeOff })
		})
		id := advice.Options[a.Try].ID
		if !lead.Advises(id) {
			lead.Fixes = append(lead.Fixes, g.fixes(nil, id)...)
		}
		if id != answer.Cooperative && len(lead.Fixes) > 1 && lead.Fixes[0].ID == answer.Cooperative {
			lead.Fixes = slices.Concat(lead.Fixes[1:], lead.Fixes[:1]) // the option to try has outdone it
		}
	}
	g.noteTrigger(a, advice)
}

// nextWithoutCure returns the option to examine if none helps with the verdict's fault at no cost, or -1.
func nextWithoutCure(advice *runner.GroupAdvice, lead *answer.Finding, prolongsExits bool) int {
	now := &advice.Current
	tradeOff := best(advice, lead, func(o runner.Option) bool {
		spares := o.HealthyEvictions < now.HealthyEvictions || o.Failures < now.Failures
		prolongsHang := lead.Blame.Fault == answer.Stall && o.ID == answer.RaisePoll
		return o.Effect == answer.TradeOff && spares && !prolongsHang
	})
	if tradeOff < 0 || advice.Options[tradeOff].Downtime <= now.Downtime {
		return tradeOff
	}
	// A trade-off that adds downtime is a worse next step than the cure of another fault.
	cure := slices.IndexFunc(advice.Options, func(o runner.Option) bool {
		return o.Effect == answer.Helps && !o.Removal && savesAThird(&o, now.Downtime)
	})
	delaysFailover := advice.Options[tradeOff].ID == answer.RaiseSession && (!lead.Advises(answer.RaiseSession) || prolongsExits)
	// The evictions that it avoids belong to another fault, and the verdict's own gets worse.
	worsensCause := lead.Blame.Stale && lead.Blame.HealthyEvictions == 0 && advice.Options[tradeOff].Failures >= now.Failures
	if cure >= 0 || delaysFailover || worsensCause {
		return cure
	}
	return tradeOff
}

// prolongedByLongerSession returns a fault that keeps leaving stale members, if a longer session timeout more than doubles the
// downtime. Otherwise it returns nil. Single crashes do not count, because every group has some.
func prolongedByLongerSession(advice *runner.GroupAdvice, others []answer.Finding) *answer.Blame {
	doubles := func(o runner.Option) bool {
		return o.ID == answer.RaiseSession && o.Downtime > 2*advice.Current.Downtime
	}
	i := slices.IndexFunc(others, func(f answer.Finding) bool {
		b := f.Blame
		return b != nil && b.Stale && !b.Guessed && (b.Fault.Planned() || b.Rolling || f.Problem() == string(answer.CrashLoop))
	})
	if i < 0 || !slices.ContainsFunc(advice.Options, doubles) {
		return nil
	}
	return others[i].Blame
}

// savesAThird reports whether an option gains enough to be shown, even if it acts on another fault than the verdict's.
func savesAThird(o *runner.Option, downtime time.Duration) bool { return 3*o.Downtime < 2*downtime }

// noteTrigger puts a fix for the autoscaler first if it gains far more than the verdict's own, or as much while that one adds
// rebalances. Without the scaling that triggers the rebalances, a fault that prolongs them does little harm.
func (g *group) noteTrigger(a *answer.Group, advice *runner.GroupAdvice) {
	lead := &a.Findings[0]
	left, evictions, flapsMore := lead.Blame.Downtime, advice.Current.HealthyEvictions, false
	if a.Try >= 0 && advice.Options[a.Try].ID != answer.RaiseMinimum {
		try := &advice.Options[a.Try]
		left, evictions, flapsMore = min(left, try.Downtime), try.HealthyEvictions, 2*try.Rebalances > 3*advice.Current.Rebalances
	}
	i := slices.IndexFunc(advice.Options, func(o runner.Option) bool {
		endsScaling := o.ID == answer.RaiseMinimum || o.ID == answer.Stabilize || o.ID == answer.DelayScaleUp
		outdoes := 2*o.Downtime < left || flapsMore && o.Downtime <= left
		return endsScaling && o.Effect == answer.Helps && outdoes && o.HealthyEvictions <= evictions
	})
	// A batch that evicts its member does so after any backlog, so its own fix stays first.
	if i < 0 || lead.Blame.Fault == answer.Scaling || a.Try >= 0 && lead.Blame.HealthyEvictions > 0 {
		return
	}
	id := advice.Options[i].ID
	if lead.Title == downtimeTitle { // the fixes for both faults need the room of the details
		lead.Cause = lead.Cause[:min(1, len(lead.Cause))]
	}
	lead.Cause = slices.Insert(lead.Cause, 0, "The autoscaler triggers rebalances, and another fault prolongs them.")
	lead.Fixes = append(g.fixes(nil, id), slices.DeleteFunc(lead.Fixes, func(fix answer.Fix) bool { return fix.ID == id })...)
	a.Try, a.Next = i, i
}

// beats reports whether a helpful change has no more downtime than another, and less than half of its healthy evictions.
func beats(o, other *runner.Option) bool {
	return o.Effect == answer.Helps && !o.Removal && o.Downtime <= other.Downtime && 2*o.HealthyEvictions < other.HealthyEvictions
}

// relate compares each option with the verdict's fault, which may be nil, and with the option to try.
func relate(advice *runner.GroupAdvice, blame *answer.Blame, try int) (all []answer.Option) {
	advised := advice.Current.Downtime
	if try >= 0 {
		advised = advice.Options[try].Downtime
	}
	for i, o := range advice.Options {
		forOther := i != try && len(o.Faults) > 0 && (blame == nil || !blame.IsAmong(o.Faults))
		halvesHarm := blame != nil && 2*o.Downtime < blame.Downtime
		other := forOther && !halvesHarm
		competes := try >= 0 || forOther && o.Effect == answer.Helps
		looksHarmless := o.Downtime <= advice.Current.Downtime && o.HealthyEvictions <= advice.Current.HealthyEvictions
		redeliversGain := len(o.Notes) > 0 && o.Redelivered > 2*advice.Current.Redelivered && 4*o.Downtime < 3*advice.Current.Downtime
		hidden := o.Effect == answer.Harmful && looksHarmless || o.Effect == answer.NoGain && redeliversGain
		all = append(all, answer.Option{OtherFault: other, HiddenHarm: hidden, Tempting: competes && 2*o.Downtime < advised})
		beatsTry := try >= 0 && beats(&o, &advice.Options[try])
		onlyHelp := try < 0 && savesAThird(&o, advised) && !slices.ContainsFunc(all, func(o answer.Option) bool { return o.Rival })
		endsLoss := advice.Current.Skipped > 0 && o.Skipped+o.Unread == 0 && (try < 0 || advice.Options[try].Skipped > 0)
		cheapTradeOff := o.Effect == answer.TradeOff && 4*o.Downtime < 5*advice.Current.Downtime
		endsEvictions := try < 0 && cheapTradeOff && 2*o.HealthyEvictions < advice.Current.HealthyEvictions
		if forOther && !o.Removal && (o.Effect == answer.Helps && (beatsTry || onlyHelp || endsLoss) || endsEvictions) {
			all[i].Rival, all[i].OtherFault = true, true
		}
		if o.Effect.Gains() {
			all[i].Needs = remedy.Preconditions(o.Changes)
		}
	}
	return all
}

// best returns the index of the option to try for a finding, or -1. Among the helpful options for its fault that skip no
// records and leave the fewest evictions, or only those of other faults, it takes the first in the catalogue's order that has
// at least half of the greatest gain, and that the best one does not outdo.
func best(a *runner.GroupAdvice, f *answer.Finding, helps func(runner.Option) bool) int {
	var helpful []int // by ascending downtime
	for i, o := range a.Options {
		if helps(o) && !o.Removal && f.Blame.IsAmong(o.Faults) {
			helpful = append(helpful, i)
		}
	}
	if len(helpful) == 0 {
		return -1
	}
	gain := func(i int) time.Duration {
		if impact.Material(a.Current.Downtime.Seconds(), a.Options[i].Downtime.Seconds(), 0) >= 0 {
			return 0
		}
		return a.Current.Downtime - a.Options[i].Downtime
	}
	// A fault that evicts no healthy consumer gains nothing from an option that only prevents the evictions of another.
	shortens := func(i int) bool { return 2*gain(i) > f.Blame.Downtime && a.Options[i].Skipped == 0 }
	if f.Blame.HealthyEvictions == 0 && slices.ContainsFunc(helpful, shortens) {
		helpful = slices.DeleteFunc(helpful, func(i int) bool { return gain(i) == 0 })
	}
	top := slices.MinFunc(helpful, func(i, j int) int {
		x, y, evictions := &a.Options[i], &a.Options[j], 0
		if !f.Blame.OnlyDowntimeCounts() {
			evictions = x.HealthyEvictions - y.HealthyEvictions
		}
		return cmp.Or(cmp.Compare(min(1, x.Skipped), min(1, y.Skipped)), evictions,
			impact.Material(y.Downtime.Seconds(), x.Downtime.Seconds(), 1),
			len(x.Changes)-len(y.Changes))
	})
	tolerated := max(a.Options[top].HealthyEvictions, a.Current.HealthyEvictions-f.Blame.HealthyEvictions)
	leavesMuch := func(o *runner.Option) bool {
		return answer.Outdoes(a.Options[top].Downtime, o.Downtime, a.Current.Downtime)
	}
	var ranked []int
	for _, fix := range f.Fixes {
		for _, i := range helpful {
			o := &a.Options[i]
			avoidableLoss := o.Skipped > 0 && a.Options[top].Skipped == 0
			applies := o.ID == fix.ID || fix.ID == answer.StableInstance && o.ID == answer.PersistState // both take a StatefulSet
			if applies && o.HealthyEvictions <= tolerated && !avoidableLoss && 2*gain(i) >= gain(top) && !leavesMuch(o) {
				ranked = append(ranked, i)
			}
		}
	}
	ranked = append(ranked, top, top)
	// A new assignor only softens a fault, and has the hardest rollout.
	first, second := ranked[0], ranked[1]
	outdone := 2*a.Options[first].Downtime > 3*a.Options[second].Downtime && 5*gain(first) < 4*gain(second)
	if a.Options[first].ID == answer.Cooperative && outdone {
		return second
	}
	return first
}
