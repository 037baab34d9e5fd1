package reproduce

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/internal/faultdetail"
	"simulate/internal/kafka"
	"simulate/internal/remedy"
	"simulate/sim/scenario"
)

// A stall counts as downtime, but a long batch does not: its records are being processed. If members keep missing their
// deadline, the search therefore tries a backlog with ordinary batches in place of the stalls.

// leastOverruns is how many missed deadlines suggest that every batch is long.
const leastOverruns = 3

const usualRejoin = 3 * time.Second // one default heartbeat interval

// withRepeats gives each poll timeout its own fault. In a client log without joins, the classifier may report only the first.
func (x *selected) withRepeats(faults []incident.Fault, c *choices) (all []incident.Fault) {
	for _, f := range faults {
		i := slices.IndexFunc(x.log.clients, func(c *clientFacts) bool { return c.name == f.Client && slices.Contains(c.pollTimeouts, f.At) })
		if i < 0 || !x.group.ClientView || f.Symptom != incident.SymptomPollTimeout || f.Until != logs.NoTime || f.UsesConsumerProtocol() {
			all = append(all, f)
			continue
		}
		if slices.ContainsFunc(all, func(o incident.Fault) bool { return victim(&o) == victim(&f) && o.At == f.At }) {
			continue
		}
		client := x.log.clients[i]
		interval := cmp.Or(client.pollInterval, kafka.DefaultPollInterval)
		var batch time.Duration
		add := func() {
			if batch > 0 {
				f.Since, f.Until, c.pollLoop = f.At.Add(-interval), f.At.Add(batch-interval), true
			}
			all = append(all, f)
			f.Since, f.Until = logs.NoTime, logs.NoTime
		}
		for _, next := range client.pollTimeouts {
			gap := next.Sub(f.At)
			if gap <= interval+usualRejoin || next > x.group.To { // another line about the same timeout, or another incident
				continue
			}
			// In a loop, the next timeout comes one batch and one rejoin later. A longer gap may include healthy polls.
			if batch = gap - usualRejoin; gap > 2*interval {
				batch = 0
			}
			add()
			f.At = next
		}
		add()
	}
	return all
}

// overruns returns the faults in which a member was busy for so long that it lost its membership, and then returned.
func (d *draft) overruns() (all []incident.Fault) {
	for i := range d.story.faults {
		f := &d.story.faults[i]
		timedOut := f.Symptom < incident.SymptomUnusedID || diagnosis.LeftAtPollTimeout(*f)
		removed := timedOut && d.choices.pick(f) == incident.FaultSlow && !f.Callback && !diagnosis.Awaited(f)
		if removed && f.Detail != faultdetail.Blocked && f.Detail != faultdetail.BackOff && since(f.Since, f.Until) > 0 {
			all = append(all, *f)
		}
	}
	return all
}

// polledInTime reports whether the members of some faults had all stayed for longer than one overlong batch allows.
func (t *trial) polledInTime(faults []incident.Fault) bool {
	guessed := slices.ContainsFunc(t.draft.fleets, func(f *fleet) bool {
		s := f.setting(maxPollInterval)
		return s.key == "" || s.origin != observed && s.origin != given
	})
	// A stay that recurs, or that is a whole number of minutes, may be the real poll interval.
	wholeMinutes := func(f incident.Fault) bool { return since(f.Since, f.At)%time.Minute < time.Second }
	if guessed && (!atOneTime(faults) || slices.ContainsFunc(faults, wholeMinutes)) {
		return false
	}
	var longest time.Duration
	for _, f := range t.fleets {
		stay := cmp.Or(f.Plan.Config.MaxPollInterval, f.Plan.Config.SessionTimeout) + 2*usualRejoin
		if f.Static { // it does not leave, so its session has to expire too
			stay += f.Plan.Config.SessionTimeout
		}
		longest = max(longest, stay)
	}
	return !slices.ContainsFunc(faults, func(f incident.Fault) bool {
		return f.Symptom == incident.SymptomNotRejoined || since(f.Since, f.At) <= longest
	})
}

// hidesLongBatches reports whether stalls stand in for several slow members. Their batches are then probably long all the time,
// and the second round of a cooperative rebalance can time out in a way that no run without load shows.
func (d *draft) hidesLongBatches() bool {
	slow := map[string]bool{}
	for _, a := range d.acts {
		if a.do == scenario.Stall && a.lasts >= diagnosis.NoticeableWait { // a shorter one only imitates a wait for a heartbeat
			slow[a.who] = true
		}
	}
	return d.choices.batch == 0 && (len(slow) > 1 || slow[d.anyMember()] || len(slow) > 0 && d.choices.severalLate)
}

// loggedBatch returns the length of a batch if the logs show that batches are the cause, or 0.
func (s *story) loggedBatch() time.Duration {
	if len(s.ranked) == 0 || s.ranked[0][0].Detail != faultdetail.Batches {
		return 0
	}
	return s.ranked[0][0].For
}

// tryBatches prefers ordinary batches to stalls if they fit the log as well.
func (s *search) tryBatches() {
	d := s.best.draft
	if batch := s.story.loggedBatch(); batch > 0 {
		s.preferBatches(choices{batch: batch})
		return
	}
	overruns := d.overruns()
	if s.best.polledInTime(overruns) { // their ordinary batches are short
		return
	}
	var busy []time.Duration
	for _, f := range overruns {
		busy = append(busy, since(f.Since, f.Until))
	}
	// An assumed library may stand for one that has batches.
	unbatched := slices.ContainsFunc(d.fleets, func(f *fleet) bool { return !f.profile().Has(remedy.RecordsKey) && f.client.origin != assumed })
	if len(busy) < leastOverruns || unbatched && !d.choices.pollLoop {
		return
	}
	shortest := slices.Min(busy)
	if s.story.sketch && median(busy) > shortest*3/2 { // there is no timeline that could refute it
		return
	}
	// A cooperative member with auto-commit needs two batches to rejoin.
	s.preferBatches(choices{batch: shortest}, choices{batch: shortest / 2, assignors: cooperative})
}

// inventsCallback reports whether a slow revoke callback stands in for time that a Java member's own log shows elsewhere.
func (d *draft) inventsCallback() bool {
	mayBeCallback := func(f incident.Fault) bool {
		return f.Symptom == incident.SymptomNotRejoined && (f.Library != logs.Java || f.Detail != incident.NoDetail) || f.Callback
	}
	hasCallback := d.has(func(a act) bool { return a.do == scenario.SlowRevoke })
	return d.story.consumer && hasCallback && !slices.ContainsFunc(d.story.faults, mayBeCallback)
}

// callbacksStandIn reports whether a few slow revoke callbacks only imitate a race in a series of stalls. The rebalance
// timeout can remove a Java member just before its own poll timeout does, but a stall in a run always ends in the latter.
func (d *draft) callbacksStandIn() bool {
	const stallsPerCallback = 3
	count := map[scenario.Verb]int{}
	for _, a := range d.acts {
		count[a.do]++
	}
	logged := slices.ContainsFunc(d.story.faults, func(f incident.Fault) bool { return f.Callback || f.Detail == faultdetail.Revoking })
	return !logged && !d.story.consumer && count[scenario.Stall] > stallsPerCallback*count[scenario.SlowRevoke]
}

// preferBatches takes the best of some variants with batches, unless the stalls explain the log better.
func (s *search) preferBatches(variants ...choices) {
	stalls, c := s.best, s.best.draft.choices
	s.best = nil
	// Without a logged expiry, a short session only suited the stalls. It would size the advised batch.
	if !slices.ContainsFunc(s.story.lives, func(l *life) bool { return l.end == expired }) {
		c.session = 0
	}
	for _, variant := range variants {
		c.assignors = cmp.Or(variant.assignors, c.assignors)
		for _, percent := range []time.Duration{100, 102, 98} { // a heartbeat can race with the end of a batch
			if c.batch = variant.batch * percent / 100; !s.fits() {
				s.settle(begin(s.story, c))
			}
		}
	}
	refuted := s.story.loggedBatch() > 0 || stalls.draft.inventsCallback()
	if s.best == nil || !refuted && stalls.score.rough().less(s.best.score.rough()) {
		s.best = stalls
	}
}

// useBatches replaces the draft's stalls by records that take as long.
func (d *draft) useBatches() {
	d.take(func(a act) bool {
		standIn := a.do == scenario.SlowRevoke || a.do == scenario.SlowAssign || a.do == scenario.HoldLeaderSync
		return a.fault == incident.FaultSlow || standIn && d.story.loggedBatch() > 0
	})
	for _, f := range d.fleets {
		if f.setting(remedy.RecordsKey).key == "" && f.profile().Has(remedy.RecordsKey) && f.profile().Config.MaxPollRecords > 0 {
			records := strconv.Itoa(f.profile().Config.MaxPollRecords)
			f.settings = append(f.settings, setting{remedy.RecordsKey, records, assumed, "the client's default"})
		}
		f.settings = set(f.settings, setting{"auto.offset.reset", `"earliest"`, derived, "the consumers start on the backlog"})
	}
}

// writeBatches writes the processing time of a fleet.
func (d *draft) writeBatches(b *strings.Builder, f *fleet) {
	records, _ := strconv.Atoi(f.setting(remedy.RecordsKey).value) // the loader rejects anything else
	each := (d.choices.batch / time.Duration(max(records, 1))).Round(time.Microsecond)
	fmt.Fprintf(b, "per-record = %q  # derived: a full batch takes %s\n", remedy.Span(each), d.choices.batch.Round(shortJoin))
}
