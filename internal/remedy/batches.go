package remedy

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/liveness"
	"simulate/sim/assignors"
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

// BatchSize returns the max.poll.records that every command advises for a fleet whose batches are too long.
func BatchSize(s *scenario.Scenario, f *scenario.Fleet) int { return batchSizeFor(s, f, s.StuckAfter) }

// HasLongBatches reports whether a rebalance can get stuck on a full batch that fewer records would shorten.
func HasLongBatches(s *scenario.Scenario, f *scenario.Fleet) bool {
	return RecordsPerPoll(s, f) > 1 && answer.WithMargin(FullBatch(s, f)) > max(s.StuckAfter, batchWithMargin(s, f, 1))
}

// batchSizeFor returns the largest round batch that fits the fleet's limits with the margin. Each poll has a fixed cost, so two
// limits give way to throughput: first the wait of a rebalance, then those that only some batches meet.
func batchSizeFor(s *scenario.Scenario, f *scenario.Fleet, wait time.Duration) int {
	x, shortest := Expose(s, f, Usual), batchWithMargin(s, f, 1)
	_, timeout, _ := x.Tolerated(f)
	occasional := cmp.Or(liveness.InBatch(f).Limit(), timeout)
	if PollsInJoin(f) {
		occasional = min(occasional, x.Session.Tolerates, f.Plan.Config.RequestTimeout)
	} else if CanExpireInBatch(s, f) {
		wait = min(wait, x.Session.Tolerates)
	}
	size := 1
	for _, n := range slices.Backward(answer.RoundRecords) {
		batch, smaller := batchWithMargin(s, f, n), WithRecords(f, size)
		fits := func(limit time.Duration) bool { return batch <= max(shortest, limit) }
		costly := losesReserve(s, f, smaller) || recordCost(s, smaller) > answer.WithMargin(recordCost(s, f))
		preferred := fits(occasional) && (fits(wait) || costly) || TooSmall(s, f, size)
		if n < cmp.Or(mostRecords(s, f), math.MaxInt) && fits(timeout) && preferred {
			size = n
		}
	}
	return size
}

// SizeForSession returns BatchSize if such a batch fits the session timeout and is not too small. Otherwise it returns 0.
func SizeForSession(s *scenario.Scenario, f *scenario.Fleet) int {
	if n := BatchSize(s, f); !CanExpireInBatch(s, WithRecords(f, n)) && !TooSmall(s, f, n) {
		return n
	}
	return 0
}

// TooSmall reports whether batches of a size would leave a fleet unable to work off a backlog. Without a rate, that is if
// they halve its throughput.
func TooSmall(s *scenario.Scenario, f *scenario.Fleet, records int) bool {
	smaller := WithRecords(f, records)
	before, after := Load(s, f), Load(s, smaller)
	if before == 0 {
		return s.HasRecords() && recordCost(s, smaller) > 2*recordCost(s, f)
	}
	overloads, usesUpHeadroom := before < 1 && after >= 1, leastHeadroom*after >= 1 && after > leastHeadroom*before
	return overloads || usesUpHeadroom
}

// OutlastsSync reports whether the other members of a fleet give up on their assignment during one full batch of the leader.
func OutlastsSync(s *scenario.Scenario, f *scenario.Fleet) bool {
	return PollsInJoin(f) && FullBatch(s, f) >= f.Plan.Config.RequestTimeout && FullBatch(s, WithRecords(f, 1)) < f.Plan.Config.RequestTimeout
}

// PollsInJoin reports whether a fleet's consumers get records while they join. They send no heartbeats until their next poll.
func PollsInJoin(f *scenario.Fleet) bool {
	return Profile(f).OnJava() && !f.Plan.Config.ConsumerProtocol && assignors.Cooperative(f.Plan.Config.Assignors)
}

// WithRecords returns a copy of a fleet with another max.poll.records.
func WithRecords(f *scenario.Fleet, records int) *scenario.Fleet {
	changed := *f
	changed.Plan.Config.MaxPollRecords = records
	return &changed
}

func batchWithMargin(s *scenario.Scenario, f *scenario.Fleet, records int) time.Duration {
	return answer.WithMargin(FullBatch(s, WithRecords(f, records)))
}

// fewerRecords proposes BatchSize, or less if batches of that size have done harm.
func (z *sizer) fewerRecords() Proposal {
	s := z.Subject.Scenario
	current, most := batchWithMargin(s, z.fleet, mostRecords(s, z.fleet)), z.batchLimit()
	if mostRecords(s, z.fleet) == 0 && z.Fault == answer.SlowBatch { // without a limit, the backlog sizes a batch
		current = max(current, answer.WithMargin(z.Subject.Fault.Longest()))
	}
	if current <= most && z.Fault == answer.SlowBatch { // a member can need two or three polls to rejoin
		most = current / 3
	}
	n := batchSizeFor(s, z.fleet, min(most, s.StuckAfter))
	p := setting(RecordsKey, strconv.Itoa(n))
	lower := p.changes
	p.changes = func(target *scenario.Scenario, fleets []*scenario.Fleet) []scenario.Change {
		return only(func(f *scenario.Fleet) bool {
			most := mostRecords(target, f) // 0 means no limit
			return f.Name == z.fleet.Name && (most == 0 || most > n) || most > n && NeedsFewerRecords(s, f, z.fleet)
		}, lower)(target, fleets)
	}
	if LimitsBytes(z.fleet) {
		p.Title, p.Cost = "batches of "+metrics.Plural(n, "record"), "kafkajs limits bytes, so set maxBytesPerPartition from your record size."
	}
	sizeMatters := z.fleet.Plan.PerRecord.Quantile(Extreme) > 0
	return when(sizeMatters && batchWithMargin(s, z.fleet, n) < current && current > most, p)
}

// losesReserve reports whether a fleet keeps up with one process down, but no longer does with smaller batches.
func losesReserve(s *scenario.Scenario, was, will *scenario.Fleet) bool {
	left := max(MostConsumers(s, was)-was.Plan.Consumers(), was.Plan.Consumers())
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
