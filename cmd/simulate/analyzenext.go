package main

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/diagnosis"
	"simulate/internal/textfmt"
)

// next returns the command that follows an analysis: reproduce if it can test the fixes, or else the full report.
func (f *analyzeFlags) next(paths []string, a *incident.Analysis, o incident.Options, verbose bool) string {
	words := append(logWords(paths), f.cluster.words()...)
	for _, flag := range [][2]string{{"--since", f.since}, {"--tz", f.zone}, {"--date-order", f.dateOrder}} {
		if flag[1] != "" {
			words = append(words, flag[0]+" "+textfmt.ShellWord(flag[1]))
		}
	}
	text := "\n"
	if slices.Contains(paths, logs.Stdin) {
		text += "Pipe the same logs into the next command.\n"
	}
	g, worst := diagnosis.Worst(a, o)
	switch {
	case len(paths) == 0 && f.cluster.lacksHistory():
		return text + nextLines(slices.Concat([]string{"analyze"}, f.cluster.connectionWords(), repeatedFlag("--group", f.groups), []string{"--follow"})...)
	case g == nil && !f.showUnparsed && len(f.groups) == 0:
		return text + nextLines(slices.Concat([]string{"analyze"}, words, []string{"--show-unparsed"})...)
	case g == nil && len(f.groups) > 0:
		return text + nextLines(slices.Concat([]string{"analyze"}, words)...)
	case g == nil:
		return ""
	case worst.Findings[0].Simulated && worst.Findings[0].Verdict.Problem():
		if (len(a.Groups) > 1 || len(f.groups) > 0) && plainName.MatchString(g.Name) {
			words = append(words, "--group "+g.Name)
		}
		return text + nextLines(slices.Concat([]string{"reproduce"}, words, []string{"-o " + scenarioFor(g.Name)})...)
	case verbose:
		return ""
	}
	return text + nextLines(slices.Concat([]string{"analyze"}, words, repeatedFlag("--group", f.groups), []string{"--verbose"})...)
}

var plainName = regexp.MustCompile(`^\w[\w.-]{0,59}$`)

func scenarioFor(group string) string {
	if len(group) > 30 || !plainName.MatchString(group) {
		return "incident.toml"
	}
	return group + "-incident.toml"
}

// logWords quotes paths for a shell. Many paths become a pattern again, if one matches exactly these.
func logWords(paths []string) []string {
	if len(paths) > 2 {
		prefix, suffix := paths[0], paths[0]
		for _, path := range paths {
			for !strings.HasPrefix(path, prefix) {
				prefix = prefix[:len(prefix)-1]
			}
			for !strings.HasSuffix(path, suffix) {
				suffix = suffix[1:]
			}
		}
		pattern := strings.ToValidUTF8(prefix+"*"+suffix, "")
		if matches, _ := filepath.Glob(pattern); slices.Equal(matches, slices.Sorted(slices.Values(paths))) {
			paths = []string{pattern}
		}
	}
	var words []string
	for _, path := range paths {
		if path != logs.Stdin {
			path = textfmt.ShellWord(textfmt.Clean(path))
		}
		words = append(words, path)
	}
	return words
}
