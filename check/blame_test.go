package check

import (
	"context"
	"testing"

	"simulate/internal/runner"
)

// TestUpdateLeavesShipped holds that only files are brought up to date.
func TestUpdateLeavesShipped(t *testing.T) {
	text := []byte(expecting(busy, "generation(jobs) == 100") + "snapshot = true\n")
	for _, file := range []bool{false, true} {
		r := One(context.Background(), runner.Source{Name: "a", Text: text, File: file})
		s, lines, err := r.Update()
		if err != nil || (len(lines) > 0) != file || (string(s.Text) != string(text)) != file {
			t.Errorf("file %t: got %v, %+v", file, err, lines)
		}
	}
}
