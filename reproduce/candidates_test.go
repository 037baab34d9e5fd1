package reproduce

import (
	"slices"
	"strings"
	"testing"

	"simulate/incident"
	"simulate/internal/testenv"
)

func TestGivenClientAddsCandidates(t *testing.T) {
	for _, c := range []struct {
		client, event string
		want          incident.FaultKind
	}{
		{"streams", `do = "stop"`, incident.FaultDeployment},
		{"kafkajs", `do = "pause", for = "1m"`, incident.FaultPause},
	} {
		log := clientIncident(t, `client = "`+c.client+`"`, c.event)
		cause := must(From(t.Context(), log, Options{Client: c.client, Budget: 3, skipFixes: true})).Report.Causes[0]
		if !slices.Contains(slices.Concat(cause.Faults, cause.Untested), c.want) {
			t.Errorf("%s: %s is no candidate in %+v", c.client, c.want, cause)
		}
	}
}

func TestUsualWaitIsNoFault(t *testing.T) {
	log := logOf(t, `duration = "3m"
topic = [{ name = "t", partitions = 15 }]
fleet = [{ name = "app", topics = ["t"], count = 5, client = "kafka-go", start = { every = "8s" } }]`)
	for _, cause := range must(From(t.Context(), log, Options{Budget: 3, skipFixes: true})).Report.Causes {
		if len(cause.Faults) > 0 {
			t.Errorf("a gradual startup has the cause %+v", cause)
		}
	}
}

func TestShorterSessionIsNoFixForAPause(t *testing.T) {
	shorter := Fix{ID: "lower-session", Outcomes: []Outcome{{Fault: incident.FaultPause, Effect: TradeOff}, {Fault: incident.FaultCrash, Effect: Helps}}}
	if r := (Reproduction{Fixes: []Fix{shorter}}); r.BestFix(0) != -1 || r.BestFix(1) != 0 {
		t.Errorf("best for a pause: %d, for a crash: %d", r.BestFix(0), r.BestFix(1))
	}
}

func TestPauseBesideACrashIsATradeOff(t *testing.T) {
	testenv.Long(t)
	log := readLog(longLog("9m", `config = { group.protocol = "consumer" }`,
		`{ at = "1m", do = "restart", who = "app-1", graceful = false, down = "80s" }, { at = "4m", do = "pause", who = "app-2", for = "70s", every = "2m", times = 2 }`))
	r := must(From(t.Context(), log, Options{Set: []Set{{groupSession, "45000"}}})).Report
	if f := r.Fixes[0]; f.ID != "raise-session" || f.Effect != TradeOff || !strings.HasPrefix(r.Goal.That, "healthy_evictions") {
		t.Errorf("%+v with the goal %+v", r.Fixes, r.Goal)
	}
}
