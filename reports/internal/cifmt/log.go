package cifmt

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Annotation is one workflow command.
type Annotation struct {
	Command string // "error" or "warning"
	File    string // "" when there is no such file
	Line    int    // 0 when unknown
	Column  int    // 0 when unknown
	Title   string
	Message string
}

// String writes the command with its properties in one line.
func (a Annotation) String() string {
	var properties []string
	add := func(key, value string) {
		properties = append(properties, key+"="+propertyEscapes.Replace(value))
	}
	if a.File != "" {
		add("file", a.File)
	}
	if a.Line > 0 && a.File != "" {
		add("line", strconv.Itoa(a.Line))
	}
	if a.Column > 0 && a.File != "" {
		add("col", strconv.Itoa(a.Column))
	}
	add("title", a.Title)
	return fmt.Sprintf("::%s %s::%s", a.Command, strings.Join(properties, ","), dataEscapes.Replace(a.Message))
}

var (
	dataEscapes     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	propertyEscapes = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

var (
	commandLine = regexp.MustCompile(`(?m)^(\s*):(:+)`)
	hashes      = regexp.MustCompile(`##+`)
)

// Unheeded breaks what the log of a CI system would take for a command.
func Unheeded(text []byte) []byte {
	return EscapedHashes(commandLine.ReplaceAll(text, []byte("$1: $2")), "# ")
}

// EscapedHashes writes each of several hashes in a row as an escape.
func EscapedHashes(text []byte, escape string) []byte {
	return hashes.ReplaceAllFunc(text, func(b []byte) []byte { return bytes.Repeat([]byte(escape), len(b)) })
}
