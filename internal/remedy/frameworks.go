package remedy

import (
	"strings"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

const leaveOption = "leave-group-on-close"

// LeaveKey returns the setting that makes the fleet leave its group on close. It returns "" if the fleet leaves already.
func LeaveKey(f *scenario.Fleet) string {
	if c := &f.Plan.Config; !c.LeaveOnClose && !c.Streams.LeaveGroup {
		for _, key := range []string{leaveOption, "internal.leave.group.on.close"} {
			if Profile(f).Has(key) {
				return key
			}
		}
	}
	return ""
}

// frameworkLines writes one of a framework's own settings. It returns nil if no property or call sets it.
func frameworkLines(p *consumers.Profile, s *syntax, key, value string) []string {
	value = strings.Trim(value, `"'`)
	switch {
	case key == leaveOption && value == "true":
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
