package main

import "testing"

func TestCheckNamesPollTimeoutsThatNoExpectationCounts(t *testing.T) {
	t.Chdir(t.TempDir())
	for static, metric := range map[bool]string{false: "healthy_evictions(app)", true: "poll_overruns(app)"} {
		fleet := fleetOf("java", 3, "0s", static) + "\nconfig.max.poll.interval.ms = 60000"
		events := eventAt("5m", "stall", `who = "app-2"`, `for = "90s"`) + "[[expect]]\nthat = \"evictions(app) == 0\"\n"
		saveApp(t, twelveMinutes, fleet, events)
		wantAll(t, screenOf(t, "check", "app.toml"), "Add one for "+metric)
		saveApp(t, twelveMinutes, fleet, events+"[[expect]]\nthat = \""+metric+" == 1\"")
		wantNone(t, screenOf(t, "check", "app.toml"), "Add one for")
	}
}

func TestFullLoadIsNoAllClear(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"30m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"60/s\" }]", "count = 3\nper-record = \"100ms\"\nconfig.max.poll.records = 20", "")
	wantAll(t, screenOf(t, "run", "app.toml", "--set", "fleet.app.count=6"), "POSSIBLE OVERLOAD", "100% of capacity")
	wantAll(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.count=6"), "no spare capacity")
	wantNone(t, flatOutput("diff", "app.toml", "--set-b", "fleet.app.per-record=20ms"), "no spare capacity")
}

func TestTheCheckFromInitFailsOnASharedInstanceID(t *testing.T) {
	t.Chdir(t.TempDir())
	save(t, "application.properties", "spring.kafka.consumer.group-id=app\nspring.kafka.consumer.properties.group.instance.id=${ID}\n")
	save(t, "deploy.yaml", "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: app}\n"+
		"spec: {replicas: 3, template: {spec: {containers: [{name: app, image: app, env: [{name: ID, value: one}]}]}}}\n")
	screenOf(t, "init", "app.toml", "--from", ".", "--link")
	wantAll(t, flatOutput("check", "app.toml"), "fenced(app) == 0: got")
}
