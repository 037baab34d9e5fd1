package reports

import "simulate/reports/internal/tunereport"

// TunePlots draws downtime and healthy evictions against each timeout, for a search with ProfileTimeouts. For a goal of
// the user's, it adds the plot of TunePlot if its points differ.
func TunePlots(t Tune) []Plot { return tunereport.TunePlots(t) }
