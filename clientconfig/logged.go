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
	var found *loggedBlock
	var notes []string
	note := func(text string) {
		if !slices.Contains(notes, text) {
			notes = append(notes, text)
		}
	}
	chosen := group != ""
	err := eachBlock(log, func(b *loggedBlock) {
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
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if found == nil {
		return nil, nil
	}
	c, err := found.config(name, client)
	if err == nil {
		c.Notes = append(c.Notes, notes...)
	}
	return c, err
}

// config reads the block as properties, and then restores the line numbers of the log.
func (b *loggedBlock) config(name, client string) (*Config, error) {
	c := &Config{Name: name, Format: Logged, Client: client}
	if client == "" {
		c.Client = clientOf(Logged)
	}
	r := &reader{config: c, secrets: map[string]bool{}}
	if r.decode([]byte(strings.Join(b.pairs, "\n"))) {
		r.take(r.consumer())
	}
	restore := func(line *int) {
		if *line > 0 && *line <= len(b.lines) {
			*line = b.lines[*line-1]
		}
	}
	for i := range r.mistakes {
		restore(&r.mistakes[i].Line)
	}
	if len(r.mistakes) > 0 {
		return nil, scenario.NewErrors(name, r.mistakes)
	}
	for i := range c.Settings {
		restore(&c.Settings[i].Line)
	}
	for i := range c.Left {
		restore(&c.Left[i].Line)
	}
	for _, s := range []*Setting{c.Group, c.Static} {
		if s != nil {
			restore(&s.Line)
		}
	}
	return c, nil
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
		case kind < scenario.MillisKey && key != "group.protocol":
			continue
		}
		b.pairs, b.lines = append(b.pairs, key+"="+strings.ReplaceAll(value, `\`, `\\`)), append(b.lines, number)
	}
	return found
}

// readLogged is ReadLog for a text that must have a block.
func readLogged(name string, text []byte, client string) (*Config, error) {
	c, err := ReadLog(name, bytes.NewReader(text), "", client)
	if c == nil && err == nil {
		err = scenario.NewErrors(name, []scenario.Mistake{{Text: `no "ConsumerConfig values:" block with settings was found`}})
	}
	return c, err
}
