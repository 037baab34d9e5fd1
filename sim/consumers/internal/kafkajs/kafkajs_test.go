package kafkajs

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"simulate/sim/consumers/internal/clienttest"
	"simulate/sim/consumers/internal/core"
)

func init() { core.Register(Profile) }

func TestTranscripts(t *testing.T) { clienttest.Transcripts(t) }

func TestLaws(t *testing.T) {
	// What it awaits: at most a JoinGroup, a SyncGroup, a Fetch, LeaveGroup, and back-offs.
	closes := func(c core.Config) time.Duration {
		return core.RebalanceTimeoutOf(&c) + 4*max(c.RequestTimeout, 30*time.Second) + 2*c.FetchMaxWait + 2*time.Minute
	}
	clienttest.CheckLaws(t, Profile.Name, closes)
}

func TestLoadedLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { clienttest.CheckLoadedLaws(t, Profile.Name) })
}
