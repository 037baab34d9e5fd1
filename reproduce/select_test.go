package reproduce

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/sim/scenario"
)

// longLog returns the broker log of four members with some events.
func longLog(duration, fleet, events string) []byte {
	return must(brokerLog(loaded(fmt.Appendf(nil, `duration = %q
topic = [{ name = "t", partitions = 12 }]
fleet = [{ name = "app", topics = ["t"], count = 4, start = { every = "200ms" }, %s }]
event = [%s]`, duration, fleet, events))))
}

func fromFile(t *testing.T, text []byte, o Options) *Result {
	t.Helper()
	o.skipFixes = true
	o.Reread = func() (incident.Source, error) {
		return logs.Open([]string{logs.Stdin}, bytes.NewReader(text), logs.Options{})
	}
	return must(From(t.Context(), readLog(text), o))
}

const killAndStall = `{ at = "1h", do = "restart", who = "app-1", graceful = false, down = "3s" },
	{ at = "3h", do = "stall", who = "app-2", for = "9m" }`

func TestWorstIncidentIsRebuilt(t *testing.T) {
	text := longLog("4h", "static = false", killAndStall)
	for number, want := range map[int]string{0: "[stall]", 1: "[stall]", 2: "[restart]", WholeLog: "[restart stall]"} {
		r := fromFile(t, text, Options{Incident: number})
		if got := verbs(r); got != want || r.Report.Verdict != Reproduced || r.Report.Selection.Partial != (number != WholeLog) {
			t.Errorf("incident %d: %s, %s, %+v; want %s", number, r.Report.Verdict, got, r.Report.Selection, want)
		}
	}
}

// The members' kind and number are logged only when they join, hours before the incident.
func TestMembersComeFromTheEarlierLog(t *testing.T) {
	for _, fleet := range []string{"static = true", `config = { group.protocol = "consumer" }`} {
		r := fromFile(t, longLog("4h", fleet, `{ at = "3h", do = "pause", who = "app-2", for = "70s" }`), Options{})
		fleets := loaded(r.Text).Fleets
		if r.Report.Verdict != Reproduced || len(fleets) != 1 || fleets[0].Count != 4 || fleets[0].Static != (fleet == "static = true") {
			t.Errorf("%s:\n%s", fleet, r.Text)
		}
	}
}

func TestIncidentBeyondTheKeptEvents(t *testing.T) {
	const deployments = `{ at = "20m", do = "rolling-restart", who = "app", down = "2s", gap = "25s", every = "1h", times = 70 },`
	text := longLog("73h", "static = false", deployments+`{ at = "72h", do = "stall", who = "app-2", for = "9m" }`)
	if _, err := From(t.Context(), readLog(text), Options{}); !strings.Contains(fmt.Sprint(err), `--since "2026-01-04 00:05`) {
		t.Errorf("a log that cannot be read again: %v", err)
	}
	if r := fromFile(t, text, Options{}); verbs(r) != "[stall]" || r.Report.Verdict != Reproduced || r.Report.Members != 4 {
		t.Errorf("%s", r.Text)
	}
}

func TestStormIsRebuiltFromItsBeginning(t *testing.T) {
	text := longLog("10h", "static = false", `{ at = "1h", do = "pause", who = "app-2", for = "60s", every = "2m" }`)
	r := fromFile(t, text, Options{Assume: incident.FaultPause, Budget: 3})
	paused := slices.ContainsFunc(loaded(r.Text).Events, func(e scenario.Event) bool { return e.Do == scenario.Pause })
	if !r.Report.Selection.Truncated || !paused || r.Report.Rebalances.Logged > mostRebalances || r.Report.Verdict == NotReproduced {
		t.Errorf("%+v, %+v, %s", r.Report.Selection, r.Report.Rebalances, r.Report.Verdict)
	}
}
