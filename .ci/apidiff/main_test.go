package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func module(t *testing.T, a, core string) api {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":                {Data: []byte("module m\ngo 1.27\n")},
		"a/a.go":                {Data: []byte("package a;" + a)},
		"b/b.go":                {Data: []byte(`package b; import "m/a"; func Use(a.T) {}`)},
		"internal/core/core.go": {Data: []byte("package core;" + core)},
	})
	if err != nil {
		t.Fatal(err)
	}
	loaded, err := load(dir)
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

func TestMovedType(t *testing.T) {
	before := module(t, `type T struct{ X int }; func (T) M() {}; const C = 1`, `func Private() {}`)
	for _, c := range []struct{ core, want string }{
		{`type U struct{ X, Y int }; func (U) M() {}; const C = 1`, ""},
		{`type U struct{ Y int }; func (U) M() {}; const C = 1`, "T.X: removed"},
		{`type U struct{ X int }; const C = 1`, "M: removed"},
		{`type U struct{ X int; y []int }; func (U) M() {}; const C = 1`, "comparable"},
		{`type U struct{ X int }; func (U) M() {}; const C = 2`, "value changed"},
	} {
		changes := incompatible(before, module(t, `import "m/internal/core"; type T = core.U; const C = core.C`, c.core))
		got := strings.Join(changes, "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.core, got, c.want)
		}
	}
}

func TestAdded(t *testing.T) {
	before := module(t, `type T struct{ X int }`, ``)
	after := module(t, `import "m/internal/core"; type T = core.U; type I interface{ N() }; func F() {}; func f() {}`,
		`type U struct{ X, Y, z int }; func (*U) M() {}; func Private() {}`)
	const want = "m/a.F m/a.I m/a.I.N m/a.T.M m/a.T.Y"
	if got := strings.Join(added(before, after), " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
