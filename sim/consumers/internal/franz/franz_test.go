package franz

import (
	"testing"
	"time"

	"simulate/sim/consumers/internal/clienttest"
	"simulate/sim/consumers/internal/core"
)

func init() { core.Register(Profile) }

func TestTranscripts(t *testing.T) { clienttest.Transcripts(t) }

func TestLaws(t *testing.T) {
	// JoinGroup and SyncGroup, with their tries, commits when it gives partitions up, and LeaveGroup, which it tries.
	closes := func(c core.Config) time.Duration {
		tries := 2*c.SessionTimeout + 2*franzRetryTime
		return tries + 2*core.RebalanceTimeoutOf(&c) + 8*c.RequestTimeout
	}
	clienttest.CheckLaws(t, Profile.Name, closes)
}
