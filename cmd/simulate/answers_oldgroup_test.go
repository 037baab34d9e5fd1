package main

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// A simulated log begins with the group's first generation, and gives each process a client ID of its own. The tests in this
// file remove both advantages.

var generationNumber = regexp.MustCompile(`(generation|epoch|epoch to) \d+`)

func savedAfterStartup(t *testing.T) string {
	t.Helper()
	return afterStartup(strings.Join(savedLines(t), ""))
}

// ofOldGroup raises the generations and epochs of a log.
func ofOldGroup(log string) string {
	return generationNumber.ReplaceAllStringFunc(log, func(text string) string {
		label := strings.TrimRight(text, "0123456789")
		n, _ := strconv.Atoi(text[len(label):]) // the pattern has only digits there
		return label + strconv.Itoa(n+4710)
	})
}

// analyzeAsInProduction returns the screen for an old group whose processes share a client ID.
func analyzeAsInProduction(t *testing.T, fleet, events string) string {
	t.Helper()
	saveLog(t, halfAnHour, fleet, events)
	save(t, "server.log", withSharedClientID(ofOldGroup(savedAfterStartup(t)), "worker"))
	return flatOutput("analyze", "server.log")
}

func TestAgeOfAGroupRaisesNoAlarm(t *testing.T) {
	t.Chdir(t.TempDir())
	verdictOf := func(log string) string {
		save(t, "part.log", log)
		verdict, _, _ := strings.Cut(flatOutput("analyze", "part.log"), ":")
		return verdict
	}
	for seed := range testenv.Scale[uint64](30, 200) {
		save(t, "app.toml", drawn.Plant(seed).Text())
		saveLogOfApp(t)
		log := savedAfterStartup(t)
		young, old := verdictOf(log), verdictOf(ofOldGroup(log))
		if onlyLessSure := young == "NO PROBLEM FOUND" && old == "INCONCLUSIVE"; young != old && !onlyLessSure {
			t.Errorf("seed %d: %s becomes %s at a high generation", seed, young, old)
		}
	}
}

func TestQuietLinesClearAShortBurst(t *testing.T) {
	t.Chdir(t.TempDir())
	screen := analyzeAsInProduction(t, "count = 4", eventAt("5m", "restart", `who = "app-2"`, `down = "10s"`))
	wantAll(t, screen, "INCONCLUSIVE", "too short to show whether that recurs")
	save(t, "server.log", savedAfterStartup(t)+"[2026-01-01 00:40:00,000] INFO Rolled new log segment at offset 9 in 1 ms. (kafka.log.LocalLog)\n")
	wantAll(t, flatOutput("analyze", "server.log"), "NO PROBLEM FOUND")
}

func TestAnswersForProductionLogs(t *testing.T) {
	t.Chdir(t.TempDir())
	const consumerProtocol = "\nconfig.group.protocol = \"consumer\""
	scale := func(at string, to int) string { return eventAt(at, "scale", `who = "app"`, "to = "+strconv.Itoa(to)) }
	crash := func(at, who, down string) string {
		return eventAt(at, "restart", "who = "+who, "graceful = false", "down = "+strconv.Quote(down))
	}
	for _, c := range []struct{ name, fleet, events, want string }{
		{"deployment", fleetOf("java", 12, "5s", false), rolloutOf("deployment"), "NO PROBLEM FOUND"},
		{"most leave", "count = 12", scale("5m", 2), "which leaves only 2"},
		{"all leave", "count = 2" + consumerProtocol, scale("5m", 0), "lost all its members"},
		{"all expire", "count = 5", eventAt("5m", "kill", `who = "app"`), "lost 5 members"},
		{"lost node", fleetOf("franz-go", 8, "1s", false), crash("5m", `["app-1", "app-2", "app-3"]`, "5m"), "lost 3 members"},
		{
			"crash after a surge", fleetOf("java", 2, "5s", false), rolloutOf("deployment") + crash("9m", `"any(app)"`, "2s"),
			"Cause Restart without LeaveGroup",
		},
		{
			"one pod loops", "count = 6", eventAt("2m", "restart", `who = "app-2"`, `down = "9s"`, `every = "4m"`, "times = 6"),
			"Only 1 of the 6 consumers left",
		},
		{"still stuck", "count = 6", eventAt("26m", "stall", `who = "app-2"`, `for = "9m"`) + scale("27m", 7) + scale("29m", 8), "Downtime unknown"},
		{
			"pause after three deployments", "count = 3\nstatic = true",
			eventAt("2m", "rolling-restart", `who = "app"`, `down = "5s"`, `every = "5m"`, "times = 3") +
				eventAt("17m", "pause", `who = "app-2"`, `for = "70s"`), "confirm it process pause",
		},
		{
			"expired together", "count = 6" + consumerProtocol, eventAt("5m", "drop", `who = ["app-1", "app-2"]`, `for = "70s"`),
			"confirm it network loss",
		},
		{
			"static deployment", "count = 3\nstatic = true", eventAt("5m", "rolling-restart", `who = "app"`, `down = "5s"`),
			"back without a rebalance",
		},
		{
			"hang before a deployment", "count = 8\nclient = \"librdkafka\"\npod = {}",
			eventAt("5m", "stall", `who = "app-2"`, `for = "1h"`) + eventAt("14m", "rollout", `who = "app"`, `kind = "deployment"`),
			"slow processing",
		},
		{"static return", "count = 4\nstatic = true" + consumerProtocol, crash("5m", `"app-2"`, "70s"), "may be its replacement"},
	} {
		t.Run(c.name, func(t *testing.T) { wantAll(t, analyzeAsInProduction(t, c.fleet, c.events), c.want) })
	}
}

func TestReproduceSaysThatItAssumesTheSize(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 8\nconfig.group.protocol = \"consumer\"", eventAt("5m", "kill", `who = "app-2"`))
	wantNone(t, flatOutput("reproduce", "server.log", "-o", "whole.toml"), "a group of")
	save(t, "server.log", savedAfterStartup(t))
	wantAll(t, flatOutput("reproduce", "server.log", "-o", "part.toml"), "a group of 3 (count)")
	for _, count := range []string{"2", "8", "20"} {
		wantAll(t, flatOutput("reproduce", "server.log", "--set", "count="+count), "count = "+count+" ")
	}
	saveLog(t, halfAnHour, "count = 8", eventAt("5m", "kill", `who = "app-2"`))
	if _, err := simulate("reproduce", "server.log", "--set", "count=5"); err == nil {
		t.Error("a count that contradicts the log was accepted")
	}
}

func TestFinishedCrashDoesNotHideAnOpenIncident(t *testing.T) {
	t.Chdir(t.TempDir())
	stall := func(at, who, length string) string {
		return eventAt(at, "stall", "who = "+strconv.Quote(who), "for = "+strconv.Quote(length))
	}
	saveLog(t, halfAnHour, "count = 6\nconfig.max.poll.interval.ms = 60000",
		eventAt("25m", "restart", `who = "app-1"`, "graceful = false", `down = "2s"`)+
			eventAt("26m10s", "rolling-restart", `who = "app"`, `down = "2s"`, `gap = "10s"`)+
			stall("28m50s", "app-2", "5m")+stall("29m40s", "app-3", "5m"))
	screen := flatOutput("analyze", "server.log")
	wantAll(t, screen, "Restart without LeaveGroup", "incident 2 (slow processing) is not over")
	wantNone(t, screen, "terminationGracePeriodSeconds")
}

func TestSlowLossOfMembersIsNoRoutine(t *testing.T) {
	t.Chdir(t.TempDir())
	const oneDay = "duration = \"24h\"\nskip-quiet = true\ntopic = [{ name = \"t\", partitions = 12 }]"
	hourly := func(sizes ...int) (events string) {
		for i, size := range sizes {
			events += eventAt(strconv.Itoa(10+i)+"h", "scale", `who = "app"`, "to = "+strconv.Itoa(size))
		}
		return events
	}
	deployments := eventAt("1h", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "15s"`, `every = "2h"`, "times = 4")
	for _, c := range []struct{ fleet, events, want string }{
		{"count = 6", hourly(5, 4, 3, 2), "shrank from 6 members to 2"},
		{"count = 6", hourly(0, 0, 0, 0, 0, 6), "had no members for 5h"},
		{"count = 2", hourly(6, 5, 4, 3, 2), "NO PROBLEM FOUND"},
		{"count = 6\nstatic = true", "", "NO PROBLEM FOUND"},
	} {
		saveLog(t, oneDay, c.fleet, deployments+c.events)
		wantAll(t, flatOutput("analyze", "server.log"), c.want)
	}
}

func TestOnePodsLogOfAnOldGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	line := func(at, text string) string {
		return "2026-03-04 " + at + ",000 [main] INFO org.apache.kafka.clients.consumer.internals.ConsumerCoordinator - " +
			"[Consumer clientId=c, groupId=pay] " + text + "\n"
	}
	joins := func(at string) string { return line(at, "(Re-)joining group") }
	joined := func(at, number string) string {
		generation := "generation Generation{generationId=" + number + ", memberId='c-063d774b-a77c-43b6-8594-0ea4860c36aa', protocol='range'}"
		return line(at, "Successfully joined group with "+generation) + line(at, "Successfully synced group in "+generation)
	}
	rejoins := func(at, number string) string {
		return line(at, "Request joining group due to: group is already rebalancing") + joins(at) + joined(at, number)
	}
	dropped := line("09:05:00", "JoinGroup failed: The coordinator is not aware of this member. Need to re-join the group. "+
		"Sent generation was Generation{generationId=-1, memberId='c-97dbe92f-c5a6-4c44-9d10-9ba7964e86aa', protocol='null'}")
	for _, c := range []struct{ log, want string }{
		{rejoins("09:00:00", "4201") + rejoins("09:00:20", "4202"), "INCONCLUSIVE"},
		{joins("09:00:00") + "2026-03-04 09:04:00,000 [web] INFO com.example.Health - ready\n", "still in PreparingRebalance after 4m"},
		{joins("09:00:00") + "2026-03-04 10:30:00,000 [web] INFO com.example.Health - ready\n", "INCONCLUSIVE"},
		{rejoins("08:58:00", "4201") + joins("09:00:00") + "2026-03-04 15:00:00,000 [web] INFO com.example.Health - ready\n", "INCONCLUSIVE"},
		{joins("09:00:00") + dropped + joins("09:05:00") + joined("09:05:40", "4201"), "c waited for another member"},
	} {
		save(t, "pod.log", c.log)
		wantAll(t, flatOutput("analyze", "pod.log"), c.want)
	}
}

func TestNewInstanceIDsKeepTheirFixWhereverTheLogEnds(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const fleet = "\nconfig = { concurrency = 2, session.timeout.ms = 120000 }"
	saveLog(t, halfAnHour, fleetOf("spring", 4, "3s", true)+fleet, strings.Replace(rolloutOf("deployment"), "\n", "\nreadiness = \"10s\"\n", 1))
	log := savedAfterStartup(t)
	for _, end := range []string{"07:20", "08:00", "12:00"} {
		save(t, "part.log", keepLines(log, func(line string) bool { return line < "[2026-01-01 00:"+end }))
		wantAll(t, flatOutput("reproduce", "part.log", "-o", end[:2]+".toml"), "a StatefulSet")
	}
}

func TestReproduceAddsNoSurvivorToAnEmptiedGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	analyzeAsInProduction(t, "count = 4\nconfig.group.protocol = \"consumer\"", eventAt("5m", "pause", `who = "app"`, `for = "2m"`))
	wantNone(t, screenOf(t, "reproduce", "server.log", "-o", "out.toml"), "a group of")
	wantAll(t, flatOutput("run", "out.toml", "--no-verify", "--verbose"), ", 4 members")
}

func TestReproduceChecksTheWorstFault(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfAnHour, "count = 3\nconfig.group.protocol = \"consumer\"", eventAt("5m", "kill", `who = "app-2"`)+
		eventAt("9m", "slow-revoke", `who = "app-1"`, `for = "7m"`)+eventAt("10m", "scale", `who = "app"`, "to = 5"))
	screen := flatOutput("reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screen, "If crash", "thread dump")
	wantNone(t, screen, "--assume crash")
}
