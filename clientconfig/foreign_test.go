package clientconfig

import (
	"fmt"
	"strings"
	"testing"
)

func TestMisreadInputs(t *testing.T) {
	const group = "spring.kafka.consumer.group-id=orders\n"
	for _, c := range []struct{ name, text, want string }{
		{"Config.kt", `ConsumerConfig.GROUP_ID_CONFIG to "orders",`, "group = orders"},
		{"Config.java", `props.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 21000);`, "session.timeout.ms = 21000"},
		{"consumer.py", `Consumer({"group.id": "orders"})`, "source for librdkafka"},
		{"logstash.conf", "input {\n  kafka {\n    group_id => \"orders\"\n  }\n}\n", "Logstash"},
		{"template.yaml", "apiVersion: template.openshift.io/v1\nkind: Template\n", "oc process"},
		{"kustomization.yaml", "replicas: [{name: orders, count: 8}]\n", "kubectl kustomize"},
		{"a.yml", "acme.kafka.listener.scans: {group-id: orders, shared-group: false}\n", "group = orders"},
		{"a.properties", "spring.kafka.consumer.concurrency=5\n", "write spring.kafka.listener.concurrency"},
		{"a.properties", group + "spring.lifecycle.timeout-per-shutdown-phase=2m\n", "shutdown-timeout = 120000"},
		{"a.properties", `spring.kafka.streams.application-id=orders
spring.kafka.streams.properties.main.consumer.session.timeout.ms=60000
spring.kafka.streams.properties.consumer.session.timeout.ms=10000
`, "session.timeout.ms = 60000"},
		{"worker.properties", "group.id=connect\nconfig.storage.topic=c\nconnect.protocol=eager\n", "always cooperative"},
		{"worker.properties", "group.id=connect\nconfig.storage.topic=c\nmax.poll.interval.ms=600000\n", "write consumer.max.poll.interval.ms"},
		{"worker.properties", "group.id=connect\nconfig.storage.topic=c\nmax.poll.records=10\n", "write consumer.max.poll.records"},
		{"pod.yaml", `kind: Pod
spec:
  containers:
    - args: ["--spring.kafka.consumer.properties.session.timeout.ms=60000"]
      env: [{name: SPRING_KAFKA_CONSUMER_PROPERTIES_SESSION_TIMEOUT_MS, value: "10000"}]
`, "session.timeout.ms = 60000"},
	} {
		files := []File{{Name: c.name, Text: []byte(c.text)}}
		if kustomization.MatchString(c.name) {
			files = append(files, File{Name: "application.properties", Text: []byte(group)})
		}
		config, err := ReadFiles(files, Options{})
		got := fmt.Sprint(err)
		if err == nil {
			got = printed(config)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q in:\n%s", c.name, c.want, got)
		}
	}
}

func TestProfileOverridesBaseInAnyOrder(t *testing.T) {
	const key = "spring.kafka.consumer.properties.session.timeout.ms="
	base := File{Name: "application.properties", Text: []byte(key + "10000")}
	prod := File{Name: "application-prod.properties", Text: []byte(key + "60000")}
	for _, files := range [][]File{{base, prod}, {prod, base}} {
		c, err := ReadFiles(files, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if s, _ := c.Find("session.timeout.ms"); s.Value != int64(60000) {
			t.Errorf("with %s first: got %v, want 60000", files[0].Name, s.Value)
		}
	}
}
