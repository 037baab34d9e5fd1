package logs

import (
	"slices"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

const unwrappedLog = `[2026-03-04 09:15:00,000] INFO [GroupCoordinator 2]: Preparing to rebalance group parcels in state PreparingRebalance with old generation 41 (__consumer_offsets-7) (reason: Adding new member parcels-1-5b1c9e02-7a44-4d1e-9c3b-0f6a2d8e4c71 with group instance id None; client reason: need to re-join) (kafka.coordinator.group.GroupCoordinator)
2026-03-04 09:15:01.000  INFO 1 --- [ntainer#0-0-C-1] o.a.k.c.c.internals.ConsumerCoordinator : [Consumer clientId=parcels-2, groupId=parcels] Request joining group due to: group is already rebalancing
2026-03-04 09:15:02.000  INFO 1 --- [ntainer#0-0-C-1] o.a.k.c.c.internals.ConsumerCoordinator : [Consumer clientId=parcels-2, groupId=parcels] Revoke previously assigned partitions scans-0, scans-1, scans-12, scans-13
[2026-03-04 09:16:35,000] INFO [GroupCoordinator 2]: Stabilized group parcels generation 42 (__consumer_offsets-7) with 13 members
[2026-03-04 09:16:35,040] INFO [GroupCoordinator 2]: Assignment received from leader parcels-1-5b1c9e02-7a44-4d1e-9c3b-0f6a2d8e4c71 for group parcels for generation 42. The group has 13 members, 0 of which are static.
`

// wrap breaks lines after the last of the given characters that fits, or else at the width.
func wrap(text string, width int, after, indent string) (out string) {
	for line := range strings.Lines(text) {
		for len(line) > width+1 {
			at := width
			if i := strings.LastIndexAny(line[:width], after); i > len(indent) {
				at = i + 1
			}
			out, line = out+strings.TrimRight(line[:at], " ")+"\n", indent+line[at:]
		}
		out += line
	}
	return out
}

func TestWrappedLines(t *testing.T) {
	want := readText(t, unwrappedLog, Options{})
	equal(t, "events", 5, len(want.events))
	for _, style := range [][2]string{{" ", ""}, {" ", "    "}, {" -", ""}, {"", ""}} {
		for width := 60; width <= 200; width += testenv.Scale(4, 1) {
			got := readText(t, wrap(unwrappedLog, width, style[0], style[1]), Options{})
			if !slices.Equal(want.events, got.events) || !slices.Equal(want.times, got.times) {
				t.Errorf("%q at %d: %q", style, width, slices.DeleteFunc(got.events, func(e string) bool { return slices.Contains(want.events, e) }))
			}
		}
	}
}

func TestOtherOutputIsNotJoined(t *testing.T) {
	noisy := strings.ReplaceAll(unwrappedLog, "\n", "\n12 records received\n")
	equal(t, "events", readText(t, unwrappedLog, Options{}).events, readText(t, noisy, Options{}).events)
}

func TestUnusualWhitespace(t *testing.T) {
	want := readText(t, unwrappedLog, Options{}).events
	for usual, other := range map[string]string{" ": "\u00a0", "\n": "\r"} {
		equal(t, "events", want, readText(t, strings.ReplaceAll(unwrappedLog, usual, other), Options{}).events)
	}
}
