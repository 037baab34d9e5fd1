package reproduce

import (
	"slices"
	"strconv"
	"strings"

	"simulate/incident"
)

// loggedName returns the client ID or instance ID that a process has in the logs, or "".
func (s *story) loggedName(p *process) string {
	if s.sketch {
		if n, victims := slices.Index(s.processes, p), s.victims(); n >= 0 && n < len(victims) {
			return victims[n].client
		}
		return ""
	}
	if facts := s.factsOf(p); s.consumer && facts != nil && facts.name != "" {
		return facts.name
	}
	for _, l := range p.lives {
		if s.consumer && l.instance != "" { // its member ID is only a UUID
			return string(l.instance)
		} else if l.id != "" {
			return incident.ClientOf(l.id)
		}
	}
	return ""
}

// avoidLoggedNames renames a fleet if a name such as pay-2 would mean one consumer in the logs and another in the
// scenario. Members cannot be renumbered instead, because starts and rollouts follow their order.
func (d *draft) avoidLoggedNames() {
	for _, f := range d.fleets {
		for slices.ContainsFunc(d.story.processes, func(p *process) bool {
			name := d.story.loggedName(p)
			number, ok := strings.CutPrefix(name, f.name+"-")
			_, err := strconv.Atoi(number)
			return ok && err == nil && name != d.member(p)
		}) {
			f.name += "-sim"
		}
	}
}

// loggedAs returns a TOML comment with the name that a member has in the logs, if that differs.
func (d *draft) loggedAs(member string) string {
	if p := d.named(member); p != nil {
		if name := d.story.loggedName(p); name != "" && name != member {
			return "  # " + plain(name) + " in the logs"
		}
	}
	return ""
}
