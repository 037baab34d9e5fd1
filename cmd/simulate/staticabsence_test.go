package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// lateFleet starts one more member of the group app. Scaling app itself would start a killed member again.
func lateFleet(keys, at string) string {
	return fmt.Sprintf("[[fleet]]\nname = \"late\"\ngroup = \"app\"\ntopics = [\"t\"]\nstart.at = %q\n%s\n", at, keys)
}

// With a session timeout above the rebalance timeout, a static member blocks rebalances whether it is dead or alive.
func TestLogsListWhyAStaticMemberBlocksRebalances(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 35))
		length := fmt.Sprintf(`"%ds"`, []int{160, 560, 1060, 2460}[r.IntN(4)])
		fault := [][]string{
			{"restart", "restart", "graceful = false", "down = " + length}, {"crash", "kill"}, {slowProcessing, "stall", "for = " + length},
		}[seed%3]
		config := fmt.Sprintf("\nconfig.session.timeout.ms = \"%dm\"\nconfig.max.poll.interval.ms = \"%dm\"",
			[]int{15, 30}[r.IntN(2)], []int{1, 2, 5, 10}[r.IntN(4)])
		event := eventAt("30m", fault[1], append(fault[2:], `who = "app-3"`)...)
		saveLog(t, fmt.Sprintf("duration = \"90m\"\nkafka = \"%d\"\ntopic = [{ name = \"t\", partitions = 12 }]", 3+r.IntN(2)),
			fleetOf("java", 4, "0s", true)+config, lateFleet(fleetOf("java", 1, "0s", true)+config, "31m")+event)

		a := answerTo(t, "server.log")
		title := strings.ReplaceAll(fault[0], "-", " ")
		if a.incidents != 1 || !strings.Contains(strings.ToLower(a.screen), title) {
			t.Errorf("analyze omits %s, or splits the incident:%s\n%s\n%s", title, config, event, a.screen)
		}
		repro, _ := reproduced(t, "--budget", "24")
		if repro.Verdict != "reproduced" || !slices.Contains(repro.Causes[0].Faults, fault[0]) {
			t.Errorf("reproduce is %s with %v:%s\n%s", repro.Verdict, repro.Causes, config, event)
		}
	}
}

func TestEveryCommandShortensTheSessionOfADeadStaticMember(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const config = "\nconfig.session.timeout.ms = \"30m\""
	saveLog(t, "duration = \"1h\"\ntopic = [{ name = \"t\", partitions = 12 }]", fleetOf("java", 4, "0s", true)+config,
		lateFleet(fleetOf("java", 1, "0s", true)+config, "31m")+eventAt("30m", "kill", `who = "app-3"`))
	for command, wants := range map[string][]string{
		"run app.toml":                   {"A) session.timeout.ms=2m", "Try A", "5 healthy evictions"},
		"analyze server.log":             {"It may be dead", "Keep session.timeout.ms below", "5 healthy evictions", "a waiting new member 5 times"},
		"reproduce server.log -o r.toml": {"REPRODUCED: crash", "A) session.timeout.ms=2m"},
		"tune app.toml -q":               {"RECOMMENDED", "no more healthy evictions", "session.timeout.ms=120000", "2m 20s to 5m"},
	} {
		page := screenOf(t, strings.Fields(command)...)
		for _, want := range wants {
			if !strings.Contains(page, want) {
				t.Errorf("%s lacks %q: %s", command, want, page)
			}
		}
	}
}

func TestAWaitBelongsToTheStaticMemberThatMissedIt(t *testing.T) {
	t.Chdir(t.TempDir())
	const long = "\nconfig.session.timeout.ms = \"15m\"\nconfig.max.poll.interval.ms = \"2m\""
	static, late := fleetOf("java", 4, "0s", true), fleetOf("java", 1, "0s", true)
	kill, bounce := eventAt("30m", "kill", `who = "app-2"`), eventAt("33m30s", "restart", `who = "app-3"`, `down = "3s"`)
	down := func(who, length string) string {
		return eventAt("30m", "restart", `who = "`+who+`"`, "graceful = false", `down = "`+length+`"`)
	}
	const phases = `Preparing to|Stabilized`
	for _, c := range []struct{ name, fleet, events, filter, want, not string }{
		{"another restarts", static + long, lateFleet(late+long, "31m") + down("app-2", "4m") + bounce, "", "member app-2 blocked", "app-3"},
		{"another restarts after a crash", static + long, lateFleet(late+long, "31m") + kill + bounce, "", "member app-2 blocked", "Other incidents"},
		{
			"two are down", static + "\nconfig.session.timeout.ms = \"30m\"", lateFleet(late, "31m") + down("app-2", "8m") + down("app-3", "14m"), "",
			"member app-3 blocked 3 rebalances", "Other incidents",
		},
		{
			"it outlives its session", static + "\nconfig.max.poll.interval.ms = \"2m\"",
			lateFleet(late+"\nconfig.max.poll.interval.ms = \"2m\"", "30m5s") + eventAt("30m", "stall", `who = "app-2"`, `for = "9h"`), "",
			"Slow processing. The static member app-2 blocked", "crash",
		},
		{"no timeout expires", static, lateFleet(late, "30m2s") + down("app-2", "35s"), "", "member app-2 blocked", "Keep session.timeout.ms"},
		{"the assignments are filtered", static + long, lateFleet(late+long, "31m") + kill, phases, "2m00s in PreparingRebalance", "SyncGroup"},
		{
			"a filter hides dynamic evictions", fleetOf("sarama", 4, "0s", false),
			eventAt("30m", "stall", `who = "app-2"`, `for = "9m"`) + eventAt("30m5s", "scale", `who = "app"`, "to = 5") +
				eventAt("31m10s", "stall", `who = "app-3"`, `for = "9m"`) + eventAt("31m15s", "scale", `who = "app"`, "to = 6"),
			phases, "seems filtered", "static member",
		},
	} {
		saveLog(t, "duration = \"1h\"\ntopic = [{ name = \"t\", partitions = 12 }]", c.fleet, c.events)
		editLog(t, func(log string) string {
			return strings.Join(regexp.MustCompile(`(?m)^.*(`+c.filter+`).*\n`).FindAllString(log, -1), "")
		})
		if page := screenOf(t, "analyze", "server.log"); !strings.Contains(page, c.want) || strings.Contains(page, c.not) {
			t.Errorf("%s: %s", c.name, page)
		}
	}
}

// A new static member retries its join while writes are slow. Its last attempt ends the wait, but it did not cause it.
func TestAJoiningMemberIsNoBlocker(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "orders.toml", drawn.Plant(38000214).Text())
	log, err := simulate("run", "orders.toml", "--no-verify", "--format", "broker-log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "server.log", log)
	if page := screenOf(t, "analyze", "server.log"); !strings.HasPrefix(page, "STUCK") || strings.Contains(page, "orders-6 blocked") {
		t.Error(page)
	}
}

func TestRunSaysHowLongAStaticRestartTook(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, protocol := range []string{"", withKIP848} {
		for boot, want := range map[string]string{"70s": `deployment, members were away for up to 1m1\ds\.`, "10s": ""} {
			fleet := fleetOf("librdkafka", 3, boot, true) + "\npod.kind = \"statefulset\"" + protocol
			saveLog(t, halfHour, fleet, eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`))

			screen := screenOf(t, "run", "app.toml", "--no-verify")

			if got := regexp.MustCompile(`(deployment, m|M)embers were away for up to \w+\.`).FindString(screen); !regexp.MustCompile("^" + want + "$").MatchString(got) {
				t.Errorf("boot %s%s: want %q in\n%s", boot, protocol, want, screen)
			}
		}
	}
}

func TestTuneAddsNothingToTheSessionTimeoutThatCuresADeadMember(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 5, "0s", true)+"\nconfig.session.timeout.ms = 600000\npod.kind = \"statefulset\"",
		eventAt("8m", "restart", `who = "app-3"`, "graceful = false", `down = "8m"`)+eventAt("9m", "scale", `who = "app"`, "to = 6"))

	screen := screenOf(t, "tune", "app.toml", "-q")

	wantAll(t, screen, "RECOMMENDED", "session.timeout.ms=45000")
	if strings.Contains(screen, "CooperativeStickyAssignor") || strings.Contains(screen, "Remove group.instance.id") {
		t.Error(screen)
	}
}

func TestTheSafeRangeOutlastsStaticRestarts(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 5, "65s", true)+"\non-assign = \"12s\"\npod.kind = \"statefulset\"",
		eventAt("5m", "rollout", `who = "app"`, `kind = "statefulset"`))

	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "session.timeout.ms 45s 2m 1m30s to 5m")
}
