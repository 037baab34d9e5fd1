// Package harm attributes a run's downtime, evictions and rebalances to the faults in its trace.
//
// An unconsumed partition is charged to the fault of the member that owns it. Any other is charged to the members that
// block the current rebalance, then to the fault that left it idle while the group was Stable, then to a member that is too
// busy to take its assignment, and otherwise to the latest trigger. While no process runs, it is charged to the last exit.
// An eviction is charged to what kept the member from responding. Faults are ranked by that harm, and by the time in which
// their members work in vain.
package harm

import (
	"cmp"
	"slices"
	"time"

	"simulate/internal/answer"
	"simulate/internal/stable"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
	"simulate/sim/trace"
)

// Noticeable is the length from which an outage, a batch or a callback counts by itself. A routine rebalance takes
// about one heartbeat interval.
const Noticeable = 10 * time.Second

// Occurrence is one fault at one time.
type Occurrence struct {
	Kind      answer.Fault
	Who       string        // the process; "" for a fault of the group or the cluster
	At, Until clock.Time    // Until is clock.Never if the fault has no end
	Verb      string        // of the scenario's event, if one did it
	By        string        // a probe, an autoscaler or another source of events
	Detail    string        // the text of the trace event: a callback's name, a reason to sleep, an error
	Returned  bool          // the process exited and started again
	Rejects   bool          // of slow or failed writes: no offset commit succeeds
	OneBroker bool          // of a network drop: the process could still reach the other brokers
	Restored  bool          // a new coordinator loaded the member although it had left
	During    answer.Fault  // of a failed liveness probe: the fault or long batch that failed it, or ""
	Overdue   bool          // of an exit: the grace period expired, so the kubelet killed the process
	Busy      answer.Fault  // the work that kept the process from closing within its grace period
	CutShort  clock.Time    // when the process exited, if that ended a stall, pause, batch or callback early; otherwise 0
	Probed    bool          // a liveness probe caused that exit
	Deserted  time.Duration // for how long no process of the group ran after this exit
	Downtime  time.Duration

	ownEnd    clock.Time  // of a fault that made a process fail, if Until is the later restart of that process; otherwise 0
	backlogOf *Occurrence // of a long batch: the fault that let its records pile up
	rejoined  clock.Time  // of a restart or a start: when the new process first tried to join; 0 if it has not
	afterCalm bool        // no long batch preceded it
	futile    int         // partitions that count as consumed meanwhile, but make no progress
	score     time.Duration
	rolling   bool          // its event restarts members one after another
	scripted  time.Duration // of a slow assignor, which runs on after the group has stopped waiting for it
}

// For returns the length of the occurrence, or 0 if it has no end.
func (o *Occurrence) For() time.Duration {
	if o.Until == clock.Never {
		return 0
	}
	return o.Until.Sub(o.At)
}

// StartsPod reports whether an occurrence is only the start of a new pod in a deployment.
func (o *Occurrence) StartsPod() bool {
	return o.Kind == answer.Deployment && o.Returned && o.Verb == string(scenario.Rollout) && o.For() == 0
}

// Itself returns the occurrence without the time that a process which it made fail took to restart.
func (o *Occurrence) Itself() *Occurrence {
	own := *o
	own.Until = cmp.Or(o.ownEnd, o.Until)
	return &own
}

// restarted notes the return of a process whose exit the occurrence is, or caused.
func (o *Occurrence) restarted(at clock.Time) {
	o.Returned = true
	if o.Kind.Exits() || o.For() == 0 {
		o.Until = at
	} else if at > o.Until {
		o.ownEnd, o.Until = cmp.Or(o.ownEnd, o.Until), at
	}
}

// ProbedInBatch reports whether a liveness probe restarted the process during a long batch.
func (o *Occurrence) ProbedInBatch() bool { return o.During == answer.SlowBatch }

// Away is the time from the exit of a process until its replacement first tried to join, or 0 if none did.
func (o *Occurrence) Away() time.Duration { return max(0, o.rejoined.Sub(o.At)) }

// Removal is a member that a timeout removed. A member that left after its poll timeout has the Cause trace.Left.
type Removal struct {
	metrics.Eviction
	Of       *Occurrence
	Stranded bool // its process was shut down, and the fault kept it from leaving
	Killed   bool // its grace period expired
}

// BySession reports whether the session timeout alone removed a member.
func BySession(e metrics.Eviction) bool { return e.Cause == trace.SessionExpired && e.PollLimit == 0 }

// ByInterruption reports whether a member's session expired mainly because of a pause or a network drop.
func ByInterruption(e metrics.Eviction) bool {
	interrupts := e.Event.Verb == string(scenario.Pause) || e.Event.Verb == string(scenario.Drop)
	return BySession(e) && interrupts && 2*e.Event.For >= e.At.Sub(e.Heard)
}

// Wait is a stuck rebalance.
type Wait struct {
	*metrics.Stuck
	Of *Occurrence
}

// Fault is all occurrences of one kind in one group, with their harm. The lists are in order of time.
type Fault struct {
	Kind        answer.Fault
	Occurrences []*Occurrence // the most harmful first
	Downtime    time.Duration // partition-time
	LongestStop time.Duration // the most time in one of its outages in which no consumer had a partition
	TotalStop   time.Duration // that time in all of its outages
	InCallbacks time.Duration // the partition-time of the short rebalance callbacks that it caused
	Removals    []Removal
	Overruns    []metrics.Overrun
	Bystanders  int // healthy new members whose join timed out behind it; unlike Removals, they do not decide its fixes
	Waits       []Wait
	Absences    int                 // its stuck periods, in place of Waits, if no other member waited in any
	Failures    []metrics.Failure   // fatal errors
	Errors      []metrics.Failure   // those that the application survived
	Triggered   []metrics.Rebalance // the rebalances that it started
	Prolonged   []metrics.Rebalance // the rebalances that waited for it
	Outages     []metrics.Outage    // those of at least a second that are mostly its work
	Routine     bool                // a deployment, scaling or startup that cost little

	score    time.Duration
	futile   time.Duration
	blockers map[clock.Time]*holdUp // by the start of each prolonged rebalance
}

// holdUp is the part of one fault in a rebalance.
type holdUp struct {
	members []string // the processes that the rebalance waited for
	length  time.Duration
	until   clock.Time
}

// HeldUp returns for how long a rebalance waited for the fault.
func (f *Fault) HeldUp(r *metrics.Rebalance) time.Duration {
	if h := f.blockers[r.At]; h != nil {
		return h.length
	}
	return 0
}

// Earliest returns the first occurrence.
func (f *Fault) Earliest() *Occurrence {
	return slices.MinFunc(f.Occurrences, func(a, b *Occurrence) int { return cmp.Compare(a.At, b.At) })
}

// Worst returns the most harmful occurrence.
func (f *Fault) Worst() *Occurrence { return f.Occurrences[0] }

// Longest returns the length of the longest occurrence that ended.
func (f *Fault) Longest() (longest time.Duration) {
	for _, o := range f.Occurrences {
		longest = max(longest, o.For())
	}
	return longest
}

// Blocks reports whether other members waited noticeably for an affected member. Without a coordinator, they wait for a broker.
func (f *Fault) Blocks() bool {
	long := func(r metrics.Rebalance) bool { return r.For() >= Noticeable }
	return f.Kind != answer.Coordinator && (len(f.Waits) > 0 || slices.ContainsFunc(f.Prolonged, long))
}

// RollingExits counts the occurrences that belong to a rolling restart. They need another fix than crashes.
func (f *Fault) RollingExits() (n int) {
	for _, o := range f.Occurrences {
		if o.rolling {
			n++
		}
	}
	return n
}

// Blame summarises the fault for a finding.
func (f *Fault) Blame() *answer.Blame {
	b := &answer.Blame{Fault: f.Kind, During: f.Worst().During, Downtime: f.Downtime, Futile: f.futile, Blocking: len(f.Waits) > 0}
	b.Longest = f.Longest()
	b.Stale = f.Kind.Exits() && (!f.Kind.Planned() || len(f.Removals) > 0)
	b.Rolling = f.Kind == answer.Crash && f.RollingExits() == len(f.Occurrences)
	seen := map[string]bool{"": true}
	stopsAny := slices.ContainsFunc(f.Occurrences, func(o *Occurrence) bool { return !o.StartsPod() })
	for _, o := range f.Occurrences {
		if replacement := stopsAny && o.StartsPod(); !seen[o.Who] && !replacement {
			seen[o.Who], b.Members = true, append(b.Members, o.Who)
		}
	}
	apart := func(o *Occurrence) bool { return o.At.Sub(f.Worst().At).Abs() > Noticeable }
	b.Shared = f.Kind == answer.Stall && len(b.Members) > 2 && !slices.ContainsFunc(f.Occurrences, apart)
	for _, r := range f.Removals {
		if r.Healthy {
			b.HealthyEvictions++
			b.BySession = b.BySession || BySession(r.Eviction)
		}
	}
	return b
}

// Faults has the faults of each group, by its name. The most harmful comes first.
type Faults map[string][]*Fault

// Of returns the faults of a group. For a summary whose trace was not followed, it uses the summary's own evidence.
func (all Faults) Of(g *metrics.Group) []*Fault {
	if faults, followed := all[g.Name]; followed {
		return faults
	}
	l := newLedger(g, new(group))
	l.chargeEvents()
	rest := l.fault(l.unknown)
	rest.Downtime, rest.Outages = g.Downtime, g.Outages
	return l.ranked()
}

// Blockers returns the faults that a rebalance waited for, each with the members that had it then.
func (all Faults) Blockers(group string, r *metrics.Rebalance) (list []*answer.Blame) {
	for _, f := range all[group] {
		if h := f.blockers[r.At]; h != nil {
			list = append(list, &answer.Blame{Fault: f.Kind, Members: h.members})
		}
	}
	return list
}

// During returns the faults that were in progress between two times, each with the members that had it then.
func (all Faults) During(group string, from, to clock.Time) (list []*answer.Blame) {
	for _, f := range all[group] {
		var blame *answer.Blame
		for _, o := range f.Occurrences {
			if o.For() == 0 || overlap(o.At, o.Until, from, to) == 0 {
				continue
			}
			if blame == nil {
				blame = &answer.Blame{Fault: f.Kind}
				list = append(list, blame)
			}
			if o.Who != "" && !slices.Contains(blame.Members, o.Who) {
				blame.Members = append(blame.Members, o.Who)
			}
		}
	}
	return list
}

// Behind returns the fault that blocked one stuck rebalance, from the summary's own evidence.
func Behind(g *metrics.Group, s *metrics.Stuck) *Fault {
	faults := Faults(nil).Of(g)
	i := slices.IndexFunc(faults, func(f *Fault) bool {
		return slices.ContainsFunc(f.Waits, func(w Wait) bool { return w.Since == s.Since })
	})
	return faults[max(0, i)]
}

// ledger collects the harm of one group.
type ledger struct {
	*group
	summary *metrics.Group
	faults  []*Fault
	listed  map[*Occurrence]bool
	unknown *Occurrence
	waits   []Wait  // of all faults
	idle    []claim // at the time that chargeDowntime has reached
}

func newLedger(summary *metrics.Group, g *group) *ledger {
	return &ledger{group: g, summary: summary, listed: map[*Occurrence]bool{}, unknown: &Occurrence{Kind: answer.Unknown}}
}

// fault returns the fault that an occurrence belongs to, and lists the occurrence there.
func (l *ledger) fault(o *Occurrence) *Fault {
	i := slices.IndexFunc(l.faults, func(f *Fault) bool { return f.Kind == o.Kind })
	if i < 0 {
		i, l.faults = len(l.faults), append(l.faults, &Fault{Kind: o.Kind, blockers: map[clock.Time]*holdUp{}})
	}
	if f := l.faults[i]; !l.listed[o] {
		l.listed[o], f.Occurrences = true, append(f.Occurrences, o)
	}
	return l.faults[i]
}

// charge adds harm to an occurrence, as a time for which the whole group would have to stop to do as much.
func (l *ledger) charge(o *Occurrence, groupTime time.Duration) *Fault {
	f, weight := l.fault(o), groupTime*time.Duration(max(1, l.summary.Partitions))
	o.score, f.score = o.score+weight, f.score+weight
	return f
}

// What a harm weighs beside downtime, as a time for which the whole group stops.
const (
	rebalanceWeight = 100 * time.Millisecond // only breaks ties
	evictionWeight  = Noticeable
	crashLoopWeight = evictionWeight // a longer session timeout cannot cure an eviction until the loop has ended
	failureWeight   = time.Minute
)

// chargeEvents attributes evictions, fatal errors, rebalances and stuck rebalances.
func (l *ledger) chargeEvents() {
	blockers := map[string]*Occurrence{} // by process
	for i := range l.summary.Stuck {
		s := &l.summary.Stuck[i]
		o, weight := l.blocker(s).root(), rebalanceWeight
		if i == 0 && StuckAtStartup(l.summary) { // downtime leaves the startup out
			weight = s.For()
		}
		f := l.charge(o, weight)
		f.Waits, l.waits, blockers[o.Who] = append(f.Waits, Wait{s, o}), append(l.waits, Wait{s, o}), o
	}
	for _, f := range l.faults {
		if !slices.ContainsFunc(f.Waits, func(w Wait) bool { return !l.onlyAbsence(w.Until - 1) }) {
			f.Absences, f.Waits = len(f.Waits), nil
		}
	}
	for _, e := range Timeouts(l.summary) {
		o, weight := cmp.Or(l.removals[moment{string(e.Member), e.At}], blockers[e.Who], l.unknown), rebalanceWeight
		if e.Healthy {
			weight = evictionWeight
		}
		if f := l.charge(o, weight); e.Healthy && e.Cause == trace.NewMemberExpired && o.Who != "" && o.Who != e.Who {
			f.Bystanders++
		} else {
			f.Removals = append(f.Removals, Removal{e, o, l.stranded[e.Member], l.killed[e.Member]})
		}
	}
	failed := map[*Occurrence]bool{}
	for _, e := range l.summary.FatalErrors() {
		o, weight := cmp.Or(l.errors[moment{e.Who, e.At}], l.unknown), failureWeight
		if failed[o] { // each restart fails again until the fault is over, and the downtime has that cost
			weight = rebalanceWeight
		}
		failed[o] = true
		f := l.charge(o, weight)
		f.Failures = append(f.Failures, e)
	}
	for _, e := range l.summary.Survived() {
		f := l.fault(cmp.Or(l.errors[moment{e.Who, e.At}], l.unknown))
		f.Errors = append(f.Errors, e)
	}
	for i, r := range l.summary.Rebalances {
		o := l.unknown
		if i < len(l.rebalances) {
			o = cmp.Or(l.rebalances[i], o)
		}
		f := l.charge(o, rebalanceWeight)
		f.Triggered = append(f.Triggered, r)
	}
}

// root returns the fault to charge for an occurrence. Working off a backlog is part of the fault that built it up.
func (o *Occurrence) root() *Occurrence { return cmp.Or(o.backlogOf, o) }

func (l *ledger) ranked() []*Fault {
	for _, f := range l.faults {
		stable.Sort(f.Occurrences, func(a, b *Occurrence) int { return cmp.Compare(b.score, a.score) })
		if len(f.Removals) > 0 && f.IsCrashLoop() {
			l.charge(f.Worst(), crashLoopWeight)
		}
		if i := slices.Index(f.Occurrences, l.blips); i > 0 { // their sum is not one more pause, nor the first
			f.Occurrences = slices.Delete(f.Occurrences, i, i+1)
		}
	}
	stable.Sort(l.faults, func(a, b *Fault) int { return cmp.Compare(b.score, a.score) })
	return l.faults
}

// Timeouts returns the members of a group that any timeout removed, in order of time.
func Timeouts(g *metrics.Group) []metrics.Eviction {
	list := slices.Clone(g.Evictions)
	for _, l := range g.Leaves {
		if l.PollTimeout {
			list = append(list, metrics.Eviction{
				At: l.At, Member: l.Member, Who: l.Who, Cause: trace.Left, Alive: true, Healthy: l.Healthy, Busy: l.Busy, PollLimit: l.PollLimit,
			})
		}
	}
	stable.Sort(list, func(a, b metrics.Eviction) int { return cmp.Compare(a.At, b.At) })
	return list
}

// Troubles reports whether the fault did enough harm to need a fix.
func (f *Fault) Troubles() bool {
	long := slices.ContainsFunc(f.Outages, func(o metrics.Outage) bool { return o.For() >= Noticeable })
	unplannedRestart := f.Kind == answer.LivenessProbe
	return !f.Routine && (long || unplannedRestart || len(f.Removals)+len(f.Waits)+len(f.Failures) > 0 || len(f.Triggered) > startLeaveReturn)
}

// startLeaveReturn is the number of rebalances in a run in which one member restarts.
const startLeaveReturn = 3

// Flaps reports whether one consumer is restarted again and again outside a deployment.
func (f *Fault) Flaps() bool {
	_, times := f.MostRestarted()
	return times > startLeaveReturn
}

// MostRestarted returns the consumer that is restarted most often outside a deployment.
func (f *Fault) MostRestarted() (who string, times int) {
	restarts := map[string]int{}
	for _, o := range f.Occurrences {
		if o.Verb != string(scenario.Restart) {
			continue
		}
		if restarts[o.Who]++; restarts[o.Who] > times {
			who, times = o.Who, restarts[o.Who]
		}
	}
	return who, times
}
