package check

import (
	"context"
	"runtime"

	"golang.org/x/sync/errgroup"

	"simulate/internal/runner"
)

// Result is what checking one source came to.
type Result struct {
	Source  runner.Source
	Report  runner.Report // unless Err is set
	Verdict runner.Verdict
	Err     error // why there is no report
}

// One checks one source.
func One(ctx context.Context, s runner.Source) Result {
	c := newChecking(s)
	for n := range c.runs() {
		c.run(ctx, n)
	}
	return c.result(ctx)
}

// All checks every source, as many runs at once as Go runs threads, and calls each with the results, one
// after the other and in the order of the sources.
func All(ctx context.Context, sources []runner.Source, each func(Result)) {
	ready := make([]chan *checking, len(sources))
	for i := range ready {
		ready[i] = make(chan *checking, 1)
	}
	var running errgroup.Group
	running.SetLimit(runtime.GOMAXPROCS(0))
	go func() {
		for i, s := range sources {
			c := newChecking(s)
			ready[i] <- c
			for n := range c.runs() {
				running.Go(func() error {
					c.run(ctx, n)
					return nil
				})
			}
		}
	}()
	for _, r := range ready {
		each((<-r).result(ctx))
	}
}

// Tally gathers results, in their order.
type Tally struct {
	Checked
	Worst runner.Verdict
}

// Add takes one result.
func (t *Tally) Add(r Result) {
	t.Worst = max(t.Worst, r.Verdict)
	switch r.Verdict {
	case runner.Passed:
		t.Passed++
	case runner.Cancelled:
		t.Interrupted++
	default:
		t.Failed++
	}
	f := CheckedFile{Name: r.Source.Name, IsPath: r.Source.File, Verdict: fileVerdicts[r.Verdict], Report: r.Report, Jitter: r.Source.Jitter}
	f.SkipQuiet = r.Source.SkipQuiet
	if r.Err != nil {
		f.Problem = r.Err.Error()
	}
	t.Files = append(t.Files, f)
}

var fileVerdicts = map[runner.Verdict]FileVerdict{
	runner.Passed:    FilePassed,
	runner.Failed:    FileFailed,
	runner.Cancelled: FileInterrupted,
	runner.Wrong:     FileWrong,
	runner.Broken:    FileBroken,
}
