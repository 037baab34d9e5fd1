package lint

import (
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/sim/consumers"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// longestBatch keeps products of sizes from overflowing.
const longestBatch = 365 * 24 * time.Hour

// oneRecord returns the time that the application needs for a batch of one record, and the keys that give it.
func (v *view) oneRecord(s setup) (keys string, d random.Distribution) {
	batch, each := rare(s.plan.Processing), rare(s.plan.PerRecord)
	switch {
	case each == 0 || !v.HasRecords():
		return "processing", s.plan.Processing
	case batch == 0:
		return "per-record", s.plan.PerRecord
	}
	return "processing plus per-record", random.Constant(batch + each)
}

// batchSize returns how many records the application can process before the client regains control.
func (v *view) batchSize(s setup) int {
	p := profileOf(s.plan)
	if !p.Has(maxPollRecords) || p.Framework == consumers.Streams || p.Handler && !s.plan.Config.EachBatch {
		return 1
	}
	return max(1, remedy.RecordsPerPoll(v.Scenario, s.running()))
}

const aFullBatch = "a full batch"

// fullBatch is oneRecord for a batch of the maximum size.
func (v *view) fullBatch(s setup) (what string, d random.Distribution) {
	what, d = v.oneRecord(s)
	records := time.Duration(min(float64(v.batchSize(s))*float64(remedy.Mean(s.plan.PerRecord)), float64(longestBatch)))
	if full := rare(s.plan.Processing) + records; v.HasRecords() && full > rare(d) {
		return aFullBatch, random.Constant(full)
	}
	return what, d
}

// running returns the fleet with these settings.
func (s *setup) running() *scenario.Fleet {
	f := *s.fleet
	f.Plan = *s.plan
	return &f
}

const fixedTimeAdvice = "shorten the fixed time of each poll, or raise that timeout: batches that fit it cost too much throughput"

// fewerRecords gives some advice the batch size that every command advises.
func (s *setup) fewerRecords(of *scenario.Scenario, advice string) cure {
	n := remedy.BatchSize(of, s.running())
	if remedy.TooSmall(of, s.running(), n) {
		return cure{instead: fixedTimeAdvice}
	}
	return cure{advice, s.to + maxPollRecords + "=" + strconv.Itoa(n)}
}

// smallerBatchFits reports whether a batch of the advised size ends within a limit, and keeps up with the load.
func (v *view) smallerBatchFits(s setup, limit time.Duration) bool {
	f := s.running()
	n := remedy.BatchSize(v.Scenario, f)
	return remedy.FullBatch(v.Scenario, remedy.WithRecords(f, n)) <= limit && !remedy.TooSmall(v.Scenario, f, n)
}

// backlogLongerThanSession reports a cooperative Java consumer whose rebalances fail only when its batches are full.
func (v *view) backlogLongerThanSession(s setup) {
	f, c := s.running(), &s.plan.Config
	full, advice := remedy.FullBatch(v.Scenario, f), s.advise(answer.FewerRecords)
	canShrink := advice != "" && !remedy.CanExpireInBatch(v.Scenario, remedy.WithRecords(f, 1))
	if remedy.OutlastsSync(v.Scenario, f) && full < c.SessionTimeout {
		v.report(s.at(maxPollRecords), s.fewerRecords(v.Scenario, advice),
			"a full batch takes %s, but request.timeout.ms is %s. With a backlog, members give up waiting for a cooperative leader, "+
				"and the rebalance keeps restarting", in(seconds(full)), in(c.RequestTimeout))
	}
	if !remedy.PollsInJoin(f) || !canShrink || full < c.SessionTimeout || full >= c.MaxPollInterval {
		return
	}
	fix := cure{instead: fixedTimeAdvice}
	if n := remedy.SizeForSession(v.Scenario, f); n > 0 {
		fix = cure{advice, s.to + maxPollRecords + "=" + strconv.Itoa(n)}
	}
	v.report(s.at(maxPollRecords), fix,
		"a full batch takes %s, but %s is %s. A cooperative consumer sends no heartbeats in a batch that begins during a rebalance, "+
			"so a deployment with a backlog evicts members", in(seconds(full)), sessionTimeout, in(c.SessionTimeout))
}

// backlogBatch returns the first batch of a member that has kept its partitions but has not polled for a time.
func (v *view) backlogBatch(s setup, idle time.Duration) time.Duration {
	records := v.producedIn(s.plan, idle) / float64(max(1, s.fleet.Count))
	if unlimited := s.plan.Config.MaxPollRecords == 0 && profileOf(s.plan).Has(maxPollRecords); !unlimited {
		records = min(records, float64(v.batchSize(s)))
	}
	return time.Duration(min(records*float64(remedy.Mean(s.plan.PerRecord)), float64(longestBatch)))
}

// producedIn returns how many records a plan's topics get in a time.
func (v *view) producedIn(p *consumers.Plan, d time.Duration) (records float64) {
	for _, t := range v.Topics {
		if slices.Contains(p.Topics, t.Name) && t.Rate.Records > 0 {
			records += float64(t.Rate.Records) * float64(d) / float64(t.Rate.Per)
		}
	}
	return records
}

// busyConsumers returns how many consumers the records of a plan's topics keep busy.
func (v *view) busyConsumers(p *consumers.Plan) float64 {
	return v.producedIn(p, remedy.Mean(p.PerRecord))
}

// loadAboveCapacity reports a group of one fleet that cannot keep up at its largest size, or after its last scale event.
func loadAboveCapacity(v *view) {
	if slices.ContainsFunc(v.Events, func(e scenario.Event) bool { return e.Plan != nil || e.Topic != "" || e.Do == scenario.Subscribe }) {
		return
	}
	for _, g := range v.groups {
		f := &v.Fleets[g.fleets[0]]
		most := remedy.MostConsumers(v.Scenario, f)
		if len(g.fleets) > 1 || f.TasksOf != "" || most == 0 {
			continue
		}
		who, load := "group "+g.name, remedy.Load(v.Scenario, f)
		if load <= 1 {
			who, load = "the busiest consumer of "+who, remedy.BusiestLoad(v.Scenario, f, most)
		}
		if load <= 1 {
			who, load = "after its scale-down, group "+g.name, remedy.FinalLoad(v.Scenario, f)
		}
		if load > 1 {
			v.report(fleetKey(g.fleets[0], "per-record"), cure{instead: answer.Clause(answer.Client{}, remedy.Relief(v.Scenario, g.name))},
				"%s needs %.0f%% of its processing capacity, so its lag keeps growing", who, 100*load)
		}
	}
}

// ignoresNewPartitions reports whether a client finds new partitions only in a rebalance that has another cause.
func ignoresNewPartitions(p *consumers.Plan) bool {
	return p.Client == "kafka-go" && !p.Config.WatchPartitionChanges
}

func partitionsUnwatched(v *view) {
	for i := range v.Events {
		e := &v.Events[i]
		if e.Do != scenario.Partitions {
			continue
		}
		for _, g := range v.groups {
			// One member that watches starts the rebalance for all.
			watches := slices.ContainsFunc(g.fleets, func(at int) bool { return !ignoresNewPartitions(&v.Fleets[at].Plan) })
			reconfigured := slices.ContainsFunc(v.Events, func(o scenario.Event) bool {
				return o.Plan != nil && o.Plan.Group == g.name && o.At <= e.At && !ignoresNewPartitions(o.Plan)
			})
			if watches || reconfigured || !slices.Contains(v.read(g), e.Topic) {
				continue
			}
			s := v.setupOf(g.fleets[0])
			v.report(eventKey(i, "at"), cure{s.advise(answer.WatchPartitions), s.to + "WatchPartitionChanges=true"},
				"kafka-go does not look for new partitions, so group %s leaves those of %s unread until its next rebalance", g.name, e.Topic)
		}
	}
}

func newPartitionsStartAtEnd(v *view) {
	startsAtEnd := func(at int) bool { return v.Fleets[at].Plan.Config.AutoOffsetReset == "latest" }
	for i := range v.Events {
		e := &v.Events[i]
		for _, g := range v.groups {
			if e.Do == scenario.Partitions && slices.Contains(v.read(g), e.Topic) && slices.ContainsFunc(g.fleets, startsAtEnd) {
				s := v.setupOf(g.fleets[0])
				v.report(eventKey(i, "at"), cure{instead: s.advise(answer.ReadEarliest)},
					"group %s skips the records that reach the new partitions of %s before they are assigned", g.name, e.Topic)
			}
		}
	}
}
