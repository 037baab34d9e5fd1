package java

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"pgregory.net/rapid"

	"simulate/sim/consumers/internal/clienttest"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
)

func init() { core.Register(Profiles...) }

// TestTranscripts runs the scripts in testdata (see clienttest.Transcripts). They must show every event and every wait.
func TestTranscripts(t *testing.T) {
	seenKinds, seenWaits := map[trace.Kind]bool{}, map[core.WaitKind]bool{}
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no transcripts", err)
	}
	ran := 0
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			ran++
			s := clienttest.NewScript(t)
			s.OnEvent = func(e trace.Event) { seenKinds[e.Kind] = true }
			s.OnWait = func(k core.WaitKind) { seenWaits[k] = true }
			datadriven.RunTest(t, file, func(t *testing.T, d *datadriven.TestData) string { return s.Run(t, d) })
		})
	}
	if t.Failed() || ran < len(files) {
		return
	}
	for _, k := range emittedKinds {
		if !seenKinds[k] {
			t.Errorf("no transcript has the event %v", k)
		}
		delete(seenKinds, k)
	}
	if len(seenKinds) > 0 {
		t.Errorf("not listed as emitted: %v", seenKinds)
	}
	for k := core.WaitRecords; k <= core.WaitExited; k++ {
		if !seenWaits[k] {
			t.Errorf("no transcript has the wait %s", clienttest.WaitNames[k])
		}
	}
}

// emittedKinds lists what a consumer can record.
var emittedKinds = []trace.Kind{
	trace.ProcessStarted, trace.ProcessExited, trace.PartitionsAssigned, trace.PartitionsRevoked, trace.PartitionsLost,
	trace.RejoinRequested, trace.JoinSent, trace.LeaveSent, trace.PollTimeout, trace.CoordinatorLost,
	trace.CoordinatorFound, trace.MembershipReset, trace.SubscriptionChanged, trace.ConsumerFailed, trace.ProcessingBegan, trace.StallBegan,
	trace.StallEnded, trace.CallbackBegan, trace.CallbackEnded, trace.PollThrew, trace.HeartbeatAnswered, trace.CommitAnswered,
	trace.PositionsSet, trace.RecordsRedelivered,
}

func TestLaws(t *testing.T) {
	clienttest.CheckLaws(t, "", func(core.Config) time.Duration { return closeTimeout })
}

func TestLoadedLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { clienttest.CheckLoadedLaws(t, core.Newest) })
}
