package scenario

import (
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

func TestTypedDurations(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"10min": 10 * time.Minute, "21 s": 21 * time.Second, "1 hour 30 mins": 90 * time.Minute, "250 millis": 250 * time.Millisecond,
		"PT90S": 90 * time.Second, "P1DT1M": 24*time.Hour + time.Minute, "pt0.5s": 500 * time.Millisecond,
		"P1M": 0, "5M": 0, "1,5s": 0, "1 000 ms": 0, "3 months": 0, // refused
	} {
		if got, err := ParseDuration(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q: got %v, %v; want %v", text, got, err, want)
		}
	}
}

func TestEditsKeepTheEncoding(t *testing.T) {
	const rest = "\r\ntopic = [{ name = 't', partitions = 1 }]\r\n[[fleet]] # café\r\nname = \"a\"\r\npattern = \".*\"\r\n"
	for _, e := range []encoding.Encoding{
		unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
		unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM),
	} {
		before, _ := e.NewEncoder().String(`duration = "1m"` + rest)
		want, _ := e.NewEncoder().String(`duration = "2m"` + rest)
		got, err := WithChanges("a.toml", []byte(before), []Change{{"duration", "2m"}})
		if err != nil || string(got) != want {
			t.Errorf("%v: got %q, %v", e, got, err)
		}
		if s, _, err := Load("a.toml", got); err != nil || s.Duration != 2*time.Minute {
			t.Errorf("%v: got %v, %v", e, s, err)
		}
	}
}
