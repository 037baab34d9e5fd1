package reports_test

import (
	"os"
	"time"

	"simulate/sim/clock"
	"simulate/sim/metrics"

	"simulate/reports"
)

func Example() {
	end := clock.At(time.Minute)
	fold := metrics.NewFold(metrics.Options{Fleets: []metrics.Fleet{{Name: "orders", Group: "orders"}}})
	report := reports.Report{
		Scenario:    reports.Scenario{Name: "nothing happens", Seed: 1, Kafka: "4", Duration: time.Minute},
		At:          end,
		Digest:      "cbf29ce484222325",
		Summary:     fold.Summary(end),
		NotModelled: []string{"transactions"},
	}
	if err := reports.Text(os.Stdout, report, reports.TextOptions{}); err != nil {
		panic(err)
	}
	// Output:
	// GROUP NEVER FORMED: orders consumed nothing
	//
	// Cause    No JoinGroup request reached the coordinator.
	// Fix      Check that the consumers start within the scenario's duration, can
	//          reach the broker and subscribe to a topic that exists.
	//
	// nothing happens  seed 1  Kafka 4  1m  trace cbf29ce484222325
	//
	// Group orders was never created: no JoinGroup request reached the broker
	//
	// Not modelled
	//   - transactions
}
