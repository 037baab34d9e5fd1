package export

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"regexp"

	"github.com/tidwall/gjson"
)

// JSON is one or more JSON documents, on one line or indented. Records are the elements of arrays at any depth,
// or the documents themselves.
//
// The scanner only tracks brackets and strings. Unlike encoding/json, it bounds the size of a value, counts lines,
// and continues after the damage that copying and truncating cause.
type JSON struct{}

var jsonStart = regexp.MustCompile(`^\s*(?:\[\s*)*(?:\{\s*"|\[\s*")`)

func startsJSON(text []byte) bool { return jsonStart.Match(text[:min(len(text), lookahead)]) }

const (
	lookahead  = 128
	maxNesting = 64
)

// isJSONLine reports whether a line is a single record, complete or truncated.
func isJSONLine(line []byte) bool {
	line = bytes.TrimSpace(line)
	if line[0] != '{' || !startsJSON(line) || bytes.HasSuffix(line, []byte(",")) {
		return false
	}
	records, nested := 0, false
	s := scanner{}
	err := s.run(bytes.NewReader(line), func(Record) bool {
		if len(s.open) == 0 {
			records++
		} else {
			nested = true
		}
		return true
	})
	if err != nil {
		return !nested && records == 1 && hasMessage(gjson.ParseBytes(append(bytes.Clone(line), '"')))
	}
	return records == 1
}

// container is an object or array that is still open.
type container struct {
	array   bool
	key     string // of an array or object within an object
	start   int    // in scanner.text
	line    int64
	emptied bool    // records were taken out of it
	layout  *layout // of an array's records, once it has one
}

type scanner struct {
	in         *bufio.Reader
	yield      func(Record) bool
	stopped    bool
	text       []byte // the open containers, without whitespace and without finished records
	open       []container
	lastString int // where it starts in text
	line       int64
	number     int32
	damage     error // the first
}

// Split implements Format.
func (JSON) Split(source io.Reader, yield func(Record) bool) error {
	return new(scanner).run(source, yield)
}

func (s *scanner) run(source io.Reader, yield func(Record) bool) (err error) {
	s.in, s.yield, s.line = bufio.NewReaderSize(source, 64<<10), yield, 1
	for err == nil && !s.stopped {
		err = s.step()
	}
	if len(s.open) > 0 && !s.stopped {
		s.damaged("the JSON document is truncated")
		s.closeAll()
	}
	if err == io.EOF {
		return s.damage
	}
	return err
}

func (s *scanner) step() error {
	if len(s.open) == 0 {
		if ahead, _ := s.in.Peek(lookahead); len(ahead) > 0 && ahead[0] != ',' && ahead[0] != '\n' && !startsJSON(ahead) {
			return s.plainLine()
		}
	}
	c, err := s.in.ReadByte()
	if err != nil {
		return err
	}
	switch c {
	case '\n':
		s.line++
	case ' ', '\t', '\r':
	case '"':
		return s.quoted()
	case '{', '[':
		if len(s.open) == maxNesting {
			return fmt.Errorf("stopped at line %d: JSON is nested more than %d levels deep", s.line, maxNesting)
		}
		s.push(c)
	case '}', ']':
		s.add(c)
		s.pop()
	case ',':
		if n := len(s.text); n > 0 && s.text[n-1] != '[' && s.text[n-1] != ',' {
			s.add(c)
		}
	default:
		s.add(c)
	}
	return nil
}

func (s *scanner) add(text ...byte) {
	if room := maxRecord - len(s.text); len(text) > room {
		s.damaged(fmt.Sprintf("a JSON record exceeds %d MiB", maxRecord>>20))
		text = text[:room]
	}
	s.text = append(s.text, text...)
}

func (s *scanner) damaged(what string) {
	if s.damage == nil {
		s.damage = fmt.Errorf("line %d: %s; records may be missing", s.line, what)
	}
}

// plainLine passes on a line between documents.
func (s *scanner) plainLine() error {
	err := bufio.ErrBufferFull
	for err == bufio.ErrBufferFull {
		var part []byte
		part, err = s.in.ReadSlice('\n')
		s.add(part...)
	}
	if text := bytes.TrimRight(s.text, " \r\n"); len(text) > 0 {
		s.emit(s.line, text)
	}
	s.text = s.text[:0]
	s.line++
	return err
}

// quoted reads a string after its opening quote.
func (s *scanner) quoted() error {
	s.lastString = len(s.text)
	s.add('"')
	for escaped := false; ; {
		c, err := s.in.ReadByte()
		if err != nil {
			return err
		}
		if c == '\n' {
			s.damaged("a JSON string is not closed")
			s.line++
			if ahead, _ := s.in.Peek(lookahead); startsJSON(ahead) {
				s.pop() // the record was truncated; otherwise it was wrapped
				return nil
			}
			continue
		}
		if len(s.text) < maxRecord && c != '\r' {
			s.text = append(s.text, c)
		}
		if c == '"' && !escaped {
			break
		}
		escaped = c == '\\' && !escaped
	}
	if len(s.open) == 1 && s.open[0].array {
		s.emit(s.line, fmt.Appendf(nil, `{"message":%s}`, s.text[s.lastString:]))
		s.text = s.text[:s.lastString]
	}
	return nil
}

func (s *scanner) push(bracket byte) {
	c := container{array: bracket == '[', start: len(s.text), line: s.line}
	if n := len(s.text); n > s.lastString && n-s.lastString < lookahead && s.text[n-1] == ':' {
		c.key = string(bytes.Trim(s.text[s.lastString:], `":`))
	}
	s.open = append(s.open, c)
	s.add(bracket)
}

// pop closes the innermost container, and takes it out of the text if it is a record.
func (s *scanner) pop() {
	c := s.open[len(s.open)-1]
	s.open = s.open[:len(s.open)-1]
	if len(s.open) > 0 && !s.isElement(s.text[c.start:]) {
		return
	}
	s.records(c, s.text[c.start:])
	s.text = s.text[:c.start]
	for i := range s.open {
		s.open[i].emptied = true
	}
}

func (s *scanner) closeAll() {
	for len(s.open) > 0 {
		s.pop()
	}
}

func (s *scanner) emit(line int64, text []byte) {
	s.number++
	s.stopped = s.stopped || !s.yield(Record{line, s.number, text})
}
