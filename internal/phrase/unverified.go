package phrase

import (
	"slices"
	"strings"

	"simulate/internal/textfmt"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// Unverified has a sentence for each kind of input that nobody measured: guessed values, and client models without
// recordings.
func Unverified(s *scenario.Scenario) (sentences []string) {
	var guesses, rates, unrecorded []string
	once := func(list *[]string, item string) {
		if item = textfmt.Clean(item); !slices.Contains(*list, item) {
			*list = append(*list, item)
		}
	}
	for i := range s.Fleets {
		f := &s.Fleets[i]
		for _, key := range f.Assumed {
			once(&guesses, strings.TrimPrefix(key, "config."))
		}
		if !consumers.Recorded(f.Plan.Client) {
			once(&unrecorded, f.Plan.Client)
		}
	}
	for i := range s.Events {
		if e := &s.Events[i]; slices.Equal(e.Assumed, []string{"per-day"}) {
			rates = []string{"daily rates"}
		} else if len(e.Assumed) > 0 {
			once(&guesses, "the "+string(e.Do))
		}
	}
	guesses = append(guesses, rates...)
	if len(guesses) > 0 {
		sentences = append(sentences, "Assumed, not measured: "+textfmt.ListedTo(5, guesses)+".")
	}
	if len(unrecorded) > 0 {
		sentences = append(sentences, "No recording verifies the model of "+textfmt.Listed(unrecorded)+".")
	}
	return sentences
}
