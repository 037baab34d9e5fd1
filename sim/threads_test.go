package sim

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"simulate/sim/trace"
)

func threadScenario(client, events string) string {
	threads := map[string]string{"streams": "num.stream.threads", "spring": "concurrency"}[client]
	return fmt.Sprintf(`duration = "4m"
topic = [{ name = "t", partitions = 6 }]
fleet = [{ name = "app", client = %q, topics = "t", pod = {}, config = { %s = 3 } }]
event = [%s]`, client, threads, events)
}

func TestEventsOnOneThread(t *testing.T) {
	const (
		restart = `{ at = "40s", do = "restart", down = "5s", who = `
		all     = "-1 -1.2 -1.3 +1 +1.2 +1.3"
	)
	for _, c := range []struct {
		events, want string
		evictions    int // of Streams, which does not leave its group
	}{
		{restart + `"app-1.3" }`, "-1.3 +1.3", 1},
		{`{ at = "40s", do = "stop", who = "app-1.2" }, { at = "2m", do = "start", who = "app-1.2" }`, "-1.2 +1.2", 1},
		{restart + `"app-1" }`, all, 3},
		{restart + `"app-*" }`, all, 3},
		{restart + `["app-1.3", "app-1"] }`, all, 3},
		{restart + `"app-1.3", graceful = false }`, all, 3},
		{restart + `"app-1.3" }, { at = "42s", do = "stop", who = "app-1" }`, "-1 -1.2 -1.3", 3},
	} {
		t.Run(c.events, func(t *testing.T) {
			seen, evictions := map[string]int{}, 0
			for _, e := range runText(t, threadScenario("streams", c.events)) {
				switch name := strings.TrimPrefix(e.Who, "app-"); {
				case e.At.SinceStart().Seconds() < 40:
				case e.Kind == trace.ProcessExited:
					seen["-"+name]++
				case e.Kind == trace.ProcessStarted:
					seen["+"+name]++
				case e.Kind == trace.MemberRemoved && e.Reason == trace.SessionExpired:
					evictions++
				}
			}
			want := map[string]int{}
			for step := range strings.FieldsSeq(c.want) {
				want[step]++
			}
			if fmt.Sprint(seen) != fmt.Sprint(want) || evictions != c.evictions {
				t.Errorf("exits and starts are %v with %d evictions, want %v with %d", seen, evictions, want, c.evictions)
			}
		})
	}
}

func TestThreadsNeverOutliveTheirProcess(t *testing.T) {
	verbs := []string{
		`"stop"`, `"start"`, `"kill"`, `"restart", down = "0s"`, `"restart", down = "7s"`, `"pause", for = "9s"`,
	}
	rapid.Check(t, func(r *rapid.T) {
		var script []string
		for range rapid.IntRange(1, 6).Draw(r, "events") {
			script = append(script, fmt.Sprintf(`{ at = "%ds", who = %q, do = %s }`, rapid.IntRange(0, 30).Draw(r, "at"),
				rapid.SampledFrom([]string{"app-1", "app-1.2", "app-1.3"}).Draw(r, "who"),
				rapid.SampledFrom(verbs).Draw(r, "do")))
		}
		script = append(script, `{ at = "2m", do = "stop", who = "app-1" }`)
		client := rapid.SampledFrom([]string{"streams", "spring"}).Draw(r, "client")
		running := map[string]bool{}
		events := runAll(t, loadRapid(r, threadScenario(client, strings.Join(script, ", "))))
		for _, e := range events {
			switch {
			case e.Kind == trace.ProcessExited:
				delete(running, e.Who)
			case e.Kind != trace.ProcessStarted:
			case running[e.Who] || e.Who != "app-1" && !running["app-1"]:
				r.Fatalf("%s started at %v while %v ran", e.Who, e.At, running)
			default:
				running[e.Who] = true
			}
		}
		if len(running) > 0 {
			r.Fatalf("%v still run after the stop", running)
		}
		frozenAndDeadDoNothing(r, events)
	})
}
