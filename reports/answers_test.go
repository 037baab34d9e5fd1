package reports_test

import (
	"encoding/json"
	"strings"
	"testing"

	"simulate/internal/answer"
	"simulate/internal/runner"
	"simulate/internal/testenv"
	"simulate/internal/verdict"
	"simulate/reports"
	"simulate/scenarios"
)

// Each file in testdata/answers stands for a kind of problem whose cause or fix is easy to get wrong.
func TestAnswers(t *testing.T) {
	type effects = map[answer.FixID]answer.Effect
	for name, c := range map[string]struct {
		fault        answer.Fault
		try          answer.FixID
		effects      effects
		says, denies []string
	}{
		"slow-offsets-writes": {fault: answer.OffsetsWrites, says: []string{"33 of the 35 rebalances", "Fix the brokers"}},
		"rollout-slow-revoke": {fault: answer.SlowCallback, try: answer.ShortenCallback, says: []string{"revoke callback for 20s"}},
		"initial-delay-zero":  {fault: answer.Startup, try: answer.RaiseInitialDelay, says: []string{"delay.ms is 0"}},
		"initial-delay-extended": {
			fault: answer.Startup, try: answer.StartTogether, says: []string{"each new member extended", "(236.8 with the startup)"},
			denies: []string{"in flight", "also blocked"},
		},
		"initial-delay-unfinished": {fault: answer.Startup, try: answer.LowerInitialDelay, says: []string{"ends at 1m20s"}, denies: []string{"40.01s"}},
		"callback-blocks-heartbeats": {
			fault: answer.SlowCallback, try: answer.ShortenCallback, effects: effects{answer.RaiseSession: answer.Helps}, says: []string{"assign callback for 26s"},
		},
		"short-block":            {fault: answer.Crash, try: answer.CloseOnExit, says: []string{"3 consumers stopped meanwhile"}},
		"self-fenced":            {fault: answer.Network, try: answer.RaiseSession, says: []string{"fenced itself"}, denies: []string{"its own group.instance.id"}},
		"leave-lost-in-failover": {fault: answer.Coordinator, says: []string{"orders-3 left the group", "old member list"}},
		"static-member-outwaited": {
			fault: answer.Stall, try: answer.Cooperative, says: []string{"without the static member orders-3"}, denies: []string{"JoinGroup of orders-4"},
		},
		"repeated-kills":                    {fault: answer.Crash, try: answer.Static, says: []string{"exited at 30s"}, denies: []string{"exited at 54s"}},
		"autoscaler-cycle":                  {fault: answer.Scaling, try: answer.DelayScaleUp, says: []string{"Scale less often", "stabilization=5m 23.4 0 12"}},
		"leader-hangs-cooperative":          {fault: answer.SlowAssignor, denies: []string{"session.timeout.ms=20m"}},
		"rebalance-timeout-below-heartbeat": {fault: answer.ShortTimeout, try: answer.OutlastHeartbeat},
		"rebalance-timeout-below-handler":   {fault: answer.SlowBatch, try: answer.RaisePoll},
		"jitter-splits-start": {
			fault: answer.UnusedID, try: answer.Cooperative, effects: effects{answer.LowerSession: answer.Undecided}, denies: []string{"unreliable"},
		},
		"slow-batch": {
			fault: answer.Stall, effects: effects{answer.LowerPoll: answer.TradeOff, answer.RaisePoll: answer.TradeOff},
			says: []string{"Raise max.poll.interval.ms", "Without the stall:"}, denies: []string{"Evicted none", "Lower max.poll"},
		},
		"stall-kafkajs":           {fault: answer.Stall, effects: effects{answer.RaiseSession: answer.Harmful}, denies: []string{"Raise sessionTimeout"}},
		"stall-then-backlog":      {fault: answer.Stall, try: answer.RaisePoll, says: []string{"Cause orders-6 stopped polling for 5m24s"}},
		"assumed-hang":            {fault: answer.Stall, try: answer.LowerPoll},
		"failover-sarama":         {fault: answer.Coordinator, says: []string{"COORDINATOR UNAVAILABLE"}},
		"failover-kafkajs":        {fault: answer.Coordinator, try: answer.RaiseSession, says: []string{"session.timeout.ms=45s"}},
		"kill-under-load":         {fault: answer.Crash, says: []string{"orders-1 was killed", "kill at 2m34s"}},
		"network-kafkajs":         {fault: answer.Network, try: answer.RaiseSession, denies: []string{"cannot decide"}},
		"ordinary-deploy":         {says: []string{"OK:", "of downtime per partition"}, denies: []string{"Fix"}},
		"deploy-kafkajs":          {says: []string{"OK:"}},
		"deploy-librdkafka":       {says: []string{"OK:"}},
		"poll-loop":               {fault: answer.SlowBatch, try: answer.FewerRecords, denies: []string{"may not fix"}},
		"overload":                {fault: answer.Overload, says: []string{"LAG GROWING", "143%"}},
		"overload-long-batches":   {fault: answer.Overload, says: []string{"only 7.25/s"}, denies: []string{"at 0/s"}},
		"crash-loop":              {fault: answer.CrashLoop, try: answer.Static, says: []string{"evicted 10 times", "Evicted 10 members"}},
		"cooperative-auto-commit": {fault: answer.SlowBatch, try: answer.FewerRecords, says: []string{"With auto-commit", "enable.auto.commit=false"}},
		"two-fleets":              {fault: answer.SlowBatch, try: answer.FewerRecords, says: []string{"fleet.resize.", "fleet.extra."}},
		"three-kills":             {fault: answer.Crash, try: answer.CloseOnExit, says: []string{"event.1.graceful", "event.2.graceful", "event.3.graceful"}},
		"streams-deploy":          {fault: answer.Deployment, try: answer.LeaveOnClose},
		"pause-and-stall":         {fault: answer.Stall, try: answer.RaisePoll},
		"eager-deployment": {
			fault: answer.Deployment, try: answer.Cooperative, says: []string{"24 rebalances", "gave up their partitions"}, denies: []string{"readiness probe"},
		},
		"livelock":        {fault: answer.SlowBatch, try: answer.FewerRecords, says: []string{"Impact 7,365 records delivered again and 24,800 still uncommitted"}},
		"static-restarts": {fault: answer.Deployment, try: answer.Dynamic},
	} {
		t.Run(name, func(t *testing.T) {
			r := advised(t, runner.Open("testdata/answers/"+name+".toml", scenarios.Read))
			g := verdict.Of(&r).Groups[0]
			var fault answer.Fault
			if b := g.Findings[0].Blame; b != nil {
				fault = b.Fault
			}
			var try answer.FixID
			got := effects{}
			if a := r.Advice.Group(g.Name); a != nil {
				for i, o := range a.Options {
					if got[o.ID] = o.Effect; i == g.Try {
						try = o.ID
					}
				}
			}
			var b strings.Builder
			if err := reports.Text(&b, r, reports.TextOptions{}); err != nil {
				t.Fatal(err)
			}
			page := strings.Join(strings.Fields(b.String()), " ")
			if fault != c.fault || try != c.try {
				t.Errorf("fault %q and option %q, want %q and %q:\n%s", fault, try, c.fault, c.try, page)
			}
			for id, want := range c.effects {
				if got[id] != want {
					t.Errorf("%s is %q, want %s", id, got[id], want)
				}
			}
			checkScreen(t, page, "", c.says...)
			checkAbsent(t, page, append(c.denies, "simulate explain")...)
		})
	}
}

// The faults of a run share out all of its harm, and the JSON has the verdict of the text.
func TestFaultsAddUp(t *testing.T) {
	testenv.Long(t)
	for _, name := range scenarios.Names() {
		if strings.HasPrefix(name, "studies/") {
			continue // hours of the same faults
		}
		r := run(t, runner.Open(name, scenarios.Read))
		for i := range r.Summary.Groups {
			g := &r.Summary.Groups[i]
			downtime, rebalances, stuck, evictions := g.Downtime, len(g.Rebalances), len(g.Stuck), g.HealthyEvictions()
			for _, f := range r.Faults[g.Name] {
				downtime, rebalances, stuck = downtime-f.Downtime, rebalances-len(f.Triggered), stuck-len(f.Waits)-f.Absences
				evictions -= f.Blame().HealthyEvictions + f.Bystanders
			}
			if downtime.Abs() > g.Downtime/1000 || rebalances != 0 || stuck != 0 || evictions != 0 {
				t.Errorf("%s, group %s: not attributed: %v, %d rebalances, %d stuck, %d evictions", name, g.Name, downtime, rebalances, stuck, evictions)
			}
		}
		var b strings.Builder
		var decoded struct{ Findings []struct{ Title string } }
		if err := reports.JSON(&b, r); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal([]byte(b.String()), &decoded); err != nil {
			t.Fatal(err)
		}
		checkScreen(t, firstScreen(t, r), "", decoded.Findings[0].Title+":")
	}
}
