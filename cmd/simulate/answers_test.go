package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/drawn"
	"simulate/internal/testenv"
	"simulate/sim/scenario"
)

var (
	answersFrom   = flag.Uint64("answers-from", 1, "Start TestAnswerCheck at this seed")
	answersCount  = flag.Int("answers-count", 0, "Check this many scenarios in TestAnswerCheck")
	answersTune   = flag.Uint64("answers-tune", 4, "Also ask tune about each seed that is a multiple of this")
	answersOf     = flag.String("answers-of", "", "Skip the seeds whose description does not match this regular expression")
	answersCustom = flag.Bool("answers-custom", false, "Draw other sizes and timeouts than the defaults")
	answersDir    = flag.String("answers-dir", "", "Save the scenarios that break a law in this directory")
)

// answerFloor is the share of scenarios that must keep every law.
const answerFloor = 0.97

// TestAnswerCheck is "make answer-check".
func TestAnswerCheck(t *testing.T) {
	if *answersCount == 0 {
		t.Skip("run make answer-check")
	}
	plant := drawn.Plant
	if *answersCustom {
		plant = drawn.PlantCustom
	}
	kept, byKind := 0, map[string][]uint64{}
	seed, wanted := *answersFrom-1, regexp.MustCompile(*answersOf)
	for range *answersCount {
		const mostSkipped = 10_000
		previous := seed
		for seed++; !wanted.MatchString((&answerCase{Planted: plant(seed)}).describe()); seed++ {
			if seed-previous > mostSkipped {
				t.Fatalf("none of %d scenarios matches %q", mostSkipped, wanted)
			}
		}
		c := checkPlanted(t, plant(seed), seed, asInProduction(seed, plant(seed).Client))
		if len(c.breaches) == 0 {
			kept++
			continue
		}
		var notes strings.Builder
		for _, b := range c.breaches {
			if !slices.Contains(byKind[b.kind], seed) {
				byKind[b.kind] = append(byKind[b.kind], seed)
			}
			fmt.Fprintf(&notes, "# %s: %s\n", b.kind, strings.Join(strings.Fields(b.detail), " "))
		}
		fmt.Printf("seed %d: %s\n%s", seed, c.describe(), notes.String())
		if *answersDir != "" {
			save(t, filepath.Join(*answersDir, fmt.Sprintf("%d.toml", seed)), notes.String()+c.Text())
		}
	}
	share := float64(kept) / float64(*answersCount)
	fmt.Printf("\n%d of %d scenarios (%.1f%%) keep every law\n", kept, *answersCount, 100*share)
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		fmt.Printf("%4d  %s, seeds %v\n", len(byKind[kind]), kind, byKind[kind])
	}
	if share < answerFloor {
		t.Errorf("fewer than %.0f%% keep every law", 100*answerFloor)
	}
}

func TestAnswersKeepTheLaws(t *testing.T) {
	for seed := range testenv.Scale[uint64](6, 30) {
		c := checkAnswers(t, seed+1, asInProduction(seed+1, drawn.Plant(seed+1).Client))
		for _, b := range c.breaches {
			t.Errorf("seed %d (%s): %s: %s", seed+1, c.describe(), b.kind, b.detail)
		}
	}
}

// Answers from logs assume defaults, so they have to hold for a group that has none of them.
func TestAnswersKeepTheLawsWithCustomTimeouts(t *testing.T) {
	for seed := range testenv.Scale[uint64](2, 10) {
		if c := checkPlanted(t, drawn.PlantCustom(seed+1), seed+1, nil); c.breaches != nil {
			t.Errorf("seed %d (%s): %v", seed+1, c.describe(), c.breaches)
		}
	}
}

// A fault that never takes effect would keep every law.
func TestPlantedScalingChangesTheGroup(t *testing.T) {
	scaled := 0
	for seed := range uint64(200) {
		s, _, err := scenario.Load("orders.toml", []byte(drawn.Plant(seed).Text()))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range s.Events {
			if e.Do != scenario.Scale {
				continue
			}
			if scaled++; e.To == s.Fleets[0].Count {
				t.Errorf("seed %d scales the fleet to the %d members that it has", seed, e.To)
			}
		}
	}
	if scaled == 0 {
		t.Error("no scenario scales its fleet")
	}
}

// A --set of lint has to suit all faults of a scenario, not only the one that its finding is about.
func TestLintSetsDoNoHarm(t *testing.T) {
	for _, seed := range []uint64{1000034, 1000074, 1000246, 1000428, 2000145, 2000364, 2100066} {
		c := &answerCase{Planted: drawn.Plant(seed), t: t, seed: seed, file: filepath.Join(t.TempDir(), "orders.toml")}
		save(t, c.file, c.Text())
		if c.lintDoesNoHarm(); c.breaches != nil {
			t.Errorf("seed %d (%s): %v", seed, c.describe(), c.breaches)
		}
	}
}

// Under the consumer protocol, franz-go takes a new member ID after an eviction. That is no restart.
func TestCommandsAgreeOnANewMemberID(t *testing.T) {
	testenv.Long(t)
	seedsKeepTheLaws(t, 1499, 2000050, 2100284)
}

func seedsKeepTheLaws(t *testing.T, seeds ...uint64) {
	t.Helper()
	for _, seed := range seeds {
		if c := checkAnswers(t, seed, nil); c.breaches != nil {
			t.Errorf("seed %d (%s): %v", seed, c.describe(), c.breaches)
		}
	}
}

// Each law must notice a wrong answer.
func TestWrongAnswersBreakTheLaws(t *testing.T) {
	seed := uint64(1)
	for ; ; seed++ {
		if p := drawn.Plant(seed); len(p.Faults) == 1 && p.Faults[0].Name == "crash-restart" && p.Client == "librdkafka" && !p.Consumer {
			break
		}
	}
	if got := checkAnswers(t, seed, nil).breaches; got != nil {
		t.Fatalf("seed %d breaks a law already: %v", seed, got)
	}
	for _, c := range testenv.Sample([]struct{ kind, output, pattern, replacement string }{
		{"1 run names another cause", "run.json", `"kind": "crash"`, `"kind": "pause"`},
		{"1 run names another member", "run.json", `("members": \[\s*")orders`, `${1}payments`},
		{"2 page and JSON differ", "run.txt", `(Downtime +)\d`, `${1}77`},
		{"3 option does not load", "run.json", `("changes": \[\s*")`, `${1}no-such-`},
		{"3 option does harm", "run.json", `("changes": \[)[^\]]*`, `$1"fleet.orders.config.session.timeout.ms=1m", "event.1.down=10m"`},
		{"4 advised and harmful", "run.json", `"effect": "helps"`, `"effect": "harmful"`},
		{"5 analyze states another cause", "analyze", `(?s)"cause": "[a-z-]+",(\s*"sentence": "[^\n]*\s*"candidates": )\[.*?\]`, `"cause": "duplicate-instance",$1[]`},
		{"5 analyze omits the cause of reproduce", "reproduce", `"(crash|restart|pause|network)"`, `"duplicate-instance"`},
		{"5 quiet hours hide the fault", "late", `"verdict": "[a-z-]+"`, `"verdict": "no-problem-found"`},
		{"5 reproduce infers a wrong timeout", "reproduce", `("session.timeout.ms",\s*"value": )"\d+",(\s*"origin": )"\w+"`, `$1"1000",$2"derived"`},
		{"5 reproduce omits the cause", "reproduce", `"(crash|restart)"`, `"pause"`},
	}) {
		t.Run(c.kind, func(t *testing.T) {
			got := checkAnswers(t, seed, func(output, text string) string {
				if output != c.output {
					return text
				}
				return regexp.MustCompile(c.pattern).ReplaceAllString(text, c.replacement)
			})
			if !slices.ContainsFunc(got.breaches, func(b breach) bool { return b.kind == c.kind }) {
				t.Errorf("seed %d: got %v", seed, got.breaches)
			}
		})
	}
}

// breach is one broken law. Its kind begins with the law's number.
type breach struct{ kind, detail string }

// answerCase asks every command about one scenario, through the command line alone.
type answerCase struct {
	*drawn.Planted
	t      *testing.T
	seed   uint64
	dir    string
	file   string
	tamper func(output, text string) string // nil, or a change to what a command printed

	page     string
	run      runAnswer
	analysis []logFinding
	repro    reproduceAnswer
	breaches []breach

	lateAnalysis []logFinding // of the same log with quiet hours after the startup

	unchanged *outcome // the baseline, once it is measured
}

func checkAnswers(t *testing.T, seed uint64, tamper func(output, text string) string) *answerCase {
	t.Helper()
	return checkPlanted(t, drawn.Plant(seed), seed, tamper)
}

func checkPlanted(t *testing.T, planted *drawn.Planted, seed uint64, tamper func(output, text string) string) *answerCase {
	t.Helper()
	c := &answerCase{Planted: planted, t: t, seed: seed, dir: t.TempDir(), tamper: tamper}
	c.file = filepath.Join(c.dir, "orders.toml")
	save(t, c.file, c.Text())
	out := filepath.Join(c.dir, "out")
	screen := c.must("run", c.file, "--out", out, "--formats", "json,text")
	details, err := os.ReadFile(filepath.Join(out, "report.txt"))
	if err != nil {
		t.Fatal(err)
	}
	c.page = c.tampered("run.txt", screen+string(details))
	report, err := os.ReadFile(filepath.Join(out, "report.json"))
	if err != nil {
		t.Fatal(err)
	}
	c.decode(c.tampered("run.json", string(report)), &c.run)
	c.readLog()

	c.runNamesTheCause()
	c.numbersAgree()
	c.optionHelps()
	c.commandsAgree()
	c.logsNameTheCause()
	c.inferredTimeoutsHold()
	return c
}

// readLog gives the run's broker log to analyze and reproduce. Every second user names the client.
func (c *answerCase) readLog() {
	log, late := filepath.Join(c.dir, "server.log"), filepath.Join(c.dir, "late.log")
	lines := c.tampered("log", c.must("run", c.file, "--no-verify", "--format", "broker-log"))
	save(c.t, log, lines)
	save(c.t, late, withQuietHours(lines, c.Calm))
	c.analysis, c.lateAnalysis = c.analyze("analyze", log), c.analyze("late", late)
	if c.reproduce(log, "--budget", "24"); c.rejectsCause() { // so short a search can miss a fit
		c.reproduce(log)
	}
}

func (c *answerCase) reproduce(log string, flags ...string) {
	c.repro = reproduceAnswer{}
	args := append([]string{"reproduce", log, "--format", "json", "-o", filepath.Join(c.t.TempDir(), "reproduced.toml")}, flags...)
	if c.seed%2 == 0 {
		args = append(args, "--client", c.Client)
	}
	text, err := simulate(args...)
	if text == "" {
		c.broke("5 reproduce fails", "%v", err)
		return
	}
	c.decode(c.tampered("reproduce", text), &c.repro)
}

func (c *answerCase) analyze(output, log string) []logFinding {
	var analysis struct {
		Groups []struct{ Findings []logFinding }
	}
	c.decode(c.tampered(output, c.must("analyze", log, "--format", "json")), &analysis)
	if len(analysis.Groups) != 1 {
		c.t.Fatalf("seed %d: analyze found %d groups", c.seed, len(analysis.Groups))
	}
	return analysis.Groups[0].Findings
}

func (c *answerCase) describe() string {
	text := c.Client
	if c.Consumer {
		text += " (consumer protocol)"
	}
	for _, f := range c.Faults {
		text += ", " + strings.TrimSpace(f.Name+" "+f.Member)
	}
	return text
}

func (c *answerCase) broke(kind, format string, args ...any) {
	c.breaches = append(c.breaches, breach{kind, fmt.Sprintf(format, args...)})
}

func (c *answerCase) tampered(output, text string) string {
	if c.tamper == nil {
		return text
	}
	return c.tamper(output, text)
}

func (c *answerCase) must(args ...string) string {
	text, err := simulate(args...)
	if err != nil {
		c.t.Fatalf("seed %d: simulate %s: %v\n%s", c.seed, strings.Join(args, " "), err, c.Text())
	}
	return text
}

func (c *answerCase) decode(text string, into any) {
	if err := json.Unmarshal([]byte(text), into); err != nil {
		c.t.Fatalf("seed %d: %v", c.seed, err)
	}
}

// simulate runs a command in this process and returns its standard output.
func simulate(args ...string) (string, error) {
	reserveHeapOnce()
	var stdout, stderr bytes.Buffer
	root := newRoot(&terminal{stdin: strings.NewReader(""), stdout: &stdout, stderr: &stderr})
	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		return stdout.String(), fmt.Errorf("%w: %s", err, &stderr)
	}
	return stdout.String(), nil
}

func save(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
