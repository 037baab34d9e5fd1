package diagnosis

import (
	"bytes"
	"context"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis/finding"
	"simulate/internal/testenv"
)

// recording is the events of one group, from the logs of its broker, of its clients, or of both.
type recording struct {
	name   string
	files  []string
	events []logs.Event
}

// recordings returns those of the lab, and in a long test also those beside the repository.
var recordings = sync.OnceValues(func() ([]recording, error) {
	dirs, _ := filepath.Glob("../lab/testdata/incidents/*")
	if testenv.Scale(0, 1) > 0 {
		for _, pattern := range []string{"live/*/run1", "live-consumer/*/run1", "live-clients/*-*"} {
			more, _ := filepath.Glob("../../../shared/" + pattern)
			dirs = append(dirs, more...)
		}
	}
	var all []recording
	for _, dir := range dirs {
		both, _ := filepath.Glob(dir + "/*.log*")
		clients := slices.DeleteFunc(slices.Clone(both), ofBroker)
		brokers := slices.DeleteFunc(slices.Clone(both), func(path string) bool { return !ofBroker(path) })
		for view, files := range [][]string{brokers, clients, both} {
			if len(files) == 0 {
				continue
			}
			events, err := readEvents(files, logs.Options{})
			if err != nil {
				return nil, err
			}
			if events = oneGroup(events); len(events) > 1 {
				all = append(all, recording{dir + []string{" (broker)", " (clients)", ""}[view], files, events})
			}
		}
	}
	return all, nil
})

func ofBroker(path string) bool {
	name := filepath.Base(path)
	return strings.HasPrefix(name, "server") || strings.HasPrefix(name, "broker") || strings.HasPrefix(name, "coordinator")
}

func readEvents(files []string, o logs.Options) (events []logs.Event, err error) {
	r, err := logs.Open(files, nil, o)
	if err != nil {
		return nil, err
	}
	err = r.Each(context.Background(), func(e *logs.Event) error {
		events = append(events, *e)
		last := &events[len(events)-1]
		last.List, last.Partitions = slices.Clone(e.List), slices.Clone(e.Partitions)
		return nil
	})
	return events, err
}

// oneGroup gives the group of the events a fixed name. It returns nothing if there are several groups.
func oneGroup(events []logs.Event) []logs.Event {
	name := ""
	for i := range events {
		if e := &events[i]; e.Group != "" {
			if name != "" && e.Group != name {
				return nil
			}
			name, e.Group = e.Group, "orders"
		}
	}
	if name == "" {
		return nil
	}
	return slices.DeleteFunc(events, func(e logs.Event) bool { return e.At == logs.NoTime })
}

func allRecordings(t *testing.T) []recording {
	t.Helper()
	all, err := recordings()
	if err != nil || len(all) == 0 {
		t.Fatalf("%d recordings, error %v", len(all), err)
	}
	return all
}

// problems returns the incidents of the events that are a problem.
func problems(events []logs.Event) (all []finding.Incident) {
	fold := incident.NewFold(incident.Options{})
	for i := range events {
		fold.Add(&events[i])
	}
	for _, g := range fold.Analysis().Groups {
		all = append(all, Incidents(&g, incident.Options{})...)
	}
	return slices.DeleteFunc(all, func(in finding.Incident) bool { return !in.Findings[0].Verdict.Problem() })
}

func titles(incidents ...[]finding.Incident) []string {
	var list []string
	for _, in := range slices.Concat(incidents...) {
		list = append(list, in.Title)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// followedBy appends events after a gap, as further files.
func followedBy(first, second []logs.Event, gap time.Duration) []logs.Event {
	shift, sources := first[len(first)-1].At.Sub(second[0].At)+gap, int32(0)
	for i := range first {
		sources = max(sources, first[i].Place.Source+1)
	}
	all := slices.Concat(first, second)
	for i := len(first); i < len(all); i++ {
		all[i].At, all[i].Place.Source = all[i].At.Add(shift), all[i].Place.Source+sources
	}
	return all
}

// Two recordings with hours or days between them give both verdicts and no third. Some of them are healthy runs.
func TestJoinedLogsGiveBothVerdicts(t *testing.T) {
	testenv.Long(t)
	all, random := allRecordings(t), rand.New(rand.NewPCG(1, 1))
	for _, a := range all {
		b := all[random.IntN(len(all))]
		if filepath.Dir(a.files[0]) == filepath.Dir(b.files[0]) {
			continue // they have the same member IDs
		}
		gap := time.Duration(1+random.IntN(100)) * time.Hour
		got, want := titles(problems(followedBy(a.events, b.events, gap))), titles(problems(a.events), problems(b.events))
		if !slices.Equal(got, want) {
			t.Errorf("%s, %v, %s:\ngot  %q\nwant %q", a.name, gap, b.name, got, want)
		}
	}
}

func TestUnrelatedLinesChangeNoVerdict(t *testing.T) {
	unrelated := []string{
		"INFO GET /orders/17 200 in 3ms", "WARN retrying the payment gateway", "ERROR [Producer clientId=p] Expiring 1 record(s)",
		"INFO [LocalLog partition=orders-1] Rolled new log segment at offset 7 (kafka.log.LocalLog)",
	}
	random := rand.New(rand.NewPCG(2, 2))
	for _, r := range allRecordings(t)[:30] {
		files := fstest.MapFS{}
		var names []string
		for _, path := range r.files {
			var text bytes.Buffer
			for line := range bytes.Lines(plainText(t, path)) {
				if stamp, _, ok := bytes.Cut(line, []byte("] ")); ok && line[0] == '[' && random.IntN(3) == 0 {
					text.WriteString(string(stamp) + "] " + unrelated[random.IntN(len(unrelated))] + "\n")
				}
				text.Write(line)
			}
			name := strings.TrimSuffix(filepath.Base(path), ".gz")
			files[name], names = &fstest.MapFile{Data: text.Bytes()}, append(names, name)
		}
		events, err := readEvents(names, logs.Options{FS: files})
		if got, want := titles(problems(oneGroup(events))), titles(problems(r.events)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q and error %v, want %q", r.name, got, err, want)
		}
	}
}

func plainText(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	plain, err := logs.Decode(path, bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	if data, err = io.ReadAll(plain); err != nil {
		t.Fatal(err)
	}
	return data
}

// statedFaults returns the faults that incidents state as fact.
func statedFaults(incidents []finding.Incident) (stated []incident.FaultKind) {
	for _, in := range incidents {
		for _, f := range in.Findings {
			// An outage names both the brokers and the network.
			if f.Rank > 0 && len(f.Candidates) == 0 && f.Name != string(finding.Unreachable) {
				stated = append(stated, incident.GroupFaults(in.Group.Faults)[f.Rank-1][0].Kinds[0])
			}
		}
	}
	return stated
}

// Without its start, its end or one client's file, a log may be less certain, but states no other fault as fact.
func TestLessEvidenceIsNotOtherEvidence(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 3))
	for _, r := range allRecordings(t) {
		possible := faultsIn(r.events)
		for range testenv.Scale(10, 4) {
			at, file := 1+random.IntN(len(r.events)-1), int32(random.IntN(len(r.files)))
			parts := map[string][]logs.Event{"start": r.events[at:], "end": r.events[:at]}
			if !ofBroker(r.files[file]) {
				parts[r.files[file]] = slices.DeleteFunc(slices.Clone(r.events), func(e logs.Event) bool { return e.Place.Source == file })
			}
			for removed, events := range parts {
				stated := statedFaults(problems(events))
				if i := slices.IndexFunc(stated, func(k incident.FaultKind) bool { return !slices.Contains(possible, k) }); i >= 0 {
					t.Errorf("%s without its %s (event %d) states %s; the whole log has %v", r.name, removed, at, stated[i], possible)
				}
			}
		}
	}
}

// faultsIn returns the candidates of all faults in the events.
func faultsIn(events []logs.Event) (kinds []incident.FaultKind) {
	fold := incident.NewFold(incident.Options{})
	for i := range events {
		fold.Add(&events[i])
	}
	for _, g := range fold.Analysis().Groups {
		for _, f := range g.Faults {
			kinds = slices.Concat(kinds, f.Kinds, f.Also)
		}
		if slices.ContainsFunc(g.Causes, func(c incident.Cause) bool { return c.Kind == incident.CoordinatorMoved }) {
			kinds = append(kinds, incident.FaultCoordinator)
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

func TestRepeatsAreFolded(t *testing.T) {
	var night, all []logs.Event
	for _, r := range allRecordings(t) {
		if strings.HasSuffix(r.name, "incidents/ledger (broker)") {
			night = r.events
		}
	}
	const nights = 40 // more than are kept one by one
	for n := range nights {
		for _, e := range night {
			e.At = e.At.Add(time.Duration(n) * 24 * time.Hour)
			all = append(all, e)
		}
	}
	got, once := problems(all), problems(night)[0]
	if len(got) != 1 || got[0].Count != nights || got[0].Pattern != finding.Daily || got[0].HealthyEvictions+got[0].MaybeHealthy != nights {
		t.Fatalf("got %+v", got)
	}
	if got[0].Title != once.Title || got[0].To.Sub(got[0].From) > time.Hour {
		t.Errorf("got %q over %v, want %q in one night", got[0].Title, got[0].To.Sub(got[0].From), once.Title)
	}
}
