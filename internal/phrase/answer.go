package phrase

import (
	"slices"
	"strings"

	"simulate/internal/answer"
	"simulate/internal/textfmt"
)

// WriteHeadlines writes the title and the summary of each finding.
func WriteHeadlines(p *textfmt.Page, findings ...answer.Finding) {
	for _, f := range findings {
		switch f.Level {
		case answer.Good:
			f.Title = p.Good(f.Title)
		case answer.Bad:
			f.Title = p.Bad(f.Title)
		}
		p.Para("", "  ", f.Title+": "+f.Summary)
	}
}

// Settings names the changes that one run has and another lacks, each once and without the path to a fleet's config.
func Settings(changes, others []string) (names []string) {
	for _, change := range changes {
		name := change
		if _, setting, found := strings.Cut(change, ".config."); found {
			name = setting
		}
		if name = textfmt.Clean(name); !slices.Contains(others, change) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// BlameWords names faults and the members that had them.
func BlameWords(faults ...*answer.Blame) string {
	var names []string
	for _, b := range faults {
		name := b.Name()
		if who := processes(b.Members); len(who) > 0 {
			name += " (" + textfmt.AndOthers(textfmt.Short(who[0]), len(who)) + ")"
		}
		names = append(names, name)
	}
	return textfmt.Listed(names)
}

// Process names the process of a consumer. It undoes scenario.ThreadName.
func Process(consumer string) string {
	if dot := strings.LastIndexByte(consumer, '.'); dot > strings.LastIndexByte(consumer, '-') {
		return consumer[:dot]
	}
	return consumer
}

// processes names the processes of some consumers, each once.
func processes(consumers []string) (names []string) {
	for _, who := range consumers {
		if name := Process(who); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
