package tuning

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"simulate/sim/random"
	"simulate/sim/scenario"
)

// releasedSweep plans the sweep that wrote testdata/released, with pairs of
// replacements in its scenario.
func releasedSweep(t *testing.T, o Options, replace ...string) *Sweep {
	t.Helper()
	text := released(t, "gc-pause-long.toml")
	edited := strings.NewReplacer(replace...).Replace(text)
	if replace != nil && edited == text {
		t.Fatalf("%q changes nothing", replace)
	}
	study, err := studyOf(t, edited, "session.timeout.ms=10s,30s")
	if err != nil {
		t.Fatal(err)
	}
	o.Design, o.Program, o.Replications = GridDesign, "a later build", max(o.Replications, 4)
	s, err := study.New(o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func released(t *testing.T, name string) string {
	return string(read(t, filepath.Join("testdata/released", name), "").Text)
}

func stateFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "state.jsonl")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestResumeAcrossBuilds(t *testing.T) {
	current := stateFile(t, "")
	finish(t, releasedSweep(t, Options{}), current, 1)
	for build, text := range map[string]string{"released": released(t, "state.jsonl"), "current": string(read(t, current, "").Text)} {
		for name, c := range map[string]struct {
			text    string
			sweep   *Sweep
			refused string
		}{
			"same":              {text, releasedSweep(t, Options{}), ""},
			"two writers":       {text + text, releasedSweep(t, Options{}), ""},
			"more replications": {text, releasedSweep(t, Options{Replications: 6}), ""},
			"other base":        {text, releasedSweep(t, Options{Base: []string{"session.timeout.ms=30s"}}), ""},
			"reworded":          {text, releasedSweep(t, Options{}, `description = "`, `description = "New. `), ""},
			"other topic":       {text, releasedSweep(t, Options{}, "partitions = ", "partitions = 1"), "a different scenario"},
			"other model":       {strings.Replace(text, `"shard":`, `"model":99,"shard":`, 1), releasedSweep(t, Options{}), "simulation model 99"},
		} {
			t.Run(build+"/"+name, func(t *testing.T) {
				path := stateFile(t, c.text)
				store, err := c.sweep.Open(path)
				if !strings.HasPrefix(string(read(t, path, "").Text), c.text) {
					t.Error("stored runs were lost")
				}
				done, _ := c.sweep.Progress()
				if c.refused != "" {
					if err == nil || !strings.Contains(err.Error(), c.refused) || !strings.Contains(err.Error(), "kept") || done > 0 {
						t.Fatalf("got %v and %d runs, want %s", err, done, c.refused)
					}
					return
				}
				if err != nil || done != 8 {
					t.Fatalf("resumed %d of 8 runs: %v", done, err)
				}
				if err := c.sweep.Run(t.Context(), 1, store.Add); err != nil || store.Close() != nil {
					t.Fatal(err)
				}
				stored, err := Merge([]File{read(t, path, "state")})
				if err == nil && build == "released" {
					stored.ClientModel = c.sweep.ClientModel // a released header has no such note
				}
				if err != nil || bytesOf(t, stored) != bytesOf(t, c.sweep) {
					t.Errorf("the file does not give the report of the sweep: %v", err)
				}
			})
		}
	}
}

func TestModelVersion(t *testing.T) {
	s := releasedSweep(t, Options{})
	if err := s.take([]byte(released(t, "state.jsonl"))); err != nil {
		t.Fatal(err)
	}
	if !s.repeats() {
		t.Error("results differ from the release: undo the change, or increase modelVersion and record testdata/released again")
	}
	s.cells[0].Loaded.Scenario.Fleets[0].Pod = &scenario.Pod{}
	if modelVersion(s.cells) == s.Model {
		t.Error("released runs with pods must not be reused")
	}
}

func TestRunsOfAnOlderModelResumeOnlyIfUnchanged(t *testing.T) {
	corrected := func() *Sweep {
		s := releasedSweep(t, Options{})
		s.Model++
		return s
	}
	path := stateFile(t, "")
	finish(t, releasedSweep(t, Options{}), path, 1)
	changed := stateFile(t, regexp.MustCompile(`("values":\[)[^,]*`).ReplaceAllString(string(read(t, path, "").Text), "${1}77"))
	if _, err := corrected().Open(changed); err == nil || !strings.Contains(err.Error(), "simulation model 0, not 1") {
		t.Errorf("changed results: got %v", err)
	}
	s := corrected()
	store, err := s.Open(path)
	if done, _ := s.Progress(); err != nil || done != 8 || store.Close() != nil {
		t.Fatalf("resumed %d of 8 runs: %v", done, err)
	}
	if merged, err := Merge([]File{read(t, path, "state")}); err != nil || merged.Model != s.Model {
		t.Errorf("the file was not upgraded: %v", err)
	}
}

func TestMergeAcrossBuilds(t *testing.T) {
	path := stateFile(t, "")
	finish(t, releasedSweep(t, Options{Shard: Shard{2, 2}}), path, 1)
	if _, err := Merge([]File{{"old", []byte(released(t, "shard-1.jsonl"))}, read(t, path, "new")}); err != nil {
		t.Error(err)
	}
}

func TestStateIsLocked(t *testing.T) {
	path := stateFile(t, "")
	first, err := releasedSweep(t, Options{}).Open(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := releasedSweep(t, Options{}).Open(path); err == nil || !strings.Contains(err.Error(), "another sweep") {
		t.Errorf("a second sweep got %v", err)
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	finish(t, releasedSweep(t, Options{}), path, 1)
}

func TestStoredRunsOfSampledLibrdkafkaRecordsAreOutdated(t *testing.T) {
	cells := releasedSweep(t, Options{}).cells[:1]
	s := cells[0].Loaded.Scenario
	s.Topics[0].Backlog, s.Fleets[0].Plan.Client, s.Fleets[0].Plan.Processing = 100, "librdkafka", random.Constant(0)
	before := modelVersion(cells)
	s.Fleets[0].Plan.PerRecord = random.Uniform(time.Millisecond, time.Second)
	if after := modelVersion(cells); before > 4 || after <= 4 {
		t.Errorf("model %d with a distribution, and %d without", after, before)
	}
}
