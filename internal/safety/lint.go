package safety

import (
	"fmt"
	"slices"
	"strings"

	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/lint"
	"simulate/sim/scenario"
)

// Lint returns the errors and warnings of a scenario's configuration, one per rule.
func Lint(s *scenario.Scenario) []lint.Finding {
	config := *s
	config.Expectations = nil
	seen := map[*lint.Rule]bool{}
	return slices.DeleteFunc(lint.Check(&config, []byte(config.TOML())), func(f lint.Finding) bool {
		repeated := seen[f.Rule]
		seen[f.Rule] = true
		return repeated || f.Rule.Severity == lint.Note
	})
}

// LintGroup is Lint without the fleets of other groups, unless an event can move a fleet or a connector ties them together.
func LintGroup(s *scenario.Scenario, group string) []lint.Finding {
	reconfigures := slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return e.Plan != nil })
	if reconfigures || slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return f.TasksOf != "" }) {
		return Lint(s)
	}
	own := *s
	own.Events = remedy.Events(s, group)
	own.Fleets = slices.DeleteFunc(slices.Clone(s.Fleets), func(f scenario.Fleet) bool { return f.Plan.Group != group })
	return Lint(&own)
}

// Introduced returns the findings of after whose rules do not appear in before.
func Introduced(before, after []lint.Finding) []lint.Finding {
	return slices.DeleteFunc(slices.Clone(after), func(f lint.Finding) bool {
		return slices.ContainsFunc(before, func(old lint.Finding) bool { return old.Rule == f.Rule })
	})
}

// Warning words a finding for a recommendation. If the request timeout is too long, it gives the value that fits.
func Warning(s *scenario.Scenario, f lint.Finding) string {
	text := strings.TrimSuffix(f.Text, ".") + "."
	if _, threshold, found := strings.Cut(f.Set, liveness.ThresholdSuffix+"="); found {
		text += " A failureThreshold of " + threshold + " outlasts it."
	}
	for i := range s.Fleets {
		c := &s.Fleets[i].Plan.Config
		request, fits := remedy.RequestTimeout(&s.Fleets[i], c.SessionTimeout, c.HeartbeatInterval)
		if f.Rule.ID == "session-below-request-timeout" && fits && request < c.RequestTimeout {
			text = fmt.Sprintf("Replacing a dead connection takes up to %v, longer than this session timeout. Lower request.timeout.ms to %d too.",
				c.HeartbeatInterval+c.RequestTimeout+c.ReconnectMax, request.Milliseconds())
		}
	}
	return sentence(s, text) + " [" + f.Rule.ID + "]"
}

// sentence capitalises a text, unless it begins with a setting or a name.
func sentence(s *scenario.Scenario, text string) string {
	first, _, _ := strings.Cut(text, " ")
	isName := func(f scenario.Fleet) bool { return f.Name == first || f.Plan.Group == first || f.Plan.Client == first }
	if strings.ContainsFunc(first, func(r rune) bool { return r < 'a' || r > 'z' }) || slices.ContainsFunc(s.Fleets, isName) {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}
