package reproduce

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"simulate/internal/answer"
)

func TestRepeatedPollTimeoutsWithoutJoins(t *testing.T) {
	report := func(gapSeconds int) Reproduction {
		var log strings.Builder
		for i := range 4 {
			fmt.Fprintf(&log, "%%4|%d.200|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (60000ms) exceeded by 65ms "+
				"(adjust max.poll.interval.ms for long-running message processing): leaving group\n", 1773320300+i*gapSeconds)
		}
		return must(From(t.Context(), readText(t, log.String()), Options{})).Report
	}
	loop := report(84)
	if loop.Batch != 81*time.Second || loop.Fixes[0].ID != string(answer.RaisePoll) || loop.Fixes[0].Effect != Helps {
		t.Errorf("a loop has batches of %v and the fixes %+v", loop.Batch, loop.Fixes)
	}
	if apart := report(200); apart.Batch != 0 || apart.Current[0].HealthyEvictions != 4 {
		t.Errorf("separate stalls have batches of %v and the outcome %+v", apart.Batch, apart.Current)
	}
}
