package starter

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"simulate/internal/measure"
	"simulate/sim/scenario"
)

// assumedBoot is the median of the boot time that every scenario gets.
const assumedBoot = 3 * time.Second

// measuredEstimate returns a measured value as a key of an event. The flag, if any, overrides it.
func measuredEstimate[T any](d *draft, key, text, flag string, v *measure.Value[T]) estimate {
	if v.Assumed && flag != "" {
		d.assume(flag, text)
	}
	return estimate{row{key, text, v.Comment()}, v.Assumed}
}

// measuredPerDay returns the rate that a flag gives, or else the measured one, or else a guess.
func (d *draft) measuredPerDay(flag string, given *float64, v *measure.Value[float64]) estimate {
	if given != nil || v == nil {
		return d.perDay(flag, given)
	}
	return measuredEstimate(d, "per-day", strconv.FormatFloat(v.Is, 'f', -1, 64), flag, v)
}

// pause returns the length of the longest pause, and the keys for its length and rate.
func (d *draft) pause(daily estimate) (time.Duration, []estimate) {
	const flag = "--longest-pause"
	longest, rate := d.Measured.LongestPause, d.Measured.PausesPerDay
	if d.LongestPause != nil || longest == nil {
		length, value := d.length(flag, d.LongestPause, assumedPause)
		return length, []estimate{value, daily}
	}
	if rate != nil {
		daily = d.measuredPerDay("", nil, rate)
	}
	return longest.Is, []estimate{measuredEstimate(d, "for", scenario.Span(longest.Is), flag, longest), daily}
}

// down returns how long a process is down before it boots, given how long its member is absent.
func (d *draft) down(absence *measure.Value[time.Duration]) (time.Duration, estimate) {
	if absence == nil {
		return 0, estimate{row{"down", `"10s"`, "assumed"}, true}
	}
	down := max(100*time.Millisecond, absence.Is-assumedBoot)
	return down, measuredEstimate(d, "down", scenario.Span(down), "", absence)
}

// deployment returns the verb and keys of a deployment, and a generous estimate of its length. A manifest describes it
// better than the history can.
func (d *draft) deployment() (string, []row, time.Duration) {
	r := d.Measured.Rolling
	if r == nil || d.has("rollout.kind") {
		rows, length := d.rollout()
		return "rollout", rows, length
	}
	down, key := d.down(&r.Absence)
	gap, batch := max(0, r.Step-down), min(d.processes, (r.Batch+d.concurrency-1)/d.concurrency)
	rows := []row{key.row, {"gap", scenario.Span(gap), "measured"}, {"batch", strconv.Itoa(batch), "measured"}}
	return "rolling-restart", rows, min(24*time.Hour, (down+gap+assumedBoot)*time.Duration((d.processes+batch-1)/batch))
}

// measuredRate returns the mean rate of the topics whose rate was measured, or "".
func (d *draft) measuredRate() string {
	sum, n := 0.0, 0.0
	for _, topic := range d.Topics {
		if v := d.Measured.Rates[topic]; v != nil {
			sum, n = sum+v.Is, n+1
		}
	}
	if n == 0 {
		return ""
	}
	return rateText(sum / n)
}

// rateOf returns the row for a topic's rate.
func (d *draft) rateOf(topic string) row {
	v := d.Measured.Rates[topic]
	if v == nil || d.Rate != "" || !d.loaded() {
		return d.rate
	}
	return row{"rate", scenario.Literal(rateText(v.Is)), v.Comment()}
}

// rateText writes a rate in whole records, to within 2%. An idle topic gets the lowest rate there is.
func rateText(perSecond float64) string {
	const precise = 25
	switch {
	case perSecond >= precise || perSecond >= 1 && math.Abs(perSecond-math.Round(perSecond)) < perSecond/100:
		return fmt.Sprintf("%.0f/s", perSecond)
	case perSecond*60 >= precise:
		return fmt.Sprintf("%.0f/min", perSecond*60)
	}
	return fmt.Sprintf("%.0f/h", max(1, perSecond*3600))
}
