package reproduce

import "time"

// Reproduction is how well a scenario that was made from logs repeats what they say.
type Reproduction struct {
	Group      string
	From, To   string // of the log, as its stamps have it
	ClientView bool   // no broker logged: only what clients saw is repeated
	Scenario   string // the file; "" for standard output
	Runs       int
	Ended      SearchEnd
	Rebalances Repeated
	Stays      Repeated      // stays in a state, up to the end of the log
	Within     time.Duration // by how much a stay may differ to count as repeated
	Furthest   time.Duration // by how much one differs that counts or not, at most
	Members    int           // processes that the scenario has
	Settings   []Inferred
	Remaining  []Remaining // what the run does otherwise, in order
	Doubts     []string    // what the log does not say, and the scenario had to
}

// SearchEnd is why no further run was made.
type SearchEnd string

// The reasons.
const (
	SearchRight       SearchEnd = "right"       // nothing was left to improve
	SearchSettled     SearchEnd = "settled"     // nothing that was tried improved it
	SearchSpent       SearchEnd = "spent"       // the budget was
	SearchInterrupted SearchEnd = "interrupted" // the user did not wait
)

// Repeated counts what the log has and what the run has of it.
type Repeated struct{ Logged, Simulated, Matched int }

// Inferred is a setting of the scenario.
type Inferred struct {
	Fleet  string // "" for one of the brokers
	Key    string
	Value  string
	Origin string // observed, derived, assumed or given
	Why    string
}

// Remaining is a difference between the log and the run.
type Remaining struct {
	At        time.Duration // from the beginning of the log
	Logged    string        // "": the run has it alone
	Simulated string        // "": the log has it alone
}

// Complete reports whether every rebalance and every stay is repeated.
func (r *Reproduction) Complete() bool {
	return r.Rebalances.Complete() && r.Stays.Complete()
}

func (r Repeated) Complete() bool { return r.Matched == r.Logged && r.Matched == r.Simulated }
