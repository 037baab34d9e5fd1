package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"simulate/internal/testenv"
)

func TestTuneSaysWhyTheRangeLeavesOutAShorterSession(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, fleetOf("librdkafka", 4, "4s", false)+"\npod.kind = \"deployment\"\nconfig.heartbeat.interval.ms = 1000",
		eventAt("8m", "crash-loop", `who = "app-2"`, `up = "40s"`, `until = "22m"`))

	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "a shorter session timeout may help",
		"It starts at 30s, because session.timeout.ms=25s has no margin in a 10s network drop")
}

func TestAGroupThatOnlyMovedKeepsItsLoggedSize(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, count := range []int{2, 6, 11} {
		saveLog(t, halfAnHour, fleetOf("franz-go", count, "0s", false),
			eventAt("18m", "broker-restart", `broker = "coordinator(app)"`, `down = "1m"`))
		file := fmt.Sprint(count, ".toml")

		wantNone(t, screenOf(t, "reproduce", "server.log", "-o", file), "a group of")
		if text, _ := os.ReadFile(file); !regexp.MustCompile(fmt.Sprintf(`(?s)\[\[fleet.*\ncount += %d\n`, count)).Match(text) {
			t.Errorf("want a fleet of %d in\n%s", count, text)
		}
	}
}

func TestAScenarioDoesNotCallAStandInTheFault(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, loadedCluster("100/s"), fleetOf("java", 6, "0s", false),
		writesTimeOut(180)+eventAt("2m30s", "restart", `who = "app-4"`, `down = "15s"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "NOT FULLY REPRODUCED", "does not simulate this fault")

	text, err := os.ReadFile("r.toml")
	if err != nil {
		t.Fatal(err)
	}
	wantAll(t, string(text), "# NOT FULLY REPRODUCED", "# Simulated instead: ")
	wantNone(t, string(text), "# Fault: ")
}

func TestACountOfEventsSaysWhatItCovers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	drop := func(at string) string { return eventAt(at, "drop", `who = "app-2"`, `for = "90s"`) }
	saveLog(t, "duration = \"3h\"\ntopic = [{ name = \"t\", partitions = 12 }]", fleetOf("java", 4, "0s", false),
		drop("10m")+drop("14m")+drop("150m"))

	screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "The scenario covers the log from", "this period has 2 such events")
}

func TestABatchOfAWholeBacklogIsCalledUnlimited(t *testing.T) {
	t.Chdir(t.TempDir())
	const caveat = "Runs do not limit the size of a fetch"
	const head = "duration = \"10m\"\ntopic = [{ name = \"t\", partitions = 16, rate = \"10/s\", backlog = 400000 }]"
	for fleet, want := range map[string]bool{
		`client = "franz-go"`: true, "client = \"franz-go\"\nconfig.BlockRebalanceOnPoll = true": true,
		`config.auto.offset.reset = "earliest"`: false,
	} {
		saveApp(t, head, fleet+"\ncount = 2\nper-record = \"1ms\"", eventAt("1m", "scale", `who = "app"`, "to = 4"))

		if screen := screenOf(t, "run", "app.toml", "--no-verify"); strings.Contains(screen, caveat) != want {
			t.Errorf("%s: want the caveat: %t\n%s", fleet, want, screen)
		}
	}
}

func TestTuneNamesTheRequestTimeoutThatItsRangeNeeds(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, fleetOf("java", 4, "0s", false), "")

	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "20s to 5m", "session.timeout.ms=20s also needs request.timeout.ms=15s")
}

func TestASketchHasTheSizeBeforeItsEvictions(t *testing.T) {
	t.Chdir(t.TempDir())
	const timedOut = "INFO Shutdown phase 2147483547 ends with 1 bean still running after timeout of 30000ms: " +
		"[org.springframework.kafka.config.internalKafkaListenerEndpointRegistry]"
	const evicted = "Member consumer-app-1-00000001-07d4-4edc-9143-1193e6c3f339 in group app has failed, removing it from the group"
	save(t, "app.log", javaLog(joinedAt("14:00:00", 1, 1))+applicationLine(1215*time.Second, timedOut))
	for _, count := range []int{1, 2, 5} {
		stable := fmt.Sprintf("Stabilized group app generation 1 (__consumer_offsets-1) with %d members", count)
		save(t, "server.log", coordinatorLine(0, stable)+coordinatorLine(21*time.Minute, evicted))

		screen := reproduceOutput(t, "server.log", "app.log")
		wantAll(t, screen, "return within the shutdown timeout")
		wantNone(t, screen, "why the process died")
		if text, _ := os.ReadFile("incident.toml"); !regexp.MustCompile(fmt.Sprintf(`(?s)\[\[fleet.*\ncount += %d\n`, count)).Match(text) {
			t.Errorf("want a fleet of %d in\n%s", count, text)
		}
	}
}

func TestStaticMembershipNamesThePollIntervalThatItRaises(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"4/s\", backlog = 3000 }]",
		fleetOf("kafka-python", 2, "0s", false)+`
per-record = "400ms"
config = { max.poll.interval.ms = 60000, auto.offset.reset = "earliest" }`, "")

	wantAll(t, reproduceOutput(t, "server.log"), "static, 5m session and poll")
}
