package clientconfig

import (
	"errors"
	"iter"
	"slices"
)

// ReadAll reads the configuration of each consumer in the files, as ReadFiles would with its name in Options.Consumer.
// It parses the files once, and need not list the keys of other consumers in Config.Left. An error ends the sequence,
// unless it concerns only one service of a directory.
func ReadAll(files []File, o Options) iter.Seq2[*Config, error] {
	return func(yield func(*Config, error) bool) {
		if o.Consumer = ""; slices.ContainsFunc(files, File.isDirectory) {
			yieldDirectory(files, o, yield)
			return
		}
		m, application, err := parseFiles(files, o)
		if err != nil {
			yield(nil, err)
			return
		}
		only := m.fork("")
		entries, err := only.deploy(application)
		several, ok := errors.AsType[*Ambiguous](err)
		if !ok {
			only.yieldConsumers(entries, err, yield)
			return
		}
		for i, name := range several.Consumers {
			if i == 1 { // the first workload has reported them
				m.shared = slices.DeleteFunc(slices.Clone(m.shared), affectsNoWorkload)
			}
			one := m.fork(name)
			if entries, err := one.deploy(application); !one.yieldConsumers(entries, err, yield) {
				return
			}
		}
	}
}

// affectsNoWorkload reports whether an entry is unused, and does not reveal a framework either.
func affectsNoWorkload(e entry) bool {
	return e.inactive != "" && classify([]entry{e}) == 0
}

// yieldConsumers yields the consumers of a workload, or the error of deploy. It reports whether to go on.
func (m *merger) yieldConsumers(entries []entry, err error, yield func(*Config, error) bool) bool {
	if err != nil {
		yield(nil, err)
		return false
	}
	all := m.candidates(entries)
	var names []string
	c, err := m.fork("").consumer(slices.Clone(entries), all)
	if several, ok := errors.AsType[*Ambiguous](err); ok {
		names = several.Consumers
	} else if !yield(c, err) || err != nil {
		return false
	} else {
		names = c.Consumers
	}
	owners := ownersOf(entries, all)
	for _, name := range names {
		var own []entry
		for i, key := 0, squash(name); i < len(entries); i++ {
			if owners[i] == "" || owners[i] == key {
				own = append(own, entries[i])
			}
		}
		if c, err := m.fork(name).consumer(own, all); !yield(c, err) || err != nil {
			return false
		}
	}
	return true
}

// ownersOf returns for each entry the squashed name of the only consumer that it can apply to, or "".
func ownersOf(entries []entry, all []candidate) []string {
	known := map[string]bool{}
	for _, c := range all {
		known[c.squashed] = true
	}
	owners := make([]string, len(entries))
	for i := range entries {
		if scope := squash(entries[i].scope); known[scope] && entries[i].rule != &ownRule {
			owners[i] = scope
		}
	}
	return owners
}

// fork returns a merger that continues with a selector, and leaves the results of m alone.
func (m *merger) fork(selector string) *merger {
	next, config := *m, *m.config
	config.Notes, config.Left = slices.Clip(config.Notes), slices.Clip(config.Left)
	next.config, next.Consumer = &config, selector
	next.readers, next.secrets = slices.Clip(m.readers), slices.Clip(m.secrets)
	next.invalid, next.mistakes = slices.Clip(m.invalid), slices.Clip(m.mistakes)
	return &next
}
