package sourcecode

import (
	"slices"
	"strings"
	"text/scanner"
)

// The functions in this file find settings that take effect only sometimes, or never.

// isDefault reports whether a setting gives way to another value: it is set only if absent, or a file is loaded over it.
func (u *unit) isDefault(i int) bool {
	call := u.at(i).parent - 1
	if u.is(call, "putIfAbsent", "setdefault") {
		return true
	}
	return u.is(call, "put", "setProperty") && slices.ContainsFunc(u.names["load"], func(j int) bool {
		return j > i && u.at(j).function == u.at(i).function && u.is(j-1, ".") && u.chain(j-2) == u.chain(call-2)
	})
}

// whyIgnored says why kafkajs ignores an option, or returns "". JavaScript accepts any key without an error.
func (u *unit) whyIgnored(i int, key string) string {
	own := map[string]string{
		"session.timeout.ms": "sessionTimeout", "rebalance.timeout.ms": "rebalanceTimeout", "heartbeat.interval.ms": "heartbeatInterval",
	}[key]
	switch open := u.at(i).parent; {
	case u.client != "kafkajs" || own == "" || !u.is(open, "{") || !u.is(open-1, "("):
	case u.is(open-2, "Kafka") && u.is(open-3, "new"):
		return "kafkajs reads " + own + " only in the options of consumer()"
	case u.is(open-2, "consumer") && u.is(open-3, ".") && u.at(i).text != own:
		return "kafkajs calls it " + own
	}
	return ""
}

// profileAt returns the expression of the innermost @Profile around a token, or "" if there is none with literal names.
func (u *unit) profileAt(i int) string {
	for _, j := range slices.Backward(u.names["Profile"]) {
		if j > i || !u.is(j-1, "@") || !u.is(j+1, "(") {
			continue
		}
		body := u.at(j+1).end + 1
		for body < i && !u.is(body, "{", ";", "=", "}") {
			body = max(body, u.at(body).end) + 1
		}
		if !u.is(body, "{") || i < body || i > u.at(body).end {
			continue
		}
		var names []string
		for k := j + 2; k < u.at(j+1).end; k++ {
			if t := u.at(k); t.kind == scanner.String {
				names = append(names, t.text)
			} else if t.kind == scanner.Ident && t.text != "value" {
				return ""
			}
		}
		return strings.Join(names, ",")
	}
	return ""
}

// GuaranteeKey is the key of a Setting that turns on exactly-once processing in Kafka Streams.
const GuaranteeKey = "processing.guarantee"

func (u *unit) exactlyOnceAt(i int) []site {
	named := u.is(i, "EXACTLY_ONCE_V2", "EXACTLY_ONCE") || u.at(i).text == "exactly_once_v2"
	if u.client != "streams" || !named || !u.is(u.at(i).parent, "(") {
		return nil
	}
	return []site{{u.setting(i, GuaranteeKey), u, i}}
}
