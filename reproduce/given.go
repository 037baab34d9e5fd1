package reproduce

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/clientconfig"
	"simulate/incident"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/starter"
)

// choices checks what the options say.
func (o *Options) choices() (choices, error) {
	c := choices{client: o.Client}
	if _, ok := consumers.FindProfile(o.Client); !ok {
		return c, fmt.Errorf("--client %s: unknown client; use one of %s", scenario.Brief(o.Client), strings.Join(starter.Clients(), ", "))
	}
	if o.Assume != "" && o.Assume.Title() == "" {
		return c, fmt.Errorf("--assume %s: unknown fault; use one of %s", scenario.Brief(string(o.Assume)), kindList(incident.FaultKinds()))
	}
	for _, config := range o.Configs {
		c.take(config)
	}
	const mostMembers = 500 // a fit takes hundreds of runs
	sizes := map[string]struct {
		given *int
		most  int
	}{"partitions": {&c.givenPartitions, starter.MostPartitions}, "count": {&c.givenMembers, mostMembers}}
	for _, s := range o.Set {
		if size, ok := sizes[s.Key]; ok {
			n, err := strconv.Atoi(s.Value)
			if err != nil || n < 1 || n > size.most {
				return c, fmt.Errorf("--set %s=%s: give a count from 1 to %d", s.Key, scenario.Brief(s.Value), size.most)
			}
			*size.given = n
			continue
		}
		value, err := s.written()
		if err != nil {
			return c, err
		}
		c.set = append(c.set, setting{s.Key, value, given, "--set"})
	}
	return c, nil
}

// written returns the value as TOML: a number, a truth, or a text.
func (s *Set) written() (string, error) {
	if s.Key == "" {
		return "", fmt.Errorf("--set %s: write KEY=VALUE, such as session.timeout.ms=30000", scenario.Brief(s.Value))
	}
	if _, err := strconv.ParseInt(s.Value, 10, 64); err == nil || s.Value == "true" || s.Value == "false" {
		return s.Value, nil
	}
	return quoted(s.Value), nil
}

// flag is how the user gave a setting.
func (s setting) flag() string {
	return "--set " + scenario.Brief(s.key+"="+strings.Trim(s.value, `"`))
}

// givenDuration returns the value of a timeout from --set or a configuration, or 0.
func (c *choices) givenDuration(key string) time.Duration {
	known := fleet{settings: slices.Concat(c.set, c.config)}
	return known.duration(key)
}

// appliesTo reports whether a setting has an effect in a group of some library.
func (s setting) appliesTo(library string) bool {
	profile, _ := consumers.FindProfile(library)
	return ofBroker(s.key) || ofConsumerProtocol(s.key) || profile.Has(s.key)
}

// preferConfigurable keeps the libraries that have every setting of --set. If none has, it keeps all.
func (c *choices) preferConfigurable(libraries []string) []string {
	kept := slices.DeleteFunc(slices.Clone(libraries), func(library string) bool {
		return slices.ContainsFunc(c.set, func(s setting) bool { return !s.appliesTo(library) })
	})
	if len(kept) == 0 {
		return libraries
	}
	return kept
}

// unused complains of what was set and no client of the group has.
func (d *draft) unused() error {
	var clients []string
	hint := ""
	for _, f := range d.fleets {
		if clients = union(clients, f.client.value); f.client.origin == assumed {
			hint = "; the library is assumed, so name yours with --client"
		}
	}
	var wrong []error
	if given := d.choices.givenMembers; given > 0 && given != d.story.initialSize() {
		wrong = append(wrong, fmt.Errorf("--set count=%d: this scenario takes its members from the logs; omit the count", given))
	}
	for _, s := range d.choices.set {
		if !slices.ContainsFunc(clients, s.appliesTo) {
			wrong = append(wrong, fmt.Errorf("%s: %s has no such setting%s", s.flag(), strings.Join(clients, " or "), hint))
		}
	}
	return errors.Join(wrong...)
}

// refused says why there is no draft that runs: the flag where one is to blame, since nobody sees the lines of the draft.
func (s *search) refused(group string) error {
	var bad *scenario.Errors
	var wrong []error
	if errors.As(s.err, &bad) {
		lines := strings.Split(string(s.refusedDraft.text()), "\n")
		for _, m := range bad.Mistakes {
			for _, v := range s.refusedDraft.choices.set {
				if m.Line > 0 && strings.HasPrefix(lines[m.Line-1], v.key+" = ") {
					wrong = append(wrong, fmt.Errorf("%s: %s", v.flag(), m.Text))
				}
			}
		}
	}
	if len(wrong) > 0 {
		return errors.Join(slices.CompactFunc(wrong, func(a, b error) bool { return a.Error() == b.Error() })...)
	}
	return fmt.Errorf("not reproduced: no valid scenario fits group %s: %w", scenario.Brief(group), s.err)
}

var javaKey = regexp.MustCompile(`deserializer|jaas|truststore`)

// showsJava reports whether a properties file has a key or a value that only the Java client takes.
func showsJava(config *clientconfig.Config) bool {
	taken := func(s clientconfig.Setting) bool {
		return s.Key == "max.poll.records" || strings.Contains(s.Text, "org.apache.kafka")
	}
	left := func(l clientconfig.Left) bool { return javaKey.MatchString(l.Key) }
	return config.CodeRead || slices.ContainsFunc(config.Settings, taken) || slices.ContainsFunc(config.Left, left)
}

// take adds the settings of a client configuration.
func (c *choices) take(config *clientconfig.Config) {
	from, where := given, "--from"
	if config.Format == clientconfig.Logged {
		from, where = observed, "ConsumerConfig values"
	}
	c.static, c.configured = config.Static != nil, setting{"client", config.Client, from, where}
	if config.Format == "" && config.ClientAssumed { // of a cluster, which shows only client IDs
		c.configured = setting{"client", config.Client, assumed, "the cluster does not show the library"}
	}
	if config.Format == clientconfig.Properties && config.Client == consumers.Newest && !showsJava(config) {
		c.configured = setting{} // other libraries take the same properties, so the logs decide
	}
	for _, s := range config.Settings {
		value := fmt.Sprint(s.Value)
		switch v := s.Value.(type) {
		case string:
			value = quoted(v)
		case []string:
			value = quotedList(v)
		}
		one := setting{s.Key, value, from, fmt.Sprintf("%s, line %d", where, s.Line)}
		if s.Line == 0 && s.Note != "" {
			one = setting{s.Key, value, observed, "the cluster's latest value"}
		}
		c.config = set(c.config, one)
	}
}
