package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Each of these faults acts only while a rebalance runs, so a fifth member joins.
func TestFaultsThatMeetARebalance(t *testing.T) {
	testenv.Long(t)
	const head = "duration = \"70m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"5/s\" }]"
	java, join := fleetOf("java", 4, "2s", false), eventAt("3605s", "scale", `who = "app"`, "to = 5")
	slowAssignor := func(length string) string {
		return eventAt("1h", "slow-assign", `who = "leader(app)"`, `for = "`+length+`"`)
	}
	slowWrites := func(length string) string { return eventAt("1h", "slow-append", `append = "7s"`, `for = "`+length+`"`) }
	patient := java + "\nconfig.session.timeout.ms = 120000"
	staticConsumer := fleetOf("librdkafka", 4, "2s", true) + withKIP848
	analyze, reproduce := []string{"analyze", "server.log"}, []string{"reproduce", "server.log", "-o", "incident.toml"}
	run, lint, tune := []string{"run", "app.toml"}, []string{"lint", "app.toml"}, []string{"tune", "app.toml"}
	with := func(client string) []string { return slices.Concat(reproduce, []string{"--client", client}) }
	for _, c := range []struct {
		name, fleet, events string
		command             []string
		want                string
	}{
		{"the leader expires", java, slowAssignor("55s"), analyze, `leader's assignment.*confirm it slow assignor.*CPU throttling (Also|Routine)`},
		{"the leader expires", java, slowAssignor("55s"), reproduce, `^REPRODUCED: slow assignor.*If slow.*speed up the assignor`},
		{"the leader expires", java, slowAssignor("55s"), run, `The next rebalance waited for app-\d again`},
		{"the leader expires", java, slowAssignor("55s"), lint, `speed up the assignor\. With a longer session timeout, the whole group waits for it app.toml:1:1: note`},
		{"the leader expires", java, slowAssignor("55s"), tune, `session.timeout.ms 45s 45s`},
		{
			"a second join ends the wait", java, slowAssignor("55s") + eventAt("3609s", "scale", `who = "app"`, "to = 6"), analyze,
			`waited 4\ds in PreparingRebalance.*confirm it slow assignor`,
		},
		{"the leader survives", patient, slowAssignor("90s"), analyze, `Cause The group waited 30s for its leader.*confirm it slow assignor`},
		{"the leader survives", patient, slowAssignor("90s"), reproduce, `^REPRODUCED: slow assignor.* current [\d.]+/0/`},
		{
			"another member stalls after a short wait", java, slowAssignor("12s") + eventAt("3611s", "stall", `who = "app-3"`, `for = "4m"`) +
				eventAt("3615s", "scale", `who = "app"`, "to = 6"), analyze, `confirm it slow processing`,
		},
		{"the assignor outlasts the wait", fleetOf("kafkajs", 4, "2s", false), slowAssignor("50s"), run, `assignor for 50s|\(50s\)`},
		{"the assignment is late", fleetOf("franz-go", 4, "2s", false), slowAssignor("35s"), reproduce, `^REPRODUCED: slow assignor or network loss`},
		{
			"a callback stops heartbeats", fleetOf("kafka-python-2.0", 4, "2s", false), eventAt("1h", "slow-revoke", `who = "app-2"`, `for = "40s"`),
			with("kafka-python-2.0"), `REPRODUCED: slow revoke callback.*limit callbacks`,
		},
		{
			"sarama does not leave when it stalls", fleetOf("sarama", 4, "2s", false),
			eventAt("1h", "stall", `who = "app-2"`, `for = "4m"`) + eventAt("3602s", "restart", `who = "app-4"`, `down = "8s"`),
			with("sarama"), `If slow If pause`,
		},
		{"a static member retries its join", staticConsumer, slowWrites("90s"), analyze, `^BROKER ERROR`},
		{"a static member retries its join", staticConsumer, slowWrites("90s"), run, `retried a join.*Fix the brokers`},
		{"no failed write is logged", staticConsumer, slowWrites("30s"), analyze, `^EVICTION.*retried a join.*slow offset commits commit-latency-max`},
	} {
		t.Run(c.name+"/"+c.command[0], func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveLog(t, head, c.fleet, c.events+join)
			if page := screenOf(t, c.command...); !regexp.MustCompile(c.want).MatchString(page) {
				t.Error(page)
			}
		})
	}
}

// One rebalance is stuck for 46s. The others fail too quickly to count as stuck.
func TestTheHeadlineHasTheWholeOutage(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"20m\"\nbrokers.count = 3\ntopic = [{ name = \"t\", partitions = 18, rate = \"90/s\" }]",
		fleetOf("librdkafka", 6, "4s", false)+"\nper-record = \"5ms\"\npod = {}",
		eventAt("2m", "slow-append", `append = "8s"`, `for = "9m"`)+eventAt("5m", "rollout", `who = "app"`, `kind = "deployment"`))
	if page := screenOf(t, "run", "app.toml", "--no-verify"); !regexp.MustCompile(`^STUCK REBALANCE: app consumed nothing for [5-9]m`).MatchString(page) {
		t.Error(page)
	}
}

// The removal that ends one rebalance can start the next. That one has not timed out.
func TestALongWaitIsNoShortTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, tenHours, fleetOf("java", 5, "0s", true)+"\nconfig.session.timeout.ms = 1800000\nconfig.max.poll.interval.ms = 600000",
		eventAt("1h", "restart", `who = "app-3"`, "graceful = false", `down = "40m"`)+eventAt("65m", "scale", `who = "app"`, "to = 6"))
	page := screenOf(t, "analyze", "server.log", "--verbose")
	if !strings.Contains(page, "evicted by the rebalance timeout") || strings.Contains(page, "too soon for a healthy member") {
		t.Error(page)
	}
}

func TestAnOptionThatAvoidsAScriptedFaultSaysSo(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("sarama", 4, "0s", false),
		eventAt("6m", "slow-revoke", `who = "app-2"`, `for = "50s"`)+eventAt("370s", "scale", `who = "app"`, "to = 5"))

	wantAll(t, screenOf(t, "run", "app.toml"), "In that run, slow-revoke of app-2 had no effect", "limit callbacks")
}
