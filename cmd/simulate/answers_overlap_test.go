package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

var sevenMinuteHang = eventAt("8m", "stall", `who = "app-2"`, `for = "7m"`)

// Without the hang, each of these changes is cheap.
func TestAChangeDuringAHangIsNotItsCause(t *testing.T) {
	for _, client := range testenv.Scale([]string{"connect"}, []string{"connect", "java", "librdkafka", "streams", "sarama"}) {
		for _, to := range []int{7, 9} {
			t.Run(fmt.Sprint(client, to), func(t *testing.T) {
				t.Chdir(t.TempDir())
				saveApp(t, halfAnHour, fleetOf(client, 6, "0s", false), sevenMinuteHang+eventAt("8m30s", "scale", `who = "app"`, fmt.Sprint("to = ", to)))
				screen := screenOf(t, "run", "app.toml", "--no-verify")
				wantAll(t, screen, "Find what blocks")
				wantNone(t, screen, "Scale in fewer")
			})
		}
	}
}

func TestARestartDuringAHangIsNoSecondStall(t *testing.T) {
	longerHelps := regexp.MustCompile(`longer poll interval[ \d./]+helps`)
	for _, client := range testenv.Sample([]string{"kafka-python-2.0", "librdkafka", "kafka-python"}) {
		for _, at := range []string{"9m", "11m"} {
			t.Run(client+at, func(t *testing.T) {
				t.Chdir(t.TempDir())
				saveLog(t, halfAnHour, fleetOf(client, 6, "0s", false), sevenMinuteHang+eventAt(at, "restart", `who = "app-4"`, `down = "10s"`))
				screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml", "--verbose")
				if wantAll(t, screen, "longer poll interval", "takes the first leave for a restart"); longerHelps.MatchString(screen) {
					t.Error(screen)
				}
			})
		}
	}
}

func TestTuneLeadsWithACauseThatRemains(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	restart := eventAt("9m", "restart", `who = "app-4"`, `down = "10s"`)
	pause := eventAt("3m", "pause", `who = "app-1"`, `for = "15s"`)
	saveApp(t, halfAnHour, fleetOf("kafka-python-2.0", 6, "0s", false), pause+sevenMinuteHang+restart)
	wantAll(t, screenOf(t, "tune", "app.toml"), "FIX THE CAUSE", "Result Fewer healthy evictions (1 instead of 2)")

	saveApp(t, halfAnHour, fleetOf("librdkafka", 6, "0s", false), eventAt("8m", "stall", `who = "app-2"`, `for = "1h"`)+restart)
	wantAll(t, screenOf(t, "tune", "app.toml"), "FIX THE CAUSE", "A shorter poll interval")

	saveApp(t, halfAnHour, "count = 4", sevenMinuteHang)
	wantAll(t, screenOf(t, "tune", "app.toml"), ", if the stall is slow work. Assumed")

	saveApp(t, halfAnHour, fleetOf("streams-3.9", 4, "20s", false)+"\nconfig.restore-time = \"40s\"", rolloutOf("deployment"))
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE", "persistent volume")
	wantNone(t, screen, "num.standby.replicas")
}

// What tune applies must also survive a fault that is a third longer, whichever other fault it had to cure.
func TestEachCureHasItsMargin(t *testing.T) {
	testenv.Long(t)
	for name, c := range map[string]struct{ fleet, events, longer string }{
		"drop after the floor":  {`client = "sarama"`, eventAt("8m", "drop", `who = "app-1"`, `for = "40s"`), "53s"},
		"pause after the floor": {`client = "java-2.8"`, eventAt("8m", "pause", `who = "app-1"`, `for = "39s"`), "52s"},
		"stall beside a pause at the limit": {
			`config.group.protocol = "consumer"`,
			eventAt("8m", "stall", `who = "app-2"`, `for = "8m"`) + eventAt("3m", "pause", `who = "app-1"`, `for = "50s"`), "640s",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveApp(t, halfAnHour, "count = 4\n"+c.fleet, c.events)
			screenOf(t, "tune", "app.toml", "--apply")
			wantAll(t, screenOf(t, "run", "app.toml", "--no-verify", "--set", "event.1.for="+c.longer), " 0 healthy evictions")
		})
	}
}

func TestAProbeThatKillsDuringBootNeedsADelay(t *testing.T) {
	t.Chdir(t.TempDir())
	head := "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"10/s\" }]"
	saveLog(t, head, fleetOf("spring", 6, "30s", false)+"\npod.liveness = {}", "")
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "pod.liveness.initial-delay=45s")
	wantNone(t, screen, "peak lag 0", "tolerate the longest batch")

	slowBatches := "\npod.liveness.poll-within = \"10s\"\nprocessing = { p50 = \"5s\", p99 = \"70s\" }"
	saveApp(t, halfAnHour, fleetOf("java", 6, "28s", false)+slowBatches, "")
	wantAll(t, screenOf(t, "run", "app.toml"), "initialDelaySeconds", "pod.liveness.failures=")
}

func TestMembersThatLeaveAsTheyJoinAreNoJob(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, lifetime := range []int{1, 15} {
		events := eventAt("1s", "stop", `who = "app"`)
		for start := 100; start < 700; start += 100 {
			events += eventAt(fmt.Sprint(start, "s"), "start", `who = "app"`) + eventAt(fmt.Sprint(start+lifetime, "s"), "stop", `who = "app"`)
		}
		saveLog(t, twelveMinutes, "count = 1", events)
		screen, consumed := screenOf(t, "analyze", "server.log"), lifetime > 1
		if strings.Contains(screen, "needs no fix") != consumed || strings.Contains(screen, "probe fails during boot") == consumed {
			t.Errorf("members that run for %ds: %s", lifetime, screen)
		}
	}
}

func TestThreadsThatExpireTogetherStayInTheirDeployment(t *testing.T) {
	for _, threads := range []int{2, 3} {
		t.Chdir(t.TempDir())
		saveLog(t, halfAnHour, fmt.Sprint(fleetOf("streams-3.9", 4, "20s", false), "\nconfig.num.stream.threads = ", threads), rolloutOf("deployment"))
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, fmt.Sprint(4*threads, " members"), "Fix: ")
		wantNone(t, screen, "Other incidents")
		wantAll(t, screenOf(t, "lint", "app.toml"), "block the rebalance for up to 45s")
	}
}

func TestReproduceAsksWhyANodeWasLost(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 6\nconfig.group.protocol = \"consumer\"",
		eventAt("8m", "restart", `who = ["app-2", "app-5"]`, "graceful = false", `down = "340s"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "a shared node", "OOMKilled. If so, find why the process died")
}

func TestALeaveDuringFailedWritesNeedNotBeADeployment(t *testing.T) {
	testenv.Long(t)
	const seed = 66000416
	if c := checkAnswers(t, seed, asInProduction(seed, "kafkajs")); c.breaches != nil {
		t.Error(c.breaches)
	}
}

func TestADropAfterGracefulRestartsIsNoDeployment(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 6",
		eventAt("8m", "rolling-restart", `who = ["app-3", "app-4", "app-5", "app-6"]`, `down = "5s"`, `gap = "20s"`)+
			eventAt("570s", "drop", `who = ["app-1", "app-2"]`, `for = "60s"`))
	wantNone(t, screenOf(t, "analyze", "server.log"), "replaced in turn")
}

// Every second consumer is killed while its JoinGroup waits for the one before.
func TestAMemberKilledInAJoinPhaseKeepsItsProcess(t *testing.T) {
	for _, client := range testenv.Sample([]string{"java", "kafka-python"}) {
		for _, count := range []int{4, 6} {
			t.Chdir(t.TempDir())
			saveLog(t, halfAnHour, fleetOf(client, count, "2s", false),
				eventAt("5m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "30s"`))
			wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml", "--verbose"), fmt.Sprint(" of ", count, " consumers"), "a deployment")
		}
	}
}

func TestTuneLooksPastAFaultThatHidesAnother(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, fleetOf("spring", 4, "15s", false)+"\npod.liveness.poll-within = \"30s\"",
		eventAt("5m", "stall", `who = "app"`, `for = "2m"`, `cause = "dependency"`))
	wantAll(t, screenOf(t, "tune", "app.toml"), "3m or more")

	saveApp(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"10/s\" }]", fleetOf("java", 4, "jvm", false),
		rolloutOf("deployment")+eventAt("4m", "slow-append", `append = "7s"`, `for = "4m"`))
	wantAll(t, screenOf(t, "tune", "app.toml"), "KIP-848 Not for this cause")
}

func TestLintTellsDynamicStreamsMembersToLeave(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, fleetOf("streams", 3, "60s", true), rolloutOf("statefulset"))
	wantAll(t, screenOf(t, "lint", "app.toml"), "remove group.instance.id and leave the group on shutdown")
}

func TestMembersThatExpireTogetherNeedNoShutdownHook(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, fleetOf("franz-go", 6, "0s", false)+"\nconfig.group.protocol = \"consumer\"",
		eventAt("10m", "drop", `who = "app"`, `for = "70s"`))
	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "check what they share", "network loss")
	wantNone(t, screen, "SIGTERM")
}
