package clienttest

import (
	"time"

	"pgregory.net/rapid"

	"simulate/sim/random"
	"simulate/sim/records"
)

// CheckLoadedLaws checks the laws with records, whatever the handler takes.
func CheckLoadedLaws(t *rapid.T, client string) {
	plan := AnyPlan(t, client)
	plan.Config.EachBatch = rapid.Bool().Draw(t, "each batch")
	plan.Config.HandlerHeartbeat = rapid.SampledFrom([]time.Duration{0, time.Second}).Draw(t, "handler's heartbeat")
	plan.Config.CommitInterval = rapid.SampledFrom([]time.Duration{0, time.Second}).Draw(t, "commit interval")
	plan.PerRecord = random.Constant(rapid.SampledFrom([]time.Duration{0, 30 * time.Millisecond, 7 * time.Second}).Draw(t, "per-record"))
	l := NewLawsOf(t, plan, HeldRecords(200))
	actions := l.Disturbances()
	actions["subscribe"], actions["topics"] = l.SubscribeAtRandom, l.TopicsAtRandom
	t.Repeat(l.Settled(actions))
	l.MustStop(time.Hour) // a batch of kafkajs takes long
}

// HeldRecords returns a group whose topic has a backlog and gets 8 records a second.
func HeldRecords(backlog int64) *records.Group {
	logs := records.NewLogs()
	logs.Create("t", 4, records.Rate{Records: 8, Per: time.Second}, backlog)
	return logs.NewGroup()
}

// Disturbances is what may happen to a process; it is refused and frozen for a while only.
func (l *laws) Disturbances() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){
		"":        func(*rapid.T) {},
		"advance": l.advanceAtRandom,
		"answer":  l.answerAtRandom,
		"settle":  l.settle,
		"close":   l.closeAtRandom,
		"refuse":  func(t *rapid.T) { l.refusing = true; l.advanceAtRandom(t); l.refusing = false },
		"freeze": func(t *rapid.T) {
			l.Process.Freeze()
			l.frozen = true
			l.advanceAtRandom(t)
			l.frozen = false
			l.Step()
		},
		"stall":  l.stallAtRandom,
		"commit": func(*rapid.T) { l.Process.Commit(); l.Step() },
	}
}

// Settled lets the process make up for what it has left out in a stride, before anything happens to it.
func (l *laws) Settled(actions map[string]func(*rapid.T)) map[string]func(*rapid.T) {
	for name, do := range actions {
		actions[name] = func(t *rapid.T) { l.Step(); do(t) }
	}
	return actions
}
