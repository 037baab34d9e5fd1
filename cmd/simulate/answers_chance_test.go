package main

import (
	"testing"

	"simulate/internal/testenv"
)

// Only with the option does a pod named risk-4 exist when the drop begins.
func TestAnEvictionByANetworkDropDoesNotCountAgainstLeavingOnClose(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "app.toml", `duration = "30m"
brokers.count = 3
topic = [{ name = "trades", partitions = 12, rate = "200/s" }]
[[fleet]]
name = "risk"
client = "streams"
topics = ["trades"]
count = 6
per-record = "2ms"
boot = "15s"
start.every = "300ms"
pod.kind = "deployment"
`+eventAt("4m", "rollout", `who = "risk"`, `kind = "deployment"`)+eventAt("18m", "drop", `who = ["risk-1", "risk-4"]`, `for = "80s"`))

	screen := screenOf(t, "run", "app.toml")

	wantAll(t, screen, "Fix Make this client leave the group", "Its extra eviction is chance")
	wantNone(t, screen, "HARMFUL")
}

// The autoscaler flaps with about half of the seeds, but not with this one.
func TestRunSaysWhenItsSeedIsFarBetterThanOthers(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const app = `duration = "30m"
topic = [{ name = "images", partitions = 12, rate = "60/s" }]
[[fleet]]
name = "images"
client = "librdkafka"
topics = ["images"]
count = 3
per-record = "40ms"
on-assign = "12s"
boot = "10s"
start.every = "300ms"
pod.kind = "deployment"
`
	save(t, "scaled.toml", app+`autoscaler = { min = 2, max = 10, lag = 100, stabilization = "30s" }`)
	save(t, "fixed.toml", app)

	wantAll(t, screenOf(t, "run", "scaled.toml"), "2.4 partition-minutes of downtime", "other seeds average")
	wantNone(t, screenOf(t, "run", "fixed.toml"), "other seeds average")
}
