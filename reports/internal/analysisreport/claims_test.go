package analysisreport

import (
	"strings"
	"testing"

	"simulate/internal/textfmt"
)

// A report states once what its input shows, and claims no more.
func TestClaims(t *testing.T) {
	const cases, cli = "testdata/cases/", "../../../incident/logs/testdata/cli/"
	for _, c := range []struct{ file, want, wrong string }{
		{cases + "describe-reconciling.log", "1 time Reconciling; 4 members", "Stable"},
		{cases + "describe-reconciling.log", "pay-2 (member NWlrRcYYe8Sx0CChcl68PA) is behind its target epoch and has not revoked t-11.", "Preparing"},
		{cli + "consumer-reconciling.describe-members-verbose.txt", "has not revoked orders-2.", "also waits"},
		{cli + "consumer-reconciling.describe-state.txt", "--members --verbose", "Preparing"},
		{cli + "consumer-static-away.describe-members-verbose.txt", "is a static member that has left", "revoked"},
		{cli + "classic-rebalancing.describe-members-verbose.txt", "Preparing to rebalance", "Reconciling"},
		{cases + "instance-unreleased.log", "2 Instance ID in use: a new member was refused with UNRELEASED_INSTANCE_ID", "Duplicate"},
		{cases + "instance-unreleased.log", "when members reached", "0 members reached"},
		{cases + "sync-disconnect.log", "Lost connection:", "lost its coordinator"},
	} {
		var b strings.Builder
		if err := AnalysisText(&b, analysisOf(t, []string{c.file}), textfmt.TextOptions{All: true}); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(strings.Fields(b.String()), " "); strings.Count(got, c.want) != 1 || strings.Contains(got, c.wrong) {
			t.Errorf("%s: want %q once, without %q, in\n%s", c.file, c.want, c.wrong, &b)
		}
	}
}
