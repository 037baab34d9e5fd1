package main

import (
	"testing"

	"simulate/internal/testenv"
)

func deploymentWith(container string) string {
	return "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: repo}\nspec:\n  template:\n    spec:\n      containers:\n" +
		"        - name: repo\n          image: repo:1\n          " + container + "\n"
}

// In each repository, the application runs with a session timeout of 12s.
func TestTheAdviceGoesWhereTheApplicationReadsIt(t *testing.T) {
	const resources = "repo/src/main/resources/"
	for name, c := range map[string]struct {
		files  map[string]string
		advice []string
	}{
		"a profile of Quarkus": {map[string]string{resources + "application.properties": `quarkus.application.name=app
mp.messaging.incoming.t.connector=smallrye-kafka
mp.messaging.incoming.t.group.id=app
mp.messaging.incoming.t.session.timeout.ms=30000
%prod.mp.messaging.incoming.t.session.timeout.ms=12000`},
			[]string{"%prod.mp.messaging.incoming.t.session.timeout.ms=", "mp.messaging.incoming.t.max.poll.interval.ms="}},
		"an inheriting block of Alpakka": {map[string]string{resources + "application.conf": `
akka.kafka.consumer.kafka-clients { session.timeout.ms = 30000 }
events: ${akka.kafka.consumer} { kafka-clients { group.id = app, session.timeout.ms = 12000 } }`},
			[]string{"events.kafka-clients.session.timeout.ms=", "events.kafka-clients.max.poll.interval.ms="}},
		"a default of Micronaut": {map[string]string{
			resources + "application.yml": "micronaut.application.name: app\nkafka.consumers.app.session.timeout.ms: 12000\n",
			"repo/src/main/java/App.java": `import io.micronaut.configuration.kafka.annotation.*;
@KafkaListener(groupId = "app", sessionTimeout = "45s") class App {}`,
		}, []string{"kafka.consumers.app.session.timeout.ms: "}},
		"a flag of Go": {map[string]string{
			"repo/k8s/app.yaml": deploymentWith("args: [-session-timeout, 12s]"),
			"repo/main.go": `package main
import "github.com/segmentio/kafka-go"
var session = flag.Duration("session-timeout", 30*time.Second, "")
var reader = kafka.NewReader(kafka.ReaderConfig{GroupID: "app", SessionTimeout: *session})`,
		}, []string{"Change the value of session-timeout"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for path, text := range c.files {
				save(t, path, text)
			}
			wantAll(t, screenOf(t, "init", "--from", "repo"), "session.timeout.ms = 12000")
			testenv.Long(t)
			wantAll(t, flatOutput("tune", "repo", "--longest-pause", "20s", "--longest-batch", "6m", "-q"), c.advice...)
		})
	}
}

func TestTuneJudgesNoTimeoutOfAGroupThatNeverForms(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for fleet, want := range map[string]string{
		fleetOf("java", 3, "50s", false) + "\npod.liveness = {}":                   "FIX THE CAUSE",
		fleetOf("franz-go", 3, "0s", false) + "\nconfig.session.timeout.ms = 4000": "RECOMMENDED",
	} {
		saveLog(t, twelvePartitions, fleet, "")
		screen := flatOutput("tune", "app.toml", "-q")
		wantAll(t, screen, want, "Longest pause survived no group", "Safety floor no group")
		wantNone(t, screen, "instead of 0s")
	}
}

func TestLintsFixForIdleMembersCanBeRolledOut(t *testing.T) {
	t.Chdir(t.TempDir())
	const fix = "partition.assignment.strategy=roundrobin,range"
	for _, client := range []string{"java", "kafka-python", "sarama", "librdkafka"} {
		save(t, "app.toml", `duration = "15m"
topic = [{ name = "a", partitions = 3 }, { name = "b", partitions = 3 }]
fleet = [{ name = "app", topics = ["a", "b"], count = 6, client = "`+client+`", config.partition.assignment.strategy = "range" }]
`+eventAt("2m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "30s"`))
		wantAll(t, flatOutput("lint", "app.toml"), fix)
		rolled := screenOf(t, "run", "app.toml", "--no-verify", "--set", "event.1.config."+fix)
		wantNone(t, rolled, "INCONSISTENT_GROUP_PROTOCOL", "idle")
	}
}
