package runner

import (
	"time"

	"simulate/internal/answer"
	"simulate/internal/impact"
)

// Advice is which changes of the scenario would have helped with its stuck stays, as runs with them show.
type Advice struct {
	Groups      []GroupAdvice
	Stays       []StayAdvice // those that something was to be tried for
	Runs        int          // how often the scenario ran again
	Interrupted bool         // by the user; what is missing was not tried
}

// StayAdvice is what was tried for one stuck stay.
type StayAdvice struct {
	Group   string
	Stay    int // its index in the group's Stuck
	Trials  []Trial
	Untried int // values that a bound on the number of runs left out
}

// Trial is the run with one change.
type Trial struct {
	Change  string // KEY=VALUE, as --set takes it
	What    string // the change in words, the subject of a sentence
	Kind    AdviceKind
	Member  string // the process that the group waited for, "" when unknown or none
	Holds   bool   // whether the change does what its kind says
	Outcome Outcome
	Now     Measured // without the change
	Then    Measured // with it, up to where the run came
	Effect  Effect   // on the whole run
}

// AdviceKind is what a change is good for.
type AdviceKind uint8

// The kinds of advice.
const (
	EndsWait     AdviceKind = iota // the stay is no longer than stuck-after, or there is none
	SparesMember                   // the member is removed less often
)

var adviceKinds = [...]string{"ends-wait", "spares-member"}

func (k AdviceKind) String() string { return adviceKinds[k] }

// Measured is what a run comes to for one group, as far as changes are compared by it.
type Measured struct {
	Stay        time.Duration // the stay that it is about; 0 when there is none
	Elsewhere   time.Duration // the longest other stay in PreparingRebalance or CompletingRebalance
	Stuck       int           // stays longer than stuck-after
	Removed     int           // how often the member was removed: evicted, made to leave by its poll timeout, or fenced
	Left        int           // how often it left otherwise
	Others      int           // how often other members were removed
	Rebalances  int
	LongestStop time.Duration // of one live process in one rebalance
	Stopped     time.Duration // in which no running process of the group held anything
	Unassigned  time.Duration // partition x time
	Failures    int           // exceptions that ended an application
}

// Stay returns the advice on a group's stay; nil when there is none.
func (a *Advice) Stay(group string, stay int) *StayAdvice {
	if a == nil {
		return nil
	}
	for i := range a.Stays {
		if s := &a.Stays[i]; s.Group == group && s.Stay == stay {
			return s
		}
	}
	return nil
}

// GroupAdvice compares the options for one group.
type GroupAdvice struct {
	Group    string
	Current  Impact
	Options  []Option // by ascending downtime
	Jittered int      // jittered runs behind each effect
	Startup  bool     // downtime includes the startup, because the first rebalance was stuck
	Untried  int      // changes left out to bound the number of runs

	Usual time.Duration // the mean downtime of the jittered runs, if the report's run has far less; otherwise 0
}

// Option is one change with its result on the report's seed.
type Option struct {
	Name    string
	Changes []string   // KEY=VALUE, as --set takes them
	Kind    AdviceKind // tells a shorter timeout from a longer one
	Setting bool       // it changes configuration, not the application or a fault
	Impact
	Effect  Effect
	Fatal   string   // the error with which it makes more consumers fail, if it does
	Notes   []string // lint warnings, and costs that the scenario cannot show
	Rollout []string

	ID      answer.FixID
	Faults  []answer.Fault // that it addresses
	Removal bool           // it shows what removing the fault would give, and is nothing to set
}

// Impact is the harm that one run does to a group.
type Impact = impact.Impact

// Effect is the verdict on an option.
type Effect = answer.Effect

// Group returns the advice for a group, or nil.
func (a *Advice) Group(name string) *GroupAdvice {
	for i := 0; a != nil && i < len(a.Groups); i++ {
		if a.Groups[i].Group == name {
			return &a.Groups[i]
		}
	}
	return nil
}
