package runreport

import (
	"strings"
	"testing"

	"simulate/internal/runner"
	"simulate/internal/textfmt"
)

func TestInterruptedExpectationsDoNotFail(t *testing.T) {
	r := advisedRun(false)
	r.Outcome = runner.Interrupted
	r.Expectations = []runner.Expectation{{That: "rebalances(orders) == 2", Problem: "the run ended at 4m"}}
	var b strings.Builder
	if err := answeredText(&b, r, textfmt.TextOptions{Next: "Next: simulate explain a.toml\n"}); err != nil {
		t.Fatal(err)
	}
	if text := b.String(); strings.Contains(text, "FAILED") || !strings.Contains(text, "1 of 1 not evaluated") {
		t.Errorf("got:\n%s", text)
	}
}
