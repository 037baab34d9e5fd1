package scenario

import (
	"fmt"
	"slices"
	"strings"
)

// baselineKey lists the linked values with which a scenario's expectations were set.
const baselineKey = "config-baseline"

// Drift is a linked value that differs from its fleet's config-baseline.
type Drift struct {
	Fleet    string
	Key      string // as in LinkedValue
	Was, Now string // "" if the files do not set it
	Origin   Origin // empty if the files no longer set it
	Unknown  bool   // the files set it, but do not show the value
}

// compareBaseline records how a fleet's linked values differ from its baseline. The values must be filled in already.
func (l *loader) compareBaseline(fleet *table, values []LinkedValue) {
	entries, paths := fleet.texts(baselineKey)
	if !fleet.has(baselineKey) || l.bad[fleet.at(baselineKey)] {
		return
	}
	was, now := map[string]string{}, map[string]LinkedValue{}
	for i, entry := range entries {
		key, value, ok := strings.Cut(entry, "=")
		if !ok || key == "" || value == "" {
			l.wrong(paths[i], `%s is not a baseline entry; write KEY=VALUE, such as "count=6"`, quote(entry))
		}
		was[key] = value
	}
	for _, v := range values {
		if _, isTable := v.Value.(map[string]any); !isTable && v.Origin.File != "" {
			now[v.Key] = v
		}
	}
	name, _ := fleet.values["name"].(string)
	for _, key := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(sortedKeys(was), sortedKeys(now))))) {
		v, isSet := now[key]
		switch text := fmt.Sprint(v.Value); {
		case !isSet:
			l.drifts = append(l.drifts, Drift{Fleet: name, Key: key, Was: was[key], Unknown: slices.Contains(l.assumedLinks[fleet.path], key)})
		case text != was[key] && l.filled[filledValue{key, v.Origin}]:
			l.drifts = append(l.drifts, Drift{Fleet: name, Key: key, Was: was[key], Now: text, Origin: v.Origin})
		}
	}
}

// filledValue identifies a linked value that the scenario uses. The scenario or a flag can override one.
type filledValue struct {
	key    string
	origin Origin
}
