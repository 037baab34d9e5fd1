package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/answer"
	"simulate/internal/testenv"
)

// A deployment or scaling that is harmless alone must not take the blame for a fault that it overlaps.
func TestAPlannedChangeIsNotBlamedForAFault(t *testing.T) {
	faults := []struct {
		kind  answer.Fault
		event string
	}{
		{answer.OffsetsWrites, `do = "fail-append", error = "NOT_ENOUGH_REPLICAS", for = "3m"`},
		{answer.Coordinator, `do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "2m"`},
		{answer.Network, `do = "drop", who = "app-1", for = "150s"`},
		{answer.Network, `do = "drop", who = "app-4", for = "150s"`},
		{answer.Pause, `do = "pause", who = "app-1", for = "100s"`},
		{answer.Pause, `do = "pause", who = "app-4", for = "100s"`},
		{answer.Stall, `do = "stall", who = "app-2", for = "200s"`},
		{answer.Crash, `do = "kill", who = "app-2"`},
	}
	changes := []struct{ pod, event string }{
		{"", `do = "rolling-restart", who = "app", down = "10s", gap = "20s"`},
		{`pod.kind = "deployment"`, `do = "rollout", who = "app", kind = "deployment"`},
		{`pod.kind = "statefulset"`, `do = "rollout", who = "app", kind = "statefulset"`},
		{"", `do = "scale", who = "app", to = 1`},
	}
	for _, client := range testenv.Sample([]string{"java", "librdkafka", "spring", "sarama", "kafka-python"}) {
		for _, change := range changes {
			for _, fault := range faults {
				text := fmt.Sprintf(`duration = "12m"
brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "20/s" }]
event = [{ at = "2m", %s }, { at = "130s", %s }]
[[fleet]]
name = "app"
topics = ["t"]
count = 4
start.every = "300ms"
boot = "2s"
client = %q
%s
`, fault.event, change.event, client, change.pod)
				if kind, fixes := firstFault(t, text); kind != fault.kind {
					t.Errorf("got the cause %q, want %q, for\n%s", kind, fault.kind, text)
				} else if kind == answer.Pause && slices.Contains(fixes, answer.LowerSession) {
					t.Errorf("a shorter session timeout is advised against a pause in\n%s", text)
				}
			}
		}
	}
}

// firstFault returns the fault behind the verdict on a scenario, and its fixes.
func firstFault(t *testing.T, scenario string) (kind answer.Fault, fixes []answer.FixID) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "app.toml")
	save(t, file, scenario)
	text, err := simulate("run", file, "--no-verify", "--format", "json")
	if err != nil {
		t.Fatal(err)
	}
	var report struct {
		Findings []struct {
			Fault struct{ Kind answer.Fault }
			Fixes []struct{ ID answer.FixID }
		}
	}
	if err := json.Unmarshal([]byte(text), &report); err != nil {
		t.Fatal(err)
	}
	for _, fix := range report.Findings[0].Fixes {
		fixes = append(fixes, fix.ID)
	}
	return report.Findings[0].Fault.Kind, fixes
}

// Two planned changes in a row are as routine as one, for run and for analyze. A third life of one consumer is a loop.
func TestASecondPlannedChangeRaisesNoAlarm(t *testing.T) {
	roll := func(at string) string {
		return eventAt(at, "rolling-restart", `who = "app"`, `down = "8s"`, `gap = "20s"`)
	}
	scale := func(at string, to int) string { return eventAt(at, "scale", `who = "app"`, fmt.Sprint("to = ", to)) }
	restart := func(at string) string { return eventAt(at, "restart", `who = "app-1"`, `down = "8s"`) }
	broker := func(at string) string {
		return eventAt(at, "broker-restart", `broker = "coordinator(app)"`, `down = "40s"`)
	}
	for _, client := range testenv.Sample([]string{"java", "spring", "franz-go"}) {
		for _, c := range []struct {
			name, events string
			alarm        bool
		}{
			{"a rollback", roll("2m") + roll("9m"), false},
			{"a scale-down after a deployment", roll("2m") + scale("9m", 3), false},
			{"a deployment after a scale-up", scale("2m", 6) + roll("9m"), false},
			{"a restart before a deployment", restart("2m") + roll("9m"), false},
			{"a broker restart after a rollback", roll("2m") + roll("5m") + broker("12m"), false},
			{"one consumer restarts three times after a deployment", roll("2m") + restart("6m") + restart("7m") + restart("8m"), true},
			{"three deployments", roll("2m") + roll("6m") + roll("10m"), true},
		} {
			t.Run(client+"/"+c.name, func(t *testing.T) {
				log := brokerLog(t, fleetOf(client, 4, "2s", false), "", c.events)
				if a := answerTo(t, log); (a.Verdict == "frequent-rebalances") != c.alarm {
					t.Errorf("want an alarm: %t, got %s", c.alarm, a.screen)
				}
				text, err := simulate("run", strings.TrimSuffix(log, ".log"), "--no-verify")
				if !c.alarm && (err != nil || !strings.HasPrefix(text, "OK:")) {
					t.Errorf("run: %v\n%s", err, text)
				}
			})
		}
	}
}

// Each fault of a scenario gets its own fix, and no other fault's.
func TestFixesStayWithTheirFault(t *testing.T) {
	testenv.Long(t)
	const probe = "\npod = { kind = \"deployment\", grace = \"5s\", liveness = { initial-delay = \"40s\", period = \"5s\" } }"
	stallInScaleUp := func(length string) string {
		return eventAt("2m", "stall", `who = "app-1"`, "for = "+length) + eventAt("140s", "scale", `who = "app"`, "to = 6")
	}
	pauses := eventAt("3m", "pause", `who = "any(app)"`, `for = "35s"`, `every = "4m"`, "times = 4")
	for _, c := range []struct{ name, fleet, config, events, command, want, never string }{
		{
			"a stall does not forbid a longer session for a pause", fleetOf("kafka-python", 5, "6s", false), "",
			stallInScaleUp(`"4m"`) + eventAt("12m", "pause", `who = "app-4"`, `for = "70s"`), "tune", "session_timeout_ms=90000", "Remains",
		},
		{
			"a hang that blocks a rebalance gets no more time", fleetOf("java", 4, "6s", false), `group.protocol = "consumer"`,
			stallInScaleUp(`"9m"`), "run", "max.poll.interval.ms=15m", "--set-b fleet.app.config.max.poll.interval.ms=15m",
		},
		{"a probe that fails in a pause", fleetOf("java", 6, "25s", false) + probe, "", pauses, "run", "horten the pauses", "close the consumer"},
		{
			"closing does not help a paused consumer", fleetOf("java", 6, "2s", false), "",
			eventAt("3m", "pause", `who = "app-1"`, `for = "55s"`, `every = "4m"`, "times = 3") +
				eventAt("16m", "restart", `who = "app-2"`, "graceful = false", `down = "5s"`),
			"reproduce", `A\) close on exit, unless killed[ \d./]+helps.*pause: [^:]*If so, shorten the pauses\.`, `(or|and) A\b`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			log := brokerLog(t, c.fleet, c.config, c.events)
			args := []string{c.command, strings.TrimSuffix(log, ".log")}
			if c.command == "reproduce" {
				args = []string{c.command, log, "-o", log + ".reproduced.toml"}
			}
			got := screenOf(t, args...)
			if !regexp.MustCompile(c.want).MatchString(got) || regexp.MustCompile(c.never).MatchString(got) {
				t.Errorf("want %q without %q, got %s", c.want, c.never, got)
			}
		})
	}
}
