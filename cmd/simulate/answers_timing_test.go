package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const afterAssignment = "slow assign callback or first batch"

// twoDeployments start their rebalances at different times after the previous assignment.
func twoDeployments() string {
	return eventAt("5m", "rolling-restart", `who = "app"`, `down = "3s"`, `gap = "3m"`) +
		eventAt("20m", "rolling-restart", `who = "app"`, `down = "11s"`, `gap = "3m"`)
}

func TestABrokerLogShowsASlowAssignCallback(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 100))
	for range testenv.Scale(1, 8) {
		client, seconds := []string{"java", "spring", "librdkafka", "sarama"}[draw.IntN(4)], 20+draw.IntN(8)
		saveLog(t, underLoad(35), fleetOf(client, 4, "0s", false)+fmt.Sprintf("\non-assign = \"%ds\"", seconds), twoDeployments())

		wantAll(t, screenOf(t, "analyze", "server.log"), "after each assignment", "Move slow work out of the rebalance callbacks")
	}
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, afterAssignment)
	wantNone(t, screen, "Try A")
}

func TestOtherLateRejoinsAreNoAssignCallback(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, delay := range []string{
		`config.heartbeat.interval.ms = 15000`, `processing = "25s"`, `on-revoke = "12s"`, `per-record = "45ms"`,
	} {
		saveLog(t, underLoad(35), fleetOf("java", 4, "0s", false)+"\n"+delay, twoDeployments())
		wantNone(t, screenOf(t, "analyze", "server.log", "--verbose"), "after each assignment")
	}
}

func TestAnAutoscalerReactsToTheLagOfItsOwnRebalances(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"300/s\" }]", fleetOf("sarama", 4, "3s", false)+`
per-record = "10ms"
on-assign = "12s"
pod.kind = "deployment"
autoscaler = { min = 4, max = 16, lag = 200, stabilization = "30s" }`, eventAt("5m", "restart", `who = "app-2"`, `down = "5s"`))

	wantAll(t, screenOf(t, "run", "app.toml", "--verbose"), "scale-up window of 1m")
	wantAll(t, screenOf(t, "run", "app.toml", "--set", "fleet.app.autoscaler.scale-up-stabilization=1m"), "3 rebalances")
	wantAll(t, screenOf(t, "analyze", "server.log"), "busy for up to 12s after each assignment", "Fix: Move slow work out")
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "Move slow work out of the rebalance callbacks")
	wantNone(t, screen, "Try A")
}

func TestAJobThatSharesTheGroupIsNamed(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const head = "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12 }, { name = \"audit\", partitions = 2 }]"
	job := func(name, exit string) string {
		return fmt.Sprintf("[[fleet]]\nname = %q\ngroup = \"app\"\ntopics = [\"audit\"]\ncount = 1\nstart.at = \"4m\"\n", name) +
			eventAt("4m40s", exit, fmt.Sprintf("who = %q", name), `every = "4m"`) +
			eventAt("8m", "start", fmt.Sprintf("who = %q", name), `every = "4m"`, "times = 5")
	}
	for _, exit := range []string{"stop", "kill"} {
		saveLog(t, head, fleetOf("java", 4, "0s", false), job("report", exit))

		wantAll(t, screenOf(t, "run", "app.toml"), "Fix Use a separate group", "Most of the downtime is on the topics of report")
		wantAll(t, screenOf(t, "analyze", "server.log"), "may share the group.id", "Use a separate group")
		wantAll(t, screenOf(t, "reproduce", "server.log", "-o", exit+".toml"), "use a separate group", "No setting is rated")
	}
	pause := eventAt("22m", "pause", `who = "app-3"`, `for = "60s"`)
	saveLog(t, head, fleetOf("java", 4, "0s", false), job("report", "stop")+pause)
	screen := screenOf(t, "reproduce", "server.log", "-o", "pause.toml")
	wantAll(t, screen, "use a separate group")
	wantNone(t, screen, "autoscaler")

	// Without reasons, a job that runs every five minutes has the rhythm of the default poll interval.
	python := strings.NewReplacer("count = 1", "client = \"kafka-python\"", `every = "4m"`, `every = "5m"`, `"8m"`, `"9m"`)
	saveLog(t, head, fleetOf("java", 4, "0s", false), python.Replace(job("report", "stop")))
	wantNone(t, screenOf(t, "run", "app.toml"), "has not recovered", "readiness probe")
	wantNone(t, screenOf(t, "analyze", "server.log"), "Possible poll timeout", "stop polling")

	saveLog(t, head, fleetOf("java", 4, "0s", false), job("app-canary", "kill"))
	wantNone(t, screenOf(t, "analyze", "server.log"), "share the group.id")
}

// The joiner gives up its request, takes a new member ID and expires while the group still waits for the stalled member.
func TestAStaticJoinerIsNotBlamedForTheWait(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, stall := range []string{"55s", "66s"} {
		saveLog(t, "kafka = \"3\"\n"+underLoad(6), fleetOf("sarama", 5, "0s", true),
			eventAt("111s", "stall", `who = "app-3"`, `for = "`+stall+`"`)+eventAt("119s", "scale", `who = "app"`, "to = 6"))

		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "for a member to rejoin", "slow processing")
		wantNone(t, screen, "waited for that eviction")
	}
}

func TestAStaticMemberThatExpiresForGoodMayBeSlow(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "kafka = \"3\"\n"+underLoad(15), fleetOf("java-2.8", 4, "0s", true), eventAt("3m", "stall", `who = "app-2"`, `for = "1h"`))

	wantAll(t, screenOf(t, "analyze", "server.log", "--verbose"), "slow processing")
}

func TestAnEvictionCountsInOneIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(35), fleetOf("franz-go", 9, "0s", false)+"\nconfig = { session.timeout.ms = 10000, BlockRebalanceOnPoll = true }",
		eventAt("8m", "drop", `who = ["app-1", "app-2", "app-3"]`, `for = "25s"`)+
			eventAt("20m", "stall", `who = "app-5"`, `for = "6m"`)+eventAt("20m30s", "scale", `who = "app"`, "to = 12"))

	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "STUCK REBALANCE", "; 1 healthy eviction;")
	wantNone(t, screen, "app-3 (")
}

func TestARunNamesTheKillThatEndsACallback(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("spring", 6, "20s", false) + "\non-revoke = \"40s\"\nconfig.group.protocol = \"consumer\"\n"
	const rollout = "[[event]]\nat = \"5m\"\ndo = \"rollout\"\nwho = \"app\"\nkind = \"deployment\""

	saveApp(t, underLoad(15), fleet+`pod = { kind = "deployment", grace = "20s" }`, rollout)
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "It was killed when its grace period expired")
	saveApp(t, underLoad(15), fleet+`pod = { kind = "deployment", grace = "5m" }`, rollout)
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "killed when its grace period")
}

func TestTheOptionToTryActsOnTheLostNodeAndNotOnAPause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(50), fleetOf("streams", 3, "0s", false)+"\nconfig = { num.stream.threads = 2, restore-time = \"4m\" }",
		eventAt("6m", "restart", `who = "app-2"`, "graceful = false", `down = "3m"`)+eventAt("35m", "pause", `who = "app-1"`, `for = "70s"`))

	wantAll(t, screenOf(t, "run", "app.toml"), "A) num.standby.replicas=1", "Try A")
	wantAll(t, screenOf(t, "run", "app.toml", "--verbose"), "After a crash, they wait up to 5m")
}

func TestTwoBurstsOfExpiriesAreToldApart(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(30), fleetOf("streams", 4, "0s", false)+"\nconfig.num.stream.threads = 2",
		eventAt("8m9s", "restart", `who = "app-1"`, "graceful = false", `down = "3m"`)+
			eventAt("22m17s", "drop", `who = ["app-3", "app-4"]`, `for = "70s"`))

	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "app-1", "so its cause may differ")
	wantNone(t, screen, "4 sessions expired")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "so its cause may differ")

	// Without a client.id, Streams puts a UUID into each name.
	editLog(t, func(log string) string {
		return regexp.MustCompile(`app-(\d)-Stream`).ReplaceAllString(log, "app-f8a8851$1-6c57-44bc-a92e-6b951cce9c77-Stream")
	})
	wantAll(t, screenOf(t, "analyze", "server.log"), "so its cause may differ")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "uuid.toml"), "app-f8a88511-StreamThread-1-consumer was evicted",
		"so its cause may differ")
}

// A pod that is replaced during a stuck rebalance leaves a stale member, whose successor has joined already.
func TestAStaleMemberDoesNotShiftLaterReturns(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "kafka = \"3\"\n"+underLoad(40), fleetOf("java-2.8", 5, "15s", false)+"\npod.kind = \"statefulset\"",
		eventAt("4m11s", "pause", `who = "app-3"`, `for = "14s"`, `every = "7m"`, "times = 5")+
			eventAt("19m50s", "slow-revoke", `who = "app-1"`, `for = "2m30s"`)+eventAt("20m2s", "rollout", `who = "app"`, `kind = "statefulset"`))

	screen := screenOf(t, "analyze", "server.log", "--verbose")
	wantAll(t, screen, "lost a member 5 times")
	wantNone(t, screen, "rejoined 7m", "does not show it returning")
}

func TestReproduceSaysThatOtherWaitsWereShort(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for second, areShort := range map[string]bool{"20s": true, "2m": false} {
		saveLog(t, underLoad(15), fleetOf("java", 4, "0s", false),
			eventAt("3m", "stall", `who = "app-1"`, `for = "3m"`)+eventAt("3m5s", "scale", `who = "app"`, "to = 5")+
				eventAt("9m", "stall", `who = "app-2"`, `for = "`+second+`"`)+eventAt("9m5s", "scale", `who = "app"`, "to = 6"))

		screen := screenOf(t, "reproduce", "server.log", "-o", second+".toml")
		if strings.Contains(screen, "No other late rejoin took more than") != areShort {
			t.Errorf("second stall of %s: %s", second, screen)
		}
	}
}

func TestNewInstanceIDsShowDespiteALongGroupSession(t *testing.T) {
	t.Chdir(t.TempDir())
	head := "broker = { \"group.consumer.max.session.timeout.ms\" = \"10m\" }\n" + underLoad(30)
	fleet := fleetOf("librdkafka", 4, "5s", true) + "\nconfig = { group.protocol = \"consumer\", consumer.session.timeout.ms = \"5m\" }\n"

	saveLog(t, head, fleet, rolloutOf("deployment"))
	wantAll(t, screenOf(t, "analyze", "server.log"), "Deployment with new instance IDs", "Use a StatefulSet")

	saveLog(t, head, fleet, eventAt("8m", "scale", `who = "app"`, "to = 6")+eventAt("15m", "stop", `who = "app-1"`))
	wantNone(t, screenOf(t, "analyze", "server.log"), "new instance IDs")
}

// The remaining consumers cannot keep up, so each batch is full and begins right after an assignment.
func TestReproduceKeepsSlowProcessingForAPollLoopAfterAScaleDown(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 102))
	for i := range 8 {
		count := 4 + draw.IntN(3)
		head := fmt.Sprintf("duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"%d/min\" }]", (count-1)*(330+draw.IntN(40)))
		saveLog(t, head, fleetOf("kafka-python", count, "0s", false)+"\nper-record = \"200ms\"\nconfig.max.poll.interval.ms = 60000",
			eventAt("4m", "stop", fmt.Sprintf(`who = "app-%d"`, count)))

		path := fmt.Sprintf("incident%d.toml", i)
		screen := screenOf(t, "reproduce", "server.log", "-o", path)
		wantAll(t, screen, "(assumes slow-processing)", "batch")
		wantNone(t, screen, "less likely cause", "Also: deployment or slow processing")
	}
}

func TestAddedPartitionsMayWaitForAQuickRefresh(t *testing.T) {
	t.Chdir(t.TempDir())
	screenWith := func(at string, age int, reset string) string {
		config := fmt.Sprintf("\nconfig = { metadata.max.age.ms = %d, auto.offset.reset = %q }", age, reset)
		saveApp(t, underLoad(15), fleetOf("java", 4, "0s", false)+config, eventAt(at, "partitions", `topic = "t"`, "count = 24"))
		return screenOf(t, "run", "app.toml", "--no-verify")
	}
	for second := 2; second < 30; second += 6 {
		wantAll(t, screenWith(fmt.Sprintf("8m%ds", second), 30000, "earliest"), "OK: app", "Topic change: 1 rebalance")
	}
	wantAll(t, screenWith("8m2s", 30000, "latest"), "RECORDS SKIPPED")
	wantAll(t, screenWith("9m40s", 300000, "earliest"), "DOWNTIME", "Refresh metadata more often")
}

func TestAHeadlineAboutSomeLeavesCountsAllOfThem(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(30), fleetOf("java", 6, "15s", false)+"\nconfig.group.protocol = \"consumer\"", rolloutOf("deployment")+
		eventAt("15m", "scale", `who = "app"`, "to = 8")+eventAt("24m", "scale", `who = "app"`, "to = 6"))

	wantAll(t, screenOf(t, "analyze", "server.log"), "had 8 leaves, and the log does not explain 2 of them")
}
