package main

import (
	"os"
	"testing"

	"simulate/internal/testenv"
)

const (
	workerProperties = "group.id=workers\nconfig.storage.topic=c\nconsumer.max.poll.interval.ms=900000\nconsumer.max.poll.records=7\n"
	sinkJSON         = `{"name":"jdbc","config":{"connector.class":"JdbcSinkConnector","tasks.max":"3","topics":"t",
"consumer.override.max.poll.records":"9"}}`
	strimziSink = `kind: KafkaConnect
apiVersion: kafka.strimzi.io/v1beta2
metadata: {name: workers}
spec:
  config:
    group.id: workers
    config.storage.topic: c
    consumer.max.poll.interval.ms: 900000
    consumer.max.poll.records: 7
---
kind: KafkaConnector
apiVersion: kafka.strimzi.io/v1beta2
metadata:
  name: jdbc
  labels: {strimzi.io/cluster: workers}
spec:
  class: JdbcSinkConnector
  tasksMax: 3
  config:
    topics: t
    consumer.override.max.poll.records: 9
`
)

// connectorRepositories have a worker and a sink connector, and the line that tune writes for a long batch.
var connectorRepositories = map[string]map[string]string{
	`"consumer.override.max.poll.interval.ms": "1800000",`: {"repo/worker.properties": workerProperties, "repo/jdbc.json": sinkJSON},
	"consumer.override.max.poll.interval.ms: 1800000":      {"repo/connect.yaml": strimziSink},
}

func TestAConnectorInheritsFromItsWorkerAndGetsOverrides(t *testing.T) {
	for line, files := range connectorRepositories {
		t.Chdir(t.TempDir())
		for name, text := range files {
			save(t, name, text)
		}
		wantAll(t, screenOf(t, "init", "--from", "repo", "--consumer", "jdbc"), "max.poll.interval.ms = 900000", "max.poll.records = 9")
		if testenv.Scale(false, true) {
			screen := flatOutput("tune", "repo", "--consumer", "jdbc", "--longest-batch", "16m", "-q")
			wantAll(t, screen, "Set in the config of", line)
			wantNone(t, screen, "group.instance.id")
		}
	}
}

func TestAGroupsNameMakesItNoConnector(t *testing.T) {
	testenv.Long(t)
	initFrom(t, "consumer.properties", "group.id=connect-events\nenable.auto.commit=false\nauto.offset.reset=earliest\nsession.timeout.ms=10000\n")
	wantAll(t, flatOutput("tune", "app.toml", "-q"), "Set in consumer.properties: session.timeout.ms=")
}

func TestSeveralWorkersAreNotGuessedAt(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "repo/one.properties", workerProperties)
	save(t, "repo/two.properties", workerProperties)
	save(t, "repo/jdbc.json", sinkJSON)
	wantAll(t, warningsOf(t, "init", "app.toml", "--from", "repo", "--consumer", "jdbc"), "there are several workers")
	text, err := os.ReadFile("app.toml")
	if err != nil {
		t.Fatal(err)
	}
	wantNone(t, string(text), "900000")
}

func TestTheCrashOfAWorkerIsBlamedOnTheRebalanceDelay(t *testing.T) {
	initFrom(t, "worker.properties", "group.id=workers\nconfig.storage.topic=c\nsession.timeout.ms=30000\n")
	screen := screenOf(t, "run", "app.toml", "--no-verify")
	wantAll(t, screen, "Fix Lower scheduled.rebalance.max.delay.ms")
	wantNone(t, screen, "readiness probe")
}

func TestOnlyABackOffThatSleepsIsRead(t *testing.T) {
	for bean, sleeps := range map[string]bool{
		"new DefaultErrorHandler(new FixedBackOff(180000L, 3L))":                                                true,
		"new DefaultErrorHandler(r, new FixedBackOff(3 * 60 * 1000, FixedBackOff.UNLIMITED_ATTEMPTS))":          true,
		"new DefaultErrorHandler(r, new FixedBackOff(180000L, 3L), new ContainerPausingBackOffHandler(pauser))": false,
		"new DefaultErrorHandler(new FixedBackOff(1000L, 9223372036854775807L))":                                false,
		"new Reconnector(new FixedBackOff(180000L, 3L))":                                                        false,
	} {
		t.Chdir(t.TempDir())
		save(t, "repo/src/main/resources/application.properties", "spring.kafka.consumer.properties.max.poll.interval.ms=120000\n")
		save(t, "repo/src/main/java/App.java", `import org.springframework.kafka.annotation.KafkaListener;
class App {
  @Bean Object handler() { return `+bean+`; }
  @KafkaListener(topics = "t", groupId = "app") void on(String s) {}
}`)
		want := map[bool]string{true: "the error handler sleeps for up to 3m", false: "0 errors, 0 warnings"}[sleeps]
		wantAll(t, flatOutput("lint", "repo"), want)
	}
}
