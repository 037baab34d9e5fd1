package remedy

import (
	"slices"
	"testing"

	"simulate/internal/answer"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// tune decides by the applied fixes, so a change that the catalogue cannot word would count as no change.
func TestEveryClientThatCanCooperateHasThatFix(t *testing.T) {
	switched := 0
	for _, profile := range consumers.Profiles() {
		client := `client = "` + profile.Name + `"`
		if profile.Framework == consumers.KafkaConnect {
			continue // it needs a connector
		}
		if _, f := load(t, client, ""); CanCooperate(f) {
			_, before := load(t, client, "", scenario.Change{Key: Path(f, AssignorKey), Value: "range"})
			_, after := load(t, client, "", scenario.Change{Key: Path(f, AssignorKey), Value: Cooperative})
			switched++
			if !slices.ContainsFunc(Applied(before, after), func(fix answer.Fix) bool { return fix.ID == answer.Cooperative }) {
				t.Errorf("%s: the switch to %s is no fix", profile.Name, Cooperative)
			}
		}
	}
	if switched == 0 {
		t.Error("no client can cooperate")
	}
}
