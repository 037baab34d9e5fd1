package reproduce

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/brokerlog"
	"simulate/internal/diagnosis"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/testenv"
	"simulate/scenarios"
	"simulate/sim/scenario"
)

// consumerGroup is six consumers with default timers.
func consumerGroup(fleet, events string) *scenario.Scenario {
	return loaded(fmt.Appendf(nil, `duration = "30m"
topic = [{ name = "t", partitions = 42 }]
event = [%s]
[[fleet]]
name = "g"
topics = ["t"]
count = 6
start = { every = "1100ms" }
config = { group.protocol = "consumer" }
%s`, events, fleet))
}

// excerpt reads a broker log from a time on.
func excerpt(t *testing.T, text []byte, from time.Duration) *Log {
	o := logs.Options{Since: logs.Instant(brokerlog.Epoch.UnixNano()).Add(from)}
	return must(Read(t.Context(), must(logs.Open([]string{logs.Stdin}, bytes.NewReader(text), o))))
}

func fixTitles(r *Reproduction) (all []string) {
	for _, f := range r.Fixes {
		all = append(all, f.Title)
	}
	return all
}

const (
	longPause = `{ at = "10m", do = "pause", who = "g-2", for = "70s" }`
	longStall = `{ at = "10m", do = "stall", who = "g-2", for = "8m" }`
	scaleUp   = `, { at = "10m20s", do = "scale", who = "g", to = 7 }`
)

// Each fault is found and reproduced from the whole broker log and from an excerpt, at INFO and at DEBUG level.
func TestConsumerFaults(t *testing.T) {
	testenv.Long(t)
	for name, c := range map[string]struct {
		fleet, events string
		want          incident.FaultKind
	}{
		"crash":             {"", `{ at = "10m", do = "kill", who = "g-2" }`, incident.FaultCrash},
		"restart":           {"", `{ at = "10m", do = "restart", who = "g-2", down = "10s", graceful = false }`, incident.FaultRestart},
		"pause":             {"", longPause, incident.FaultPause},
		"recurring pause":   {"", `{ at = "10m", do = "pause", who = "g-2", for = "70s", every = "4m", times = 4 }`, incident.FaultPause},
		"network":           {"", `{ at = "10m", do = "drop", who = "g", for = "90s" }`, incident.FaultNetwork},
		"stall":             {"", longStall, incident.FaultSlow},
		"stall with a join": {"", longStall + scaleUp, incident.FaultSlow},
		"static stall":      {"static = true", longStall, incident.FaultSlow},
		"librdkafka stall":  {`client = "librdkafka"`, longStall, incident.FaultSlow},
		"librdkafka fenced": {`client = "librdkafka"`, longStall + scaleUp, incident.FaultSlow},
		"franz-go fenced":   {`client = "franz-go"`, `{ at = "10m", do = "slow-revoke", who = "g-2", for = "2m" }` + scaleUp, incident.FaultSlow},
		"rolling restart":   {"", `{ at = "10m", do = "rolling-restart", who = "g", down = "10s", gap = "20s" }`, incident.FaultDeployment},
		"rollout":           {"pod = {}", `{ at = "10m", do = "rollout", who = "g", kind = "deployment" }`, incident.FaultDeployment},
		"scale down":        {"", `{ at = "10m", do = "scale", who = "g", to = 4 }`, incident.FaultDeployment},
		"static restart":    {"static = true", `{ at = "10m", do = "rolling-restart", who = "g", down = "10s", gap = "20s" }`, incident.FaultDeployment},
		"static too late":   {"static = true", `{ at = "10m", do = "rolling-restart", who = "g", down = "55s", gap = "20s" }`, incident.FaultDeployment},
		"static killed":     {"static = true", `{ at = "10m", do = "restart", who = "g-2", down = "10s", graceful = false }`, incident.FaultRestart},
		"rollback":          {"", `{ at = "10m", do = "rolling-restart", who = "g", down = "10s", gap = "20s", config = { group.protocol = "classic" } }`, incident.FaultDeployment},
	} {
		s := consumerGroup(c.fleet, c.events)
		for level, text := range map[string][]byte{"INFO": must(brokerLog(s)), "DEBUG": debugLog(s)} {
			for _, from := range []time.Duration{0, 9 * time.Minute, 10*time.Minute + 30*time.Second} {
				log := excerpt(t, text, from)
				if len(log.Analysis.Groups) == 0 || from > 10*time.Minute && c.want != incident.FaultSlow {
					continue
				}
				r, err := From(t.Context(), log, Options{Assume: c.want, skipFixes: true})
				if err != nil {
					t.Errorf("%s, %s from %v: %v", name, level, from, err)
					continue
				}
				listed := slices.ContainsFunc(log.OnlyGroup().Faults, func(f incident.Fault) bool { return slices.Contains(f.Kinds, c.want) })
				if !listed || r.Report.Verdict != Reproduced {
					t.Errorf("%s, %s from %v: listed %t, %s: %+v", name, level, from, listed, r.Report.Verdict, r.Report.Remaining)
				}
				holds(t, name, r.Text)
			}
		}
	}
}

func TestConsumerBuiltIns(t *testing.T) {
	testenv.Long(t)
	for _, name := range scenarios.Names() {
		if !strings.HasPrefix(name, "kip-848/") {
			continue
		}
		text, _ := scenarios.Read(name)
		for level, log := range map[string][]byte{"INFO": must(brokerLog(loaded(text))), "DEBUG": debugLog(loaded(text))} {
			r, want := must(From(t.Context(), readLog(log), Options{})).Report, Reproduced
			if name == "kip-848/migration-disabled" {
				want = NotReproduced
			}
			if r.Verdict != want || slices.Contains(fixTitles(&r), "cooperative-sticky") {
				t.Errorf("%s, %s: %s with fixes %q: %+v", name, level, r.Verdict, fixTitles(&r), r.Remaining)
			}
		}
	}
}

// A group that waits in Reconciling waits as long in the scenario. At INFO level, the report says that it cannot tell.
func TestStuckReconciling(t *testing.T) {
	s := consumerGroup("", `{ at = "10m", do = "stall", who = "g-2", for = "3m20s" }`+scaleUp)
	r := must(From(t.Context(), excerpt(t, debugLog(s), 9*time.Minute), Options{}))
	waited := readLog(debugLog(loaded(r.Text))).OnlyGroup().Reconciliation.Slowest.For()
	if r.Report.Verdict != Reproduced || r.Report.EpochsOnly || (waited-3*time.Minute).Abs() > 10*time.Second {
		t.Errorf("waited %v: %+v", waited, r.Report)
	}
	if r := must(From(t.Context(), readLog(must(brokerLog(s))), Options{})).Report; !r.EpochsOnly || len(r.Hypotheses) > 0 {
		t.Errorf("at INFO level: %+v", r)
	}
}

func TestGroupSessionFix(t *testing.T) {
	log := readLog(must(brokerLog(consumerGroup("", longPause))))
	r := must(From(t.Context(), log, Options{Assume: incident.FaultPause})).Report
	f := r.Fixes[0]
	want := []string{"fleet.g.config.consumer.session.timeout.ms=2m", "broker.group.consumer.max.session.timeout.ms=120000"}
	if !slices.Equal(f.Outcomes[0].Set, want) || f.Outcomes[0].HealthyEvictions != 0 || r.Current[0].HealthyEvictions != 1 ||
		slices.ContainsFunc(f.Config, func(line string) bool { return len("Option A "+line) > 80 }) ||
		!strings.HasPrefix(f.Config[0], "kafka-configs.sh") || !strings.Contains(f.Notes[0], "group.consumer.max.session.timeout.ms") {
		t.Errorf("%+v", f)
	}
	r = must(From(t.Context(), log, Options{Assume: incident.FaultPause, Set: []Set{{"group.consumer.max.session.timeout.ms", "10m"}}})).Report
	if got := r.Fixes[0].Outcomes[0].Set; !slices.Equal(got, want[:1]) {
		t.Errorf("with a known limit: %q", got)
	}
}

func TestConsumerOptions(t *testing.T) {
	log := readLog(must(brokerLog(consumerGroup("", longPause))))
	for want, o := range map[string]Options{
		"--client sarama: the logs show the consumer protocol":         {Client: "sarama"},
		"--set group.protocol=classic: the logs show a consumer group": {Set: []Set{{"group.protocol", "classic"}}},
		"refuses session.timeout.ms with group.protocol=consumer":      {Set: []Set{{"session.timeout.ms", "30s"}}},
		`--set consumer.session.timeout.ms=soon: "soon" is not`:        {Set: []Set{{"consumer.session.timeout.ms", "soon"}}},
		`consumer.session.timeout.ms = "20s"  # given`:                 {Set: []Set{{"group.consumer.session.timeout.ms", "20s"}}},
		`consumer.session.timeout.ms = "2m"  # given`:                  {Set: []Set{{"consumer.session.timeout.ms", "2m"}}},
	} {
		o.skipFixes = true
		r, err := From(t.Context(), log, o)
		got := fmt.Sprint(err)
		if err == nil {
			got = string(r.Text)
		}
		if !strings.Contains(got, want) {
			t.Errorf("no %q in %s", want, got)
		}
	}
}

// Without debug logging, a librdkafka log does not show the protocol.
func TestProtocolFromFlag(t *testing.T) {
	log := readText(t, "%4|1798158799.861|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 168ms\n")
	r := must(From(t.Context(), log, Options{Set: []Set{{"group.protocol", "consumer"}}}))
	if r.Report.Verdict != Approximated || !loaded(r.Text).UsesConsumerProtocol() {
		t.Errorf("%s", r.Text)
	}
}

func TestMissingEpochs(t *testing.T) {
	text := bytes.Replace(must(brokerLog(consumerGroup("", longPause))), []byte("epoch to 9 "), []byte("epoch to 19 "), 1)
	r := must(From(t.Context(), readLog(text), Options{skipFixes: true})).Report
	if r.Verdict != PartlyReproduced || r.Remaining[0].Logged != "a gap of 10 epochs" {
		t.Errorf("%s: %+v", r.Verdict, r.Remaining)
	}
}

// Each recording has the coordinator's INFO log and the log of the consumer with the fault.
func TestConsumerRecordings(t *testing.T) {
	for name, want := range map[string]struct{ broker, client, both string }{
		"java-network":      {"pause, network, slow-processing", "coordinator-move, network", "network"},
		"java-stuck":        {"", "slow-processing", "slow-processing"},
		"java-downgrade":    {"crash, pause, network", "pause, network", "pause, network"},
		"librdkafka-stall":  {"pause, network, slow-processing", "slow-processing", "slow-processing"},
		"librdkafka-pause":  {"pause, network, slow-processing", "pause, network", "pause, network"},
		"franz-go-callback": {"slow-processing", "slow-processing", "slow-processing"},
		"franz-go-network":  {"pause, network, restart", "coordinator-move, network", "network"},
	} {
		for files, want := range map[string]string{"broker": want.broker, "client": want.client, "*": want.both} {
			log := readFiles("testdata/consumer/" + name + "." + files + ".log.gz")
			r := must(From(t.Context(), log, Options{skipFixes: true})).Report
			var got []incident.FaultKind
			for _, h := range r.Hypotheses {
				got = append(got, h.Fault)
			}
			if kindList(got) != want || r.Verdict != Reproduced && r.Verdict != Approximated || r.Protocol == Classic {
				t.Errorf("%s, %s: %s %s %v, want %s", name, files, r.Protocol, r.Verdict, got, want)
			}
			if f := diagnosis.Diagnose(log.OnlyGroup(), incident.Options{})[0]; f.Verdict.Problem() != (want != "") || f.Verdict == finding.NoProblem {
				t.Errorf("%s, %s: analyze says %s", name, files, f.Verdict)
			}
		}
	}
}
