package random

import "time"

// samplerBits divide the uniform numbers into ranges. With network latencies, most ranges round to a single microsecond.
const samplerBits = 13

// Sampler draws what Stream.Draw does, and is faster for a narrow distribution that is drawn millions of times. A variate
// never falls as its uniform number rises, so a range of numbers whose ends give the same variate needs computing only once.
type Sampler struct {
	d      Distribution
	draws  int
	micros []uint16 // the variate of each range; 0 if not computed yet
}

// mixed marks a range without a single variate that fits in the table.
const mixed = 1<<16 - 1

// NewSampler returns a sampler of d.
func NewSampler(d Distribution) Sampler { return Sampler{d: d} }

// Draw returns s.Draw of the sampler's distribution.
func (p *Sampler) Draw(s *Stream) time.Duration {
	if p.micros == nil {
		if p.draws++; p.draws == 4<<samplerBits && p.d.Kind == LogNormalKind { // a shorter run cannot repay the table
			p.micros = make([]uint16, 1<<samplerBits)
		}
		return s.Draw(p.d)
	}
	const low = 1<<(64-samplerBits) - 1
	bits := s.Uint64()
	known := &p.micros[bits>>(64-samplerBits)]
	if *known == 0 {
		*known = mixed
		v := p.d.variate(unit(bits &^ low))
		if v == p.d.variate(unit(bits|low)) && v > 0 && v < mixed*time.Microsecond && v%time.Microsecond == 0 {
			*known = uint16(v / time.Microsecond)
		}
	}
	if *known == mixed {
		return p.d.variate(unit(bits))
	}
	return time.Duration(*known) * time.Microsecond
}
