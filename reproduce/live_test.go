package reproduce

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/brokerlog"
	"simulate/internal/fidelity"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/internal/testenv"
	"simulate/scenarios"
	"simulate/sim"
	"simulate/sim/assignors"
	"simulate/sim/consumers"
	"simulate/sim/coordinator"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// brokerLog runs a scenario and returns what its brokers log.
func brokerLog(s *scenario.Scenario) ([]byte, error) {
	var all trace.Memory
	if _, err := sim.RunWith(context.Background(), s, &all, sim.Options{}); err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err := brokerlog.Write(&b, all.Events, 0)
	return b.Bytes(), err
}

// debugLog is brokerLog with the coordinator's DEBUG lines.
func debugLog(s *scenario.Scenario) []byte {
	var all trace.Memory
	must(sim.RunWith(context.Background(), s, &all, sim.Options{}))
	var b bytes.Buffer
	return must(&b, brokerlog.WriteDebug(&b, all.Events, 0)).Bytes()
}

func readLog(text []byte) *Log {
	return must(Read(context.Background(), must(logs.Open([]string{logs.Stdin}, bytes.NewReader(text), logs.Options{}))))
}

func percent(part, whole int) string {
	return fmt.Sprintf("%.1f %%", 100*float64(part)/float64(max(whole, 1)))
}

// figures counts hits and cases by name.
type figures map[string][2]int

func (f figures) add(name string, hit bool) bool {
	n := f[name]
	if n[1]++; hit {
		n[0]++
	}
	f[name] = n
	return hit
}

// report prints all figures and checks those that have a minimum, in percent.
func (f figures) report(t *testing.T, least map[string]int) {
	for _, name := range slices.Sorted(maps.Keys(f)) {
		n := f[name]
		t.Logf("%s: %d of %d (%s)", name, n[0], n[1], percent(n[0], n[1]))
		if want := max(least[name], least[strings.TrimPrefix(name, consumerPart)]); 100*n[0] < want*n[1] {
			t.Errorf("%s: want at least %d %%", name, want)
		}
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func loaded(text []byte) *scenario.Scenario {
	s, _, err := scenario.Load("reproduced.toml", text)
	return must(s, err)
}

func readFiles(paths ...string) *Log {
	return must(Read(context.Background(), must(logs.Open(paths, nil, logs.Options{}))))
}

// history runs a scenario and analyses its broker log from a time on.
func history(s *scenario.Scenario, from time.Duration) *incident.Group {
	o := logs.Options{Since: logs.Instant(brokerlog.Epoch.UnixNano()).Add(from), Groups: []string{s.Fleets[0].Plan.Group}}
	reader := must(logs.Open([]string{logs.Stdin}, bytes.NewReader(must(brokerLog(s))), o))
	return &append(must(incident.Analyze(context.Background(), reader, incident.Options{})).Groups, incident.Group{})[0]
}

var logBegins = regexp.MustCompile(`The log begins at (\S+)`)

// sameRebalances reports whether the written scenario has as many rebalances for each reason as the log. A consumer
// group must also have its epochs, leaves and evictions.
func sameRebalances(want *incident.Group, r *Result) bool {
	from := must(time.ParseDuration(string(logBegins.FindSubmatch(r.Text)[1])))
	got := history(loaded(r.Text), from-Within)
	if want.UsedConsumerProtocol() && (got.EpochCount != want.EpochCount || got.LeaveCount != want.LeaveCount || !maps.Equal(got.Evicted, want.Evicted)) {
		return false
	}
	return maps.Equal(want.ByReason, got.ByReason)
}

// whatIfs change a consumer's settings. They report false if the client does not allow the change.
var whatIfs = map[string]func(*scenario.Fleet, *consumers.Config) bool{
	"session x3": func(f *scenario.Fleet, c *consumers.Config) bool {
		if c.SessionTimeout *= 3; remedy.Profile(f).PollCoversSession {
			c.MaxPollInterval = max(c.MaxPollInterval, c.SessionTimeout)
		}
		return true
	},
	"poll interval x3": func(_ *scenario.Fleet, c *consumers.Config) bool {
		c.MaxPollInterval, c.RebalanceTimeout = 3*c.MaxPollInterval, 3*c.RebalanceTimeout
		return true
	},
	"static": func(f *scenario.Fleet, _ *consumers.Config) bool {
		f.Static = f.Instance == ""
		return !remedy.Profile(f).AlwaysDynamic
	},
	"cooperative": func(f *scenario.Fleet, c *consumers.Config) bool {
		if !assignors.Cooperative(c.Assignors) {
			c.Assignors = []string{remedy.Cooperative}
		}
		return remedy.CanCooperate(f)
	},
}

type harmDone struct {
	evictions float64
	downtime  time.Duration
}

// meanHarm averages over seeds. The runs go on until every timeout has expired.
func meanHarm(s *scenario.Scenario, group string) (mean harmDone) {
	longer := *s
	longer.Duration += longestSession + time.Minute
	for n := range fixRuns {
		summary, _, err := runner.Summarize(context.Background(), runner.Loaded{Scenario: &longer}, n)
		if err != nil && !errors.Is(err, runner.ErrSpins) {
			panic(err)
		}
		if g := summary.Group(group); g != nil {
			mean.evictions += float64(len(g.Evictions))
			mean.downtime += g.Downtime
		}
	}
	return harmDone{mean.evictions / fixRuns, mean.downtime / fixRuns}
}

// responses returns in which direction evictions and downtime move under each change that the scenario allows.
func responses(s *scenario.Scenario) map[string][2]int {
	s.Jitter = new(time.Duration) // it would move events but not the starts of fleets, and so change their order
	group, partitions := s.Fleets[0].Plan.Group, s.Topics[0].Partitions
	before, all := meanHarm(s, group), map[string][2]int{}
	for name, change := range whatIfs {
		c, allowed := *s, true
		c.Fleets, c.Events = slices.Clone(s.Fleets), slices.Clone(s.Events)
		for i := range c.Fleets {
			allowed = change(&c.Fleets[i], &c.Fleets[i].Plan.Config) && allowed
		}
		for i := range c.Events {
			if e := &c.Events[i]; e.Plan != nil {
				f := scenario.Fleet{Plan: *e.Plan}
				allowed, e.Plan = change(&f, &f.Plan.Config) && allowed, &f.Plan
				if f.Static && e.Instance != nil && *e.Instance == "" {
					e.Instance = nil
				}
			}
		}
		if timers := s.ConsumerConfig(group); name == "session x3" && s.UsesConsumerProtocol() {
			timers.SessionTimeout *= 3
			c.GroupConfigs = map[string]coordinator.ConsumerConfig{group: timers}
		}
		if allowed {
			after := meanHarm(&c, group)
			all[name] = [2]int{sign(after.evictions-before.evictions, 0.5), sign(after.downtime-before.downtime, time.Duration(partitions)*time.Second)}
		}
	}
	return all
}

// trueKinds returns the names that are right for a scripted event, or nil if it is none of the classified faults.
func trueKinds(s *scenario.Scenario, e scenario.Event) []incident.FaultKind {
	switch e.Do {
	case scenario.Kill:
		if slices.ContainsFunc(s.Events, func(o scenario.Event) bool {
			return o.Do == scenario.Start && o.At > e.At && slices.Equal(o.Who, e.Who)
		}) {
			return []incident.FaultKind{incident.FaultRestart}
		}
		return []incident.FaultKind{incident.FaultCrash}
	case scenario.Stop:
		if slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return f.Instance != "" && remedy.Affects(&e, &f) }) {
			return []incident.FaultKind{incident.FaultDeployment, incident.FaultRestart} // a static member sends no LeaveGroup
		}
		return []incident.FaultKind{incident.FaultDeployment}
	case scenario.Pause, scenario.FreezeInAssign:
		return []incident.FaultKind{incident.FaultPause}
	case scenario.Drop, scenario.Reset, scenario.HoldLeaderSync:
		return []incident.FaultKind{incident.FaultNetwork}
	case scenario.Stall, scenario.SlowRevoke, scenario.SlowAssign:
		return []incident.FaultKind{incident.FaultSlow}
	case scenario.BrokerRestart, scenario.MoveCoordinator:
		return []incident.FaultKind{incident.FaultCoordinator}
	}
	return nil
}

// leavesTrace reports whether the true scenario's broker log changes when all events of one kind are removed.
func leavesTrace(s *scenario.Scenario, verb scenario.Verb) bool {
	without := *s
	without.Events = slices.DeleteFunc(slices.Clone(s.Events), func(e scenario.Event) bool { return e.Do == verb })
	if s.UsesConsumerProtocol() {
		a, b := &readLog(debugLog(s)).Analysis.Groups[0], &readLog(debugLog(&without)).Analysis.Groups[0]
		return a.EpochCount != b.EpochCount || a.FleetCount != b.FleetCount || a.TimeIn[incident.Elsewhere] != b.TimeIn[incident.Elsewhere] ||
			a.Reconciliation.Slowest.For()-b.Reconciliation.Slowest.For() > 3*time.Second
	}
	a, b := history(s, 0), history(&without, 0)
	return a.Records != b.Records || (a.TimeIn[incident.PreparingRebalance]-b.TimeIn[incident.PreparingRebalance]).Abs() > 3*time.Second
}

const (
	consumerPart     = "consumer protocol: "
	whatIfFigure     = "what-if accuracy, all logs"
	effectFigure     = "what-if accuracy, only changes that have a true effect"
	faultFigure      = "true fault listed, broker log, faults that change it"
	rebalancesFigure = "rebalance counts and reasons, broker log"
)

func (f figures) faults(t *testing.T, truth *scenario.Scenario, r *Reproduction) {
	var listed []incident.FaultKind
	for _, h := range r.Hypotheses {
		if h.Fits {
			listed = union(listed, h.Faults...)
		}
	}
	if len(r.Hypotheses) > 3 {
		t.Errorf("%s: %d hypotheses", truth.Name, len(r.Hypotheses))
	}
	var all, visible []bool
	for _, e := range truth.Events {
		if kinds := trueKinds(truth, e); kinds != nil {
			found := slices.ContainsFunc(kinds, func(k incident.FaultKind) bool { return slices.Contains(listed, k) })
			if all = append(all, found); leavesTrace(truth, e.Do) {
				visible = append(visible, found)
			}
		}
	}
	if len(all) > 0 {
		f.add("true fault listed, broker log, also faults that leave no trace", !slices.Contains(all, false))
	}
	if len(visible) > 0 && !f.add(faultFigure, !slices.Contains(visible, false)) {
		t.Logf("%s: the true fault is not in %v", truth.Name, r.Hypotheses)
	}
}

// recording scores one recording, and returns the prefix of its figures.
func (f figures) recording(t *testing.T, folder string) (part string) {
	truth, err := fidelity.Build(must(fidelity.Below(folder))[0].Case)
	if err != nil || len(truth.Fleets) == 0 {
		return ""
	}
	brokers := readFiles(libraryLogs(t, folder, brokerFiles, nil))
	group := &brokers.Analysis.Groups[0]
	o := Options{Group: group.Name, skipFixes: true}
	alone := must(From(context.Background(), brokers, o))
	f.faults(t, truth, &alone.Report)
	if !f.add(rebalancesFigure, sameRebalances(group, alone)) {
		t.Logf("%s: rebalances from the broker log: %+v", truth.Name, alone.Report.Rebalances)
	}
	full := must(From(context.Background(), readFiles(libraryLogs(t, folder, allFiles, nil)), o))
	if !f.add("rebalance counts and reasons, all logs", sameRebalances(group, full)) {
		t.Logf("%s: rebalances from all logs: %+v", truth.Name, full.Report.Rebalances)
	}
	want, got := responses(truth), responses(loaded(full.Text))
	for _, name := range slices.Sorted(maps.Keys(want)) {
		w, g := want[name], got[name]
		if !f.add(whatIfFigure, w == g) {
			t.Logf("%s: %s moves evictions and downtime by %v, want %v", truth.Name, name, g, w)
		}
		if w != [2]int{} {
			f.add(effectFigure, w == g)
		}
		f.add("what-if answers in the opposite direction", w[0]*g[0] < 0 || w[1]*g[1] < 0)
	}
	if !truth.UsesConsumerProtocol() {
		return ""
	}
	f.partialLogs(t, folder, truth, group)
	return consumerPart
}

// partialLogs scores a consumer group without the coordinator's DEBUG lines, and from its clients' logs alone.
func (f figures) partialLogs(t *testing.T, folder string, truth *scenario.Scenario, group *incident.Group) {
	o := Options{Group: group.Name, skipFixes: true}
	info := must(From(t.Context(), readFiles(libraryLogs(t, folder, brokerFiles, []byte("] DEBUG "))), o))
	if !f.add("rebalance counts and reasons, broker log at INFO", sameRebalances(group, info)) {
		t.Logf("%s: rebalances at INFO: %+v", truth.Name, info.Report.Rebalances)
	}
	var kinds []incident.FaultKind
	for _, e := range truth.Events {
		if k := trueKinds(truth, e); k != nil && transient(k[0]) && leavesTrace(truth, e.Do) {
			kinds = union(kinds, k...)
		}
	}
	if kinds == nil {
		return
	}
	r, err := From(t.Context(), readFiles(libraryLogs(t, folder, clientFiles, nil)), o)
	if !f.add("true fault listed, client logs, faults that the process survives", err == nil && r.Report.Verdict != NotReproduced &&
		slices.ContainsFunc(r.Report.Hypotheses, func(h Hypothesis) bool { return h.Fits && slices.Contains(kinds, h.Fault) })) {
		t.Logf("%s: the client logs do not give %v: %v", truth.Name, kinds, err)
	}
}

// harnessLine matches what the recorded test applications logged themselves. Users' logs do not have these lines.
var harnessLine = regexp.MustCompile(`\[app\] EVT|"ev": ?"(?:[^l]|l[^i])`)

var (
	allFiles    = regexp.MustCompile(`\.log$|^client.*\.log\.gz$`)
	brokerFiles = regexp.MustCompile(`^(broker|coordinator).*\.log$`)
	clientFiles = regexp.MustCompile(`^client`)
)

// libraryLogs copies logs of a recording without the lines of the test application, and those that contain omit.
func libraryLogs(t *testing.T, folder string, files *regexp.Regexp, omit []byte) string {
	dir := t.TempDir()
	for i, path := range must(filepath.Glob(filepath.Join(folder, "*.log*"))) {
		if !files.MatchString(filepath.Base(path)) {
			continue
		}
		text := must(io.ReadAll(must(logs.Decode(path, bytes.NewReader(must(os.ReadFile(path)))))))
		lines := slices.DeleteFunc(bytes.SplitAfter(text, []byte("\n")), func(line []byte) bool {
			return omit != nil && bytes.Contains(line, omit) ||
				(bytes.Contains(line, []byte("EVT")) || bytes.Contains(line, []byte(`"ev"`))) && harnessLine.Match(line[:min(len(line), 400)])
		})
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%d.log", i)), bytes.Join(lines, nil), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// hasSharedRecordings reports whether LIVE_DIR names the recordings that CI and "make reproduction" use.
func hasSharedRecordings() bool {
	return slices.EqualFunc(filepath.SplitList(os.Getenv("LIVE_DIR")), []string{"live", "live-clients", "live-consumer"},
		func(dir, name string) bool { return filepath.Base(dir) == name })
}

// TestLive measures reproduce on the recordings below LIVE_DIR. docs/fidelity.md explains the figures.
func TestLive(t *testing.T) {
	if os.Getenv("LIVE_DIR") == "" {
		t.Skip("LIVE_DIR is not set")
	}
	f := figures{}
	var mu sync.Mutex
	least := map[string]int{whatIfFigure: 90, effectFigure: 76, faultFigure: 95, rebalancesFigure: 95}
	if hasSharedRecordings() { // 76 % is the result on recordings that were held back; these have their own floors
		least[effectFigure], least[consumerPart+effectFigure] = 83, 89
	}
	t.Cleanup(func() { f.report(t, least) })
	for _, root := range filepath.SplitList(os.Getenv("LIVE_DIR")) {
		err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.Name() == "case.json" {
				t.Run(filepath.Dir(path), func(t *testing.T) {
					t.Parallel()
					own := figures{}
					part := own.recording(t, filepath.Dir(path))
					mu.Lock()
					defer mu.Unlock()
					for name, n := range own {
						name = part + name
						f[name] = [2]int{f[name][0] + n[0], f[name][1] + n[1]}
					}
				})
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

const (
	changedAssignor = "the assignor changes during the log, and a reproduced fleet has one list of assignors"
	becomesStatic   = "the members become static during the log, and a reproduced fleet is static or dynamic throughout"
	streamsAsJava   = "Streams is rebuilt as a plain Java consumer, whose later heartbeats merge two rebalances into one"
)

// roundTripExceptions are the built-in scenarios whose rebalances reproduce gets wrong, and why.
var roundTripExceptions = map[string]string{
	"eager-to-cooperative-upgrade":   changedAssignor,
	"families/cooperative-migration": changedAssignor,
	"families/static-migration":      becomesStatic,
	"incidents/i-55-both-join-cured": becomesStatic,
	"streams-bounce":                 streamsAsJava,
	"incidents/i-41-wait-5-min":      streamsAsJava,
	"incidents/i-56-pod-swap-cured":  streamsAsJava,
	"rolling-restart-cooperative":    "the rebuilt rolling restart has another order of members and one rebalance fewer",
	"incidents/i-37-slow-drain":      "slow revoke callbacks are rebuilt as pauses, and one of 11 rebalances differs",
	"studies/q17-slow-polls":         "slow records are rebuilt as single stalls, and a slow shutdown as a crash",
}

// TestRoundTrips reproduces the broker logs of the built-in scenarios that have at most 40 rebalances.
func TestRoundTrips(t *testing.T) {
	testenv.Long(t)
	const figure = "rebalance counts and reasons, built-in scenarios"
	f, unused := figures{}, maps.Clone(roundTripExceptions)
	for _, name := range scenarios.Names() {
		text, _ := scenarios.Read(name)
		log := readText(t, string(must(brokerLog(loaded(text)))))
		if len(log.Analysis.Groups) == 0 {
			continue
		}
		g := &log.Analysis.Groups[0]
		if log.usable(g) != nil || g.Count > 40 {
			continue
		}
		r := must(From(context.Background(), log, Options{Group: g.Name, Incident: WholeLog, skipFixes: true}))
		if f.add(figure, sameRebalances(g, r)) {
			continue
		}
		if reason, known := roundTripExceptions[name]; known {
			t.Logf("%s: %+v: %s", name, r.Report.Rebalances, reason)
			delete(unused, name)
		} else {
			t.Errorf("%s: the rebalances differ: %s: %+v", name, r.Report.Verdict, r.Report.Rebalances)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unused)) {
		t.Errorf("%s no longer fails, or is no longer tested; remove it from roundTripExceptions", name)
	}
	f.report(t, nil)
}
