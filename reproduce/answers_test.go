package reproduce

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/incident"
	"simulate/internal/testenv"
)

func TestEvictionExplainsTheWaitOnABusyBroker(t *testing.T) {
	text := string(must(os.ReadFile("testdata/oom.log")))
	for stabilized, stall := range map[string]bool{"44,1": false, "44,2": false, "44,3": false, "45,8": false, "58,3": true} {
		r := must(From(t.Context(), readText(t, strings.ReplaceAll(text, "10:03:44,3", "10:03:"+stabilized)), Options{skipFixes: true}))
		if got := verbs(r); strings.Contains(got, "stall") != stall || (len(r.Report.Hypotheses) > 1) != stall {
			t.Errorf("stabilized at %s: events %s, hypotheses %v", stabilized, got, r.Report.Hypotheses)
		}
	}
}

func TestNamesDoNotCollideWithTheLog(t *testing.T) {
	for _, name := range []string{"oom.log", "pause-client.log"} {
		text := string(must(From(t.Context(), fixture(t, name), Options{skipFixes: true})).Text)
		if strings.Contains(text, `"pay-2"`) || !strings.Contains(text, `who = "pay-sim-`) || !strings.Contains(text, "# pay-2 in the logs") {
			t.Errorf("%s:\n%s", name, text)
		}
	}
}

func TestLongerTimeoutIsATradeOff(t *testing.T) {
	for files, setting := range map[string]string{
		"pause-broker.log pause-client.log": "session.timeout.ms=180000",
		"poll-timeouts.log":                 "max.poll.interval.ms=180000",
		"kafkajs-removed.log":               "rebalanceTimeout: 90000,",
	} {
		fixes := must(From(t.Context(), fixture(t, strings.Fields(files)...), Options{})).Report.Fixes
		if !slices.ContainsFunc(fixes, func(f Fix) bool { return slices.Contains(f.Config, setting) && f.Effect == TradeOff }) {
			t.Errorf("%s: want %s as a trade-off in %+v", files, setting, fixes)
		}
	}
}

func TestBlockers(t *testing.T) {
	for _, c := range []struct {
		files, cause string
		verdict      Verdict
	}{
		{"brokers-down.log", "all brokers are down", Approximated},
		{"unauthorized.log", "GROUP_AUTHORIZATION_FAILED", NotReproduced},
		{"no-common-assignor.json oom.log", "No common assignor", PartlyReproduced},
	} {
		r := must(From(t.Context(), fixture(t, strings.Fields(c.files)...), Options{})).Report
		if r.Verdict != c.verdict || r.Blocker == nil || !strings.Contains(r.Blocker.Cause, c.cause) || (len(r.Fixes) > 0) != (c.verdict == PartlyReproduced) {
			t.Errorf("%s: %s, %+v, %d fixes", c.files, r.Verdict, r.Blocker, len(r.Fixes))
		}
	}
	if _, err := From(t.Context(), fixture(t, "no-common-assignor.json"), Options{}); !strings.Contains(fmt.Sprint(err), "No common assignor") {
		t.Errorf("the error does not name the fault: %v", err)
	}
}

func TestHypothesesListTheirOwnSettings(t *testing.T) {
	all := must(From(t.Context(), fixture(t, "late-join.log"), Options{skipFixes: true})).Report.Hypotheses
	if got := fmt.Sprint(all[0].Assumes, all[1].Assumes); got != "[] [session.timeout.ms=300000]" {
		t.Error(got)
	}
}

func clientIncident(t *testing.T, fleet, event string) *Log {
	return logOf(t, fmt.Sprintf(`
duration = "10m"
topic = [{ name = "t", partitions = 12 }]
fleet = [{ name = "app", topics = ["t"], count = 3, start = { every = "200ms" }, %s }]
event = [{ at = "100s", who = "app-2", %s }]
`, fleet, event))
}

func TestCustomClientIDsLeaveCandidates(t *testing.T) {
	report := func(fleet, event string) Reproduction {
		return must(From(t.Context(), clientIncident(t, fleet, event), Options{skipFixes: true})).Report
	}
	// The successor gives no reason, and joins one session timeout before the eviction.
	text := regexp.MustCompile(`need to re-join[^)]*`).ReplaceAllString(string(must(os.ReadFile("testdata/oom.log"))), "not provided")
	r := must(From(t.Context(), readText(t, strings.ReplaceAll(text, "10:03:10", "10:02:59")), Options{skipFixes: true})).Report
	if r.Causes[0].Faults[0] != incident.FaultRestart || !slices.ContainsFunc(r.Hypotheses, func(h Hypothesis) bool { return h.Fault == incident.FaultNetwork && h.Fits }) {
		t.Errorf("librdkafka drops its member ID: %+v", r.Hypotheses)
	}
	if r = report(`client = "kafkajs"`, `do = "stall", for = "1m"`); !r.Causes[0].Handler {
		t.Errorf("slow kafkajs handler: %+v", r.Causes)
	}
	if r = report(`client = "java"`, `do = "pause", for = "1m"`); r.Causes[0].Handler {
		t.Errorf("Java sends heartbeats in the background: %+v", r.Causes)
	}
}

func TestFrameworksGiveValidScenarios(t *testing.T) {
	testenv.Long(t)
	for client, config := range map[string]string{"spring": "concurrency = 2", "streams": "num.stream.threads = 2", "connect": ""} {
		for _, event := range []string{`do = "pause", for = "1m"`, `do = "restart", down = "5s"`} {
			log := clientIncident(t, fmt.Sprintf("client = %q, config = { %s }", client, config), event)
			for _, given := range []string{"", client} {
				r := must(From(t.Context(), log, Options{Client: given, Budget: 30, skipFixes: given == ""}))
				name := fmt.Sprintf("%s, %s, --client %q", client, event, given)
				if given != "" && r.Report.Verdict != Reproduced {
					t.Errorf("%s: %s", name, r.Report.Verdict)
				}
				holds(t, name, r.Text)
			}
		}
	}
}
