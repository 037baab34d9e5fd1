package advice_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"simulate/advice"
	"simulate/check"
	"simulate/internal/impact"
	"simulate/reports"
	"simulate/scenarios"
	"simulate/sim/scenario"
)

// TestAdvice prints what reports say of stuck stays, as testdata/advice.txt has it:
//
//	run
//	NAME or FILE of a scenario
//	KEY=VALUE, in any number of lines
func TestAdvice(t *testing.T) {
	datadriven.RunTest(t, "testdata/advice.txt", func(t *testing.T, d *datadriven.TestData) string {
		lines := strings.Split(d.Input, "\n")
		r := advised(t, reader(t, lines[0], lines[1:]...))
		var b bytes.Buffer
		if err := reports.Text(&b, r, reports.TextOptions{}); err != nil {
			t.Fatal(err)
		}
		return optionsPart(b.String())
	})
}

// optionsPart cuts the options out of a report.
func optionsPart(text string) string {
	return strings.Join(regexp.MustCompile(`(?m)^(Option  |No gain |Without ).*\n(.+\n)*`).FindAllString(text, -1), "")
}

// load reads a scenario with changes.
type load func(more ...scenario.Override) (check.Loaded, error)

func reader(t *testing.T, name string, changes ...string) load {
	t.Helper()
	source := check.Open(name, scenarios.Read)
	return func(more ...scenario.Override) (check.Loaded, error) {
		return source.Load(append(overrides(t, changes...), more...)...)
	}
}

func overrides(t *testing.T, changes ...string) []scenario.Override {
	t.Helper()
	var all []scenario.Override
	for _, change := range changes {
		o, err := scenario.ParseOverride(change)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, o)
	}
	return all
}

// ran runs a scenario with some more changes.
func ran(t *testing.T, read load, changes ...string) (reports.Report, *scenario.Scenario) {
	t.Helper()
	loaded, err := read(overrides(t, changes...)...)
	if err != nil {
		t.Fatal(err)
	}
	r, err := check.Run(context.Background(), loaded)
	if err != nil {
		t.Fatal(err)
	}
	return r, loaded.Scenario
}

// advised runs a scenario and looks for advice.
func advised(t *testing.T, read load) reports.Report {
	t.Helper()
	r, s := ran(t, read)
	if err := advice.Verify(context.Background(), &r, s, advice.Options{Load: read}); err != nil {
		t.Fatal(err)
	}
	return r
}

// stuckScenarios are those of the library and of testdata that have a stuck stay.
func stuckScenarios(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("testdata/*.toml")
	if err != nil {
		t.Fatal(err)
	}
	names := slices.DeleteFunc(append(scenarios.Names(), files...), func(name string) bool {
		if strings.HasPrefix(name, "studies/") {
			return true // hours with many stays of the kinds that the others have one of
		}
		r, _ := ran(t, reader(t, name))
		return !slices.ContainsFunc(r.Summary.Groups, isStuck)
	})
	if len(names) < 10 {
		t.Fatalf("only %v have stuck stays", names)
	}
	return names
}

// TestVerifyRepeats holds that the advice does not depend on how many runs go on at the same time.
func TestVerifyRepeats(t *testing.T) {
	for _, name := range []string{"slow-poll", "crash-loop", "testdata/mixed-clients.toml"} {
		runtime.GOMAXPROCS(1)
		want := advised(t, reader(t, name))
		runtime.GOMAXPROCS(4)
		got := advised(t, reader(t, name))
		if diff := cmp.Diff(want.Advice, got.Advice, cmpopts.EquateComparable(impact.Impact{})); diff != "" {
			t.Errorf("%s: one thread and four differ (-one +four)\n%s", name, diff)
		}
	}
}

// TestVerifyIsBounded holds how often a scenario runs again: never for a healthy group, and no more often than
// promised, of which the report speaks.
func TestVerifyIsBounded(t *testing.T) {
	if r := advised(t, reader(t, "first-start")); r.Advice.Runs != 0 || len(r.Advice.Stays) != 0 {
		t.Errorf("first-start: got %+v, want no runs", r.Advice)
	}
	r := advised(t, func(more ...scenario.Override) (check.Loaded, error) {
		return check.Source{Name: "many", Text: []byte(manyFreezes())}.Load(more...)
	})
	n := 0
	for _, g := range r.Advice.Groups {
		n += len(g.Options)
	}
	if n != advice.MostRuns {
		t.Errorf("got %d options, want %d", n, advice.MostRuns)
	}
	untried := 0
	for _, s := range r.Advice.Stays {
		untried += s.Untried
	}
	if untried == 0 {
		t.Error("nothing is said to be left out")
	}
}

// manyFreezes has ten groups with a stuck stay each, for which three changes help.
func manyFreezes() string {
	text := "duration = \"15m\"\n[[topic]]\nname = \"orders\"\npartitions = 4\n"
	for n := range 10 {
		text += fmt.Sprintf(`
[[fleet]]
name   = "f%[1]d"
topics = ["orders"]
count  = 2
[fleet.config]
session.timeout.ms = "2m"
[[event]]
at  = "5m"
do  = "pause"
who = "f%[1]d-2"
for = "4m"
[[event]]
at  = "5m10s"
do  = "scale"
who = "f%[1]d"
to  = 3
`, n)
	}
	return text
}

// TestVerifyInterrupted holds that an interrupt keeps the report and what was found, and shows in the verdict.
func TestVerifyInterrupted(t *testing.T) {
	read := reader(t, "leader-dies-before-sync") // takes more rounds than one
	r, s := ran(t, read)
	ctx, cancel := context.WithCancel(context.Background())
	o := advice.Options{Load: read, Progress: func(int) { cancel() }}
	if err := advice.Verify(ctx, &r, s, o); err != nil {
		t.Fatal(err)
	}
	if !r.Advice.Interrupted || len(r.Advice.Stays) == 0 || len(r.Advice.Stays[0].Trials) == 0 {
		t.Errorf("got %+v, want some advice, interrupted", r.Advice)
	}
	if v := check.Of(&r); v != check.Interrupted {
		t.Errorf("got the verdict %d, want %d", v, check.Interrupted)
	}
}

// TestVerifyUnfinished holds that a run which did not finish gets no advice, and that what a scenario refuses is not run.
func TestVerifyUnfinished(t *testing.T) {
	r, s := ran(t, reader(t, "slow-poll"))
	r.Outcome = reports.EventLimit
	if err := advice.Verify(context.Background(), &r, s, advice.Options{}); err != nil || r.Advice != nil {
		t.Errorf("got %+v and the error %v, want nothing", r.Advice, err)
	}
	r.Outcome = reports.Finished
	refuse := func(...scenario.Override) (check.Loaded, error) { return check.Loaded{}, errors.New("no") }
	if err := advice.Verify(context.Background(), &r, s, advice.Options{Load: refuse}); err != nil || r.Advice.Runs > 0 || len(r.Advice.Stays) > 0 {
		t.Errorf("got %+v and the error %v, want no runs", r.Advice, err)
	}
}

func TestVerifySkipsOnlyExpensiveRuns(t *testing.T) {
	for _, c := range []struct {
		client, rate, duration string
		compared               bool
	}{
		{"spring", "200/s", "15m", true}, // fast-forward skips its polls and commits
		{"java", "5000/s", "15m", true},
		{"java", "5000/s", "4h", false},
	} {
		text := fmt.Sprintf(`duration = %q
topic = [{name = "stock", partitions = 18, rate = %q}]
event = [{at = "3m", do = "pause", who = "stock-1", for = "50s"}]
fleet = [{name = "stock", client = %q, topics = ["stock"], count = 6, per-record = "300us"}]
`, c.duration, c.rate, c.client)
		r := advised(t, check.Source{Name: "busy", Text: []byte(text)}.Load)
		if g := r.Advice.Group("stock"); (len(g.Options) > 0) != c.compared || (g.Untried == 0) != c.compared {
			t.Errorf("%+v: %d options, %d untried", c, len(g.Options), g.Untried)
		}
	}
}
