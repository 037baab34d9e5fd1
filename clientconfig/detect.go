package clientconfig

import (
	"bytes"
	"path/filepath"
	"regexp"
	"strings"

	"simulate/sim/scenario"
)

var (
	springYAML       = regexp.MustCompile(`(?m)^\s*spring\s*:\s*(#.*)?$`)
	springProperties = regexp.MustCompile(`(?mi)^\s*spring\.[\w.-]+\s*[=:]`)
	yamlMark         = regexp.MustCompile(`(?m)^[\w-]+:[ \t]*\r?\n\s*[ -] ?\S`)
	envMark          = regexp.MustCompile(`(?m)^((export )?[A-Z]+_[A-Z0-9_]+=|\[[\w. -]+\]\s*$)`)
	hoconMark        = regexp.MustCompile(`(?m)^[ \t]*[\w."-]+[ \t]*([=:]?[ \t]*\{|[=:][ \t]*("[^"\n]*"\s*$|\$\{\?))|^(akka|pekko)\.`)

	byExtension = map[string]Format{
		".hocon": HOCON, ".env": Env, ".ini": Env, ".toml": Env, ".js": JavaScript, ".mjs": JavaScript, ".cjs": JavaScript, ".ts": JavaScript,
	}
)

// Detect says which format a file seems to have, by the end of its name and by its content.
func Detect(name string, text []byte) Format {
	text, _ = scenario.DecodeText(text)
	text = withoutMarkup(text)
	extension := strings.ToLower(filepath.Ext(name))
	switch {
	case extension != ".properties" && bytes.Contains(text, loggedHeader):
		return Logged
	case toolHeader.Match(text):
		return ToolOutput
	case byExtension[extension] != "":
		return byExtension[extension]
	case strings.HasPrefix(filepath.Base(name), ".env"):
		return Env
	case extension == ".conf" && hoconMark.Match(text):
		return HOCON
	case extension == ".json":
		return Librdkafka
	case extension == ".yml" || extension == ".yaml":
		return Spring
	case bytes.HasPrefix(bytes.TrimLeft(text, "\ufeff \t\r\n"), []byte("{")):
		return Librdkafka
	case springProperties.Match(text):
		return Spring
	case extension == ".properties":
	case springYAML.Match(text):
		return Spring
	case yamlMark.Match(text):
		return YAML
	case envMark.Match(text):
		return Env
	case hoconMark.Match(text):
		return HOCON
	}
	return Properties
}

// isYAML reports whether a file of Spring is YAML and no properties.
func isYAML(name string, text []byte) bool {
	switch strings.ToLower(filepath.Ext(name)) {
	case ".yml", ".yaml":
		return true
	case ".properties":
		return false
	}
	return springYAML.Match(text) || !springProperties.Match(text) // YAML has keys with dots too
}
