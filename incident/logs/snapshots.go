package logs

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"simulate/incident/logs/internal/timestamp"
	stored "simulate/internal/snapshot"
)

// addCluster makes Options.Cluster a source.
func (r *Reader) addCluster() {
	c := r.options.Cluster
	if c == nil {
		return
	}
	source := &Source{Name: c.Name, First: NoTime, Last: NoTime, Until: NoTime, snapshot: c}
	r.waiting = append(r.waiting, &stream{
		source: source, index: int32(len(r.Sources)), survey: survey{snapshot: true}, calendar: timestamp.NewCalendar(nil, 0),
		first: NoTime, key: NoTime, from: NoTime, to: NoTime, written: NoTime,
	})
	r.Sources = append(r.Sources, source)
}

// openSnapshot reads a snapshot or a dump of __consumer_offsets, unless the source has it already.
func (s *stream) openSnapshot(ctx context.Context, plain io.Reader, r *Reader) (err error) {
	if s.source.snapshot == nil {
		if s.source.snapshot, err = stored.Read(s.source.Name, plain); err != nil {
			return err
		}
	}
	c := s.source.snapshot
	if r.overlap == nil {
		if r.overlap, err = r.findOverlap(ctx); err != nil {
			return err
		}
	}
	t := newTranslator(c, s.index, r.overlap)
	t.start()
	t.translate(c.Changes, 0)
	t.finish()
	r.overlap.cover(c, s.index, t.shift)
	if t.shift != 0 {
		s.source.addWarning(fmt.Sprintf("the logs' clock is %s from UTC, so the records' times were shifted to it", t.shift))
	}
	s.warnOfSnapshot(c, r.options.Groups)
	if fromMs := completeFrom(c, r.options.Groups); fromMs > 0 { // also if the logs have all of its changes
		s.cover(t.instant(fromMs))
	}
	if s.cover(t.instant(c.TakenMs)); r.options.Follow && c.Next != nil {
		t.sample = func() (*stored.Snapshot, error) { return c.Next(ctx) }
	}
	s.source.Lines, s.source.Records, s.events = int64(len(c.Changes)), int64(len(c.Changes)), t
	return nil
}

// completeFrom returns the time from which a snapshot has the history of all selected groups, or 0 if it has none.
func completeFrom(c *stored.Snapshot, selected []string) (fromMs int64) {
	for i := range c.Groups {
		if g := &c.Groups[i]; Matches(selected, g.Name) {
			fromMs = max(fromMs, g.HistoryFromMs)
		}
	}
	return fromMs
}

// Subscription returns how many partitions a group subscribes to, and how many members it last had. Both are 0 unless the
// source is a cluster or a snapshot that has all of the group's topics.
func (s *Source) Subscription(group string) (partitions, members int) {
	c := s.snapshot
	if c == nil || c.Group(group) == nil {
		return 0, 0
	}
	last, seen := c.LastMembers(c.Group(group)), map[string]bool{}
	for i := range last {
		for _, name := range last[i].Topics {
			if seen[name] {
				continue
			}
			at := slices.IndexFunc(c.Topics, func(t stored.Topic) bool { return t.Name == name })
			if at < 0 || c.Topics[at].Partitions <= 0 {
				return 0, 0
			}
			seen[name], partitions = true, partitions+c.Topics[at].Partitions
		}
	}
	return partitions, len(last)
}

// warnOfSnapshot says what could not be read, and where the history of the selected groups was cut.
func (s *stream) warnOfSnapshot(c *stored.Snapshot, selected []string) {
	for _, note := range c.Notes {
		s.source.addWarning(note)
	}
	var latest *stored.Group
	cut := 0
	for i := range c.Groups {
		if g := &c.Groups[i]; g.HistoryCut != "" && Matches(selected, g.Name) {
			if cut++; latest == nil || g.HistoryFromMs > latest.HistoryFromMs {
				latest = g
			}
		}
	}
	switch {
	case cut == 1:
		s.source.addWarning(latest.Name + ": " + latest.Cut())
	case cut > 1:
		s.source.addWarning(fmt.Sprintf("%d groups lack older history; for %s, %s", cut, latest.Name, latest.Cut()))
	}
}

// lineOf returns the line of a change. For a cluster, that is its line in the file that --save writes.
func lineOf(c *stored.Change, index int) int64 { return cmp.Or(c.Line, int64(index)+2) }

// quoteSnapshot describes the changes at some places, which are sorted.
func quoteSnapshot(s *stored.Snapshot, places []Place, quotes map[Place]string) {
	for i := range s.Changes {
		c := &s.Changes[i]
		at, ok := slices.BinarySearchFunc(places, lineOf(c, i), func(p Place, line int64) int { return cmp.Compare(p.Line, line) })
		if ok && len(quotes[places[at]]) < maxText { // one record can have several changes
			quotes[places[at]] = strings.TrimPrefix(quotes[places[at]]+". "+c.Describe(), ". ")
		}
	}
}

// sampleInterval is the time between two descriptions of a cluster that is followed.
const sampleInterval = time.Second

func (t *translator) next(e *Event) error {
	if len(t.events) == 0 && t.sample != nil && time.Since(t.sampledAt) >= sampleInterval {
		next, err := t.sample()
		if t.sampledAt = time.Now(); err != nil {
			return err
		} else if next != nil {
			index := len(t.snapshot.Changes)
			t.translate(t.snapshot.Observe(next), index)
		}
	}
	switch {
	case len(t.events) > 0:
		*e, t.events[0], t.events = *t.events[0], nil, t.events[1:]
		return nil
	case t.sample != nil:
		return errIdle
	}
	return io.EOF
}
