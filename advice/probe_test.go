package advice_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/internal/runner"
	"simulate/sim/random"
)

// An option that tolerates a pause or a stall is of no use if the liveness probe still restarts the pod.
func TestTolerantOptionsOutlastTheProbe(t *testing.T) {
	probeRestarts := func(r *runner.Report) bool {
		return slices.ContainsFunc(r.Faults.Of(&r.Summary.Groups[0]), func(f *harm.Fault) bool { return f.Kind == answer.LivenessProbe })
	}
	tolerant := []answer.FixID{answer.RaiseSession, answer.RaisePoll, answer.TolerantProbe}
	stream, checked := random.Seed(1).Stream("advice", "probe"), 0
	between := func(least, most int) int { return least + stream.Below(most-least+1) }
	for range 24 {
		text := fmt.Sprintf(`duration = "8m"
topic = [{ name = "t", partitions = 8 }]
event = [{ at = "2m", do = %q, who = "app-2", for = "%ds" }]
[[fleet]]
name = "app"
topics = ["t"]
count = 3
client = %q
config.max.poll.interval.ms = 60000
pod = { grace = "%ds", liveness = { period = "%ds", failures = %d, poll-within = "%ds" } }
`, []string{"pause", "stall"}[between(0, 1)], between(25, 110), []string{"java", "librdkafka", "kafka-python"}[between(0, 2)],
			between(5, 60), between(2, 10), between(1, 4), between(10, 40))
		file := filepath.Join(t.TempDir(), "app.toml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		read := reader(t, file)
		r := advised(t, read)
		if !probeRestarts(&r) || len(r.Advice.Groups) == 0 {
			continue
		}
		for _, o := range r.Advice.Groups[0].Options {
			if !slices.Contains(tolerant, o.ID) {
				continue
			}
			checked++
			if again, _ := ran(t, read, o.Changes...); probeRestarts(&again) {
				t.Errorf("the probe still restarts the pod with %v in\n%s", o.Changes, text)
			}
		}
	}
	if checked < 12 {
		t.Errorf("only %d options were checked", checked)
	}
}
