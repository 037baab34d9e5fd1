package clientconfig

import (
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"simulate/internal/stable"
	"simulate/sim/scenario"
)

// onKubernetes stands for on-cloud-platform: kubernetes among the active profiles.
const onKubernetes = "platform:kubernetes"

// markProfiles notes the profiles of a Spring document, and of Quarkus keys such as %prod.kafka.group.id.
func markProfiles(document []entry, inherited string) {
	condition := inherited
	for _, e := range document {
		switch uniform(e.spelled) {
		case "spring.profiles", "spring.config.activate.onprofile":
			condition = both(condition, e.value)
		case "spring.config.activate.oncloudplatform":
			condition = both(condition, "platform:"+strings.ToLower(e.value))
		}
	}
	for i := range document {
		e := &document[i]
		e.profile = condition
		if rest, ok := strings.CutPrefix(e.spelled, "%"); ok {
			e.profile, e.spelled, _ = strings.Cut(rest, ".")
			e.prefix = "%" + e.profile + "."
		}
	}
	stable.Sort(document, func(a, b entry) int { return min(len(a.profile), 1) - min(len(b.profile), 1) })
}

func both(a, b string) string {
	if a == "" || len(a) > longestKey {
		return b
	}
	return "(" + a + ") & (" + b + ")"
}

// matches evaluates a profile expression such as "prod & !(eu | us)".
func matches(expression string, active []string) bool {
	if expression = strings.TrimSpace(expression); len(expression) > longestKey {
		return false
	}
	for _, operators := range []string{",|", "&"} {
		depth := 0
		for i, c := range expression {
			switch {
			case c == '(':
				depth++
			case c == ')':
				depth--
			case depth == 0 && strings.ContainsRune(operators, c):
				a, b := matches(expression[:i], active), matches(expression[i+1:], active)
				return a && b || c != '&' && (a || b)
			}
		}
	}
	if rest, ok := strings.CutPrefix(expression, "!"); ok {
		return !matches(rest, active)
	}
	if rest, ok := strings.CutPrefix(expression, "("); ok {
		return matches(strings.TrimSuffix(rest, ")"), active)
	}
	return slices.Contains(active, expression)
}

// splitList splits a list with commas or spaces, which may be in brackets and quotes.
func splitList(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(", \t\r\n[]\"'", c) })
}

// activeProfiles returns the profiles that the caller or the files activate, in ascending precedence.
func (m *merger) activeProfiles(entries []entry) []string {
	p := newPlaceholders(slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.profile != "" }))
	list := func(names ...string) []string {
		for _, name := range names {
			if found := p.values[squash(name)]; found != nil {
				e := found[len(found)-1]
				if p.resolve(e); !hasPlaceholder(e.value) {
					if m.service.directory != "" && environment.MatchString(e.value) && len(names) > 1 {
						m.note(e, "profile %s is active, so production may differ; select another with %s", scenario.Quote(e.value), m.option("profile"))
					}
					return splitList(e.value[:min(len(e.value), longestKey)])
				}
				m.note(e, "the active profile is set elsewhere; select it with %s", m.option("profile"))
			}
		}
		return nil
	}
	active := splitList(strings.Join(m.Profiles, ","))
	if len(active) == 0 {
		active = list("spring.profiles.active", "quarkus.profile", "micronaut.environments", "DOTNET_ENVIRONMENT", "ASPNETCORE_ENVIRONMENT", "spring.profiles.default")
	}
	if m.activated = len(active) > 0; !m.activated {
		active = []string{"default", "Production"} // of Spring and .NET
		if slices.ContainsFunc(entries, func(e entry) bool { return markers[quarkusApp].MatchString(squash(e.spelled)) }) {
			active = []string{"prod"}
		}
	}
	var all []string
	for _, name := range append(list("spring.profiles.include"), active...) {
		all = append(append(all, name), list("spring.profiles.group."+name)...)
	}
	return all
}

// environment matches the name of an environment that is not production.
var environment = regexp.MustCompile(`(?i)(?:^|[._-])(dev|development|local|test|docker|qa|uat|stage|staging)(?:[._-]|$)`)

var profileFile = regexp.MustCompile(`^(application|appsettings)(?:[-.]([\w-]+))?\.(ya?ml|properties|json)$`)

// basesFirst moves a file such as application.yml before the files of its profiles, which override it in any order.
func basesFirst(files []File) (ordered []File) {
	for _, f := range files {
		base := profileFile.FindStringSubmatch(filepath.Base(f.Name))
		at := slices.IndexFunc(ordered, func(earlier File) bool {
			found := profileFile.FindStringSubmatch(filepath.Base(earlier.Name))
			return base != nil && base[2] == "" && found != nil && found[1] == base[1] && found[2] != "" &&
				filepath.Dir(earlier.Name) == filepath.Dir(f.Name)
		})
		if at < 0 {
			at = len(ordered)
		}
		ordered = slices.Insert(ordered, at, f)
	}
	return ordered
}

// profileFiles reads files such as application-prod.yml beside the given ones, as the framework would.
func (m *merger) profileFiles(profile string) (entries []entry, found bool) {
	for _, r := range m.readers {
		base := profileFile.FindStringSubmatch(filepath.Base(r.name))
		found = found || base != nil && base[2] == profile
		if base == nil || base[2] != "" || m.Open == nil || !scenario.LegalName(profile) {
			continue
		}
		endings := []string{"-" + profile + ".yaml", "-" + profile + ".yml", "-" + profile + ".properties"}
		if base[1] == "appsettings" {
			endings = []string{"." + profile + ".json"}
		}
		for _, ending := range endings {
			name := filepath.Join(filepath.Dir(r.name), base[1]+ending)
			if slices.ContainsFunc(m.readers, func(r *reader) bool { return filepath.Clean(r.name) == name }) {
				continue
			}
			if text, err := m.Open(name); err == nil {
				entries, found = append(entries, m.parse(File{Name: name, Text: text}, r.layer)...), true
			} else if !errors.Is(err, fs.ErrNotExist) {
				r.wrongFile("%v", err)
			}
		}
	}
	return entries, found
}

// applyProfiles adds the files of the active profiles, and marks the entries of the others.
func (m *merger) applyProfiles(entries []entry, kubernetes bool) []entry {
	active := m.activeProfiles(entries)
	for _, profile := range active[:min(len(active), mostDepth)] {
		more, found := m.profileFiles(profile)
		entries = append(entries, more...)
		named := func(e entry) bool {
			return strings.Contains(e.profile, profile) || e.spelled == "spring.profiles.group."+profile
		}
		if !found && slices.Contains(m.Profiles, profile) && !slices.ContainsFunc(entries, named) {
			m.note(nil, "no file or document has settings for profile %s", scenario.Quote(profile))
		}
	}
	if kubernetes {
		active = append(active, onKubernetes)
	}
	m.active = active
	hasBase := slices.ContainsFunc(m.readers, func(r *reader) bool { return r.profile == "" && profileFile.MatchString(filepath.Base(r.name)) })
	reasons := map[string]string{"": ""}
	for i := range entries {
		e := &entries[i]
		if hasBase && m.activated && e.profile == "" { // otherwise naming a profile's file activates it
			e.profile = e.file.profile
		}
		if _, known := reasons[e.profile]; !known {
			if reasons[e.profile] = ""; !matches(e.profile, active) {
				reasons[e.profile] = m.notActive(e.profile)
			}
		}
		e.inactive = cmp.Or(e.inactive, reasons[e.profile])
	}
	stable.Sort(entries, func(a, b entry) int { return a.file.layer - b.file.layer })
	return entries
}

func (m *merger) notActive(profile string) string {
	return "profile " + scenario.Quote(profile) + " is not active; select it with " + m.option("profile")
}
