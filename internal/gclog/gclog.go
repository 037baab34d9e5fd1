// Package gclog reads the stop-the-world pauses from a JVM's log: unified gc and safepoint logging (Java 9 and later),
// and the GC log of Java 8.
package gclog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Pauses summarises the pauses of one or more JVMs.
type Pauses struct {
	Count   int
	Period  time.Duration   // summed over the JVMs; 0 if the log has no timestamps
	Longest []time.Duration // the longest pauses, in descending order
}

// kept bounds Pauses.Longest.
const kept = 1000

// Merge adds the pauses of another log.
func (p *Pauses) Merge(other Pauses) {
	p.Count, p.Period = p.Count+other.Count, p.Period+other.Period
	for _, d := range other.Longest {
		p.keep(d)
	}
}

func (p *Pauses) keep(d time.Duration) {
	at, _ := slices.BinarySearchFunc(p.Longest, d, func(a, b time.Duration) int { return int(min(max(b-a, -1), 1)) })
	if at < kept {
		p.Longest = slices.Insert(p.Longest[:min(len(p.Longest), kept-1)], at, d)
	}
}

// The JVM prints decimals in the host's locale.
const number = `(\d{1,9}[.,]\d+)`

var (
	unifiedPause = regexp.MustCompile(`GC\(\d+\) (?:[YyO]: )?Pause .*?` + number + ` ?ms(?:\W|$)`)
	stall        = regexp.MustCompile(`Allocation Stall \(.*\) ` + number + ` ?ms`)
	safepoint    = regexp.MustCompile(`Safepoint \\?"\w+\\?".* Total: (\d{1,15}) ns`)
	stopped      = regexp.MustCompile(`application threads were stopped: ` + number + ` seconds`)
	java8Start   = regexp.MustCompile(`(?:^|[\s:])\[(?:Full ?)?GC(?: ?\(| ?\[| ?--| ?\d| pause| remark| cleanup)`)
	java8End     = regexp.MustCompile(`, ` + number + ` secs\]`)
	concurrent   = regexp.MustCompile(`\[GC concurrent-[^\]]*\]`)
	header       = regexp.MustCompile(`\[gc[\w, ]*\] Using |(?m)^CommandLine flags: .*-XX:\+PrintGC`)

	uptime = regexp.MustCompile(`\[` + number + `s\]|\[(\d{1,13})ms\]|(?:^|\s)(\d{1,9}[.,]\d{3}): `)
	date   = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[.,]\d{3}[+-]\d{4}`)
)

// Detect reports whether a file that begins with head is a JVM's GC or safepoint log.
func Detect(head []byte) bool {
	return header.Match(head) || unifiedPause.Match(head) || safepoint.Match(head) || stopped.Match(head) ||
		java8Start.Match(head) && java8End.Match(head)
}

// series collects the pauses of one kind of line. Pauses with almost no time between them, such as repeated full
// collections, stop heartbeats as one long pause does, so they count as one.
type series struct {
	Pauses
	length, end time.Duration // of the latest pause, which is not yet counted
	endKnown    bool
}

// backToBack is too short for a consumer to send a heartbeat, or nearly so.
const backToBack = 10 * time.Millisecond

func (s *series) add(length, end time.Duration, endKnown bool) {
	if gap := end - length - s.end; !endKnown || !s.endKnown || gap.Abs() > backToBack {
		s.flush()
	}
	s.length, s.end, s.endKnown = s.length+length, end, endKnown
}

func (s *series) flush() {
	if s.length > 0 {
		s.Count++
		s.keep(s.length)
	}
	s.length = 0
}

type reader struct {
	collections, safepoints series
	stalls                  series // of ZGC, which stops each thread that allocates instead of all at once
	period                  time.Duration
	now                     time.Duration // the latest timestamp
	stamped, dated          bool

	open         bool          // a Java 8 collection has begun
	start, total time.Duration // of that collection
}

// Read reads a log. It returns an error if the log has no pauses.
func Read(source io.Reader) (Pauses, error) {
	var r reader
	lines := bufio.NewReaderSize(source, 64<<10)
	for {
		line, err := lines.ReadSlice('\n') // an overlong line is read in parts
		r.line(line)
		if err == io.EOF {
			break
		} else if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return Pauses{}, err
		}
	}
	r.close()
	r.collections.flush()
	r.safepoints.flush()
	// Safepoints include the collections, unless they were logged for only a part of the time.
	p := r.safepoints.Pauses
	if c := r.collections.Pauses; p.Count == 0 || c.Count > 0 && c.Longest[0] > p.Longest[0]+backToBack {
		p = c
	}
	r.stalls.flush()
	p.Merge(r.stalls.Pauses)
	if p.Period = r.period; p.Count == 0 {
		return p, errors.New("the log has no pauses; run the JVM with -Xlog:gc*,safepoint, or with -XX:+PrintGCDetails in Java 8")
	}
	return p, nil
}

func (r *reader) line(line []byte) {
	has := func(text string) bool { return bytes.Contains(line, []byte(text)) }
	switch {
	case has(" Pause "):
		r.endOfPause(&r.collections, line, unifiedPause, time.Millisecond)
	case has("Allocation Stall ("):
		r.endOfStall(line)
	case has("Safepoint "):
		r.endOfPause(&r.safepoints, line, safepoint, time.Nanosecond)
	case has("were stopped"):
		r.endOfPause(&r.safepoints, line, stopped, time.Second)
	case has("GC") && java8Start.Match(line):
		r.close()
		r.stamp(line)
		r.open, r.start = true, r.now
		fallthrough
	case r.open && has(" secs]"):
		// Parts of a collection have their own times, which can span lines. The total is the longest.
		for _, found := range java8End.FindAllSubmatch(concurrent.ReplaceAll(line, nil), -1) {
			r.total = max(r.total, duration(found[1], time.Second))
		}
	}
}

// close ends a Java 8 collection.
func (r *reader) close() {
	if r.total > 0 {
		r.collections.add(r.total, r.start+r.total, r.stamped)
	}
	r.total = 0
}

func (r *reader) endOfPause(s *series, line []byte, pattern *regexp.Regexp, unit time.Duration) {
	if found := pattern.FindSubmatch(line); found != nil {
		r.stamp(line)
		s.add(duration(found[1], unit), r.now, r.stamped)
	}
}

// endOfStall counts the stalls of several threads as one pause, as long as the longest, if they overlap.
func (r *reader) endOfStall(line []byte) {
	found := stall.FindSubmatch(line)
	if found == nil {
		return
	}
	r.stamp(line)
	s, length := &r.stalls, duration(found[1], time.Millisecond)
	if overlaps := r.stamped && r.now > s.end-s.length && r.now-length < s.end; !overlaps {
		s.flush()
	}
	s.length, s.end = max(s.length, length), r.now
}

// stamp advances the period. A time that goes back belongs to another JVM or an older file.
func (r *reader) stamp(line []byte) {
	var now time.Duration
	dated := false
	if found := uptime.FindSubmatch(line); found != nil {
		now = duration(found[1], time.Second) + duration(found[2], time.Millisecond) + duration(found[3], time.Second)
	} else if at, err := time.Parse("2006-01-02T15:04:05.000-0700", string(date.Find(line))); err == nil {
		now, dated = time.Duration(at.UnixNano()), true
	} else {
		return
	}
	if r.stamped && dated == r.dated && now > r.now {
		r.period += now - r.now
	}
	r.now, r.stamped, r.dated = now, true, dated
}

func duration(text []byte, unit time.Duration) time.Duration {
	n, _ := strconv.ParseFloat(strings.Replace(string(text), ",", ".", 1), 64) // 0 if the text is empty
	return time.Duration(n*float64(unit) + 0.5)
}
