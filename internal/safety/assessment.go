package safety

import (
	"slices"
	"time"

	"simulate/internal/answer"
)

// Assessment says how the current and the chosen settings behave in production.
type Assessment struct {
	Current, Chosen Limits
	Fixes           []answer.Fix // that the chosen settings apply
	Guesses         []Guess
	Stateless       bool // a change that moves Streams tasks was measured without state
	ShortRuns       int
	SlowFleet       string       // the fleet that the load is about, if the group has a faster one
	Relief          answer.FixID // for an overload
	Needed          int          // consumers that would carry the load; 0 if unknown
	Group           string       // that was tuned, if the scenario has others
	Backlogged      bool         // the scenario starts with a backlog, which the faults of Limits do not have
	Profiles        []Profile    // on request

	// Only a search without a goal or parameters sets the rest.

	Cause *answer.Finding // the verdict of "run" for a script without rates; nil if no fault harms the group

	Better *Untuned // what run advises for that cause, if it is preferable to the chosen settings; or nil

	Problem  string // the verdict of run, if no fault explains it
	Unblamed bool   // a warning describes frequent crashes, or an outage or a growing lag that no fault explains

	Daily        *Daily
	Ranges       []Range  // with the other chosen settings
	Cured        []string // faults that evict healthy members only with the current settings
	Incurable    []string // faults that do so with every reasonable setting
	Rare         []string // those of Incurable that do so in under a tenth of the runs, or a fifth of the script's
	Fatal        string   // the first fatal error in those faults; "" if they only evict
	OnlyErrors   bool     // the first of Cured causes fatal errors, and no evictions
	OnlyOverruns bool     // the same, for poll timeouts of static members that were not evicted
	EndsLoop     bool     // the chosen batch size lets rebalances finish that now keep restarting
	Relaxed      bool     // the chosen liveness probe outlasts faults in which the current one restarts the pod
	Costly       bool     // a longer timeout would prevent those evictions, but the judge finds it harmful
	ProbeKills   bool     // the liveness probe restarts a silent pod, whatever the session timeout
	Separable    *Option  // a recommended change with a harder rollout, and what the others save without it
	Doubt        *Doubt   // the first eviction that only a guess causes
	TooSmall     *Option  // the largest gain that is not worth a change
	Undecided    *Option  // the largest gain that depends on a guess

	Redelivered int64         // the records that the chosen settings add to the redeliveries of one fault, if they are many
	Tight       time.Duration // a shorter session timeout that also ends the evictions, but has no margin; or 0
	TightIn     string        // the fault for which it has none
	AboveLimit  time.Duration // the session timeout that would outlast the longest pause, if the brokers refuse it; or 0

	Conflicting      []string // the faults whose cure is unsafe in another test
	PartlyCurable    bool     // a longer timeout would prevent some evictions, but the judge finds it harmful in the script's failover
	Hangs            bool     // a consumer of the script never polls again, and no shorter poll interval was tested
	ByChance         bool     // the change may only let a scripted fault miss its member
	Overridden       string   // a setting that an event changes, so that the search cannot vary its timeouts; or ""
	UndecidedSession string   // why the scenario cannot decide the session timeout; "" if it can

	WaitsLongForCrashes bool // the scenario's crashes last over twice the default session timeout, and it has no pause

	KeptStatic bool // the scenario has a deployment, but no harmful fault to weigh dynamic membership by
	Capped     bool // a pause or network drop needs a session timeout above answer.LongestForPauses
	GivesUpID  bool // the client drops its member ID in the scenario's network fault or failover, whatever its session timeout

	ShorterIsUseless bool // even a short session timeout saves no downtime in the scenario
	OnlyCures        bool // the cause distorts the downtime, so the search did not try to lower that
}

// IsDaily reports whether the search had no goal of the user's, and minimised the downtime of a day. a may be nil.
func (a *Assessment) IsDaily() bool { return a != nil && a.Daily != nil }

// LacksProgress reports whether the current downtime is low only because work that is never committed counts as consumption.
func (a *Assessment) LacksProgress() bool {
	return a.Cause != nil && a.Cause.Blame != nil && a.Cause.Blame.Futile > a.Cause.Blame.Downtime
}

// CauseEvictsNoOne reports whether the scenario has several faults, and the worst evicts no healthy consumer.
func (a *Assessment) CauseEvictsNoOne() bool {
	return a.Cause != nil && a.Cause.Blame.HealthyEvictions == 0 && a.Cause.Besides != ""
}

// OmitsHarm reports whether the downtime does not show what the cause does, so that the report has to say it.
func (a *Assessment) OmitsHarm() bool {
	noDowntime := a.Cause.Level == answer.Bad && a.Daily != nil && a.Daily.Current < time.Second && !a.LacksProgress()
	return noDowntime || a.Cause.Title == answer.SkippedTitle
}

// Applies reports whether the chosen settings include a fix.
func (a *Assessment) Applies(id answer.FixID) bool {
	return slices.ContainsFunc(a.Fixes, func(fix answer.Fix) bool { return fix.ID == id })
}

// LeavesStaleMembers reports whether several members stay behind when their process ends, and the first fix prevents that.
func (a *Assessment) LeavesStaleMembers() bool {
	forStale := []answer.FixID{answer.CloseOnExit, answer.StableInstance, answer.NamedInstance}
	return a.Cause != nil && len(a.Cause.Blame.Members) > 1 && len(a.Cause.Fixes) > 0 && slices.Contains(forStale, a.Cause.Fixes[0].ID)
}

// WorsensCause reports whether the chosen session timeout makes a fault much more expensive: those stale members, a crash loop
// beside the cause, a cause that no timeout should wait out, or one that blocks a rebalance until its session expires. a may be nil.
func (a *Assessment) WorsensCause() bool {
	if !a.IsDaily() || !a.Applies(answer.RaiseSession) {
		return false
	}
	c := a.Cause
	if c != nil && c.Blame.Blocking && c.Blame.HealthyEvictions == 0 && c.Besides != "" && !c.Advises(answer.RaiseSession) {
		return a.Daily.Chosen > a.Daily.Current*5/4 // the timeout is only for the other fault
	}
	return (a.LeavesStaleMembers() || c != nil && (c.OtherLoop != "" || a.Costly)) && a.Daily.Chosen > 2*a.Daily.Current
}

// CushionsLoop reports whether static membership was chosen while a crash loop ran beside the cause. a may be nil.
func (a *Assessment) CushionsLoop() bool {
	return a != nil && a.Cause != nil && a.Cause.OtherLoop != "" && a.Applies(answer.Static)
}

// AwaitsBrokers reports whether the cause is slow or failed offsets writes. Each rebalance of a rollout needs such a write.
// a may be nil.
func (a *Assessment) AwaitsBrokers() bool {
	return a != nil && a.Cause != nil && a.Cause.Blame.Fault == answer.OffsetsWrites
}

// AwaitsUndo reports whether the cause is an event that tightened a limit. No setting of the fleet is searched then.
func (a *Assessment) AwaitsUndo() bool { return a.Cause != nil && a.Cause.Advises(answer.UndoChange) }

// WaitsOutStall reports whether the chosen poll interval ends the evictions in a scripted stall, but not its downtime. That is
// right only if the stall is slow work, which the scenario does not say. a may be nil.
func (a *Assessment) WaitsOutStall() bool {
	return a.IsDaily() && a.Cause != nil && a.Cause.Blame.Fault == answer.Stall && a.Applies(answer.RaisePoll) &&
		a.Daily.Rated == 0 && a.Daily.Chosen > a.Daily.Current*9/10
}

// LeavesErrors reports whether the cause makes consumers fail, and still does with the chosen settings.
func (a *Assessment) LeavesErrors() bool {
	fails := a.Cause != nil && a.Cause.Blame.IsAmong([]answer.Fault{answer.ClientError, answer.DuplicateID})
	return fails && (len(a.Cured) == 0 || a.Fatal != "")
}

// CauseComesFirst reports whether the chosen settings should wait until the scenario's cause is fixed. Programs reach it through
// tuning.Tune, so it stays. The command uses recommendation.CauseComesFirst, which knows more reasons.
func (a *Assessment) CauseComesFirst() bool {
	if a == nil || a.Cause == nil {
		return false
	}
	return a.LeavesErrors() || a.WorsensCause() || a.CushionsLoop() || a.WaitsOutStall() || a.AwaitsBrokers()
}

// IsMinor reports whether the chosen settings only save a few seconds a day. A restart of their own can cost as much.
func (a *Assessment) IsMinor() bool {
	if a.Daily == nil {
		return false
	}
	saved := a.Daily.Current - a.Daily.Chosen
	return len(a.Cured)+len(a.Incurable) == 0 && !a.Relaxed && saved > 0 && saved < ForNewCode
}

// Daily is the expected downtime per partition a day.
type Daily struct {
	Current, Chosen time.Duration
	Unrated         int // events that count once a day, because they have no rate
	Rated           int
	Repeating       string // the --set that gives a repeating event the rate at which it repeats; "" if there is none
}

// Period names the time that the figures cover. Without a rate, a day is unknown.
func Period(rated bool) string {
	if rated {
		return "a day"
	}
	return "in an average run"
}

// Unit follows an amount of downtime.
func (d *Daily) Unit() string { return "per partition " + Period(d != nil && d.Rated > 0) }

// Range holds the round values of a timeout that pass the floor and the scenario's faults, with their margin.
type Range struct {
	Key             string
	Lowest, Highest time.Duration // Lowest is 0 if the scenario has no fault that bounds it; Highest is 0 without a limit
	Request         time.Duration // the request.timeout.ms that Lowest needs; 0 if the chosen one will do
	Mixed           bool          // the fleets have different values, so no one range holds
	Below           string        // why the next shorter value is outside the range, if it would save downtime
	Assumed         bool          // Lowest rests on an assumed pause or batch
}

// Option is a change that is not recommended.
type Option struct {
	Change string        // such as "session.timeout.ms=20s"
	Gain   time.Duration // per partition a day, with the values as assumed
	Needs  time.Duration // the gain that would make it worth its rollout
	Guess  *Guess        // the measurement that would decide it
}

// Untuned is an option that the search cannot make, such as a change to the autoscaler or to the application.
type Untuned struct {
	ID       answer.FixID
	Name     string
	Changes  []string      // KEY=VALUE, as --set takes them
	Notes    []string      // its conditions and costs
	Downtime time.Duration // per partition, with the current settings, on the seeds of Daily

	Complements bool // it leaves evictions that the chosen settings prevent, so both changes are needed
}

// Doubt is a fault that evicts healthy members at its assumed length, but not at a third of it.
type Doubt struct {
	Fault string
	Guess *Guess

	OnlyOverruns bool // the members exceed their poll interval, but are not evicted
}

// Profile shows what one timeout decides, with the other chosen settings.
type Profile struct {
	Key             string
	Period          string // that the figures of a point cover
	Current, Chosen time.Duration
	Points          []Point // in ascending order
}

// Point is the result of one value of a timeout.
type Point struct {
	Value     time.Duration
	Downtime  time.Duration // per partition a day
	Evictions float64       // of healthy members, a day
	InFloor   float64       // the healthy evictions of the floor's worst fault
	Unsafe    bool
}

// HasUntestedLongSession reports whether crashes cost more than a default session timeout, and the scenario cannot size
// a shorter one.
func (a *Assessment) HasUntestedLongSession() bool {
	crashes := a.Cause != nil && a.Cause.Blame != nil && a.Cause.Blame.Fault == answer.Crash
	return crashes && a.UndecidedSession != "" && a.Current.Pause > answer.DefaultSession
}

// UnderstatesFailover reports whether the chosen settings make kafkajs retry for longer, which no outage counts.
func (a *Assessment) UnderstatesFailover() bool { return a.Applies(answer.RaiseRetries) }

// RetriesHideWait reports whether kafkajs would keep retrying the failed writes of the scenario, which no downtime counts.
func (a *Assessment) RetriesHideWait() bool {
	return a.AwaitsBrokers() && a.Applies(answer.RaiseRetries)
}
