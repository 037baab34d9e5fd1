package sourcecode

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"
	"text/scanner"
)

// token is an identifier, a literal or one character of punctuation.
type token struct {
	kind         rune   // scanner.Ident, Int, Float or String, or the character
	text         string // of a string, without its quotes
	offset, line int
	column       int
	parent       int // the enclosing bracket, or -1
	end          int // of an opening bracket: the closing one
	function     int // the name of the enclosing function, or -1
	branch       int // the innermost if, else or case around it, or -1
}

// unit is a lexed file.
type unit struct {
	File
	language  string // the extension; ".js" also for TypeScript, and ".java" for all languages of the JVM
	extension string
	client    string
	tokens    []token
	names     map[string][]int // where each identifier occurs
}

// maxNesting bounds the work for each token. Deeper brackets are treated as plain punctuation.
const maxNesting = 100

func lex(f File) *unit {
	u := &unit{File: f, extension: strings.ToLower(filepath.Ext(f.Path)), names: map[string][]int{}}
	u.language, u.client = languages[u.extension], clientOf(f.Text)
	python := u.extension == ".py"
	var s scanner.Scanner
	s.Init(bytes.NewReader(f.Text))
	s.Error = func(*scanner.Scanner, string) {} // the scanner knows only Go's literals, and recovers from others
	if s.Mode = scanner.ScanIdents | scanner.ScanFloats; !python {
		s.Mode |= scanner.ScanComments | scanner.SkipComments
	}
	open := []int{-1}
	for kind := s.Scan(); kind != scanner.EOF; kind = s.Scan() {
		i := len(u.tokens)
		t := token{kind: kind, text: s.TokenText(), offset: s.Offset, line: s.Line, column: s.Column, parent: open[len(open)-1], end: i}
		switch {
		case kind == '#' && python:
			for s.Peek() != '\n' && s.Peek() != scanner.EOF {
				s.Next()
			}
			continue
		case kind == '"', kind == '\'', kind == '`':
			t.kind, t.text = scanner.String, u.quoted(&s, kind, t.offset)
		case kind == scanner.Ident:
			u.names[t.text] = append(u.names[t.text], i)
		case strings.ContainsRune("([{", kind) && len(open) < maxNesting:
			open = append(open, i)
		case strings.ContainsRune(")]}", kind) && len(open) > 1:
			u.tokens[t.parent].end, open = i, open[:len(open)-1]
		}
		u.tokens = append(u.tokens, t)
	}
	u.markFunctions()
	u.markBranches()
	return u
}

// quoted reads the rest of a string that starts at an offset. A string with interpolation is Unknown.
func (u *unit) quoted(s *scanner.Scanner, quote rune, start int) string {
	closing := []byte{byte(quote)}
	if triple := bytes.Repeat(closing, 3); bytes.HasPrefix(u.Text[start:], triple) {
		closing = triple
		s.Next()
		s.Next()
	}
	prefix := byte(0)
	if start > 0 {
		prefix = u.Text[start-1]
	}
	raw := quote == '`' && u.extension == ".go" || prefix == '@'
	dollar := quote == '`' && !raw || u.extension == ".kt" || prefix == 's'
	multiline := quote == '`' || len(closing) > 1 || raw
	var text strings.Builder
	interpolated := false
	for s.Peek() != scanner.EOF && (multiline || s.Peek() != '\n') && !bytes.HasPrefix(u.Text[s.Pos().Offset:], closing) {
		c := s.Next()
		interpolated = interpolated || c == '$' && dollar || c == '{' && (prefix == 'f' || prefix == '$')
		if c == '\\' && !raw {
			c = s.Next()
		}
		text.WriteRune(c)
	}
	for range closing {
		s.Next()
	}
	if interpolated && interpolatesRandom(text.String()) {
		return randomString
	} else if interpolated {
		return Unknown
	}
	return text.String()
}

// at returns a token, or the zero token beyond either end of the file.
func (u *unit) at(i int) token {
	if i < 0 || i >= len(u.tokens) {
		return token{parent: -1, function: -1, branch: -1, end: i}
	}
	return u.tokens[i]
}

// is reports whether a token is one of these words or characters, and not a string.
func (u *unit) is(i int, texts ...string) bool {
	return u.at(i).kind != scanner.String && slices.Contains(texts, u.at(i).text)
}

// markFunctions finds the outermost functions. Indentation ends them, which works with and without braces.
func (u *unit) markFunctions() {
	current, indent, first := -1, 0, 0
	for i := range u.tokens {
		if t := u.tokens[i]; t.line != u.at(i-1).line {
			if first = i; t.column <= indent && !u.is(i, ")", "{", "}") {
				current = -1
			}
		}
		if current < 0 && u.declaresFunction(i, first) {
			current, indent = i, u.tokens[first].column
			for j := i - 1; j >= first && !u.is(j, "{", "}", ";", ")"); j-- { // the return type
				u.tokens[j].function = i
			}
		}
		u.tokens[i].function = current
	}
}

// markBranches finds conditional code by its indentation.
func (u *unit) markBranches() {
	open := []int{-1}
	for i := range u.tokens {
		if t := u.tokens[i]; t.line != u.at(i-1).line && !u.is(i, "{") {
			for len(open) > 1 && t.column <= u.tokens[open[len(open)-1]].column {
				open = open[:len(open)-1]
			}
			if u.is(i, "if", "else", "elif", "case") && !u.is(i+1, "__name__") || u.is(i, "}") && u.is(i+1, "else") {
				open = append(open, i)
			}
		}
		u.tokens[i].branch = open[len(open)-1]
	}
}

func (u *unit) declaresFunction(i, firstInLine int) bool {
	if u.at(i).kind != scanner.Ident || !u.is(i+1, "(") || u.is(i, "if", "for", "while", "switch", "catch", "func", "using") {
		return false
	}
	if u.is(i-1, "fun", "def", "function") || u.is(firstInLine, "func") {
		return true
	}
	return !u.is(i-1, "new", ".", "class", "=", "@") && u.is(u.at(i+1).end+1, "{", "throws")
}

// isParameter reports whether a token is in the parameter list of its function.
func (u *unit) isParameter(i int) bool {
	f := u.at(i).function
	return f >= 0 && i > f && i < u.at(f+1).end
}

// expressionEnd returns the token after the expression that starts at from.
func (u *unit) expressionEnd(from int) int {
	const longest = 200
	i := from
	for n := 0; n < longest && i < len(u.tokens) && !u.is(i, ",", ";", ")", "]", "}"); n++ {
		continued := u.is(i, ".", "+", "*", "/", "?", ":", "|") || u.is(i-1, ".", "+", "*", "/", "?", ":", "|") ||
			u.is(u.at(i).parent, "(") && !u.is(u.at(i).parent-1, "const", "var")
		if i > from && u.at(i).line != u.at(i-1).line && !continued {
			break
		}
		i = u.at(i).end + 1
	}
	return i
}

// arguments returns where each element in a pair of brackets starts.
func (u *unit) arguments(open int) (starts []int) {
	const most = 200
	for i := open + 1; i < u.at(open).end && len(starts) < most; i = u.at(i).end + 1 {
		if i == open+1 || u.is(i-1, ",") {
			starts = append(starts, i)
		}
	}
	return starts
}

// chain returns the dotted name that ends at a token, such as config.Consumer.Group.
func (u *unit) chain(i int) string {
	const longest = 8
	name := u.at(i).text
	for n := 0; n < longest && u.is(i-1, ".") && u.at(i-2).kind == scanner.Ident; n++ {
		i -= 2
		name = u.at(i).text + "." + name
	}
	return name
}

// context returns the words before the two innermost brackets around a token, such as "consumer" for consumer({...}).
func (u *unit) context(i int) string {
	var words []string
	for open, n := u.at(i).parent, 0; open >= 0 && n < 2; open, n = u.at(open).parent, n+1 {
		for j := open - 1; j >= max(0, open-6) && u.at(j).line >= u.at(open-1).line && !u.is(j, ",", ";", "{"); j-- {
			if u.at(j).kind == scanner.Ident {
				words = append(words, u.at(j).text)
			}
		}
	}
	return strings.Join(words, " ")
}
