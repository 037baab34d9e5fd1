package answer

import (
	"strings"
	"testing"
)

func TestFixesUseTheClientsNames(t *testing.T) {
	for id := range catalogue {
		if len(Describe(ClientNamed("java"), id)) != 1 {
			t.Errorf("%s has a placeholder that no client fills", id)
		}
	}
	for library, want := range map[string]string{"java": "session.timeout.ms", "sarama": "Consumer.Group.Session.Timeout", "kafkajs": "sessionTimeout"} {
		if got := Describe(ClientNamed(library), RaiseSession)[0].Change; !strings.Contains(got, want) {
			t.Errorf("%s: %q lacks %s", library, got, want)
		}
	}
}

func TestClientsGetOnlyFixesThatTheyAllow(t *testing.T) {
	migrated := ClientNamed("java")
	migrated.ConsumerProtocol = true
	for name, fixes := range map[string][]Fix{
		"kafkajs": Describe(ClientNamed("kafkajs"), Static, Cooperative, FewerRecords),
		"streams": Describe(ClientNamed("streams"), Cooperative),
		"KIP-848": Describe(migrated, Cooperative),
	} {
		if len(fixes) > 0 {
			t.Errorf("%s: %+v", name, fixes)
		}
	}
}

func TestDynamicStreamsMembersLeaveOnClose(t *testing.T) {
	for library, want := range map[string]bool{"streams": true, "streams-3.9": true, "java": false} {
		if got := Describe(ClientNamed(library), Dynamic)[0].Change; strings.Contains(got, "CloseOptions") != want {
			t.Errorf("%s: %q", library, got)
		}
	}
}
