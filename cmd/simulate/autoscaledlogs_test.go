package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// autoscaled returns a fleet of three pods whose lag adds up to some more.
func autoscaled(client string, more int) string {
	return fmt.Sprintf(`client = %q
count = 3
per-record = "5ms"
pod.kind = "deployment"
autoscaler = { min = 3, max = %d, lag = 500 }`, client, 3+more)
}

// lightLoad is for tests that need records, but no particular rate. The models of kafka-go, kafkajs and Streams take an
// event or more for each record, so tune needs a minute for them with underLoad.
func lightLoad(minutes int) string { return strings.Replace(underLoad(minutes), "200/s", "12/s", 1) }

func underLoad(minutes int) string {
	return fmt.Sprintf("duration = \"%dm\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"200/s\" }]", minutes)
}

// The lag of a silent member starts a pod with the same client ID. That join is no restart, and the scaling is no cause.
func TestAScaleUpDoesNotHideTheFaultBehindIt(t *testing.T) {
	draw := rand.New(rand.NewPCG(35, 3))
	for range testenv.Scale(2, 20) {
		client := []string{"java", "spring", "franz-go", "librdkafka", "sarama"}[draw.IntN(5)]
		fault := []struct{ do, title string }{{"pause", "process pause"}, {"drop", "network loss"}}[draw.IntN(2)]
		more, times, seconds := 1+draw.IntN(6), 1+draw.IntN(4), 70+draw.IntN(300)
		if more == 1 { // a return just after the only scale-down gives the same log as a crash and a later restart
			seconds = min(seconds, 300)
		}
		t.Run(fmt.Sprint(client, fault.do, more, times, seconds), func(t *testing.T) {
			t.Chdir(t.TempDir())
			var events string
			for i := range times {
				events += eventAt(fmt.Sprint(5+12*i, "m"), fault.do, `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, seconds))
			}
			saveLog(t, underLoad(5+12*times), autoscaled(client, more), events)
			shareClientID(t, defaultClientID(client))
			screen := screenOf(t, "analyze", "server.log")
			if !regexp.MustCompile(`Possible cause .*` + fault.title).MatchString(screen) {
				t.Errorf("%s is no candidate in\n%s", fault.title, screen)
			}
			wantNone(t, screen, "; 0 healthy evictions")
		})
	}
}

func TestAStallLeadsTheScalingThatItCauses(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(50), autoscaled("java", 7), eventAt("5m", "stall", `who = "app-2"`, `for = "4m"`, `every = "15m"`, "times = 3"))
	screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "REPRODUCED: slow processing", "repeated scaling")
	wantNone(t, screen, "for another fault")
}

func TestALaterRestartCastsNoDoubtOnAKill(t *testing.T) {
	kill := func(who string) string {
		return eventAt("2m", "restart", "who = "+who, "graceful = false", `down = "5s"`)
	}
	for _, events := range []string{
		kill(`"app-2"`) + eventAt("12m", "restart", `who = "app-2"`, `down = "10s"`),
		kill(`"app-2"`) + eventAt("12m", "rolling-restart", `who = "app"`, `down = "78s"`, `gap = "2m"`),
		kill(`["app-1", "app-2"]`) + rolloutOf("deployment"),
	} {
		t.Chdir(t.TempDir())
		saveLog(t, halfAnHour, "count = 4", events)
		shareClientID(t, defaultClientID("java"))
		wantAll(t, screenOf(t, "analyze", "server.log"), "Cause Restart without LeaveGroup")
	}
}

// A pause and a network fault of one length cost the same, so their columns must not differ by an assumed setting.
func TestHypothesesShareTheirAssumptions(t *testing.T) {
	testenv.Long(t)
	current := regexp.MustCompile(`current ([\d.]+)/\S+ ([\d.]+)/\S+ ([\d.]+)/`)
	for _, fleet := range []string{"count = 3\nclient = \"librdkafka\"", autoscaled("java", 7)} {
		t.Chdir(t.TempDir())
		if saveLog(t, underLoad(15), fleet, eventAt("5m", "pause", `who = "app-2"`, `for = "90s"`)); fleet == autoscaled("java", 7) {
			shareClientID(t, "billing")
		}
		screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
		cells := current.FindStringSubmatch(screen)
		if cells == nil {
			t.Fatalf("no table of three hypotheses in\n%s", screen)
		}
		first, _ := strconv.ParseFloat(cells[1], 64)
		for _, cell := range cells[2:] {
			if downtime, _ := strconv.ParseFloat(cell, 64); downtime < 0.8*first || downtime > 1.25*first {
				t.Errorf("the hypotheses differ: %s", cells[0])
			}
		}
	}
}
