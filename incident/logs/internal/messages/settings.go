package messages

import (
	"bytes"
	"time"
)

// settingLists is the record in which a Java consumer lists its settings.
func settingLists() []template {
	return by(Java, says(ClientConfigured, "ConsumerConfig values:", listedTimeouts))
}

func listedTimeouts(m *message, e *Event) bool {
	value := func(key string) []byte {
		for _, line := range m.more {
			if text, ok := bytes.CutPrefix(bytes.TrimSpace(line), []byte(key+" = ")); ok {
				return text
			}
		}
		return nil
	}
	millis := func(key string) time.Duration { return time.Duration(max(0, Wholly(value(key)))) * time.Millisecond }
	e.Group, e.Count = m.names.Text(value("group.id")), Wholly(value("max.poll.records"))
	e.Details = &MemberDetails{
		ClientID: m.names.Text(value("client.id")), SessionTimeout: millis("session.timeout.ms"), RebalanceTimeout: millis("max.poll.interval.ms"),
	}
	if bytes.EqualFold(value("group.protocol"), []byte("consumer")) { // the broker decides, whatever the list says
		e.Details.SessionTimeout = 0
	}
	if e.Group == "" || e.Group == "null" {
		e.Kind = NoKind
	}
	return true
}
