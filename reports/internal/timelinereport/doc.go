// Package timelinereport renders a run over time: text timeline, plots, Mermaid, Perfetto, OpenMetrics and broker log.
package timelinereport
