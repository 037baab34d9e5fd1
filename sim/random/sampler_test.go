package random

import (
	"testing"
	"time"
)

func TestSamplerDrawsWhatTheStreamDraws(t *testing.T) {
	const us = time.Microsecond
	for _, d := range []Distribution{
		LogNormal(400*us, 1000*us), LogNormal(us, 9*us), LogNormal(0, us), LogNormal(65*time.Millisecond, 66*time.Millisecond),
		{Kind: LogNormalKind, A: 400 * us, B: 1000 * us, Cap: 450*us + 1}, Constant(us), Choice(us, 9*us, us),
	} {
		sampler, a, b := NewSampler(d), Seed(3).Stream("a", "b"), Seed(3).Stream("a", "b")
		for i := range 20 << samplerBits {
			if got, want := sampler.Draw(a), b.Draw(d); got != want {
				t.Fatalf("%+v: sample %d is %v, want %v", d, i, got, want)
			}
		}
	}
}
