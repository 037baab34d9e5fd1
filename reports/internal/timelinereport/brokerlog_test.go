package timelinereport

import (
	"testing"

	"simulate/reports/internal/reporttest"
)

func TestBrokerLog(t *testing.T) { reporttest.Golden(t, "log", BrokerLog) }
