package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"simulate/internal/harm"
	"simulate/internal/progress"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// overview lists the metrics of a group that Replicate reports.
var overview = []metrics.Query{
	{Name: "rebalances"},
	{Name: "completed"},
	{Name: "evictions"},
	{Name: "leaves", Arg: "poll-timeout"},
	{Name: "stuck"},
	{Name: "anomalies"},
	{Name: "time_in", Arg: "PreparingRebalance"},
	{Name: "longest", Arg: "PreparingRebalance"},
	{Name: "stopped"},
	{Name: "unassigned"},
	{Name: "settled"},
}

// ofRecords are those that follow where topics hold records.
var ofRecords = []metrics.Query{{Name: "lag"}, {Name: "max_lag"}, {Name: "redelivered"}}

// ofHarm come last, so that the others keep their positions in JSON.
var ofHarm = []metrics.Query{{Name: "downtime"}, {Name: "healthy_evictions"}}

func overviewOf(s *scenario.Scenario) []metrics.Query {
	if s.HasRecords() {
		return slices.Concat(overview, ofRecords, ofHarm)
	}
	return slices.Concat(overview, ofHarm)
}

// replicated is what is kept of one replication for an overview of all.
type replicated struct {
	*Sample
	run      Replication
	groups   []overviewed
	warnings []string
	downtime time.Duration // of all groups, startup included
	fatal    int           // errors; they rank first, because losing a consumer can lower the downtime
	evicted  int           // healthy members
}

// harm ranks runs. One that evicts a healthy member comes first, unless another has over twice its downtime.
func (r *replicated) harm() time.Duration {
	if r.evicted > 0 {
		return 2 * r.downtime
	}
	return r.downtime
}

// overviewed is what the metrics of a group came to, in the order of overviewOf; nil where there is no value.
type overviewed struct {
	name   string
	values []*metrics.Value
}

// Replicate runs a scenario as often as it says and reports what the metrics come to over all runs that were finished.
// The error is an invariant of the simulator that broke, in the first run in which one did.
func Replicate(ctx context.Context, l Loaded) (Runs, error) {
	runs := make([]*replicated, l.Scenario.Replications)
	progress.From(ctx).Begin("simulating", int64(len(runs))+1) // the worst run is repeated
	parallel(ctx, len(runs), func(i int) { runs[i] = l.Replication(i).overview(ctx) })
	r := Runs{
		Scenario: header(l.Scenario), ShuffleTies: l.ShuffleTies, Thresholds: l.Thresholds, Planned: len(runs),
		NotModelled: missing(l.Scenario),
	}
	for _, w := range l.Warnings {
		r.Warnings = append(r.Warnings, string(w))
	}
	runs = slices.DeleteFunc(runs, func(run *replicated) bool {
		return run == nil || run.Err == nil && run.Outcome == Interrupted
	})
	var trials []*Sample
	for _, run := range runs {
		if run.Err != nil {
			return r, run.Err
		}
		r.Runs, trials = append(r.Runs, run.run), append(trials, run.Sample)
	}
	if len(runs) > 0 {
		r.Groups = spreadGroups(runs, overviewOf(l.Scenario))
		if needsJitter(l.Scenario, trials) {
			r.Warnings = append(r.Warnings, IdenticalRuns)
		}
		r.Warnings = append(r.Warnings, warningsOf(runs)...)
		r.Expectations = judge(l.Scenario, trials)
		worst := slices.MaxFunc(runs, func(a, b *replicated) int {
			return cmp.Or(cmp.Compare(a.fatal, b.fatal), cmp.Compare(a.harm(), b.harm()))
		})
		if report, err := Run(ctx, l.Replication(int(worst.run.Seed-r.Scenario.Seed))); err == nil && report.Outcome == Finished && !r.Cut() {
			r.Worst = &report
		}
	}
	return r, nil
}

// shownDowntime is the downtime that a report states. It includes the startup only if that went wrong.
func shownDowntime(g *metrics.Group) time.Duration {
	if !g.Assigned || harm.StuckAtStartup(g) {
		return g.Downtime + g.StartupDowntime
	}
	return g.Downtime
}

// overview runs a scenario for Replicate.
func (l Loaded) overview(ctx context.Context) *replicated {
	report, fold, err := RunUnjudged(ctx, l)
	if err != nil {
		return &replicated{Sample: &Sample{Err: err}}
	}
	r := &replicated{
		Sample: NewSample(l.Scenario, report.Outcome, report.At, fold),
		run:    Replication{Seed: report.Scenario.Seed, Outcome: report.Outcome, At: report.At, Digest: report.Digest},
	}
	for i := range report.Summary.Groups {
		name := report.Summary.Groups[i].Name
		r.fatal += len(report.Summary.Groups[i].FatalErrors())
		r.evicted += report.Summary.Groups[i].HealthyEvictions()
		r.downtime += shownDowntime(&report.Summary.Groups[i])
		g := overviewed{name: name}
		for _, q := range overviewOf(l.Scenario) {
			q.Subject = name
			value, err := report.Summary.Value(q)
			if err != nil {
				g.values = append(g.values, nil)
			} else {
				g.values = append(g.values, &value)
			}
		}
		r.groups = append(r.groups, g)
	}
	for _, w := range report.Summary.Warnings {
		r.warnings = append(r.warnings, w.Text)
	}
	return r
}

// spreadGroups says of every group that any run has, by name, how these metrics are spread.
func spreadGroups(runs []*replicated, queries []metrics.Query) []GroupSpread {
	values := map[string][][]metrics.Value{} // by group, then as queries
	var names []string
	for _, r := range runs {
		for _, g := range r.groups {
			if values[g.name] == nil {
				values[g.name] = make([][]metrics.Value, len(queries))
				names = append(names, g.name)
			}
			for i, v := range g.values {
				if v != nil {
					values[g.name][i] = append(values[g.name][i], *v)
				}
			}
		}
	}
	slices.Sort(names)
	var all []GroupSpread
	for _, name := range names {
		g := GroupSpread{Group: name}
		for i, q := range queries {
			g.Metrics = append(g.Metrics, spreadOf(q, values[name][i]))
		}
		all = append(all, g)
	}
	return all
}

func spreadOf(q metrics.Query, values []metrics.Value) Spread {
	d, _ := metrics.Find(q.Name)
	s := Spread{Query: q, Type: d.Type, Runs: len(values)}
	if len(values) > 0 {
		sample := metrics.NewSample(values)
		s.Mean, s.Min, s.Max = sample.Mean(), sample.Min(), sample.Max()
		s.P50, s.P95 = sample.Percentile(metrics.Hundred/2), sample.Percentile(metrics.Hundred*95/100)
	}
	return s
}

// warningsOf lists what the runs warn of, each once, with the number of runs that do.
func warningsOf(runs []*replicated) []string {
	in := map[string]int{}
	var texts []string
	for _, r := range runs {
		slices.Sort(r.warnings)
		for _, text := range slices.Compact(r.warnings) {
			if in[text]++; in[text] == 1 {
				texts = append(texts, text)
			}
		}
	}
	for i, text := range texts {
		texts[i] = fmt.Sprintf("in %d of %d runs: %s", in[text], len(runs), text)
	}
	return texts
}
