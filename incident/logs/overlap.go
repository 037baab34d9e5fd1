package logs

import (
	"context"
	"math"
	"slices"
	"time"

	stored "simulate/internal/snapshot"
	"simulate/sim/wire"
)

// overlap keeps the records of __consumer_offsets from repeating what a broker's log says. The log has the reasons, so it
// counts wherever it covers a group, and the records add the times of commits to its removals.
type overlap struct {
	groups   map[string]*coverage
	removals map[wire.MemberID][]removal // that the records leave to the logs
	streamed map[string]int32            // by group, the source of its latest line in a log that cannot be read twice
}

// coverage is what other sources say about a group.
type coverage struct {
	periods     []period
	generations map[int32]Instant // the first few generations or epochs, to compare clocks
}

type period struct {
	source   int32
	from, to Instant
}

type removal struct {
	*stored.Change
	at Instant
}

const (
	noSource       = math.MinInt32
	mostCovered    = 100_000 // groups
	mostCompared   = 100     // generations of a group
	clockTolerance = 2 * time.Second
	zoneStep       = 15 * time.Minute
	widestZone     = 14 * time.Hour
)

// ofCoordinator reports whether a broker logged an event about the members or the rebalances of a group.
func ofCoordinator(e *Event) bool {
	return !e.Recorded && e.Group != "" && e.At != NoTime && e.Kind < ClientError && e.Kind != GroupObserved &&
		(e.Kind < Elected || e.Kind >= ConsumerJoined)
}

// findOverlap reads the log files ahead of time.
func (r *Reader) findOverlap(ctx context.Context) (*overlap, error) {
	o := &overlap{groups: map[string]*coverage{}, removals: map[wire.MemberID][]removal{}, streamed: map[string]int32{}}
	var paths []string
	for _, s := range slices.Concat(r.waiting, r.active) {
		if s.rereadable() {
			paths = append(paths, s.path)
		}
	}
	if paths == nil {
		return o, nil
	}
	options := r.options
	options.Cluster, options.Follow = nil, false
	ahead, err := Open(paths, nil, options)
	if err != nil {
		return nil, err
	}
	return o, ahead.Each(ctx, func(e *Event) error {
		if !ofCoordinator(e) {
			return nil
		}
		c := o.extend(e.Group, e.Place.Source, e.At)
		if c != nil && (e.Kind == Completing || e.Kind == EpochBumped) && len(c.generations) < mostCompared {
			c.generations[e.Generation] = e.At
		}
		return nil
	})
}

func (s *stream) rereadable() bool {
	if s.stdin != nil || s.survey.snapshot {
		return false
	}
	info, err := s.system.stat(s.path)
	return err == nil && info.Mode().IsRegular()
}

// extend notes that a source covers a group until a time. It returns nil if there are too many groups.
func (o *overlap) extend(group string, source int32, at Instant) *coverage {
	c := o.groups[group]
	if c == nil && len(o.groups) >= mostCovered {
		return nil
	} else if c == nil {
		c = &coverage{generations: map[int32]Instant{}}
		o.groups[group] = c
	}
	if n := len(c.periods); n > 0 && c.periods[n-1].source == source {
		c.periods[n-1].to = max(c.periods[n-1].to, at)
	} else if i := slices.IndexFunc(c.periods, func(p period) bool { return p.source == source }); i >= 0 && n >= mostCompared {
		c.periods[i].to = max(c.periods[i].to, at) // two copies of a log alternate
	} else {
		c.periods = append(c.periods, period{source, at, at})
	}
	return c
}

// cover keeps a later snapshot from repeating the changes of this one.
func (o *overlap) cover(s *stored.Snapshot, index int32, shift time.Duration) {
	source := -1 - index // the logs were numbered by another reader
	for i := range s.Changes {
		if c := &s.Changes[i]; c.Kind != stored.Sampled {
			o.extend(c.Group, source, Instant(millis(c.AtMs)).Add(shift))
		}
	}
}

// align returns how far the clock of the logs is ahead of UTC, as far as a generation that both have shows it. A record
// can be older than its line, so the logs' coverage is extended to the records of their generations.
func (o *overlap) align(s *stored.Snapshot) (shift time.Duration) {
	found := false
	for i := range s.Changes {
		c := &s.Changes[i]
		logged := o.groups[c.Group]
		if logged == nil || c.Kind != stored.Generation && c.Kind != stored.Epoch {
			continue
		}
		recorded := Instant(millis(c.AtMs))
		at, ok := logged.generations[c.Number]
		zone := at.Sub(recorded).Round(zoneStep)
		if !ok || zone.Abs() > widestZone || (at.Sub(recorded)-zone).Abs() > clockTolerance || found && zone != shift {
			continue
		}
		shift, found = zone, true
		if recorded = recorded.Add(shift); !o.covers(c.Group, recorded) {
			logged.periods = append(logged.periods, period{noSource, recorded, recorded})
		}
	}
	return shift
}

// covers reports whether another source tells what happened to a group at a time.
func (o *overlap) covers(group string, at Instant) bool {
	const lag = 250 * time.Millisecond // of a record after its line
	c := o.groups[group]
	return c != nil && slices.ContainsFunc(c.periods, func(p period) bool { return at >= p.from && at <= p.to.Add(lag) })
}

// repeats adds the records' evidence to a logged removal, and reports whether an event from records repeats a log that
// could not be read ahead of time.
func (r *Reader) repeats(e *Event) bool {
	o := r.overlap
	switch {
	case o == nil:
	case e.Recorded:
		source, ok := o.streamed[e.Group]
		return ok && e.Kind != GroupObserved && (r.Sources[source].Until == NoTime || e.At <= r.Sources[source].Until.Add(time.Second))
	case ofCoordinator(e):
		if (r.options.Follow || !o.covers(e.Group, e.At)) && len(o.streamed) < mostCovered {
			o.streamed[e.Group] = e.Place.Source
		}
		o.addEvidence(e)
	}
	return false
}

func (o *overlap) addEvidence(e *Event) {
	if e.Kind != MemberFailed && e.Kind != MemberLeft && e.Kind != ConsumerFenced && e.Kind != ConsumerLeft {
		return
	}
	for _, r := range o.removals[e.Member] {
		if r.at < e.At.Add(-clockTolerance) || r.Group != e.Group {
			continue
		}
		if e.Details == nil {
			e.Details = detailsOf(r.Member)
		}
		removed := *r.Change
		if removed.AtMs -= r.at.Sub(e.At).Milliseconds(); removed.LastCommitMs > 0 && removed.LastCommitMs <= removed.AtMs {
			removed.OthersCommitMs = min(removed.OthersCommitMs, removed.AtMs)
			e.Inference = &Inference{Silent: millis(removed.AtMs - removed.LastCommitMs), Evidence: removed.Silence()}
		}
		return
	}
}
