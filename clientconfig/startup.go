package clientconfig

import (
	"cmp"
	"slices"
	"strings"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// checkStartup finds settings with which the client does not start, and whose converted values do not show that.
func (m *merger) checkStartup(entries []entry) {
	c := m.config
	profile, _ := consumers.FindProfile(c.Client)
	protocol, _ := c.Find("group.protocol")
	conditional := slices.ContainsFunc(c.Assumed, func(s Setting) bool { return s.Key == protocol.Key })
	refusesClassic := protocol.Value == "consumer" && !conditional && !profile.ToleratesClassicSettings
	// Plain properties are read as Java's by default, but may be for librdkafka.
	showsJava := slices.Contains(onJVM, m.builtClient()) ||
		slices.ContainsFunc(entries, func(e entry) bool { return strings.HasPrefix(e.value, "org.apache.kafka.common.serialization.") })
	isShortName := func(name string) bool { return !strings.Contains(name, ".") }
	for _, e := range entries {
		if e.key != "session.timeout.ms" && e.key != "heartbeat.interval.ms" && e.key != assignorKey {
			continue
		}
		key := cmp.Or(e.unresolved, &e).origin()
		refuse := func(at scenario.Origin, text, fix string) {
			c.extra = append(c.extra, scenario.LinkedValue{Key: "refused." + e.key, Value: []string{text, fix}, Origin: at})
		}
		taken := slices.IndexFunc(c.Settings, func(s Setting) bool { return s.Key == e.key && e.left == nil })
		unknown := e.left != nil && e.left.Reason == Placeholder && !e.optional() && !e.inCode() // code may branch
		reachesJava := slices.Contains(onJVM, e.rule.client) || e.rule.framework == plainKeys && showsJava
		switch {
		case refusesClassic && taken >= 0: // the loader says to remove the line, which must be the key's
			s := &c.Settings[taken]
			s.File, s.Line, s.Column = key.File, key.Line, key.Column
		case refusesClassic && unknown && e.rule != &ownRule && e.doubt == "":
			refuse(key, "the client refuses any "+e.key+" with group.protocol=consumer", "remove "+e.key)
		case taken < 0 || e.key != assignorKey || e.rule == &loggedRule:
		case profile.OnJava() && reachesJava && slices.ContainsFunc(splitList(e.value), isShortName):
			refuse(e.origin(), "the Java client fails to start with a short name in "+e.key,
				"write the assignor's full class name, from the package org.apache.kafka.clients.consumer")
		}
	}
}
