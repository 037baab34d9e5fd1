package main

import (
	"cmp"
	"os"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// defaultClientIDs are what all pods of an application send unless it sets client.id.
var defaultClientIDs = map[string]string{
	"java": "consumer-g-1", "spring": "consumer-g-1", "librdkafka": "rdkafka", "franz-go": "kgo", "sarama": "sarama",
	"kafkajs": "kafkajs", "aiokafka": "aiokafka-0.12.0",
}

var (
	classicMemberID = regexp.MustCompile(`\b[a-z]+-\d+(-[0-9a-f]{8}-[0-9a-f]{4}-)`)
	hasStaticMember = regexp.MustCompile(`Static member|static member|[1-9]\d* of which are static`)
)

// withSharedClientID gives all dynamic members in a log one client ID. A static member's ID begins with its instance ID.
func withSharedClientID(log, clientID string) string {
	if hasStaticMember.MatchString(log) {
		return log
	}
	return classicMemberID.ReplaceAllString(log, clientID+"$1")
}

// defaultClientID returns the client ID of a scenario's client, or a name for one whose default includes the host.
func defaultClientID(client string) string {
	family, _, _ := strings.Cut(client, "-")
	return cmp.Or(defaultClientIDs[client], defaultClientIDs[family], "billing")
}

// asInProduction makes some of a run's broker logs like real ones. Every third begins after the startup, and in two of five
// the members share a client ID. Every sixth is of a group at a high generation.
func asInProduction(seed uint64, client string) func(output, text string) string {
	return func(output, text string) string {
		if output != "log" {
			return text
		}
		switch seed % 5 {
		case 1:
			text = withSharedClientID(text, defaultClientID(client))
		case 2:
			text = withSharedClientID(text, "billing")
		}
		if seed%6 == 0 {
			return cmp.Or(ofOldGroup(afterStartup(text)), text)
		}
		if seed%3 == 0 {
			return cmp.Or(afterStartup(text), text)
		}
		return text
	}
}

// A join with the client ID of a silent member can be another consumer's.
func TestAPauseDuringAScaleUpIsNoRestart(t *testing.T) {
	events := eventAt("2m", "pause", `who = "app-2"`, `for = "70s"`) + eventAt("130s", "scale", `who = "app"`, "to = 5")
	for _, client := range testenv.Sample([]string{"java", "franz-go", "librdkafka", "kafkajs"}) {
		file := brokerLog(t, fleetOf(client, 4, "2s", false), "", events)
		log, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		save(t, file, withSharedClientID(string(log), defaultClientID(client)))
		if a := answerTo(t, file); !strings.Contains(a.screen, "process pause") {
			t.Errorf("%s: %s", client, a.screen)
		}
	}
}
