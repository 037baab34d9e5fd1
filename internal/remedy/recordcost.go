package remedy

import (
	"fmt"
	"math"
	"slices"
	"time"

	"simulate/internal/harm"
	"simulate/internal/kafka"
	"simulate/sim/scenario"
)

// recordCost returns the mean time per record of a busy consumer, with its share of the fixed costs of a full batch.
func recordCost(s *scenario.Scenario, f *scenario.Fleet) time.Duration {
	c, cost := &f.Plan.Config, ownCost(f)
	if kafka.CommitsEachRecord(c.Spring.AckMode, c.AutoCommit) {
		cost += commitTime(s)
	}
	if records := time.Duration(c.MaxPollRecords); records > 0 && TakesBatches(f) {
		cost += Mean(f.Plan.Processing) / records
		cost += max(0, min(c.Spring.IdleBetweenPolls/records, (c.MaxPollInterval-kafka.SpringIdleMargin)/records-cost))
	}
	return cost
}

// ownCost returns the part of recordCost that larger batches do not reduce.
func ownCost(f *scenario.Fleet) time.Duration {
	if !TakesBatches(f) && f.Plan.Client != "sarama" { // the sarama model charges processing per chunk
		return Mean(f.Plan.PerRecord) + Mean(f.Plan.Processing)
	}
	return Mean(f.Plan.PerRecord)
}

// TakesBatches reports whether the application gets up to max.poll.records at a time.
func TakesBatches(f *scenario.Fleet) bool {
	p := Profile(f)
	return p.Has(RecordsKey) && (!p.Handler || f.Plan.Config.EachBatch)
}

// RecordsPerPoll returns the size of a full batch. Without a limit, that is a member's share of the backlog that the group reads.
func RecordsPerPoll(s *scenario.Scenario, f *scenario.Fleet) int {
	if limit := f.Plan.Config.MaxPollRecords; limit > 0 || !TakesBatches(f) {
		return limit
	}
	return backlogShare(s, f)
}

// UnlimitedBatch returns the size of a first batch that only a fetch would limit, which runs do not model. Otherwise it returns 0.
func UnlimitedBatch(s *scenario.Scenario, f *scenario.Fleet) int {
	if f.Plan.Client == "franz-go" || TakesBatches(f) && f.Plan.Config.MaxPollRecords == 0 {
		return backlogShare(s, f)
	}
	return 0
}

// backlogShare returns a member's share of the backlog that its group reads.
func backlogShare(s *scenario.Scenario, f *scenario.Fleet) int {
	_, skipped := Traffic(s, f.Plan.Group)
	backlog, partitions, members := -skipped, 0, 0
	for _, t := range s.Topics {
		if harm.Subscribes(f.Plan.Topics, f.Plan.Pattern, t.Name) {
			backlog, partitions = backlog+t.Backlog, partitions+t.Partitions
		}
	}
	for _, peer := range Fleets(s, f.Plan.Group) {
		members += peer.Count
	}
	return int(min(max(0, backlog)/int64(max(1, min(members, partitions))), math.MaxInt32))
}

// FixedShare returns the share of a busy consumer's time that goes to the fixed costs of polls and commits.
func FixedShare(s *scenario.Scenario, f *scenario.Fleet) float64 {
	all := recordCost(s, f)
	return float64(all-ownCost(f)) / float64(max(1, all))
}

func commitTime(s *scenario.Scenario) time.Duration { return 2*Mean(s.Latency) + Mean(s.Append) }

// HiddenOverload says why a fleet that keeps up in a run may not in production, or returns "".
func HiddenOverload(s *scenario.Scenario, f *scenario.Fleet) string {
	load, paused := Load(s, f), 0.0
	for _, p := range f.Pauses {
		paused += float64(Mean(p.For)) / float64(max(1, Mean(p.Every)))
	}
	withCommits := loadAt(s, f, recordCost(s, f)+commitTime(s))
	switch {
	case slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Plan != nil }):
	case math.Round(100*SteadyLoad(s, f, MostConsumers(s, f))) == 100:
		return "The load is 100% of capacity, so the consumers never work off the lag of a restart."
	case load >= 1 || paused >= 1:
	case f.Plan.Client == "kafka-go" && f.Plan.Config.CommitInterval == 0 && withCommits > 1:
		return fmt.Sprintf("Runs combine kafka-go's commits. If each message waits %v for its own, the load is %.0f%% of capacity. "+
			"Set CommitInterval.", commitTime(s).Round(100*time.Microsecond), 100*withCommits)
	case load+paused > 1 && f.Plan.Client != "spring":
		return fmt.Sprintf("Runs let a batch go on during a pause. Unless per-record includes the pauses, the load is %.0f%% of capacity.",
			100*load/(1-paused))
	}
	return ""
}
