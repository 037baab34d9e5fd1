package runreport

import (
	"bytes"
	"io"
	"regexp"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"

	"simulate/internal/runner"
	"simulate/internal/textfmt"
	"simulate/reports/internal/reporttest"
)

func TestText(t *testing.T) {
	reporttest.Golden(t, "text", func(w io.Writer, r runner.Report) error { return answeredText(w, r, textfmt.TextOptions{}) })
}

// Whatever names there are: no line is wider than a terminal, and nothing reaches it that it would obey.
func TestTextIsTame(t *testing.T) {
	for _, run := range reporttest.HandMadeRuns() {
		var b bytes.Buffer
		if err := answeredText(&b, run.Report(), textfmt.TextOptions{All: true}); err != nil {
			t.Fatal(err)
		}
		for line := range strings.SplitSeq(strings.TrimSuffix(b.String(), "\n"), "\n") {
			if textfmt.Columns(line) > textfmt.Width {
				t.Errorf("%d columns: %q", textfmt.Columns(line), line)
			}
			for _, r := range line {
				if !unicode.IsPrint(r) {
					t.Errorf("%q in %q", r, line)
				}
			}
		}
	}
}

// Colour adds escape sequences and changes nothing else.
func TestColor(t *testing.T) {
	r := reporttest.StuckClosed().Report()
	var bare, painted bytes.Buffer
	if err := answeredText(&bare, r, textfmt.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := answeredText(&painted, r, textfmt.TextOptions{Color: true}); err != nil {
		t.Fatal(err)
	}
	without := regexp.MustCompile("\x1b\\[[0-9]*m").ReplaceAllString(painted.String(), "")
	if without == painted.String() {
		t.Error("no colour when asked")
	}
	if diff := cmp.Diff(bare.String(), without); diff != "" {
		t.Errorf("colour changes the text (-bare +painted)\n%s", diff)
	}
}
