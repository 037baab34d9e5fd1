package advice_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/advice"
	"simulate/internal/answer"
	"simulate/internal/runner"
	"simulate/internal/testenv"
	"simulate/reports"
)

func optionNamed(t *testing.T, r *runner.Report, name string) runner.Option {
	t.Helper()
	for _, g := range r.Advice.Groups {
		if i := slices.IndexFunc(g.Options, func(o runner.Option) bool { return o.Name == name }); i >= 0 {
			return g.Options[i]
		}
	}
	t.Fatalf("no option %q in %+v", name, r.Advice.Groups)
	return runner.Option{}
}

func TestOptionsDoNotDependOnTiming(t *testing.T) {
	for _, join := range []string{"6m", "5m10s"} {
		read := reader(t, "slow-poll", "event.2.at="+join)
		r := advised(t, read)
		for name, want := range map[string]runner.Effect{
			"cooperative-sticky": answer.Helps, "max.poll.interval.ms=1m": answer.TradeOff, "max.poll.interval.ms=15m": answer.Harmful,
		} {
			if got := optionNamed(t, &r, name).Effect; got != want {
				t.Errorf("join at %s: %s is %s, want %s", join, name, got, want)
			}
		}
		if got := optionNamed(t, &r, "cooperative-sticky").Stopped; got > 7*time.Second {
			t.Errorf("group downtime with cooperative-sticky is %v, want the 6s of startup", got)
		}
		var previous time.Duration
		for _, o := range r.Advice.Groups[0].Options {
			again, _ := ran(t, read, o.Changes...)
			if got := again.Summary.Groups[0].Downtime; got != o.Downtime || got < previous {
				t.Errorf("%s shows %v after an option with %v; its own run gives %v", o.Name, o.Downtime, previous, got)
			}
			previous = o.Downtime
		}
	}
}

func TestStructuralOptions(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		scenario, change, option string
		want                     runner.Effect
	}{
		{"rolling-restart", "event.1.graceful=false", "close the consumer on exit", answer.Helps},
		{"rolling-restart", "event.1.graceful=false", "static membership", answer.Helps},
		{"rolling-restart", "event.1.graceful=false", "session.timeout.ms=20s", answer.Undecided},
		{"vicious-circle", "seed=1", "max.poll.records=100", answer.Helps},
		{"gc-pause-long", "seed=1", "session.timeout.ms=2m", answer.TradeOff},
	} {
		r := advised(t, reader(t, c.scenario, c.change))
		if got := optionNamed(t, &r, c.option).Effect; got != c.want {
			t.Errorf("%s: %s is %s, want %s", c.scenario, c.option, got, c.want)
		}
	}
}

// A stall that causes no rebalance can cost more than a crash that does.
func TestLongStallBesideACrash(t *testing.T) {
	r := advised(t, reader(t, "../tuning/testdata/cases/small.toml", "duration=8m", "event.1.do=stall", "event.1.for=3m", "event.2.at=5m"))
	var text strings.Builder
	if err := reports.Text(&text, r, reports.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(text.String(), "DOWNTIME") || optionNamed(t, &r, "without the stall").Effect != answer.Helps {
		t.Errorf("the stall is not the verdict, or has no fix:\n%s", text.String())
	}
}

// Programs written for the first release call Propose, and apply each candidate as an override.
func TestProposedCandidatesLoad(t *testing.T) {
	read := reader(t, "slow-poll")
	r, s := ran(t, read)
	g := &r.Summary.Groups[0]
	candidates := advice.Propose(s, g, &g.Stuck[0])
	if len(candidates) == 0 {
		t.Fatal("no candidate for the stuck rebalance")
	}
	for _, c := range candidates {
		if _, err := read(overrides(t, c.Key+"="+c.Values[0])...); err != nil || c.Member == "" {
			t.Errorf("%+v: error %v, want a member and a change that loads", c, err)
		}
	}
}
