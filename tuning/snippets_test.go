package tuning

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/sim/scenario"
)

// A value is changed where it comes from, and a new key goes to the application's file, never to a manifest.
func TestSnippetsNameThePlaceOfEachValue(t *testing.T) {
	const (
		group    = "spring.kafka.consumer.group-id: g\n"
		session  = "spring.kafka.consumer.properties.session.timeout.ms"
		request  = "spring.kafka.consumer.properties.request.timeout.ms"
		variable = "d.yaml:%d [Change the value of "
		manifest = `apiVersion: apps/v1
kind: Deployment
metadata: { name: g }
spec:
  replicas: 2
  template:
    spec:
      containers:
        - name: g
          `
	)
	env := func(name string) string {
		return "env:\n            - name: " + name + "\n              value: \"45000\""
	}
	for _, c := range []struct{ application, container, want string }{
		{group + session + ": ${SESSION:30000}", env("SESSION"),
			fmt.Sprintf(variable, 12) + "SESSION to 20000.]} {application.yml [" + request + ": 15000]"},
		{group + session + ": ${app.session}\napp.session: 45000", "image: g",
			"application.yml [app.session: 20000 " + request + ": 15000]"},
		{group + session + ": ${SESSION:30000}", "image: g", "application.yml [" + session + ": 20000 " + request + ": 15000]"},
		{group, env("SPRING_KAFKA_CONSUMER_PROPERTIES_SESSION_TIMEOUT_MS"),
			"SPRING_KAFKA_CONSUMER_PROPERTIES_SESSION_TIMEOUT_MS to 20000.]} {application.yml [" + request + ": 15000]"},
		{group, `args: ["--` + session + `=45000"]`, fmt.Sprintf(variable, 10) + session + " to 20000.]} {application.yml [" + request + ": 15000]"},
		{group, "image: g", "application.yml [" + session + ": 20000 " + request + ": 15000]"},
	} {
		t.Chdir(t.TempDir())
		for name, text := range map[string]string{"application.yml": c.application, "d.yaml": manifest + c.container, "s.toml": `duration = "1m"
topic = [{ name = "t", partitions = 2 }]
fleet = [{ name = "g", topics = ["t"], config-from = ["d.yaml", "application.yml"] }]`} {
			if err := os.WriteFile(name, []byte(text+"\n"), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		loaded, err := runner.Open("s.toml", nil).Load()
		if err != nil {
			t.Fatal(err)
		}
		f := &loaded.Scenario.Fleets[0]
		got, _ := snippets(loaded.Scenario, f, []scenario.Change{
			{Key: remedy.Path(f, remedy.SessionKey), Value: "20s"}, {Key: remedy.Path(f, remedy.RequestKey), Value: "15s"},
		})
		if !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("got  %v\nwant %s", got, c.want)
		}
	}
}

// In "val SESSION = 12.seconds", a number of milliseconds would be hours.
func TestValueInSourceCodeIsGivenInWords(t *testing.T) {
	f := &scenario.Fleet{Name: "g"}
	f.Plan.Client = "java"
	origin := scenario.Origin{File: "Timeouts.kt", Line: 4, Key: "SESSION_TIMEOUT_MS_CONFIG", Text: "12000"}
	where, lines := inLinkedFile(&scenario.Scenario{}, f, scenario.Change{Key: remedy.Path(f, remedy.SessionKey), Value: "30s"}, origin, Snippet{})
	if where != "Timeouts.kt:4" || fmt.Sprint(lines) != "[Change session.timeout.ms to 30s (30000 ms).]" {
		t.Errorf("got %s: %q", where, lines)
	}
}
