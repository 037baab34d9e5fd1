package main

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"simulate/internal/testenv"
)

func migrationAt(at string, down, gap int) string {
	return eventAt(at, "rolling-restart", `who = "app"`, fmt.Sprintf("down = \"%ds\"\ngap = \"%ds\"", down, gap),
		`config.group.protocol = "consumer"`)
}

// librdkafka gives no reason for a leave, but only a restart changes a consumer's protocol.
func TestAMigrationExplainsTheLeavesOfClassicMembers(t *testing.T) {
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 97))
	for range testenv.Scale(2, 20) {
		fleet := fleetOf("librdkafka", 2+draw.IntN(7), "0s", false)
		saveLog(t, underLoad(25), fleet, migrationAt("5m", 1+draw.IntN(40), 10+draw.IntN(80)))

		screen := screenOf(t, "analyze", "server.log")

		wantAll(t, screen, "This looks like a deployment", "a migration of the rebalance protocol")
		wantNone(t, screen, "slow processing")
	}
}

// Under the classic protocol, librdkafka leaves at its poll timeout, also in a consumer group.
func TestAClassicMemberOfAMixedGroupMayHaveStalled(t *testing.T) {
	t.Chdir(t.TempDir())
	canary := eventAt("2m", "scale", `who = "canary"`, "to = 2")
	saveLog(t, underLoad(25), fleetOf("librdkafka", 4, "0s", false)+`
[[fleet]]
name = "canary"
group = "app"
topics = ["t"]
client = "librdkafka"
count = 1
start.at = "1m"
config.group.protocol = "consumer"`, canary+eventAt("10m", "stall", `who = "app-2"`, `for = "7m"`))

	wantAll(t, screenOf(t, "analyze", "server.log"), "slow processing")
}

func TestATopicChangeIsListedBesideAnyProblem(t *testing.T) {
	t.Chdir(t.TempDir())
	added := eventAt("6m", "partitions", `topic = "t"`, "count = 24")
	crash := eventAt("16m", "broker-restart", `broker = "coordinator(app)"`, `down = "3m"`, "graceful = false")
	pause := eventAt("16m", "pause", `who = "app-2"`, `for = "80s"`)
	for _, client := range []string{"java", "franz-go"} {
		for _, fault := range []string{crash, pause} {
			saveLog(t, "brokers.count = 3\n"+underLoad(25), fleetOf(client, 4, "0s", false), added+fault)

			screen := screenOf(t, "analyze", "server.log")

			wantAll(t, screen, "Topic change, which can skip records")
			if fault == crash {
				wantAll(t, screen, "kept its members", "no rebalance logged in this incident")
			}
		}
	}
}

// A release with another assignor is rejected, and rolled back minutes later.
func TestEveryCommandAllowsForRejectedConsumers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	var events string
	for i := range 3 {
		events += eventAt(fmt.Sprintf("%dm", 5+i), "restart", fmt.Sprintf(`who = "app-%d"`, i+1), `down = "3s"`, `client = "franz-go"`)
	}
	events += eventAt("12m", "restart", `who = ["app-1", "app-2", "app-3"]`, `down = "3s"`, `client = "sarama"`)
	saveLog(t, lightLoad(20), fleetOf("sarama", 4, "0s", false), events)

	wantAll(t, screenOf(t, "analyze", "server.log"), "INCONSISTENT_GROUP_PROTOCOL")
	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "INCONSISTENT_GROUP_PROTOCOL")
	tuned := flatOutput("tune", "app.toml")
	wantAll(t, tuned, "FIX THE CAUSE", "INCONSISTENT_GROUP_PROTOCOL")
	wantNone(t, tuned, "--apply")
}

func TestAShorterSessionForStaticMembersNamesTheirState(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	var drains string
	for i := range 3 {
		who := fmt.Sprintf(`who = ["app-%d", "app-%d"]`, i+1, i+4)
		drains += eventAt(fmt.Sprintf("%dm", 5+6*i), "restart", who, `down = "100s"`)
	}
	saveLog(t, underLoad(30), fleetOf("streams", 6, "10s", true)+"\npod.kind = \"statefulset\"", drains)

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "incident.toml"), "shorter session", "if partitions have no state")
}

func TestARollbackToTheClassicProtocolDoesNotClearTheTimeBefore(t *testing.T) {
	t.Chdir(t.TempDir())
	rollback := eventAt("20m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "20s"`, `config.group.protocol = "classic"`)
	slowRevocation := eventAt("12m", "slow-revoke", `who = "app-2"`, `for = "3m"`) + eventAt("750s", "scale", `who = "app"`, "to = 6")
	saveLog(t, underLoad(30), fleetOf("java", 4, "0s", false), migrationAt("5m", 5, 20)+slowRevocation+rollback)

	screen := screenOf(t, "analyze", "server.log")

	wantAll(t, screen, "cannot show a slow rebalance", "returned from the consumer protocol")
	wantNone(t, screen, "NO PROBLEM", "in total")
}

func TestTuneStatesNoLimitThatItCouldNotMeasure(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(15), fleetOf("sarama", 4, "0s", false)+`
per-record = "2ms"
[[fleet]]
name = "canary"
group = "app"
topics = ["t"]
client = "franz-go"
count = 2
per-record = "2ms"
start.at = "5m"`, "")

	screen := flatOutput("tune", "app.toml", "--verbose")

	wantAll(t, screen, "CONSUMERS FAIL", "Longest batch survived unknown")
	wantNone(t, screen, "evicts its member")
}

// Static members recover sooner from a crash under the classic protocol, to which the group has returned.
func TestNoCommandTunesAnAbandonedProtocol(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	rollout := func(at, protocol string) string {
		return eventAt(at, "rollout", `who = "app"`, `kind = "statefulset"`, `config.group.protocol = "`+protocol+`"`)
	}
	fleet := fleetOf("java", 6, "8s", true) + "\npod.kind = \"statefulset\""
	incident := rollout("4m", "consumer") + eventAt("12m", "kill", `who = "app-3"`, `cause = "out-of-memory"`)
	saveApp(t, underLoad(25), fleet, incident)
	wantAll(t, screenOf(t, "run", "app.toml"), "Remove group.instance.id")

	saveLog(t, underLoad(25), fleet, incident+rollout("18m", "classic"))

	wantAll(t, screenOf(t, "run", "app.toml"), "before the rollback to the classic protocol")
	for _, command := range [][]string{{"run", "app.toml"}, {"tune", "app.toml"}, {"reproduce", "server.log", "-o", "incident.toml"}} {
		screen := flatOutput(command...)
		wantAll(t, screen, "UNRELEASED_INSTANCE_ID")
		wantNone(t, screen, "Remove group.instance.id", "group session timeout")
	}
}

// The pauses are as long before the migration, but the classic members have a longer session timeout.
func TestEvictionsThatBeginWithAMigrationNameIt(t *testing.T) {
	t.Chdir(t.TempDir())
	const hint = "after the move to the consumer protocol"
	events := eventAt("3m", "pause", `who = "app-2"`, `for = "60s"`, `every = "7m"`, "times = 4") + migrationAt("12m", 5, 20)

	saveLog(t, underLoad(30), fleetOf("java", 4, "0s", false)+"\nconfig.session.timeout.ms = 120000", events)
	wantAll(t, screenOf(t, "analyze", "server.log"), "EVICTION", hint)

	saveLog(t, underLoad(30), fleetOf("java", 4, "0s", false), events)
	wantNone(t, screenOf(t, "analyze", "server.log"), hint)
}

func TestALogShowsThatARollbackIsIncomplete(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const incomplete = "did not return to the classic protocol"
	head := "broker.group.consumer.migration.policy = \"upgrade\"\n" + underLoad(20)
	rollback := eventAt("10m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "30s"`, `config.group.protocol = "classic"`)
	saveLog(t, head, fleetOf("java", 4, "0s", false)+"\nconfig.group.protocol = \"consumer\"", rollback)

	for _, command := range [][]string{
		{"run", "app.toml"}, {"tune", "app.toml"}, {"analyze", "server.log"}, {"reproduce", "server.log", "-o", "incident.toml"},
	} {
		screen := flatOutput(command...)
		wantAll(t, screen, incomplete, "migration.policy=bidirectional")
		wantNone(t, screen, "needs no fix", "KEEP")
	}

	// The broker logs the same line when the only canary restarts.
	canary := eventAt("2m", "restart", `who = "app-1"`, `down = "5s"`, `config.group.protocol = "consumer"`)
	saveLog(t, head, fleetOf("java", 4, "0s", false), canary+eventAt("8m", "restart", `who = "app-1"`, `down = "5s"`))
	wantNone(t, screenOf(t, "analyze", "server.log"), incomplete)
}
