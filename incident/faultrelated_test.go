package incident

import (
	"strings"
	"testing"
	"time"

	"simulate/incident/logs"
)

func TestTwoNearOutagesExplainARestartOnce(t *testing.T) {
	at := func(seconds int) logs.Instant { return logs.Instant(0).Add(time.Duration(seconds) * time.Second) }
	all := []Fault{{Symptom: SymptomExpired, Kinds: []FaultKind{FaultRestart}, At: at(120), Until: logs.NoTime}}
	noteFailedWrites(all, &outage{from: at(140), to: at(150), earlier: &outage{from: at(90), to: at(100)}, number: 1})
	if f := all[0]; f.Detail != DetailWrites || strings.Count(f.Evidence, "were failing") != 1 {
		t.Errorf("detail %v, evidence %q", f.Detail, f.Evidence)
	}
}
