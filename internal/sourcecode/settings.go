package sourcecode

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"text/scanner"
)

// site is a setting with its place among the tokens.
type site struct {
	Setting
	in    *unit
	token int
}

var (
	aboutConsumer  = regexp.MustCompile(`(?i)consumer|readerconfig|kafka|subscribe`)
	aboutOthers    = regexp.MustCompile(`(?i)producer|admin|writer|zookeeper|redis|rabbit|amqp|logg|\blog\b|metric|label|span`)
	consumerObject = regexp.MustCompile(`(?i)consumer|kafka|options|^c\.`)
	subscribing    = regexp.MustCompile(`(?i)readerconfig|subscribe`)
	typeName       = regexp.MustCompile(`^(string|String|str|number|boolean|bool|Boolean|any|int|Int|Long|float|Optional|Duration|list|List)$`)
)

// timeouts are the settings that must never be overlooked.
var timeouts = []string{"session.timeout.ms", "heartbeat.interval.ms", "max.poll.interval.ms", "max.poll.records", assignorKey}

const (
	maxSites    = 500 // of one file
	longestName = 64
)

// sites returns the settings of a file that are outside listener annotations.
func (p *program) sites(u *unit) (all []site) {
	var mentions []site
	for i := 0; i < len(u.tokens) && len(all)+len(mentions) < maxSites; i++ {
		if u.isListener(i) {
			i = u.at(i + 1).end
			continue
		}
		all = append(append(all, p.backOffAt(u, i)...), p.spreadAt(u, i)...)
		all = append(all, u.unmodelledAt(i)...)
		switch key, from := u.settingAt(i); {
		case key == "":
			if key = u.mentionAt(i); key != "" {
				mentions = append(mentions, site{u.setting(i, key), u, i})
			}
		case u.is(from, "None", "null", "undefined", "nil"):
		case u.concernsConsumer(i, key):
			all = append(all, p.site(u, i, key, from))
		}
	}
	for _, m := range mentions {
		if !slices.ContainsFunc(all, func(s site) bool { return s.Key == m.Key }) {
			all = append(all, m)
		}
	}
	return all
}

// mentionAt returns the timeout that a token names in code of no known form. Such code may set it.
func (u *unit) mentionAt(i int) (key string) {
	if t := u.at(i); len(t.text) <= longestName && (t.kind == scanner.String || strings.HasSuffix(t.text, "_CONFIG")) {
		key = keys[normalise(t.text)]
	}
	if !slices.Contains(timeouts, key) || !u.isProperty(i, key) || u.isRead(i) || strings.HasPrefix(u.chain(i), "org.") {
		return ""
	}
	return key
}

func (u *unit) setting(i int, key string) Setting {
	return Setting{
		Key: key, Name: u.at(i).text, Value: Unknown, Path: u.Path, Offset: u.at(i).offset,
		Default: u.isDefault(i), Ignored: u.whyIgnored(i, key), Profile: u.profileAt(i),
	}
}

func (p *program) site(u *unit, i int, key string, from int) site {
	s := site{u.setting(i, key), u, i}
	if s.Name == "DisableAutoCommit" {
		s.Value = "false"
	} else if key == blockKey {
		s.Value = "true"
	} else if s.Name == franzOptIn {
		s.Value = "consumer"
	} else if key == instanceKey && !u.onlyIfAbsent(i) && u.isRandom(from, 0) {
		s.Value = randomValue
	} else if u.isNanoseconds(i, key, from) {
		s.Value = Unknown
	} else if value := u.enumerated(key, from); value != "" {
		s.Value = value
	} else {
		e := &evaluator{program: p, origin: place{u, i}, visiting: []place{{u, i}}}
		if value := e.expression(u, from); !strings.Contains(value, Unknown) {
			s.Value, s.Assumed = value, e.uncertain
			if key != topicsKey {
				s.Path, s.Offset = e.origin.in.Path, e.origin.in.at(e.origin.token).offset
			}
			for _, definition := range e.used {
				p.used[definition] = true
			}
		}
	}
	return s
}

// isNanoseconds reports whether Go code gives a time.Duration a bare number. Its author probably meant milliseconds.
func (u *unit) isNanoseconds(i int, key string, from int) bool {
	takesDuration := u.language == ".go" && slices.Contains([]string{"sarama", "franz-go", "kafka-go"}, u.client) &&
		u.at(i).kind == scanner.Ident && strings.HasSuffix(key, ".ms") && !strings.HasSuffix(normalise(u.at(i).text), "ms")
	return takesDuration && u.at(from).kind == scanner.Int && u.at(from).text != "0" && u.expressionEnd(from) == from+1
}

// enumerated reads a value that is written as a library's constant or class, such as AutoOffsetReset.Earliest.
func (u *unit) enumerated(key string, from int) string {
	var values []string
	for i, end := from, u.expressionEnd(from); i < end; i++ {
		if u.is(i, "?", "if", "when", "switch") {
			return ""
		}
		for _, e := range enumerations[key] {
			word := normalise(u.at(i).text)
			whole := key == assignorKey || key == resetKey || word == e[0]
			if u.at(i).kind == scanner.Ident && whole && strings.Contains(word, e[0]) {
				values = append(values, e[1])
				break
			}
		}
	}
	return strings.Join(slices.Compact(values), ",")
}

// settingAt returns the setting that a token names, and where its value starts.
func (u *unit) settingAt(i int) (key string, from int) {
	t := u.at(i)
	if t.kind != scanner.Ident && t.kind != scanner.String || len(t.text) > longestName || u.isParameter(i) || t.function == i {
		return "", 0
	}
	if t.kind == scanner.Ident && u.is(i+1, "(") {
		return u.callAt(i)
	}
	member := t.kind == scanner.Ident && u.is(i-1, ".")
	if key = keys[normalise(t.text)]; member {
		key = cmp.Or(keys[normalise(u.at(i-2).text+t.text)], key)
	}
	isProperty := u.isProperty(i, key)
	inBrackets := u.is(t.parent, "(", "{") && u.is(i-1, "(", "{", ",")
	switch {
	case key == "":
	case u.is(i+1, "]") && u.is(i+2, "=") && !u.is(i+3, "="):
		return key, i + 3
	case isProperty && u.is(i+1, "-") && u.is(i+2, ">"):
		return key, i + 3
	case isProperty && u.is(i+1, "to"), isProperty && u.is(i+1, ",") && !u.isRead(i) && !u.is(t.parent, "["):
		return key, i + 2
	case isProperty && u.is(i+1, ")") && u.is(i+2, ",", "to") && u.is(t.parent-1, "consumerPrefix", "mainConsumerPrefix"):
		return key, i + 3
	case u.is(i+1, ":") && inBrackets && !u.isType(i+2) && !u.is(i+2, "="):
		return key, i + 2
	case u.is(i+1, "=") && !u.is(i+2, "=", ">") && (inBrackets || member && !u.is(i-2, "this", "self")):
		return key, i + 2
	case u.is(i+1, ",", "}") && inBrackets && u.is(t.parent, "{") && t.kind == scanner.Ident && u.is(t.parent-1, "(", ":") && u.isScript():
		return key, i // JavaScript's { groupId }
	}
	return "", 0
}

// isType reports whether a token is a type in a declaration, and not a conversion or a qualifier.
func (u *unit) isType(i int) bool {
	return u.at(i).kind == scanner.Ident && typeName.MatchString(u.at(i).text) && !u.is(i+1, "(", ".")
}

func (u *unit) isScript() bool { return u.language == ".js" }

// isProperty reports whether a token is Kafka's own name of a setting, or its Java constant.
func (u *unit) isProperty(i int, key string) bool {
	t := u.at(i)
	return t.kind == scanner.String && t.text == key && strings.Contains(key, ".") || strings.HasSuffix(t.text, "_CONFIG")
}

// isRead reports whether a property name is the argument of a call such as get(name, default).
func (u *unit) isRead(i int) bool {
	callee := strings.ToLower(u.at(u.at(i).parent - 1).text)
	return strings.HasPrefix(callee, "get") || strings.HasPrefix(callee, "contains") || callee == "pop"
}

func (u *unit) callAt(i int) (key string, from int) {
	name := u.at(i).text
	key, arguments := keys[normalise(name)+"()"], u.arguments(i+1)
	switch {
	case key == "":
	case strings.HasPrefix(name, "NewConsumerGroup"): // sarama; the group is an argument among several
		if n := 1 - strings.Count(name, "FromClient"); len(arguments) > n && strings.HasPrefix(u.chain(i), "sarama.") {
			return key, arguments[n]
		}
	case name == "DisableAutoCommit", name == franzOptIn, key == blockKey:
		return key, i
	case len(arguments) == 0, u.assignedAt(i+2) > 0, u.isScript() && u.is(i+2, "{"):
	case strings.HasSuffix(name, "KafkaConsumer") && (u.extension != ".py" || u.is(i+2, "*")):
	default:
		return key, i + 2
	}
	return "", 0
}

// concernsConsumer rules out names that producers and other libraries use too.
func (u *unit) concernsConsumer(i int, key string) bool {
	t := u.at(i)
	near := u.context(i)
	if u.is(i-1, ".") {
		near = u.chain(i-2) + " " + near
	}
	owner, _, _ := strings.Cut(near, " ")
	switch isCall := u.is(i+1, "("); {
	case aboutOthers.MatchString(owner) && !strings.Contains(strings.ToLower(owner), "consumer"):
		return false
	case normalise(t.text) == "nummessages":
		return u.client == "librdkafka" && u.is(t.parent-1, "consume")
	case key == requestKey:
		return strings.Contains(strings.ToLower(near), "consumer")
	case u.isProperty(i, key):
		return true
	case isCall && key == topicsKey && u.language != ".go":
		return consumerObject.MatchString(u.chain(i) + " " + u.at(i-2).text)
	case isCall && t.text == "setGroupId":
		return aboutConsumer.MatchString(near) || u.client == "spring"
	case isCall:
		return u.client != "" || aboutConsumer.MatchString(near)
	case key == topicsKey:
		return subscribing.MatchString(near)
	case key == applicationKey, key == concurrencyKey && !u.is(i-1, "."), key == patternKey:
		return false
	case key == groupKey, key == commitKey && !strings.Contains(normalise(t.text), "enable"):
		ofKafkaJS := u.isScript() && (u.Named || u.is(t.parent-2, "run"))
		return aboutConsumer.MatchString(near) || ofKafkaJS || u.besideBrokers(i)
	}
	return u.client != "" || u.Named || aboutConsumer.MatchString(near) || strings.HasSuffix(normalise(t.text), "ms") || u.besideBrokers(i)
}

// besideBrokers reports whether the brackets around a token also hold the address of the brokers.
func (u *unit) besideBrokers(i int) bool {
	open := u.at(i).parent
	return open >= 0 && slices.ContainsFunc(u.arguments(open), func(j int) bool {
		name := normalise(u.at(j).text)
		return name == "bootstrapservers" || name == "brokers"
	})
}

func (u *unit) isListener(i int) bool {
	return u.is(i, "KafkaListener") && u.is(i-1, "@") && u.is(i+1, "(")
}

// listener reads the attributes of @KafkaListener. factory is the bean that makes its container.
func (p *program) listener(u *unit, i int) (own []Setting, factory string) {
	factory = defaultFactory
	var id []Setting
	idIsGroup := u.names["micronaut"] == nil
	for _, j := range u.arguments(i + 1) {
		switch name := u.at(j).text; name {
		case "containerFactory":
			factory = p.value(u, j+2)
		case "id":
			id = []Setting{p.site(u, j, groupKey, j+2).Setting}
		case "idIsGroup":
			idIsGroup = p.value(u, j+2) != "false"
		case "topicPartitions":
			own = append(own, u.setting(j, topicsKey))
		case "properties":
			own = append(own, p.listenerProperties(u, j+2)...)
		default:
			if key := keys[normalise(name)]; key != "" && u.is(j+1, "=") {
				own = append(own, p.site(u, j, key, j+2).Setting)
			}
		}
	}
	if idIsGroup && !slices.ContainsFunc(own, isGroup) {
		own = append(own, id...)
	}
	return own, factory
}

var listenerProperty = regexp.MustCompile(`^\s*([\w.]+)\s*[=: ]\s*(.*)$`)

// listenerProperties reads a list such as {"max.poll.interval.ms=60000"}.
func (p *program) listenerProperties(u *unit, from int) (all []Setting) {
	starts := []int{from}
	if u.is(from, "{", "[") {
		starts = u.arguments(from)
	}
	for _, j := range starts {
		text := p.value(u, j)
		for _, k := range []int{j, j + 2} { // ConsumerConfig.NAME + "=value"
			if strings.HasSuffix(u.at(k).text, "_CONFIG") && u.is(k+1, "+") {
				text = u.at(k).text + p.value(u, k+2)
			}
		}
		if found := listenerProperty.FindStringSubmatch(text); found != nil && keys[normalise(found[1])] != "" {
			key := keys[normalise(found[1])]
			all = append(all, Setting{Key: key, Name: key, Value: found[2], Path: u.Path, Offset: u.at(j).offset})
		}
	}
	return all
}
