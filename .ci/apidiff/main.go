// Apidiff lists the incompatible API changes between two checkouts of a module,
// and exits with 1 if there are any.
//
// The standard apidiff command compares one package at a time, so it rejects a
// type that moved to another package behind an alias, although callers still
// compile. This command merges each checkout into one package first. The
// apidiff library then follows the alias and compares fields and methods.
package main

import (
	"fmt"
	"go/types"
	"log"
	"os"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: apidiff OLD-DIR NEW-DIR")
	}
	changes, err := incompatible(os.Args[1], os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	if len(changes) > 0 {
		log.Fatal(strings.Join(changes, "\n"))
	}
}

// public is prefixed to qualified names so that they count as exported.
const public = "Public·"

func incompatible(oldDir, newDir string) ([]string, error) {
	before, err := load(oldDir)
	if err != nil {
		return nil, err
	}
	after, err := load(newDir)
	if err != nil {
		return nil, err
	}
	var changes []string
	for _, c := range apidiff.Changes(before, after).Changes {
		if !c.Compatible {
			changes = append(changes, strings.ReplaceAll(c.Message, public, ""))
		}
	}
	return changes, nil
}

// load returns one package with every declaration of the module in dir.
func load(dir string) (*types.Package, error) {
	pkgs, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes | packages.NeedImports}, "./...")
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(pkgs) > 0 || len(pkgs) == 0 {
		return nil, fmt.Errorf("%s does not compile", dir)
	}
	merged := types.NewPackage("api", "api")
	for _, p := range pkgs {
		importable := p.Name != "main" && !strings.Contains(p.PkgPath+"/", "/internal/")
		for _, name := range p.Types.Scope().Names() {
			object := p.Types.Scope().Lookup(name)
			name = p.PkgPath + "." + name
			if importable && object.Exported() {
				name = public + name
			}
			merged.Scope().Insert(move(object, merged, name))
		}
	}
	return merged, nil
}

func move(object types.Object, to *types.Package, name string) types.Object {
	switch o := object.(type) {
	case *types.TypeName:
		*o = *types.NewTypeName(o.Pos(), to, name, o.Type()) // in place: the type points back to o
		return o
	case *types.Const:
		return types.NewConst(o.Pos(), to, name, o.Type(), o.Val())
	case *types.Func:
		return types.NewFunc(o.Pos(), to, name, o.Signature())
	}
	return types.NewVar(object.Pos(), to, name, object.Type())
}
