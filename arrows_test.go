package simulate_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// arrows says which packages of ours each package may import, beside itself. An entry that ends in "/..."
// stands for all packages below.
var arrows = map[string][]string{
	"sim/clock":       {},
	"sim/wire":        {},
	"sim/random":      {},
	"sim/assignors":   {"sim/internal/partitions", "sim/wire"},
	"sim/records":     {"sim/clock", "sim/wire"},
	"sim/trace":       {"sim/clock", "sim/wire"},
	"sim/coordinator": {"internal/kafka", "sim/clock", "sim/internal/consumergroup", "sim/trace", "sim/wire"},
	"sim/consumers":   {"sim/clock", "sim/consumers/internal/...", "sim/wire"},
	"sim/metrics":     {"sim/clock", "sim/internal/partitions", "sim/records", "sim/trace", "sim/wire"},
	"sim/offsetslog":  {"sim/assignors", "sim/coordinator", "sim/internal/consumergroup", "sim/wire"},
	"sim/scenario":    {"sim/assignors", "sim/consumers", "sim/coordinator", "sim/metrics", "sim/offsetslog", "sim/random", "sim/records", "sim/wire"},
	"sim":             {"internal/progress", "sim/..."},

	"sim/consumers/internal/core": belowClients,
	"sim/internal/partitions":     {"sim/wire"},
	"sim/internal/quiet":          {"sim/clock", "sim/consumers", "sim/random", "sim/scenario"},
	"sim/internal/kubernetes":     {"sim/clock", "sim/random", "sim/scenario"},
	"sim/internal/serverassignor": {"sim/wire"},
	"sim/internal/consumergroup":  {"sim/assignors", "sim/clock", "sim/internal/serverassignor", "sim/trace", "sim/wire"},
	"sim/coordinator/conformance": {"sim/clock", "sim/coordinator", "sim/internal/consumergroup", "sim/trace", "sim/wire"},

	"scenarios": {},
	"timeline":  {"sim/clock", "sim/trace", "sim/wire"},
	"diff":      {"sim/clock", "sim/metrics", "sim/scenario", "sim/trace"},
	"explain":   {"sim/clock", "sim/consumers", "sim/metrics", "sim/scenario", "sim/trace", "sim/wire"},
	"lint":      {"internal/answer", "internal/liveness", "internal/remedy", "sim/assignors", "sim/consumers", "sim/metrics", "sim/random", "sim/scenario"},
	"check":     {"internal/progress", "diff", "explain", "internal/runner", "sim/..."},

	"internal/brokerlog":              {"sim/trace", "sim/wire"},
	"internal/runner":                 {"internal/picture", "clientconfig", "internal/answer", "internal/bounded", "internal/harm", "internal/impact", "internal/progress", "diff", "explain", "sim", "sim/...", "timeline"},
	"reports":                         {"check", "diff", "incident/logs", "internal/brokerlog", "internal/runner", "lint", "internal/conclusion", "internal/recommendation", "internal/diagnosis", "reports/pages", "internal/answer", "internal/textfmt", "internal/verdict", "reports/internal/...", "reproduce", "sim/...", "tuning"},
	"reports/internal/analysisreport": renderer("internal/picture/logged", "incident", "incident/logs", "internal/diagnosis/finding", "timeline"),
	"reports/internal/checkreport":    renderer("check", "explain", "internal/runner", "reports/internal/runreport"),
	"reports/internal/cifmt":          {"internal/textfmt"},
	"reports/internal/htmlfmt":        {"internal/picture", "internal/textfmt", "sim/...", "timeline"},
	"reports/internal/jsonfmt":        {"reports/internal/cifmt", "sim/..."},
	"reports/internal/lintreport":     renderer("lint"),
	"internal/phrase":                 {"internal/answer", "internal/harm", "internal/runner", "internal/textfmt", "sim/..."},
	"reports/internal/plotfmt":        {"internal/picture", "reports/internal/htmlfmt", "sim/..."},
	"reports/internal/reporttest":     {"internal/picture", "explain", "internal/runner", "reports/internal/htmlfmt", "reports/internal/plotfmt", "sim/...", "timeline"},
	"reports/internal/reproreport":    renderer("incident/logs", "internal/picture/logged", "internal/runner", "incident", "reproduce"),
	"reports/internal/runreport":      renderer("internal/harm", "diff", "explain", "internal/runner"),
	"internal/textfmt":                {"internal/rounded", "sim/..."},
	"reports/internal/timelinereport": renderer("internal/brokerlog", "internal/runner", "timeline"),
	"reports/internal/tunereport":     renderer("internal/rounded", "internal/safety", "tuning"),
	"internal/verdict":                {"diff", "internal/answer", "internal/harm", "internal/impact", "internal/liveness", "internal/phrase", "internal/remedy", "internal/runner", "internal/safety", "internal/textfmt", "lint", "sim/..."},

	"incident/logs/internal/ascii":     {},
	"incident/logs/internal/timestamp": {"incident/logs/internal/ascii"},
	"incident/logs/internal/envelope":  {"incident/logs/internal/ascii", "incident/logs/internal/timestamp"},
	"incident/logs/internal/export":    {"incident/logs/internal/ascii", "incident/logs/internal/envelope", "incident/logs/internal/timestamp"},
	"incident/logs/internal/messages":  {"incident/logs/internal/ascii", "incident/logs/internal/envelope", "incident/logs/internal/timestamp", "internal/kafka", "sim/trace", "sim/wire"},

	"internal/gclog":    {},
	"internal/measure":  {"clientconfig", "incident", "incident/logs", "internal/gclog", "internal/snapshot", "sim/consumers", "sim/scenario", "sim/wire"},
	"internal/snapshot": {"sim/assignors", "sim/coordinator", "sim/offsetslog", "sim/wire"},

	"incident/logs": {"internal/progress", "internal/snapshot", "incident/logs/internal/...", "sim/trace", "sim/wire"},
	"incident":      {"internal/kafka", "internal/faultdetail", "internal/clientlib", "internal/rounded", "incident/logs", "sim/metrics", "sim/trace", "sim/wire"},

	"internal/diagnosis/finding": {"incident", "incident/logs", "internal/answer"},
	"internal/clientlib":         {"incident/logs", "internal/kafka", "sim/trace"},
	"internal/diagnosis":         {"incident", "incident/logs", "internal/answer", "internal/clientlib", "internal/diagnosis/finding", "internal/faultdetail", "internal/kafka", "internal/rounded", "sim/metrics", "sim/trace"},
	"internal/faultdetail":       {},
	"internal/bounded":           {},
	"internal/kafka":             {},
	"internal/progress":          {},
	"internal/rounded":           {},
	"internal/stable":            {},

	"internal/answer":   {"internal/kafka"},
	"internal/harm":     {"internal/answer", "internal/kafka", "sim/..."},
	"internal/impact":   {"internal/answer", "internal/harm", "internal/remedy", "sim/..."},
	"internal/liveness": {"internal/answer", "sim/scenario"},
	"internal/remedy":   {"internal/kafka", "internal/answer", "internal/harm", "internal/liveness", "sim/..."},
	"internal/trial":    {"internal/safety", "internal/answer", "internal/harm", "internal/impact", "internal/remedy", "internal/runner", "lint", "sim/..."},

	"internal/picture":        {"internal/harm", "internal/textfmt", "sim/...", "timeline"},
	"internal/picture/logged": {"internal/kafka", "incident", "incident/logs", "internal/picture", "internal/textfmt", "sim/...", "timeline"},

	"internal/safety": {"internal/answer", "internal/harm", "internal/kafka", "internal/liveness", "internal/impact", "internal/remedy", "internal/runner", "lint", "sim", "sim/..."},

	"tuning": {"advice", "internal/answer", "internal/kafka", "internal/liveness", "internal/verdict", "internal/impact", "internal/rounded", "internal/safety", "internal/bounded", "internal/filelock", "internal/progress", "internal/remedy", "lint", "internal/runner", "sim/..."},
	"advice": {"internal/answer", "internal/harm", "internal/impact", "internal/progress", "internal/remedy", "internal/runner", "internal/trial", "sim/..."},

	"internal/sourcecode": {},
	"internal/project":    {"internal/sourcecode", "sim/scenario"},

	"clientconfig": {"internal/project", "internal/sourcecode", "internal/textfmt", "sim/consumers", "sim/scenario"},
	"starter":      {"clientconfig", "internal/impact", "internal/measure", "internal/progress", "internal/runner", "sim", "sim/..."},

	"reproduce": {"internal/kafka", "clientconfig", "internal/faultdetail", "internal/answer", "internal/clientlib", "internal/impact", "internal/trial", "internal/diagnosis", "internal/diagnosis/finding", "internal/progress", "internal/remedy", "incident", "incident/logs", "internal/align", "internal/brokerlog", "internal/runner", "sim", "sim/...", "starter"},

	"internal/conclusion": {"incident", "internal/diagnosis", "internal/faultdetail", "internal/answer", "reproduce"},

	"internal/recommendation": {"internal/answer", "internal/phrase", "internal/rounded", "internal/safety", "internal/textfmt", "sim/metrics", "tuning"},

	"internal/cluster": {"incident/logs", "internal/progress", "internal/snapshot", "sim/assignors", "sim/coordinator", "sim/scenario", "sim/wire"},

	"cmd/simulate": {
		"internal/project", "internal/recommendation", "internal/sourcecode",
		"internal/cluster", "internal/conclusion", "internal/diagnosis", "internal/gclog", "internal/measure", "internal/site", "internal/snapshot",
		"internal/bounded", "internal/textfmt", "internal/verdict", "internal/progress", "advice", "check", "clientconfig", "diff", "incident", "incident/logs", "internal/runner", "lint", "reports", "reproduce", "scenarios", "sim",
		"sim/...", "starter", "tuning",
	},

	"cmd/playground": {
		"advice", "internal/answer", "internal/measure", "internal/phrase", "internal/site", "internal/snapshot", "internal/textfmt", "internal/verdict", "timeline",
		"clientconfig", "incident", "incident/logs", "internal/remedy", "internal/progress", "internal/runner", "reports/pages", "reproduce", "scenarios", "sim/...", "starter",
	},
	"reports/pages": {"internal/conclusion", "internal/picture", "internal/textfmt", "internal/runner", "internal/verdict", "reports/internal/analysisreport", "incident/logs", "internal/diagnosis", "reports/internal/reproreport", "reports/internal/runreport", "reproduce"},

	"internal/drawn": {"sim/assignors", "sim/consumers"},

	"internal/align":                 {},
	"internal/lab":                   {"incident/logs", "internal/fidelity", "sim", "sim/..."},
	"internal/dist":                  {},
	"internal/site":                  {},
	"internal/filelock":              {},
	"internal/testenv":               {},
	"internal/fidelity":              {"internal/align", "sim", "sim/..."},
	"internal/fidelity/cmd/fidelity": {"internal/fidelity", "sim", "sim/..."},
}

// renderer returns the imports of a renderer: the packages whose results it shows, and those that all renderers share.
func renderer(results ...string) []string {
	for _, shared := range []string{"cifmt", "htmlfmt", "jsonfmt", "plotfmt"} {
		results = append(results, "reports/internal/"+shared)
	}
	return append(results, "internal/answer", "internal/picture", "internal/phrase", "internal/textfmt", "sim/...")
}

var belowClients = []string{"internal/kafka", "sim/assignors", "sim/clock", "sim/internal/partitions", "sim/random", "sim/records", "sim/trace", "sim/wire"}

// A client library may import the shared packages, but no other library. A new one needs no row above.
func init() {
	const parent = "sim/consumers/internal/"
	folders, _ := os.ReadDir(parent) // TestArrows reports a missing package
	for _, f := range folders {
		if pkg := parent + f.Name(); f.IsDir() && arrows[pkg] == nil {
			arrows[pkg] = append([]string{parent + "core", parent + "membership", parent + "python", parent + "tasks"}, belowClients...)
		}
	}
}

// forbiddenUnderSim are packages and functions with which a run would depend on more than its scenario.
var forbiddenUnderSim = []string{
	"math/rand", "math/rand/v2", "crypto/rand", "os", "os/exec", "os/signal", "runtime", "sync", "sync/atomic", "net", "log",
	"time.Now", "time.Since", "time.Until", "time.After", "time.AfterFunc", "time.Sleep", "time.Tick", "time.NewTimer", "time.NewTicker",
}

// TestArrows: imports go one way, and nothing under sim starts a goroutine or asks anything but its
// scenario for time, chance or settings.
func TestArrows(t *testing.T) {
	seen := map[string]bool{}
	err := filepath.WalkDir(".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "testdata" || d.Name() == ".git" || file == ".ci" || file == "bench"): // a module of its own
			return filepath.SkipDir
		case d.IsDir(), !strings.HasSuffix(file, ".go"), strings.HasSuffix(file, "_test.go"):
			return nil
		}
		pkg := path.Dir(filepath.ToSlash(file))
		seen[pkg] = true
		checkFile(t, pkg, file)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for pkg := range arrows {
		if !seen[pkg] {
			t.Errorf("there is no package %s any more", pkg)
		}
	}
}

var deciders = []string{
	"advice", "internal/conclusion", "internal/diagnosis", "internal/impact", "internal/recommendation", "internal/remedy",
	"internal/trial", "internal/verdict",
}

// Renderers decide nothing: whatever their rows in arrows say, none imports a diagnoser, the proposer or the judge.
func TestRenderersDoNotDecide(t *testing.T) {
	for pkg, imports := range arrows {
		for _, decider := range deciders {
			if strings.HasPrefix(pkg, "reports/internal/") && allowed(imports, decider) {
				t.Errorf("%s may import %s", pkg, decider)
			}
		}
	}
}

// TestMap holds that the map in ARCHITECTURE.md has each package above those that it imports; test tooling stands last.
func TestMap(t *testing.T) {
	page, err := os.ReadFile("ARCHITECTURE.md")
	if err != nil {
		t.Fatal(err)
	}
	place := map[string]int{}
	for i, row := range regexp.MustCompile("(?m)^\\| (`[a-z/]+`(?:, `[a-z/]+`)*) \\|").FindAllStringSubmatch(string(page), -1) {
		for name := range strings.SplitSeq(row[1], ", ") {
			place[strings.Trim(name, "`")] = i + 1
		}
	}
	for pkg, imports := range arrows {
		if strings.Contains(pkg, "internal/") || pkg == "sim/coordinator/conformance" {
			continue
		}
		if place[pkg] == 0 {
			t.Errorf("the map has no %s", pkg)
		}
		for other, below := range place {
			if other != pkg && allowed(imports, other) && below < place[pkg] {
				t.Errorf("%s imports %s, which stands above it in the map", pkg, other)
			}
		}
	}
}

func checkFile(t *testing.T, pkg, file string) {
	t.Helper()
	files := token.NewFileSet()
	parsed, err := parser.ParseFile(files, file, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	if _, known := arrows[pkg]; !known {
		t.Errorf("%s: package %s has no arrows yet", file, pkg)
	}
	underSim := pkg == "sim" || strings.HasPrefix(pkg, "sim/")
	for _, spec := range parsed.Imports {
		imported, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			t.Fatal(err)
		}
		standard := imported == "simulate/internal/stable" && !underSim // it stands in for a function of package slices
		if ours, ok := strings.CutPrefix(imported, "simulate/"); ok && !standard && !allowed(arrows[pkg], ours) {
			t.Errorf("%v: %s must not import %s", files.Position(spec.Pos()), pkg, ours)
		}
		if underSim && slices.Contains(forbiddenUnderSim, imported) {
			t.Errorf("%v: nothing under sim may import %s", files.Position(spec.Pos()), imported)
		}
	}
	if !underSim {
		return
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			t.Errorf("%v: nothing under sim may start a goroutine", files.Position(n.Pos()))
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok && slices.Contains(forbiddenUnderSim, x.Name+"."+n.Sel.Name) {
				t.Errorf("%v: nothing under sim may call %s.%s", files.Position(n.Pos()), x.Name, n.Sel.Name)
			}
		}
		return true
	})
}

func allowed(arrows []string, pkg string) bool {
	return slices.ContainsFunc(arrows, func(a string) bool {
		below, all := strings.CutSuffix(a, "/...")
		return a == pkg || all && strings.HasPrefix(pkg, below+"/")
	})
}
