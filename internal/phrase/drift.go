package phrase

import (
	"cmp"
	"strings"

	"simulate/internal/textfmt"
	"simulate/sim/scenario"
)

// DriftWords says how a linked value has changed since the expectations were set, and where.
func DriftWords(d scenario.Drift) string {
	name := textfmt.Short(strings.TrimPrefix(d.Key, "config."))
	text := name + " is " + textfmt.Clean(cmp.Or(d.Now, "not set")) + " (was " + textfmt.Clean(cmp.Or(d.Was, "not set")) + ")"
	switch {
	case d.Unknown:
		text = name + " has a value that the files do not show (was " + textfmt.Clean(d.Was) + "), so the run uses the default"
	case d.Key == "static" && d.Now == "":
		text = "group.instance.id is no longer set"
	case d.Key == "static":
		text = "group.instance.id is now set"
	}
	if d.Origin.File == "" {
		return text
	}
	return d.Origin.String() + ": " + text
}
