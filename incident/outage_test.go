package incident

import (
	"testing"
	"time"

	"simulate/incident/logs"
)

func TestOutagesKeepTheirStartWhenOldOnesAreForgotten(t *testing.T) {
	var latest *outage
	start := logs.Instant(0).Add(time.Hour)
	for i := range 350 {
		at := start.Add(time.Duration(i) * time.Minute)
		latest = latest.until(at)
		if since, until := latest.span(); since != start || until != at {
			t.Fatalf("outage %d: got %v to %v, want %v to %v", i, since, until, start, at)
		}
	}
}
