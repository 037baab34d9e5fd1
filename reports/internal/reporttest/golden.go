package reporttest

import (
	"bytes"
	"encoding/json"
	"flag"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"simulate/internal/runner"
	"simulate/reports/internal/htmlfmt"
)

var update = flag.Bool("update", false, "write the golden files anew")

// Golden compares what a renderer makes of every hand-made run with testdata/<run>.<kind>.
func Golden(t *testing.T, kind string, render func(io.Writer, runner.Report) error) {
	t.Helper()
	for _, run := range HandMadeRuns() {
		t.Run(run.Name, func(t *testing.T) {
			var got bytes.Buffer
			if err := render(&got, run.Report()); err != nil {
				t.Fatal(err)
			}
			CompareGolden(t, filepath.Join("testdata", run.Name+"."+kind), got.String())
		})
	}
}

// CompareGolden holds that got is what the file says; -update makes the file say so.
func CompareGolden(t *testing.T, path, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got); -update accepts it\n%s", path, diff)
	}
}

// ReadSchema reads a published JSON schema, relative to the folder of a renderer's tests.
func ReadSchema(name string) (text []byte, ok bool) {
	text, err := os.ReadFile(filepath.Join("..", "..", "schema", name+".json"))
	return text, err == nil
}

// Without returns a page without what it has from files of their own.
func Without(t *testing.T, page string, files ...string) string {
	t.Helper()
	for _, name := range files {
		if strings.Count(page, htmlfmt.File(name)) != 1 {
			t.Fatalf("the page does not hold %s", name)
		}
		page = strings.Replace(page, htmlfmt.File(name), "/* "+name+" */", 1)
	}
	return page
}

// WithoutShared returns a page without its style, its script, the table of states and the still drawings, which the SVG
// files of the plots cover.
func WithoutShared(t *testing.T, page string) string {
	t.Helper()
	page = regexp.MustCompile(`(?s)<noscript>.*?</noscript>|,"styles":\[.*?\]`).ReplaceAllString(page, "")
	return Without(t, page, "page.css", "picture.css", "timeline.js")
}

// KeepsSchema holds that what write writes is what a schema promises, and not a key more.
func KeepsSchema(t *testing.T, schema *jsonschema.Schema, name string, write func(io.Writer) error) {
	t.Helper()
	var b bytes.Buffer
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	var got map[string]any
	if err := json.Unmarshal(b.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	if err := schema.Validate(got); err != nil {
		t.Errorf("%s: %v", name, err)
	}
	got["lag"] = 1
	if schema.Validate(got) == nil {
		t.Errorf("%s: a key that nobody promised is accepted", name)
	}
}

func Compile(t *testing.T, name string) *jsonschema.Schema {
	t.Helper()
	text, ok := ReadSchema(name)
	if !ok {
		t.Fatalf("no schema %q", name)
	}
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft2020)
	if err := c.AddResource("run.json", document); err != nil {
		t.Fatal(err)
	}
	schema, err := c.Compile("run.json")
	if err != nil {
		t.Fatal(err)
	}
	return schema
}
