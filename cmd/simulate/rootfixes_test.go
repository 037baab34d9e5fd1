package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func wantNone(t *testing.T, screen string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(screen, part) {
			t.Errorf("do not want %q in\n%s", part, screen)
		}
	}
}

// triedFix returns the ID of the option that run advises for app.toml, or "".
func triedFix(t *testing.T) string {
	t.Helper()
	for _, g := range decoded[runAnswer](t, "run", "app.toml", "--format", "json").Advice.Groups {
		if g.Try != nil {
			return g.Options[*g.Try].ID
		}
	}
	return ""
}

func lagScaled(client string, rate, most, minutes int) (head, fleet string) {
	return fmt.Sprintf("duration = \"%dm\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"%d/s\" }]", minutes, rate),
		fleetOf(client, 4, "5s", false) + "\nper-record = \"40ms\"\npod.kind = \"deployment\"\n" +
			fmt.Sprintf("autoscaler = { min = 1, max = %d, lag = 500, stabilization = \"30s\" }", most)
}

// An autoscaler that follows the lag swings if its minimum cannot carry the load. The answer must not depend on the phase
// in which the run ends.
func TestSwingingAutoscalerIsNoOverload(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](2, 6) {
		r := rand.New(rand.NewPCG(seed, 35))
		head, fleet := lagScaled([]string{"librdkafka", "franz-go"}[seed%2], 60+r.IntN(40), 12, 20+r.IntN(10))
		saveLog(t, head, fleet, "")
		wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "No timeout can fix that")
		if id := triedFix(t); id != "raise-min-replicas" {
			t.Errorf("run advises %q for\n%s\n%s", id, head, fleet)
		}
	}
	head, fleet := lagScaled("librdkafka", 150, 4, 20)
	saveLog(t, head, fleet, "")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "LAG GROWING", "need at least 8 consumers to catch up, not 4")
	head, fleet = lagScaled("librdkafka", 150, 12, 20)
	saveLog(t, head, strings.Replace(fleet, "min = 1, max = 12, lag = 500,", "min = 4, max = 12, lag = 500000,", 1), "")
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "to catch up, not 4") // that autoscaler never acts
}

func TestStreamsDeploymentKeepsItsState(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("streams", 4, "10s", false)+"\nconfig.restore-time = \"3m\"", rolloutOf("deployment"))
	if id := triedFix(t); id != "persist-state" {
		t.Errorf("run advises %q", id)
	}
	wantAll(t, screenOf(t, "reproduce", "server.log", "--client", "streams", "--set", "restore-time=3m", "-o", "incident.toml"),
		"Keep the state directory on a persistent volume")
}

// Under KIP-848, a crashed static member keeps its instance ID. A quick restart is refused, so it is no fix.
func TestStaticCrashUnderTheConsumerProtocol(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("librdkafka", 4, "4s", true) + "\nconfig.group.protocol = \"consumer\"\n"
	const pod, who = `pod.kind = "statefulset"`, `who = "app-3"`
	for _, c := range []struct{ pod, event, headline string }{
		{pod, eventAt("5m", "kill", who, `every = "90s"`, `until = "25m"`), "CRASH LOOP"},
		{pod, eventAt("5m", "kill", who), "CONSUMER FAILED"},
		{"", eventAt("5m", "restart", who, "graceful = false", `down = "2m"`), "CONSUMER LOST"},
	} {
		saveLog(t, halfHour, fleet+c.pod, c.event)
		screen := screenOf(t, "run", "app.toml", "--no-verify", "--verbose")
		wantAll(t, screen, c.headline, "Find why the process died")
		wantNone(t, screen+screenOf(t, "analyze", "server.log", "--verbose"), "Restart static members well within")
		wantNone(t, screen, "keep restarting")
	}
}

func TestStallEndsWhenItsProcessExits(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 4, "0s", false), eventAt("5m", "stall", `who = "app-2"`, `for = "12m"`)+
		eventAt("6m", "stop", `who = "app-1"`)+eventAt("8m", "kill", `who = "app-2"`))
	screen := screenOf(t, "explain", "app.toml")
	wantAll(t, screen, "app-2 did not poll from 5m", "until it exited it")
	wantNone(t, screen, "(12m)")
}

// The restart after a probe's kill is refused too, but the probe is the cause.
func TestProbeBehindARefusedStaticMember(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 4, "8s", true)+`
config.group.protocol = "consumer"
pod = { kind = "statefulset", grace = "5s", liveness = { period = "5s", failures = 3 } }`,
		eventAt("5m", "pause", `who = "app-2"`, `for = "40s"`, `every = "8m"`, "times = 3"))
	if id := triedFix(t); id != "tolerant-probe" {
		t.Errorf("run advises %q", id)
	}
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "Find why the process died", "the crashes go on")
	wantNone(t, screen, "Try A")
}

// A fix must not ask for what the scenario has already, or for what cannot act on its fault.
func TestFixesApplyToTheScenario(t *testing.T) {
	t.Chdir(t.TempDir())
	const twoTopics = "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12 }, { name = \"u\", partitions = 2, rate = \"1/min\" }]"
	const slowNeighbor = `[[fleet]]
name = "other"
group = "app"
topics = ["u"]
count = 2
per-record = "100s"
config.max.poll.records = 1
`
	const scalesDown = `
pod.kind = "deployment"
autoscaler = { min = 2, max = 4, demand = [{ at = "0s", members = 4 }, { at = "5m", members = 2 }] }`
	brokers := ""
	for broker := 1; broker <= 3; broker++ {
		brokers += eventAt(fmt.Sprint(5*broker, "m"), "broker-restart", fmt.Sprint("broker = ", broker), `down = "1m"`)
	}
	for _, c := range []struct{ head, fleet, events, want, unwanted string }{
		{twoTopics, fleetOf("java", 3, "0s", false), slowNeighbor + eventAt("10m30s", "stop", `who = "app-1"`),
			"Fix Use a separate group", "Lower max.poll.records"},
		{halfHour, fleetOf("java", 4, "0s", true) + scalesDown, "", "Remove group.instance.id", "StatefulSet"},
		{halfHour, fleetOf("java", 3, "0s", false), eventAt("5m", "broker-restart", "broker = 1", `down = "3m"`), "Keep a replica", "compacted"},
		{halfHour + "\nbrokers = { count = 3, load = \"25s\" }", fleetOf("java", 3, "0s", false), brokers, "compacted", "gracefully"},
	} {
		saveLog(t, c.head, c.fleet, c.events)
		screen := screenOf(t, "run", "app.toml", "--no-verify", "--verbose")
		wantAll(t, screen, c.want)
		wantNone(t, screen, c.unwanted)
	}
	wantAll(t, screenOf(t, "analyze", "server.log"), "__consumer_offsets loaded slowly")
}

func TestErrorHandlerThatSleepsForAPollInterval(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"45m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"3/s\" }]", fleetOf("spring", 2, "0s", false)+`
config = { concurrency = 3, back-off = "10s", back-off-multiplier = 3, back-off-max = "10m", max-retries = 10 }`,
		eventAt("5m", "fail-records", `who = "app"`, `for = "15m"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "without progress")
	wantNone(t, screenOf(t, "tune", "app.toml"), "max.poll.interval.ms=600000", "poll-interval-below-processing")
	// The log has a member for each thread, so the number of threads must not multiply them.
	if _, scenario := reproduced(t, "--client", "spring", "--set", "concurrency=3"); !strings.Contains(scenario, "leaves(app) == 6") {
		t.Errorf("want the 6 poll timeouts of the log in\n%s", scenario)
	}
}

func TestLogsOfAGroupThatScalesToZero(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](2, 8) {
		r := rand.New(rand.NewPCG(seed, 35))
		head := fmt.Sprintf("duration = \"2h\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"%d/h\" }]", 4+r.IntN(4))
		fleet := fleetOf([]string{"java", "franz-go"}[r.IntN(2)], 1, "3s", false) + fmt.Sprintf(`
pod.kind = "deployment"
autoscaler = { min = 0, max = 6, lag = 5 }
config = { group.protocol = %q, auto.offset.reset = "earliest" }`, []string{"classic", "consumer"}[seed%2])
		saveLog(t, head, fleet, "")
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "scale to zero")
		wantNone(t, screen, "joined at about that time", "readiness")
	}
}

func TestReproduceStatesTheDefaultsOfFrameworks(t *testing.T) {
	t.Chdir(t.TempDir())
	for client, want := range map[string]string{"streams": "no state (restore-time)", "connect": "rebalance.timeout.ms=1m"} {
		saveLog(t, halfHour, fleetOf(client, 3, "0s", false), eventAt("5m", "kill", `who = "app-2"`))
		wantAll(t, screenOf(t, "reproduce", "server.log", "--client", client, "--budget", "12", "-o", client+".toml"), want)
	}
}

func TestMissingProbeOrWatchIsAnOption(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("kafka-go", 3, "0s", false), eventAt("10m", "partitions", `topic = "t"`, "count = 30"))
	if id := triedFix(t); id != "watch-partitions" {
		t.Errorf("run advises %q for new partitions", id)
	}
	saveLog(t, halfHour, fleetOf("java", 4, "100s", false)+"\npod = { kind = \"deployment\", readiness = \"none\" }",
		eventAt("10m", "rollout", `who = "app"`, `kind = "deployment"`, "per-day = 3"))
	if id := triedFix(t); id != "stagger-rollout" {
		t.Errorf("run advises %q for a rollout", id)
	}
	testenv.Long(t)
	wantAll(t, screenOf(t, "tune", "app.toml"), "add a readiness probe")
}

// Range leaves six of the ten consumers idle, so more of them would not help.
func TestLagFromAnUnevenAssignment(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "15m"
topic = [{ name = "a", partitions = 4, rate = "80/s" }, { name = "b", partitions = 4, rate = "80/s" }]
fleet = [{ name = "app", topics = ["a", "b"], count = 10, per-record = "30ms" }]`)
	wantAll(t, screenOf(t, "run", "app.toml"), "LAG GROWING", "Uneven assignment", "Fix Use an assignor that balances")
	// No assignor helps if a single partition is too much for a consumer.
	wantNone(t, screenOf(t, "run", "app.toml", "--set", "topic.a.rate=200/s", "--set", "topic.b.rate=1/s"), "Fix Use an assignor")
}

// No join phase outlasts the rebalance timeout, so an ordinary one cannot give its value.
func TestDerivedPollIntervalCoversEveryJoinPhase(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	derived := regexp.MustCompile(`max\.poll\.interval\.ms = (\d+) +# derived: a join phase`)
	for seed := 7; seed <= 9; seed++ {
		saveLog(t, fmt.Sprintf("seed = %d\nduration = \"45m\"\ntopic = [{ name = \"t\", partitions = 12 }]", seed), `client = "streams"
count = 4
static = true
boot = { min = "40s", max = "75s" }
config.restore-time = "40s"
pod = { kind = "statefulset", liveness = { initial-delay = "35s", period = "10s", failures = 3 } }`,
			eventAt("15m", "rollout", `who = "app"`, `kind = "statefulset"`))
		_, scenario := reproduced(t, "--client", "streams", "--budget", "6")
		if m := derived.FindStringSubmatch(scenario); m != nil && m[1] != "300000" {
			t.Errorf("seed %d: %s", seed, m[0])
		}
	}
}

// The seed decides how many pods close in time.
func TestGracePeriodThatEndsInABatch(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := 1; seed <= 3; seed++ {
		head := fmt.Sprintf("seed = %d\nduration = \"25m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"120/s\" }]", seed)
		saveLog(t, head, fleetOf("spring", 4, "spring-boot", false)+`
processing = "8s"
per-record = "10ms"
config.concurrency = 3
pod = { kind = "deployment", grace = "3s" }`, eventAt("10m", "rollout", `who = "app"`, `kind = "deployment"`))
		// tune names the first fix that is no client setting.
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify", "--verbose"), "Lower max.poll.records. Raise terminationGracePeriodSeconds")
		if screen := screenOf(t, "analyze", "server.log"); !regexp.MustCompile(`grace period|GracePeriod`).MatchString(screen) {
			t.Errorf("seed %d: want the grace period in\n%s", seed, screen)
		}
	}
}

func TestReproduceSuspectsAGivenBackOff(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"20/s\" }]", fleetOf("spring", 3, "0s", false)+"\nconfig.back-off = \"6m\"", eventAt("10m", "fail-records", `who = "app-2"`, `for = "5m"`))
	for settings, suspected := range map[string]bool{
		"back-off=6m": true, "back-off=10s back-off-multiplier=3 back-off-max=10m": true,
		"back-off=6m max-retries=0": false, "back-off=1s back-off-multiplier=2 back-off-max=10m max-retries=3": false,
	} {
		args := []string{"reproduce", "server.log", "--client", "spring", "--budget", "6", "-o", t.TempDir() + "/incident.toml"}
		for s := range strings.FieldsSeq(settings) {
			args = append(args, "--set", s)
		}
		screen := screenOf(t, args...)
		if strings.Contains(screen, "Keep each back-off") != suspected || strings.Contains(screen, "Option A Shorter batches") == suspected {
			t.Errorf("%s: %s", settings, screen)
		}
		wantNone(t, screen, "Try A")
	}
}

// A fault that delivers requests late makes librdkafka ask for two member IDs. The group then waits for the unused one.
func TestReproducedNetworkFaultAddsNoWait(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("librdkafka", 4, "0s", false)+"\nconfig.session.timeout.ms = 30000", eventAt("10m", "drop", `who = "app-3"`, `for = "60s"`))
	answer, scenario := reproduced(t, "--client", "librdkafka", "--set", "session.timeout.ms=30000", "--assume", "network")
	if answer.Verdict != "reproduced" {
		t.Errorf("%s:\n%s", answer.Verdict, scenario)
	}
}

// Added latency delays each heartbeat by a round trip, however long it lasts.
func TestSessionTimeoutForAddedLatency(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 3, "0s", false)+"\nconfig = { session.timeout.ms = 6000, heartbeat.interval.ms = 2000 }",
		eventAt("5m", "delay", `who = "app"`, `add = "3500ms"`, `for = "1m"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "had added latency", "session.timeout.ms=45s")
}

// The rebalance timeout ends the first join phase, whatever the initial delay.
func TestInitialDelayCannotCoverALongStart(t *testing.T) {
	t.Chdir(t.TempDir())
	for count, offered := range map[int]bool{5: true, 20: false} {
		save(t, "app.toml", fmt.Sprintf("%s\n[[fleet]]\nname = \"app\"\ntopics = [\"t\"]\nstart.every = \"6s\"\n%s", halfHour, fleetOf("sarama", count, "0s", false)))
		if screen := screenOf(t, "lint", "app.toml"); strings.Contains(screen, "--set broker.group.initial") != offered {
			t.Errorf("%d members: %s", count, screen)
		}
	}
}

func TestKafkajsNeedsRetriesThatOutlastAFailover(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const fix = "Raise retry.retries"
	saveCrash := func(down string) {
		saveApp(t, loadedCluster("20/s"), fleetOf("kafkajs", 4, "0s", false),
			eventAt("5m", "broker-restart", `broker = "coordinator(app)"`, `down = "`+down+`"`, "graceful = false"))
	}
	saveCrash("15s")
	wantAll(t, screenOf(t, "run", "app.toml"), fix, "--set-b fleet.app.config.retries=10", "Downtime omits that wait")
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify", "--set", "fleet.app.config.retries=10"), fix)

	// The consumers keep retrying the crashed broker, so more retries lower the downtime but triple the lag.
	saveCrash("2m")
	wantNone(t, screenOf(t, "run", "app.toml"), "retries")
	const skipped = "retry.retries was not raised"
	screen := flatOutput("tune", "app.toml", "-q")
	wantAll(t, screen, skipped)
	wantNone(t, strings.Replace(screen, skipped, "", 1), "retries")
}

func TestStandbysAreNotJudgedOnAGuessedRestoreTime(t *testing.T) {
	t.Chdir(t.TempDir())
	const standbys = "num.standby.replicas=1"
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12 }]",
		"client = \"streams\"\ncount = 3\nconfig = { num.stream.threads = 2, restore-time = \"3m\" }", eventAt("8m", "kill", `who = "app-2"`))
	wantNone(t, screenOf(t, "run", "app.toml", "--no-verify"), "persistent volume") // the instance never returns
	page := flatOutput("reproduce", "server.log", "--assume", "crash", "-o", "guessed.toml")
	wantAll(t, page, "give --set restore-time")
	wantNone(t, page, standbys)
	wantAll(t, flatOutput("reproduce", "server.log", "--assume", "crash", "-o", "given.toml", "--set", "restore-time=3m"), standbys)
}

// A group that commits nothing has almost no downtime, so the fix has more.
func TestEndingAPollLoopHelpsInEveryCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	const fewer = "fleet.app.config.max.poll.records=20"
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"2/s\", backlog = 6000 }]", `count = 4
per-record = "800ms"
config = { group.protocol = "consumer", auto.offset.reset = "earliest", enable.auto.commit = false }`, "")
	wantAll(t, screenOf(t, "run", "app.toml"), "--set-b "+fewer)
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", fewer), "B recovers and A does not", "Lag at the end")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "incident.toml"), "current no progress", "Try A Fewer records")
	wantNone(t, flatOutput("diff", "incident.toml", "--set-b", fewer), "Lag at the end")
}

func TestAHarmfulOptionWithEqualFiguresSaysWhy(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "client = \"franz-go\"\ncount = 6\npod = {}\nconfig.group.protocol = \"consumer\"",
		eventAt("2m", "crash-loop", `who = "app-2"`, `up = "70s"`, `until = "9m"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "HARMFUL", "refuses requests for their group.instance.id")
}
