package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/sim/metrics"
)

// anomalyFlag adds --anomaly, which collects changes of thresholds.
func anomalyFlag(c *cobra.Command, changes *[]string) {
	c.Flags().StringArrayVar(changes, "anomaly", nil, "Override an anomaly threshold with `NAME=VALUE`, such as frequent-rebalances.count=4 (repeatable)")
}

// thresholdsOf reads what --anomaly changes.
func thresholdsOf(changes []string) (metrics.Thresholds, error) {
	thresholds, err := check.ParseThresholds(changes)
	if err != nil {
		return thresholds, fmt.Errorf("--anomaly: %w", err)
	}
	return thresholds, nil
}

// thresholdsHelp points to the help topic on anomalies.
const thresholdsHelp = `"simulate help anomalies" lists the thresholds of --anomaly.`

// newAnomaliesTopic lists the thresholds that --anomaly changes.
func newAnomaliesTopic() *cobra.Command {
	var b strings.Builder
	b.WriteString("Default anomaly thresholds (override with --anomaly in run, check and analyze):\n")
	defaults := metrics.Defaults()
	for _, t := range defaults.Each() {
		b.WriteString("\n  " + t.String())
	}
	return &cobra.Command{Use: "anomalies", Short: "Thresholds that --anomaly changes", Long: b.String()}
}
