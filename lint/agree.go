package lint

import (
	"strings"
	"time"
)

// agreeOnTimeouts gives all findings that raise one timeout of a fleet the longest of their values. A user can set only one.
func (v *view) agreeOnTimeouts() {
	current := map[string]time.Duration{}
	for i := range v.Fleets {
		s := v.setupOf(i)
		current[s.to+keyOf(s.plan, sessionTimeout)] = s.plan.Config.SessionTimeout
		current[s.to+profileOf(s.plan).RebalanceTimeoutKey()] = s.plan.RebalanceTimeout()
	}
	raised := func(f *Finding) (key string, to time.Duration) {
		key, value, _ := strings.Cut(f.Set, "=")
		if d, err := time.ParseDuration(value); err == nil && current[key] > 0 && d > current[key] && f.Rule.Severity == Warning {
			return key, d
		}
		return "", 0
	}
	longest := map[string]time.Duration{}
	for i := range v.found {
		key, to := raised(&v.found[i])
		longest[key] = max(longest[key], to)
	}
	for i := range v.found {
		f := &v.found[i]
		if key, to := raised(f); to < longest[key] {
			f.Instead, f.Set = f.Instead+"; another finding needs "+in(longest[key]), setTo(key, longest[key])
		}
	}
}
