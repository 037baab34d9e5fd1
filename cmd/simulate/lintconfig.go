package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"simulate/check"
	"simulate/clientconfig"
	"simulate/lint"
	"simulate/reports"
	"simulate/sim/scenario"
	"simulate/starter"
)

// configExtensions mark the files that are a client's configuration, not a scenario.
var configExtensions = []string{".yml", ".yaml", ".properties", ".json", ".conf", ".config", ".env", ".hocon", ".ini", ".js", ".ts"}

func isConfiguration(path string) bool {
	return slices.Contains(configExtensions, strings.ToLower(filepath.Ext(path))) || strings.HasPrefix(filepath.Base(path), ".env")
}

// lintConfiguration checks every consumer of a configuration file.
func (t *terminal) lintConfiguration(source check.Source, f *lintFlags) reports.Linted {
	result := reports.Linted{File: source.Name, IsPath: true}
	var warnings []string
	for selectors := []string{""}; len(selectors) > 0 && result.Err == nil; selectors = selectors[1:] {
		o := clientconfig.Options{Profiles: f.profiles, Consumer: selectors[0], Open: clientconfig.ReadFile}
		c, err := clientconfig.ReadFiles([]clientconfig.File{{Name: source.Name, Text: source.Text}}, o)
		if several, ok := errors.AsType[*clientconfig.Ambiguous](err); ok && !strings.Contains(o.Consumer, "/") {
			for _, name := range several.Consumers {
				selectors = append(selectors, strings.TrimPrefix(o.Consumer+"/"+name, "/"))
			}
			continue
		}
		if result.Err = err; err != nil {
			break
		}
		if o.Consumer == "" {
			selectors = append(selectors, c.Consumers...)
		}
		for _, w := range c.Warnings() {
			if !slices.Contains(warnings, w) && !strings.HasSuffix(w, "--consumer") && len(warnings) < maxLintWarnings {
				warnings = append(warnings, w)
			}
		}
		result.Err = addFindings(&result, c, f.disabled)
	}
	t.notify(warnings...)
	if result.Err != nil {
		_, _ = fmt.Fprintln(t.stderr, result.Err)
	}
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
	for _, found := range lint.Check(s, text, append([]string{"same-instant-start"}, disabled...)...) {
		if found.Set = ""; found.File != "" && !slices.Contains(result.Findings, found) {
			result.Findings = append(result.Findings, found)
		}
	}
	return nil
}
