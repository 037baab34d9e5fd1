package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func TestAMemberThatNeverReturnsMayBeHung(t *testing.T) {
	t.Chdir(t.TempDir())
	stall := func(length string) string {
		return eventAt("4m", "stall", `who = "app-2"`, `for = "`+length+`"`) + eventAt("6m", "scale", `who = "app"`, "to = 5")
	}
	saveLog(t, underLoad(20), "count = 4", stall("1h"))
	wantAll(t, flatOutput("analyze", "server.log"), "0-1 healthy evictions")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "hung.toml"), "Fix Find what blocks", "a stall that ends after 5m")

	saveLog(t, underLoad(20), "count = 4", stall("7m"))
	wantAll(t, flatOutput("analyze", "server.log"), "; 1 healthy eviction")
	wantNone(t, flatOutput("reproduce", "server.log", "-o", "slow.toml"), "a stall that ends")
}

func TestAPollTimeoutIsCountedOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(20), "count = 4",
		eventAt("2m", "stall", `who = "app-1"`, `for = "6m"`)+eventAt("4m", "stall", `who = "app-2"`, `for = "1h"`))
	wantAll(t, flatOutput("analyze", "server.log"), "1-2 healthy evictions")

	// The log ends in a loop, whose members have returned each time before.
	saveLog(t, "duration = \"25m\"\ntopic = [{ name = \"t\", partitions = 4, backlog = 100000 }]",
		"count = 2\nper-record = \"800ms\"\nconfig.auto.offset.reset = \"earliest\"", "")
	screen := flatOutput("analyze", "server.log")
	wantAll(t, screen, "POLL TIMEOUT", "; 6 healthy evictions")
}

// A pod that an autoscaler adds during the failed writes expires, so another incident has a fault at that time.
func TestFailedWritesKeepTheRebalancesThatTheyStart(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"40m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 24, rate = \"600/s\" }]",
		fleetOf("librdkafka", 6, "2s", false)+`
per-record = "5ms"
on-revoke = "20s"
config.partition.assignment.strategy = "cooperative-sticky"
pod = { kind = "deployment", grace = "10s" }
autoscaler = { min = 6, max = 12, lag = 5000 }`,
		eventAt("8m", "rollout", `who = "app"`, `kind = "deployment"`)+
			eventAt("28m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "90s"`))
	log, err := os.ReadFile("server.log")
	if err != nil {
		t.Fatal(err)
	}
	started := len(regexp.MustCompile(`Preparing to rebalance .* when storing group assignment`).FindAll(log, -1))
	screen := flatOutput("analyze", "server.log")
	var charged int
	_, impact, _ := strings.Cut(screen, "Downtime unknown; 0 healthy evictions; ")
	if _, err := fmt.Sscan(impact, &charged); err != nil || started < 10 || charged < started {
		t.Errorf("failed writes started %d rebalances, but are charged with %d in\n%s", started, charged, screen)
	}
	wantAll(t, flatOutput("lint", "app.toml"), "test a longer terminationGracePeriodSeconds")
}

func TestAPauseDoesNotDecideTheAdviceForStaleMembers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(35), fleetOf("spring", 6, "17s", true)+"\nconfig.session.timeout.ms = 120000",
		rolloutOf("deployment")+eventAt("22m", "pause", `who = "any(app)"`, `for = "150s"`))
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "keep the instance IDs stable, or apply the change below")
	screen := flatOutput("reproduce", "server.log", "-o", "r.toml", "--verbose")
	if !regexp.MustCompile(`longer session, 5m \S+ \S+ HARMFUL`).MatchString(screen) {
		t.Errorf("a longer session timeout is not rated harmful in\n%s", screen)
	}
	wantNone(t, screen, "the logs have 6 such events")
}

func TestLeavingOnCloseDoesNotHelpAKilledInstance(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"40m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"1200/s\" }]",
		fleetOf("streams", 4, "8s", true)+`
per-record = "2ms"
config = { num.stream.threads = 2, restore-time = "90s", session.timeout.ms = 120000 }`,
		eventAt("10m", "restart", `who = "app-3"`, "graceful = false", `down = "4m"`))
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml"), "(if not killed, and if tasks have no state)")
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "r.toml", "--assume", "restart"), "cannot help after an OOM kill")
}

func TestAReportWithoutATableDoesNotReferToOne(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"35m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"120/s\" }]",
		fleetOf("kafka-go", 4, "0s", false)+`
per-record = "5ms"
config.CommitInterval = "1s"
pod = {}
autoscaler = { min = 4, max = 12, stabilization = "30s", demand = [
  { at = "0s", members = 4 }, { at = "5m", members = 9 }, { at = "7m", members = 4 }, { at = "10m", members = 8 },
  { at = "12m", members = 4 }, { at = "15m", members = 9 }, { at = "18m", members = 4 },
  { at = "21m", members = 8 }, { at = "23m", members = 4 }, { at = "26m", members = 9 }, { at = "28m", members = 4 },
] }`, "")
	screen := flatOutput("reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "NOT FULLY REPRODUCED", "To compare fixes")
	wantNone(t, screen, "another fault may be worse", "treat the fixes as estimates")
}

func TestTheSlowRestartsOfOneRolloutHaveOneCause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	rollout := eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`)
	saveLog(t, underLoad(25), fleetOf("java", 6, "5s", true)+`
pod = { kind = "statefulset", scheduling = { values = ["42s", "2m", "2m30s"] } }`, rollout)
	screen := flatOutput("analyze", "server.log", "--verbose") + flatOutput("reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "as in a rolling deployment", "or raise that timeout", "(if stateless;")
	wantNone(t, screen, "its cause may differ")

	// One thread's expiry ends a join phase, which says nothing about the poll interval.
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 16, rate = \"800/s\" }]", `client = "streams"
count = 4
static = true
boot = "spring-boot-half-cpu"
per-record = "2ms"
pod = { kind = "statefulset", scheduling = { min = "35s", max = "50s" } }
config = { num.stream.threads = 2, restore-time = "2m" }`, rollout)
	screen = flatOutput("reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "as in a rolling deployment", "max.poll.interval.ms=5m", "Only for tasks without state")
}

func TestTuneDoesNotRuleOutTimeoutsThatItDidNotSearch(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	fleet, growth := fleetOf("java", 4, "2s", true)+"\nconfig.session.timeout.ms = 300000",
		eventAt("17m", "partitions", `topic = "t"`, "count = 18")
	saveApp(t, underLoad(30), fleet, eventAt("4m", "restart", `who = "app-4"`, "graceful = false", `down = "7m"`)+growth)
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "Cause Topic change", "the search skipped the second fault")

	saveApp(t, underLoad(30), fleet, growth)
	wantNone(t, flatOutput("tune", "app.toml", "-q"), "the search skipped")
}

// If a restart takes about as long as the session, some static members expire and the others take their old place.
func TestARolloutIsFoundAlthoughSomeMembersReturnInTime(t *testing.T) {
	t.Chdir(t.TempDir())
	const fleet = `
config.session.timeout.ms = 45000
pod = { kind = "statefulset", scheduling = { values = ["10s", "70s"] } }`
	mixed := 0
	for seed := range testenv.Scale(4, 24) {
		client := []string{"java", "spring", "librdkafka", "franz-go"}[seed%4]
		saveLog(t, fmt.Sprintf("seed = %d\n%s", seed+1, underLoad(25)), fleetOf(client, 6, "5s", true)+fleet,
			eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`))
		log, err := os.ReadFile("server.log")
		if err != nil {
			t.Fatal(err)
		}
		if expired := strings.Count(string(log), "has failed"); expired >= 2 && expired < 6 {
			mixed++
			wantAll(t, flatOutput("analyze", "server.log"), "as in a rolling deployment")
		}
	}
	if mixed == 0 {
		t.Error("no log has both kinds of return")
	}
}
