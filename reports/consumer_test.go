package reports_test

import (
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"simulate/internal/runner"
	"simulate/reports"
	"simulate/reports/internal/reporttest"
	"simulate/scenarios"
	"simulate/tuning"
)

func TestConsumerGroupsKeepTheSchema(t *testing.T) {
	t.Chdir("internal/reporttest") // it reads the schemas from there
	schema := reporttest.Compile(t, "run")
	for _, name := range scenarios.In("kip-848") {
		r := run(t, runner.Open(name, scenarios.Read))
		reporttest.KeepsSchema(t, schema, name, func(w io.Writer) error { return reports.JSON(w, r) })
		if screen := firstScreen(t, r); strings.Contains(screen, "another reason") || strings.Contains(screen, " session.timeout.ms") {
			t.Errorf("%s: classic wording in\n%s", name, screen)
		}
	}
}

func tuned(t *testing.T, fleet string, budget int, compare bool) tuning.Tune {
	t.Helper()
	source := runner.Source{Name: "a", Text: []byte(`duration = "4m"
topic = [{ name = "t", partitions = 6 }]
event = [{ at = "1m", do = "kill", who = "a-1" }]
[[fleet]]
name = "a"
topics = ["t"]
count = 3
config.session.timeout.ms = 20000
` + fleet)}
	return search(t, source, budget, compare)
}

func search(t *testing.T, source runner.Source, budget int, compare bool) tuning.Tune {
	t.Helper()
	base, err := source.Load()
	if err != nil {
		t.Fatal(err)
	}
	s := tuning.Search{Study: tuning.Study{Base: base, Load: source.Load}, Replications: 5, Parallel: 2, Budget: budget, CompareProtocols: compare}
	result, _, err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestProtocolComparison(t *testing.T) {
	t.Chdir("internal/reporttest") // it reads the schemas from there
	schema := reporttest.Compile(t, "tune")
	for fleet, want := range map[string]string{
		"":                    "No: it has .* more downtime .* consumer 45s, 5s .* To keep a 20s session timeout, lower group.consumer.min",
		`client = "franz-go"`: `Add kgo.ServerSideBalancer\(\) [^=]* stays classic. .* The group's`,
		"static = true":       "UNRELEASED_INSTANCE_ID",
		`client = "kafkajs"`:  "No: kafkajs does not support",
		"[broker]\ngroup.consumer.min.session.timeout.ms = 10000": "consumer 20s, 5s",
		"[broker]\ngroup.consumer.migration.policy = 'disabled'":  "all consumers must stop first",
	} {
		result := tuned(t, fleet, 0, true)
		reporttest.KeepsSchema(t, schema, fleet, func(w io.Writer) error { return reports.TuneJSON(w, result) })
		var text, page strings.Builder
		if err := errors.Join(reports.TuneText(&text, result, reports.TextOptions{All: true}), reports.TuneHTML(&page, result)); err != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(want).MatchString(strings.Join(strings.Fields(text.String()), " ")) || !strings.Contains(page.String(), "KIP-848") {
			t.Errorf("%s: want %q in\n%s", fleet, want, &text)
		}
	}
}

func TestProtocolComparisonChangesNothingElse(t *testing.T) {
	for _, budget := range []int{40, 130, 400} {
		with, without := tuned(t, "", budget, true), tuned(t, "", budget, false)
		if with.Runs > budget {
			t.Errorf("%d runs with a budget of %d", with.Runs, budget)
		}
		with.Protocols, with.Runs = nil, without.Runs
		if with.Production != nil {
			with.Production.ShortRuns = without.Production.ShortRuns
		}
		if diff := cmp.Diff(without, with); diff != "" {
			t.Error(diff)
		}
	}
}

func tuneText(t *testing.T, source runner.Source) string {
	t.Helper()
	var b strings.Builder
	if err := reports.TuneText(&b, search(t, source, 0, true), reports.TextOptions{All: true}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

func TestStaticCrashIsReportedAlike(t *testing.T) {
	source := runner.Source{Name: "a", Text: []byte(`duration = "4m"
topic = [{ name = "t", partitions = 6 }]
fleet = [{ name = "a", topics = ["t"], count = 3, static = true, pod = {}, config.group.protocol = "consumer" }]
event = [{ at = "1m", do = "restart", graceful = false, down = "10s", who = "a-1" }]`)}
	var b strings.Builder
	if err := reports.Text(&b, run(t, source), reports.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if text := b.String(); strings.Contains(text, "FENCED") || !strings.Contains(text, "rejected with UNRELEASED_INSTANCE_ID") {
		t.Errorf("wrong error in\n%s", text)
	}
	checkScreen(t, tuneText(t, source), "RECOMMENDED, 1 warning: no more fatal errors", "Remove group.instance.id", "Longest graceful restart 3")
}

func TestFatalErrorThatNoSettingCures(t *testing.T) {
	source := runner.Source{Name: "a", Text: []byte(`duration = "2m"
broker.group.max.size = 2
topic = [{ name = "t", partitions = 6 }]
fleet = [{ name = "a", topics = ["t"], count = 3 }]`)}
	checkScreen(t, tuneText(t, source), "CONSUMERS FAIL", "GROUP_MAX_SIZE_REACHED")
}

func TestMigrationStepsAppearWhenItWins(t *testing.T) {
	brief := func(source runner.Source) string {
		var b strings.Builder
		if err := reports.TuneText(&b, search(t, source, 0, true), reports.TextOptions{}); err != nil {
			t.Fatal(err)
		}
		return strings.Join(strings.Fields(b.String()), " ")
	}
	// The classic protocol needs a full stop to stop waiting for the stale member.
	crash := runner.Source{Name: "a", Text: []byte(`duration = "5m"
topic = [{ name = "t", partitions = 12 }]
fleet = [{ name = "a", topics = ["t"], count = 6, client = "librdkafka", pod.kind = "deployment" }]
event = [{ at = "1m", do = "restart", who = "a-1", graceful = false, down = "10s", per-day = 0.3 }]`)}
	checkScreen(t, brief(crash), "KEEP", "KIP-848 Yes:", "Set group.protocol=consumer")
	text := brief(sourceOf(orders))
	checkScreen(t, text, "", "KIP-848 No:")
	checkAbsent(t, text, "group.protocol=consumer")
}
