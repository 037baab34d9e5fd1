package remedy

import (
	"strings"
	"testing"
	"time"

	"simulate/internal/answer"
	"simulate/sim/scenario"
)

func load(t *testing.T, fleet, events string, changes ...scenario.Change) (*scenario.Scenario, *scenario.Fleet) {
	t.Helper()
	var overrides []scenario.Override
	for _, c := range changes {
		o, err := scenario.ParseOverride(c.Key + "=" + c.Value)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	s, _, err := scenario.Load("test.toml", []byte(`duration = "20m"
topic = [{ name = "t", partitions = 6, rate = "300/s" }]
event = [{ at = "10s", do = "commit", who = "w" }, `+events+`]
[[fleet]]
name = "w"
topics = "t"
count = 3
`+fleet), overrides...)
	if err != nil {
		t.Fatal(err)
	}
	return s, &s.Fleets[0]
}

func TestSessionTimer(t *testing.T) {
	const crash = `{ at = "5m", do = "kill", who = "w-1" },`
	pause := func(length string) string {
		return `{ at = "2m", do = "pause", who = "any(w)", for = "` + length + `" },`
	}
	for _, c := range []struct {
		name, fleet, events string
		required            time.Duration
		undecided           string
	}{
		{"both sides", "", crash + pause("12s"), 18 * time.Second, ""},
		{"no pause", "", crash, 0, "no pause, so"},
		{"no crash", "", pause("12s"), 18 * time.Second, "no consumer crash, so"},
		{"the margin is limited to the current one", "", crash + pause("35s"), 42 * time.Second, ""},
		{"a timeout that expires today is raised", `config = { "session.timeout.ms" = "10s" }`, crash + pause("12s"), 18 * time.Second, ""},
		{"an outage counts as a crash", "", pause("10m") + pause("4s"), 6 * time.Second, ""},
		{"static restart", "static = true", `{ at = "2m", do = "restart", who = "w-1", down = "20s" }`, 30 * time.Second, "no pause and no consumer crash"},
		{"a stalled kafkajs handler sends no heartbeats", "client = \"kafkajs\"\nconfig = { handlerHeartbeat = \"3s\" }",
			crash + `{ at = "2m", do = "stall", who = "w-2", for = "50s" }`, 75 * time.Second, ""},
		{"kafkajs handlers block heartbeats", "client = \"kafkajs\"\nper-record = \"50s\"", crash + pause("1s"), 75 * time.Second, ""},
	} {
		s, f := load(t, c.fleet, c.events)
		timer := Expose(s, f, Usual).Session
		if got := timer.Required(answer.Margin).Truncate(time.Second); got != c.required {
			t.Errorf("%s: has to tolerate %v, want %v", c.name, got, c.required)
		}
		if got := timer.Undecided(); !strings.Contains(got, c.undecided) || (got == "") != (c.undecided == "") {
			t.Errorf("%s: undecided is %q, want %q", c.name, got, c.undecided)
		}
	}
}

func TestLoadAndBatch(t *testing.T) {
	s, f := load(t, `per-record = "25ms"`, "")
	if load, batch := Load(s, f), FullBatch(s, f); load != 2.5 || batch != 12500*time.Millisecond {
		t.Errorf("load %v and batch %v, want 2.5 and 12.5s", load, batch)
	}
}

func TestStretchCopies(t *testing.T) {
	s, _ := load(t, `pauses = { every = "1m", for = "2s" }`, `{ at = "2m", do = "restart", who = "w-1", down = "20s" }`)
	before := s.TOML()
	longer := Stretch(s)
	if longer.Events[1].Down.A != 30*time.Second || longer.Fleets[0].Pauses[0].For.A != 3*time.Second || s.TOML() != before {
		t.Errorf("stretched:\n%s\noriginal:\n%s", longer.TOML(), s.TOML())
	}
}

func TestSnippetAndRollout(t *testing.T) {
	const class = "partition.assignment.strategy=\\\n  org.apache.kafka.clients.consumer.CooperativeStickyAssignor"
	for _, c := range []struct{ client, want, rollout string }{
		{"java", "session.timeout.ms=20000\n" + class, "already list"},
		{"java-2.8", "session.timeout.ms=20000\n" + class, "Two rolling restarts"},
		{"java-2.0", "session.timeout.ms=20000", "One rolling restart"},
		{"spring", "spring.kafka.consumer.properties.session.timeout.ms=20000\nspring.kafka.consumer.properties." + class, "already list"},
		{"streams", "main.consumer.session.timeout.ms=20000", "One rolling restart"},
		{"librdkafka", "session.timeout.ms=20000\npartition.assignment.strategy=cooperative-sticky", "Full stop"},
		{"franz-go", "kgo.SessionTimeout(20 * time.Second),\nkgo.Balancers(kgo.CooperativeStickyBalancer()),", "One rolling restart"},
		{"sarama", "config.Consumer.Group.Session.Timeout = 20 * time.Second\nconfig.Consumer.Group.Rebalance.GroupStrategies = " +
			"[]sarama.BalanceStrategy{\n  sarama.NewBalanceStrategyCooperativeSticky()}", "Two rolling restarts"},
		{"kafkajs", "sessionTimeout: 20000,", "One rolling restart"},
		{"kafka-go", "SessionTimeout: 20 * time.Second,", "One rolling restart"},
		{"kafka-python", "session_timeout_ms=20000,\npartition_assignment_strategy=[CooperativeStickyAssignor],", "Full stop"},
		{"aiokafka", "session_timeout_ms=20000,", "One rolling restart"},
	} {
		client := `client = "` + c.client + `"`
		_, before := load(t, client, "")
		changes := []scenario.Change{{Key: Path(before, SessionKey), Value: "20s"}}
		if CanCooperate(before) {
			changes = append(changes, scenario.Change{Key: Path(before, AssignorKey), Value: Cooperative})
		}
		_, after := load(t, client, "", changes...)
		if _, lines, rest := Snippet(after, changes); strings.Join(lines, "\n") != c.want || len(rest) > 0 {
			t.Errorf("%s: got %q and %v, want %q", c.client, lines, rest, c.want)
		}
		if got, _ := Restarts(before, after); !strings.Contains(got, c.rollout) {
			t.Errorf("%s: rollout is %q, want %q", c.client, got, c.rollout)
		}
	}
}

func TestOverlappingPauses(t *testing.T) {
	s, f := load(t, `pauses = { every = { mean = "6h" }, for = "12s" }`, "")
	usual, extreme := Expose(s, f, Usual).Pause, Expose(s, f, Extreme).Pause
	if usual != 12*time.Second || extreme < 21*time.Second || extreme > 24*time.Second {
		t.Errorf("the longest pause is usually %v and at worst %v, want 12s and nearly two in a row", usual, extreme)
	}
}

func TestStretchedFaultsStillEnd(t *testing.T) {
	s, _ := load(t, "", `{ at = "10m", do = "stall", who = "w-1", for = "8m" }, { at = "10m", do = "stall", who = "w-2", for = "10m" }`)
	events := Stretch(s).Events
	transient, _ := events[1].For.Longest()
	permanent, _ := events[2].For.Longest()
	if transient != 9*time.Minute+53*time.Second || permanent != 15*time.Minute {
		t.Errorf("with 10m left, the stalls last %v and %v", transient, permanent)
	}
}

func TestInFile(t *testing.T) {
	for file, want := range map[string]string{
		"a/application-prod.yaml":  "a/application-prod.yaml|a.b: 1|c:|  d,|  e",
		"a/application.properties": `a/application.properties|a.b=1|c=\|  d,\|  e`,
		"deployment.yaml":          `deployment.yaml (adapt the keys to its syntax)|a.b=1|c=\|  d,\|  e`,
	} {
		where, lines := InFile(file, springProperties, []string{"a.b=1", `c=\`, `  d,\`, "  e"})
		if got := where + "|" + strings.Join(lines, "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// kafka.ReaderConfig has no Timeout field, so that line would not compile.
func TestKafkaGoRequestTimeoutIsAComment(t *testing.T) {
	f := &scenario.Fleet{Name: "a"}
	f.Plan.Client = "kafka-go"
	_, lines, _ := Snippet(f, []scenario.Change{{Key: Path(f, RequestKey), Value: "65s"}})
	if len(lines) != 2 || !strings.HasPrefix(lines[0], "//") || !strings.HasPrefix(lines[1], "// set ConsumerGroupConfig.Timeout to 65 * time.Second") {
		t.Errorf("got %q", lines)
	}
}

func TestJoinWarning(t *testing.T) {
	for fleet, warns := range map[string]bool{
		`client = "sarama"`: false,
		`client = "sarama"` + "\nconfig.session.timeout.ms = 45000":   true,
		`client = "aiokafka"` + "\nconfig.session.timeout.ms = 45000": true,
		`config.session.timeout.ms = 45000`:                           false, // Java waits for the rebalance timeout
	} {
		if _, f := load(t, fleet, ""); (JoinWarning(f, &Exposure{}) != "") != warns {
			t.Errorf("%s: the warning is %q", fleet, JoinWarning(f, &Exposure{}))
		}
	}
}
