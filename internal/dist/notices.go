package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const noticesFile = "THIRD_PARTY_NOTICES.txt"

// The Go fonts keep their licence in a directory that is no package, and FreeType's LICENSE only refers to its terms.
var extraNotices = map[string]string{
	"golang.org/x/image":         "font/gofont/ttfs/README",
	"github.com/golang/freetype": "licenses/ftl.txt",
}

var noticeName = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)`)

// notices returns the licence texts of everything that is linked into a command.
func notices(p platform, pkg string) ([]byte, error) {
	root, err := p.goTool("env", "GOROOT")
	if err != nil {
		return nil, err
	}
	// Homebrew moves Go's licence one level up.
	if _, err := os.Stat(filepath.Join(root, "LICENSE")); err != nil {
		root = filepath.Dir(root)
	}
	list, err := p.goTool("list", "-buildvcs=false", "-deps", "-f",
		"{{if and .Module (not .Module.Main)}}{{.Module.Path}} {{.Module.Version}}\t{{.Module.Dir}}\t{{.Dir}}{{end}}", pkg)
	if err != nil {
		return nil, err
	}
	dependencies := []dependency{{"Go", root, root}}
	for line := range strings.Lines(list) {
		if f := strings.Split(strings.TrimSpace(line), "\t"); len(f) == 3 {
			dependencies = append(dependencies, dependency{f[0], f[1], f[2]})
		}
	}
	return collectNotices(dependencies)
}

// dependency is a package in dir, which belongs to the module at root.
type dependency struct{ module, root, dir string }

func collectNotices(dependencies []dependency) ([]byte, error) {
	byTitle := map[string]string{}
	for _, d := range dependencies {
		paths, err := d.noticePaths()
		if err != nil {
			return nil, err
		}
		for _, path := range paths {
			byTitle[d.module+": "+filepath.ToSlash(path[len(d.root)+1:])] = path
		}
	}
	all := []byte("simulate includes the following third-party software.\n")
	for _, title := range slices.Sorted(maps.Keys(byTitle)) {
		text, err := os.ReadFile(byTitle[title])
		if err != nil {
			return nil, err
		}
		all = fmt.Appendf(all, "\n==== %s ====\n\n%s\n", title, strings.ToValidUTF8(string(text), "\ufffd"))
	}
	return all, nil
}

// noticePaths searches from the package up to its module, because copied code brings its own licence.
func (d dependency) noticePaths() ([]string, error) {
	var paths []string
	for dir := d.dir; len(dir) >= len(d.root) && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if !e.IsDir() && noticeName.MatchString(e.Name()) && filepath.Ext(e.Name()) != ".go" {
				paths = append(paths, filepath.Join(dir, e.Name()))
			}
		}
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("%s has no licence file in %s; a release must include it", d.module, d.root)
	}
	if name, _, _ := strings.Cut(d.module, " "); extraNotices[name] != "" {
		paths = append(paths, filepath.Join(d.root, extraNotices[name]))
	}
	return paths, nil
}
