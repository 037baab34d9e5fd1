package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/internal/project"
	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/scenarios"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// input is what flags change of one scenario.
type input struct {
	seed      string
	jitter    string
	skipQuiet optionalBool
	sets      []string
	suffix    string // of the names of the flags
}

const jitterHelp = "Delay each scripted event by a random amount up to `DURATION`, such as 6s"

// optionalBool is a flag that is "true", "false" or, if it is not given, empty.
type optionalBool string

func (b *optionalBool) String() string { return string(*b) }
func (b *optionalBool) Type() string   { return "bool" }

func (b *optionalBool) Set(text string) error {
	v, err := strconv.ParseBool(text)
	if err != nil {
		return errors.New("expected true or false")
	}
	*b = optionalBool(strconv.FormatBool(v))
	return nil
}

func skipQuietFlag(c *cobra.Command, b *optionalBool) {
	c.Flags().VarPF(b, "skip-quiet", "", "Skip steady periods: much faster and statistically equivalent (=false for exact runs)").NoOptDefVal = "true"
}

func (in *input) flags(c *cobra.Command) {
	c.Flags().StringVar(&in.seed, "seed", "", "Override the scenario's random seed with `N`")
	c.Flags().StringVar(&in.jitter, "jitter", "", jitterHelp)
	skipQuietFlag(c, &in.skipQuiet)
	c.Flags().StringArrayVar(&in.sets, "set", nil, "Override a scenario setting with `KEY=VALUE`, such as fleet.orders.count=8 (repeatable)")
}

// load reads the scenario that name says: a file, a shipped scenario, or "-" for standard input.
func (in *input) load(t *terminal, name string) (check.Loaded, error) {
	loaded, _, err := in.again(t, name)
	return loaded, err
}

// reader reads one scenario as the flags change it, with more changes on top.
type reader func(more ...scenario.Override) (check.Loaded, error)

// again is load, and returns how to read the same text again.
func (in *input) again(t *terminal, name string) (check.Loaded, reader, error) {
	read, err := in.reader(t, name)
	if err != nil {
		return check.Loaded{}, nil, err
	}
	loaded, err := read()
	return loaded, read, err
}

// reader returns how to read the scenario, with what other flags change.
func (in *input) reader(t *terminal, name string, others ...scenario.Override) (reader, error) {
	return in.readerOf(t, open(t, name), others...)
}

// readerOf is reader for what was read already.
func (in *input) readerOf(t *terminal, source check.Source, others ...scenario.Override) (reader, error) {
	overrides, err := in.overrides()
	if err != nil {
		return nil, err
	}
	overrides = append(overrides, others...)
	return func(more ...scenario.Override) (check.Loaded, error) {
		loaded, err := source.Load(slices.Concat(overrides, more)...)
		if err == nil && (loaded.Scenario.OffsetsLog != "" || loaded.Scenario.Origins != nil && len(more) == 0) {
			err = t.guard.references(source, slices.Concat(overrides, more)...)
		}
		if err != nil {
			return check.Loaded{}, cmp.Or(notScenario(source), err)
		}
		return loaded, in.reseed(loaded.Scenario)
	}, nil
}

// open reads what name says.
func open(t *terminal, name string) check.Source {
	if name == "-" {
		return check.ReadAll(t.stdin)
	}
	source := check.Open(name, scenarios.Read)
	if source.Err == nil {
		source.Err = t.guard.input(name)
	} else if _, err := os.Lstat(name); errors.Is(err, fs.ErrNotExist) {
		if hint := scenario.DidYouMean(name, scenarios.Names()); hint != "" {
			source.Err = fmt.Errorf("%s: no such file or built-in scenario%s", name, hint)
		}
	}
	return source
}

// notScenario names the command for a file of another kind. It returns nil for anything that may be a scenario.
func notScenario(s check.Source) error {
	name := textfmt.ShellWord(s.Name)
	switch {
	case s.File && project.IsDirectory(s.Name) && project.HasBuild(s.Name):
		return fmt.Errorf("%s is a repository, not a scenario; use: simulate init app.toml --from %s", s.Name, name)
	case !s.File || s.Err != nil || filepath.Ext(s.Name) == ".toml":
	case logName.MatchString(s.Name) || mostlyTimestamped(string(s.Text)):
		return fmt.Errorf("%s is a log, not a scenario; use: simulate analyze %s", s.Name, name)
	case isConfigurationSource(s):
		return fmt.Errorf("%s is a client configuration, not a scenario; use: simulate init app.toml --from %s", s.Name, name)
	}
	return nil
}

// overrides reads --set, --jitter and --skip-quiet.
func (in *input) overrides() ([]scenario.Override, error) {
	overrides, err := overridesOf("--set"+in.suffix, in.sets)
	if in.jitter == "0" {
		in.jitter = "0s"
	}
	if in.skipQuiet != "" {
		overrides = append(overrides, runner.SkipQuiet(string(in.skipQuiet)))
	}
	if in.jitter != "" {
		overrides = append(overrides, scenario.OverrideText("--jitter", "jitter", in.jitter))
	}
	return overrides, err
}

// overridesOf reads a flag that is given once for each override.
func overridesOf(flag string, texts []string) ([]scenario.Override, error) {
	var overrides []scenario.Override
	for _, text := range texts {
		o, err := scenario.ParseOverrideOf(flag, text)
		if err != nil {
			return nil, err
		}
		overrides = append(overrides, o)
	}
	return overrides, nil
}

// reseed applies --seed.
func (in *input) reseed(s *scenario.Scenario) error {
	if in.seed == "" {
		return nil
	}
	seed, err := strconv.ParseInt(in.seed, 10, 64)
	if err != nil || seed < 0 {
		return fmt.Errorf("--seed%s %s: expected a whole number from 0 to %d", in.suffix, in.seed, int64(math.MaxInt64))
	}
	s.Seed = random.Seed(seed)
	return nil
}
