package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"simulate/internal/testenv"
)

// A crash loop limits the session timeout, so a pause cannot have held the rebalance for minutes.
func TestAHypothesisWithoutTheStuckRebalanceRatesNoFix(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, "duration = \"35m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"100/s\" }]",
		fleetOf("java-3.9", 5, "0s", false)+"\nper-record = \"6ms\"",
		eventAt("5m", "stall", `who = "app-1"`, `for = "4m"`)+eventAt("330s", "scale", `who = "app"`, "to = 6")+
			eventAt("18m", "crash-loop", `who = "app-4"`, `up = "70s"`, `down = "15s"`, `until = "25m"`))

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml")

	wantAll(t, screen, "The runs of the other candidates differ from the log")
	wantNone(t, screen, "If pause", "If network")
}

// The true cause has to fit its own log, or the report tests no fix for it.
func TestSlowProcessingFitsItsOwnLog(t *testing.T) {
	whole := func(log string) string { return log }
	for name, c := range map[string]struct {
		client, fault string
		config        string
		static, named bool
		cut           func(log string) string
	}{
		"an old client is not kafka-go": {client: "kafka-python-2.0", fault: "stall", cut: whole},
		"aiokafka leaves by itself":     {client: "aiokafka", fault: "stall", named: true, cut: whole},
		"static aiokafka expires":       {client: "aiokafka", fault: "stall", static: true, named: true, cut: whole},
		"the log begins with a static rejoin": {
			client: "java", fault: "stall", config: "\nconfig.session.timeout.ms = 90000", static: true, cut: afterStartup,
		},
		"aiokafka awaits in its callback":  {client: "aiokafka", fault: "slow-revoke", named: true, cut: whole},
		"the log begins after the startup": {client: "librdkafka", fault: "stall", named: true, cut: afterStartup},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for seed := range testenv.Scale[uint64](1, 5) {
				draw := rand.New(rand.NewPCG(seed, 94))
				events := eventAt("2m", c.fault, `who = "app-3"`, fmt.Sprintf(`for = "%ds"`, 90+draw.IntN(30)))
				if c.fault == "slow-revoke" {
					events += eventAt("130s", "scale", `who = "app"`, "to = 7")
				} else if !c.static {
					events += eventAt("320s", c.fault, `who = "app-2"`, fmt.Sprintf(`for = "%ds"`, 90+draw.IntN(30)))
				}
				saveLog(t, "duration = \"10m\"\ntopic = [{ name = \"t\", partitions = 12 }]",
					fleetOf(c.client, 4+draw.IntN(3), "0s", c.static)+"\nconfig.max.poll.interval.ms = 60000"+c.config, events)
				log, err := os.ReadFile("server.log")
				if err != nil {
					t.Fatal(err)
				}
				save(t, "server.log", c.cut(string(log)))
				args := []string{"reproduce", "server.log", "-o", t.TempDir() + "/incident.toml", "--assume", "slow-processing"}
				if c.named {
					args = append(args, "--client", c.client)
				}

				wantAll(t, flatOutput(args...), "Reasons and evictions match")
			}
		})
	}
}

func TestABatchSizeIsNoFixWithoutATimePerRecord(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(8), fleetOf("aiokafka", 5, "0s", false)+"\nconfig.max.poll.interval.ms = 60000",
		eventAt("2m", "stall", `who = "app-3"`, `for = "99s"`))

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--client", "aiokafka", "--verbose")

	wantAll(t, screen, "shorter batches")
	wantNone(t, screen, "max.poll.records=")
}

// No rebalance waits for this stall, so the assignor gains only in the other fault.
func TestReproduceAdvisesNoAssignorForAStallThatBlocksNoRebalance(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(30), fleetOf("spring", 4, "20s", false),
		eventAt("8m", "restart", `who = "app-1"`, "graceful = false", `down = "1s"`)+eventAt("17m", "stall", `who = "app-3"`, `for = "7m"`))

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--incident", "all")

	wantAll(t, screen, "A) shorter batches, if busy", "B) cooperative-sticky")
}

func TestClosingOnExitHelpsWithDecidedExitsWhateverTheLesserFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, underLoad(25), fleetOf("aiokafka", 4, "0s", false),
		eventAt("4m", "pause", `who = "app-4"`, `for = "25s"`, `every = "3m"`, "times = 2")+
			eventAt("15m", "rolling-restart", `who = "app"`, "graceful = false", `down = "5s"`, `gap = "30s"`))

	screen := screenOf(t, "reproduce", "server.log", "-o", "incident.toml", "--incident", "all")

	wantAll(t, screen, "A) close on exit, unless killed", "helps")
	wantNone(t, screen, "depends", "on SIGTERM, or")
}

// The run of 33 restarts matches this log more closely, but members that expire right after their assignment were busy.
func TestTheNextCommandAssumesTheLikeliestFault(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveLog(t, `duration = "30m"
brokers.count = 3
topic = [{ name = "t", partitions = 12, rate = "40/s" }]`, fleetOf("aiokafka", 4, "0s", false)+"\nper-record = \"20ms\"",
		eventAt("6m", "stall", `who = "app-1"`, `for = "4m"`)+eventAt("390s", "scale", `who = "app"`, "to = 6")+
			eventAt("20m", "pause", `who = "app-3"`, `for = "40s"`))

	wantAll(t, screenOf(t, "reproduce", "server.log", "-o", "r.toml"), "(assumes restart)", "--assume slow-processing")
}
