package tuning

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"simulate/internal/impact"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// Study is a scenario, what is varied in it, and what is measured.
type Study struct {
	Base    runner.Loaded                                     // without any change
	Load    func(...scenario.Override) (runner.Loaded, error) // reads it again with changes
	Params  []Param
	Metrics []scenario.Metric
}

// Metrics returns what a scenario's [sweep] measures; without that, what a rebalance costs each group.
func Metrics(s *scenario.Scenario) []scenario.Metric {
	if s.Sweep != nil && len(s.Sweep.Metrics) > 0 {
		return s.Sweep.Metrics
	}
	var all []scenario.Metric
	for _, group := range s.Groups() {
		for _, name := range []string{"rebalances", "evictions", "stopped", "unassigned"} {
			d, _ := metrics.Find(name)
			q := metrics.Query{Name: name, Subject: group}
			all = append(all, scenario.Metric{Text: q.String(), Query: q, Type: d.Type})
		}
	}
	return all
}

// Cell is a point that is put into the scenario of a study.
type Cell struct {
	Point   Point
	Loaded  runner.Loaded
	queries []metrics.Query

	background []string // the groups that no parameter affects
}

// Cell puts a point into the scenario, where "" leaves a parameter as it is. The error is what the scenario has against it, a *scenario.Errors as a rule.
func (s *Study) Cell(at Point) (*Cell, error) {
	var changes []scenario.Override
	for i := range s.Params {
		if at[i] == "" { // it stays as it is
			continue
		}
		more, err := s.Params[i].set(at, at[i])
		if err != nil {
			return nil, err
		}
		changes = append(changes, more...)
	}
	loaded, err := s.Load(changes...)
	if err != nil {
		return nil, err
	}
	return s.cell(at, loaded), nil
}

func (s *Study) cell(at Point, loaded runner.Loaded) *Cell {
	c := &Cell{Point: at, Loaded: loaded, background: s.unaffectedGroups()}
	for _, m := range s.Metrics {
		c.queries = append(c.queries, m.Query)
	}
	return c
}

// unaffectedGroups returns the groups without a parameter, if every parameter is a setting of a fleet.
func (s *Study) unaffectedGroups() []string {
	fleets, groups := s.Base.Scenario.Fleets, s.Base.Scenario.Groups()
	runsTasks := func(f scenario.Fleet) bool { return f.TasksOf != "" } // they follow the workers, which are another group
	if len(s.Params) == 0 || slices.ContainsFunc(fleets, runsTasks) {
		return nil
	}
	for i := range s.Params {
		for _, path := range s.Params[i].Paths {
			at := slices.IndexFunc(fleets, func(f scenario.Fleet) bool { return strings.HasPrefix(path, "fleet."+f.Name+".") })
			if movesFleet := strings.HasSuffix(path, ".group") || strings.HasSuffix(path, ".group.id"); at < 0 || movesFleet {
				return nil
			}
			groups = slices.DeleteFunc(groups, func(g string) bool { return g == fleets[at].Plan.Group })
		}
	}
	return groups
}

// Cells puts all points into the scenario. When some are refused, the error has each reason once, with the first of the
// points that it is true of.
func (s *Study) Cells(points []Point) ([]*Cell, error) {
	cells, problems := make([]*Cell, len(points)), make([]error, len(points))
	var loading errgroup.Group
	loading.SetLimit(runtime.GOMAXPROCS(0))
	for i, at := range points {
		loading.Go(func() error {
			cells[i], problems[i] = s.Cell(at)
			return nil
		})
	}
	loading.Wait()
	return cells, s.refused(points, problems)
}

// refused makes one error of what the scenario has against points.
func (s *Study) refused(points []Point, problems []error) error {
	count, first := map[scenario.Mistake]int{}, map[scenario.Mistake]int{}
	var mistakes []scenario.Mistake
	for i, err := range problems {
		var wrong *scenario.Errors
		switch {
		case err == nil:
			continue
		case !errors.As(err, &wrong):
			return err
		}
		for _, m := range wrong.Mistakes {
			if count[m]++; count[m] == 1 {
				first[m], mistakes = i, append(mistakes, m)
			}
		}
	}
	if mistakes == nil {
		return nil
	}
	for i, m := range mistakes {
		where := Label(s.Params, points[first[m]])
		if n := count[m] - 1; n > 0 {
			where += fmt.Sprintf(", and at %d more of the %d points", n, len(points))
		}
		mistakes[i].Text += " (at " + where + ")"
	}
	return scenario.NewErrors(s.Base.Name, mistakes)
}

// Values is what the metrics of a study came to in one run, in their order: counts as they are, times in milliseconds,
// shares from 0 to 1; NaN where a metric has no value.
type Values []float64

// Evaluate runs one replication of a cell, numbered from 0. Replication r has the same seed in all cells. The error is
// that of ctx, an invariant of the simulator that broke, or that the run spins.
func (c *Cell) Evaluate(ctx context.Context, r int) (Values, error) {
	run, err := c.evaluate(ctx, r)
	return run.Values, err
}

// fatalQuery lets a search count fatal errors like a metric. Scenarios cannot name it.
const fatalQuery = "fatal errors"

func (c *Cell) evaluate(ctx context.Context, r int) (Run, error) {
	summary, _, err := runner.Summarize(ctx, c.Loaded, r)
	if err != nil {
		return Run{}, err
	}
	values := make(Values, len(c.queries))
	for i, q := range c.queries {
		values[i] = math.NaN()
		if g := summary.Group(q.Subject); g != nil && q.Name == fatalQuery {
			values[i] = float64(len(g.FatalErrors()))
		} else if v, err := summary.Value(q); err == nil {
			values[i] = number(v)
		}
	}
	run := Run{Values: values, Impact: make(Values, len(impactTypes)+len(impact.Secondary))}
	for i := range summary.Groups {
		g := &summary.Groups[i]
		if list := g.FatalErrors(); len(list) > 0 {
			run.Fatal.add(FatalErrors{len(list), list[0].Name()})
		}
		perSecond, skipped := remedy.Traffic(c.Loaded.Scenario, g.Name)
		x := impact.Of(c.Loaded.Scenario, &summary, g.Name, false).WithBacklog(skipped).AtRate(perSecond)
		if slices.Contains(c.background, g.Name) {
			x = x.AsBackground()
		}
		run.Impact[0] += float64(x.Downtime.Milliseconds())
		run.Impact[1] += float64(x.HealthyEvictions)
		run.Impact[2] += float64(x.Rebalances)
		for n, m := range impact.Secondary {
			run.Impact[len(impactTypes)+n] += m.Value(x)
		}
	}
	return run, nil
}

// number is a value as Values has it.
func number(v metrics.Value) float64 {
	switch v.Type {
	case metrics.DurationType, metrics.PartitionSeconds:
		return float64(v.Duration.Microseconds()) / 1000
	case metrics.ShareType:
		return v.Share
	case metrics.NumberType:
		return v.Number
	case metrics.StateType:
		return float64(v.State) // to be compared with one
	}
	return float64(v.Count)
}

// Job is one replication of a cell.
type Job struct {
	Cell        *Cell
	Replication int
}

// BrokenError says that a run broke an invariant of the simulator, or spins.
type BrokenError struct {
	At  string // the point and the replication
	Err error
}

func (e *BrokenError) Error() string { return e.At + ": " + e.Err.Error() }
func (e *BrokenError) Unwrap() error { return e.Err }

// Evaluate does jobs, as many at once as parallel says, and calls done with the number and the values of each that was
// finished, one after the other, in whatever order they end. The error is that of ctx, or a *BrokenError.
func (s *Study) Evaluate(ctx context.Context, jobs []Job, parallel int, done func(i int, v Values)) error {
	return s.evaluate(ctx, jobs, parallel, func(r result) { done(r.i, r.Values) })
}

func (s *Study) evaluate(ctx context.Context, jobs []Job, parallel int, done func(result)) error {
	results := make(chan result)
	running, ctx := errgroup.WithContext(ctx)
	running.SetLimit(parallel)
	go func() {
		for i, job := range jobs {
			running.Go(func() error {
				if ctx.Err() != nil {
					return ctx.Err()
				}
				run, err := job.Cell.evaluate(ctx, job.Replication)
				if err == nil {
					results <- result{i, run}
				} else if ctx.Err() == nil {
					err = &BrokenError{fmt.Sprintf("%s, replication %d", Label(s.Params, job.Cell.Point), job.Replication+1), err}
				}
				return err
			})
		}
		running.Wait()
		close(results)
	}()
	for r := range results {
		done(r)
	}
	return running.Wait()
}

type result struct {
	i int
	Run
}
