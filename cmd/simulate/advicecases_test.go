package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Each case gives a small incident to run or tune, or its broker log to reproduce, and checks the advice on the first screen.
func TestAdviceCases(t *testing.T) {
	testenv.Long(t)
	const (
		stallAndCrash = `{ at = "2m", do = "stall", who = "app-1", for = "170s" }, { at = "140s", do = "kill", who = "app-3" }`
		rollout       = `{ at = "2m", do = "rollout", who = "app", kind = "deployment" }`
		twoRollouts   = rollout + `, { at = "6m", do = "rollout", who = "app", kind = "deployment" }`
		hang          = `{ at = "2m", do = "stall", who = "app-1", for = "3m" }`
		zoneOutage    = `{ at = "2m", do = "drop", who = ["app-1", "app-2", "app-4"], for = "70s" }`
		failedWrites  = `{ at = "2m", do = "fail-append", error = "NOT_ENOUGH_REPLICAS", for = "3m" },
{ at = "3m", do = "restart", who = "app-2", down = "5s" }`
		killedBroker   = `{ at = "2m", do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "2m" }`
		oneAssignor    = `config.partition.assignment.strategy = "range"`
		switchAssignor = `{ at = "2m", do = "rolling-restart", who = "app", down = "15s", gap = "40s", config.partition.assignment.strategy = "sticky" }`
		killedByGrace  = "on-revoke = \"40s\"\nboot = \"10s\"\npod.grace = \"10s\""
		flapping       = `client = "aiokafka"
config.session.timeout.ms = 45000
on-revoke = "8s"
pod = {}
autoscaler = { min = 4, max = 8, stabilization = "0s", demand = [
  { at = "30s", members = 7 }, { at = "2m", members = 4 }, { at = "210s", members = 7 }, { at = "5m", members = 4 },
  { at = "390s", members = 7 }, { at = "8m", members = 4 },
] }`
		probed        = "client = \"kafka-python\"\nboot = \"8s\"\npod.liveness = {}"
		statefulSet   = "pod.kind = \"statefulset\"\nboot = \"15s\""
		hangInRollout = `{ at = "1m", do = "stall", who = "app-1", for = "7m" }, { at = "2m", do = "rollout", who = "app", kind = "statefulset" }`
		oneFreezes    = `{ at = "1m", do = "pause", who = "app-2", for = "38s", every = "3m", times = 3 }`
		slowBoot      = `boot = { min = "35s", max = "55s" }` + "\n" + `pod = { readiness = "none", liveness.initial-delay = "20s" }`
		lateRollout   = `{ at = "5m", do = "rollout", who = "app", kind = "deployment" }`
		loopAndPause  = `{ at = "1m", do = "kill", who = "app-2", every = "90s", times = 3 }, { at = "7m", do = "pause", who = "app-4", for = "55s" }`
		longPause     = `{ at = "1m", do = "pause", who = "any(app)", for = "50s", every = "150s", times = 3 }`
		crashingPods  = "client = \"librdkafka\"\nboot = \"8s\"\npod.kind = \"deployment\""
		oneKeepsDying = `{ at = "1m", do = "kill", who = "app-2", every = "100s", times = 4 }`
		kip848        = `config.group.protocol = "consumer"` + "\n"
	)
	for _, c := range []struct{ name, fleet, events, command, want string }{
		{
			"a fix is compared on runs with the incident", `client = "librdkafka"`, stallAndCrash,
			"reproduce", `cooperative-sticky[ \d./]+helps`,
		},
		{
			"no setting is advised for a hang that a deployment ends", "pod.kind = \"deployment\"\nboot = \"10s\"",
			`{ at = "1m", do = "stall", who = "app-2", for = "20m" }, ` + rollout, "reproduce", `poll loop.* so confirm that first\. Assumed`,
		},
		{
			"a small gain under every fault does not hide a cure for the likeliest",
			"static = true\nboot = \"10s\"\npod = { kind = \"statefulset\", scheduling = \"50s\" }",
			`{ at = "2m", do = "rollout", who = "app", kind = "statefulset" }`,
			"reproduce", `B\) dynamic membership.*rebalances\. Check The logs cannot decide.*history\. If so, restart static [^,]*, or B \(if stateless; Streams must also leave on close\)\.`,
		},
		{
			"a longer poll interval is only for slow work", "config.max.poll.interval.ms = 60000", hang,
			"run", `Raise max.poll.interval.ms [a-z ]+, if the stall is slow work\.`,
		},
		{
			"tune says why it skips a full stop", crashingPods, oneKeepsDying, "tune --verbose", `needs a full stop, which pays off only`,
		},
		{
			"--assume leaves a lesser fault alone", `client = "librdkafka"`, stallAndCrash,
			"reproduce --assume slow-processing", `^REPRODUCED: slow processing.*[Cc]rash, process pause`,
		},
		{
			"a poll timeout five minutes after a join", kip848 + "config.max.poll.interval.ms = 120000",
			`{ at = "3m", do = "stall", who = "app-2", for = "3m" }`, "reproduce", `^REPRODUCED: slow processing.*shorter batches`,
		},
		{
			"a late rejoin may be a slow commit", "",
			`{ at = "2m", do = "slow-append", append = "7s", for = "90s" }, { at = "130s", do = "scale", who = "app", to = 5 }`,
			"reproduce", `slow offset commits`,
		},
		{
			"a long wait is a pause only with a long session timeout", "",
			`{ at = "2m", do = "stall", who = "app-2", for = "4m" }, { at = "3m", do = "scale", who = "app", to = 5 }`,
			"analyze", `process pause only with a session timeout above 3m`,
		},
		{
			"a late rejoin may be a slow commit, in analyze", "",
			`{ at = "2m", do = "slow-append", append = "7s", for = "90s" }, { at = "130s", do = "scale", who = "app", to = 5 }`,
			"analyze", `assumes .*that all members stopped.*slow offset commits commit-latency-max`,
		},
		{
			"a crowded screen keeps the rollout", "",
			`{ at = "2m", do = "slow-append", append = "7s", for = "90s" }, { at = "130s", do = "scale", who = "app", to = 5 }`,
			"reproduce", `CooperativeStickyAssignor.*rolling restart`,
		},
		{
			"static membership is no fix for a network fault", `client = "sarama"`,
			`{ at = "2m", do = "drop", who = "app", for = "25s" }`,
			"reproduce", `A\) static membership[^)]*depends.*network: .*network fault[^.]*, or B.*restart: .*, or A \(needs stable pod names\)`,
		},
		{
			"a crash has a cause to find", "", `{ at = "2m", do = "restart", who = "app-1", graceful = false, down = "10s" }`,
			"reproduce", `Fix Find why the process died.*Try A`,
		},
		{"a broker log cannot show lag", `per-record = "200ms"`, "", "analyze", `^NO PROBLEM FOUND.*whether its consumers keep up`},
		{"a longer session needs a longer probe", probed, longPause, "run", `failureThreshold too.*session.timeout.ms=1m30s.*liveness.failures=9`},
		{"a longer session needs a longer probe, in lint", probed, longPause, "lint", `also needs a failureThreshold of 9, which prolongs each hang app.toml:1:1: note`},
		{"a longer session needs a longer probe, in tune", probed, longPause, "tune", `=90000.*failureThreshold: 9.*21s \(probe\) 1m21s \(probe\)`},
		{"a probe that ends short pauses, in tune", "pod.liveness = {}", strings.Replace(longPause, "50s", "33s", 1), "tune", `failureThreshold: 6`},
		{"an early probe ranks by its harm", kip848 + slowBoot, lateRollout, "run", `^DOWNTIME.*during boot.*Fix [^.]*add a readiness probe`},
		{"a consumer group that was empty", kip848 + slowBoot, lateRollout, "analyze", `^INCONCLUSIVE: app had no members for`},
		{
			"removing a fault comes before a faster restore",
			"client = \"streams\"\nboot = \"20s\"\nconfig = { restore-time = \"60s\", persistent-state = false }\npod.liveness.initial-delay = \"40s\"",
			`{ at = "3m", do = "pause", who = "app-2", for = "38s" }`, "run", `Fix [^.]*(liveness probe|pauses).*A\) liveness failureThreshold.*Try A`,
		},
		{"new partitions", "config.auto.offset.reset = \"earliest\"", `{ at = "1m", do = "partitions", topic = "t", count = 12 }`, "run", `metadata.max.age.ms=30s [\d. ]+helps`},
		{
			"the probe is relaxed before static membership goes",
			"static = true\nboot = \"70s\"\n" + `pod = { kind = "statefulset", startup.failures = 18, liveness.period = "3s" }`,
			`{ at = "3m", do = "pause", who = "app-2", for = "15s" }`, "tune", `day\)\. Set in the container's livenessProbe: failureThreshold: 9 Current`,
		},
		{
			"a grace period does not help a static member",
			"client = \"librdkafka\"\nstatic = true\nboot = \"5s\"\npod = {}\n" +
				`config = { session.timeout.ms = 180000, partition.assignment.strategy = "cooperative-sticky" }`,
			strings.Replace(rollout, "2m", "1m", 1), "run", `Fix Use a StatefulSet.*dynamic membership [\d. ]+helps`,
		},
		{"a crash loop pays for no longer session", kip848 + "pod = {}", loopAndPause, "tune", `^FIX THE CAUSE.*no safe change.*Cause Crash`},
		{"a pause rules out a shorter session", kip848 + "pod = {}", loopAndPause, "run", `Fix Find why the process died \([^)]*\)\. Shorten the pauses \([^)]*\)\. Option`},
		{"tune lets Streams leave on close", "client = \"streams\"\npod = {}", rollout, "tune", `^RECOMMENDED.*LEAVE_GROUP`},
		{
			"an application that closes its other consumers", "client = \"spring\"\nconfig.concurrency = 2\npod.liveness.poll-within = \"30s\"",
			`{ at = "2m", do = "stall", who = "app-3", for = "4m" }`, "reproduce", `current [\d. ]+A\) (cooperative|shorter)`,
		},
		{
			"static membership has to pay in a crash loop too", "client = \"streams\"\nboot = \"15s\"\nconfig.restore-time = \"20s\"",
			`{ at = "2m", do = "crash-loop", who = "app-3", up = "70s", down = "20s", until = "7m" }`, "run", `Too little gain for its rollout: static membership`,
		},
		{"one pod that keeps closing", "pod.liveness = {}", oneFreezes, "reproduce", `^REPRODUCED: repeated restarts.*Only app-2 left.*Instead, find what keeps restarting`},
		{"one pod that keeps closing, in analyze", "pod.liveness = {}", oneFreezes, "analyze", `no deployment.*Fix Find what keeps restarting[^.]*\. Next`},
		{
			"a probe that ends a stall", `pod = { grace = "5s", liveness.poll-within = "30s" }`, `{ at = "2m", do = "stall", who = "app-2", for = "100s" }`,
			"run", `Fix Find what blocks.*only if the stall is slow work`,
		},
		{"evicting a hung consumer is a trade-off", statefulSet, hangInRollout, "run", `max.poll.interval.ms=1m [\d. ]+trade-off`},
		{"a gain that needs two events to overlap", statefulSet, hangInRollout, "tune", `^FIX THE CAUSE.* Current Safe range `},
		{
			"tune does not recommend the switch that fails", oneAssignor + "\npod = {}\nboot = \"20s\"",
			`{ at = "2m", do = "rollout", who = "app", kind = "deployment", config.partition.assignment.strategy = "cooperative-sticky" }`,
			"tune", `^CONSUMERS FAIL.*no change is recommended.*Keep one assignor`,
		},
		{
			"a fix that ends the evictions comes first", `client = "sarama"`, `{ at = "1m", do = "pause", who = "app-2", for = "14s", every = "2m", times = 4 }`,
			"reproduce", `A\) longer session, 1m30s.*pause: [^:]* or A \(trade-off\)`,
		},
		{"a probe that ends short pauses", "pod.liveness = {}", strings.Replace(longPause, "50s", "33s", 1), "run", `failureThreshold 6 .*helps Try A`},
		{"a pause of minutes should fail over", "", `{ at = "2m", do = "pause", who = "app-1", for = "4m" }`, "run", `Fix Shorten the pauses \([^)]*\)\. Without`},
		{"a pause of minutes should fail over, in lint", "", `{ at = "2m", do = "pause", who = "app-1", for = "4m" }`, "lint", `would delay every failover`},
		{
			"the liveness probe limits a stall", `pod.liveness = { poll-within = "20s" }`,
			`{ at = "2m", do = "stall", who = "app-2", for = "90s" }`, "tune", `stall takes 1m30s, but the liveness probe of app can restart the pod after 40s`,
		},
		{
			"static membership has to pay for deployments", "boot = \"20s\"\nclient = \"aiokafka\"\nconfig.session.timeout.ms = 45000",
			`{ at = "2m", do = "restart", who = "app-1", graceful = false, down = "10s" }`,
			"tune", `^FIX THE CAUSE.*static membership would save .* has to save 35s.* Current Safe range `,
		},
		{
			"static membership that works stays", "static = true\npod.kind = \"statefulset\"\nboot = \"8s\"",
			`{ at = "2m", do = "rollout", who = "app", kind = "statefulset" }`, "tune", `^KEEP THE CURRENT SETTINGS.*KIP-848 No`,
		},
		{"an autoscaler in a broker log", flapping, "", "analyze", `grew and shrank at least twice, between 4 and 7 members.*7 rebalances.*autoscaling`},
		{"an autoscaler in reproduce", flapping, "", "reproduce", `grew and shrank at least twice.*Fix If it is an autoscaler.*stabilization window.*No setting is rated`},
		{"tune does not advise a gain that run would call none", flapping, "", "tune", `^FIX THE CAUSE[^:]*: no safe change.*heartbeat.interval.ms=1s would save`},
		{"a small gain needs no restart of its own", `pod.kind = "deployment"`, twoRollouts, "tune", `^RECOMMENDED: [1-4][.\d]*s less.*Rollout The gain is small`},
		{
			"a poll timeout may be a hang", "config.max.poll.interval.ms = 60000", `{ at = "2m", do = "stall", who = "app-2", for = "90s" }`,
			"analyze", `Fix 1 Lower max.poll.records if the consumer was busy, not blocked`,
		},
		{"a deployment without LeaveGroup", killedByGrace, rollout, "analyze", `looks like a deployment.* 1 rebalance.*on SIGTERM`},
		{"a deployment without LeaveGroup, in reproduce", killedByGrace, rollout, "reproduce", `looks like a deployment.*Fix Call .* on SIGTERM`},
		{
			"a killed pod cannot close", "pod = {}", `{ at = "2m", do = "kill", who = "app-2", every = "100s", times = 3 }`,
			"run", `app-2 crashed 3 times.*Fix Find why the process died`,
		},
		{
			"the brokers' limit leaves no margin", kip848, `{ at = "2m", do = "pause", who = "app-2", for = "55s" }`,
			"tune", `longest session timeout that the brokers allow.*to use 1m30s`,
		},
		{"a deployment that loses members", oneAssignor, switchAssignor, "analyze", `^INCONCLUSIVE: app shrank from 4 members to 1.*new consumers fail`},
		{"a deployment that loses members, in reproduce", oneAssignor, switchAssignor, "reproduce", `now has only 1.*Fix If that is not intended, search the logs of the new consumers.*INCONSISTENT_GROUP_PROTOCOL`},
		{"a stall may be a hang", kip848 + "config.max.poll.interval.ms = 60000", hang, "run", `only if the stall is slow work`},
		{"a stall may be a hang, in tune", kip848 + "config.max.poll.interval.ms = 60000", hang, "tune", `Warning Allow .* only if the stall is slow`},
		{
			"an outage should fail over", "", `{ at = "2m", do = "drop", who = "app-1", for = "80s" }`,
			"run", `Fix Fix the network fault: check firewalls, proxies and idle timeouts. Option`,
		},
		{
			"run and tune raise a short session timeout alike", `client = "sarama"`, `{ at = "2m", do = "pause", who = "app-1", for = "14s" }`,
			"run", `session.timeout.ms=30s`,
		},
		{
			"a crowded screen names the second fault", `client = "kafkajs"`,
			`{ at = "1m", do = "broker-restart", broker = "coordinator(app)", down = "60s", graceful = false },
			{ at = "4m", do = "rolling-restart", who = "app", graceful = false, down = "8s", gap = "45s" }`,
			"run", `Also coordinator failover`,
		},
		{"an outage should fail over, in lint", "", `{ at = "2m", do = "drop", who = "app-1", for = "80s" }`, "lint", `Fix: fix the network fault`},
		{
			"a crash loop cannot leave", kip848, `{ at = "2m", do = "crash-loop", who = "app-1", up = "20s", down = "10s" }`,
			"lint", `Fix: stop the crash loop`,
		},
		{
			"dynamic membership beside a long session timeout", "static = true\npod = {}\nconfig.session.timeout.ms = 120000", rollout,
			"run", `dynamic membership[ \d.<]+helps.*Lower the session timeout to 45s too`,
		},
		{
			"dynamic Streams members have to leave", "client = \"streams\"\nstatic = true\npod.kind = \"statefulset\"\nboot = \"70s\"",
			`{ at = "2m", do = "rollout", who = "app", kind = "statefulset" }`,
			"run", `A\) dynamic, leave on close[ \d.<]+helps.*CloseOptions.*if they have state, set restore-time`,
		},
		{
			"a session timeout above Sarama's read timeout", `client = "sarama"`, `{ at = "2m", do = "pause", who = "app-1", for = "25s" }`,
			"tune", `JoinGroup fails after 30s. A longer Net.ReadTimeout`,
		},
		{
			"no longer session timeout during a crash loop", `client = "sarama"`, `{ at = "1m", do = "crash-loop", who = "app-1", up = "50s" }`,
			"tune", `Stop the crash loop.* session.timeout.ms 10s 10s `,
		},
		{
			"a restart that is refused", kip848 + "static = true\npod = {}", `{ at = "2m", do = "kill", who = "app-2" }`,
			"run", `dynamic membership[ \d.<]+helps`,
		},
		{
			"a pause fails the liveness probe", `pod.liveness = { period = "5s", failures = 3 }`,
			`{ at = "2m", do = "pause", who = "app-2", for = "25s", every = "2m" }`, "run", `liveness failureThreshold \d+[ \d.<]+helps`,
		},
		{
			"commits fail while consumers work on", `client = "sarama"`, `{ at = "2m", do = "slow-append", append = "8s", for = "2m" }`,
			"run", `^COMMITS FAILING: .* for 2m00s.*Fix the brokers`,
		},
		{
			"slow commits that succeed", `client = "sarama"`, `{ at = "2m", do = "slow-append", append = "1s", for = "2m" }`, "run", `^OK`,
		},
		{
			"static membership without a deployment", "", `{ at = "2m", do = "restart", who = "app-1", graceful = false, down = "10s" }`,
			"tune", `1 warning.*A deployment then stops partitions for`,
		},
		{
			"the liveness probe limits a pause", `pod.liveness = { period = "5s", failures = 3 }`,
			`{ at = "2m", do = "pause", who = "app-2", for = "25s" }`, "tune",
			`^RECOMMENDED, 1 warning: fewer restarts by the liveness probe.*failureThreshold: 9.*11s \(probe\).*a hung pod restarts later`,
		},
		{
			"tune drops the long session timeout with the instance IDs", "static = true\npod = {}\nconfig.session.timeout.ms = 120000", rollout,
			"tune", `session.timeout.ms=45000 .*# Remove group.instance.id.*Keep the longer session timeout if your pauses`,
		},
		{
			"a longer session timeout beside a crash", "",
			`{ at = "1m", do = "restart", who = "app-1", graceful = false, down = "54s" }, { at = "4m", do = "pause", who = "app-3", for = "53s" }`,
			"run --verbose", `session.timeout.ms=1m30s[ \d.]+trade-off`,
		},
		{
			"a deployment does not explain a long wait", `client = "kafka-python"`,
			`{ at = "1m", do = "stall", who = "app-2", for = "7m" }, { at = "2m", do = "scale", who = "app", to = 5 }`,
			"reproduce", `cooperative-sticky, if eager[ \d.]+helps`,
		},
		{
			"waits that adjoin are one outage", "static = true\npod = {}\nboot = \"20s\"\nconfig.session.timeout.ms = 180000", rollout,
			"run", `^STUCK REBALANCE: app consumed nothing for 6m`,
		},
		{
			"a kill ends a stall", "static = true\npod.kind = \"statefulset\"\npod.liveness.poll-within = \"60s\"", `{ at = "1m", do = "stall", who = "app-2", for = "4m" }`,
			"run --verbose", `stopped polling from 1m00s until its liveness probe ended the process at [23]m`,
		},
		{
			"a member that shut down is not unresponsive", "static = true\npod.kind = \"statefulset\"\nboot = \"60s\"",
			`{ at = "3m", do = "rollout", who = "app", kind = "statefulset" }`, "run", `stopped members of app timed out`,
		},
		{
			"a gain that the table lacks", "client = \"librdkafka\"\nstatic = true\nboot = \"3s\"\nconfig.group.protocol = \"consumer\"",
			`{ at = "2m", do = "restart", who = "app-2", graceful = false, down = "5s" }`, "reproduce", `Fatal errors fall`,
		},
		{
			"a longer session does not mend a crash", "static = true",
			`{ at = "1m", do = "kill", who = "app-2" }, { at = "4m", do = "start", who = "app-2" }`, "lint", `Fix: find why the process dies`,
		},
		{"a range that the client accepts", `client = "librdkafka"`, "", "tune", `session.timeout.ms 45s \w+ to 5m `},
		{
			"an outage lasts through the rebalances that fail", `client = "kafka-python"`,
			`{ at = "1m", do = "slow-append", append = "8s", for = "3m" }, { at = "90s", do = "scale", who = "app", to = 5 }`,
			"run", `^STUCK REBALANCE: app consumed nothing for 2m`,
		},
		{
			"a static member that does not restart", "static = true\nconfig.session.timeout.ms = 120000", "",
			"tune", `Outage in a crash 1\ds Outage in a crash, no restart 2m`,
		},
		{
			"one pod restarts", "", `{ at = "2m", do = "restart", who = "app-2", down = "20s" }`,
			"analyze", `^NO PROBLEM FOUND.*check for failed liveness probes`,
		},
		{
			"a member that never returns", "", `{ at = "1m", do = "stall", who = "app-2", for = "2h" }, { at = "2m", do = "scale", who = "app", to = 5 }`,
			"analyze", `so it may be hung.*Fix 1 Find what blocks`,
		},
		{
			"a fix that leaves the evictions", `client = "sarama"`, `{ at = "1m", do = "pause", who = "app-3", for = "16s", every = "2m", times = 4 }`,
			"reproduce", `pause: [^:]*If so, shorten the pauses`,
		},
		{
			"tune changes nothing beside a probe that kills pods during boot",
			"boot = { min = \"20s\", max = \"55s\" }\npod.liveness = { initial-delay = \"15s\", period = \"10s\", failures = 3 }", rollout,
			"tune", `^FIX THE CAUSE[^:]*: no safe change.*add a startup probe`,
		},
		{
			"lint names the broker's limit beside a crash", kip848,
			`{ at = "1m", do = "kill", who = "app-1" }, { at = "4m", do = "pause", who = "app-3", for = "75s" }`,
			"lint", `needs a higher group.consumer.max.session.timeout.ms`,
		},
		{
			"a session timeout below the brokers' limit", kip848 + `pauses = "g1"`,
			`{ at = "1m", do = "crash-loop", who = "app-3", up = "100s", down = "15s", until = "7m" }`, "run", `group session timeout 25s[ \d.]+trade-off`,
		},
		{
			"tune measures a shorter poll interval for a hang", `per-record = "5ms"`, `{ at = "1m", do = "stall", who = "app-2", for = "2h" }`,
			"tune", `measure your batches first .* Try max.poll.interval.ms=1m`,
		},
		{"tune lets a long outage fail over", `client = "franz-go"`, zoneOutage, "tune", `^HEALTHY CONSUMERS EVICTED.*Fix the network fault`},
		{"members that expire together are one incident", `client = "franz-go"`, zoneOutage, "analyze", `^EVICTION: app lost 3 members \(`},
		{"the same in reproduce", `client = "franz-go"`, zoneOutage, "reproduce", `^REPRODUCED: network loss or process pause in app .* 3 such events. Fix`},
		{"a hang is not only slow work", "config.max.poll.interval.ms = 60000", hang, "reproduce", `put a timeout on calls that can block`},
		{"lint on a hang", "config.max.poll.interval.ms = 60000", hang, "lint", `Fix: find what blocks .* only if the stall is slow work`},
		{"epochs are not rebalances", kip848, `{ at = "2m", do = "kill", who = "app-1" }`, "analyze", `evictions?; \d+ epoch bumps?`},
		{
			"a probe restart within the grace period", "client = \"streams\"\npod.liveness = { period = \"10s\", failures = 3 }",
			`{ at = "2m", do = "pause", who = "app-2", for = "40s" }`, "run", `Fix Make the liveness probe tolerate the longest batch, stall or pause. Shorten the pauses \(GC, CPU throttling, swap\). Option`,
		},
		{
			"a coordinator move that disturbs nobody", "", `{ at = "2m", do = "broker-restart", broker = "coordinator(app)", graceful = false, down = "40s" }`,
			"analyze", keptItsMembers,
		},
		{
			"evictions during failed writes are one incident", `client = "franz-go"`, failedWrites,
			"analyze", `^BROKER ERROR.*Impact Downtime unknown; 3 healthy evictions.*__consumer_offsets. Also`,
		},
		{"failed writes are one event", `client = "franz-go"`, failedWrites, "reproduce", `Rebalances: 1\d\d logged, 1\d\d simulated`},
		{"no timeout cures failed writes", `client = "franz-go"`, failedWrites, "tune", `^HEALTHY CONSUMERS EVICTED.*Fix the brokers`},
		{"retries of one write are listed once", `client = "franz-go"`, failedWrites, "explain", `Rebalances 4 to \d+ have the same cause`},
		{
			"without the pauses, none remain", `pauses = { every = "20s", for = "3s" }`, `{ at = "2m", do = "pause", who = "app-2", for = "70s" }`,
			"run", `Without the pauses: <0.1 partition-minutes`,
		},
		{
			"a catch-up batch belongs to the fault before it", `client = "franz-go"` + "\n" + kip848 + `per-record = "60ms"`,
			`{ at = "2m", do = "drop", who = "app-2", for = "80s" }`, "explain", `Root cause.*network fault \(app-2\)[ \d.]+startup`,
		},
		{
			"a deployment is dated by its first stop", "static = true\npod.kind = \"statefulset\"\nboot = \"8s\"",
			`{ at = "2m", do = "rollout", who = "app", kind = "statefulset" }, { at = "7m", do = "broker-restart", broker = "coordinator(app)", down = "45s" }`,
			"analyze", `Deployment or shutdown \(00:02:\d\d\)`,
		},
		{
			"an autoscaler that flaps within a minute", `client = "kafka-python"
pod = {}
autoscaler = { min = 4, max = 10, stabilization = "0s", demand = [
  { at = "45s", members = 10 }, { at = "90s", members = 4 }, { at = "135s", members = 10 }, { at = "180s", members = 4 },
  { at = "225s", members = 10 }, { at = "270s", members = 4 }, { at = "315s", members = 10 }, { at = "360s", members = 4 },
] }`, "", "analyze", `grew and shrank at least \d+ times.*autoscaling`,
		},
		{
			"a wait rules out a deployment", `client = "librdkafka"`,
			`{ at = "30s", do = "stall", who = "app-2", for = "8m" }, { at = "70s", do = "restart", who = "app-4", graceful = false, down = "3m" }`,
			"reproduce", `Fix Down or busy.*Try A Shorter batches`,
		},
		{"the outage of a killed broker is unknown", `client = "sarama"`, killedBroker, "analyze", `Impact Downtime unknown`},
		{"a killed broker has a fix", `client = "sarama"`, killedBroker, "reproduce", `No consumer setting helps. Instead, check for stopped`},
		{
			"lint does not wait for a callback that hangs", kip848, `{ at = "1m", do = "slow-revoke", who = "app-2", for = "7m" }`,
			"lint", `Fix: move slow work out of the rebalance callbacks app.toml:1:1: note`,
		},
		{
			"a hang beside a worse fault", "config.max.poll.interval.ms = 60000",
			`{ at = "1m", do = "rolling-restart", who = "app", graceful = false, down = "10s", gap = "50s" },
			{ at = "6m", do = "stall", who = "app-4", for = "80s" }`, "tune", `only if the stall is slow work`,
		},
		{
			"librdkafka sends heartbeats until its poll timeout", `client = "librdkafka"`,
			`{ at = "1m", do = "stall", who = "app-2", for = "7m" }, { at = "2m", do = "scale", who = "app", to = 5 }`,
			"explain", `did not poll from 1m to 8m \(7m\) ended when`,
		},
		{
			"logs do not show the list of assignors", "",
			`{ at = "2m", do = "slow-append", append = "7s", for = "90s" }, { at = "130s", do = "scale", who = "app", to = 5 }`,
			"reproduce", `One rolling restart if the consumers list cooperative-sticky`,
		},
		{
			"the first cause keeps its fix beside a doubtful second one", `client = "kafka-go"`,
			`{ at = "1m", do = "broker-restart", broker = "coordinator(app)", down = "2m", graceful = false },
			{ at = "5m", do = "restart", who = "app-4", graceful = false, down = "1m" }`,
			"reproduce", `^REPRODUCED: coordinator move.*Fix Check for stopped`,
		},
		{
			"a completed join phase between two waits is no recovery",
			"client = \"spring\"\nstatic = true\npod = {}\nboot = \"spring-boot\"\nconfig.session.timeout.ms = 300000",
			`{ at = "30s", do = "rollout", who = "app", kind = "deployment" }`, "run --set fleet.app.count=6", `consumed nothing for 8m`,
		},
		{
			"a back-off outranks a shorter outage", "client = \"spring\"\nconfig.back-off = \"4m\"\nconfig.max.poll.interval.ms = 180000",
			`{ at = "1m", do = "kill", who = "app-1" }, { at = "3m", do = "fail-records", who = "app-2", for = "1m" }`,
			"run", `Cause app-2 slept in the error handler.*from this cause, plus [\d.]+ without progress`,
		},
		{
			"a loop outranks the stop that built its backlog", `per-record = "800ms"`,
			`{ at = "5m", do = "stop", who = "app" }, { at = "25m", do = "start", who = "app" }`,
			"run --no-verify --set duration=80m --set topic.t.rate=3/s", `^REBALANCE LOOP`,
		},
		{
			"kafkajs limits bytes, not records", "client = \"kafkajs\"\nper-record = \"120ms\"\nconfig.eachBatch = true",
			`{ at = "2m", do = "kill", who = "app-3" }`, "tune --set topic.t.backlog=8000 --set fleet.app.config.auto.offset.reset=earliest",
			`maxBytesPerPartition: \d+ \* recordBytes, // measure`,
		},
		{
			"a short session timeout is not lowered", `client = "sarama"`, `{ at = "2m", do = "kill", who = "app-3" }`,
			"run --no-verify", `Fix Find why the process died \([^)]*\)\. (Add|Next)`,
		},
		{
			"no longer poll interval for a stall that blocks a rebalance", `client = "librdkafka"` + "\nconfig.max.poll.interval.ms = 120000",
			hang + `, { at = "150s", do = "kill", who = "app-3" }`, "tune", `prolongs the scenario's outages.* max.poll.interval.ms 2m 2m `,
		},
		{
			"members that retry commits have no short timeout", `client = "kafka-python"`,
			`{ at = "2m", do = "fail-append", error = "NOT_ENOUGH_REPLICAS", for = "4m" },
{ at = "160s", do = "restart", who = "app-2", down = "10s" }`, "run", `^STUCK.* Cause Writes to __consumer_offsets`,
		},
		{
			"a deployment that empties the group", "", `{ at = "2m", do = "restart", who = "app", down = "2s" }`,
			"analyze", `took 6s in total. The group was empty in between`,
		},
		{
			"a scale-up after a complete deployment", "pod = {}", `{ at = "1m", do = "rollout", who = "app", kind = "deployment" },
{ at = "7m", do = "scale", who = "app", to = 6 }`, "analyze", `it needs no fix. (Routine|Collect)`,
		},
		{
			"one pod that crashes twice", kip848, `{ at = "2m", do = "restart", who = "app-2", down = "1m", graceful = false },
{ at = "5m", do = "restart", who = "app-2", down = "1m", graceful = false }`, "run", `^CONSUMER LOST: app-2 timed out twice`,
		},
		{
			"a pause that a rebalance can overlap", "", `{ at = "2m", do = "restart", who = "app-3", down = "5s" },
{ at = "130s", do = "pause", who = "app-1", for = "70s" }`, "lint", `Fix: shorten the interruption`,
		},
		{
			"a new coordinator does not hear from a dead member", "", killedBroker + `, { at = "122s", do = "kill", who = "app-4" }`,
			"explain", `app-4 was killed \S+ the session of app-4 expired`,
		},
		{
			"a stall beside a network fault", "", `{ at = "1m", do = "drop", who = "app-1", for = "70s" },
{ at = "70s", do = "stall", who = "app-4", for = "390s" }`, "lint", `slow work; but a rebalance can overlap it`,
		},
		{
			"a hang in a deployment with new pod names", "client = \"spring\"\npod = {}\nboot = \"20s\"",
			`{ at = "110s", do = "stall", who = "app-2", for = "4m" }, ` + rollout, "analyze", `hung or busy before it stopped`,
		},
		{"no full stop for a crash loop", crashingPods, oneKeepsDying, "run", `cooperative-sticky[ \d.]+undecided`},
		{"no full stop for a crash loop, in tune", crashingPods, oneKeepsDying, "tune", `^FIX THE CAUSE.* Current Safe range `},
		{
			"no longer session for a static KIP-848 restart", kip848 + "static = true", `{ at = "2m", do = "restart", who = "app-2", down = "50s" }`,
			"lint", `Fix: restart sooner, or remove group.instance.id app.toml:1:1: note`,
		},
		{
			"several slow members and no load", "per-record = \"200ms\"\nconfig = { enable.auto.commit = false, max.poll.records = 200 }",
			`{ at = "1m", do = "stall", who = "app-3", for = "7m" }, { at = "2m", do = "rolling-restart", who = ["app-1", "app-2"], down = "10s", gap = "30s" }`,
			"reproduce --verbose", `cooperative, if short batches[ \d./]+depends`,
		},
		{
			"a rollout kills a hung consumer", "pod = {}\nboot = \"30s\"",
			`{ at = "110s", do = "stall", who = "app-2", for = "20m" }, ` + rollout, "run", `Cause app-2 stopped polling from 1m50s until it exited at \S+ A rebalance`,
		},
		{
			"an expiry long after a move is another fault", kip848, `{ at = "1m", do = "move-coordinator", group = "app" },
{ at = "7m", do = "pause", who = "app-2", for = "70s" }`, "analyze --verbose", `All causes.*Session (timeout|expired)`,
		},
		{"tune names the lesser fault too", "", hang + `, { at = "6m", do = "kill", who = "app-3" }`, "tune", `Cause Stall.*Also: crash`},
		{
			"a loop under overload", "per-record = \"200ms\"\nconfig.max.poll.interval.ms = 60000", "",
			"run", `^REBALANCE LOOP.*150% of capacity`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir()) // long paths would crowd the screen
			input := "app.toml"
			save(t, input, fmt.Sprintf(`duration = "9m"
brokers.count = 3
topic = [{ name = "t", partitions = 8, rate = "30/s" }]
event = [%s]
[[fleet]]
name = "app"
topics = ["t"]
count = 4
start.every = "300ms"
%s
`, c.events, c.fleet))
			args := strings.Fields(c.command)
			if args[0] == "reproduce" || args[0] == "analyze" {
				log, err := simulate("run", input, "--no-verify", "--format", "broker-log")
				if err != nil {
					t.Fatal(err)
				}
				if input = "server.log"; args[0] == "reproduce" {
					args = append(args, "-o", "incident.toml")
				}
				save(t, input, log)
			}
			text, err := simulate(append(args, input)...)
			if err != nil {
				t.Fatal(err)
			}
			if !regexp.MustCompile(c.want).MatchString(strings.Join(strings.Fields(text), " ")) {
				t.Errorf("no match for %s in\n%s", c.want, text)
			}
		})
	}
}
