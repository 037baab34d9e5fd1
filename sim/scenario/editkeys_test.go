package scenario

import "testing"

func TestWithoutKey(t *testing.T) {
	for text, want := range map[string]string{
		"[a]\nb.c = 1 # why\nd = 2\n":        "[a]\nd = 2\n",
		"[a]\n  \"b.c\" = [\n1,\n]":          "[a]\n",
		"a = { b.c = ',', d = 2 }":           "a = { d = 2 }",
		"a = { d = 2, b.c = 1 }":             "a = { d = 2 }",
		"a = {b.c = 1}":                      "a = {}",
		"[a]\n# b.c = 1\n[other]\nb.c = 1\n": "[a]\n# b.c = 1\n[other]\nb.c = 1\n",
	} {
		if got, removed := WithoutKey([]byte(text), "a.b.c"); string(got) != want || removed != (text != want) {
			t.Errorf("%q: got %q, %v; want %q", text, got, removed, want)
		}
	}
}

func TestWithEventStyles(t *testing.T) {
	for text, want := range map[string]string{
		"seed = 1":                   "seed = 1\n\n[[event]]\nat = \"1m\"\nto = 2\n",
		"event = []":                 `event = [{ at = "1m", to = 2 }]`,
		"event = [{}, { a = '}' },]": "event = [{}, { a = '}' },\n  { at = \"1m\", to = 2 },]",
	} {
		if got := WithEvent([]byte(text), Change{"at", "1m"}, Change{"to", "2"}); string(got) != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
