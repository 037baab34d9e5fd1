package runner

import (
	"slices"
	"strconv"
	"strings"

	"simulate/explain"
	"simulate/sim/scenario"
)

// LinkedSetting is a setting behind a failure whose value comes from config-from.
type LinkedSetting struct {
	Name   string
	Origin scenario.Origin
}

// linkedSettings finds the settings of a cause in the linked files. If some linked values have changed since the
// expectations were set, the others are left out: they passed before.
func linkedSettings(s *scenario.Scenario, group string, settings []explain.Setting) (all []LinkedSetting) {
	suspected := func(o scenario.Origin) bool {
		return s.Drifts == nil || slices.ContainsFunc(s.Drifts, func(d scenario.Drift) bool { return d.Origin == o })
	}
	for _, setting := range settings {
		paths, key := []string{"broker." + setting.Name}, "config."+setting.Name
		if setting.Name == "group.instance.id" {
			key = "static"
		}
		fleet := setting.Who[:max(0, strings.LastIndexByte(setting.Who, '-'))]
		for i := range s.Fleets {
			if f := &s.Fleets[i]; f.Name == fleet || fleet == "" && f.Plan.Group == group {
				paths = append(paths, "fleet["+strconv.Itoa(i)+"]."+key)
			}
		}
		for _, path := range paths {
			if o, ok := s.Origins[path]; ok && suspected(o) && !slices.Contains(all, LinkedSetting{setting.Name, o}) {
				all = append(all, LinkedSetting{setting.Name, o})
			}
		}
	}
	return all
}
