package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// The verdict on a timeout holds only for the tested value, and only the fix to try has a note that gives it.
func TestEveryRowOfATimeoutGivesItsValue(t *testing.T) {
	t.Chdir(t.TempDir())
	row := regexp.MustCompile(`(?m)^([A-Z])\) (?:longer|shorter) (?:session timeout|poll interval).*(?:\n   \S.*)?`)
	value, withValue := regexp.MustCompile(`\((\d+[hms])+\)`), 0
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
	t.Chdir(t.TempDir())
	for lengths, wantRange := range map[[3]int]bool{{50, 60, 75}: true, {70, 72, 75}: false} {
		var pauses string
		for i, seconds := range lengths {
			pauses += eventAt(fmt.Sprintf("%dm", 4+4*i), "pause", `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, seconds))
		}
		saveLog(t, halfAnHour, fleetOf("librdkafka", 4, "2s", false), pauses)
		spread := regexp.MustCompile(`Returns took \S+ to \S+`)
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

func TestEndingEveryEvictionAtAModerateCostIsATradeOff(t *testing.T) {
	seedsKeepTheLaws(t, 154000582)
}

// One --set cannot also add the retries.
func TestLintShortensNoBackOffWithoutRetries(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), fleetOf("spring", 3, "0s", false)+"\n"+`config = { back-off = "6m", max-retries = 3 }`, "")

	screen := flatOutput("lint", "app.toml")
	wantAll(t, screen, "set back-off to 2m30s and max-retries to 8") // 20m instead of 18m
	wantNone(t, screen, "--set fleet.app.config.back-off")
}
