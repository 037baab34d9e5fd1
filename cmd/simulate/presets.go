package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"simulate/reports"
	"simulate/sim/scenario"
)

func newPresets(t *terminal) *cobra.Command {
	var format string
	c := &cobra.Command{
		Use:   "presets",
		Short: "List the named latency and pause presets",
		Long: `List the presets that a scenario can use for latencies, durations and pauses,
with their values, sources and reliability.`,
		Args: exactly(0, ""),
		RunE: func(c *cobra.Command, args []string) error {
			switch format {
			case "text":
				return reports.Presets(t.stdout, scenario.Presets())
			case "markdown":
				return reports.PresetsMarkdown(t.stdout, scenario.Presets())
			}
			return fmt.Errorf("--format %s: unknown format; use text or markdown", strings.TrimSpace(format))
		},
	}
	c.Flags().StringVar(&format, "format", "text", "Print the list in `FORMAT`: text or markdown")
	return c
}
