package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
	"simulate/sim/trace"
)

const tenHours = `duration = "10h"
topic = [{ name = "t", partitions = 12 }]`

// saveApp writes app.toml, in which the fleet app reads the topic t.
func saveApp(t *testing.T, head, fleet, events string) {
	t.Helper()
	save(t, "app.toml", fmt.Sprintf(`%s
[[fleet]]
name = "app"
topics = ["t"]
start.every = "300ms"
%s
%s`, head, fleet, events))
}

// saveLog saves the broker log of one fleet as server.log.
func saveLog(t *testing.T, head, fleet, events string) {
	t.Helper()
	saveApp(t, head, fleet, events)
	saveLogOfApp(t)
}

// saveLogOfApp saves the broker log of app.toml as server.log.
func saveLogOfApp(t *testing.T) {
	t.Helper()
	log, err := simulate("run", "app.toml", "--no-verify", "--format", "broker-log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "server.log", log)
}

// A liveness probe restarts single members gracefully. At the same times, deployments of the whole group are routine.
func TestScatteredRestartsAreNoDeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range uint64(testenv.Scale(2, 8)) {
		r := rand.New(rand.NewPCG(seed, 2))
		client := []string{"java", "java-3.9", "spring", "franz-go"}[seed%4]
		size, minute, occasions := 4+r.IntN(4), 0, 3+r.IntN(3)
		var restarts, deployments string
		for i := range occasions {
			minute += []int{16, 40, 100}[r.IntN(3)]
			at := fmt.Sprintf("%dm", minute)
			restarts += eventAt(at, "restart", fmt.Sprintf(`who = "app-%d"`, 1+i%3), `down = "10s"`)
			deployments += eventAt(at, "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "10s"`)
		}
		saveLog(t, tenHours, fleetOf(client, size, "2s", false), restarts)
		want := fmt.Sprintf("On %d separate occasions", occasions)
		if a := answerTo(t, "server.log"); a.Verdict != "inconclusive" || !strings.Contains(a.screen, want) {
			t.Errorf("seed %d, analyze: %s", seed, a.screen)
		}
		if page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml"); !strings.Contains(page, want) {
			t.Errorf("seed %d, reproduce: %s", seed, page)
		}
		saveLog(t, tenHours, fleetOf(client, size, "2s", false), deployments)
		if a := answerTo(t, "server.log"); a.Verdict != "no-problem-found" || strings.Contains(a.screen, "some members") {
			t.Errorf("seed %d, deployments: %s", seed, a.screen)
		}
	}
}

func TestStagedRestarts(t *testing.T) {
	restarts := func(minutesApart int, members ...int) (events string) {
		for i, m := range members {
			events += eventAt(fmt.Sprintf("%dm", 2+minutesApart*i), "restart", fmt.Sprintf(`who = "app-%d"`, m), `down = "10s"`)
		}
		return events
	}
	t.Chdir(t.TempDir())
	for _, c := range []struct{ name, events, want string }{
		{"one member stays", restarts(8, 2, 3, 4, 2, 3), "INCONCLUSIVE: app has members that keep restarting"},
		{"two restarts", restarts(8, 2, 3), "This looks like a restart of some members"},
		{"a slow rollout", restarts(8, 4, 3, 2, 1), "This looks like a deployment"},
		{"a rollout over several episodes", restarts(20, 4, 3, 2, 1), "NO PROBLEM FOUND"},
		{"as many restarts as members", restarts(20, 4, 3, 2, 3), "INCONCLUSIVE: app has members that keep restarting"},
		{"a slow rollout and a scale-down", restarts(6, 4, 3, 2, 1) + eventAt("30m", "scale", `who = "app"`, "to = 3"), "NO PROBLEM FOUND"},
	} {
		saveLog(t, tenHours, fleetOf("java", 4, "2s", false), c.events)
		if a := answerTo(t, "server.log"); !strings.Contains(a.screen, c.want) {
			t.Errorf("%s: %s", c.name, a.screen)
		}
	}
}

// Consumers cannot finish their last commit, so they are killed before they leave.
func TestARolloutDuringFailedWritesIsOneIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	events := rolloutOf("deployment") + eventAt("270s", "slow-append", `append = "8s"`, `for = "3m"`)
	saveLog(t, `duration = "12m"
brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "100/s" }]`, fleetOf("java", 4, "10s", false)+"\nper-record = \"3ms\"", events)
	if a := answerTo(t, "server.log"); a.Verdict != "broker-error" || a.incidents != 1 || !strings.Contains(a.screen, "lost 4 members") {
		t.Error(a.screen)
	}
}

// When a database hangs, all consumers reach max.poll.interval.ms together. Only some libraries say so when they leave.
func TestAnEmptiedGroupNeedsAReason(t *testing.T) {
	hang, stop := eventAt("2m", "stall", `who = "app"`, `for = "30m"`), eventAt("2m", "stop", `who = "app"`)
	for _, c := range []struct{ client, events, verdict string }{
		{"kafka-python", hang, "inconclusive"}, {"librdkafka", hang, "inconclusive"}, {"java-2.8", hang, "inconclusive"},
		{"java", hang, "poll-timeout"}, {"java", stop, "no-problem-found"},
	} {
		a := answerTo(t, brokerLog(t, fleetOf(c.client, 3, "2s", false), "max.poll.interval.ms = 90000", c.events))
		if a.Verdict != c.verdict || c.verdict == "inconclusive" && !strings.Contains(a.screen, "slow processing") {
			t.Errorf("%s: want %s, got %s", c.client, c.verdict, a.screen)
		}
	}
}

// Each outage is an episode of its own. The earlier ones are no more routine than the last.
func TestEveryOutageOfAGroupCounts(t *testing.T) {
	t.Chdir(t.TempDir())
	var events string
	for i, length := range []string{"6m", "8m", "7m"} {
		events += eventAt(fmt.Sprintf("%dh", 1+i), "stall", `who = "app"`, fmt.Sprintf("for = %q", length))
	}
	saveLog(t, tenHours, fleetOf("librdkafka", 4, "2s", false), events)
	if a := answerTo(t, "server.log"); !regexp.MustCompile(`no members for (3m0|2m5).*Repeats 3 times`).MatchString(a.screen) {
		t.Error(a.screen)
	}
	if page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml"); !strings.Contains(page, "poll timeouts") {
		t.Error(page)
	}
}

func TestConsumersThatCrashInStepAreOneIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale(2, 6) {
		saveLog(t, fmt.Sprintf(`seed = %d
duration = "30m"
topic = [{ name = "t", partitions = 6, rate = "3/s", backlog = 15000 }]`, seed+1), `client = "spring"
count = 3
boot = "spring-boot"
per-record = "200ms"
pod.liveness = { initial-delay = "30s", poll-within = "30s" }
config.auto.offset.reset = "earliest"`, "")
		if a := answerTo(t, "server.log"); a.incidents != 1 || !strings.Contains(a.screen, "Several consumers keep restarting") {
			t.Errorf("seed %d: %s", seed+1, a.screen)
		}
		if page := screenOf(t, "run", "app.toml", "--no-verify"); !strings.HasPrefix(page, "REBALANCE LOOP: a liveness probe") {
			t.Errorf("seed %d: %s", seed+1, page)
		}
	}
}

// The cycles last about five minutes, so some leaves have the timing of a poll timeout.
func TestReproduceInventsNoStallsUnderAnAutoscaler(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	var demand string
	for at := 120; at < 1500; at += 300 {
		demand += fmt.Sprintf(`{ at = "%ds", members = 8 }, { at = "%ds", members = 3 }, `, at, at+150)
	}
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 24 }]", fleetOf("kafkajs", 3, "3s", false)+`
pod.kind = "deployment"
autoscaler = { min = 3, max = 8, stabilization = "30s", demand = [`+demand+"] }", "")
	page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	if !strings.Contains(page, "stabilization window") || strings.Contains(page, "horter batches") {
		t.Error(page)
	}
}

func TestASecondApplicationIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ group, command, want string }{
		{"app", "run", `job shares the group with app, which reads other topics.*Use a separate group`},
		{"job", "tune", `Only group (app|job) was tuned`},
	} {
		save(t, "app.toml", fmt.Sprintf(`duration = "5m"
topic = [{ name = "t", partitions = 4 }, { name = "u", partitions = 2 }]
fleet = [{ name = "app", topics = ["t"], count = 2 }, { name = "job", group = %q, topics = ["u"], count = 2 }]
event = [{ at = "2m", do = "kill", who = "job-1" }]`, c.group))
		if page := screenOf(t, c.command, "app.toml"); !regexp.MustCompile(c.want).MatchString(page) {
			t.Errorf("%s: %s", c.command, page)
		}
	}
}

func TestConnectTasksWaitForTheDelay(t *testing.T) {
	t.Chdir(t.TempDir())
	for delay, want := range map[string]string{"5m": "slow-rebalance", "0s": "no-problem-found"} {
		saveLog(t, tenHours, fleetOf("connect", 3, "15s", false)+fmt.Sprintf("\nconfig.scheduled.rebalance.max.delay.ms = %q", delay),
			eventAt("1h", "restart", `who = "app-3"`, `down = "90s"`))
		log, err := os.ReadFile("server.log")
		if err != nil {
			t.Fatal(err)
		}
		for _, reason := range []string{trace.ScheduledRebalance, "connect worker requested rejoin"} { // the second is Kafka's
			save(t, "server.log", strings.ReplaceAll(string(log), trace.ScheduledRebalance, reason))
			a, page := answerTo(t, "server.log"), screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
			if a.Verdict != want || strings.Contains(page, "Lower scheduled.rebalance.max.delay.ms") != (delay == "5m") {
				t.Errorf("delay %s, reason %q: %s\n%s", delay, reason, a.screen, page)
			}
		}
	}
}

func TestAScheduledJobIsNoOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	runs := func(stop, repeat string) string {
		return eventAt(stop, "stop", `who = "app"`, `every = "1h"`) + eventAt("1h", "start", `who = "app"`, `every = "1h"`, repeat)
	}
	for events, want := range map[string]string{
		runs("8m", ""): "SCALED TO ZERO", runs("58m", ""): "DOWNTIME", runs("8m", "times = 3"): "DOWNTIME",
	} {
		saveLog(t, tenHours, fleetOf("librdkafka", 2, "1s", false), events)
		if page := screenOf(t, "run", "app.toml", "--no-verify"); !strings.HasPrefix(page, want) {
			t.Errorf("%s: %s", events, page)
		}
	}
}

func TestAnalyzePointsToWhatMembersShare(t *testing.T) {
	const callback, dependency = "time the revoke callback", "check what they share"
	scaleUp, stall := eventAt("2m", "scale", `who = "app"`, "to = 8"), `for = "6m"`
	dropsInScaleUps := eventAt("2m", "drop", `who = "app-1"`, `for = "50s"`, `every = "4m"`, "times = 3")
	for i := range 3 {
		dropsInScaleUps += eventAt(fmt.Sprintf("%ds", 122+240*i), "scale", `who = "app"`, fmt.Sprint("to = ", 5+i))
	}
	for _, c := range []struct{ fleet, events, want string }{
		{fleetOf("kafka-python", 4, "2s", false) + "\non-revoke = \"50s\"", scaleUp, callback},
		{fleetOf("kafka-python", 4, "2s", false), eventAt("2m", "pause", `who = "any(app)"`, `for = "60s"`, `every = "3m"`), ""},
		{fleetOf("librdkafka", 4, "2s", false), dropsInScaleUps, ""},
		{fleetOf("java", 4, "2s", false), eventAt("2m", "stall", `who = "app"`, stall), dependency},
		{fleetOf("java", 4, "2s", false), eventAt("2m", "stall", `who = "app-1"`, stall), ""},
	} {
		a := answerTo(t, brokerLog(t, c.fleet, "", c.events))
		if got := regexp.MustCompile(callback + "|" + dependency).FindString(a.screen); got != c.want {
			t.Errorf("want %q in %s", c.want, a.screen)
		}
	}
}

func TestTheHighestOrdinalsSuggestAScaleDown(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for events, want := range map[string]bool{
		eventAt("2h", "scale", `who = "app"`, "to = 3"):   true,
		eventAt("2h", "kill", `who = ["app-2", "app-5"]`): false,
		eventAt("2h", "kill", `who = ["app-3", "app-4"]`): false,
		eventAt("2h", "kill", `who = "app-5"`):            false,
	} {
		saveLog(t, tenHours, fleetOf("java", 5, "2s", true), events)
		for _, page := range []string{screenOf(t, "analyze", "server.log"), screenOf(t, "reproduce", "server.log", "-o", "incident.toml")} {
			if strings.Contains(page, "scale-down of a StatefulSet") != want || strings.Contains(page, "If it was the crash") && want {
				t.Errorf("%s: %s", events, page)
			}
		}
	}
}

func TestTheWindowOutlastsTheDips(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, dip := range []int{3, 7, 12} {
		var demand string
		for at := 5; at < 110; at += dip + 3 {
			demand += fmt.Sprintf(`{ at = "%dm", members = 9 }, { at = "%dm", members = 4 }, `, at, at+3)
		}
		saveLog(t, "duration = \"2h\"\ntopic = [{ name = \"t\", partitions = 18 }]", fleetOf("java", 4, "4s", false)+`
on-revoke = "5s"
pod.kind = "deployment"
autoscaler = { min = 4, max = 9, stabilization = "60s", demand = [`+demand+"] }", "")
		wantAll(t, screenOf(t, "run", "app.toml"), "A) autoscaler.stabilization=", "Try A. Spare pods")
	}
}

// A request from before the outage arrives late and fences the consumer's new member.
func TestAConsumerThatFencedItselfHasNoDuplicate(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	crash := eventAt("30s", "restart", `who = "app-1"`, "graceful = false", `down = "50s"`)
	for seconds := 100; seconds > 50; seconds -= 5 {
		drop := func(who string) string {
			return eventAt("2m", "drop", "who = "+who, fmt.Sprintf(`for = "%ds"`, seconds))
		}
		for _, events := range []string{drop(`["app-2", "app-4"]`), crash + drop(`"app-2"`)} {
			saveLog(t, "duration = \"9m\"\ntopic = [{ name = \"t\", partitions = 8 }]", fleetOf("librdkafka", 4, "0s", true)+`
pod.kind = "statefulset"
config.partition.assignment.strategy = "cooperative-sticky"`, events)

			wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "If so, fix the network fault", "(assumes network)")
		}
	}
	// No run of the Java client fences itself. That leaves a run with a second process, which is no evidence for one.
	wantAll(t, screenOf(t, "reproduce", "server.log", "--client", "java", "-o", "incident.toml"), "Fix If it was the network loss, fix")
}

func TestOneUnluckyPodIsNoCrashLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	crashes := func(at, who, every string, times int) string {
		return eventAt(at, "restart", fmt.Sprintf("who = %q", who), "graceful = false", `down = "2m"`,
			fmt.Sprintf("every = %q", every), fmt.Sprint("times = ", times))
	}
	loop := crashes("4h", "app-4", "5m", 3)
	for events, want := range map[string]string{
		loop + crashes("1h", "app-1", "1h", 2):                                    `^CRASH LOOP: app-4 .* From 4h00m, app-4`,
		loop + crashes("1h", "app-1", "1h", 2) + crashes("90m", "app-2", "1h", 2): `^CONSUMER LOST: 7 `,
	} {
		saveLog(t, tenHours, fleetOf("java", 4, "2s", false), events)
		if page := screenOf(t, "run", "app.toml", "--no-verify"); !regexp.MustCompile(want).MatchString(page) {
			t.Errorf("no match for %s in %s", want, page)
		}
	}
}

func TestAnEvictionAfterADeploymentIsNoRestartLoop(t *testing.T) {
	events := eventAt("5m", "rolling-restart", `who = "app"`, `down = "3s"`, `gap = "8s"`) +
		eventAt("10m", "drop", `who = "app-2"`, `for = "30s"`)
	a := answerTo(t, brokerLog(t, fleetOf("sarama", 7, "1s", false), "", events))
	if a.Verdict != "eviction" || a.incidents != 1 {
		t.Error(a.screen)
	}
}
