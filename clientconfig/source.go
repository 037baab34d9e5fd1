//go:build !js

package clientconfig

import (
	"simulate/internal/sourcecode"
	"simulate/sim/scenario"
)

func isSource(name string) bool { return sourcecode.Is(name) }

// namedCode returns the consumers in the source files among the readers.
func namedCode(readers []*reader) []*codeConsumer {
	var files []sourcecode.File
	byPath := map[string]*reader{}
	for _, r := range readers {
		if r.isCode() && r.lines != nil {
			path := r.name
			if !isSource(path) { // --format js
				path += ".js"
			}
			files, byPath[path] = append(files, sourcecode.File{Path: path, Text: r.text, Named: true}), r
		}
	}
	return codeConsumers(files, byPath)
}

// codeConsumers converts the consumers of source files. It adds a reader for each file with a setting to byPath.
func codeConsumers(files []sourcecode.File, byPath map[string]*reader) (all []*codeConsumer) {
	texts := map[string][]byte{}
	for _, f := range files {
		texts[f.Path] = f.Text
	}
	at := func(path string, offset int, c *codeConsumer) entry {
		if byPath[path] == nil {
			byPath[path] = &reader{name: path, format: sourceFormat, text: texts[path], lines: scenario.LinesOf(texts[path])}
		}
		return entry{file: byPath[path], offset: offset, rule: &codeRule, code: c, key: consumerKey}
	}
	for _, found := range sourcecode.Consumers(files) {
		c := &codeConsumer{
			client: found.Client, listener: found.Listener,
			ownConsumerFactory: found.OwnConsumerFactory, ownContainerFactory: found.OwnContainerFactory,
		}
		c.at = at(found.Path, found.Offset, c)
		for _, s := range found.Settings {
			e := at(s.Path, s.Offset, c)
			e.key, e.spelled, e.value = s.Key, s.Name, s.Value
			e.fallback = s.Default
			if s.Ignored != "" {
				e.left = &Left{Reason: NotModelled, Why: s.Ignored}
			}
			if bearsOnGroup(s.Key) && !s.Listener { // a listener is a consumer under any profile
				e.profile = s.Profile
			}
			if s.Listener {
				e.rule = &listenerRule
			}
			if s.Assumed && (bearsOnGroup(s.Key) || s.Key == instanceKey || s.Key == groupKey) {
				e.doubt = "the code does not show that this consumer always gets this value"
			}
			c.settings = append(c.settings, e)
		}
		all = append(all, c)
	}
	return all
}
