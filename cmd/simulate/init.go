package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"simulate/check"
	"simulate/clientconfig"
	"simulate/internal/measure"
	"simulate/internal/project"
	"simulate/internal/textfmt"
	"simulate/sim/scenario"
	"simulate/starter"
)

// initFlags are what init is told besides the file.
type initFlags struct {
	from, profiles   []string
	format, consumer string
	force, link      bool
	perRecord, pause string
	batch            string
	deploys, crashes string
	options          starter.Options
	measured         measure.Sources
}

func newInit(t *terminal) *cobra.Command {
	var f initFlags
	c := &cobra.Command{
		Use:   "init [FILE]",
		Short: "Write a scenario from your configuration",
		Long: `Write a scenario to FILE or to standard output. Comments give the source of each
value and mark every guess as "assumed". The expectations come from its own
runs, so "simulate check" notices a regression.

--from reads a repository's directory, or single files: source code, application
configuration, Kubernetes and Compose files, server.properties, a logged
ConsumerConfig block, and the output of kafka-consumer-groups --describe.
Addresses and secrets are never copied.

--from also takes measurements: a cluster snapshot for effective settings and
load, that snapshot or a broker's log for the rates of deployments and crashes,
and a JVM's GC log for pauses.

The default shape is production with --from or any flag for load or faults, and
deploy otherwise:

` + shapes(),
		Example: `  simulate init orders.toml --from . --link
  simulate init orders.toml --from application.yml --from deployment.yaml
  simulate init orders.toml --rate 200/s --per-record 5ms --longest-pause 12s
  simulate init --group billing --members 20 --shape gc-pause`,
		Args: func(c *cobra.Command, args []string) error {
			switch {
			case len(args) == 0:
				return nil
			case args[0] == "":
				return wrongUse(c, "the name of the file to write is empty")
			}
			return exactly(1, "file to write")(c, args)
		},
		RunE: func(c *cobra.Command, args []string) error {
			file := "-"
			if len(args) == 1 {
				file = args[0]
			}
			return f.run(t, c, file)
		},
	}
	f.add(c)
	f.addCluster(t, c)
	return c
}

func (f *initFlags) add(c *cobra.Command) {
	flags := c.Flags()
	f.describe(flags)
	flags.BoolVar(&f.link, "link", false, "Refer to the --from files instead of copying their values")
	flags.StringVar(&f.format, "format", "", "Read the files as `FORMAT` instead of detecting it: "+strings.Join(configFormats(), ", "))
	flags.StringVar(&f.options.Shape, "shape", "", "Simulate the events of `SHAPE`")
	flags.BoolVar(&f.force, "force", false, "Replace FILE if it exists")
}

// describe adds the flags that describe a fleet, which tune has too.
func (f *initFlags) describe(flags *pflag.FlagSet) {
	o := &f.options
	flags.StringArrayVar(&f.from, "from", nil, "Read configuration from the file or directory `PATH`, or - for standard input (repeatable; later files override)")
	flags.StringSliceVar(&f.profiles, "profile", nil, "Activate profile `NAME` (repeatable)")
	flags.StringVar(&f.consumer, "consumer", "", "Select the consumer with this `NAME` or group")
	flags.StringVar(&o.Group, "group", "", "Use `NAME` as the group ID")
	flags.IntVar(&o.Members, "members", 0, "Run `N` consumers over all processes")
	flags.StringArrayVar(&o.Topics, "topic", nil, "Subscribe to topic `NAME` (repeatable)")
	flags.IntVar(&o.Partitions, "partitions", 0, "Give each topic `N` partitions")
	flags.StringVar(&o.Client, "client", "", "Use client library `NAME`; see \"simulate clients\"")
	flags.BoolVar(&o.Static, "static", false, "Give each consumer a group.instance.id")
	flags.StringVar(&o.Rate, "rate", "", "Produce records to each topic at `RATE`, such as 200/s")
	flags.StringVar(&f.perRecord, "per-record", "", "Spend `DURATION` on each record")
	flags.StringVar(&f.pause, "longest-pause", "", "Pause a process for `DURATION`, as your longest GC pause does")
	flags.StringVar(&f.batch, "longest-batch", "", "Spend `DURATION` on one batch, as your slowest does")
	flags.StringVar(&f.deploys, "deploys-per-day", "", "Deploy the fleet `N` times a day")
	flags.StringVar(&f.crashes, "crashes-per-day", "", "Crash a process `N` times a day, such as 0.2")
}

var rateFlag = regexp.MustCompile(`^(\d{1,9}(?:\.\d+)?) ?(?:/ ?(?:(s)(?:ec|econd)?|(min)(?:ute)?|(h)(?:our)?))?$`)

// scenarioRate writes a rate in whole records, as a scenario takes it. It returns "" for anything else.
func scenarioRate(flag string) string {
	m := rateFlag.FindStringSubmatch(flag)
	if m == nil {
		return ""
	}
	n, _ := strconv.ParseFloat(m[1], 64)
	unit := cmp.Or(m[3], m[4], "s")
	if n != math.Round(n) && n < 1000 {
		n, unit = n*map[string]float64{"s": 3600, "min": 60, "h": 1}[unit], "h"
	}
	if n < 0.5 {
		return ""
	}
	return fmt.Sprintf("%.0f/%s", math.Round(n), unit)
}

// production reads the flags for load and faults, and chooses the shape.
func (f *initFlags) production() error {
	var wrong []error
	duration := func(flag, text string) *time.Duration {
		if text == "" {
			return nil
		}
		d, err := scenario.ParseDuration(text)
		if err != nil && text != "0" || d > 24*time.Hour {
			wrong = append(wrong, fmt.Errorf("%s %s: expected a duration of up to a day, such as 5ms or 12s", flag, scenario.Brief(text)))
		}
		return &d
	}
	perDay := func(flag, text string) *float64 {
		if text == "" {
			return nil
		}
		n, err := strconv.ParseFloat(text, 64)
		if valid := n >= 0 && n <= 10_000; err != nil || !valid {
			wrong = append(wrong, fmt.Errorf("%s %s: expected a number from 0 to 10000, such as 2 or 0.5", flag, scenario.Brief(text)))
		}
		return &n
	}
	o := &f.options
	if d := duration("--per-record", f.perRecord); d != nil {
		o.PerRecord = max(*d, time.Microsecond)
	}
	o.LongestPause, o.LongestBatch = duration("--longest-pause", f.pause), duration("--longest-batch", f.batch)
	o.DeploysPerDay, o.CrashesPerDay = perDay("--deploys-per-day", f.deploys), perDay("--crashes-per-day", f.crashes)
	if rate := scenarioRate(o.Rate); rate != "" {
		o.Rate = rate
	} else if o.Rate != "" {
		wrong = append(wrong, fmt.Errorf("--rate %s: expected at least one record an hour, such as 200/s, 0.5/s or 30/min", scenario.Brief(o.Rate)))
	}
	if o.Shape == "" && (f.from != nil || f.measured.Snapshot != nil || o.Production != starter.Production{}) {
		o.Shape = starter.ProductionShape
	}
	if o.Shape != starter.ProductionShape && f.pause+f.batch+f.deploys+f.crashes != "" {
		wrong = append(wrong, errors.New("--longest-pause, --longest-batch, --deploys-per-day and --crashes-per-day need --shape production"))
	}
	return errors.Join(wrong...)
}

// linkTo makes the paths of --from relative to the scenario.
func (f *initFlags) linkTo(file string) error {
	switch {
	case !f.link:
		return nil
	case slices.Contains(f.from, "-"):
		return errors.New("--link cannot refer to standard input; save it to a file")
	case f.format != "":
		return errors.New("--link and --format cannot be combined; give the file its usual extension")
	}
	link := &scenario.Link{Profiles: f.profiles, Consumer: f.consumer}
	if g := f.options.Config; g != nil && g.Group != nil && g.Group.Value == f.options.Group {
		link.Consumer, f.options.Group = cmp.Or(f.consumer, f.options.Group), ""
	}
	for _, path := range f.from {
		path, err := relativeTo(file, path)
		if err != nil {
			return err
		}
		link.Paths = append(link.Paths, path)
	}
	f.options.Link = link
	return nil
}

// run writes the scenario to a file, "-" for standard output.
func (f *initFlags) run(t *terminal, c *cobra.Command, file string) error {
	ctx, stop := t.working(0)
	defer stop()
	for _, path := range f.from {
		if err := t.guard.input(path); err != nil {
			return err
		}
	}
	if err := cmp.Or(f.check(c, file), f.production()); err != nil {
		return err
	}
	config, err := f.readMeasured(ctx, t)
	if err != nil {
		return err
	}
	f.options.Config = config
	if err := f.linkTo(file); err != nil {
		return err
	}
	if file != "-" {
		f.options.File = file
	}
	result, err := starter.Generate(ctx, f.options)
	switch {
	case ctx.Err() != nil:
		return ended(check.Interrupted)
	case errors.Is(err, starter.ErrBroken):
		return t.broke("init", err)
	case err != nil:
		return err
	}
	if config != nil {
		t.notify(append(describeRead(config), config.Warnings()...)...)
	}
	t.notify(result.Caveats...)
	if result.Warning != "" {
		t.notify(result.Warning)
	}
	if file == "-" {
		_, err := t.stdout.Write(result.Text)
		return err
	}
	if err := f.checkOutput(file); err != nil { // the file may have been created meanwhile
		return err
	}
	if err := writeFile("init", file, result.Text); err != nil {
		return err
	}
	next := "run"
	if f.options.Shape == starter.ProductionShape && result.Warning == "" {
		next = "tune"
	}
	t.notify("Wrote " + file + ". Next: simulate " + next + " " + textfmt.ShellWord(file))
	t.notify(codeNotRead(config)...)
	if f.options.Shape == "" {
		t.notify("It simulates only a rolling deployment. To tune timeouts, add --from with your\nrepository, or --shape production.")
	}
	if len(result.Guesses) > 0 {
		t.notify("Results depend on these guesses. Pass your own values, or edit the file:\n  " + strings.Join(result.Guesses, "\n  "))
	}
	return nil
}

// shapes lists what --shape takes, a line each.
func shapes() string {
	var lines []string
	for _, s := range starter.Shapes() {
		lines = append(lines, fmt.Sprintf("  %-17s %s", s, starter.About(s)))
	}
	return strings.Join(lines, "\n")
}

func configFormats() []string {
	var names []string
	for _, f := range clientconfig.Formats() {
		names = append(names, string(f))
	}
	return names
}

// read reads --from.
func (f *initFlags) read(t *terminal) (*clientconfig.Config, error) {
	format := clientconfig.Format(f.format)
	if f.format != "" && !slices.Contains(configFormats(), f.format) {
		return nil, fmt.Errorf("--format %s: unknown format; use one of %s", scenario.Brief(f.format), strings.Join(configFormats(), ", "))
	}
	if f.from == nil {
		if f.format != "" || f.link || f.consumer != "" || f.profiles != nil {
			return nil, errors.New("--format, --link, --profile and --consumer need --from")
		}
		return nil, nil
	}
	var files []clientconfig.File
	for _, path := range f.from {
		name, text, err := t.configuration(path)
		if err != nil {
			return nil, err
		}
		if filepath.Ext(name) == ".toml" && isScenario(text) {
			return nil, fmt.Errorf("--from %s: the file is a scenario; give the application's own configuration, or its directory",
				scenario.Brief(name))
		}
		files = append(files, clientconfig.File{Name: name, Text: text, Format: format})
	}
	return clientconfig.ReadFiles(files, clientconfig.Options{
		Client: f.options.Client, Group: f.options.Group, Profiles: f.profiles, Consumer: f.consumer,
		Open: func(path string) ([]byte, error) {
			if err := t.guard.input(path); err != nil {
				return nil, err
			}
			return clientconfig.ReadFile(path)
		},
	})
}

// configuration reads the file that --from names, and no more than a byte beyond what a configuration may have.
func (t *terminal) configuration(file string) (name string, text []byte, err error) {
	from := output{flag: "--from", path: file}
	name, source := "stdin", t.stdin
	if project.IsDirectory(file) && file != "-" {
		return file, nil, nil
	} else if file != "-" {
		opened, err := os.Open(file)
		if err != nil {
			return "", nil, from.wrong(err)
		}
		defer opened.Close()
		name, source = file, opened
	}
	text, err = io.ReadAll(io.LimitReader(source, clientconfig.MostBytes+1))
	if err != nil {
		return "", nil, from.wrong(err)
	}
	return name, text, nil
}

// checkSizes refuses numbers and names that make no sense.
func (f *initFlags) checkSizes(c *cobra.Command) error {
	for _, n := range []struct {
		flag        string
		value, most int
	}{{"members", f.options.Members, starter.MostMembers}, {"partitions", f.options.Partitions, starter.MostPartitions}} {
		if c.Flags().Changed(n.flag) && (n.value < 1 || n.value > n.most) {
			return fmt.Errorf("--%s %d: expected a number from 1 to %d", n.flag, n.value, n.most)
		}
	}
	if c.Flags().Changed("group") && f.options.Group == "" {
		return errors.New("--group: the name is empty")
	}
	return nil
}

// check checks the command line. It must run before any input is read, because reading changes the options.
func (f *initFlags) check(c *cobra.Command, file string) error {
	return cmp.Or(f.checkSizes(c), f.checkOutput(file))
}

// checkOutput refuses to replace a file unasked.
func (f *initFlags) checkOutput(file string) error {
	if _, err := os.Stat(file); err == nil && isConfiguration(file) {
		return fmt.Errorf("%s: init does not overwrite a client configuration; to read it, run: simulate init scenario.toml --from %s",
			file, textfmt.ShellWord(file))
	}
	if file == "-" || f.force {
		return nil
	}
	if _, err := os.Lstat(file); err == nil {
		return fmt.Errorf("%s: the file exists; use --force to replace it", file)
	} else if !errors.Is(err, fs.ErrNotExist) {
		o := output{flag: "init", path: file}
		return o.wrong(err)
	}
	return nil
}

// notify prints lines to standard error, unless --quiet is set.
func (t *terminal) notify(lines ...string) {
	if !t.quiet && len(lines) > 0 {
		_, _ = fmt.Fprintln(t.stderr, strings.Join(lines, "\n"))
	}
}
