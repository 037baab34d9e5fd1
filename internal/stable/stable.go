// Package stable sorts as slices.SortStableFunc does, with one copy of the algorithm for all element types. The copies would
// add about 50 KB to the playground's download. It is slower, so the simulation and the merging of log lines do not use it.
package stable

import (
	"slices"
	"sort"
)

// Sort sorts a slice, and keeps the order of equal elements.
func Sort[S ~[]E, E any](s S, compare func(a, b E) int) {
	sort.SliceStable(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// Sorted returns a sorted copy of a slice.
func Sorted[S ~[]E, E any](s S, compare func(a, b E) int) S {
	s = slices.Clone(s)
	Sort(s, compare)
	return s
}
