package reproduce

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/incident"
	"simulate/internal/remedy"
)

// A stall counts as downtime, but a long batch does not: its records are being processed. If members keep missing their
// deadline, the search therefore tries a backlog with ordinary batches in place of the stalls.

// leastOverruns is how many missed deadlines suggest that every batch is long.
const leastOverruns = 3

// overruns returns how long members were busy from a join until they returned, each time that it cost their membership.
func (d *draft) overruns() (all []time.Duration) {
	for i := range d.story.faults {
		f := &d.story.faults[i]
		removed := f.Symptom < incident.SymptomUnusedID && d.choices.pick(f) == incident.FaultSlow && !f.Callback
		if busy := since(f.Since, f.Until); removed && busy > 0 {
			all = append(all, busy)
		}
	}
	return all
}

// tryBatches prefers ordinary batches to stalls if they fit the log as well.
func (s *search) tryBatches() {
	d := s.best.draft
	busy := d.overruns()
	if len(busy) < leastOverruns || slices.ContainsFunc(d.fleets, func(f *fleet) bool { return !f.profile().Has(remedy.RecordsKey) }) {
		return
	}
	shortest := slices.Min(busy)
	if s.story.sketch && median(busy) > shortest*3/2 { // there is no timeline that could refute it
		return
	}
	stalls, c := s.best, d.choices
	s.best = nil
	// A cooperative member with auto-commit needs two batches to rejoin. A heartbeat can race with the end of a batch.
	for _, variant := range []choices{{batch: shortest}, {batch: shortest / 2, assignors: cooperative}} {
		c.assignors = cmp.Or(variant.assignors, c.assignors)
		for _, percent := range []time.Duration{100, 102, 98} {
			if c.batch = variant.batch * percent / 100; !s.fits() {
				s.settle(begin(s.story, c))
			}
		}
	}
	if s.best == nil || stalls.score.rough().less(s.best.score.rough()) {
		s.best = stalls
	}
}

// useBatches replaces the draft's stalls by records that take as long.
func (d *draft) useBatches() {
	d.take(func(a act) bool { return a.fault == incident.FaultSlow })
	for _, f := range d.fleets {
		if f.setting(remedy.RecordsKey).key == "" {
			records := strconv.Itoa(f.profile().Config.MaxPollRecords)
			f.settings = append(f.settings, setting{remedy.RecordsKey, records, assumed, "the client's default"})
		}
		f.settings = set(f.settings, setting{"auto.offset.reset", `"earliest"`, derived, "the consumers start on the backlog"})
	}
}

// backlog keeps the members of a draft with batches busy.
const backlog = 1_000_000_000

// writeBatches writes the processing time of a fleet.
func (d *draft) writeBatches(b *strings.Builder, f *fleet) {
	records, _ := strconv.Atoi(f.setting(remedy.RecordsKey).value) // the loader rejects anything else
	each := (d.choices.batch / time.Duration(max(records, 1))).Round(time.Microsecond)
	fmt.Fprintf(b, "per-record = %q  # derived: a full batch takes %s\n", remedy.Span(each), d.choices.batch.Round(shortJoin))
}
