package main

import (
	"bytes"
	"compress/gzip"
	"os"
	"slices"
	"strings"
	"testing"

	"simulate/internal/testenv"
	"simulate/scenarios"
	"simulate/sim/consumers"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func example(name string) string {
	text, _ := scenarios.Read(name)
	return string(text)
}

func change(t *testing.T, text string, edits ...edit) *editResult {
	t.Helper()
	r := must(applyEdits(text, 0, edits))
	if r.Refused != "" {
		t.Errorf("%v was refused: %s", edits, r.Refused)
	}
	return r
}

const inline = `duration = "10m"
topic = [{ name = "t", partitions = 6 }]
fleet = [{ name = "f", topics = ["t"], count = 3, client = "sarama", config = { "Consumer.Group.Session.Timeout" = "17s" } }]
event = [{ at = "1m", do = "kill", who = "f-2" }]
`

func TestSlidersOfEveryClient(t *testing.T) {
	for _, p := range consumers.Profiles() {
		t.Run(p.Name, func(t *testing.T) {
			r := change(t, example("rolling-restart"), edit{Key: "client", Value: p.Name})
			for id, value := range map[string]string{"session": "20000", "heartbeat": "1000", "poll": "120000", "members": "8"} {
				if r = change(t, r.Text, edit{Key: r.Controls[id].Key, Value: value}); r.Controls[id].Value != value {
					t.Errorf("%s is %s, want %s", id, r.Controls[id].Value, value)
				}
			}
			if r = change(t, r.Text, edit{Key: "client", Value: "java"}); !strings.HasPrefix(r.Text, "# A deployment") {
				t.Errorf("the comments are lost:\n%s", r.Text)
			}
		})
	}
}

func TestSettingUnderTheClientsOwnName(t *testing.T) {
	for e, want := range map[*edit]string{
		{Key: "client", Value: "java"}:                     "17000",
		{Key: "config.session.timeout.ms", Value: "20000"}: "20000",
	} {
		if got := change(t, inline, *e).Controls["session"].Value; got != want {
			t.Errorf("%v: the session timeout is %s, want %s", e, got, want)
		}
	}
}

func TestProtocolSwitch(t *testing.T) {
	r := change(t, example("rolling-restart"))
	for _, step := range [][2]string{
		{"protocol", "consumer"}, {"session", "60000"}, {"heartbeat", "10000"}, {"assignor", "range"}, {"assignor", ""},
		{"assignor", "uniform"}, {"protocol", "classic"}, {"assignor", `["range", "cooperative-sticky"]`},
	} {
		id, value := step[0], step[1]
		if r = change(t, r.Text, edit{Key: r.Controls[id].Key, Value: value}); r.Controls[id].Value != value {
			t.Errorf("%s is %s, want %s", id, r.Controls[id].Value, value)
		}
	}
	if warnings := must(load(r.Text)).Warnings; len(warnings) > 0 {
		t.Errorf("settings were left behind: %v", warnings)
	}
}

func TestRefusedEditKeepsTheText(t *testing.T) {
	for e, want := range map[*edit]string{
		{Key: "config.heartbeat.interval.ms", Value: "30000"}: "17s",
		{Key: "config.group.protocol", Value: "consumer"}:     "consumer",
		{Key: "count", Value: "1"}:                            "f-2",
		{Fault: "pause", For: "soon"}:                         "soon",
	} {
		if r := must(applyEdits(inline, 0, []edit{*e})); r.Text != inline || r.Note != "" || !strings.Contains(r.Refused, want) {
			t.Errorf("%v: refused %q, note %q, text:\n%s", e, r.Refused, r.Note, r.Text)
		}
	}
}

func TestFaults(t *testing.T) {
	// A member leaves and returns, which makes two rebalances. The example has 13 without the fault.
	for fault, want := range map[string][2]float64{
		"pause": {15, 1}, "crash": {15, 0}, "deployment": {25, 0},
		"stall": {13, 0}, "drop": {15, 1}, "scale-up": {14, 0},
	} {
		text := strings.Replace(example("rolling-restart"), `"20m"`, `"40m"`, 1)
		f := must(run(change(t, text, edit{Fault: fault, For: "60s"}).Text, func(float64) {})).Figures
		if got := [2]float64{f[2].Value, f[1].Value}; got != want {
			t.Errorf("%s: %v rebalances and healthy evictions, want %v", fault, got, want)
		}
	}
}

func TestFaultThatOutlastsTheRun(t *testing.T) {
	for at, want := range map[string]bool{"5m": false, "7m": true} {
		if note := change(t, inline, edit{Fault: "deployment", At: at, For: "1m"}).Note; strings.Contains(note, "outlasts") != want {
			t.Errorf("at %s: %s", at, note)
		}
	}
}

func TestEveryExampleRuns(t *testing.T) {
	testenv.Long(t)
	for _, name := range scenarios.Names() {
		t.Run(name, func(t *testing.T) {
			if _, err := run(change(t, example(name)).Text, func(float64) {}); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestLimits(t *testing.T) {
	for want, text := range map[string]string{
		"KiB of TOML": inline + strings.Repeat("#", maxScenarioBytes),
		"members":     strings.Replace(inline, `"kill", who = "f-2"`, `"scale", who = "f", to = 5000`, 1),
		"partitions":  strings.Replace(inline, "= 6", "= 90000", 1),
		"events":      strings.NewReplacer("10m", "1000h", `"kill"`, `"restart", every = "20s"`).Replace(inline),
	} {
		t.Run(want, func(t *testing.T) {
			if want == "events" {
				testenv.Long(t)
			}
			if _, err := run(text, func(float64) {}); err == nil || !strings.Contains(err.Error(), want+"; reduce it") {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestImport(t *testing.T) {
	if report := must(importConfig("group.id=a\nsesion.timeout.ms=9000", "")).Report; !strings.Contains(report, "sesion.timeout.ms") {
		t.Errorf("a misspelled key is not reported: %s", report)
	}
	for _, config := range []string{
		"group.id=billing\nsession.timeout.ms=17000\nssl.key.password=hunter2",
		`{"group.id": "billing", "session.timeout.ms": 17000, "sasl.password": "hunter2"}`,
		"spring:\n  kafka:\n    consumer:\n      group-id: billing\n      properties:\n        session.timeout.ms: 17000\n",
		inline,
	} {
		text := must(importConfig(config, "")).Text
		if change(t, text).Controls["session"].Value != "17000" || strings.Contains(text, "hunter2") {
			t.Errorf("%s\nbecame\n%s", config, text)
		}
	}
}

func TestImportSnapshot(t *testing.T) {
	cluster := string(must(os.ReadFile("../../internal/snapshot/testdata/version1.jsonl")))
	if _, err := importConfig(cluster, "missing"); err == nil || !strings.Contains(err.Error(), "missing") {
		t.Errorf("an unknown group: got %v", err)
	}
	if text := must(importConfig(cluster, "billing")).Text; !strings.Contains(text, "measured") || len(must(load(text)).Scenario.Fleets) != 1 {
		t.Errorf("got\n%s", text)
	}
}

// A compressed log with the newest line first needs a temporary copy, and a browser has no disk for it.
func TestLogsInMemory(t *testing.T) {
	t.Setenv("TMPDIR", os.DevNull)
	lines := slices.Collect(bytes.Lines(must(os.ReadFile("../../docs/examples/checkout-broker.log"))))
	slices.Reverse(lines)
	var reversed bytes.Buffer
	w := gzip.NewWriter(&reversed)
	must(w.Write(slices.Concat(lines...)))
	must(0, w.Close())
	q := request{Group: "checkout", Files: []logFile{
		{Name: "private.log", data: reversed.Bytes()},
		{Name: "private.log", data: must(os.ReadFile("../../docs/examples/checkout-consumer.log"))},
	}}
	analysis := must(q.analyze())
	page := string(analysis.Groups) + analysis.Report
	for _, want := range []string{"Process pause", "has failed, removing it", "2-private.log"} {
		if !strings.Contains(page, want) {
			t.Errorf("the analysis lacks %q", want)
		}
	}
	text := must(q.reproduce()).Text
	if r := must(applyEdits(text, 0, []edit{{Key: "count", Value: "5"}})); r.Refused == "" {
		t.Error("members were added that never start")
	}
	if strings.Contains(text, "private") || strings.Contains(text, "#") {
		t.Error("the scenario cites the logs")
	}
	if evictions := must(run(text, func(float64) {})).Figures[1]; evictions.Value != 1 {
		t.Errorf("got %v, want 1", evictions)
	}
}

func TestMessages(t *testing.T) {
	for message, want := range map[string]string{
		`{"op": "example", "name": "rolling-restart"}`: `{"result":"# A deployment`,
		`{"op": "run", "text": "\n= 1"}`:               `{"problems":[{"line":2,`,
		`{"op": "analyze"}`:                            `"text":"there are no logs;`,
		`{"op": "tune"}`:                               `"text":"unknown operation`,
	} {
		if got := handle(message, nil, func(float64) {}); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", message, got, want)
		}
	}
}
