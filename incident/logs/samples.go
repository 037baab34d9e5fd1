package logs

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"simulate/incident/logs/internal/messages"
	"simulate/incident/logs/internal/timestamp"
	"simulate/internal/stable"
	"simulate/sim/wire"
)

// maxSamples is how many samples of one source are read: they are sorted, since a scrape has them by metric.
const maxSamples = 1 << 20

// samples are what somebody saw of groups from time to time: scrapes of metrics as Prometheus and OpenMetrics write them, one after
// the other, and what kafka-consumer-groups printed.
type samples struct {
	list []Event
	left int // how many are still to be handed out
}

func (s *samples) next(e *Event) error {
	if s.left == 0 {
		return io.EOF
	}
	*e = s.list[len(s.list)-s.left]
	s.left--
	return nil
}

// hasSamples reports whether the begin of a source is one of samples, and not of a log.
func hasSamples(head []byte) bool {
	n := 0
	for line := range bytes.Lines(head) {
		line = bytes.TrimSpace(line)
		if bytes.HasPrefix(line, []byte("# TYPE ")) || bytes.HasPrefix(line, []byte("# HELP ")) || tableOf(line) != nil {
			return true
		}
		if _, _, ok := noticeOf(line); ok {
			return true
		}
		if _, ok := metricOf(line); ok {
			return true
		}
		if n++; n == 50 {
			break
		}
	}
	return false
}

// sampler reads samples of one source.
type sampler struct {
	names    *messages.Names
	calendar *timestamp.Calendar
	list     []Event
	place    Place
	at       Instant // of what has no time of its own: the last line with a date, or when the file was written
	zoned    bool
	source   *Source
	cliTables
	counts  []stateCount
	dropped int
}

// samplesOf reads all of a source.
func (r *Reader) samplesOf(s *stream, source io.Reader) (*samples, error) {
	p := &sampler{names: r.names, calendar: s.calendar, at: s.written, zoned: s.written != NoTime}
	p.source, p.pending, p.latest = s.source, map[string]int{}, map[string]*snapshot{}
	lines := newLines(source)
	for {
		line, err := lines.next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, err
		}
		s.source.Lines++
		p.place = Place{Source: s.index, Line: lines.number}
		p.line(bytes.TrimSpace(line))
	}
	p.inferStable()
	if n := p.attribute(); n > 0 {
		s.source.addWarning(fmt.Sprintf("broker metrics count groups by state but do not name them (scrapes skipped: %d)", n))
	}
	if p.dropped > 0 {
		s.source.addWarning(fmt.Sprintf("read the first %d samples and skipped %d; split the file", maxSamples, p.dropped))
	}
	stable.Sort(p.list, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	s.source.Records = int64(len(p.list))
	return &samples{list: p.list, left: len(p.list)}, nil
}

// event starts an event of the line.
func (p *sampler) event(group string) *Event {
	var e Event
	e.Clear()
	e.Kind, e.Place, e.Group = GroupObserved, p.place, group
	e.At, e.Zoned, e.Precision = p.at, p.zoned, time.Second
	if len(p.list) == maxSamples {
		p.dropped++
		return &e
	}
	p.list = append(p.list, e)
	return &p.list[len(p.list)-1]
}

func (p *sampler) line(line []byte) {
	if m, ok := metricOf(line); ok {
		p.metric(&m)
	} else if len(line) > 0 && (line[0] != '#' || cliCommand.Match(line)) {
		p.cliLine(line)
	}
}

// date takes a line that only says when: of date, or of any log.
func (p *sampler) date(line []byte) bool {
	s, ok := timestamp.LastStamp(line)
	if ok {
		p.at, p.zoned = p.calendar.Instant(&s)
	}
	return ok
}

// Rebalancing is the text of a GroupObserved whose source does not tell PreparingRebalance from CompletingRebalance.
const Rebalancing = "rebalancing"

// stateNamed reads a state, however its letters are; other is one that only groups of other protocols have.
func stateNamed(name string) (state wire.GroupState, other string, ok bool) {
	for s := wire.NoGroup + 1; s < wire.NumGroupStates; s++ {
		if strings.EqualFold(s.String(), name) {
			return s, "", true
		}
	}
	switch {
	case strings.EqualFold(name, "Assigning"), strings.EqualFold(name, "Reconciling"):
		return wire.NoGroup, "Reconciling", true
	case strings.EqualFold(name, "AwaitingSync"):
		return wire.CompletingRebalance, "", true
	}
	return wire.NoGroup, "", false
}
