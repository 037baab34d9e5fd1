package clientconfig

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"simulate/sim/scenario"
)

// reader parses one file, or a file that is embedded in another.
type reader struct {
	name     string
	format   Format
	layer    int    // position among the files
	profile  string // that the file's name ties it to
	host     *entry // the value that holds an embedded file
	text     []byte // UTF-8
	lines    *scenario.Lines
	marks    marks
	mistakes []scenario.Mistake

	severalDocuments bool
}

// entry is one key of a file with its value.
type entry struct {
	spelled string // the full key, as the file spells it
	value   string
	file    *reader
	offset  int // of the key
	line    int // replaces offset if it is not 0

	env        bool   // an environment variable or a command-line argument
	argument   bool   // a command-line argument or system property, which overrides a variable
	block      bool   // a YAML literal block, which starts on the next line
	indirect   bool   // the value came through an alias or a placeholder
	defaulted  bool   // the value uses a placeholder's default
	referenced bool   // a placeholder of a setting uses it
	profile    string // the profile expression under which it applies
	prefix     string // that selects the profile in Quarkus, such as "%prod."; spelled lacks it
	inactive   string // why it does not apply

	rule  *rule  // nil if the key has nothing to do with Kafka
	key   string // Kafka's name, or one of the keys in names.go
	scope string // the consumer that it belongs to; "" for the default one
	unit  string // of a bare number, if the key names one
	layer int
	note  string
	left  *Left

	supplier   *entry // gives the value through a placeholder
	keyFile    string // where the key stands, if the entry has moved to its supplier
	unresolved *entry // the entry before that move
	sharedWith *entry // see markShared

	fallback bool          // the code sets it only as a default
	code     *codeConsumer // set for a setting in source code
	written  string        // the text that the code reads, if its value has another unit
	doubt    string        // why the value is only a guess
	remark   string        // a warning to give if the value is used
}

// optional reports whether the value is HOCON's ${?NAME}, which has no effect unless NAME is set.
func (e *entry) optional() bool { return strings.HasPrefix(e.value, "${?") }

func (e *entry) lineNumber() int {
	if e.line > 0 {
		return e.line
	}
	line := e.file.lines.Line(e.offset)
	switch host := e.file.host; {
	case host == nil:
		return line
	case host.block:
		return host.lineNumber() + line
	default:
		return host.lineNumber()
	}
}

func (e *entry) origin() scenario.Origin {
	o := scenario.Origin{File: e.file.name, Line: e.lineNumber(), Column: 1}
	if e.line == 0 && e.file.host == nil {
		_, o.Column = e.file.lines.Place(e.offset)
	}
	return o
}

// place is file:line.
func (e *entry) place() string {
	return scenario.Origin{File: e.file.name, Line: e.lineNumber()}.String()
}

func (e *entry) mistake(format string, args ...any) scenario.Mistake {
	o := e.origin()
	return scenario.Mistake{File: o.File, Line: o.Line, Column: o.Column, Text: fmt.Sprintf(format, args...)}
}

// wrong reports a mistake at an offset.
func (r *reader) wrong(offset int, format string, args ...any) {
	r.mistakes = append(r.mistakes, (&entry{file: r, offset: offset}).mistake(format, args...))
}

func (r *reader) wrongFile(format string, args ...any) {
	r.mistakes = append(r.mistakes, scenario.Mistake{File: r.name, Text: fmt.Sprintf(format, args...)})
}

// decode converts the text to UTF-8, and reports whether it can be parsed.
func (r *reader) decode(text []byte) bool {
	if len(text) > MostBytes && r.format != Logged {
		r.wrongFile("the file is larger than %d bytes, the limit for a client configuration", MostBytes)
		return false
	}
	if text, _ = scenario.DecodeText(text); bytes.IndexByte(text, 0) >= 0 && r.format != Logged {
		r.wrongFile("the file contains binary data; save it as UTF-8 text")
		return false
	}
	if !bytes.Contains(text, []byte("\n")) {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	r.text = withoutMarkup(utf8Of(text))
	r.lines = scenario.LinesOf(r.text)
	return true
}

var markup = regexp.MustCompile("(?m)^```\\w*|\x1b\\[[0-9;]*m")

// withoutMarkup removes what copying from a page or a terminal adds: code fences, colours and no-break spaces.
func withoutMarkup(text []byte) []byte {
	return bytes.ReplaceAll(markup.ReplaceAll(text, nil), []byte("\u00a0"), []byte(" "))
}

const maxKeys = 30_000

var (
	divider  = regexp.MustCompile(`(?m)^[#!]---[ \t]*\r?$`)
	variable = regexp.MustCompile(`^([A-Z0-9]*_[A-Z0-9_]+|\w+__\w+)$`)
)

// documents parses the text. name decides between YAML and properties for the format Spring.
func (r *reader) documents(name string) (all [][]entry) {
	switch f := r.format; {
	case f == YAML, f == Spring && isYAML(name, r.text):
		all = r.yaml()
	case f == JSON, f == Librdkafka:
		all = append(all, r.json())
	case f == HOCON:
		all = append(all, r.hocon())
	case f == Env:
		all = append(all, r.assignments())
	default:
		from := 0
		for _, at := range append(divider.FindAllIndex(r.text, -1), []int{len(r.text), len(r.text)}) {
			all, from = append(all, r.properties(from, at[0])), at[1]
		}
	}
	r.severalDocuments = len(all) > 1
	keys := 0
	for _, document := range all {
		if keys += len(document); keys > maxKeys {
			r.wrongFile("the file has more than %d keys, the limit for a client configuration", maxKeys)
			return nil
		}
		for i := range document {
			e := &document[i]
			e.file, e.spelled = r, below("", e.spelled)
			e.env = variable.MatchString(e.spelled)
		}
	}
	return all
}

var assignment = regexp.MustCompile(`(?m)^[ \t]*(?:\[+([\w. "-]+)\]|(?:export[ \t]+|set[ \t]+|ENV[ \t]+)?"?([\w.-]+)"?[ \t]*[=:][ \t]*` +
	`(?:"((?:[^"\\]|\\(?s:.))*)"|'([^']*)'|([^\r\n]*?)[ \t\r]*(?:[ \t][#;].*)?$))`)

// assignments reads a .env or INI file. Unlike dotenv libraries, it keeps positions and leaves ${NAME} unexpanded.
func (r *reader) assignments() (all []entry) {
	section := ""
	for _, at := range assignment.FindAllSubmatchIndex(r.text, -1) {
		part := func(template string) string { return string(assignment.Expand(nil, []byte(template), r.text, at)) }
		if at[2] >= 0 {
			section = strings.ReplaceAll(part("$1"), `"`, "")
		} else {
			all = append(all, entry{spelled: below(section, part("$2")), value: part("$3$4$5"), offset: at[4]})
		}
	}
	return all
}

var listElement = regexp.MustCompile(`\[\d+\]$`)

// joinLists turns each list of plain values into one value with commas.
func joinLists(entries []entry) (all []entry) {
	for i := 0; i < len(entries); {
		e := entries[i]
		i++
		if name, isList := strings.CutSuffix(e.spelled, "[0]"); isList {
			values := []string{e.value}
			for ; i < len(entries) && entries[i].spelled != e.spelled && listElement.ReplaceAllString(entries[i].spelled, "") == name; i++ {
				values, e.indirect = append(values, entries[i].value), e.indirect || entries[i].indirect
			}
			e.spelled, e.value = name, strings.Join(values, ",")
		}
		all = append(all, e)
	}
	return all
}
