// Package tunereport renders the results of sweep and tune.
package tunereport
