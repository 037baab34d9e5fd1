//go:build !js

package clientconfig

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/internal/project"
	"simulate/sim/scenario"
)

func (f File) isDirectory() bool { return f.Text == nil && project.IsDirectory(f.Name) }

// application is a service of a directory with the files that configure it.
type application struct {
	service
	name  string
	files []File
	code  []string // the source files that have settings
	notes []string

	hasSources bool
	withWorker bool // it is a connector, and its first file is that of the Connect worker
}

// found is a consumer of an application, or the reason why the application cannot be read.
type found struct {
	*application
	config *Config
	err    error
}

// readDirectory reads the selected consumer of a directory. The other files override those that it finds.
func readDirectory(files []File, o Options) (*Config, error) {
	all, given, err := scan(files, o)
	if err != nil {
		return nil, err
	}
	chosen, err := chooseFound(all, o)
	if err != nil {
		return nil, err
	}
	for _, f := range chosen.files {
		if o.Open != nil { // the caller may refuse an input that it is about to overwrite
			if _, err := o.Open(f.Name); err != nil {
				return nil, err
			}
		}
	}
	if chosen.err != nil {
		return nil, chosen.err
	} else if len(given) == 0 {
		chosen.config.placePeers(chosen.files, chosen.options(o))
		return chosen.config, nil
	}
	a := *chosen.application
	if len(workloadsOf(given)) > 0 { // rendered manifests replace the templates
		a.files = slices.DeleteFunc(slices.Clone(a.files), isDeployment)
		a.notes, a.workload = nil, ""
		if w := bestWorkload(workloadsOf(given), a.name, "", true); w != nil {
			a.workload = w.name
		}
	}
	a.files = slices.Concat(a.files, given)
	if o.Consumer = chosen.config.selector; o.Consumer == defaultName && len(chosen.config.Consumers) == 0 {
		o.Consumer = ""
	}
	c, err := ReadFiles(a.files, a.options(o))
	if err == nil {
		a.describe(c, chosen.config.Service)
	}
	return c, err
}

// yieldDirectory yields every consumer of a directory.
func yieldDirectory(files []File, o Options, yield func(*Config, error) bool) {
	all, _, err := scan(files, o)
	if err != nil {
		yield(nil, err)
	}
	for _, f := range all {
		if !yield(f.config, f.err) {
			return
		}
	}
}

// scan reads the consumers of the one directory among the files, and returns the other files.
func scan(files []File, o Options) (all []found, given []File, err error) {
	given = slices.DeleteFunc(slices.Clone(files), File.isDirectory)
	root := files[slices.IndexFunc(files, File.isDirectory)].Name
	if len(given) < len(files)-1 {
		return nil, nil, fmt.Errorf("%s: only one directory can be read; name the one that contains the others", root)
	}
	p, err := project.Scan(root)
	if err != nil {
		return nil, nil, err
	}
	o.service.directory = root
	applications := applicationsOf(p, o)
	for _, a := range applications {
		all = append(all, a.consumers(o)...)
	}
	if all == nil { // a repository of manifests
		for _, a := range deployedApplications(p, o) {
			all = append(all, a.consumers(o)...)
		}
	}
	if all == nil {
		return nil, nil, noConsumer(root, p, o)
	}
	inCode := map[any]bool{}
	for _, f := range all {
		if f.config != nil && f.config.CodeRead && f.config.Group != nil {
			inCode[f.config.Group.Value] = true
		}
	}
	all = slices.DeleteFunc(all, func(f found) bool { // such as a producer that shares the consumer's configuration
		return f.config != nil && !f.config.declared && f.config.Group != nil && inCode[f.config.Group.Value]
	})
	nameConsumers(all)
	return all, given, nil
}

func noConsumer(root string, p *project.Project, o Options) error {
	hints := slices.Concat(p.Notes, templateNotes(p.Manifests, o))
	for _, s := range p.Services {
		for _, l := range s.Libraries() {
			hint := fmt.Sprintf("%s has %s, but no group is set in a known way", scenario.Origin{File: l.Path, Line: l.Line}, l.Name)
			if l.Name != project.SpringBoot && !slices.Contains(hints, hint) {
				hints = append(hints, hint)
			}
		}
	}
	const mostHints = 5
	hints = append(hints[:min(len(hints), mostHints)], `Name the file with the settings, or give the "ConsumerConfig values:" block of a log.`)
	return fmt.Errorf("%s: %w in this directory\n  %s", root, ErrNoConsumer, strings.Join(hints, "\n  "))
}

func (a *application) options(o Options) Options {
	o.service, o.Open = a.service, nil // the walk has found the files of all profiles
	return o
}

// consumers reads each consumer of an application once.
func (a *application) consumers(o Options) (all []found) {
	o.Group = ""
	for c, err := range ReadAll(a.files, a.options(o)) {
		if err != nil {
			if !errors.Is(err, ErrNoConsumer) {
				all = append(all, found{application: a, err: err})
			}
			continue
		}
		isConsumer := c.CodeRead || c.Group != nil || len(c.Assumed) > 0 || slices.ContainsFunc(c.Left, func(l Left) bool { return l.Setting == groupKey })
		seen := slices.ContainsFunc(all, func(f found) bool { return f.config != nil && f.config.selector == c.selector })
		if a.hasSources && !c.CodeRead && !c.declared {
			c.Notes = append(c.Notes, "no consumer is found in the source code of "+scenario.Brief(a.name)+"; its keys are assumed to configure one")
		}
		if ofWorker := a.withWorker && c.selector != sinkScope; isConsumer && !seen && !ofWorker {
			all = append(all, found{application: a, config: c})
		}
	}
	if slices.ContainsFunc(all, func(f found) bool { return f.config != nil && f.config.CodeRead }) {
		// Keys of the application's own that the code does not use are no consumer beside those in the code.
		all = slices.DeleteFunc(all, func(f found) bool { return f.config != nil && !f.config.declared })
	}
	return all
}

// nameConsumers gives each consumer its selector: SERVICE, or SERVICE/NAME if the service has several.
func nameConsumers(all []found) {
	count := map[*application]int{}
	for _, f := range all {
		count[f.application]++
	}
	for _, f := range all {
		name := f.name
		if f.config == nil {
			continue
		} else if count[f.application] > 1 {
			name += "/" + f.config.selector
			if g := f.config.Group; g != nil && f.config.selector == defaultName {
				name = f.name + "/" + g.Value.(string)
			}
		}
		f.describe(f.config, name)
	}
}

func (a *application) describe(c *Config, name string) {
	c.Service, c.Notes, c.Files = name, slices.Concat(c.Notes, a.notes), nil
	for _, f := range a.files {
		c.Files = append(c.Files, f.Name)
	}
	c.Files = append(c.Files, a.code...)
	for _, l := range a.libraries {
		c.Files = append(c.Files, l.at.file.name)
	}
	slices.Sort(c.Files)
	c.Files = slices.Compact(c.Files)
}

// chooseFound returns the consumer that the options select: by its selector, its service, its group or its name.
func chooseFound(all []found, o Options) (found, error) {
	wanted := cmp.Or(o.Consumer, o.Group)
	for _, match := range []func(found) bool{
		func(f found) bool { return f.config != nil && f.config.Service == wanted },
		func(f found) bool { return f.config != nil && f.config.Group != nil && f.config.Group.Value == wanted },
		func(f found) bool { return f.name == wanted },
		func(f found) bool { return f.config != nil && f.config.selector == wanted },
		func(found) bool { return o.Consumer == "" },
	} {
		if i := slices.IndexFunc(all, match); i >= 0 && !slices.ContainsFunc(all[i+1:], match) {
			return all[i], nil
		}
	}
	text := fmt.Sprintf("found %d consumers", len(all))
	if o.Consumer != "" {
		text = scenario.Quote(o.Consumer) + " does not select one consumer"
	}
	text += "; select one with " + o.option("consumer") + ":"
	several := &Ambiguous{}
	for _, f := range all[:min(len(all), maxCandidates)] {
		name, about := f.name, "cannot be read"
		if c := f.config; c != nil {
			if name, about = c.Service, "group unknown, "+c.Client; c.Group != nil {
				about = fmt.Sprintf("group %s, %s, %s", scenario.Brief(c.Group.Value.(string)), c.Client, c.Group.Origin())
			}
		}
		several.Consumers, text = append(several.Consumers, name), text+"\n  "+scenario.Brief(name)+" ("+about+")"
	}
	several.err = errors.New(all[0].directory + ": " + text)
	return found{}, several
}

var (
	// settingsFile matches the names of files that applications load.
	settingsFile      = regexp.MustCompile(`(?i)^(application|bootstrap|appsettings|reference)\b|^\.env|\.env$`)
	settingsDirectory = regexp.MustCompile(`(?i)^(resources|conf|configs?|configuration|settings|envs?)$`)
	ownFile           = regexp.MustCompile(`(?i)conf|setting|kafka|consumer|resources/[^/]+$|\.(properties|ini)$`)
	sampleFile        = regexp.MustCompile(`(?i)(^|[._-])(example|sample|template|dist|launchSettings)s?([._-]|$)`)
	production        = regexp.MustCompile(`(?i)(^|[/._-])(prod|production|prd|live)([/._-]|$)`)
	otherTool         = regexp.MustCompile(`\[\[fleet\]\]|log4j\.|simpleLogger\.|(?m)^fleet *=|^(asyncapi|openapi):|"panels":|connector\.class|config\.storage\.topic|broker\.id|log\.dirs`)
)

// applicationsOf returns the services that may have a consumer.
func applicationsOf(p *project.Project, o Options) (all []*application) {
	workloads := workloadsOf(filesOf(p.Manifests))
	withCode := 0
	for _, s := range p.Services {
		withCode += min(len(s.Sources), 1)
	}
	for _, s := range p.Services {
		a := &application{service: o.service, name: s.Name, notes: slices.Clone(p.Notes), hasSources: len(s.Sources) > 0}
		a.profiles = map[string]string{}
		if len(s.Sources) == 0 {
			for _, separate := range separateApplications(a, s) {
				separate.notes = append(separate.notes, unreadManifests(p, separate.files[0], o)...)
				all = append(all, separate)
			}
		}
		readers := map[string]*reader{}
		a.service.code = codeConsumers(s.Sources, readers)
		a.code = slices.Sorted(maps.Keys(readers))
		if a.addConfiguration(s, o); a.files == nil && a.code == nil {
			continue
		} else if a.files == nil {
			a.files = []File{{Name: a.code[0], Text: readers[a.code[0]].text}}
		}
		for _, l := range s.Libraries() {
			at := entry{file: &reader{name: l.Path}, line: l.Line}
			a.libraries = append(a.libraries, library{at, l.Name, l.Client, l.Version})
		}
		a.addDeployment(p, s, workloads, withCode <= 1, o)
		all = append(all, a)
	}
	return all
}

func filesOf(files []project.File) (all []File) {
	for _, f := range files {
		all = append(all, File{Name: f.Path, Text: f.Text})
	}
	return all
}

// separateApplications reads each file of a directory without source code on its own, unless a framework loads it.
func separateApplications(a *application, s *project.Service) (all []*application) {
	for _, f := range filesOf(s.Configuration) {
		name := filepath.Base(f.Name)
		isScenario := filepath.Ext(name) == ".toml"
		if !settingsFile.MatchString(name) && !isScenario && settingInText.Match(f.Text) && parses(f) {
			all = append(all, &application{service: a.service, name: strings.TrimSuffix(name, filepath.Ext(name)), files: []File{f}})
		}
	}
	inheritFromWorker(all)
	return all
}

var (
	workerFile    = regexp.MustCompile(`(?m)^\s*(config\.storage\.topic|offset\.storage\.file\.filename)\s*[=:]`)
	taskSetting   = regexp.MustCompile(`(?m)^\s*consumer\.`)
	connectorFile = regexp.MustCompile(`connector\.class`)
)

// inheritFromWorker gives each connector the file of its worker, if that has settings for the consumers of sink tasks.
func inheritFromWorker(all []*application) {
	var workers []File
	for _, a := range all {
		if workerFile.Match(a.files[0].Text) {
			workers = append(workers, a.files[0])
		}
	}
	i := slices.IndexFunc(workers, func(f File) bool { return taskSetting.Match(f.Text) })
	for _, a := range all {
		switch text := a.files[0].Text; {
		case i < 0 || !connectorFile.Match(text) || workerFile.Match(text):
		case len(workers) == 1:
			a.files, a.withWorker = append(workers[:1:1], a.files...), true
		default:
			a.notes = append(a.notes, scenario.Brief(workers[i].Name)+" has settings for sink tasks, but there are several workers; "+
				"name the files of the connector and its worker")
		}
	}
}

// unreadManifests names the workloads that are called like the group of a file of settings. They may deploy its consumer.
func unreadManifests(p *project.Project, settings File, o Options) (notes []string) {
	for _, f := range filesOf(p.Manifests) {
		mentioned := slices.ContainsFunc(workloadsOf([]File{f}), func(w deployed) bool {
			text := string(settings.Text)
			return w.name != "" && (strings.Contains(text, "group.id="+w.name) || strings.Contains(text, "application.id="+w.name))
		})
		if mentioned && f.Name != settings.Name {
			notes = append(notes, fmt.Sprintf("%s is not read; if it deploys this consumer, add it to %s", scenario.Brief(f.Name), o.option("from")))
		}
	}
	return notes
}

func parses(f File) bool {
	m := newMerger(f, Options{})
	m.parse(f, 0)
	return m.err() == nil
}

// isLoadedFrom reports whether a service would find a file such as application.yml or .env in a directory.
func isLoadedFrom(directory string, s *project.Service) bool {
	return directory == s.Directory || len(s.Sources) == 0 || settingsDirectory.MatchString(filepath.Base(directory)) ||
		slices.ContainsFunc(s.Sources, func(f project.File) bool { return filepath.Dir(f.Path) == directory })
}

// addConfiguration adds the files that a service loads. Those for production come last, and those of another
// environment count only with that profile.
func (a *application) addConfiguration(s *project.Service, o Options) {
	var last []File
	for _, f := range filesOf(s.Configuration) {
		name := filepath.Base(f.Name)
		relative, _ := filepath.Rel(s.Directory, f.Name)
		loaded, hasSettings := settingsFile.MatchString(name) && isLoadedFrom(filepath.Dir(f.Name), s), settingInText.Match(f.Text)
		if !loaded && (len(s.Sources) == 0 || !hasSettings && !aboutKafka.Match([]byte(strings.ToLower(string(f.Text)))) || otherTool.Match(f.Text)) {
			continue
		}
		isOwn := ownFile.MatchString(filepath.ToSlash(relative)) || environment.MatchString(name) || production.MatchString(name)
		if sampleFile.MatchString(name) || !loaded && (!isOwn || settingsFile.MatchString(name) || !parses(f)) {
			if hasSettings {
				a.notes = append(a.notes, fmt.Sprintf("%s is not read; if the application loads it, add it to %s", scenario.Brief(f.Name), o.option("from")))
			}
			continue
		}
		if found := profileFile.FindStringSubmatch(name); found != nil {
			a.profiles[f.Name] = found[2]
		} else if found := environment.FindStringSubmatch(name); found != nil {
			a.profiles[f.Name] = found[1]
		} else if variant, ok := strings.CutPrefix(name, ".env."); ok && !production.MatchString(name) {
			a.profiles[f.Name] = variant
		}
		if a.profiles[f.Name] != "" || production.MatchString(name) {
			last = append(last, f)
		} else {
			a.files = append(a.files, f)
		}
	}
	a.files = append(a.files, last...)
}
