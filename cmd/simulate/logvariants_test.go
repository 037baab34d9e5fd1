package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"simulate/internal/drawn"
)

// keepLines returns the lines of a log that satisfy a condition.
func keepLines(log string, keep func(line string) bool) string {
	return strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(log)), func(line string) bool { return !keep(line) }), "")
}

// afterStartup drops the lines before the first planted fault.
func afterStartup(log string) string {
	return keepLines(log, func(line string) bool { return line > "[2026-01-01 00:01:05" })
}

// Production logs rarely have every join. The headlines must not depend on those lines.
func TestIncompleteLogsGiveTheSameHeadlines(t *testing.T) {
	for _, variant := range []struct {
		name, kafka string
		change      func(log string) string
		seeds       []uint64
	}{
		{"Kafka 3", "3", func(log string) string { return log }, []uint64{5, 8, 10, 14, 22, 31, 49, 68, 88, 138}},
		{"Kafka 2", "3", func(log string) string {
			return keepLines(log, func(line string) bool { return !strings.Contains(line, "request the member to rejoin") })
		}, []uint64{8, 10, 13, 31, 49, 68, 88}},
		{"without the startup", "4", afterStartup, []uint64{34, 42, 76, 115, 150}},
	} {
		t.Run(variant.name, func(t *testing.T) {
			for _, seed := range variant.seeds {
				want := headlines(t, seed, "4", func(log string) string { return log })
				if got := headlines(t, seed, variant.kafka, variant.change); got != want {
					t.Errorf("seed %d: got\n%s\nwant\n%s", seed, got, want)
				}
			}
		})
	}
}

// headlines returns the verdict of analyze and the headline of reproduce for the broker log of a planted scenario.
func headlines(t *testing.T, seed uint64, kafka string, change func(log string) string) string {
	c := &answerCase{t: t, seed: seed, Planted: drawn.Plant(seed)}
	dir := t.TempDir()
	file, log := filepath.Join(dir, "orders.toml"), filepath.Join(dir, "server.log")
	save(t, file, c.Text())
	save(t, log, change(c.must("run", file, "--set", "kafka="+kafka, "--no-verify", "--format", "broker-log")))
	verdict, _, _ := strings.Cut(c.must("analyze", log), ":")
	headline, _, _ := strings.Cut(c.must("reproduce", log, "--budget", "60", "-o", filepath.Join(dir, "reproduced.toml")), "\n\n")
	return verdict + "\n" + headline
}
