package fidelity

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestClaimsWithinASession(t *testing.T) {
	at := func(ms float64, kind string, partitions ...string) recordedCallback {
		return recordedCallback{ms, "A", kind, partitions}
	}
	got := withClaims([]recordedCallback{
		at(0, "assigned", "t-0"), at(1, "claim-started", "t-0"),
		at(1000, "claim-started", "t-1"), at(1001, "claim-started", "t-2"),
		at(2000, "claim-ended", "t-0"),
		at(3000, "claim-ended", "t-1"), at(3000, "claim-ended", "t-2"), at(3200, "revoked", "t-1", "t-2"),
	})
	got = slices.DeleteFunc(got, func(c recordedCallback) bool { return !isCallback[c.Kind] })
	want := []recordedCallback{
		at(0, "assigned", "t-0"), at(1000, "assigned", "t-1", "t-2"), at(2000, "revoked", "t-0"), at(3200, "revoked", "t-1", "t-2"),
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if got := partitionCount(partitionList(want[1].Partitions)); got != "count=2" {
		t.Errorf("got %s", got)
	}
}
