package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Fewer consumers restart sooner, so they have less downtime. No command may approve a count that cannot carry the load.
func TestNoCommandApprovesAnOverload(t *testing.T) {
	t.Chdir(t.TempDir())
	for seed := range testenv.Scale[uint64](1, 6) {
		// Three consumers have room for this rate, and two do not.
		rate := 230 + rand.New(rand.NewPCG(seed, 70)).IntN(30)
		saveLoaded(t, `duration = "20m"`, rate, "count = 6\nper-record = \"10ms\"", eventAt("3m", "rolling-restart", `who = "app"`))
		sweep := func(counts string) string {
			return flatOutput("sweep", "app.toml", "--replications", "3", "--param", "fleet.app.count="+counts)
		}
		wantAll(t, sweep("6,2"), "app.count=2 does not keep up", "yes baseline", "no HARMFUL")
		wantAll(t, sweep("1,2,6"), "EFFECT FOUND: app.count=6 has")
		wantAll(t, sweep("1,2"), "A group falls behind in every configuration")
		wantAll(t, flatOutput("sweep", "app.toml", "--replications", "2", "--set", "fleet.app.count=1", "--param", "max.poll.records=400,500"),
			"LAG GROWING: no configuration keeps up")
		wantNone(t, sweep("6,3"), "Keeps", "keep up")
		wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.count=2"), "B does not keep up with the load")
	}
}

// Each further consumer costs a little in a restart, but takes its share of the load.
func TestMoreConsumersNeverHarmAnOverloadedGroup(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "20m"`, 550, "count = 1\nper-record = \"10ms\"", eventAt("3m", "restart", `who = "app-1"`, `down = "10s"`))
	screen := flatOutput("sweep", "app.toml", "--replications", "3", "--param", "fleet.app.count=1,2,3,6")
	wantAll(t, screen, ": app.count=6 has")
	wantNone(t, screen, "HARMFUL", "no gain")
}

func TestAStallAtTheEndIsNoOverload(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "10m"`, 100, "count = 3", eventAt("4m", "stall", `who = "app-1"`, `for = "8m"`))
	wantNone(t, flatOutput("sweep", "app.toml", "--replications", "3", "--param", "max.poll.interval.ms=2m,10m"), "Keeps", "keep up")
}

func TestExpectedLagIsNoOverload(t *testing.T) {
	t.Chdir(t.TempDir())
	const scaled = "count = 2\nper-record = \"10ms\"\npod = {}\nautoscaler = { min = 2, max = 6, lag = 2000 }"
	for fleet, change := range map[string]string{"count = 4": "auto.commit.interval.ms=300000", scaled: "fleet.app.autoscaler.lag=60000"} {
		saveLoaded(t, `duration = "10m"`, 300, fleet, "")
		wantNone(t, flatOutput("diff", "app.toml", "--set-b", change), "keep up")
		wantNone(t, flatOutput("run", "app.toml", "--set", change), "add consumers")
		key, value, _ := strings.Cut(change, "=")
		wantNone(t, flatOutput("sweep", "app.toml", "--replications", "2", "--param", key+"=2000,"+value), "Keeps", "helps")
	}
}

func TestAnAutoscalerWithTooFewPodsDoesNotKeepUp(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "10m"`, 500, "count = 2\nper-record = \"10ms\"\npod = {}\nautoscaler = { min = 2, max = 3, lag = 200000 }", "")
	wantAll(t, flatOutput("sweep", "app.toml", "--replications", "2", "--param", "fleet.app.autoscaler.max=3,4"), "no configuration keeps up")
}

// A batch costs 1s and 10ms per record, so three consumers with 100 records per poll process exactly the load.
func TestConsumersWithoutHeadroomDoNotKeepUp(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "15m"`, 150, "count = 3\nprocessing = \"1s\"\nper-record = \"10ms\"", eventAt("3m", "rolling-restart", `who = "app"`))
	type cell struct {
		Impact struct {
			Effect      string
			FallsBehind bool `json:"falls_behind"`
		}
	}
	cells := decoded[struct{ Cells []cell }](t, "sweep", "app.toml", "--replications", "3", "--param", "max.poll.records=500,100", "--format", "json").Cells
	if roomy, full := cells[0].Impact, cells[1].Impact; roomy.FallsBehind || !full.FallsBehind || full.Effect != "harmful" {
		t.Errorf("got %+v and %+v", roomy, full)
	}
}

func TestNoCommandPrefersToLoseRecords(t *testing.T) {
	t.Chdir(t.TempDir())
	const reset = "auto.offset.reset="
	saveLoaded(t, `duration = "15m"`, 50, "count = 3", eventAt("6m", "partitions", `topic = "t"`, "count = 12"))
	screen := flatOutput("sweep", "app.toml", "--replications", "2", "--param", reset+"latest,earliest", "--param", "metadata.max.age.ms=300s,30s")
	wantAll(t, screen, "EFFECT FOUND: auto.offset.reset=earliest metadata.max.age.ms=30s", "Skipped")
	saveApp(t, "duration = \"5m\"\n"+twelvePartitionsOnly+"\nbacklog = 20000", "count = 3", "")
	wantAll(t, flatOutput("diff", "app.toml", "--set", reset+"earliest", "--set-b", reset+"latest"), "skips 20,000 records")
	wantAll(t, flatOutput("sweep", "app.toml", "--replications", "2", "--param", reset+"earliest,latest"), "20,000 HARMFUL")
	wantNone(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.count=4"), "skip")
	save(t, "other.toml", "duration = \"5m\"\ntopic = [{ name = \"audit\", partitions = 3, backlog = 900 }, { name = \"t\", partitions = 3 }]\n"+
		"[[fleet]]\nname = \"app\"\npattern = \"t.*\"\n")
	wantAll(t, flatOutput("sweep", "other.toml", "--replications", "2", "--param", reset+"earliest,latest"), "NO CLEAR EFFECT")
}

func TestASweepComparesDowntimePerPartition(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"10m\"\n"+twelvePartitionsOnly, "count = 3", eventAt("3m", "kill", `who = "app-1"`))
	screen := flatOutput("sweep", "app.toml", "--replications", "3", "--param", "topic.t.partitions=12,48")
	wantAll(t, screen, "NO CLEAR EFFECT", "downtime per partition")
}

const twelvePartitionsOnly = "[[topic]]\nname = \"t\"\npartitions = 12"

func TestTuneDoesNotKeepAnAssignorThatCannotKeepUp(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const topic = "[[topic]]\nname = %q\npartitions = 2\nrate = \"150/s\"\n"
	save(t, "app.toml", "duration = \"10m\"\n"+fmt.Sprintf(topic, "a")+fmt.Sprintf(topic, "b")+
		"[[fleet]]\nname = \"app\"\ntopics = [\"a\", \"b\"]\ncount = 4\nper-record = \"10ms\"\n")
	wantAll(t, flatOutput("tune", "app.toml"), "FIX THE CAUSE", "roundrobin")
}

// The timing of commits alone moves the lag by many seconds of records.
func TestTheLagLimitOfInitHasAFloor(t *testing.T) {
	guardLedger(t)
	screenOf(t, "init", "app.toml", "--from", "repo", "--link", "-q", "--rate", "200/s", "--per-record", "1ms")
	text, _ := os.ReadFile("app.toml")
	limit := regexp.MustCompile(`"lag\([^)]*\) <= (\d+)"`).FindSubmatch(text)
	if limit == nil {
		t.Fatalf("no lag limit in\n%s", text)
	}
	if n, _ := strconv.Atoi(string(limit[1])); n < 30*200 {
		t.Errorf("the lag limit is %d", n)
	}
}

func TestInitWarnsOfAnOverload(t *testing.T) {
	t.Chdir(t.TempDir())
	for perRecord, want := range map[string]func(*testing.T, string, ...string){"50ms": wantAll, "5ms": wantNone} {
		want(t, flatOutput("init", "--members", "3", "--rate", "100/s", "--per-record", perRecord), "cannot keep up with its load")
	}
}

func TestOneSeedDoesNotClearAnAutoscaler(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"30m\"\n[[topic]]\nname = \"t\"\npartitions = 24\nrate = \"300/s\"", `count = 4
per-record = "20ms"
boot = "jvm"
on-assign = "3s"
pod = {}
autoscaler = { min = 2, max = 16, lag = 1000, stabilization = "30s" }
config = { max.poll.records = 100 }`, "")
	settled := 0
	for seed := 1; seed <= 8; seed++ {
		if screen := flatOutput("run", "app.toml", "--no-verify", "--seed", strconv.Itoa(seed)); strings.HasPrefix(screen, "OK") {
			wantAll(t, screen, "may not settle")
			if settled++; settled == 1 {
				wantAll(t, flatOutput("tune", "app.toml", "--seed", strconv.Itoa(seed)), "FIX THE CAUSE", "minimum")
			}
		}
	}
	if settled == 0 {
		t.Error("the autoscaler settles with no seed")
	}
}

// An earlier release stored fewer values for each run.
func TestShardsOfTwoReleasesAreComparedByTheirCommonMeasures(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "10m"`, 300, "count = 3", "")
	for _, shard := range []string{"1", "2"} {
		screenOf(t, "sweep", "app.toml", "--replications", "3", "--param", "fleet.app.per-record=5ms,15ms", "--shard", shard+"/2", "--state", shard+".jsonl")
	}
	state, _ := os.ReadFile("1.jsonl")
	earlier := regexp.MustCompile(`("impact":\[(?:[^,\]]+,){14}[^,\]]+)[^\]]*`).ReplaceAll(state, []byte("$1"))
	if len(earlier) == len(state) {
		t.Fatalf("no run was shortened in\n%s", state)
	}
	save(t, "1.jsonl", string(earlier))
	wantAll(t, flatOutput("merge", "1.jsonl", "2.jsonl"), "HARMFUL")
}
