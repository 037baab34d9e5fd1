package main

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"simulate/internal/answer"
	"simulate/internal/drawn"
	"simulate/internal/testenv"
	"simulate/scenarios"
)

// flatOutput runs a command, whatever its exit code, and returns its output in one line.
func flatOutput(args ...string) string {
	text, _ := simulate(args...)
	return strings.Join(strings.Fields(text), " ")
}

// Explain, check and diff must name the fault that run names, and diff must not praise what run rejects.
func TestCommandsAgreeWithRun(t *testing.T) {
	texts := map[string]string{}
	for seed := range testenv.Scale[uint64](10, 60) {
		texts["seed "+strconv.FormatUint(seed+1, 10)] = drawn.Plant(seed + 1).Text()
	}
	names := []string{"slow-poll", "slow-offsets-log", "vicious-circle", "incidents/i-19-slow-assignor", "incidents/i-20-late-leader"}
	for _, name := range testenv.Scale(names, scenarios.Names()) {
		if text, _ := scenarios.Read(name); !strings.HasPrefix(name, "studies/") { // hours of the same faults
			texts[name], _, _ = strings.Cut(string(text), "[[expect]]")
		}
	}
	for name, text := range texts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "scenario.toml")
			save(t, file, text)
			var run agreedRun
			if output, err := simulate("run", file, "--format", "json"); json.Unmarshal([]byte(output), &run) != nil {
				t.Fatal(err)
			}
			run.checkExplain(t, file)
			run.checkDiff(t, file)
			run.checkCheck(t, file, text)
		})
	}
}

type agreedRun struct {
	Groups   []struct{}
	Findings []struct {
		Group, Title, Summary string
		Cause                 []string
		Fixes                 []struct{ ID string }
		Fault                 *struct {
			Kind    answer.Fault
			Members []string
		}
	}
	Advice struct {
		Groups []struct {
			Current runResult
			Options []runOption
		}
	}
}

// fault returns a pattern for the verdict's fault and its first member, or "" if no event is behind the verdict.
func (r *agreedRun) fault() string {
	f := r.Findings[0].Fault
	switch {
	case f == nil:
		return ""
	case len(f.Members) == 0:
		return regexp.QuoteMeta(f.Kind.Name())
	case f.Kind == answer.Crash: // the JSON does not tell the two apart
		return `(?:crash|restart without close)` + regexp.QuoteMeta(" ("+f.Members[0])
	}
	return regexp.QuoteMeta(f.Kind.Name() + " (" + f.Members[0])
}

var waitedFor = regexp.MustCompile(`(?m)^  waited for .*(\n {13}.*)*`)

func (r *agreedRun) checkExplain(t *testing.T, file string) {
	t.Helper()
	text, _ := simulate("explain", file, "--verbose")
	page, first := strings.Join(strings.Fields(text), " "), r.Findings[0]
	if want := first.Title + ": " + first.Summary; !strings.Contains(page, want) || !strings.Contains(page, strings.Join(first.Cause, " ")) {
		t.Errorf("explain lacks %q or its cause:\n%s", want, page)
	}
	blockers := strings.Join(strings.Fields(strings.Join(waitedFor.FindAllString(text, -1), " ")), " ")
	if first.Title == "STUCK REBALANCE" && !strings.Contains(blockers, first.Fault.Kind.Name()) {
		t.Errorf("no rebalance of explain waited for the %s:\n%s", first.Fault.Kind, text)
	}
}

func (r *agreedRun) checkCheck(t *testing.T, file, text string) {
	t.Helper()
	save(t, file, text+"\n[[expect]]\nthat = \"rebalances("+r.Findings[0].Group+") == 0\"\n")
	page := flatOutput("check", file)
	_, named, says := strings.Cut(page, "Most harmful fault")
	named = strings.TrimPrefix(named, " in "+r.Findings[0].Group) // with several groups
	if says && (r.fault() == "" || !regexp.MustCompile(`^ with seed \d+: `+r.fault()).MatchString(named)) {
		t.Errorf("run names %q, but check says:\n%s", r.fault(), page)
	}
	if !says && r.fault() != "" && len(r.Findings[0].Fixes) > 0 && strings.Contains(page, "rebalance 1") {
		t.Errorf("check does not name %q:\n%s", r.fault(), page)
	}
}

var diffFigures = regexp.MustCompile(`^DIFFERENT: (.*) One run each A B (?:Downtime [a-z ]*\(partition-minutes\) (\S+) (\S+))?`)

func (r *agreedRun) checkDiff(t *testing.T, file string) {
	t.Helper()
	if len(r.Groups) > 1 || len(r.Advice.Groups) == 0 { // diff sums over the groups
		return
	}
	current := r.Advice.Groups[0].Current
	for _, o := range r.Advice.Groups[0].Options {
		m := diffFigures.FindStringSubmatch(flatOutput(slices.Concat([]string{"diff", file}, setB(o.Changes))...))
		if m == nil || m[2] == "" {
			continue // the same events, or no downtime
		}
		headline, qualified := m[1], strings.Contains(m[1], ", but ")
		if !printedAs(current.Downtime/partitionMinute, m[2]) || !printedAs(o.Result.Downtime/partitionMinute, m[3]) {
			t.Errorf("%s: run has %+v and %+v, but diff has %s and %s", o.Name, current, o.Result, m[2], m[3])
		}
		if o.Effect == "harmful" && strings.Contains(headline, "less downtime") && !qualified ||
			o.Effect == "helps" && strings.Contains(headline, "more downtime") && !qualified {
			t.Errorf("%s: run says %s, but diff says %q", o.Name, o.Effect, headline)
		}
	}
}

func setB(changes []string) (args []string) {
	for _, change := range changes {
		args = append(args, "--set-b", change)
	}
	return args
}

// The answers of scenarios in which the trigger of a rebalance is not what makes it costly.
func TestWaitIsChargedToItsBlocker(t *testing.T) {
	for _, c := range []struct{ command, says, denies string }{
		{"explain slow-poll --rebalance 2", "waited for stall (invoice-writer-2) impact", ""},
		{"run slow-offsets-log --no-verify", "Fix Fix the brokers", "Scale in fewer"},
		{"run incidents/i-20-late-leader-cured --no-verify", "Fix Shorten the pauses", "Scale in fewer"},
		{"run incidents/i-19-slow-assignor --no-verify", "Fix Speed up the assignor", "Raise session.timeout.ms"},
		{"run incidents/i-04-stuck-revoke --no-verify", "1 join timed out meanwhile", "Raise max.poll.interval.ms"},
		{"explain studies/q09-mixed", "stall (sarama-2) 2 1 120.8", "client error"},
		{"explain incidents/i-62-needless --rebalance 2", "event 1: move-coordinator", "root cause: orders-1 started"},
		{"explain kip-848/static-crash --rebalance 2", "2m orders-2 was killed", "UnreleasedInstanceIdException"},
	} {
		page := flatOutput(strings.Fields(c.command)...)
		if !strings.Contains(page, c.says) || c.denies != "" && strings.Contains(page, c.denies) {
			t.Errorf("%s: want %q and not %q in\n%s", c.command, c.says, c.denies, page)
		}
	}
	text, _ := scenarios.Read("slow-poll")
	file := filepath.Join(t.TempDir(), "slow-poll.toml")
	save(t, file, string(text)+"\n[[expect]]\nthat = \"downtime(invoice-writer) < 1m\"\n")
	if page := flatOutput("check", file); !strings.Contains(page, "invoice-writer-4 started waited for stall (invoice-writer-2)") {
		t.Errorf("check does not name the blocker:\n%s", page)
	}
}

// A group that loops has little downtime, because its consumers keep processing batches that they never commit.
func TestDiffDoesNotPraiseALoop(t *testing.T) {
	const head = `duration = "40m"
topic = [{ name = "orders", partitions = 6, rate = "2/s", backlog = 20000 }]
fleet = [{ name = "orders", topics = ["orders"], count = 3, per-record = "800ms", config = { "auto.offset.reset" = "earliest" } }]
`
	const fewerRecords = "fleet.orders.config.max.poll.records=20"
	dir := t.TempDir()
	loops, pauses := filepath.Join(dir, "loops.toml"), filepath.Join(dir, "pauses.toml")
	save(t, loops, head)
	save(t, pauses, strings.Replace(head, `"earliest"`, `"earliest", "max.poll.records" = 20`, 1)+
		`event = [{ at = "2m", every = "1m", until = "35m", do = "pause", who = "orders", for = "30s" }]`)
	for want, args := range map[string][]string{
		"DIFFERENT: B does not recover by the end, so its downtime understates the harm One": {pauses, loops},
		"B recovers and A does not, so A's lower downtime understates the harm One":          {loops, pauses},
		"same downtime as A, but does not recover by the end either One":                     {loops, "--set-b", "fleet.orders.config.max.poll.interval.ms=301s"},
		"less downtime than A One": {loops, "--set-b", fewerRecords},
	} {
		if page := flatOutput(append([]string{"diff"}, args...)...); !strings.Contains(page, want) {
			t.Errorf("want %q in\n%.400s", want, page)
		}
	}
}

// The two downtimes differ by more than a tenth of the smaller one, and by less than a tenth of the larger one.
func TestDiffComparesDowntimeOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, halfHour, fleetOf("java", 2, "0s", false), eventAt("5m", "pause", `who = "app-1"`, `for = "40s"`))
	screen := flatOutput("diff", "app.toml", "--set-b", "event.1.for=36.2s")
	wantAll(t, screen, "about the same downtime")
	wantNone(t, screen, "more downtime")
}
