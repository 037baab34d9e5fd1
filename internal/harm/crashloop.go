package harm

import (
	"slices"
	"time"

	"simulate/internal/answer"
)

// IsCrashLoop reports whether the fault's worst member keeps crashing, whichever events script that.
func (f *Fault) IsCrashLoop() bool {
	crashes := f.Kind == answer.Crash && !f.Worst().rolling // that is a deployment without close()
	return f.Kind == answer.CrashLoop || crashes && f.crashesInARow(f.Worst().Who) && !f.scattered()
}

// OccurrencesOf returns the occurrences in one process in order of time.
func (f *Fault) OccurrencesOf(who string) []*Occurrence {
	return slices.DeleteFunc(f.InOrder(), func(o *Occurrence) bool { return o.Who != who })
}

// scattered reports whether most crashes are of processes that are in no loop, as when nodes are reclaimed.
func (f *Fault) scattered() bool {
	loops, single := map[string]bool{}, 0
	for _, o := range f.Occurrences {
		if _, known := loops[o.Who]; !known {
			loops[o.Who] = f.crashesInARow(o.Who)
		}
		if !loops[o.Who] {
			single++
		}
	}
	return 2*single > len(f.Occurrences)
}

// crashesInARow reports whether a process crashed three times within 20 minutes, which analyze also calls a loop.
func (f *Fault) crashesInARow(who string) bool {
	own := f.OccurrencesOf(who)
	for i := 2; i < len(own); i++ {
		if own[i].At.Sub(own[i-2].At) <= 20*time.Minute {
			return true
		}
	}
	return false
}
