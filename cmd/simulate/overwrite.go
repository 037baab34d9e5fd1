package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"simulate/internal/bounded"
	"simulate/sim/scenario"
)

// isRegular reports whether path is a regular file. Looking into a pipe would consume it.
func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// existing returns the beginning of the regular file at path; nothing if there is none, or it cannot be read.
func existing(path string) []byte {
	if !isRegular(path) {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	head, _ := bounded.Head(file) // what was read is enough to judge by
	_ = file.Close()
	return head
}

// unchanged returns an error if the scenario at path no longer has the text that the command read at its start.
func unchanged(flag, path string, text []byte) error {
	if !bytes.Equal(existing(path), text) {
		return fmt.Errorf("%s: nothing was written, because %s changed while the command ran; repeat the command", flag, path)
	}
	return nil
}

var (
	// ownOutput matches the beginning of our JSON, traces, HTML and JUnit files, and a text analysis.
	ownOutput = regexp.MustCompile(`^\{\s*"schema": ?"simulate\.|^<\?xml|^<!(?i:doctype html)|\nInput\n  - |^[A-Z][A-Z ]+: (?s:.*)\n(Cause|Impact|Collect) +[^ ]|^NO PROBLEM FOUND: `)
	logName   = regexp.MustCompile(`(?i)\.log([.-][\d._-]+)?$|\.(gz|zst|xz|bz2)$`)
	logTime   = regexp.MustCompile(`\d\d:\d\d:\d\d|\b\d{10}(\d{3})?\b`)
)

// notUserInput refuses an output path that holds a log or a client configuration. A flag whose value was forgotten takes
// the first input as its value, and then the guard does not see that file as an input.
func notUserInput(flag, path string) error {
	head, _ := scenario.DecodeText(existing(path))
	kind := ""
	switch {
	case len(head) == 0 || ownOutput.Match(head):
		return nil
	case logName.MatchString(path) || mostlyTimestamped(string(head)):
		kind = "a log"
	case isConfiguration(path) && filepath.Ext(path) != ".json":
		kind = "a client configuration"
	default:
		return nil
	}
	return fmt.Errorf("%s %s: this would overwrite %s; name the output file after %[1]s, or remove this one first", flag, path, kind)
}

// mostlyTimestamped reports whether most lines have a time. Indented lines, such as stack traces, do not count.
func mostlyTimestamped(text string) bool {
	lines, stamped := 0, 0
	for line := range strings.Lines(text[:min(len(text), 64<<10)]) {
		if strings.TrimLeft(line, " \t\r\n") != line {
			continue
		}
		if lines++; logTime.MatchString(line) {
			stamped++
		}
	}
	return 2*stamped > lines
}
