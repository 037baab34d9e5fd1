package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"simulate/internal/testenv"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// TestConsumerProtocolLaws runs random scenarios in which fleets of both protocols share a group and migrate under
// faults. The coordinator must never give a partition to two members, and the group must converge once the faults stop.
// Fast-forwarding, and printing and reloading the scenario, must change nothing.
func TestConsumerProtocolLaws(t *testing.T) {
	seeds, ran, seen := testenv.Scale(60, 1500), 0, map[string]int{}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			text := migrationScenario(rand.New(rand.NewPCG(uint64(seed), 848)))
			t.Cleanup(func() {
				if t.Failed() {
					t.Log(text)
				}
			})
			s := loadText(t, text)
			o := &ownership{t: t, seen: seen, granted: map[wire.MemberID][]wire.TopicPartition{}, held: map[string][]wire.TopicPartition{}}
			o.partitions, o.native = s.Topics[0].Partitions, map[wire.MemberID]bool{}
			all, fold := &trace.Memory{}, metrics.NewFold(s.MetricsOptions())
			if _, err := Run(context.Background(), s, trace.Tee{o, all, fold}); err != nil {
				t.Fatal(err)
			}
			everyRebalanceHasACause(t, all.Events, fold)
			for _, r := range fold.Summary(clock.At(s.Duration)).Groups[0].Rebalances {
				if !slices.Contains(append(trace.RebalanceReasons(), trace.ConsumerRebalanceReasons()...), r.Reason) {
					t.Errorf("reports do not know the reason %q of the rebalance at %v", r.Reason, r.At)
				}
			}
			// With downgrades disabled, Kafka computes no target for the classic members that remain until one of them rejoins.
			if s.Broker.Consumer.MigrationPolicy == "upgrade" && o.consumer && len(o.native) == 0 {
				seen["only classic members remain"]++
			} else {
				o.checkConverged(clock.At(s.Duration * 9 / 10))
			}
			if ran++; seed%4 == 0 {
				bothWays(t, s, 0)
				if diff := cmp.Diff(s.TOML(), loadText(t, s.TOML()).TOML()); diff != "" {
					t.Errorf("the printed scenario loads as another:\n%s", diff)
				}
			}
		})
	}
	t.Log(seen)
	for _, what := range []string{"to consumer", "to classic", "refused migration", "rollback", "load", "converged"} {
		if ran == seeds && seen[what] == 0 {
			t.Errorf("no scenario shows %q", what)
		}
	}
}

// migrationScenario has faults during its first 6 minutes, and lasts 20.
func migrationScenario(r *rand.Rand) string {
	pick := func(options ...string) string { return options[r.IntN(len(options))] }
	var b strings.Builder
	line := func(format string, args ...any) { b.WriteString(fmt.Sprintf(format, args...) + "\n") }
	line("duration = '20m'\nseed = %d\nbrokers = { count = 3, append = '%s' }", r.IntN(1000), pick("1ms", "1ms", "40ms"))
	line("network.latency = %s", pick("'500us'", "'500us'", "{ min = '1ms', max = '80ms' }"))
	line("broker.group.consumer.migration.policy = '%s'", pick("bidirectional", "bidirectional", "bidirectional", "upgrade", "downgrade", "disabled"))
	line("broker.group.consumer.assignment.interval.ms = %s", pick("0", "1000", "7000"))
	line("topic = [{ name = 't', partitions = %d %s }, { name = 'u', partitions = 3 }]", 1+r.IntN(12), pick("", "", "", ", rate = '2/s'"))
	protocols := []string{
		fmt.Sprintf("group.protocol = 'consumer', group.remote.assignor = '%s'", pick("uniform", "uniform", "range")),
		fmt.Sprintf("group.protocol = 'classic', partition.assignment.strategy = '%s'", pick("range", "cooperative-sticky")),
	}
	fleets := []string{"a", "b", "c"}[:1+r.IntN(3)]
	for _, name := range fleets {
		line("[[fleet]]\nname = '%s'\ngroup = 'g'\ncount = %d\nstatic = %t", name, 2+r.IntN(2), r.IntN(4) == 0)
		line("client = '%s'\n%s", pick("java", "java", "spring", "librdkafka", "franz-go"),
			pick("topics = ['t']", "topics = ['t', 'u']", "pattern = 't|u'\nbroker-regex = true"))
		line("start = { at = '%ds', every = '%dms' }", r.IntN(20), r.IntN(3000))
		line("processing = '%s'\non-revoke = '%s'\non-assign = '%s'", pick("0s", "0s", "300ms"), pick("0s", "2s"), pick("0s", "0s", "6s"))
		line("config = { %s, max.poll.interval.ms = '1m', metadata.max.age.ms = '1m' }", pick(protocols...))
	}
	for range 2 + r.IntN(8) {
		fleet, lasts := pick(fleets...), fmt.Sprintf("'%dms'", 1+r.IntN(90_000))
		who := fmt.Sprintf("who = '%s-%d'", fleet, 1+r.IntN(2))
		migrate := fmt.Sprintf("'rolling-restart'\nwho = '%s'\ndown = '3s'\ngap = '%ds'\nconfig = { %s }", fleet, r.IntN(15), pick(protocols...))
		line("[[event]]\nat = '%dms'\ndo = %s", r.IntN(200_000), pick(migrate, migrate, migrate,
			fmt.Sprintf("'%s'\n%s\nfor = %s", pick("pause", "stall"), who, lasts),
			fmt.Sprintf("'%s'\n%s\nfor = %s", pick("drop", "slow-revoke"), who, lasts),
			fmt.Sprintf("'%s'\n%s", pick("kill", "stop", "reset", "start"), who),
			fmt.Sprintf("'restart'\n%s\ndown = %s", who, lasts),
			pick("'fail-append'\nerror = 'NOT_ENOUGH_REPLICAS'", "'slow-append'\nappend = '6s'")+"\nfor = "+lasts,
			pick("'move-coordinator'\ngroup = 'g'", "'broker-restart'\nbroker = 'coordinator(g)'\ndown = '20s'"),
			pick("'partitions'\ntopic = 't'\ncount = 15", "'delete-topic'\ntopic = 'u'", "'remove-members'\ngroup = 'g'")))
	}
	// Kafka cancels a leaving member's timers even if the write then fails, and only a reload arms them again.
	if strings.Contains(b.String(), "-append") {
		line("[[event]]\nat = '6m'\ndo = 'move-coordinator'\ngroup = 'g'")
	}
	return b.String()
}

// ownership follows who owns which partitions, according to the coordinator and according to the processes.
type ownership struct {
	t          *testing.T
	seen       map[string]int
	granted    map[wire.MemberID][]wire.TopicPartition
	native     map[wire.MemberID]bool // the members that use the consumer protocol
	held       map[string][]wire.TopicPartition
	partitions int  // of topic t, to which every fleet subscribes
	grown      int  // its partitions after an increase
	consumer   bool // the type of the group
	inherited  bool // the assignment is still the classic one from before an upgrade
	state      wire.GroupState
	changedAt  clock.Time
}

func (o *ownership) IgnoresRoutine() bool { return true }

func (o *ownership) Record(e trace.Event) {
	switch e.Kind {
	case trace.MemberAdvanced:
		o.advanced(e)
	case trace.MemberAdded:
		if e.Protocol == wire.ConsumerProtocol {
			o.native[e.Member] = true
		}
	case trace.MemberRemoved:
		delete(o.native, e.Member)
		delete(o.granted, e.Member)
	case trace.GroupConverted:
		o.consumer = e.Protocol == wire.ConsumerProtocol
		o.inherited = true
		o.seen["to "+e.Protocol]++
		clear(o.granted)
	case trace.TargetComputed:
		o.inherited = false
	case trace.MigrationRefused:
		o.seen["refused migration"]++
	case trace.GroupCreated:
		o.state, o.consumer = e.To, e.ConsumerGroup
		clear(o.native)
		clear(o.granted)
	case trace.GroupBecame:
		o.state, o.changedAt = e.To, e.At
	case trace.PartitionsAssigned, trace.PartitionsRevoked, trace.PartitionsLost:
		o.held[e.Who] = slices.DeleteFunc(o.held[e.Who], func(tp wire.TopicPartition) bool { return slices.Contains(e.Partitions, tp) })
		if e.Kind == trace.PartitionsAssigned {
			o.held[e.Who] = append(o.held[e.Who], e.Partitions...)
		}
	case trace.ProcessExited:
		delete(o.held, e.Who)
	case trace.TopicChanged:
		if e.Partitions[0].Topic == "t" {
			o.grown, o.inherited = int(e.Members), false
		}
	case trace.RunEnded:
		if e.Text != "" {
			o.t.Errorf("the run ended early: %s", e.Text)
		}
	}
}

func (o *ownership) advanced(e trace.Event) {
	o.granted[e.Member] = e.Partitions
	switch e.Reason {
	case trace.AppendFailed: // members are restored one at a time; the next grant checks the result
		o.seen["rollback"]++
		return
	case trace.Loaded:
		o.seen["load"]++
	}
	owners := map[wire.TopicPartition]wire.MemberID{}
	for member, partitions := range o.granted {
		for _, tp := range partitions {
			if other, taken := owners[tp]; taken && !o.t.Failed() {
				o.t.Errorf("at %v the coordinator has given %v to both %s and %s", e.At, tp, member, other)
			}
			owners[tp] = member
		}
	}
}

func (o *ownership) checkConverged(by clock.Time) {
	if o.changedAt > by || o.state != wire.Stable && o.state != wire.Empty && o.state != wire.NoGroup {
		o.t.Errorf("the group has not converged: %v since %v", o.state, o.changedAt)
	}
	if o.state != wire.Stable {
		return // every consumer was stopped, or failed
	}
	o.seen["converged"]++
	// A static classic leader that restarts before it notices an increase misses it, also if it upgrades the group.
	if o.consumer && !o.inherited {
		o.partitions = max(o.partitions, o.grown)
	}
	for p := range int32(o.partitions) {
		var holders []string
		for who, partitions := range o.held {
			if slices.Contains(partitions, wire.TopicPartition{Topic: "t", Partition: p}) {
				holders = append(holders, who)
			}
		}
		if len(holders) != 1 {
			o.t.Fatalf("at the end t-%d is held by %v", p, holders)
		}
	}
}
