package clientconfig

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"simulate/sim/scenario"
)

// Keys of entries that get special treatment.
const (
	groupKey       = "group.id"
	instanceKey    = "group.instance.id"
	applicationKey = "application.id"
	assignorKey    = "partition.assignment.strategy"
	resetKey       = "auto.offset.reset"
	topicsKey      = "topics"
	patternKey     = "pattern"
	countKey       = "count"
	membersKey     = "members"
	threadsKey     = "num.stream.threads"
	concurrency    = "concurrency"
	pollTimeout    = "poll-timeout"
	idle           = "idle-between-polls"
)

// kinds has the type of every setting that can be taken.
var kinds = func() map[string]scenario.KeyKind {
	all := scenario.SettingKinds()
	for _, key := range []string{groupKey, instanceKey, applicationKey, topicsKey, "group.protocol", "group.remote.assignor"} {
		all[key] = scenario.TextKey
	}
	all[concurrency], all[threadsKey] = scenario.NumberKey, scenario.NumberKey
	all[pollTimeout], all[idle] = scenario.MillisKey, scenario.MillisKey
	return all
}()

// Keys that librdkafka knows and that have no effect on a group, or none that is modelled.
//
//go:embed librdkafka.txt
var librdkafkaText string

var librdkafkaKeys = strings.Fields(librdkafkaText)

// renamed are librdkafka's keys that scenarios call otherwise.
var renamed = map[string]string{
	"topic.metadata.refresh.interval.ms": "metadata.max.age.ms",
	"socket.timeout.ms":                  "request.timeout.ms",
}

// isKafkaKey reports whether a client takes a modelled setting under exactly this name.
func isKafkaKey(name string) bool {
	return renamed[name] != "" || kinds[name] != 0 && strings.Contains(name, ".") && !strings.HasPrefix(name, "broker.") && !strings.HasPrefix(name, "config.")
}

// aliases maps squashed names, without a unit, to settings: Kafka's own, and those of other libraries.
var aliases = func() map[string]string {
	all := map[string]string{}
	for key := range kinds {
		if isKafkaKey(key) {
			all[squash(strings.TrimSuffix(key, ".ms"))] = key
		}
	}
	for key := range renamed {
		all[squash(strings.TrimSuffix(key, ".ms"))] = key
	}
	for key, names := range map[string]string{
		groupKey:             "group groupname consumergroup consumergroupid consumergroupname",
		topicsKey:            "topic topics topicname topicnames",
		assignorKey:          "assignmentstrategy assignor partitionassignor partitionassigners rebalancestrategy balancestrategy grouprebalancestrategy",
		resetKey:             "offsetreset frombeginning initialoffset offsetsinitial startoffset",
		"enable.auto.commit": "autocommit autocommitenable autocommitenabled",
		"fetch.max.wait.ms":  "maxwaittime",
		concurrency:          "concurrency concurrencylevel concurrentconsumers consumerthreads consumercount consumerscount numconsumers",
		pollTimeout:          "polltimeout pollingtimeout",
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = key
		}
	}
	return all
}()

var units = map[string]string{
	"ms": "ms", "millis": "ms", "milliseconds": "ms", "s": "s", "sec": "s", "secs": "s", "seconds": "s", "minutes": "m",
}

// squash keeps only the letters and digits of a name, in lower case.
func squash(name string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return unicode.ToLower(c)
		}
		return -1
	}, name)
}

var word = regexp.MustCompile(`[A-Z]+[a-z0-9]*|[a-z0-9]+`)

// settingNamed finds the longest setting that a name ends in, in any spelling: app.kafka.sessionTimeoutMs has the
// prefix "app.kafka." and the unit "ms".
func settingNamed(name string) (key, prefix, unit string) {
	const longestAlias = 6 // words
	words := word.FindAllStringIndex(name, -1)
	for ; len(words) > 1; words = words[:len(words)-1] {
		at := words[len(words)-1]
		if last := strings.ToLower(name[at[0]:at[1]]); unit == "" && units[last] != "" {
			unit = units[last]
		} else if last != "config" && (last != "in" || unit == "") {
			break
		}
	}
	for _, at := range words[max(0, len(words)-longestAlias):] {
		tail := squash(name[at[0]:words[len(words)-1][1]])
		if key := aliases[tail]; key != "" {
			return key, name[:at[0]], unit
		}
		if key := aliases[strings.TrimSuffix(tail, "ms")]; key != "" {
			return key, name[:at[0]], "ms"
		}
	}
	return "", "", ""
}

// These match squashed names.
var (
	groupLike    = regexp.MustCompile(`sessiontimeout|heartbeat|maxpoll|rebalanc|assignor|assignmentstrategy|groupinstance|groupid|consumergroup|autocommit|offsetreset`)
	threadLike   = regexp.MustCompile(`concurren|thread|parallel|workers`)
	aboutKafka   = regexp.MustCompile(`kafka|consumer|redpanda`)
	onlyKafka    = regexp.MustCompile(`maxpoll|offsetreset|groupinstanceid|assignmentstrategy|sessiontimeoutms|heartbeatintervalms|enableautocommit|streamthreads|(bootstrapservers?|brokers|brokerlist)$`)
	otherSystem  = regexp.MustCompile(`zookeeper|^zk|servlet|^serversession|^springsession|eureka|nacos|dubbo|rabbit|rocketmq|pulsar|redis|datasource|hikari|^logging|^management`)
	otherKafka   = regexp.MustCompile(`produc(er|e$)|publish|outgoing|outbound|admin(client)?$|(restore|global)consumer`)
	consumedName = regexp.MustCompile(`consum|input|source|subscri|inbound|incoming|listen`)
	topicPattern = regexp.MustCompile(`topics?(pattern|regexp?)$`)
	writtenName  = regexp.MustCompile(`dlq|dlt|dead|retry|error|output|storage|history|out$|sink$|target|dest`)
)

// wrappers are words in a prefix that do not tell one consumer from another.
var wrappers = strings.Fields(`kafka consumer consumers config configs configuration conf cfg librdkafka rdkafka global settings
	setting properties props options client clients default defaults common group listener additional extra override overrides
	app application spring env data input source`)

// scopeOf names the consumer that a prefix belongs to.
func scopeOf(prefix string) string {
	var parts []string
	for part := range strings.SplitSeq(prefix, ".") {
		words := slices.DeleteFunc(word.FindAllString(part, -1), func(w string) bool { return slices.Contains(wrappers, strings.ToLower(w)) })
		if len(words) > 0 {
			parts = append(parts, strings.ToLower(strings.Join(words, "-")))
		}
	}
	return strings.Join(parts, ".")
}

var brackets = strings.NewReplacer(".[", ".", "[", ".", "]", "", ":", ".")

// dotted returns the key with dots between its parts.
func (e *entry) dotted() string {
	switch {
	case e.env && strings.Contains(e.spelled, "__"):
		return strings.ReplaceAll(e.spelled, "__", ".")
	case e.env && !strings.Contains(e.spelled, "."):
		return strings.ToLower(strings.ReplaceAll(e.spelled, "_", "."))
	}
	return brackets.Replace(e.spelled)
}

func parentOf(name string) string { return name[:strings.LastIndexByte(name, '.')+1] }

// matchByName maps a key that no framework defines. sections holds the prefixes that have an unmistakable Kafka key.
func matchByName(e *entry, name string, sections map[string]bool) {
	key, prefix, unit := settingNamed(name)
	whole, before := squash(name), squash(prefix)
	kafka := aboutKafka.MatchString(whole) || sections[parentOf(name)] || sections[prefix] || key == topicsKey && consumedName.MatchString(before)
	if !kafka && key != "" && prefix == "" && e.file.marks&kafkaFile != 0 {
		kafka, e.note = true, assumedNote
	}
	other := otherSystem.FindStringIndex(whole)
	switch {
	case other != nil && !strings.Contains(whole[other[1]:], "kafka"):
	case kafka && topicPattern.MatchString(whole):
		e.rule, e.key, e.scope = &ownRule, patternKey, scopeOf(parentOf(name))
	case key == "" || !kafka:
		if groupLike.MatchString(whole) && (kafka || key != "") || kafka && threadLike.MatchString(whole) && !otherKafka.MatchString(whole) {
			e.rule, e.left = &ownRule, &Left{Reason: Unknown, Setting: key, Why: "it looks like a group setting, but its meaning is unknown"}
		}
	case otherKafka.MatchString(before) && !groupLike.MatchString(whole), strings.HasSuffix(before, "restoreconsumer"):
		e.rule, e.left = &ownRule, &Left{Reason: OfProducer}
	case key == groupKey && (strings.EqualFold(e.value, "true") || strings.EqualFold(e.value, "false")):
	case key == topicsKey && (writtenName.MatchString(before) || strings.EqualFold(e.value, "true") || strings.EqualFold(e.value, "false")):
	default:
		e.rule, e.key, e.scope, e.unit = &ownRule, key, scopeOf(prefix), unit
	}
}
