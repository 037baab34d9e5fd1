package timelinereport

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"simulate/internal/textfmt"
	"simulate/reports/internal/reporttest"
)

func TestTimelineText(t *testing.T) { reporttest.Golden(t, "timeline", answeredTimeline) }

// However many members there are, and whatever they are called, no line is wider than a terminal.
func TestTimelineTextIsNarrow(t *testing.T) {
	crowd := reporttest.Begin("crowd", "orders", "orders").Create()
	for i := range 1000 {
		crowd.Join(fmt.Sprintf("orders-%d", i+1))
	}
	row := reporttest.Begin("row", "orders", "orders").Create()
	for i := range maxBars + 1 {
		row.Join(fmt.Sprintf("orders-%d", i+1))
	}
	runs := append(reporttest.HandMadeRuns(), crowd.Stabilize("orders-1"), row.Stabilize("orders-1"))
	for _, run := range runs {
		var b bytes.Buffer
		if err := answeredTimeline(&b, run.Report()); err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(b.String()) {
			if textfmt.Columns(strings.TrimSuffix(line, "\n")) > textfmt.Width {
				t.Errorf("%s: %q", run.Name, line)
			}
		}
		if run == crowd && !strings.Contains(b.String(), "Completing 1    1000 waiting for assignment") {
			t.Errorf("members are not counted:\n%s", b.String())
		}
	}
}
