package reporttest

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/runner"
	"simulate/reports/internal/plotfmt"
	"simulate/sim/wire"
)

// HostileWords are names that mean something to one form or another.
var HostileWords = []string{
	`<script>alert(1)</script>`, `"quoted" 'twice' \ back`, "line\nfeed\r\ttab", "\u202egnp.exe", "😀 wave", "=1+1", "--> %% ; : # end",
	"}]]>&amp;", "\x1b[2J\x00", "not \xff utf-8",
}

// Named is a run in which the scenario, the group and its processes have a name, and a client says it, too.
func Named(name string) runner.Report {
	h := Begin("hostile", name, name).Create()
	h.Title = name
	h.Join(name + "-1").Join(name + "-2").Stabilize(name + "-1")
	h.assign(name+"-1", 0, 1).assign(name+"-2", 2, 3)
	h.remove(name+"-2", 0, name)
	h.become(wire.PreparingRebalance, h.Events[len(h.Events)-1])
	h.Stabilize(name+"-1").expect(`state("`+name+`") == Stable`, name, false)
	return h.Report()
}

// CheckInert checks that a format keeps hostile names as text: the output has the same shape as with a harmless name.
func CheckInert[T any](t *testing.T, format string, input func(name string) T, write func(io.Writer, T) error, shapeOf func(*testing.T, string) string) {
	t.Helper()
	shape := func(name string) string {
		var b bytes.Buffer
		if err := write(&b, input(name)); err != nil {
			t.Fatal(err)
		}
		return shapeOf(t, b.String())
	}
	want := shape("orders")
	for _, name := range HostileWords {
		if got := shape(name); got != want {
			t.Errorf("%s: %q changes what is written:\n%s\nwant\n%s", format, name, got, want)
		}
	}
}

// WritePlots writes the plots as SVG, one after the other.
func WritePlots(w io.Writer, plots []plotfmt.Plot) error {
	for _, p := range plots {
		if err := p.Write(w, "svg"); err != nil {
			return err
		}
	}
	return nil
}

// TagShape is the names of all tags, in order.
func TagShape(_ *testing.T, page string) string {
	return strings.Join(regexp.MustCompile(`<[^\s>]*`).FindAllString(page, -1), "\n")
}

// JsonShape is the tokens, with all texts and numbers alike.
func JsonShape(t *testing.T, text string) string {
	if strings.ContainsAny(text, "\x1b\x00") || strings.Contains(text, "<script") {
		t.Errorf("json: what a terminal or a browser obeys in\n%q", text)
	}
	var b strings.Builder
	for d := json.NewDecoder(strings.NewReader(text)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return b.String()
		}
		if err != nil {
			t.Errorf("%v in\n%s", err, text)
			return ""
		}
		if delimiter, ok := token.(json.Delim); ok {
			b.WriteString(delimiter.String())
		} else {
			b.WriteString(".")
		}
	}
}

// TextJSONShape is that of JSON which no browser takes for its own.
func TextJSONShape(t *testing.T, text string) string {
	return JsonShape(t, strings.ReplaceAll(text, "<script", ""))
}

// XmlShape is the elements.
func XmlShape(t *testing.T, text string) string {
	var b strings.Builder
	for d := xml.NewDecoder(strings.NewReader(text)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return b.String()
		}
		if err != nil {
			t.Errorf("%v in\n%s", err, text)
			return ""
		}
		if e, ok := token.(xml.StartElement); ok {
			b.WriteString("<" + e.Name.Local)
		}
	}
}
