package main

import (
	"fmt"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const halfAnHour = "duration = \"30m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 12 }]"

// underBothProtocols runs a test with Java fleets of several sizes. One fault must get the same answer under each protocol.
func underBothProtocols(t *testing.T, test func(t *testing.T, fleet string, count int)) {
	t.Helper()
	for _, protocol := range []string{"classic", "consumer"} {
		for _, count := range testenv.Scale([]int{4}, []int{4, 6, 9}) {
			t.Run(fmt.Sprint(protocol, count), func(t *testing.T) {
				t.Chdir(t.TempDir())
				test(t, fmt.Sprintf("%s\nconfig.group.protocol = %q\n", fleetOf("java", count, "5s", false), protocol), count)
			})
		}
	}
}

func TestPodsKilledInADeploymentAreThatDeployment(t *testing.T) {
	testenv.Long(t)
	underBothProtocols(t, func(t *testing.T, fleet string, _ int) {
		for i, slow := range []string{"on-revoke = \"40s\"\npod = {}", "on-revoke = \"2s\"\npod.grace = \"1s\""} {
			saveLog(t, halfAnHour, fleet+slow, eventAt("8m", "rollout", `who = "app"`, `kind = "deployment"`))
			screen := screenOf(t, "analyze", "server.log")
			wantAll(t, screen, "a deployment")
			wantNone(t, screen, "a zone", "check what they share")
			wantNone(t, screenOf(t, "reproduce", "server.log", "-o", fmt.Sprint(i, ".toml")), "longer session", "Try A session.timeout.ms")
		}
	})
}

func TestMembersKilledTogetherAreNoDeployment(t *testing.T) {
	testenv.Long(t)
	underBothProtocols(t, func(t *testing.T, fleet string, _ int) {
		for _, who := range []string{`who = "app"`, `who = ["app-1", "app-2"]`} {
			saveLog(t, halfAnHour, fleet+"pod = {}", eventAt("8m", "kill", who))
			wantNone(t, screenOf(t, "analyze", "server.log"), "replaced in turn")
		}
		saveLog(t, halfAnHour, fleet+`pod.liveness.poll-within = "30s"`, eventAt("8m", "stall", `who = "app"`, `for = "3m"`))
		wantAll(t, screenOf(t, "analyze", "server.log"), "a probed dependency")
		screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
		wantAll(t, screen, "a probed dependency")
		wantNone(t, screen, "group.instance.id=")
	})
}

// Without its startup, a log does not show the members that stayed.
func TestAFewCrashesInAnExcerptAreNotTheWholeGroup(t *testing.T) {
	underBothProtocols(t, func(t *testing.T, fleet string, _ int) {
		for _, crashes := range []string{
			eventAt("8m", "kill", `who = "app-1"`) + eventAt("8m20s", "kill", `who = "app-2"`),
			eventAt("8m", "kill", `who = "app-1"`, `every = "3m"`, "times = 6"),
		} {
			saveApp(t, halfAnHour, fleet+"pod = {}", crashes)
			log, err := simulate("run", "app.toml", "--no-verify", "--format", "broker-log")
			start := strings.Index(log, "[2026-01-01 00:08")
			if err != nil || start < 0 {
				t.Fatal(err, log)
			}
			save(t, "cut.log", log[start:])
			wantNone(t, screenOf(t, "analyze", "cut.log"), "replaced in turn", "was empty", "then had no members")
		}
	})
}

func TestAMemberReplacedBeforeAFailoverIsNoVictimOfIt(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 4", eventAt("10m", "restart", `who = "app-2"`, "graceful = false", `down = "5s"`)+
		eventAt("10m20s", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "5m"`))
	screen := screenOf(t, "analyze", "server.log", "--verbose")
	wantAll(t, screen, "It sent no LeaveGroup")
	wantNone(t, screen, "It had lost its member ID")
}

func TestADeploymentInWhichSomeMembersLeaveNeedsMoreGrace(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	var events strings.Builder
	for i := range 6 {
		who, graceful := fmt.Sprintf(`who = "app-%d"`, i+1), fmt.Sprint("graceful = ", i%3 == 1)
		events.WriteString(eventAt(fmt.Sprint(480+70*i, "s"), "restart", who, graceful, `down = "5s"`))
	}
	saveLog(t, halfAnHour, fleetOf("java", 6, "10s", false), events.String())
	screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "Raise terminationGracePeriodSeconds")
	wantNone(t, screen, "Try A", "consumer.close()")
}

func TestMembersThatStopPollingTogetherShareACause(t *testing.T) {
	testenv.Long(t)
	underBothProtocols(t, func(t *testing.T, fleet string, _ int) {
		for i, fleet := range []string{fleet, strings.Replace(fleet, "static = false", "static = true", 1)} {
			saveLog(t, halfAnHour, fleet, eventAt("8m", "stall", `who = "app"`, `for = "7m"`, `cause = "dependency"`))
			wantAll(t, screenOf(t, "analyze", "server.log"), "such as a database", "Find what blocks")
			wantAll(t, screenOf(t, "reproduce", "server.log", "-o", fmt.Sprint(i, ".toml")), "such as a database", "Find what blocks")
		}
		wantNone(t, screenOf(t, "tune", "app.toml"), "Recommended")
	})
}

func TestAnalyzeSaysThatNoMemberIsLeft(t *testing.T) {
	underBothProtocols(t, func(t *testing.T, fleet string, _ int) {
		for _, who := range []string{"app", "app-1"} {
			target := fmt.Sprintf("who = %q", who)
			for _, fault := range []string{eventAt("8m", "kill", target), eventAt("8m", "stall", target, `for = "2h"`)} {
				saveLog(t, halfAnHour, fleet, fault)
				screen, deserted := screenOf(t, "analyze", "server.log"), who == "app"
				if strings.Contains(screen, "then had no") != deserted || deserted && strings.Contains(screen, "-minutes") {
					t.Errorf("%s\n%s", fault, screen)
				}
			}
		}
	})
}

func TestAFlappingGroupHasNoRestartLoop(t *testing.T) {
	underBothProtocols(t, func(t *testing.T, fleet string, count int) {
		var events strings.Builder
		for i := range 8 {
			events.WriteString(eventAt(fmt.Sprint(8+2*i, "m"), "scale", `who = "app"`, fmt.Sprint("to = ", count*(2-i%2))))
		}
		saveLog(t, halfAnHour, fleet, events.String())
		wantAll(t, screenOf(t, "analyze", "server.log"), "as under an autoscaler")
	})
}

func TestRestartsOfTheFirstMembersAreNoAutoscaler(t *testing.T) {
	t.Chdir(t.TempDir())
	var events strings.Builder
	for i := range 5 {
		events.WriteString(eventAt(fmt.Sprint(8+4*i, "m"), "restart", `who = ["app-1", "app-2", "app-3"]`, `down = "100s"`))
	}
	saveLog(t, halfAnHour, "count = 6\nconfig.group.protocol = \"consumer\"", events.String())
	wantAll(t, screenOf(t, "analyze", "server.log"), "keep restarting")
}

func TestExpiriesAfterAFailoverNameIt(t *testing.T) {
	underBothProtocols(t, func(t *testing.T, fleet string, _ int) {
		saveLog(t, halfAnHour, fleet, eventAt("10m", "kill", `who = ["app-1", "app-2"]`)+
			eventAt("10m20s", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "5m"`))
		wantAll(t, screenOf(t, "analyze", "server.log"), "had just loaded the group")
	})
}

func TestNoCommandWaitsOutANetworkOutage(t *testing.T) {
	testenv.Long(t)
	underBothProtocols(t, func(t *testing.T, fleet string, _ int) {
		saveLog(t, twelveMinutes, fleet, eventAt("5m", "drop", `who = "app"`, `for = "70s"`))
		wantAll(t, flatOutput("lint", "app.toml"), "would delay every failover")
		for _, args := range [][]string{{"run", "app.toml"}, {"tune", "app.toml"}, {"reproduce", "server.log", "-o", "r.toml"}} {
			wantNone(t, screenOf(t, args...), "Try A", "Recommended", "let the brokers allow")
		}
	})
}

func TestATimeoutMayOutlastABriefDependencyFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for _, c := range []struct{ fleet, inRun, inTune string }{
		{"config.max.poll.interval.ms = 30000", "max.poll.interval.ms=1m30s", "max.poll.interval.ms=90000"},
		{`client = "kafkajs"`, "session.timeout.ms=1m30s", "sessionTimeout: 90000"},
	} {
		saveApp(t, twelveMinutes, "count = 4\n"+c.fleet, eventAt("5m", "stall", `who = "app"`, `for = "40s"`, `cause = "dependency"`))
		wantAll(t, screenOf(t, "run", "app.toml"), "Fix Repair the service", c.inRun)
		wantAll(t, screenOf(t, "tune", "app.toml"), "Repair the service", c.inTune)
	}
}

func TestAFixForFatalErrorsSaysIfItSavesNoDowntime(t *testing.T) {
	t.Chdir(t.TempDir())
	const fleet = "count = 4\nstatic = true\nboot = \"10s\"\nconfig.group.protocol = \"consumer\"\n"
	const same = "to 0. Downtime stays about the same."
	saveLog(t, twelveMinutes, fleet+`pod.kind = "statefulset"`, eventAt("3m", "kill", `who = "app-2"`))
	wantAll(t, screenOf(t, "run", "app.toml"), same)
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), same)

	// Without a kubelet, the processes that fail stay down.
	saveApp(t, twelveMinutes, fleet, eventAt("3m", "restart", `who = "app"`, "graceful = false", `down = "5s"`))
	screen := screenOf(t, "run", "app.toml")
	wantAll(t, screen, "Fatal errors fall from 4 to 0.")
	wantNone(t, screen, same)
}

func TestACrashLoopNamesTheErrorOfItsRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelveMinutes, "count = 4\nstatic = true\nconfig.group.protocol = \"consumer\"",
		eventAt("2m", "crash-loop", `who = "app-2"`, `up = "70s"`, `down = "20s"`, `until = "9m"`))
	wantAll(t, screenOf(t, "run", "app.toml"), "CRASH LOOP", "fails with UNRELEASED_INSTANCE_ID")
}

// Kafka 4.0 logs no metadata hash, so a late log does not show whether other members took over.
func TestAnOutageOfAllKnownMembersHasAnUnknownDowntime(t *testing.T) {
	t.Chdir(t.TempDir())
	var log strings.Builder
	for _, step := range [][2]string{
		{"10:00", "fenced from the group because the member session expired"},
		{"10:04", "joins the consumer group using the consumer protocol"},
	} {
		for _, member := range []string{"aT2K7aQNcAbuS-ZsURPAFA", "dN0StJ6psqeLWTMxIroaVw"} {
			fmt.Fprintf(&log, "[2026-01-01 %s:00,000] INFO [GroupCoordinator id=1] [GroupId app] Member %s %s.\n", step[0], member, step[1])
		}
	}
	log.WriteString("[2026-01-01 10:04:00,001] INFO [GroupCoordinator id=1] [GroupId app] Bumped group epoch to 40.\n")
	save(t, "server.log", log.String())
	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "Downtime unknown")
	wantNone(t, screen, "was empty")
}

// saveWideLog saves app.toml and server.log for a fleet g on 24 partitions.
func saveWideLog(t *testing.T, duration, rate, fleet string) {
	t.Helper()
	save(t, "app.toml", fmt.Sprintf(`duration = %q
brokers.count = 3
topic = [{ name = "t", partitions = 24, rate = %q }]
[[fleet]]
name = "g"
topics = ["t"]
start.every = "200ms"
%s`, duration, rate, fleet))
	saveLogOfApp(t)
}

func TestLeavesAmongKilledPodsAreShutdowns(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveWideLog(t, "30m", "200/s", fleetOf("librdkafka", 6, "5s", false)+"\non-revoke = \"20s\"\npod.grace = \"10s\"\n"+
		eventAt("10m", "rollout", `who = "g"`, `kind = "deployment"`))
	screen := screenOf(t, "reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "Raise terminationGracePeriodSeconds")
	wantNone(t, screen, "slow processing")
}

func TestAMemberThatNeverReturnsIsNoPauseBesideARestart(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveWideLog(t, "30m", "200/s", fleetOf("franz-go", 6, "0s", false)+withKIP848+"\n"+
		eventAt("10m", "drop", `who = "g-1"`, `for = "70s"`)+eventAt("18m", "kill", `who = "g-4"`))
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "(assumes restart)", "close on exit")
	wantNone(t, screenOf(t, "explain", "r.toml"), "paused")
}
