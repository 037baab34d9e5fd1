package main

import (
	"fmt"
	"testing"

	"simulate/internal/testenv"
)

// A slow revoke callback makes each rebalance wait, but something else starts them. Both commands must name that first.
func TestReproduceNamesTheTriggerOfFrequentRebalances(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const slowRevoke = "\non-revoke = \"8s\""
	var joins, partitions string
	for i := range 8 {
		at := fmt.Sprintf("%dm10s", 3+2*i)
		joins += eventAt(at, "scale", `who = "app"`, fmt.Sprint("to = ", 5+i))
		partitions += eventAt(at, "partitions", `topic = "t"`, fmt.Sprint("count = ", 25+i))
	}
	for _, c := range []struct{ events, cause, fix string }{
		{joins, "Cause New members", "scale in fewer, larger steps"},
		{partitions, "Cause Rejoin loop", "create topics and partitions in advance"},
	} {
		saveLog(t, halfHour, fleetOf("librdkafka", 4, "0s", false)+slowRevoke+"\nconfig.metadata.max.age.ms = 30000", c.events)
		wantAll(t, screenOf(t, "analyze", "server.log"), c.cause)
		wantAll(t, flatOutput("reproduce", "server.log", "--budget", "9", "-o", t.TempDir()+"/incident.toml"), c.cause, c.fix)
	}
}

// A rebuilt run without the log's evictions has nothing to fix. That does not mean that no setting helps.
func TestReproduceDoesNotRuleOutSettingsByAnotherRun(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"25/s\", backlog = 30000 }]",
		workingOff("java", 4, false, 200)+"\nconfig.group.protocol = \"consumer\"", eventAt("8m", "scale", `who = "app"`, "to = 8"))
	screen := flatOutput("reproduce", "server.log", "-o", "incident.toml")
	wantAll(t, screen, "Process records faster")
	wantNone(t, screen, "No consumer setting applies")
}
