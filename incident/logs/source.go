package logs

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"fmt"
	"io"
	"regexp"
	"slices"
	"time"

	"simulate/incident/logs/internal/export"
	stored "simulate/internal/snapshot"

	"github.com/klauspost/compress/zstd"
	"github.com/therootcompany/xz"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
)

// Source is a file or a stream, and what was in it.
type Source struct {
	Name       string
	Lines      int64
	Records    int64 // a record has one line or several
	Events     int64
	Duplicates int64   // events that were there already
	Unparsed   int64   // records about a group that nobody understood
	Cut        int64   // lines that were too long and lost their end, or of which only the beginning was logged
	CutAt      int64   // the last line, when it ends in its middle and says nothing of itself; 0: it does not
	CutAs      string  // the message that it was taken for; "": for none
	Late       int64   // events that came so much out of order that they stayed so
	Reversed   bool    // it has the newest first
	Dateless   bool    // its stamps have no day, or no year, and nobody said which: its instants are of 1970 or of 1972
	First      Instant // of the first event; NoTime
	Last       Instant
	marks      []int64       // of a plain file, at which byte the line after each markEvery lines begins
	Until      Instant       // of the last stamp in it, whatever it is of; NoTime while it is being read
	Unwanted   int64         // events that were not asked for: of other groups, or before Since
	Others     []string      // the first groups that were not asked for, up to maxOthers
	Back       time.Duration // the longest way that its stamps go back at once, while the newest comes last
	BackAt     int64         // in which line
	Jitter     time.Duration // how far stamps of neighbouring records are out of order, up to a second
	Seconds    bool          // it has stamps of whole seconds
	Outside    time.Duration // how far stamps outside of the records are ahead of those inside: of another zone, by quarters of an hour
	Warning    string        // what went wrong while it was read; "" when nothing did

	format   export.Format // nil unless it is a JSON document or a CSV file
	wrapping wrapping
	snapshot *stored.Snapshot // nil unless it is a cluster, a snapshot or a dump of __consumer_offsets

	killsNoted    uint8  // a bit for each entry of kills
	mixed         bool   // it has a warning about several environments
	firstNamed    naming // among the events that have been read
	namedByClient bool   // one of them is a client's, and has a group
}

func (s *Source) namesGroup() bool { return s.firstNamed.group != "" }

// hasGroupFor reports whether the source names the group of an event's writer. In the log of several containers, a broker
// names the groups of all.
func (s *Source) hasGroupFor(e *Event) bool {
	return s.namesGroup() && (e.Place.Pod == nil || s.namedByClient)
}

// PassedOver returns how many events of some sources were not asked for, and the first groups of those that were not,
// sorted.
func PassedOver(sources []*Source) (events int64, groups []string) {
	for _, s := range sources {
		events += s.Unwanted
		groups = append(groups, s.Others...)
	}
	slices.Sort(groups)
	return events, slices.Compact(groups)
}

// byteOrderMark is what UTF-8 may begin with.
var byteOrderMark = []byte{0xEF, 0xBB, 0xBF}

// maxDictionary bounds what a compressed source may ask for.
const maxDictionary = 64 << 20

// Decode returns the text of a source that may be compressed or UTF-16. The name is used in errors.
func Decode(name string, source io.Reader) (io.Reader, error) {
	plain, _, err := decode(name, source)
	return plain, err
}

// decode opens what is inside of a stream: it takes off the compression, which it knows by the first bytes, and turns
// UTF-16 with a mark of its order into UTF-8. It says whether the stream was other than it is now.
func decode(name string, source io.Reader) (plain io.Reader, changed bool, err error) {
	b := bufio.NewReaderSize(source, 2*binaryProbe)
	magic, _ := b.Peek(6)
	plain, err = decompress(magic, b)
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", name, err)
	}
	if plain != io.Reader(b) {
		changed = true
		b = bufio.NewReaderSize(plain, 2*binaryProbe)
	}
	mark, _ := b.Peek(3)
	switch {
	case bytes.HasPrefix(mark, byteOrderMark):
		b.Discard(3)
	case bytes.HasPrefix(mark, []byte{0xFF, 0xFE}), bytes.HasPrefix(mark, []byte{0xFE, 0xFF}):
		return transform.NewReader(b, unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder()), true, nil
	}
	head, _ := b.Peek(binaryProbe)
	onlyCR := bytes.Contains(bytes.TrimSpace(head), []byte("\r")) && !bytes.Contains(head, []byte("\n"))
	if onlyCR {
		return transform.NewReader(b, runes.Map(lineFeed)), true, notALog(name, head)
	}
	return b, changed, notALog(name, head)
}

// lineFeed converts the line ends of Excel's Macintosh CSV.
func lineFeed(r rune) rune {
	if r == '\r' {
		return '\n'
	}
	return r
}

func decompress(magic []byte, b *bufio.Reader) (io.Reader, error) {
	switch {
	case bytes.HasPrefix(magic, []byte{0x1F, 0x8B}):
		return gzip.NewReader(b)
	case bytes.HasPrefix(magic, []byte("BZh")):
		return bzip2.NewReader(b), nil
	case bytes.HasPrefix(magic, []byte{0x28, 0xB5, 0x2F, 0xFD}):
		return zstd.NewReader(b, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxDictionary), zstd.WithDecoderLowmem(true))
	case bytes.HasPrefix(magic, []byte{0xFD, '7', 'z', 'X', 'Z', 0}):
		return xz.NewReader(b, maxDictionary)
	}
	return b, nil
}

const binaryProbe = 4 << 10

// foreignError says of a file that it is no log.
type foreignError struct{ name, is, instead string }

func (e *foreignError) Error() string { return e.name + ": " + e.is + "; " + e.instead }

// notALog refuses what nobody writes as a log: archives by their name, and whatever is mostly not text.
func notALog(name string, head []byte) error {
	switch {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return &foreignError{name, "is a zip archive", "extract the log files first"}
	case len(head) > 262 && string(head[257:262]) == "ustar":
		return &foreignError{name, "is a tar archive", "extract the log files first"}
	}
	odd, nul := 0, 0
	for _, c := range head {
		switch {
		case c == 0:
			nul++
		case c < ' ' && c != '\n' && c != '\r' && c != '\t' && c != 0x1b:
			odd++
		}
	}
	// A file that was not closed before a crash has a run of NUL in it, at its begin too.
	if text := len(head) - nul; odd*10 > text && text > 0 || text > 0 && nul > text && bytes.IndexByte(head, '\n') < 0 {
		return &foreignError{name, "is not text", "use a text log, plain or compressed (gzip, bzip2, xz, zstd)"}
	}
	return nil
}

var ownSchema = regexp.MustCompile(`^\{\s*"schema":\s*"simulate\.([a-z-]+)/`)

// ownOutput refuses a trace or a JSON report. Both quote single log messages, which would pass for a whole log.
func ownOutput(name string, head []byte) error {
	match := ownSchema.FindSubmatch(head)
	if match == nil {
		return nil
	}
	switch string(match[1]) {
	case "snapshot", "offsets":
		return nil
	case "trace":
		return &foreignError{name, "is the trace of a run", `write that run's log with "simulate run --format broker-log"`}
	}
	return &foreignError{name, "is a report of simulate", "give the broker and consumer logs instead"}
}
