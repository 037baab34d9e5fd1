package diagnosis

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/brokerlog"
	"simulate/internal/diagnosis/finding"
	"simulate/scenarios"
	"simulate/sim"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// logFiles has the lines of each file.
type logFiles map[string][]string

// read returns the analysis, and how far each file is still ahead of the broker's.
func (l logFiles) read(t *testing.T, ahead map[string]time.Duration) (*incident.Analysis, map[string]time.Duration) {
	t.Helper()
	files := fstest.MapFS{}
	for name, lines := range l {
		files[name] = &fstest.MapFile{Data: []byte(strings.Join(lines, ""))}
	}
	r, err := logs.Open(slices.Sorted(maps.Keys(l)), nil, logs.Options{FS: files, Ahead: ahead})
	if err != nil {
		t.Fatal(err)
	}
	a, err := incident.Analyze(t.Context(), r, incident.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return a, a.OtherZones(r.Sources)
}

func (l logFiles) worst(t *testing.T) finding.Incident {
	t.Helper()
	a, ahead := l.read(t, nil)
	if ahead != nil {
		a, _ = l.read(t, ahead)
	}
	_, in := Worst(a, incident.Options{})
	return in
}

func (l logFiles) verdict(t *testing.T) finding.Verdict { return l.worst(t).Findings[0].Verdict }

func (l logFiles) answer(t *testing.T) string {
	in := l.worst(t)
	return fmt.Sprintln(in.Findings[0].Verdict, in.Findings[0].Summary, in.Title, in.Downtime, in.HealthyEvictions)
}

func simulatedLog(t *testing.T, name string) []string {
	t.Helper()
	text, _ := scenarios.Read(name)
	s, _, err := scenario.Load(name, text)
	if err != nil {
		t.Fatal(err)
	}
	var all trace.Memory
	if _, err := sim.Run(t.Context(), s, &all); err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	if err := brokerlog.Write(&log, all.Events, 0); err != nil {
		t.Fatal(err)
	}
	return slices.Collect(strings.Lines(log.String()))
}

// labLogs returns the logs of an incident in the lab.
func labLogs(t *testing.T, name string) logFiles {
	paths, _ := filepath.Glob("../lab/testdata/incidents/" + name + "/*.log.gz")
	files := logFiles{}
	for _, path := range paths {
		files[strings.TrimSuffix(filepath.Base(path), ".gz")] = slices.Collect(strings.Lines(string(plainText(t, path))))
	}
	return files
}

func TestOrderWithinAMillisecondChangesNoAnswer(t *testing.T) {
	const stamp = len("[2026-01-01 00:00:00,000]")
	random := rand.New(rand.NewPCG(4, 4))
	for _, name := range []string{"slow-poll", "crash-loop", "vicious-circle", "gc-pause-long", "rolling-restart", "kip-848/rollback"} {
		lines := simulatedLog(t, name)
		want := logFiles{"server.log": lines}.answer(t)
		for n := range 10 {
			direction := 1 - n%2*2
			random.Shuffle(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
			slices.SortStableFunc(lines, func(a, b string) int { return direction * strings.Compare(a[:stamp], b[:stamp]) })
			if got := (logFiles{"server.log": lines}).answer(t); got != want {
				t.Errorf("%s, order %d:\ngot  %swant %s", name, n, got, want)
			}
		}
	}
}

func TestRotationChangesNoAnswer(t *testing.T) {
	for _, name := range []string{"alerts", "ledger", "stock"} {
		whole := labLogs(t, name)
		want := whole.answer(t)
		for tenths := 1; tenths < 10; tenths++ {
			rotated, suffix := logFiles{}, []string{".log.1", ".log.2026-11-30", "-2026-11-30.0.log"}[tenths%3]
			for file, lines := range whole {
				at := len(lines) * tenths / 10
				rotated[strings.TrimSuffix(file, ".log")+suffix], rotated[file] = lines[:at], lines[at:]
			}
			if got := rotated.answer(t); got != want {
				t.Errorf("%s, split at %d0%%:\ngot  %swant %s", name, tenths, got, want)
			}
		}
	}
}

func TestMissingMiddleFileClearsNoGroup(t *testing.T) {
	lines := simulatedLog(t, "gc-pause-long")
	// Only generations show that whole rebalances are missing, so the first file must have one.
	first := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "generation") })
	for from := first + 1; from < len(lines); from++ {
		for to := from + 1; to < len(lines); to++ {
			if (logFiles{"a.log": lines[:from], "b.log": lines[to:]}).verdict(t) == finding.NoProblem {
				t.Errorf("no problem found without lines %d to %d", from+1, to)
			}
		}
	}
}

func TestShortBrokerLogClearsNoGroup(t *testing.T) {
	for _, name := range []string{"billing", "clicks", "ledger", "mailer", "orders"} {
		files := labLogs(t, name)
		lines := files["server.log"]
		if !files.verdict(t).Problem() {
			continue
		}
		// One consumer's log is enough, even if it only waited for another.
		maps.DeleteFunc(files, func(file string, _ []string) bool { return !strings.HasPrefix(file, name+"-1_") })
		for at, line := range lines {
			if !strings.Contains(line, "Assignment received") {
				continue
			}
			for part, kept := range map[string][]string{"up to": lines[:at+1], "after": lines[at+1:]} {
				if files["server.log"] = kept; files.verdict(t) == finding.NoProblem {
					t.Errorf("%s: no problem found with the broker's log %s line %d", name, part, at+1)
				}
			}
		}
	}
}

const someMember = "c1-6f1c0000-0000-4000-8000-000000000001"

func brokerLine(at, text string) string { return "[2026-01-01 00:" + at + "] INFO " + text + "\n" }

func clientLine(at, text string) string {
	return brokerLine(at, "[Consumer clientId=c1, groupId=g] "+text)
}

func TestShortClientLogProvesNoRestart(t *testing.T) {
	files := logFiles{
		"server.log": {
			brokerLine("00:00,000", "Preparing to rebalance group g in state PreparingRebalance with old generation 0 "+
				"(reason: Adding new member "+someMember+" with group instance id c1; client reason: not provided)."),
			brokerLine("00:03,000", "Stabilized group g generation 1 with 1 members."),
			brokerLine("00:03,010", "Assignment received from leader "+someMember+" for group g for generation 1. "+
				"The group has 1 members, 1 of which are static."),
			brokerLine("02:00,000", "Static member with groupInstanceId=c1 and unknown member id joins group g in Stable state. "+
				"Replacing previously mapped member "+someMember+" with this groupInstanceId."),
		},
		"client.log": {clientLine("00:03,002",
			"Successfully joined group with generation Generation{generationId=1, memberId='"+someMember+"', protocol='range'}")},
	}
	if files.verdict(t) != finding.Inconclusive {
		t.Error(files.answer(t))
	}
}

func TestPollTimeoutAtTheStartCountsOnce(t *testing.T) {
	const reason = "consumer poll timeout has expired."
	files := logFiles{
		"client.log": {clientLine("00:00,000", reason+" This means the time between subsequent calls to poll() was longer "+
			"than the configured max.poll.interval.ms")},
		"server.log": {brokerLine("00:00,002",
			"[Group g] Member "+someMember+" has left group through explicit `LeaveGroup` request; client reason: "+reason)},
	}
	if got := files.answer(t); !strings.Contains(got, "lost 1 member") {
		t.Error(got)
	}
}

func TestAKnownClockOffsetIsNoGapInTheBrokerLog(t *testing.T) {
	const ahead, end = 20 * time.Second, logs.Instant(1e15)
	join := incident.ClientJoin{Generation: logs.Unknown, Sent: end.Add(ahead)}
	g := &incident.Group{Spans: []incident.Span{{Until: end}}, Clients: []incident.Client{{Joins: []incident.ClientJoin{join}}}}
	if got := brokerLogMisses(g); got != "ends before" {
		t.Errorf("without an offset: %q", got)
	}
	g.Clients[0].Offset = &incident.Offset{Low: ahead, High: ahead}
	if got := brokerLogMisses(g); got != "" {
		t.Errorf("with an offset: %q", got)
	}
}

func TestRestartsInOneFileAreSeenUnderTheConsumerProtocol(t *testing.T) {
	apart, joined := labLogs(t, "alerts"), logFiles{}
	maps.DeleteFunc(apart, func(file string, _ []string) bool { return !strings.HasPrefix(file, "alerts-1_") })
	for _, file := range slices.Sorted(maps.Keys(apart)) {
		joined["app.log"] = append(joined["app.log"], apart[file]...)
	}
	// The estimates differ, because each file counts with its largest assignment.
	if got, want := joined.worst(t).Title, apart.worst(t).Title; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestJobThatSkipsARunKeepsItsSchedule(t *testing.T) {
	const hour = logs.Instant(time.Hour)
	if text, exact := pattern([]logs.Instant{hour, 2 * hour, 4 * hour, 5 * hour}); text != "" || !exact {
		t.Errorf("got %q and exact=%t, want a schedule without a stated interval", text, exact)
	}
}
