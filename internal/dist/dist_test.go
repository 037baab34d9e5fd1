package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestPack(t *testing.T) {
	r := release{version: "v1.2.0", time: time.Date(2024, 2, 29, 12, 0, 0, 0, time.UTC)}
	for p, want := range map[platform][2]string{
		{"linux", "amd64"}:   {"simulate_1.2.0_linux_amd64.tar.gz", "simulate_1.2.0_linux_amd64/simulate"},
		{"darwin", "arm64"}:  {"simulate_1.2.0_darwin_arm64.tar.gz", "simulate_1.2.0_darwin_arm64/simulate"},
		{"windows", "arm64"}: {"simulate_1.2.0_windows_arm64.zip", "simulate_1.2.0_windows_arm64/simulate.exe"},
	} {
		contents := files{p.program(): []byte("program"), "man/man1/simulate.1": nil, "README.md": nil}
		name, data, err := pack(r, p, contents)
		if err != nil || name != want[0] {
			t.Fatalf("got %s, %v; want %s", name, err, want[0])
		}
		for range 10 {
			if _, again, _ := pack(r, p, contents); !bytes.Equal(data, again) {
				t.Fatalf("%s is not reproducible", name)
			}
		}
		var info fs.FileInfo
		if p.os == "windows" {
			archive := must(zip.NewReader(bytes.NewReader(data), int64(len(data))))
			info = must(fs.Stat(archive, want[1]))
			if got := string(must(fs.ReadFile(archive, want[1]))); got != "program" {
				t.Errorf("%s contains %q", want[1], got)
			}
		} else {
			for archive := tar.NewReader(must(gzip.NewReader(bytes.NewReader(data)))); info == nil; {
				if header := must(archive.Next()); header.Name == want[1] {
					info = header.FileInfo()
				}
			}
		}
		if info.Mode() != 0o755 || info.Size() != 7 || !info.ModTime().Equal(r.time) {
			t.Errorf("%s: %s", name, fs.FormatFileInfo(info))
		}
	}
}

func TestArguments(t *testing.T) {
	want := []platform{{"linux", "amd64"}, {"darwin", "arm64"}, {"windows", "amd64"}}
	if got := must(parsePlatforms("linux/amd64,darwin/arm64 windows/amd64")); !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
	t.Setenv("VERSION", "../1 2")
	for platform, want := range map[string]string{"linux": "invalid platform", "linux/amd64": "invalid version"} {
		if err := run([]string{"archives", t.TempDir(), platform}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestNotices(t *testing.T) {
	root := t.TempDir()
	err := os.CopyFS(root, fstest.MapFS{
		"LICENSE":            {Data: []byte("outer terms")},
		"linked/COPYING.txt": {Data: []byte("inner terms")},
		"unused/LICENSE":     {Data: []byte("other terms")},
		"bare/license.go":    {},
	})
	if err != nil {
		t.Fatal(err)
	}
	got := string(must(collectNotices([]dependency{{"m v1", root, root}, {"m v1", root, filepath.Join(root, "linked")}})))
	for text, want := range map[string]int{"outer terms": 1, "inner terms": 1, "m v1: linked/COPYING.txt": 1, "other terms": 0, root: 0} {
		if strings.Count(got, text) != want {
			t.Errorf("want %q %d times in:\n%s", text, want, got)
		}
	}
	bare := filepath.Join(root, "bare")
	if _, err := collectNotices([]dependency{{"bare v1", bare, bare}}); err == nil {
		t.Error("a module without a licence was accepted")
	}
}
