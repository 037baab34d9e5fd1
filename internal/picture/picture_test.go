package picture_test

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/internal/harm"
	"simulate/internal/picture"
	"simulate/internal/runner"
	"simulate/internal/testenv"
	"simulate/scenarios"
	"simulate/sim/clock"
	"simulate/sim/scenario"
	"simulate/timeline"
)

func run(t *testing.T, name string, sets ...string) runner.Report {
	t.Helper()
	text, _ := scenarios.Read(name)
	var overrides []scenario.Override
	for _, set := range sets {
		override, err := scenario.ParseOverride(set)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, override)
	}
	l, err := runner.Source{Name: name, Text: text}.Load(overrides...)
	if err != nil {
		t.Fatal(err)
	}
	course := runner.NewCourse(l, runner.Lanes)
	r, err := runner.Run(t.Context(), l, course)
	if err != nil {
		t.Fatal(err)
	}
	course.Tell(&r)
	return r
}

// story lists the distinct faults, blocks and timers in the focus of a picture.
func story(p *picture.Picture) string {
	var facts []string
	focus := picture.Span{Since: p.Focus[0], Until: p.Focus[1]}
	for _, lane := range p.Lanes {
		note := func(s picture.Span, what string) {
			if fact := lane.Title() + ": " + what; s.Overlap(focus) > 1 && !slices.Contains(facts, fact) {
				facts = append(facts, fact)
			}
		}
		for _, s := range lane.Segments {
			if style := picture.StyleOf(s.State); style.Fault {
				note(picture.NewSpan(s.Since, s.Until), style.Label)
			}
		}
		for _, b := range lane.Blocks {
			note(b.Span, "blocks")
		}
		for _, timer := range lane.Timers {
			note(timer.Span, timer.Label)
		}
	}
	return strings.Join(facts, "; ")
}

func TestFocusShowsCulpritAndTimer(t *testing.T) {
	for command, want := range map[string]string{
		"slow-poll":           "invoice-writer-2: stalled; invoice-writer-2: blocks; invoice-writer-2: max.poll.interval.ms (5m) expired",
		"gc-pause-long":       "order-processor-3: paused; order-processor-3: session.timeout.ms (45s) expired",
		"crash-loop":          "mailer-4 (stale): stale member; mailer-4 (stale): blocks; mailer-4 (stale): session.timeout.ms (45s) expired",
		"kip-848/slow-poll":   "orders-2: stalled; orders-2: blocks; orders-2: max.poll.interval.ms (5m) expired",
		"kip-848/slow-revoke": "orders-2: in a callback; orders-2: blocks; orders-2: rebalance timeout (1m) expired",

		"gc-pause-long fleet.order-processor.config.session.timeout.ms=90s": "order-processor-3: paused; order-processor-3: session.timeout.ms (1m30s) not reached",
		// Without a stuck rebalance, the run records no blocker.
		"slow-poll stuck-after=10m":         "invoice-writer-2: stalled; invoice-writer-2: blocks; invoice-writer-2: max.poll.interval.ms (5m) expired",
		"crash-loop stuck-after=10m":        "mailer-4 (stale): stale member; mailer-4 (stale): blocks; mailer-4 (stale): session.timeout.ms (45s) expired",
		"kip-848/slow-poll stuck-after=10m": "orders-2: stalled; orders-2: blocks; orders-2: max.poll.interval.ms (5m) expired",

		"vicious-circle fleet.payments.count=1": "payments-1: stalled; payments-1: in a slow batch; payments-1: max.poll.interval.ms (1m) expired",
	} {
		words := strings.Fields(command)
		p := &run(t, words[0], words[1:]...).Pictures[0]
		if got := story(p); !strings.HasPrefix(command, "vicious") && got != want || !containsAll(got, want) {
			t.Errorf("%s:\n got %s\nwant %s", command, got, want)
		}
		if p.Focus[1]-p.Focus[0] > 0.75*p.End {
			t.Errorf("%s: the focus %v is most of the run", command, p.Focus)
		}
	}
}

func containsAll(got, want string) bool {
	return !slices.ContainsFunc(strings.Split(want, "; "), func(fact string) bool { return !strings.Contains(got, fact) })
}

// A picture must agree with the numbers and the diagnosis of its run.
func TestAgreesWithSummary(t *testing.T) {
	testenv.Long(t)
	for _, name := range scenarios.Names() {
		if strings.HasPrefix(name, "studies/") || strings.HasPrefix(name, "bench/") {
			continue
		}
		r := run(t, name)
		for i := range r.Summary.Groups {
			for _, problem := range disagreements(&r, i) {
				t.Errorf("%s: %s", name, problem)
			}
		}
	}
}

func disagreements(r *runner.Report, group int) (problems []string) {
	g, p := &r.Summary.Groups[group], &r.Pictures[group]
	area, until := 0.0, p.End
	for _, point := range slices.Backward(p.Unconsumed) {
		area, until = area+(until-point[0])*point[1], point[0]
	}
	if math.Abs(area-g.Downtime.Seconds()) > 0.1 {
		problems = append(problems, fmt.Sprintf("the area is %.2f and the downtime %v", area, g.Downtime))
	}
	has := func(who string, test func(picture.Lane) bool) bool {
		return slices.ContainsFunc(p.Lanes, func(l picture.Lane) bool { return (l.Name == who || l.Name == "unknown client") && test(l) })
	}
	for _, e := range harm.Timeouts(g) {
		at := picture.Seconds(e.At)
		marked := has(e.Who, func(l picture.Lane) bool {
			return slices.ContainsFunc(l.Marks, func(m picture.Mark) bool { return m.Kind == picture.Evicted && m.At == at }) &&
				slices.ContainsFunc(l.Timers, func(t picture.Timer) bool { return t.Expired && t.Until <= at })
		})
		if !marked {
			problems = append(problems, fmt.Sprintf("no mark and timer for the removal of %s at %v", e.Who, at))
		}
	}
	for i := range g.Stuck {
		stuck, blocker := picture.NewSpan(g.Stuck[i].Since, g.Stuck[i].Until), harm.Blocker(&g.Stuck[i])
		outlined := has(blocker.Who, func(l picture.Lane) bool {
			return slices.ContainsFunc(l.Blocks, func(b picture.Block) bool { return b.Overlap(stuck) > 0 })
		})
		if blocker.Member != "" && !outlined {
			problems = append(problems, fmt.Sprintf("%s does not block at %v", blocker.Who, stuck.Since))
		}
	}
	for _, lane := range p.Lanes {
		if lane.End() != r.At {
			problems = append(problems, lane.Title()+" ends early")
		}
		for _, t := range lane.Timers {
			if t.Since > t.Until || t.Until > t.Deadline || t.Expired != (t.Until == t.Deadline) {
				problems = append(problems, fmt.Sprintf("%s has the timer %+v", lane.Title(), t))
			}
		}
	}
	return problems
}

// The picture opens where the verdict's fault is, and its lag has detail there.
func TestFocusInLongRun(t *testing.T) {
	p := run(t, "gc-pause-long", "duration=12h", "topic.orders.rate=1/s").Pictures[0]
	points := slices.DeleteFunc(p.Lag, func(point picture.Point) bool { return point[0] < p.Focus[0] || point[0] > p.Focus[1] })
	if p.Focus[0] < 200 || p.Focus[1] > 350 || len(points) < 100 {
		t.Errorf("the focus is %v, with %d points of lag", p.Focus, len(points))
	}
}

func TestEncodeKeepsEvictionsBeforeLeaves(t *testing.T) {
	lane := picture.Lane{Marks: []picture.Mark{{At: 100_000, Kind: picture.Evicted}}}
	for i := range 100_000 {
		lane.Marks = append(lane.Marks, picture.Mark{At: float64(i), Kind: picture.Left})
	}
	data, err := picture.Encode([]picture.Picture{{End: 100_000, Lanes: []picture.Lane{lane}}})
	if text := string(data); err != nil || len(text) > 1e6 || !strings.Contains(text, `"evicted"`) || !strings.Contains(text, `"thinned":true`) {
		t.Errorf("error %v, %d bytes", err, len(data))
	}
}

func TestEncode(t *testing.T) {
	var lane picture.Lane
	lane.Extend(clock.At(3*time.Millisecond), timeline.Down)
	lane.Extend(clock.At(40*time.Millisecond), timeline.Consuming)
	lane.Segments[1].Count = 12
	lane.Extend(clock.At(41*time.Millisecond), picture.Stale)
	data, err := picture.Encode([]picture.Picture{{Group: "</script>", State: lane}})
	if err != nil || !strings.Contains(string(data), `"segments":"A3H11.cV1"`) || strings.Contains(string(data), "<") {
		t.Errorf("error %v in %s", err, data)
	}
}

// Lanes lose resolution until they fit, and keep their short faults.
func TestEncodeBoundsTheSize(t *testing.T) {
	var lane picture.Lane
	for at := time.Duration(0); at < 24*time.Hour; at += 86_123_456_789 {
		lane.Extend(clock.At(at), timeline.Consuming)
		lane.Extend(clock.At(at+100*time.Millisecond), timeline.Paused)
	}
	data, err := picture.Encode([]picture.Picture{{Lanes: slices.Repeat([]picture.Lane{lane}, 500)}})
	var decoded []picture.Picture
	if err != nil || json.Unmarshal(data, &decoded) != nil {
		t.Fatal(err)
	}
	if pauses := strings.Count(decoded[0].Lanes[499].Encoded, "B"); len(data) > 3_100_000 || pauses != len(lane.Segments)/2+1 {
		t.Errorf("%d bytes, and %d pauses in %d segments", len(data), pauses, len(lane.Segments))
	}
}
