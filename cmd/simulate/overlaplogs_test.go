package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"simulate/internal/answer"
	"simulate/internal/testenv"
)

// overlapScenario draws a planned change during which one member may hang, pause, lose its network or crash.
func overlapScenario(seed uint64) (text, client string) {
	r := rand.New(rand.NewPCG(seed, 2))
	pick := func(values ...string) string { return values[r.IntN(len(values))] }
	client = pick("java", "java-3.9", "spring", "streams", "librdkafka", "franz-go", "sarama", "kafka-go", "kafkajs", "kafka-python", "aiokafka")
	size, at, head := 3+r.IntN(4), 300+r.IntN(60), pick("", "", "kafka = \"3\"\n")
	static := r.IntN(4) == 0 && client != "kafka-go" && client != "kafkajs"
	fleet := fleetOf(client, size, pick("2s", "5s", "15s"), static)
	if slices.Contains([]string{"java", "spring", "librdkafka", "franz-go"}, client) && r.IntN(3) == 0 {
		fleet += "\nconfig.partition.assignment.strategy = \"cooperative-sticky\""
	}
	if static && r.IntN(2) == 0 {
		fleet += "\nconfig.session.timeout.ms = " + pick("90000", "120000", "180000")
	}
	change := pick(`do = "rolling-restart", down = "5s", gap = "20s"`, fmt.Sprintf(`do = "scale", to = %d`, size+1+r.IntN(2)))
	if kind := pick("deployment", "deployment", "statefulset", "", ""); kind != "" {
		fleet, change = fleet+fmt.Sprintf("\npod.kind = %q", kind), fmt.Sprintf(`do = "rollout", kind = %q`, kind)
	}
	fault := pick(`do = "stall", for = "100s"`, `do = "stall", for = "7m"`, `do = "pause", for = "75s"`, `do = "drop", for = "75s"`, `do = "kill"`)
	return fmt.Sprintf(`%sseed = %d
duration = "20m"
brokers.count = 3
topic = [{ name = "t", partitions = 12 }]
event = [{ at = "%ds", who = "app", %s }, { at = "%ds", who = "app-%d", %s }]
[[fleet]]
name = "app"
topics = ["t"]
start.every = "370ms"
%s
`, head, seed, at, change, at-25+r.IntN(40), 1+r.IntN(size), fault, fleet), client
}

// wordsFor has the words by which analyze lists the cause that run finds.
var wordsFor = map[answer.Fault]*regexp.Regexp{
	answer.Stall:      regexp.MustCompile(`(?i)slow processing|slow handler|poll timeout|stops polling|\bhang\b|\bhung\b`),
	answer.Pause:      regexp.MustCompile(`(?i)pause`),
	answer.Network:    regexp.MustCompile(`(?i)network|cut off`),
	answer.Crash:      regexp.MustCompile(`(?i)crash|without LeaveGroup`),
	answer.Deployment: regexp.MustCompile(`(?i)deployment|shutdown|without LeaveGroup`),
}

// If analyze reports a problem in a log, whole or filtered, its first screen lists the cause that run finds. "make
// answer-check" draws more.
func TestAnswerCheckOfOverlaps(t *testing.T) {
	file, count := filepath.Join(t.TempDir(), "app.log"), cmp.Or(*answersCount, testenv.Scale(12, 150))
	filters := []string{"", "Preparing to rebalance|Stabilized", "has failed|has left|Stabilized"}
	problems, omissions := map[string]int{}, map[string]int{}
	for i := range count {
		seed := *answersFrom + uint64(i)
		text, client := overlapScenario(seed)
		cause, _ := firstFault(t, text)
		if wordsFor[cause] == nil {
			continue
		}
		save(t, file+".toml", text)
		log, err := simulate("run", file+".toml", "--no-verify", "--format", "broker-log")
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for _, filter := range filters {
			kept := keepLines(asInProduction(seed, client)("log", log), regexp.MustCompile(filter).MatchString)
			if kept == "" {
				continue
			}
			save(t, file, kept)
			a := answerTo(t, file)
			if a.Verdict == "no-problem-found" || a.Verdict == "inconclusive" { // a short fault leaves no trace
				continue
			}
			if problems[filter]++; !wordsFor[cause].MatchString(a.screen) {
				omissions[filter]++
				t.Logf("seed %d, lines with %q: %s is not listed: %s", seed, filter, cause, a.Summary)
				if *answersDir != "" {
					save(t, filepath.Join(*answersDir, fmt.Sprintf("overlap-%d.toml", seed)), text)
				}
			}
		}
	}
	for _, filter := range filters {
		n := problems[filter]
		t.Logf("lines with %q: %d of %d problems lack their cause", filter, omissions[filter], n)
		if 3*n < count || float64(n-omissions[filter]) < answerFloor*float64(n) {
			t.Errorf("fewer than %.0f%% list the cause, or too few have a problem", 100*answerFloor)
		}
	}
}

// Each case has a fault that a planned change or a filter disguises.
func TestDisguisedFaults(t *testing.T) {
	hang := rolloutOf("deployment") + eventAt("290s", "stall", `who = "app-1"`, `for = "9m"`)
	migration := eventAt("5m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "30s"`, `config = { "group.protocol" = "consumer" }`) +
		eventAt("12m", "broker-restart", `broker = "coordinator(app)"`, `down = "1m"`)
	restart := eventAt("275s", "restart", `who = "app-1"`, `down = "3s"`)
	cutOff := eventAt("341s", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "20s"`) +
		eventAt("329s", "drop", `who = "app-3"`, `for = "75s"`)
	slowWrites := eventAt("8m", "slow-append", `append = "8s"`, `for = "3m"`) + eventAt("510s", "restart", `who = "app-1"`, `down = "5s"`)
	const phases, ends, session = "Preparing to rebalance|Stabilized", "has failed|has left|Stabilized", "session.timeout.ms = 120000"
	java, static := fleetOf("java", 4, "15s", false), fleetOf("java", 4, "15s", true)
	for _, c := range testenv.Sample([]struct{ name, fleet, config, events, filter, command, want, never string }{
		{"a hang in a rollout", java, "", hang, "", "analyze", `probably hung.*then a kill exit code 137`, "stop without LeaveGroup"},
		{"that hang in reproduce", java, "", hang, "", "reproduce", `^REPRODUCED: slow processing.*what blocks`, `Try A (Longer|Shorter session)`},
		{
			"a hang of librdkafka", fleetOf("librdkafka", 4, "3s", false), "", hang, "", "reproduce",
			`^REPRODUCED: slow processing.*what blocks`, `Try A (Longer|Shorter session)`,
		},
		{
			"new instance IDs in a filtered log", static, session, rolloutOf("deployment"), phases, "analyze",
			`seems filtered.* 0-\d healthy.*deployment with new instance IDs.*Collect Every line`, "Fix 1",
		},
		{
			"those instance IDs in reproduce", static, session, rolloutOf("deployment"), phases, "reproduce",
			`cannot decide.*deployment with new instance IDs`, "Try A",
		},
		{
			"a restart of Streams in a filtered log", fleetOf("streams", 4, "15s", false), "", rolloutOf("statefulset"), phases, "analyze",
			`shutdown without LeaveGroup`, "Scale in",
		},
		{
			"a migration of members that are older than the log", fleetOf("librdkafka", 6, "2s", false), "", restart + migration, "^.2026-01-01 00:(0[2-9]|[1-9])",
			"analyze", `^(NO PROBLEM|INCONCLUSIVE)`, "no deployment\\.",
		},
		{
			"slow writes in a log without the starts of rebalances", fleetOf("kafka-go", 4, "2s", false), "", slowWrites, ends, "analyze",
			`rebalanced \d\d times.*seems filtered.*broker fault.*Collect Every line`, "no replacement|Next: simulate reproduce",
		},
		{"a hang in such a log", java, "", hang, ends, "analyze", `then a kill`, "Fix 1"},
		{"a migration and a broker restart", java, "", migration, "", "analyze", `^INCONCLUSIVE.*a migration.*Routine Coordinator move`, "Fix"},
		{"that migration in reproduce", java, "", migration, "", "reproduce", `no fault logged.*needs no fix`, "restarting brokers"},
		{
			"late requests of a replaced process", fleetOf("streams", 4, "2s", true), session, cutOff, "", "analyze",
			`fenced a static member.*network`, "has two consumers",
		},
	}) {
		t.Run(c.name, func(t *testing.T) {
			file := brokerLog(t, c.fleet, c.config, c.events)
			log, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			save(t, file, keepLines(string(log), regexp.MustCompile(c.filter).MatchString))
			args := []string{c.command, file}
			if c.command == "reproduce" {
				args = append(args, "-o", file+".toml")
			}
			got := screenOf(t, args...)
			if !regexp.MustCompile(c.want).MatchString(got) || regexp.MustCompile(c.never).MatchString(got) {
				t.Errorf("want %q without %q, got %s", c.want, c.never, got)
			}
		})
	}
}
