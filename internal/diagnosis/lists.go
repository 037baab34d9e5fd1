package diagnosis

// first returns the first element that matches, or nil.
func first[T any](all []T, matches func(*T) bool) *T {
	for i := range all {
		if matches(&all[i]) {
			return &all[i]
		}
	}
	return nil
}

// count returns how many elements match.
func count[T any](all []T, matches func(*T) bool) (n int) {
	for i := range all {
		if matches(&all[i]) {
			n++
		}
	}
	return n
}
