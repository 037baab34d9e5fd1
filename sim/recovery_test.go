package sim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"simulate/sim/clock"
	"simulate/sim/trace"
)

// After a passing fault, every client must consume again, and skip-quiet must find the steady state again.
func TestConsumingAndSkippingResume(t *testing.T) {
	var fleets []string
	for client := range strings.FieldsSeq("java java-2.0 spring streams librdkafka franz-go sarama kafka-go kafkajs kafka-python kafka-python-2.0 aiokafka") {
		fleets = append(fleets, fmt.Sprintf("client = %q", client))
	}
	for client := range strings.FieldsSeq("java spring librdkafka franz-go") {
		fleets = append(fleets, fmt.Sprintf("client = %q, %s", client, kip848))
	}
	faults := []string{
		`do = "reset", who = "w"`, `do = "pause", who = "w-1", for = "11m"`, `do = "stall", who = "w-1", for = "20s"`,
		`do = "drop", who = "w", for = "2s"`, `do = "drop", who = "w-1", for = "28s"`, `do = "drop", who = "w-1", for = "70s"`,
		`do = "delay", who = "w", add = "1s", for = "20s"`,
	}
	for broker := 1; broker <= 3; broker++ {
		faults = append(faults,
			fmt.Sprintf(`do = "broker-restart", broker = %d, down = "40s"`, broker),
			fmt.Sprintf(`do = "broker-restart", broker = %d, down = "40s", graceful = false`, broker),
			fmt.Sprintf(`do = "drop", who = "w", broker = %d, for = "70s"`, broker))
	}
	for _, fleet := range fleets {
		for _, fault := range faults {
			s := skipCase{rate: "8/s", fleet: fleet + `, per-record = "5ms", pod = {}`, events: `{ at = "2m", ` + fault + ` }`}.load(t, "brokers.count = 3")
			summary := runSkipping(t, *s, true, false).Summary(clock.At(s.Duration))
			if lag := summary.Group("w").Records.Lag; lag > 300 || summary.Skipped < s.Duration/2 {
				t.Errorf("%s; %s: the lag ends at %d, and %v was skipped", fleet, fault, lag, summary.Skipped)
			}
		}
	}
}

// The lag peaks just before the first commit after a slow record. After the slowest so far, a skip must not begin earlier.
func TestSkipQuietWaitsForTheCommitAfterASlowRecord(t *testing.T) {
	for _, client := range []string{"java", "librdkafka", "franz-go"} {
		s := skipCase{rate: "20/s", fleet: fmt.Sprintf(`client = %q, per-record = { p50 = "3ms", p99 = "200ms" }`, client)}.load(t, "")
		s.Duration = 4 * time.Hour
		slow := 0
		for s.Seed = 1; s.Seed <= 10; s.Seed++ {
			var all everything
			runSkipping(t, *s, true, false, &all)
			slowest, behind := time.Duration(0), map[string]clock.Time{}
			for _, e := range all.events {
				switch {
				case e.Kind == trace.ProcessingBegan && e.For > slowest:
					slow, slowest, behind[e.Who] = slow+1, e.For, e.At.Add(e.For)
				case e.Kind == trace.CommitAnswered && e.At >= behind[e.Who]:
					delete(behind, e.Who)
				case e.Kind == trace.QuietSkipped && len(behind) > 0:
					t.Fatalf("%s, seed %d: a skip begins at %v, but %v have not committed", client, s.Seed, e.At, behind)
				}
			}
		}
		if slow < 10 {
			t.Errorf("%s: only %d slow records", client, slow)
		}
	}
}

// A pause restarts only the timers that expire during it.
func TestShortPausesDoNotCostLibrdkafkaACommit(t *testing.T) {
	s := skipCase{rate: "8/s", fleet: `client = "librdkafka", per-record = "5ms", pauses = "g1-young"`}.load(t, "")
	var all everything
	runSkipping(t, *s, false, false, &all)
	last := map[string]clock.Time{}
	for _, e := range all.events {
		if e.Kind != trace.CommitAnswered || e.At < clock.At(time.Minute) {
			continue
		}
		if before, ok := last[e.Who]; ok && e.At.Sub(before) > 5200*time.Millisecond {
			t.Fatalf("%s commits at %v and then at %v, want every 5 s", e.Who, before, e.At)
		}
		last[e.Who] = e.At
	}
	if len(last) != 4 {
		t.Errorf("%d consumers commit, want 4", len(last))
	}
}

func TestSkipQuietSaysWhatPreventedIt(t *testing.T) {
	for want, c := range map[obstacle]skipCase{
		noSteadyState:    {rate: "8/s", fleet: `per-record = "502ms", pauses = "cpu-throttling"`},
		activeAutoscaler: {rate: "8/s", fleet: `pod = {}, autoscaler = { lag = 1000, min = 0, max = 8 }`},
		unstableGroup:    {fleet: session10, events: `{ at = "1m", do = "stop", who = "w" }`},
		consumerBehind:   {rate: "8/s", fleet: `per-record = "450ms"`, events: `{ at = "1m", do = "stall", who = "w", for = "2m" }`},
		slowBatches:      {rate: "10/s", fleet: `per-record = { p50 = "5ms", p99 = "1s" }`},
		frequentFaults:   {fleet: session10, events: `{ at = "1m", every = "8s", do = "pause", who = "w-1", for = "1s" }`},
	} {
		s := c.load(t, "skip-quiet = true")
		s.Duration = 15 * time.Minute
		if r, err := Run(t.Context(), s, trace.Discard); err != nil || r.NotSkipped != obstacleTexts[want] {
			t.Errorf("got %q, %v; want %q", r.NotSkipped, err, obstacleTexts[want])
		}
	}
}
