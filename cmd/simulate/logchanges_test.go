package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// brokerLog runs one fleet and returns the path of its broker log. keys and config are lines of the fleet and of its
// configuration.
func brokerLog(t *testing.T, keys, config, events string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "scenario.toml")
	save(t, file, fmt.Sprintf(`duration = "20m"
[brokers]
count = 3
[[topic]]
name = "orders"
partitions = 18
[[fleet]]
name = "app"
topics = ["orders"]
start = { every = "200ms" }
%s
[fleet.config]
%s
%s`, keys, config, events))
	log, err := simulate("run", file, "--format", "broker-log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, file+".log", log)
	return file + ".log"
}

func fleetOf(client string, count int, boot string, static bool) string {
	return fmt.Sprintf("client = %q\ncount = %d\nboot = %q\nstatic = %t", client, count, boot, static)
}

func rolloutOf(kind string) string {
	return fmt.Sprintf("[fleet.pod]\nkind = %q\n[[event]]\nat = \"5m\"\ndo = \"rollout\"\nwho = \"app\"\nkind = %[1]q\n", kind)
}

func eventAt(at, do string, keys ...string) string {
	return fmt.Sprintf("[[event]]\nat = %q\ndo = %q\n%s\n", at, do, strings.Join(keys, "\n"))
}

// keptItsMembers matches what analyze says about a crash of the coordinator that did no harm.
const keptItsMembers = `got a new coordinator and kept its members Cause Coordinator moved or unavailable: a coordinator ` +
	`loaded the group once\. The old coordinator logged no unload, so it crashed or its lines are missing\. ` +
	`The log does not show how long that took`

// logAnswer is what analyze says about a log with one group.
type logAnswer struct {
	screen    string // on one line
	incidents int    // that are not routine
	logFinding
}

func answerTo(t *testing.T, log string) logAnswer {
	t.Helper()
	text, err := simulate("analyze", log, "--format", "json")
	if err != nil {
		t.Fatal(err)
	}
	var report struct {
		Groups []struct {
			Findings  []logFinding
			Incidents []struct{ Routine bool }
		}
	}
	if err := json.Unmarshal([]byte(text), &report); err != nil {
		t.Fatal(err)
	}
	a := logAnswer{screen: screenOf(t, "analyze", log), logFinding: report.Groups[0].Findings[0]}
	for _, in := range report.Groups[0].Incidents {
		if !in.Routine {
			a.incidents++
		}
	}
	return a
}

func (a *logAnswer) startsWithFixes(ids ...string) bool {
	return len(a.Fixes) >= len(ids) && slices.EqualFunc(a.Fixes[:len(ids)], ids, func(f struct{ ID, If string }, id string) bool {
		return f.ID == id
	})
}

func TestAnalyzeNamesARolloutOfStaticMembers(t *testing.T) {
	for _, c := range []struct {
		name, fleet, config, kind, fix string
	}{
		{"rebalance timeout", fleetOf("franz-go", 3, "2s", true), "session.timeout.ms = 180000", "deployment", "stable-instance-id"},
		{"expired in two rebalances", fleetOf("java", 5, "2s", true), "session.timeout.ms = 150000", "deployment", "stable-instance-id"},
		{"the old leader never assigns", fleetOf("librdkafka", 9, "3s", true), "", "deployment", "stable-instance-id"},
		{"restarts outlast the session", fleetOf("java", 5, "1m", true), "", "statefulset", "restart-sooner"},
		{"join reasons show new processes", fleetOf("franz-go", 3, "50s", true), "", "statefulset", "restart-sooner"},
		{"two slow restarts", fleetOf("librdkafka", 2, "150s", true), "", "statefulset", "restart-sooner"},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := answerTo(t, brokerLog(t, c.fleet, c.config, rolloutOf(c.kind)))
			if a.Cause != "deployment" || a.incidents != 1 || !a.startsWithFixes(c.fix, "dynamic-membership") {
				t.Errorf("want one deployment with the fixes %s and dynamic-membership, got %+v", c.fix, a)
			}
		})
	}
}

func TestReproduceTestsDynamicMembershipOnARollout(t *testing.T) {
	for kind, log := range map[string]string{
		"deployment":  brokerLog(t, fleetOf("franz-go", 3, "2s", true), "session.timeout.ms = 180000", rolloutOf("deployment")),
		"statefulset": brokerLog(t, fleetOf("java", 3, "1m", true), "", rolloutOf("statefulset")),
	} {
		out, err := simulate("reproduce", log, "--assume", "deployment", "-o", log+".toml")
		if err != nil || !strings.Contains(out, "A) dynamic membership") {
			t.Errorf("%s: want dynamic membership first, got error %v and\n%s", kind, err, out)
		}
	}
}

func TestAnalyzeTakesNoOtherFaultOfStaticMembersForARollout(t *testing.T) {
	pause := func(at, who string) string { return eventAt(at, "pause", "who = "+who, `for = "1m"`) }
	for name, events := range map[string]string{
		"one member pauses repeatedly": pause("3m", `"app-1"`) + pause("5m", `"app-1"`) + pause("7m", `"app-1"`),
		"all pause together":           pause("3m", `"app"`),
		"two crash":                    eventAt("5m", "kill", `who = ["app-1", "app-2"]`),
	} {
		if a := answerTo(t, brokerLog(t, fleetOf("java", 4, "2s", true), "", events)); a.Cause == "deployment" {
			t.Errorf("%s: %s", name, a.screen)
		}
	}
}

const consumerProtocol = `group.protocol = "consumer"`

func TestAnalyzeNamesACrashLoop(t *testing.T) {
	loop := func(up string) string {
		return eventAt("4m", "crash-loop", `who = "app-2"`, fmt.Sprintf("up = %q", up), `until = "13m"`)
	}
	for _, c := range []struct {
		name, client, config, events string
		loops                        bool
	}{
		{"stale members overlap", "kafka-python", "", loop("35s"), true},
		{"one stale member at a time", "java", "", loop("100s"), true},
		{"the log ends with an eviction", "franz-go", "", loop("20s"), true},
		{"consumer protocol", "java", consumerProtocol, loop("70s"), true},
		{"repeated pauses", "java", "", strings.Join([]string{
			eventAt("3m", "pause", `who = "app-2"`, `for = "1m"`), eventAt("5m", "pause", `who = "app-2"`, `for = "1m"`),
			eventAt("7m", "pause", `who = "app-2"`, `for = "1m"`),
		}, ""), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := answerTo(t, brokerLog(t, fleetOf(c.client, 3, "4s", false), c.config, c.events))
			named := strings.Contains(a.screen, "keeps restarting") && a.startsWithFixes("find-crash")
			if named != c.loops || a.incidents != 1 {
				t.Errorf("want one incident (a crash loop: %t), got %+v", c.loops, a)
			}
		})
	}
}

func TestAnalyzeTellsARoutineCoordinatorMoveFromAnOutage(t *testing.T) {
	eachBroker := func(graceful bool) (events string) {
		for broker := 1; broker <= 3; broker++ {
			events += eventAt(fmt.Sprintf("%dm", 3*broker), "broker-restart", `down = "30s"`,
				fmt.Sprintf("broker = %d\ngraceful = %t", broker, graceful))
		}
		return events
	}
	for _, c := range []struct {
		name, client, config, events string
		routine                      bool
	}{
		{"graceful", "java", "", eachBroker(true), true},
		{"consumer protocol", "librdkafka", consumerProtocol, eachBroker(true), true},
		{"the members rejoin at once", "kafka-go", "", eachBroker(true), true},
		{"a member rejoins late", "kafka-go", "", eachBroker(true) + eventAt("6m5s", "pause", `who = "app-2"`, `for = "20s"`), false},
		{"no unload is logged", "java", "", eachBroker(false), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := answerTo(t, brokerLog(t, fleetOf(c.client, 3, "1s", false), c.config, c.events))
			routine := a.Verdict == "no-problem-found" && len(a.Fixes) == 0 && strings.Contains(a.screen, "no coordinator for at most")
			if routine != c.routine || !c.routine && a.incidents == 0 {
				t.Errorf("want routine = %t, got %+v", c.routine, a)
			}
		})
	}
}

func TestAnalyzeTellsADeploymentFromAScaleDown(t *testing.T) {
	// The slash is librdkafka's, whose leaves are always shutdowns.
	line := func(at, member, does string) string {
		const prefix = "[2026-03-12 10:%s,000] INFO [GroupCoordinator id=1] [GroupId app] "
		return fmt.Sprintf(prefix+"Member %s/itjhISxCMaDJglwXvvHw %s\n", at, member, does) +
			fmt.Sprintf(prefix+"Bumped group epoch to 1%s with metadata hash 1.\n", at, strings.ReplaceAll(at, ":", ""))
	}
	joins := func(at, member string) string {
		return line(at, member, "joins the consumer group using the consumer protocol.")
	}
	leaves := func(at, member string) string { return line(at, member, "left the consumer group.") }
	written := func(lines ...string) string {
		file := filepath.Join(t.TempDir(), "server.log")
		save(t, file, joins("00:00", "a")+joins("00:05", "b")+strings.Join(lines, ""))
		return file
	}
	for _, c := range []struct{ name, log, want string }{
		{"rolling", brokerLog(t, fleetOf("franz-go", 5, "8s", false), consumerProtocol, rolloutOf("deployment")), "a deployment"},
		{"all start first", written(joins("03:00", "c"), joins("03:01", "d"), leaves("03:30", "a"), leaves("03:31", "b")), "a deployment"},
		{"right after startup", written(leaves("01:30", "a")), "a scale-down"},
		{"after a scale-up", written(joins("02:00", "c"), leaves("04:00", "c")), "a scale-down"},
	} {
		if a := answerTo(t, c.log); !strings.Contains(a.screen, "This looks like "+c.want) {
			t.Errorf("%s: want %s, got %s", c.name, c.want, a.screen)
		}
	}
}

func TestAnalyzeDoesNotCallTheTimeBetweenPollsDowntime(t *testing.T) {
	for want, events := range map[string]string{
		"consumer-minutes down or busy": eventAt("2m", "stall", `who = "app-1"`, `for = "6m"`),
		"consumer-minutes of downtime":  eventAt("2m", "kill", `who = "app-1"`),
	} {
		if a := answerTo(t, brokerLog(t, fleetOf("java", 3, "1s", false), "", events)); !strings.Contains(a.screen, want) {
			t.Errorf("want %q, got %s", want, a.screen)
		}
	}
}
