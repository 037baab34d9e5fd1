package clientconfig

import (
	"regexp"
	"strconv"
	"strings"
)

// hoconToken matches a comment, a string, a substitution, a word or one other character.
var hoconToken = regexp.MustCompile(`(?:#|//).*|"""(?s:.*?)"""|"(?:[^"\\\n]|\\.)*"|\$\{[^${}\n]*\}|[ \t\r]+|\+=|[\w.-]+|(?s:.)`)

// includeKey stands for an include statement, which is reported but not followed.
const includeKey = "include"

// hoconParser flattens HOCON. It copies substituted objects, and leaves other substitutions as placeholders.
type hoconParser struct {
	*reader
	tokens  [][]int
	entries []entry
	work    int
}

func (r *reader) hocon() []entry {
	p := &hoconParser{reader: r, tokens: hoconToken.FindAllIndex(r.text, -1)}
	if p.skipBlank(); p.peek() == "{" {
		p.value("", 0, 0)
	}
	p.fields("", "", 0)
	return p.entries
}

func (p *hoconParser) peek() string {
	if len(p.tokens) == 0 {
		return ""
	}
	token := string(p.text[p.tokens[0][0]:p.tokens[0][1]])
	if token[0] == '#' || strings.HasPrefix(token, "//") {
		return " "
	}
	return token
}

func (p *hoconParser) next() string {
	token := p.peek()
	p.tokens = p.tokens[min(1, len(p.tokens)):]
	return token
}

func (p *hoconParser) offset() int {
	if len(p.tokens) == 0 {
		return len(p.text)
	}
	return p.tokens[0][0]
}

func (p *hoconParser) skipBlank() {
	for len(p.tokens) > 0 && strings.Trim(p.peek(), " \t\r\n,") == "" {
		p.next()
	}
}

// fail reports the first mistake and ends the input.
func (p *hoconParser) fail(text string) {
	if len(p.mistakes) == 0 {
		p.wrong(p.offset(), "not HOCON: %s", text)
	}
	p.tokens = nil
}

// until joins tokens up to one of the characters in stops.
func (p *hoconParser) until(stops string) string {
	var b strings.Builder
	for !strings.Contains(stops, p.peek()) {
		b.WriteString(strings.Trim(p.next(), `"`))
	}
	return strings.TrimSpace(b.String())
}

// more reports whether another element comes before end, and otherwise consumes end.
func (p *hoconParser) more(end string) bool {
	p.skipBlank()
	switch p.peek() {
	case end:
		p.next()
	case "", "}", "]":
		p.fail("unbalanced braces or brackets")
	default:
		return true
	}
	return false
}

func (p *hoconParser) fields(prefix, end string, depth int) {
	for p.more(end) {
		offset := p.offset()
		key := p.until("+=:{}\n")
		if strings.HasPrefix(key, includeKey+" ") {
			p.entries = append(p.entries, entry{spelled: includeKey, offset: offset})
			continue
		}
		switch p.skipBlank(); p.peek() {
		case "=", ":", "+=":
			p.next()
			p.skipBlank()
		case "{":
		default:
			p.fail("expected =, : or { after a key")
		}
		p.value(below(prefix, key), offset, depth+1)
	}
}

func (p *hoconParser) value(key string, offset, depth int) {
	for !strings.Contains("\n,}]", p.peek()) {
		switch token := p.peek(); {
		case depth > mostDepth || len(p.entries) > mostNodes || p.work > mostNodes*mostDepth:
			p.fail("too many values or levels of nesting")
		case token == "{":
			p.next()
			p.fields(key, "}", depth)
		case token == "[":
			p.next()
			for i := 0; p.more("]"); i++ {
				p.value(below(key, "["+strconv.Itoa(i)+"]"), p.offset(), depth+1)
			}
		case strings.TrimSpace(token) == "", strings.HasPrefix(token, "${") && p.copyObject(key, strings.Trim(token, "${?}")):
			p.next()
		default:
			if text := p.until("\n,{}[]"); p.peek() != "{" && text != "null" {
				p.entries = append(p.entries, entry{spelled: key, value: text, offset: offset})
			}
		}
	}
}

func (p *hoconParser) copyObject(to, from string) (found bool) {
	p.work += len(p.entries)
	from += "."
	for _, e := range p.entries {
		if rest, ok := strings.CutPrefix(e.spelled, from); ok {
			e.spelled, found = below(to, rest), true
			p.entries = append(p.entries, e)
		}
	}
	return found
}
