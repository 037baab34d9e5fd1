package diagnosis

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
)

// TestDiagnose runs the transcripts in testdata. "log" diagnoses its input as one log, "lines" each line on its own.
func TestDiagnose(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "log" {
				return transcript(t, d.Input)
			}
			var out strings.Builder
			for line := range strings.Lines(d.Input) {
				out.WriteString(transcript(t, line))
			}
			return out.String()
		})
	})
}

func analyzed(t *testing.T, log string) *incident.Analysis {
	t.Helper()
	r, err := logs.Open([]string{logs.Stdin}, strings.NewReader(log+"\n"), logs.Options{})
	if err != nil {
		t.Fatal(err)
	}
	a, err := incident.Analyze(t.Context(), r, incident.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func transcript(t *testing.T, log string) string {
	t.Helper()
	a := analyzed(t, log)
	if len(a.Groups) == 0 {
		return "no group\n"
	}
	var out strings.Builder
	for i := range a.Groups {
		g := &a.Groups[i]
		for _, f := range Diagnose(g, incident.Options{}) {
			cause := f.Name
			if len(f.Candidates) > 0 {
				cause += "?"
			}
			fmt.Fprintf(&out, "%s %s: %q %s [%s]\n", behaviourOf(g).Library, f.Verdict, g.Name, f.Summary, cause)
			if f.Verdict.Problem() && len(f.Fixes)+len(f.Candidates) == 0 {
				t.Errorf("%s gives no next step for\n%s", f.Verdict, log)
			}
		}
	}
	return out.String()
}

// A fix must not name a Java setting that another library lacks.
func TestFixesUseTheLibrarysNames(t *testing.T) {
	for library := logs.Librdkafka; library < logs.NumLibraries; library++ {
		d := diagnoser{Group: &incident.Group{}, client: client{Client: answer.ClientNamed(library.String()), library: library}}
		foreign := []string{"max.poll.records", "  "}
		if library != logs.Librdkafka {
			foreign = append(foreign, "session.timeout.ms", "max.poll.interval.ms", "group.instance.id")
		}
		for _, kind := range incident.FaultKinds() {
			if kind == incident.FaultDuplicate && d.client.Instance == "" {
				continue // the library cannot have this fault
			}
			for _, fix := range append(d.fixesFor(&incident.Fault{}, kind, false), d.fixesFor(&incident.Fault{}, kind, true)...) {
				for _, name := range foreign {
					if fix.Change == "" || strings.Contains(fix.Change, name) {
						t.Errorf("%s, %s: %q", library, kind, fix.Change)
					}
				}
			}
		}
	}
}

func TestEveryCauseHasATitle(t *testing.T) {
	for kind, known := range knownCauses {
		if known.title == "" {
			t.Errorf("%s has no title", incident.CauseKind(kind))
		}
	}
}
