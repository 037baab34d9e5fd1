package main

import (
	"context"

	"simulate/check"
	"simulate/reports"
	"simulate/reproduce"
)

// writePage runs the scenario once more and prints the page that compares it with the logs. The page takes standard
// output, so the scenario is written only if --output names a file.
func (f *reproduceFlags) writePage(t *terminal, r *reproduce.Result) error {
	if f.out != "" {
		if err := t.writeScenario(f.out, r.Text); err != nil {
			return err
		}
	}
	loaded, err := check.Source{Name: "reproduction", Text: r.Text}.Load()
	if err != nil {
		return err
	}
	course := check.NewCourse(loaded, check.Lanes)
	run, err := check.Run(context.Background(), loaded, course) // also after an interrupted search, which has run it many times
	if err != nil {
		return err
	}
	course.Tell(&run)
	return reports.ReproductionHTML(t.stdout, r, run, (&analyzeFlags{logInput: f.logInput}).location())
}
