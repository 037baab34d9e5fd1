package docs

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"simulate/internal/testenv"
)

var update = flag.Bool("update", false, "rewrite the output shown in console blocks")

var (
	fileHeader = regexp.MustCompile(`^# ([\w./-]+\.\w+)\n`)
	prompt     = regexp.MustCompile(`(?m)^\$ ((?:.*\\\n)*.*)\n`)
	ownCommand = regexp.MustCompile(`(?m)^(?:simulate|go run \./cmd/simulate) (?:.*\\\n)*.*`)
)

// TestExamples follows each page from top to bottom in a copy of the repository.
// CONTRIBUTING.md describes the convention.
func TestExamples(t *testing.T) {
	pages, err := filepath.Glob("*.md")
	if err != nil {
		t.Fatal(err)
	}
	pages[slices.Index(pages, "README.md")] = "../README.md" // the index has no examples
	path := "PATH=" + built(t) + string(os.PathListSeparator) + os.Getenv("PATH")
	for _, page := range pages {
		name := filepath.Base(page)
		t.Run(name, func(t *testing.T) {
			if name == "migrate.md" || name == "tune.md" { // their examples are searches
				testenv.Long(t)
			}
			t.Parallel()
			r := reader{t: t, dir: copyRepository(t), path: path, guide: slices.Contains([]string{"README.md", "tune.md", "diagnose.md", "ci.md"}, name)}
			text := read(t, page)
			if updated := fence.ReplaceAllStringFunc(text, r.block); *update && updated != text {
				write(t, page, updated)
			}
		})
	}
}

// reader does what the reader of one page would do.
type reader struct {
	t         *testing.T
	dir, path string
	guide     bool
	code      int // exit code of the last command
}

func (r *reader) run(command string) (output string) {
	script := fmt.Sprintf("set +e; (exit %d); %s", r.code, strings.ReplaceAll(command, "go run ./cmd/simulate", "simulate"))
	r.code, output = runStep(r.t, step{Run: script}, r.dir, r.path, "GITHUB_ACTIONS=", "TZ=UTC")
	return output
}

func (r *reader) succeed(command string) {
	if strings.HasPrefix(command, "simulate playground") { // it runs until Ctrl-C; TestArchivePlayground starts it
		command = strings.Replace(command, "playground", "playground --help", 1)
	}
	if output := r.run(command); r.code != 0 {
		r.t.Errorf("%s: exit code %d\n%s", command, r.code, output)
	}
}

// block checks a fenced block, and returns it with current output.
func (r *reader) block(block string) string {
	m := fence.FindStringSubmatch(block)
	language, body := m[1], m[2]
	switch header := fileHeader.FindStringSubmatch(body); {
	case language == "console":
		return "```console\n" + r.console(body) + "```"
	case header != nil:
		write(r.t, filepath.Join(r.dir, header[1]), body)
		if language == "toml" {
			r.succeed("simulate show " + header[1])
		}
	case r.guide && language == "toml" && strings.Contains(body, "[[fleet]]"):
		r.succeed("simulate show - <<'END'\n" + body + "END")
	case r.guide:
		for _, command := range ownCommand.FindAllString(body, -1) {
			r.succeed(command)
		}
		if prompt.MatchString(body) {
			r.t.Errorf("mark this block as console:\n%s", block)
		}
	}
	return block
}

func (r *reader) console(body string) string {
	commands, shown := prompt.FindAllStringSubmatch(body, -1), prompt.Split(body, -1)
	if shown[0] != "" {
		r.t.Errorf("a console block must start with a command:\n%s", body)
	}
	updated := shown[0]
	for i, c := range commands {
		output := r.run(c[1])
		if r.code != 0 && (i+1 == len(commands) || commands[i+1][1] != "echo $?") {
			r.t.Errorf("%s: exit code %d is not shown; add \"$ echo $?\"\n%s", c[1], r.code, output)
		}
		got := excerpt(output, shown[i+1])
		if got != shown[i+1] && !*update {
			r.t.Errorf("%s prints\n%s\nbut the page shows\n%s", c[1], got, shown[i+1])
		}
		updated += c[0] + got
	}
	return updated
}

var ellipsis = regexp.MustCompile(`(?m)^ *\.\.\.\n`)

// excerpt shortens output the way shown does: for each stretch between lines of
// "...", it picks the most similar one. It returns shown only if that is accurate.
func excerpt(output, shown string) string {
	parts, gaps := ellipsis.Split(shown, -1), append(ellipsis.FindAllString(shown, -1), "")
	if len(parts) <= 1 {
		return output
	}
	rest, result := slices.Collect(strings.Lines(output)), ""
	for i, part := range parts {
		want := slices.Collect(strings.Lines(part))
		n, start := min(len(want), len(rest)), 0
		for at := 1; i > 0 && at+n <= len(rest); at++ {
			if i == len(parts)-1 || similarity(rest[at:at+n], want) > similarity(rest[start:start+n], want) {
				start = at
			}
		}
		result += strings.Join(rest[start:start+n], "") + gaps[i]
		rest = rest[start+n:]
	}
	return result
}

// similarity sums the lengths of the common prefixes, line by line.
func similarity(got, want []string) (sum int) {
	for i, line := range got {
		for j := 0; j < min(len(line), len(want[i])) && line[j] == want[i][j]; j++ {
			sum++
		}
	}
	return sum
}

func TestExcerpt(t *testing.T) {
	const output = "a 1\nb 2\nc 3\n"
	for shown, want := range map[string]string{
		"":                     output,
		"a 1\n":                output,
		"...\n":                "...\n",
		"a 1\n...\nc 3\n":      "a 1\n...\nc 3\n",
		"...\nb 9\n...\n":      "...\nb 2\n...\n",
		"b 2\n...\n":           "a 1\n...\n",
		"...\nb 2\n":           "...\nc 3\n",
		"...\nc 3\n...\na 1\n": "...\nc 3\n...\n",
	} {
		if got := excerpt(output, shown); got != want {
			t.Errorf("%q: got %q, want %q", shown, got, want)
		}
	}
}

// repositoryFiles lists all files but test data, relative to the root.
func repositoryFiles(t *testing.T) (files []string) {
	err := fs.WalkDir(os.DirFS(".."), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", "testdata", "bin", "target"}, d.Name()):
			return fs.SkipDir
		case d.Type().IsRegular() && d.Name() != ".git":
			files = append(files, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func copyRepository(t *testing.T) string {
	dir := t.TempDir()
	for _, file := range repositoryFiles(t) {
		if filepath.Ext(file) != ".go" {
			write(t, filepath.Join(dir, file), read(t, "../"+file))
		}
	}
	return dir
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
