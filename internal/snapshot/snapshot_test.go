package snapshot

import (
	"bytes"
	"os"
	"testing"
)

// The file is of a released format. Never change it.
func TestVersion1SurvivesARoundTrip(t *testing.T) {
	want, err := os.ReadFile("testdata/version1.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	s, err := Read("version1.jsonl", bytes.NewReader(want))
	if err != nil {
		t.Fatal(err)
	}
	var got bytes.Buffer
	if err := s.Write(&got); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got.Bytes(), want) {
		t.Errorf("got\n%s\nwant\n%s", &got, want)
	}
}
