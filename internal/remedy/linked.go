package remedy

import (
	"path/filepath"
	"regexp"
	"strings"
)

var springFile = regexp.MustCompile(`^(application|bootstrap)(-.+)?\.(properties|ya?ml)$`)

// InFile adapts the result of Snippet to the file that a scenario links.
func InFile(file, where string, lines []string) (string, []string) {
	name := filepath.Base(file)
	spring := where == springProperties && springFile.MatchString(name)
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
