package analysisreport

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"simulate/incident"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/textfmt"
	"simulate/reports/internal/reporttest"
	"simulate/timeline"
)

func loadCase(t *testing.T, name string) Analysis {
	t.Helper()
	return analysisOf(t, []string{filepath.Join("testdata", "cases", name+".log")})
}

// firstScreen returns the first 25 lines of the text report, on one line.
func firstScreen(t *testing.T, a Analysis) string {
	t.Helper()
	var b strings.Builder
	if err := AnalysisText(&b, a, textfmt.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(b.String(), "\n")
	return strings.Join(strings.Fields(strings.Join(lines[:min(25, len(lines))], " ")), " ")
}

// jsonFacts summarises the only group of the JSON report.
func jsonFacts(t *testing.T, a Analysis) string {
	t.Helper()
	var b bytes.Buffer
	if err := AnalysisJSON(&b, a); err != nil {
		t.Fatal(err)
	}
	var report struct {
		Groups []struct {
			Group      string
			Causes     []struct{ Kind string }
			Evictions  map[string]int `json:"evictions_by_cause"`
			Rebalances []struct {
				Generation any
				Join       any `json:"join_ms"`
			} `json:"rebalance_list"`
		}
	}
	if err := json.Unmarshal(b.Bytes(), &report); err != nil || len(report.Groups) != 1 {
		t.Fatalf("%d groups, error %v", len(report.Groups), err)
	}
	g := report.Groups[0]
	return fmt.Sprintf("%q %v %v %v", g.Group, g.Causes, g.Evictions, g.Rebalances)
}

// TestCases checks the JSON of short logs, and that the first screen has the verdict, the cause and the fix.
func TestCases(t *testing.T) {
	schema := reporttest.Compile(t, "analysis")
	for _, test := range []struct{ name, facts, verdict, cause, fix string }{
		{"commit-failed", `"label-printer" [{poll-timeouts}] map[unknown:1] [{14 <nil>}]`,
			"EVICTION", "6m52s", "Lower max.poll.records"},
		{"sarama-unknown-member", `"" [{session-timeouts} {slow-rejoin}] map[unknown:1] []`,
			"EVICTION", "ConsumeClaim that outlasts the rebalance timeout", "Raise Consumer.Group.Session.Timeout"},
		{"killed-and-restarted", `"mailer" [{restarts}] map[session-expired:1] [{5 23402}]`,
			"SLOW REBALANCE", "without LeaveGroup", "consumer.close()"},
		{"kafkajs-slow-join", `"mailer" [{restarts} {slow-rejoin}] map[] [{<nil> 24310}]`,
			"SLOW REBALANCE", "without LeaveGroup", "consumer.disconnect()"},
		{"librdkafka-metadata", `"stock-sync" [{metadata-changes}] map[] [{<nil> <nil>}]`,
			"INCONCLUSIVE", "Metadata change", "narrow subscription"},
		{"brod-fenced", `"ledger" [{duplicate-instance}] map[] [{<nil> <nil>}]`,
			"FENCED", "Duplicate group.instance.id", "group_instance_id"},
		{"ruby-max-poll", `"" [{poll-timeouts}] map[] []`, "POLL TIMEOUT", "did not poll", "pause()"},
		{"streams-fenced", `"click-rollup" [{session-timeouts} {slow-rejoin}] map[unknown:1] []`,
			"EVICTION", "StreamThread-1", "max.poll.records"},
		{"assign-under-cooperative", `"refunds" [{client-error}] map[] []`,
			"CLIENT ERROR", "calls assign() under a cooperative assignor", "incremental_assign()"},
		{"franz-go-bare", `"" [] map[] [{210 400} {211 400}]`, "INCONCLUSIVE", "do not say what triggers", "Collect The coordinator's"},
		{"redpanda-trace", `"tracking" [{slow-rejoin}] map[] [{7 44000}]`,
			"STUCK REBALANCE: tracking waited 44s", "What would confirm it", "max.poll.records"},
		{"max-poll-exceeded-by", `"" [{poll-timeouts}] map[] []`, "POLL TIMEOUT", "length of the stall is unknown", "max.poll.interval.ms"},
		{"no-times", `"parcels" [{new-members}] map[] [{5 <nil>}]`, "INCONCLUSIVE", "durations are unknown", "with timestamps"},
	} {
		t.Run(test.name, func(t *testing.T) {
			a := loadCase(t, test.name)
			if got := jsonFacts(t, a); got != test.facts {
				t.Errorf("got  %s\nwant %s", got, test.facts)
			}
			screen := firstScreen(t, a)
			if !strings.HasPrefix(screen, test.verdict) || !strings.Contains(screen, test.cause) || !strings.Contains(screen, test.fix) {
				t.Errorf("want %q, %q and %q in\n%s", test.verdict, test.cause, test.fix, screen)
			}
			reporttest.KeepsSchema(t, schema, test.name, func(w io.Writer) error { return AnalysisJSON(w, a) })
		})
	}
}

func TestOverrunIsNotTheStall(t *testing.T) {
	cause := loadCase(t, "max-poll-exceeded-by").Groups[0].Causes[0]
	if strings.Contains(cause.Text, "87") || cause.Member != "" {
		t.Errorf("member %q: %s", cause.Member, cause.Text)
	}
}

func TestStuckIsUnknownWithoutTimestamps(t *testing.T) {
	var b strings.Builder
	if err := AnalysisText(&b, loadCase(t, "no-times"), textfmt.TextOptions{All: true}); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(b.String(), "Stuck       unknown") {
		t.Error(b.String())
	}
}

func TestDeadMemberIsNotJoining(t *testing.T) {
	a := loadCase(t, "killed-and-restarted")
	joining := map[string]bool{}
	for _, lane := range Pictures(a)[0].Lanes {
		for _, s := range lane.Segments {
			joining[lane.Title()] = joining[lane.Title()] || s.State == timeline.Joining
		}
	}
	if got, want := fmt.Sprint(joining), "map[mailer-app:true mailer-app (stale):false]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestNegativeClockOffsetInJSON(t *testing.T) {
	a := loadCase(t, "commit-failed")
	a.Groups[0].Clients[0].Offset = &incident.Offset{Low: -300 * time.Microsecond}
	var b strings.Builder
	if err := AnalysisJSON(&b, a); err != nil || !strings.Contains(b.String(), `"at_least_ms": -0.3`) {
		t.Errorf("error %v in\n%s", err, b.String())
	}
}

func TestVerdictsInSchema(t *testing.T) {
	text, _ := reporttest.ReadSchema("analysis")
	for _, v := range finding.Verdicts() {
		if !bytes.Contains(text, []byte(`"`+v+`"`)) {
			t.Errorf("the schema lacks %s", v)
		}
	}
}

func TestRecordedPause(t *testing.T) {
	dir := filepath.Join("..", "..", "..", "..", "shared", "live", "10-sigstop-long-follower", "run1")
	if _, err := os.Stat(dir); err != nil {
		t.Skip("the recordings are not beside the repository")
	}
	screen := firstScreen(t, analysisOf(t, []string{filepath.Join(dir, "*.log")}))
	if !strings.Contains(screen, "Cause Process pause.") || !strings.Contains(screen, "2 Raise session.timeout.ms") {
		t.Error(screen)
	}
}
