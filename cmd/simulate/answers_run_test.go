package main

import (
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"simulate/internal/drawn"
	"simulate/sim/consumers"
)

// The laws about "run". They rest on the planted faults and on raw metrics, never on the product's diagnoser or judge.

type runAnswer struct {
	Groups   []runGroup
	Findings []struct {
		Level, Title, Summary string
		Cause                 []string
		Fault                 *struct {
			Kind     string
			Members  []string
			Downtime float64 `json:"downtime_partition_ms"`
			Healthy  float64 `json:"healthy_evictions"`
		}
		Fixes []struct{ ID string }
	}
	Advice struct {
		Groups []struct {
			Current runResult
			Options []runOption
			Try     *int
		}
	}
}

type runResult struct {
	Downtime   float64 `json:"downtime_partition_ms"`
	Rebalances float64
	Healthy    float64 `json:"healthy_evictions"`
}

type runOption struct {
	ID, Name, Effect string
	Changes          []string
	Result           runResult
}

type runGroup struct {
	runResult
	State         string
	Evictions     []struct{ Member string }
	PollTimeouts  int `json:"leaves_poll_timeout"`
	Fenced        int
	Stuck         []struct{ Open bool }
	Failures      []struct{}
	RebalanceList []struct {
		Took   float64 `json:"duration_ms"`
		Reason string
	} `json:"rebalance_list"`
	Records struct {
		Lag     float64
		Growing bool `json:"lag_growing"`
	}
}

func (g *runGroup) removals() int { return len(g.Evictions) + g.PollTimeouts + g.Fenced }

// troubled reports whether a run has something that no operator would call normal.
func (g *runGroup) troubled() bool {
	return g.removals()+len(g.Stuck)+len(g.Failures) > 0 || g.Records.Growing
}

const partitionMinute = 60_000 // in the JSON's unit

// runKinds are the fault kinds by which "run" may name a planted cause.
var runKinds = map[string][]string{
	"crash": {"crash"}, "crash-restart": {"crash"}, "crash-loop": {"crash-loop"}, "pause": {"pause"}, "network": {"network"},
	"stall": {"stall", "slow-batch"}, "stall-in-rebalance": {"stall", "slow-batch"},
	"slow-callback": {"slow-callback"}, "slow-assignor": {"slow-assignor"}, "coordinator": {"coordinator"},
	"offsets-writes": {"offsets-writes"}, "duplicate-id": {"duplicate-id"}, "new-instance-ids": {"deployment"},
	"overload": {"overload", "slow-batch"}, "startup": {"startup"}, "rolling-restart": {"deployment"}, "rollout": {"deployment"},
	"scale-up": {"scaling"}, "scale-down": {"scaling"},
}

// Law 1: run names the planted cause and member, and raises no alarm without one.
func (c *answerCase) runNamesTheCause() {
	if len(c.run.Findings) == 0 {
		c.broke("1 run has no finding", "")
		return
	}
	g, first := &c.run.Groups[0], c.run.Findings[0]
	said := first.Title + ": " + first.Summary + ". " + strings.Join(first.Cause, " ")
	costly := g.Downtime > 3*partitionMinute
	switch {
	case first.Level == "good" && g.troubled(), first.Level == "good" && costly && !c.Faults[0].Planned:
		c.broke("1 run misses the fault", "%s", said)
		return
	case first.Level == "good":
		return
	case c.Faults[0].Planned && !g.troubled() && !costly:
		c.broke("1 run raises a false alarm", "%s", said)
		return
	case first.Fault == nil:
		c.broke("1 run names no cause", "%s", said)
		return
	}
	ofKind := func(f drawn.Fault) bool { return slices.Contains(runKinds[f.Name], first.Fault.Kind) }
	matches := func(f drawn.Fault) bool {
		return ofKind(f) && (f.Member == "" || slices.Contains(first.Fault.Members, f.Member))
	}
	switch worst, _ := c.worstFaults(); {
	case !slices.ContainsFunc(c.Faults, ofKind):
		c.broke("1 run names another cause", "%s: %s", first.Fault.Kind, said)
	case !slices.ContainsFunc(c.Faults, matches):
		c.broke("1 run names another member", "%v: %s", first.Fault.Members, said)
	case !slices.ContainsFunc(worst, matches):
		c.broke("1 run names the lesser fault", "%s", said)
	case !slices.ContainsFunc(worst, func(f drawn.Fault) bool { return matches(f) && strings.Contains(said, f.Member) }):
		c.broke("1 the cause omits the member", "%s", said)
	}
}

// worstFaults drops one of two faults if, on its own, it costs less than half the other's downtime and no more evictions.
// It also returns a run with just the faults that remain.
func (c *answerCase) worstFaults() ([]drawn.Fault, *runGroup) {
	if len(c.Faults) < 2 {
		return c.Faults, &c.run.Groups[0]
	}
	var alone [2]runGroup
	for i := range alone {
		file := filepath.Join(c.dir, "alone.toml")
		save(c.t, file, c.TextWith(c.Faults[i]))
		var r runAnswer
		c.decode(c.must("run", file, "--no-verify", "--format", "json"), &r)
		alone[i] = r.Groups[0]
	}
	for i, g := range alone {
		if other := alone[1-i]; g.Downtime > 2*other.Downtime && g.Healthy >= other.Healthy && g.removals() >= other.removals() {
			return c.Faults[i : i+1], &g
		}
	}
	return c.Faults, &c.run.Groups[0]
}

var optionRow = regexp.MustCompile(`(?m)^(current|[A-Z]\) \S.*?) +(<?[\d,.]+) +([\d,.]+) +([\d,.]+)(?:  +\S.*)?$`)

// Law 2: every number on the page agrees with the others and with the JSON.
func (c *answerCase) numbersAgree() {
	g, flat := &c.run.Groups[0], strings.Join(strings.Fields(c.page), " ")
	downtime, evictions := g.Downtime/partitionMinute, float64(len(g.Evictions))
	downtimes, healthy := []float64{downtime}, []float64{g.Healthy}
	counts := []float64{evictions, evictions + float64(g.PollTimeouts), g.Healthy}
	byMember := map[string]float64{}
	for _, e := range g.Evictions {
		byMember[e.Member]++
	}
	for _, n := range byMember {
		counts = append(counts, n)
	}
	for _, f := range c.run.Findings {
		if f.Fault == nil {
			continue
		}
		if f.Fault.Downtime > g.Downtime+1 || f.Fault.Healthy > g.Healthy {
			c.broke("2 a fault costs more than the run", "%+v, but the run has %+v", *f.Fault, g.runResult)
		}
		downtimes, healthy = append(downtimes, f.Fault.Downtime/partitionMinute), append(healthy, f.Fault.Healthy)
	}
	for _, claim := range []struct {
		pattern  string
		required bool
		allowed  []float64
	}{
		{`Downtime (<?[\d,.]+) partition-minutes`, true, []float64{downtime}},
		{`lost (<?[\d,.]+) partition-minutes (?:in|while) `, false, []float64{downtime}},
		{`lost (<?[\d,.]+) partition-minutes to the `, false, downtimes},
		{`Impact (<?[\d,.]+) partition-minutes`, false, []float64{downtime}},
		{`(<?[\d,.]+) partition-minutes of downtime`, false, downtimes},
		{`(\d+) rebalances?, \d+ completed`, !c.Consumer, []float64{g.Rebalances}},
		{`healthy evictions?; (\d+) rebalance`, true, []float64{g.Rebalances}},
		{`; (\d+) healthy evictions?; \d+ rebalance`, true, []float64{g.Healthy}},
		{`Healthy (\d+) eviction`, g.Healthy > 0, healthy},
		{`(?i)evicted (\d+) times`, false, counts},
		{`had (\d+) eviction`, false, counts},
	} {
		found := regexp.MustCompile(claim.pattern).FindAllStringSubmatch(flat, -1)
		if claim.required && found == nil {
			c.broke("2 the page lacks a number", "%s", claim.pattern)
		}
		for _, m := range found {
			if !slices.ContainsFunc(claim.allowed, func(x float64) bool { return printedAs(x, m[1]) }) {
				c.broke("2 page and JSON differ", "%q, but the JSON has %v", m[0], claim.allowed)
			}
		}
	}
	if regexp.MustCompile(`Evicted none`).MatchString(flat) && regexp.MustCompile(`had \d+ eviction|[Ee]victed \d+ times`).MatchString(flat) {
		c.broke("2 the page contradicts itself", `it counts evictions and says "Evicted none"`)
	}
	if len(c.run.Findings) > 0 && !strings.Contains(flat, c.run.Findings[0].Summary) {
		c.broke("2 page and JSON differ", "the page lacks %q", c.run.Findings[0].Summary)
	}
	for _, row := range optionRow.FindAllStringSubmatch(c.page, -1) {
		shows := func(r runResult) bool {
			return printedAs(r.Downtime/partitionMinute, row[2]) && printedAs(r.Healthy, row[3]) && printedAs(r.Rebalances, row[4])
		}
		if row[1] == "current" && !shows(g.runResult) ||
			row[1] != "current" && !slices.ContainsFunc(c.options(), func(o runOption) bool { return shows(o.Result) }) {
			c.broke("2 page and JSON differ", "row %q", row[0])
		}
	}
}

// printedAs reports whether a text is a number rounded to the text's precision.
func printedAs(x float64, text string) bool {
	text, below := strings.CutPrefix(strings.ReplaceAll(text, ",", ""), "<")
	value, err := strconv.ParseFloat(text, 64)
	if below {
		return err == nil && x < value
	}
	_, decimals, _ := strings.Cut(text, ".")
	return err == nil && math.Abs(x-value) <= 0.5001*math.Pow10(-len(decimals))
}

func (c *answerCase) options() []runOption {
	if len(c.run.Advice.Groups) == 0 {
		return nil
	}
	return c.run.Advice.Groups[0].Options
}

// optionToTry returns the option that run recommends, or nil.
func (c *answerCase) optionToTry() *runOption {
	if groups := c.run.Advice.Groups; len(groups) > 0 && groups[0].Try != nil {
		return &groups[0].Options[*groups[0].Try]
	}
	return nil
}

// Law 3: the option to try loads as printed, helps on fresh seeds and harms nothing.
func (c *answerCase) optionHelps() {
	option := c.optionToTry()
	if option == nil {
		return
	}
	client, _ := consumers.FindProfile(c.Client)
	for _, change := range option.Changes {
		if !strings.Contains(c.page, change) {
			c.broke("3 option is not printed", "%s", change)
		}
		ofGroup := strings.Contains(change, ".config.consumer.") // the brokers keep that, whatever the client
		if key := clientKey.FindStringSubmatch(change); key != nil && !ofGroup && !client.Has(key[1]) {
			c.broke("3 option sets a key of another client", "%s", change)
		}
	}
	after, err := c.measure(option.Changes...)
	if err != nil {
		c.broke("3 option does not load", "%v", err)
		return
	}
	before := c.baseline()
	detail := fmt.Sprintf("%v: %+v becomes %+v", option.Changes, before, after)
	switch {
	case after.moreDowntime(before) || after.worseOtherwise(before):
		c.broke("3 option does harm", "%s", detail)
	case !after.improves(before):
		c.broke("3 option does not help", "%s", detail)
	}
}

// clientKey finds the Kafka property in a change.
var clientKey = regexp.MustCompile(`^fleet\.[^.]+\.config\.([^=]+)=`)

// outcome is the mean of raw metrics over fresh seeds.
type outcome struct {
	downtime, rebalances, healthy, errors, lag float64 // downtime is in partition-minutes
	unsettled                                  float64 // the share of runs that end stuck, or with growing lag
}

func (c *answerCase) measure(changes ...string) (outcome, error) {
	const runs, fresh = 4, 500_000_000 // far from the seeds with which run validates its options
	var sum outcome
	for n := range uint64(runs) {
		args := []string{"run", c.file, "--no-verify", "--format", "json", "--jitter", "6s", "--seed", strconv.FormatUint(c.seed+fresh+n, 10)}
		for _, change := range changes {
			args = append(args, "--set", change)
		}
		text, err := simulate(args...)
		if err != nil {
			return sum, err
		}
		var r runAnswer
		c.decode(text, &r)
		g := &r.Groups[0]
		sum.downtime += g.Downtime / partitionMinute / runs
		sum.rebalances += g.Rebalances / runs
		sum.healthy += g.Healthy / runs
		sum.errors += float64(g.Fenced+len(g.Failures)) / runs
		sum.lag += g.Records.Lag / runs
		if g.Records.Growing || slices.ContainsFunc(g.Stuck, func(s struct{ Open bool }) bool { return s.Open }) {
			sum.unsettled += 1.0 / runs
		}
	}
	return sum, nil
}

func (c *answerCase) baseline() outcome {
	if c.unchanged == nil {
		o, err := c.measure()
		if err != nil {
			c.t.Fatalf("seed %d: %v", c.seed, err)
		}
		c.unchanged = &o
	}
	return *c.unchanged
}

// exceeds reports whether a is more than a tenth, and more than a least amount, above b.
func exceeds(a, b, least float64) bool { return a-b > max(b/10, least) }

func (o outcome) moreDowntime(before outcome) bool { return exceeds(o.downtime, before.downtime, 0.25) }

func (o outcome) worseOtherwise(before outcome) bool {
	return exceeds(o.healthy, before.healthy, 0.3) || o.errors > 0 && before.errors == 0 || exceeds(o.lag, before.lag, 100) ||
		exceeds(o.unsettled, before.unsettled, 0.3)
}

func (o outcome) improves(before outcome) bool {
	return exceeds(before.downtime, o.downtime, 0.02) || exceeds(before.healthy, o.healthy, 0.2) || exceeds(before.errors, o.errors, 0.2) ||
		exceeds(before.rebalances, o.rebalances, 0.9) || exceeds(before.lag, o.lag, 50)
}

// Law 4: no command advises what another measures as harmful.
func (c *answerCase) commandsAgree() {
	advised, harmful := map[string]string{}, map[string]string{} // by fix ID, the command
	if len(c.run.Findings) > 0 {
		for _, fix := range c.run.Findings[0].Fixes {
			advised[fix.ID] = "run"
		}
	}
	if option := c.optionToTry(); option != nil {
		advised[option.ID] = "run"
	}
	for _, fix := range c.analysis[0].Fixes {
		if fix.If == "" || c.planted(candidateKinds(fix.If)) {
			advised[fix.ID] = "analyze"
		}
	}
	if fixes := c.repro.Fixes; len(fixes) > 0 && fixes[0].Effect == "helps" {
		advised[fixes[0].ID] = "reproduce"
	}
	// A search costs more than all other commands together. A fix among several is tested only with the others.
	if c.seed%*answersTune == 0 {
		if fixes := c.tuneDoesNoHarm(); len(fixes) == 1 {
			advised[fixes[0]] = "tune"
		}
	}
	for _, fix := range c.repro.Fixes {
		if fix.Effect == "harmful" {
			harmful[fix.ID] = "reproduce"
		}
	}
	for _, o := range c.options() {
		if o.Effect == "harmful" {
			harmful[o.ID] = "run"
		}
	}
	delete(harmful, "")
	for id, measurer := range harmful {
		if adviser := advised[id]; adviser != "" {
			c.broke("4 advised and harmful", "%s advises %s, which %s measures as harmful", adviser, id, measurer)
		}
	}
	c.lintDoesNoHarm()
}

// tuneDoesNoHarm tries the recommendation of tune, and returns its fixes. Only avoiding evictions may cost downtime.
func (c *answerCase) tuneDoesNoHarm() []string {
	text, _ := simulate("tune", c.file, "--format", "json") // an inconclusive search sets the exit code
	var tuned struct {
		Changes    []string
		Production struct {
			Cause        string
			Fixes, Cured []string
		}
	}
	c.decode(c.tampered("tune", text), &tuned)
	if cause, first := tuned.Production.Cause, c.run.Findings[0]; cause != "" && (first.Fault == nil || first.Fault.Kind != cause) {
		c.broke("4 tune names another cause", "%s, but run says %s", cause, first.Summary)
	}
	if len(tuned.Changes) == 0 {
		return nil
	}
	after, err := c.measure(tuned.Changes...)
	if err != nil {
		c.broke("4 tune's changes do not load", "%v", err)
		return nil
	}
	before := c.baseline()
	avoidsEvictions := len(tuned.Production.Cured) > 0 || after.healthy < before.healthy
	if after.worseOtherwise(before) || after.moreDowntime(before) && !avoidsEvictions {
		c.broke("4 tune's changes do harm", "%v: %+v becomes %+v", tuned.Changes, before, after)
	}
	return tuned.Production.Fixes
}

type lintFinding struct{ Rule, Severity, Set string }

// lintDoesNoHarm tries the --set of each warning. Avoiding an eviction may cost the member's own downtime.
func (c *answerCase) lintDoesNoHarm() {
	text, _ := simulate("lint", c.file, "--format", "json") // a finding can set the exit code
	var linted struct {
		Files []struct{ Findings []lintFinding }
	}
	c.decode(text, &linted)
	var tried []string
	for _, f := range linted.Files[0].Findings {
		if f.Set == "" || f.Severity == "note" || strings.HasPrefix(f.Set, "duration=") || slices.Contains(tried, f.Set) {
			continue
		}
		tried = append(tried, f.Set)
		after, err := c.measure(f.Set)
		if err != nil {
			c.broke("4 lint's --set does not load", "%v", err)
			continue
		}
		if fleet, static := strings.CutSuffix(f.Set, ".static=true"); static {
			if again, _ := simulate("lint", c.file, "--set", f.Set); strings.Contains(again, fleet+".static=false") {
				c.broke("4 lint takes its --set back", "%s, %s", f.Rule, f.Set)
			}
		}
		before := c.baseline()
		if after.worseOtherwise(before) || after.moreDowntime(before) && after.healthy >= before.healthy {
			c.broke("4 lint's --set does harm", "%s, %s: %+v becomes %+v", f.Rule, f.Set, before, after)
		}
	}
}
