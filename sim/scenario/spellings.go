package scenario

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/encoding/unicode"
)

// This file holds the alternative spellings that the loader accepts. Scenario.TOML writes only the canonical ones.

// DecodeText returns UTF-8 or UTF-16 text as UTF-8 without a byte order mark. encode restores the original encoding.
func DecodeText(text []byte) (decoded []byte, encode func([]byte) []byte) {
	order, mark := unicode.LittleEndian, unicode.UseBOM
	switch {
	case bytes.HasPrefix(text, []byte("\xff\xfe")):
	case bytes.HasPrefix(text, []byte("\xfe\xff")):
		order = unicode.BigEndian
	case len(text) >= 4 && text[0] != 0 && text[1] == 0 && text[3] == 0:
		mark = unicode.IgnoreBOM
	case len(text) >= 4 && text[0] == 0 && text[1] != 0 && text[2] == 0:
		order, mark = unicode.BigEndian, unicode.IgnoreBOM
	default:
		decoded = bytes.TrimPrefix(text, []byte("\ufeff"))
		prefix := text[:len(text)-len(decoded)]
		return decoded, func(b []byte) []byte { return slices.Concat(prefix, b) }
	}
	utf16 := unicode.UTF16(order, mark)
	decoded, _ = utf16.NewDecoder().Bytes(text) // invalid units become U+FFFD
	return decoded, func(b []byte) []byte {
		b, _ = utf16.NewEncoder().Bytes(b)
		return b
	}
}

const (
	decimalForm = `([0-9]+\.?[0-9]*|\.[0-9]+)`
	unitForm    = `(days?|d|hours?|hrs?|h|milliseconds?|millis|msecs?|ms|minutes?|mins?|m|seconds?|secs?|s|us|µs|μs|ns)`
	isoForm     = `[Pp]([0-9]+[Dd]|([0-9]+[Dd])?[Tt](` + decimalForm + `[HhMmSs])+)`
	digitsForm  = `^[0-9]{1,18}$`
	truthForm   = `^(true|false|True|False|TRUE|FALSE)$`
)

var (
	// typedDuration matches "10min", "1 h 30 min" and "PT90S", besides the canonical form.
	typedDuration = regexp.MustCompile(`^((` + decimalForm + ` ?` + unitForm + ` ?)+|` + isoForm + `)$`)
	durationPart  = regexp.MustCompile(decimalForm + ` ?` + unitForm)
	quotedDigits  = regexp.MustCompile(digitsForm)
	quotedTruth   = regexp.MustCompile(truthForm)
	kafkaVersion  = regexp.MustCompile(`^([34])(\.([0-9]+|x)){0,2}$`)
)

// canonicalDuration rewrites a duration with Go's units. Other text stays as it is.
func canonicalDuration(text string) string {
	if durationForm.MatchString(text) || !typedDuration.MatchString(text) {
		return text
	}
	var b strings.Builder
	for _, part := range durationPart.FindAllStringSubmatch(strings.ToLower(text), -1) {
		unit := part[2]
		if strings.HasPrefix(unit, "mil") || strings.HasPrefix(unit, "ms") {
			unit = "ms"
		} else if strings.Contains("dhms", unit[:1]) {
			unit = unit[:1]
		}
		b.WriteString(part[1] + unit)
	}
	return b.String()
}

// unquote returns the number or boolean in a string, as Kafka reads it. Other values stay as they are.
func unquote(v any) any {
	switch text, _ := v.(string); {
	case quotedDigits.MatchString(text):
		n, _ := strconv.ParseInt(text, 10, 64)
		return n
	case quotedTruth.MatchString(text):
		return strings.EqualFold(text, "true")
	}
	return v
}

func aKafkaVersion() schema {
	return schema{"type": []string{"string", "number"}, "pattern": kafkaVersion.String(), "minimum": 3, "exclusiveMaximum": 5}
}

// clientAliases map versions and bindings to the profile that covers them.
var clientAliases = []struct {
	pattern *regexp.Regexp
	name    string
}{
	{regexp.MustCompile(`^java-4(\.[0-4x](\.[0-9x]+)?)?$`), "java"},
	{regexp.MustCompile(`^java-3\.[7-9](\.[0-9x]+)?$`), "java-3.9"},
	{regexp.MustCompile(`^java-2\.8\.[0-9x]+$`), "java-2.8"},
	{regexp.MustCompile(`^java-(1\.[01](\.[0-9x]+)?|2\.0\.0)$`), "java-2.0"},
	{regexp.MustCompile(`^(confluent-kafka(-(python|go|dotnet|javascript))?|(node-)?rdkafka)$`), "librdkafka"},
	{regexp.MustCompile(`^spring-(kafka|boot)$`), "spring"},
	{regexp.MustCompile(`^kafka-streams$`), "streams"},
	{regexp.MustCompile(`^kafka-connect$`), "connect"},
}

// ClientName resolves an alias such as java-3.7. Other names stay as they are.
func ClientName(name string) string {
	for _, a := range clientAliases {
		if a.pattern.MatchString(name) {
			return a.name
		}
	}
	return name
}

// orClientAlias widens the schema of client names.
func orClientAlias(names schema) schema {
	all := []schema{names}
	for _, a := range clientAliases {
		all = append(all, matching(a.pattern.String())())
	}
	return schema{"anyOf": all, "description": names["description"]}
}

// Keys of serializers, producers and librdkafka, which get pasted together with a consumer's settings. Any other unknown
// key stays an error, because it may be a misspelled setting.
var (
	pastedPrefix = regexp.MustCompile(`^(schema|spring|basic|bearer|specific|apicurio|confluent|json|avro|use|producer|queued?|statistics)(\.|$)`)
	pastedKeys   = strings.Fields(`client.id acks batch.size buffer.memory compression.type delivery.timeout.ms enable.idempotence
		key.serializer value.serializer linger.ms max.block.ms max.in.flight.requests.per.connection max.request.size
		transactional.id auto.register.schemas key.subject.name.strategy value.subject.name.strategy debug
		sasl.username sasl.password sasl.mechanisms ssl.ca.location ssl.key.location ssl.certificate.location
		enable.auto.offset.store enable.partition.eof fetch.wait.max.ms metadata.broker.list socket.keepalive.enable`)
)

// misplaced reports Kafka settings below an unknown key, which belong in another table.
func (t *table) misplaced(key string) (found bool) {
	for _, name := range sortedKeys(flatten(map[string]any{key: t.values[key]}, func(string) {})) {
		home := "[fleet.config]"
		if kind := KindOf(name); kind == BrokerKey {
			home = "[broker]"
		} else if kind == UnknownKey && !hasSetting(everySetting(), name) {
			continue
		}
		t.l.wrongKey(t.at(name), "%s is a Kafka setting; move it to %s", name, home)
		found = true
	}
	return found
}

// expand turns an override of a bare Kafka key into one for the broker, or for each fleet whose client has the setting,
// as Scenario.Paths does for a parameter.
func (l *loader) expand(o Override, all []Override) []Override {
	key := o.key
	if first, _, _ := strings.Cut(key, "."); find(scenarioKeys, first) != nil || isFleetKey(key) {
		return []Override{o}
	}
	if hasSetting(brokerSettings, key) || hasSetting(consumerBrokerSettings, key) {
		o.key = "broker." + key
		return []Override{o}
	}
	var each []Override
	for _, fleet := range elements(l.tree["fleet"]) {
		name, _ := fleet["name"].(string)
		client, _ := fleet["client"].(string)
		for _, other := range all {
			if other.key == "fleet."+name+".client" {
				client, _ = other.value.(string)
			}
		}
		settings := settingsOf(ClientName(client))
		if client == "" && fleet["config-from"] != nil { // the client is not known yet
			settings = everySetting()
		}
		if hasSetting(settings, key) || key == protocolKey || key == remoteAssignorKey || hasSetting(groupSettings, key) {
			o.key = "fleet." + name + ".config." + key
			each = append(each, o)
		}
	}
	if each == nil {
		known := slices.Concat(keyNames(scenarioKeys), keysOf(everySetting()), keysOf(brokerSettings))
		text := "unknown key " + quote(key) + didYouMean(key, known)
		if KindOf(key) != UnknownKey || slices.Contains(known, key) {
			text = "no client in this scenario has the setting " + quote(key)
		}
		l.mistakes = append(l.mistakes, Mistake{Flag: o.flag, Text: text})
	}
	return each
}
