// Package project finds the files of a repository that can configure a Kafka consumer, and groups them by service.
package project

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"simulate/internal/sourcecode"
	"simulate/sim/scenario"
)

// Limits on what is read of one directory.
const (
	maxFiles     = 200_000
	maxFileBytes = 1 << 20
	maxBytes     = 512 << 20
)

// File is a file below the directory.
type File = sourcecode.File

var (
	// skippedDirectory matches built, vendored and test code. Hidden directories are skipped too.
	skippedDirectory = regexp.MustCompile(`(?i)^(node_modules|vendor|third_party|target|dist|obj|venv|site-packages|__pycache__|` +
		`testdata|__tests__|__mocks__|mocks?|e2e|(.*[._-])?tests?|.*\.(unit|integration)tests|integrationtest|testfixtures)$`)

	// buildOutput is skipped only beside a build file. Elsewhere these names are packages, such as adapter/out.
	buildOutput = regexp.MustCompile(`^(build|out|bin)$`)

	testFile = regexp.MustCompile(`(_test\.(go|py)|\.(test|spec|e2e-spec|d|min)\.[cm]?[jt]s|(Tests?|IT|Spec)\.(java|kt|scala|cs))$|^(test_.*|conftest)\.py$|` +
		`[.-](test|tests|e2e|ci)\.(ya?ml|json)$|lock\.(json|ya?ml)$`)
	configurationFile = regexp.MustCompile(`\.(ya?ml|properties|json|conf|hocon|ini|toml|env)$|^\.env`)
)

// IsDirectory reports whether a path names a directory.
func IsDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// HasBuild reports whether a directory, or one up to two levels below it, has a build file.
func HasBuild(directory string) bool {
	paths, _ := doublestar.Glob(os.DirFS(directory), "{*,*/*,*/*/*}", doublestar.WithNoFollow())
	return slices.ContainsFunc(paths, func(path string) bool { return buildFile.MatchString(filepath.Base(path)) })
}

// walker collects files in lexical order. It follows no symbolic link.
type walker struct {
	files        []File
	notes        []string
	count, bytes int
}

// ignoreRule is a line of a .gitignore file.
type ignoreRule struct {
	directory, pattern       string
	negated, onlyDirectories bool
}

func (w *walker) walk(directory string, rules []ignoreRule) error {
	entries, err := os.ReadDir(directory)
	if err != nil {
		return err
	}
	has := func(match func(string) bool) bool {
		return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Type().IsRegular() && match(e.Name()) })
	}
	if has(func(name string) bool { return name == ".gitignore" }) {
		rules = slices.Concat(rules, ignoreRules(directory, w.read(filepath.Join(directory, ".gitignore"))))
	}
	for _, e := range entries {
		name, path := e.Name(), filepath.Join(directory, e.Name())
		if w.count++; w.count > maxFiles || w.bytes > maxBytes {
			return fmt.Errorf("more than %d files or %d MiB of source and configuration; name one service's directory", maxFiles, maxBytes>>20)
		}
		wanted := sourcecode.Is(name) || configurationFile.MatchString(name) || buildFile.MatchString(name) || name == dockerfile
		switch {
		case e.IsDir():
			built := buildOutput.MatchString(name) && has(buildFile.MatchString)
			if built || strings.HasPrefix(name, ".") || skippedDirectory.MatchString(name) || ignored(rules, path, true) {
				continue
			}
			if err := w.walk(path, rules); os.IsPermission(err) {
				w.notes = append(w.notes, path+" is not read: permission denied")
			} else if err != nil {
				return err
			}
		case !wanted || testFile.MatchString(name) || ignored(rules, path, false):
		case !e.Type().IsRegular():
			w.notes = append(w.notes, path+" is not read: it is a link or a special file")
		default:
			w.files = append(w.files, File{Path: path, Text: w.read(path)})
		}
	}
	return nil
}

func (w *walker) read(path string) []byte {
	if info, err := os.Lstat(path); err == nil && info.Size() > maxFileBytes {
		if !strings.HasSuffix(path, ".json") { // a JSON file of this size is data
			w.notes = append(w.notes, path+" is not read: it is larger than 1 MiB")
		}
		return nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		w.notes = append(w.notes, err.Error())
		return nil
	}
	w.bytes += len(text)
	if text, _ = scenario.DecodeText(text); !bytes.Contains(text, []byte("\n")) {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return text
}

func ignoreRules(directory string, text []byte) (rules []ignoreRule) {
	for line := range bytes.Lines(text) {
		r := ignoreRule{directory: directory, pattern: strings.TrimSpace(string(line))}
		if r.pattern == "" || r.pattern[0] == '#' {
			continue
		}
		r.pattern, r.negated = strings.CutPrefix(r.pattern, "!")
		r.pattern, r.onlyDirectories = strings.CutSuffix(r.pattern, "/")
		rules = append(rules, r)
	}
	return rules
}

// ignored applies the rules as Git does: the last match decides, and a pattern without a slash matches at any depth.
func ignored(rules []ignoreRule, path string, isDirectory bool) bool {
	for _, r := range slices.Backward(rules) {
		name := filepath.Base(path)
		if strings.Contains(r.pattern, "/") {
			name, _ = filepath.Rel(r.directory, path)
		}
		if (isDirectory || !r.onlyDirectories) && doublestar.MatchUnvalidated(strings.TrimPrefix(r.pattern, "/"), filepath.ToSlash(name)) {
			return !r.negated
		}
	}
	return false
}
