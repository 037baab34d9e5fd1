package main

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"simulate/internal/drawn"
)

type logFinding struct {
	Verdict, Summary, Cause, Sentence string
	Candidates                        []struct{ Cause string }
	Fixes                             []struct{ ID, If string }
}

type reproduceAnswer struct {
	Verdict string
	Causes  []struct {
		Faults, Untested []string
		Evidence         string
		Handler          bool `json:"slow_handler"`
	}
	Hypotheses []struct {
		Fault string
		Fits  bool
	}
	Settings []struct{ Key, Value, Origin, Why string }
	Blocker  *struct{ Cause string }
	Fixes    []struct {
		ID, Effect string
		Notes      []string
	}
}

const slowProcessing = "slow-processing"

// logKinds are the names by which analyze and reproduce may call a planted cause.
var logKinds = map[string][]string{
	"crash": {"crash"}, "crash-restart": {"crash", "restart"}, "crash-loop": {"crash", "restart"}, "pause": {"pause"}, "network": {"network"},
	"stall": {slowProcessing}, "stall-in-rebalance": {slowProcessing}, "slow-callback": {slowProcessing}, "overload": {slowProcessing},
	"slow-assignor": {slowProcessing}, "coordinator": {"coordinator-move"}, "offsets-writes": {"store-errors"},
	"duplicate-id": {"duplicate-instance"}, "new-instance-ids": {"deployment"},
	"rolling-restart": {"deployment", "restart"}, "rollout": {"deployment", "restart"}, "scale-down": {"deployment"},
}

// statedKinds translates the causes of analyze. Those that only describe a symptom state no fault.
func statedKinds(cause string) []string {
	switch cause {
	case "poll-timeouts", "slow-rejoin":
		return []string{slowProcessing}
	case "restarts", "departures":
		return []string{"deployment", "restart"}
	case "coordinator-moved":
		return []string{"coordinator-move"}
	case "", "session-timeouts", "never-synced", "startup", "new-members":
		return nil
	}
	return []string{cause}
}

// candidateKinds translates the title of a candidate.
func candidateKinds(title string) []string {
	var kinds []string
	for word, kind := range map[string]string{
		"crash": "crash", "restart": "restart", "pause": "pause", "network": "network", "slow": slowProcessing, "deployment": "deployment",
		"shutdown": "deployment", "coordinator": "coordinator-move", "duplicate": "duplicate-instance",
		"offset commits": "store-errors",
	} {
		if strings.Contains(title, word) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// planted reports whether one of the kinds names a planted cause.
func (c *answerCase) planted(kinds []string) bool { return namesOne(kinds, c.Faults) }

// omitsCause reports whether the log shows the worst fault, or else any, and none of the kinds names it.
func (c *answerCase) omitsCause(kinds []string) bool {
	if worst, g := c.worstFaults(); c.logShowsFault(g) {
		return !namesOne(kinds, worst)
	}
	return c.logShowsFault(&c.run.Groups[0]) && !c.planted(kinds)
}

func namesOne(kinds []string, faults []drawn.Fault) bool {
	return slices.ContainsFunc(faults, func(f drawn.Fault) bool {
		return slices.ContainsFunc(logKinds[f.Name], func(k string) bool { return slices.Contains(kinds, k) })
	})
}

// happened is planted, but also accepts the shutdown that precedes a duplicate instance ID.
func (c *answerCase) happened(kinds []string) bool {
	return c.planted(kinds) || c.Faults[0].Name == "duplicate-id" && slices.Contains(kinds, "deployment")
}

// logShowsFault reports whether the coordinator must have logged something about the fault.
func (c *answerCase) logShowsFault(g *runGroup) bool {
	for _, r := range g.RebalanceList[1:] {
		if !c.Consumer && (r.Took > 15_000 || r.Reason == "append-failed") {
			return true
		}
	}
	return g.removals() > 0
}

func isAlarm(verdict string) bool { return verdict != "no-problem-found" && verdict != "inconclusive" }

// withQuietHours delays the lines from a time on by two hours. In production, a fault seldom follows the startup closely.
func withQuietHours(log string, from time.Duration) string {
	const day = "[2026-01-01 "
	first, lines := day+time.Time{}.Add(from).Format(time.TimeOnly), strings.SplitAfter(log, "\n")
	for i, line := range lines {
		if rest, ok := strings.CutPrefix(line, day+"00"); ok && line >= first {
			lines[i] = day + "02" + rest
		}
	}
	return strings.Join(lines, "")
}

// Law 5: analyze and reproduce, on the run's own broker log, list the planted cause and state no other as fact.
func (c *answerCase) logsNameTheCause() {
	var listed []string
	for _, f := range c.analysis {
		for _, candidate := range f.Candidates {
			listed = append(listed, candidateKinds(candidate.Cause)...)
		}
		if kinds := statedKinds(f.Cause); len(f.Candidates) == 0 && kinds != nil {
			if listed = append(listed, kinds...); !c.happened(kinds) {
				c.broke("5 analyze states another cause", "%s: %s", f.Summary, f.Sentence)
			}
		}
	}
	first := c.analysis[0]
	alarm := isAlarm(first.Verdict)
	if causes := c.repro.Causes; len(causes) > 0 && len(causes[0].Faults) > 0 && !c.Faults[0].Planned &&
		!slices.ContainsFunc(causes[0].Faults, func(kind string) bool { return kind == "deployment" || slices.Contains(listed, kind) }) {
		c.broke("5 analyze omits the cause of reproduce", "%v, but analyze says %s", causes[0].Faults, first.Summary)
	}
	// A consumer that is overloaded from the start has no calm in which to insert hours.
	if late := c.lateAnalysis[0]; alarm != isAlarm(late.Verdict) && c.Faults[0].Name != "overload" {
		kind := map[bool]string{true: "5 quiet hours hide the fault", false: "5 quiet hours raise an alarm"}[alarm]
		c.broke(kind, "%q becomes %q", first.Summary, late.Summary)
	}
	switch {
	case c.omitsCause(listed):
		c.broke("5 analyze omits the cause", "%s: %s %v", first.Summary, first.Sentence, listed)
	case c.Faults[0].Planned && !c.logShowsFault(&c.run.Groups[0]) && alarm:
		c.broke("5 analyze raises a false alarm", "%s: %s", first.Summary, first.Sentence)
	}
	if c.repro.Verdict != "" {
		c.reproduceNamesTheCause()
	}
}

// rejectsCause reports whether reproduce tested a planted cause, and found that only other faults fit the log.
func (c *answerCase) rejectsCause() bool {
	var tested, fitting []string
	for _, h := range c.repro.Hypotheses {
		if tested = append(tested, h.Fault); h.Fits {
			fitting = append(fitting, h.Fault)
		}
	}
	return c.planted(tested) && !c.planted(fitting)
}

var rolloutStep = regexp.MustCompile(`rolling restart|Full stop`)

func (c *answerCase) reproduceNamesTheCause() {
	var listed []string
	if b := c.repro.Blocker; b != nil && strings.Contains(b.Cause, "__consumer_offsets") {
		listed = append(listed, "store-errors")
	}
	for _, cause := range c.repro.Causes {
		kinds := slices.Concat(cause.Faults, cause.Untested)
		if strings.Contains(cause.Evidence, "rule out slow offset commits") {
			kinds = append(kinds, "store-errors")
		}
		if cause.Handler {
			kinds = append(kinds, slowProcessing)
		}
		if listed = append(listed, kinds...); len(cause.Faults) == 1 && !c.happened(cause.Faults) {
			c.broke("5 reproduce states another cause", "%s: %s", cause.Faults[0], cause.Evidence)
		}
	}
	if c.rejectsCause() {
		c.broke("5 reproduce rejects the cause", "%+v", c.repro.Hypotheses)
	}
	for _, fix := range c.repro.Fixes { // the shortest report has only the first note
		if fix.ID == "cooperative" && (len(fix.Notes) == 0 || !rolloutStep.MatchString(fix.Notes[0])) {
			c.broke("5 reproduce omits the rollout of an assignor", "%q", fix.Notes)
		}
	}
	switch causes := c.repro.Causes; {
	case c.omitsCause(listed):
		c.broke("5 reproduce omits the cause", "%+v", causes)
	case c.Faults[0].Planned && len(causes) > 0 && len(causes[0].Faults) > 0 && !c.planted(slices.Concat(causes[0].Faults, causes[0].Untested)):
		c.broke("5 reproduce raises a false alarm", "%+v", causes[0])
	}
}
