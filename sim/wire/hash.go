package wire

import (
	"cmp"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// StringHash is java.lang.String.hashCode, a polynomial over UTF-16 units. Kafka's order of members, of
// partitions and of assignments hangs on it.
func StringHash(s string) int32 {
	var h int32
	for i := range len(s) {
		if s[i] >= 0x80 {
			return hashUTF16(s)
		}
		h = 31*h + int32(s[i])
	}
	return h
}

func hashUTF16(s string) int32 {
	var h int32
	for _, unit := range utf16.Encode([]rune(s)) {
		h = 31*h + int32(unit)
	}
	return h
}

// CompareStrings orders strings as java.lang.String.compareTo does, by UTF-16 code units. It differs from
// Go's order only beyond U+FFFF, whose surrogates sort before U+E000.
func CompareStrings[S ~string](a, b S) int {
	i, n := 0, min(len(a), len(b))
	for i < n && a[i] == b[i] {
		i++
	}
	if i < n && a[i]|b[i] < utf8.RuneSelf {
		return cmp.Compare(a[i], b[i])
	}
	for len(a) > 0 && len(b) > 0 {
		ra, na := utf8.DecodeRuneInString(string(a))
		rb, nb := utf8.DecodeRuneInString(string(b))
		if ra != rb {
			if first := cmp.Compare(firstUnit(ra), firstUnit(rb)); first != 0 {
				return first
			}
			return cmp.Compare(ra, rb)
		}
		a, b = a[na:], b[nb:]
	}
	return strings.Compare(string(a), string(b))
}

// firstUnit returns the first UTF-16 code unit of r.
func firstUnit(r rune) rune {
	if high, _ := utf16.EncodeRune(r); high != utf8.RuneError {
		return high
	}
	return r
}
