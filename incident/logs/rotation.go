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

// mayCopy reports whether two files can have lines of one process: their names differ only by rotation, or they begin alike.
func (s *stream) mayCopy(other *stream) bool {
	return s != other && (s.family == other.family || s.opening != 0 && s.opening == other.opening)
}

// openingOf returns a checksum of the start of a file, or 0 if it is so short that two processes may have logged the same.
func openingOf(head []byte) uint32 {
	const compared = 1 << 10
	if len(head) < compared {
		return 0
	}
	return crc32.ChecksumIEEE(head[:compared])
}

// repeated notes that a file has an event of another. If it has had none of its own, it continues that log.
func (s *stream) repeated(original *stream) {
	if s.source.Events == 0 && s.mayCopy(original) {
		s.log = original.log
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
