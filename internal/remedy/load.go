package remedy

import (
	"math"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/sim/scenario"
)

// Load returns the share of a fleet's processing capacity that arriving records need. Above 1, lag grows without bound.
func Load(s *scenario.Scenario, f *scenario.Fleet) float64 { return loadAt(s, f, recordCost(s, f)) }

// FinalLoad returns Load after the fleet's last scale event. Load itself assumes the largest size.
func FinalLoad(s *scenario.Scenario, f *scenario.Fleet) float64 {
	var last scenario.Event
	for i := range s.Events {
		switch e := &s.Events[i]; {
		case e.Do != scenario.Scale && e.Do != scenario.Start, !Affects(e, f), e.At >= s.Duration:
		case e.Do == scenario.Start, e.Every != nil, e.PerDay > 0, f.Autoscaler != nil: // no single event sets the final size
			return Load(s, f)
		case e.At >= last.At:
			last = *e
		}
	}
	return max(Load(s, f), SteadyLoad(s, f, last.To*f.Plan.Consumers()))
}

func loadAt(s *scenario.Scenario, f *scenario.Fleet, perRecord time.Duration) (load float64) {
	topics, partitions := loadedTopics(s, f), 0
	for _, t := range topics {
		partitions += t.Partitions
	}
	for _, t := range topics {
		members := 0
		for _, peer := range Fleets(s, f.Plan.Group) {
			if loads(&t, peer) {
				members += MostConsumers(s, peer)
			}
		}
		if f.Plan.Client == "sarama" { // one goroutine per partition
			members = partitions
		}
		load += float64(t.Rate.Records) * float64(perRecord) / float64(t.Rate.Per) / float64(max(1, min(members, partitions)))
	}
	return load
}

// MostConsumers returns how many consumers a fleet can grow to.
func MostConsumers(s *scenario.Scenario, f *scenario.Fleet) int {
	n := f.Count
	if f.Autoscaler != nil {
		n = max(n, f.Autoscaler.Max)
	}
	for i := range s.Events {
		if e := &s.Events[i]; e.Do == scenario.Scale && Affects(e, f) {
			n = max(n, e.To)
		}
	}
	return n * f.Plan.Consumers()
}

func loadedTopics(s *scenario.Scenario, f *scenario.Fleet) []scenario.Topic {
	return slices.DeleteFunc(slices.Clone(s.Topics), func(t scenario.Topic) bool { return !loads(&t, f) })
}

// Traffic returns the records per second of a group's topics, and the backlog that it skips. A group that may have
// committed offsets skips none.
func Traffic(s *scenario.Scenario, group string) (perSecond float64, skipped int64) {
	fleets := Fleets(s, group)
	isNew := s.OffsetsLog == "" && !slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Do == scenario.Commit })
	for _, t := range s.Topics {
		i := slices.IndexFunc(fleets, func(f *scenario.Fleet) bool { return harm.Subscribes(f.Plan.Topics, f.Plan.Pattern, t.Name) })
		if i < 0 {
			continue
		}
		if t.Rate.Records > 0 {
			perSecond += float64(t.Rate.Records) / t.Rate.Per.Seconds()
		}
		if isNew && fleets[i].Plan.Config.AutoOffsetReset == "latest" {
			skipped += t.Backlog
		}
	}
	return perSecond, skipped
}

// StallDelay returns how long a scripted stall waits for a record, on average. It is 0 unless the client stalls only in a
// handler, and the scenario has both a stall and a rate.
func StallDelay(s *scenario.Scenario, f *scenario.Fleet) time.Duration {
	stalls := slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Do == scenario.Stall && Affects(&e, f) })
	perSecond, _ := Traffic(s, f.Plan.Group)
	if !stalls || !Profile(f).Handler || perSecond == 0 {
		return 0
	}
	return time.Duration(min(float64(f.Count)/perSecond, 1e9) * float64(time.Second))
}

// Relief returns the fix for a group that cannot keep up.
func Relief(s *scenario.Scenario, group string) answer.FixID {
	if slices.ContainsFunc(Fleets(s, group), func(f *scenario.Fleet) bool { return HasHotPartition(s, f) && FixedShare(s, f) > 0.5 }) {
		return answer.CutOverhead
	}
	limitedByPartitions := func(f *scenario.Fleet) bool { return f.Plan.Client == "sarama" || HasHotPartition(s, f) }
	if slices.ContainsFunc(Fleets(s, group), limitedByPartitions) {
		return answer.AddPartitions
	}
	if slices.ContainsFunc(Fleets(s, group), func(f *scenario.Fleet) bool { return FollowsLag(f) && Load(s, f) >= 1 }) {
		return answer.RaiseMaximum
	}
	return answer.AddConsumers
}

// OnlyOverloaded returns the name of a fleet that cannot keep up with its share, if another fleet of the group can, or "".
func OnlyOverloaded(s *scenario.Scenario, group string) string {
	fleets := Fleets(s, group)
	slow := slices.DeleteFunc(slices.Clone(fleets), func(f *scenario.Fleet) bool { return Load(s, f) < 1 })
	if len(slow) != 1 || len(fleets) == 1 {
		return ""
	}
	return slow[0].Name
}

// SteadyLoad returns Load for a fixed number of consumers. It is 0 if the group has other fleets, or if an event changes the
// capacity, the topics or the settings.
func SteadyLoad(s *scenario.Scenario, f *scenario.Fleet, consumers int) float64 {
	// More partitions add no capacity while each consumer has some already. sarama consumes them in parallel.
	allBusy := f.Plan.Client != "sarama" && !slices.ContainsFunc(s.Topics, func(t scenario.Topic) bool { return t.Partitions < consumers })
	reconfigures := func(e scenario.Event) bool {
		ownTopic := e.Topic != "" && harm.MayRead(s, f.Plan.Group, e.Topic)
		return ownTopic && (e.Do != scenario.Partitions || !allBusy) || e.Plan != nil && e.Plan.Group == f.Plan.Group ||
			(e.Plan != nil || e.Do == scenario.Subscribe) && Affects(&e, f)
	}
	if len(Fleets(s, f.Plan.Group)) != 1 || consumers == 0 || slices.ContainsFunc(s.Events, reconfigures) {
		return 0
	}
	fixed := *f
	fixed.Count, fixed.Autoscaler, fixed.Plan.Config.Concurrency = consumers, nil, 1
	return loadAt(&scenario.Scenario{Topics: s.Topics, Fleets: []scenario.Fleet{fixed}}, &fixed, recordCost(s, f))
}

// ConsumersNeeded returns how many consumers keep up with a load, given as a multiple of one consumer's capacity. Partitions
// are not divisible, so the consumer with the most of them decides. It returns 0 if one partition is too much.
func ConsumersNeeded(load float64, partitions int) int {
	each := math.Ceil(float64(partitions)/load) - 1
	if each < 1 {
		return 0
	}
	return int(math.Ceil(float64(partitions) / each))
}

// ConsumersFor returns ConsumersNeeded for a group of one fleet and one topic. It returns 0 for other groups.
func ConsumersFor(s *scenario.Scenario, f *scenario.Fleet) int {
	topics := loadedTopics(s, f)
	if load := SteadyLoad(s, f, 1); len(topics) == 1 && load > 0 && !HasHotPartition(s, f) {
		return ConsumersNeeded(load, topics[0].Partitions)
	}
	return 0
}

// HasHotPartition reports whether a single partition of some topic is too much for a consumer.
func HasHotPartition(s *scenario.Scenario, f *scenario.Fleet) bool {
	return BusiestLoad(s, f, math.MaxInt) >= 1
}

// BusiestLoad returns the least load that the busiest of some consumers has, because a partition cannot be shared.
func BusiestLoad(s *scenario.Scenario, f *scenario.Fleet, consumers int) (load float64) {
	cost := float64(recordCost(s, f))
	for i := range s.Topics {
		if t := &s.Topics[i]; loads(t, f) {
			owned := math.Ceil(float64(t.Partitions) / float64(consumers))
			if f.Plan.Client == "sarama" {
				owned = 1
			}
			load = max(load, owned*cost*float64(t.Rate.Records)/float64(t.Rate.Per)/float64(t.Partitions))
		}
	}
	return load
}

// loads reports whether records arrive in a topic that a fleet reads.
func loads(t *scenario.Topic, f *scenario.Fleet) bool {
	return t.Rate.Records > 0 && harm.Subscribes(f.Plan.Topics, f.Plan.Pattern, t.Name)
}
