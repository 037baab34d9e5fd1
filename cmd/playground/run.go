package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"simulate/internal/progress"
	"simulate/internal/runner"
	"simulate/reports/pages"
	"simulate/sim/metrics"
	"simulate/sim/trace"
)

// These limits keep the worker's memory, and the page that the browser lays out, within reach of a phone.
const (
	maxScenarioBytes = 256 << 10 // also in site/link.js
	maxMembers       = 1000
	maxPartitions    = 20_000
	maxEvents        = 300_000
	maxPageBytes     = 4 << 20
	maxLogBytes      = 100 << 20 // also in site/diagnose.js
)

const fileName = "scenario.toml"

func tooLarge(limit int, unit string) error {
	return fmt.Errorf("too large for the browser: more than %d %s; reduce it, or use the simulate command", limit, unit)
}

func load(text string) (runner.Loaded, error) {
	if len(text) > maxScenarioBytes {
		return runner.Loaded{}, tooLarge(maxScenarioBytes>>10, "KiB of TOML")
	}
	return runner.Source{Name: fileName, Text: []byte(text)}.Load()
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
	Name        string   `json:"name"`
	Description string   `json:"description"`
	Digest      string   `json:"digest"`
	HTML        string   `json:"html"`
	Figures     []figure `json:"figures"`
}

// figure is a number to compare with the baseline. Lower is better.
type figure struct {
	Label string  `json:"label"`
	Value float64 `json:"value"`
}

func run(text string, report func(float64)) (*runResult, error) {
	l, err := load(text)
	if err != nil {
		return nil, err
	}
	if err := checkSize(l); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	course := runner.NewCourse(l, runner.Lanes|runner.Stories)
	r, err := runner.Run(reporting{progress.With(ctx, new(progress.Meter)), report}, l, course, &eventLimit{stop: cancel})
	switch {
	case err != nil:
		return nil, err
	case r.Outcome == runner.Interrupted:
		return nil, tooLarge(maxEvents, "events")
	case r.Outcome == runner.EventLimit:
		return nil, errors.New("the run reached the event limit; look for a loop without a delay, or use the simulate command")
	}
	course.Tell(&r)
	if n := l.Scenario.Replications; n > 1 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("This is the first of %d replications. simulate check runs them all.", n))
	}
	var page strings.Builder
	if err := pages.CompactHTML(&page, r); err != nil {
		return nil, err
	}
	if page.Len() > maxPageBytes {
		return nil, tooLarge(maxPageBytes>>20, "MiB of report")
	}
	return &runResult{r.Scenario.Name, r.Scenario.Description, r.Digest, page.String(), figures(r.Summary.Groups)}, nil
}

// figures sums over all groups. It returns none if a group never formed, because its zeros would look like a gain.
func figures(groups []metrics.Group) []figure {
	var downtime float64
	var rebalances, stuck, evictions int
	var detection time.Duration
	for i := range groups {
		g := &groups[i]
		if !g.Assigned {
			return []figure{}
		}
		downtime += g.Downtime.Minutes()
		rebalances += len(g.Rebalances)
		stuck += len(g.Stuck)
		evictions += g.HealthyEvictions()
		detection = max(detection, g.Detection)
	}
	all := []figure{
		{"Downtime, partition-min", math.Round(downtime*10) / 10},
		{"Rebalances, with startup", float64(rebalances)},
		{"Stuck rebalances", float64(stuck)},
		{"Healthy evictions", float64(evictions)},
	}
	if detection > 0 { // without a failure, 0 would read as instant detection
		all = append(all, figure{"Failure detection, s", math.Round(detection.Seconds())})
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
