package diagnosis

import (
	"testing"
	"time"

	"simulate/internal/diagnosis/finding"
)

func TestIncidentsWithoutClientLogsTakeTheUnitOfTheOthers(t *testing.T) {
	all := []finding.Incident{{Downtime: time.Minute}, {Downtime: 8 * time.Minute, Partitions: 4}, {}}
	sharePartitions(all)
	for i, want := range []time.Duration{4 * time.Minute, 8 * time.Minute, 0} {
		if in := &all[i]; in.Downtime != want || in.Partitions != 4 {
			t.Errorf("incident %d has %v with %v partitions a member, want %v with 4", i, in.Downtime, in.Partitions, want)
		}
	}
}
