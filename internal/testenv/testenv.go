// Package testenv separates the fast tests of "go test ./..." from the long
// ones of "make test-all".
package testenv

import (
	"os"
	"path/filepath"
	"testing"
)

// All reports whether long tests are enabled. "make test-all" enables them by
// setting SIMULATE_TEST_ALL. It is a function because "go test" keys its cache
// only on variables that are read while a test runs.
func All() bool { return os.Getenv("SIMULATE_TEST_ALL") != "" }

// Long skips the test unless long tests are enabled.
func Long(t testing.TB) {
	t.Helper()
	if !All() {
		t.Skip("long test: run make test-all, or set SIMULATE_TEST_ALL=1")
	}
}

// Scale returns all if long tests are enabled, and fast otherwise.
func Scale[T any](fast, all T) T {
	if All() {
		return all
	}
	return fast
}

// Schema returns the path of a published schema. ".ci/run schemas" downloads
// them and sets SCHEMA_DIR; without it, the test is skipped.
func Schema(t testing.TB, name string) string {
	t.Helper()
	dir := os.Getenv("SCHEMA_DIR")
	if dir == "" {
		t.Skip("needs published schemas: run .ci/run schemas")
	}
	return filepath.Join(dir, name)
}

// Sample returns all cases if long tests are enabled, and every fifth otherwise.
func Sample[T any](cases []T) (sample []T) {
	for i := 0; i < len(cases); i += Scale(5, 1) {
		sample = append(sample, cases[i])
	}
	return sample
}
