package main

import (
	"path/filepath"
	"strings"
	"testing"

	"simulate/internal/testenv"
	"simulate/scenarios"
)

// checkReproduction requires one screen from reproduce, and a next command that runs.
func checkReproduction(t *testing.T, args ...string) {
	t.Helper()
	text, err := simulate(append([]string{"reproduce", "-o", "an incident.toml"}, args...)...)
	if err != nil && strings.Contains(err.Error(), "not reproduced") {
		return
	}
	next := checkScreen(t, text)
	if output, err := simulate(next...); output == "" || err != nil && !strings.HasPrefix(err.Error(), "exit code 1:") {
		t.Errorf("simulate %q: %v", next, err)
	}
}

func TestReproduceFitsOneScreen(t *testing.T) {
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	for _, logs := range []string{"checkout-broker.log", "checkout-consumer.log", "checkout-*.log"} {
		t.Run(logs, func(t *testing.T) { checkReproduction(t, filepath.Join(root, "docs/examples", logs)) })
	}
	names := scenarios.Names()
	for i := 0; i < len(names); i += testenv.Scale(len(names), 8) {
		t.Run(names[i], func(t *testing.T) {
			log, _ := simulate("run", names[i], "--no-verify", "--format", "broker-log")
			if strings.Count(log, "\n") > 400 {
				t.Skip("a long log takes long to fit")
			}
			save(t, "server.log", log)
			checkReproduction(t, "server.log", "--budget", "6")
		})
	}
}

func TestReproduceSuggestsAFile(t *testing.T) {
	log, err := filepath.Abs("../../docs/examples/checkout-consumer.log")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	save(t, "incident.toml", "# someone's work\n")
	var stdout, stderr strings.Builder
	root := newRoot(&terminal{stdout: &stdout, stderr: &stderr})
	root.SetArgs([]string{"reproduce", log, "-q", "--set", "session.timeout.ms=45s"})
	if err := root.Execute(); err != nil {
		t.Fatal(err)
	}
	if _, err := simulate(checkScreen(t, stderr.String())...); err != nil || string(existing("incident-2.toml")) != stdout.String() {
		t.Errorf("the next command does not save the same scenario (error: %v):\n%s", err, &stderr)
	}
}
