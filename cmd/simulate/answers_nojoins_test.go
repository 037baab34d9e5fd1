package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// A log that has only evictions and group sizes must not deny a return that those lines show, or invent one.
func TestALogWithoutJoinsStillShowsAReturn(t *testing.T) {
	t.Chdir(t.TempDir())
	const denied, suggested = "does not show it returning", "suggest that it came back"
	draw := rand.New(rand.NewPCG(35, 105))
	for range testenv.Scale(1, 6) {
		fleet := fleetOf([]string{"java", "librdkafka", "franz-go"}[draw.IntN(3)], 2+draw.IntN(4), "0s", false)
		down := fmt.Sprintf(`down = "%ds"`, 5+draw.IntN(70))
		for _, c := range []struct {
			event       string
			sizes, back bool
		}{
			{eventAt("2m", "restart", `who = "app-2"`, "graceful = false", down), true, true},
			{eventAt("2m", "pause", `who = "app-2"`, `for = "60s"`, `every = "3m"`, "times = 3"), false, true},
			{eventAt("2m", "kill", `who = "app-2"`), true, false},
		} {
			saveLog(t, twelveMinutes, fleet, c.event)
			editLog(t, func(log string) string {
				return keepLines(log, func(line string) bool {
					return strings.Contains(line, "has failed") || c.sizes && strings.Contains(line, "Stabilized")
				})
			})

			screen := screenOf(t, "analyze", "server.log")
			if strings.Contains(screen, suggested) != c.back || strings.Contains(screen, denied) == c.back {
				t.Errorf("%s\n%s\n%s", fleet, c.event, screen)
			}
			screen = reproduceOutput(t, "server.log")
			if text, _ := os.ReadFile("incident.toml"); strings.Contains(string(text), "Fault: crash.") == c.back {
				t.Errorf("%s\n%s\n%s\n%s", fleet, c.event, screen, text)
			}
		}
	}
}

func TestALogWithoutJoinsShowsAReturnAfterEveryKindOfTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	stall := eventAt("3m", "stall", `who = "app-2"`, `for = "100s"`) + eventAt("190s", "scale", `who = "app"`, "to = 5")
	for fleet, symptom := range map[string]string{
		"count = 4\nconfig.max.poll.interval.ms = 30000": "max.poll.interval.ms expired",
		"count = 4\nclient = \"sarama\"":                 "by the rebalance timeout",
	} {
		saveLog(t, twelveMinutes, fleet, stall)
		editLog(t, func(log string) string {
			return keepLines(log, regexp.MustCompile("Stabilized|has left group|haven't joined").MatchString)
		})

		screen := reproduceOutput(t, "server.log")
		wantAll(t, screen, symptom, "suggest that it came back")
		wantNone(t, screen, "may be hung", "did not return")
	}
}
