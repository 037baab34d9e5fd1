package reproduce

import (
	"cmp"
	"time"

	"simulate/incident"
)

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

	Verdict    Verdict
	Causes     []Cause            // the most serious first
	Assumed    incident.FaultKind // by the user; ""
	Hypotheses []Hypothesis       // at most three; the scenario has the first
	Current    []Outcome          // without a fix, for each hypothesis that fits
	Fixes      []Fix              // the best first
	Blocker    *Blocker           // nil if there is none
	Routine    bool               // the logs show only deployments and scaling, which need no fix
	Deserted   bool               // the incident took the group's last member, and none returned, so no fix is tested
	Selection  Selection
	Batch      time.Duration // how long each batch takes in the scenario; 0 if it has no records
	Goal       *Goal         // nil if no fix helps
	Next       []string      // arguments of the command to run next, quoted for a shell; the caller sets them

	Protocol    Protocol // of the members; unless it is Classic, Rebalances also counts epoch bumps
	EpochsOnly  bool     // the coordinator's log does not show how long a consumer group was Reconciling
	ClientModel string   // whether recordings verify the clients
}

// Protocol is the rebalance protocol of a group's members.
type Protocol string

// The protocols.
const (
	Classic  Protocol = "classic"
	Consumer Protocol = "consumer" // KIP-848
	Mixed    Protocol = "mixed"    // both, as in a migration
)

// Counted names what Rebalances counts. A broker logs the epochs of a consumer group, but not its states.
func (r *Reproduction) Counted() string {
	return cmp.Or(map[Protocol]string{Consumer: "Epoch bumps", Mixed: "Classic rebalances and epoch bumps"}[r.Protocol], "Rebalances")
}

// Blocker is a problem in the logs that no consumer timeout fixes, such as a failed authorization.
type Blocker struct {
	Summary    string // follows the group's name
	Cause, Fix string // full sentences
	Simulated  bool   // the scenario has it
}

// Verdict says whether the scenario reproduces the incident.
type Verdict string

// The verdicts.
const (
	Reproduced       Verdict = "reproduced"   // the same rebalances and removals, and a similar longest join phase
	Approximated     Verdict = "approximated" // the same symptom; the logs have no broker timeline, or a routine change
	PartlyReproduced Verdict = "partly-reproduced"
	NotReproduced    Verdict = "not-reproduced"
)

// Cause is a symptom in the logs with the faults that can explain it.
type Cause struct {
	Faults   []incident.FaultKind // the likeliest first; none if the cause is no fault of a member or coordinator
	Count    int
	Evidence string // for the longest occurrence
	Handler  bool   // a pause also stands for a slow handler
	Detail   incident.FaultDetail
	Untested []incident.FaultKind // less likely faults, which Options.Assume can select

	callback      bool // the logs show a slow revoke callback
	mayBeCallback bool // the scenario has one, but the logs also allow a slow batch
}

// Title names one of the cause's faults.
func (c *Cause) Title(k incident.FaultKind) string {
	switch {
	case k != incident.FaultSlow, c.Detail.Title(k) != k.Title():
	case c.callback:
		return "slow revoke callback"
	case c.mayBeCallback:
		return "slow revoke callback or slow processing"
	}
	return c.Detail.Title(k)
}

// Hypothesis is one explanation of the logs.
type Hypothesis struct {
	Fault   incident.FaultKind   // the value of Options.Assume that selects it
	Faults  []incident.FaultKind // all that it includes
	Fits    bool                 // its run is about as close to the log as the best one
	Assumes []string             // its settings that differ from the first hypothesis, as key=value
}

// Fix is a change that was tested.
type Fix struct {
	ID       string // the same in the JSON of run, analyze and reproduce
	Title    string
	Effect   Effect    // over all hypotheses
	Outcomes []Outcome // in the order of Reproduction.Current
	Config   []string  // lines in the client's own syntax
	Notes    []string  // costs, rollout steps and lint warnings
	Guess    string    // the assumed setting, as key=value, on which the fix's value rests; ""

	minor   bool // it does not address the most harmful fault
	certain bool // it addresses the exit that comes first in every hypothesis, so its gain is no side effect
}

// Outcome is the mean of several runs under one hypothesis.
type Outcome struct {
	Fault            incident.FaultKind
	Effect           Effect
	Downtime         time.Duration // partition-time
	HealthyEvictions float64
	Rebalances       float64
	Set              []string // arguments of --set that apply the fix to the hypothesis's scenario
	Stalled          bool     // most runs end without progress, whatever their other figures

	lesserEvictions bool // the worst fault evicts no healthy member, so those evictions do not rank its fixes
	stillExpires    bool // the members of the worst fault were away for longer than the session timeout of this outcome
}

// Effect is what a fix does to healthy evictions and downtime.
type Effect string

// The effects.
const (
	Helps    Effect = "helps"
	TradeOff Effect = "trade-off" // fewer evictions or rebalances, but clearly more downtime
	Depends  Effect = "depends"   // it helps under some hypotheses only
	NoEffect Effect = "no-effect"
	Harmful  Effect = "harmful"
)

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
	return (r.Verdict == "" || r.Verdict == Reproduced) && r.Rebalances.Complete() && r.Stays.Complete()
}

func (r Repeated) Complete() bool { return r.Matched == r.Logged && r.Matched == r.Simulated }
