package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFindPlayground(t *testing.T) {
	t.Chdir(t.TempDir())
	for flag, want := range map[string]string{"--port=0": "not beside this binary", "--dir=nowhere": "--dir nowhere has no index.html"} {
		_, err := simulate("playground", flag)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "make playground") {
			t.Errorf("%s: got %v", flag, err)
		}
	}
	for _, name := range []string{"index.html", "simulate.wasmz"} {
		save(t, filepath.Join("dist", "playground", name), "")
	}
	for _, dir := range []string{"", "dist", "dist/playground"} {
		found, err := findPlayground(dir)
		if _, missing := os.Stat(filepath.Join(found, "simulate.wasmz")); err != nil || missing != nil {
			t.Errorf("--dir %q: got %q, %v", dir, found, err)
		}
	}
}
