package simulate_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	textSearch = regexp.MustCompile(`^(strings\.(Contains|Index|Replace|(Has|Cut)(Prefix|Suffix))|regexp\.)`)
	twoWords   = regexp.MustCompile(`[a-z] [a-z]`)
)

// searchedPhrases returns the literal phrases that a file looks for in a text. A reason is what a Kafka client logged, so
// only its words can identify it.
func searchedPhrases(t *testing.T, name string, source any) (phrases []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		call, isCall := n.(*ast.CallExpr)
		if !isCall || len(call.Args) == 0 || !textSearch.MatchString(types.ExprString(call.Fun)) {
			return true
		}
		wanted, isLiteral := call.Args[min(1, len(call.Args)-1)].(*ast.BasicLit)
		if isLiteral && twoWords.MatchString(wanted.Value) && !strings.HasSuffix(types.ExprString(call.Args[0]), "Reason") {
			phrases = append(phrases, wanted.Value)
		}
		return true
	})
	return phrases
}

// Rewording a sentence must not change an answer.
func TestAnswersDoNotSearchTheirOwnWords(t *testing.T) {
	for _, pkg := range append([]string{"internal/answer", "internal/harm", "internal/safety", "tuning"}, deciders...) {
		files, _ := filepath.Glob(pkg + "/*.go")
		if len(files) == 0 {
			t.Errorf("there is no package %s", pkg)
		}
		for _, file := range files {
			if phrases := searchedPhrases(t, file, nil); phrases != nil && !strings.HasSuffix(file, "_test.go") {
				t.Errorf("%s searches a text for %v; use a field or a shared constant", file, phrases)
			}
		}
	}
}

func TestASearchForOwnWordsIsFound(t *testing.T) {
	const source = `package p
		var a = strings.Contains(o.By, "grace period") || strings.HasPrefix(r.ClientReason, "poll timeout")
		var b = strings.HasSuffix(key, ".ms") || regexp.MustCompile("raise the timeout").MatchString(fix)`
	if got, want := searchedPhrases(t, "p.go", source), []string{`"grace period"`, `"raise the timeout"`}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
