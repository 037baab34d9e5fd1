package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/check"
	"simulate/clientconfig"
	"simulate/internal/project"
	"simulate/lint"
	"simulate/reports"
	"simulate/scenarios"
)

var scenarioText = regexp.MustCompile(`(?m)^\s*(\[\[fleet\]\]|fleet\s*=|duration\s*=)`)

// findLinted lints the consumers of each repository among the paths, and returns the files that remain to be checked.
func (t *terminal) findLinted(paths []string, f *lintFlags) (results []reports.Linted, sources []check.Source) {
	seen := map[string]bool{}
	for _, path := range paths {
		found := check.Find([]string{path}, scenarios.Read)
		hasScenario := slices.ContainsFunc(found, func(s check.Source) bool { return scenarioText.Match(s.Text) })
		if _, err := os.Stat(path); err != nil && len(found) > 1 { // a pattern
			found = withoutUnrelated(found)
		} else if project.IsDirectory(path) && (!hasScenario || project.HasBuild(path)) {
			result := t.readLinted(f, clientconfig.File{Name: path})
			if isRepository := !errors.Is(result.Err, clientconfig.ErrNoConsumer); isRepository || !hasScenario && (found[0].Err != nil || project.HasBuild(path)) {
				found = slices.DeleteFunc(found, func(s check.Source) bool { return !scenarioText.Match(s.Text) })
				results = append(results, t.reported(result))
			}
		}
		for _, s := range found {
			key := s.Name
			if s.File {
				key, _ = filepath.Abs(s.Name)
			}
			if !seen[key] {
				seen[key], sources = true, append(sources, s)
			}
		}
	}
	return results, sources
}

// withoutUnrelated drops the matches of a pattern that have no consumer, unless none has one.
func withoutUnrelated(matches []check.Source) []check.Source {
	related := slices.DeleteFunc(slices.Clone(matches), func(s check.Source) bool {
		if !isConfigurationSource(s) {
			return false
		}
		_, err := clientconfig.ReadFiles([]clientconfig.File{{Name: s.Name, Text: s.Text}}, clientconfig.Options{})
		return errors.Is(err, clientconfig.ErrNoConsumer)
	})
	if len(related) == 0 {
		return matches
	}
	return related
}

// withoutRepeats drops findings that an earlier result has. A scenario that links a directory repeats its findings.
func withoutRepeats(result reports.Linted, earlier []reports.Linted) reports.Linted {
	result.Findings = slices.DeleteFunc(result.Findings, func(found lint.Finding) bool {
		return found.File != "" && slices.ContainsFunc(earlier, func(e reports.Linted) bool {
			return slices.ContainsFunc(e.Findings, func(o lint.Finding) bool { return o.Rule == found.Rule && o.File == found.File && o.Line == found.Line })
		})
	})
	return result
}

// describeRead says which consumer of a directory was read, and from which files.
func describeRead(c *clientconfig.Config) []string {
	if c == nil || c.Service == "" {
		return nil
	}
	group := "group unknown"
	if c.Group != nil {
		group = fmt.Sprintf("group %q", c.Group.Value)
	}
	return []string{fmt.Sprintf("Read consumer %q (%s, client %s) from:\n  %s", c.Service, group, c.Client, strings.Join(c.Files, "\n  "))}
}

// codeNotRead warns that the defaults in a scenario may not be the effective values.
func codeNotRead(c *clientconfig.Config) []string {
	if c == nil || c.CodeRead || c.Service != "" || c.Format == clientconfig.Logged || c.Format == "" {
		return nil
	}
	return []string{"No source code was read, and code can override these settings. For effective\n" +
		"values, give the repository's directory, or a Java client's log with its\n\"ConsumerConfig values:\" block."}
}
