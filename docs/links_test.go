package docs

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	link        = regexp.MustCompile(`\]\(([^():\s]+)\)`) // relative links have no colon
	mention     = regexp.MustCompile(`(?:^|[\s("` + "`" + `])(docs/[\w/-]+\.md)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)`)
	punctuation = regexp.MustCompile(`[^\pL\pN_ -]`)
)

// TestLinks checks relative links with their anchors, and the pages that help
// texts, scenarios and comments mention.
func TestLinks(t *testing.T) {
	for _, file := range repositoryFiles(t) {
		text := read(t, "../"+file)
		for _, m := range mention.FindAllStringSubmatch(text, -1) {
			if _, err := os.Stat("../" + m[1]); err != nil {
				t.Errorf("%s mentions %s, which does not exist", file, m[1])
			}
		}
		if path.Ext(file) != ".md" {
			continue
		}
		for _, m := range link.FindAllStringSubmatch(fence.ReplaceAllString(text, ""), -1) {
			target, anchor, _ := strings.Cut(m[1], "#")
			if target == "" {
				target = path.Base(file)
			}
			target = path.Join("..", path.Dir(file), target)
			if _, err := os.Stat(target); err != nil || anchor != "" && !slices.Contains(anchors(read(t, target)), anchor) {
				t.Errorf("%s: broken link %s", file, m[1])
			}
		}
	}
}

// anchors returns the anchors that GitHub gives to the headings of a page.
func anchors(page string) (all []string) {
	for _, m := range heading.FindAllStringSubmatch(fence.ReplaceAllString(page, ""), -1) {
		all = append(all, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return all
}

func TestIndex(t *testing.T) {
	index := read(t, "README.md")
	for _, file := range repositoryFiles(t) {
		page, ok := strings.CutPrefix(file, "docs/")
		if ok && path.Ext(page) == ".md" && path.Base(page) != "README.md" && !strings.Contains(index, "]("+page+")") {
			t.Errorf("docs/README.md does not list %s", page)
		}
	}
}

// TestSourcePaths checks the files and packages that the contributor pages name.
func TestSourcePaths(t *testing.T) {
	source := regexp.MustCompile("`([a-z]+/[\\w./-]+)`")
	for _, page := range []string{"ARCHITECTURE.md", "CONTRIBUTING.md", "docs/reference/extending.md"} {
		for _, m := range source.FindAllStringSubmatch(read(t, "../"+page), -1) {
			if _, err := os.Stat("../" + m[1]); err != nil {
				t.Errorf("%s names %s, which does not exist", page, m[1])
			}
		}
	}
}
