package clientconfig

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/rogpeppe/go-internal/txtar"
)

// password stands wherever the transcripts have a secret.
const password = "hunter2"

func writeFiles(t testing.TB, directory string, files []txtar.File) {
	t.Helper()
	if err := txtar.Write(&txtar.Archive{Files: files}, directory); err != nil {
		t.Fatal(err)
	}
}

// summary prints what a scenario gets of each consumer in a directory.
func summary(directory string, o Options) string {
	var b strings.Builder
	for c, err := range ReadAll([]File{{Name: directory}}, o) {
		if err != nil {
			fmt.Fprintln(&b, err)
			continue
		}
		fmt.Fprintf(&b, "%s: %s\n", c.Service, c.Client)
		for _, s := range c.ScenarioSettings() {
			if !strings.HasPrefix(s.Key, "pod") && !strings.HasPrefix(s.Key, "rollout") {
				fmt.Fprintf(&b, "  %s = %v (%s)\n", strings.TrimPrefix(s.Key, "config."), s.Value, s.Origin())
			}
		}
		for _, s := range c.Assumed {
			fmt.Fprintf(&b, "  assumed: %s\n", s.Key)
		}
		for _, w := range c.Warnings() {
			fmt.Fprintf(&b, "  ! %s\n", w)
		}
	}
	return b.String()
}

// TestDirectories runs the transcripts in testdata/directories. The input of "scan [profile=NAMES]" is a txtar archive.
func TestDirectories(t *testing.T) {
	datadriven.Walk(t, "testdata/directories", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			root := filepath.Join(t.TempDir(), "shop")
			writeFiles(t, root, txtar.Parse([]byte(d.Input+"\n")).Files)
			var o Options
			d.MaybeScanArgs(t, "profile", &o.Profiles)
			got := strings.NewReplacer(root+string(filepath.Separator), "", root, ".").Replace(summary(root, o))
			if strings.Contains(got, password) {
				t.Errorf("a secret is printed:\n%s", got)
			}
			return filepath.ToSlash(got)
		})
	})
}

func consumerSource(group string) []byte {
	return []byte("from kafka import KafkaConsumer\nKafkaConsumer('t', group_id='" + group + "')\n")
}

func TestSelectingInADirectory(t *testing.T) {
	root := t.TempDir()
	writeFiles(t, root, []txtar.File{
		{Name: "billing/requirements.txt"}, {Name: "billing/main.py", Data: consumerSource("invoices")},
		{Name: "shop/requirements.txt"}, {Name: "shop/a.py", Data: consumerSource("orders")}, {Name: "shop/b.py", Data: consumerSource("returns")},
	})
	for selector, want := range map[string]string{"billing": "invoices", "shop/returns": "returns", "orders": "orders"} {
		c, err := ReadFiles([]File{{Name: root}}, Options{Consumer: selector})
		if err != nil || c.Group.Value != want {
			t.Errorf("%s: got %+v, %v; want group %s", selector, c, err, want)
		}
	}
	for _, selector := range []string{"", "shop", "other"} {
		_, err := ReadFiles([]File{{Name: root}}, Options{Consumer: selector})
		if several, ok := errors.AsType[*Ambiguous](err); !ok || fmt.Sprint(several.Consumers) != "[billing shop/orders shop/returns]" {
			t.Errorf("%q: got %v, want the list of consumers", selector, err)
		}
	}
}

func TestLinksAreNotFollowed(t *testing.T) {
	outside, root := t.TempDir(), t.TempDir()
	writeFiles(t, outside, []txtar.File{{Name: "main.py", Data: consumerSource("outside")}})
	if err := errors.Join(os.Symlink(outside, filepath.Join(root, "lib")), os.Symlink(filepath.Join(outside, "main.py"), filepath.Join(root, "main.py"))); err != nil {
		t.Skip(err)
	}
	if _, err := ReadFiles([]File{{Name: root}}, Options{}); !errors.Is(err, ErrNoConsumer) || !strings.Contains(err.Error(), "it is a link") {
		t.Errorf("got %v", err)
	}
}

// transcriptFiles calls add with the files of each transcript.
func transcriptFiles(f *testing.F, add func(*txtar.Archive)) {
	paths, _ := filepath.Glob("testdata/directories/*")
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		for _, transcript := range strings.Split(string(text), "\nscan")[1:] {
			input, _, _ := strings.Cut(transcript, "\n----\n")
			add(txtar.Parse([]byte(input)))
		}
	}
}

func FuzzSource(f *testing.F) {
	transcriptFiles(f, func(a *txtar.Archive) {
		for _, file := range a.Files {
			if isSource(file.Name) {
				f.Add(filepath.Ext(file.Name), file.Data)
			}
		}
	})
	f.Fuzz(func(t *testing.T, extension string, text []byte) {
		for c, err := range ReadAll([]File{{Name: "source" + extension, Text: append([]byte{}, text...)}}, Options{}) {
			if err != nil {
				continue
			}
			for _, s := range append(c.ScenarioSettings(), c.Assumed...) {
				if s.Line < 1 || s.Line > len(text)+1 {
					t.Errorf("%s is at line %d", s.Key, s.Line)
				}
			}
		}
	})
}

func FuzzDirectory(f *testing.F) {
	transcriptFiles(f, func(a *txtar.Archive) { f.Add(txtar.Format(a)) })
	f.Fuzz(func(t *testing.T, archive []byte) {
		root := t.TempDir()
		if txtar.Write(txtar.Parse(archive), root) != nil { // it refuses paths outside the directory
			return
		}
		if first, again := summary(root, Options{}), summary(root, Options{}); first == "" || first != again {
			t.Errorf("two readings:\n%s\n%s", first, again)
		}
	})
}

// BenchmarkDirectory reads 20 services of 1,000 files each, of 4 KB. One file in 20 imports Kafka.
func BenchmarkDirectory(b *testing.B) {
	const services, filesEach = 20, 1000
	root, body := b.TempDir(), strings.Repeat("    int method(int value) { return other(value, \"text\") + 1; } // a comment\n", 55)
	for s := range services {
		files := []txtar.File{
			{Name: "pom.xml", Data: []byte("<artifactId>spring-kafka</artifactId>")},
			{Name: "src/main/resources/application.yml", Data: fmt.Appendf(nil, "spring.kafka.consumer.group-id: g%d", s)},
			{Name: "src/main/java/Listener.java", Data: []byte(`class L { @KafkaListener(topics = Names.TOPIC) void on() {} }`)},
		}
		for i := len(files); i < filesEach; i++ {
			header := "import java.util.List;"
			if i%20 == 0 {
				header = "import org.springframework.kafka.core.KafkaTemplate;"
			}
			files = append(files, txtar.File{Name: fmt.Sprintf("src/main/java/p%d/C%d.java", i%30, i), Data: []byte(header + "\nclass C {\n" + body + "}")})
		}
		writeFiles(b, filepath.Join(root, fmt.Sprint("service", s)), files)
	}
	for b.Loop() {
		if got := strings.Count(summary(root, Options{}), ": spring\n"); got != services {
			b.Fatalf("%d consumers", got)
		}
	}
}
