package metrics

import "simulate/sim/clock"

func (h *history) probeRestarts(p period) []Happening {
	return within(h.probed, p, func(e Happening) clock.Time { return e.At })
}

func (h *history) momentsOfProbeRestarts(q asked) []Moment {
	return numbered(h.probeRestarts(q.period), func(e *Happening) Moment {
		return Moment{Kind: ProbeRestarted, At: e.At, Who: e.Who}
	})
}
