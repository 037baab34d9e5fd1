package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// editedLog saves the broker log of a built-in scenario after an edit, and returns its path.
func editedLog(t *testing.T, scenario string, edit func(string) string) string {
	file := filepath.Join(t.TempDir(), "server.log")
	log, err := simulate("run", "-q", scenario, "--format", "broker-log")
	if err != nil {
		t.Fatal(err)
	}
	save(t, file, edit(log))
	return file
}

func TestAdviceForMixedLibraries(t *testing.T) {
	mixedWith := func(clientID string) string {
		return editedLog(t, "slow-poll", func(log string) string {
			log = strings.ReplaceAll(log, "invoice-writer-2", "billing") // the Java member that stalls
			return regexp.MustCompile(`invoice-writer-\d`).ReplaceAllString(log, clientID)
		})
	}
	for _, other := range []string{"sarama", "kafkajs", "kgo", "rdkafka"} {
		got := screenOf(t, "analyze", mixedWith(other))
		wantAll(t, got, "max.poll.records")
		if other != "rdkafka" && strings.Contains(got, "partition.assignment.strategy") {
			t.Errorf("%s cannot follow this advice: %s", other, got)
		}
	}
	file := mixedWith("rdkafka")
	wantAll(t, screenOf(t, "reproduce", file, "-o", file+".toml"),
		"CooperativeStickyAssignor", "# librdkafka partition.assignment.strategy=cooperative-sticky", "Stop all librdkafka consumers")
}

func TestReproduceDoesNotClearAFilteredLog(t *testing.T) {
	file := editedLog(t, "crash-loop", func(log string) string {
		return keepLines(log, regexp.MustCompile(`(?i)rebalanc`).MatchString)
	})
	wantAll(t, screenOf(t, "reproduce", file, "-o", file+".toml"), "Rerun with every line", "The log is incomplete")
}
