package reports_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"simulate/advice"
	"simulate/internal/runner"
	"simulate/internal/testenv"
	"simulate/reports"
	"simulate/scenarios"
	"simulate/sim/clock"
)

func run(t *testing.T, s runner.Source) runner.Report {
	t.Helper()
	l, err := s.Load()
	if err != nil {
		t.Fatal(err)
	}
	course := runner.NewCourse(l, runner.Lanes)
	r, err := runner.Run(t.Context(), l, course)
	if err != nil {
		t.Fatal(err)
	}
	course.Tell(&r)
	return r
}

// firstScreen returns the first 25 lines of the text report as one line.
func firstScreen(t *testing.T, r runner.Report) string {
	t.Helper()
	var b strings.Builder
	if err := reports.Text(&b, r, reports.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(b.String(), "\n")
	for _, line := range lines {
		if utf8.RuneCountInString(line) > 80 && len(strings.Fields(strings.TrimSuffix(line, `\`))) > 1 {
			t.Errorf("wider than 80 columns: %q", line)
		}
	}
	return strings.Join(strings.Fields(strings.Join(lines[:min(25, len(lines))], " ")), " ")
}

func checkScreen(t *testing.T, screen, headline string, parts ...string) {
	t.Helper()
	if !strings.HasPrefix(screen, headline) {
		t.Errorf("want the headline %q in\n%s", headline, screen)
	}
	for _, part := range parts {
		if !strings.Contains(screen, part) {
			t.Errorf("want %q in\n%s", part, screen)
		}
	}
}

func TestFirstScreen(t *testing.T) {
	for _, c := range []struct{ name, what, why, fix string }{
		{"slow-poll", "STUCK REBALANCE: invoice-writer consumed nothing for 3m59s", "invoice-writer-2 did not poll", "poll loop"},
		{"slow-revoke", "STUCK REBALANCE", "ledger-writer-2 was inside a rebalance callback", "Move slow work"},
		{"crash-loop", "CRASH LOOP: mailer-4", "mailer-4 exited", "Stop the crash loop"},
		{"liveness-probe", "STUCK REBALANCE", "reports-2 failed its liveness probe", "Make the liveness probe tolerate"},
		{"streams-bounce", "STUCK REBALANCE", "without leaving the group", "Make this client leave the group when it closes"},
		{"streams-probing", "PROBING REBALANCES", "warm-up replica", "max.warmup.replicas"},
		{"studies/q19-connect-bounce", "DOWNTIME", "even if the worker returns", "scheduled.rebalance.max.delay.ms"},
		{"coordinator-loading", "COORDINATOR UNAVAILABLE", "loading the offsets partition", "compacted"},
		{"broker-restart", "COORDINATOR UNAVAILABLE", "lost its coordinator (broker-restart at 9m00s)", "gracefully"},
		{"gc-pause-long", "HEALTHY CONSUMER EVICTED", "paused for 1m10s", "Raise session.timeout.ms"},
		{"network-drop", "HEALTHY CONSUMER EVICTED", "could not reach the coordinator for 1m15s", "network fault"},
		{"static-restart-too-long", "CONSUMER LOST", "restart at 4m00s", "within session.timeout.ms"},
		{"duplicate-instance-id", "CONSUMER FAILED", "FENCED_INSTANCE_ID", "its own group.instance.id"},
		{"eager-to-cooperative-upgrade", "CONSUMER FAILED: refunds", "INCONSISTENT_GROUP_PROTOCOL", "all members support"},
		{"rolling-restart", "OK", "Deployment or restart: 12 rebalances", "5.9s of downtime per partition"},
		{"rollout-deployment", "OK", "Deployment or restart: 8 rebalances", "of downtime per partition"},
		{"vicious-circle", "REBALANCE LOOP", "processed one batch for 1m14s", "max.poll.records"},
		{"partitions-grow", "DOWNTIME", "Partitions were added to a subscribed topic at 7m00s", "metadata.max.age.ms"},
		{"incidents/i-53-new-parts", "DOWNTIME", "has not recovered", "Force a rebalance"},
		{"incidents/i-26-zero-timeout", "HEALTHY CONSUMER EVICTED", "could not rejoin in time", "Raise the rebalance timeout"},
		{"incidents/i-29-short-socket", "STUCK REBALANCE", "without leaving", "wait for its JoinGroup response"},
		{"gc-pause-short", "DOWNTIME: order-processor did not consume 3 partitions for 20s", "order-processor-3 was paused", "Shorten"},
	} {
		t.Run(c.name, func(t *testing.T) {
			source := runner.Open(c.name, scenarios.Read)
			r := run(t, source)
			checkScreen(t, firstScreen(t, r), c.what, c.why, c.fix)
			if !testenv.All() && c.name != "slow-poll" && c.name != "rolling-restart" {
				return
			}
			if err := advice.Verify(t.Context(), &r, r.Input, advice.Options{Load: source.Load}); err != nil {
				t.Fatal(err)
			}
			screen := firstScreen(t, r)
			checkScreen(t, screen, c.what, c.why)
			if !strings.Contains(screen, "--set") && !strings.Contains(screen, c.fix) {
				t.Errorf("neither an option nor a fix in\n%s", screen)
			}
		})
	}
}

// workers is a group whose consumers each process 200 records per second.
func workers(count, rate int, more string) runner.Source {
	return runner.Source{Name: "workers", Text: fmt.Appendf(nil, `duration = "30m"
[[topic]]
name = "jobs"
partitions = 12
rate = "%d/s"
[[fleet]]
name = "w"
topics = ["jobs"]
count = %d
per-record = "5ms"
%s`, rate, count, more)}
}

func TestNoFalseAllClear(t *testing.T) {
	event := func(at, do, who, more string) string {
		return fmt.Sprintf("[[event]]\nat = %q\ndo = %q\nwho = %q\n%s\n", at, do, who, more)
	}
	for _, c := range []struct {
		name           string
		source         runner.Source
		headline, part string
	}{
		{"healthy", workers(2, 380, ""), "OK", "1 rebalance"},
		{"overloaded", workers(2, 1000, ""), "LAG GROWING", "at least 6 consumers"},
		{"one consumer fewer than advised", workers(5, 1000, ""), "LAG GROWING", "committed at"},
		{"as advised", workers(6, 1000, ""), "OK", "peak lag"},
		{"slightly overloaded", workers(2, 412, ""), "LAG GROWING", "103%"},
		{"too few partitions", workers(2, 3000, ""), "LAG GROWING", "add both partitions and consumers"},
		{"late scale-down", workers(2, 380, event("26m", "scale", "w", "to = 1")), "LAG GROWING", "190%"},
		{"catching up", workers(1, 300, event("20m", "scale", "w", "to = 2")), "BACKLOG", "Lag peaked"},
		{"crash", workers(2, 100, event("5m", "kill", "w-1", "")), "CONSUMER LOST", "kill at 5m00s"},
		{"undetected crash", workers(2, 100, event("29m40s", "kill", "w-1", "")), "DOWNTIME", "has not recovered"},
		{"crash in the last seconds", workers(2, 100, event("29m57s", "kill", "w-1", "")), "DOWNTIME", "has not recovered"},
		{"all stopped", workers(2, 100, event("5m", "stop", "w", "")), "DOWNTIME", "lag growing"},
		{"poll timeout", workers(2, 100, event("5m", "stall", "w-1", `for = "6m"`)), "HEALTHY CONSUMER EVICTED", "stopped polling for 6m00s"},
		{"rejected", workers(2, 100, "[fleet.config]\n\"session.timeout.ms\" = 4000"), "GROUP NEVER FORMED", "group.min.session.timeout.ms"},
		{"failed expectation", workers(2, 100, "[[expect]]\nthat = \"members(w) == 3\""), "FAILED: 1 of 1 expectation", "members(w) == 3: got 2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			screen := firstScreen(t, run(t, c.source))
			checkScreen(t, screen, c.headline, c.part)
			if c.headline != "OK" && strings.Contains(screen, "OK:") {
				t.Errorf("an all-clear in\n%s", screen)
			}
		})
	}
}

// With a commit every 5s, the plotted lag reaches its peak and its trough in every 10s.
func TestLagPlotDoesNotAlias(t *testing.T) {
	points := run(t, workers(1, 100, "")).Curves[0].LagExtremes
	for from := time.Minute; from < 29*time.Minute; from += 10 * time.Second {
		low, high := int64(500), int64(0)
		for _, p := range points {
			if p.At >= clock.At(from) && p.At <= clock.At(from+10*time.Second) {
				low, high = min(low, p.N), max(high, p.N)
			}
		}
		if low > 50 || high < 480 {
			t.Fatalf("from %v, the lag is plotted between %d and %d, want about 0 and 500", from, low, high)
		}
	}
}

func TestVerdictNamesTheCause(t *testing.T) {
	const crashes = `{at="2m",do="crash-loop",who="a-1",up="30s"}`
	const stall = `{at="1m",do="stall",who="a-2",for="8m"},{at="2m",do="scale",who="a",to=4}`
	const migrate = `{at="2m",do="rolling-restart",who="a",down="5s",gap="20s",config={group.protocol="consumer"}}`
	for _, c := range []struct {
		name, fleet, event, headline string
		parts                        []string
	}{
		{"failing listener", `client="spring",config={concurrency=2,back-off="20s"}`, `{at="2m",do="fail-records",who="a",for="5m"}`,
			"LISTENER FAILING: 6 consumers of a spent 5m00s in error-handler retries", []string{"skips a record", "10 attempts"}},
		{"early probe", `boot="50s",pod={liveness={}}`, "", "PROBE TOO EARLY: the liveness probe kills each pod", []string{"about 50s to boot", "above the boot time", "startup probe"}},
		{"marginal probe", `boot="21s",pod={liveness={}}`, "", "PROBE TOO EARLY: the liveness probe can kill", nil},
		{"probe as advised", `boot="50s",pod={liveness={initial-delay="51s"}}`, "", "OK", nil},
		{"static Deployment", `static=true,boot="10s",pod={kind="deployment"},config={session.timeout.ms=120000}`, `{at="2m",do="rollout",who="a",kind="deployment"}`,
			"STUCK REBALANCE", []string{"new group.instance.id; a StatefulSet", "--set fleet.a.static=false"}},
		{"broker limit", `static=true,boot="5s",pod={},config={group.protocol="consumer"}`, `{at="2m",do="kill",who="a-1"}`,
			"CONSUMER FAILED", []string{"group.consumer.min.session.timeout.ms=25000"}},
		{"crash loop", `boot="15s",pod={}`, crashes, "CRASH LOOP: a-1 kept crashing in group a and was evicted", []string{"kubelet's back-off"}},
		{"static crash loop", `static=true`, crashes, "CRASH LOOP: a-1 kept crashing in group a Cause", nil},
		{"heartbeats stop", `client="librdkafka",config={group.protocol="consumer"}`, stall, "STUCK REBALANCE",
			[]string{"a-2 stopped heartbeating when max.poll.interval.ms (5m) expired"}},
		{"brief peak", `client="franz-go",config={group.protocol="consumer"}`, stall, "DOWNTIME: a did not consume an average of 3 partitions", []string{"At the peak"}},
		{"migration", `config={session.timeout.ms=10000}`, migrate, "OK", []string{"migration complete: 3 of 3", "now 45s, not 10s"}},
		{"static migration", `static=true`, migrate, "", []string{"migration complete: 3 of 3"}},
		{"partial migration", `static=false`, strings.Replace(migrate, `"a"`, `"a-1"`, 1), "OK", []string{"migration incomplete: 1 of 3"}},
		{"idle consumers", `client="spring",config={concurrency=8}`, "", "OK", []string{"Also at least 12 of 24 consumers idle"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			source := runner.Source{Name: "a", Text: fmt.Appendf(nil, `duration="10m"
topic=[{name="o",partitions=12,rate="20/s"}]
fleet=[{name="a",topics=["o"],count=3,%s}]
event=[%s]`, c.fleet, c.event)}
			r := run(t, source)
			if err := advice.Verify(t.Context(), &r, r.Input, advice.Options{Load: source.Load}); err != nil {
				t.Fatal(err)
			}
			checkScreen(t, firstScreen(t, r), c.headline, c.parts...)
		})
	}
}
