package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"simulate/internal/answer"
	"simulate/internal/testenv"
)

// A deployment or scaling that is harmless alone must not take the blame for a fault that it overlaps.
func TestAPlannedChangeIsNotBlamedForAFault(t *testing.T) {
	faults := []struct {
		kind  answer.Fault
		event string
	}{
		{answer.OffsetsWrites, `do = "fail-append", error = "NOT_ENOUGH_REPLICAS", for = "3m"`},
		{answer.Coordinator, `do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "2m"`},
		{answer.Network, `do = "drop", who = "app-1", for = "150s"`},
		{answer.Network, `do = "drop", who = "app-4", for = "150s"`},
		{answer.Pause, `do = "pause", who = "app-1", for = "100s"`},
		{answer.Pause, `do = "pause", who = "app-4", for = "100s"`},
		{answer.Stall, `do = "stall", who = "app-2", for = "200s"`},
		{answer.Crash, `do = "kill", who = "app-2"`},
	}
	changes := []struct{ pod, event string }{
		{"", `do = "rolling-restart", who = "app", down = "10s", gap = "20s"`},
		{`pod.kind = "deployment"`, `do = "rollout", who = "app", kind = "deployment"`},
		{`pod.kind = "statefulset"`, `do = "rollout", who = "app", kind = "statefulset"`},
		{"", `do = "scale", who = "app", to = 1`},
	}
	for _, client := range testenv.Sample([]string{"java", "librdkafka", "spring", "sarama", "kafka-python"}) {
		for _, change := range changes {
			for _, fault := range faults {
				text := fmt.Sprintf(`duration = "12m"
brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "20/s" }]
event = [{ at = "2m", %s }, { at = "130s", %s }]
[[fleet]]
name = "app"
topics = ["t"]
count = 4
start.every = "300ms"
boot = "2s"
client = %q
%s
`, fault.event, change.event, client, change.pod)
				if kind, fixes := firstFault(t, text); kind != fault.kind {
					t.Errorf("got the cause %q, want %q, for\n%s", kind, fault.kind, text)
				} else if kind == answer.Pause && slices.Contains(fixes, answer.LowerSession) {
					t.Errorf("a shorter session timeout is advised against a pause in\n%s", text)
				}
			}
		}
	}
}

// firstFault returns the fault behind the verdict on a scenario, and its fixes.
func firstFault(t *testing.T, scenario string) (kind answer.Fault, fixes []answer.FixID) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "app.toml")
	save(t, file, scenario)
	text, err := simulate("run", file, "--no-verify", "--format", "json")
	if err != nil {
		t.Fatal(err)
	}
	var report struct {
		Findings []struct {
			Fault struct{ Kind answer.Fault }
			Fixes []struct{ ID answer.FixID }
		}
	}
	if err := json.Unmarshal([]byte(text), &report); err != nil {
		t.Fatal(err)
	}
	for _, fix := range report.Findings[0].Fixes {
		fixes = append(fixes, fix.ID)
	}
	return report.Findings[0].Fault.Kind, fixes
}
