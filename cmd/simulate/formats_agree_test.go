package main

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

func decodeOutput(t *testing.T, into any, args ...string) {
	t.Helper()
	text, err := simulate(append(args, "--format", "json")...)
	if text == "" {
		t.Fatal(err)
	}
	if err := json.Unmarshal([]byte(text), into); err != nil {
		t.Fatal(err)
	}
}

func TestALetterNamesTheSameFixInEveryFormat(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	row := regexp.MustCompile(`(?m)^(?:\| )?([A-F]\) \S+ \S+)`)
	for _, events := range []string{
		eventAt("5m", "pause", `who = "app-2"`, `for = "65s"`),
		eventAt("5m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "1m"`),
		eventAt("5m", "stall", `who = "app-2"`, `for = "6m"`),
	} {
		saveLog(t, twelvePartitions, fleetOf("java", 4, "0s", false), events)
		args := []string{"reproduce", "server.log", "-o", "r.toml", "--format"}
		text, _ := simulate(append(args, "text")...)
		markdown, _ := simulate(append(args, "markdown")...)
		rows := row.FindAllStringSubmatch(text, -1)
		if rows == nil {
			t.Fatalf("no fix in\n%s", text)
		}
		for _, found := range rows {
			title, _, _ := strings.Cut(found[1], "=") // the rest may be the next column
			wantAll(t, markdown, "| "+title)
		}
		wantNone(t, markdown, "&#92;") // a continued properties line
	}
}

func TestTheJSONOfReproduceHasItsAdvice(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("java", 4, "0s", false), eventAt("5m", "pause", `who = "app-2"`, `for = "65s"`))
	var got struct {
		Answer struct {
			Headline string
			Try      *string
		}
		Fixes []struct{ ID, Label string }
	}
	decodeOutput(t, &got, "reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), got.Answer.Headline+" Cause")
	labels := map[string]string{}
	for _, fix := range got.Fixes {
		labels[fix.ID] = fix.Label
	}
	if got.Answer.Try != nil || labels["raise-session"] != "CAN HARM" {
		t.Errorf("the logs cannot decide, but the JSON says %+v", got)
	}
}

func TestTheJSONOfTuneHasItsHeadline(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	for title, events := range map[string]string{
		"MEASURE FIRST":             eventAt("5m", "drop", `who = "app-2"`, `for = "70s"`, `assumed = ["for"]`),
		"HEALTHY CONSUMERS EVICTED": eventAt("5m", "pause", `who = "app-2"`, `for = "10m"`),
	} {
		saveLog(t, twelvePartitions, fleetOf("java", 4, "0s", false), events)
		var got struct {
			Answer     struct{ Level, Title string }
			Production struct {
				Incurable []string
				Ranges    []any `json:"safe_ranges"`
			}
		}
		decodeOutput(t, &got, "tune", "app.toml", "-q")
		if p := got.Production; got.Answer.Level != "warn" || !strings.HasPrefix(got.Answer.Title, title) || len(p.Incurable) > 0 && len(p.Ranges) > 0 {
			t.Errorf("want %s, and no safe range beside an incurable fault; got %+v", title, got)
		}
	}
}

func TestEveryFormatSaysWhatIsAssumed(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, twelvePartitions, fleetOf("java", 4, "0s", false), eventAt("5m", "drop", `who = "app-2"`, `for = "70s"`, `assumed = ["for"]`))
	expect(t, "healthy_evictions(app) == 0")
	for _, format := range []string{"text", "markdown", "html", "json"} {
		wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.config.session.timeout.ms=90s", "--format", format), "the drop.")
	}
	wantAll(t, flatOutput("check", "app.toml", "--format", "tap"), "Assumed, not measured: the drop.")
}

func TestThePageOfAnalyzeListsTheOtherIncidents(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, strings.Replace(twelvePartitions, "20m", "2h", 1), fleetOf("java", 4, "0s", false),
		eventAt("5m", "stall", `who = "app-1"`, `for = "7m"`)+eventAt("90m", "pause", `who = "app-2"`, `for = "60s"`))
	wantAll(t, screenOf(t, "analyze", "server.log", "--format", "html"), "Other incidents", "process pause, network loss")
}

func TestAReproducedStallSaysThatItsTimeoutIsAssumed(t *testing.T) {
	t.Chdir(t.TempDir())
	fleet := fleetOf("java", 4, "0s", false) + "\nconfig.max.poll.interval.ms = 60000\nconfig.group.protocol = \"consumer\""
	saveLog(t, twelvePartitions, fleet, eventAt("6m", "stall", `who = "app-2"`, `for = "100s"`))
	const doubt = "only assumes max.poll.interval.ms"
	screenOf(t, "reproduce", "server.log", "-o", "r.toml")
	wantAll(t, screenOf(t, "run", "r.toml", "--no-verify"), doubt)
	screenOf(t, "reproduce", "server.log", "-o", "r.toml", "--set", "max.poll.interval.ms=60000")
	wantNone(t, screenOf(t, "run", "r.toml", "--no-verify"), doubt)
}
