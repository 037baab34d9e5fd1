package tuning

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/internal/safety"
	"simulate/sim/scenario"
)

// warnOfOtherLoads names the lag and the evictions that the chosen settings avoid only at the scenario's load.
func (s *Search) warnOfOtherLoads(then *scenario.Scenario) {
	a := s.report.Production
	if a.Ranges == nil || a.Doubt != nil { // the report names evictions already
		return
	}
	if cost := remedy.ThroughputCost(s.Study.Base.Scenario, then, s.group()); cost != "" {
		s.report.Warnings = append(s.report.Warnings, cost)
	}
	guessed := slices.ContainsFunc(a.Guesses, func(g safety.Guess) bool { return g.IsBatch() })
	for _, f := range s.fleets(then) {
		x := remedy.Expose(then, f, remedy.Usual)
		if warning := backlogWarning(then, f, &x); warning != "" && !guessed {
			s.report.Warnings = appendNew(s.report.Warnings, warning)
		}
		c, pause := &f.Plan.Config, x.Pause
		if pause > c.SessionTimeout-c.HeartbeatInterval && pause < c.SessionTimeout {
			s.report.Warnings = appendNew(s.report.Warnings, "The longest pause ("+remedy.Span(pause.Round(time.Second))+
				") can evict a member that is idle, or was about to send a heartbeat. A session timeout of "+
				remedy.Span(answer.Covering(pause, c.HeartbeatInterval))+" has a margin.")
		}
	}
}

// backlogWarning says when a batch stops a fleet's heartbeats for longer than its session, or returns "".
func backlogWarning(of *scenario.Scenario, f *scenario.Fleet, x *remedy.Exposure) string {
	c, perRecord := &f.Plan.Config, remedy.Mean(f.Plan.PerRecord)
	switch {
	case remedy.UsesEventLoop(f) && c.MaxPollRecords == 0 && perRecord > 0 && of.HasRecords():
		return fmt.Sprintf("If the handler never awaits, a backlog of %d records evicts its consumer. Set max_poll_records well below that.",
			x.Session.Tolerates/perRecord+1)
	case expiresInRebalance(f, x):
		text := "A batch of over " + remedy.Span(c.SessionTimeout) + " evicts a cooperative Java consumer if it begins during a rebalance. "
		if x.Repeated > max(c.SessionTimeout, remedy.LongestCallback(f)) {
			fix := "shorten it or raise the session timeout"
			if n := remedy.SizeForSession(of, f); n > 0 {
				fix = "lower max.poll.records to " + strconv.Itoa(n)
			}
			return text + "With a backlog, each takes " + remedy.Span(x.Repeated.Round(time.Second)) + ", so " + fix + "."
		}
		return text + "The longest takes " + remedy.Span(x.Work.Round(time.Second)) + ", so such batches have to be rare."
	}
	return ""
}

// expiresInRebalance reports whether the longest batch evicts a member if it begins during a rebalance.
func expiresInRebalance(f *scenario.Fleet, x *remedy.Exposure) bool {
	return remedy.PollsInJoin(f) && x.Work > f.Plan.Config.SessionTimeout
}
