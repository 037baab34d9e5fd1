package analysisreport

import (
	"strings"
	"testing"
)

func TestExcerptKeepsTheReason(t *testing.T) {
	const reason = "(reason: Removing member pay-2-0d4856f2… on LeaveGroup; client reason: consumer poll timeout has expired.)"
	const start = "Preparing to rebalance group pay in state PreparingRebalance with old generation 5 (__consumer_offsets-7) "
	if got := excerpt("server.log:4", start+reason); !strings.HasSuffix(got, reason) {
		t.Error(got)
	}
}
