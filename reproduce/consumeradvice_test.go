package reproduce

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/incident"
	"simulate/internal/diagnosis"
	"simulate/internal/testenv"
	"simulate/scenarios"
)

// checkFindings requires one phrase in what analyze finds, and forbids another.
func checkFindings(t *testing.T, log *Log, want, wrong string) {
	t.Helper()
	got := fmt.Sprint(diagnosis.Diagnose(log.OnlyGroup(), incident.Options{}))
	if !strings.Contains(got, want) || strings.Contains(got, wrong) {
		t.Errorf("want %q without %q in %s", want, wrong, got)
	}
}

func TestRecordedConsumerAdvice(t *testing.T) {
	for _, c := range []struct{ files, want, wrong string }{
		{"java-downgrade.*", "eviction has a consumer that failed with GROUP_ID_NOT_FOUND", "survived"},
		{"java-downgrade.client", "restart-consumer", "client-error"},
		{"java-downgrade.broker", "finish-migration", "Raise session.timeout.ms"},
		{"java-callback.*", "Slow revoke callback.", "max.poll.records"},
		{"java-callback.broker", "shorten-callback", "Slow processing."},
		{"franz-go-callback.broker", "shorten-callback", "Slow processing."},
		{"java-stuck.*", "Slow processing. c", "shorten-callback"},
		{"java-full.*", "group.consumer.max.size", "session.timeout.ms"},
		{"java-full.broker", "inconclusive", "session.timeout.ms"},
		{"java-refused.*", "migration.policy", "coordinator-lost"},
		{"java-refused.client", "migration.policy", "coordinator-lost"},
		{"java-unsubscribe.*", "inconclusive", "deployment"},
		{"java-topic-deleted.client", "Stuck offset commit.", "max.poll.records"},
		{"java-topic-deleted.client", "Subscribe by topic name", "enable.auto.commit=false"},
		{"java-topic-deleted.broker", "deleted topic", "Slow processing."},
	} {
		t.Run(c.files, func(t *testing.T) {
			checkFindings(t, readFiles("testdata/consumer/"+c.files+".log.gz"), c.want, c.wrong)
		})
	}
}

func TestUnsubscribeIsNoDeployment(t *testing.T) {
	r := must(From(t.Context(), readFiles("testdata/consumer/java-unsubscribe.*"), Options{skipFixes: true}))
	if !strings.Contains(string(r.Text), "Fault: unsubscribe() call.") {
		t.Errorf("%s", r.Text)
	}
}

func TestSimulatedConsumerAdvice(t *testing.T) {
	testenv.Long(t)
	const (
		rollout = `{ at = "10m", do = "rollout", who = "g", kind = "deployment" }`
		rolling = `{ at = "10m", do = "rolling-restart", who = "g", gap = "20s", `
		loop    = `{ at = "10m", do = "restart", who = "g-2", down = "10s", every = "1m", times = 8`
	)
	for name, c := range map[string]struct {
		fleet, events, want, wrong string
		fault                      incident.FaultKind
		best                       string // the start of the best fix's title; "" if none is proposed
	}{
		"new instance IDs": {"static = true\npod = {}", rollout, "Remove group.instance.id", "Raise", "", "dynamic membership"},
		"static scale-down": {"static = true", `{ at = "10m", do = "scale", who = "g", to = 4 }`,
			"removeMembersFromConsumerGroup", "Raise", incident.FaultDeployment, "dynamic membership"},
		"rollout":      {"pod = {}", rollout, "had no eviction", "group.instance.id", "", ""},
		"restart":      {"", rolling + `down = "10s" }`, "had no eviction", "group.instance.id", "", ""},
		"restart loop": {"", loop + "}", "short-lived members", "group.instance.id", incident.FaultDeployment, ""},
		"crash loop":   {"", loop + ", graceful = false }", "OOM", "group.instance.id", incident.FaultRestart, "close the consumer"},
		"hung librdkafka": {`client = "librdkafka"`, `{ at = "10m", do = "stall", who = "g-2", for = "1h" }`,
			"MAXPOLL", "max.poll.records", incident.FaultSlow, "limit a batch"},
		"franz-go pause": {`client = "franz-go"`, longPause, "process pause", "Raise session.timeout.ms", incident.FaultPause, "group session timeout"},
	} {
		t.Run(name, func(t *testing.T) {
			log := readLog(must(brokerLog(consumerGroup(c.fleet, c.events))))
			checkFindings(t, log, c.want, c.wrong)
			r := must(From(t.Context(), log, Options{Assume: c.fault})).Report
			fixes := strings.Join(fixTitles(&r), "; ")
			if r.Verdict != Reproduced || !strings.HasPrefix(fixes, c.best) || c.best == "" && fixes != "" || strings.Contains(fixes, "static") {
				t.Errorf("%s with fixes %q: %+v", r.Verdict, fixes, r.Remaining)
			}
		})
	}
}

func TestHealthyMigrationNeedsNoFix(t *testing.T) {
	text, _ := scenarios.Read("kip-848/migration")
	log := readLog(must(brokerLog(loaded(text))))
	checkFindings(t, log, "had no eviction", "group.instance.id")
	if r := must(From(t.Context(), log, Options{})).Report; len(r.Fixes) > 0 {
		t.Errorf("fixes %q", fixTitles(&r))
	}
}

// The log ends while the third member of a StatefulSet is down.
func TestUnfinishedRestartKeepsInstanceIDs(t *testing.T) {
	for _, protocol := range []string{"classic", "consumer"} {
		s := loaded(fmt.Appendf(nil, `duration = "14m15s"
topic = [{ name = "t", partitions = 12 }]
fleet = [{ name = "g", topics = ["t"], count = 6, static = true, config = { group.protocol = %q } }]
event = [{ at = "10m", do = "rolling-restart", who = "g", down = "80s", gap = "20s" }]`, protocol))
		faults := excerpt(t, must(brokerLog(s)), 9*time.Minute).OnlyGroup().Faults
		if faults[len(faults)-1].Successor != "" || slices.ContainsFunc(faults, func(f incident.Fault) bool { return f.Detail != incident.NoDetail }) {
			t.Errorf("%s: %+v", protocol, faults)
		}
	}
}

func TestMixedAssignorsLoop(t *testing.T) {
	fleets := ""
	for _, assignor := range []string{"range", "uniform"} {
		fleets += fmt.Sprintf(`[[fleet]]
name = %q
group = "g"
topics = ["t"]
count = 1
config = { group.protocol = "consumer", group.remote.assignor = %[1]q }
`, assignor)
	}
	s := consumerGroup(fleets, "")
	s.Duration = 3 * time.Minute
	for _, text := range [][]byte{must(brokerLog(s)), debugLog(s)} {
		checkFindings(t, readLog(text), "the same group.remote.assignor", "inconclusive")
	}
}

// Java logs each of these two revocations twice.
func TestRevocationsCountOnce(t *testing.T) {
	moves := readFiles("testdata/consumer/java-stuck.client.log.gz").OnlyGroup().Clients[0].Moves
	if revoked := slices.DeleteFunc(moves, func(m incident.PartitionMove) bool { return m.Assigned() }); len(revoked) != 2 {
		t.Errorf("%+v", revoked)
	}
}

func TestLongerBlockedRebalanceIsHarmful(t *testing.T) {
	const stall = `{ at = "2m", do = "stall", who = "g-2", for = "8m" }`
	for events, want := range map[string]Effect{stall: TradeOff, stall + `, { at = "3m", do = "scale", who = "g", to = 12 }`: Harmful} {
		r := must(From(t.Context(), readLog(must(brokerLog(consumerGroup("", events)))), Options{})).Report
		if i := slices.IndexFunc(r.Fixes, func(f Fix) bool { return f.ID == "raise-poll" }); i < 0 || r.Fixes[i].Effect != want {
			t.Errorf("%s: want %s in %+v", events, want, r.Fixes)
		}
	}
}

func TestSlowCallbackIsNamed(t *testing.T) {
	for files, want := range map[string]string{
		"java-callback.*": "slow revoke callback", "franz-go-callback.broker.*": "slow revoke callback or slow processing", "java-stuck.*": "slow processing",
	} {
		r := must(From(t.Context(), readFiles("testdata/consumer/"+files), Options{skipFixes: true})).Report
		if got := r.Causes[0].Title(incident.FaultSlow); got != want {
			t.Errorf("%s: got %q, want %q", files, got, want)
		}
	}
}
