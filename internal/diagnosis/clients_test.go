package diagnosis

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/diagnosis/finding"
)

func TestSwitchToCooperative(t *testing.T) {
	lists := func(assignors ...string) incident.Member {
		return incident.Member{Details: &logs.MemberDetails{Protocols: assignors}}
	}
	both := lists("range", "cooperative-sticky")
	for i, c := range []struct {
		fleet []incident.Member
		want  string
	}{{nil, "two"}, {[]incident.Member{both, {}}, "one"}, {[]incident.Member{both, lists("range"), both}, "two"}} {
		if got := clientOf(&incident.Group{Fleet: c.fleet}).Switch; !strings.HasPrefix(got, c.want) {
			t.Errorf("case %d: the switch takes %s", i, got)
		}
	}
}

func TestReplacedStaticMemberIsNotCalledARestart(t *testing.T) {
	var log strings.Builder
	for i := range 8 {
		fmt.Fprintf(&log, "[2026-03-10 08:%02d:%02d,000] INFO [GroupCoordinator 2]: Static member with groupInstanceId=a and unknown member id "+
			"joins group g in Stable state. Replacing previously mapped member a-4b3c74f7-0526-4f70-a698-8f4fe5a8181%d "+
			"with this groupInstanceId.\n", i/3, i%3*20, i)
	}
	r, err := logs.Open([]string{logs.Stdin}, strings.NewReader(log.String()), logs.Options{})
	if err != nil {
		t.Fatal(err)
	}
	a, err := incident.Analyze(t.Context(), r, incident.Options{})
	if err != nil {
		t.Fatal(err)
	}
	f := Diagnose(&a.Groups[0], incident.Options{})[0]
	if strings.HasPrefix(f.Cause, "Restart") || f.Name != incident.FaultDuplicate.String() {
		t.Errorf("%s: %s", f.Name, f.Cause)
	}
	for _, fix := range f.Fixes {
		if fix.ID == answer.CloseOnExit {
			t.Errorf("a static member sends no LeaveGroup: %s", fix.Change)
		}
	}
}

func TestHeadlineIsNotTheGroupsTotal(t *testing.T) {
	for want, other := range map[string]finding.Incident{
		"lost 1 member":                                    {},
		"lost 1 member in its worst incident":              {HealthyEvictions: 1, Downtime: time.Minute},
		"lost 1 member, and another incident may be worse": {MaybeHealthy: 1},
	} {
		all := []finding.Incident{{Findings: findings{{Verdict: finding.Eviction, Summary: "lost 1 member", CountsLost: true}}}, other}
		if limitHeadline(all); all[0].Findings[0].Summary != want {
			t.Errorf("got %q, want %q", all[0].Findings[0].Summary, want)
		}
	}
}

func TestPossibleHangKeepsTheClientsFixForLongBatches(t *testing.T) {
	for library, want := range map[logs.Library]answer.FixID{logs.Java: answer.FewerRecords, logs.Librdkafka: answer.ShortenBatches} {
		hang := incident.Fault{Symptom: incident.SymptomPollTimeout, Kinds: kinds{incident.FaultSlow}, Library: library}
		d := newDiagnoser(&incident.Group{Faults: []incident.Fault{hang}}, incident.Options{})
		if fixes := d.fixesFor(&hang, incident.FaultSlow, false); fixes[0].ID != answer.RemoveStall || fixes[1].ID != want {
			t.Errorf("%s: got %v, want %s and then %s", library, fixes, answer.RemoveStall, want)
		}
	}
}
