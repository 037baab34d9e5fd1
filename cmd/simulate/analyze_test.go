package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// analyzeCases are logs that once got a wrong answer. Each has the start of the right one, the texts that the report
// must contain, and one that it must not.
var analyzeCases = []struct {
	log, verdict string
	want         []string
	wrong        string
}{
	{"generation-restarts.log", "NO PROBLEM FOUND: invoices rebalanced 3 times", nil, "slow processing"},
	{"generation-restarts-python.log", "NO PROBLEM FOUND", []string{"3 times, daily at 01:0"}, "SyncGroup"},
	{"empty-then-broker-stops.log", "NO PROBLEM FOUND", nil, "Coordinator moved"},
	{"empty-then-broker-stops-3x.log", "NO PROBLEM FOUND", nil, "Coordinator moved"},
	{"stopped-then-started.log", "EVICTION", []string{"shut down before it rejoined", "confirm it process pause"}, "1m10s"},
	{"streams-closed.log", "EVICTION", []string{"confirm it shutdown without LeaveGroup", "CloseOptions"}, "Cause Crash"},
	{"no-partitions.log", "NO PARTITIONS", []string{"topic probably did not exist"}, "Cause Normal"},
	{"missing-topic.log", "NO PARTITIONS", []string{"UNKNOWN_TOPIC_OR_PARTITION"}, "Cause Normal"},
	{"sync-fails.log", "BROKER ERROR", []string{"Unknown broker error", "too large for __consumer_offsets"}, "do not say"},
	{"never-joined.log", "CANNOT JOIN", []string{"never became a member", "Raise session.timeout.ms"}, "was removed"},
	{"time-at-both-ends.log", "EVICTION: scans lost 1 member, and then had no members (11:08:20)", nil, "11:08:21"},
	{"only-member-gone.log", "EVICTION", []string{"Impact 0.8 consumer-minutes", "shutdown without LeaveGroup"}, "waited 3h"},
	{"sarama-sessions.log", "FREQUENT REBALANCES: tickets rebalanced 5 times", nil, "coordinator move"},
	{"consumer-protocol-healthy.log", "NO PROBLEM FOUND", nil, "DEBUG"},
	{"aiokafka-bare.log", "EVICTION", []string{"confirm it slow processing", "event loop"}, "max.poll.records"},
	{"spring-deploy.log", "NO PROBLEM FOUND", []string{"looks like a deployment"}, "Metadata change"},
	{"commit-while-rebalancing.log", "INCONCLUSIVE: books rebalanced without delay", nil, "was removed"},
	{"three-restarts-clients", "EVICTION: notify lost 3 members", []string{"Cause Restart without LeaveGroup"}, "start-up lines"},
	{"restart-clients", "EVICTION", []string{"Cause Restart without LeaveGroup", "consumer.close()"}, "slow processing"},
	{"streams-clients", "EVICTION", []string{"Cause Restart without LeaveGroup", "CloseOptions"}, "3 members left"},
	{"static-clients", "EVICTION", []string{"without leaving", "longer than its session timeout"}, "cooperative"},
	{"pause-then-kill", "EVICTION", []string{"Cause Process pause. payroll-2", "2 crash or process pause 21:34:20"}, "6 times (21:34:20)"},
	{"all-leave", "POLL TIMEOUT", []string{"rebalanced 7 times"}, "noticed after"},
	{"all-leave-broker.log", "POLL TIMEOUT", []string{"rebalanced 7 times"}, "Metadata change"},
	{"consumer-poll-timeout.log", "POLL TIMEOUT", []string{"is Stable"}, "PreparingRebalance"},
	{"clock-leap.log", "EVICTION", []string{"Cause Process pause.", "up to 2m10s", "Evidence clock-leap.log:3"}, "network"},
	{"commit-after-outage.log", "EVICTION", []string{"confirm it network loss", "slow processing"}, "Cause Slow"},
	{"unreadable-record.log", "CLIENT ERROR", []string{"no rebalance problem", "ErrorHandlingDeserializer"}, "NO PROBLEM"},
	{"gradual-startup.log", "NO PROBLEM FOUND", []string{"gradual startup"}, "keeps creating"},
	{"nightly-exit.log", "EVICTION", []string{"job that exits without LeaveGroup", "4 times, daily at 03:10"}, "Possible cause"},
	{"unknown-error.log", "INCONCLUSIVE", []string{"Topic authorization failed for topics [rates]"}, "NO PROBLEM"},
}

// Unlike a cooperative member, an eager one has given up its partitions by then, so their records may be processed twice.
func TestACommitDuringAnEagerRejoinIsRejected(t *testing.T) {
	log, err := os.ReadFile(filepath.Join("testdata", "cases", "commit-while-rebalancing.log"))
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "eager.log")
	save(t, file, strings.ReplaceAll(string(log), "cooperative-sticky", "range"))
	screen := screenOf(t, "analyze", file, "--verbose")
	wantAll(t, screen, "COMMIT REJECTED", "; 0 healthy evictions")
	wantNone(t, screen, "was removed")
}

func TestAnalyzeCases(t *testing.T) {
	for _, c := range analyzeCases {
		t.Run(c.log, func(t *testing.T) {
			text, err := simulate("analyze", filepath.Join("testdata", "cases", c.log), "--verbose")
			text = strings.Join(strings.Fields(text), " ")
			if err != nil || !strings.HasPrefix(text, c.verdict) || strings.Contains(text, c.wrong) {
				t.Errorf("error %v; want %q without %q in\n%s", err, c.verdict, c.wrong, text)
			}
			for _, want := range c.want {
				if !strings.Contains(text, want) {
					t.Errorf("want %q in\n%s", want, text)
				}
			}
		})
	}
}

func TestClientOfConsumerProtocolInJSON(t *testing.T) {
	text, err := simulate("analyze", "testdata/cases/consumer-poll-timeout.log", "--format", "json")
	if err != nil || !strings.Contains(text, `"protocol": "consumer"`) {
		t.Errorf("error %v in\n%s", err, text)
	}
}

func TestManualCommitsAreNoLag(t *testing.T) {
	if text, err := simulate("run", "testdata/cases/manual-commit.toml"); err != nil || !strings.HasPrefix(text, "OK") {
		t.Errorf("error %v in\n%s", err, text)
	}
}

func TestDecidingLineComesFirst(t *testing.T) {
	text, _ := simulate("analyze", "../../docs/examples/checkout-*.log")
	text = strings.Join(strings.Fields(text), " ")
	for _, want := range []string{"Evidence checkout-consumer.log:5", "session timed out", "about 1m00s", "Fix 1 Shorten the pauses", "to 2m."} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
}

func TestAnalyzeFitsOneScreen(t *testing.T) {
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	inputs := []string{"docs/examples/checkout-broker.log", "docs/examples/checkout-consumer.log", "docs/examples/checkout-*.log"}
	examples := len(inputs)
	for _, c := range analyzeCases {
		inputs = append(inputs, "cmd/simulate/testdata/cases/"+c.log)
	}
	t.Chdir(filepath.Join(here, "../.."))
	lab, _ := filepath.Glob("internal/lab/testdata/incidents/*")
	for _, dir := range lab {
		inputs = append(inputs, dir, dir+"/server.log.gz", dir+"/*_*.log.gz")
	}
	t.Chdir(t.TempDir()) // the next command writes a file
	for _, dir := range []string{"docs", "cmd", "internal"} {
		if err := os.Symlink(filepath.Join(here, "../..", dir), dir); err != nil {
			t.Skip(err)
		}
	}
	for i, input := range inputs {
		t.Run(input, func(t *testing.T) {
			text, err := simulate("analyze", input)
			if err != nil {
				t.Fatal(err)
			}
			next := checkScreen(t, text)
			if i >= testenv.Scale(examples, examples+len(analyzeCases)) {
				return // simulating all of them takes minutes
			}
			if _, err := simulate(next...); err != nil && !strings.HasPrefix(err.Error(), "exit code 1:") {
				t.Errorf("simulate %v: %v", next, err)
			}
		})
	}
}
