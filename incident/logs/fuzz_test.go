package logs

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// FuzzLines: whatever a source holds, reading it ends, and every event is of one of its lines.
func FuzzLines(f *testing.F) {
	seeds(f)
	for _, shape := range exportShapes {
		f.Add([]byte(shape.write(false)))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		r, err := Open([]string{Stdin}, bytes.NewReader(text), Options{Location: time.UTC})
		if err != nil {
			t.Fatal(err)
		}
		lines := int64(bytes.Count(text, []byte{'\n'}) + 1)
		var places []Place
		err = r.Each(context.Background(), func(e *Event) error {
			places = append(places, e.Place)
			if e.Kind == NoKind || e.Kind >= NumKinds || e.Place.Source != 0 || e.Place.Line < 1 {
				t.Errorf("%+v", *e)
			}
			if plain := !bytes.HasPrefix(text, []byte{0xFF, 0xFE}) && !bytes.HasPrefix(text, []byte{0xFE, 0xFF}) && r.Sources[0].Warning == ""; plain && e.Place.Line > lines {
				t.Errorf("line %d of %d", e.Place.Line, lines)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		r.Quote(places, bytes.NewReader(text))
		for _, line := range r.Unparsed.Lines {
			if len(line.Text) > 4*maxShown {
				t.Errorf("%d bytes are shown", len(line.Text))
			}
		}
	})
}

// seeds are the logs of the transcripts, record by record.
func seeds(f *testing.F) {
	paths, err := filepath.Glob("testdata/reader/*")
	if err != nil || len(paths) == 0 {
		f.Fatal(paths, err)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		for _, block := range bytes.Split(text, []byte("\n\n")) {
			if _, log, ok := bytes.Cut(block, []byte("\n")); ok && bytes.HasPrefix(block, []byte("file ")) {
				f.Add(bytes.TrimSuffix(log, []byte("\n----")))
			}
		}
	}
	f.Add(gzipped(stabilized))
	f.Add(zstandard(stabilized))
}
