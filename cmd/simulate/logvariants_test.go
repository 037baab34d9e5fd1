package main

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
)

// keepLines returns the lines of a log that satisfy a condition.
func keepLines(log string, keep func(line string) bool) string {
	return strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(log)), func(line string) bool { return !keep(line) }), "")
}

// afterStartup drops the lines before the first planted fault.
func afterStartup(log string) string {
	return keepLines(log, func(line string) bool { return line > "[2026-01-01 00:01:05" })
}

// Production logs rarely have every join. The headlines must not depend on those lines.
func TestIncompleteLogsGiveTheSameHeadlines(t *testing.T) {
	testenv.Long(t)
	for _, variant := range []struct {
		name, kafka string
		change      func(log string) string
		seeds       []uint64
	}{
		{"Kafka 3", "3", func(log string) string { return log }, []uint64{5, 8, 10, 14, 22, 31, 49, 68, 88, 138}},
		{"Kafka 2", "3", func(log string) string {
			return keepLines(log, func(line string) bool { return !strings.Contains(line, "request the member to rejoin") })
		}, []uint64{8, 10, 13, 31, 49, 68, 88}},
		{"filtered", "3", func(log string) string {
			return keepLines(log, func(line string) bool { return !strings.Contains(line, "Assignment received") })
		}, []uint64{31, 49}},
		{"without the startup", "4", afterStartup, []uint64{34, 42, 76, 115, 150}},
	} {
		t.Run(variant.name, func(t *testing.T) {
			for _, seed := range variant.seeds {
				want := headlines(t, seed, "4", func(log string) string { return log })
				if got := headlines(t, seed, variant.kafka, variant.change); got != want {
					t.Errorf("seed %d: got\n%s\nwant\n%s", seed, got, want)
				}
			}
		})
	}
}

// headlines returns the verdict of analyze and the headline of reproduce for the broker log of a planted scenario.
func headlines(t *testing.T, seed uint64, kafka string, change func(log string) string) string {
	c := &answerCase{t: t, seed: seed, Planted: drawn.Plant(seed)}
	dir := t.TempDir()
	file, log := filepath.Join(dir, "orders.toml"), filepath.Join(dir, "server.log")
	save(t, file, c.Text())
	save(t, log, change(c.must("run", file, "--set", "kafka="+kafka, "--no-verify", "--format", "broker-log")))
	verdict, _, _ := strings.Cut(c.must("analyze", log), ":")
	headline, _, _ := strings.Cut(c.must("reproduce", log, "--budget", "60", "-o", filepath.Join(dir, "reproduced.toml")), "\n\n")
	return verdict + "\n" + headline
}

// Each case cuts a log as an operator would, and checks the first screen.
func TestCutLogs(t *testing.T) {
	testenv.Long(t)
	const (
		backlog = `kafka = "3"
topic = [{ name = "t", partitions = 8, backlog = 100000 }]
fleet = [{ name = "app", topics = ["t"], count = 4, per-record = "700ms", config.auto.offset.reset = "earliest" }]`
		group = `brokers.count = 3
topic = [{ name = "t", partitions = 8 }]
[[fleet]]
name = "app"
topics = ["t"]
count = 4
`
	)
	event := func(keys string) string { return `event = [{ at = "2m", ` + keys + " }]\n" + group }
	restarts := func(second string) string {
		return event(`do = "restart", who = "app-2", down = "20s" }, { at = "11m", do = "restart", who = "` + second + `", down = "20s"`)
	}
	grep := func(pattern string) func(string) string {
		return func(log string) string { return keepLines(log, regexp.MustCompile(pattern).MatchString) }
	}
	crashLoop := event(`do = "crash-loop", who = "app-2", up = "40s", down = "10s", until = "8m"`) + "static = true"
	blocked := "kafka = \"3\"\n" + event(`do = "stall", who = "app-2", for = "9m" }, { at = "3m", do = "scale", who = "app", to = 5`) +
		`client = "librdkafka"`
	renamed := event(`do = "rollout", who = "app", kind = "deployment"`) +
		"static = true\npod = {}\nboot = \"18s\"\nconfig.session.timeout.ms = 280000"
	kept := strings.Replace(renamed, "280000", "600000", 1)
	zone := "kafka = \"3\"\n" + event(`do = "drop", who = ["app-1", "app-2", "app-3"], for = "40s"`) + `client = "sarama"`
	crashAndDeployment := event(`do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "2m" },
{ at = "130s", do = "rolling-restart", who = "app", down = "10s", gap = "20s"`) + `client = "aiokafka"`
	phasesOnly := grep("Preparing to|has failed|Stabilized")
	untilSeven := func(log string) string {
		return keepLines(afterStartup(log), func(line string) bool { return line < "[2026-01-01 00:07" })
	}
	hangAndCrash := event(`do = "stall", who = "app-2", for = "8m" }, { at = "3m", do = "restart", who = "app-3", graceful = false, down = "15s"`)
	hangInScaleUp := event(`do = "stall", who = "app-2", for = "8m" }, { at = "3m", do = "scale", who = "app", to = 6 },
{ at = "18m", do = "kill", who = "app-3"`)
	killLoop := event(`do = "kill", who = "app-2", every = "100s", times = 8`) + "pod = {}\nconfig.group.protocol = \"consumer\""
	const otherLine = "[2026-01-01 00:05:00,000] INFO [Broker id=1] Rolled new log segment (kafka.log.LocalLog)\n"
	until := func(minute, last string) func(string) string {
		return func(log string) string {
			return keepLines(log, func(line string) bool { return line < "[2026-01-01 "+minute }) + last
		}
	}
	duringWait := func(log string) string { return afterStartup(until("00:05", "")(log)) }
	failover := event(`do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "2m"`) + `client = "kafka-go"`
	afterLoad := func(log string) string {
		_, rest, _ := strings.Cut(log[strings.LastIndex(log, "Loaded"):], "\n")
		return rest
	}
	for _, c := range []struct {
		name, scenario string
		cut            func(string) string
		command, want  string
	}{
		{
			"old instance IDs that the sync timeout removes", renamed + "\nclient = \"franz-go\"", afterStartup,
			"analyze", `static members were evicted for good, and new instance IDs joined`,
		},
		{
			"a rebalance that empties the group has an end",
			strings.Replace(event(`do = "stop", who = "app" }, { at = "5m", do = "start", who = "app" }, { at = "8m", do = "stop", who = "app"`),
				"count = 4", "count = 1", 1),
			grep("(?i)leave|empty"), "analyze", `^INCONCLUSIVE: app had rebalances that the log does not cover completely`,
		},
		{
			"a deployment that waits when the log ends",
			event(`do = "stall", who = "app-1", for = "8m" }, { at = "3m", do = "rollout", who = "app", kind = "statefulset"`) +
				"pod.kind = \"statefulset\"\nboot = \"15s\"",
			func(log string) string { return afterStartup(until("00:05", otherLine)(log)) },
			"reproduce", `Cause The group is still in PreparingRebalance`,
		},
		{
			"repeated leaves without a reason may be evictions", `topic = [{ name = "t", partitions = 12, rate = "5/s", backlog = 6000 }]
[[fleet]]
name = "app"
client = "kafka-python"
topics = ["t"]
count = 4
per-record = "400ms"
start.every = "300ms"
config = { "max.poll.interval.ms" = 120000, "auto.offset.reset" = "earliest", "enable.auto.commit" = false }`,
			grep(""), "analyze", `0-2\d healthy evictions`,
		},
		{
			"one member starts two second rounds in a deployment", `topic = [{ name = "clicks", partitions = 32, rate = "2000/s" }]
event = [{ at = "6m", do = "rollout", who = "clicks", kind = "deployment" }]
[[fleet]]
name = "clicks"
client = "franz-go"
topics = ["clicks"]
count = 8
start.every = "200ms"
boot = "2s"
per-record = "1ms"
pod.liveness = {}`,
			grep(""), "analyze", `^NO PROBLEM FOUND.*looks like a deployment`,
		},
		{
			"kafka-go rejoins at each new coordinator", event(`do = "move-coordinator", group = "app" },
{ at = "3m", do = "move-coordinator", group = "app" }, { at = "4m", do = "scale", who = "app", to = 5`) + `client = "kafka-go"`,
			grep("Preparing to rebalance"), "analyze", `^INCONCLUSIVE: app got a new coordinator`,
		},
		{
			"a fix that leaves most evictions does not decide the cause", strings.Replace(renamed, "280000", "180000", 1) + "\nclient = \"librdkafka\"",
			phasesOnly, "reproduce", `The logs cannot decide`,
		},
		{
			"a broker crashes during a deployment", "kafka = \"3\"\n" + event(`do = "rollout", who = "app", kind = "deployment" },
{ at = "128s", do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "90s"`) + "client = \"sarama\"\nboot = \"2s\"\npod = {}",
			grep(""), "analyze", `may have shut down when no broker.*deployment or shutdown`,
		},
		{"a loop of poll timeouts", backlog, afterStartup, "reproduce", `each batch take 5m50s`},
		{
			"a rejoin after a load", event(`do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "1m"`) + `client = "sarama"`,
			afterStartup, "analyze", `^COORDINATOR LOST`,
		},
		{
			"sessions that expire while writes fail", `kafka = "3"
topic = [{ name = "t", partitions = 12, rate = "30/s" }]
fleet = [{ name = "app", client = "kafka-go", topics = ["t"], count = 4, start.every = "450ms", per-record = "10ms" }]
event = [{ at = "2m", do = "slow-append", append = "8s", for = "4m" }, { at = "3m", do = "scale", who = "app", to = 5 }]`,
			afterStartup, "analyze", `^BROKER ERROR.*0-\d healthy evictions.*__consumer_offsets. Also`,
		},
		{"a leave that ends a wait", blocked, afterStartup, "analyze", `^STUCK.*Cause app-2 left without giving a reason while a rebalance was waiting`},
		{"the same in reproduce", blocked, afterStartup, "reproduce", `^REPRODUCED: slow processing`},
		{
			"only evicted members are named", event(`do = "drop", who = ["app-1", "app-2", "app-3"], for = "100s"`) + `config.group.protocol = "consumer"`,
			afterStartup, "reproduce", `network: .*If so, [^:]*A \(trade-off\)`,
		},
		{"a log that ends during a deployment", renamed, untilSeven, "analyze", `What would confirm it deployment with new instance IDs`},
		{"the deployment in reproduce", renamed, untilSeven, "reproduce", `use a StatefulSet.*--assume deployment$`},
		{
			"an assignor does not prevent evictions", event(`do = "stall", who = "app-1", for = "55s", every = "4m", times = 3`) + `client = "kafkajs"`,
			func(log string) string { return phasesOnly(afterStartup(log)) }, "reproduce", `Check The logs cannot decide.*If so, .*--assume pause$`,
		},
		{
			"leaves while writes fail", "kafka = \"3\"\n" + `brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "40/s" }]
fleet = [{ name = "app", client = "kafkajs", topics = ["t"], count = 4, per-record = "20ms", start.every = "500ms", pod = {} }]
event = [{ at = "2m", do = "fail-append", error = "NOT_ENOUGH_REPLICAS", for = "3m" }]`,
			afterStartup, "analyze", `^BROKER ERROR.*; \d\d rebalances.*__consumer_offsets. Also`,
		},
		{
			"leaves without a reason every five minutes", strings.Replace(backlog, "count = 4", `count = 4, client = "kafka-python-2.0"`, 1),
			strings.Clone, "reproduce", `five minutes after a rebalance.*fewer records per poll.*assumes slow-processing`,
		},
		{
			"a log that begins with a graceful handover", event(`do = "broker-restart", broker = "coordinator(app)", down = "1m"`),
			afterStartup, "analyze", `kept its members. This needs no fix`,
		},
		{"a deployment after a broker's crash", crashAndDeployment, strings.Clone, "analyze", `^COORDINATOR LOST.*Routine Deployment`},
		{"that deployment in the new coordinator's log", crashAndDeployment, afterStartup, "analyze", `^NO PROBLEM FOUND.*a deployment`},
		{"that crash in reproduce", crashAndDeployment, strings.Clone, "reproduce", `No consumer setting helps. Instead, check`},
		{
			"a deployment while writes fail", event(`do = "fail-append", error = "NOT_ENOUGH_REPLICAS", for = "3m" },
{ at = "150s", do = "rolling-restart", who = "app", down = "10s", gap = "20s"`),
			afterStartup, "analyze", `^BROKER ERROR.*Members app-1`,
		},
		{
			"one member of a deployment does not leave", event(`do = "pause", who = "app-4", for = "100s" },
{ at = "122s", do = "rollout", who = "app", kind = "statefulset"`) + `pod.kind = "statefulset"`,
			afterStartup, "analyze", `Other members did leave.*Fix 1 Find why`,
		},
		{
			"evictions that a filter hides", "kafka = \"3\"\n" + event(`do = "drop", who = "app", for = "25s"`) + "client = \"sarama\"\nstart.every = \"300ms\"",
			grep("(?i)rebalanc|Stabilized"), "analyze", `1 other client took a new member ID soon afterwards`,
		},
		{
			"one restart and a scale-up", event(`do = "restart", who = "app-1", down = "8s" }, { at = "150s", do = "scale", who = "app", to = 5`) +
				`client = "kafka-python"`, afterStartup, "analyze", `^INCONCLUSIVE.*does not say why`,
		},
		{
			"a scale-down with a slow library", event(`do = "scale", who = "app", to = 3`) + `client = "kafka-go"`,
			afterStartup, "analyze", `^(NO PROBLEM FOUND|INCONCLUSIVE)`,
		},
		{
			"a leave that may end a hang", event(`do = "stall", who = "app-1", for = "6m" }, { at = "9m", do = "drop", who = "app-4", for = "30s"`) +
				`client = "kafka-python-2.0"`, strings.Clone, "analyze", `2 shutdown or slow processing [\d:]+ \? 0-1`,
		},
		{
			"members that miss a rebalance just before writes fail", `topic = [{ name = "t", partitions = 8, rate = "40/s" }]
fleet = [{ name = "app", client = "franz-go", topics = ["t"], count = 4, start.every = "300ms", per-record = "2ms" }]
event = [{ at = "2m", do = "slow-append", append = "8s", for = "3m" }, { at = "150s", do = "restart", who = "app-3", down = "10s" }]`,
			afterStartup, "analyze", `^BROKER ERROR.*3 healthy evictions.*__consumer_offsets. Also`,
		},
		{
			"a member that hangs until a deployment stops it", event(`do = "stall", who = "app-1", for = "4m" },
{ at = "130s", do = "rollout", who = "app", kind = "statefulset"`) + "client = \"spring\"\npod.kind = \"statefulset\"",
			afterStartup, "analyze", `hung or busy before it stopped.*confirm it slow processing`,
		},
		{
			"a restart with a long session", event(`do = "restart", who = "app-1", down = "5s", graceful = false`) + "config.session.timeout.ms = 180000",
			afterStartup, "analyze", `Cause Restart without LeaveGroup`,
		},
		{"old static members that never expire", kept, afterStartup, "analyze", `confirm it deployment with new instance IDs.*StatefulSet`},
		{"those members in reproduce", kept, afterStartup, "reproduce", `^REPRODUCED: deployment with new instance IDs`},
		{
			"a leader that stops before it assigns", `seed = 25
topic = [{ name = "p", partitions = 24, rate = "50/s" }]
event = [{ at = "15m", do = "rollout", who = "p", kind = "deployment" }]
fleet = [{ name = "p", client = "spring", topics = ["p"], count = 6, static = true, start.every = "300ms", boot = "4s", pod = {} }]`,
			afterStartup, "reproduce", `^REPRODUCED: deployment with new instance IDs`,
		},
		{
			"a hung static member in a scale-up",
			event(`do = "stall", who = "app-2", for = "9m" }, { at = "121s", do = "scale", who = "app", to = 7`) + "static = true",
			afterStartup, "analyze", `Cause Slow processing\. The static member app-2 blocked`,
		},
		{
			"a static member that returns unseen", event(`do = "restart", who = "app-1", down = "30s", graceful = false`) + "static = true",
			strings.Clone, "analyze", `^INCONCLUSIVE: app has a static member that returned`,
		},
		{
			"a deployment of static members", event(`do = "rolling-restart", who = "app", down = "30s", gap = "20s"`) + "static = true",
			strings.Clone, "analyze", `^NO PROBLEM.*partitions wait while it restarts`,
		},
		{
			"a rejoin after a graceful handover", event(`do = "broker-restart", broker = "coordinator(app)", down = "1m"`) + `client = "kafka-go"`,
			afterStartup, "analyze", `^NO PROBLEM.*kept its members`,
		},
		{
			"a log that begins with the successor of a killed pod", event(`do = "kill", who = "app-2"`) +
				"client = \"kafka-go\"\npod = {}\nconfig.session.timeout.ms = 45000",
			afterStartup, "reproduce", `^REPRODUCED: restart without LeaveGroup`,
		},
		{
			"untested faults on a crowded screen", event(`do = "scale", who = "app", to = 3`) + "static = true",
			afterStartup, "reproduce", `Not tested: scale-down or shutdown`,
		},
		{
			"a repair without a matching run", event(`do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "2m"`) + `client = "kafkajs"`,
			afterStartup, "reproduce", `[Cc]heck for stopped or restarting brokers`,
		},
		{
			"probing rebalances follow a crash", event(`do = "restart", who = "app-3", graceful = false, down = "3m"`) + `client = "streams"
config = { restore-time = "8m", persistent-state = false, probing.rebalance.interval.ms = 60000 }`,
			strings.Clone, "analyze", `^EVICTION`,
		},
		{
			"a refused restart and its expiry are one incident", event(`do = "kill", who = "app-2"`) +
				"static = true\npod.kind = \"statefulset\"\nconfig.group.protocol = \"consumer\"",
			strings.Clone, "analyze", `^FENCED.*consumer-minutes.*Fix 1 Find why the process died.*Also The group lost 1 member`,
		},
		{
			"a scale-up of a consumer group", event(`do = "scale", who = "app", to = 7`) + `config.group.protocol = "consumer"`,
			afterStartup, "analyze", `This looks like a scale-up`,
		},
		{"members that expire together", zone, phasesOnly, "analyze", `^EVICTION: app lost 3 members \(.*confirm it network loss`},
		{"their return in reproduce", zone, phasesOnly, "reproduce", `^REPRODUCED: network loss.*longer session.*or the handler`},
		{
			"a crash loop without its evictions", event(`do = "crash-loop", who = "app-2", up = "70s", down = "20s", until = "12m"`),
			grep("Preparing to rebalance"), "analyze", `app-2 joined with a new member ID.*filtered.*confirm it crash loop`,
		},
		{
			"leaves that may be poll timeouts", strings.Replace(backlog, "count = 4", `count = 4, client = "kafka-python-2.0"`, 1),
			afterStartup, "analyze", `five minutes after a rebalance.* 0-\d+ healthy evictions`,
		},
		{
			"the time of a graceful move", event(`do = "broker-restart", broker = "coordinator(app)", down = "1m" },
{ at = "20m", do = "rolling-restart", who = "app", down = "10s", gap = "20s"`),
			strings.Clone, "analyze", `[Cc]oordinator move \(00:02:00\)`,
		},
		{
			"no fix for a stall that only imitates a wait", kept + "\nconfig.max.poll.interval.ms = 60000",
			afterStartup, "reproduce", `current[ \d./]+A\) [^l].*StatefulSet`,
		},
		{
			"a session that outlasts the sync timeout", kept + "\nconfig.max.poll.interval.ms = 60000",
			strings.Clone, "reproduce", `A\) dynamic membership .* session.timeout.ms=1m30s`,
		},
		{"a join phase that outlasts an eviction", hangAndCrash, until("00:05", otherLine), "analyze", `another member has not rejoined.*slow proc`},
		{"a log that ends with an eviction", hangAndCrash, until("00:05", ""), "reproduce", `did not end then.*thread dumps`},
		{"a failover before the log", failover, afterLoad, "analyze", `as after a coordinator failover.* coordinator move a broker logs`},
		{"fixes for a possible failover", failover, afterLoad, "reproduce", `Check If a broker loaded the group .* do not apply`},
		{
			"no open join phase if all ends are filtered out", event(`do = "restart", who = "app-3", graceful = false, down = "15s"`),
			grep("Preparing to rebalance|has failed"), "analyze", `^EVICTION.* waited for that eviction\. Add the log's "Stabilized group" lines`,
		},
		{
			"expiries without the ends of rebalances", event(`do = "restart", who = "app-3", graceful = false, down = "50s", every = "150s", times = 5`),
			grep("Preparing to rebalance|has failed"), "analyze", `^EVICTION: app lost a member 5 times.* 0-5 healthy`,
		},
		{
			"a startup whose end is filtered out", event(`do = "restart", who = "app-3", down = "5s"`) + "static = true",
			grep("(?i)rebalance"), "analyze", `^INCONCLUSIVE`,
		},
		{
			"no fault for a missing assignment line", event(`do = "stall", who = "app-1", for = "55s", every = "4m", times = 3`) + `client = "kafkajs"`,
			grep("(?i)rebalance|Stabilized"), "reproduce", `current +\d(\.\d)?/`,
		},
		{
			"an earlier member among unnamed joins", `brokers = { count = 3, append = "acks-all" }
topic = [{ name = "emails", partitions = 32 }]
event = [{ at = "2m", do = "rollout", who = "mailer", kind = "deployment", every = "20m", times = 2 }]
fleet = [{ name = "mailer", client = "franz-go", topics = ["emails"], count = 8, boot = "go", start.every = "300ms", pod.liveness = {} }]`,
			grep("Preparing to rebalance|Stabilized"), "reproduce", `REPRODUCED: deployment`,
		},
		{
			"a harmless move of a consumer group",
			event(`do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "1m"`) + `config.group.protocol = "consumer"`,
			strings.Clone, "analyze", keptItsMembers,
		},
		{
			"the fix removes the imitated wait too", `kafka = "3"
topic = [{ name = "ledger", partitions = 18, rate = "100/s" }]
event = [{ at = "10m", do = "rollout", who = "posting", kind = "deployment" }]
[[fleet]]
name = "posting"
client = "java-3.9"
topics = ["ledger"]
count = 6
static = true
per-record = "5ms"
boot = "jvm-half-cpu"
start.every = "500ms"
pod = {}
config.session.timeout.ms = 300000`,
			strings.Clone, "reproduce", `dynamic membership +\d\.\d `,
		},
		{
			"a wait in a log without evictions", event(`do = "kill", who = "app-2"`) + "pod = {}",
			grep("Preparing to rebalance|Stabilized"), "analyze",
			`^STUCK.*confirm it shutdown without LeaveGroup .* slow processing .* crash the client log ends`,
		},
		{
			"members of a consumer group that expire together",
			event(`do = "drop", who = ["app-1", "app-2"], for = "90s"`) + `config.group.protocol = "consumer"`,
			afterStartup, "analyze", `check what they share`,
		},
		{
			"an early eviction does not explain a long wait", `kafka = "3"
topic = [{ name = "t", partitions = 8, rate = "20/s" }]
fleet = [{ name = "app", client = "kafka-python", topics = ["t"], count = 4, start.every = "500ms", per-record = "10ms" }]
event = [{ at = "2m", do = "fail-append", error = "NOT_ENOUGH_REPLICAS", for = "4m" },
  { at = "160s", do = "restart", who = "app-2", down = "10s" }]`,
			afterStartup, "analyze", `Cause A rebalance waited.*slow offset commits`,
		},
		{
			"the lines of one member", `kafka = "3"
topic = [{ name = "t", partitions = 8 }]
event = [{ at = "6m", do = "pause", who = "app-3", for = "14s", every = "7m", times = 3 }]
fleet = [{ name = "app", client = "sarama", topics = ["t"], count = 4, start.every = "300ms" }]`,
			grep("app-3"), "analyze", `^EVICTION`,
		},
		{
			"a window that begins with a missing assignment", `kafka = "3"
topic = [{ name = "t", partitions = 8 }]
event = [{ at = "2m", do = "freeze-in-assign", who = "app-1", for = "10m" }, { at = "121s", do = "scale", who = "app", to = 4 }]
[[fleet]]
name = "app"
client = "sarama"
topics = ["t"]
count = 3
start.every = "300ms"
config = { session.timeout.ms = 90000, rebalance.timeout.ms = 300000 }`,
			afterStartup, "analyze", `^STUCK.*CompletingRebalance`,
		},
		{
			"epochs alone are no all-clear", event(`do = "scale", who = "app", to = 7`) + `config.group.protocol = "consumer"`,
			strings.Clone, "reproduce", `no fault logged.*cannot show a slow revocation`,
		},
		{
			"a scale-up and a later scale-down", event(`do = "scale", who = "app", to = 7 }, { at = "12m", do = "scale", who = "app", to = 4`),
			afterStartup, "analyze", `^NO PROBLEM.*looks like scaling.*3 members left.*liveness`,
		},
		{
			"no wait that the log lacks", event(`do = "drop", who = ["app-1", "app-2"], for = "35s"`) + "client = \"sarama\"\nstart.every = \"370ms\"",
			strings.Clone, "reproduce", `^REPRODUCED: network loss.*current +4\.[45]/2/3 .*session.timeout.ms=45s`, // 6 partitions for 45s
		},
		{
			"no follow-up of a prevented eviction", `topic = [{ name = "t", partitions = 16, rate = "200/s" }]
fleet = [{ name = "app", client = "streams", topics = ["t"], count = 4, per-record = "3ms", start.every = "370ms" }]
event = [{ at = "10m15s", do = "pause", who = "app-3", for = "70s" }]`,
			strings.Clone, "reproduce", `A\) longer session, 2m [\d./]+ [\d.]+/0/1 .*or A \(trade-off\)`,
		},
		{"a blocked call", hangInScaleUp, strings.Clone, "reproduce", `Check .* blocked call.* A\) cooperative-sticky.*Try A.*Next: .*cooperative-sticky$`},
		{
			"long batches of an unknown client are no downtime", `topic = [{ name = "t", partitions = 8, rate = "2/s", backlog = 40000 }]
[[fleet]]
name = "app"
client = "kafka-python"
topics = ["t"]
count = 4
start.every = "300ms"
per-record = "700ms"
config = { auto.offset.reset = "earliest", enable.auto.commit = false }`,
			strings.Clone, "reproduce", `current +no progress .*a backlog that makes each batch take 5m50s`,
		},
		{
			"a fix for one fault is not the cure of another", event(`do = "slow-revoke", who = "app-1", for = "100s" },
{ at = "3m", do = "scale", who = "app", to = 6 }, { at = "12m", do = "drop", who = "app-3", for = "70s"`) +
				`config = { group.protocol = "consumer", max.poll.interval.ms = 60000 }`,
			strings.Clone, "reproduce", `out of the rebalance callbacks.*network: [^:]* and A \(for another fault\)`,
		},
		{"one consumer restarts twice", restarts("app-2"), afterStartup, "analyze", `^INCONCLUSIVE.*app-2 shut down twice within 9m.*liveness probe`},
		{"its restarts in reproduce", restarts("app-2"), afterStartup, "reproduce", `^REPRODUCED: repeated restarts.*app-2 shut down twice`},
		{
			"a harmless coordinator move does not hide them",
			strings.Replace(restarts("app-2"), "event = [", `event = [{ at = "7m", do = "move-coordinator", group = "app" }, `, 1),
			strings.Clone, "reproduce", `^REPRODUCED: repeated restarts`,
		},
		{
			"no advice from a run that differs", `topic = [{ name = "t", partitions = 24, rate = "60/s" }]
[[fleet]]
name = "app"
client = "kafka-python"
topics = ["t"]
count = 4
start.every = "300ms"
boot = "10s"
per-record = "100ms"
on-revoke = "20s"
config.max.poll.records = 100
pod.kind = "deployment"
autoscaler = { min = 2, max = 16, lag = 200, stabilization = "30s" }`,
			strings.Clone, "reproduce", `^NOT FULLY REPRODUCED.*so confirm that first`,
		},
		{"two consumers restart once each", restarts("app-3"), afterStartup, "analyze", `^NO PROBLEM`},
		{
			"an expiry that may end a hang", hangInScaleUp + "client = \"librdkafka\"\nconfig.group.protocol = \"consumer\"",
			strings.Clone, "analyze", `This assumes [^.]* no earlier hang`,
		},
		{
			"no close() while the logs allow another fault",
			event(`do = "stall", who = "any(app)", for = "2m", every = "4m", times = 3`) +
				"client = \"librdkafka\"\nboot = \"8s\"\npod.liveness.poll-within = \"20s\"",
			strings.Clone, "reproduce", `Closing the consumer helps only.*Next: simulate explain`,
		},
		{"a gap between polls is not all downtime", event(`do = "stall", who = "app-2", for = "6m"`), strings.Clone, "reproduce", `Down or busy`},
		{"a log that ends in a join phase", hangInScaleUp, duringWait, "reproduce", `^[^(]*Cause The log ends during a rebalance, which may be stuck`},
		{"the lines that it lacks", hangInScaleUp, duringWait, "analyze", `^INCONCLUSIVE.*new members joined\. Evidence.*Collect Later lines`},
		{
			"evictions during join phases whose ends are filtered out",
			event(`do = "kill", who = "app-3", every = "2m", times = 5`) + "client = \"kafkajs\"\npod = {}\nboot = \"5s\"",
			grep("has failed|Preparing to rebalance"), "reproduce", `find why the process died.* Closing the consumer helps only.*timeout.ms=[34]\ds`,
		},
		{
			"a scale-up long after the startup",
			event(`do = "broker-restart", broker = "coordinator(app)", down = "40s" }, { at = "5m", do = "scale", who = "app", to = 6`),
			strings.Clone, "analyze", `Scale-up \(00:05:0\d\)`,
		},
		{
			"a pause during a failover",
			event(`do = "pause", who = "app-2", for = "70s" }, { at = "130s", do = "broker-restart", broker = "coordinator(app)", `+
				`down = "90s", graceful = false`) + "static = true",
			strings.Clone, "analyze", `confirm it process pause.*coordinator move`,
		},
		{
			"leaves at a fixed time after each rebalance", `topic = [{ name = "t", partitions = 12, rate = "20/s" }]
event = [{ at = "2m", do = "stop", who = "app" }, { at = "7m", do = "start", who = "app" }]
[[fleet]]
name = "app"
client = "kafka-python"
topics = ["t"]
count = 3
per-record = "100ms"
config = { max.poll.interval.ms = 30000, enable.auto.commit = false }`,
			strings.Clone, "analyze", `30s after each of \d+ rebalances.*Downtime unknown.*confirm it slow processing`,
		},
		{
			"the time of a consumer group's scale-up",
			event(`do = "scale", who = "app", to = 6 }, { at = "22m", do = "move-coordinator", group = "app"`) + "config.group.protocol = \"consumer\"",
			strings.Clone, "analyze", `[Ss]cale-up \(00:02:0\d\)`,
		},
		{"the premise of a new assignor", hangInScaleUp, strings.Clone, "reproduce", `Try A.*Tested without load`},
		{
			"slow restarts of static members in a consumer group",
			event(`do = "rollout", who = "app", kind = "statefulset"`) +
				"static = true\npod.kind = \"statefulset\"\nboot = \"70s\"\nconfig.group.protocol = \"consumer\"",
			strings.Clone, "analyze", `Fix 2 Remove group.instance.id`,
		},
		{"a killed process cannot close", killLoop, strings.Clone, "reproduce", `A\) close on exit, unless killed.* A \(not if killed\)`},
		{
			"a filtered rollout long after the startup", strings.Replace(event(`do = "rollout", who = "app", kind = "deployment"`), "2m", "20m", 1) + "pod = {}",
			grep("Preparing to rebalance"), "analyze", `^INCONCLUSIVE: .* is filtered.* Collect Every line that names the group`,
		},
		{"static members that restart", crashLoop, afterStartup, "reproduce", `^REPRODUCED: restart without LeaveGroup.*If restart`},
		{"no assignment line", crashLoop, grep("rebalance|Stabilized"), "analyze", `Possible cause What would confirm it filtered log`},
		{
			"only the starts of rebalances", event(`do = "rolling-restart", who = "app", down = "10s", gap = "40s"`),
			grep("Preparing to rebalance"), "analyze", `^INCONCLUSIVE: app rebalanced 9 times.* a deployment: 4 members stopped`,
		},
		{
			"a late request of an evicted member", event(`do = "drop", who = "app-1", for = "70s"`) +
				"client = \"franz-go\"\nstatic = true\nconfig.group.protocol = \"consumer\"",
			afterStartup, "analyze", `^EVICTION`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			run := &answerCase{t: t, Planted: &drawn.Planted{}}
			save(t, "app.toml", "duration = \"25m\"\n"+c.scenario)
			save(t, "server.log", c.cut(run.must("run", "app.toml", "--no-verify", "--format", "broker-log")))
			args := []string{c.command, "server.log"}
			if c.command == "reproduce" {
				args = append(args, "-o", "incident.toml")
			}
			if text := run.must(args...); !regexp.MustCompile(c.want).MatchString(strings.Join(strings.Fields(text), " ")) {
				t.Errorf("no match for %s in\n%s", c.want, text)
			}
		})
	}
}
