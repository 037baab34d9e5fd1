package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/incident/logs"
	"simulate/internal/cluster"
	"simulate/internal/snapshot"
	"simulate/internal/textfmt"
	"simulate/sim/scenario"
)

// clusterFlags make a command read a live cluster. The command handles the result as it handles a snapshot file.
type clusterFlags struct {
	server, config   string
	save, maxRecords string
	dependents       []string // the flags that need --bootstrap-server

	command  *cobra.Command
	client   *cluster.Client
	snapshot *snapshot.Snapshot
}

// add adds the flags to a command whose RunE is set. example is the rest of a command line for the help.
func (f *clusterFlags) add(c *cobra.Command, example string) {
	flags := c.Flags()
	flags.StringVar(&f.server, "bootstrap-server", "", "Read the cluster at `HOST:PORT`; see docs/measure.md")
	flags.StringVar(&f.config, "command-config", "", "Connect with the TLS and SASL settings in `FILE`")
	flags.StringVar(&f.save, "save", "", "Save what was read from the cluster to `FILE`")
	flags.StringVar(&f.maxRecords, "max-records", "",
		fmt.Sprintf("Read at most `N` records of __consumer_offsets (default %d)", cluster.DefaultMaxRecords))
	f.dependents = append(f.dependents, "command-config", "save", "max-records")
	c.Example += "\n  simulate " + c.Name() + " --bootstrap-server localhost:9092" + example
	run := c.RunE
	f.command, c.RunE = c, func(c *cobra.Command, args []string) error {
		if err := f.check(); err != nil {
			return err
		}
		err := run(c, args)
		if f.client != nil {
			f.client.Close()
		}
		if f.snapshot != nil && f.snapshot.Next != nil { // --follow has added samples
			return cmp.Or(f.write(), err)
		}
		return err
	}
}

// given reports whether the command reads a cluster.
func (f *clusterFlags) given() bool { return f.command.Flags().Changed("bootstrap-server") }

func (f *clusterFlags) check() error {
	for _, name := range f.dependents {
		if f.command.Flags().Changed(name) && !f.given() {
			return wrongUse(f.command, "--"+name+" needs --bootstrap-server")
		}
	}
	return nil
}

// options reads the flags. A duration in --since counts back from now.
func (f *clusterFlags) options(groups []string, location *time.Location) (cluster.Options, error) {
	o := cluster.Options{Groups: groups}
	wrong := wholeNumber("--max-records", f.maxRecords, 1, math.MaxInt32, &o.MaxRecords)
	since := flagValue(f.command, "since")
	if since == "" {
		return o, wrong
	}
	if before, err := scenario.ParseDuration(since); err == nil {
		o.Since = time.Now().Add(-before)
		return o, wrong
	}
	at, err := sinceInstant(since, location)
	if o.Since = time.Unix(0, int64(at)); err == nil && o.Since.After(time.Now()) {
		err = fmt.Errorf("--since %s: this time is in the future; check the time zone", scenario.Brief(since))
	}
	return o, errors.Join(wrong, err)
}

// read reads the groups that match the patterns, and saves them if that is wanted.
func (f *clusterFlags) read(ctx context.Context, t *terminal, groups []string, location *time.Location) (*snapshot.Snapshot, error) {
	o, err := f.options(groups, location)
	if err = cmp.Or(err, t.guard.input(f.config)); err != nil {
		return nil, err
	}
	out, err := startRecord("--save", f.save) // a bad path must not cost a long read
	if err != nil {
		return nil, err
	}
	out.discard()
	if f.client, err = cluster.Connect(f.server, f.config); err != nil {
		return nil, err
	}
	f.snapshot, err = f.client.Read(ctx, o)
	if ctx.Err() != nil {
		return nil, ended(check.Interrupted)
	} else if err != nil {
		return nil, err
	}
	return f.snapshot, f.write()
}

// readGroups is read for a command that reads no logs.
func (f *clusterFlags) readGroups(t *terminal, groups ...string) (*snapshot.Snapshot, error) {
	ctx, stop := t.working(0)
	defer stop()
	return f.read(ctx, t, slices.DeleteFunc(groups, func(name string) bool { return name == "" }), nil)
}

// addBefore is add for a command that reads no logs, and whose arguments a cluster makes optional. With
// --bootstrap-server, prepare runs before the command and returns its arguments.
func (f *clusterFlags) addBefore(c *cobra.Command, example string, prepare func(args []string) ([]string, error)) {
	validate, run := c.Args, c.RunE
	c.Args = func(c *cobra.Command, args []string) error {
		if f.given() && len(args) == 0 {
			return nil
		}
		return validate(c, args)
	}
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if f.given() {
			if args, err = prepare(args); err != nil {
				return err
			}
		}
		return run(c, args)
	}
	f.add(c, example)
}

func (f *clusterFlags) addSince(c *cobra.Command) {
	c.Flags().String("since", "", "Skip the cluster's history before `TIME`: \"2026-03-04 09:15\" (UTC), or a duration such as 48h")
	f.dependents = append(f.dependents, "since")
}

func (f *initFlags) addCluster(t *terminal, c *cobra.Command) {
	var live clusterFlags
	live.addBefore(c, " --group orders", func(args []string) (_ []string, err error) {
		if err := f.check(c, cmp.Or(strings.Join(args, ""), "-")); err != nil {
			return nil, err
		}
		f.measured.Snapshot, err = live.readGroups(t, f.options.Group)
		return args, err
	})
	live.addSince(c)
}

func (f *tuneFlags) addCluster(t *terminal, c *cobra.Command) {
	var live clusterFlags
	live.addBefore(c, " --group orders", func(args []string) (_ []string, err error) {
		if len(args) > 0 {
			return nil, wrongUse(c, "--bootstrap-server takes the place of FILE; add configuration files with --from")
		}
		if f.fleet.measured.Snapshot, err = live.readGroups(t, f.fleet.options.Group); err != nil {
			return nil, err
		}
		return []string{f.fleet.measured.Snapshot.Name}, nil
	})
	live.addSince(c)
}

func (f *lintFlags) addCluster(t *terminal, c *cobra.Command) {
	live := clusterFlags{dependents: []string{"group"}}
	groups := c.Flags().StringArray("group", nil, "Check only the cluster's `GROUP`, by name or pattern (repeatable)")
	live.addBefore(c, "", func(args []string) (_ []string, err error) {
		f.cluster, err = live.readGroups(t, *groups...)
		return args, err
	})
}

// addSource makes the cluster a source beside the logs.
func (f *clusterFlags) addSource(ctx context.Context, t *terminal, o *logs.Options) (err error) {
	if o.Cluster, err = f.read(ctx, t, o.Groups, o.Location); err != nil || !o.Follow {
		return err
	}
	t.notify("Watching " + o.Cluster.Name + ". Press Ctrl-C for the report.")
	o.Cluster.Next = f.client.Sampler(o.Groups, func(err error) { t.notify("warning: " + err.Error() + " (retrying)") })
	return nil
}

// connectionWords returns the flags that connect to the same cluster, quoted for a shell.
func (f *clusterFlags) connectionWords() (words []string) {
	for _, name := range []string{"bootstrap-server", "command-config", "max-records"} {
		if value := flagValue(f.command, name); value != "" {
			words = append(words, "--"+name+" "+textfmt.ShellWord(value))
		}
	}
	return words
}

// words returns the arguments with which another command gets the same data. A saved snapshot spares the cluster.
func (f *clusterFlags) words() []string {
	if f.save != "" {
		return []string{textfmt.ShellWord(f.save)}
	}
	return f.connectionWords()
}

// lacksHistory reports whether the cluster was read, but not its offsets topic.
func (f *clusterFlags) lacksHistory() bool {
	return f.snapshot != nil && !slices.ContainsFunc(f.snapshot.Groups, func(g snapshot.Group) bool { return g.HistoryFromMs != 0 })
}

func (f *clusterFlags) write() error {
	out, err := startOutput("--save", f.save)
	if err != nil || f.save == "" {
		return err
	}
	defer out.discard()
	if err := f.snapshot.Write(out.buffer); err != nil {
		return out.wrong(err)
	}
	return out.keep()
}
