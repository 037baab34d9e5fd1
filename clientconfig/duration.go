package clientconfig

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	simpleDuration = regexp.MustCompile(`^(\d+)(NS|US|MS|S|M|H|D)?$`)
	isoDuration    = regexp.MustCompile(`^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)(?:[.,](\d{1,9}))?S)?)?$`)

	durationUnits = map[string]time.Duration{
		"NS": time.Nanosecond, "US": time.Microsecond, "MS": time.Millisecond,
		"S": time.Second, "M": time.Minute, "H": time.Hour, "D": 24 * time.Hour,
	}
)

// longest bounds a duration as scenarios do.
const longest = 10 * 365 * 24 * time.Hour

// springDuration reads a duration as Spring Boot does: a number of milliseconds, a number with a unit, or ISO 8601.
// What is finer than a millisecond is dropped.
// Spring: org.springframework.boot.convert.DurationStyle.
func springDuration(text string) (time.Duration, bool) {
	text = strings.ToUpper(strings.TrimPrefix(text, "+"))
	var parts [][2]string // numbers and their units
	if p := simpleDuration.FindStringSubmatch(text); p != nil {
		parts = [][2]string{{p[1], cmp.Or(p[2], "MS")}}
	} else if p := isoDuration.FindStringSubmatch(text); p != nil && strings.Trim(text, "PT") != "" {
		parts = [][2]string{{p[1], "D"}, {p[2], "H"}, {p[3], "M"}, {p[4], "S"}, {(p[5] + "000000000")[:9], "NS"}}
	}
	var sum time.Duration
	for _, part := range parts {
		unit := durationUnits[part[1]]
		n, err := strconv.ParseInt(cmp.Or(part[0], "0"), 10, 64)
		if err != nil || n > int64(longest/unit) {
			return 0, false
		}
		sum += time.Duration(n) * unit
	}
	return sum.Truncate(time.Millisecond), len(parts) > 0 && sum <= longest
}
