package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/clientconfig"
	"simulate/sim/scenario"
)

// guard keeps a command from overwriting its own input. It collects all outputs
// from the command line before the command runs, and each input is checked
// against them when it is opened. --update and --apply are not outputs: their
// purpose is to edit the input.
type guard struct {
	outputs []target
	stdout  os.FileInfo // nil unless redirected to a file
}

// target is a file that a command writes, or a directory that it writes into.
type target struct {
	flag, path string
	patterns   []string // for a directory, the names that are written in it
}

// outputFlags name a file to write, in every command that has them.
var outputFlags = []string{"output", "trace", "offsets-log", "junit", "github-summary", "state", "save"}

func flagValue(c *cobra.Command, name string) string {
	value, _ := c.Flags().GetString(name) // empty if the command has no such flag
	return value
}

// targets lists the outputs of a command line, files before directories.
func targets(c *cobra.Command, args []string) []target {
	var all []target
	if c.Name() == "init" && len(args) == 1 && args[0] != "-" {
		all = append(all, target{flag: "init", path: args[0]})
	}
	for _, name := range outputFlags {
		all = append(all, target{flag: "--" + name, path: flagValue(c, name)})
	}
	inOut := []string{"*"} // run replaces the whole directory
	if c.Name() != "run" {
		inOut = nil
		for _, f := range sweepFormats {
			inOut = append(inOut, "sweep."+f.extension)
		}
	}
	all = append(all, target{"--out", flagValue(c, "out"), inOut}, target{"--plots", flagValue(c, "plots"), []string{"*.png", "*.svg"}})
	return slices.DeleteFunc(all, func(o target) bool { return o.path == "" })
}

// guardOutputs sets up t.guard, and checks the outputs against each other, the
// standard streams and --from.
func (t *terminal) guardOutputs(c *cobra.Command, args []string) error {
	t.guard = guard{outputs: targets(c, args), stdout: regularFile(t.stdout)}
	for i, o := range t.guard.outputs {
		for _, earlier := range t.guard.outputs[:i] {
			if earlier.patterns == nil && o.writesPath(earlier.path) {
				return fmt.Errorf("%s and %s both write %s; use separate paths", earlier.flag, o.flag, earlier.path)
			}
		}
		if o.writesFile(regularFile(t.stdin)) {
			return o.overwrites("the file on standard input")
		}
		if o.flag != "--github-summary" && o.writesFile(t.guard.stdout) { // a summary is appended
			return fmt.Errorf("%s %s: standard output goes to the same file; use separate paths", o.flag, o.path)
		}
	}
	return t.guard.input(flagValue(c, "from"))
}

// input returns an error if the command would write to the file at path.
func (g *guard) input(path string) error {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil // nothing to lose; the caller reports a missing file
	}
	for _, o := range g.outputs {
		if o.writesFile(info) {
			return o.overwrites("the input " + path)
		}
	}
	if info.Size() > 0 && os.SameFile(info, g.stdout) { // "analyze . > report.txt" finds an empty file
		return fmt.Errorf("%s: standard output is redirected to this input; redirect it to another file", path)
	}
	return nil
}

// references checks the files that a scenario refers to, even if it is invalid.
func (g *guard) references(s check.Source, overrides ...scenario.Override) (err error) {
	if !s.File {
		return nil
	}
	visit := func(path string) ([]byte, error) {
		if err == nil {
			err = g.input(path)
		}
		return nil, os.ErrNotExist
	}
	linker := clientconfig.NewLinker(func(path string) ([]byte, error) { // a linked file can lead to a profile's file
		_, _ = visit(path)
		return clientconfig.ReadFile(path)
	})
	_, _, _ = scenario.LoadLinked(visit, linker, s.Name, s.Text, overrides...)
	return err
}

func (o target) overwrites(input string) error {
	return fmt.Errorf("%s %s: this would overwrite %s; choose another path", o.flag, o.path, input)
}

// writesFile reports whether o covers an existing file, by any path or link.
func (o target) writesFile(file os.FileInfo) bool {
	same := func(path string) bool {
		info, err := os.Stat(path)
		return err == nil && os.SameFile(info, file)
	}
	if o.patterns == nil {
		return same(o.path)
	}
	// The writers clean the path of a directory, so ".." after a link is lexical.
	entries, _ := os.ReadDir(filepath.Clean(o.path))
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		return o.matches(e.Name()) && same(filepath.Join(o.path, e.Name()))
	})
}

// writesPath is writesFile for a file that may not exist yet.
func (o target) writesPath(path string) bool {
	if info, err := os.Stat(path); err == nil && o.writesFile(info) {
		return true
	}
	own, path := resolve(o.path, maxLinks), resolve(path, maxLinks)
	return path == own || filepath.Dir(path) == own && o.matches(filepath.Base(path))
}

func (o target) matches(name string) bool {
	return slices.ContainsFunc(o.patterns, func(pattern string) bool {
		ok, _ := filepath.Match(pattern, name)
		return ok
	})
}

// maxLinks ends the search in a cycle of symbolic links.
const maxLinks = 40

// resolve returns an absolute path without symbolic links. Unlike
// filepath.EvalSymlinks, it accepts missing files and dangling links.
func resolve(path string, links int) string {
	if wd, err := os.Getwd(); err == nil && !filepath.IsAbs(path) {
		path = wd + string(filepath.Separator) + path
	}
	if found, err := filepath.EvalSymlinks(path); err == nil {
		return found
	}
	dir, name := filepath.Split(path)
	if len(dir) <= 1 {
		return path
	}
	if link, err := os.Readlink(path); err == nil && links > 0 {
		if !filepath.IsAbs(link) {
			link = dir + link
		}
		return resolve(link, links-1)
	}
	return filepath.Join(resolve(dir[:len(dir)-1], links), name)
}

// regularFile returns the file that a standard stream is redirected to, or nil.
func regularFile(stream any) os.FileInfo {
	if p, ok := stream.(pipe); ok {
		stream = p.Writer
	}
	if file, ok := stream.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			return info
		}
	}
	return nil
}
