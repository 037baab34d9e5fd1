package main

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"simulate/check"
	"simulate/clientconfig"
	"simulate/internal/sourcecode"
	"simulate/lint"
	"simulate/reports"
	"simulate/sim/scenario"
	"simulate/starter"
)

// configExtensions mark the files that are a client's configuration, not a scenario.
var configExtensions = []string{".yml", ".yaml", ".properties", ".json", ".conf", ".config", ".env", ".hocon", ".ini"}

func isConfiguration(path string) bool {
	return slices.Contains(configExtensions, strings.ToLower(filepath.Ext(path))) || sourcecode.Is(path) ||
		strings.HasPrefix(filepath.Base(path), ".env")
}

func isConfigurationSource(s check.Source) bool {
	return s.Err == nil && s.File && isConfiguration(s.Name) && !isScenario(s.Text)
}

// isScenario reports whether a text has a list of fleets. A scenario with a syntax error counts if it has the usual header.
func isScenario(text []byte) bool {
	var file struct{ Fleet []map[string]any }
	if toml.Unmarshal(text, &file) != nil {
		return bytes.Contains(text, []byte("[[fleet]]"))
	}
	return len(file.Fleet) > 0
}

// pairConfigurations returns an application's file and its manifest, or nil if each file is checked alone. With several
// files, it tells the user which applies.
func (t *terminal) pairConfigurations(sources []check.Source, f *lintFlags) []clientconfig.File {
	sources = slices.DeleteFunc(slices.Clone(sources), func(s check.Source) bool { return !isConfigurationSource(s) })
	if len(sources) < 2 {
		return nil
	}
	var applications, manifests []clientconfig.File
	groups := map[any]bool{}
	for _, source := range sources[:2] {
		file := clientconfig.File{Name: source.Name, Text: source.Text}
		c, err := clientconfig.ReadFiles([]clientconfig.File{file}, clientconfig.Options{Profiles: f.profiles, Open: clientconfig.ReadFile})
		if err != nil {
			break
		}
		if c.Group != nil {
			groups[c.Group.Value] = true
		}
		if c.Workload == "" {
			applications = append(applications, file)
		} else {
			manifests = append(manifests, file)
		}
	}
	if len(sources) == 2 && len(applications) == 1 && len(manifests) == 1 && len(groups) < 2 {
		t.notify("Checking " + applications[0].Name + " as deployed by " + manifests[0].Name + ".")
		return append(applications, manifests...)
	}
	t.notify("Each file is checked alone, so deployed values may differ. To combine them:",
		"  simulate init app.toml --link --from FILE --from FILE", "  simulate lint app.toml")
	return nil
}

// lintConfiguration checks every consumer of the merged files.
func (t *terminal) lintConfiguration(f *lintFlags, files ...clientconfig.File) reports.Linted {
	return t.reported(t.readLinted(f, files...))
}

// reported prints why a result is incomplete, if it is.
func (t *terminal) reported(result reports.Linted) reports.Linted {
	if result.Err != nil {
		_, _ = fmt.Fprintln(t.stderr, result.Err)
	}
	return result
}

func (t *terminal) readLinted(f *lintFlags, files ...clientconfig.File) reports.Linted {
	result := reports.Linted{File: files[0].Name, IsPath: true}
	var warnings []string
	for c, err := range clientconfig.ReadAll(files, clientconfig.Options{Profiles: f.profiles, Open: clientconfig.ReadFile}) {
		if err != nil { // a directory's other services are still checked
			result.Err = errors.Join(result.Err, err)
			continue
		}
		for _, w := range slices.Concat(describeRead(c), c.Warnings(), codeNotRead(c)) {
			if strings.Contains(w, clientconfig.SharedInstanceIDText) { // reported as a finding
				continue
			}
			w, _, _ = strings.Cut(w, "; select another with --consumer ") // lint has no such flag
			if !slices.Contains(warnings, w) && !strings.HasSuffix(w, "--consumer") && len(warnings) < maxLintWarnings {
				warnings = append(warnings, w)
			}
		}
		result.Err = errors.Join(result.Err, addFindings(&result, c, f.disabled))
	}
	t.notify(warnings...)
	return result
}

const maxLintWarnings = 1000

// addFindings lints a minimal scenario around a configuration, and keeps what is about the configuration itself.
func addFindings(result *reports.Linted, c *clientconfig.Config, disabled []string) error {
	text := starter.Minimal(c)
	s, _, err := scenario.LoadLinked(nil, c.Linker(), c.Name, text)
	if err != nil {
		return err
	}
	var findings []lint.Finding
	skipped := append([]string{"same-instant-start", "setting-unknown"}, disabled...)
	if rule, ok := lint.Find("setting-unknown"); ok && !slices.Contains(disabled, rule.ID) {
		for _, s := range c.Assumed {
			findings = append(findings, lint.Finding{
				Rule: rule, File: s.File, Line: s.Line, Column: s.Column, Text: s.Key + " is assumed: " + s.Note,
				Instead: "check it in a scenario that has the real value; simulate init --from writes one",
			})
		}
	}
	for _, found := range append(findings, lint.Check(s, text, skipped...)...) {
		if found.Set = ""; found.File != "" && !slices.Contains(result.Findings, found) {
			result.Findings = append(result.Findings, found)
		}
	}
	return nil
}
