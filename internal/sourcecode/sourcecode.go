// Package sourcecode finds consumer settings in Java, Kotlin, Scala, Python, Go, C#, JavaScript and TypeScript.
//
// It parses no language. Go's text/scanner splits a file into tokens (tokens.go), one table recognises the names of
// settings (names.go, settings.go), and literals, constants and arithmetic are folded (values.go). Any other value is
// Unknown. Only the values of these settings are kept, so no password leaves this package.
package sourcecode

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
)

// File is a source file in UTF-8.
type File struct {
	Path  string
	Text  []byte
	Named bool // the user named the file, so it is about Kafka
}

// Setting is a place where code sets a consumer's setting.
type Setting struct {
	Key    string // Kafka's name, or "topics", "pattern" or a key of Spring's container
	Name   string // as the code spells it
	Value  string // with times in milliseconds; it may be Unknown or have ${placeholders}
	Path   string
	Offset int

	Assumed  bool // the code does not show that this consumer gets this value
	Listener bool // it is an attribute of @KafkaListener, so it overrides the factory's

	Default bool   // a configuration file or other code overrides it
	Ignored string // why the client or the model ignores it, or ""
	Profile string // the Spring profiles under which it applies; "" for all
}

// Consumer is a @KafkaListener, or a place that configures a consumer.
type Consumer struct {
	Path     string
	Offset   int
	Client   string // "" if the file imports no known library
	Listener bool
	Settings []Setting

	// The code builds these without Spring Boot's properties.
	OwnConsumerFactory, OwnContainerFactory bool
}

// languages maps each extension to that of the language whose constants it shares.
var languages = map[string]string{
	".java": ".java", ".kt": ".java", ".scala": ".java", ".py": ".py", ".go": ".go", ".cs": ".cs",
	".js": ".js", ".mjs": ".js", ".cjs": ".js", ".ts": ".js", ".mts": ".js",
}

// Is reports whether a file is source code in one of the languages.
func Is(path string) bool { return languages[strings.ToLower(filepath.Ext(path))] != "" }

// program is the source of one service. Files are lexed on demand.
type program struct {
	files  []File
	units  map[int]*unit
	byName map[string][]*unit
	used   map[place]bool // the fields that hold the value of a setting, and so are no settings themselves
}

func (p *program) unit(i int) *unit {
	if p.units[i] == nil {
		p.units[i] = lex(p.files[i])
	}
	return p.units[i]
}

const (
	defaultFactory = "kafkaListenerContainerFactory"
	maxConsumers   = 200
)

// aboutKafka is a quick test that spares most files the lexer.
func aboutKafka(f File) bool {
	return f.Named || strings.Contains(strings.ToLower(filepath.Base(f.Path)), "kafka") ||
		containsAny(f.Text, "afka", "KAFKA", "sarama", "franz-go", "ConsumerConfig", "group.id", "timeout.ms", "max.poll.")
}

// Consumers returns the consumers that the files of one service configure.
func Consumers(files []File) []Consumer {
	p := &program{files: files, units: map[int]*unit{}, byName: map[string][]*unit{}, used: map[place]bool{}}
	var units []*unit
	var sites []site
	for i, f := range files {
		if aboutKafka(f) {
			units = append(units, p.unit(i))
			sites = append(sites, p.sites(p.unit(i))...)
		}
	}
	sites = slices.DeleteFunc(sites, func(s site) bool { return p.used[place{s.in, s.token}] && s.in.client == "" })
	listeners := p.listeners(units, slices.DeleteFunc(slices.Clone(sites), standsAlone))
	if listeners != nil {
		sites = slices.DeleteFunc(sites, func(s site) bool { return !standsAlone(s) })
	}
	all := append(listeners, constructed(sites)...)
	for i := len(listeners); i < len(all); i++ {
		all[i].OwnConsumerFactory = all[i].Client == "java" && !usesBootProperties(units)
	}
	return all[:min(len(all), maxConsumers)]
}

// standsAlone reports whether a setting is for a client that is not a listener's.
func standsAlone(s site) bool {
	n := s.in.names
	if n["StreamsConfig"] != nil && (s.Key == applicationKey || s.in.functionMentions(s.token, "StreamsConfig")) {
		return true
	}
	factory := n["DefaultKafkaConsumerFactory"] != nil || n["ConcurrentKafkaListenerContainerFactory"] != nil
	return s.Key == topicsKey || s.in.functionMentions(s.token, "KafkaConsumer") ||
		!factory && (n["KafkaConsumer"] != nil || n["ReceiverOptions"] != nil)
}

func (u *unit) functionMentions(i int, name string) bool {
	return slices.ContainsFunc(u.names[name], func(j int) bool { return u.at(j).function >= 0 && u.at(j).function == u.at(i).function })
}

// listeners gives each @KafkaListener the settings of its container factory.
func (p *program) listeners(units []*unit, sites []site) (all []Consumer) {
	calls := callGraph(units)
	factories := map[string]map[string]bool{}
	for name := range calls {
		if len(factories) < maxConsumers && calls[name]["ConcurrentKafkaListenerContainerFactory"] {
			factories[name] = reachable(calls, name)
		}
	}
	ownFactory := mentions(units, "DefaultKafkaConsumerFactory") && !usesBootProperties(units)
	for _, u := range units {
		for _, i := range u.names["KafkaListener"] {
			if !u.isListener(i) || len(all) == maxConsumers {
				continue
			}
			own, factory := p.listener(u, i)
			c := Consumer{Path: u.Path, Offset: u.at(i).offset, Client: "spring", Listener: true}
			if u.names["micronaut"] != nil {
				c.Client = "java"
			}
			c.OwnConsumerFactory = ownFactory && factories[factory] != nil
			c.OwnContainerFactory = factories[factory] != nil && !mentions(units, "ConcurrentKafkaListenerContainerFactoryConfigurer")
			for _, s := range sites {
				function, elsewhere := s.in.at(s.in.at(s.token).function).text, false
				for _, reached := range factories {
					elsewhere = elsewhere || reached[function]
				}
				// A factory that is not found by its name may have been given another one in @Bean.
				unsure := elsewhere && factories[factory] == nil && (len(factories) > 1 || factory == defaultFactory)
				s.Assumed = s.Assumed || unsure || s.isConditional(-1)
				ofHandler := s.Key == backOffKey || s.Key == retriesKey // no factory passes those on to another
				if factories[factory][function] || !elsewhere || factories[factory] == nil && !ofHandler {
					c.Settings = append(c.Settings, s.Setting)
				}
			}
			for _, s := range own {
				s.Listener = true
				c.Settings = append(c.Settings, s)
			}
			all = append(all, c)
		}
	}
	return all
}

func mentions(units []*unit, names ...string) bool {
	return slices.ContainsFunc(units, func(u *unit) bool {
		return slices.ContainsFunc(names, func(name string) bool { return u.names[name] != nil })
	})
}

func usesBootProperties(units []*unit) bool {
	return mentions(units, "buildConsumerProperties", "buildProperties", "getConfigurationProperties", "getProperties")
}

// callGraph maps each function to the names in it, its return type included.
func callGraph(units []*unit) map[string]map[string]bool {
	calls := map[string]map[string]bool{}
	for _, u := range units {
		for name, places := range u.names {
			for _, i := range places {
				if f := u.at(i).function; f >= 0 {
					if calls[u.at(f).text] == nil {
						calls[u.at(f).text] = map[string]bool{}
					}
					calls[u.at(f).text][name] = true
				}
			}
		}
	}
	return calls
}

func reachable(calls map[string]map[string]bool, from string) map[string]bool {
	reached := map[string]bool{from: true}
	for queue := []string{from}; len(queue) > 0; queue = queue[1:] {
		for name := range calls[queue[0]] {
			if calls[name] != nil && !reached[name] {
				reached[name], queue = true, append(queue, name)
			}
		}
	}
	return reached
}

// isConditional reports whether a literal is set under a condition that does not hold for the whole consumer.
func (s site) isConditional(consumerBranch int) bool {
	branch := s.in.at(s.token).branch
	return branch >= 0 && branch != consumerBranch && (!strings.Contains(s.Value, "$") || s.Key == "group.instance.id")
}

func isGroup(s Setting) bool { return s.Key == groupKey || s.Key == applicationKey }

// constructed makes a consumer of each place that sets a group, and gives every other setting to the nearest ones.
func constructed(sites []site) (all []Consumer) {
	var anchors []site
	for _, s := range sites {
		if isGroup(s.Setting) && len(anchors) < maxConsumers {
			anchors = append(anchors, s)
		}
	}
	for _, s := range sites { // a consumer whose group is set in no known way
		taken := slices.ContainsFunc(anchors, func(a site) bool { return closeness(s, a) >= 0 })
		if !taken && s.Ignored == "" && (s.Key != topicsKey || s.in.client != "") && len(anchors) < maxConsumers {
			anchors = append(anchors, s)
		}
	}
	for _, a := range anchors {
		all = append(all, Consumer{Path: a.Path, Offset: a.Offset, Client: a.in.client})
	}
	for _, s := range sites {
		nearest := -1
		for _, a := range anchors {
			nearest = max(nearest, closeness(s, a))
		}
		for i, a := range anchors {
			isAnchor := s.in == a.in && s.token == a.token
			if isAnchor || !isGroup(s.Setting) && nearest >= 0 && closeness(s, a) == nearest {
				own := s.Setting
				own.Assumed = own.Assumed || s.in != a.in && len(anchors) > 1 || s.isConditional(a.in.at(a.token).branch)
				all[i].Settings, all[i].Client = append(all[i].Settings, own), cmp.Or(all[i].Client, s.in.client)
			}
		}
	}
	return withWrappers(all)
}

// closeness is greater for settings in one pair of brackets, one function, one file or one directory, in that order.
// It is negative for different languages or client libraries.
func closeness(s, a site) (n int) {
	const sameFile = 1000
	if s.in != a.in {
		otherClient := s.in.client != a.in.client && s.in.client != "" && a.in.client != "" && s.in.language != ".java"
		if s.in.language != a.in.language || otherClient {
			return -1
		}
		for i := 0; i < min(len(s.Path), len(a.Path)) && s.Path[i] == a.Path[i]; i++ {
			if s.Path[i] == filepath.Separator {
				n++
			}
		}
		return n
	}
	u := s.in
	if u.at(s.token).function == u.at(a.token).function {
		n++
	}
	for open := u.at(s.token).parent; open >= 0; open = u.at(open).parent {
		if open < a.token && a.token < u.at(open).end {
			n++
		}
	}
	return sameFile + n
}

// isOpen reports whether a value is unknown, or a field without a definition.
func isOpen(value string) bool {
	return value == Unknown || strings.HasPrefix(value, "${"+ByName) && !strings.Contains(value, ":")
}

// withWrappers handles a function that builds consumers for a group that its caller names. A place that names only a
// group and topics is taken for such a caller, and is assumed to get the function's settings.
func withWrappers(all []Consumer) []Consumer {
	isWrapper := func(c Consumer) bool {
		return slices.ContainsFunc(c.Settings, func(s Setting) bool { return isGroup(s) && isOpen(s.Value) })
	}
	called := false
	for i, c := range all {
		if isWrapper(c) || c.Client != "" || slices.ContainsFunc(c.Settings, func(s Setting) bool { return !isGroup(s) && s.Key != topicsKey && !s.Assumed }) {
			continue
		}
		for _, w := range all {
			if !isWrapper(w) || w.Client == "" {
				continue
			}
			called, all[i].Client = true, w.Client
			for _, s := range w.Settings {
				if s.Assumed = true; !isGroup(s) {
					all[i].Settings = append(all[i].Settings, s)
				}
			}
		}
	}
	return slices.DeleteFunc(all, func(c Consumer) bool { return called && isWrapper(c) })
}
