package main

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// atItsMinimum returns a fleet that starts at the minimum of its autoscaler.
func atItsMinimum(client string, least int, perRecord, autoscaler string) string {
	return fmt.Sprintf("%s\nper-record = %q\npod = {}\nautoscaler = { min = %d, max = 12, %s }",
		fleetOf(client, least, "0s", false), perRecord, least, autoscaler)
}

func TestLintNamesTheAutoscalerSettingThatRunTries(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	const dips = `demand = [{ at = "1m", members = 6 }, { at = "3m", members = 2 }, { at = "5m", members = 6 }, ` +
		`{ at = "7m", members = 2 }, { at = "9m", members = 6 }, { at = "11m", members = 2 }]`
	for set, fleet := range map[string]string{
		"stabilization=5m": atItsMinimum("java", 2, "1ms", dips+`, stabilization = "0s"`),
		"min=6":            atItsMinimum("java", 2, "200ms", `lag = 50, stabilization = "30s"`),
		"lag=40":           atItsMinimum("java", 4, "120ms", `lag = 10, stabilization = "0s"`),
	} {
		saveApp(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 6, rate = \"20/s\" }]", fleet, "")

		wantAll(t, screenOf(t, "run", "app.toml"), "--set-b fleet.app.autoscaler."+set)
		wantAll(t, screenOf(t, "lint", "app.toml"), "autoscaler-flaps", "--set fleet.app.autoscaler."+set)
	}
}

func TestAHigherMinimumComesWithAThresholdThatItCanKeep(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(20), atItsMinimum("java", 2, "12ms", `lag = 120, stabilization = "0s"`), "")

	wantAll(t, screenOf(t, "run", "app.toml"), "--set-b fleet.app.autoscaler.min=4", "--set-b fleet.app.autoscaler.lag=400")
}

func TestABacklogThatTheAutoscalerNeedsIsChargedToItsMinimum(t *testing.T) {
	t.Chdir(t.TempDir())
	saveApp(t, underLoad(30), atItsMinimum("java", 2, "20ms", `lag = 10000, stabilization = "2m"`), "")

	screen := screenOf(t, "run", "app.toml", "--no-verify")
	wantAll(t, screen, "BACKLOG", "one pod per 10,000 records of lag", "Raise the autoscaler's minimum")
	wantNone(t, screen, "add consumers")
}

// kafkajs and kafka-go have no rebalance callbacks.
func TestAnIgnoredCallbackChangesNoAnswer(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	draw := rand.New(rand.NewPCG(35, 104))
	ignoredNote := regexp.MustCompile(`Ignored [^.]*on-revoke[^.]*\. |\S+ ignored settings \(not modelled\): on-assign, on-revoke `)
	for i := range 8 {
		fleet := atItsMinimum([]string{"kafkajs", "kafka-go"}[i%2], 1+draw.IntN(3), fmt.Sprintf("%dms", 2+draw.IntN(12)),
			fmt.Sprintf(`lag = %d, stabilization = "1m"`, 5+draw.IntN(100)))
		events := eventAt("3m", "rolling-restart", `who = "app"`, `down = "2s"`, `gap = "5s"`)
		answers := func(callbacks string) string {
			saveApp(t, underLoad(10), fleet+callbacks, events)
			return ignoredNote.ReplaceAllString(screenOf(t, "run", "app.toml", "-q")+screenOf(t, "lint", "app.toml", "-q"), "")
		}
		callbacks := fmt.Sprintf("\non-revoke = \"%ds\"\non-assign = \"2s\"", 1+draw.IntN(40))
		if without, with := answers(""), answers(callbacks); with != without {
			t.Errorf("%s%s:\n%s\nwithout the callbacks:\n%s", fleet, callbacks, with, without)
		}
	}
}

// Whether this autoscaler flaps depends on when it samples the lag, and so on the seed.
func TestALuckySeedGivesAFlappingAutoscalerNoAllClear(t *testing.T) {
	testenv.Long(t)
	t.Chdir(t.TempDir())
	saveApp(t, "duration = \"20m\"\ntopic = [{ name = \"t\", partitions = 24, rate = \"300/s\" }]", fleetOf("librdkafka", 4, "10s", false)+`
per-record = "8ms"
on-assign = "8s"
pod = {}
autoscaler = { min = 3, max = 20, lag = 100, stabilization = "1m" }`, "")
	const advised = "fleet.app.autoscaler.lag=2000"
	wantAll(t, screenOf(t, "lint", "app.toml"), "--set "+advised)

	const seeds = 24
	lucky := 0
	for seed := 1; seed <= seeds; seed++ {
		run := []string{"run", "app.toml", "--no-verify", "--seed", fmt.Sprint(seed)}
		if screen := screenOf(t, run...); strings.HasPrefix(screen, "OK") {
			lucky++
			wantAll(t, screen, "but its autoscaler may not settle")
		}
		wantNone(t, screenOf(t, append(run, "--set", advised)...), "FREQUENT")
	}
	if lucky == 0 || lucky == seeds {
		t.Errorf("%d of %d runs are OK; the scenario has to show both outcomes", lucky, seeds)
	}
}
