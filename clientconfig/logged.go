package clientconfig

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"simulate/sim/scenario"
)

// Logged is the "ConsumerConfig values:" block that a Java consumer logs at start-up.
const Logged Format = "log"

var (
	loggedHeader = []byte("ConsumerConfig values:")
	// A log collector may put its own prefix before each line of the block.
	loggedPair = regexp.MustCompile(`(?:^|[\s"])([a-z][a-z0-9]*(?:\.[a-z0-9]+)+) =(?: (.*))?$`)
	// JSON logs and syslog keep the whole block on one line.
	loggedEscapes = strings.NewReplacer(`\r`, "", `\n`, "\n", `\t`, "\t", `\u0009`, "\t", `\u003d`, "=", "#012", "\n", "#011", "\t")
)

// loggedBlock is one block. Only the keys that a scenario can use are kept, so it never holds a secret.
type loggedBlock struct {
	group string
	pairs []string // key=value
	lines []int
}

// ReadLog returns the settings in the last "ConsumerConfig values:" block of a group, or nil if the log has none.
// If group is empty, the first group in the log is taken. The log can have any length.
func ReadLog(name string, log io.Reader, group, client string) (*Config, error) {
	block, notes, err := lastBlock(log, group)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if block == nil {
		return nil, nil
	}
	m := newMerger(File{Name: name, Format: Logged}, Options{Client: client})
	m.config.Notes = notes
	return m.finish(block.entries(&reader{name: name, format: Logged}))
}

func lastBlock(log io.Reader, group string) (found *loggedBlock, notes []string, err error) {
	note := func(text string) {
		if !slices.Contains(notes, text) {
			notes = append(notes, text)
		}
	}
	chosen := group != ""
	err = eachBlock(log, func(b *loggedBlock) {
		if group == "" {
			group = b.group
		}
		switch {
		case b.group == group:
			if found != nil && found.group == group && !slices.Equal(found.pairs, b.pairs) {
				note("the settings change within the log; the last block is used")
			}
			found = b
		case b.group != "" && !chosen:
			note("the log has consumers of several groups; " + scenario.Quote(group) + " is used, --group selects another")
		}
	})
	return found, notes, err
}

func (b *loggedBlock) entries(r *reader) []entry {
	var all []entry
	modern := slices.ContainsFunc(b.pairs, func(p string) bool { return strings.EqualFold(p, "group.protocol=consumer") })
	for i, pair := range b.pairs {
		key, value, _ := strings.Cut(pair, "=")
		if modern && slices.Contains([]string{"session.timeout.ms", "heartbeat.interval.ms", assignorKey}, key) {
			continue // the block prints their defaults, though this protocol does not use them
		}
		all = append(all, entry{file: r, line: b.lines[i], spelled: key, key: key, value: value, rule: &loggedRule})
	}
	return all
}

func eachBlock(log io.Reader, each func(*loggedBlock)) error {
	lines := bufio.NewReaderSize(log, MostBytes)
	var open *loggedBlock
	finish := func() {
		if open != nil && len(open.pairs) > 0 {
			each(open)
		}
		open = nil
	}
	for number := 1; ; {
		line, more, err := lines.ReadLine()
		if err != nil {
			if finish(); err == io.EOF {
				return nil
			}
			return err
		}
		if _, rest, ok := bytes.Cut(line, loggedHeader); ok {
			finish()
			open = &loggedBlock{}
			open.add(string(rest), number)
		} else if open != nil && (bytes.Contains(line, []byte("Config values:")) || !open.add(string(line), number)) {
			finish()
		}
		if !more {
			number++
		}
	}
}

// add takes the pairs in a line, and reports whether it had any.
func (b *loggedBlock) add(line string, number int) (found bool) {
	for part := range strings.FieldsFuncSeq(loggedEscapes.Replace(line), func(c rune) bool { return c == '\n' || c == '\t' }) {
		m := loggedPair.FindStringSubmatch(part)
		if m == nil {
			continue
		}
		found = true
		key := m[1]
		value, _, _ := strings.Cut(strings.TrimSpace(m[2]), `"`)
		switch kind := scenario.KindOf(key); {
		case value == "null" || value == "" || value == "[]" || len(b.pairs) >= mostMistakes:
			continue
		case key == "group.id":
			b.group = value
		case key == "group.instance.id":
			value = "set" // it differs between processes
		case kind == scenario.AssignorsKey:
			value = strings.ReplaceAll(strings.Trim(value, "[]"), "class ", "")
		case kind < scenario.MillisKey && key != "group.protocol" && key != "group.remote.assignor":
			continue
		}
		b.pairs, b.lines = append(b.pairs, key+"="+value), append(b.lines, number)
	}
	return found
}
