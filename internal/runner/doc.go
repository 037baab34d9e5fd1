// Package runner loads a scenario, runs it once or in replications, and evaluates its expectations.
//
// Its result, Report, is the input of check, advice and the renderers. Packages check and reports export its
// functions and types to other modules.
package runner
