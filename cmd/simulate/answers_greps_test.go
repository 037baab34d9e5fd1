package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// These are the searches with which operators shorten a broker log.
var (
	onlyStarts    = regexp.MustCompile("Preparing to rebalance").MatchString
	onlyPhases    = regexp.MustCompile("Preparing to rebalance|Stabilized").MatchString
	onlyRemovals  = regexp.MustCompile("left|fenced").MatchString
	withoutStarts = func(line string) bool { return !onlyStarts(line) }
)

func grepLog(t *testing.T, keep func(line string) bool) {
	t.Helper()
	editLog(t, func(log string) string { return keepLines(log, keep) })
}

// Less evidence must not give advice for which the whole log has no reason.
func TestAFilteredLogGivesNoNewAdvice(t *testing.T) {
	seeds := []uint64{161000056, 161000057, 161000066, 161000228, 163000063}
	for seed := range testenv.Scale[uint64](0, 4) {
		seeds = append(seeds, seed+1)
	}
	for _, seed := range testenv.Sample(seeds) {
		c := &answerCase{Planted: drawn.Plant(seed), t: t, seed: seed}
		if c.Consumer {
			continue
		}
		file, log := filepath.Join(t.TempDir(), "orders.toml"), filepath.Join(t.TempDir(), "server.log")
		save(t, file, c.Text())
		whole := c.must("run", file, "--no-verify", "--format", "broker-log")
		save(t, log, whole)
		_, supported := c.advice(log)
		for _, keep := range []func(string) bool{onlyStarts, onlyPhases} {
			save(t, log, keepLines(whole, keep))
			advised, _ := c.advice(log)
			for _, id := range advised {
				// That row states its condition: a filter can hide that the group is cooperative already.
				if id != "cooperative" && !slices.Contains(supported, id) {
					t.Errorf("seed %d (%s): %s is not one of %v", seed, c.describe(), id, supported)
				}
			}
		}
	}
}

// advice returns the fixes that analyze and reproduce advise without a condition, and all that they consider useful.
func (c *answerCase) advice(log string) (advised, useful []string) {
	for i, f := range c.analyze("analyze", log) {
		for n, fix := range f.Fixes {
			if useful = append(useful, fix.ID); i == 0 && n == 0 && len(f.Candidates) == 0 {
				advised = append(advised, fix.ID)
			}
		}
	}
	c.reproduce(log, "--budget", "24")
	for _, fix := range c.repro.Fixes {
		if fix.Effect == "helps" {
			advised = append(advised, fix.ID)
		}
		if fix.Effect != "harmful" && fix.Effect != "no-effect" {
			useful = append(useful, fix.ID)
		}
	}
	return advised, useful
}

func TestFilteredLogsKeepTheirAnswers(t *testing.T) {
	t.Chdir(t.TempDir())
	const cooperative = "count = 4\nconfig.partition.assignment.strategy = \"cooperative-sticky\""
	const consumerGroup = "count = 4\nconfig.group.protocol = \"consumer\"\nconfig.max.poll.interval.ms = 60000"
	scaleUp := eventAt("3m", "scale", `who = "app"`, "to = 5")
	failover := eventAt("78s", "broker-restart", `broker = "coordinator(app)"`, "graceful = false", `down = "52s"`)
	crashLoop := eventAt("72s", "crash-loop", `who = "app-3"`, `up = "24s"`, `down = "22s"`, `until = "224s"`)
	stall := func(at, who string) string { return eventAt(at, "stall", fmt.Sprintf("who = %q", who), `for = "110s"`) }
	for _, c := range []struct {
		name, fleet, events string
		keep                func(string) bool
		command             string
		want, not           []string
	}{
		{
			"a join that does not grow the group", "count = 4", crashLoop, onlyPhases, "reproduce",
			[]string{"REPRODUCED: shutdown without LeaveGroup", "the group did not grow", "If restart"}, []string{"NOT FULLY"},
		},
		{
			"a join that grows the group", "count = 4", stall("170s", "app-2") + scaleUp, onlyPhases, "reproduce",
			[]string{"REPRODUCED: slow processing"}, []string{"did not grow"},
		},
		{
			"starts have no end", cooperative, stall("170s", "app-2") + scaleUp, onlyStarts, "reproduce",
			[]string{"No setting was tested"}, []string{"may be stuck", "on-revoke"},
		},
		{
			"an unseen wait for the leader", "count = 4", scaleUp, onlyPhases, "analyze",
			[]string{"The join phases took", `The "Assignment received" lines`}, nil,
		},
		{
			"a late second round", cooperative, eventAt("175s", "slow-revoke", `who = "app"`, `for = "52s"`) + scaleUp,
			onlyPhases, "analyze", []string{"took 52s to hand over partitions"}, nil,
		},
		{
			"two leaves in a group of unknown size", "count = 5\nconfig.max.poll.interval.ms = 60000",
			stall("80s", "app-2") + stall("250s", "app-3"), onlyStarts, "analyze",
			[]string{"slow processing"}, []string{"needs no fix"},
		},
		{
			"a rollout that shows two leaves", "count = 3\nclient = \"librdkafka\"", rolloutOf("deployment"), onlyStarts, "analyze",
			[]string{"looks like a deployment"}, []string{"FREQUENT"},
		},
		{
			"a start names a new instance ID", "count = 4\nstatic = true\nconfig.session.timeout.ms = 120000", rolloutOf("deployment"),
			regexp.MustCompile("Preparing to|Stabilized|has failed").MatchString, "reproduce",
			[]string{"deployment with new instance IDs", "a StatefulSet", "4 such events"}, []string{"close on exit", "Also:"},
		},
		{
			"a member that leaves again had returned", consumerGroup,
			eventAt("2m", "stall", `who = "app-3"`, `for = "100s"`, `every = "3m"`, "times = 3"), onlyRemovals, "analyze",
			[]string{"POLL TIMEOUT", "with the same ID"}, []string{"scale-down"},
		},
		{
			"a member that expires again had returned", consumerGroup,
			eventAt("2m", "pause", `who = "app-3"`, `for = "55s"`, `every = "3m"`, "times = 3"), onlyRemovals, "reproduce",
			[]string{"the process survived"}, nil,
		},
		{
			"the first member is no new instance", "count = 4\nstatic = true", eventAt("70s", "kill", `who = "app-3"`), onlyPhases,
			"analyze", []string{"does not show it returning"}, []string{"new instance IDs"},
		},
		{
			"a start has no reason for a leave", "count = 4",
			stall("170s", "app-2") + eventAt("3m", "restart", `who = "app-1"`, `down = "10s"`),
			regexp.MustCompile("(?i)rebalanc").MatchString, "reproduce",
			[]string{`lacks the "has left group" line`, "Rerun with every line"}, []string{"without giving a reason", "Effect"},
		},
		{
			"a log without epochs may lack replacements", consumerGroup + "\nstatic = true", rolloutOf("deployment"), onlyRemovals,
			"reproduce", []string{"Rerun with every line"}, []string{"Effect"},
		},
		{
			"a missing line is no wait", "count = 4\nclient = \"kafka-python\"",
			failover + eventAt("7m", "restart", `who = "app-3"`, `down = "58s"`), onlyPhases, "analyze",
			[]string{"No assignment is logged in the"}, []string{"the group waited"},
		},
		{
			"the first member replaces nobody", "count = 3\nconfig.max.poll.interval.ms = 60000",
			eventAt("70s", "kill", `who = "app-3"`) + stall("188s", "app-2"), onlyPhases, "analyze",
			[]string{"does not show it returning"}, []string{"replaced in turn"},
		},
		{
			"a join shows an open rebalance", "count = 3\nclient = \"kafka-go\"",
			failover, withoutStarts, "analyze", []string{"lost its member ID"}, []string{"looks like a deployment"},
		},
		{
			"the client ID shows the library", "count = 4\nclient = \"streams\"", crashLoop, withoutStarts, "reproduce",
			[]string{"Inferred: client=streams"}, []string{"cooperative-sticky"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			saveLog(t, twelveMinutes, c.fleet, c.events)
			grepLog(t, c.keep)
			screen := screenOf(t, "analyze", "server.log")
			if c.command == "reproduce" {
				screen = reproduceOutput(t, "server.log")
			}
			wantAll(t, screen, c.want...)
			wantNone(t, screen, c.not...)
		})
	}
}

func TestASketchHasEachRemovalOfTheBrokerLog(t *testing.T) {
	t.Chdir(t.TempDir())
	const poll = "count = 4\nconfig.max.poll.interval.ms = 60000"
	scaleUp, sizes := eventAt("305s", "scale", `who = "app"`, "to = 5"), "Stabilized|"
	for _, c := range []struct{ events, others, removal string }{
		{eventAt("5m", "stall", `who = "app-3"`, `for = "100s"`, `every = "4m"`, "times = 2"), sizes, "has left group"},
		{eventAt("5m", "slow-revoke", `who = "app-2"`, `for = "100s"`) + scaleUp, sizes, "haven't joined"},
		{
			eventAt("5m", "slow-assign", `who = "leader(app)"`, `for = "55s"`) + scaleUp,
			sizes + "Assignment|joins group|", "has failed",
		},
	} {
		saveLog(t, twelveMinutes, poll, c.events)
		grepLog(t, regexp.MustCompile(c.others+c.removal).MatchString)
		logged := screenOf(t, "run", "app.toml", "--no-verify", "--format", "broker-log")
		reproduceOutput(t, "server.log", "--assume", slowProcessing)
		simulated := screenOf(t, "run", "incident.toml", "--no-verify", "--format", "broker-log")
		if want, got := strings.Count(logged, c.removal), strings.Count(simulated, c.removal); want == 0 || got != want {
			t.Errorf("%q: %d logged, %d simulated", c.removal, want, got)
		}
	}
}

// The poll interval of aiokafka is not its rebalance timeout, and a broker log does not show the library.
func TestAJoinPhaseMeasuresOnlyTheRebalanceTimeout(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, fleetOf("aiokafka", 4, "0s", false),
		eventAt("2m", "slow-revoke", `who = "app-2"`, `for = "55s"`)+eventAt("125s", "scale", `who = "app"`, "to = 5"))
	wantAll(t, reproduceOutput(t, "server.log"), "Inferred: rebalance.timeout.ms=10s.")
}

func TestOneJoinDoesNotReplaceSeveralMembers(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 3\nclient = \"franz-go\"",
		eventAt("92s", "slow-append", `append = "7s"`, `for = "61s"`)+eventAt("96s", "scale", `who = "app"`, "to = 4"))
	grepLog(t, regexp.MustCompile("Preparing to|Stabilized|haven't joined").MatchString)
	editLog(t, func(log string) string { return withSharedClientID(log, "kgo") })

	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "slow offset commits")
	wantNone(t, screen, "It sent no LeaveGroup")
}

func TestOneUnexplainedRejoinNeedsNoFix(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 3\nclient = \"java-2.8\"\nconfig.partition.assignment.strategy = \"cooperative-sticky\"",
		eventAt("3m", "scale", `who = "app"`, "to = 4"))
	editLog(t, func(log string) string {
		return log[strings.LastIndex(log[:strings.LastIndex(log, "Preparing to")], "\n")+1:]
	})

	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "NO PROBLEM", "without giving a reason")
	wantNone(t, screen, "Fix")
}

func TestAFencedHeartbeatIsNoRefusedJoin(t *testing.T) {
	t.Chdir(t.TempDir())
	const prefix = "[2026-01-01 00:06:11,792] INFO [GroupCoordinator id=1 topic=__consumer_offsets partition=3] [GroupId app] "
	save(t, "server.log", prefix+"Bumped group epoch to 9 with metadata hash 7.\n"+
		prefix+"Static member GXFvwJtp7veTa7wvh8RJaQ with instance id app-4 is fenced by existing member K_LTvW85Yz0qVVd0OSgE4A.\n")

	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "got FENCED_INSTANCE_ID")
	wantNone(t, screen, "UNRELEASED")
}

func TestJoinsWithADefaultClientIDShowNoCrashLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 3\nclient = \"librdkafka\"",
		eventAt("2m", "scale", `who = "app"`, "to = 4")+eventAt("131s", "scale", `who = "app"`, "to = 5")+
			eventAt("142s", "scale", `who = "app"`, "to = 6")+eventAt("153s", "scale", `who = "app"`, "to = 7"))
	grepLog(t, onlyStarts)
	editLog(t, func(log string) string { return withSharedClientID(log, "rdkafka") })

	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "scale-up or deployment", "restart without LeaveGroup")
	wantNone(t, screen, "crash loop", "Fix 1")
}

func TestLintPredictsNoEvictionThatIsUncertain(t *testing.T) {
	t.Chdir(t.TempDir())
	for stall, claim := range map[string]string{"100s": "may be evicted", "110s": "is evicted"} {
		saveApp(t, twelveMinutes, "count = 3\nstatic = true\nconfig.max.poll.interval.ms = 60000\nconfig.heartbeat.interval.ms = 5000",
			eventAt("2m", "stall", `who = "app-3"`, fmt.Sprintf("for = %q", stall)))
		wantAll(t, flatOutput("lint", "app.toml"), claim)
	}
}

func TestOneLeaveAtThePollIntervalMayBeACoincidence(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelveMinutes, "count = 4\nclient = \"sarama\"",
		eventAt("290s", "slow-append", `append = "8s"`, `for = "75s"`)+eventAt("5m", "restart", `who = "app-2"`, `down = "10s"`))

	screen := screenOf(t, "analyze", "server.log")
	wantAll(t, screen, "may have lost a member that stopped polling")
	wantNone(t, screen, "probably loses")
}

// The requests that a network fault delayed carry the old member ID, and are fenced.
func TestALogThatBeginsAfterAnEvictionShowsNeitherADuplicateNorAScaleUp(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, fleet := range []string{
		fleetOf("java", 4, "0s", true), fleetOf("franz-go", 4, "0s", true) + "\nconfig.group.protocol = \"consumer\"",
	} {
		saveLog(t, twelveMinutes, fleet, eventAt("7m", "drop", `who = "app-2"`, `for = "80s"`))
		grepLog(t, func(line string) bool { return line > "[2026-01-01 00:08" })

		wantAll(t, screenOf(t, "analyze", "server.log"), "INCONCLUSIVE", "returned after an eviction", "Earlier lines")
		screen := reproduceOutput(t, "server.log")
		wantAll(t, screen, "Rerun with every line")
		wantNone(t, screen, "duplicate", "looks routine")
	}
}
