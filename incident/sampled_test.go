package incident

import (
	"testing"
	"time"

	"simulate/incident/logs"
)

// Consecutive samples of a rebalancing group count as one rebalance, whatever rows or values come with them.
func TestSampledRebalance(t *testing.T) {
	for name, longest := range map[string]time.Duration{"describe-rebalancing.txt": 2 * time.Minute, "kminion.txt": 7 * time.Minute, "notice-only.txt": 0} {
		r, err := logs.Open([]string{"logs/testdata/cases/" + name}, nil, logs.Options{})
		if err != nil {
			t.Fatal(err)
		}
		f := NewFold(Options{})
		s := newSampling()
		if err := r.Each(t.Context(), func(e *logs.Event) error { s.take(e, &f.room); return nil }); err != nil {
			t.Fatal(err)
		}
		if got := s.result(); got.Rebalances != 1 || got.Longest != longest {
			t.Errorf("%s: %d rebalances, longest %v; want 1, %v", name, got.Rebalances, got.Longest, longest)
		}
	}
}
