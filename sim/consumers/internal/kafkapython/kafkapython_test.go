package kafkapython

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
	// A join or a commit that is under way, the last commit, and LeaveGroup.
	closes := func(c core.Config) time.Duration { return 4 * c.RequestTimeout }
	clienttest.CheckLaws(t, Profile.Name, closes)
}

func TestLoadedLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { clienttest.CheckLoadedLaws(t, Profile.Name) })
}
