package clientconfig

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"simulate/sim/scenario"
)

// Origin returns the position of a setting.
func (s Setting) Origin() scenario.Origin {
	return scenario.Origin{
		File: s.File, Line: s.Line, Column: s.Column, Key: s.Spelled, Text: s.Text,
		Supplier: s.Supplier, KeyFile: s.KeyFile, Variable: s.Variable,
	}
}

// ScenarioSettings returns everything that a scenario takes, with the keys and values of scenario.LinkedValue.
func (c *Config) ScenarioSettings() (all []Setting) {
	add := func(from *Setting, key string, value any) {
		if from == nil {
			return
		}
		s := *from
		if s.Key = key; value != nil {
			s.Value = value
		}
		s.Value = tomlValue(key, s.Value)
		all = append(all, s)
	}
	if c.Group != nil && scenario.LegalGroup(c.Group.Value.(string)) {
		add(c.Group, "group", nil)
	}
	add(c.Static, "static", true)
	add(c.PollTimeout, pollTimeout, nil)
	for _, s := range c.Settings {
		add(&s, "config."+s.Key, nil)
	}
	add(c.Idle, "config."+idle, nil)
	// A client without threads in the model gets one process for each consumer.
	threads, processes := int64(1), int64(1)
	if s := c.Concurrency; s != nil && hasSetting(c.Client, s.Key) {
		threads = s.Value.(int64)
		add(s, "config."+s.Key, nil)
	} else if s != nil {
		processes = s.Value.(int64)
	}
	size := map[string]*Setting{}
	for _, s := range c.Deployment {
		if s.Key == countKey || s.Key == "autoscaler.min" || s.Key == "autoscaler.max" {
			s.Value, size[s.Key] = s.Value.(int64)*processes, &s
		}
		if s.Key != countKey {
			add(&s, s.Key, nil)
		}
	}
	count := size[countKey]
	if s := c.Members; s != nil && (count == nil || size["autoscaler.max"] != nil) {
		add(s, countKey, (s.Value.(int64)+threads-1)/threads)
		return all
	}
	if least := size["autoscaler.min"]; least != nil && least.Value != int64(0) && (count == nil || count.Value.(int64) < least.Value.(int64)) {
		count = least
	}
	add(count, countKey, nil)
	return all
}

func tomlValue(key string, value any) any {
	switch v := value.(type) {
	case int:
		return int64(v)
	case time.Duration:
		return strings.Trim(scenario.Span(v), `"`)
	case []string:
		if key != topicsKey {
			return strings.Join(v, ",")
		}
		list := make([]any, len(v))
		for i, name := range v {
			list[i] = name
		}
		return list
	}
	return value
}

// Values returns the configuration as a scenario.Linker does.
func (c *Config) Values() []scenario.LinkedValue {
	var all []scenario.LinkedValue
	if c.ClientAssumed {
		all = append(all, scenario.LinkedValue{Key: "assumed-client", Value: true})
	}
	all = append(all, scenario.LinkedValue{Key: "client", Value: c.Client})
	for _, s := range c.Assumed {
		all = append(all, scenario.LinkedValue{Key: "assumed", Value: "config." + s.Key})
	}
	for _, s := range c.ScenarioSettings() {
		all = append(all, scenario.LinkedValue{Key: s.Key, Value: s.Value, Origin: s.Origin()})
	}
	return all
}

// Warnings names each key that may matter and is not taken, with its line, and then gives the notes.
func (c *Config) Warnings() (all []string) {
	said := map[[2]string]bool{}
	for _, l := range c.Left {
		if l.Reason == OfBroker {
			l.Why = "it is a broker setting"
		}
		// A directory lists its other consumers, and one line is enough for the file of an inactive profile.
		repeats := c.Service != "" && l.Reason == NotSelected && (said[[2]string{l.File, l.Why}] || strings.HasSuffix(l.Why, "-consumer"))
		said[[2]string{l.File, l.Why}] = true
		switch at := (scenario.Origin{File: cmp.Or(l.File, c.Name), Line: l.Line}); {
		case l.Why == unknownInCode:
			all = append(all, fmt.Sprintf("%s: %s is %s", at, l.Key, l.Why))
		case l.Why != "" && l.Reason != Overridden && !repeats:
			all = append(all, fmt.Sprintf("%s: %s is not used: %s", at, l.Key, l.Why))
		}
	}
	return append(all, c.Notes...)
}

// ReadFile reads a file, but only one byte more than MostBytes.
func ReadFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return io.ReadAll(io.LimitReader(f, MostBytes+1))
}

// NewLinker returns a linker that is safe for concurrent use. It reads each file once, so an edit during a sweep cannot
// mix two configurations.
func NewLinker(read scenario.Files) scenario.Linker {
	var mu sync.Mutex
	texts, configs := map[string][]byte{}, map[string]*Config{}
	open := func(path string) (text []byte, err error) {
		if texts[path] == nil {
			texts[path], err = read(path)
		}
		return texts[path], err
	}
	return func(link scenario.Link) ([]scenario.LinkedValue, []scenario.Warning, error) {
		mu.Lock()
		defer mu.Unlock()
		id := fmt.Sprintf("%q", link)
		if configs[id] == nil {
			var err error
			if configs[id], err = readLink(link, open); err != nil {
				return nil, nil, err
			}
		}
		var warnings []scenario.Warning
		for _, w := range configs[id].Warnings() {
			warnings = append(warnings, scenario.Warning(w))
		}
		return append(configs[id].Values(), configs[id].extra...), warnings, nil
	}
}

func readLink(link scenario.Link, open scenario.Files) (*Config, error) {
	var files []File
	var failed error
	for _, path := range link.Paths { // all are opened, so that the write guard sees them
		if f := (File{Name: path}); f.isDirectory() {
			files = append(files, f)
			continue
		}
		text, err := open(path)
		files, failed = append(files, File{Name: path, Text: text}), cmp.Or(failed, err)
	}
	if failed != nil {
		return nil, failed
	}
	c, err := ReadFiles(files, Options{Client: link.Client, Profiles: link.Profiles, Consumer: link.Consumer, Linked: true, Open: open})
	if err == nil { // what a selector excludes needs no warning at every load
		c.Left = slices.DeleteFunc(c.Left, func(l Left) bool {
			return link.Consumer != "" && strings.HasSuffix(l.Why, "config-consumer") || link.Profiles != nil && strings.HasSuffix(l.Why, "config-profile")
		})
	}
	return c, err
}

// Linker returns a linker that gives this configuration for any link.
func (c *Config) Linker() scenario.Linker {
	return func(scenario.Link) ([]scenario.LinkedValue, []scenario.Warning, error) {
		return append(c.Values(), c.extra...), nil, nil
	}
}
