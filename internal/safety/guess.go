package safety

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"simulate/internal/remedy"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// Guess is an assumed value that can decide a recommendation.
type Guess struct {
	What  string // such as "the longest process pause"
	Value string // as assumed
	How   string // to measure it
	Set   string // where the result goes
}

// IsSetting reports whether the guess is a setting that the application sets to an unknown value.
func (g *Guess) IsSetting() bool { return strings.HasPrefix(g.Set, "--set ") }

// IsBatch reports whether the guess is about processing time.
func (g *Guess) IsBatch() bool { return g.How == measureBatch || g.How == measureRecord }

func rateGuess(e *scenario.Event) *Guess {
	if !slices.Contains(e.Assumed, "per-day") {
		return nil
	}
	value := fmt.Sprintf("%g a day", e.PerDay)
	switch {
	case remedy.IsCrash(e):
		return &Guess{"the crash rate", value, "count a month's container restarts (kube_pod_container_status_restarts_total)", "--crashes-per-day"}
	case isDeployment(e):
		return &Guess{"the deployment rate", value, "count a month's deployments", "--deploys-per-day"}
	}
	return &Guess{"the rate of " + describe(e), value, "count them in a month's logs", "per-day"}
}

const (
	measureBatch  = "read the consumer metric time-between-poll-max, or time your handler, over a week"
	measureRecord = "divide the time that a batch takes by its records"
)

func lengthGuess(e *scenario.Event) *Guess {
	if !slices.Contains(e.Assumed, "for") {
		return nil
	}
	value := rounded(e.For.Quantile(remedy.Usual))
	switch e.Do {
	case scenario.Pause:
		return &Guess{"the longest pause", value, "take the longest GC pause or CPU throttling of a week from your runtime's metrics", "--longest-pause"}
	case scenario.Stall:
		return &Guess{"the longest batch", value, measureBatch, "--longest-batch"}
	}
	return &Guess{"the length of the " + string(e.Do) + " event", value, "take the longest in a month's logs", "for"}
}

func batchGuess(f *scenario.Fleet) *Guess {
	switch {
	case slices.Contains(f.Assumed, "per-record"):
		return &Guess{"the time per record", rounded(f.Plan.PerRecord.Quantile(0.5)), measureRecord, "--per-record"}
	case slices.Contains(f.Assumed, "processing"):
		return &Guess{"the time per batch", rounded(f.Plan.Processing.Quantile(remedy.Usual)), measureBatch, "processing"}
	}
	return nil
}

// Guesses lists the assumed values that bear on the group's timeouts.
func Guesses(s *scenario.Scenario, group string) (all []Guess) {
	add := func(g *Guess) {
		if g != nil && !slices.Contains(all, *g) {
			all = append(all, *g)
		}
	}
	for _, f := range remedy.Fleets(s, group) {
		if slices.Contains(f.Assumed, "client") {
			add(&Guess{"the client", f.Plan.Client, "look up the library that the application uses", "--client"})
		}
		for _, assumed := range f.Assumed {
			if key, isSetting := strings.CutPrefix(assumed, "config."); isSetting {
				value := strings.Join(s.Settings([]string{remedy.Path(f, key)}), "")
				add(&Guess{key, value, "read it in the ConsumerConfig block of the application's log", "--set " + key})
			}
		}
		add(batchGuess(f))
	}
	for _, e := range s.Events {
		if remedy.Concerns(s, group, &e) {
			if slices.Contains(e.Assumed, "do") {
				add(&Guess{"the kind of fault", string(e.Do), "read the consumer's log", "--assume"})
			}
			if slices.Contains(e.Assumed, "who") {
				add(&Guess{"the affected member", "any", "read the consumers' logs", "who"})
			}
			add(lengthGuess(&e))
			if remedy.IsCrash(&e) || isDeployment(&e) {
				add(rateGuess(&e))
			}
		}
	}
	return all
}

// Milder returns the scenario with its assumed pauses and batches shortened by LengthFactor. What harms the group even
// then does not depend on those guesses. It also returns the first of them, or nil if there is none.
func Milder(of *scenario.Scenario, group string) (_ *scenario.Scenario, first *Guess) {
	s := *of
	s.Events, s.Fleets = slices.Clone(of.Events), slices.Clone(of.Fleets)
	shorten := func(d *random.Distribution) { *d = random.Constant(d.Quantile(remedy.Usual) / LengthFactor) }
	for i := range s.Events {
		if e := &s.Events[i]; lengthGuess(e) != nil && !outlastsRun(of, e) && remedy.Concerns(of, group, e) {
			first = cmp.Or(first, lengthGuess(e))
			shorten(&e.For)
		}
	}
	for _, f := range remedy.Fleets(&s, group) {
		first = cmp.Or(first, batchGuess(f))
		if slices.Contains(f.Assumed, "per-record") {
			shorten(&f.Plan.PerRecord)
		}
		if slices.Contains(f.Assumed, "processing") {
			shorten(&f.Plan.Processing)
		}
	}
	return &s, first
}
