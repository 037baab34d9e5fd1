package main

import (
	"fmt"
	"math"
	"path/filepath"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// blamed returns the fault that run names first and the downtime that it charges to it, with the figures of the run.
func (c *answerCase) blamed(faults ...drawn.Fault) (kind string, downtime float64, g *runGroup) {
	var r runAnswer
	save(c.t, c.file, c.TextWith(faults...))
	c.decode(c.must("run", c.file, "--no-verify", "--format", "json"), &r)
	if f := r.Findings[0]; f.Fault != nil && f.Level != "good" {
		kind, downtime = f.Fault.Kind, f.Fault.Downtime
	}
	return kind, downtime, &r.Groups[0]
}

// blamedCoincidences checks that a minor event which leaves the harm as it is raises no alarm, and takes neither the headline
// nor half the downtime from a fault. It returns the breaches, and how many of the seeds had such an event.
func blamedCoincidences(t *testing.T, from, count uint64) (breaches []string, checked int) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "orders.toml")
	for seed := from; seed < from+count; seed++ {
		planted, coincidence := drawn.PlantBeside(seed)
		c := &answerCase{Planted: planted, t: t, seed: seed, file: file}
		cause, charged, alone := c.blamed(c.Faults[0])
		alarm, _, _ := c.blamed(coincidence)
		named, left, both := c.blamed(c.Faults[0], coincidence)
		sameHarm := math.Abs(both.Downtime-alone.Downtime) <= alone.Downtime/4 && both.Healthy == alone.Healthy &&
			both.removals() == alone.removals() && len(both.Failures) == len(alone.Failures)
		if alarm != "" && alarm != cause || !sameHarm {
			continue
		}
		if checked++; named != cause || charged > partitionMinute && left < charged/2 {
			breaches = append(breaches, fmt.Sprintf("seed %d (%s; beside it %s): %s with %.1f partition-minutes becomes %s with %.1f",
				seed, c.describe(), coincidence.Name, cause, charged/partitionMinute, named, left/partitionMinute))
			if *answersDir != "" {
				save(t, filepath.Join(*answersDir, fmt.Sprintf("beside-%d.toml", seed)), c.TextWith(c.Faults[0], coincidence))
			}
		}
	}
	return breaches, checked
}

// TestAnswerCheckCoincidences is part of "make answer-check".
func TestAnswerCheckCoincidences(t *testing.T) {
	if *answersCount <= 0 {
		t.Skip("run make answer-check")
	}
	breaches, checked := blamedCoincidences(t, *answersFrom, uint64(*answersCount))
	for _, b := range breaches {
		fmt.Println(b)
	}
	fmt.Printf("%d of %d harmless events take the blame for a fault\n", len(breaches), checked)
	if float64(len(breaches)) > (1-answerFloor)*float64(checked) {
		t.Errorf("fewer than %.0f%% leave it with the fault", 100*answerFloor)
	}
}

func TestAHarmlessEventIsNotTheCause(t *testing.T) {
	// These have a topic that the group does not read, slight latency, a group without processes, undiscovered partitions, and
	// the tasks of a lost Connect worker.
	for _, seed := range []uint64{11, 1141, 1833, 3784, 136, 17, 117, 1698, 97, 870} {
		if breaches, checked := blamedCoincidences(t, seed, 1); breaches != nil || checked != 1 {
			t.Errorf("seed %d: %d checked, with the breaches %q", seed, checked, breaches)
		}
	}
	if breaches, _ := blamedCoincidences(t, 1, testenv.Scale[uint64](5, 40)); breaches != nil {
		t.Errorf("got %q", breaches)
	}
}

func TestAnotherGroupsEventsDoNotHideAnOverload(t *testing.T) {
	t.Chdir(t.TempDir())
	const other = "[[fleet]]\nname = \"audit\"\ntopics = [\"t\"]\ncount = 1\n"
	for _, event := range []string{
		eventAt("2m", "restart", `who = "audit"`, `down = "1s"`, "config.session.timeout.ms = 20000"),
		eventAt("2m", "subscribe", `who = "audit"`, `topics = ["t"]`),
	} {
		saveApp(t, loadedCluster("30/s"), "count = 2\nper-record = \"100ms\"", other+event)
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "The load is 150% of their capacity")
	}
}

func TestOverlappingOutagesKeepTheirOwnDowntime(t *testing.T) {
	t.Chdir(t.TempDir())
	c := &answerCase{t: t}
	run := func(events string) (r runAnswer) {
		saveApp(t, twelveMinutes, fleetOf("connect", 4, "0s", false), events)
		c.decode(c.must("run", "app.toml", "--no-verify", "--format", "json"), &r)
		return r
	}
	restart := eventAt("150s", "restart", `who = "app-2"`, `down = "20s"`)
	alone := run(restart).Groups[0].Downtime
	got := run(eventAt("2m", "partitions", `topic = "t"`, "count = 14") + restart).Findings[0].Fault
	if got.Kind != "deployment" || math.Abs(got.Downtime-alone) > alone/10 {
		t.Errorf("the restart alone costs %.0f, but beside new tasks the cause is %+v", alone, got)
	}
}

// A closing member gives up its partitions while the group is still Stable.
func TestASlowShutdownIsNotChargedToTheStartup(t *testing.T) {
	t.Chdir(t.TempDir())
	const cooperative = "on-revoke = \"2s\"\nprocessing = \"8s\"\nconfig.partition.assignment.strategy = \"cooperative-sticky\""
	for head, fleet := range map[string]string{twelveMinutes: `client = "connect"`, loadedCluster("60/s"): cooperative} {
		saveApp(t, head, "count = 4\n"+fleet, eventAt("2m", "stop", `who = "app-2"`))
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Cause app-2 shut down")
	}
}

func TestLatencyUnderASecondCanBeTheCause(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	writes := eventAt("1m", "slow-append", `append = "900ms"`, `for = "25m"`)
	for _, c := range []struct{ broker, fleet, event, want string }{
		{"", "client = \"spring\"\nconfig.ack-mode = \"record\"", writes, "Fix the brokers"},
		{"\nbroker.offsets.commit.timeout.ms = 500", "", writes, "Fix the brokers"},
		{"", "config.request.timeout.ms = 800", eventAt("1m", "delay", `who = "app"`, `add = "450ms"`, `for = "5m"`), "added latency"},
	} {
		saveApp(t, loadedCluster("60/s")+c.broker, "count = 4\n"+c.fleet, c.event)
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify", "--set", "duration=30m"), c.want)
	}
}

func TestAShortPauseDoesNotExplainLeaderChurn(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, loadedCluster("100/s"), fleetOf("franz-go", 4, "0s", false),
		eventAt("5m", "rolling-restart", `who = "app"`, `down = "3s"`, `gap = "15s"`)+eventAt("310s", "pause", `who = "app-4"`, `for = "2s"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify", "--verbose"), "OK: app rebalanced", "leader")
}

func TestAFullStopShowsBesideOtherEvents(t *testing.T) {
	t.Chdir(t.TempDir())
	stop := eventAt("5m", "scale", `who = "app"`, "to = 0") + eventAt("9m", "scale", `who = "app"`, "to = 4")
	for _, other := range []string{
		eventAt("6m", "move-coordinator", `group = "app"`),
		eventAt("6m", "broker-restart", `broker = "coordinator(app)"`, `down = "30s"`),
		eventAt("3m", "restart", `who = "app-1"`, "graceful = false", `down = "2s"`),
	} {
		saveLog(t, twelveMinutes, "count = 4", other+stop)
		wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "No consumer of the group ran for 4m00s", "keep one consumer running")
		wantAll(t, screenOf(t, "analyze", "server.log"), "app had no members for 4m")
	}
}

func TestFailedWritesAreTheCauseOnlyWhileConsumersRun(t *testing.T) {
	t.Chdir(t.TempDir())
	events := eventAt("1m", "stop", `who = "app"`) + writesTimeOut(400)
	saveApp(t, twelveMinutes, "count = 3", events)
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "shut down (stop at 1m00s)")
	saveApp(t, twelveMinutes, "count = 3", events+eventAt("130s", "start", `who = "app"`))
	wantAll(t, screenOf(t, "run", "app.toml", "--no-verify"), "Cause Writes to __consumer_offsets were slow")
}
