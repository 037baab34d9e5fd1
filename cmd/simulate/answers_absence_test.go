package main

import (
	"fmt"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// A consumer group is in Reconciling while a static member is away. That is stuck only if another member waits.
func TestAStaticRestartHasOneVerdictUnderBothProtocols(t *testing.T) {
	t.Chdir(t.TempDir())
	verdict := func(client, protocol, events string) string {
		saveApp(t, twelveMinutes, fleetOf(client, 3, "1s", true)+"\nconfig.group.protocol = \""+protocol+"\"", events)
		title, _, _ := strings.Cut(screenOf(t, "run", "app.toml", "--no-verify"), ":")
		return title
	}
	for _, client := range []string{"java", "librdkafka", "franz-go"} {
		for _, down := range []string{"33s", "37s", "2m"} {
			restart := eventAt("3m", "restart", `who = "app-2"`, `down = "`+down+`"`)
			if classic, consumer := verdict(client, "classic", restart), verdict(client, "consumer", restart); classic != consumer {
				t.Errorf("%s, down for %s: %s under the classic protocol, but %s under the other", client, down, classic, consumer)
			}
			if got := verdict(client, "consumer", restart+eventAt("3m2s", "scale", `who = "app"`, "to = 6")); got != "STUCK REBALANCE" {
				t.Errorf("%s, down for %s during a scale-up: got %s", client, down, got)
			}
		}
	}
}

func TestRunAdvisesOnlyAShorterSessionThatItHasTested(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	advised := 0
	for _, session := range []int{30, 45, 60, 120} {
		for _, pause := range []int{5, 15, 25} {
			saveApp(t, twelveMinutes, fmt.Sprintf("count = 3\nconfig.session.timeout.ms = %d000", session),
				eventAt("2m", "pause", `who = "app-1"`, fmt.Sprintf(`for = "%ds"`, pause))+eventAt("6m", "kill", `who = "app-2"`))
			screen := screenOf(t, "run", "app.toml", "--verbose")
			if strings.Contains(screen, "Lower session.timeout.ms") {
				advised++
				wantAll(t, screen, ") session.timeout.ms=")
			}
		}
	}
	if advised == 0 {
		t.Error("no scenario got that advice")
	}
}

// A pause beside the hang is beyond the session timeouts that a consumer group allows, so tune cannot cure it there.
func TestTuneAndRunEndAStaticMembersHangAlike(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for protocol, events := range map[string]string{"classic": lastingHang, "consumer": longPause + lastingHang} {
		saveApp(t, underLoad(30), staticFleet(protocol), events)
		_, next, _ := strings.Cut(screenOf(t, "run", "app.toml"), "Next:")
		wantAll(t, next, "max.poll.interval.ms=")
		wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "Try max.poll.interval.ms=", "Next:"+next)
	}
}

func TestAPauseDoesNotHideAStaticMembersHang(t *testing.T) {
	testenv.Long(t)
	for protocol, stall := range map[string]string{"classic": "also expires if it stops polling", "consumer": "slow processing"} {
		t.Chdir(t.TempDir())
		saveLog(t, underLoad(30), staticFleet(protocol), longPause+lastingHang)
		wantAll(t, screenOf(t, "lint", "app.toml"), "fix the stall first")
		screen := screenOf(t, "reproduce", "server.log", "--incident", "2", "-o", "r.toml")
		wantAll(t, screen, stall)
		wantNone(t, screen, "Try A Dynamic")
	}
}

var (
	longPause   = eventAt("4m", "pause", `who = "app-1"`, `for = "70s"`)
	lastingHang = eventAt("12m", "stall", `who = "app-3"`, `for = "1h"`)
)

func staticFleet(protocol string) string {
	return fmt.Sprintf("count = 4\nstatic = true\nper-record = \"5ms\"\nconfig.group.protocol = %q", protocol)
}

// The table counts only what the log shows, so it cannot show an outage that begins with the log's last line.
func TestReproduceSaysThatTheLogEndsWithAnEmptyGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	const warning = "The log ends with an empty group"
	for _, client := range testenv.Sample([]string{"kafka-python", "java", "librdkafka", "sarama"}) {
		stop := eventAt("5m20s", "stop", `who = "app"`)
		saveLog(t, twelveMinutes, fleetOf(client, 4, "0s", false), stop)
		wantAll(t, screenOf(t, "reproduce", "server.log", "-o", client+".toml"), warning)

		saveLog(t, twelveMinutes, fleetOf(client, 4, "0s", false), stop+eventAt("6m", "start", `who = "app"`))
		wantNone(t, screenOf(t, "reproduce", "server.log", "-o", client+"-back.toml"), warning)
	}
}
