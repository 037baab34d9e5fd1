package lint_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"simulate/check"
	"simulate/lint"
	"simulate/sim"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// expiries counts the members whose session expires in a run.
type expiries int

func (n *expiries) Record(e trace.Event) {
	if e.Kind == trace.MemberRemoved && e.Reason == trace.SessionExpired {
		*n++
	}
}

// lintAndRun returns the finding of a rule, if there is one, and whether a session expires in a run.
func lintAndRun(t *testing.T, rule, text string, overrides ...scenario.Override) (found *lint.Finding, expires bool) {
	t.Helper()
	source := check.Source{Name: "a.toml", Text: []byte(text)}
	loaded, err := source.Load(overrides...)
	if err != nil {
		t.Fatal(err)
	}
	var seen expiries
	if _, err := sim.Run(t.Context(), loaded.Scenario, &seen); err != nil {
		t.Fatal(err)
	}
	findings := lint.Check(loaded.Scenario, source.Text)
	if i := slices.IndexFunc(findings, func(f lint.Finding) bool { return f.Rule.ID == rule }); i >= 0 {
		found = &findings[i]
	}
	return found, seen > 0
}

func TestLintWarnsOfTheDropsThatEvict(t *testing.T) {
	fleets := []string{
		`client = "java"`, `client = "spring"`, `client = "streams"`, `client = "librdkafka"`, `client = "sarama"`,
		`client = "franz-go"`, `client = "kafkajs"`, `client = "aiokafka"`, `client = "kafka-python"`,
		`client = "kafka-python-2.0"`, `client = "java-2.8"`, `client = "kafka-go"`,
		`config.request.timeout.ms = 10000`, `config.group.protocol = "consumer"`,
		`client = "librdkafka", config.group.protocol = "consumer"`,
	}
	for _, fleet := range fleets {
		for _, direction := range []string{"both", "in", "out"} {
			// Each is the shortest such drop. They differ a little, because lint assumes the worst timing of heartbeats.
			var warned, evicted time.Duration
			for length := 2 * time.Minute; length > 0; length -= 5 * time.Second {
				found, expires := lintAndRun(t, "session-shorter-than-outage", fmt.Sprintf(`duration = "5m"
topic = [{ name = "t", partitions = 6 }]
fleet = [{ name = "a", topics = ["t"], count = 3, %s }]
event = [{ at = "1m", do = "drop", who = "a-2", held = true, direction = %q, for = %q }]`, fleet, direction, length))
				if found != nil {
					warned = length
				}
				if expires {
					evicted = length
				}
			}
			if evicted == 0 || warned == 0 || (evicted-warned).Abs() > 5*time.Second {
				t.Errorf("%s, direction %s: lint warns from %v, and a run evicts from %v", fleet, direction, warned, evicted)
			}
		}
	}
}

// The rollout begins early in the first batch.
func TestLintWarnsOfTheBatchesThatOutlastTheGracePeriod(t *testing.T) {
	const rule = "restart-leaves-ghost"
	for _, grace := range []string{"10s", "30s", "2m"} {
		for _, records := range []int{20, 300, 1000} {
			text := fmt.Sprintf(`duration = "15m"
topic = [{ name = "t", partitions = 6, backlog = 100000 }]
event = [{ at = "20s", do = "rollout", who = "a", kind = "deployment" }]
[[fleet]]
name = "a"
topics = ["t"]
count = 6
per-record = "250ms"
pod.grace = %q
config = { auto.offset.reset = "earliest", max.poll.records = %d }`, grace, records)
			found, expires := lintAndRun(t, rule, text)
			if (found != nil) != expires {
				t.Errorf("%d records in %s: lint finds %v, but an expiry is %v", records, grace, found, expires)
			}
			if found == nil {
				continue
			}
			fix, err := scenario.ParseOverride(found.Set)
			if err != nil {
				t.Fatal(err)
			}
			if again, expires := lintAndRun(t, rule, text, fix); again != nil || expires {
				t.Errorf("%d records in %s, with %s: lint finds %v, and an expiry is %v", records, grace, found.Set, again, expires)
			}
		}
	}
}
