package clientconfig

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/sim/scenario"
)

// File is one input of ReadFiles. A directory has no text.
type File struct {
	Name   string
	Text   []byte
	Format Format // "" detects it
}

// Options select what ReadFiles reads.
type Options struct {
	Client   string   // "" detects it
	Profiles []string // replace the profiles that the files activate
	Consumer string   // the name or group of one consumer among several
	Group    string   // like Consumer, but it need not match
	Linked   bool     // messages name the scenario's keys instead of flags

	// Open reads the files of active profiles, such as application-prod.yml. If it is nil, only the given files count.
	Open func(path string) ([]byte, error)

	service service
}

// service is what a directory shows of one of its services, beside its configuration files.
type service struct {
	code      []*codeConsumer
	libraries []library
	workload  string            // the one that runs it, among those of its manifests; "" keeps all
	profiles  map[string]string // has a key for each file that was found, with the profile that it needs
	directory string
}

// merger combines the entries of all files into one Config.
type merger struct {
	Options
	config    *Config
	readers   []*reader
	objects   []manifest
	code      []*codeConsumer
	selected  *codeConsumer // the first one of the selected consumer, or nil
	active    []string      // the profiles
	activated bool          // a flag or a file names the active profiles
	expanded  int           // bytes read through references to ConfigMaps
	services  []*workload
	shared    []entry             // of the manifests, for every workload
	unparsed  map[*reader][]entry // caches unparsedIn
	seen      map[string]bool     // file:line of the group settings that were parsed
	secrets   []string
	marks     marks
	invalid   []scenario.LinkedValue
	mistakes  []scenario.Mistake
}

func newMerger(first File, o Options) *merger {
	o.Client = scenario.ClientName(o.Client)
	return &merger{Options: o, config: &Config{Name: first.Name, Format: first.Format}, seen: map[string]bool{}, unparsed: map[*reader][]entry{}}
}

// ReadFiles reads the configuration of one consumer. Later files override earlier ones, but a framework's own precedence
// comes first. The error is a *scenario.Errors, or an *Ambiguous that wraps one.
func ReadFiles(files []File, o Options) (*Config, error) {
	if slices.ContainsFunc(files, File.isDirectory) {
		return readDirectory(files, o)
	}
	m, entries, err := parseFiles(files, o)
	if err != nil {
		return nil, err
	}
	if entries, err = m.deploy(entries); err != nil {
		return nil, err
	}
	c, err := m.consumer(entries, m.candidates(entries))
	if err == nil {
		c.placePeers(files, o)
	}
	return c, err
}

// parseFiles reads the files and their workloads, and returns the application's entries.
func parseFiles(files []File, o Options) (*merger, []entry, error) {
	if len(files) == 0 {
		return nil, nil, errors.New("no configuration files")
	}
	m := newMerger(files[0], o)
	var entries []entry
	for i, f := range basesFirst(files) {
		entries = append(entries, m.parse(f, i)...)
	}
	if m.code = o.service.code; m.code == nil {
		m.code = namedCode(m.readers)
	}
	if m.config.Format = m.readers[0].format; len(entries)+len(m.code) == 0 && m.err() != nil {
		return nil, nil, m.err()
	}
	return m, entries, m.readWorkloads(entries)
}

// deploy combines the application's entries with those of the selected workload and profiles.
func (m *merger) deploy(application []entry) ([]entry, error) {
	deployed, kubernetes, err := m.selectWorkload()
	if err != nil {
		return nil, err
	}
	entries := m.applyProfiles(slices.Concat(application, m.shared, deployed), kubernetes)
	m.marks = classify(entries)
	if entries = m.resolve(append(entries, m.codeEntries()...)); m.code != nil {
		entries = m.scopeCode(entries)
	}
	return entries, nil
}

// consumer returns the configuration of the selected candidate.
func (m *merger) consumer(entries []entry, all []candidate) (*Config, error) {
	entries, err := m.selectConsumer(entries, all)
	if err != nil {
		return nil, err
	}
	if entries, err = m.addObserved(entries); err != nil {
		return nil, err
	}
	m.reportUnparsed()
	return m.finish(entries)
}

// parse returns the application's entries in a file. It keeps manifests, logs and tool output for later steps.
func (m *merger) parse(f File, layer int) (all []entry) {
	if isSource(f.Name) && f.Format != JavaScript {
		f.Format = sourceFormat
	} else if f.Format == "" {
		f.Format = Detect(f.Name, f.Text)
	}
	r := &reader{name: f.Name, format: f.Format, layer: layer}
	if found := profileFile.FindStringSubmatch(filepath.Base(f.Name)); found != nil {
		r.profile = found[2]
	}
	m.readers = append(m.readers, r)
	if !r.decode(f.Text) || r.format == Logged || r.format == ToolOutput || r.isCode() || m.foreign(r) {
		return nil
	}
	for _, document := range r.documents(f.Name) {
		if m.see(document); !m.addManifest(document) {
			document = slices.Concat(joinLists(m.foldVariables(document)), m.chartFacts(r, document))
			markProfiles(document, m.service.profiles[f.Name])
			all = append(all, document...)
		}
	}
	if isBroker(all) {
		return brokerEntries(all)
	}
	return all
}

func (r *reader) isCode() bool { return r.format == sourceFormat || r.format == JavaScript }

// embedded parses a file that is the value of an entry.
func (m *merger) embedded(host entry, name string) (all []entry) {
	r := &reader{name: host.file.name, format: Detect(name, []byte(host.value)), layer: host.file.layer, host: &host}
	m.readers = append(m.readers, r)
	if !r.decode([]byte(host.value)) {
		return nil
	}
	profile := ""
	if found := profileFile.FindStringSubmatch(name); found != nil {
		profile = found[2]
	}
	for _, document := range r.documents(name) {
		m.see(document)
		document = joinLists(document)
		markProfiles(document, profile)
		all = append(all, document...)
	}
	if isBroker(all) {
		return brokerEntries(all)
	}
	return all
}

// shortestSecret is below what anybody takes for a password; shorter values are "true" or a number of something else.
const shortestSecret = 6

// see records secrets, references to other files, and the lines that reportUnparsed can skip.
func (m *merger) see(entries []entry) {
	for i := range entries {
		e := &entries[i]
		if value := strings.TrimSpace(e.value); len(value) >= shortestSecret && isSecret(e.spelled) {
			m.secrets = append(m.secrets, value)
		}
		if groupLike.MatchString(squash(e.spelled)) || strings.HasPrefix(e.value, "${") {
			m.seen[e.place()] = true
		}
		if e.spelled == includeKey || strings.HasPrefix(e.spelled, "spring.config.import") {
			m.note(e, "imported configuration is not read; add the file to %s", m.option("from"))
		}
	}
}

var settingInText = regexp.MustCompile(`(?i)(group[._](min|max)[._])?session[._-]?timeout[._-]?ms|heartbeat[._-]?interval[._-]?ms|max[._-]?poll[._-]?(interval|records)|` +
	`partition[._-]?assignment[._-]?strategy|group[._-]?instance[._-]?id|group[._-]id|num\.stream\.threads|sessionTimeout|rebalanceTimeout`)

var lineComment = regexp.MustCompile(`(^|\s)(#|//).*|^\s*([!;*]|/\*).*`)

// reportUnparsed lists group settings that no parser saw as a key, such as those inside a script.
func (m *merger) reportUnparsed() {
	for _, r := range m.readers {
		if r.host != nil || r.isCode() || r.format == Logged || r.format == ToolOutput {
			continue
		}
		if _, known := m.unparsed[r]; !known {
			m.unparsed[r] = m.unparsedIn(r)
		}
		for _, e := range m.unparsed[r] {
			m.leave(e, Left{Reason: NotModelled, Why: "it is inside a value or code that is not parsed"})
		}
	}
}

func (m *merger) unparsedIn(r *reader) (all []entry) {
	for i, line := range bytes.Split(r.text, []byte("\n")) {
		e := entry{file: r, line: i + 1}
		if !groupLike.MatchString(squash(string(line))) || m.seen[e.place()] {
			continue
		}
		if e.spelled = string(settingInText.Find(lineComment.ReplaceAll(line, nil))); e.spelled != "" {
			if key, prefix, _ := settingNamed(e.spelled); prefix == "" {
				e.key = key
			}
			all = append(all, e)
		}
	}
	return all
}

// resolve fills in placeholders, and drops the entries that do not concern Kafka.
func (m *merger) resolve(entries []entry) []entry {
	p := newPlaceholders(entries)
	for i := range entries {
		e := &entries[i]
		if e.layer = e.file.layer; e.rule == nil || e.key == "" {
			if name := squash(e.spelled); e.inactive == "" && slices.Contains(applicationNames, name) && (name != "name" || m.marks&connector != 0) {
				e.rule, e.key, e.left = &factRule, nameKey, nil
			}
		}
		// In Kafka's own properties, ${a:b} names a config provider, not a default.
		if e.key != "" && e.inactive == "" && (e.rule.framework != plainKeys || e.file.format != Properties || strings.Contains(e.value, "${env:")) {
			p.resolve(e)
			if p.springDash {
				e.remark = springDash
			}
		}
		switch {
		case e.key == "":
		case e.inactive != "":
			e.left = &Left{Reason: NotSelected, Why: e.inactive}
		case e.optional():
			e.left = &Left{Reason: Placeholder, Why: "it applies only if its variable is set"}
		}
	}
	if m.Linked {
		markShared(entries)
	}
	return slices.DeleteFunc(entries, func(e entry) bool {
		return e.rule == nil || e.referenced && (e.rule == &ownRule || e.left != nil)
	})
}

// finish converts the entries of the selected consumer, and checks them as its client would.
func (m *merger) finish(entries []entry) (*Config, error) {
	c := m.config
	entries = m.chooseClient(entries)
	if c.CodeRead = m.selected != nil; !m.take(entries) && !c.CodeRead && m.err() == nil {
		m.mistakes = append(m.mistakes, scenario.Mistake{Text: "the file has no Kafka consumer properties" + m.others()})
		return nil, unrelated{m.err()}
	}
	if c.Group == nil && len(c.ScenarioSettings()) == 0 && !c.CodeRead {
		m.note(nil, "%s: no group settings are used, so the client's defaults apply", scenario.Brief(c.Name))
	}
	m.checkStartup(entries)
	m.mistakes = append(m.mistakes, scenario.CheckLinked(c.Client, append(c.Values(), m.invalid...))...)
	if err := m.err(); err != nil {
		return nil, err
	}
	return c, nil
}

// ErrNoConsumer matches the error for files or a directory without a consumer.
var ErrNoConsumer = errors.New("no Kafka consumer found")

// unrelated is an error that also matches ErrNoConsumer.
type unrelated struct{ error }

func (u unrelated) Unwrap() []error { return []error{u.error, ErrNoConsumer} }

// others says whose keys the files have instead.
func (m *merger) others() string {
	for _, l := range m.config.Left {
		if l.Why != "" {
			return fmt.Sprintf("; %s (line %d) is not used: %s", l.Key, l.Line, l.Why)
		}
	}
	for _, l := range m.config.Left {
		if l.Reason == OfProducer {
			return "; it has producer properties, such as " + scenario.Quote(l.Key)
		}
	}
	return ""
}

func (m *merger) err() error {
	all := slices.Clone(m.mistakes)
	for _, r := range m.readers {
		all = append(all, r.mistakes...)
	}
	for i := range all {
		if all[i].File == m.config.Name {
			all[i].File = ""
		}
	}
	if len(all) == 0 {
		return nil
	}
	return scenario.NewErrors(m.config.Name, all)
}

// note adds a warning, at an entry unless that is nil.
func (m *merger) note(at *entry, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if at != nil {
		text = at.place() + ": " + text
	}
	if notes := &m.config.Notes; len(*notes) < mostMistakes && !slices.Contains(*notes, text) {
		*notes = append(*notes, text)
	}
}

// option names a flag of init, or the scenario key that stands for it.
func (o *Options) option(name string) string {
	if o.Linked {
		return "config-" + name
	}
	return "--" + name
}
