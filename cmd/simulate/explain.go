package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/diff"
	"simulate/internal/runner"
	"simulate/reports"
	"simulate/sim/clock"
)

// explainFlags are the flags of explain.
type explainFlags struct {
	input
	only   string
	number int
	at     string
	ablate bool
	whyNot []string
}

func newExplain(t *terminal) *cobra.Command {
	var f explainFlags
	c := &cobra.Command{
		Use:   "explain FILE|NAME|-",
		Short: "Show the cause and impact of each rebalance",
		Long: `Run a scenario and trace each rebalance to its root cause: a scripted event, a
random fault or a consumer's startup. Show which consumers stopped and how long
partitions were not consumed.`,
		Example: `  simulate explain gc-pause-long
  simulate explain gc-pause-long --rebalance 2
  simulate explain incident.toml --at 12m30s
  simulate explain crash-loop --ablate
  simulate explain gc-pause-long \
    --why-not fleet.order-processor.config.session.timeout.ms=90s`,
		Args: exactly(1, "scenario"),
		RunE: func(c *cobra.Command, args []string) error {
			return explainScenario(t, args[0], &f)
		},
	}
	f.flags(c)
	c.Flags().StringVar(&f.only, "rebalance", "", "Explain only rebalance `N` of each group, from 1")
	c.Flags().StringVar(&f.at, "at", "", "Explain only the last rebalance started by `TIME`, such as 10m30s")
	c.Flags().BoolVar(&f.ablate, "ablate", false, "Rerun without each event or random fault, to show which rebalances depend on it")
	c.Flags().StringArrayVar(&f.whyNot, "why-not", nil, "Rerun with `KEY=VALUE` and compare (repeatable)")
	return c
}

func explainScenario(t *terminal, name string, f *explainFlags) error {
	if err := f.choose(); err != nil {
		return err
	}
	loaded, read, err := f.again(t, name)
	if err != nil {
		return err
	}
	other, err := f.otherwise(read)
	if err != nil {
		return err
	}
	chosen, err := f.chosen(loaded)
	if err != nil {
		return err
	}
	runs := 1
	if other != nil {
		runs++
	}
	if f.ablate {
		runs += len(loaded.Scenario.Events) + len(loaded.Scenario.Sources())
	}
	ctx, stop := t.working(runs)
	defer stop()
	warn(t, loaded.Name, loaded.Warnings)
	e, err := f.explain(ctx, loaded, other != nil)
	if err == nil && other != nil && ctx.Err() == nil {
		e.WhyNot, err = f.compare(ctx, diff.NewSide(loaded.Name, check.TraceHeader(loaded.Scenario), e.Events), *other)
	}
	if err != nil {
		return t.broke(loaded.Name, err)
	}
	if most := e.MostRebalances(); f.number > most && ctx.Err() == nil {
		return fmt.Errorf("--rebalance %d: no such rebalance; the last one is %d", f.number, most)
	}
	if err := reports.Explain(t.stdout, e, chosen, t.textOptions()); err != nil {
		return err
	}
	if ctx.Err() != nil && (f.ablate && e.Ablations == nil || other != nil && e.WhyNot == nil) {
		fmt.Fprintln(t.stderr, "interrupted: the --ablate or --why-not runs did not finish")
		return ended(check.Interrupted)
	}
	return ended(check.Of(&e.Report))
}

// choose reads --rebalance.
func (f *explainFlags) choose() error {
	if f.only == "" {
		return nil
	}
	n, err := strconv.Atoi(f.only)
	switch {
	case err != nil || n < 1:
		return fmt.Errorf("--rebalance %s: expected a whole number of 1 or more", f.only)
	case f.at != "":
		return errors.New("--rebalance and --at cannot be combined; use one of them")
	}
	f.number = n
	return nil
}

// otherwise reads the scenario with what --why-not changes; nil when nobody asked.
func (f *explainFlags) otherwise(read reader) (*check.Loaded, error) {
	changes, err := overridesOf("--why-not", f.whyNot)
	if err != nil || len(changes) == 0 {
		return nil, err
	}
	loaded, err := read(changes...)
	return &loaded, err
}

// compare runs the other scenario and lays it beside the run at hand; nil when ctx ended it.
func (f *explainFlags) compare(ctx context.Context, a diff.Side, other check.Loaded) (*diff.Result, error) {
	b, err := check.Side(ctx, other)
	if err != nil || ctx.Err() != nil {
		return nil, err
	}
	b.Changes = f.whyNot
	result := diff.Compare(a, b)
	return &result, nil
}

// chosen reads --rebalance and --at.
func (f *explainFlags) chosen(l check.Loaded) (reports.Chosen, error) {
	if f.at == "" {
		return reports.Chosen{Number: f.number}, nil
	}
	at, err := instantOf(f.at, l.Scenario)
	instant := clock.At(at)
	return reports.Chosen{At: &instant}, err
}

// explain runs the scenario, and with --ablate once more for each event. What is cut short is left out.
func (f *explainFlags) explain(ctx context.Context, l check.Loaded, keepEvents bool) (reports.Explanation, error) {
	run := runner.ExplainCauses
	if keepEvents {
		run = runner.Explain
	}
	e, err := run(ctx, l)
	if err != nil || !f.ablate || ctx.Err() != nil {
		return e, err
	}
	e.Ablations, err = check.Ablate(ctx, l, e.Chains)
	if ctx.Err() != nil {
		return e, nil
	}
	return e, err
}
