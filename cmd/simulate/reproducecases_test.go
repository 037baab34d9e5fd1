package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

// The logs in testdata/cases each stand for a kind of incident. The effects agree with lab runs of the same faults.
func TestReproduceCases(t *testing.T) {
	testenv.Long(t)
	const (
		closes     = `close the consumer on exit[ \d.<]+helps`
		static     = `static membership[^)]+helps`
		leaves     = `leave the group on close[ \d.<]+helps`
		dynamic    = `A\) dynamic membership[ \d.<]+helps`
		restart    = `^\w+: restart without LeaveGroup in`
		cooperates = `cooperative-sticky[ \d.<]+helps`
	)
	for _, c := range []struct {
		logs   string
		want   []string
		refuse string
	}{
		{"spring-deploy.log", []string{`^REPRODUCED: deployment .*looks routine`}, `Try A`},
		{"restart-clients", []string{restart, closes, static}, `HARM`},
		{"three-restarts-clients", []string{restart, closes, static}, `HARM|slow processing`},
		{"streams-broker.log", []string{`^REPRODUCED`, `A\) ` + leaves, `4 logged, 4 simulated`}, `close the consumer`},
		{"streams-clients", []string{restart, leaves}, `slow processing|batch`},
		{"static-clients", []string{`as static members do`, dynamic}, cooperates},
		{"static-broker.log static-clients", []string{`^REPRODUCED`, dynamic}, `HARM`},
		{"pause-then-kill", []string{`^REPRODUCED: process pause`, `(?i)crash`}, `network`},
		{"pause-then-kill/server.log", []string{`(?i)crash`, `current [\d.]+/4/6`}, `/6/`},
		{"two-polls", []string{`A\) max.poll.records=\d+[ \d.<]+helps`, `enable.auto.commit=false[ \d.<]+helps`}, `callback`},
		{
			"all-leave-broker.log all-leave",
			[]string{`^REPRODUCED`, `max.poll.records=\d+ <0.1 0 1 helps`, `max.poll.interval.ms=25s <0.1 0 1 helps`}, `limit a batch`,
		},
		{"consumer-broker.log", []string{`^REPRODUCED`, `Assumed client=java, max.poll.interval.ms=`}, `more downtime`},
		{"sync-fails.log", []string{`^NOT REPRODUCED`, `SyncGroup keeps failing`}, `Try A`},
		{"writes-fail.log", []string{`^NOT FULLY REPRODUCED`, `in-sync replicas`}, `Try A|cooperative|for a member`},
		{"never-joined.log", []string{`^NOT REPRODUCED.* never became a member`}, `poll interval|max.poll`},
		{"only-member-gone.log", []string{`No setting helps a group without consumers`}, `partition-min`},
		{"streams-closed.log", []string{`^REPRODUCED: shutdown without LeaveGroup`, `assumes deployment`}, `did not match`},
		{"no-partitions.log", []string{`assigned no partition`}, `Try A`},
		{"generation-restarts.log", []string{`looks routine`}, `slow processing|crash in`},
	} {
		t.Run(c.logs, func(t *testing.T) {
			args := []string{"reproduce", "-o", filepath.Join(t.TempDir(), "incident.toml")}
			for log := range strings.FieldsSeq(c.logs) {
				args = append(args, filepath.Join("testdata/cases", log))
			}
			text, err := simulate(args...)
			if err != nil {
				t.Fatal(err)
			}
			checkScreen(t, text)
			report, _, _ := strings.Cut(text, "\nNext: ")
			report = strings.Join(strings.Fields(report), " ")
			for _, want := range c.want {
				if !regexp.MustCompile(want).MatchString(report) {
					t.Errorf("no match for %s in\n%s", want, text)
				}
			}
			if regexp.MustCompile(c.refuse).MatchString(report) {
				t.Errorf("a match for %s in\n%s", c.refuse, text)
			}
		})
	}
}
