package metrics

import (
	"slices"
	"strings"

	"simulate/sim/clock"
)

// noteProbe keeps a restart once for all consumers of a pod. They are named as scenario.ThreadName does it.
func (h *history) noteProbe(e Happening) {
	if dot := strings.LastIndexByte(e.Who, '.'); dot > strings.LastIndexByte(e.Who, '-') {
		e.Who = e.Who[:dot]
	}
	for _, earlier := range slices.Backward(h.probed) {
		if earlier.At < e.At {
			break
		} else if earlier.Who == e.Who {
			return
		}
	}
	h.probed = append(h.probed, e)
}

func (h *history) probeRestarts(p period) []Happening {
	return within(h.probed, p, func(e Happening) clock.Time { return e.At })
}

func (h *history) momentsOfProbeRestarts(q asked) []Moment {
	return numbered(h.probeRestarts(q.period), func(e *Happening) Moment {
		return Moment{Kind: ProbeRestarted, At: e.At, Who: e.Who}
	})
}
