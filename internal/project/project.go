package project

import (
	"bytes"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/internal/sourcecode"
)

// Project is a repository, or a directory of one.
type Project struct {
	Services  []*Service
	Manifests []File   // of Kubernetes and Compose, charts' values and other templates
	Notes     []string // the files that could not be read
}

// Service is a module of the build, with the modules of the repository that it depends on.
type Service struct {
	Name          string
	Directory     string
	Configuration []File
	Sources       []File
	Builds        []File // its own, then those of its dependencies and of the directories above
	Dockerfile    File   // beside its build file; zero if there is none
}

const dockerfile = "Dockerfile"

var (
	buildFile = regexp.MustCompile(`^(pom\.xml|build\.gradle(\.kts)?|build\.sbt|go\.mod|package\.json|requirements[\w.-]*\.txt|` +
		`pyproject\.toml|Pipfile|setup\.py|.*\.csproj|libs\.versions\.toml|Directory\.Packages\.props)$`)
	manifestKey = regexp.MustCompile(`(?m)^(apiVersion: |services:\s*$)`)
	parentPOM   = regexp.MustCompile(`(?s)<parent>.*?</parent>|<dependencyManagement>.*?</dependencyManagement>`)
	artifactID  = regexp.MustCompile(`<artifactId>([\w.-]+)</artifactId>`)

	// dependency matches how Maven, Gradle, MSBuild, npm and Go refer to another module of the repository.
	dependency = regexp.MustCompile(`<dependency>\s*(?:<groupId>[^<]*</groupId>\s*)?<artifactId>([\w.-]+)<|` +
		`(?:mplementation|api|compile)[ (]+project\(\s*['"][\w:.-]*?([\w.-]+)['"]|([\w.-]+)\.csproj"|` +
		`([\w.-]+)":\s*"(?:workspace:|file:|\*")|=> \.[\w./-]*/([\w.-]+)`)
)

// Scan reads a directory.
func Scan(root string) (*Project, error) {
	root = filepath.Clean(root)
	var w walker
	if err := w.walk(root, nil); err != nil {
		return nil, fmt.Errorf("%s: %w", root, err)
	}
	p := &Project{Notes: w.notes}
	modules := []*Service{{Directory: root}}
	byDirectory, charts := map[string]*Service{root: modules[0]}, map[string]bool{}
	for _, f := range w.files {
		directory, name := filepath.Dir(f.Path), filepath.Base(f.Path)
		charts[directory] = charts[directory] || name == "Chart.yaml"
		if byDirectory[directory] == nil && buildFile.MatchString(name) && name != "libs.versions.toml" {
			byDirectory[directory] = &Service{Directory: directory}
			modules = append(modules, byDirectory[directory])
		}
	}
	for _, f := range w.files {
		directory, name := filepath.Dir(f.Path), filepath.Base(f.Path)
		inChart := charts[directory]
		for byDirectory[directory] == nil {
			directory = filepath.Dir(directory)
			inChart = inChart || charts[directory]
		}
		yaml := strings.HasSuffix(name, ".yaml") || strings.HasSuffix(name, ".yml")
		switch s := byDirectory[directory]; {
		case name == dockerfile:
			if filepath.Dir(f.Path) == s.Directory {
				s.Dockerfile = f
			}
		case buildFile.MatchString(name):
			s.Builds = append(s.Builds, f)
		case sourcecode.Is(name):
			s.Sources = append(s.Sources, f)
		case inChart && !charts[filepath.Dir(f.Path)]: // a chart's templates are not YAML until Helm renders them
		case yaml && (inChart || strings.HasPrefix(name, "kustomization.") || manifestKey.Match(f.Text) && !strings.HasPrefix(name, "application")):
			p.Manifests = append(p.Manifests, f)
		default:
			s.Configuration = append(s.Configuration, f)
		}
	}
	p.Services = services(modules)
	return p, nil
}

// services merges each library module into the modules that depend on it.
func services(modules []*Service) (all []*Service) {
	byName := map[string]*Service{}
	for _, s := range modules {
		absolute, _ := filepath.Abs(s.Directory)
		if s.Name = filepath.Base(absolute); byName[s.Name] != nil {
			s.Name = filepath.Base(filepath.Dir(absolute)) + "-" + s.Name
		}
		byName[s.Name] = s
		for _, b := range s.Builds {
			if found := artifactID.FindSubmatch(parentPOM.ReplaceAll(b.Text, nil)); found != nil && byName[string(found[1])] == nil {
				byName[string(found[1])] = s
			}
		}
	}
	uses, isLibrary := map[*Service][]*Service{}, map[*Service]bool{}
	for _, s := range modules {
		for _, b := range s.Builds {
			for _, found := range dependency.FindAllSubmatch(parentPOM.ReplaceAll(b.Text, nil), -1) {
				if d := byName[string(bytes.Join(found[1:], nil))]; d != nil && d != s && len(s.Sources) > 0 {
					uses[s], isLibrary[d] = append(uses[s], d), true
				}
			}
		}
	}
	for _, s := range modules {
		if isLibrary[s] {
			continue
		}
		merged := &Service{Name: s.Name, Directory: s.Directory, Dockerfile: s.Dockerfile}
		for i, parts := 0, []*Service{s}; i < len(parts); i++ {
			merged.Configuration = slices.Concat(parts[i].Configuration, merged.Configuration) // the service's own come last
			merged.Sources, merged.Builds = append(merged.Sources, parts[i].Sources...), append(merged.Builds, parts[i].Builds...)
			for _, d := range uses[parts[i]] {
				if !slices.Contains(parts, d) {
					parts = append(parts, d)
				}
			}
		}
		for _, above := range modules {
			if above != s && (above == modules[0] || strings.HasPrefix(s.Directory, above.Directory+string(filepath.Separator))) {
				merged.Builds = append(merged.Builds, above.Builds...)
			}
		}
		all = append(all, merged)
	}
	return all
}
