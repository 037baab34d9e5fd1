package tuning_test

import (
	"errors"
	"io"

	"simulate/reports"
	"simulate/tuning"
)

func init() {
	tuning.Render = func(w io.Writer, r tuning.SweepResult) error {
		return errors.Join(reports.SweepText(w, r, reports.TextOptions{}), reports.SweepCSV(w, r), reports.SweepJSON(w, r), reports.SweepMarkdown(w, r))
	}
}
