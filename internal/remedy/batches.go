package remedy

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/liveness"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// longestBatch returns how long a batch may take without exceeding a timeout.
func (z *sizer) longestBatch() time.Duration {
	_, tolerated, _ := z.Tolerated(z.fleet)
	if z.SessionExpired {
		return min(tolerated, z.Session.Tolerates)
	}
	return tolerated
}

// batchLimit returns how long a batch may take without also blocking a rebalance.
func (z *sizer) batchLimit() time.Duration {
	if !z.Blocking && z.Subject.Fault.Worst().Verb == string(scenario.Stall) {
		return z.longestBatch()
	}
	limit := min(z.longestBatch(), z.Subject.Scenario.StuckAfter)
	if probe := liveness.InBatch(z.fleet).Limit(); z.ProbedInBatch && probe > 0 {
		limit = min(limit, probe)
	}
	return limit
}

// fewerRecords proposes the largest round batch that fits the limit with the margin.
func (z *sizer) fewerRecords() Proposal {
	with := func(records int) *scenario.Fleet {
		changed := *z.fleet
		changed.Plan.Config.MaxPollRecords = records
		return &changed
	}
	batch := func(records int) time.Duration {
		return answer.WithMargin(FullBatch(z.Subject.Scenario, with(records)))
	}
	now, most := mostRecords(z.Subject.Scenario, z.fleet), z.batchLimit()
	if batch(now) <= most && z.Fault == answer.SlowBatch { // a member can need two or three polls to rejoin
		most = batch(now) / 3
	}
	fitting := func(limit time.Duration) int {
		return answer.RoundRecords[slices.IndexFunc(answer.RoundRecords, func(n int) bool { return batch(n) <= max(batch(1), limit) })]
	}
	n, enough := fitting(most), fitting(z.longestBatch())
	for _, more := range slices.Backward(answer.RoundRecords) { // spare capacity is worth more than a shorter wait
		if n < more && more <= min(enough, now-1) && !z.ProbedInBatch && losesReserve(z.Subject.Scenario, z.fleet, with(n)) {
			n = more
		}
	}
	p := setting(RecordsKey, strconv.Itoa(n))
	p.changes = only(func(f *scenario.Fleet) bool {
		return f.Name == z.fleet.Name || mostRecords(z.Subject.Scenario, f) > n && NeedsFewerRecords(z.Subject.Scenario, f, z.fleet)
	}, p.changes)
	if n < enough && enough < now && z.PollExpired { // lint and tune advise that value
		p.Cost = fmt.Sprintf("A batch of %d fits the timeout too, but a rebalance waits for each batch.", enough)
	}
	if LimitsBytes(z.fleet) {
		p.Title, p.Cost = "batches of "+metrics.Plural(n, "record"), "kafkajs limits bytes, so set maxBytesPerPartition from your record size."
	}
	return when(batch(n) < batch(now) && batch(now) > most, p)
}

// losesReserve reports whether a fleet keeps up with one process down, but no longer does with smaller batches.
func losesReserve(s *scenario.Scenario, was, will *scenario.Fleet) bool {
	left := max(mostConsumers(s, was)-was.Plan.Consumers(), was.Plan.Consumers())
	before, after := SteadyLoad(s, was, left), SteadyLoad(s, will, left)
	return before < 1 && after >= 1 && after > leastHeadroom*before
}

// ThroughputCost says that smaller batches use up a group's spare capacity, or returns "".
func ThroughputCost(before, after *scenario.Scenario, group string) string {
	was, will := Fleets(before, group), Fleets(after, group)
	if len(was) != 1 || len(will) != 1 || !losesReserve(before, was[0], will[0]) {
		return ""
	}
	return fmt.Sprintf("Smaller batches raise the load to %.0f%% of capacity, so lag grows while one process is down.",
		100*Load(after, will[0]))
}

// NeedsFewerRecords reports whether a fleet should get the smaller batches of a slow peer. They cost throughput, so its own
// batches have to be nearly as long, or come close to its timeout.
func NeedsFewerRecords(s *scenario.Scenario, f, slow *scenario.Fleet) bool {
	x := Expose(s, f, Usual)
	_, tolerated, _ := x.Tolerated(f)
	return answer.WithMargin(FullBatch(s, f)) >= min(tolerated, FullBatch(s, slow))
}

// LimitsBytes reports whether a fleet's library has no limit on the records of a batch. Scenarios give it one all the same.
func LimitsBytes(f *scenario.Fleet) bool { return Profile(f).Name == "kafkajs" }

func (z *sizer) shorterBatches() Proposal {
	const beatKey = "handlerHeartbeat"
	c, record := &z.fleet.Plan.Config, z.fleet.Plan.PerRecord.Quantile(Extreme)
	beatsInTime := c.EachBatch && record > 0 && answer.WithMargin(record) < z.Session.Tolerates
	if z.Fault == answer.SlowBatch && z.SessionExpired && beatsInTime && silentInHandler(z.fleet) {
		p := setting(beatKey, Span(max(c.HeartbeatInterval, record.Round(time.Second))))
		p.Title, p.Cost = "heartbeat() in the handler", "Call it after each record."
		return p
	}
	most := roundDown(min(z.batchLimit(), max(z.Batch, z.Subject.Fault.Longest())))
	p := Proposal{Title: "limit a batch to " + Span(most), size: -most, changes: eachFleet(func(f *scenario.Fleet) []scenario.Change {
		return limit("fleet."+f.Name+".processing", f.Plan.Processing, most)
	})}
	if z.Subject.Fault.Worst().Verb == string(scenario.Stall) { // in a scenario built from logs, a stall stands for a slow batch
		p.changes = limitEvents(most, scenario.Stall)
	}
	return p
}
