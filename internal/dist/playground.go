package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// buildPlayground writes the static site.
func buildPlayground(dir string) error {
	r, err := currentRelease()
	if err != nil {
		return err
	}
	site, err := playground(r)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, data := range site {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			return err
		}
	}
	fmt.Println(dir)
	return nil
}

// playground returns the files of the site.
func playground(r release) (files, error) {
	const engine, reportFiles = "./cmd/playground", "reports/internal/htmlfmt/html/"
	wasm := platform{"js", "wasm"}
	module, err := compressedModule(r, wasm, engine)
	if err != nil {
		return nil, err
	}
	root, err := wasm.goTool("env", "GOROOT")
	if err != nil {
		return nil, err
	}
	sources, err := filepath.Glob(engine + "/site/*")
	if err != nil {
		return nil, err
	}
	site := files{"simulate.wasmz": module}
	for _, path := range append(sources, reportFiles+"page.css", reportFiles+"picture.css", reportFiles+"timeline.js",
		"docs/examples/checkout-broker.log", "docs/examples/checkout-consumer.log") {
		source, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		if site[filepath.Base(path)], err = minify(path, source); err != nil {
			return nil, err
		}
	}
	// Go's script keeps its copyright notice.
	if site["wasm_exec.js"], err = os.ReadFile(filepath.Join(root, "lib/wasm/wasm_exec.js")); err != nil {
		return nil, err
	}
	delete(site, "types.d.ts")
	site["index.html"] = []byte(strings.ReplaceAll(string(site["index.html"]), "@VERSION@", r.version))
	if site["manual.html"], err = manual("docs/playground.md", "docs/rebalances.md", "docs/install.md"); err != nil {
		return nil, err
	}
	site[noticesFile], err = notices(wasm, engine)
	return site, err
}

// compressedModule builds the engine and gzips it. The page unpacks it, so the download is small on any static host.
func compressedModule(r release, wasm platform, engine string) ([]byte, error) {
	temp, err := os.MkdirTemp("", "simulate-wasm")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	path := filepath.Join(temp, "simulate.wasm")
	if err := wasm.build(r, engine, path, sizeFlags()...); err != nil {
		return nil, err
	}
	module, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if module, err = mergeDataSegments(module); err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	_, err = w.Write(module)
	err = errors.Join(err, w.Close())
	return packed.Bytes(), err
}

// sizeFlags limit inlining and stack buffers for slices to the simulation's inner loop. Elsewhere they mainly add to the
// download, as do the checks for misused iterators, which every other build keeps. The build tag leaves out code that a browser
// cannot use.
func sizeFlags() []string {
	flags := []string{"-tags=playground", "-gcflags=all=-l -d=variablemakethreshold=0,rangefunccheck=0"}
	for _, pattern := range []string{
		"runtime", "internal/runtime/...", "internal/abi", "internal/goarch", "internal/bytealg", "internal/byteorder",
		"math", "math/bits", "cmp", "sync/atomic", "unicode/utf8",
		"simulate/sim/clock", "simulate/sim/random", "simulate/sim/wire",
	} {
		flags = append(flags, "-gcflags="+pattern+"=")
	}
	return flags
}
