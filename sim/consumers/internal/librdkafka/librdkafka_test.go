package librdkafka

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
	// Commits, each of which may be deferred for a session, and LeaveGroup.
	closes := func(c core.Config) time.Duration {
		return 2*c.RequestTimeout + c.SessionTimeout + rdLeaveTimeout + 2*rdMainSleep
	}
	clienttest.CheckLaws(t, Profile.Name, closes)
}

func TestLoadedLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { clienttest.CheckLoadedLaws(t, Profile.Name) })
}
