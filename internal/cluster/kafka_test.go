//go:build unix

package cluster

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var (
	libs  = flag.String("libs", "", "run TestKafka with the Kafka jars in this `directory`; see .ci/steps/cluster")
	serve = flag.String("serve", "", "run TestServe in this new `directory`")
)

// TestKafka runs the commands against a real broker, after real consumers were restarted, killed and paused.
func TestKafka(t *testing.T) {
	if *libs == "" {
		t.Skip("needs Java and -libs; run .ci/run cluster")
	}
	command := buildSimulate(t)
	k := startKafka(t, *libs, t.TempDir())
	k.startApps()
	as := func(user string, args ...string) []string {
		return append(args, "--bootstrap-server", k.secure, "--command-config", k.path(user+".properties"))
	}
	followed := k.follow(command, as("viewer", "analyze", "--follow", "--format", "json", "--save", k.path("followed.jsonl")))
	k.injectFaults()
	watched := followed()
	history := command.run(t, 0, as("reader", "analyze", "--format", "json", "--save", k.path("saved.jsonl"))...).stdout
	log := k.serverLog()

	t.Run("analyze", func(t *testing.T) {
		checkHistory(t, log, decodeGroups(t, history))
		checkHistory(t, log, decodeGroups(t, command.run(t, 0, "analyze", k.path("saved.jsonl"), "--format", "json").stdout))
		if bytes.Contains(must(os.ReadFile(k.path("saved.jsonl"))), []byte(secret)) {
			t.Error("the snapshot has a password")
		}
	})
	t.Run("init", func(t *testing.T) {
		checkScenario(t, command.run(t, 0, as("reader", "init", "--group", "orders")...).stdout, "count = 3", "partitions = 12",
			"session.timeout.ms = 12000", "max.poll.interval.ms = 170000", `partition.assignment.strategy = "roundrobin"`,
			"group.max.session.timeout.ms = 900000")
		checkScenario(t, command.run(t, 0, as("reader", "init", "--group", "payments")...).stdout, "count = 3", "partitions = 6",
			"consumer.session.timeout.ms = 13000", "consumer.heartbeat.interval.ms = 1000", "max.poll.interval.ms = 190000",
			`group.protocol = "consumer"`)
	})
	t.Run("tune, lint and reproduce", func(t *testing.T) {
		wantText(t, command.run(t, 0, as("reader", "tune", "--group", "orders", "--verbose")...).stdout,
			"RECOMMENDED", "session.timeout.ms 12s", "Validated on")
		wantText(t, command.run(t, 0, as("reader", "lint")...).stdout, "group orders", "(12s)", "group payments", "(13s)")
		wantText(t, command.run(t, 0, as("reader", "reproduce", "--group", "orders", "--budget", "20")...).stdout, "[[fleet]]", "[[event]]")
	})
	t.Run("Describe only", func(t *testing.T) {
		wantText(t, command.run(t, 0, as("viewer", "analyze", "--group", "orders")...).stdout,
			"Stable", "3 members", "Read on the topic __consumer_offsets")
		checkScenario(t, command.run(t, 0, as("viewer", "init", "--group", "orders")...).stdout, "count = 3", "partitions = 12")
		saved := command.run(t, 0, "analyze", k.path("followed.jsonl"), "--format", "json").stdout
		for _, g := range append(decodeGroups(t, watched), decodeGroups(t, saved)...) {
			// Samples show that a member is gone, but not why.
			wantEqual(t, g.Group+": members that --follow saw go", 3, len(g.Evictions)+len(g.Leaves))
		}
	})
	t.Run("failures", func(t *testing.T) {
		reader := string(must(os.ReadFile(k.path("reader.properties"))))
		k.write("mistyped.properties", strings.Replace(reader, `password="`, `password="x`, 1))
		k.write("distrustful.properties", regexp.MustCompile(`ssl\.truststore.*\n`).ReplaceAllString(reader, ""))
		for _, c := range [][3]string{
			{"mistyped", "orders", "authentication failed"}, {"distrustful", "orders", "certificate is not trusted"},
			{"guest", "orders", "needs Describe on the group"}, {"reader", "ordres", "no such group"},
		} {
			r := command.run(t, 2, as(c[0], "analyze", "--group", c[1])...)
			if wantText(t, r.stderr, c[2]); r.took > failureLimit {
				t.Errorf("%s: took %v", c[2], r.took)
			}
		}
	})
	t.Run("request log", func(t *testing.T) { checkRequests(t, string(must(os.ReadFile(k.path("broker.log"))))) })
}

// follow starts analyze --follow. The function that it returns interrupts it, and returns its report.
func (k *kafka) follow(command simulate, args []string) func() string {
	var stdout bytes.Buffer
	cmd, log := exec.CommandContext(k.t.Context(), string(command), args...), must(os.Create(k.path("follow.log")))
	cmd.Stdout, cmd.Stderr = &stdout, log
	if err := cmd.Start(); err != nil {
		k.t.Fatal(err)
	}
	k.t.Cleanup(func() { _ = log.Close() })
	k.awaitLog("follow", "Watching")
	return func() string {
		stop(cmd, syscall.SIGINT)
		return stdout.String()
	}
}

func wantEqual[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// wantText ignores alignment and line breaks.
func wantText(t *testing.T, output string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(strings.Join(strings.Fields(output), " "), want) {
			t.Errorf("want %q in:\n%s", want, output)
		}
	}
}

// matches returns the first submatch of each match.
func matches(text, pattern string) (found []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	return found
}

func checkScenario(t *testing.T, scenario string, measured ...string) {
	t.Helper()
	for _, line := range measured {
		wantText(t, scenario, " "+line+" # measured")
	}
	const trueRate = 50
	rates := matches(scenario, `(?m)^rate += "([\d.]+)/s" +# measured`)
	if len(rates) != 1 || math.Abs(must(strconv.ParseFloat(rates[0], 64))-trueRate) > trueRate/10 {
		t.Errorf("got rates %q, want %d/s within 10%%", rates, trueRate)
	}
}

// group is a part of the JSON of analyze.
type group struct {
	Group      string
	Rebalances []struct {
		Generation int
		Ended      string
	} `json:"rebalance_list"`
	Epochs            []struct{ Epoch int }
	Evictions, Leaves []member
	Fleet             []member
	Findings          []struct{ Candidates []struct{ Cause string } }
}

type member struct {
	ID       string `json:"member_id"`
	ClientID string `json:"client_id"`
}

func decodeGroups(t *testing.T, report string) []group {
	var analysis struct{ Groups []group }
	if err := json.Unmarshal([]byte(report), &analysis); err != nil || len(analysis.Groups) != 2 {
		t.Fatalf("want two groups, got %v in:\n%s", err, report)
	}
	return analysis.Groups
}

func each[T any](list []T, text func(T) string) (texts []string) {
	for _, item := range list {
		texts = append(texts, text(item))
	}
	return texts
}

// checkHistory compares an analysis with the broker's log, and with the faults that were injected.
func checkHistory(t *testing.T, log string, groups []group) {
	t.Helper()
	for _, g := range groups {
		var numbers, causes []string
		for _, r := range g.Rebalances {
			if r.Ended == "completed" {
				numbers = append(numbers, fmt.Sprint(r.Generation))
			}
		}
		for _, e := range g.Epochs {
			numbers = append(numbers, fmt.Sprint(e.Epoch))
		}
		completed, evicted, left := `for group orders for generation (\d+)`, `Member (\S+) in group orders has failed`, `Member (\S+) has left group`
		if g.Group == "payments" {
			completed, evicted, left = `Bumped group epoch to (\d+)`, `Member (\S+) fenced from the group`, `Member (\S+) left the consumer group`
		}
		id := func(m member) string { return m.ID }
		wantEqual(t, g.Group+": generations or epochs", matches(log, completed), numbers)
		wantEqual(t, g.Group+": evictions", matches(log, evicted), each(g.Evictions, id))
		wantEqual(t, g.Group+": leaves", matches(log, left), each(g.Leaves, id))

		app := func(m member) string {
			i := slices.IndexFunc(g.Fleet, func(known member) bool { return known.ID == m.ID })
			return strings.TrimSuffix(g.Fleet[i].ClientID, "-"+g.Group)
		}
		wantEqual(t, g.Group+": restarted", []string{"app-1"}, each(g.Leaves, app))
		wantEqual(t, g.Group+": killed and paused", []string{"app-2", "app-3"}, each(g.Evictions, app))
		for _, finding := range g.Findings {
			for _, candidate := range finding.Candidates {
				causes = append(causes, candidate.Cause)
			}
		}
		wantText(t, strings.Join(causes, "\n"), "pause", "restart without LeaveGroup")
	}
}

// checkRequests lists the requests itself, so that a change to the allow-list fails it. The broker does not log
// the handshake.
func checkRequests(t *testing.T, log string) {
	sent := map[string]bool{}
	for line := range strings.Lines(log) {
		if !strings.Contains(line, requestLogPrefix) || !strings.Contains(line, `"listener":"SASL_SSL"`) {
			continue
		}
		name := matches(line, `"requestApiKeyName":"(\w+)"`)[0]
		sent[name] = true
		otherTopic := name == "FETCH" && !slices.Equal(slices.Compact(matches(line, `"topic":"(.*?)"`)), []string{offsetsTopic})
		if otherTopic || strings.Contains(line, `"allowAutoTopicCreation":true`) {
			t.Errorf("not read-only: %s", line)
		}
	}
	wantEqual(t, "requests", []string{
		"CONSUMER_GROUP_DESCRIBE", "DESCRIBE_CONFIGS", "DESCRIBE_GROUPS", "FETCH", "LIST_GROUPS", "LIST_OFFSETS", "METADATA",
	}, slices.Sorted(maps.Keys(sent)))
}

// TestServe keeps the cluster of TestKafka running, for trying commands by hand.
func TestServe(t *testing.T) {
	if *libs == "" || *serve == "" {
		t.Skip("needs -libs and -serve")
	}
	k := startKafka(t, *libs, *serve)
	k.startApps()
	k.injectFaults()
	k.write("server.log", k.serverLog())
	running := k.write("running", "plaintext="+k.internal+"\nsasl_ssl="+k.secure+"\n")
	t.Logf("remove %s to stop", running)
	for _, err := os.Stat(running); err == nil; _, err = os.Stat(running) {
		time.Sleep(time.Second)
	}
}
