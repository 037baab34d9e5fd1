package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const ledgerManifest = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: repo}
spec:
  replicas: 3
  template:
    spec:
      terminationGracePeriodSeconds: 60
      containers:
        - {name: repo, image: repo:1}
`

const ledgerCode = `import org.apache.kafka.clients.consumer.*;
class Main { void run() {
  p.put(ConsumerConfig.GROUP_ID_CONFIG, "app");
  p.put(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG, System.getenv("POD_NAME"));
  p.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 60000);
  p.put(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, RangeAssignor.class.getName());
  p.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 100);
}}
`

// guardLedger writes a repository and its linked scenario, and returns a function that makes one edit to the original.
func guardLedger(t *testing.T) (edit func(from, to string)) {
	t.Helper()
	t.Chdir(t.TempDir())
	edit = func(from, to string) {
		save(t, "repo/app.yaml", strings.Replace(ledgerManifest, from, to, 1))
		save(t, "repo/Main.java", strings.Replace(ledgerCode, from, to, 1))
	}
	edit("", "")
	screenOf(t, "init", "guard.toml", "--from", "repo", "--link", "-q")
	return edit
}

func TestAFailedCheckNamesWhatChanged(t *testing.T) {
	testenv.Long(t)
	edit := guardLedger(t)
	var unchanged struct{ Files []struct{ Changed []any } }
	if decodeOutput(t, &unchanged, "check", "guard.toml"); unchanged.Files[0].Changed != nil {
		t.Errorf("changed without an edit: %v", unchanged.Files[0].Changed)
	}
	for _, c := range []struct{ from, to, want string }{
		{"60000", "6000", "repo/Main.java:5: session.timeout.ms is 6000 (was 60000)"},
		{"image: repo:1", "image: repo:1, env: [{name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}]", "instance-ids is random"},
		{"image: repo:1", "image: repo:1, env: [{name: POD_NAME, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]", "instance-ids is random"},
		{"image: repo:1", "image: repo:1, env: [{name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]", "instance-ids is shared"},
		{"StatefulSet", "Deployment", "repo/app.yaml:2: pod.kind is deployment (was statefulset)"},
		{"GROUP_INSTANCE_ID_CONFIG", "CLIENT_ID_CONFIG", "group.instance.id is no longer set"},
		{`System.getenv("POD_NAME")`, `"app-" + UUID.randomUUID()`, "repo/Main.java:4: instance-ids is random (was not set)"},
		{`System.getenv("POD_NAME")`, `"app-1"`, "repo/Main.java:4: instance-ids is shared (was not set)"},
	} {
		edit(c.from, c.to)
		for _, args := range [][]string{{"check"}, {"check", "--format", "tap"}, {"run", "--no-verify"}} {
			wantAll(t, flatOutput(append(args, "guard.toml")...), c.want)
		}
		if c.from != "60000" {
			wantNone(t, flatOutput("check", "guard.toml"), "sets session.timeout.ms")
		}
	}
	edit("  p.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 100);", "")
	wantAll(t, screenOf(t, "check", "guard.toml"), "1 passed", "max.poll.records is not set (was 100)")
	edit("100", "limit(all, 2)")
	wantAll(t, screenOf(t, "check", "guard.toml"), "max.poll.records has a value that the files do not show")
}

func TestReplicasMayChangeWhileTheConsumersKeepUp(t *testing.T) {
	edit := guardLedger(t)
	screenOf(t, "init", "loaded.toml", "--from", "repo", "--link", "-q", "--rate", "150/s", "--per-record", "10ms")
	edit("replicas: 3", "replicas: 4")
	wantAll(t, screenOf(t, "check", "loaded.toml"), "1 passed")
	edit("replicas: 3", "replicas: 1")
	wantAll(t, flatOutput("check", "loaded.toml"), "repo/app.yaml:5: count is 1 (was 3)", "lag(app) <=")
}

func TestALinkedLimitAllowsTheRebalancesOfMoreReplicas(t *testing.T) {
	t.Chdir(t.TempDir())
	deploy := func(replicas string) {
		save(t, "repo/app.yaml", strings.NewReplacer("StatefulSet", "Deployment", "replicas: 3", replicas).Replace(ledgerManifest))
	}
	deploy("replicas: 3")
	save(t, "repo/consumer.properties", "group.id=app\npartition.assignment.strategy=cooperative-sticky\n")
	screenOf(t, "init", "guard.toml", "--from", "repo", "--link", "-q", "--rate", "50/s", "--per-record", "10ms", "--partitions", "12")
	deploy("replicas: 6")
	wantAll(t, screenOf(t, "check", "guard.toml"), "1 passed")
}

func TestTheNamespaceInAnInstanceIDDoesNotHideThePodName(t *testing.T) {
	t.Chdir(t.TempDir())
	const env = "image: repo:1, env: [{name: NS, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]"
	save(t, "repo/app.yaml", strings.Replace(ledgerManifest, "image: repo:1", env, 1))
	save(t, "repo/consumer.properties", "group.id=${NS}-app\ngroup.instance.id=${NS}-${HOSTNAME}\n")
	wantNone(t, flatOutput("init", "--from", "repo"), "shared", "same-app")
}

func TestAManifestBesideStreamsPropertiesIsNotSkippedSilently(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	save(t, "repo/k8s/app.yaml", ledgerManifest)
	save(t, "repo/streams.properties", "application.id=repo\nsession.timeout.ms=60000\n")
	wantAll(t, screenOf(t, "init", "--from", "repo"), "app.yaml is not read")
}

func TestARenamedGroupIsNotReportedAsATypingError(t *testing.T) {
	guardLedger(t)(`"app"`, `"app-v2"`)
	_, err := simulate("check", "guard.toml")
	wantAll(t, fmt.Sprint(err), "repo/Main.java:3 renames it, and a new group has no committed offsets", `write "app-v2"`)
}

func TestABatchOfConsumeIsReportedAsNotModelled(t *testing.T) {
	t.Chdir(t.TempDir())
	const note = "num_messages of consume()"
	script := "from confluent_kafka import Consumer\nc = Consumer({'group.id': 'app'})\nc.%s(num_messages=500)\n"
	save(t, "repo/main.py", fmt.Sprintf(script, "consume"))
	wantAll(t, flatOutput("init", "--from", "repo"), note)
	save(t, "repo/main.py", fmt.Sprintf(script, "seed"))
	wantNone(t, flatOutput("init", "--from", "repo"), note)
}

func TestATimeoutInCodeIsReadOrMarkedUnknown(t *testing.T) {
	franz := func(before, value string) string {
		return "package main\nimport \"github.com/twmb/franz-go/pkg/kgo\"\nfunc main() {\n" + before +
			"\nkgo.NewClient(kgo.ConsumerGroup(\"app\"), kgo.SessionTimeout(" + value + "))\n}"
	}
	const read, script = "session.timeout.ms = 12000", "import 'kafkajs'\nimport * from './config'\nkafka.consumer({ groupId: 'app', ...%s })"
	for _, c := range []struct {
		files map[string]string
		want  string
	}{
		{map[string]string{"main.go": franz("", "12000")}, "session.timeout.ms is set here, value unknown"},
		{map[string]string{
			"main.go":  franz(`session, err := time.ParseDuration(os.Getenv("SESSION"))`, "session"),
			"app.yaml": deploymentWith("env: [{name: SESSION, value: 12s}]"),
		}, read},
		{map[string]string{"app.ts": fmt.Sprintf(script, "limits"), "config.ts": "export const limits = { sessionTimeout: 12_000 }"}, read},
		{map[string]string{"app.js": fmt.Sprintf(script, "config.limits"), "config.js": "module.exports = { limits: { sessionTimeout: 12000 } }"}, read},
		{map[string]string{"app.js": fmt.Sprintf(script, "options"), "web.js": "const options = { sessionTimeout: 12000 }"}, "session.timeout.ms = 30000"},
	} {
		t.Chdir(t.TempDir())
		for name, text := range c.files {
			save(t, "repo/"+name, text)
		}
		wantAll(t, screenOf(t, "init", "--from", "repo"), c.want)
	}
}

func TestAValueThatTheScenarioOverridesIsNoChange(t *testing.T) {
	edit := guardLedger(t)
	edit("100", "50")
	failing := []string{"run", "guard.toml", "--no-verify", "--set", "session.timeout.ms=6000"}
	wantAll(t, flatOutput(failing...), "max.poll.records is 50 (was 100)")
	wantNone(t, flatOutput(append(failing, "--set", "max.poll.records=10")...), "Changed")
	text, err := os.ReadFile("guard.toml")
	if err != nil {
		t.Fatal(err)
	}
	save(t, "guard.toml", strings.Replace(string(text), `"count=3"`, `"count"`, 1))
	_, err = simulate("show", "guard.toml")
	wantAll(t, fmt.Sprint(err), "guard.toml:", `"count" is not a baseline entry; write KEY=VALUE`)
}

func TestAnAssignorChangeThatOneRestartCannotMakeIsReported(t *testing.T) {
	edit := guardLedger(t)
	const rule = "one-step-assignor-change"
	edit("RangeAssignor", "CooperativeStickyAssignor")
	wantAll(t, flatOutput("lint", "guard.toml"), "repo/Main.java:6", rule, "two rolling restarts")
	edit("RangeAssignor.class", "List.of(CooperativeStickyAssignor.class, RangeAssignor.class)")
	wantNone(t, flatOutput("lint", "guard.toml"), rule)
	for client, needsMore := range map[string]bool{"librdkafka": true, "java": false} {
		saveLog(t, twelvePartitions, fleetOf(client, 3, "0s", false), "")
		page := flatOutput("diff", "app.toml", "--set-b", "partition.assignment.strategy=cooperative-sticky")
		if strings.Contains(page, "One rolling restart cannot take app from A to B. Full stop") != needsMore {
			t.Errorf("%s:\n%s", client, page)
		}
	}
}

func TestARandomInstanceIDIsFoundUnlessItIsAFallback(t *testing.T) {
	java := func(statements string) string {
		return "import org.apache.kafka.clients.consumer.*;\nclass A { void run() {\n" + statements + "\np.put(\"group.instance.id\", id);\n}}"
	}
	python := func(value string) string {
		return "from confluent_kafka import Consumer\nc = Consumer({'group.id': 'app', 'group.instance.id': " + value + "})\n"
	}
	const spring = "spring.kafka.consumer.group-id=app\nspring.kafka.consumer.properties.group.instance.id="
	for _, c := range []struct {
		file, text string
		random     bool
	}{
		{"A.java", java(`String id = UUID.randomUUID().toString();`), true},
		{"A.java", java(`String id = System.getenv("POD") + "-" + System.currentTimeMillis();`), true},
		{"A.java", java(`String id = String.format("app-%s", UUID.randomUUID());`), true},
		{"A.java", java(`String id = System.getenv().getOrDefault("POD", UUID.randomUUID().toString());`), false},
		{"A.java", java(`String id = pod != null ? pod : UUID.randomUUID().toString();`), false},
		{"A.java", java(`String id = UUID.nameUUIDFromBytes(pod.getBytes()).toString();`), false},
		{"A.java", java(`String id = loadOrCreate(path, UUID.randomUUID().toString());`), false},
		{"A.java", java(`String id = System.getenv("POD"); if (id == null) { id = UUID.randomUUID().toString(); }`), false},
		{"a.py", python("id") + "def other():\n    id = str(uuid.uuid4())\n", false},
		{"application.properties", spring + "${POD_NAME:local-${random.uuid}}", false},
		{"a.py", python(`f"app-{uuid.uuid4()}"`), true},
		{"a.py", python(`os.getenv("POD", str(uuid.uuid4()))`), false},
		{"a.py", python(`os.getenv("POD") or str(uuid.uuid4())`), false},
		{"a.py", python(`str(uuid.uuid5(NS, socket.gethostname()))`), false},
		{"application.properties", spring + "app-${random.uuid}", true},
		{"application.properties", spring + "${app.id}\napp.id=app-${random.int}", true},
		{"application.properties", spring + "${POD_NAME:${random.uuid}}", false},
	} {
		t.Chdir(t.TempDir())
		save(t, "repo/"+c.file, c.text)
		if page := flatOutput("lint", "repo"); strings.Contains(page, "static-id-random") != c.random {
			t.Errorf("%s\n%s", c.text, page)
		}
	}
}

func TestEveryRestartWithARandomInstanceIDLeavesAStaleMember(t *testing.T) {
	t.Chdir(t.TempDir())
	restarts := eventAt("5m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "2m"`)
	for _, client := range []string{"java", "librdkafka", "spring", "sarama"} {
		saveLog(t, twelvePartitions, fleetOf(client, 3, "0s", true)+"\ninstance-ids = \"random\"", restarts)
		expect(t, "evictions(app) == 3")
		wantAll(t, screenOf(t, "run", "app.toml"), "from a name that survives a restart", "dynamic membership")
	}
}

func TestTheConsumerProtocolIsReadWithItsConditions(t *testing.T) {
	t.Chdir(t.TempDir())
	for balancer, migrated := range map[string]bool{"CooperativeSticky": true, "RoundRobin": false} {
		save(t, "go/main.go", `package main
import "github.com/twmb/franz-go/pkg/kgo"
var c, _ = kgo.NewClient(kgo.ConsumerGroup("app"), kgo.ServerSideBalancer(), kgo.Balancers(kgo.`+balancer+`Balancer()))`)
		if page := screenOf(t, "init", "--from", "go"); strings.Contains(page, `group.protocol = "consumer"`) != migrated {
			t.Errorf("%s:\n%s", balancer, page)
		}
	}
	save(t, "py/app.py", "from confluent_kafka import Consumer\nc = Consumer({'group.id': 'app', 'group.protocol': 'consumer'})\n")
	for version, want := range map[string]string{"1.9.2": "does not start", "2.8.0": "not ready for production", "2.12.0": ""} {
		save(t, "py/requirements.txt", "confluent-kafka=="+version+"\n")
		if page := warningsOf(t, "lint", "py"); !strings.Contains(page, want) || strings.Contains(page, "upgrade") != (want != "") {
			t.Errorf("%s:\n%s", version, page)
		}
	}
}

func TestTuneNamesTheLimitThatKeepsItFromACure(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	pause := eventAt("10m", "pause", `who = "app-2"`, `for = "70s"`)
	saveLog(t, twelvePartitions, fleetOf("java", 3, "0s", false)+"\nconfig.group.protocol = \"consumer\"", pause)
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "let the brokers allow a session timeout of 2m", "group.consumer.max.session.timeout.ms")
	migration := eventAt("3m", "rolling-restart", `who = "app"`, `config.group.protocol = "consumer"`)
	saveLog(t, twelvePartitions, fleetOf("java", 3, "0s", false), migration+pause)
	page := flatOutput("tune", "app.toml", "-q")
	wantAll(t, page, "Event 1 moves the group to the consumer protocol")
	wantNone(t, page, "no reasonable setting")
}

func TestALargerBatchPutsItsMeasurementInDoubt(t *testing.T) {
	edit := guardLedger(t)
	screenOf(t, "init", "measured.toml", "--from", "repo", "--link", "-q", "--longest-batch", "40s")
	edit("100", "1000")
	wantAll(t, flatOutput("lint", "measured.toml"), "repo/Main.java:7", "measured with 100 records. With 1000, it can take 6m40s")
	wantNone(t, flatOutput("lint", "guard.toml"), "measured with")
	edit("100", "200")
	wantNone(t, flatOutput("lint", "measured.toml"), "measured with")
}

func TestEveryLinkedExpectationHasAValueUnderTheConsumerProtocol(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "repo/consumer.properties", "group.id=app\nmax.poll.records=100\n")
	screenOf(t, "init", "guard.toml", "--from", "repo/consumer.properties", "--link", "-q")
	save(t, "repo/consumer.properties", "group.id=app\nmax.poll.records=100\ngroup.protocol=consumer\n")
	page := flatOutput("check", "guard.toml")
	wantAll(t, page, "expectations")
	wantNone(t, page, "no value")
}

func TestAGracePeriodHasToFitTheMeasuredBatch(t *testing.T) {
	edit := guardLedger(t)
	edit("GROUP_INSTANCE_ID_CONFIG", "CLIENT_ID_CONFIG") // a static member does not leave anyway
	for batch, warns := range map[string]bool{"40s": false, "80s": true} {
		screenOf(t, "init", batch+".toml", "--from", "repo", "--link", "-q", "--longest-batch", batch)
		if page := flatOutput("lint", batch+".toml"); strings.Contains(page, "has 1m to shut down") != warns {
			t.Errorf("%s:\n%s", batch, page)
		}
	}
}

// A restart by a probe is graceful, so it evicts no member.
func TestAProbeThatRestartsPodsFailsTheCheck(t *testing.T) {
	edit := guardLedger(t)
	const probe = "image: repo:1, livenessProbe: {httpGet: {path: /, port: 80}, initialDelaySeconds: 30, periodSeconds: %d, failureThreshold: 2}"
	edit("image: repo:1", fmt.Sprintf(probe, 30))
	wantAll(t, flatOutput("check", "guard.toml"), "1 passed", "pod.liveness.period is 30s")
	edit("image: repo:1", fmt.Sprintf(probe, 2))
	wantAll(t, flatOutput("check", "guard.toml"), "probe_restarts(app) == 0: got 1", "a probe restarted app-")
}

func TestAProbeRestartCountsOnceForAllThreads(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, twelvePartitions, "count = 2\nclient = \"spring\"\nconfig = { concurrency = 3 }\npod = { liveness = { period = \"5s\" } }",
		eventAt("5m", "pause", `who = "app-1"`, `for = "40s"`)+"[[expect]]\nthat = \"probe_restarts(app) == 0\"\n")
	screen := flatOutput("check", "app.toml")
	wantAll(t, screen, "got 1 a probe restarted app-1 at")
	wantNone(t, screen, "rebalance 1")
}

func TestAPassedCheckShowsWhatItMayNotTest(t *testing.T) {
	edit := guardLedger(t)
	wantNone(t, flatOutput("check", "guard.toml"), "(was", "Lint warns")
	edit("  p.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 100);", "  p.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 100);\n"+
		"  p.put(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG, Integer.MAX_VALUE);")
	wantAll(t, flatOutput("check", "guard.toml"), "1 passed", "max.poll.interval.ms is 2147483647 (was not set)", "Lint warns:")
	screenOf(t, "init", "later.toml", "--from", "repo", "--link", "-q")
	source, _ := os.ReadFile("repo/Main.java")
	save(t, "repo/Main.java", strings.Replace(string(source), "100", "90", 1))
	wantAll(t, flatOutput("check", "later.toml"), "max.poll.records is 90 (was 100)")
	wantNone(t, flatOutput("check", "later.toml"), "Lint warns:")
}

// Under the consumer protocol, a revocation takes several polls.
func TestLintDoesNotWarnOfItsOwnBatchSize(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, perRecord := range []string{"650ms", "800ms", "2s", "7s"} {
		saveLoaded(t, `duration = "10m"`, 1, fmt.Sprintf("count = 6\nper-record = %q\nconfig = { group.protocol = \"consumer\" }", perRecord), "")
		fix := regexp.MustCompile(`fleet.app.config.max.poll.records=\d+`).FindString(flatOutput("lint", "app.toml"))
		if fix == "" {
			t.Fatalf("no batch size for %s per record", perRecord)
		}
		wantNone(t, flatOutput("lint", "app.toml", "--set", fix), "max.poll.interval.ms")
	}
}
