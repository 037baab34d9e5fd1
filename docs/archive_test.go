package docs

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// unpackedArchive returns a copy of the release archive that the dist step of CI unpacked.
func unpackedArchive(t *testing.T) string {
	t.Helper()
	source := os.Getenv("ARCHIVE_DIR")
	if source == "" {
		t.Skip("ARCHIVE_DIR is not set; run .ci/run dist")
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(source)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestArchiveExamples follows the archive's README with nothing but the archive's files.
func TestArchiveExamples(t *testing.T) {
	dir := unpackedArchive(t)
	r := reader{t: t, dir: dir, path: "PATH=" + dir + string(os.PathListSeparator) + os.Getenv("PATH"), guide: true}
	readme := read(t, filepath.Join(dir, "README.md"))
	if !strings.Contains(readme, "```console\n$ simulate ") {
		t.Fatal("the README has no example")
	}
	fence.ReplaceAllStringFunc(readme, r.block)
	for _, m := range link.FindAllStringSubmatch(fence.ReplaceAllString(readme, ""), -1) {
		target, _, _ := strings.Cut(m[1], "#")
		if _, err := os.Stat(filepath.Join(dir, target)); err != nil {
			t.Errorf("the README links to %s, which the archive lacks", target)
		}
	}
}

// TestArchivePlayground starts the playground from another directory, through a symbolic link to the binary.
func TestArchivePlayground(t *testing.T) {
	dir, elsewhere := unpackedArchive(t), t.TempDir()
	program := filepath.Join(elsewhere, "simulate")
	if err := os.Symlink(filepath.Join(dir, "simulate"), program); err != nil {
		t.Fatal(err)
	}
	server := exec.CommandContext(t.Context(), program, "playground", "--port", "0")
	server.Dir, server.Stderr = elsewhere, os.Stderr
	output, err := server.StdoutPipe()
	if err == nil {
		err = server.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() }) // the end of the test's context kills it
	line, err := bufio.NewReader(output).ReadString('\n')
	if err != nil || !strings.HasPrefix(line, "Playground: http://127.0.0.1:") {
		t.Fatalf("got %q, %v", line, err)
	}
	for _, name := range []string{"index.html", "simulate.wasmz", "manual.html", "checkout-broker.log"} {
		if get(t, strings.Fields(line)[1]+name) != read(t, filepath.Join(dir, "playground", name)) {
			t.Errorf("%s is not the archive's file", name)
		}
	}
}

func get(t *testing.T, address string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}
