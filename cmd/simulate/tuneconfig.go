package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"simulate/check"
	"simulate/internal/project"
	"simulate/scenarios"
	"simulate/starter"
)

// describeFleet gives tune the flags of init that describe a fleet.
func (f *tuneFlags) describeFleet(c *cobra.Command) {
	f.fleetFlags = pflag.NewFlagSet("init", pflag.ContinueOnError)
	f.fleet.describe(f.fleetFlags)
	c.Flags().AddFlagSet(f.fleetFlags)
}

// source opens a scenario. For an application's configuration, it returns the scenario that init --link would write.
func (f *tuneFlags) source(t *terminal, c *cobra.Command, name string) (check.Source, error) {
	i := f.fleet // a copy, so that the next command repeats the flags as they were typed
	source, measured := check.Source{Name: name}, i.measured.Snapshot != nil || isSnapshot(name)
	isDirectory := project.IsDirectory(name) && !slices.Contains(scenarios.Names(), name)
	if isDirectory { // the scenario stands in the directory, and links it
		source = check.Source{Name: filepath.Join(name, "scenario"), File: true}
	} else if !measured {
		source = open(t, name)
	}
	if f.fromConfiguration = measured || isDirectory || isConfigurationSource(source); !f.fromConfiguration {
		var given []string
		f.fleetFlags.VisitAll(func(flag *pflag.Flag) {
			if flag.Changed {
				given = append(given, "--"+flag.Name)
			}
		})
		if given != nil && source.Err == nil {
			return source, fmt.Errorf("%s: only for a configuration file such as application.yml; edit the scenario %s, or use --set",
				strings.Join(given, ", "), name)
		}
		return source, nil
	}
	if f.apply && measured {
		return source, errors.New("--apply changes only scenario files; use --output, or copy the printed lines into your configuration")
	} else if f.apply {
		return source, errors.New("--apply changes only scenario files; copy the printed lines into " + name)
	}
	i.link = !measured && !slices.ContainsFunc(i.from, isSnapshot)
	if i.measured.Snapshot == nil {
		i.from = append([]string{name}, i.from...)
	}
	if err := errors.Join(i.checkSizes(c), i.production()); err != nil {
		return source, err
	}
	config, err := i.readMeasured(c.Context(), t)
	if err != nil {
		return source, err
	}
	t.notify(append(describeRead(config), codeNotRead(config)...)...)
	if !i.link { // a linked scenario warns when it loads
		t.notify(config.Warnings()...)
	}
	i.options.Config = config
	if err := i.linkTo(source.Name); err != nil {
		return source, err
	}
	result, err := starter.Draft(i.options)
	if err != nil {
		return source, err
	}
	if len(result.Guesses) > 0 {
		t.notify("Results depend on these guesses. Pass your own values:\n  " + strings.Join(result.Guesses, "\n  "))
	}
	t.notify(result.Caveats...)
	source.Text = result.Text
	return source, nil
}
