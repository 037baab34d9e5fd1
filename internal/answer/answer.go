// Package answer is the vocabulary that all commands share: the kinds of fault, the catalogue of fixes, the effects of
// a fix, and findings. It decides which fixes suit a fault and a client, and it words each fix once.
package answer

import (
	"slices"
	"strings"
	"time"
)

// Fault is a kind of root cause. The values appear in JSON.
type Fault string

// The kinds of fault.
const (
	Unknown         Fault = "unknown"
	Crash           Fault = "crash"
	CrashLoop       Fault = "crash-loop"
	LivenessProbe   Fault = "liveness-probe"
	Pause           Fault = "pause"
	Network         Fault = "network"
	Stall           Fault = "stall"
	SlowBatch       Fault = "slow-batch"
	SlowCallback    Fault = "slow-callback"
	SlowAssignor    Fault = "slow-assignor"
	ListenerError   Fault = "listener-error" // a Spring error handler sleeps between retries
	Coordinator     Fault = "coordinator"
	OffsetsWrites   Fault = "offsets-writes"
	Deployment      Fault = "deployment" // any graceful stop or restart
	Scaling         Fault = "scaling"
	Startup         Fault = "startup"
	DuplicateID     Fault = "duplicate-id"
	UnusedID        Fault = "unused-id"
	TopicChange     Fault = "topic-change"
	ForcedRebalance Fault = "forced-rebalance" // the application or an administrator asked for it
	ClientError     Fault = "client-error"
	ShortTimeout    Fault = "short-timeout" // a timeout expires in normal operation
	Overload        Fault = "overload"
	DiscardedJoin   Fault = "discarded-join" // kafka-python joins again if a join ends between two polls
)

// Name returns the fault in words.
func (f Fault) Name() string {
	name, irregular := map[Fault]string{
		Network: "network fault", Coordinator: "coordinator failover", OffsetsWrites: "slow or failed offsets writes",
		DuplicateID: "duplicate group.instance.id", UnusedID: "unused member ID", Unknown: "other causes",
		Deployment: "deployment or restart",
	}[f]
	if irregular {
		return name
	}
	return strings.ReplaceAll(string(f), "-", " ")
}

// Planned reports whether operators cause this kind on purpose.
func (f Fault) Planned() bool { return f == Deployment || f == Scaling || f == Startup }

// Exits reports whether this kind consists in the exit of a process.
func (f Fault) Exits() bool { return f.Planned() || f == Crash || f == CrashLoop || f == LivenessProbe }

// Effect is the verdict on a simulated fix. It is empty for a fix that was not simulated.
type Effect string

// The effects.
const (
	Helps      Effect = "helps"
	TradeOff   Effect = "trade-off"  // it reduces one harm and adds to another
	Undecided  Effect = "undecided"  // it helps, but the scenario lacks the faults that would show its cost
	NoMargin   Effect = "no-margin"  // it helps, but is harmful with longer faults
	Unreliable Effect = "unreliable" // the result depends on the seed or on exact timing
	NoGain     Effect = "no-gain"
	Harmful    Effect = "harmful"
)

// Gains reports whether a fix with this effect is worth mentioning.
func (e Effect) Gains() bool { return e == Helps || e == TradeOff || e == Undecided }

// Label returns the effect as tables show it.
func (e Effect) Label() string {
	switch e {
	case Harmful:
		return "HARMFUL"
	case NoMargin, NoGain:
		return strings.ReplaceAll(string(e), "-", " ")
	}
	return string(e)
}

// Level is the severity of a finding.
type Level uint8

// The levels, from the least to the most severe.
const (
	Good Level = iota
	Warn
	Bad
)

// String returns the level's name in JSON, which is also its CSS class.
func (l Level) String() string { return [...]string{"good", "warn", "bad"}[l] }

// Finding is one statement about a run. Its texts are safe to print.
type Finding struct {
	Level   Level
	Title   string // "STUCK REBALANCE"
	Summary string // the rest of the headline
	Brief   string // a few words, for the list of other findings
	Besides string // the other symptoms of the same fault, in brief
	Cause   []string
	Blame   *Blame // nil if no fault of the run is behind it
	Fixes   []Fix  // the best first

	Unrecovered bool   // of an outage: it has not ended when the run does
	OtherFix    string // of a root cause: see Group.OtherFix
	OtherLoop   string // of a root cause: a crash loop that ranks below it, in brief
	Gain        string // of a search: what its change gives, if the headline is about the cause
	Unsafe      string // of a search: the faults that still evict healthy members, and why
}

// SkippedTitle is the title of a finding about lost records.
const SkippedTitle = "RECORDS SKIPPED"

// Advises reports whether a fix is among those of the finding.
func (f *Finding) Advises(id FixID) bool {
	return slices.ContainsFunc(f.Fixes, func(fix Fix) bool { return fix.ID == id })
}

// Problem returns the identifier of the finding's kind, such as "stuck-rebalance".
func (f *Finding) Problem() string { return strings.ReplaceAll(strings.ToLower(f.Title), " ", "-") }

// Blame is a fault with the harm that is attributed to it.
type Blame struct {
	Fault            Fault
	Members          []string // the most harmful first
	Downtime         time.Duration
	During           Fault         // what made a liveness probe fail; "" for other faults
	Futile           time.Duration // partition-time that counts as consumption, but made no progress
	Longest          time.Duration // of its occurrences
	HealthyEvictions int
	BySession        bool // the session timeout caused one of them
	Blocking         bool // a rebalance was stuck on it
	Shared           bool // three or more members stalled at once
	Stale            bool // a member stayed in the group after its process had exited
	Guessed          bool // the scenario only assumes the fault
	Rolling          bool // its crashes are all part of rolling restarts
}

// Name returns the fault's name within a sentence.
func (b *Blame) Name() string {
	if b.Rolling {
		return "restart without close"
	}
	return b.Fault.Name()
}

// IsAmong reports whether a fix for some faults acts on this one. A fix for what made a probe fail acts on its restarts too.
func (b *Blame) IsAmong(faults []Fault) bool {
	return slices.Contains(faults, b.Fault) || b.During != "" && slices.Contains(faults, b.During)
}

// OnlyDowntimeCounts reports whether the fault is a deployment that evicts no healthy member. The evictions of lesser faults
// then do not rank its fixes.
func (b *Blame) OnlyDowntimeCounts() bool { return b.Fault == Deployment && b.HealthyEvictions == 0 }

// BlockingStall reports whether a rebalance waited for a stalled member. Tolerating that stall prolongs the wait.
func (b *Blame) BlockingStall() bool { return b.Fault == Stall && b.Blocking }

// Group is the answer for one consumer group.
type Group struct {
	Name     string
	Findings []Finding // never empty; the first one is the verdict
	Impact   string
	Also     string // the other findings and remarks, in brief
	Others   string // only the names of the other faults
	OtherFix string // a sentence with the first fix for the worst of them, or ""
	Try      int    // the index of the simulated option to try, or -1
	Next     int    // Try, or else the index of a trade-off that avoids healthy evictions or fatal errors, or -1
	Options  []Option
}

// Culprit returns the finding that explains a failed expectation, or nil. It has none if the first finding leads only
// because a worse fault is assumed. After a change of configuration, advice to remove a scripted fault is no answer either.
func (g *Group) Culprit(reconfigured bool) *Finding {
	first := &g.Findings[0]
	if first.Blame == nil || len(first.Fixes) == 0 {
		return nil
	}
	own := first.Blame
	outweighed := own.Downtime > 0 && own.HealthyEvictions == 0 && slices.ContainsFunc(g.Findings[1:], func(f Finding) bool {
		return f.Blame != nil && f.Blame.Guessed && f.Blame.Downtime > 2*(own.Downtime+own.Futile)
	})
	removesFault := slices.Contains([]FixID{FindCrash, RemovePause, RemoveStall, MeasureFault}, first.Fixes[0].ID)
	if outweighed || reconfigured && removesFault {
		return nil
	}
	return first
}

// NameOf returns the name that the group's findings give to a kind of fault.
func (g *Group) NameOf(fault Fault) string {
	for _, f := range g.Findings {
		if f.Blame != nil && f.Blame.Fault == fault {
			return f.Blame.Name()
		}
	}
	return fault.Name()
}

// Purpose says what an option is for that does not act on the verdict's fault.
func (g *Group) Purpose(id FixID, fault Fault) string {
	if id == Cooperative { // its gain comes from the rebalances of every fault
		return "This softens each rebalance, but leaves the cause."
	}
	return "This is for the " + g.NameOf(fault) + "."
}

// Option is how a simulated option relates to the verdict.
type Option struct {
	OtherFault bool // it does not act on the verdict's fault
	HiddenHarm bool // its figures omit a harm that decides its effect, so the report has to name it
	Tempting   bool // it leaves much less downtime than the advice, so the report has to name it, or say why it is not advised
	Rival      bool // it gains more against another fault than the advice does, so the report has to show it

	Needs []string // the changes to the brokers, which the report has to state beside any gain
}

// Run is the answer for a whole run.
type Run struct {
	Alerts []Finding // about the run itself, such as failed expectations
	Groups []Group   // the worst first
	Rated  bool      // the faults have daily rates, which only tune weighs
	Risks  []string  // what lint warns of in a run without a problem; for check, only since linked values changed
}

// Incident is the answer for a reproduced incident. Indexes refer to its tested fixes, and -1 stands for none.
type Incident struct {
	First      []Fix  // what has to happen before any other fix
	Unless     string // a cause for which the tested fixes do not apply
	Untested   string // why there is no fix to compare
	Try        int    // the fix that gains under every hypothesis
	Withheld   string // why the best fix is not advised, although it gains in the runs
	Repair     string // what removes the fault, if only one fits the logs; a clause
	Besides    string // a cause that goes on after the blocker is fixed, with its repair; sentences
	Departs    string // where the scenario or the table departs from the log, although the counts match; a sentence
	Candidates []Candidate
	Columns    []string // the short name of each tested hypothesis
	Rows       []TestedFix
	Current    TestedFix // the row without a fix

	BesideCause bool // no run tests Repair, so the tested fixes are for a lesser fault
	Stateless   bool // the runs assume that Streams has no state to restore
	MaybeBusy   bool // the downtime includes gaps between polls, which may be long batches

	LacksLines bool // the log is filtered or cut, so a run that matches it proves little

	OnlyBlocker     bool // a problem that no consumer setting fixes is the whole answer, so there is no table
	LesserColumns   bool // Repair is for the cause, and the hypotheses are about another fault
	OtherMayBeWorse bool // that other fault can cost far more than the cause
	NamesHypotheses bool // the answer mentions the hypotheses, so it has to state what each assumes
	OffersGoal      bool // the scenario can become a regression test for a rated fix

	Assume string // the hypothesis to examine first if the logs cannot decide and no fix is advised; or ""
}

// TestedFix is the verdict on one fix over all hypotheses.
type TestedFix struct {
	Name       string // without a value that rests on a guess
	Title      string // of its row, with a condition or value that the report has no room to explain
	Effect     string // as tables show it
	Condition  string // on which Effect depends, as a sentence without its subject; or ""
	Obstacle   string // to its use in some libraries, in the same form; a full screen omits it
	NoProgress []bool // for each hypothesis: the downtime is low only because the group commits nothing
	Untested   []bool // for each hypothesis: the fix changed nothing, so the figures would hide its cost
}

// Candidate is one of several faults that the logs allow, with what to do about it.
type Candidate struct {
	Fault, Signs string
	Mismatch     string // a sentence, if its run does not match the log
	Likeliest    bool   // by the logs alone
	Repair       string // a clause; "" if there is none
	Best         int    // the best tested fix
	Caveat       string // why that fix is no cure; "" if it is one
	OtherFault   bool   // that fix acts on another fault of the logs, so it is no alternative to the repair
	Softens      bool   // that fix only shortens the outage, so the repair is needed too
	Premise      string // what that fix needs that the logs do not show; "" if nothing
}

// Comparison is the answer for two runs, A and B.
type Comparison struct {
	Headline string
	Figures  [][]string // a name, A's value and B's value
	Rollout  string     // how to get from A to B, if one rolling restart cannot; otherwise ""
	Warnings []string   // of lint, about B alone
	RestsOn  string     // sentences about the inputs that nobody measured; "" if there is none
}

// Sweep is the answer for a sweep. A sweep does not test the safety floor, so it compares and recommends nothing.
type Sweep struct {
	Effects  []Effect // of each configuration against the baseline; empty for the baseline
	Lead     int      // the configuration that the headline is about, or -1
	Trends   []int    // -1, 0 or +1 for downtime, healthy evictions, rebalances, stuck ones, overruns, probe restarts, skipped records and lag
	Sooner   bool     // it evicts a healthy consumer sooner
	PeakLag  float64  // its peak lag divided by that of the baseline; 0 if either has none
	Stalled  bool     // no configuration recovers by the end of a run
	Extremes []Extreme
	Unsure   bool // some difference has no confidence interval

	Behind       []bool    // whether the lag of each configuration keeps growing; nil if none does
	Overloaded   bool      // it does in all, although their groups make progress, and only their lag differs
	Skipped      []float64 // the mean of the records that each configuration loses; nil if none does
	PerPartition bool      // the partition counts differ, so the effects compare the downtime per partition

	Slight bool // some downtime differs clearly, but by less than a second per partition
}

// Extreme names the configurations with the lowest and the highest value of a metric that the parameters change.
type Extreme struct{ Metric, Lowest, Highest int }
