package trial

import (
	"fmt"
	"slices"

	"simulate/internal/answer"
	"simulate/internal/impact"
	"simulate/sim/metrics"
)

// explain returns what a row of figures does not show about an effect.
func (b *Bench) explain(r *Result, before, after []impact.Impact, reason string) (notes []string) {
	const fewRecords = 10
	fewer := func(m impact.Measure) bool { return m.Mean(after) < m.Mean(before) }
	skips := func(run impact.Impact) bool { return run.Skipped > 0 } // one run can refresh just as the partitions appear
	if was, is := before[0].Failures, after[0].Failures; r.Effect.Gains() && is < was {
		notes = append(notes, fmt.Sprintf("Fatal errors fall from %d to %d.", was, is))
		if b.keepsDowntime(before, after) && (b.Shown == nil || b.keepsDowntime(before[:1], after[:1])) {
			notes[0] += " Downtime stays about the same."
		}
	}
	savesDowntime := impact.Trend(before, after, impact.Downtime(b.Group.Partitions)) < 0
	switch was, is := before[0], after[0]; {
	case r.Effect.Gains() && was.Skipped > 0 && slices.ContainsFunc(after, skips):
		note := "It still skips records."
		if r.ID == answer.RefreshMetadata || r.ID == answer.WatchPartitions {
			note = "It still skips records, unless you also start new partitions at the earliest offset."
		}
		notes = append(notes, note)
	case r.Effect.Gains() && was.Skipped > 0 && is.Unread == 0:
		notes = append(notes, "It skips no record.")
	case r.Effect.Gains() && fewer(impact.Overruns) && impact.Overruns.Mean(after) == 0 && !fewer(impact.HealthyEvictions):
		notes = append(notes, "It ends the poll timeouts.")
	case r.Effect == answer.Helps && impact.Trend(before, after, impact.Stalls) < 0 && was.HealthyEvictions == 0 && is.Downtime > was.Downtime:
		notes = append(notes, "It lets the rebalance finish.")
	case r.Effect == answer.TradeOff && 2*is.Redelivered+fewRecords < was.Redelivered:
		notes = append(notes, "It avoids most redelivered records.")
	case r.Effect.Gains() && r.Shown != nil && slices.Contains(r.Faults, answer.ListenerError) && keepsLag(was, is):
		lag := "most of the lag remains"
		if impact.PeakLag.Value(is) > 1.25*impact.PeakLag.Value(was) {
			lag = "the peak lag rises"
		}
		notes = append(notes, "Records still wait for the failing listener, so "+lag+".")
	case r.Effect == answer.Helps && r.Shown != nil && b.keepsDowntime(before[:1], after[:1]) && savesDowntime:
		notes = append(notes, "It saves more downtime with other seeds and timing.")
	case r.Effect.Gains() && !savesDowntime && impact.Trend(before, after, impact.Probed) < 0 && was.HealthyEvictions == 0:
		note := "It avoids the restarts by the probe."
		if impact.LagTrend(impact.Between(before, after), b.Group.Partitions) < 0 {
			note = "It avoids the restarts by the probe, and most of the lag."
		}
		notes = append(notes, note)
	case r.Effect == answer.Helps && r.Shown != nil && b.savesOnlyAsShown(before, after):
		note := "Whether it also saves downtime depends on the timing."
		if halvesDowntime(before[1:], after[1:]) {
			note = "The size of the gain varies with the timing."
		}
		notes = append(notes, note)
	case r.Effect == answer.Helps && r.Shown != nil && onlyEndsWait(was, is):
		notes = append(notes, "It shortens the wait in the rebalance, but saves no downtime.")
	}
	if r.Effect.Gains() && r.Shown != nil {
		if usual := understated(r.Impact, r.Jittered); 20*usual > before[0].Downtime {
			notes = append(notes, fmt.Sprintf("Other seeds average %.1f partition-minutes with it.", usual.Minutes()))
		}
	}
	if r.Effect.Gains() && r.Shown != nil && keepsHeartbeats(r.ID) && evictsByChance(before[0], after[0]) {
		notes = append(notes, "Its extra eviction is chance: a pause or network drop can expire a session with or without it.")
	}
	onlyOtherSeeds := r.Shown != nil && r.HealthyEvictions >= before[0].HealthyEvictions
	switch {
	case reason != "":
		return append(notes, reason)
	case r.Fatal != "" && r.Effect == answer.Harmful:
		return []string{"Consumers fail with " + r.Fatal + "."}
	case r.Effect == answer.Unreliable && impact.Trend(before, after, impact.Downtime(0)) < 0:
		return []string{"It saves downtime on average, but not with every seed and timing."}
	case r.Effect == answer.Unreliable:
		return []string{"The effect does not repeat with other seeds and timing."}
	case r.Effect.Gains() && r.ID == answer.LowerPoll && !fewer(impact.HealthyEvictions):
		return append(notes, "It evicts the stalled consumer, and any other that is as slow.")
	case r.Effect == answer.TradeOff && r.ID == answer.LowerSession && fewer(impact.Overruns):
		return []string{"It also evicts the stalled consumer, which frees its partitions."}
	case r.Effect == answer.TradeOff && savesDowntime && impact.LagTrend(impact.Between(before, after), b.Group.Partitions) > 0:
		return append(notes, "Less downtime, but over twice the peak lag.")
	case r.Effect == answer.TradeOff && r.ID == answer.RaiseGrace && !fewer(impact.HealthyEvictions):
		return append(notes, "A pod that closes slowly can still be evicted before it leaves.")
	case r.Effect == answer.TradeOff && fewer(impact.HealthyEvictions) && onlyOtherSeeds:
		return append(notes, "With other seeds and timing it avoids evictions, but partitions wait longer for their member.")
	case r.Effect == answer.TradeOff && fewer(impact.HealthyEvictions) && r.Shown != nil && r.Downtime <= before[0].Downtime:
		return append(notes, "Fewer evictions, but with other seeds and timing it adds downtime.")
	case r.Effect == answer.TradeOff && fewer(impact.HealthyEvictions):
		return append(notes, "Fewer evictions, but partitions wait longer for their member.")
	case r.Effect == answer.TradeOff && fewer(impact.Rebalances) && r.Shown != nil && after[0].Rebalances >= before[0].Rebalances:
		return append(notes, "With other seeds and timing it avoids rebalances, but it adds downtime.")
	case r.Effect == answer.TradeOff && fewer(impact.Rebalances):
		return append(notes, "Fewer rebalances, but partitions wait longer for their member.")
	case r.Effect == answer.Harmful && impact.Trend(before, after, impact.Stalls) > 0:
		return []string{"The group does not recover by the end of the run."}
	case r.Effect == answer.Harmful && impact.Trend(before, after, impact.Overruns) > 0:
		return []string{"Members then exceed max.poll.interval.ms, and process those batches again."}
	case r.Effect == answer.Harmful && impact.Trend(before, after, impact.Probed) > 0:
		return []string{"A probe then restarts pods."}
	case r.Effect == answer.Harmful && impact.Trend(before, after, impact.Fenced) > 0:
		return []string{"The coordinator then refuses requests for their group.instance.id."}
	case r.Effect == answer.Harmful && r.Shown != nil && r.Downtime < before[0].Downtime && r.HealthyEvictions > before[0].HealthyEvictions:
		return []string{"Less downtime, but it evicts more healthy consumers."}
	case r.Effect == answer.Harmful && r.Shown != nil && r.Downtime <= before[0].Downtime && r.HealthyEvictions <= before[0].HealthyEvictions:
		return []string{"It adds lag, or with other seeds and timing it adds downtime or evictions."}
	}
	return notes
}

// evictsByChance reports whether a run has more healthy evictions than its pair only in pauses and network drops.
func evictsByChance(was, is impact.Impact) bool {
	others := impact.WithoutInterruptions([]impact.Impact{was, is})
	return is.HealthyEvictions > was.HealthyEvictions && others[1].HealthyEvictions <= others[0].HealthyEvictions
}

// onlyEndsWait reports whether a run is stuck less often than its pair, but has no less downtime and no fewer evictions.
func onlyEndsWait(was, is impact.Impact) bool {
	return is.Stuck < was.Stuck && is.Downtime >= was.Downtime && is.HealthyEvictions >= was.HealthyEvictions && was.Failures == 0
}

func halvesDowntime(before, after []impact.Impact) bool {
	return 2*impact.Downtime(0).Mean(after) < impact.Downtime(0).Mean(before)
}

// keepsLag reports whether a change leaves over half of the peak lag.
func keepsLag(was, is impact.Impact) bool {
	return 2*impact.PeakLag.Value(is) > impact.PeakLag.Value(was)
}

// keepsDowntime reports whether a change leaves the mean downtime of some runs within noise.
func (b *Bench) keepsDowntime(before, after []impact.Impact) bool {
	m := impact.Downtime(b.Group.Partitions)
	return impact.Material(m.Mean(before), m.Mean(after), m.Noise) == 0
}

// savesOnlyAsShown reports whether a change saves downtime in the first pair of runs, which a report shows, but not
// reliably in the rest.
func (b *Bench) savesOnlyAsShown(before, after []impact.Impact) bool {
	m := impact.Downtime(b.Group.Partitions)
	return impact.Trend(before[:1], after[:1], m) < 0 && impact.Trend(before[1:], after[1:], m) >= 0
}

// redeliveryCost states the records that only the changed scenario delivers twice, if they are many.
func (b *Bench) redeliveryCost(before, after []impact.Impact) []string {
	if b.Shown == nil { // a reproduced load is a guess
		return nil
	}
	if n := impact.AddedRedeliveries(before[:1], after[:1]); n > 0 {
		return []string{fmt.Sprintf("It redelivers %d more records, so processing must be idempotent.", n)}
	}
	if n := impact.AddedRedeliveries(before, after); n > 0 {
		return []string{fmt.Sprintf("With other seeds and timing, it redelivers %d more records on average.", n)}
	}
	return nil
}

// skippedEvent returns a warning that only the changed run has, such as a scripted fault that found nothing to act on.
// The gain then rests on that fault's absence.
func (b *Bench) skippedEvent(r *Result) []string {
	if r.Shown == nil || len(r.Shown.Warnings) <= len(b.Shown.Warnings) {
		return nil
	}
	for _, w := range r.Shown.Warnings {
		if !slices.ContainsFunc(b.Shown.Warnings, func(old metrics.Warning) bool { return old.Text == w.Text }) {
			return []string{"In that run, " + w.Text + "."}
		}
	}
	return nil
}
