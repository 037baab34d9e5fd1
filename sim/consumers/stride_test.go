package consumers

import (
	"fmt"
	"regexp"
	"testing"
	"time"

	"pgregory.net/rapid"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/clienttest"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/random"
	"simulate/sim/records"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// deed is something that happens to a process.
type deed struct {
	at time.Duration
	do func(s *clienttest.Script)
}

// Law: a process that makes up for its polls in strides does what one does that is stepped for each of them, at the
// same instants, and ends at the same positions.
func TestStridesChangeNothing(t *testing.T) {
	for _, client := range []string{Newest, "librdkafka", "franz-go", "sarama", "kafka-python", "aiokafka"} {
		t.Run(client, func(t *testing.T) { checkStrides(t, client) })
	}
}

func checkStrides(t *testing.T, client string) {
	defer func() { core.Strides = true }()
	rapid.Check(t, func(rt *rapid.T) {
		plan, logs, deeds := drawLoad(rt)
		runOn(&plan, client)
		run := func(in bool) (string, int) {
			core.Strides = in
			s := clienttest.NewScript(t)
			s.Records = logs().NewGroup()
			return consume(s, plan, deeds)
		}
		strode, few := run(true)
		stepped, many := run(false)
		if strode != stepped {
			rt.Fatalf("in %d strides:\n%s\nin %d steps:\n%s", few, strode, many, stepped)
		}
	})
}

// runOn gives the plan another client with its defaults, but for what is drawn.
func runOn(p *Plan, client string) {
	if client == Newest {
		return
	}
	profile, _ := FindProfile(client)
	drawn := p.Config
	p.Client, p.Config = client, profile.Config
	p.Config.MaxPollInterval, p.Config.MaxPollRecords = drawn.MaxPollInterval, drawn.MaxPollRecords
	p.Config.AutoOffsetReset = drawn.AutoOffsetReset
}

func drawLoad(t *rapid.T) (Plan, func() *records.Logs, []deed) {
	between := func(name string, least, most time.Duration) time.Duration {
		return time.Duration(rapid.Int64Range(int64(least/time.Microsecond), int64(most/time.Microsecond)).Draw(t, name)) * time.Microsecond
	}
	takes := func(name string, most time.Duration) random.Distribution {
		a, b := between(name, 0, most), between(name+" more", 1, most)
		return rapid.SampledFrom([]random.Distribution{{}, random.Constant(a), random.Uniform(a, a+b), random.Exponential(a + b), {Kind: random.ExponentialKind, A: a + b, Cap: a + b}}).Draw(t, name+" shape")
	}
	plan := steadyPlan(0)
	plan.Processing, plan.PerRecord = takes("processing", 300*time.Millisecond), takes("per-record", 50*time.Millisecond)
	plan.PollTimeout = between("poll-timeout", 20*time.Millisecond, 2*time.Second)
	plan.Config.MaxPollRecords = rapid.IntRange(1, 50).Draw(t, "max.poll.records")
	plan.Config.MaxPollInterval = between("max.poll.interval.ms", 600*time.Millisecond, time.Minute)
	plan.Config.AutoOffsetReset = "earliest"
	rate := records.Rate{Records: rapid.Int64Range(0, 60).Draw(t, "rate"), Per: time.Second}
	backlog := rapid.Int64Range(0, 3000).Draw(t, "backlog")
	partitions := rapid.IntRange(2, 5).Draw(t, "partitions")
	logs := func() *records.Logs {
		l := records.NewLogs()
		l.Create("t", partitions, rate, backlog)
		return l
	}
	var deeds []deed
	at := time.Duration(0)
	for range rapid.IntRange(0, 4).Draw(t, "deeds") {
		at += between("after", 0, 8*time.Second)
		do := rapid.SampledFrom([]func(*clienttest.Script){
			func(s *clienttest.Script) { s.Process.Stall(4*time.Second, false) },
			func(s *clienttest.Script) { s.Process.Stall(4*time.Second, true) },
			func(s *clienttest.Script) { s.Process.Commit() },
			func(s *clienttest.Script) { s.Process.EnforceRebalance(false) },
			func(s *clienttest.Script) { s.Process.Stop(CloseOptions{}) },
			func(s *clienttest.Script) { s.Process.CutOff(s.At.Add(3 * time.Second)) },
			func(s *clienttest.Script) { s.Process.Closed(NodeConn) },
			func(s *clienttest.Script) { s.Process.LoseFetch(s.At) },
			func(s *clienttest.Script) {
				s.Process.TopicsChanged(s.At, map[string]assignors.Topic{"t": {Partitions: 9}})
			},
			func(s *clienttest.Script) { s.Process.Freeze(); s.Frozen = true },
			func(s *clienttest.Script) { s.Frozen = false },
		}).Draw(t, "deed")
		deeds = append(deeds, deed{at, do})
	}
	return plan, logs, deeds
}

// consume lets a process consume for some seconds, and returns what was seen of it and how often it was stepped.
func consume(s *clienttest.Script, plan Plan, deeds []deed) (seen string, steps int) {
	s.Start(plan)
	s.JoinGroup("stable", "c-1", []wire.TopicPartition{{Topic: "t"}, {Topic: "t", Partition: 1}})
	advance := func(to clock.Time) {
		for !s.Frozen && s.Process.Wake() <= to {
			s.At = max(s.At, s.Process.Wake())
			s.Step()
			steps++
		}
		s.At = max(s.At, to)
		s.Step()
	}
	for _, d := range deeds {
		advance(clock.At(time.Second + d.at))
		d.do(s)
		s.Step()
	}
	s.Frozen = false
	advance(clock.At(20 * time.Second))
	c := core.ClientOf(s.Process)
	seen = regexp.MustCompile(`(?m)^.{8}  wait .*\n`).ReplaceAllString(s.Out.String(), "")
	return seen + fmt.Sprint(c.Positions.Load.At, s.Process.PollWait()), steps
}

// A member that consumes takes no more steps than its heartbeats and commits need.
func TestStridesAreLong(t *testing.T) {
	s := clienttest.NewScript(t)
	logs := records.NewLogs()
	logs.Create("t", 1, records.Rate{Records: 100, Per: time.Second}, 0)
	s.Records = logs.NewGroup()
	plan := steadyPlan(0)
	plan.PerRecord = random.Constant(time.Millisecond)
	s.Start(plan)
	s.JoinGroup("stable", "c-1", []wire.TopicPartition{{Topic: "t"}})
	core.ClientOf(s.Process).Env.Sink = trace.Discard
	steps := 0
	end := s.At.Add(time.Minute)
	for ; s.Process.Wake() <= end; steps++ {
		s.At = s.Process.Wake()
		answerAll(s.Process, s.At)
	}
	s.Process.Step(end)
	if records := core.ClientOf(s.Process).Positions.Load.At[0].Taken; records < 5900 || steps > 150 {
		t.Errorf("%d records in a minute took %d steps", records, steps)
	}
}
