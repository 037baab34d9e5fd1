// Typecheck checks packages and their dependencies for another platform. It takes a fraction of the time of a build.
package main

import (
	"flag"
	"log"

	"golang.org/x/tools/go/packages"
)

func main() {
	tests := flag.Bool("tests", false, "include test files")
	flag.Parse()
	const mode = packages.NeedName | packages.NeedTypes | packages.NeedTypesSizes | packages.NeedImports | packages.NeedDeps
	pkgs, err := packages.Load(&packages.Config{Mode: mode, Tests: *tests}, flag.Args()...)
	if err != nil {
		log.Fatal(err)
	}
	if packages.PrintErrors(pkgs) > 0 || len(pkgs) == 0 {
		log.Fatalf("%v does not compile", flag.Args())
	}
}
