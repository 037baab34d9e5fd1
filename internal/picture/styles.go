package picture

import "simulate/timeline"

// States that only pictures have.
const (
	Stale     = timeline.NumStates + iota // a member that the coordinator still counts, without a process behind it
	SlowBatch                             // a batch that exceeded a timeout or blocked a rebalance
	Silent                                // a member that did not respond, for a reason that the logs do not give
)

// Style says how to draw and name a state.
type Style struct {
	State   timeline.State `json:"-"`
	Letter  string         `json:"letter"` // in encoded segments
	Colour  string         `json:"colour"` // its variable in picture.css; "" for a state that is left blank
	Label   string         `json:"label"`
	Short   string         `json:"short,omitempty"`
	Fault   bool           `json:"fault,omitempty"` // it has a dark colour, and its label says how long it lasted
	Routine bool           `json:"routine,omitempty"`
}

// Styles lists the states in the order of drawing: where several share a pixel, the last one shows.
var Styles = lettered([]Style{
	{State: timeline.NoGroup, Label: "no group", Routine: true},
	{State: timeline.Gone, Label: "not in the group", Routine: true},
	{State: timeline.Unknown, Colour: "unknown", Label: "not logged", Routine: true},
	{State: timeline.Elsewhere, Colour: "idle", Label: "on another broker", Routine: true},
	{State: timeline.Empty, Colour: "idle", Label: "Empty", Routine: true},
	{State: timeline.Stable, Colour: "stable", Label: "Stable", Routine: true},
	{State: timeline.Idle, Colour: "idle", Label: "idle", Routine: true},
	{State: timeline.InGroup, Colour: "consuming", Label: "in the group", Routine: true},
	{State: timeline.Consuming, Colour: "consuming", Label: "consuming", Routine: true},
	{State: timeline.Processing, Colour: "processing", Label: "processing a long batch", Short: "processing", Routine: true},
	{State: timeline.Down, Colour: "down", Label: "down", Routine: true},
	{State: timeline.Joining, Colour: "rejoining", Label: "rejoining"},
	{State: timeline.Parked, Colour: "parked", Label: "waiting for assignment", Short: "waiting"},
	{State: timeline.CompletingRebalance, Colour: "completing", Label: "CompletingRebalance", Short: "Completing"},
	{State: timeline.PreparingRebalance, Colour: "preparing", Label: "PreparingRebalance", Short: "Preparing"},
	{State: timeline.Reconciling, Colour: "preparing", Label: "Reconciling"},
	{State: timeline.NoCoordinator, Colour: "unreachable", Label: "no coordinator", Fault: true},
	{State: timeline.InCallback, Colour: "callback", Label: "in a callback", Short: "callback", Fault: true},
	{State: timeline.Unreachable, Colour: "unreachable", Label: "unreachable", Fault: true},
	{State: SlowBatch, Colour: "batch", Label: "in a slow batch", Short: "slow batch", Fault: true},
	{State: timeline.Stalled, Colour: "stalled", Label: "stalled", Fault: true},
	{State: timeline.Paused, Colour: "paused", Label: "paused", Fault: true},
	{State: Silent, Colour: "stale", Label: "not responding", Short: "silent", Fault: true},
	{State: Stale, Colour: "stale", Label: "stale member", Short: "stale", Fault: true},
})

var styleOf [Silent + 1]int

func lettered(styles []Style) []Style {
	for i := range styles {
		styles[i].Letter, styleOf[styles[i].State] = string(rune('A'+styles[i].State)), i
	}
	return styles
}

// Rank returns the index of a state in Styles.
func Rank(s timeline.State) int { return styleOf[s] }

// StyleOf returns the style of a state.
func StyleOf(s timeline.State) *Style { return &Styles[styleOf[s]] }
