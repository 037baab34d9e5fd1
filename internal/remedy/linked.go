package remedy

import (
	"path/filepath"
	"regexp"
	"strings"
)

var springFile = regexp.MustCompile(`^(application|bootstrap)(-.+)?\.(properties|ya?ml)$`)

// IsSpringFile reports whether Spring Boot reads a file by its name.
func IsSpringFile(file string) bool { return springFile.MatchString(filepath.Base(file)) }

// InFile adapts the result of Snippet to the file that a scenario links.
func InFile(file, where string, lines []string) (string, []string) {
	name := filepath.Base(file)
	spring := where == springProperties && IsSpringFile(name)
	switch {
	case !spring && name != where:
		return file + " (adapt the keys to its syntax)", lines
	case filepath.Ext(name) == ".properties":
		return file, lines
	}
	var yaml []string // Spring accepts dotted keys, and YAML continues a value on an indented line
	for _, line := range lines {
		yaml = append(yaml, strings.TrimRight(strings.Replace(line, "=", ": ", 1), `\ `))
	}
	return file, yaml
}
