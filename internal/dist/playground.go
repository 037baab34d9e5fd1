package main

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// buildPlayground writes the static site.
func buildPlayground(dir string) error {
	const engine, reportFiles = "./cmd/playground", "reports/internal/htmlfmt/html/"
	wasm := platform{"js", "wasm"}
	r, err := currentRelease()
	if err != nil {
		return err
	}
	module := filepath.Join(dir, "simulate.wasm")
	if err := wasm.build(r, engine, module, inliningFlags()...); err != nil {
		return err
	}
	linked, err := os.ReadFile(module)
	if err != nil {
		return err
	}
	root, err := wasm.goTool("env", "GOROOT")
	if err != nil {
		return err
	}
	sources, err := filepath.Glob(engine + "/site/*")
	if err != nil {
		return err
	}
	site := files{}
	if site["simulate.wasm"], err = mergeDataSegments(linked); err != nil {
		return err
	}
	for _, path := range append(sources, filepath.Join(root, "lib/wasm/wasm_exec.js"), reportFiles+"page.css",
		"docs/examples/checkout-broker.log", "docs/examples/checkout-consumer.log") {
		if site[filepath.Base(path)], err = os.ReadFile(path); err != nil {
			return err
		}
	}
	delete(site, "types.d.ts")
	if site[noticesFile], err = notices(wasm, engine); err != nil {
		return err
	}
	script, err := os.ReadFile(reportFiles + "timeline.js")
	if err != nil {
		return err
	}
	// A browser normalises line endings before it hashes an inline script.
	hash := sha256.Sum256([]byte(strings.ReplaceAll(string(script), "\r\n", "\n")))
	placeholders := strings.NewReplacer("@TIMELINE@", base64.StdEncoding.EncodeToString(hash[:]), "@VERSION@", r.version)
	site["index.html"] = []byte(placeholders.Replace(string(site["index.html"])))
	for name, data := range site {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			return err
		}
	}
	fmt.Println(dir)
	return nil
}

// inliningFlags limit inlining to the simulation's inner loop. Elsewhere it mainly adds to the download.
func inliningFlags() []string {
	flags := []string{"-gcflags=all=-l"}
	for _, pattern := range []string{
		"runtime", "internal/...", "math/...", "time", "cmp", "sync/...", "unicode/utf8",
		"simulate/sim/clock", "simulate/sim/random", "simulate/sim/trace", "simulate/sim/wire",
		"simulate/sim/consumers/internal/core",
	} {
		flags = append(flags, "-gcflags="+pattern+"=")
	}
	return flags
}
