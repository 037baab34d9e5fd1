package main

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"simulate/internal/testenv"
	"simulate/scenarios"
)

func ignore(float64) {}

// measures returns downtime, healthy evictions and rebalances.
func measures(text string) [3]float64 {
	f := must(run(text, ignore)).Figures
	return [3]float64{f[0].Value, f[1].Value, f[2].Value}
}

func TestLessons(t *testing.T) {
	// What each result says of downtime, healthy evictions and rebalances: less, the same, more, or nothing.
	claims := map[string]string{
		"slow-poll": "-=?", "gc-pause-long": "+--", "crash-loop": "-=-", "vicious-circle": "---",
		"rolling-restart": "+=-", "network-drop": "+--", "liveness-probe": "-=-", "kip-848/slow-poll": "-=?",
	}
	for _, l := range lessons {
		before, after := measures(example(l.Name)), measures(change(t, example(l.Name), edit{Changes: l.Changes}).Text)
		for i := range before {
			holds := map[byte]bool{'-': after[i] < before[i], '=': after[i] == before[i], '+': after[i] > before[i], '?': true}
			if !holds[claims[l.Name][i]] {
				t.Errorf("%s: from %v to %v, want %s", l.Name, before, after, claims[l.Name])
			}
		}
	}
	if first := must(run(example(lessons[0].Name), ignore)).Groups[0]; !strings.HasPrefix(first.Headline, "STUCK REBALANCE") {
		t.Errorf("the page opens on %s", first.Headline)
	}
}

func TestBuiltIns(t *testing.T) {
	all := must(builtIns())
	if len(all) != len(scenarios.Names()) {
		t.Errorf("got %d scenarios", len(all))
	}
	for _, entry := range all {
		if entry.Description == "" {
			t.Errorf("%s has no description", entry.Name)
		}
	}
}

// An option that is applied to the text must give the figures of its row.
func TestOptionsApply(t *testing.T) {
	texts := []string{example("gc-pause-long"), strings.Replace(inline, `"17s"`, `"90s"`, 1)}
	if testenv.Scale(0, 1) == 1 {
		for _, name := range scenarios.Names() {
			if !strings.Contains(name, "/") || strings.HasPrefix(name, "kip-848/") || strings.HasPrefix(name, "clients/") {
				texts = append(texts, example(name))
			}
		}
	}
	applied := 0
	for _, text := range texts {
		groups := must(options(text, ignore))
		if len(groups) > 1 || slices.Contains(groups[0].Notes, "Downtime includes the startup.") {
			continue // the page's figures count differently
		}
		for _, o := range groups[0].Options {
			if len(o.Changes) == 0 {
				continue
			}
			applied++
			downtime, _ := strconv.ParseFloat(strings.ReplaceAll(o.Downtime, ",", ""), 64) // "<0.1" is 0
			got := measures(change(t, text, edit{Changes: o.Changes}).Text)
			if got[0] < downtime-0.51 || got[0] > downtime+0.51 || int(got[1]) != o.Evictions || int(got[2]) != o.Rebalances {
				t.Errorf("%+v gives %v", o, got)
			}
		}
	}
	if applied < 2 {
		t.Errorf("only %d options were applied", applied)
	}
}

func TestChanges(t *testing.T) {
	base := example("gc-pause-long")
	for want, e := range map[string]edit{
		"session.timeout.ms 45s → 3m":                        {Key: "config.session.timeout.ms", Value: "180000"},
		"count 4 → 5":                                        {Key: "count", Value: "5"},
		"topic orders: rate unset → 20/s":                    {Key: rateKey, Value: "20/s"},
		"added stall, at 1m, who order-processor-1, for 30s": {Fault: "stall", At: "1m", For: "30s"},
		"": {Key: "config.heartbeat.interval.ms", Value: "3s"},
	} {
		if got := strings.Join(must(changes(base, change(t, base, e).Text)), "; "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for _, name := range scenarios.Names() {
		if testenv.Scale(0, 1) == 1 && len(must(changes(example(name), base))) == 0 && name != "gc-pause-long" {
			t.Errorf("%s does not differ from gc-pause-long", name)
		}
	}
}

func TestLoadSliders(t *testing.T) {
	random := strings.NewReplacer(`"150ms"`, `{ min = "1ms", max = "2ms" }`, "20/s", "30/min").Replace(example("vicious-circle"))
	for _, text := range []string{example("vicious-circle"), inline, random} {
		for _, id := range []string{"rate", "per-record"} {
			c := change(t, text).Controls[id]
			if !slices.ContainsFunc(c.Choices, func(x choice) bool { return x.Value == c.Value }) {
				t.Errorf("%s: %q is no choice", id, c.Value)
			}
			for _, x := range c.Choices {
				if got := change(t, text, edit{Key: c.Key, Value: x.Value}).Controls[id].Value; got != x.Value {
					t.Errorf("%s is %q, want %q", id, got, x.Value)
				}
			}
		}
	}
}

// The partitions that the steps hand out must agree with the lanes, which come from another fold.
func TestReplay(t *testing.T) {
	for _, name := range []string{"slow-poll", "crash-loop", "kip-848/slow-poll", "partitions-grow", "broker-restart"} {
		for _, p := range must(run(example(name), ignore)).Replays {
			held := map[string]int{}
			for i, s := range p.Steps {
				if held[s.Who] += len(s.Gains) - len(s.Loses); s.Exits {
					held[s.Who] = 0
				}
				if slices.ContainsFunc(s.Gains, func(index int) bool { return p.Partitions[index].Since > s.At }) {
					t.Errorf("%s: %s before they exist", name, s.Text)
				}
				if i+1 < len(p.Steps) && p.Steps[i+1].At == s.At {
					continue
				}
				for _, m := range p.Members {
					next, _ := slices.BinarySearch(m.Since, s.At+1e-7)
					if state := m.States[max(0, next-1)]; state == "consuming" && held[m.Name] == 0 || (state == "idle" || state == "down") && held[m.Name] > 0 {
						t.Errorf("%s: %s is %s with %d partitions at %gs", name, m.Name, state, held[m.Name], s.At)
					}
				}
			}
		}
	}
}

func TestReplayOfADeletedTopic(t *testing.T) {
	text := strings.Replace(inline, `do = "kill", who = "f-2"`, `do = "delete-topic", topic = "t"`, 1)
	partitions := must(run(text, ignore)).Replays[0].Partitions
	if len(partitions) != 6 || partitions[0].Since != 0 || partitions[0].Deleted != 60 {
		t.Errorf("got %v", partitions)
	}
}

func TestReplayTellsTheStory(t *testing.T) {
	var story strings.Builder
	for _, s := range must(run(example("gc-pause-long"), ignore)).Replays[0].Steps {
		story.WriteString(s.Text + "\n")
	}
	rest := story.String()
	for _, want := range []string{
		"order-processor-3 pauses for 1m10s", "removes order-processor-3: its session expired", "because order-processor-3 was evicted",
		"revokes 3 partitions", "The join phase ends with 3 members", "is assigned 4 partitions", "order-processor-3 resumes", "has lost 3",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order in\n%s", want, &story)
		}
	}
}
