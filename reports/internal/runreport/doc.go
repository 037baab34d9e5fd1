// Package runreport renders the results of run, explain, diff and describe as text, JSON and HTML.
package runreport
