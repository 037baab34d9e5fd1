package sourcecode

import (
	"regexp"
	"slices"
	"strings"
	"text/scanner"
)

// The functions in this file find settings that take effect only sometimes, or never.

// isDefault reports whether a setting gives way to another value: it is set only if absent, or a file is loaded over it.
func (u *unit) isDefault(i int) bool {
	call := u.at(i).parent - 1
	if !u.is(call, "put", "setProperty") {
		return u.onlyIfAbsent(i)
	}
	loads := u.names["load"]
	first := slices.IndexFunc(loads, func(j int) bool {
		return u.at(j).function == u.at(i).function && u.is(j-1, ".") && u.chain(j-2) == u.chain(call-2)
	})
	return first >= 0 && loads[first] > i
}

func (u *unit) onlyIfAbsent(i int) bool { return u.is(u.at(i).parent-1, "putIfAbsent", "setdefault") }

// importsKafkaJS matches an import of the class itself, as opposed to a wrapper with its name.
var importsKafkaJS = regexp.MustCompile(`\bKafka\s*(,[^{}]*)?\}\s*(from|= *require\()\s*['"]kafkajs['"]`)

// whyIgnored says why kafkajs ignores an option, or returns "". JavaScript accepts any key without an error.
func (u *unit) whyIgnored(i int, key string) string {
	own := map[string]string{
		"session.timeout.ms": "sessionTimeout", "rebalance.timeout.ms": "rebalanceTimeout", "heartbeat.interval.ms": "heartbeatInterval",
	}[key]
	switch open := u.at(i).parent; {
	case u.client != "kafkajs" || own == "" || !u.is(open, "{") || !u.is(open-1, "(") || !importsKafkaJS.Match(u.Text):
	case u.is(open-2, "Kafka") && u.is(open-3, "new"):
		return "kafkajs reads " + own + " only in the options of consumer()"
	case u.is(open-2, "consumer") && strings.Contains(strings.ToLower(u.at(open-4).text), "kafka") && u.at(i).text != own:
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

// unmodelledAt returns an option that changes how a group behaves, but that no scenario has.
func (u *unit) unmodelledAt(i int) []site {
	var s Setting
	switch t := u.at(i); {
	case u.client == "streams" && strings.EqualFold(t.text, "exactly_once_v2") && u.is(t.parent-1, "put", "setProperty"):
		s = u.setting(i, "processing.guarantee")
		s.Ignored = "transactions are not modelled; a batch or pause above transaction.timeout.ms (10s by default) causes a rebalance"
	case u.client == "kafkajs" && u.is(i, "partitionsConsumedConcurrently") && u.is(i+1, ":") && u.at(i+2).text != "1":
		s = u.setting(i, t.text)
		s.Ignored = "the model processes one partition at a time, so it overstates the load"
	default:
		return nil
	}
	return []site{{s, u, i}}
}
