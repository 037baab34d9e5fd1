package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// The downtime of a lesser incident is a sum, so its row must not date it as one event.
func TestALesserIncidentCountsItsEvents(t *testing.T) {
	t.Chdir(t.TempDir())
	for peaks := 4; peaks <= 5; peaks++ {
		var demand []string
		for i := range peaks {
			demand = append(demand, fmt.Sprintf(`{ at = "%dm", members = 9 }, { at = "%dm", members = 4 }`, 4*i+2, 4*i+4))
		}
		saveLog(t, underLoad(24), fmt.Sprintf(`client = "sarama"
count = 4
on-revoke = "9s"
pod.kind = "deployment"
autoscaler = { min = 4, max = 12, stabilization = "30s", demand = [%s] }`, strings.Join(demand, ", ")), "")
		// Each peak has two scale-ups and one scale-down, and each of them waits for the callback.
		wantAll(t, screenOf(t, "analyze", "server.log"), "Other incidents", fmt.Sprintf("and %d more", 3*peaks-1))
	}
}

func TestAGroupThatEndsEmptyIsNoPastOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	crash := func(at, down string) string {
		return eventAt(at, "restart", `who = "app"`, "graceful = false", fmt.Sprintf("down = %q", down))
	}
	for lastDown, endsEmpty := range map[string]bool{"1h": true, "2m": false} {
		saveLog(t, twelveMinutes, "count = 3", crash("1m", "2m")+"\n"+crash("3m30s", lastDown))
		screen := screenOf(t, "analyze", "server.log")
		wantAll(t, screen, "was empty for")
		if strings.Contains(screen, "no members at the end of the log") != endsEmpty {
			t.Errorf("the members return after %s, and the report is\n%s", lastDown, screen)
		}
	}
}

func TestAWarningDoesNotDisplaceTheChangeToMake(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(20), `client = "spring"
count = 4
static = true
boot = "65s"
pod.kind = "statefulset"
config."group.protocol" = "consumer"`, eventAt("4m", "rollout", `who = "app"`, `kind = "statefulset"`))
	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "[restart-gap-too-short]", "Remove group.instance.id")
}

// librdkafka gives up its member ID if its session timeout passes without a coordinator, and its next commit is fenced.
func TestAFencedMemberHasReachedItsCoordinator(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for size := 2; size <= 6; size++ {
		saveLog(t, underLoad(8)+"\nbrokers.count = 3", fmt.Sprintf(`client = "librdkafka"
count = %d
static = true
per-record = "2ms"
config.session.timeout.ms = 10000`, size),
			eventAt("4m", "broker-restart", `broker = "coordinator(app)"`, `down = "40s"`, "graceful = false"))
		wantAll(t, screenOf(t, "analyze", "server.log"), "Cause Coordinator move.", "was fenced", "Fix 1 Raise session.timeout.ms")
		wantAll(t, screenOf(t, "reproduce", "server.log", "-o", fmt.Sprintf("%d.toml", size)), "coordinator move in app")
	}
}

func TestAnotherFaultsGainIsNoAdviceForASharedStall(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, size := range []int{4, 6} {
		saveApp(t, underLoad(24), fmt.Sprintf("count = %d\nper-record = \"2ms\"\nconfig.max.poll.interval.ms = 120000", size),
			eventAt("3m", "stall", `who = "app"`, `for = "150s"`, `every = "6m"`, "times = 2", `cause = "dependency"`)+
				eventAt("16m", "rolling-restart", `who = "app"`, "graceful = false", `down = "10s"`, `gap = "50s"`))
		screen := screenOf(t, "run", "app.toml", "--verbose")
		wantAll(t, screen, "stopped polling for 2m30s", ") cooperative-sticky")
		if regexp.MustCompile(`Try \w: --set \S+cooperative-sticky`).MatchString(screen) {
			t.Errorf("no member is left to keep consuming in\n%s", screen)
		}
	}
}

func TestReproduceSaysThatLeavesFitAScaleDown(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, client := range []string{"franz-go", "java", "librdkafka"} {
		saveLog(t, underLoad(20), fmt.Sprintf("client = %q\ncount = 6\nconfig.\"group.protocol\" = \"consumer\"", client),
			eventAt("8m", "scale", `who = "app"`, "to = 4"))
		wantAll(t, screenOf(t, "analyze", "server.log"), "as in a scale-down")
		wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "as in a scale-down")
	}
}

func TestTuneNamesTheLimitBelowAGroupsSessionTimeout(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for session, atLimit := range map[string]bool{"45000": true, "60000": false} {
		saveApp(t, twelveMinutes, "count = 4\nconfig.\"group.protocol\" = \"consumer\"", eventAt("5m", "kill", `who = "app-1"`))
		screen := screenOf(t, "tune", "app.toml", "--set", "consumer.session.timeout.ms="+session)
		if strings.Contains(screen, "a lower group.consumer.min.session.timeout.ms") != atLimit {
			t.Errorf("with a session timeout of %s ms, the report is\n%s", session, screen)
		}
	}
}
