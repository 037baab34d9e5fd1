package starter

import (
	"testing"

	"simulate/internal/runner"
	"simulate/internal/testenv"
)

func TestExpectationsPassOnOtherSeeds(t *testing.T) {
	seeds := testenv.Scale(20, 100)
	for _, shape := range Shapes() {
		text, err := Write(t.Context(), Options{Shape: shape})
		if err != nil {
			t.Fatal(err)
		}
		loaded, err := runner.Source{Name: shape, Text: text}.Load()
		if err != nil || loaded.Scenario.Jitter == nil || len(loaded.Scenario.Expectations) < 5 {
			t.Fatalf("%v; want jitter and expectations in\n%s", err, text)
		}
		failed := 0
		for i := range seeds {
			r, err := runner.Run(t.Context(), loaded.Replication(1000+i))
			if err != nil {
				t.Fatal(err)
			}
			failed += min(1, r.Failed())
		}
		if failed > seeds/50 {
			t.Errorf("%s: expectations fail on %d of %d other seeds", shape, failed, seeds)
		}
	}
}
