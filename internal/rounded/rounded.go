// Package rounded formats quantities for summaries, for renderers and for the packages below them.
package rounded

import (
	"fmt"
	"time"
)

// Duration rounds a duration for a summary: 250ms, 3.2s, 45s, 4m00s, 1h02m.
func Duration(d time.Duration) string {
	ms, tenths, s := d.Round(time.Millisecond), d.Round(100*time.Millisecond), d.Round(time.Second)
	switch {
	case d < 0:
		return "-" + Duration(d.Abs())
	case d > 0 && ms == 0:
		return "<1ms"
	case ms < time.Second:
		return ms.String()
	case tenths < 10*time.Second:
		return tenths.String()
	case s < time.Minute:
		return s.String()
	case s < time.Hour:
		return fmt.Sprintf("%dm%02ds", s/time.Minute, s%time.Minute/time.Second)
	}
	m := d.Round(time.Minute)
	return fmt.Sprintf("%dh%02dm", m/time.Hour, m%time.Hour/time.Minute)
}
