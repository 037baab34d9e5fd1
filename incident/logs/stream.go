package logs

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"time"

	"simulate/incident/logs/internal/export"
	"simulate/incident/logs/internal/timestamp"
	"simulate/internal/progress"
	stored "simulate/internal/snapshot"
)

// stream is a source that is being read, or waits for it.
type stream struct {
	pod        *string // of its last event
	source     *Source
	index      int32
	log        int32  // see firstOfLog
	family     string // its unrotated name
	opening    uint32 // a checksum of its first bytes; 0 if unknown
	path       string
	system     fileSystem
	stdin      io.Reader // nil when it is a file
	looked     bool      // at its begin
	compressed bool
	survey     survey
	calendar   *timestamp.Calendar
	written    Instant // when the file was last written; NoTime when it is none
	first      Instant // of its first stamp, before which it need not be opened; NoTime when that is not known
	files      []io.Closer

	orderGuessed bool   // the order of day and month is not certain
	dateDoubt    string // the warning about that

	events events
	next   *entry  // its next event, with a key that does not go back where there are no stamps
	key    Instant // of the last event that has a stamp
	idle   bool    // there is no next one for now

	from, to Instant // the stamps that were seen; NoTime when none was
}

// events is where events come from, in the order in which they happened, or nearly so.
type events interface {
	next(e *Event) error
}

// headBytes is how much of a source is looked at before it is read.
const headBytes = 256 << 10

// look opens a source to see whether it is a log and when it begins. What cannot be opened twice is not yet read.
func (r *Reader) look(path string, stdin io.Reader) (*stream, error) {
	s := &stream{source: &Source{Name: path, First: NoTime, Last: NoTime, Until: NoTime}, path: path, first: NoTime, key: NoTime, from: NoTime, to: NoTime, written: NoTime}
	s.calendar = timestamp.NewCalendar(r.options.Location, timestamp.DayOf(r.options.Date))
	s.calendar.Order, s.calendar.Ahead = r.options.DateOrder, r.options.Ahead[path]
	if ahead := s.calendar.Ahead; ahead%zoneStep != 0 {
		s.source.addWarning(fmt.Sprintf("its clock differs; its times were moved by %v to the broker's", -ahead.Round(100*time.Millisecond)))
	} else if ahead != 0 {
		s.source.addWarning(fmt.Sprintf("it seems to be in another time zone; its times were moved by %+gh to the broker's", -ahead.Hours()))
	}
	s.system = fileSystem{r.options.FS}
	if path == Stdin {
		s.source.Name, s.stdin = stdinName, stdin
		return s, nil
	}
	info, err := s.system.stat(path)
	if err != nil {
		return nil, plainError(path, err)
	}
	s.calendar.Learn(path, info.ModTime())
	s.written = Instant(info.ModTime().UnixNano())
	if !info.Mode().IsRegular() {
		return s, nil
	}
	file, err := s.system.open(path)
	if err != nil {
		return nil, plainError(path, err)
	}
	defer file.Close()
	plain, err := s.decode(file)
	if err != nil {
		return nil, err
	}
	head, _ := io.ReadAll(io.LimitReader(plain, headBytes)) // what goes wrong is met again when it is read
	if err := ownOutput(path, head); err != nil {
		return nil, err
	}
	if !s.detect(head, r) {
		s.detectDateOrder(io.MultiReader(bytes.NewReader(head), plain))
	}
	s.lookAt(head, r)
	s.opening = openingOf(head)
	if s.survey.newestFirst && !s.compressed {
		s.first = r.surveyOf(s, tailOf(file, info.Size())).earliest
		s.cover(s.first)
	}
	return s, nil
}

// isTagged reports whether the last broker's line named its container, so that the source may have other containers too.
func (s *stream) isTagged() bool {
	f, isLog := s.events.(*feed)
	return isLog && f.tag != ""
}

// cover says that something was logged at an instant.
func (s *stream) cover(at Instant) {
	if at != NoTime && (s.from == NoTime || at < s.from) {
		s.from = at
	}
	s.to = max(s.to, at)
}

func (s *stream) decode(source io.Reader) (plain io.Reader, err error) {
	plain, s.compressed, err = decode(s.source.Name, source)
	return plain, err
}

// detect finds the format of a source. It returns false if the head is too short to settle the date order.
func (s *stream) detect(head []byte, r *Reader) bool {
	if stored.Detect(head) {
		s.survey = survey{earliest: NoTime, snapshot: true}
		return true
	}
	s.source.format = export.Detect(head)
	if _, table := s.source.format.(*export.CSV); table && r.options.Follow && head[0] == '"' {
		s.source.format = nil // rows of quoted cells can be read line by line
	}
	if s.source.format != nil && r.options.Follow {
		s.source.addWarning("--follow does not work with exports; the file was read once")
	}
	if s.source.format == nil {
		s.source.wrapping = detectWrapping(head)
	}
	return s.calendar.Order != timestamp.DetectOrder || s.detectDateOrder(bytes.NewReader(head)) || len(head) < headBytes
}

func (s *stream) lookAt(head []byte, r *Reader) {
	if s.looked = true; s.survey.snapshot {
		return
	}
	if hasSamples(head) {
		if !r.hasMessages(head) {
			s.survey, s.source.format = survey{earliest: NoTime, samples: true}, nil
			return
		}
		s.source.addWarning("skipped metrics or kafka-consumer-groups output among the log lines; put them in a separate file")
	}
	if s.source.format != nil {
		return
	}
	s.survey = r.surveyOf(s, head)
	r.window.mixed = r.window.mixed || s.survey.mixed
	if s.first = s.survey.earliest; s.survey.newestFirst {
		s.first = NoTime
	}
	s.cover(s.survey.earliest)
	s.cover(s.survey.latest)
}

// tailOf reads the end of a file.
func tailOf(file io.ReaderAt, size int64) []byte {
	from := max(0, size-headBytes)
	tail := make([]byte, size-from)
	n, _ := file.ReadAt(tail, from)
	return tail[:n]
}

// open begins to read a source.
func (s *stream) open(ctx context.Context, r *Reader) error {
	defer func() { s.source.addWarning(s.dateDoubt) }()
	if s.source.snapshot != nil {
		return s.openSnapshot(ctx, nil, r)
	}
	follow := r.options.Follow && s.source.format == nil && !s.survey.snapshot
	source, regular, err := s.raw(ctx, follow)
	if err != nil {
		return err
	}
	if follow && !s.compressed {
		s.events = r.feedOf(s, source)
		return nil
	}
	plain, err := s.decode(source)
	if err != nil {
		return err
	}
	if !s.looked {
		head, err := io.ReadAll(io.LimitReader(plain, headBytes))
		plain = io.MultiReader(bytes.NewReader(head), failing{err}, plain)
		if err := ownOutput(s.source.Name, head); err != nil {
			return err
		}
		if !s.detect(head, r) {
			file, err := s.spool(plain)
			if err != nil {
				return err
			}
			s.detectDateOrder(interruptible{ctx, io.NewSectionReader(file, 0, math.MaxInt64)})
			plain = interruptible{ctx, io.NewSectionReader(file, 0, math.MaxInt64)}
		}
		s.lookAt(head, r)
	}
	if s.source.format != nil {
		s.events, err = r.sortedExport(ctx, s, plain)
		return err
	}
	if s.survey.snapshot {
		return s.openSnapshot(ctx, plain, r)
	}
	if s.survey.samples {
		s.events, err = r.samplesOf(s, plain)
		return err
	}
	if !s.survey.newestFirst {
		s.events = r.feedOf(s, plain)
		return nil
	}
	s.source.Reversed, r.window.mixed = true, true
	file, ok := regular, !s.compressed && regular != nil
	if !ok {
		if file, err = s.spool(plain); err != nil {
			return err
		}
	}
	s.events, err = r.backwards(s, file)
	return err
}

// raw opens what a source's bytes come from, and the file where it is a plain one.
func (s *stream) raw(ctx context.Context, follow bool) (io.Reader, seekable, error) {
	if s.stdin != nil {
		return newAsync(ctx, s.stdin, follow), nil, nil
	}
	file, err := s.system.open(s.path)
	if err != nil {
		return nil, nil, err
	}
	info, err := file.Stat()
	if err != nil {
		file.Close()
		return nil, nil, err
	}
	if !info.Mode().IsRegular() {
		s.files = append(s.files, file)
		return newAsync(ctx, file, follow), nil, nil
	}
	if file, onDisk := file.(*os.File); onDisk && follow && !s.compressed {
		t := &tail{path: s.path, file: file}
		s.files = append(s.files, t)
		return t, nil, nil
	}
	s.files = append(s.files, file)
	return interruptible{ctx, file}, file, nil
}

// spool copies a source that cannot be read backwards into a temporary file.
func (s *stream) spool(plain io.Reader) (seekable, error) {
	if s.system.fs != nil { // there may be no disk
		text, err := io.ReadAll(plain)
		s.source.warn(err)
		return bytes.NewReader(text), nil
	}
	file, err := os.CreateTemp("", "simulate-log-")
	if err != nil {
		return nil, err
	}
	s.files = append(s.files, temporary{file})
	_, err = io.Copy(file, plain)
	s.source.warn(err)
	return file, nil
}

func (s *stream) close() {
	for _, f := range s.files {
		f.Close()
	}
	s.files = nil
}

// temporary is a file that is removed when it is closed.
type temporary struct{ *os.File }

func (t temporary) Close() error {
	t.File.Close()
	return os.Remove(t.Name())
}

// failing is a stream that has ended with an error, unless that is nil.
type failing struct{ err error }

func (f failing) Read([]byte) (int, error) {
	if f.err == nil {
		return 0, io.EOF
	}
	return 0, f.err
}

// interruptible ends a stream when a context is done.
type interruptible struct {
	ctx    context.Context
	source io.Reader
}

func (i interruptible) Read(b []byte) (int, error) {
	if err := i.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := i.source.Read(b)
	progress.From(i.ctx).Add(float64(n))
	return n, err
}
