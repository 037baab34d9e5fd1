package main

import (
	"strings"
	"testing"
)

func TestMinify(t *testing.T) {
	for _, c := range []struct{ name, source, want string }{
		{"a.js", "// Why.\nexport function twice(value) {\n  return value * 2;\n}\n", "export function twice(value){return value*2}\n"},
		{"a.css", "/* Why. */\np {\n  margin: 0;\n}\n", "p{margin:0}\n"},
		{"a.log", "// kept\n", "// kept\n"},
	} {
		if got, err := minify(c.name, []byte(c.source)); err != nil || string(got) != c.want {
			t.Errorf("%s: got %q, %v; want %q", c.name, got, err, c.want)
		}
	}
	if _, err := minify("broken.js", []byte("function (")); err == nil || !strings.Contains(err.Error(), "broken.js") {
		t.Errorf("got %v, want an error that names the file", err)
	}
}
