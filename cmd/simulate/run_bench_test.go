package main

import (
	"io"
	"strings"
	"testing"
)

// BenchmarkRun runs shortened workloads under both protocols. make pgo profiles it.
func BenchmarkRun(b *testing.B) {
	const consumer = " --set fleet.orders.config.group.protocol=consumer"
	for _, c := range []struct{ name, args string }{
		{"load", "large-hour.toml --set duration=41m"},
		{"load-kip-848", "large-hour.toml --set duration=41m" + consumer},
		{"rolling-restart", "roll-300.toml"},
		{"idle-kip-848", "idle-week.toml --set duration=24h" + consumer},
		{"spring", "spring-day.toml --skip-quiet --set duration=720h"},
		{"franz-go", "franz-day.toml --skip-quiet --set duration=480h"},
		{"librdkafka", "librdkafka-day.toml --set duration=6h"},
	} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				execute(b, io.Discard, strings.Fields("run --no-verify ../../bench/workloads/"+c.args)...)
			}
		})
	}
}
