package sim

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// TestConsumerProtocol checks the metrics and the diagnosis of small consumer groups. A command's input is appended to a
// fleet of two members that start at 0s and 2s; its arguments are the client and, if not consumer, the protocol.
func TestConsumerProtocol(t *testing.T) {
	datadriven.RunTest(t, "testdata/consumer/metrics.txt", func(t *testing.T, d *datadriven.TestData) string {
		client, protocol := "java", "consumer"
		d.MaybeScanArgs(t, "client", &client)
		d.MaybeScanArgs(t, "protocol", &protocol)
		text := fmt.Sprintf("duration = '10m'\ntopic = [{ name = 't', partitions = 6 }]\n[[fleet]]\nname = 'a'\ntopics = ['t']\n"+
			"count = 2\nstart.every = '2s'\nclient = %q\nconfig.group.protocol = %q\n%s\n", client, protocol, d.Input)
		if d.HasArg("records") {
			text = strings.Replace(text, "partitions = 6", "partitions = 6, rate = '60/s'", 1)
		}
		s, _, err := scenario.Load("a.toml", []byte(text))
		if err != nil {
			return strings.SplitN(err.Error(), "\n", 2)[0]
		}
		bothWays(t, s, 0)
		_, summary, _ := withoutRoutine(t, s, Options{})
		return printConsumerGroup(summary.Group("a"))
	})
}

func printConsumerGroup(g *metrics.Group) string {
	at := func(t clock.Time) string {
		if t == clock.Never {
			return "never"
		}
		return t.SinceStart().Round(100 * time.Millisecond).String()
	}
	var lines []string
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	add("%v, %d members, epoch %d, %d bumps, %d moves, downtime %s", g.State, g.Members, g.Generation, g.EpochBumps(), g.PartitionMoves, at(clock.At(g.Downtime)))
	for _, r := range g.Rebalances {
		add("rebalance %s-%s %v %s: %v", at(r.At), at(r.Until), r.Reason, r.Who, r.Ended)
	}
	for _, e := range g.Evictions {
		add("evicted %s %s: %v", at(e.At), e.Who, e.Cause)
	}
	for _, f := range g.Failures {
		add("failed %s %s: %v", at(f.At), f.Who, f.Err)
	}
	for _, s := range g.Stuck {
		add("stuck %s-%s in %v, freed by %v of %s", at(s.Since), at(s.Until), s.State, s.Freed.Reason, s.Freed.Who)
		for _, b := range s.Blocked {
			for _, l := range b.Chain {
				add("  %s %s (%s) owes %s [%s] to [%s]; %s at %s", at(b.At), l.Who, l.Because, l.On, l.Partitions, l.Waiters, l.Timer, at(l.Fires))
			}
		}
	}
	if g.Records != nil {
		add("lag at most %d, %d redelivered", g.Records.MaxLag, g.Records.Redelivered)
	}
	return strings.Join(lines, "\n")
}

// A run that starts from another run's offsets log takes over its consumer group, although the log's timestamps lie in
// its future. The logged members have no process and expire.
func TestConsumerGroupFromLog(t *testing.T) {
	const fleet = "topic = [{ name = 't', partitions = 6 }]\n[[fleet]]\nname = 'a'\npattern = 't'\nbroker-regex = true\ncount = 2\nconfig.group.protocol = 'consumer'\n"
	log := offsetsLogOf(t, loadText(t, "duration = '6m'\n"+fleet+"start.at = '5m'"))
	files := func(string) ([]byte, error) { return []byte(log), nil }
	s, _, err := scenario.LoadWith(files, "a.toml", []byte("duration = '1m'\nbroker.offsets-log = 'log'\n"+fleet))
	if err != nil {
		t.Fatal(err)
	}
	_, summary, _ := withoutRoutine(t, s, Options{})
	if g := summary.Group("a"); g.State != wire.Stable || g.Members != 2 || len(g.Evictions) != 2 || g.EpochBumps() != 4 {
		t.Errorf("want 2 joins, 2 evictions and a Stable group, got:\n%s", printConsumerGroup(g))
	}
}

// BenchmarkProtocols runs 1,000 Java consumers under both protocols, with metrics and digest. It reports the consumer
// protocol's CPU time, allocated bytes and live heap at the end of the run, each as a share of the classic protocol's.
func BenchmarkProtocols(b *testing.B) {
	const roll = "[[event]]\nat = '1m'\ndo = 'rolling-restart'\nwho = 'a'\nbatch = 10\ndown = '5s'\ngap = '10s'"
	for _, c := range []struct {
		name, events string
		options      Options
	}{{name: "quiet-hour"}, {name: "quiet-hour-stepwise", options: Options{NoFastForward: true}}, {name: "rolling-restart", events: roll}} {
		b.Run(c.name, func(b *testing.B) {
			var costs [2]runCost
			for b.Loop() {
				for i, protocol := range []string{"classic", "consumer"} {
					costs[i].add(b, c.options, "duration = '1h'\ntopic = [{ name = 't', partitions = 2000 }]\n[[fleet]]\nname = 'a'\ntopics = ['t']\n"+
						"count = 1000\nstart.every = '5ms'\nconfig.group.protocol = '"+protocol+"'\n"+c.events)
				}
			}
			b.ReportMetric(costs[1].cpu/costs[0].cpu, "cpu/classic")
			b.ReportMetric(costs[1].allocated/costs[0].allocated, "alloc/classic")
			b.ReportMetric(costs[1].live/costs[0].live, "heap/classic")
		})
	}
}

type runCost struct {
	cpu, allocated, live float64
	began                time.Duration
	before               runtime.MemStats
}

func (c *runCost) add(b *testing.B, o Options, text string) {
	s, _, err := scenario.Load("a.toml", []byte(text))
	if err != nil {
		b.Fatal(err)
	}
	runtime.GC()
	runtime.ReadMemStats(&c.before)
	c.began = processorTime()
	if _, err := RunWith(context.Background(), s, trace.Tee{metrics.NewFold(s.MetricsOptions()), trace.NewDigest(), c}, o); err != nil {
		b.Fatal(err)
	}
}

func (c *runCost) IgnoresRoutine() bool { return true }

// Record measures at the last event, while the run's memory is still reachable.
func (c *runCost) Record(e trace.Event) {
	if e.Kind != trace.RunEnded {
		return
	}
	c.cpu += (processorTime() - c.began).Seconds()
	var now runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&now)
	c.allocated += float64(now.TotalAlloc - c.before.TotalAlloc)
	c.live += float64(now.HeapAlloc - c.before.HeapAlloc)
}
