package logs

import (
	"hash/crc32"
	"path/filepath"
	"strings"
	"time"
)

// firstOfLog returns the source with which the log of a stream begins. That is another one if the log was rotated: the
// names then differ only in a number or a date, and the other file ends before this one begins.
func (r *Reader) firstOfLog(s *stream) int32 {
	s.family = unrotated(s.path)
	earlier := r.lastOfLog[s.family]
	r.lastOfLog[s.family] = s
	if earlier != nil && earlier.to != NoTime && earlier.to <= s.first {
		return earlier.log
	}
	return s.index
}

// mayCopy reports whether two events can be one line in two files: the names differ only by rotation, or the files begin
// alike. With timestamps in whole seconds, different processes log the same lines too.
func (e *entry) mayCopy(other *entry) bool {
	a, b := e.from, other.from
	return a != b && e.Precision <= time.Millisecond && (a.family == b.family || a.opening != 0 && a.opening == b.opening)
}

// openingOf returns a checksum of the start of a file, or 0 if it is so short that two processes may have logged the same.
func openingOf(head []byte) uint32 {
	const compared = 1 << 10
	if len(head) < compared {
		return 0
	}
	return crc32.ChecksumIEEE(head[:compared])
}

// repeated notes that an event is in another file too. If its own file has had no other events, it continues that log.
func (e *entry) repeated(original *entry) {
	if e.from.source.Events == 0 && e.mayCopy(original) {
		e.from.log = original.from.log
	}
}

// unrotated returns "app" for app.log, app.log.1.gz, app.log.2026-01-31 and app-2026-01-31.0.log. It keeps the number of
// app-1.log, which usually names a replica.
func unrotated(path string) string {
	const numbering = "0123456789.-_"
	dir, name := filepath.Split(path)
	for _, compression := range []string{".gz", ".bz2", ".xz", ".zst"} {
		name = strings.TrimSuffix(name, compression)
	}
	suffix := strings.TrimPrefix(filepath.Ext(name), ".")
	isProcessID := len(suffix) > 3 && len(suffix) < len("20260131") && strings.Trim(suffix, "0123456789") == ""
	name, isLog := strings.CutSuffix(strings.TrimRight(name, numbering), ".log")
	if !isLog || isProcessID {
		return path
	}
	for i := len(strings.TrimRight(name, numbering)) + 1; i+len(time.DateOnly) <= len(name); i++ {
		if _, err := time.Parse(time.DateOnly, name[i:i+len(time.DateOnly)]); err == nil {
			return dir + name[:i-1]
		}
	}
	return dir + name
}
