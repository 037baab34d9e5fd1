package remedy

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/sim/consumers"
	"simulate/sim/metrics"
	"simulate/sim/scenario"
)

// LeaveOption stands for the CloseOptions with which Kafka Streams leaves its group.
const LeaveOption = "leave-group-on-close"

// LeaveKey returns the setting that makes the fleet leave its group on close. It returns "" if the fleet leaves already.
func LeaveKey(f *scenario.Fleet) string {
	if c := &f.Plan.Config; !c.LeaveOnClose && !c.Streams.LeaveGroup {
		for _, key := range []string{LeaveOption, "internal.leave.group.on.close"} {
			if Profile(f).Has(key) {
				return key
			}
		}
	}
	return ""
}

// IsConnector reports whether a fleet stands for the tasks of a sink connector. In a linked one, the group comes from the
// connector's name.
func IsConnector(s *scenario.Scenario, f *scenario.Fleet) bool {
	if f.TasksOf != "" || !strings.HasPrefix(f.Plan.Group, "connect-") {
		return f.TasksOf != ""
	}
	group, _ := s.LinkedAt("fleet." + f.Name + ".group")
	return group.Key == "name"
}

// frameworkLines writes one of a framework's own settings. It returns nil if no property or call sets it.
func frameworkLines(p *consumers.Profile, s *syntax, key, value string) []string {
	value = strings.Trim(value, `"'`)
	switch {
	case key == LeaveOption && value == "true":
		return []string{"# In code: streams.close(", "#   CloseOptions.groupMembershipOperation(LEAVE_GROUP))"}
	case key == "shutdown-timeout":
		return []string{"spring.lifecycle.timeout-per-shutdown-phase=" + s.duration(value)}
	case strings.HasPrefix(key, "back-off") || key == "max-retries":
		return []string{"# In the BackOff of DefaultErrorHandler: " + key + " " + value}
	case p.Framework == consumers.Spring:
		return []string{"spring.kafka.listener." + key + "=" + s.duration(value)}
	case strings.Contains(key, "."):
		return []string{key + "=" + s.duration(value)}
	}
	return nil
}

// FrameworkParam returns the framework setting that matters most for downtime, with values to compare. The key is ""
// if there is none.
func FrameworkParam(f *scenario.Fleet) (key, values string) {
	switch c := &f.Plan.Config; {
	case c.ScheduledRebalanceDelay > 0:
		return "scheduled.rebalance.max.delay.ms", "0s,1m,5m"
	case c.Streams.RestoreTime > 0:
		return "num.standby.replicas", "0,1"
	case f.Plan.Framework() == consumers.Streams:
		return LeaveKey(f), "false,true"
	}
	return "", ""
}

// RetriesToLast returns how many retries last as long as those of a Spring error handler, if no back-off exceeds a limit.
func RetriesToLast(c *consumers.Config, limit time.Duration) int {
	const longestRamp = 64 // a back-off that at least doubles is constant by then
	ramp, retries := min(c.Spring.MaxRetries, longestRamp), c.Spring.MaxRetries
	excess := func(retry int) float64 { return max(0, c.Spring.BackOffBefore(retry)-limit).Seconds() }
	lost := float64(retries-ramp) * excess(ramp)
	for retry := 1; retry <= ramp; retry++ {
		lost += excess(retry)
	}
	return int(min(math.MaxInt32, float64(retries)+math.Ceil(lost/max(limit, time.Millisecond).Seconds())))
}

// framework proposes changes to the settings of Spring, Streams and Connect.
func (z *sizer) framework(id answer.FixID) Proposal {
	c := &z.fleet.Plan.Config
	switch id {
	case answer.ShortBackOff:
		key, most := "back-off", min(harm.Noticeable, c.MaxPollInterval/2).Truncate(time.Second)
		if c.Spring.BackOffMultiplier > 1 {
			key = "back-off-max"
		}
		p := setting(key, Span(most))
		p.Title += ", " + strconv.Itoa(RetriesToLast(c, most)) + " retries"
		p.changes = both(p.changes, eachFleet(func(f *scenario.Fleet) []scenario.Change {
			retries := RetriesToLast(&f.Plan.Config, most)
			return changeIf(retries > f.Plan.Config.Spring.MaxRetries, Path(f, "max-retries"), strconv.Itoa(retries))
		}))
		p.Cost = "The added retries keep the error handler from skipping a failing record sooner."
		return when(c.Spring.BackOffBefore(c.Spring.MaxRetries) > most, p)
	case answer.ImmediateStop:
		return when(OutlastsShutdown(z.Subject.Scenario, z.fleet), setting("immediate-stop", "true"))
	case answer.Standbys:
		return when(ColdRestore(z.fleet) >= quick, setting("num.standby.replicas", "1"))
	case answer.PersistState:
		restarts := z.Returned || z.Fault == answer.Deployment
		p := Proposal{Title: "persistent state", Cost: "The first start with a new volume still restores the state.", changes: persistState}
		if z.Subject.Scenario.IsDeployment(z.fleet) { // the gain can also come from the stable pod names
			p.Title = "a StatefulSet with volumes"
		}
		if z.Fault == answer.Deployment && z.SessionExpired && z.StaysOnClose && !z.Static {
			p.Cost += " Members still exit without leaving, so test static membership next."
		}
		return when(c.Streams.RestoreTime >= quick && restarts, p)
	case answer.LowerTasksDelay:
		delay := answer.RoundUp(max(time.Minute, answer.WithMargin(z.Restart)))
		cost, outlasts := "", func(o metrics.Outage) bool { return o.For() > delay }
		if z.Fault.Planned() && !slices.ContainsFunc(z.Subject.Fault.Outages, outlasts) { // a new leader ends the delay early
			delay, cost = 0, "Tasks then move at once, also when their worker only restarts."
		}
		p := setting("scheduled.rebalance.max.delay.ms", Span(delay))
		p.Title, p.Cost = "rebalance delay of "+metrics.Duration(delay), cost
		return when(delay < c.ScheduledRebalanceDelay, p)
	}
	return Proposal{}
}

// persistState keeps the state directory across restarts. The pods of a Deployment have no volume of their own, so they
// become a StatefulSet.
func persistState(s *scenario.Scenario, fleets []*scenario.Fleet) []scenario.Change {
	const statefulSet = string(scenario.StatefulSet)
	rollouts := eachEvent(func(e *scenario.Event) (key, value string) {
		if e.Do == scenario.Rollout && e.Kind != scenario.StatefulSet {
			return "kind", statefulSet
		}
		return "", ""
	})
	return both(rollouts, eachFleet(func(f *scenario.Fleet) []scenario.Change {
		return append(changeIf(f.Pod != nil && f.Pod.Kind == scenario.Deployment, "fleet."+f.Name+".pod.kind", statefulSet),
			changeIf(!f.Plan.Config.Streams.PersistentState, Path(f, "persistent-state"), "true")...)
	}))(s, fleets)
}

// OutlastsShutdown reports whether a Spring container can still be in a batch when its shutdown timeout expires.
func OutlastsShutdown(s *scenario.Scenario, f *scenario.Fleet) bool {
	c := &f.Plan.Config.Spring
	return c.ShutdownTimeout > 0 && !c.ImmediateStop && FullBatch(s, f) > c.ShutdownTimeout
}

// HoldsRebalance reports whether a client has no poll interval, but finishes its batch before it rejoins.
func HoldsRebalance(f *scenario.Fleet) bool {
	c := &f.Plan.Config
	return c.MaxPollInterval == 0 && f.TasksOf == "" && (Profile(f).Handler || c.BlockRebalance)
}

// HasState reports whether a Streams fleet shows that its tasks have state. Moving such tasks also loads brokers and
// disks, which downtime does not measure.
func HasState(f *scenario.Fleet) bool {
	return f.Plan.Config.Streams.RestoreTime > 0 || f.Plan.Config.Streams.StandbyReplicas > 0
}

// ColdRestore returns how long a Streams task takes to restore on another instance, or 0 if a standby has its state.
func ColdRestore(f *scenario.Fleet) time.Duration {
	if f.Plan.Config.Streams.StandbyReplicas > 0 {
		return 0
	}
	return f.Plan.Config.Streams.RestoreTime
}

// RestoresSlowly reports whether a Streams task's restore can cost more than a member that leaves on close saves. That saves one
// session timeout, but each task then moves about twice in a deployment.
func RestoresSlowly(f *scenario.Fleet) bool {
	return 2*f.Plan.Config.Streams.RestoreTime >= f.Plan.Config.SessionTimeout
}
