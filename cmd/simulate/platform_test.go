package main

import "testing"

func TestAProbeThatFailsInEachBatchIsALoop(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "40m"`, 15, "count = 3\nper-record = \"150ms\"\npod = { kind = \"deployment\", liveness.poll-within = \"30s\" }",
		eventAt("10m", "stall", `who = "app"`, `for = "3m"`))
	screen := screenOf(t, "run", "app.toml", "--verbose")
	wantAll(t, screen, "REBALANCE LOOP: a liveness probe restarted consumers of app", "max.poll.records=")
}

func TestALagThresholdBelowOneCommitIntervalIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "30m"`, 600, "count = 3\nper-record = \"2ms\"\nboot = \"spring-boot\"\npod.kind = \"deployment\"\n"+
		`autoscaler = { min = 2, max = 24, lag = 50, stabilization = "30s" }`, "")
	twentyFour := []string{"run", "app.toml", "--set", "topic.t.partitions=24"}
	wantAll(t, screenOf(t, twentyFour...), "between two commits exceed its threshold", "--set-b fleet.app.autoscaler.lag=2000")
	wantNone(t, screenOf(t, append(twentyFour, "--set", "fleet.app.autoscaler.lag=2000")...), "between two commits", "FREQUENT")
}

func TestALongSessionIsNamedWhenStaticMembersCrash(t *testing.T) {
	t.Chdir(t.TempDir())
	for down, want := range map[string]func(*testing.T, string, ...string){"3m": wantAll, "40s": wantNone} {
		saveLoaded(t, `duration = "20m"`, 10, "count = 3\nstatic = true\nconfig.session.timeout.ms = 300000",
			eventAt("10m", "restart", `who = "app-2"`, "graceful = false", `down = "`+down+`"`))
		want(t, screenOf(t, "run", "app.toml"), "until it returns or its session timeout (5m00s) expires", "session.timeout.ms=45s")
	}
}

func TestABrokerRestartDuringADeploymentIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	for at, want := range map[string]func(*testing.T, string, ...string){"5m15s": wantAll, "12m": wantNone} {
		saveLoaded(t, "duration = \"20m\"\nbrokers.count = 3", 10, "count = 4",
			eventAt("5m", "rolling-restart", `who = "app"`, `down = "5s"`, `gap = "40s"`)+
				eventAt(at, "broker-restart", `broker = "coordinator(app)"`, `down = "2m"`, "graceful = false"))
		want(t, screenOf(t, "run", "app.toml"), "not during a deployment")
	}
}

func TestStaleStaticMembersAreNoReasonToScaleLessOften(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "30m"`, 10, "count = 6\nstatic = true\nconfig.session.timeout.ms = 300000\npod.kind = \"statefulset\"\n"+
		`autoscaler = { min = 2, max = 6, demand = [{ at = "3m", members = 2 }] }`, "")
	screen := screenOf(t, "explain", "app.toml")
	wantAll(t, screen, "Fix Remove group.instance.id")
	wantNone(t, screen, "Scale less often")
}

func TestEvictionsThatHaveEndedAreNoLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	saveLoaded(t, `duration = "40m"`, 30, "client = \"spring\"\ncount = 3\nconfig = { back-off = \"6m\", back-off-max = \"6m\", max-retries = 3 }",
		eventAt("10m", "fail-records", `who = "app-2"`, `for = "14m"`))
	change := []string{"diff", "app.toml", "--set-b", "max.poll.records=10"}
	wantNone(t, flatOutput(change...), "does not recover")
	wantAll(t, flatOutput(append(change, "--set", "event.1.for=30m")...), "does not recover")
}
