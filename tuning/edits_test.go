package tuning

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/sim/scenario"
)

// editProject writes a project, and returns group g with the edits for two of its timeouts.
func editProject(t *testing.T, files map[string]string) (*scenario.Fleet, []Snippet) {
	t.Helper()
	t.Chdir(t.TempDir())
	files["build.gradle"], files[".env"] = "", "SESSION_TIMEOUT_MS=45000"
	files["s.toml"] = `duration = "1m"
topic = [{ name = "t", partitions = 2 }]
fleet = [{ name = "g", topics = ["t"], config-from = ["."], config-consumer = "g", config-profile = ["prod"] }]`
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	loaded, err := runner.Open("s.toml", nil).Load()
	if err != nil {
		t.Fatal(err)
	}
	f := &loaded.Scenario.Fleets[0]
	edits, _ := snippets(loaded.Scenario, f, []scenario.Change{
		{Key: remedy.Path(f, remedy.SessionKey), Value: "20s"}, {Key: remedy.Path(f, remedy.RequestKey), Value: "15s"},
	})
	return f, edits
}

func TestPastedEditsSetOnlyTheRecommendedValues(t *testing.T) {
	const (
		file     = "application.properties"
		own      = "spring.kafka.consumer.properties."
		variable = "=${SESSION_TIMEOUT_MS}\n"
		session  = own + "session.timeout.ms" + variable
		profile  = "#---\nspring.config.activate.on-profile="
	)
	for name, text := range map[string]string{
		"two settings":       session + own + "request.timeout.ms" + variable,
		"producer's setting": session + "spring.kafka.producer.properties.max.block.ms" + variable,
		"unrelated setting":  session + "http.timeout" + variable,
		"common key":         "spring.kafka.properties.session.timeout.ms=60000\nspring.kafka.properties.request.timeout.ms=60000",
		"common sibling":     "spring.kafka.properties.session.timeout.ms" + variable,
		"misspelled key":     own + "session-timeout-ms" + variable,
		"documents":          session + profile + "prod\n" + own + "session.timeout.ms=60000\n" + profile + "dev",
	} {
		t.Run(name, func(t *testing.T) {
			text = "spring.kafka.consumer.group-id=g\n" + text
			_, edits := editProject(t, map[string]string{file: text})
			want := "[" + own + "session.timeout.ms=20000 " + own + "request.timeout.ms=15000]"
			if len(edits) != 1 || !strings.HasPrefix(edits[0].Where, file) || fmt.Sprint(edits[0].Lines) != want {
				t.Fatalf("got %v, want %s in %s", edits, want, file)
			}
			lines := strings.Split(text, "\n")
			after := len(lines) // unless the edit names a line
			_, _ = fmt.Sscanf(edits[0].Where, file+" (the document with line %d)", &after)
			lines[after-1] += "\n" + strings.Join(edits[0].Lines, "\n")
			f, _ := editProject(t, map[string]string{file: strings.Join(lines, "\n")})
			if c := f.Plan.Config; c.SessionTimeout != 20*time.Second || c.RequestTimeout != 15*time.Second {
				t.Errorf("after %v, the timeouts are %v and %v", edits, c.SessionTimeout, c.RequestTimeout)
			}
		})
	}
}

func TestEditsNameTheOtherGroupsThatTheyReach(t *testing.T) {
	_, edits := editProject(t, map[string]string{
		"application.properties": "spring.kafka.consumer.properties.session.timeout.ms=${SESSION_TIMEOUT_MS}",
		"Listeners.java": `import org.springframework.kafka.annotation.KafkaListener;
class Listeners {
  @KafkaListener(topics = "t", groupId = "g") void a(String s) {}
  @KafkaListener(topics = "t", groupId = "audit", properties = {"heartbeat.interval.ms=20000"}) void b(String s) {}
  @KafkaListener(topics = "t", groupId = "own", properties = {"session.timeout.ms=50000", "request.timeout.ms=9000"})
  void c(String s) {}
}`,
	})
	want := "[{.env [SESSION_TIMEOUT_MS=20000 # That can also affect group audit. " +
		"# It then fails unless you lower its heartbeat.interval.ms (20000).]} " +
		"{application.properties [spring.kafka.consumer.properties.request.timeout.ms=15000 # That can also affect group audit.]}]"
	if got := fmt.Sprint(edits); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
