package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// The verdict on a timeout holds only for the tested value, and only the fix to try has a note that gives it.
func TestEveryRowOfATimeoutGivesItsValue(t *testing.T) {
	t.Chdir(t.TempDir())
	row := regexp.MustCompile(`(?m)^([A-Z])\) (?:longer|shorter) (?:session|poll interval).*(?:\n   \S.*)?`)
	value, withValue := regexp.MustCompile(`,\s(?s:.*)\b(\d+[hms])+\b`), 0
	for seed := range uint64(testenv.Scale(6, 60)) {
		planted := drawn.Plant(seed + 1)
		save(t, "app.toml", planted.Text())
		saveLogOfApp(t)
		screen, _ := simulate("reproduce", "server.log", "-o", "incident.toml", "--budget", "24", "--verbose")
		for _, found := range row.FindAllStringSubmatch(screen, -1) {
			if value.MatchString(found[0]) {
				withValue++
			} else if !regexp.MustCompile(`(?m)^(Try|Option) ` + found[1] + ` .*(\n .*)*?\n +If it is `).MatchString(screen) {
				t.Errorf("seed %d: row %s has no value in\n%s", seed+1, found[1], screen)
			}
		}
	}
	if withValue == 0 {
		t.Error("no row has a value")
	}
}

func TestCooperativeHelpsOnlyAnEagerGroup(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, fleetOf("java", 5, "4s", false),
		eventAt("12m", "restart", `who = "app-2"`, "graceful = false", `down = "5s"`, `every = "50s"`, "times = 12"))

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--verbose")
	wantAll(t, screen, "cooperative-sticky, if eager", "Skip this if the group is cooperative already")
	wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--verbose", "--set", "partition.assignment.strategy=range"),
		"if eager")
}

// analyze quotes the first eviction and reproduce the longest. A timeout that is sized for the first would be too short.
func TestBothCommandsGiveTheRangeOfReturns(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for lengths, wantRange := range map[[3]int]bool{{50, 60, 75}: true, {70, 72, 75}: false} {
		var pauses string
		for i, seconds := range lengths {
			pauses += eventAt(fmt.Sprintf("%dm", 4+4*i), "pause", `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, seconds))
		}
		saveLog(t, halfAnHour, fleetOf("librdkafka", 4, "2s", false), pauses)
		spread := regexp.MustCompile(`Members took \S+ to \S+`)
		analyzed := spread.FindString(flatOutput("analyze", "server.log"))
		reproduced := spread.FindString(flatOutput("reproduce", "server.log", "-o", "incident.toml"))
		if analyzed != reproduced || (analyzed != "") != wantRange {
			t.Errorf("pauses of %v: analyze says %q, and reproduce %q", lengths, analyzed, reproduced)
		}
	}
}

// Restarts imitate a slow handler best, so the table would hold only for the least likely cause.
func TestWithoutATableTheNextStepIsTheLikeliestCause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "40m"
topic = [{ name = "reports", partitions = 6, rate = "20/min" }]
[[fleet]]
name = "pdf"
client = "kafkajs"
topics = ["reports"]
count = 3
start.every = "400ms"
per-record = { p50 = "2s", p99 = "40s", cap = "55s" }
pod.kind = "deployment"`)
	saveLogOfApp(t)

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "The runs test only a less likely cause", "--assume pause")
	if n := strings.Count(screen, "Check "); n != 1 {
		t.Errorf("%d checks in %s", n, screen)
	}
}

// One --set cannot also add the retries.
func TestLintShortensNoBackOffWithoutRetries(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), fleetOf("spring", 3, "0s", false)+"\n"+`config = { back-off = "6m", max-retries = 3 }`, "")

	screen := flatOutput("lint", "app.toml")
	wantAll(t, screen, "set back-off to 2m30s and max-retries to 8") // 20m instead of 18m
	wantNone(t, screen, "--set fleet.app.config.back-off")
}

// Brokers log no slow commit. The only sign is then the timer of another offsets partition, which fires every ten minutes.
func TestAFailedWriteOfTheSameBrokerPointsToSlowCommits(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, client := range []string{"java", "spring", "java-3.9"} {
		saveLog(t, underLoad(25)+"\nbrokers.count = 3", fleetOf(client, 6, "0s", false)+"\nper-record = \"3ms\"",
			eventAt("8m", "slow-append", `append = "7s"`, `for = "4m"`)+eventAt("8m30s", "scale", `who = "app"`, "to = 7"))

		wantAll(t, flatOutput("analyze", "server.log"), "broker failed to write", "timed out after 5000ms", "confirm it slow offset commits")
		screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
		wantAll(t, screen, "fix the brokers", "No setting is rated")
		wantNone(t, screen, "Try A", "REPRODUCED: slow processing")
		wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--assume", "slow-processing"), "shorter batches")
	}
}

func TestAFailedWriteElsewhereExplainsNoWait(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, halfAnHour, fleetOf("java", 6, "0s", false),
		eventAt("8m", "stall", `who = "app-2"`, `for = "4m"`)+eventAt("8m30s", "scale", `who = "app"`, "to = 7"))
	log, err := simulate("run", "app.toml", "--no-verify", "--format", "broker-log")
	if err != nil {
		t.Fatal(err)
	}
	coordinator := regexp.MustCompile(`GroupCoordinator id=(\d+)`).FindStringSubmatch(log)[1]
	for _, c := range []struct {
		at, broker string
		explains   bool
	}{{"10", coordinator, true}, {"10", "77", false}, {"05", coordinator, false}} {
		failure := fmt.Sprintf("[2026-01-01 00:%s:05,000] INFO [GroupCoordinator id=%s topic=__consumer_offsets partition=0] The write event "+
			"Timeout(key=expire-group-metadata) for the timer expire-group-metadata failed due to CoordinatorWriteEvent(name=Timeout"+
			"(key=expire-group-metadata)) timed out after 5000ms. Rescheduling it.\n", c.at, c.broker)
		lines := append(slices.Collect(strings.Lines(log)), failure)
		slices.SortStableFunc(lines, func(a, b string) int { return strings.Compare(a[:24], b[:24]) }) // by time
		save(t, "server.log", strings.Join(lines, ""))
		if screen := flatOutput("analyze", "server.log"); strings.Contains(screen, "broker failed to write") != c.explains {
			t.Errorf("a failure on broker %s at minute %s: %s", c.broker, c.at, screen)
		}
	}
}

// The pods close their consumers, but the revoke callback outlasts the grace period.
func TestReproduceAdvisesNoCloseThatItRatesHarmful(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "40m"
topic = [{ name = "invoices", partitions = 16, rate = "200/s" }]
event = [
  { at = "5m", do = "pause", who = "billing-1", for = "17s", every = "5m", times = 3 },
  { at = "25m", do = "rollout", who = "billing", kind = "deployment" },
]
[[fleet]]
name = "billing"
topics = ["invoices"]
start.every = "300ms"
per-record = "5ms"
on-revoke = "40s"
pod = { kind = "deployment", grace = "20s" }
config = { session.timeout.ms = 10000, partition.assignment.strategy = ["cooperative-sticky"] }
`+fleetOf("java-3.9", 4, "12s", false))
	saveLogOfApp(t)

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "Fix Move slow work out", "A) limit callbacks to 1s")
}

// A liveness probe kills a paused pod, so no change to close() avoids the wait.
func TestBothCommandsAskWhyAStreamsProcessDied(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(40), fleetOf("streams", 4, "15s", false)+"\n"+`pod = { kind = "deployment", liveness.initial-delay = "30s" }`,
		eventAt("8m", "pause", `who = "app-2"`, `for = "38s"`, `every = "11m"`, "times = 3"))

	wantAll(t, flatOutput("analyze", "server.log"), "why the process died")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "why the process died")
}
