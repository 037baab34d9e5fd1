package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// Each seed stands for a kind of broker log that is easy to misread.
func TestLogsNameThePlantedCause(t *testing.T) {
	for name, seeds := range map[string][]uint64{
		"kafka-go takes 10s to rejoin":            {2000043, 2000084, 2000222, 2000265, 2000315, 2001043},
		"a leave without a reason after a crash":  {2000115, 2000475},
		"delayed requests fence their own sender": {2000012, 2000545},
		"a commit without a member ID is fenced":  {2001400},
		"static members expire in a poll loop":    {2001473},
		"two poll timeouts resemble a deployment": {2002286},
		"a join during a cooperative rebalance":   {2000891, 2100419},
	} {
		t.Run(name, func(t *testing.T) {
			for _, seed := range seeds[:testenv.Scale(1, len(seeds))] {
				for _, b := range checkAnswers(t, seed, nil).breaches {
					if strings.HasPrefix(b.kind, "5 ") {
						t.Errorf("seed %d: %s: %s", seed, b.kind, b.detail)
					}
				}
			}
		})
	}
}

func TestAnalyzeNamesAPollLoop(t *testing.T) {
	librdkafka := func(second int) string {
		return fmt.Sprintf("%%4|%d.200|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (60000ms) exceeded by "+
			"65ms (adjust max.poll.interval.ms for long-running message processing): leaving group\n", 1773320300+second)
	}
	java := func(second int) string {
		return fmt.Sprintf("[2026-03-12 10:%02d:%02d,200] WARN [Consumer clientId=app-1, groupId=g] consumer poll timeout has expired. "+
			"This means the time between subsequent calls to poll() was longer than the configured max.poll.interval.ms\n", second/60, second%60)
	}
	for _, c := range []struct {
		name    string
		line    func(int) string
		seconds []int
		period  string // "" if it is no loop
	}{
		{"librdkafka", librdkafka, []int{0, 84, 168, 252}, "1m24s"},
		{"healthy in between", librdkafka, []int{0, 200, 400, 600}, ""},
		{"only twice", librdkafka, []int{0, 84}, ""},
		{"Java", java, []int{0, 320, 640}, "5m20s"},
		{"irregular", java, []int{0, 40, 500, 560}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			var log strings.Builder
			for _, second := range c.seconds {
				log.WriteString(c.line(second))
			}
			file := filepath.Join(t.TempDir(), "client.log")
			save(t, file, log.String())
			out, err := simulate("analyze", file)
			out = strings.Join(strings.Fields(out), " ")
			loop := strings.Contains(out, "This is a loop: the timeout recurs about every "+c.period)
			if err != nil || !strings.HasPrefix(out, "POLL TIMEOUT") || loop != (c.period != "") {
				t.Errorf("want the period %q, got error %v and\n%s", c.period, err, out)
			}
		})
	}
}
