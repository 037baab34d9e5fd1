package kafkago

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
	// A JoinGroup that is parked, a SyncGroup, OffsetFetch, the Fetches, and connections on the way to leave.
	closes := func(c core.Config) time.Duration {
		return core.RebalanceTimeoutOf(&c) + c.SessionTimeout + 8*c.RequestTimeout + 4*goDialTimeout + goFetchWait(c.FetchMaxWait)
	}
	clienttest.CheckLaws(t, Profile.Name, closes)
}

func TestLoadedLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { clienttest.CheckLoadedLaws(t, Profile.Name) })
}
