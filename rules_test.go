package simulate_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const rulesPage = "docs/reference/rules.md"

var (
	ruleID      = regexp.MustCompile(`\b(?:(?:[ACDHJLMOPRSTVX]|LD|LG|PR|ST|TC|VD)-|[ABCFGIJKLSY])\d{1,2}[a-g]?(?:\.\d)?\b`)
	ruleRow     = regexp.MustCompile(`(?m)^\| (\S+\d\S*) \| \S`)
	ruleLink    = regexp.MustCompile(`\]\(\.\./\.\./([^)]+)\)`)
	commentText = regexp.MustCompile(`(?m)(?:^#|// ).*`)
)

// matchesIn returns the last group of each match in a file.
func matchesIn(t *testing.T, file string, pattern *regexp.Regexp) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, m := range pattern.FindAllStringSubmatch(string(text), -1) {
		all = append(all, m[len(m)-1])
	}
	return all
}

// citedRules returns the rule IDs in the comments of code and transcripts below root, each with a file that cites it.
func citedRules(t *testing.T, root string) map[string]string {
	t.Helper()
	cited := map[string]string{}
	err := filepath.WalkDir(root, func(file string, d fs.DirEntry, err error) error {
		if ext := filepath.Ext(file); err != nil || d.IsDir() || ext != ".go" && ext != ".txt" {
			return err
		}
		for _, id := range ruleID.FindAllString(strings.Join(matchesIn(t, file, commentText), "\n"), -1) {
			cited[id] = file
		}
		return nil
	})
	if err != nil || len(cited) == 0 {
		t.Fatalf("no rules are cited below %s: %v", root, err)
	}
	return cited
}

func TestRuleIDsResolve(t *testing.T) {
	defined := matchesIn(t, rulesPage, ruleRow)
	for id, file := range citedRules(t, ".") {
		if !slices.Contains(defined, id) {
			t.Errorf("%s cites %s; add it to %s", file, id, rulesPage)
		}
	}
	for _, file := range matchesIn(t, rulesPage, ruleLink) {
		if _, err := os.Stat(file); err != nil {
			t.Errorf("%s: %v", rulesPage, err)
		}
	}
}

// The transcripts of a library cite all of its rules and none of another library. Java has a test of its own.
func TestRulesOfLibrariesHaveTranscripts(t *testing.T) {
	defined := matchesIn(t, rulesPage, ruleRow)
	ofLibrary := regexp.MustCompile(`^[LFSKGY]\d+$`)
	for library, prefix := range map[string]string{
		"librdkafka": "L", "franz": "F", "sarama": "S", "kafkajs": "K", "kafkago": "G", "kafkapython": "Y", "aiokafka": "Y",
	} {
		cited := citedRules(t, filepath.Join("sim/consumers/internal", library, "testdata"))
		for _, id := range defined {
			switch own := strings.HasPrefix(id, prefix); {
			case !ofLibrary.MatchString(id):
			case own && cited[id] == "":
				t.Errorf("no transcript of %s shows %s", library, id)
			case !own && cited[id] != "":
				t.Errorf("%s cites %s, which is a rule of another library", cited[id], id)
			}
		}
	}
}
