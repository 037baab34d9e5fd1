//go:build !js

package clientconfig

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"simulate/sim/scenario"
)

// addPlace records a position that has no value of its own. scenario.Scenario.Origins lists the keys.
func (c *Config) addPlace(key string, o scenario.Origin) {
	c.extra = append(c.extra, scenario.LinkedValue{Key: "place." + key, Origin: o})
}

// markShared links each resolved setting to a key with another meaning that takes its value from the same place.
func markShared(entries []entry) {
	// Resolving marks entries as referenced, which keys that are not settings must not do.
	p, readers := newPlaceholders(slices.Clone(entries)), map[string][]*entry{}
	source := func(e *entry) string { return e.place() + cmp.Or(e.supplier, e).spelled }
	for _, e := range entries {
		onlyPassesOn := e.referenced && (e.key == "" || e.rule == &ownRule)
		if p.resolve(&e); e.inactive != "" || onlyPassesOn {
			continue
		}
		// Two different keys are enough to find another one for any setting.
		if seen := readers[source(&e)]; len(seen) == 0 || len(seen) == 1 && seen[0].key != e.key {
			readers[source(&e)] = append(seen, &e)
		}
	}
	for i := range entries {
		for _, other := range readers[source(&entries[i])] {
			if other.key != entries[i].key {
				entries[i].sharedWith = other
			}
		}
	}
}

// consumerPrefixes maps a client and a prefix that producers read too to the prefix that overrides it for consumers.
var consumerPrefixes = map[[2]string]string{
	{"spring", "spring.kafka.properties."}:             "spring.kafka.consumer.properties.",
	{"streams", "spring.kafka.properties."}:            "spring.kafka.streams.properties.main.consumer.",
	{"spring", stream + "kafka.binder.configuration."}: stream + "kafka.binder.consumer-properties.",
}

// placeEdit records where to change a setting, if an edit at its origin would change something else or nothing.
func (m *merger) placeEdit(e *entry, s *Setting) {
	key, other := cmp.Or(e.unresolved, e), e.sharedWith
	for _, at := range []*entry{key, e} {
		if at.file.severalDocuments && !at.env && e.rule != &factRule {
			m.config.addPlace("document."+at.file.name, at.origin())
		}
	}
	client, _, _ := strings.Cut(m.config.Client, "-")
	prefix := consumerPrefixes[[2]string{client, e.rule.prefix}]
	misspelled := other != nil && other.left != nil && other.left.Setting == e.key && other.rule != &ownRule
	var o scenario.Origin
	switch {
	case s.Spelled == "":
		return
	case prefix != "" && scenario.KindOf(e.key) >= scenario.MillisKey:
		file := cmp.Or(s.KeyFile, m.applicationFile())
		o = scenario.Origin{File: file, KeyFile: file, Key: binderEnvironment.FindString(e.spelled) + prefix + e.key}
	case misspelled && e.rule == &ownRule: // the framework's key has to be added
		o.File = cmp.Or(other.unresolved, other).file.name
	case other != nil && key != e: // the new value replaces the placeholder
		o = key.origin()
		o.Key, o.Text, o.KeyFile, o.Variable = s.Spelled, s.Text, s.KeyFile, key.env
	default:
		return
	}
	m.config.addPlace("edit.config."+e.key, o)
}

// applicationFile returns the file that Spring reads under every profile.
func (m *merger) applicationFile() string {
	for _, r := range m.readers {
		if r.profile == "" && profileFile.MatchString(filepath.Base(r.name)) {
			return r.name
		}
	}
	return "application.properties"
}

// placePeers records where the other groups in the files get their settings, because an edit can reach them too.
func (c *Config) placePeers(files []File, o Options) {
	if !o.Linked || len(c.Consumers) < 2 {
		return
	}
	for peer, err := range ReadAll(files, o) {
		if err != nil || peer.label() == c.label() || c.declared && !peer.declared {
			continue
		}
		c.addPlace("peer."+peer.label()+".client", scenario.Origin{Text: peer.Client})
		for _, s := range slices.Concat(peer.Assumed, peer.Settings) {
			c.addPlace("peer."+peer.label()+".config."+s.Key, s.Origin())
		}
	}
}

// label names a consumer by its group, if that is known.
func (c *Config) label() string {
	if c.Group != nil {
		return c.Group.Value.(string)
	}
	return c.selector
}
