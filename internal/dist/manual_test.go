package main

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestManual(t *testing.T) {
	page := string(must(manual("../../docs/playground.md", "../../docs/rebalances.md", "../../docs/install.md")))
	for text, want := range map[string]bool{`id="installation"`: true, "<table>": true, `.md"`: false, ".md#": false, "<img": false, "mermaid": false} {
		if strings.Contains(page, text) != want {
			t.Errorf("the manual contains %s: %t", text, !want)
		}
	}
}

func TestSourceFiles(t *testing.T) {
	repository := fstest.MapFS{
		"README.md": {}, "go.mod": {}, "docs/a.txt": {}, "docs/a_test.go": {}, "docs/testdata/b.txt": {}, "docs/examples/app/main.go": {},
	}
	got := slices.Sorted(maps.Keys(must(sourceFiles(repository, "README.md", "docs"))))
	if want := []string{"README.md", "docs/a.txt", "docs/examples/app/main.go"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
