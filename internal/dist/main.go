// Dist builds the files of a release. The Makefile runs it from the repository root.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"time"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "dist:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	switch {
	case len(args) >= 3 && args[0] == "archives":
		return buildArchives(args[1], strings.Join(args[2:], " "))
	case len(args) == 2 && args[0] == "playground":
		return buildPlayground(args[1])
	}
	return errors.New("usage: dist archives DIR OS/ARCH... | playground DIR")
}

// release identifies the source that is built.
type release struct {
	version, commit string
	time            time.Time // of the commit, so that two builds have the same timestamps
}

var validVersion = regexp.MustCompile(`^[0-9A-Za-z][0-9A-Za-z.+-]*$`)

func currentRelease() (release, error) {
	git := func(args ...string) string {
		out, _ := exec.Command("git", args...).Output() // a source archive has no history
		return strings.TrimSpace(string(out))
	}
	r := release{
		version: cmp.Or(os.Getenv("VERSION"), git("describe", "--tags", "--match=v*", "--always", "--dirty", "--abbrev=12"), "devel"),
		commit:  git("rev-parse", "HEAD"),
		time:    time.Date(1980, 1, 1, 0, 0, 0, 0, time.UTC), // the earliest date in a zip file
	}
	if !validVersion.MatchString(r.version) {
		return r, fmt.Errorf("invalid version %q; set VERSION to a value such as v1.2.0", r.version)
	}
	if seconds, err := strconv.ParseInt(git("log", "-1", "--format=%ct"), 10, 64); err == nil {
		r.time = time.Unix(seconds, 0).UTC()
	}
	return r, nil
}

type platform struct{ os, arch string }

// goTool runs the go command for this platform and returns its output.
func (p platform) goTool(args ...string) (string, error) {
	c := exec.Command("go", args...)
	c.Env = append(os.Environ(), "GOOS="+p.os, "GOARCH="+p.arch, "CGO_ENABLED=0", "GOAMD64=v1", "GOARM64=v8.0")
	if p.arch == "wasm" {
		// The second implementation of encoding/json adds 180 KB to the download, for speed that the page does not need.
		c.Env = append(c.Env, "GOEXPERIMENT=nojsonv2")
	}
	c.Stderr = os.Stderr
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("go %s for %s/%s: %w", args[0], p.os, p.arch, err)
	}
	return strings.TrimSpace(string(out)), nil
}

// build compiles a command without any trace of the machine that builds it.
func (p platform) build(r release, pkg, output string, extra ...string) error {
	flags := fmt.Sprintf("-s -w -buildid= -X main.releaseVersion=%s -X main.releaseCommit=%s -X main.releaseTime=%s",
		r.version, r.commit, r.time.Format(time.RFC3339))
	args := append([]string{"build", "-trimpath", "-buildvcs=false", "-ldflags", flags, "-o", output}, extra...)
	_, err := p.goTool(append(args, pkg)...)
	return err
}
