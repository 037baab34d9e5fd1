//go:build unix

// Lab runs scenarios against a real Kafka broker with real clients, and compares them with their simulation.
//
//	lab [-out DIR] [-stagger DURATION] FILE...
//
// The scenarios share one broker on loopback. Each leaves DIR/NAME/case.json and the logs of its processes. The exit
// status is 1 if a count or the final state differs, and 2 if a scenario could not be recorded. See docs/lab.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"simulate/internal/fidelity"
	"simulate/sim"
)

var errDiffers = errors.New("the simulation differs from the recording")

func main() {
	out := flag.String("out", "bin/lab", "Write cases and logs to `DIR`")
	stagger := flag.Duration("stagger", 20*time.Second, "Start the scenarios this far apart")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	err := run(ctx, flag.Args(), *out, *stagger)
	stop()
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "lab:", err)
	if errors.Is(err, errDiffers) {
		os.Exit(1)
	}
	os.Exit(2)
}

func run(ctx context.Context, files []string, out string, stagger time.Duration) error {
	if len(files) == 0 {
		return errors.New("no scenario; run make lab SCENARIO=FILE")
	}
	var all []*experiment
	for i, file := range files {
		x, err := load(file)
		if err != nil {
			return err
		}
		x.prefix, x.dir = fmt.Sprintf("c%d-", i+1), filepath.Join(out, x.id)
		for _, other := range all {
			if other.id == x.id || !maps.Equal(x.broker, other.broker) {
				return fmt.Errorf("%s: scenarios of one run need different file names and the same [broker] table", file)
			}
		}
		all = append(all, x)
	}
	if err := record(ctx, all, out, stagger); err != nil {
		return err
	}
	var recordings []fidelity.Recording
	for _, x := range all {
		found, err := fidelity.Below(x.dir)
		if err != nil {
			return err
		}
		recordings = append(recordings, found...)
	}
	var result error
	report := fidelity.Replay(ctx, recordings, sim.Run)
	for _, row := range report.Rows {
		if row.WriteLines(os.Stdout); row.Err != nil || len(row.Wrong) > 0 {
			result = errDiffers
		}
	}
	report.WriteRows(os.Stdout)
	return result
}

func record(ctx context.Context, all []*experiment, out string, stagger time.Duration) error {
	c, err := newCluster(ctx)
	if err != nil {
		return err
	}
	defer c.close()
	if err := c.startBroker(ctx, all[0].broker, filepath.Join(out, "broker.log")); err != nil {
		return err
	}
	var group errgroup.Group
	for i, x := range all {
		group.Go(func() error {
			if err := sleepUntil(ctx, time.Now().Add(time.Duration(i)*stagger)); err != nil {
				return err
			}
			fmt.Fprintf(os.Stderr, "Recording %s for %s in %s\n", x.id, x.Duration, x.dir)
			if err := x.run(ctx, c); err != nil {
				return fmt.Errorf("%s: %w", x.id, err)
			}
			return x.writeCase(ctx, c.broker.log)
		})
	}
	return group.Wait()
}

func sleepUntil(ctx context.Context, t time.Time) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(time.Until(t)):
		return nil
	}
}
