//go:build unix

package cluster

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"simulate/internal/testenv"
)

var binaryFlag = flag.String("simulate", "", "use this `binary` instead of building one")

// simulate is the path of the command.
type simulate string

func buildSimulate(t testing.TB) simulate {
	if *binaryFlag != "" {
		return simulate(*binaryFlag)
	}
	path := filepath.Join(t.TempDir(), "simulate")
	if out, err := exec.Command("go", "build", "-o", path, "simulate/cmd/simulate").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return simulate(path)
}

type result struct {
	stdout, stderr string
	took           time.Duration
	peakMiB        float64
}

// run runs the command, which must end with an exit code and print no secret.
func (s simulate) run(t testing.TB, code int, args ...string) result {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cmd, start := exec.Command(string(s), args...), time.Now()
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	if all := stdout.String() + stderr.String(); cmd.ProcessState.ExitCode() != code || strings.Contains(all, secret) {
		t.Fatalf("simulate %q: got %v, want exit code %d and no secret:\n%s", args, err, code, all)
	}
	peak := float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1024
	if runtime.GOOS == "darwin" { // in bytes
		peak /= 1024
	}
	return result{stdout.String(), stderr.String(), time.Since(start), peak}
}

// The suggested next command must read the same cluster and group.
func TestNextCommand(t *testing.T) {
	testenv.Long(t)
	command := buildSimulate(t)
	address, saved := (&fake{groups: 2, seconds: 1000}).start(t), filepath.Join(t.TempDir(), "saved.jsonl")
	next := func(args ...string) string {
		_, line, _ := strings.Cut(command.run(t, 0, append(args, "--group", "group-1")...).stdout, "Next:")
		return line
	}
	wantText(t, next("analyze", "--bootstrap-server", address), "--bootstrap-server", address)
	wantText(t, next("analyze", "--bootstrap-server", address, "--save", saved), saved)
	wantText(t, next("tune", "--bootstrap-server", address), address, "--group group-1")
	wantText(t, next("analyze", "--bootstrap-server", withoutReadRight().start(t)), "--bootstrap-server", "--follow")
}

// Every command of the guide runs as written, except for the address and the group's name.
func TestCommandsOfTheGuide(t *testing.T) {
	testenv.Long(t)
	command, guide := buildSimulate(t), string(must(os.ReadFile("../../docs/measure.md")))
	address := (&fake{groups: 2, seconds: 1000}).start(t)
	guide = strings.NewReplacer("localhost:9092", address, "--group orders", "--group group-1").Replace(guide)
	ran := 0
	for _, block := range strings.Split(guide, "```sh\n")[1:] {
		t.Chdir(t.TempDir())
		block, _, _ = strings.Cut(block, "```")
		for line := range strings.Lines(block) {
			line, _, _ = strings.Cut(line, "#")
			args, ok := strings.CutPrefix(line, "simulate ")
			if !ok {
				continue
			}
			ran++
			r := command.run(t, 0, strings.Fields(args)...)
			if strings.Contains(r.stdout, address+":0") {
				t.Errorf("%s: a cluster has no line numbers:\n%s", line, r.stdout)
			}
			for arg := range strings.FieldsSeq(args) {
				if strings.HasSuffix(arg, ".toml") {
					wantText(t, string(must(os.ReadFile(arg))), `"group-1"`)
					command.run(t, 0, "check", arg)
				}
			}
		}
	}
	if ran < 7 {
		t.Errorf("found only %d commands in the guide", ran)
	}
}

// BenchmarkAnalyze measures the whole command on 500 groups with one and ten million records. The times include the
// fake broker's work.
func BenchmarkAnalyze(b *testing.B) {
	const groups = 500
	command := buildSimulate(b)
	analyze := func(records int) result {
		f := fake{groups: groups, seconds: records / groups}
		r := command.run(b, 0, "analyze", "--bootstrap-server", f.start(b), "--max-records", fmt.Sprint(records))
		if !strings.Contains(r.stdout, fmt.Sprint(groups, " groups")) || strings.Contains(r.stdout, "--max-records") {
			b.Fatalf("not everything was read:\n%s", r.stdout)
		}
		return r
	}
	for b.Loop() {
		small, large := analyze(1_000_000), analyze(10_000_000)
		b.ReportMetric(small.took.Seconds(), "s/1M")
		b.ReportMetric(small.peakMiB, "MiB/1M")
		b.ReportMetric(large.peakMiB, "MiB/10M")
		b.ReportMetric(large.took.Seconds()/small.took.Seconds(), "times-10M/1M")
	}
}
