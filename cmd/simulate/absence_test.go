package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const withKIP848 = "\nconfig.group.protocol = \"consumer\""

// A log is silent during an outage. One that outlasts the quiet period between episodes is still the same incident.
func TestALongOutageGetsTheAnswerOfAShortOne(t *testing.T) {
	t.Chdir(t.TempDir())
	java, static := fleetOf("java", 4, "2s", false), fleetOf("java", 4, "2s", true)
	fleets := []string{static, java, java + withKIP848, static + withKIP848, fleetOf("librdkafka", 4, "2s", false)}
	for _, fault := range [][]string{
		{"drop", `who = "app-2"`, `for = "%s"`},
		{"stall", `who = "app"`, `for = "%s"`},
		{"restart", `who = "app"`, `down = "%s"`},
		{"restart", `who = "app-2"`, "graceful = false", `down = "%s"`},
		{"broker-restart", "broker = 1", `down = "%s"`},
	} {
		for _, fleet := range fleets[:testenv.Scale(2, len(fleets))] {
			answer := func(length string) string {
				event := fmt.Sprintf(eventAt("3h", fault[0], fault[1:]...), length)
				saveLog(t, tenHours, fleet, event)
				a := answerTo(t, "server.log")
				return fmt.Sprintf("%s, %s, %v in %d incidents", a.Verdict, a.Cause, a.Candidates, a.incidents)
			}
			if short, long := answer("12m"), answer("100m"); short != long {
				t.Errorf("%v in\n%s\n12 minutes: %s\n100 minutes: %s", fault, fleet, short, long)
			}
		}
	}
}

func TestIncidentsInALongLog(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	java, static := fleetOf("java", 4, "2s", false), fleetOf("java", 4, "2s", true)
	crash := func(keys ...string) string {
		return eventAt("1h", "restart", append(keys, `who = "app-2"`, "graceful = false")...)
	}
	for _, c := range []struct{ name, head, fleet, events, want string }{
		{
			"the coordinator crashes", "\nbrokers.count = 3", java,
			eventAt("1h", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "1m"`), keptItsMembers,
		},
		{
			"the coordinator moves", "\nbrokers.count = 3", java,
			eventAt("1h", "broker-restart", `broker = "coordinator(app)"`, `down = "1m"`), `^NO PROBLEM FOUND`,
		},
		{
			"the only broker is down", "", java, eventAt("1h", "broker-restart", "broker = 1", `down = "40m"`),
			`^COORDINATOR LOST.*No broker in these logs had the group for 40m.*The other brokers' logs`,
		},
		{"a long absence is hardly a pause", "", java, crash(`down = "20m"`), `rejoined 19m.*confirm it network loss.*restart.*process pause`},
		{
			"static members stall together", "", static, eventAt("1h", "stall", `who = "app"`, `for = "8m"`),
			`^EVICTION: app lost 4 members, and was empty for 2m1\ds \(\S+ to \S+\) Cause Slow processing`,
		},
		{
			"a static librdkafka member stalls", "", fleetOf("librdkafka", 4, "2s", true) + withKIP848 + "\nconfig.max.poll.interval.ms = 60000",
			eventAt("1h", "stall", `who = "app-2"`, `for = "79s"`), `^POLL TIMEOUT`,
		},
		{
			"all static members restart", "", static + withKIP848, eventAt("1h", "rolling-restart", `who = "app"`, `down = "4s"`, `gap = "24s"`),
			`This looks like a deployment: 4 members stopped, and new ones joined\. If it was planned, it needs no fix\. Evidence`,
		},
		{
			"an unexplained leave before a scale-up", "", java + withKIP848,
			eventAt("2m", "scale", `who = "app"`, "to = 3") + eventAt("2h", "scale", `who = "app"`, "to = 7"), `^INCONCLUSIVE: app has a member that left`,
		},
		{
			"an empty group consumes nothing", "", java, eventAt("1h", "drop", `who = "app"`, `for = "35m"`, "held = true"),
			`^EVICTION: app lost 4 members, and was empty for 34m.*Impact 1[34]\d\.\d consumer-minutes`,
		},
		{
			"a deployment adds a pod first", "", java + withKIP848 + "\npod.kind = \"deployment\"",
			eventAt("1h", "rollout", `who = "app"`, `kind = "deployment"`),
			`This looks like a deployment: 4 members stopped, and new ones joined\. If it was planned and the group's lag did not grow, it needs no fix\. Evidence`,
		},
		{
			"one outage outlasts an episode's room", "", fleetOf("librdkafka", 4, "2s", false),
			eventAt("1h", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "25m"`) + eventAt("62m", "scale", `who = "app"`, "to = 5"),
			`^BROKER ERROR.* rebalances Fix `,
		},
		{
			"a loop follows a planned stop", "", fleetOf("kafka-python", 3, "2s", false),
			eventAt("1h", "restart", `who = "app"`, `down = "40m"`) + eventAt("102m", "stall", `who = "app"`, `for = "6m"`, `every = "7m"`, "times = 9"),
			`^FREQUENT REBALANCES.*slow processing`,
		},
		{
			"a rebalance waits for a dead static member", "", static + "\nconfig.session.timeout.ms = 1800000",
			crash(`down = "12m"`) + eventAt("64m", "scale", `who = "app"`, "to = 5"),
			`static member app-2 blocked 2 rebalances for 8m.*confirm it restart without LeaveGroup`,
		},
		{
			"the only broker crashes in a rebalance", "\nkafka = \"3\"", fleetOf("kafka-python", 4, "0s", false),
			eventAt("50m", "scale", `who = "app"`, "to = 5") + eventAt("50m1s", "broker-restart", "broker = 1", "graceful = false", `down = "22m"`),
			`^COORDINATOR LOST`,
		},
		{
			"members rejoin late after a crash of the broker", "\nkafka = \"3\"", fleetOf("kafka-python", 4, "0s", false),
			eventAt("50m", "scale", `who = "app"`, "to = 5") + eventAt("50m1s", "broker-restart", "broker = 1", "graceful = false", `down = "8m"`),
			`had just loaded the group.*confirm it coordinator move`,
		},
		{
			"the rebalance timeout removes a dead member", "", java + "\nconfig.session.timeout.ms = 300000\nconfig.max.poll.interval.ms = 45000",
			crash(`down = "8m"`) + eventAt("60m8s", "restart", `who = "app-3"`, `down = "10s"`), `rebalance timeout.*restart without LeaveGroup`,
		},
		{
			"a leader with a long session freezes", "", static + "\nconfig.session.timeout.ms = 120000",
			eventAt("19m", "freeze-in-assign", `who = "leader(app)"`, `for = "3m"`) + eventAt("20m", "scale", `who = "app"`, "to = 5"),
			`waiting for its leader's assignment`,
		},
		{"hourly crashes", "", java, crash(`down = "1m"`, `every = "1h"`), `had 9 such incidents, and lost 1 member in the worst.*9 times, every 1h00m`},
		{"irregular crashes", "", java, crash(`down = "1m"`, `every = { min = "57m", max = "63m" }`), `times, about every`},
		{"a restart may be an OOM kill", "", fleetOf("librdkafka", 4, "2s", false), crash(`down = "5s"`), `no help after an OOM kill`},
	} {
		saveLog(t, tenHours+c.head, c.fleet, c.events)
		if a := answerTo(t, "server.log"); !regexp.MustCompile(c.want).MatchString(a.screen) {
			t.Errorf("%s: %s", c.name, a.screen)
		}
	}
}

func TestAnswersAboutALongRun(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	java := fleetOf("java", 3, "30s", false)
	kills := eventAt("70m", "restart", `who = "any(app)"`, "graceful = false", `down = "1s"`, `every = "2h"`)
	for _, c := range []struct{ name, fleet, events, command, want string }{
		{
			"a probe ends a stall", java + "\npod.liveness = { initial-delay = \"60s\", poll-within = \"60s\" }",
			eventAt("30m", "stall", `who = "app-2"`, `for = "2m"`, `every = "3h"`), "run",
			`until its liveness probe ended the process.*stalled 4 times.*A\) liveness failureThreshold.*Try A`,
		},
		{
			"a rollout reuses the names of removed pods", java + withKIP848 + "\npod.kind = \"deployment\"\n" +
				`autoscaler = { min = 3, max = 9, demand = [{ at = "1h", members = 5 }, { at = "2h", members = 8 }, { at = "3h", members = 3 }] }`,
			eventAt("4h", "rollout", `who = "app"`, `kind = "deployment"`), "run", `^OK.*Scaling: 3 rebalances`,
		},
		{
			"late requests do no harm", fleetOf("java", 5, "0s", true) + "\nconfig.session.timeout.ms = 600000",
			eventAt("3h", "drop", `who = "app-3"`, `for = "35m"`) + eventAt("181m", "scale", `who = "app"`, "to = 6"), "run",
			`session.timeout.ms=2m [\d. ]+helps`,
		},
		{
			"a frozen leader's tasks are restored elsewhere", fleetOf("streams", 3, "0s", true) + "\nconfig.restore-time = \"40s\"",
			eventAt("19m", "freeze-in-assign", `who = "leader(app)"`, `for = "3m"`) + eventAt("20m", "scale", `who = "app"`, "to = 4"), "run",
			`^STUCK REBALANCE.*Impact [\d.]+ partition-minutes of downtime; `,
		},
		{
			"the timeout that removes a stopped member does not matter",
			fleetOf("streams", 4, "0s", false) + "\nconfig.session.timeout.ms = 300000\nconfig.max.poll.interval.ms = 120000",
			eventAt("1h", "stop", `who = "app-2"`) + eventAt("61m", "restart", `who = "app-3"`, `down = "1s"`), "run",
			`A\) leave the group on close`,
		},
		{
			"repeated fatal errors do not outrank a longer outage", fleetOf("java", 4, "2s", true) + withKIP848 + "\npod.kind = \"statefulset\"",
			eventAt("1h", "kill", `who = "app-2"`) + eventAt("3h", "stall", `who = "app-4"`, `for = "25m"`), "run",
			`Cause app-4 stopped polling.*Also crash \(app-2\): \d fatal`,
		},
		{
			"short rebalances stop the group too", fleetOf("kafka-go", 4, "0s", false),
			eventAt("10m", "fail-append", `error = "NOT_ENOUGH_REPLICAS"`, `for = "3m"`) + eventAt("10m20s", "scale", `who = "app"`, "to = 5"),
			"run", `^FREQUENT REBALANCES: app had \d+ rebalances and consumed nothing for 2m3\ds`,
		},
		{
			"the only broker is down", java, eventAt("1h", "broker-restart", "broker = 1", `down = "10m"`), "run",
			`nothing could be fetched either.*Stuck Once: 10m00s without a coordinator`,
		},
		{
			"short pauses do not hide the price of a longer session",
			fleetOf("java", 6, "0s", false) + withKIP848 + "\npauses = \"g1\"\nconfig.consumer.session.timeout.ms = 60000",
			eventAt("1h", "pause", `who = "app-2"`, `for = "75s"`, `every = "3h"`), "run", `group session timeout 2m [\d. ]+trade-off`,
		},
		{"a hang is not prolonged", java, eventAt("1h", "stall", `who = "app-2"`, `for = "12m"`), "run", `Next: simulate run`},
		{"times keep their seconds", java, kills, "run", `evicted app-\d at \dh\d\dm\d\ds`},
		{"a run is no day", java, kills, "tune", `add --set event.1.per-day=12\..*Downtime per partition in an average run`},
		{"a rate gives a day", java, kills + "per-day = 12", "tune", `Downtime per partition a day`},
	} {
		saveLog(t, tenHours, c.fleet, c.events)
		if page := screenOf(t, c.command, "app.toml"); !regexp.MustCompile(c.want).MatchString(page) {
			t.Errorf("%s: %s", c.name, page)
		}
	}
}

func TestAGoalNamesTheRiskOfItsFix(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, tenHours, fleetOf("kafka-go", 6, "2s", false), eventAt("1h", "restart", `who = "app-2"`, "graceful = false", `down = "170s"`))
	page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	text, err := os.ReadFile("incident.toml")
	if err != nil || !strings.Contains(page, "CAN HARM") || !strings.Contains(string(text), "# Confirm the fault first") {
		t.Errorf("%v\n%s\n%s", err, page, text)
	}
}

// The log of a job can begin during a run, and a run can be longer than the wait for the next one.
func TestTheScheduleOfAJobOutweighsItsWaits(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, runs := range []int{10, 35} {
		for _, since := range []string{"2026-01-01 00:00", "2026-01-01 00:05"} {
			job := func(graceful bool) {
				saveLog(t, tenHours, fleetOf("java", 2, "0s", false), eventAt(fmt.Sprint(runs, "m"), "restart", `who = "app"`,
					fmt.Sprintf("graceful = %t\ndown = \"%dm\"", graceful, 60-runs), `every = "1h"`))
			}
			job(true)
			if page := screenOf(t, "analyze", "server.log", "--since", since); !strings.HasPrefix(page, "NO PROBLEM FOUND") {
				t.Errorf("%d minutes, since %s: %s", runs, since, page)
			}
			job(false)
			for _, command := range [][]string{{"analyze"}, {"reproduce", "-o", t.TempDir() + "/incident.toml"}} {
				page := screenOf(t, append(command, "server.log", "--since", since)...)
				if !strings.Contains(page, "looks like a job") || strings.Contains(page, "network") {
					t.Errorf("%d minutes, since %s: %s", runs, since, page)
				}
			}
		}
	}
}

func TestOutagesAtSimilarIntervalsAreNoJob(t *testing.T) {
	t.Chdir(t.TempDir())
	events := ""
	for _, at := range []string{"60m", "235m", "422m"} {
		events += eventAt(at, "drop", `who = "app"`, `for = "25m"`, "held = true")
	}
	saveLog(t, tenHours, fleetOf("java", 3, "0s", false), events)
	if page := screenOf(t, "analyze", "server.log"); strings.Contains(page, "job") || !strings.Contains(page, "network loss") {
		t.Error(page)
	}
}

func TestALaterJoinWithASharedClientIDIsNoReturn(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, tenHours, fleetOf("librdkafka", 4, "2s", false), eventAt("1h", "kill", `who = "app-2"`)+eventAt("3h", "scale", `who = "app"`, "to = 6"))
	log, err := os.ReadFile("server.log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "server.log", regexp.MustCompile(`app-\d-`).ReplaceAllString(string(log), "rdkafka-"))
	if a := answerTo(t, "server.log"); a.Cause != "crash" {
		t.Error(a.screen)
	}
}
