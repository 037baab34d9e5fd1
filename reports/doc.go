// Package reports renders finished runs. It forwards to the renderers below internal, one package a subject, and has
// aliases of the result types, which belong to the packages that compute them. A renderer only formats.
//
// Text is for people, at 80 columns, and makes sense read aloud to somebody who has not read the manual.
// JSON is for programs; its schema is published by Schema. BrokerLog is the run as a Kafka 4 broker would
// have logged it; TimelineText, MermaidStates, MermaidRebalance, Perfetto, OpenMetrics and RunPlots show its course, which
// check.Course adds to the report. RunsText and RunsJSON report over replications, Explain and Diff over causes and differences.
//
// What a check of many files came to is a Checked: CheckText, CheckJSON, CheckTAP, CheckJUnit, CheckAnnotations and
// CheckSummary write it, and functions that begin with Lint what lint found. Names from files are hostile: what they
// hold is inert on a terminal, and in what a CI system shows also in its log and in Markdown.
//
//	report := reports.Report{Scenario: header, At: result.At, Digest: digest.Sum(), Summary: summary}
//	err := reports.Text(os.Stdout, report, reports.TextOptions{})
package reports
