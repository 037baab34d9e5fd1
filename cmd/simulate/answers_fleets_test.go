package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// inBothOrders saves a group of two fleets as app.toml and checks it, once with each fleet first.
func inBothOrders(t *testing.T, head, peer, app, events string, check func()) {
	t.Helper()
	t.Chdir(t.TempDir())
	fleet := func(name, keys string) string {
		return fmt.Sprintf("\n[[fleet]]\nname = %q\ngroup = \"g\"\ntopics = [\"t\"]\ncount = 3\nstart.every = \"100ms\"\n%s\n", name, keys)
	}
	for _, fleets := range []string{fleet("peer", peer) + fleet("app", app), fleet("app", app) + fleet("peer", peer)} {
		save(t, "app.toml", head+fleets+events)
		check()
	}
}

func TestACureLeavesAMoreTolerantFleetAlone(t *testing.T) {
	for seed := range testenv.Scale[uint64](1, 6) {
		r := rand.New(rand.NewPCG(seed, 35))
		key, fault, short, long := "session.timeout.ms", "pause", 10+5*r.IntN(3), 120+r.IntN(120)
		if seed%2 == 1 {
			key, fault, short, long = "max.poll.interval.ms", "stall", 50+r.IntN(20), 600+r.IntN(600)
		}
		fleet := func(seconds int) string {
			return fmt.Sprintf("client = %q\nconfig.%s = %d000", []string{"java", "spring", "librdkafka"}[r.IntN(3)], key, seconds)
		}
		event := eventAt("5m", fault, `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, short+6))
		inBothOrders(t, twelveMinutes, fleet(long), fleet(short), event, func() {
			options := screenOf(t, "run", "app.toml", "--format", "json")
			wantAll(t, options, "fleet.app.config."+key)
			wantNone(t, options, "fleet.peer.config."+key)
			screen := screenOf(t, "tune", "app.toml")
			wantAll(t, strings.ToLower(screen), "no more healthy evictions", " of app:")
			wantNone(t, screen, " of peer:")
		})
	}
}

func TestOnlyTheSlowFleetGetsSmallerBatches(t *testing.T) {
	testenv.Long(t)
	head := "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 12, rate = \"3/s\", backlog = 6000 }]"
	const earliest = "config.auto.offset.reset = \"earliest\"\n"
	for _, peer := range []string{`per-record = "1ms"`, "per-record = \"1s\"\nconfig.max.poll.records = 5"} {
		inBothOrders(t, head, earliest+peer, earliest+`per-record = "800ms"`, "", func() {
			screen := screenOf(t, "run", "app.toml") + screenOf(t, "tune", "app.toml")
			wantAll(t, screen, "fleet.app.config.max.poll.records", "of app: max.poll.records")
			wantNone(t, screen, "fleet.peer.", " of peer:")
		})
	}
}

func TestTheHardestRolloutOfAGroupDecides(t *testing.T) {
	events := eventAt("2m", "stall", `who = "app-2"`, `for = "7m"`) + eventAt("3m", "scale", `who = "peer"`, "to = 4")
	for client, want := range map[string]string{"librdkafka": "stop all librdkafka consumers", "sarama": "two rolling restarts"} {
		inBothOrders(t, twelveMinutes, fmt.Sprintf("client = %q", client), "", events, func() {
			for _, command := range []string{"run", "tune"}[:testenv.Scale(1, 2)] {
				screen := strings.ToLower(screenOf(t, command, "app.toml"))
				wantAll(t, screen, want)
				wantNone(t, screen, "already list", "takes one rolling restart")
			}
		})
	}
}

func TestDiffCountsAnEvictionOnce(t *testing.T) {
	events := eventAt("2m", "stall", `who = "app-2"`, `for = "7m"`) + eventAt("3m", "scale", `who = "peer"`, "to = 4")
	inBothOrders(t, twelveMinutes, `client = "kafka-go"`, "", events, func() {
		screen := flatOutput("diff", "app.toml", "--set-b", "max.poll.interval.ms=15m")
		wantAll(t, screen, "Healthy evictions")
		wantNone(t, screen, "stopped members")
	})
}

func TestTuneFindsTheFleetThatNeedsTheChange(t *testing.T) {
	testenv.Long(t)
	pause := eventAt("3m", "pause", `who = "app-1"`, `for = "50s"`)
	inBothOrders(t, twelveMinutes, "", `config.group.protocol = "consumer"`, pause, func() {
		wantAll(t, screenOf(t, "tune", "app.toml"), "consumer.session.timeout.ms=60000")
	})
	events := eventAt("3m", "pause", `who = "peer-1"`, `for = "3s"`) + eventAt("5m", "kill", `who = "app-1"`)
	inBothOrders(t, twelveMinutes, "", "config.session.timeout.ms = 120000", events, func() {
		wantAll(t, screenOf(t, "tune", "app.toml"), "A shorter session.timeout.ms for app may gain more")
		wantNone(t, screenOf(t, "lint", "app.toml"), "fleet.app.config.session.timeout.ms=45s")
	})
}

func TestOnlySubscribersShareALoad(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	head := "duration = \"10m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"50/s\" }, { name = \"u\", partitions = 6 }]"
	saveApp(t, head, "count = 2\nper-record = \"100ms\"", "[[fleet]]\nname = \"peer\"\ngroup = \"app\"\ntopics = [\"u\"]\ncount = 4")
	wantAll(t, screenOf(t, "tune", "app.toml"), "Each consumer of app needs 250%")
}

func TestAnotherGroupDoesNotChangeTheAnswer(t *testing.T) {
	other := "[[fleet]]\nname = \"other\"\ntopics = [\"t\"]\nconfig.session.timeout.ms = 10000\n" +
		eventAt("2m", "pause", `who = "other-1"`, `for = "1s"`, "per-day = 3")
	for _, event := range testenv.Sample([]string{
		eventAt("5m", "kill", `who = "app-2"`),
		eventAt("5m", "pause", `who = "app-2"`, `for = "50s"`),
		eventAt("3m", "stall", `who = "app-2"`, `for = "6m"`),
	}) {
		t.Chdir(t.TempDir())
		saveApp(t, twelveMinutes, "count = 4", event)
		alone := screenOf(t, "tune", "app.toml")
		saveApp(t, twelveMinutes, "count = 4", event+other)
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, alone[:strings.IndexAny(alone, ",:")], "Cause", "in an average run")
		wantNone(t, screen, "(10s)")
	}
}

func TestTwoApplicationsInAGroupAreSeparatedFirst(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	head := "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 12 }, { name = \"u\", partitions = 3 }]"
	saveApp(t, head, "count = 4\non-assign = \"8s\"", "[[fleet]]\nname = \"job\"\ngroup = \"app\"\ntopics = [\"u\"]\nclient = \"kafka-python\"\n"+
		eventAt("3m", "restart", `who = "job-1"`, `down = "40s"`, `every = "2m"`, "times = 7"))
	wantNone(t, screenOf(t, "run", "app.toml"), "Try ")
	screen := screenOf(t, "tune", "app.toml")
	wantAll(t, screen, "FIX THE CAUSE", "Use a separate group", "evicts its static member")
	wantNone(t, screen, "no restart")
}

func TestFleetsThatCannotJoinHaveNoLimits(t *testing.T) {
	testenv.Long(t)
	inBothOrders(t, twelveMinutes, "client = \"franz-go\"\nstart.at = \"5m\"", `client = "sarama"`, "", func() {
		screen := screenOf(t, "tune", "app.toml")
		wantAll(t, screen, "INCONSISTENT_GROUP_PROTOCOL")
		wantNone(t, screen, "survived 4", "floor passes")
	})
}

func TestAPeersLimitIsNotThatOfTheRefusedClient(t *testing.T) {
	for _, client := range []string{"franz-go", "java"} {
		late := fmt.Sprintf("client = %q\nstart.at = \"5m\"\nconfig.partition.assignment.strategy = \"cooperative-sticky\"", client)
		inBothOrders(t, twelveMinutes, `client = "librdkafka"`, late, "", func() {
			screen := screenOf(t, "run", "app.toml")
			wantAll(t, screen, "Keep one assignor")
			wantNone(t, screen, "full stop")
		})
	}
}
