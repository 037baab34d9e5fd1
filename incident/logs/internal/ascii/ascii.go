// Package ascii classifies the bytes of log lines.
package ascii

func IsDigit(c byte) bool { return c-'0' < 10 }

func IsLetter(c byte) bool { return c|0x20-'a' < 26 }

func IsDigitAt(b []byte, i int) bool { return i < len(b) && IsDigit(b[i]) }

func IsLetterAt(b []byte, i int) bool { return i < len(b) && IsLetter(b[i]) }

// AllDigits reports whether b is one digit or more, and nothing else.
func AllDigits(b []byte) bool {
	for _, c := range b {
		if !IsDigit(c) {
			return false
		}
	}
	return len(b) > 0
}
