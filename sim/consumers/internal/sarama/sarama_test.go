package sarama

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"simulate/sim/consumers/internal/clienttest"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/random"
	"simulate/sim/records"
)

func init() { core.Register(Profile) }

func TestTranscripts(t *testing.T) { clienttest.Transcripts(t) }

// TestSaramaLaws holds sarama to the laws of CheckLaws, but for two: a cooperative member whose JoinGroup failed sends
// heartbeats of its old generation until its session is released; told to stop, it waits for everything that it has
// asked for, until Net.ReadTimeout is over for each.
func TestSaramaLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var held *records.Group
		if rapid.Bool().Draw(t, "records") {
			held = clienttest.HeldRecords(10)
		}
		l := clienttest.NewLawsOf(t, anySaramaPlan(t), held)
		l.BeatsOn = true
		actions := l.Disturbances()
		actions["slowAssign"], actions["slowRevoke"] = l.SlowAssignAtRandom, l.SlowRevokeAtRandom
		actions["throw"] = func(*rapid.T) { l.Process.ThrowInCallback() }
		actions["enforce"] = func(*rapid.T) { l.Process.EnforceRebalance(true); l.Step() }
		actions["loseFetch"] = func(*rapid.T) { l.Process.LoseFetch(l.At); l.Step() }
		if rapid.Bool().Draw(t, "topics change") { // then Consume() often fails
			actions["subscribe"], actions["topics"] = l.SubscribeAtRandom, l.TopicsAtRandom
		}
		t.Repeat(l.Settled(actions))
		l.MustStop(20 * time.Minute)
	})
}

func anySaramaPlan(t *rapid.T) core.Plan {
	p := clienttest.AnyPlan(t, "sarama")
	p.PollAgain = 100 * time.Millisecond
	p.Config.MaxPollInterval, p.Config.ReconnectBackoff, p.Config.ReconnectMax = 0, 0, 0
	p.Config.Assignors = rapid.SampledFrom([][]string{{"range"}, {"cooperative-sticky"}}).Draw(t, "assignors")
	p.PerRecord = random.Constant(rapid.SampledFrom([]time.Duration{0, 30 * time.Millisecond}).Draw(t, "per-record"))
	return p
}
