package reports_test

import (
	"io"
	"strings"
	"testing"

	"simulate/internal/runner"
	"simulate/internal/testenv"
	"simulate/reports"
	"simulate/reports/internal/reporttest"
)

func TestMigrationSetsTheGroupsSessionTimeout(t *testing.T) {
	testenv.Long(t)
	t.Chdir("internal/reporttest") // it reads the schemas from there
	result := search(t, sourceOf(orders+"config.session.timeout.ms = 90000"), 0, true)
	reporttest.KeepsSchema(t, reporttest.Compile(t, "tune"), "a", func(w io.Writer) error { return reports.TuneJSON(w, result) })
	var page strings.Builder
	if err := reports.TuneHTML(&page, result); err != nil {
		t.Fatal(err)
	}
	checkScreen(t, page.String(), "", "--add-config consumer.session.timeout.ms=60000")
	checkScreen(t, tuneText(t, sourceOf(orders+"config.session.timeout.ms = 90000")),
		"", "set the group's consumer.session.timeout.ms to 1m", "default is 45s", "--entity-type groups", "consumer.session.timeout.ms=60000")
	checkAbsent(t, tuneText(t, sourceOf(orders)), "kafka-configs.sh")
}

// Full batches take 2m, and the backlog keeps them full.
const backlog = `duration = "30m"
topic = [{ name = "t", partitions = 12, rate = "16/s", backlog = 60000 }]
[[fleet]]
name = "a"
topics = ["t"]
count = 4
boot = "20s"
per-record = "240ms"
config.auto.offset.reset = "earliest"
`

func TestMigrationThatDoesNotSettle(t *testing.T) {
	testenv.Long(t)
	const scale = "[[event]]\nat = '10m'\ndo = 'scale'\nwho = 'a'\nto = 6"
	text := tuneText(t, runner.Source{Name: "a", Text: []byte(backlog + scale)})
	checkScreen(t, text, "", "evicts healthy members, and the group does not settle", "raise max.poll.interval.ms from 5m to 10m",
		"KIP-848 No:")
	checkAbsent(t, text, "consumer protocol costs")

	fixed := search(t, runner.Source{Name: "a", Text: []byte(backlog + "config.max.poll.interval.ms = 600000\n" + scale)}, 0, true)
	if m := fixed.Protocols.Migration; m.Problem != "" || m.Fix != "" || m.Migrating.Runs == 0 {
		t.Errorf("the fix does not work: %+v", m)
	}
}

func TestTuneOutlastsBatchesThatExpireSessions(t *testing.T) {
	testenv.Long(t)
	source := func(batch string) runner.Source {
		return runner.Source{Name: "a", Text: []byte(`duration = "1h"
topic = [{ name = "t", partitions = 12 }]
fleet = [{ name = "a", topics = ["t"], count = 4, boot = "20s", processing = ` + batch + ` }]
event = [{ at = "20m", do = "scale", who = "a", to = 6 }]`)}
	}
	checkScreen(t, tuneText(t, source(`{ min = "100s", max = "140s" }`)), "FIX THE CAUSE", "limit a batch",
		"no more healthy evictions", "session.timeout.ms=180000")

	text := tuneText(t, source(`{ min = "200s", max = "280s" }`)) // too long for any reasonable timeout
	checkScreen(t, text, "FIX THE CAUSE", "limit a batch", "fewer healthy evictions", "No tested setting of the classic protocol prevents")
	checkAbsent(t, text, "no more healthy evictions")
}

func TestProtocolTableNamesItsPeriod(t *testing.T) {
	checkScreen(t, tuneText(t, sourceOf(strings.Replace(orders, "1100ms", "20s", 1))), "", "first 1m56s excluded", "also counts members that join")
}

func TestDetectionIgnoresRunsWithoutADeadMember(t *testing.T) {
	// The kill finds a running process only in some runs.
	result := search(t, sourceOf(orders+`[[event]]
at = "1m"
do = "restart"
who = "a-1"
down = { min = "1m", max = "7m" }
[[event]]
at = "5m"
do = "kill"
who = "a-1"`), 0, true)
	for _, row := range result.Protocols.Rows {
		if d := row.Detection; d.Min == 0 || d.Runs >= row.Downtime.Runs {
			t.Errorf("%s: detection %+v in %d runs", row.Protocol, d, row.Downtime.Runs)
		}
	}
}

func TestNoLowerSessionTimeoutForAnEvictedHealthyMember(t *testing.T) {
	screen := firstScreen(t, run(t, sourceOf(orders+`config.group.protocol = "consumer"
[[event]]
at = "2m"
do = "pause"
who = "a-1"
for = "70s"
[[event]]
at = "2m1s"
do = "scale"
who = "a"
to = 6`)))
	checkScreen(t, screen, "STUCK REBALANCE", "Raise the group's consumer.session.timeout.ms")
	checkAbsent(t, screen, "Lower the group's")
}

func TestFewerFatalErrorsAreAGain(t *testing.T) {
	screen := firstScreen(t, advised(t, sourceOf(orders+`client = "librdkafka"
static = true
boot = "8s"
pod.kind = "statefulset"
config.group.protocol = "consumer"
[[event]]
at = "2m"
do = "kill"
who = "a-1"
[tune]
floor.drop = "5s" # allows a session timeout that expires before the second restart`)))
	checkScreen(t, screen, "CONSUMER FAILED", "Fatal errors fall from 2 to 1")
	checkAbsent(t, screen, "No gain: group session timeout")
}
