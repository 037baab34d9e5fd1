package checkreport

import (
	"testing"

	"simulate/check"
	"simulate/reports/internal/reporttest"
)

func TestHostileNamesInCheck(t *testing.T) {
	reporttest.CheckInert(t, "json", checkedAs, CheckJSON, reporttest.TextJSONShape)
	reporttest.CheckInert(t, "junit", checkedAs, CheckJUnit, reporttest.XmlShape)
}

func checkedAs(name string) check.Checked {
	r := reporttest.Named(name)
	return checkedOf(check.CheckedFile{Name: r.Scenario.Name, Verdict: check.FileFailed, Report: r})
}
