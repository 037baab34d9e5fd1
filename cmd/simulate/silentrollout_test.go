package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const halfHour = "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 24 }]"

// editLog rewrites the log of saveLog.
func editLog(t *testing.T, edit func(string) string) {
	t.Helper()
	log, err := os.ReadFile("server.log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "server.log", edit(string(log)))
}

// withPodNames gives each member its own client ID, as the pods of a Deployment have.
func withPodNames(log string) string {
	return regexp.MustCompile(`app-\d+-([0-9a-f]{4})([0-9a-f]{4}-)`).ReplaceAllString(log, "pod$1-$1$2")
}

func killsInTurn(down, gap int) string {
	return eventAt("10m", "rolling-restart", `who = "app"`, "graceful = false", fmt.Sprintf("down = \"%ds\"\ngap = \"%ds\"", down, gap))
}

func reproduced(t *testing.T, args ...string) (answer reproduceAnswer, scenario string) {
	t.Helper()
	file := t.TempDir() + "/incident.toml"
	text, _ := simulate(append([]string{"reproduce", "server.log", "--format", "json", "-o", file}, args...)...)
	if err := json.Unmarshal([]byte(text), &answer); err != nil {
		t.Fatal(err)
	}
	written, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return answer, string(written)
}

// The fix must not depend on whether a client ID links each new process to an old one.
func TestARolloutWithoutLeaveGroupNeedsConsumersThatClose(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](3, 18) {
		r := rand.New(rand.NewPCG(seed, 36))
		fleet := fleetOf([]string{"sarama", "java", "librdkafka", "franz-go", "kafkajs"}[r.IntN(5)], 4+r.IntN(5), "0s", false) +
			fmt.Sprintf("\nconfig.session.timeout.ms = \"%ds\"", 30+15*r.IntN(2))
		event := killsInTurn(2+r.IntN(12), 15+r.IntN(45))
		saveLog(t, halfHour, fleet, event)
		editLog(t, []func(string) string{withPodNames, strings.Clone, func(log string) string { return withSharedClientID(log, "billing") }}[seed%3])

		answer, scenario := reproduced(t)
		if len(answer.Fixes) == 0 || answer.Fixes[0].ID != "close-on-exit" || strings.Contains(scenario, "slow-assign") {
			t.Errorf("seed %d: the fixes are %v for\n%s\n%s\n%s", seed, answer.Fixes, fleet, event, scenario)
		}
	}
}

func TestMembersThatExpireInTurnSuggestARollout(t *testing.T) {
	t.Chdir(t.TempDir())
	pause := func(at string, member int) string {
		return eventAt(at, "pause", fmt.Sprintf(`who = "app-%d"`, member), `for = "14s"`)
	}
	for events, likeliest := range map[string]string{
		killsInTurn(14, 40): "restart",
		pause("10m", 1) + pause("11m", 2) + pause("12m", 3):                   "pause",
		pause("10m", 1) + pause("11m", 2) + pause("12m", 1) + pause("13m", 3): "pause",
		pause("10m", 1) + pause("11m", 3) + pause("15m", 2) + pause("17m", 4): "pause",
		pause("10m", 1) + pause("10m", 2) + pause("12m", 3) + pause("13m", 4): "network",
	} {
		saveLog(t, halfHour, fleetOf("sarama", 4, "0s", false), events)
		a := answerTo(t, "server.log")
		if len(a.Candidates) < 3 || !strings.HasPrefix(a.Candidates[0].Cause, likeliest) {
			t.Errorf("%s\nwant %s first: %s", events, likeliest, a.screen)
		}
	}
}

// Another group's start is no replacement, so that crash has no fix but its removal.
func TestOnlyAStartInTheGroupReplacesAKilledProcess(t *testing.T) {
	t.Chdir(t.TempDir())
	for group, advised := range map[string]bool{"app": true, "other": false} {
		spare := fmt.Sprintf("[[fleet]]\nname = \"spare\"\ngroup = %q\ntopics = [\"t\"]\ncount = 2\n", group)
		saveLog(t, halfHour, fleetOf("java", 4, "0s", false), spare+eventAt("5m", "stop", `who = "spare-1"`)+
			eventAt("10m", "kill", `who = "app-2"`)+eventAt("10m5s", "start", `who = "spare-1"`))
		if page := screenOf(t, "run", "app.toml"); strings.Contains(page, ") close the consumer on exit") != advised {
			t.Errorf("with a start in %s: %s", group, page)
		}
	}
}

func TestClosingIsNoFixForACrash(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("franz-go", 5, "0s", false)+withKIP848, eventAt("10m", "pause", `who = "app-2"`, `for = "58s"`))
	page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")
	closing := regexp.MustCompile(`([A-D])\) close on exit, unless killed`).FindStringSubmatch(page)
	if closing == nil || regexp.MustCompile(`OOMKilled\. If so, [^.]*`+closing[1]+`\.`).MatchString(page) {
		t.Error(page)
	}
	// The new member is the old process if that survived, so a longer session timeout spares it.
	if !regexp.MustCompile(`longer session, 2m( [\d.]+/0/2){2} [\d.]+/0/1 `).MatchString(page) {
		t.Error(page)
	}
	// Java keeps its member ID, so there the new member is another process.
	if _, scenario := reproduced(t, "--client", "java", "--assume", "network"); strings.Contains(scenario, "graceful = false") {
		t.Error(scenario)
	}
}

// Consumers that close during a blocked rebalance cannot leave, so their expiries follow from the hang.
func TestAHangComesBeforeTheExpiriesOfItsRollout(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("spring", 4, "35s", false)+"\nconfig.concurrency = 3\npod.kind = \"deployment\"",
		eventAt("14m", "stall", `who = "app-4.2"`, `for = "12m"`)+
			eventAt("15m", "rollout", `who = "app"`, `kind = "deployment"`, "max-surge = 1", "max-unavailable = 0"))
	for _, command := range [][]string{{"analyze", "server.log"}, {"reproduce", "server.log", "--budget", "40", "-o", "incident.toml"}} {
		if page := screenOf(t, command...); !strings.Contains(page, "Cause app-4.2 expired after a rebalance had waited") {
			t.Error(page)
		}
	}
}

// Streams does not leave when it closes, so closing alone is no fix.
func TestProbingShowsStreamsBehindACustomClientID(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const stateful = "\nper-record = \"1ms\"\nconfig = { restore-time = \"8m\", persistent-state = false }"
	saveLog(t, "duration = \"1h\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"120/s\" }]", fleetOf("streams", 3, "5s", false)+stateful,
		eventAt("30m", "restart", `who = "app-2"`, "graceful = false", `down = "3m"`))
	if page := screenOf(t, "reproduce", "server.log", "-o", "incident.toml"); !strings.Contains(page, "Inferred: client=streams") ||
		strings.Contains(page, "close on exit") {
		t.Error(page)
	}
	if page := screenOf(t, "analyze", "server.log"); !strings.Contains(page, "CloseOptions") {
		t.Error(page)
	}
}

func TestTuneSendsNoGroupToKIP848ForItsCrashes(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("librdkafka", 4, "3s", false)+"\npod.kind = \"deployment\"\nconfig.session.timeout.ms = 120000", killsInTurn(15, 240))

	wantAll(t, screenOf(t, "tune", "app.toml", "-q"), "FIX THE CAUSE", "KIP-848 Not for this cause", "session timeout of 1m instead of 2m")
}

func TestAnalyzeSaysWhoMayNeverHaveJoined(t *testing.T) {
	t.Chdir(t.TempDir())
	static := fleetOf("spring", 4, "5s", true) + "\npod.kind = \"statefulset\"\nconfig.group.protocol = \"consumer\""
	saveLog(t, halfHour, static, eventAt("12m", "kill", `who = "app-3"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "the refused consumer may still be down", "Fix 1 Restart the failed consumers")

	saveLog(t, halfHour, fleetOf("java-2.8", 6, "5s", false)+"\npod.kind = \"deployment\"",
		eventAt("12m", "rollout", `who = "app"`, `kind = "deployment"`, `config.partition.assignment.strategy = "cooperative-sticky"`))
	wantAll(t, screenOf(t, "analyze", "server.log"), "new consumers fail", "INCONSISTENT_GROUP_PROTOCOL")
}
