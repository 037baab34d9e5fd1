package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"
	_ "time/tzdata" // zones have names everywhere, whatever the system has

	"github.com/spf13/cobra"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/internal/progress"
	"simulate/sim/scenario"
)

// logInput is which logs are read, and what of them.
type logInput struct {
	groups    []string
	since     string
	zone      string
	dateOrder string
	follow    bool
	cluster   clusterFlags

	ahead map[string]time.Duration // set by realign
	start logs.Instant             // what --since came to; 0 without it
}

func (in *logInput) flags(c *cobra.Command) {
	c.Flags().StringArrayVar(&in.groups, "group", nil, "Select a `GROUP` by name or by a pattern such as\n'orders-*' (repeatable)")
	c.Flags().StringVar(&in.since, "since", "", "Skip records before `TIME`: \"2026-03-04 09:15\", or\na duration before the last record, such as 30m")
	c.Flags().StringVar(&in.zone, "tz", "", "Use `ZONE`, such as Europe/Berlin, for the report\nand for timestamps without a time zone")
	c.Flags().StringVar(&in.dateOrder, "date-order", "", "Read dates such as 3/4/2026 in `ORDER`: dmy, mdy\nor ymd (default: detect)")
	in.cluster.add(c, " --group orders")
}

// paths are the logs that the arguments name; without one, standard input when something is piped into it.
func (in *logInput) paths(t *terminal, c *cobra.Command, args []string) ([]string, error) {
	if len(args) > 0 || in.cluster.given() {
		return args, nil
	}
	if file, ok := t.stdin.(*os.File); ok && isTerminal(file) {
		return nil, wrongUse(c, "specify a log: a file, a directory, a pattern such as 'server.log*', - for standard input, or --bootstrap-server")
	}
	return []string{logs.Stdin}, nil
}

// open opens logs as the flags have it. What was read of standard input is kept for quoting, up to a bound.
func (in *logInput) open(ctx context.Context, t *terminal, paths []string) (*logs.Reader, *heard, error) {
	o, before, err := in.options()
	if err != nil {
		return nil, nil, err
	}
	if in.cluster.given() {
		if err := in.cluster.addSource(ctx, t, &o); err != nil {
			return nil, nil, err
		}
		if before > 0 { // a live cluster's last record is now
			o.Since, before = logs.Instant(time.Now().Add(-before).UnixNano()), 0
		}
	}
	progress.From(ctx).Begin("opening logs", 0)
	stdin := &heard{source: t.stdin}
	if before > 0 {
		if o.Since, err = in.beforeEnd(ctx, paths, o, before); err != nil {
			return nil, nil, err
		}
	}
	in.start = o.Since
	r, err := logs.Open(paths, stdin, o)
	if err != nil {
		return nil, nil, err
	}
	var size int64
	for _, source := range r.Sources {
		t.names.add(source.Name)
		if info, err := os.Stat(source.Name); err == nil {
			size += info.Size()
		}
		if err := t.guard.input(source.Name); err != nil {
			return nil, nil, err
		}
	}
	label := "reading logs"
	if in.follow {
		label = "" // there is no end to estimate
	}
	progress.From(ctx).BeginBytes(label, size)
	return r, stdin, nil
}

// warnOfCut adds a warning if --since may have cut the worst incident off from its cause.
func (in *logInput) warnOfCut(a *incident.Analysis, sources []*logs.Source, o incident.Options) {
	if skipped, _ := logs.PassedOver(sources); in.start == 0 || skipped == 0 || len(a.Groups) == 0 {
		return
	}
	if _, worst := diagnosis.Worst(a, o); diagnosis.MayBeginBefore(&worst, in.start) {
		a.Warnings = append(a.Warnings, "this incident may have begun before --since; try an earlier time")
	}
}

// realign reports whether the logs have to be read again, because some are in another time zone than the broker's.
func (in *logInput) realign(a *incident.Analysis, sources []*logs.Source) bool {
	readOnce := func(s *logs.Source) bool {
		info, err := os.Stat(s.Name)
		return err != nil || !info.Mode().IsRegular()
	}
	if in.ahead != nil || in.follow || slices.ContainsFunc(sources, readOnce) {
		return false
	}
	in.ahead = a.OtherZones(sources)
	return in.ahead != nil
}

// options reads the flags. A duration in --since is returned apart.
func (in *logInput) options() (o logs.Options, before time.Duration, err error) {
	o = logs.Options{Groups: in.groups, Follow: in.follow, Ahead: in.ahead}
	var wrong []error
	for _, pattern := range in.groups {
		if err := logs.CheckPattern(pattern); err != nil {
			wrong = append(wrong, fmt.Errorf("--group %s: %w", scenario.Brief(pattern), err))
		}
	}
	if o.DateOrder, err = logs.ParseDateOrder(in.dateOrder); err != nil {
		wrong = append(wrong, fmt.Errorf("--date-order %s: %w", scenario.Brief(in.dateOrder), err))
	}
	if in.zone != "" {
		if o.Location, err = time.LoadLocation(in.zone); err != nil {
			wrong = append(wrong, fmt.Errorf("--tz %s: unknown time zone; use a name such as UTC, Local or Europe/Berlin", scenario.Brief(in.zone)))
		}
	}
	if in.since == "" {
		return o, 0, errors.Join(wrong...)
	}
	if before, err = scenario.ParseDuration(in.since); err == nil {
		return o, before, errors.Join(wrong...)
	}
	if o.Since, err = sinceInstant(in.since, o.Location); err != nil {
		wrong = append(wrong, err)
	}
	return o, 0, errors.Join(wrong...)
}

// sinceLayouts are how an instant may be written.
var sinceLayouts = []string{
	time.RFC3339Nano, "2006-01-02T15:04:05.999999999", "2006-01-02 15:04:05.999999999", "2006-01-02 15:04:05,999", "2006-01-02T15:04", "2006-01-02 15:04", time.DateOnly,
}

// sinceInstant reads an instant in --since, on the clock that logs without a zone have unless it names another one.
func sinceInstant(text string, location *time.Location) (logs.Instant, error) {
	if location == nil {
		location = time.UTC
	}
	for _, layout := range sinceLayouts {
		if at, err := time.ParseInLocation(layout, text, location); err == nil {
			return logs.Instant(at.UnixNano()), nil
		}
	}
	return 0, fmt.Errorf(`--since %s: not a time or a duration; use a value such as "2026-03-04 09:15" or 30m`, scenario.Brief(text))
}

// beforeEnd returns the instant that is so long before the last record. It reads the logs for that.
func (in *logInput) beforeEnd(ctx context.Context, paths []string, o logs.Options, before time.Duration) (logs.Instant, error) {
	for _, path := range paths {
		if path == logs.Stdin || in.follow {
			return 0, fmt.Errorf(`--since %s: a duration does not work with standard input or --follow; use a time such as "2026-03-04 09:15"`, in.since)
		}
	}
	r, err := logs.Open(paths, nil, o)
	if err != nil {
		return 0, err
	}
	last := logs.NoTime
	err = r.Each(ctx, func(e *logs.Event) error {
		last = max(last, e.At)
		return nil
	})
	if last == logs.NoTime || ctx.Err() != nil {
		return 0, err
	}
	return last.Add(-before), err
}

// mostHeard is how much of standard input is kept.
const mostHeard = 16 << 20

// heard passes a stream on and keeps its beginning.
type heard struct {
	source io.Reader
	kept   []byte
}

func (h *heard) Read(b []byte) (int, error) {
	n, err := h.source.Read(b)
	h.kept = append(h.kept, b[:min(n, mostHeard-len(h.kept))]...)
	return n, err
}
