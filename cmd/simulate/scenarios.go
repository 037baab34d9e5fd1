package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"simulate/scenarios"
	"simulate/sim/scenario"
)

func newScenarios(t *terminal) *cobra.Command {
	return family("scenarios", "List or print the built-in scenarios", newScenariosList(t), newScenariosShow(t))
}

func newScenariosList(t *terminal) *cobra.Command {
	folders := scenarios.Folders()
	return &cobra.Command{
		Use:   "list [FOLDER]",
		Short: "List the built-in scenarios",
		Long: "List the main built-in scenarios, or those in one FOLDER:\n" +
			strings.Join(folders, ", ") + ".",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return exactly(1, "folder")(c, args)
		},
		ValidArgs: folders,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				if err := t.list(scenarios.In(".")); err != nil {
					return err
				}
				for _, folder := range folders {
					fmt.Fprintf(t.stdout, "and %d in %s: simulate scenarios list %s\n", len(scenarios.In(folder)), folder, folder)
				}
				return nil
			}
			if !slices.Contains(folders, args[0]) {
				return fmt.Errorf("unknown scenario folder %q; use one of %s", args[0], strings.Join(folders, ", "))
			}
			return t.list(scenarios.In(args[0]))
		},
	}
}

// list writes a line a scenario.
func (t *terminal) list(names []string) error {
	wide := 28
	for _, name := range names {
		wide = max(wide, len(name))
	}
	for _, name := range names {
		text, _ := scenarios.Read(name)
		s, _, err := scenario.Load(name, text)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(t.stdout, "%-*s  %s\n", wide, name, s.Description); err != nil {
			return err
		}
	}
	return nil
}

func newScenariosShow(t *terminal) *cobra.Command {
	return &cobra.Command{
		Use:   "show NAME",
		Short: "Print the source of a built-in scenario",
		Args:  exactly(1, "scenario name"),
		RunE: func(c *cobra.Command, args []string) error {
			text, ok := scenarios.Read(args[0])
			if !ok {
				return fmt.Errorf("unknown built-in scenario %q; \"simulate scenarios list\" shows the names", args[0])
			}
			_, err := t.stdout.Write(text)
			return err
		},
	}
}
