package diagnosis

import (
	"strings"
	"testing"

	"simulate/incident"
	"simulate/incident/logs"
)

func TestHints(t *testing.T) {
	const old, retry = "app-0a1b2c3d-0000-4000-8000-000000000001", "app-0a1b2c3d-0000-4000-8000-000000000002"
	line := func(at, text string) string {
		return "[2026-03-04 08:" + at + "] INFO [GroupCoordinator 1]: " + text + "\n"
	}
	joins := func(member, instance string) string {
		return line("00:00,000", "Preparing to rebalance group g in state PreparingRebalance with old generation 3 (reason: Adding new member "+
			member+" with group instance id "+instance+")")
	}
	stable := func(at string) string {
		return line(at, "Stabilized group g generation 4") + line(at, "Assignment received from leader for group g for generation 4")
	}
	expires := line("01:00,000", "Member "+old+" in group g has failed, removing it from the group")
	for want, log := range map[string]string{
		"expired after only 2ms": joins("other", "None") +
			line("00:00,002", "Group g removed dynamic members who haven't joined: Set("+old+")") + stable("00:00,002"),
		"new group.instance.id": joins(old, "Some(app)") + stable("00:01,000") + expires,
		"joined twice in one rebalance": joins(old, "None") +
			line("00:05,000", "Dynamic Member with unknown member id joins group g in PreparingRebalance state. Created a new member id "+
				retry+" for this member and add to the group.") + stable("00:06,000") + expires,
	} {
		r, err := logs.Open([]string{logs.Stdin}, strings.NewReader(log), logs.Options{})
		if err != nil {
			t.Fatal(err)
		}
		a, err := incident.Analyze(t.Context(), r, incident.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := Diagnose(&a.Groups[0], incident.Options{})[0].Cause; !strings.Contains(got, want) {
			t.Errorf("want %q in: %s", want, got)
		}
	}
}
