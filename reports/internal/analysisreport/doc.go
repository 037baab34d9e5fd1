// Package analysisreport renders the analysis of logs as text, JSON and HTML.
package analysisreport
