// Package finding has the results of a diagnosis of logs, so that renderers need not import the diagnoser.
package finding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
)

// Group is the diagnosis of one consumer group.
type Group struct {
	Findings  []Finding  // never empty; the first one is the verdict
	Incidents []Incident // never empty; the worst first, routine ones last
	Causes    []Cause
	Collect   string // what would make the verdict more certain; "" if nothing

	Shared *Shared // nil unless other groups lost members when this one did
}

// Shared is a time at which several groups lost members in the same way.
type Shared struct {
	At     logs.Instant
	Groups []string // the others
	Leads  bool     // it is the time of the verdict's fault
	Polled bool     // the members had poll timeouts; otherwise their sessions expired
	Broker bool     // one coordinator expired them all at one moment
}

// Incident is one cause of trouble, or one kind of routine event, with its repeats.
type Incident struct {
	Group    *incident.Group // the history of the episode with the worst occurrence
	From, To logs.Instant    // the first and last record of that episode
	Findings []Finding       // of that occurrence; never empty
	Title    string          // the cause in a few words, or its candidates
	Routine  bool
	Members  []Member // that lost their membership in that occurrence

	Count   int            // the episodes in which it occurred
	Starts  []logs.Instant // of those, in order; incomplete in a very long log
	Pattern string         // Daily, or such as "every 1h00m"; "" if there is none

	Further int // other times at which its faults happened in the episode with the worst occurrence

	Continues bool // it goes on from the previous episode, so it is no repeat

	Restarts []logs.Instant // of each graceful change that replaced only some members

	// The impact of all occurrences.
	Downtime         time.Duration // partition-time, estimated; 0 if unknown
	Partitions       float64       // of a member, on average; 0 if the logs show none, and Downtime is then in consumer-time
	Session          time.Duration // the session timeout that Downtime assumes; 0 if it needs none, or a consumer listed it
	SessionIsBound   bool          // the log rules the default out, and Session is the longest that it allows
	SessionFromWait  bool          // only the length of a deployment's rebalance put Session above the default
	DefaultTimeouts  bool          // Downtime rests on other timeouts that the logs do not show
	AllStopped       bool          // Downtime assumes that a long rebalance or a lost coordinator stopped every member
	OthersConsumed   bool          // Downtime assumes that a long rebalance stopped only the late member, and moved no partition
	KeptPolling      bool          // Downtime leaves out a hang that may have come before an expiry
	DelaysTasks      bool          // a Connect worker was removed, so the downtime depends on a delay that the logs do not show
	MaybeBusy        bool          // Downtime includes time between polls, in which a member may have been processing
	HealthyEvictions int
	MaybeHealthy     int // further evictions, of members that may have been dead
	Rebalances       int

	Unfinished bool          // the log ends in one of its rebalances
	Ongoing    bool          // it stops consumers until someone acts
	Harm       time.Duration // consumer-time, by which incidents are ranked
}

// Member is a client ID with the time at which it first lost its membership.
type Member struct {
	Client string
	At     logs.Instant
}

// Daily is the Pattern of an incident that repeats at one time of day.
const Daily = "daily"

// Startup is the Title of a group's first rebalances.
const Startup = "normal startup"

// NoMembers is the Title of a long time in which a group had no members.
const NoMembers = "no members"

// Compare orders incidents, the worst first. analyze and reproduce rank both incidents and groups by it.
func Compare(a, b *Incident) int {
	level := func(i *Incident) int {
		verdict := i.Findings[0].Verdict
		didHarm := verdict.Problem() && !i.Findings[0].Unharmed
		emptied := !i.Routine && slices.ContainsFunc(i.Findings, func(f Finding) bool { return f.Title == NoMembers })
		return slices.Index([]bool{i.Ongoing, didHarm, emptied, verdict.Problem(), !i.Routine, verdict == NoProblem, true}, true)
	}
	urgency := func(i *Incident) int { return slices.Index(Verdicts(), i.Findings[0].Verdict) }
	// Of incidents without a problem, one that may be a fault says the most about the group, and its startup the least.
	interest := func(i *Incident) int {
		f := &i.Findings[0]
		return slices.Index([]bool{f.Verdict.Problem() || f.Rank > 0, i.Title != Startup, true}, true)
	}
	return cmp.Or(
		cmp.Compare(level(a), level(b)), cmp.Compare(b.Harm, a.Harm), cmp.Compare(urgency(a), urgency(b)),
		cmp.Compare(interest(a), interest(b)), cmp.Compare(b.Rebalances, a.Rebalances))
}

// Cause is an entry in the full list of a group's causes and client errors.
type Cause struct {
	incident.Cause
	Name, Sentence string
}

// Verdict classifies a finding. The values appear in JSON.
type Verdict string

// The verdicts.
const (
	Unreachable     Verdict = "brokers-unreachable"
	Stuck           Verdict = "stuck-rebalance"
	Fenced          Verdict = "fenced"
	CannotJoin      Verdict = "cannot-join"
	BrokerError     Verdict = "broker-error"
	ClientError     Verdict = "client-error"
	NoPartitions    Verdict = "no-partitions"
	PollTimeout     Verdict = "poll-timeout"
	Eviction        Verdict = "eviction"
	Frequent        Verdict = "frequent-rebalances"
	Slow            Verdict = "slow-rebalance"
	CoordinatorLost Verdict = "coordinator-lost"
	CommitRejected  Verdict = "commit-rejected"
	Anomaly         Verdict = "anomaly"
	Inconclusive    Verdict = "inconclusive"
	NoProblem       Verdict = "no-problem-found"
)

// Verdicts lists all verdicts, the most urgent first.
func Verdicts() []Verdict {
	return []Verdict{
		Unreachable, Stuck, Fenced, CannotJoin, BrokerError, ClientError, NoPartitions, PollTimeout, Eviction, Frequent, Slow,
		CoordinatorLost, CommitRejected, Anomaly, Inconclusive, NoProblem,
	}
}

// Label returns the verdict as a report prints it.
func (v Verdict) Label() string { return strings.ToUpper(strings.ReplaceAll(string(v), "-", " ")) }

// Problem reports whether something went wrong.
func (v Verdict) Problem() bool { return v != Inconclusive && v != NoProblem }

// Finding is one thing that went wrong.
type Finding struct {
	Verdict Verdict
	Summary string       // follows the group's name: "waited 4m in PreparingRebalance"
	At      logs.Instant // when the wait began, or the last member was lost; logs.NoTime
	Explanation

	CountsLost bool // the summary counts the members that this incident lost
	Inferred   bool // the verdict rests on commit times, and no log confirms it
	Unharmed   bool // the log shows a fault, but no harm from it
	Fatal      bool // an error in the application stopped the member of its fault
}

// Label returns the label of the verdict, qualified if that is inferred.
func (f *Finding) Label() string {
	if f.Inferred {
		return "PROBABLE " + f.Verdict.Label()
	}
	return f.Verdict.Label()
}

// Explanation says why something went wrong and what to do.
type Explanation struct {
	Name       string // of the likeliest cause, as an identifier
	Title      string // the cause in a few words, if the logs decide it
	Cause      string // full sentences; empty if the logs suggest nothing
	Lines      []logs.Place
	Candidates []Candidate // set if the logs cannot decide; the likeliest first
	Fixes      []answer.Fix
	Simulated  bool // reproduce can test the fixes
	Root       bool // a client error that is a cause in itself
	Swings     bool // the group keeps growing and shrinking
	Rank       int  // of its fault in incident.GroupFaults, from 1; 0 if it is about none

	Unlisted *incident.Fault // a late rejoin that a stuck rebalance implies, and that the group's faults lack; or nil
}

// Candidate is a possible cause and the log line or metric that would confirm it.
type Candidate struct{ Cause, Check string }

// PartitionTime converts consumer-time to the unit of Downtime.
func (in *Incident) PartitionTime(d time.Duration) time.Duration {
	return time.Duration(float64(d) * cmp.Or(in.Partitions, 1))
}
