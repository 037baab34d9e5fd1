package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// routineScenario draws a fleet with up to three planned changes, one after another.
func routineScenario(seed uint64) (text, client string) {
	r := rand.New(rand.NewPCG(seed, 1))
	pick := func(values ...string) string { return values[r.IntN(len(values))] }
	client = pick("java", "java-3.9", "java-2.8", "spring", "librdkafka", "franz-go", "sarama", "kafka-go", "kafkajs", "kafka-python", "aiokafka")
	size, head := 3+r.IntN(6), ""
	static := r.IntN(6) == 0 && client != "kafka-go" && client != "kafkajs"
	fleet := fleetOf(client, size, "2s", static)
	migration := ""
	switch modern := slices.Contains([]string{"java", "spring", "librdkafka", "franz-go"}, client); {
	case modern && r.IntN(3) == 0:
		fleet += "\nconfig.group.protocol = \"consumer\""
	case modern && !static && seed%4 == 0:
		migration = `, config = { "group.protocol" = "consumer" }`
	case modern && r.IntN(3) == 0:
		fleet += "\nconfig.partition.assignment.strategy = \"cooperative-sticky\""
	case r.IntN(3) == 0:
		head = "kafka = \"3\"\n"
	}
	deploy := fmt.Sprintf(`do = "rolling-restart", who = "app", down = "%ds", gap = "%ds"`, 2+r.IntN(7), 10+r.IntN(16))
	if kind := pick("", "", "statefulset", "deployment"); kind == "statefulset" || kind != "" && !static {
		fleet += fmt.Sprintf("\npod.kind = %q", kind)
		deploy = fmt.Sprintf(`do = "rollout", who = "app", kind = %q`, kind)
	}
	at, events := 100+r.IntN(100), ""
	for i := range 1 + r.IntN(3) {
		event, takes := "", 10
		switch kind := r.IntN(7); {
		case kind < 2 && i < 2: // a third restart of one consumer is a loop
			event, takes = deploy+migration, 30*size
		case kind == 2 && i < 2:
			event = fmt.Sprintf(`do = "restart", who = "any(app)", down = "%ds"`, 2+r.IntN(7))
		case kind == 3:
			event = `do = "move-coordinator", group = "app"`
		case kind == 4:
			event, takes = fmt.Sprintf(`do = "broker-restart", broker = "coordinator(app)", down = "%ds"`, 20+r.IntN(70)), 90
		default:
			size = max(2, size+[]int{-2, -1, 1, 2}[r.IntN(4)])
			event = fmt.Sprintf(`do = "scale", who = "app", to = %d`, size)
		}
		events += fmt.Sprintf("  { at = \"%ds\", %s },\n", at, event)
		at += takes + []int{15, 40, 120, 400}[r.IntN(4)]
	}
	return fmt.Sprintf(`%sseed = %d
duration = "%ds"
brokers.count = 3
topic = [{ name = "t", partitions = 24 }]
event = [
%s]
[[fleet]]
name = "app"
topics = ["t"]
start.every = "300ms"
%s
`, head, seed, at+120, events, fleet), client
}

// If run calls a series of planned changes OK, analyze reports no problem in its log, whole or filtered. "make
// answer-check" draws more.
func TestAnswerCheckOfPlannedChanges(t *testing.T) {
	file, count := filepath.Join(t.TempDir(), "app.toml"), cmp.Or(*answersCount, testenv.Scale(12, 100))
	filters := []string{"", "Preparing to rebalance"}
	checked, alarms := map[string]int{}, map[string]int{}
	for i := range count {
		seed := *answersFrom + uint64(i)
		text, client := routineScenario(seed)
		save(t, file, text)
		page, err := simulate("run", file, "--no-verify")
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if !strings.HasPrefix(page, "OK:") {
			continue
		}
		log, err := simulate("run", file, "--no-verify", "--format", "broker-log")
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for _, filter := range filters {
			kept := keepLines(asInProduction(seed, client)("log", log), func(line string) bool { return strings.Contains(line, filter) })
			if kept == "" { // the consumer protocol has no such line
				continue
			}
			save(t, file+".log", kept)
			a := answerTo(t, file+".log")
			if a.Verdict == "no-problem-found" {
				reproduceAdvisesNothing(t, seed, file+".log")
			} else if a.Verdict != "inconclusive" {
				alarms[filter]++
				t.Logf("seed %d, lines with %q: %s", seed, filter, a.Summary)
				if *answersDir != "" {
					save(t, filepath.Join(*answersDir, fmt.Sprintf("planned-%d.toml", seed)), text)
				}
			}
			checked[filter]++
		}
	}
	for _, filter := range filters {
		n := checked[filter]
		t.Logf("lines with %q: %d false alarms in %d series that run calls OK", filter, alarms[filter], n)
		if 2*n < count || float64(n-alarms[filter]) < answerFloor*float64(n) {
			t.Errorf("fewer than %.0f%% raise no alarm, or too few are OK", 100*answerFloor)
		}
	}
}

var reproduceAdvice = regexp.MustCompile(`(?m)^(Try|Option) [A-Z]|Instead,|The logs cannot decide`)

// Where analyze finds no problem, reproduce has nothing to repair.
func reproduceAdvisesNothing(t *testing.T, seed uint64, log string) {
	t.Helper()
	page, err := simulate("reproduce", log, "--budget", "6", "-o", filepath.Join(t.TempDir(), "incident.toml"))
	if page == "" || reproduceAdvice.MatchString(page) {
		t.Errorf("seed %d: analyze finds no problem, but reproduce says (%v):\n%s", seed, err, page)
	}
}

// These libraries give no reason when they leave, so their poll timeouts resemble planned changes.
func TestPollTimeoutsAreNoPlannedChange(t *testing.T) {
	stall := func(at, who string) string { return eventAt(at, "stall", fmt.Sprintf("who = %q", who), `for = "75s"`) }
	deployment := eventAt("2m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "20s"`)
	for _, client := range testenv.Sample([]string{"librdkafka", "java-2.8", "kafka-python", "aiokafka"}) {
		for name, c := range map[string]struct{ events, verdict string }{
			"two members":         {stall("2m", "app-1") + stall("210s", "app-2"), "inconclusive"},
			"all members at once": {stall("2m", "app"), "inconclusive"},
			"after a deployment":  {deployment + stall("12m", "app-3"), "inconclusive"},
			"one member, thrice":  {stall("2m", "app-1") + stall("4m", "app-1") + stall("6m", "app-1"), "frequent-rebalances"},
			"all members, thrice": {stall("2m", "app") + stall("4m", "app") + stall("6m", "app"), "frequent-rebalances"},
		} {
			t.Run(client+"/"+name, func(t *testing.T) {
				a := answerTo(t, brokerLog(t, fleetOf(client, 4, "2s", false), "max.poll.interval.ms = 60000", c.events))
				if a.Verdict != c.verdict || !strings.Contains(a.screen, "slow processing") {
					t.Errorf("want %s with slow processing as a candidate, got %s", c.verdict, a.screen)
				}
			})
		}
	}
}

// The new coordinator can load a group before the old one logs its unload. A much later unload proves nothing.
func TestALateUnloadShowsAGracefulMove(t *testing.T) {
	started, err := os.ReadFile(brokerLog(t, fleetOf("java", 3, "2s", false), "", ""))
	if err != nil {
		t.Fatal(err)
	}
	old := regexp.MustCompile(`\[GroupCoordinator id=(\d)[^\]]*\]`).FindStringSubmatch(string(started))
	line := func(at, broker, text string) string {
		prefix := strings.Replace(old[0], "id="+old[1], "id="+broker, 1)
		return "[2026-01-01 00:05:" + at + "] INFO " + prefix + " " + text + " (org.apache.kafka.coordinator.group.GroupMetadataManager)\n"
	}
	for _, c := range []struct{ at, broker, verdict string }{
		{"00,060", old[1], "no-problem-found"}, {"40,000", old[1], "coordinator-lost"}, {"00,060", "8", "coordinator-lost"},
	} {
		log := filepath.Join(t.TempDir(), "server.log")
		save(t, log, string(started)+line("00,000", "9", "Loaded classic group app with 3 members.")+
			line(c.at, c.broker, "[GroupId=app] Unloading group metadata for generation 1."))
		if a := answerTo(t, log); a.Verdict != c.verdict {
			t.Errorf("broker %s unloads at %s: want %s, got %s", c.broker, c.at, c.verdict, a.screen)
		}
	}
}

func TestAnUnloadIsQuotedWithoutItsPrefix(t *testing.T) {
	log := filepath.Join(t.TempDir(), "server.log")
	save(t, log, "[2026-01-01 00:05:00,000] INFO [GroupId=app] Unloading group metadata for generation 1. "+
		"(org.apache.kafka.coordinator.group.GroupMetadataManager)\n")
	if a := answerTo(t, log); !strings.Contains(a.screen, "server.log:1 Unloading group") {
		t.Error(a.screen)
	}
}

// Whichever of the two brokers is first, a graceful move has an unload in the log. A killed broker logs none.
func TestOnlyAGracefulBrokerLogsItsUnload(t *testing.T) {
	unload := regexp.MustCompile(`Unload\w+ group metadata `)
	for _, protocol := range []string{"classic", "consumer"} {
		for graceful, want := range map[bool]int{true: 12, false: 0} {
			restarts := eventAt("1m", "broker-restart", `broker = "coordinator(app)"`, `down = "20s"`, `every = "1m"`, "times = 12",
				fmt.Sprint("graceful = ", graceful))
			log, err := os.ReadFile(brokerLog(t, fleetOf("java", 2, "2s", false), fmt.Sprintf("group.protocol = %q", protocol), restarts))
			if got := len(unload.FindAll(log, -1)); err != nil || got != want {
				t.Errorf("%s, graceful = %v: %d unloads, want %d (%v)", protocol, graceful, got, want, err)
			}
		}
	}
}

func TestAGracefulMoveIsNoIncident(t *testing.T) {
	for seed, want := range map[uint64]string{
		20901: "no-problem-found", // the log begins with a load, and the unload follows
		20083: "no-problem-found", // a late unload in the wording of Kafka 3
		20257: "inconclusive",     // a member leaves without a reason 50s after the move
	} {
		file := filepath.Join(t.TempDir(), "app.toml")
		text, client := routineScenario(seed)
		save(t, file, text)
		log, err := simulate("run", file, "--no-verify", "--format", "broker-log")
		if err != nil {
			t.Fatal(err)
		}
		save(t, file+".log", asInProduction(seed, client)("log", log))
		if a := answerTo(t, file+".log"); a.Verdict != want {
			t.Errorf("seed %d: want %s, got %s", seed, want, a.screen)
		}
	}
}

// A scale-up long after the startup is an episode of its own, whose first rebalance also has a second round.
func TestLateCooperativeScaleUpIsRoutine(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := 1; seed <= 8; seed++ {
		save(t, "app.toml", fmt.Sprintf(`seed = %d
duration = "65m"
topic = [{ name = "t", partitions = 24 }]
[[fleet]]
name = "app"
topics = ["t"]
count = 3
client = "librdkafka"
start.every = "300ms"
pod.kind = "deployment"
autoscaler = { min = 3, max = 6, demand = [{ at = "20m", members = 6 }, { at = "55m", members = 3 }] }
config.partition.assignment.strategy = "cooperative-sticky"
`, seed))
		log, err := simulate("run", "app.toml", "--no-verify", "--format", "broker-log")
		if err != nil {
			t.Fatal(err)
		}
		save(t, "server.log", log)
		if text, err := simulate("analyze", "server.log"); err != nil || !strings.Contains(text, "Routine  Scale-up") {
			t.Errorf("seed %d: the scale-up is not routine (%v):\n%s", seed, err, text)
		}
	}
}
