package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// Neither the threads of a process nor the new pods of a deployment add to the count.
func TestAFaultCountsTheProcessesThatHadIt(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 163))
	for range testenv.Scale(3, 20) {
		pods, threads := 3+draw.IntN(5), 1+draw.IntN(3)
		saveApp(t, twelveMinutes, fleetOf("spring", pods, "jvm", true)+fmt.Sprintf("\nconfig.concurrency = %d", threads), rolloutOf("deployment"))

		want := regexp.MustCompile(fmt.Sprintf(`deployment or restart \(app-[1-%d] and %d `, pods, pods-1))
		if screen := screenOf(t, "explain", "app.toml"); !want.MatchString(screen) {
			t.Errorf("%d pods with %d threads: want %s in\n%s", pods, threads, want, screen)
		}
	}
}

func TestAnalyzeSaysThatAGroupAlsoGrew(t *testing.T) {
	t.Chdir(t.TempDir())
	for scaleUp, grew := range map[string]bool{"": false, eventAt("9m", "scale", `who = "app"`, "to = 8"): true} {
		saveLog(t, twelveMinutes, fleetOf("java", 6, "jvm", false), rolloutOf("deployment")+scaleUp)

		if screen := screenOf(t, "analyze", "server.log"); strings.Contains(screen, "also grew to") != grew {
			t.Errorf("want growth: %t, in\n%s", grew, screen)
		}
	}
}

func TestAnalyzeDoesNotPresentSeveralGapsAsOne(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("java", 3, "0s", false), eventAt("2m", "pause", `who = "app"`, `for = "100s"`, `every = "3m"`, "times = 3"))

	wantAll(t, screenOf(t, "analyze", "server.log"), "and was empty for 2m", "s in all")
}

func TestReproduceSaysThatAnAssumedLibraryMayLackAFix(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("kafkajs", 4, "2s", false),
		eventAt("4m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "60s"`))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "static membership", "is not available in kafkajs or kafka-go")
	wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--client", "librdkafka"), "not available in")
}

var crashLoopRow = regexp.MustCompile(`2 crash loop\D*00:(\d\d):\d\d`)

// Failed writes make running consumers take new member IDs, as the restarts of a crash loop do.
func TestACrashLoopClaimsNoEvictionOfLaterFailedWrites(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 167))
	for range testenv.Scale(1, 6) {
		loop := eventAt("2m", "crash-loop", `who = "app-4"`, fmt.Sprintf(`up = "%ds"`, 60+draw.IntN(30)), `down = "15s"`, `until = "9m"`)
		writes := eventAt(fmt.Sprintf("%dm", 13+draw.IntN(3)), "slow-append", `append = "6s"`, `for = "2m"`)
		saveLog(t, underLoad(20), fleetOf("librdkafka", 4+draw.IntN(3), "3s", false), loop+writes)

		screen := screenOf(t, "analyze", "server.log")
		if row := crashLoopRow.FindStringSubmatch(screen); row == nil || row[1] > "09" || strings.Contains(screen, "; 0 healthy evictions") {
			t.Errorf("want evictions by the writes, and a crash loop before minute 10, in\n%s", screen)
		}
		wantAll(t, screenOf(t, "reproduce", "server.log", "--incident", "2", "-o", "incident.toml"), "REPRODUCED: crash loop")
	}
}

// A random member and length would evict other consumers than the log does.
func TestReproduceKeepsAFewUnlikeFaultsApart(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, strings.Replace(twelveMinutes, "12m", "30m", 1), fleetOf("java-2.8", 6, "2s", false),
		eventAt("5m", "pause", `who = "app-2"`, `for = "25s"`, `every = "5m"`, "times = 3")+
			eventAt("22m", "restart", `who = "app-5"`, "graceful = false", `down = "4m"`))

	if _, scenario := reproduced(t); strings.Contains(scenario, "any(") || !strings.Contains(scenario, `who = "app-5"`) {
		t.Errorf("want an event for each logged member in\n%s", scenario)
	}
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "may differ. As for app-5, the same client ID rejoined", "longer session")
}

func TestAProbeRestartsAPodOnceForAllItsThreads(t *testing.T) {
	t.Chdir(t.TempDir())
	for threads := 1; threads <= 4; threads++ {
		fleet := fleetOf("streams", 3, "3s", true) + fmt.Sprintf("\nconfig.num.stream.threads = %d", threads) +
			"\nconfig.session.timeout.ms = 60000\npod = { kind = \"statefulset\", liveness = { initial-delay = \"30s\" } }"
		saveApp(t, twelveMinutes, fleet, eventAt("3m", "pause", `who = "app-1"`, `for = "50s"`, `every = "4m"`, "times = 2"))

		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "liveness probe (app-1): 2 restarts")
	}
}

// With a shared client ID, a join during failed writes does not show that a process restarted.
func TestFailedWritesKeepTheDoubtAboutASharedClientID(t *testing.T) {
	testenv.Long(t)
	for _, seed := range []uint64{146000152, 146000261, 146000496} {
		planted := drawn.Plant(seed)
		for _, b := range checkPlanted(t, planted, seed, asInProduction(seed, planted.Client)).breaches {
			t.Errorf("seed %d: %s: %s", seed, b.kind, b.detail)
		}
	}
}
