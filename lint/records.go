package lint

import (
	"time"

	"simulate/sim/consumers"
	"simulate/sim/random"
)

// oneRecord returns the time that the application needs for a batch of one record, and the keys that give it.
func (v *view) oneRecord(s setup) (keys string, d random.Distribution) {
	batch, each := rare(s.plan.Processing), rare(s.plan.PerRecord)
	switch {
	case each == 0 || !v.HasRecords():
		return "processing", s.plan.Processing
	case batch == 0:
		return "per-record", s.plan.PerRecord
	}
	return "processing plus per-record", random.Constant(batch + each)
}

// batchSize returns how many records the application can process before the client regains control.
func (s *setup) batchSize() int {
	p := s.profile()
	if !p.Has(maxPollRecords) || p.Framework == consumers.Streams || p.Handler && !s.plan.Config.EachBatch {
		return 1
	}
	return max(1, s.plan.Config.MaxPollRecords)
}

// fullBatch is oneRecord for a batch of the maximum size.
func (v *view) fullBatch(s setup) (what string, d random.Distribution) {
	const longest = 365 * 24 * time.Hour
	what, d = v.oneRecord(s)
	records := time.Duration(min(float64(s.batchSize())*float64(mean(s.plan.PerRecord)), float64(longest)))
	if full := rare(s.plan.Processing) + records; v.HasRecords() && full > rare(d) {
		return "a full batch", random.Constant(full)
	}
	return what, d
}

// mean estimates the mean of a distribution from its quantiles.
func mean(d random.Distribution) time.Duration {
	if d.IsConstant() {
		return rare(d)
	}
	const steps = 1000
	var sum time.Duration
	for i := range steps {
		sum += d.Quantile((float64(i)+0.5)/steps) / steps
	}
	return sum
}
