package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"time"

	"simulate/internal/phrase"
	"simulate/internal/progress"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/pages"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// These limits keep the worker's memory, and the page that the browser lays out, within reach of a phone.
const (
	maxScenarioBytes = 256 << 10 // also in site/link.js
	maxMembers       = 1000
	maxPartitions    = 20_000
	maxEvents        = 300_000
	maxReportBytes   = 1 << 20
	maxLogBytes      = 100 << 20 // also in site/diagnose.js
)

const fileName = "scenario.toml"

func tooLarge(limit int, unit string) error {
	return fmt.Errorf("too large for the browser: more than %d %s; reduce it, or use the simulate command", limit, unit)
}

func load(text string, overrides ...scenario.Override) (runner.Loaded, error) {
	if len(text) > maxScenarioBytes {
		return runner.Loaded{}, tooLarge(maxScenarioBytes>>10, "KiB of TOML")
	}
	return runner.Source{Name: fileName, Text: []byte(text)}.Load(overrides...)
}

func checkSize(l runner.Loaded) error {
	members, partitions := 0, 0
	for _, f := range l.Scenario.Fleets {
		members += f.Count
	}
	for _, t := range l.Scenario.Topics {
		partitions += t.Partitions
	}
	for _, e := range l.Scenario.Events {
		members, partitions = max(members, e.To), max(partitions, e.Count)
	}
	switch {
	case members > maxMembers:
		return tooLarge(maxMembers, "members")
	case partitions > maxPartitions:
		return tooLarge(maxPartitions, "partitions")
	}
	return nil
}

type runResult struct {
	Name         string          `json:"name"`
	Description  string          `json:"description"`
	Digest       string          `json:"digest"`
	Figures      []figure        `json:"figures"`
	Alerts       []string        `json:"alerts"`
	Groups       []groupAnswer   `json:"groups"`
	Pictures     json.RawMessage `json:"pictures"`
	Replays      []*replay       `json:"replays"`
	Expectations []expectation   `json:"expectations"`
	Notes        []string        `json:"notes"`
}

type expectation struct {
	Pass bool   `json:"pass"`
	That string `json:"that"`
	Got  string `json:"got"`
}

// figure is a number to compare with the baseline. Lower is better.
type figure struct {
	Label string  `json:"label"`
	Value float64 `json:"value"`
	Main  bool    `json:"main"` // the others are shown only if they changed
}

// simulate runs a scenario once, within the browser's limits.
func simulate(l runner.Loaded, report func(float64), sinks ...trace.Sink) (runner.Report, error) {
	if err := checkSize(l); err != nil {
		return runner.Report{}, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	r, err := runner.Run(reporting{progress.With(ctx, new(progress.Meter)), report}, l, append(sinks, &eventLimit{stop: cancel})...)
	switch {
	case err != nil:
	case r.Outcome == runner.Interrupted:
		err = tooLarge(maxEvents, "events")
	case r.Outcome == runner.EventLimit:
		err = errors.New("the run reached the event limit; look for a loop without a delay, or use the simulate command")
	}
	return r, err
}

func run(text string, report func(float64)) (*runResult, error) {
	l, err := load(text)
	if err != nil {
		return nil, err
	}
	course := runner.NewCourse(l, runner.Lanes|runner.Stories)
	r, err := simulate(l, report, course)
	if err != nil {
		return nil, err
	}
	course.Tell(&r)
	result := &runResult{
		Name: r.Scenario.Name, Description: r.Scenario.Description, Digest: r.Digest,
		Figures: figures(r.Summary.Groups), Replays: replays(&r), Notes: notes(&r),
	}
	result.Groups, result.Alerts = answers(r)
	for i := range r.Expectations {
		e := &r.Expectations[i]
		result.Expectations = append(result.Expectations, expectation{e.Pass, textfmt.Clean(e.That), phrase.GotWords(e)})
	}
	result.Pictures, err = pages.Pictures(r)
	return result, err
}

// notes lists the warnings of a run and the limits of the model that affect it.
func notes(r *runner.Report) (all []string) {
	for _, warning := range phrase.AllWarnings(r) {
		all = append(all, "Warning: "+textfmt.Clean(warning))
	}
	if n := r.Input.Replications; n > 1 {
		all = append(all, fmt.Sprintf("This is the first of %d replications. simulate check runs them all.", n))
	}
	for _, limit := range r.Limits {
		all = append(all, "Not modelled: "+limit)
	}
	return all
}

// figures sums over all groups. It returns none if a group never formed, because its zeros would look like a gain.
func figures(groups []metrics.Group) []figure {
	var downtime float64
	var rebalances, stuck, evictions, fatal int
	var detection time.Duration
	var lag int64
	for i := range groups {
		g := &groups[i]
		if !g.Assigned {
			return nil
		}
		downtime += g.Downtime.Minutes()
		rebalances += len(g.Rebalances)
		stuck += len(g.Stuck)
		evictions += g.HealthyEvictions()
		fatal += len(g.FatalErrors())
		detection = max(detection, g.Detection)
		if g.Records != nil {
			lag += g.Records.Lag
		}
	}
	all := []figure{
		{"Downtime, partition-min", math.Round(downtime*10) / 10, true},
		{"Healthy evictions", float64(evictions), true},
		{"Rebalances", float64(rebalances), true},
		{"Stuck rebalances", float64(stuck), false},
		{"Fatal consumer errors", float64(fatal), false},
		{"Lag at the end", float64(lag), false},
	}
	if detection > 0 { // without a failure, 0 would read as instant detection
		all = append(all, figure{"Failure detection, s", math.Round(detection.Seconds()), false})
	}
	return all
}

// reporting is a context that reports progress whenever the run checks for cancellation. A ticker would never fire,
// because WebAssembly does not preempt goroutines.
type reporting struct {
	context.Context
	report func(share float64)
}

func (r reporting) Err() error {
	r.report(progress.From(r.Context).Read().Done)
	return r.Context.Err()
}

// eventLimit is a trace sink that stops a run whose events would fill the memory.
type eventLimit struct {
	stop func()
	kept int
}

func (l *eventLimit) IgnoresRoutine() bool { return true }

func (l *eventLimit) Record(e trace.Event) {
	if !e.Kind.Routine() {
		if l.kept++; l.kept == maxEvents {
			l.stop()
		}
	}
}
